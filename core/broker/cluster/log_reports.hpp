#pragma once

// LogReports: reports the logs of this broker's replicas to the controller while their partitions
// have no leader, so that it can elect the most complete one (metadata/controller/
// unclean_recovery.hpp). It also reports which replicas have withdrawn. The controller keeps the
// reports only in memory, so they are repeated for as long as they matter. On reactor 0.

#include "core/broker/cluster/controller_channel.hpp"
#include "core/protocol/messages/cluster/log_report.hpp"
#include "core/replication/requests.hpp"
#include "core/runtime/gate.hpp"

#include <map>
#include <set>
#include <vector>

namespace glasslog::broker {

class LogReports {
public:
    using Reports = std::vector<protocol::LogReport>;

    struct Hooks {
        // Describes the logs on the reactors that own them.
        UniqueFunction<void(std::vector<replication::PartitionId>, UniqueFunction<void(Reports)>)>
            describe;
        // The controller is Kafka's, and has not taken a withdrawn replica out of the ISR.
        UniqueFunction<void()> withdrawal_ignored;
    };

    LogReports(const runtime::Runtime& runtime,
               ControllerChannel& channel,
               const BrokerEpoch& epoch,
               NodeId broker,
               Hooks hooks);

    void follow_image(metadata::ImagePtr image);

    void set_withdrawn(const replication::PartitionId& partition, bool is_withdrawn);

    void stop();

    // True if this process has never seen a leader for a partition that may wait for it. Its next
    // registration must then say nothing better about its logs than this one.
    bool has_unproven_logs() const;

private:
    static constexpr std::size_t reports_per_request_max = 2'000;
    static constexpr Duration report_interval = Duration::milliseconds(200);
    static constexpr Duration warning_delay = Duration::seconds(10);

    void note_partition(const replication::PartitionId& id, bool is_first_image);
    std::vector<replication::PartitionId> next_due();
    void send_at(Instant when);
    void describe();
    void send(Reports reports);
    void answered(bool is_ignored);
    void warn_of_waiting();

    const runtime::Runtime& runtime_;
    ControllerChannel& channel_;
    const BrokerEpoch& epoch_;
    NodeId broker_;
    Hooks hooks_;
    metadata::ImagePtr image_;
    std::map<replication::PartitionId, Instant> leaderless_;  // with the time for a warning
    std::set<replication::PartitionId> never_led_;
    // An entry stays when its replica is back, because a delayed report can still withdraw it.
    std::map<replication::PartitionId, bool> withdrawn_;
    replication::PartitionId last_sent_;  // if one request cannot hold all reports
    bool is_asking_ = false;
    bool is_stopped_ = false;
    runtime::Timer timer_;
    runtime::Gate gate_;
};

}  // namespace glasslog::broker
