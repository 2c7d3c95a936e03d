#pragma once

// Computes the PartitionChange record for a change of one partition. This can complete a
// reassignment, make replicas eligible, elect a leader, and raise the leader epoch. The functions
// are pure. Sources: KIP-455, KIP-631, KIP-858, KIP-966; docs/explanation/controller.md.

#include "core/metadata/configs/configs.hpp"
#include "core/metadata/controller/choose_leader.hpp"
#include "core/metadata/controller/rules.hpp"
#include "core/metadata/image/image.hpp"
#include "core/metadata/image/records.hpp"
#include "core/protocol/messages/metadata_log/topic_records.hpp"

#include <optional>
#include <utility>
#include <vector>

namespace glasslog::metadata {

inline constexpr std::int8_t leader_recovered = 0;
inline constexpr std::int8_t leader_recovering = 1;  // elected uncleanly, truncation not confirmed

// Names the broker whose state changes in the same decision, which the image does not show yet. At
// most one member is set.
struct Presence {
    NodeId leaves = no_node;   // cannot become leader, although the image has it as active
    NodeId returns = no_node;  // can become leader, although the image has it as fenced
    NodeId unclean = no_node;  // leaves, and its log may lack records
};

// Input that is the same for all partitions of a topic.
struct ChangeScope {
    const Image& image;
    const Rules& rules;
    bool has_elr = false;
    std::int64_t min_isr = 1;
    ElectionKind election = ElectionKind::online;
    Presence presence;
    // An unclean election among several replicas is left to a later change, which has their logs.
    bool awaits_logs = false;
};

struct PartitionRef {
    Uuid topic;
    PartitionIndex index;

    friend auto operator<=>(const PartitionRef&, const PartitionRef&) = default;
};

// What to change; nullopt keeps the current value.
struct PartitionTarget {
    std::optional<std::vector<NodeId>> isr;
    std::optional<std::vector<NodeId>> replicas;
    std::optional<std::vector<NodeId>> adding;
    std::optional<std::vector<NodeId>> removing;
    std::optional<std::int8_t> leader_recovery_state;
    std::optional<std::pair<NodeId, Uuid>> directory;  // the new directory of this replica
    NodeId most_complete = no_node;  // the result of comparing the logs (unclean_recovery.hpp)
    // Without eligible leader replicas: if this one is left as the last member of the ISR, it leads
    // again only if its log is the most complete. `last_known_elr` then names it.
    NodeId doubted = no_node;
    NodeId successor = no_node;  // If it is set, no other replica may lead.
};

// Returns the record that leads from `before` to `target`; nullopt if nothing changes.
std::optional<protocol::PartitionChangeRecord> change_partition(const PartitionRef& which,
                                                                const PartitionState& before,
                                                                const PartitionTarget& target,
                                                                const ChangeScope& scope);

// Appends a record that only raises the partition epoch, for each partition whose leader must learn
// a higher min.insync.replicas from `records` before it changes the ISR again.
void add_min_isr_fences(const ConfigLayers& before, std::vector<Record>& records);

constexpr bool is_reassigning(const PartitionState& partition) {
    return !partition.adding_replicas.empty() || !partition.removing_replicas.empty();
}

}  // namespace glasslog::metadata
