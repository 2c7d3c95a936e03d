#include "gui/workshop/playback/additions.hpp"

#include "gui/workshop/gestures/steps.hpp"

#include <algorithm>

namespace glasslog::gui::workshop {
namespace {

template <typename Client>
Client* find_client(std::vector<Client>& clients, const std::string& name) {
    const auto found = std::ranges::find_if(clients, [&](const Client& client) {
        return client.node.name == name;
    });
    return found == clients.end() ? nullptr : &*found;
}

void take_off_topic(StageModel& model, const std::string& name) {
    if (std::erase_if(model.topics, [&](const StageTopic& one) { return one.name == name; }) == 0)
        return;
    for (StageBroker& broker : model.brokers)
        std::erase_if(broker.logs,
                      [&](const StageLog& log) { return log.partition.topic == name; });
    std::erase_if(model.flights,
                  [&](const Flight& flight) { return flight.record.partition.topic == name; });
}

// The group stays until its last member has left.
void take_off_group(StageModel& model, const std::string& name) {
    std::erase_if(model.groups, [&](const StageGroup& group) {
        return group.name == name && group.consumers.empty();
    });
    for (StageTopic& topic : model.topics) {
        for (StagePartition& partition : topic.partitions)
            std::erase_if(partition.bookmarks,
                          [&](const Bookmark& one) { return one.group == name; });
    }
}

void complete_topic(StageModel& model, const sim::TopicSpec& wanted, const Inventory& cluster) {
    auto topic = std::ranges::find(model.topics, wanted.name, &StageTopic::name);
    if (topic == model.topics.end()) {
        if (!cluster.is_added(wanted.name)) return;
        topic = model.topics.insert(topic, StageTopic{wanted.name, 1, {}});
    }
    topic->replica_count = wanted.replicas;
    std::vector<StagePartition>& partitions = topic->partitions;
    for (std::int32_t i = 0; i < wanted.partitions; ++i) {
        const auto place = partitions.begin() + i;
        if (place == partitions.end() || place->name.partition != PartitionIndex(i))
            partitions.insert(place, {{wanted.name, PartitionIndex(i)}, no_node, {}, {}});
    }
}

void complete_producer(StageModel& model, const sim::LoadSpec& load, const Inventory& cluster) {
    StageProducer* producer = find_client(model.producers, load.client);
    if (producer == nullptr) {
        if (!cluster.is_added(load.client)) return;
        producer = &model.producers.emplace_back();
        producer->node = {cluster.id_of(load.client), load.client};
        producer->topic = load.topic;
    }
    const auto& work = std::get<sim::ProduceLoad>(load.work);
    for (const Acks acks : {Acks::none, Acks::leader, Acks::all}) {
        if (trace::spelling(work.acks) == std::string_view(acks_word(acks))) producer->acks = acks;
    }
    producer->rate_per_second.reset();
    if (!work.every) producer->rate_per_second = int(work.rate_per_second);
    const std::int64_t sent_count =
        producer->confirmed_count + producer->waiting_count + producer->failed_count;
    if (work.count && sent_count >= *work.count) producer->rate_per_second = 0;
}

StageGroup& group_in(StageModel& model, const std::string& name, const std::string& topic) {
    const auto found = std::ranges::find(model.groups, name, &StageGroup::name);
    if (found != model.groups.end()) return *found;
    return model.groups.emplace_back(StageGroup{name, topic, false, {}});
}

void complete_member(StageModel& model, const sim::LoadSpec& load, const Inventory& cluster) {
    const auto& work = std::get<sim::MemberLoad>(load.work);
    for (StageGroup& group : model.groups) {
        if (StageConsumer* const consumer = find_client(group.consumers, load.client)) {
            consumer->work = work.work;
            return;
        }
    }
    if (!cluster.is_added(load.client)) return;
    StageConsumer& consumer = group_in(model, work.group, load.topic).consumers.emplace_back();
    consumer.node = {cluster.id_of(load.client), load.client};
    consumer.work = work.work;
}

}  // namespace

Cast cast_of(const sim::Scenario& scenario) {
    Cast cast;
    for (const char* const topic : usual_topics)
        cast.actors[topic].name = tr_both(topic);
    for (const char* const group : usual_groups)
        cast.actors[group].name = tr_both(group);
    for (const sim::Actor& actor : scenario.actors)
        cast.actors[actor.name] = {{actor.en, actor.pt}, icon_named(actor.icon)};
    for (const sim::Actor& word : scenario.words)
        cast.words[word.name] = {{word.en, word.pt}, icon_named(word.icon)};
    return cast;
}

StageDetails details_of(const sim::Scenario& scenario) {
    StageDetails details;
    if (scenario.brokers.empty()) details.insert(StageDetail::znodes);
    for (const sim::Block& block : scenario.blocks) {
        for (const sim::Step& step : block.steps) {
            if (const auto* const draw = std::get_if<sim::DrawStep>(&step))
                details.insert(draw->details.begin(), draw->details.end());
        }
    }
    return details;
}

void complete_model(StageModel& model, const Inventory& cluster) {
    const sim::Scenario& setup = cluster.setup();
    for (const std::string& name : setup.removed_names)
        take_off_topic(model, name);
    for (const std::string& name : setup.removed_groups)
        take_off_group(model, name);
    for (const sim::TopicSpec& topic : setup.topics)
        complete_topic(model, topic, cluster);
    for (const sim::LoadSpec& load : setup.loads) {
        if (is_producer(load)) complete_producer(model, load, cluster);
        if (std::holds_alternative<sim::MemberLoad>(load.work))
            complete_member(model, load, cluster);
    }
    for (const KnownGroup& group : cluster.groups()) {
        const bool is_empty = std::ranges::none_of(setup.loads, [&](const sim::LoadSpec& load) {
            return group_of(load) != nullptr && *group_of(load) == group.name;
        });
        if (is_empty) group_in(model, group.name, group.first_member.topic);
    }
}

}  // namespace glasslog::gui::workshop
