#pragma once

// Unclean recovery: when no replica of a partition is known to be complete, the controller compares
// their logs, and elects the most complete one. These functions are pure. Sources: KIP-966;
// docs/explanation/controller.md, "Elections".
//
// Safety: an acknowledged record was on two replicas or more, and one of them may have lost it. So
// the controller waits for the reports of all replicas. It goes on without one when two others that
// had every committed record have reported (has_heard_enough).

#include "core/base/ids.hpp"
#include "core/base/time.hpp"
#include "core/metadata/image/image.hpp"
#include "core/protocol/messages/cluster/log_report.hpp"

#include <vector>

namespace glasslog::metadata {

// A damaged replica has this time to repair itself, before a shorter log is elected.
inline constexpr Duration repair_patience = Duration::seconds(5);

// A replica that was out of sync has this time to report. After a power loss it can have the only
// copy of the last records.
inline constexpr Duration straggler_patience = Duration::seconds(30);

// Glasslog's brokers have incarnation ids of version 8, and Kafka's of version 4.
constexpr bool reports_logs(const Uuid& incarnation) {
    return (incarnation.high & 0xF000) == 0x8000;
}

// False if the partition has one replica, or one on a broker that sends no reports. Its last known
// leader is then elected, as in Kafka.
bool can_compare_logs(const Image& image, const PartitionState& partition);

struct ReportedLog {
    NodeId node;
    protocol::LogReport log;
    bool is_acceptable = false;  // alive, not shutting down, directory online
};

struct LogComparison {
    std::vector<ReportedLog> logs;  // in the order of the replicas
    std::vector<NodeId> silent;     // replicas that have not reported
    // The members of the last ISR of two or more, and all leaders since; empty if unknown.
    std::vector<NodeId> witnesses;
    NodeId last_leader = no_node;
    std::int64_t min_isr = 1;
    Duration waited;  // since the first report
};

// The replica to elect, or no_node while another one may have more of the acknowledged records.
NodeId most_complete(const LogComparison& comparison);

// The best choice of an unclean election; no_node if no acceptable replica has a complete log.
NodeId longest_available(const LogComparison& comparison);

}  // namespace glasslog::metadata
