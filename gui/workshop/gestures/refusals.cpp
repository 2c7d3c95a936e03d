#include "gui/workshop/gestures/refusals.hpp"

#include "gui/workshop/limits.hpp"
#include "sim/language/load_options.hpp"
#include "sim/language/parser/token_reader.hpp"
#include "sim/language/setup.hpp"

#include <algorithm>

namespace glasslog::gui::workshop {
namespace {

using Refusal = std::optional<Phrase>;

Phrase is_gone() {
    return phrase("That is not part of the cluster any longer.");
}

Phrase is_unchanged() {
    return phrase("It is already set that way.");
}

Phrase is_fixed() {
    return phrase("This program is a special one. Only the text of the scenario can change it.");
}

// A text of the scenario language is one line between quotation marks.
Refusal check_text(const std::string& text) {
    const auto is_control = [](char c) { return static_cast<unsigned char>(c) < ' '; };
    if (text.find('"') == text.npos && std::ranges::none_of(text, is_control)) return std::nullopt;
    return phrase("Please leave out double quotation marks, tabs and line breaks.");
}

int partition_count(const sim::Scenario& setup) {
    int count = 0;
    for (const sim::TopicSpec& topic : setup.topics)
        count += topic.partitions;
    return count;
}

Phrase too_many_partitions() {
    return phrase("The workshop has room for %1 partitions.", partitions_max);
}

Phrase rate_out_of_range() {
    return phrase("Choose from 0 to %1 records a second.", rate_per_second_max);
}

// The parser refuses a value that is neither a rate nor a time.
bool is_too_fast(const gestures::SetSetting& gesture) {
    if (gesture.key == "rate") return sim::to_rate(gesture.value).value_or(0) > rate_per_second_max;
    const auto every = gesture.key == "every" ? sim::to_duration(gesture.value) : std::nullopt;
    return every && *every < Duration::milliseconds(1'000 / rate_per_second_max);
}

// Only the line `login *` covers a load that a step adds.
Refusal check_access_of_new_client(const Inventory& cluster) {
    const sim::SecuritySpec& security = cluster.setup().security;
    if (!security.has_sasl && !security.has_acls) return std::nullopt;
    if (security.logins.contains(sim::other_loads_word)) return std::nullopt;
    return phrase(
        "In this cluster, a client has to log in. Add it to the text of the scenario, with a load "
        "line and a login line.");
}

Refusal check_new_consumer(const Inventory& cluster) {
    if (Refusal refusal = check_access_of_new_client(cluster)) return refusal;
    if (std::ranges::count_if(cluster.setup().loads, is_consumer) < consumers_max)
        return std::nullopt;
    return phrase("The workshop has room for %1 consumers.", consumers_max);
}

// `Work` is the kind of load that the gesture is meant for.
template <typename Work>
Refusal check_load(const std::string& name, const Inventory& cluster) {
    const sim::LoadSpec* const load = sim::find_load(cluster.setup(), name);
    if (load == nullptr) return is_gone();
    if (!std::holds_alternative<Work>(load->work) || !sim::is_plain(*load)) return is_fixed();
    return std::nullopt;
}

bool has_part(const Part& part, const Inventory& cluster) {
    const sim::Scenario& setup = cluster.setup();
    const sim::LoadSpec* const load = sim::find_load(setup, part.name);
    switch (part.kind) {
        case Part::Kind::cluster:
            return true;
        case Part::Kind::broker:
            return std::ranges::count(setup.brokers, part.name) > 0;
        case Part::Kind::topic:
            return sim::find_topic(setup, part.name) != nullptr;
        case Part::Kind::group:
            return cluster.find_group(part.name) != nullptr;
        case Part::Kind::producer:
        case Part::Kind::consumer:
            return load != nullptr;
    }
    return false;
}

Refusal check(const gestures::AddBroker& /*gesture*/, const Inventory& cluster) {
    if (std::ssize(cluster.setup().brokers) < brokers_max) return std::nullopt;
    return phrase("The workshop has room for %1 brokers.", brokers_max);
}

Refusal check(const gestures::AddTopic& /*gesture*/, const Inventory& cluster) {
    if (std::ssize(cluster.setup().topics) >= topics_max)
        return phrase("The workshop has room for %1 topics.", topics_max);
    if (partition_count(cluster.setup()) >= partitions_max) return too_many_partitions();
    if (cluster.running_broker_count() == 0)
        return phrase("A topic needs a broker that is running. Switch one on first.");
    return std::nullopt;
}

Refusal check(const gestures::AddProducer& gesture, const Inventory& cluster) {
    if (sim::find_topic(cluster.setup(), gesture.topic) == nullptr)
        return phrase("A producer writes to a topic. Add a topic first.");
    if (std::ranges::count_if(cluster.setup().loads, is_producer) >= producers_max)
        return phrase("The workshop has room for %1 producers.", producers_max);
    return check_access_of_new_client(cluster);
}

Refusal check(const gestures::AddGroup& gesture, const Inventory& cluster) {
    if (sim::find_topic(cluster.setup(), gesture.topic) == nullptr)
        return phrase("A group reads a topic. Add a topic first.");
    if (std::ssize(cluster.groups()) >= groups_max)
        return phrase("The workshop has room for %1 groups.", groups_max);
    return check_new_consumer(cluster);
}

Refusal check(const gestures::AddConsumer& gesture, const Inventory& cluster) {
    const KnownGroup* const group = cluster.find_group(gesture.group);
    if (group == nullptr) return phrase("A new consumer joins a group. Add a group first.");
    if (!sim::is_plain(group->first_member)) return is_fixed();
    return check_new_consumer(cluster);
}

Refusal check(const gestures::Remove& gesture, const Inventory& cluster) {
    const auto& [kind, name] = gesture.part;
    if (kind == Part::Kind::cluster) return phrase("The cluster itself cannot be removed.");
    if (!has_part(gesture.part, cluster)) return is_gone();
    if (kind != Part::Kind::broker) return std::nullopt;
    if (cluster.setup().brokers.size() == 1) return phrase("A cluster needs at least one broker.");
    if (std::ranges::count(cluster.setup().controllers, name) > 0)
        return phrase(
            "This broker is also a controller, so it has to stay. You can switch it off.");
    if (cluster.running_broker_count() < std::ssize(cluster.setup().brokers))
        return phrase(
            "Its records have to move to the other brokers. Switch all brokers on first.");
    return std::nullopt;
}

Refusal check(const gestures::SetPartitions& gesture, const Inventory& cluster) {
    const sim::TopicSpec* const topic = sim::find_topic(cluster.setup(), gesture.topic);
    if (topic == nullptr) return is_gone();
    if (gesture.count < topic->partitions)
        return phrase("Kafka can add partitions, but never remove them. Undo goes back.");
    if (gesture.count == topic->partitions) return is_unchanged();
    if (gesture.count - topic->partitions > partitions_max - partition_count(cluster.setup()))
        return too_many_partitions();
    if (topic->replicas > cluster.running_broker_count())
        return phrase(
            "Each replica of a new partition needs a running broker. Switch one on first.");
    return std::nullopt;
}

Refusal check(const gestures::SetReplicas& gesture, const Inventory& cluster) {
    const sim::TopicSpec* const topic = sim::find_topic(cluster.setup(), gesture.topic);
    if (topic == nullptr) return is_gone();
    if (gesture.count < 1) return phrase("A partition needs at least one replica: its leader.");
    if (gesture.count == topic->replicas) return is_unchanged();
    if (gesture.count > std::ssize(cluster.setup().brokers))
        return phrase("Each replica needs a broker of its own. Add a broker first.");
    if (gesture.count > cluster.running_broker_count())
        return phrase("Each replica needs a running broker of its own. Switch one on first.");
    return std::nullopt;
}

Refusal check(const gestures::Switch& gesture, const Inventory& cluster) {
    if (!cluster.has_node(gesture.node)) return is_gone();
    const bool is_on = cluster.is_running(gesture.node);
    if (gesture.is_on != is_on || (is_on && cluster.is_paused(gesture.node))) return std::nullopt;
    return is_on ? phrase("It is already switched on.") : phrase("It is not running.");
}

Refusal check(const gestures::Send& gesture, const Inventory& cluster) {
    const sim::LoadSpec* const load = sim::find_load(cluster.setup(), gesture.producer);
    if (load == nullptr) return is_gone();
    if (!is_producer(*load)) return is_fixed();
    if (!cluster.is_running(gesture.producer))
        return phrase("This producer is not running. Switch it on first.");
    if (std::max(gesture.key.size(), gesture.value.size()) > content_bytes_max)
        return phrase("Here, a key or a value can have at most %1 bytes.", content_bytes_max);
    return check_text(gesture.key + gesture.value);
}

Refusal check(const gestures::SetAcks& gesture, const Inventory& cluster) {
    return check_load<sim::ProduceLoad>(gesture.producer, cluster);
}

Refusal check(const gestures::SetRate& gesture, const Inventory& cluster) {
    if (gesture.rate_per_second < 0 || gesture.rate_per_second > rate_per_second_max)
        return rate_out_of_range();
    const sim::LoadSpec* const load = sim::find_load(cluster.setup(), gesture.producer);
    if (load == nullptr) return is_gone();
    if (!std::holds_alternative<sim::ProduceLoad>(load->work)) return is_fixed();
    return std::nullopt;
}

Refusal check(const gestures::SetWork& gesture, const Inventory& cluster) {
    if (gesture.work < Duration() || gesture.work > work_max)
        return phrase("Choose at most %1 seconds for a record.", work_max.milliseconds() / 1000);
    return check_load<sim::MemberLoad>(gesture.consumer, cluster);
}

Refusal check(const gestures::Seek& gesture, const Inventory& cluster) {
    const KnownGroup* const group = cluster.find_group(gesture.group);
    const sim::TopicSpec* const topic = sim::find_topic(cluster.setup(), gesture.partition.topic);
    const int index = gesture.partition.partition.value();
    if (group == nullptr || topic == nullptr || index < 0 || index >= topic->partitions)
        return is_gone();
    if (!sim::is_plain(group->first_member)) return is_fixed();
    if (gesture.offset < Offset(0)) return phrase("Offsets begin at 0.");
    return std::nullopt;
}

Refusal check(const gestures::SetLink& gesture, const Inventory& cluster) {
    const auto& [one, other, is_cut] = gesture;
    if (!cluster.has_node(one) || !cluster.has_node(other)) return is_gone();
    if (one == other) return phrase("A link joins two different nodes.");
    if (is_cut && cluster.own_cut(one, other)) return phrase("This link is already cut.");
    if (!is_cut && !cluster.cut_to_heal(one, other))
        return phrase("The scissors can heal only a link that they have cut.");
    return std::nullopt;
}

Refusal check(const gestures::SetQuorum& gesture, const Inventory& cluster) {
    const sim::Scenario& setup = cluster.setup();
    if (gesture.count < 1) return phrase("At least one server has to keep track of the cluster.");
    if (gesture.count > voters_max)
        return phrase("The workshop has room for %1 of these servers.", voters_max);
    const auto count = std::ssize(setup.is_zookeeper_mode ? setup.ensemble : setup.controllers);
    const bool is_same = gesture.is_zookeeper == setup.is_zookeeper_mode && gesture.count == count;
    return is_same && !setup.is_combined ? Refusal(is_unchanged()) : std::nullopt;
}

Refusal check(const gestures::SetSetting& gesture, const Inventory& cluster) {
    if (!has_part(gesture.part, cluster)) return is_gone();
    const bool is_word =
        !gesture.key.empty() && gesture.key.find_first_of(" =#") == std::string::npos;
    if (!is_word || gesture.part.kind == Part::Kind::group)
        return phrase("There is no such setting.");
    if (gesture.part.kind == Part::Kind::producer && is_too_fast(gesture))
        return rate_out_of_range();
    return check_text(gesture.key + gesture.value);
}

}  // namespace

std::optional<Phrase> refusal_of(const Gesture& gesture, const Inventory& cluster) {
    const bool is_fault = std::holds_alternative<gestures::Switch>(gesture) ||
                          std::holds_alternative<gestures::SetLink>(gesture);
    if (!is_fault && cluster.setup().brokers.empty())
        return phrase("This cluster has only ZooKeeper. You can switch its nodes, and cut links.");
    return std::visit([&](const auto& one) { return check(one, cluster); }, gesture);
}

std::optional<Phrase> warning_of(const Gesture& gesture, const Inventory& cluster) {
    const auto* const rate = std::get_if<gestures::SetRate>(&gesture);
    if (rate == nullptr || !cluster.is_running(rate->producer)) return std::nullopt;
    const sim::LoadSpec& load = *sim::find_load(cluster.setup(), rate->producer);
    if (std::get<sim::ProduceLoad>(load.work).transaction_records == 0) return std::nullopt;
    return phrase(
        "Each new rate restarts this producer, which can abort its open transaction. Move the "
        "slider again to go ahead.");
}

Phrase run_is_full() {
    return phrase("This run has reached its limit. Go back in time, or begin a new one.");
}

Phrase refused_by_simulator(const std::string& reason) {
    return phrase("That is not possible: %1", reason);
}

}  // namespace glasslog::gui::workshop
