#pragma once

// SoftState: state of the active controller that is not in the log. It is lost when another
// controller takes over, which starts new sessions and timers. Source: KIP-631.

#include "core/base/ids.hpp"
#include "core/base/time.hpp"
#include "core/protocol/messages/cluster/log_report.hpp"

#include <map>
#include <set>
#include <utility>
#include <vector>

namespace glasslog::metadata {

// The session of one incarnation of a broker.
struct BrokerSession {
    Instant deadline;                    // the broker is fenced if no heartbeat arrives before
    Offset metadata_offset = no_offset;  // the last record that the broker has applied
    Offset registered_at = no_offset;    // offset of its registration; unknown after a fail-over
    Offset shutdown_offset = no_offset;  // offset of the last record of its controlled shutdown
    bool is_extended = false;            // a late timer has extended it since the last heartbeat
    bool is_connected = false;           // a heartbeat arrived, and its connection still exists
};

// What the replicas of a partition without a leader have reported in its present leader epoch.
struct ReportedLogs {
    struct Entry {
        BrokerEpoch sender;  // a later process can have another log
        protocol::LogReport log;
    };

    Instant since;
    std::map<NodeId, Entry> entries;
};

// The last protocol::LinkReport of a broker, without the ids that are not registered.
struct ReportedLinks {
    // After this time without a repetition, its broker or its withdrawal has been lost.
    static constexpr Duration lifetime = Duration::seconds(3);

    Instant at;
    std::set<NodeId> avoided;
    std::set<NodeId> silent_leaders;
    std::set<NodeId> reached;
};

struct SoftState {
    using Partition = std::pair<Uuid, PartitionIndex>;

    std::map<Partition, ReportedLogs> reports;
    // For partitions whose ISR has fallen below two members; see LogComparison::witnesses.
    std::map<Partition, std::vector<NodeId>> witnesses;
    std::map<NodeId, ReportedLinks> links;
    std::map<NodeId, BrokerSession> sessions;  // for each live broker, fenced or not
    Instant balance_at = Instant::never();     // next move of leaders to preferred replicas
    Instant unclean_at = Instant::never();     // next unclean elections
    Instant no_op_at = Instant::never();       // next NoOp record, unless others are written before

    // The next time at which on_timer() has work; never() without work.
    Instant next_deadline() const;

    bool is_alive(NodeId broker, Instant now) const;

    void forget_old_links(Instant now) {
        std::erase_if(links, [now](const auto& one) {
            return now - one.second.at > ReportedLinks::lifetime;
        });
    }
};

}  // namespace glasslog::metadata
