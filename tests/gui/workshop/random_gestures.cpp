#include "tests/gui/workshop/random_gestures.hpp"

#include "core/base/random.hpp"

#include <algorithm>

namespace glasslog::gui {
namespace {

constexpr const char* random_keys[] = {
    "ana", "bia", "caio", "", "ç", "a b # c", "WWWWWWWWWWWW", "customer-0123456789-of-the-north"};
constexpr const char* random_values[] = {"", "2 pizzas", "{x: 1, y: 2}", "pão de queijo × 12"};

struct RandomSetting {
    Part::Kind kind = Part::Kind::cluster;
    const char* key = "";
    const char* value = "";
};

constexpr RandomSetting random_settings[] = {
    {Part::Kind::topic, "min.insync.replicas", "2"},
    {Part::Kind::topic, "unclean.leader.election.enable", "true"},
    {Part::Kind::topic, "retention.ms", "3000"},
    {Part::Kind::topic, "cleanup.policy", "compact"},
    {Part::Kind::topic, "max.message.bytes", "80"},
    {Part::Kind::topic, "segment.ms", "never"},
    {Part::Kind::cluster, "unclean.leader.election.enable", "true"},
    {Part::Kind::cluster, "replica.lag.time.max.ms", "2000"},
    {Part::Kind::broker, "message.max.bytes", "5000"},
    {Part::Kind::producer, "idempotent", "true"},
    {Part::Kind::producer, "delivery-timeout", "4s"},
    {Part::Kind::producer, "linger", "300ms"},
    {Part::Kind::consumer, "commit", "never"},
    {Part::Kind::consumer, "batch", "10"}};

std::string random_name(Part::Kind kind, const StageModel& model, Dice& dice) {
    switch (kind) {
        case Part::Kind::cluster:
            return "";
        case Part::Kind::broker:
            return dice.pick(model.brokers).node.name;
        case Part::Kind::topic:
            return dice.pick(model.topics).name;
        case Part::Kind::producer:
            return dice.pick(model.producers).node.name;
        case Part::Kind::group:
            return dice.pick(model.groups).name;
        case Part::Kind::consumer:
            break;
    }
    const StageGroup group = dice.pick(model.groups);
    return dice.pick(group.consumers).node.name;
}

// Half of the nodes are brokers, since their failures change the picture most.
StageNode random_node(const StageModel& model, Dice& dice) {
    if (dice.one_in(2)) return dice.pick(model.brokers).node;
    if (dice.one_in(3)) return dice.pick(model.voters).node;
    if (dice.one_in(2)) return dice.pick(model.producers).node;
    const StageGroup group = dice.pick(model.groups);
    return dice.pick(group.consumers).node;
}

Gesture random_switch(const StageModel& model, Dice& dice) {
    StageNode node = random_node(model, dice);
    for (int attempt = 0; attempt < 2 && node.is_up(); ++attempt)
        node = random_node(model, dice);
    return gestures::Switch{node.name, !node.is_up()};
}

Gesture random_link(const StageModel& model, Dice& dice) {
    const StageNode one = dice.pick(model.brokers).node;
    const StageNode other = random_node(model, dice);
    bool is_cut = false;
    for (const CutLink& cut : model.cuts)
        is_cut = is_cut || std::minmax(cut.one, cut.other) == std::minmax(one.id, other.id);
    return gestures::SetLink{one.name, other.name, !is_cut};
}

Gesture random_seek(const StageModel& model, Dice& dice) {
    const StageTopic topic = dice.pick(model.topics);
    const StagePartition partition = dice.pick(topic.partitions);
    const Bookmark bookmark = dice.pick(partition.bookmarks);
    const Offset offset(dice.below(int(bookmark.offset.value()) + 2));
    return gestures::Seek{bookmark.group, partition.name, offset};
}

Gesture random_adjustment(const StageModel& model, Dice& dice) {
    constexpr int rates[] = {0, 1, 2, 5, 10};
    const std::string producer = random_name(Part::Kind::producer, model, dice);
    const std::string consumer = random_name(Part::Kind::consumer, model, dice);
    const RandomSetting setting = dice.pick(random_settings);
    switch (dice.below(5)) {
        case 0:
            return gestures::SetAcks{producer, Acks(dice.below(3))};
        case 1:
            return gestures::SetRate{producer, dice.pick(rates)};
        case 2:
            return gestures::SetWork{consumer, Duration::milliseconds(500 * dice.below(5))};
        case 3:
            return random_seek(model, dice);
        default:
            const Part part{setting.kind, random_name(setting.kind, model, dice)};
            return gestures::SetSetting{part, setting.key, setting.value};
    }
}

}  // namespace

int Dice::below(int count) {
    return int(StableHash().add(state_++).value() % std::uint64_t(count));
}

Gesture random_growth(const StageModel& model, Dice& dice) {
    const StageTopic topic = dice.pick(model.topics);
    const int choice = dice.below(16);
    if (choice < 4) return gestures::AddBroker{};
    if (choice < 7) {
        const int more = dice.one_in(5) ? 1 + dice.below(12) : 1;
        return gestures::SetPartitions{topic.name, int(topic.partitions.size()) + more};
    }
    if (choice < 10) return gestures::SetReplicas{topic.name, topic.replica_count + 1};
    if (choice == 10) return gestures::AddTopic{};
    if (choice == 11) return gestures::AddProducer{topic.name};
    if (choice == 12 || model.groups.empty()) return gestures::AddGroup{topic.name};
    return gestures::AddConsumer{dice.pick(model.groups).name};
}

Gesture random_gesture(const StageModel& model, Dice& dice) {
    const int choice = dice.below(40);
    if (choice < 12) {
        const std::string producer = random_name(Part::Kind::producer, model, dice);
        return gestures::Send{producer, dice.pick(random_keys), dice.pick(random_values)};
    }
    if (choice < 19) return random_switch(model, dice);
    if (choice < 22) return random_link(model, dice);
    if (choice < 30) return random_adjustment(model, dice);
    if (choice < 36) return random_growth(model, dice);
    if (choice < 38) {
        const auto kind = Part::Kind(dice.below(6));
        return gestures::Remove{{kind, random_name(kind, model, dice)}};
    }
    if (choice == 38) return gestures::SetQuorum{dice.one_in(2), 1 + 2 * dice.below(2)};
    const StageTopic topic = dice.pick(model.topics);
    return gestures::SetReplicas{topic.name, topic.replica_count - 1};
}

}  // namespace glasslog::gui
