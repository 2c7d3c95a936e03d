#pragma once

// StageReporter: emits the events of a client that only a scenario with a `stage` line has.

#include "core/client/client_error.hpp"
#include "core/client/records.hpp"
#include "core/trace/event.hpp"
#include "core/trace/kinds/application.hpp"
#include "sim/language/scenario.hpp"

#include <cstdint>
#include <string>

namespace glasslog::sim {

class StageReporter {
public:
    // This one reports nothing.
    StageReporter() = default;

    StageReporter(const Scenario& scenario, runtime::Trace& sink)
        : sink_(scenario.stage ? &sink : nullptr) {}

    bool is_on() const { return sink_ != nullptr; }

    template <typename Kind>
    void emit(const Kind& kind) const {
        if (is_on()) trace::emit(*sink_, kind);
    }

    // `number` counts the records of the load.
    void offered(std::int64_t number, const client::NewRecord& record) const;
    void settled(const std::string& topic,
                 std::int64_t number,
                 const Expected<client::RecordPlace, client::ClientError>& place,
                 std::int64_t retries = 0) const;

private:
    runtime::Trace* sink_ = nullptr;
};

trace::kinds::ClientConfigured configuration_event(const LoadSpec& load,
                                                   const SecuritySpec& security);
trace::kinds::AclChanged acl_event(const AclStep& step);

}  // namespace glasslog::sim
