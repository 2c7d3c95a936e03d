#pragma once

// What has happened in a consumer group so far, at its coordinators and in its applications.
// Partitions are named by their text, "orders-0".

#include "core/base/ids.hpp"
#include "core/base/time.hpp"
#include "sim/history/partition_progress.hpp"
#include "sim/language/loads.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

namespace glasslog::sim {

// The partition of a trace event.
std::string partition_text(const auto& event) {
    return fmt::format("{}-{}", event.topic, event.partition);
}

// The internal topics of a simulated streams group.
inline std::string repartition_topic(const std::string& group) {
    return group + "-repartition";
}

inline std::string changelog_topic(const std::string& group) {
    return group + "-changelog";
}

// The group at one coordinator, in one leader epoch of its partition of __consumer_offsets.
struct CoordinatorView {
    struct Member {
        std::int32_t generation = 0;  // as in its last assignment
        std::vector<std::string> partitions;

        bool has(const std::string& partition) const {
            return std::ranges::count(partitions, partition) > 0;
        }
    };

    struct Commit {
        Offset offset;
        std::string member;
    };

    NodeId node = no_node;
    bool is_classic = true;
    bool is_stable = false;
    bool is_not_ready = false;  // the topics of a streams group do not fit its topology
    std::int32_t generation = 0;
    std::map<std::string, Member> members;  // by member id
    std::map<std::string, Commit> commits;
    std::optional<Instant> loaded_at = {};
    std::optional<Instant> joining_since = {};  // set during the join phase of a classic group
    Instant member_removed_at = {};

    // Returns no_offset if nothing is committed.
    Offset committed(const std::string& partition) const {
        const auto found = commits.find(partition);
        return found == commits.end() ? no_offset : found->second.offset;
    }
};

// What an application has done with a partition since its rebalance listener received it.
struct Ownership {
    std::size_t first_commit = 0;  // GroupPartition::acknowledged at that time
    Offset next = no_offset;       // the offset after the last record that it has processed
    Offset committed = no_offset;  // its last commit that has succeeded
};

// One application. A step can change its options, so some flags tell what it has ever had.
struct ApplicationView {
    std::string name;
    std::string topic;
    MemberProtocol protocol = MemberProtocol::classic;
    Assignor assignor = Assignor::range;
    bool is_static = false;
    bool commits = true;
    bool has_results = false;
    bool writes = false;               // it commits in transactions
    bool has_committed_apart = false;  // outside transactions
    bool has_started_at_latest = false;
    bool has_read_committed = false;
    bool has_committed_before = false;  // before it processes the records
    bool has_committed_later = false;   // after that, or never

    bool is_running = false;
    std::string member;
    std::map<std::string, Ownership> owned;
    std::int64_t processed = 0;
    std::string process;  // only in a streams group, where `owned` has the active tasks
    std::set<std::string> standby;
};

// An offset that a coordinator has appended, or is asked to append.
struct AppendedCommit {
    Offset offset = no_offset;  // no_offset: the committed offset is deleted
    Instant at = {};
    bool is_beyond_end = false;  // an operator has set it, and the log did not reach that far
    std::optional<ProducerId> pending_producer = {};  // until its transaction's marker is committed
    bool may_be_aborted = false;  // it belongs to a transaction that no marker has committed
};

// The commits and the processed records of one partition.
struct GroupPartition {
    TopicPartition name;  // the topic is empty until a broker opens the log
    std::vector<AppendedCommit> commits{AppendedCommit()};  // the first one stands for "no commit"
    std::size_t acknowledged = 0;  // the index of the last one that a client saw succeed
    std::size_t settled = 0;       // an earlier value of `acknowledged` that awaits no marker
    PartitionProgress progress;
    std::int64_t processed_count = 0;  // each record counts once

    bool is_moved = false;             // an operator has set the position
    std::string why_position_is_back;  // empty unless Kafka allows that the group reads again

    // The group has had members while the topic was deleted. A client names a partition by the name
    // of its topic, so its records, commits and partitions may belong to the former topic.
    bool has_mixed_topics = false;
    std::size_t first_of_topic = 0;  // the index of the first commit after the last deletion

    // A commit without a response may or may not count, so a read can return any later one.
    std::span<const AppendedCommit> commits_since(std::size_t index) const {
        return std::span(commits).subspan(index);
    }

    bool is_commit_since(std::size_t index, Offset offset) const {
        const auto all = commits_since(index);
        return std::any_of(all.rbegin(), all.rend(), [offset](const AppendedCommit& commit) {
            return commit.offset == offset;
        });
    }

    // EndTxn is answered before the markers are written (KIP-98), and a coordinator shows the
    // offsets of a transaction only after its marker (KIP-447).
    bool is_awaiting_marker() const {
        return std::ranges::any_of(commits_since(acknowledged), [&](const AppendedCommit& commit) {
            return commit.pending_producer && commit.offset == commits[acknowledged].offset;
        });
    }
};

// All that a run has shown about one group.
struct GroupRecord {
    TopicPartition offsets_partition;
    std::map<LeaderEpoch, CoordinatorView> coordinators{{no_leader_epoch, {}}};
    std::map<NodeId, ApplicationView> applications;
    std::map<std::string, GroupPartition> partitions;  // those of all its topics
    std::int64_t repeated = 0;                         // records that were processed again
    std::int64_t refused = 0;                          // commits that were refused
    bool is_streams = false;
    bool is_removed = false;                            // by a `remove` step
    std::set<TopicPartition> internal_partitions;       // a streams group's, as brokers open them
    std::map<std::string, std::string> last_assignees;  // member ids, by partition

    // The following are kept for static members, by their member ids.
    Duration rebalance_timeout_min = Duration::max();
    std::set<std::string> maybe_absent;  // the members of a join phase that has timed out
    std::set<std::string> removed_members;

    // An older coordinator may still run, but nothing that it appends is committed.
    const CoordinatorView& newest() const { return coordinators.rbegin()->second; }

    // True if any application has this flag.
    bool has(bool ApplicationView::* flag) const {
        return std::ranges::any_of(applications,
                                   [flag](const auto& entry) { return entry.second.*flag; });
    }

    // The committed offset. It is no_offset if the coordinator still has that of a deleted topic.
    Offset position(const std::string& name) const;

    // The records that the group has passed without processing them.
    PartitionProgress::Gaps gaps(const std::string& name, const Promises& promises) const;
};

// True if `owner` may have found no usable offset, and have gone to the end of the log. If so, this
// has happened after the last record that it has processed.
bool may_be_at_latest(const ApplicationView& owner,
                      const GroupPartition& partition,
                      const Ownership& ownership,
                      const Promises& promises);

}  // namespace glasslog::sim
