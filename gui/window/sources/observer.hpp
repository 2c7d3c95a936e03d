#pragma once

// Turns what a cluster answers to Metadata, ListOffsets, DescribeQuorum and the requests about
// groups into trace events: the state in which a window finds it, and later changes.

#include "core/client/admin/quorum.hpp"
#include "core/client/admin/survey.hpp"
#include "core/client/cluster_view.hpp"
#include "core/trace/event.hpp"

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace glasslog::gui {

// `time` is when the requests were sent. The `sampled` brokers have no trace feed, so their logs
// and groups change only by observations.
struct Observation {
    Instant time;
    const client::ClusterView& view;
    client::SurveyResult survey;
    std::optional<client::QuorumView> quorum;
    std::set<NodeId> sampled;
};

class ClusterObserver {
public:
    // Limits of the picture, and of the known partitions and groups that one poll requests.
    static constexpr std::size_t partitions_max = 10'000;
    static constexpr std::size_t sampled_partitions_max = 256;
    static constexpr std::size_t sampled_groups_max = 32;

    // The partitions whose offsets the next see() needs: the new ones, and in turns those with a
    // replica on a sampled broker.
    std::set<client::TopicPartition> choose_partitions(const client::ClusterView& view,
                                                       const std::set<NodeId>& sampled);

    // The listed groups whose details the next see() needs: the new ones, and in turns the others.
    std::set<std::string> choose_groups(const client::SurveyResult& listed);

    // True once see() has reported the groups of that broker.
    bool has_groups_of(NodeId node) const { return listed_.contains(node); }

    // The events for all that is new since the last call. Their ids are 1, 2, 3, …
    std::vector<trace::Event> see(const Observation& seen);

    // The node was started again: the next see() reports all about it.
    void forget(NodeId node);

    trace::EventId next_id() { return trace::EventId(++last_id_); }

    // An event of this observer, with the next id.
    template <typename Kind>
    trace::Event make(Instant time, NodeId node, const Kind& fields) {
        return {.time = time,
                .id = next_id(),
                .cause = trace::no_event,
                .second_cause = trace::no_event,
                .node = node,
                .kind = trace::EventKind(Kind::kind.number),
                .payload = trace::encode(fields)};
    }

private:
    using Leading = std::pair<NodeId, LeaderEpoch>;

    // What was reported last. ends: empty before the first offsets.
    struct Replica {
        Leading leading;
        std::optional<client::LogEnds> ends;
    };

    void see_brokers(const Observation& seen, std::vector<trace::Event>& out);
    void see_partition(const Observation& seen,
                       const client::TopicPartition& name,
                       const client::PartitionView& partition,
                       std::vector<trace::Event>& out);
    void see_log(const Observation& seen,
                 const client::TopicPartition& name,
                 NodeId node,
                 std::vector<trace::Event>& out);
    void see_deletions(const Observation& seen, std::vector<trace::Event>& out);
    void see_groups(const Observation& seen, std::vector<trace::Event>& out);
    void see_group(Instant time,
                   const client::SurveyedGroup& group,
                   std::vector<trace::Event>& out);
    void see_members(Instant time,
                     const client::SurveyedGroup& group,
                     std::vector<trace::Event>& out);
    void see_quorum(const Observation& seen, std::vector<trace::Event>& out);

    std::uint64_t last_id_ = 0;
    std::set<NodeId> nodes_;   // reported as started
    std::set<NodeId> fenced_;  // known, but missing in the last Metadata response
    std::map<std::pair<client::TopicPartition, NodeId>, Replica> replicas_;
    std::map<client::TopicPartition, std::vector<NodeId>> isr_;
    std::map<NodeId, Leading> voters_;
    std::map<std::string, client::SurveyedGroup> groups_;
    std::set<NodeId> listed_;
    std::size_t partition_turn_ = 0;
    std::size_t group_turn_ = 0;
};

}  // namespace glasslog::gui
