#pragma once

// Plan: one decision of the controller, as writes to ZooKeeper. It does no I/O. It translates the
// records of metadata::Controller, and adds what differs in this mode: the leader epoch grows with
// every write that the leader has not asked for. docs/explanation/zookeeper.md, "What the
// controller writes".

#include "core/zookeeper_mode/config_watch.hpp"
#include "core/zookeeper_mode/options.hpp"

#include <functional>

namespace glasslog::zookeeper::kafka {

// ZooKeeper closes the connection for a request above 1 MB.
inline constexpr std::size_t multi_bytes_max = 1'000'000;

// Parts that belong into one transaction, if they fit. is_optional: it may fail because its znode
// exists already, or is gone already.
struct Write {
    std::vector<Request> parts;
    bool is_optional = false;
};

// An upper bound for the size of a part of a multi.
std::size_t bytes_of(const Request& part);

// True if a part alone exceeds the limit.
bool is_oversized(const std::vector<Write>& writes);

// What brokers must receive about a partition after the writes.
struct PartitionChange {
    bool is_new = false;
    bool has_new_leader_epoch = false;
    std::vector<NodeId> stopped;  // followers that shut down
    std::vector<NodeId> removed;  // by a reassignment
};

using PartitionChanges = std::map<metadata::PartitionRef, PartitionChange>;

// The record that replaces the whole state of a partition.
protocol::PartitionRecord partition_record(const metadata::PartitionRef& which,
                                           const metadata::PartitionState& state);

// Who has asked for a decision. Only a leader changes the ISR within its epoch.
enum class AskedBy : std::uint8_t { leader, other };

class Plan {
public:
    // True for a live broker that has registered again since it joined the ISR.
    using HasRestarted = std::function<bool(NodeId)>;

    // image: what is in ZooKeeper, with the live brokers. It must outlive the calls that add
    // writes.
    Plan(const metadata::Image& image, const ModeOptions& options, std::int32_t controller_epoch);

    // The records of a decision. configs: has just read the entities that they change.
    void add_decision(const std::vector<metadata::Record>& records,
                      AskedBy asker,
                      const ConfigWatch& configs);

    // Takes dead and restarted brokers out of the ISR, and elects a leader where one is missing.
    // Writes the first state of a partition whose leader epoch is -1. If the last member of the ISR
    // returns as one of `doubted`, the election waits for the logs of all replicas. The brokers
    // of `emptied` have just returned with an empty directory.
    void settle(const metadata::Topic& topic,
                PartitionIndex index,
                const HasRestarted& restarted,
                const std::set<NodeId>& doubted = {},
                const std::set<NodeId>& emptied = {});

    // Moves the leadership away from a broker that shuts down, and takes it out of the ISR. False
    // if it stays the leader.
    bool hand_over(const metadata::Topic& topic, PartitionIndex index, NodeId broker);

    // All replicas of the topic are deleted. The caller adds the removals of its znodes.
    void remove_topic(const Uuid& topic);

    void add_write(Write write) { others_.push_back(std::move(write)); }

    // Returns the writes in the order in which they must be sent. Called once.
    std::vector<Write> take_writes();

    // These records bring the image up to date after the writes.
    const std::vector<metadata::Record>& records() const { return records_; }

    const PartitionChanges& changes() const { return changes_; }

    // Topics whose deletion begins.
    const std::vector<Uuid>& deletions() const { return deletions_; }

    // Entities whose znode is written.
    const ConfigWatch::Entities& entities() const { return entities_; }

private:
    struct Edited {
        metadata::Topic topic;
        bool is_new = false;
        bool is_reassigned = false;
        std::vector<Request> parts;  // the writes for its partitions
    };

    void add_record(const metadata::Record& record, AskedBy asker);
    void add_config(const std::string& entity,
                    const std::vector<ConfigEdit>& edits,
                    const ConfigWatch& configs);
    void add_partition(const protocol::PartitionRecord& record);
    void add_change(const protocol::PartitionChangeRecord& change, AskedBy asker);
    void initialize(const metadata::Topic& topic, PartitionIndex index);
    void note_emptied(const metadata::PartitionRef& which, const std::set<NodeId>& emptied);
    void forget_withdrawals(const metadata::PartitionRef& which, const HasRestarted& restarted);
    void take_out(const metadata::PartitionRef& which, NodeId broker);
    void write_state(const metadata::PartitionRef& which, metadata::PartitionState next);
    void write_next_epoch(const metadata::PartitionRef& which, metadata::PartitionState next);
    metadata::ChangeScope scope(metadata::ElectionKind kind) const;
    const metadata::PartitionState& current(const metadata::PartitionRef& which) const;
    Edited& edit(const Uuid& topic);

    const metadata::Image& image_;
    const ModeOptions& options_;
    std::int32_t controller_epoch_;
    std::map<Uuid, Edited> edited_;
    std::set<std::string> created_;  // entities of new topics
    std::vector<Write> others_;
    std::vector<metadata::Record> records_;
    PartitionChanges changes_;
    std::vector<Uuid> deletions_;
    ConfigWatch::Entities entities_;
};

// The entities that a decision writes, and their parents.
ConfigWatch::Entities entities_of(const std::vector<metadata::Record>& records,
                                  const metadata::Image& image);

}  // namespace glasslog::zookeeper::kafka
