#pragma once

// Settings of a member of a consumer group, and the values that it exchanges with its application.

#include "core/base/time.hpp"
#include "core/client/cluster_view.hpp"
#include "core/client/consumer/consumer.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace glasslog::client {

using PartitionSet = std::set<TopicPartition>;

// For each partition, the offset of the next record to process.
using GroupOffsets = std::map<TopicPartition, Offset>;

struct CommittedOffset {
    Offset offset;
    LeaderEpoch leader_epoch = no_leader_epoch;  // the epoch of the record before `offset`
    Uuid topic_id = {};  // the topic that has this offset; zero if only its name is known
};

using CommittedOffsets = std::map<TopicPartition, CommittedOffset>;

// Identifies the sender of a commit. The default stands for a tool, whose commits only a group
// without members accepts.
struct Committer {
    std::string member_id;
    std::optional<std::string> instance_id;
    std::int32_t generation = -1;
};

// Offsets that a transaction commits for a group.
struct GroupCommit {
    std::string group_id;
    Committer committer;
    CommittedOffsets offsets;
};

// group.protocol. classic: one member assigns the partitions. consumer: the coordinator (KIP-848).
enum class GroupProtocol : std::uint8_t { classic, consumer };

// partition.assignment.strategy of the classic protocol.
enum class Assignor : std::uint8_t { range, round_robin, sticky, cooperative_sticky };

// The topics of a member: those named, and those whose whole name matches the pattern.
struct Subscription {
    std::set<std::string> topics;
    std::string pattern;  // in the syntax of RE2; may be empty

    friend bool operator==(const Subscription&, const Subscription&) = default;
};

struct GroupConfig {
    std::string group_id;
    GroupProtocol protocol = GroupProtocol::classic;
    std::optional<std::string> instance_id;  // group.instance.id: makes the member static

    // Classic protocol: at least one, the preferred one first. The member keeps its partitions
    // during a rebalance if cooperative_sticky is the only one.
    std::vector<Assignor> assignors{Assignor::range};

    // Consumer protocol: "uniform" or "range"; without it, the coordinator chooses.
    std::optional<std::string> server_assignor;

    // In the consumer protocol the coordinator sets both. In both protocols the member looks for
    // another coordinator if a heartbeat has no response for half of session_timeout.
    Duration session_timeout = Duration::seconds(45);
    Duration heartbeat_interval = Duration::seconds(3);

    // max.poll.interval.ms: the member leaves if this time passes between two polls.
    Duration poll_interval_max = Duration::seconds(300);

    // Without an interval, only the application commits.
    std::optional<Duration> auto_commit_interval = Duration::seconds(5);
    std::size_t queued_commit_count_max = 1000;

    // fetching.out_of_range is auto.offset.reset: it also applies without a committed offset.
    ConsumerConfig fetching;
};

}  // namespace glasslog::client
