#pragma once

// The coordinator of a transactional id is the leader of its partition of __transaction_state.

#include "core/base/internal_topics.hpp"
#include "core/metadata/image/image.hpp"

#include <optional>
#include <string_view>

namespace glasslog::coordinator {

struct TransactionHome {
    Uuid topic_id;
    PartitionIndex partition;
    NodeId leader = no_node;  // no_node while the partition has no leader
};

// Returns nullopt while the topic does not exist.
std::optional<TransactionHome> find_transaction_home(const metadata::Image& image,
                                                     std::string_view transactional_id);

}  // namespace glasslog::coordinator
