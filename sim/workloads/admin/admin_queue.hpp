#pragma once

// AdminQueue: carries out the admin steps of a scenario like a person at a terminal. It repeats a
// step for a while, at one broker after the other, and then gives up. The outcome is a line in the
// log, and never fails the run. Steps about the same thing keep their order.

#include "core/trace/log.hpp"
#include "sim/workloads/admin/admin_attempt.hpp"
#include "sim/workloads/changes/change_queue.hpp"

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <utility>

namespace glasslog::sim {

class AdminQueue {
public:
    AdminQueue(const runtime::Runtime& runtime, Machines& machines, AdminContext context)
        : runtime_(runtime), machines_(machines), context_(std::move(context)) {
        context_.machines = &machines;
    }

    ~AdminQueue();

    void push(AdminOrder order);

    // Stops repeating the open steps, and undoes the hindrances, so that the cluster can catch up.
    void finish();

    std::size_t open_count() const { return open_.size(); }

    // Describes the oldest open step. There must be one.
    std::string oldest_text() const { return print_admin_step(open_.begin()->second.order.step); }

private:
    struct Errand {
        AdminOrder order;
        Instant deadline;  // no further attempt begins after it
        Duration pause;    // before the next attempt; zero until the first one has begun
        std::unique_ptr<AdminAttempt> attempt = {};
        runtime::Timer timer = {};
    };

    void add(AdminOrder order, Duration patience);
    void begin_ready_ones();
    void attempt(std::uint64_t id);
    void see(std::uint64_t id, const AdminAttempt::Result& result);
    void end(std::uint64_t id, trace::LogLevel level, const std::string& outcome);

    runtime::Runtime runtime_;
    Machines& machines_;
    AdminContext context_;
    std::map<std::uint64_t, Errand> open_;  // by id, which counts the steps
    std::uint64_t last_id_ = 0;
    std::size_t attempt_count_ = 0;
    std::map<std::string, AdminOrder> releases_;  // they lift quotas, throttles and cordons
};

}  // namespace glasslog::sim
