#include "gui/app/screens/outage.hpp"

#include "gui/stage/layout/plan/plan.hpp"

#include <algorithm>

namespace glasslog::gui {
namespace {

std::ptrdiff_t count_replicas(const StageModel& model, const PartitionName& partition, bool is_up) {
    return std::ranges::count_if(model.brokers, [&](const StageBroker& broker) {
        return broker.node.is_up() == is_up &&
               std::ranges::count(broker.logs, partition, &StageLog::partition) > 0;
    });
}

int count_in_sync(const StageModel& model, const PartitionName& partition) {
    int count = 0;
    for (const StageBroker& broker : model.brokers) {
        const auto log = std::ranges::find(broker.logs, partition, &StageLog::partition);
        if (log != broker.logs.end() && log->is_in_sync) ++count;
    }
    return count;
}

std::string obstacle_between(const StageProducer& producer,
                             const StageTopic& topic,
                             const StagePartition& partition,
                             const Workshop& workshop,
                             const Translator& tr) {
    const StageModel& model = workshop.model();
    const PartitionIndex index = partition.name.partition;
    const auto leader = std::ranges::find_if(model.brokers, [&](const StageBroker& broker) {
        return broker.node.id == partition.leader && broker.node.is_up();
    });
    if (leader == model.brokers.end())
        return tr("Records for partition %1 wait until it has a leader that is running.", index);
    if (staging::is_cut(model, producer.node.id, partition.leader))
        return tr("Records for partition %1 wait, because the link to its leader, %2, is cut.",
                  index,
                  model.cast.name_of(leader->node.name, tr));

    // Kafka never demands more replicas in sync than the partition has (KIP-966).
    const int in_sync = count_in_sync(model, partition.name);
    if (producer.acks != Acks::all || in_sync >= topic.replica_count) return {};
    const int needed = workshop.min_in_sync_replicas(topic.name);
    if (in_sync >= needed) return {};
    return tr(
        "Records for partition %1 wait: too few replicas are in sync (%2, but "
        "min.insync.replicas=%3).",
        index,
        in_sync,
        needed);
}

}  // namespace

std::string outage_sentence(const StageModel& model, const Translator& tr) {
    for (const StageBroker& broker : model.brokers) {
        if (broker.node.is_up()) continue;
        for (const StageLog& log : broker.logs) {
            if (count_replicas(model, log.partition, true) > 0) continue;
            if (count_replicas(model, log.partition, false) > 1)
                return tr("All replicas of partition %1 are off, so it waits for one of them.",
                          log.partition.partition);
            return tr(
                "Partition %1 waits for %2, which has its only copy. With more replicas, another "
                "broker would take over.",
                log.partition.partition,
                model.cast.name_of(broker.node.name, tr));
        }
    }
    return {};
}

std::string waiting_sentence(const Workshop& workshop, const Translator& tr) {
    const StageModel& model = workshop.model();
    for (const StageProducer& producer : model.producers) {
        const auto topic = std::ranges::find(model.topics, producer.topic, &StageTopic::name);
        if (producer.waiting_count == 0 || topic == model.topics.end()) continue;
        for (const StagePartition& partition : topic->partitions) {
            if (count_replicas(model, partition.name, true) == 0) continue;  // It is new, or off.
            std::string sentence = obstacle_between(producer, *topic, partition, workshop, tr);
            if (!sentence.empty()) return sentence;
        }
    }
    return {};
}

}  // namespace glasslog::gui
