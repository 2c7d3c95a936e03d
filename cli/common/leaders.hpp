#pragma once

// Finds the partitions that a command cannot ask, before it waits its whole timeout for them.

#include "cli/common/session.hpp"
#include "core/client/admin/admin.hpp"

#include <set>

namespace glasslog::cli {

// Returns those of these partitions that still have no leader after the request timeout. Kafka's
// tools allow a minute for a request, but do not wait for a leader, so with `is_kafka_format` the
// wait is only as long as an election.
Expected<std::set<client::TopicPartition>, client::ClientError> without_leader(
    Session& session,
    client::Admin& admin,
    std::set<client::TopicPartition> partitions,
    bool is_kafka_format);

// Returns LEADER_NOT_AVAILABLE, with the name of the first partition. There must be one.
client::ClientError no_leader_error(const std::set<client::TopicPartition>& partitions);

}  // namespace glasslog::cli
