#pragma once

// The bases of the programs that the `cluster` and `load` lines of a scenario run.

#include "core/client/cluster_view.hpp"
#include "sim/language/steps.hpp"
#include "sim/workloads/stage_reporter.hpp"
#include "sim/world/world.hpp"

#include <cstdint>
#include <functional>
#include <optional>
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

// Asks the member that owns a partition to continue at another offset, and to commit that.
struct SeekOrder {
    SeekStep step;
    std::uint64_t id = 0;             // the operator repeats an order until it is committed
    std::function<void()> moved;      // called when the member has moved its position
    std::function<void()> committed;  // called if the commit succeeds

    client::TopicPartition partition() const {
        return {step.topic, PartitionIndex(step.partition)};
    }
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

    // Only producers accept a record.
    virtual void send_record(const SendStep& /*step*/) {}

    // Only members accept it. One that does not own the partition ignores it.
    virtual void seek(const SeekOrder& /*order*/) {}

    // From now on the load alternates between work and pauses, if its options ask for that.
    void begin_pauses(const runtime::Runtime& runtime, const Tuning& tuning);
    void end_pauses();

    // The application takes no further time for its work on a record.
    virtual void speed_up() {}

    // A member that writes results begins no further transaction.
    virtual void stop_writing() {}

    // True when every request has its response.
    virtual bool is_idle() const { return true; }

    // `failed` is called with the reason if the application cannot continue. It ends the process.
    void on_failure(UniqueFunction<void(std::string)> failed) { failed_ = std::move(failed); }

    // Must be called before start().
    void report_to(StageReporter reporter) { reporter_ = reporter; }

protected:
    const StageReporter& reporter() const { return reporter_; }

    void fail(std::string reason) { failed_(std::move(reason)); }

    // Returns true during a pause, and then calls `resume` at its end.
    bool sleeps_until(UniqueFunction<void()> resume);

private:
    struct Pauses {
        runtime::Runtime runtime;
        Instant since;
        Duration active;
        Duration cycle;
    };

    void wake_at(Instant when);

    UniqueFunction<void(std::string)> failed_;
    StageReporter reporter_;
    std::optional<Pauses> pauses_;
    UniqueFunction<void()> resume_;
    runtime::Timer pause_timer_;
};

}  // namespace glasslog::sim
