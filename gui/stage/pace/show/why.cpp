// Why a node, a group, a topic or a link is as the stage shows it.

#include "gui/stage/pace/show/why.hpp"

#include "core/protocol/errors.hpp"
#include "gui/stage/model/terms.hpp"
#include "gui/stage/pace/show/answer.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::gui::pace {
namespace {

using trace::NodeRole;

// An answer about a node or a topic lists at most this many partitions.
constexpr std::size_t explained_partitions_max = 6;

void explain_broker(Answer& a, const NodeFacts& node) {
    const Translator& tr = a.tr;
    const NodeId id = node.node.id;
    std::size_t log_count = 0;
    std::size_t led_count = 0;
    for (const auto& [name, partition] : a.facts.partitions) {
        log_count += partition.logs.count(id);
        led_count += partition.leader == id ? 1U : 0U;
    }
    if (node.fenced) a.harm(node.fenced, tr("The controller stopped counting on it."));
    if (a.facts.is_controller(id))
        a.rule(tr("It is also the controller, which chooses the leaders of all partitions."));
    if (!node.is_up()) {
        a.result.summary =
            node.fenced
                ? tr("It is off. Its logs stay on its disk, and it catches up when it returns.")
                : tr("It is off, and no controller has noticed that yet.");
    } else if (node.fenced) {
        a.result.summary =
            tr("It is running, but may lead nothing until the controller hears from it.");
    } else if (log_count == 0) {
        a.result.summary =
            tr("It stores nothing yet. Kafka does not move partitions to a new broker by itself.");
    } else {
        a.result.summary = tr(plural("It stores %1 partition, and leads %2.",
                                     "It stores %1 partitions, and leads %2.",
                                     log_count,
                                     led_count));
    }
}

void explain_voter(Answer& a, const NodeFacts& node) {
    const Translator& tr = a.tr;
    const bool is_zookeeper = node.role == NodeRole::zookeeper;
    a.rule(is_zookeeper
               ? tr("ZooKeeper remembers which brokers are alive, and which of them is the "
                    "controller.")
               : tr("The active controller watches the brokers, and chooses the leaders of "
                    "partitions. No record passes through it."));
    a.rule(tr("A decision needs more than half of the voters."));
    const NodeFacts* const leader = a.facts.quorum_leader();
    if (leader != nullptr)
        a.step(leader->quorum_since, tr("%1 was elected by a majority.", a.name(leader->node.id)));
    if (leader == nullptr) {
        a.result.summary =
            tr("The voters have no leader. Records still flow, but no partition can "
               "get a new leader.");
    } else if (!node.is_up()) {
        a.result.summary = tr("It is off, and the other voters continue without it.");
    } else if (leader == &node) {
        a.result.summary = is_zookeeper ? tr("It leads the ZooKeeper servers.")
                                        : tr("It is the active controller.");
    } else {
        a.result.summary = tr("It copies the decisions of %1, and can be elected in its place.",
                              a.name(leader->node.id));
    }
}

void explain_producer(Answer& a, const NodeFacts& node) {
    const Translator& tr = a.tr;
    const ProducerFacts& producer = node.producer;
    if (producer.failure) {
        const std::string_view error = protocol::name(protocol::WireError(producer.failure->error));
        a.harm(producer.failure->time,
               producer.failure->error > 0 && !error.empty()
                   ? tr("It gave up on a record, which the broker refused with %1.", error)
                   : tr("It gave up on a record, because no answer came in time."));
    }
    if (producer.lost_count > 0) {
        a.harm(std::nullopt,
               tr(plural("%1 of its confirmed records is lost.",
                         "%1 of its confirmed records are lost.",
                         producer.lost_count)));
    }
    a.rule(
        tr("A producer sends each record to the leader of its partition. It knows nothing "
           "about the consumers."));
    if (!node.is_up()) {
        a.result.summary = tr("It is off. The records that it has written stay in the logs.");
    } else if (node.topic.empty()) {
        a.result.summary = tr("It has not sent a record yet.");
    } else {
        a.result.summary = tr("It writes to %1. Confirmed: %2. Waiting: %3.",
                              a.name(node.topic),
                              producer.confirmed_count,
                              producer.waiting_count);
    }
}

std::string reading_summary(Answer& a,
                            const NodeFacts& node,
                            const std::vector<PartitionName>& partitions) {
    const Translator& tr = a.tr;
    std::int64_t lag = 0;
    bool is_blocked = false;
    for (const PartitionName& name : partitions) {
        const std::int64_t part = a.facts.lag_of(node, name);
        lag += part;
        if (part > 0 && partitions.size() <= explained_partitions_max)
            a.rule(
                tr(plural("%1 record waits in %2.", "%1 records wait in %2.", part, a.name(name))));
        is_blocked = is_blocked || a.add_obstacle(a.facts.partition(name)->leader, node.node.id);
    }
    if (is_blocked) return tr("It cannot reach the leader of a partition, so it waits.");
    if (lag == 0)
        return tr("It is done with all readable records of its partitions, and waits for more.");
    a.rule(
        tr("The lag grows while records arrive faster than the consumer works. They wait in "
           "the log, and the producer is not slowed down."));
    return tr(plural("Its lag is %1: it still has to finish one readable record.",
                     "Its lag is %1: it still has to finish that many readable records.",
                     lag));
}

void explain_consumer(Answer& a, const NodeFacts& node) {
    const Translator& tr = a.tr;
    const std::string& group_id = node.consumer.group;
    const std::string group_name = a.name(group_id);
    const GroupFacts* const group = a.facts.group(group_id);
    const bool is_member = a.facts.is_member(node);
    const std::vector<PartitionName> partitions = a.facts.assignment_of(node);
    if (node.consumer.expelled)
        a.harm(node.consumer.expelled,
               tr("The group %1 heard nothing from it, and went on without it.", group_name));
    std::string& summary = a.result.summary;
    if (!node.is_up()) {
        summary = is_member ? tr("It is off. Its partitions wait until the group notices that.")
                            : tr("It is off. The records stay in the logs, so it misses nothing.");
    } else if (!group_id.empty() && !is_member) {
        if (group != nullptr) a.add_obstacle(group->coordinator, node.node.id);
        summary = tr("It is trying to join the group %1.", group_name);
    } else if (group != nullptr && group->is_rebalancing) {
        summary = tr("The group %1 is sharing out its partitions again.", group_name);
    } else if (group != nullptr && partitions.empty()) {
        a.rule(
            tr("Within a group, each partition has one reader, which keeps its records in order."));
        summary =
            tr("It is idle, because no partition is left for it. Add a partition to give it work.");
    } else {
        summary = reading_summary(a, node, partitions);
    }
}

void explain_node(Answer& a, const NodeFacts& node) {
    if (!a.add_obstacle(node.node.id, no_node))
        a.step(node.since, a.tr("%1 started.", a.name(node.node.id)));
    if (node.role == NodeRole::broker) return explain_broker(a, node);
    if (node.is_producer()) return explain_producer(a, node);
    if (node.is_consumer()) return explain_consumer(a, node);
    explain_voter(a, node);
}

void explain_group(Answer& a, const std::string& name) {
    const Translator& tr = a.tr;
    if (name.empty()) {
        a.result.title = tr("Consumers without a group");
        a.result.summary =
            tr("Each of them reads by itself, and the brokers keep no bookmark for it.");
        return;
    }
    a.result.title = tr("Group %1", a.name(name));
    a.rule(
        tr("Each partition is read by one member of a group. Other groups read the same "
           "records, with their own bookmarks."));
    const GroupFacts* const group = a.facts.group(name);
    if (group == nullptr || group->members.empty()) {
        a.result.summary = tr("It has no members. Its bookmarks wait for the next one.");
        return;
    }
    a.rule(tr("%1 keeps the list of its members, and its bookmarks.", a.name(group->coordinator)));
    a.add_obstacle(group->coordinator, no_node);
    if (group->is_rebalancing) {
        a.step(group->since, tr("Its members or its partitions changed."));
        a.result.summary =
            tr("It is sharing out its partitions again. That is called a rebalance.");
        return;
    }
    a.result.summary = tr(plural("Its %1 member reads %2.",
                                 "Its %1 members share the partitions of %2.",
                                 group->members.size(),
                                 a.name(group->topic)));
}

void explain_topic(Answer& a, const std::string& topic) {
    const Translator& tr = a.tr;
    a.result.title = tr("Topic %1", a.name(topic));
    const std::vector<PartitionName> partitions = a.facts.partitions_of(topic);
    if (partitions.empty()) return;
    a.result.summary = tr(plural("It is a name for %1 log, its partition.",
                                 "It is a name for %1 logs, its partitions.",
                                 partitions.size()));
    a.rule(tr("Records with the same key go to the same partition, and keep their order there."));
    a.rule(
        tr("More partitions let more consumers of a group work at once. More replicas keep "
           "the records safe when a broker fails."));
    if (partitions.size() > explained_partitions_max) return;
    for (const PartitionName& name : partitions) {
        const PartitionFacts& partition = *a.facts.partition(name);
        if (partition.leader == no_node) continue;
        a.step(
            partition.elected,
            tr("%1 became the leader of partition %2.", a.name(partition.leader), name.partition));
    }
}

void explain_link(Answer& a, const NodeFacts& one, const NodeFacts& other) {
    const Translator& tr = a.tr;
    const std::optional<Instant> cut = a.facts.cut_since(one.node.id, other.node.id);
    if (!cut) {
        a.result.summary = tr("The link works, so the two can exchange messages.");
        return;
    }
    a.harm(cut, tr("The link was cut."));
    a.result.summary =
        tr("Their messages do not arrive. To each of them, the other one looks as "
           "if it were off.");
    if (one.role == NodeRole::broker && other.role == NodeRole::broker)
        a.rule(tr("A follower that cannot reach its leader falls out of sync after a while."));
    if (one.is_server() && other.is_server() && one.role != other.role)
        a.rule(tr("A broker that is not heard from loses its partitions to other replicas."));
}

void explain_subject(Answer& a, const Subject& subject) {
    const NodeFacts* const node = a.facts.node_named(subject.name);
    const NodeFacts* const other = a.facts.node_named(subject.other);
    const PartitionName& partition = subject.record.partition;
    a.result.title = a.name(subject.name);
    switch (subject.kind) {
        case Subject::Kind::record:
            return explain_record(a, subject.record);
        case Subject::Kind::bookmark:
            return explain_bookmark(a, partition, subject.name);
        case Subject::Kind::group:
            return explain_group(a, subject.name);
        case Subject::Kind::topic:
            return explain_topic(a, subject.name);
        case Subject::Kind::queued:
            return node ? explain_queue(a, *node) : void();
        case Subject::Kind::replica:
            return node ? explain_replica(a, partition, *node) : void();
        case Subject::Kind::node:
            return node ? explain_node(a, *node) : void();
        case Subject::Kind::term:
            if (const Term* const term = term_of(subject)) a.result = term->explanation(a.tr);
            return;
        case Subject::Kind::link:
            a.result.title =
                a.tr("Link between %1 and %2", a.name(subject.name), a.name(subject.other));
            return node && other ? explain_link(a, *node, *other) : void();
    }
}

}  // namespace

Explanation explain(const Subject& subject,
                    const Facts& facts,
                    const Cast& cast,
                    const Translator& tr) {
    Answer a{facts, cast, tr};
    explain_subject(a, subject);
    if (a.result.summary.empty()) a.result.summary = tr("It is no longer in the cluster.");
    std::ranges::stable_sort(a.result.causes, {}, [](const Cause& cause) {
        return cause.time.value_or(Instant::never());
    });
    return std::move(a.result);
}

}  // namespace glasslog::gui::pace
