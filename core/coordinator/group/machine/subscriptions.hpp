#pragma once

// The topics that members subscribe to: by name, by regular expression, or in the metadata of the
// classic protocol, which is a version (int16) and a message of consumer_protocol.hpp.

#include "core/coordinator/group/machine/group.hpp"
#include "core/metadata/image/image.hpp"
#include "core/protocol/messages/groups/consumer_protocol.hpp"
#include "core/trace/kinds/field_types.hpp"

namespace glasslog::coordinator {

// Both return nullopt if the bytes are malformed. Empty bytes are an empty assignment.
std::optional<protocol::ConsumerProtocolSubscription> decode_subscription(const Bytes& bytes);
std::optional<protocol::ConsumerProtocolAssignment> decode_assignment(const Bytes& bytes);

// The assignment for a classic member, in the version of its subscription.
Bytes encode_assignment(const Partitions& partitions,
                        const Protocols& protocols,
                        const metadata::Image& image);

// The partitions that exist, of a list whose elements have `topic` and `partitions`.
template <typename Topic>
Partitions existing_partitions(const std::vector<Topic>& topics, const metadata::Image& image) {
    Partitions all;
    for (const Topic& named : topics) {
        const metadata::Topic* topic = image.find_topic(named.topic);
        for (const PartitionIndex index : named.partitions) {
            if (topic != nullptr && topic->find(index) != nullptr) all.insert({topic->id, index});
        }
    }
    return all;
}

// Returns the partitions with the names of their topics, without those of deleted topics.
trace::PartitionList partition_names(const Partitions& partitions, const metadata::Image& image);

// The topics whose whole name matches, sorted.
std::vector<std::string> matching_topics(const std::string& regex, const metadata::Image& image);

// Returns the existing topics of all members, or nullopt if the members are not consumers or their
// metadata is malformed.
std::optional<std::set<std::string>> subscribed_topics(const Group& group,
                                                       const metadata::Image& image);

}  // namespace glasslog::coordinator
