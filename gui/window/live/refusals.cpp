#include "gui/window/live/refusals.hpp"

#include <algorithm>

namespace glasslog::gui {
namespace {

using Refusal = std::optional<Phrase>;

constexpr int live_partitions_max = 24;
constexpr std::size_t unsettled_records_max = 100;

class LiveRules {
public:
    explicit LiveRules(const LiveFacts& facts) : facts_(facts), model_(facts.model) {}

    Refusal operator()(const gestures::Switch& gesture) const {
        const StageNode* const node = live_server(model_, gesture.node);
        if (node == nullptr) return phrase("The window cannot stop or start a program of yours.");
        if (Refusal refusal = facts_.switches.refusal(node->id)) return refusal;
        if (node->is_up() != gesture.is_on) return std::nullopt;
        return gesture.is_on ? phrase("It is on already.") : phrase("It is off already.");
    }

    Refusal operator()(const gestures::Send& gesture) const {
        if (Refusal refusal = needs_own(gesture.producer)) return refusal;
        if (facts_.unsettled_count >= unsettled_records_max)
            return phrase("Too many records are waiting for a broker.");
        return needs_topic(facts_.producers.at(gesture.producer).topic);
    }

    Refusal operator()(const gestures::SetAcks& gesture) const {
        return needs_own(gesture.producer);
    }

    Refusal operator()(const gestures::AddProducer& gesture) const {
        for (const auto& [name, producer] : facts_.producers) {
            if (producer.topic == gesture.topic)
                return phrase(
                    "You can send to this topic already. For another producer, start kcat -P or a "
                    "program of yours.");
        }
        return needs_topic(gesture.topic);
    }

    Refusal operator()(const gestures::Seek& gesture) const {
        if (Refusal refusal = needs_topic(gesture.partition.topic)) return refusal;
        return needs_no_members(gesture.group);
    }

    Refusal operator()(const gestures::AddTopic&) const {
        if (Refusal refusal = needs_local()) return refusal;
        if (model_.topics.size() < std::size(live_topic_names)) return std::nullopt;
        return phrase("The stage has no room for another topic.");
    }

    Refusal operator()(const gestures::SetPartitions& gesture) const {
        if (Refusal refusal = needs_local()) return refusal;
        if (Refusal refusal = needs_topic(gesture.topic)) return refusal;
        const StageTopic& topic = *live_topic(model_, gesture.topic);
        if (gesture.count <= std::ssize(topic.partitions))
            return phrase("Kafka can only add partitions.");
        if (gesture.count > live_partitions_max)
            return phrase("The stage has no room for another partition.");
        return needs_brokers(topic.replica_count);
    }

    Refusal operator()(const gestures::SetReplicas& gesture) const {
        if (Refusal refusal = needs_local()) return refusal;
        if (gesture.count < 1) return phrase("A partition needs at least one replica.");
        if (Refusal refusal = needs_topic(gesture.topic)) return refusal;
        return needs_brokers(gesture.count);
    }

    // Only the data of the window's own cluster may go with one click.
    Refusal operator()(const gestures::Remove& gesture) const {
        const auto& [kind, name] = gesture.part;
        if (kind == Part::Kind::producer && facts_.producers.contains(name)) {
            if (facts_.producers.size() > 1) return std::nullopt;
            return phrase("This is the only card from which you can send.");
        }
        if (kind == Part::Kind::producer || kind == Part::Kind::consumer)
            return phrase("The window cannot stop or start a program of yours.");
        if (kind != Part::Kind::topic && kind != Part::Kind::group) return only_in_workshop();
        if (!facts_.is_temporary)
            return phrase(
                "The stage deletes nothing from a cluster that the window has not started.");
        return kind == Part::Kind::topic ? needs_topic(name) : needs_no_members(name);
    }

    Refusal operator()(const gestures::AddGroup&) const { return real_consumers(); }

    Refusal operator()(const gestures::AddConsumer&) const { return real_consumers(); }

    Refusal operator()(const auto&) const { return only_in_workshop(); }

private:
    static Phrase only_in_workshop() { return phrase("This is possible only in the workshop."); }

    static Phrase real_consumers() {
        return phrase("Here a consumer is a real program: start kcat -G, or one of your own.");
    }

    Refusal needs_own(const std::string& producer) const {
        if (facts_.producers.contains(producer)) return std::nullopt;
        return phrase("This is another program. You can send only from your own card.");
    }

    Refusal needs_topic(const std::string& name) const {
        const StageTopic* const topic = live_topic(model_, name);
        if (topic != nullptr && !topic->partitions.empty()) return std::nullopt;
        return phrase("There is no topic %1.", name);
    }

    Refusal needs_local() const {
        if (facts_.switches.is_found()) return needs_brokers(1);
        return phrase(
            "The stage changes topics only in a cluster that glasslog up runs on this computer.");
    }

    Refusal needs_brokers(int count) const {
        if (count <= running_broker_count(model_)) return std::nullopt;
        return phrase("Each replica needs a broker of its own that is switched on.");
    }

    Refusal needs_no_members(const std::string& name) const {
        if (name.empty()) return phrase("A consumer without a group keeps its position to itself.");
        const bool has_members = std::ranges::any_of(model_.groups, [&](const StageGroup& group) {
            return group.name == name &&
                   std::ranges::any_of(group.consumers, &StageConsumer::is_member);
        });
        if (!has_members) return std::nullopt;
        return phrase(
            "Group %1 has consumers. Stop them first: Kafka changes only a group without members.",
            name);
    }

    const LiveFacts& facts_;
    const StageModel& model_;
};

}  // namespace

std::optional<Phrase> live_refusal(const Gesture& gesture, const LiveFacts& facts) {
    return std::visit(LiveRules(facts), gesture);
}

std::optional<Phrase> live_question(const Gesture& gesture, const LiveFacts& facts) {
    if (facts.is_temporary) return std::nullopt;
    if (const auto* const send = std::get_if<gestures::Send>(&gesture)) {
        return phrase("Write “%1” to topic %2? Its consumers will read it. This cannot be undone.",
                      send->value,
                      facts.producers.at(send->producer).topic);
    }
    if (const auto* const growth = std::get_if<gestures::SetPartitions>(&gesture)) {
        return phrase(
            "Give topic %1 %2 partitions? Keys will go to other partitions. This cannot be undone.",
            growth->topic,
            growth->count);
    }
    if (const auto* const seek = std::get_if<gestures::Seek>(&gesture)) {
        return phrase(
            "Move group %1 to offset %2 of %3? It will repeat or skip records. This cannot be "
            "undone.",
            seek->group,
            seek->offset,
            seek->partition.text());
    }
    if (const auto* const copies = std::get_if<gestures::SetReplicas>(&gesture)) {
        return phrase(
            "Set the replicas of topic %1 to %2? The brokers will copy or delete whole logs.",
            copies->topic,
            copies->count);
    }
    return std::nullopt;
}

const StageTopic* live_topic(const StageModel& model, const std::string& name) {
    const auto found = std::ranges::find(model.topics, name, &StageTopic::name);
    return found == model.topics.end() ? nullptr : &*found;
}

const StageNode* live_server(const StageModel& model, const std::string& name) {
    for (const StageBroker& broker : model.brokers) {
        if (broker.node.name == name) return &broker.node;
    }
    for (const StageVoter& voter : model.voters) {
        if (voter.node.name == name) return &voter.node;
    }
    return nullptr;
}

int running_broker_count(const StageModel& model) {
    return int(std::ranges::count_if(model.brokers, &StageNode::is_up, &StageBroker::node));
}

}  // namespace glasslog::gui
