// Why a record, a queue, a replica or a bookmark is as the stage shows it.

#include "core/base/bytes.hpp"
#include "core/base/encoding/murmur2.hpp"
#include "gui/stage/pace/show/answer.hpp"

#include <algorithm>

namespace glasslog::gui::pace {
namespace {

// False if the text of the key may differ from its bytes, so that its hash is unknown. The trace
// cuts long keys. The key of a real record is only a preview, such as hexadecimal digits, unless
// the user has typed it in this window.
bool has_exact_key(const Facts& facts, const RecordFacts& record) {
    constexpr std::size_t traced_key_bytes_max = 64;
    const std::string& key = record.content.key;
    if (key.size() >= traced_key_bytes_max) return false;
    return facts.timing != Timing::real || record.offered || key.empty();
}

std::string partition_choice(const Answer& a, const RecordId& id, const RecordFacts& record) {
    const Translator& tr = a.tr;
    const std::string& key = record.content.key;
    const int count = record.partition_count;
    if (count == 1) return tr("The topic had only one partition, so there was no choice.");
    if (key.empty()) return tr("It has no key, so the producer was free to choose a partition.");
    const int hashed = partition_of_key(as_bytes(key), count).value();
    if (hashed == id.partition.partition.value())
        return tr("Its key chose the partition: hash(%1) mod %2 = %3.", key, count, hashed);
    return tr(
        "With Kafka's usual hash, hash(%1) mod %2 is %3. This producer uses another "
        "partitioner, or did not know all partitions yet.",
        key,
        count,
        hashed);
}

void add_way_in(Answer& a, const RecordId& id, const RecordFacts& record) {
    const Translator& tr = a.tr;
    const std::optional<Instant> appended =
        record.appended ? std::optional(record.appended->time) : std::nullopt;
    const std::optional<Instant> sent = record.offered ? record.offered : appended;
    if (record.producer != no_node) a.step(sent, tr("%1 sent it.", a.name(record.producer)));
    if (record.partition_count == 1 ||
        (record.partition_count > 1 && has_exact_key(a.facts, record)))
        a.step(sent, partition_choice(a, id, record));
    if (record.appended) {
        a.step(appended,
               tr("The leader, %1, added it to the end of its log, at offset %2.",
                  a.name(record.appended->node),
                  id.offset));
    }
    for (const Sighting& copy : record.copies)
        a.step(copy.time, tr("%1 fetched a copy.", a.name(copy.node)));
}

void add_confirmation(Answer& a, const RecordFacts& record) {
    if (!record.confirmed) return;
    const Translator& tr = a.tr;
    const std::string producer = a.name(record.producer);
    if (record.is_unanswered) {
        a.step(record.confirmed,
               tr("%1 counted it as written, without asking (acks=0).", producer));
    } else if (record.readable && *record.readable <= *record.confirmed) {
        a.step(record.confirmed, tr("%1 got the confirmation.", producer));
    } else {
        a.step(record.confirmed,
               tr("%1 got the confirmation before all replicas had a copy (acks=1).", producer));
    }
}

void add_way_out(Answer& a, const RecordFacts& record) {
    const Translator& tr = a.tr;
    if (record.readable) {
        a.step(record.readable,
               record.copies.empty()
                   ? tr("It became readable: there was no copy to wait for.")
                   : tr("It became readable, because all replicas in sync had it."));
    }
    add_confirmation(a, record);
    for (const Sighting& read : record.reads) {
        a.step(read.time, tr("%1 read it.", a.name(read.node)));
        if (read.processed)
            a.step(read.processed, tr("%1 finished its work on it.", a.name(read.node)));
    }
}

std::string abandonment(Answer& a, const PartitionFacts& partition, const RecordFacts& record) {
    const Translator& tr = a.tr;
    const Sighting end = record.lost.value_or(Sighting{partition.leader, partition.elected});
    const std::string leader = a.name(end.node);
    if (record.appended && record.appended->node == end.node) {
        a.harm(end.time, tr("%1 came back without it.", leader));
        return tr("It is lost. The only leader that had it no longer has it on its disk.");
    }
    a.harm(end.time, tr("%1 became the leader without having it.", leader));
    a.rule(tr("Every replica follows the log of the leader, and deletes what is not in it."));
    if (!record.lost) {
        return tr(
            "The new leader, %1, has continued without it. It was never confirmed, so its "
            "producer can send it again.",
            leader);
    }
    return tr(
        "It is lost. Its producer counts it as written, but it never reached %1, which "
        "then became the leader.",
        leader);
}

std::string wait_for_copies(Answer& a, const PartitionFacts& partition, Offset offset) {
    const Translator& tr = a.tr;
    const std::vector<NodeId> lacking = partition.lacking(offset);
    for (const NodeId node : lacking)
        a.add_obstacle(node, partition.leader);
    a.rule(
        tr("Consumers get a record only when all replicas in sync have it. Otherwise they "
           "could read a record that a crash then takes back."));
    if (!lacking.empty())
        return tr("It is not readable yet, because it still has to reach %1.", a.names(lacking));
    if (partition.leader != no_node && a.add_obstacle(partition.leader, no_node))
        return tr("It is not readable yet, because its leader is off.");
    return tr("It is not readable yet. The leader has not heard that enough replicas have it.");
}

std::string record_summary(Answer& a,
                           const PartitionFacts& partition,
                           Place place,
                           const RecordFacts& record) {
    const Translator& tr = a.tr;
    if (record.lost || (record.appended && partition.is_abandoned(place)))
        return abandonment(a, partition, record);
    const LogFacts* const log = partition.leader_log();
    if (log != nullptr && place.offset >= log->spans.end())
        return tr("It is on its way to the leader, %1.", a.name(partition.leader));
    if (log != nullptr && log->spans.newest(place.offset, place.offset + 1, 1).empty())
        return tr("The leader has deleted it, as the settings of its topic allow.");
    if (place.offset >= partition.high_watermark)
        return wait_for_copies(a, partition, place.offset);
    if (partition.leader == no_node || !a.facts.is_up(partition.leader))
        return tr(
            "It is stored at offset %1, but nobody can read it until its partition has a running "
            "leader.",
            place.offset);
    if (record.reads.empty())
        return tr("It is stored at offset %1, and any consumer can read it.", place.offset);
    return tr("It has been read, and stays at offset %1. Reading does not remove a record.",
              place.offset);
}

// Returns true if something keeps the producer from this partition.
bool add_write_obstacle(Answer& a, const PartitionName& name, NodeId producer) {
    const PartitionFacts& partition = *a.facts.partition(name);
    if (partition.leader == no_node) {
        a.harm(partition.elected, a.tr("No replica of %1 could become its leader.", a.name(name)));
        return true;
    }
    if (a.facts.is_up(partition.leader) && !a.facts.cut_since(partition.leader, producer))
        return false;
    a.add_obstacle(partition.leader, producer);
    a.rule(a.tr("Only %1 can take records for %2.", a.name(partition.leader), a.name(name)));
    return true;
}

void explain_leader(Answer& a, const PartitionFacts& partition, const NodeFacts& broker) {
    const Translator& tr = a.tr;
    const std::string self = a.name(broker.node.id);
    if (partition.is_failover) {
        a.step(
            partition.elected,
            tr("%1 was gone, so the controller chose %2.", a.name(partition.former_leader), self));
    } else if (partition.former_leader != no_node) {
        a.step(partition.elected,
               tr("The controller moved the leadership from %1 to %2.",
                  a.name(partition.former_leader),
                  self));
    } else {
        a.step(partition.elected, tr("The controller chose %1 as the leader.", self));
    }
    a.rule(tr("Each partition has one leader, which decides the order of its records."));
    if (!a.add_obstacle(broker.node.id, no_node)) {
        a.result.summary =
            tr("%1 is the leader. Producers write to it, and consumers read from it.", self);
    } else if (partition.logs.size() == 1) {
        a.result.summary =
            tr("%1 is off and has the only replica, so the partition waits for it.", self);
    } else {
        a.result.summary =
            tr("%1 is off. It stays the leader until the controller chooses a "
               "replica that is running and in sync.",
               self);
    }
}

void explain_follower(Answer& a, const PartitionFacts& partition, const NodeFacts& broker) {
    const Translator& tr = a.tr;
    const NodeId id = broker.node.id;
    const LogFacts& log = *partition.log_on(id);
    const std::string self = a.name(id);
    const std::string leader = a.name(partition.leader);
    a.step(partition.elected, tr("The controller chose %1 as the leader.", leader));
    a.add_obstacle(id, partition.leader);
    if (log.truncated)
        a.harm(log.truncated, tr("%1 deleted records that the leader did not have.", self));
    if (partition.is_in_sync(id)) {
        if (log.sync_changed) a.step(log.sync_changed, tr("%1 caught up, and is in sync.", self));
        a.result.summary =
            broker.is_up()
                ? tr("%1 copies the log of %2. It is in sync, so it can take over.", self, leader)
                : tr("%1 is off, but still counts as in sync. New records wait for it.", self);
        return;
    }
    if (log.sync_changed)
        a.harm(log.sync_changed, tr("%1 was taken out of the replicas in sync.", self));
    if (const LogFacts* const source = partition.leader_log();
        source && source->spans.end() > log.spans.end())
        a.rule(tr(plural("It is %1 record behind.",
                         "It is %1 records behind.",
                         source->spans.end() - log.spans.end())));
    a.result.summary =
        tr("%1 is out of sync. The leader does not wait for it, and it cannot "
           "safely take over until it has caught up.",
           self);
}

}  // namespace

void explain_record(Answer& a, const RecordId& id) {
    a.result.title = a.tr("Record %1 of %2", id.offset, a.name(id.partition));
    const PartitionFacts* const partition = a.facts.partition(id.partition);
    if (partition == nullptr || id.offset < Offset(0) || id.offset == Offset(INT64_MAX)) return;
    const Place place{id.offset, id.epoch};
    const RecordFacts* const known = partition->find(place);
    const RecordFacts record = known == nullptr ? RecordFacts() : *known;
    if (record.content.is_known) a.result.content = record.content;
    if (known == nullptr) a.rule(a.tr("It is older than what the stage remembers."));
    add_way_in(a, id, record);
    add_way_out(a, record);
    a.result.summary = record_summary(a, *partition, place, record);
}

void explain_queue(Answer& a, const NodeFacts& producer) {
    const Translator& tr = a.tr;
    const std::string self = a.name(producer.node.id);
    a.result.title = tr("Records that wait at %1", self);
    const auto& offers = producer.producer.offers;
    const auto oldest = std::ranges::find_if(offers, [](const auto& entry) {
        return !entry.second.has_left && !entry.second.confirmed;
    });
    if (oldest == offers.end()) {
        a.result.summary = tr("No record waits at %1.", self);
        return;
    }
    a.result.content = oldest->second.content;
    a.step(oldest->second.time, tr("%1 began to send the oldest of them.", self));
    const std::vector<PartitionName> partitions = a.facts.partitions_of(producer.topic);
    const bool is_blocked = std::ranges::any_of(partitions, [&](const PartitionName& name) {
        return add_write_obstacle(a, name, producer.node.id);
    });
    a.rule(tr("A producer keeps a record in its memory and tries again, until its time runs out."));
    if (partitions.empty()) {
        a.result.summary =
            tr("They wait because the topic %1 does not exist.", a.name(producer.topic));
    } else if (is_blocked) {
        a.result.summary = tr("They wait because %1 cannot reach the leader of a partition.", self);
    } else {
        a.result.summary =
            tr("No leader has taken them yet. %1 is still looking for the leader, "
               "waits for an earlier answer, or too few replicas are in sync.",
               self);
    }
}

void explain_replica(Answer& a, const PartitionName& name, const NodeFacts& broker) {
    a.result.title = a.tr("The replica of %1 on %2", a.name(name), a.name(broker.node.id));
    const PartitionFacts* const partition = a.facts.partition(name);
    if (partition == nullptr || partition->log_on(broker.node.id) == nullptr) return;
    if (partition->leader == broker.node.id) return explain_leader(a, *partition, broker);
    if (partition->leader != no_node) return explain_follower(a, *partition, broker);
    a.result.summary =
        a.tr("The partition has no leader, because no running replica is known to be complete.");
    for (const auto& [node, log] : partition->logs)
        a.add_obstacle(node, no_node);
    a.rule(a.tr("A replica that is out of sync may lack confirmed records, so it is not chosen."));
    a.rule(
        a.tr("After all replicas in sync have crashed, the controller waits for their brokers, and "
             "chooses the most complete log."));
}

void explain_bookmark(Answer& a, const PartitionName& name, const std::string& group) {
    const Translator& tr = a.tr;
    a.result.title = tr("Bookmark of %1 in %2", a.name(group), a.name(name));
    const PartitionFacts* const partition = a.facts.partition(name);
    if (partition == nullptr || !partition->bookmarks.contains(group)) return;
    const BookmarkFacts& bookmark = partition->bookmarks.at(group);
    const std::string client = a.name(bookmark.client);
    if (bookmark.origin == BookmarkFacts::Origin::first_read) {
        a.step(bookmark.time, tr("%1 began to read here, and has not moved it yet.", client));
    } else if (bookmark.origin == BookmarkFacts::Origin::moved_back) {
        a.step(bookmark.time, tr("It was moved back, so the group reads these records again."));
    } else if (bookmark.client.empty()) {
        a.step(bookmark.time, tr("It was moved to offset %1.", bookmark.offset));
    } else {
        a.step(bookmark.time,
               tr("%1 moved it to offset %2 with a commit.", client, bookmark.offset));
    }
    a.rule(
        tr("The brokers keep a bookmark for each group. A consumer that starts, or takes "
           "over the partition, continues there."));
    const std::int64_t left = partition->high_watermark - bookmark.offset;
    a.result.summary =
        left <= 0
            ? tr("The group is done with all readable records. It continues at offset %1.",
                 bookmark.offset)
            : tr(plural(
                  "The group continues at offset %2. There is %1 record after its bookmark.",
                  "The group continues at offset %2. There are %1 records after its bookmark.",
                  left,
                  bookmark.offset));
}

}  // namespace glasslog::gui::pace
