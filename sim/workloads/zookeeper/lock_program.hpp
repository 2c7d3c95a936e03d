#pragma once

// LockProgram: ZooKeeper's recipe for a lock. Each client creates an ephemeral sequential child of
// the lock; the one with the lowest number holds it. This number is the fencing token. A holder
// believes in its lock until its session has expired, or the resource rejects a write.
//
// ResourceProgram: what the lock guards. A write is the text "NODE TOKEN", its response "accepted"
// or "rejected".

#include "core/base/clear_in_order.hpp"
#include "core/trace/kinds/zookeeper.hpp"
#include "sim/workloads/zookeeper/session_program.hpp"
#include "sim/world/network/exchange.hpp"

#include <deque>
#include <memory>
#include <optional>
#include <string>

namespace glasslog::sim {

class LockProgram final : public SessionProgram {
public:
    LockProgram(SessionSetup setup, LockWork work)
        : SessionProgram(std::move(setup)), work_(std::move(work)) {}

private:
    enum class Phase : std::uint8_t { starting, waiting, holding, releasing, resting };

    void proceed() override;
    void see(const zookeeper::WatchEvent& event) override;
    void lose_session() override;
    void enqueue();
    void look_at_queue();
    void hold();
    void write();
    void give_up(trace::ClaimState state);
    void release();
    void claim(trace::ClaimState state);

    LockWork work_;
    Phase phase_ = Phase::starting;
    std::string own_;      // the path of its znode; empty while that is unknown
    std::string watched_;  // the znode whose deletion it waits for
    std::int64_t turn_count_ = 0;
    std::optional<Exchange> exchange_;
    runtime::Timer phase_timer_;
    runtime::Timer write_timer_;
    runtime::Gate writing_;
};

class ResourceProgram final : public LoadProgram {
public:
    // newest_token: the highest that it has accepted. It is stored with the data.
    ResourceProgram(const runtime::Runtime& runtime,
                    std::string name,
                    ResourceLoad work,
                    std::int64_t newest_token)
        : runtime_(runtime), name_(std::move(name)), work_(work), newest_token_(newest_token) {}

    ~ResourceProgram() override { clear_in_order(exchanges_); }

    void start() override;

private:
    void accept();
    void answer(Exchange& exchange, const std::string& request);

    runtime::Runtime runtime_;
    std::string name_;
    ResourceLoad work_;
    std::int64_t newest_token_;
    std::unique_ptr<runtime::Listener> listener_;
    std::deque<std::unique_ptr<Exchange>> exchanges_;  // the oldest first
    runtime::Gate gate_;
};

}  // namespace glasslog::sim
