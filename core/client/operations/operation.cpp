#include "core/client/operations/operation.hpp"

#include <algorithm>

namespace glasslog::client::operations {

std::optional<actions::Wait> find_hidden_replica(const Inspection& now) {
    for (const auto& [id, broker] : now.brokers) {
        for (const auto& [partition, size] : broker.sizes) {
            if (!std::ranges::binary_search(now.topics, partition.topic, {}, &TopicView::name))
                return actions::Wait{actions::Wait::For::hidden_replica, id, partition};
        }
    }
    return std::nullopt;
}

}  // namespace glasslog::client::operations
