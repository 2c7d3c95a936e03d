#include "sim/properties/controller.hpp"

#include "sim/specification/quorum.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace glasslog::sim {

std::optional<std::string> MetadataLogMatching::see_image(NodeId node,
                                                          Offset offset,
                                                          std::uint64_t digest) {
    const auto [found, is_new] = images_.try_emplace(offset, Seen{node, digest});
    if (is_new || found->second.digest == digest) return std::nullopt;
    if (found->second.by == node)
        return fmt::format("at offset {} two incarnations of node {} have different metadata",
                           offset,
                           node);
    return fmt::format("at offset {} nodes {} and {} have different metadata",
                       offset,
                       found->second.by,
                       node);
}

bool MetadataLogMatching::has_other(NodeId node, Offset offset) const {
    const auto found = images_.find(offset);
    return found != images_.end() && found->second.by != node;
}

std::optional<std::string> BrokerEpochs::see(Offset offset,
                                             NodeId broker,
                                             BrokerEpoch epoch,
                                             const Uuid& incarnation) {
    const auto [life, is_new] = lives_.try_emplace(epoch, Life{broker, incarnation});
    if (!is_new && life->second.broker != broker)
        return fmt::format("broker epoch {} was assigned to brokers {} and {}",
                           epoch,
                           life->second.broker,
                           broker);
    if (!is_new && life->second.incarnation != incarnation)
        return fmt::format("broker epoch {} was assigned to two incarnations of broker {}",
                           epoch,
                           broker);
    Newest& newest = newest_.try_emplace(broker, Newest{offset, epoch}).first->second;
    const bool is_back = offset >= newest.offset ? epoch < newest.epoch : epoch > newest.epoch;
    if (is_back)
        return fmt::format("broker {} has epoch {} at {} and {} at {}",
                           broker,
                           newest.epoch,
                           newest.offset,
                           epoch,
                           offset);
    if (offset > newest.offset) newest = {offset, epoch};
    return std::nullopt;
}

void ControllerExclusion::see_committed(NodeId node, LeaderEpoch epoch, Offset upto) {
    Epoch& one = epochs_.at(epoch);
    if (one.leader == node) one.committed_end = std::max(one.committed_end, upto);
}

std::optional<std::string> ControllerExclusion::see_batch(NodeId node,
                                                          LeaderEpoch epoch,
                                                          Offset base,
                                                          bool is_control) {
    Epoch& one = epochs_.at(epoch);
    if (one.leader == no_node)
        return fmt::format("node {} stores a batch of epoch {}, which has had no leader",
                           node,
                           epoch);
    if (one.start == no_offset || base < one.start) one.start = base;
    if (is_control || one.committed_end > one.start) return std::nullopt;
    return fmt::format(
        "node {} writes metadata at {} before the first record of its epoch {} is committed",
        one.leader,
        base,
        epoch);
}

std::optional<std::string> acked_topics_kept(const History& history,
                                             const std::string& node,
                                             const metadata::Image& image) {
    for (const auto& [creator, mine] : history.creators()) {
        for (std::size_t i = 0; i < mine.topics.size(); ++i) {
            const CreatorHistory::Asked& asked = mine.topics[i];
            if (asked.outcome != Outcome::acked) continue;
            const std::string name = topic_name(creator, static_cast<std::int64_t>(i));
            const metadata::Topic* const topic = image.find_topic(name);
            if (topic == nullptr)
                return fmt::format("topic {} was acknowledged, but is missing on {}", name, node);
            // The response has the id only from version 7 on (KIP-516).
            if (!asked.id.is_zero() && topic->id != asked.id)
                return fmt::format("topic {} was acknowledged with id {}, but on {} it has id {}",
                                   name,
                                   asked.id.text(),
                                   node,
                                   topic->id.text());
        }
    }
    return std::nullopt;
}

void check_acked_topics(const History& history,
                        const std::string& node,
                        const metadata::Image& image,
                        const Reporter& report) {
    if (const auto loss = acked_topics_kept(history, node, image))
        return report(property::acked_topics_kept, loss);
    for (const auto& [creator, mine] : history.creators())
        report.compared(property::acked_topics_kept, mine.acked);
}

}  // namespace glasslog::sim
