#pragma once

// The bases of the programs that the `cluster` and `load` lines of a scenario run.

#include "sim/world/world.hpp"

#include <cstdint>
#include <string>
#include <utility>

namespace glasslog::sim {

// A broker, a controller or a ZooKeeper server.
class ServerProgram : public Program {
public:
    virtual bool is_ready() const = 0;

    // Shuts the server down cleanly. `done` is called once.
    virtual void stop(UniqueFunction<void()> done) = 0;
};

// A client that sends requests until finish() is called.
class LoadProgram : public Program {
public:
    // Sends no further requests.
    virtual void finish() {}

    // Completes the current poll and its records, leaves its group, and calls `done`. Returns false
    // if it has nothing to leave.
    virtual bool leave(UniqueFunction<void()> /*done*/) { return false; }

    // The topic of the load has this many partitions, or will have them soon.
    virtual void expect_partitions(std::int32_t /*count*/) {}

    // True when every request has its response.
    virtual bool is_idle() const { return true; }

    // `failed` is called with the reason if the application cannot continue. It ends the process.
    void on_failure(UniqueFunction<void(std::string)> failed) { failed_ = std::move(failed); }

protected:
    void fail(std::string reason) { failed_(std::move(reason)); }

private:
    UniqueFunction<void(std::string)> failed_;
};

}  // namespace glasslog::sim
