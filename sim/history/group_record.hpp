#pragma once

// What has happened in a consumer group so far, at its coordinators and in its applications.
// Partitions are named by their text, "orders-0".

#include "core/base/ids.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <map>
#include <set>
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
    };

    struct Commit {
        Offset offset;
        std::string member;
    };

    NodeId node = no_node;
    bool is_classic = true;
    bool is_stable = false;
    std::int32_t generation = 0;
    std::map<std::string, Member> members;  // by member id
    std::map<std::string, Commit> commits;

    // Returns no_offset if nothing is committed.
    Offset committed(const std::string& partition) const {
        const auto found = commits.find(partition);
        return found == commits.end() ? no_offset : found->second.offset;
    }
};

// One application. `owned` has the partitions that its rebalance listener has received, each with
// GroupPartition::acknowledged at that time.
struct ApplicationView {
    std::string name;
    std::string topic;
    bool is_static = false;
    bool starts_at_latest = false;
    bool commits = true;
    bool is_running = false;
    std::string member;
    std::map<std::string, std::size_t> owned;
    std::int64_t processed = 0;
    std::string process;  // only in a streams group, where `owned` has the active tasks
    std::set<std::string> standby;
};

// The commits and the processed records of one partition.
struct GroupPartition {
    std::string topic;
    std::vector<Offset> commits{no_offset};  // as appended by any coordinator, after "no commit"
    std::size_t acknowledged = 0;            // the index of the last one that a client saw succeed
    std::set<Offset> processed;
    std::set<Offset> hidden;   // markers, aborted records, and what a `seek` step has skipped
    std::set<Offset> rewound;  // processed, and then requested again by a `seek` step
    bool is_deleted = false;   // by a `remove` step for its topic or its group

    // The first offset from `offset` on that a read_committed consumer can receive.
    Offset next_visible(Offset offset) const {
        while (hidden.contains(offset))
            ++offset;
        return offset;
    }

    // A commit without a response may or may not count, so a read can return any later one.
    bool is_commit_since(std::size_t index, Offset offset) const {
        const auto end = commits.rend() - std::ptrdiff_t(index);
        return std::find(commits.rbegin(), end, offset) != end;
    }

    Offset processed_end() const { return processed.empty() ? Offset(0) : *processed.rbegin() + 1; }
};

// All that a run has shown about one group.
struct GroupRecord {
    std::string offsets_partition;  // "__consumer_offsets-1"
    std::map<LeaderEpoch, CoordinatorView> coordinators{{no_leader_epoch, {}}};
    std::map<NodeId, ApplicationView> applications;
    std::map<std::string, GroupPartition> partitions;  // those of all its topics
    std::int64_t repeated = 0;                         // records that were processed again
    std::int64_t refused = 0;                          // commits that were refused
    bool is_streams = false;
    std::int64_t standby_count = 0;             // group.streams.num.standby.replicas
    std::set<std::string> internal_partitions;  // a streams group's, as brokers open them

    // An older coordinator may still run, but nothing that it appends is committed.
    const CoordinatorView& newest() const { return coordinators.rbegin()->second; }

    // The records that the group has passed without processing them.
    std::int64_t skipped(const std::string& name) const {
        const GroupPartition& partition = partitions.at(name);
        const Offset passed = std::max(newest().committed(name), partition.processed_end());
        const auto hidden = std::ranges::count_if(partition.hidden, [&](Offset offset) {
            return offset < passed && !partition.processed.contains(offset);
        });
        return passed.value() - std::ssize(partition.processed) - hidden;
    }
};

}  // namespace glasslog::sim
