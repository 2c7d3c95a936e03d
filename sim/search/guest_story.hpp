#pragma once

// The part of a story that guests contribute: what they last did before each fault struck them, and
// the last lines of the guest that has failed.

#include "core/timeline/query/explanation.hpp"

#include <array>
#include <string_view>
#include <vector>

namespace glasslog::sim {

// The requests by which a program changes something. ShareFetch can carry acknowledgements
// (KIP-932). What a library only sends to prepare one of these, such as JoinGroup, is left out.
inline constexpr auto changing_apis =
    std::to_array<std::string_view>({"Produce",
                                     "OffsetCommit",
                                     "TxnOffsetCommit",
                                     "EndTxn",
                                     "ShareAcknowledge",
                                     "ShareFetch",
                                     "CreateTopics",
                                     "CreatePartitions",
                                     "DeleteTopics",
                                     "DeleteRecords",
                                     "DeleteGroups",
                                     "OffsetDelete",
                                     "AlterShareGroupOffsets",
                                     "DeleteShareGroupOffsets",
                                     "AlterConfigs",
                                     "IncrementalAlterConfigs",
                                     "AlterClientQuotas",
                                     "AlterPartitionReassignments",
                                     "CreateAcls",
                                     "DeleteAcls"});

// `incidents` are those of the story so far, and `symptom` is its last one.
std::vector<trace::Incident> guest_incidents(const trace::Timeline& timeline,
                                             const std::vector<trace::Incident>& incidents,
                                             const trace::Incident& symptom);

}  // namespace glasslog::sim
