#include "core/coordinator/group/machine/subscriptions.hpp"

#include "core/base/text/pattern.hpp"
#include "core/protocol/codec/codec.hpp"

#include <algorithm>

namespace glasslog::coordinator {
namespace {

constexpr std::size_t version_bytes = sizeof(std::int16_t);

// Later versions only append fields.
protocol::Version embedded_version(const Bytes& bytes) {
    if (bytes.size() < version_bytes) return protocol::Version(0);
    return protocol::Version(
        std::clamp<std::int16_t>(load_be<std::int16_t>(bytes.data()),
                                 0,
                                 protocol::ConsumerProtocolSubscription::versions.last));
}

template <typename Message>
std::optional<Message> decode_embedded(const Bytes& bytes, protocol::Version version) {
    if (bytes.size() < version_bytes) return std::nullopt;
    auto decoded =
        protocol::decode_prefix<Message>(bytes.slice(version_bytes, bytes.size() - version_bytes),
                                         version);
    if (!decoded) return std::nullopt;
    return std::move(decoded->message);
}

}  // namespace

// Some clients send a higher version with the fields of version 0.
std::optional<protocol::ConsumerProtocolSubscription> decode_subscription(const Bytes& bytes) {
    using Subscription = protocol::ConsumerProtocolSubscription;
    if (auto whole = decode_embedded<Subscription>(bytes, embedded_version(bytes))) return whole;
    return decode_embedded<Subscription>(bytes, protocol::Version(0));
}

std::optional<protocol::ConsumerProtocolAssignment> decode_assignment(const Bytes& bytes) {
    if (bytes.empty()) return protocol::ConsumerProtocolAssignment();
    return decode_embedded<protocol::ConsumerProtocolAssignment>(bytes, embedded_version(bytes));
}

Bytes encode_assignment(const Partitions& partitions,
                        const Protocols& protocols,
                        const metadata::Image& image) {
    protocol::ConsumerProtocolAssignment assignment;
    auto& topics = assignment.assigned_partitions;
    for (const TopicIdPartition& partition : partitions) {
        const metadata::Topic* topic = image.find_topic(partition.topic);
        if (topic == nullptr) continue;
        if (topics.empty() || topics.back().topic != topic->name) topics.push_back({topic->name});
        topics.back().partitions.push_back(partition.index);
    }
    const auto version = embedded_version(protocols.empty() ? Bytes() : protocols[0].metadata);
    std::vector<std::uint8_t> head;
    append_be(head, version.value());
    Payload whole(Bytes::from(std::move(head)));
    whole.append(protocol::encode(assignment, version));
    return whole.flatten();
}

trace::PartitionList partition_names(const Partitions& partitions, const metadata::Image& image) {
    trace::PartitionList names;
    for (const TopicIdPartition& partition : partitions) {
        if (const metadata::Topic* topic = image.find_topic(partition.topic))
            names.add(fmt::format("{}-{}", topic->name, partition.index));
    }
    return names;
}

std::vector<std::string> matching_topics(const std::string& regex, const metadata::Image& image) {
    const auto pattern = Pattern::compile(regex);
    std::vector<std::string> names;
    image.topics.for_each([&](const std::string& name, const metadata::TopicPtr&) {
        if (pattern && pattern->matches(name)) names.push_back(name);
    });
    return names;
}

std::optional<std::set<std::string>> subscribed_topics(const Group& group,
                                                       const metadata::Image& image) {
    std::set<std::string> names;
    const auto add = [&](const std::string& topic) {
        if (image.find_topic(topic) != nullptr) names.insert(topic);
    };
    for (const auto& [name, count] : group.stored.subscribed_names)
        add(name);
    for (const auto& [regex, matches] : group.stored.regexes)
        std::ranges::for_each(matches.topics, add);
    if (const auto& topology = group.stored.streams.topics; topology && group.has_members())
        std::ranges::for_each(topology_topics(*topology), add);
    for (const auto& [id, member] : group.classic.members) {
        if (group.classic.protocol_type != consumer_protocol_type) return std::nullopt;
        const auto subscription = decode_subscription(member.protocols.front().metadata);
        if (!subscription) return std::nullopt;
        std::ranges::for_each(subscription->topics, add);
    }
    return names;
}

}  // namespace glasslog::coordinator
