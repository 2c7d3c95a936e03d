#pragma once

// What `glasslog group` prints with --kafka-format: the tables of kafka-consumer-groups.sh of Kafka
// 4.3.

#include "cli/admin/group/report.hpp"

namespace glasslog::cli {

std::string kafka_offsets_text(const client::GroupDescription& group,
                               const std::vector<PartitionProgress>& progress);
std::string kafka_members_text(const client::GroupDescription& group, bool with_partitions);
std::string kafka_state_text(const client::GroupDescription& group);
std::string kafka_reset_text(const std::string& group, const client::CommittedOffsets& offsets);
std::string kafka_deletion_text(const std::string& group, const client::PartitionSet& partitions);
std::string kafka_list_text(const std::vector<client::GroupSummary>& groups, bool with_states);

}  // namespace glasslog::cli
