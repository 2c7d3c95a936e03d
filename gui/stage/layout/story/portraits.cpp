#include "gui/stage/layout/story/portraits.hpp"

#include "gui/stage/layout/drawing/parts.hpp"

#include <algorithm>

namespace glasslog::gui::staging::story {
namespace {

Caption life_of(const StageModel& model, const StageNode& node) {
    using enum trace::NodeState;
    if (node.state == paused) return {phrase("paused"), Tone::warning, Icon::pause};
    if (node.state == lost_power) return {phrase("no power"), Tone::harm, Icon::bolt};
    if (node.state == crashed) return {phrase("crashed"), Tone::harm, Icon::cross};
    if (!node.is_up()) return {phrase("shut down"), Tone::plain, Icon::plug};
    if (model.is_news(node.returned)) return {phrase("is back"), Tone::good, Icon::redo};
    if (model.is_news(node.started)) return {phrase("just arrived"), Tone::accent, Icon::plus};
    return {};
}

// A cut link is named at the end that has more of them, which is the one that is isolated. Between
// equals, that is the client, whose id is higher.
Caption isolation_of(const StageModel& model, const StageNode& node) {
    const auto rank_of = [&](NodeId id) {
        return std::pair(std::ranges::count(model.cuts, id, &CutLink::one) +
                             std::ranges::count(model.cuts, id, &CutLink::other),
                         id);
    };
    std::vector<std::string> brokers;
    bool is_heard = true;
    for (const StageBroker& other : model.brokers) {
        if (!is_cut(model, node.id, other.node.id) || rank_of(node.id) < rank_of(other.node.id))
            continue;
        brokers.push_back(other.node.name);
        is_heard = is_heard && is_cut_one_way(model, other.node.id, node.id);
    }
    const bool is_isolated = std::ranges::any_of(model.cuts, [&](const CutLink& cut) {
        return std::max(rank_of(cut.one), rank_of(cut.other)).second == node.id;
    });
    if (!is_isolated) return {};
    Phrase text = phrase("link cut");
    if (brokers.size() == 1 && model.brokers.size() > 1)
        text = phrase("no answer from %1", brokers.front());
    if (brokers.size() > 1) text = phrase("cannot reach %1 brokers", brokers.size());
    if (!brokers.empty() && is_heard) text = phrase("sends, but gets no answers");
    return {text, Tone::harm, Icon::scissors};
}

// Completes the usual portrait of a node with its annotation, and with whether it runs.
Portrait annotated(const StageModel& model, Portrait portrait) {
    const StageNode& node = *portrait.node;
    const NodeAnnotation& annotation = annotation_of(model, node.id);
    portrait.icon = model.cast.icon_of(node.name).value_or(portrait.icon);
    if (!annotation.kind.pattern.empty()) portrait.kind = annotation.kind;
    if (node.is_up() && !annotation.status.empty()) portrait.states = {annotation.status};
    portrait.states.insert(portrait.states.begin(), life_of(model, node));
    portrait.states.push_back(isolation_of(model, node));
    portrait.trays.insert(portrait.trays.begin(), annotation.trays.begin(), annotation.trays.end());
    return portrait;
}

Tray tray_of(Caption title, const std::vector<Content>& contents, const TileMark& mark = {}) {
    Tray tray{std::move(title)};
    for (const Content& content : contents)
        tray.chips.push_back({content, mark});
    return tray;
}

Tray failed_tray(const StageProducer& producer) {
    const std::int64_t count = producer.failed_count;
    if (producer.uncertain_count == 0)
        return tray_of({plural("%1 was refused", "%1 were refused", count), Tone::harm},
                       producer.failed,
                       {.badge = {{}, Tone::harm, Icon::cross}});
    if (producer.uncertain_count < count)
        return tray_of({phrase("%1 failed", count), Tone::harm}, producer.failed);
    return tray_of({phrase("gave up on %1: outcome unknown", count), Tone::warning},
                   producer.failed,
                   {.badge = {{}, Tone::warning, Icon::question}});
}

std::vector<Tray> trays_of(const StageModel& model, const StageProducer& producer) {
    const bool has_confirmations = model.draws(StageDetail::confirmations);
    TileMark ticked;
    if (has_confirmations) ticked.badge = {{}, Tone::good, Icon::check};
    std::vector<Tray> trays;
    const Phrase written =
        producer.acks == Acks::none
            ? phrase("%1 taken as written", producer.confirmed_count)
            : plural("%1 record confirmed", "%1 records confirmed", producer.confirmed_count);
    if (has_confirmations && producer.confirmed_count > 0)
        trays.push_back(tray_of({written}, producer.confirmed, ticked));
    if (producer.lost_count > 0) {
        trays.push_back({{plural("%1 was lost", "%1 were lost", producer.lost_count), Tone::harm}});
        for (const LostRecord* lost : lost_by(model, producer.node.id))
            trays.back().chips.push_back({lost->content, ticked});
    }
    if (producer.failed_count > 0) trays.push_back(failed_tray(producer));
    if (!producer.queued.empty())
        trays.push_back(
            tray_of({phrase("%1 waiting", producer.queued_count()), Tone::warning, Icon::clock},
                    producer.queued));
    return trays;
}

// Counts the readable records after the bookmarks of a group.
std::int64_t backlog_of(const StageModel& model,
                        const StageTopic& topic,
                        const std::string& group) {
    std::int64_t count = 0;
    for (const StageBroker& broker : model.brokers) {
        for (const StageLog& log : broker.logs) {
            const auto partition =
                std::ranges::find(topic.partitions, log.partition, &StagePartition::name);
            if (partition == topic.partitions.end() || log.role != ReplicaRole::leader) continue;
            const auto bookmark = std::ranges::find(partition->bookmarks, group, &Bookmark::group);
            if (bookmark == partition->bookmarks.end()) continue;
            count +=
                std::max<std::int64_t>(readable_end(log) - std::max(bookmark->offset, log.start),
                                       0);
        }
    }
    return count;
}

Caption task_of(const StageGroup& group, const StageConsumer& member, const StageTopic& topic) {
    const std::vector<PartitionName>& partitions = member.partitions;
    const bool is_up = member.node.is_up();
    if (!member.is_member)
        return is_up || group.consumers.size() > 1
                   ? Caption{phrase("outside the group"), Tone::warning}
                   : Caption();
    if (partitions.empty())
        return is_up
                   ? Caption{group.is_rebalancing ? phrase("waits") : phrase("idle: no partition"),
                             Tone::warning}
                   : Caption();
    if (topic.partitions.size() == 1) return {};
    const std::string list = numbers_of_partitions(partitions);
    if (!is_up)
        return {
            plural("still has partition %2", "still has partitions %2", partitions.size(), list)};
    return {partitions.size() == 1 ? phrase("reads partition %1", list)
                                   : phrase("reads partitions %1", list)};
}

// Most names of brokers say what they are. One that is called Kafka stands for all of it, until the
// course has explained brokers. The English name decides, so that all languages show the same.
bool needs_kind(const Cast& cast, const StageNode& broker) {
    const auto actor = cast.actors.find(broker.name);
    if (actor == cast.actors.end()) return false;
    const std::string& name = actor->second.name.en;
    return name != "Kafka" && !name.starts_with("Broker");
}

}  // namespace

Portrait portrait_of(const Script& script, const StageProducer& producer) {
    constexpr const char* levels[] = {"acks=0", "acks=1", "acks=all"};
    const StageModel& model = script.model;
    const bool has_confirmations = model.draws(StageDetail::confirmations);
    Portrait portrait{&producer.node, Icon::shop, phrase("producer")};
    if (has_confirmations && script.has_replicas() && producer.acks)
        portrait.kind = phrase("producer · %1", levels[int(*producer.acks)]);
    const std::int64_t unanswered = producer.waiting_count - producer.queued_count();
    if (has_confirmations && unanswered > 0) {
        portrait.states = {{phrase("%1 not confirmed", unanswered), Tone::warning, Icon::clock}};
    } else if (const std::int64_t sent = producer.confirmed_count + unanswered; sent > 0) {
        portrait.states = {{plural("sent %1 record", "sent %1 records", sent), Tone::muted}};
    }
    portrait.trays = trays_of(model, producer);
    return annotated(model, std::move(portrait));
}

Portrait portrait_of(const Script& script, const StageGroup& group, const StageConsumer& consumer) {
    const StageModel& model = script.model;
    const bool is_member = !group.name.empty();
    Portrait portrait{&consumer.node,
                      model.cast.icon_of(group.name).value_or(Icon::reader),
                      phrase("consumer")};
    const auto topic = std::ranges::find(model.topics, group.topic, &StageTopic::name);
    const bool is_reading = consumer.node.is_up() && !consumer.partitions.empty();
    std::int64_t lag = consumer.lag;
    if (is_member && topic != model.topics.end()) {
        portrait.states.push_back(task_of(group, consumer, *topic));
        if (!is_reading && group.consumers.size() == 1) lag = backlog_of(model, *topic, group.name);
    }
    if (annotation_of(model, consumer.node.id).trays.empty() &&
        (!is_member || group.consumers.size() == 1))
        portrait.states.push_back(
            {plural("read %1 record", "read %1 records", consumer.processed_count), Tone::muted});
    if (is_member && lag > 0) portrait.states.push_back({phrase("lag %1", lag), Tone::warning});
    if (is_member && lag == 0 && is_reading)
        portrait.states.push_back({phrase("up to date"), Tone::good});
    return annotated(model, std::move(portrait));
}

Portrait portrait_of(const Script& script, const BrokerPlan& card) {
    const StageModel& model = script.model;
    const StageBroker& broker = *card.broker;
    const StageNode& node = broker.node;
    Portrait portrait = annotated(model, {&node});
    std::vector<Caption>& states = portrait.states;
    if (portrait.kind.pattern.empty() && needs_kind(model.cast, node))
        portrait.kind = phrase("broker");
    if (script.has_one_log_each() && !card.rows.empty())
        states.insert(states.begin() + 1, role_caption(script, broker, card.rows.front()));
    if (node.has_new_disk) states.push_back({phrase("disk replaced"), Tone::harm, Icon::disk});
    if (!node.is_up()) return portrait;
    if (model.draws(StageDetail::controller) && broker.is_controller)
        states.push_back({phrase("controller"), Tone::accent, Icon::controller});
    if (broker.logs.empty() && model.brokers.size() > 1)
        states.push_back(
            {script.has_one_log_each() ? phrase("has no copy") : phrase("has no partition yet"),
             Tone::muted});
    return portrait;
}

Caption role_caption(const Script& script, const StageBroker& broker, const RowPlan& row) {
    const StageLog& log = *row.log;
    const bool is_leader = log.role == ReplicaRole::leader;
    if (!script.has_replicas()) return {};
    if (!broker.node.is_up() && is_leader) return {phrase("was leader"), Tone::muted};
    if (log.is_stale_leader) return {phrase("thinks it leads"), Tone::warning, Icon::crown};
    if (is_leader && log.is_new_leader) return {phrase("new leader"), Tone::accent, Icon::crown};
    if (is_leader) return {phrase("leader"), Tone::plain, Icon::crown};
    if (!broker.node.is_up()) return {};
    if (log.is_new_copy) return {phrase("copying"), Tone::muted};
    if (!log.is_in_sync) return {phrase("out of sync"), Tone::warning, Icon::warning};
    return {phrase("follower"), Tone::muted};
}

}  // namespace glasslog::gui::staging::story
