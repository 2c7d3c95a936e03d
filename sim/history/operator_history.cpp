#include "sim/history/operator_history.hpp"

#include <algorithm>

namespace glasslog::sim {

void OperatorHistory::deleting_records(const client::TopicPartition& partition, Offset before) {
    deletions_[partition].insert(before);
}

void OperatorHistory::deleted_records(const client::TopicPartition& partition,
                                      Offset before,
                                      Offset log_start) {
    if (before != no_offset) return;
    deletions_[partition].extract(before);
    deletions_[partition].insert(log_start);
}

void OperatorHistory::refuse_deletion(const client::TopicPartition& partition, Offset before) {
    deletions_[partition].extract(before);
}

bool OperatorHistory::may_have_deleted(const client::TopicPartition& partition,
                                       Offset offset) const {
    const auto found = deletions_.find(partition);
    if (found == deletions_.end() || found->second.empty()) return false;
    const std::multiset<Offset>& requested = found->second;
    return *requested.begin() == no_offset || offset < *requested.rbegin();
}

std::size_t OperatorHistory::changing_offsets(OffsetChange change) {
    offset_changes_.push_back(std::move(change));
    return offset_changes_.size() - 1;
}

void OperatorHistory::refuse_offset_change(std::size_t index) {
    offset_changes_.at(index).is_refused = true;
}

void OperatorHistory::confirm_offset_change(std::size_t index) {
    offset_changes_.at(index).is_confirmed = true;
}

bool OperatorHistory::may_have_deleted_offsets(const std::string& group,
                                               const std::string& topic) const {
    return std::ranges::any_of(offset_changes_, [&](const OffsetChange& change) {
        return !change.is_refused && change.offsets.empty() && change.group == group &&
               (change.topic.empty() || change.topic == topic);
    });
}

void OperatorHistory::electing_uncleanly(const client::TopicPartition& partition) {
    election_requests_.insert(partition);
}

void OperatorHistory::end_election_request(const client::TopicPartition& partition) {
    election_requests_.extract(partition);
}

}  // namespace glasslog::sim
