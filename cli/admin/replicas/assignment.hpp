#pragma once

// Assignments of replicas to brokers: the plan files of kafka-reassign-partitions, and balanced
// plans. This file does no I/O.

#include "cli/common/json.hpp"
#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "core/client/admin/replicas.hpp"
#include "core/client/cluster_view.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace glasslog::cli {

// The replicas of each partition, the preferred leader first.
using Assignment = std::map<client::TopicPartition, std::vector<NodeId>>;

// Parses a plan, and refuses log_dirs other than "any". `where` names the file in errors.
//
// {"version":1,"partitions":[{"topic":"orders","partition":0,"replicas":[1,2,3]}]}
Expected<Assignment, InputError> parse_assignment(std::string_view text, const std::string& where);
Json json_of(const Assignment& assignment);

// What a partition has now, or will have when its current reassignment is complete.
Assignment current_assignment(const std::vector<client::TopicView>& topics,
                              const client::Reassignments& ongoing);

struct BalanceWish {
    Assignment current;
    std::vector<client::BrokerView> brokers;        // those that can have replicas
    std::optional<std::size_t> replication_factor;  // nullopt: keep that of each partition
};

// Spreads replicas and preferred leaders evenly over the brokers, and the replicas of each
// partition over as many racks as possible. Keeps replicas where they are, if it can. Fails if
// there are fewer brokers than replicas.
Expected<Assignment, InputError> balance(const BalanceWish& wish);

// Counts the replicas that must be copied to a broker.
std::size_t copy_count(const Assignment& before, const Assignment& after);

}  // namespace glasslog::cli
