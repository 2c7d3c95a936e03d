#pragma once

// ShareHistory: what leaders and workers have reported about the records of share groups. It also
// decides their properties, which sim/specification/groups.hpp states.

#include "core/client/cluster_view.hpp"
#include "core/coordinator/share/machine/progress.hpp"
#include "core/trace/event.hpp"
#include "core/trace/kinds/group.hpp"
#include "sim/specification/evidence.hpp"

#include <functional>
#include <set>

namespace glasslog::sim {

// What has become of the records of a share group, over all its partitions.
struct QueueCounts {
    // These count records by their present state.
    std::int64_t accepted = 0;
    std::int64_t archived = 0;
    std::int64_t locked = 0;
    std::int64_t queued = 0;  // unfinished

    // These count what has happened.
    std::int64_t deliveries = 0;
    std::int64_t redeliveries = 0;
    std::int64_t unconfirmed = 0;  // acknowledgements that have failed
    std::int64_t worked_twice = 0;
    std::int64_t overtaken = 0;
};

class ShareHistory {
public:
    using EndOf = std::function<Offset(const std::string& partition)>;

    void add_queue(const std::string& group, const client::TopicPartition& partition) {
        groups_[group].queues.try_emplace(partition.text());
    }

    void watch(std::int64_t delivery_count_max, Reporter report);

    // Returns true if the event concerns a share group.
    bool see(NodeId node, const trace::AnyKind& kind);

    // end_of returns the high watermark of a partition.
    QueueCounts counts(const std::string& group, const EndOf& end_of) const;

    // Checks "no-record-passed". Called once, at the end.
    void conclude() const;

    // The offsets that dead letters name, by "GROUP TOPIC-PARTITION".
    using Letters = std::map<std::string, std::set<Offset>>;

    // Checks "dead-letters-exact". Called once, at the end.
    void check_letters(Letters letters) const;

    std::int64_t processed_count() const { return processed_count_; }

    bool is_empty() const { return groups_.empty(); }

private:
    template <typename Value>
    using Ranges = coordinator::share::OffsetRanges<Value>;

    // What has happened at a broker since it last loaded the state.
    struct Leader {
        LeaderEpoch epoch;
        Ranges<std::string> locks;  // with their members
        Ranges<bool> archiving = {};
    };

    struct Queue {
        Offset first = no_offset;  // the start that the first leader has chosen
        Offset start = no_offset;
        NodeId latest = no_node;  // the leader with the highest epoch
        std::map<NodeId, Leader> leaders;
        Ranges<bool> finished;          // true: acknowledged; false: archived
        Ranges<LeaderEpoch> confirmed;  // with the highest epoch at that time
        std::set<Offset> processed;
        std::set<Offset> accepted;  // those whose acceptance was confirmed
        Ranges<bool> given_up;      // archived after archiving
    };

    struct Group {
        std::map<std::string, Queue> queues;
        QueueCounts counts;  // without the present states
    };

    void see_change(NodeId node, const trace::kinds::ShareChanged& change);
    void see_work(const trace::kinds::WorkReported& work);
    // Reports that a record of a queue violates a property. what: "is processed a second time".
    void note(const Property& property,
              const std::string& queue,
              Offset record,
              std::string_view what) const;
    void check_passed(const std::string& name, const Queue& queue) const;
    void check_letters(const std::string& name,
                       const Queue& queue,
                       const std::set<Offset>& letters) const;

    std::map<std::string, Group> groups_;
    std::int64_t delivery_count_max_ = 0;
    std::int64_t processed_count_ = 0;
    Reporter report_;
};

}  // namespace glasslog::sim
