#include "sim/properties/replication/theorems.hpp"

#include <array>

namespace glasslog::sim::partitions {
namespace {

constexpr std::array<TheoremName, theorem_count> partition_theorems{
    {{"K1", "acked_record_not_lost"},
     {"K3", "leader_candidate_complete"},
     {"K4", "replication_quorum_superset"},
     {"K5", "committed_records"},
     {"K6", "prefix_after_reconcile"},
     {"K7", "end_offset_monotonic"},
     {"K8", "consumed_stable"},
     {"K10", "unclean_exclusion"},
     {"K11", "min_isr_respected"},
     {"K13", "epoch_offset_unique"},
     {"K14", "stale_leader_fenced"},
     {"K15", "partition_sanity"},
     {"K16", "controller_sanity"},
     {"K-L1", "isr_heals"},
     {"I1", "no_duplicate_in_log"},
     {"I2", "sequence_contiguous"},
     {"I5", "producer_state_is_a_fold"}}};

}  // namespace

TheoremName name_of(Theorem theorem) {
    return partition_theorems.at(static_cast<std::size_t>(theorem));
}

std::optional<Theorem> find_theorem(std::string_view text) {
    const auto found = find_theorem_name(partition_theorems, text);
    if (!found) return std::nullopt;
    return static_cast<Theorem>(*found);
}

}  // namespace glasslog::sim::partitions
