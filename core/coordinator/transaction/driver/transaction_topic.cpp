#include "core/coordinator/transaction/driver/transaction_topic.hpp"

#include "core/coordinator/group/driver/service.hpp"

namespace glasslog::coordinator {

std::optional<TransactionHome> find_transaction_home(const metadata::Image& image,
                                                     std::string_view transactional_id) {
    const metadata::Topic* const topic = image.find_topic(transaction_topic);
    if (topic == nullptr) return std::nullopt;
    const PartitionIndex index = partition_of(transactional_id, topic->partitions.size());
    return TransactionHome{topic->id, index, topic->find(index)->leader};
}

}  // namespace glasslog::coordinator
