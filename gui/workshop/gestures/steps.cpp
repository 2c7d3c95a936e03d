#include "gui/workshop/gestures/steps.hpp"

#include "gui/workshop/workshop.hpp"
#include "sim/faults/duration_text.hpp"
#include "sim/language/setup.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace glasslog::gui::workshop {
namespace {

using StepTexts = std::vector<std::string>;

constexpr int offsets_replicas_max = 3;

// The values mean the same in English and in Portuguese. A record waits an hour for its broker.
constexpr const char* producer_options =
    R"(rate 0/s keys ana, bia, caio, davi, eva, gil values "2 pizzas", "1 sushi", "3 tacos", )"
    R"("1 burrito", "4 muffins" request-timeout 3s delivery-timeout 60min)";

// With batches of one, the bookmark moves with each record. The session is the shortest that a
// broker accepts by default.
constexpr const char* member_options = "batch 1 request-timeout 3s";
constexpr const char* classic_member_options = "session 6s heartbeat 500ms";

std::string spread_step(std::string_view topic, int replicas) {
    return fmt::format("spread {} replicas {}", topic, replicas);
}

// A group would stop with the only broker that has its bookmarks.
void protect_bookmarks(int running_count, const Inventory& cluster, StepTexts& steps) {
    const int replicas = std::min(running_count, offsets_replicas_max);
    if (replicas > cluster.offsets_replica_count())
        steps.push_back(spread_step(offsets_topic, replicas));
}

// The members of a group must agree on its protocol and its assignor.
std::string add_member_step(const std::string& topic,
                            const sim::MemberLoad& peer,
                            const Inventory& cluster) {
    const bool is_classic = peer.protocol == sim::MemberLoad().protocol;
    std::string step = fmt::format("add load {} consume {} group {}",
                                   cluster.new_name({}, "consumer-", 1),
                                   topic,
                                   peer.group);
    if (!is_classic) step += fmt::format(" protocol {}", trace::spelling(peer.protocol));
    if (peer.assignor != sim::Assignor::unset)
        step += fmt::format(" assignor {}", trace::spelling(peer.assignor));
    step += fmt::format(" {}", member_options);
    return is_classic ? fmt::format("{} {}", step, classic_member_options) : step;
}

StepTexts write(const gestures::AddBroker& /*gesture*/, const Inventory& cluster) {
    const int running_count = cluster.running_broker_count() + 1;
    StepTexts steps{"add broker " + cluster.new_name({}, "b", 2)};
    protect_bookmarks(running_count, cluster, steps);
    for (const sim::TopicSpec& topic : cluster.setup().topics) {
        const bool has_enough_for_all = topic.partitions * topic.replicas >= running_count;
        if (has_enough_for_all && topic.replicas <= running_count)
            steps.push_back(spread_step(topic.name, topic.replicas));
    }
    return steps;
}

StepTexts write(const gestures::AddTopic& /*gesture*/, const Inventory& cluster) {
    return {"add topic " + cluster.new_name(usual_topics, "topic-", 1)};
}

StepTexts write(const gestures::AddProducer& gesture, const Inventory& cluster) {
    const std::string name = cluster.new_name({}, "producer-", 2);
    return {fmt::format("add load {} produce {} {}", name, gesture.topic, producer_options)};
}

StepTexts write(const gestures::AddGroup& gesture, const Inventory& cluster) {
    sim::MemberLoad member;
    member.group = cluster.new_name(usual_groups, "group-", 1);
    StepTexts steps{add_member_step(gesture.topic, member, cluster)};
    protect_bookmarks(cluster.running_broker_count(), cluster, steps);
    return steps;
}

StepTexts write(const gestures::AddConsumer& gesture, const Inventory& cluster) {
    const sim::LoadSpec& first = cluster.find_group(gesture.group)->first_member;
    // The settings of the first member may have changed since it was added.
    const sim::MemberLoad* peer = &std::get<sim::MemberLoad>(first.work);
    for (const sim::LoadSpec& load : cluster.setup().loads) {
        const auto* const member = std::get_if<sim::MemberLoad>(&load.work);
        if (member != nullptr && member->group == gesture.group) peer = member;
    }
    return {add_member_step(first.topic, *peer, cluster)};
}

StepTexts write(const gestures::Remove& gesture, const Inventory& cluster) {
    const auto& [kind, name] = gesture.part;
    if (kind == Part::Kind::group) return {"remove group " + name};
    if (kind != Part::Kind::topic) return {"remove " + name};
    StepTexts steps;
    for (const KnownGroup& group : cluster.groups()) {
        if (group.first_member.topic == name) steps.push_back("remove group " + group.name);
    }
    steps.push_back("remove topic " + name);
    return steps;
}

StepTexts write(const gestures::SetPartitions& gesture, const Inventory& /*cluster*/) {
    return {fmt::format("grow {} to {}", gesture.topic, gesture.count)};
}

StepTexts write(const gestures::SetReplicas& gesture, const Inventory& /*cluster*/) {
    return {spread_step(gesture.topic, gesture.count)};
}

StepTexts write(const gestures::Switch& gesture, const Inventory& cluster) {
    if (!gesture.is_on) return {"crash " + gesture.node};
    return {(cluster.is_paused(gesture.node) ? "resume " : "restart ") + gesture.node};
}

// Without a value, the producer takes the next one of its own.
StepTexts write(const gestures::Send& gesture, const Inventory& /*cluster*/) {
    return {fmt::format(R"(send {} key "{}" value "{}")",
                        gesture.producer,
                        gesture.key,
                        gesture.value)};
}

// Kafka's idempotence needs acks=all.
StepTexts write(const gestures::SetAcks& gesture, const Inventory& cluster) {
    const sim::LoadSpec& load = *sim::find_load(cluster.setup(), gesture.producer);
    const bool ends_idempotence =
        std::get<sim::ProduceLoad>(load.work).is_idempotent && gesture.acks != Acks::all;
    return {fmt::format("set {} acks={}{}",
                        gesture.producer,
                        acks_word(gesture.acks),
                        ends_idempotence ? " idempotent=false" : "")};
}

StepTexts write(const gestures::SetRate& gesture, const Inventory& /*cluster*/) {
    return {fmt::format("set {} rate={}/s", gesture.producer, gesture.rate_per_second)};
}

StepTexts write(const gestures::SetWork& gesture, const Inventory& /*cluster*/) {
    return {fmt::format("set {} work={}", gesture.consumer, sim::duration_text(gesture.work))};
}

StepTexts write(const gestures::Seek& gesture, const Inventory& /*cluster*/) {
    return {
        fmt::format("seek {} {} to {}", gesture.group, gesture.partition.text(), gesture.offset)};
}

StepTexts write(const gestures::SetLink& gesture, const Inventory& cluster) {
    const auto& [one, other, is_cut] = gesture;
    if (!is_cut) return {"heal " + *cluster.cut_to_heal(one, other)};
    return {fmt::format("cut {} | {} as {}", one, other, cluster.new_cut_label())};
}

StepTexts write(const gestures::SetQuorum& /*gesture*/, const Inventory& /*cluster*/) {
    return {};
}

StepTexts write(const gestures::SetSetting& gesture, const Inventory& /*cluster*/) {
    const bool is_cluster = gesture.part.kind == Part::Kind::cluster;
    return {"set " + (is_cluster ? "cluster" : gesture.part.name) +
            sim::print_settings({{gesture.key, gesture.value}})};
}

}  // namespace

std::vector<std::string> steps_of(const Gesture& gesture, const Inventory& cluster) {
    return std::visit([&](const auto& one) { return write(one, cluster); }, gesture);
}

const char* acks_word(Acks acks) {
    return acks == Acks::all ? "all" : acks == Acks::leader ? "1" : "0";
}

}  // namespace glasslog::gui::workshop

namespace glasslog::gui {

std::string first_workshop_scenario() {
    return fmt::format(R"(scenario "My cluster"
scenario.pt "Meu cluster"
stage    replicas
cluster  brokers b1   controllers 1

# Short timeouts let a failure play out in a few seconds.
change   cluster broker.session.timeout.ms=3000
change   cluster broker.heartbeat.interval.ms=1000
change   cluster replica.lag.time.max.ms=6000
change   cluster replica.socket.timeout.ms=3000
change   cluster group.initial.rebalance.delay.ms=0
change   cluster group.min.session.timeout.ms=1000
change   cluster log.retention.check.interval.ms=2000

# The controller writes nothing while nothing changes.
change   cluster metadata.max.idle.interval.ms=0

topic    orders
load     shop produce orders {}
actor    shop "shop" "loja" icon shop

# Each gesture adds a line.

end      at 0s
)",
                       workshop::producer_options);
}

}  // namespace glasslog::gui
