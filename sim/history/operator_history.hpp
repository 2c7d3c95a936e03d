#pragma once

// OperatorHistory: what the admin steps of a scenario may have destroyed or overridden. The
// operator notes each request before it sends it, because a request can take effect without a
// response.

#include "core/base/ids.hpp"
#include "core/client/cluster_view.hpp"

#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace glasslog::sim {

// One request that sets or deletes the offsets of a group of any type.
struct OffsetChange {
    std::string group;
    std::string topic = {};                         // empty if the whole group is deleted
    std::map<PartitionIndex, Offset> offsets = {};  // empty if they are deleted
    bool is_refused = false;                        // true once it is known to have had no effect
    bool is_confirmed = false;                      // true once it is known to be stored
};

class OperatorHistory {
public:
    // --- DeleteRecords. With no_offset, the request deletes up to the high watermark. Its limit is
    // then unknown until deleted_records() is called with the same `before`.
    void deleting_records(const client::TopicPartition& partition, Offset before);
    void deleted_records(const client::TopicPartition& partition, Offset before, Offset log_start);
    void refuse_deletion(const client::TopicPartition& partition, Offset before);
    bool may_have_deleted(const client::TopicPartition& partition, Offset offset) const;

    // --- offsets of groups. The result is the index for the next two functions.
    std::size_t changing_offsets(OffsetChange change);
    void refuse_offset_change(std::size_t index);
    void confirm_offset_change(std::size_t index);

    const std::vector<OffsetChange>& offset_changes() const { return offset_changes_; }

    bool may_have_deleted_offsets(const std::string& group, const std::string& topic) const;

    // --- unclean elections. A request allows one election. It ends with that, or with the response
    // that none is needed.
    void electing_uncleanly(const client::TopicPartition& partition);
    void end_election_request(const client::TopicPartition& partition);

    bool may_elect_uncleanly(const client::TopicPartition& partition) const {
        return election_requests_.contains(partition);
    }

    // --- abort markers that no coordinator has decided
    void aborting(const client::TopicPartition& partition, ProducerId producer) {
        aborted_.emplace(partition, producer);
    }

    bool may_have_aborted(const client::TopicPartition& partition, ProducerId producer) const {
        return aborted_.contains({partition, producer});
    }

private:
    // The limits that were requested. no_offset stands for one that is unknown.
    std::map<client::TopicPartition, std::multiset<Offset>> deletions_;
    std::vector<OffsetChange> offset_changes_;
    std::multiset<client::TopicPartition> election_requests_;
    std::set<std::pair<client::TopicPartition, ProducerId>> aborted_;
};

}  // namespace glasslog::sim
