#pragma once

// A run with ZooKeeper for the tests of the trace and of the window. Three servers, three brokers.
//
//   0.1 s  b1 is the controller of epoch 1     7.0 s  its session expires; b2 and b3 are notified
//   1.0 s  b1 is paused                        7.1 s  b2 is the controller of epoch 2
//                                              9.0 s  b1 continues; b3 rejects its LeaderAndIsr

#include "core/trace/kinds/zookeeper.hpp"
#include "tests/core/trace/sample.hpp"

namespace glasslog::trace {

inline constexpr NodeId zookeeper_servers[] = {NodeId(101), NodeId(102), NodeId(103)};

// The session of broker N is N * 10.
class FailoverScript : public EventScript {
public:
    FailoverScript() {
        start();
        elect(100, NodeId(1), 1);
        add(1'000, NodeId(1), kinds::NodePaused{});
        for (const std::int64_t session : {20, 30})
            add(4'000, leader, kinds::SessionRenewed{session, 6'000});
        ++zxid;
        for (const NodeId server : zookeeper_servers) {
            expiry = add(7'000, server, kinds::SessionChanged{zxid, 10, "expired", 6'000, 101});
            add(7'000,
                server,
                kinds::ZnodeChanged{zxid, "deleted", "/brokers/ids/1", "", 0, 10, 0});
            add(7'000, server, kinds::ZnodeChanged{zxid, "deleted", "/controller", "", 0, 10, 0});
        }
        for (const std::int32_t id : {2, 3}) {
            add(7'000,
                leader,
                kinds::WatchFired{zxid, id * 10, "/controller", "NodeDeleted", false});
            add(7'000, leader, kinds::WatchChanged{id * 10, "/controller", "data", false});
            add(7'000 + id * 10,
                NodeId(id),
                kinds::WatchFired{zxid, id * 10, "/controller", "NodeDeleted", true});
        }
        elect(7'100, NodeId(2), 2);
        add(9'000, NodeId(1), kinds::NodeResumed{});
        rejection = add(9'000, NodeId(3), kinds::TokenChecked{"LeaderAndIsr", 1, 1, 2, false});
    }

    // A transaction, as all servers report it.
    void write(std::int64_t ms, kinds::ZnodeChanged change) {
        change.zxid = ++zxid;
        for (const NodeId server : zookeeper_servers)
            add(ms, server, change);
    }

    static constexpr NodeId leader = zookeeper_servers[0];
    std::int64_t zxid = 0;
    EventId expiry;
    EventId rejection;

private:
    void start() {
        for (const NodeId id : zookeeper_servers) {
            add(0, id, kinds::NodeStarted{"z" + std::to_string(id.value() - 100), "zookeeper", 1});
            const auto role = id == leader ? QuorumRole::leader : QuorumRole::follower;
            add(0, id, kinds::QuorumRoleChanged{role, LeaderEpoch(1), leader, leader});
        }
        for (const std::int32_t id : {1, 2, 3}) {
            const std::string number = std::to_string(id);
            add(0, NodeId(id), kinds::NodeStarted{"b" + number, "broker", 1});
            add(10, leader, kinds::SessionChanged{++zxid, id * 10, "opened", 6'000, 101});
            add(10, NodeId(id), kinds::SessionSeen{id * 10, "connected"});
            write(10, {0, "created", "/brokers/ids/" + number, "", 0, id * 10, id * 10});
        }
    }

    void elect(std::int64_t ms, NodeId winner, std::int32_t epoch) {
        const std::int64_t session = winner.value() * 10;
        const std::string data = fmt::format(R"({{"version":2,"brokerid":{}}})", winner);
        write(ms, {0, "created", "/controller", data, 0, session, session});
        write(ms, {0, "changed", "/controller_epoch", std::to_string(epoch), epoch, 0, session});
        add(ms, winner, kinds::RoleClaimed{"/controller", "won", epoch});
        for (std::int32_t id = winner.value() + 1; id <= 3; ++id) {
            add(ms, NodeId(id), kinds::RoleClaimed{"/controller", "lost", 0});
            add(ms, leader, kinds::WatchChanged{id * 10, "/controller", "data", true});
        }
    }
};

}  // namespace glasslog::trace
