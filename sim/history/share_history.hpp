#pragma once

// ShareHistory: what leaders and workers have reported about the records of share groups. It also
// decides their properties, which sim/specification/groups.hpp states.

#include "core/client/cluster_view.hpp"
#include "core/coordinator/share/machine/progress.hpp"
#include "core/trace/event.hpp"
#include "core/trace/kinds/group.hpp"
#include "sim/history/broker_facts.hpp"
#include "sim/history/history.hpp"
#include "sim/specification/evidence.hpp"

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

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

    explicit ShareHistory(const History& history) : history_(history) {}

    // Must be called before the first event.
    void watch(BrokerFacts& brokers, Reporter report);

    // Declares a partition that a group reads. Partitions that are added later need no call.
    void add_queue(const std::string& group, const TopicPartition& partition);

    // Returns true if the event concerns a share group.
    bool see(NodeId node, const trace::AnyKind& kind);

    // end_of returns the high watermark of a partition.
    QueueCounts counts(const std::string& group, const EndOf& end_of) const;

    // The start offset at the latest leader, or the log start if no leader has loaded the state.
    Offset start_of(const std::string& group, const TopicPartition& partition) const;

    // Checks "no-record-passed" and "no-aborted-read". Called once, at the end.
    void conclude() const;

    // The dead letters of one group.
    struct Letters {
        std::map<std::string, std::set<Offset>> offsets;  // those that they name, by partition
        bool are_complete = true;  // false if some were deleted on purpose, or were not accepted
        bool are_clocks_exact = true;
    };

    // Checks "dead-letters-exact". Called once for each group with letters, at the end.
    void check_letters(const std::string& group, const Letters& letters) const;

    std::int64_t processed_count() const { return processed_count_; }

    bool is_empty() const { return groups_.empty(); }

private:
    template <typename Value>
    using Ranges = coordinator::share::OffsetRanges<Value>;

    // What has happened at a broker since it last loaded the state.
    struct Leader {
        LeaderEpoch epoch;
        Offset start;
        bool is_read_committed = false;  // ever since it has loaded the state
        Ranges<std::string> locks = {};  // with their members
        Ranges<std::int16_t> deliveries = {};
        Ranges<bool> archiving = {};
    };

    // What remains true of the records of a topic when an operator moves the start offset.
    struct Past {
        Ranges<bool> processed = {};
        Ranges<bool> dropped = {};   // archived, or about to be
        Ranges<bool> skipped = {};   // dropped without a cause; true: unless they are aborted
        Ranges<bool> isolated = {};  // delivered with read_committed

        // The changes of operators, by their indexes, that a leader of this epoch has built on. A
        // later load must find what that leader has stored.
        std::map<std::size_t, LeaderEpoch> absorbed = {};
    };

    // It begins again when its topic is deleted, or an operator sets or deletes its start offset.
    struct Queue {
        TopicPartition name;
        std::int32_t incarnation = 0;  // as in TopicFate
        bool has_begun_again = false;
        Past past = {};
        std::vector<std::size_t> causes = {};  // the confirmed changes for which it began again
        Offset first = no_offset;              // the start that the first leader has chosen
        Offset start = no_offset;
        NodeId latest = no_node;  // the leader with the highest epoch
        std::map<NodeId, Leader> leaders = {};
        Ranges<bool> finished = {};          // true: acknowledged; false: archived
        Ranges<LeaderEpoch> confirmed = {};  // with the highest epoch at that time
        Ranges<LeaderEpoch> released = {};   // like `confirmed`, for releases
        std::set<Offset> processed = {};
        std::set<Offset> accepted = {};  // those whose acceptance was confirmed
        // Records that their holder has ended below the limit, with their delivery counts.
        Ranges<std::int16_t> refused = {};
        std::int64_t load_count = 0;
        Ranges<bool> given_up = {};  // they need a letter; false: only if clocks are exact
    };

    struct Group {
        std::map<std::string, Queue> queues;
        QueueCounts counts;  // without the present states

        // The highest limit so far: a record that was released under it gets one more delivery.
        std::int64_t delivery_count_max = 0;
        bool has_read_committed = false;
    };

    Queue& queue_of(const std::string& group, const TopicPartition& partition);
    void follow_operators(Queue& queue, const trace::kinds::ShareLoaded& loaded) const;
    void see_loaded(NodeId node, const trace::kinds::ShareLoaded& loaded);
    void see_change(NodeId node, const trace::kinds::ShareChanged& change);
    void check_holder(const Queue& queue,
                      const Leader& leader,
                      const trace::kinds::ShareChanged& change) const;
    void see_delivery(Queue& queue, const Leader& leader, const trace::kinds::ShareChanged& change);
    void check_count(const Queue& queue,
                     const Leader& leader,
                     const trace::kinds::ShareChanged& change) const;
    void see_acceptance(Queue& queue, const trace::kinds::ShareChanged& change) const;
    void see_drop(Queue& queue,
                  Leader& leader,
                  const trace::kinds::ShareChanged& change,
                  const QueueRules& rules) const;
    void see_confirmation(Queue& queue, const trace::kinds::WorkReported& work) const;
    void see_work(const trace::kinds::WorkReported& work);
    void check_passed(const Queue& queue) const;
    void check_past(const Queue& queue) const;
    void check_letters(const Queue& queue, const Letters& letters) const;

    // Reports that a record of a queue violates a property. what: "is processed a second time".
    void note(const Property& property,
              const Queue& queue,
              Offset record,
              std::string_view what) const;

    const History& history_;
    BrokerFacts* brokers_ = nullptr;
    std::map<std::string, Group> groups_;
    std::int64_t processed_count_ = 0;
    Reporter report_;
};

}  // namespace glasslog::sim
