#pragma once

// TraceFlusher: writes buffered events regularly, so that a program that follows the file sees the
// events of idle reactors, too.

#include "cli/node/broker/broker_trace.hpp"
#include "core/runtime/runtime.hpp"

namespace glasslog::cli {

class TraceFlusher {
public:
    TraceFlusher(const runtime::Runtime& runtime, BrokerTrace& trace)
        : runtime_(runtime), trace_(trace) {
        arm();
    }

private:
    static constexpr Duration interval = Duration::milliseconds(100);
    static constexpr Duration idle_interval = Duration::seconds(1);

    void arm() {
        const Duration wait = trace_.is_wanted() ? interval : idle_interval;
        timer_ = runtime_.executor.at(runtime_.clock.now() + wait, [this] {
            if (trace_.is_wanted()) trace_.flush();
            arm();
        });
    }

    runtime::Runtime runtime_;
    BrokerTrace& trace_;
    runtime::Timer timer_;
};

}  // namespace glasslog::cli
