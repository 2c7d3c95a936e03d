#include "sim/history/group_record.hpp"

#include <iterator>

namespace glasslog::sim {

Offset GroupRecord::position(const std::string& name) const {
    const GroupPartition& partition = partitions.at(name);
    const Offset committed = newest().committed(name);
    return partition.is_commit_since(partition.first_of_topic, committed) ? committed : no_offset;
}

PartitionProgress::Gaps GroupRecord::gaps(const std::string& name, const Promises& promises) const {
    const GroupPartition& partition = partitions.at(name);
    if (partition.has_mixed_topics) return {};
    PartitionProgress progress = partition.progress;
    for (const auto& [node, application] : applications) {
        const auto owned = application.owned.find(name);
        if (owned != application.owned.end() &&
            may_be_at_latest(application, partition, owned->second, promises))
            progress.reset_to_latest(Offset(std::ssize(promises.of(partition.name).offsets)));
    }
    const bool is_read_committed = has(&ApplicationView::has_read_committed);
    return progress.gaps(position(name), {promises, partition.name, is_read_committed});
}

// An application that writes returns to the committed offset whenever it aborts.
bool may_be_at_latest(const ApplicationView& owner,
                      const GroupPartition& partition,
                      const Ownership& ownership,
                      const Promises& promises) {
    if (!owner.has_started_at_latest) return false;
    if (partition.has_mixed_topics) return true;
    const Offset log_start = promises.log_start(partition.name);
    const bool has_position = ownership.next != no_offset;
    if (has_position && !owner.writes) return ownership.next < log_start;
    const std::size_t first = has_position ? partition.acknowledged : ownership.first_commit;
    return std::ranges::any_of(partition.commits_since(first), [&](const AppendedCommit& commit) {
        return commit.offset < log_start || commit.is_beyond_end;
    });
}

}  // namespace glasslog::sim
