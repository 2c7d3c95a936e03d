#pragma once

// The interfaces through which one reactor of a node uses its environment.

#include "core/base/ids.hpp"
#include "core/runtime/clock.hpp"
#include "core/runtime/disk.hpp"
#include "core/runtime/executor.hpp"
#include "core/runtime/mailbox.hpp"
#include "core/runtime/random.hpp"
#include "core/runtime/trace.hpp"
#include "core/runtime/transport.hpp"

namespace glasslog::runtime {

class ObjectStore;
class RarePaths;

struct Runtime {
    ReactorId reactor;
    std::int32_t reactor_count = 1;
    Clock& clock;
    Executor& executor;
    Mailbox& mailbox;
    Transport& transport;
    Disk& disk;
    Random& random;
    Trace& trace;
    ObjectStore* store = nullptr;     // set if remote.log.storage.system.enable is true
    RarePaths* rare_paths = nullptr;  // only a simulation has them; see rare_paths.hpp

    Runtime with(Transport& other) const { return with(other, disk); }

    Runtime with(Transport& other, Disk& other_disk) const {
        return {reactor,
                reactor_count,
                clock,
                executor,
                mailbox,
                other,
                other_disk,
                random,
                trace,
                store,
                rare_paths};
    }
};

inline void count(const Runtime& runtime, Counter counter, std::int64_t amount = 1) {
    runtime.trace.tally(counter).add(runtime.clock.now(), amount);
}

}  // namespace glasslog::runtime
