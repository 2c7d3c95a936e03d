#include "sim/history/operator_history.hpp"

#include <algorithm>

namespace glasslog::sim {

void OperatorHistory::deleting_records(const client::TopicPartition& partition, Offset before) {
    deletions_[partition].requested.insert(before);
}

void OperatorHistory::deleted_records(const client::TopicPartition& partition,
                                      Offset before,
                                      Offset log_start) {
    Deletions& deletions = deletions_[partition];
    deletions.acknowledged = std::max(deletions.acknowledged, log_start);
    if (before != no_offset) return;
    deletions.requested.extract(before);
    deletions.requested.insert(log_start);
}

void OperatorHistory::refuse_deletion(const client::TopicPartition& partition, Offset before) {
    deletions_[partition].requested.extract(before);
}

bool OperatorHistory::may_have_deleted(const client::TopicPartition& partition,
                                       Offset offset) const {
    const auto found = deletions_.find(partition);
    if (found == deletions_.end() || found->second.requested.empty()) return false;
    const std::multiset<Offset>& requested = found->second.requested;
    return *requested.begin() == no_offset || offset < *requested.rbegin();
}

Offset OperatorHistory::deleted_before(const client::TopicPartition& partition) const {
    const auto found = deletions_.find(partition);
    return found == deletions_.end() ? Offset(0) : found->second.acknowledged;
}

std::size_t OperatorHistory::changing_offsets(OffsetChange change) {
    ++counts_[{change.group, change.topic}];
    offset_changes_.push_back(std::move(change));
    return offset_changes_.size() - 1;
}

void OperatorHistory::refuse_offset_change(std::size_t index) {
    OffsetChange& change = offset_changes_.at(index);
    change.is_refused = true;
    --counts_[{change.group, change.topic}];
}

std::int64_t OperatorHistory::offset_change_count(const std::string& group,
                                                  const std::string& topic) const {
    const auto count_for = [&](const std::string& name) {
        const auto found = counts_.find({group, name});
        return found == counts_.end() ? std::int64_t{0} : found->second;
    };
    return count_for("") + (topic.empty() ? 0 : count_for(topic));
}

}  // namespace glasslog::sim
