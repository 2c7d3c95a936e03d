#pragma once

// The partitions that a command line names: "orders" for all partitions of a topic, "orders-0" for
// one, or "orders" and --partition 0.

#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "core/client/cluster_view.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace glasslog::cli {

struct SelectionFlags {
    std::vector<std::string> names;        // arguments
    std::vector<std::int32_t> partitions;  // --partition, for one topic
    bool has_all = false;                  // --all
};

// Returns the partitions sorted and without duplicates. Fails if there is neither a name nor --all,
// if a topic or partition is unknown, or if a name is both a topic and a partition of another one.
Expected<std::vector<client::TopicPartition>, InputError> select_partitions(
    const std::vector<client::TopicView>& topics, const SelectionFlags& flags);

// The partition that "orders-0" names, or nullopt if the text does not end in a number.
std::optional<client::TopicPartition> parse_partition(std::string_view text);

// Parses "1,2,3". The list needs at least one id, and no duplicates. `where` names the option in
// errors.
Expected<std::vector<NodeId>, InputError> parse_nodes(std::string_view text,
                                                      const std::string& where);

// "1,2,3"
std::string nodes_text(const std::vector<NodeId>& nodes);

}  // namespace glasslog::cli
