#include "sim/checkers/conditions/condition_table.hpp"

#include "core/base/internal_topics.hpp"
#include "core/base/text/phrase.hpp"
#include "sim/checkers/conditions/condition_evaluator.hpp"
#include "sim/checkers/tiers.hpp"
#include "sim/cluster/scenario_cluster.hpp"

#include <algorithm>

namespace glasslog::sim {
namespace condition_table {
namespace {

using Asked = const ConditionCall&;
using Answer = std::int64_t;

// A subject about which the run has reported nothing yet has its initial values.
template <typename Map>
const typename Map::mapped_type& entry_or_initial(const Map& map,
                                                  const typename Map::key_type& key) {
    static const typename Map::mapped_type initial{};
    const auto found = map.find(key);
    return found == map.end() ? initial : found->second;
}

// --- partitions and servers

PartitionValues leader_log(Asked c) {
    return c.run.partition(c.argument);
}

const ReplicatedPartition& replicated(Asked c) {
    return entry_or_initial(c.run.partitions(), c.argument);
}

const QuorumMemberValues& quorum_member_of(Asked c) {
    return entry_or_initial(c.run.quorum_members(), c.node);
}

// A let can hold any number.
bool is_running_now(Asked c) {
    World& world = c.run.cluster().world();
    return c.node.value() >= 1 && c.node.value() <= world.node_count() && world.is_running(c.node);
}

bool is_led_by(const ReplicatedPartition& partition, NodeId broker) {
    return partition.leader == broker;
}

bool is_in_sync_on(const ReplicatedPartition& partition, NodeId broker) {
    return std::ranges::count(partition.isr, broker) > 0;
}

Answer partition_count(Asked c, bool (*matches)(const ReplicatedPartition&, NodeId)) {
    return std::ranges::count_if(c.run.partitions(), [&](const auto& entry) {
        return !entry.first.starts_with("__") && matches(entry.second, c.node);
    });
}

// A follower receives the high watermark before it has written the records below it.
Answer committed_metadata(Asked c) {
    const Answer committed = quorum_member_of(c).committed;
    const auto& logs =
        entry_or_initial(c.run.partitions(), std::string(metadata_partition_name)).replicas;
    return logs.contains(c.node) ? std::min(committed, logs.at(c.node).log_end) : committed;
}

// --- clients

const auto& producer_of(Asked c) {
    return entry_or_initial(c.run.history().producers(), c.argument);
}

const auto& consumer_of(Asked c) {
    return entry_or_initial(c.run.history().consumers(), c.argument);
}

const auto& creator_of(Asked c) {
    return entry_or_initial(c.run.history().creators(), c.argument);
}

const TransactionalClient& writer_of(Asked c) {
    return c.run.history().transactions().clients().at(c.argument);
}

// Until the logs are read, every acknowledged record would count as lost.
ProducerAudit audit_of(Asked c) {
    const History& history = c.run.history();
    return history.is_audited() ? audit_producer(history, c.argument) : ProducerAudit{};
}

Answer table_key_count(Asked c) {
    Answer sum = 0;
    for (const auto& [partition, table] : consumer_of(c).tables)
        sum += std::ssize(table);
    return sum;
}

Answer table_total(Asked c) {
    Answer sum = 0;
    for (const auto& [key, number] : consumer_of(c).numbers)
        sum += number;
    return sum;
}

ConnectionCounts connections_of(Asked c) {
    return entry_or_initial(c.run.cluster().security().counts(), c.node);
}

// --- groups

const GroupRecord& group_of(Asked c) {
    return entry_or_initial(c.run.group_history().groups(), c.argument);
}

Answer idle_member_count(Asked c) {
    return std::ranges::count_if(group_of(c).newest().members,
                                 [](const auto& entry) { return entry.second.partitions.empty(); });
}

// Each member is a sum over the partitions of a group.
struct GroupProgress {
    Answer committed = 0;
    Answer lag = 0;
    Answer processed = 0;
};

GroupProgress progress_of(Asked c) {
    const GroupRecord& group = group_of(c);
    GroupProgress sum;
    for (const auto& [name, one] : group.partitions) {
        const Answer committed = std::max(Offset(0), group.newest().committed(name)).value();
        sum.committed += committed;
        sum.lag += std::max(c.run.partition(name).high_watermark, committed) - committed;
        sum.processed += one.processed_count;
    }
    return sum;
}

Answer skipped_record_count(Asked c) {
    Answer sum = 0;
    for (const auto& [name, one] : group_of(c).partitions) {
        const PartitionProgress::Gaps gaps = group_of(c).gaps(name, c.run.history().promises());
        for (const auto& [last, piece] : gaps.pieces())
            sum += piece.range.count();
    }
    return sum;
}

// --- ZooKeeper

SessionClient session_of(Asked c) {
    return c.run.ensemble_history().client(c.node);
}

EnsembleHistory::Znode znode_of(Asked c) {
    return c.run.ensemble_history().znode(c.argument);
}

// --- the rows

constexpr ConditionRow rows[]{
    {{"log-start", Subject::partition},
     "The first offset of the leader's log.",
     [](Asked c) -> Answer { return leader_log(c).log_start; },
     {tr_later("no record of %1 was deleted"), Relation::more, 0}},
    {{"log-end", Subject::partition},
     "The offset after the last record of the leader's log.",
     [](Asked c) -> Answer { return leader_log(c).log_end; },
     {tr_later("%1 has no records"), Relation::more, 0}},
    {{"high-watermark", Subject::partition},
     "The leader's high watermark. It can also be written `hw`.",
     [](Asked c) -> Answer { return leader_log(c).high_watermark; }},
    {{"last-stable", Subject::partition},
     "The leader's last stable offset.",
     [](Asked c) -> Answer { return leader_log(c).last_stable(); }},
    {{"markers", Subject::partition},
     "The transaction markers that the leader has appended.",
     [](Asked c) -> Answer { return leader_log(c).markers; }},
    {{"synced", Subject::partition},
     "The offset up to which the leader has synced its log.",
     [](Asked c) -> Answer { return leader_log(c).synced; }},
    {{"leader", Subject::partition, Yields::node},
     "The leader, or -1 without one.",
     [](Asked c) -> Answer { return leader_log(c).leader; },
     {tr_later("the leader of %1 has not changed"), Relation::unequal},
     "the partition has no leader at this time"},
    {{"follower", Subject::partition, Yields::node},
     "The first broker other than the leader that has a replica, or -1.",
     [](Asked c) -> Answer { return leader_log(c).follower; },
     {},
     "the partition has no follower at this time"},
    {{"isr", Subject::partition, Yields::isr},
     "The number of in-sync replicas.",
     [](Asked c) -> Answer { return leader_log(c).isr; }},
    {{"recoveries", Subject::partition},
     "The recoveries after a crash, of all replicas.",
     [](Asked c) -> Answer { return leader_log(c).recoveries; }},
    {{"recovery-cuts", Subject::partition},
     "How often these recoveries have truncated a torn tail.",
     [](Asked c) -> Answer { return leader_log(c).cuts; }},
    {{"cut-bytes", Subject::partition},
     "The bytes that these recoveries have truncated.",
     [](Asked c) -> Answer { return leader_log(c).cut_bytes; }},
    {{"damaged", Subject::partition},
     "How often a replica has reported a damaged file.",
     [](Asked c) -> Answer {
         return entry_or_initial(c.run.partitions(), c.argument).damage_reports;
     }},
    {{"repaired", Subject::partition},
     "How often a replica has repaired a file.",
     [](Asked c) -> Answer { return entry_or_initial(c.run.partitions(), c.argument).repairs; }},
    {{"compactions", Subject::partition},
     "The cleaned segments that have replaced others on the leader.",
     [](Asked c) -> Answer { return leader_log(c).compactions; }},
    {{"compacted", Subject::partition},
     "The records that compaction has removed on the leader.",
     [](Asked c) -> Answer { return leader_log(c).compacted; }},
    {{"local-start", Subject::partition},
     "The first offset on the leader's disk.",
     [](Asked c) -> Answer {
         return std::max(leader_log(c).log_start, leader_log(c).local_start);
     }},
    {{"copied-end", Subject::partition},
     "The end of the segment that was last copied to the object store.",
     [](Asked c) -> Answer { return replicated(c).copied_end; }},
    {{"remote-reads", Subject::partition},
     "The reads of the object store for a Fetch.",
     [](Asked c) -> Answer { return replicated(c).remote_reads; }},
    {{"starts-from-store", Subject::partition},
     "How often a follower has skipped to the end of a copy in the object store.",
     [](Asked c) -> Answer { return replicated(c).starts_from_store; }},
    {{"disk-bytes", Subject::partition},
     "The size of the `.log` files on all disks.",
     [](Asked c) -> Answer { return disk_bytes(c.run.cluster().world(), c.argument); }},
    {{"store-bytes", Subject::partition},
     "The size of the `.log` objects in the object store.",
     [](Asked c) -> Answer { return store_bytes(c.run.cluster().world(), c.argument); }},

    {{"produced", Subject::producer},
     "The records that it has sent.",
     [](Asked c) -> Answer { return std::ssize(producer_of(c).records); }},
    {{"acked", Subject::producer},
     "The records that were acknowledged.",
     [](Asked c) -> Answer { return producer_of(c).acked; },
     {tr_later("records that %1 has written: %2 instead of %3")}},
    {{"failed", Subject::producer},
     "The records that have failed.",
     [](Asked c) -> Answer { return producer_of(c).failed; },
     {tr_later("records that %1 could not write: %2"), Relation::equal, 0}},
    {{"in-log", Subject::producer},
     "Its records in the logs. This is 0 until the logs are read at the end.",
     [](Asked c) -> Answer { return audit_of(c).in_log; }},
    {{"lost", Subject::producer},
     "Its acknowledged records that the logs lack. This is 0 until they are read at the end.",
     [](Asked c) -> Answer { return audit_of(c).lost; },
     {.pattern = tr_later("records that count as written are missing: %2"),
      .right = 0,
      .is_damage = true}},
    {{"duplicated", Subject::producer},
     "The duplicates of its records in the logs. This is 0 until they are read at the end.",
     [](Asked c) -> Answer { return audit_of(c).duplicated; },
     {.pattern = tr_later("records are stored twice"), .right = 0, .is_damage = true}},

    {{"consumed", Subject::consumer},
     "The records that it has received.",
     [](Asked c) -> Answer { return consumer_of(c).consumed; },
     {tr_later("records that %1 has received: %2 instead of %3")}},
    {{"gaps", Subject::consumer},
     "The gaps in the offsets that it has received.",
     [](Asked c) -> Answer { return consumer_of(c).gaps; }},
    {{"repeats", Subject::consumer},
     "The records that it has received again.",
     [](Asked c) -> Answer { return consumer_of(c).repeats; }},
    {{"reordered", Subject::consumer},
     "The records that it has received after a later one of the same producer, in any partition.",
     [](Asked c) -> Answer { return consumer_of(c).reordered; },
     {tr_later("records that %1 has received out of order: %2 instead of %3")}},
    {{"behind", Subject::consumer},
     "The distance between its positions and the log ends.",
     [](Asked c) -> Answer { return c.run.behind(c.argument); }},
    {{"keys", Subject::consumer},
     "The keys in its table. A tombstone removes one.",
     [](Asked c) -> Answer { return table_key_count(c); },
     {tr_later("keys in the table of %1: %2 instead of %3")}},
    {{"total", Subject::consumer},
     "The sum of those values in its table that are numbers.",
     [](Asked c) -> Answer { return table_total(c); },
     {tr_later("the total of %1 is %2 instead of %3")}},
    {{"aborted-read", Subject::consumer},
     "The records that it has received of transactions that their producer has aborted, or has "
     "found aborted.",
     [](Asked c) -> Answer { return c.run.history().transactions().aborted_received(c.argument); }},

    {{"commits", Subject::writer},
     "The commits that the application has seen.",
     [](Asked c) -> Answer { return writer_of(c).commits; }},
    {{"aborts", Subject::writer},
     "The aborts that the application has seen.",
     [](Asked c) -> Answer { return writer_of(c).aborts; }},
    {{"fenced", Subject::writer},
     "How often it was fenced.",
     [](Asked c) -> Answer { return writer_of(c).fenced; }},
    {{"transaction-coordinator", Subject::writer, Yields::node},
     "The broker that coordinates its transactions, or -1.",
     [](Asked c) -> Answer { return c.run.transaction_state(c.argument).leader; },
     {},
     "the transactional id has no coordinator at this time"},

    {{"assigned", Subject::member},
     "The partitions that it believes it owns.",
     [](Asked c) -> Answer {
         return std::ssize(c.run.group_history().application(c.argument).owned);
     }},
    {{"processed-by", Subject::member},
     "The records that it has processed.",
     [](Asked c) -> Answer { return c.run.group_history().application(c.argument).processed; },
     {tr_later("records that %1 has processed: %2 instead of %3")}},

    {{"coordinator", Subject::group, Yields::node},
     "The broker that coordinates the group, or -1.",
     [](Asked c) -> Answer { return c.run.partition(group_of(c).offsets_partition.text()).leader; },
     {},
     "the group has no coordinator at this time"},
    {{"members", Subject::group},
     "The number of members.",
     [](Asked c) -> Answer { return std::ssize(group_of(c).newest().members); }},
    {{"idle", Subject::group},
     "The members without a partition.",
     [](Asked c) -> Answer { return idle_member_count(c); }},
    {{"generation", Subject::group},
     "The generation, or the group epoch.",
     [](Asked c) -> Answer { return group_of(c).newest().generation; }},
    {{"stable", Subject::group},
     "1 in the state Stable, and else 0.",
     [](Asked c) -> Answer { return group_of(c).newest().is_stable ? 1 : 0; }},
    {{"offsets", Subject::group},
     "The sum of the committed offsets.",
     [](Asked c) -> Answer { return progress_of(c).committed; },
     {tr_later("records that %1 has committed: %2 instead of %3")}},
    {{"lag", Subject::group},
     "The sum of the distances from the committed offsets to the high watermarks.",
     [](Asked c) -> Answer { return progress_of(c).lag; },
     {tr_later("the lag of %1 is %2 instead of %3")}},
    {{"refused-commits", Subject::group},
     "The commits that a coordinator has refused.",
     [](Asked c) -> Answer { return group_of(c).refused; }},
    {{"processed", Subject::group},
     "The distinct records that the members have processed.",
     [](Asked c) -> Answer { return progress_of(c).processed; },
     {tr_later("records that %1 has processed: %2 instead of %3")}},
    {{"processed-twice", Subject::group},
     "How often a record was processed again.",
     [](Asked c) -> Answer { return group_of(c).repeated; },
     {tr_later("records that %1 has processed again: %2"), Relation::equal, 0}},
    {{"skipped", Subject::group},
     "The unprocessed records below a committed offset or a processed record.",
     [](Asked c) -> Answer { return skipped_record_count(c); },
     {tr_later("records that %1 has skipped: %2 instead of %3")}},

    {{"accepted", Subject::queue},
     "The records that are acknowledged.",
     [](Asked c) -> Answer { return c.run.queue(c.argument).accepted; }},
    {{"archived", Subject::queue},
     "The records that are archived.",
     [](Asked c) -> Answer { return c.run.queue(c.argument).archived; }},
    {{"locked", Subject::queue},
     "The records that a member has acquired.",
     [](Asked c) -> Answer { return c.run.queue(c.argument).locked; }},
    {{"queued", Subject::queue},
     "The records that are unfinished.",
     [](Asked c) -> Answer { return c.run.queue(c.argument).queued; }},
    {{"deliveries", Subject::queue},
     "All deliveries.",
     [](Asked c) -> Answer { return c.run.queue(c.argument).deliveries; }},
    {{"redeliveries", Subject::queue},
     "The deliveries of a record after its first one.",
     [](Asked c) -> Answer { return c.run.queue(c.argument).redeliveries; }},
    {{"unconfirmed", Subject::queue},
     "The acknowledgements that have failed.",
     [](Asked c) -> Answer { return c.run.queue(c.argument).unconfirmed; }},
    {{"worked-twice", Subject::queue},
     "The records that were processed again.",
     [](Asked c) -> Answer { return c.run.queue(c.argument).worked_twice; }},
    {{"overtaken", Subject::queue},
     "The records that were processed after a later one.",
     [](Asked c) -> Answer { return c.run.queue(c.argument).overtaken; }},

    {{"topics-asked", Subject::creator},
     "The topics that it has requested.",
     [](Asked c) -> Answer { return std::ssize(creator_of(c).topics); }},
    {{"topics-acked", Subject::creator},
     "The topics whose creation was acknowledged.",
     [](Asked c) -> Answer { return creator_of(c).acked; }},
    {{"topics-failed", Subject::creator},
     "The topics whose creation has failed.",
     [](Asked c) -> Answer { return creator_of(c).failed; }},
    {{"topics-lost", Subject::creator},
     "The acknowledged topics that a controller lacks at the end.",
     [](Asked c) -> Answer { return creator_of(c).lost; }},

    {{"voters-changed", Subject::changer},
     "The changes that were acknowledged.",
     [](Asked c) -> Answer { return c.run.history().changes(c.argument); }},

    {{"reassigned", Subject::mover},
     "The changes that were acknowledged.",
     [](Asked c) -> Answer { return c.run.history().changes(c.argument); }},

    {{"pipelined", Subject::pipeline},
     "The reads that have succeeded behind a successful write.",
     [](Asked c) -> Answer { return c.run.history().pipelined_reads(c.argument).count; }},
    {{"stale-reads", Subject::pipeline},
     "Those of these reads that lack the record of the write.",
     [](Asked c) -> Answer { return c.run.history().pipelined_reads(c.argument).stale_count; }},

    {{"stored-position", Subject::resumer},
     "The rows or offsets below its last stored position or checkpoint.",
     [](Asked c) -> Answer { return c.run.history().stored(c.argument).position; }},

    {{"refused-schemas", Subject::registry},
     "The schemas that it has refused.",
     [](Asked c) -> Answer { return c.run.history().refused_schemas(c.argument); }},

    {{"printed", Subject::guest},
     "The lines that it has printed. `printed(billing, \"ready\")` counts those with this text.",
     [](Asked c) -> Answer {
         const auto& guests = c.run.history().guests().guests;
         const auto guest = guests.find(c.argument);
         return guest == guests.end() ? 0 : guest->second.printed(std::string(c.text));
     }},

    {{"led-by", Subject::server},
     "The partitions that it leads, without those of internal topics.",
     [](Asked c) -> Answer { return partition_count(c, is_led_by); }},
    {{"in-sync-on", Subject::server},
     "The partitions in whose ISR it is, without those of internal topics.",
     [](Asked c) -> Answer { return partition_count(c, is_in_sync_on); },
     {tr_later("%1 has no in-sync replica"), Relation::more, 0}},
    {{"epoch", Subject::server},
     "The latest epoch of its metadata log.",
     [](Asked c) -> Answer { return quorum_member_of(c).epoch; },
     {tr_later("the epoch is %2 instead of %3")}},
    {{"committed", Subject::server},
     "The high watermark of its metadata log, but at most the end of what it has written.",
     [](Asked c) -> Answer { return committed_metadata(c); }},
    {{"elections", Subject::server},
     "The elections and pre-votes that it has started.",
     [](Asked c) -> Answer { return quorum_member_of(c).elections; }},
    {{"metadata-version", Subject::server},
     "The finalized `metadata.version` in its metadata, or -1 while it is down.",
     [](Asked c) -> Answer {
         return is_running_now(c) ? c.run.cluster().metadata_version(c.node) : -1;
     }},

    {{"sessions", Subject::zookeeper_client},
     "The sessions that it has opened.",
     [](Asked c) -> Answer { return session_of(c).session_count; }},
    {{"expired", Subject::zookeeper_client},
     "Its sessions that the ensemble has expired, whether or not it has noticed.",
     [](Asked c) -> Answer { return session_of(c).expired_count; }},
    {{"connected", Subject::zookeeper_client},
     "1 while it believes that it is connected, and else 0.",
     [](Asked c) -> Answer { return session_of(c).server == no_node ? 0 : 1; }},
    {{"server", Subject::zookeeper_client, Yields::node},
     "The server to which it is connected, or -1.",
     [](Asked c) -> Answer { return session_of(c).server.value(); },
     {},
     "the client has no connection at this time"},
    {{"events", Subject::zookeeper_client},
     "The watch events that it has received.",
     [](Asked c) -> Answer { return session_of(c).event_count; }},
    {{"rejected", Subject::zookeeper_client},
     "Its writes that the ensemble has rejected.",
     [](Asked c) -> Answer { return session_of(c).rejected_count; }},
    {{"copy", Subject::zookeeper_client},
     "The last value that it has read, or -1.",
     [](Asked c) -> Answer { return session_of(c).copy; },
     {tr_later("%1 uses the value %2 instead of %3")}},
    {{"holds", Subject::zookeeper_client},
     "1 while it believes that it holds its lock or is the controller, and else 0.",
     [](Asked c) -> Answer { return session_of(c).role.empty() ? 0 : 1; }},
    {{"token", Subject::zookeeper_client},
     "Its last fencing token or controller epoch.",
     [](Asked c) -> Answer { return session_of(c).token; }},
    {{"turns", Subject::zookeeper_client},
     "How often it has won its lock or an election.",
     [](Asked c) -> Answer { return session_of(c).turn_count; }},
    {{"tokens-accepted", Subject::zookeeper_client},
     "The commands that this resource or broker has accepted.",
     [](Asked c) -> Answer { return session_of(c).accepted_count; }},
    {{"tokens-fenced", Subject::zookeeper_client},
     "The commands that it has rejected for their token.",
     [](Asked c) -> Answer { return session_of(c).fenced_count; }},
    {{"tokens-stale", Subject::zookeeper_client},
     "The commands that it has accepted although it had seen a higher token.",
     [](Asked c) -> Answer { return session_of(c).stale_count; },
     {tr_later("a broker has obeyed an old controller"), Relation::equal, 0}},

    {{"exists", Subject::znode},
     "1 if the newest tree of any server has the znode, and else 0.",
     [](Asked c) -> Answer { return c.run.ensemble_history().exists(c.argument) ? 1 : 0; }},
    {{"data", Subject::znode},
     "Its data, or -1 if it does not exist or its data is not a number.",
     [](Asked c) -> Answer { return znode_of(c).number; }},
    {{"version", Subject::znode},
     "The version of its data, or -1 if it does not exist.",
     [](Asked c) -> Answer { return znode_of(c).version; }},
    {{"children", Subject::znode},
     "The number of its children.",
     [](Asked c) -> Answer { return c.run.ensemble_history().child_count(c.argument); }},
    {{"owner", Subject::znode, Yields::node},
     "The client whose session owns this ephemeral znode, or -1.",
     [](Asked c) -> Answer {
         return c.run.ensemble_history().client_of(znode_of(c).owner).value();
     },
     {},
     "the znode has no owner at this time"},
    {{"holder", Subject::znode, Yields::node},
     "The running client with the highest token that believes to hold this lock, or -1.",
     [](Asked c) -> Answer { return c.run.ensemble_history().holder(c.argument).value(); },
     {},
     "the lock has no holder at this time"},
    {{"holders", Subject::znode},
     "The clients that believe to hold this lock.",
     [](Asked c) -> Answer { return c.run.ensemble_history().holder_count(c.argument); }},
    {{"wake-ups", Subject::znode},
     "The watch events that clients have received for this znode and those below it.",
     [](Asked c) -> Answer { return c.run.ensemble_history().wake_up_count(c.argument); },
     {tr_later("watch events for %1: %2 instead of %3")}},

    {{"logins", Subject::opener},
     "Its accepted logins, including renewals.",
     [](Asked c) -> Answer { return connections_of(c).logins; }},
    {{"rejected-logins", Subject::opener},
     "Its rejected logins.",
     [](Asked c) -> Answer { return connections_of(c).rejected_logins; }},
    {{"denied", Subject::opener},
     "How often the authorizer has denied it access.",
     [](Asked c) -> Answer { return connections_of(c).denials; }},
    {{"overheard-passwords", Subject::opener},
     "The passwords that an eavesdropper has read on its connections.",
     [](Asked c) -> Answer { return connections_of(c).overheard_passwords; },
     {tr_later("an eavesdropper has read the password of %1"), Relation::equal, 0}},
    {{"overheard-records", Subject::opener},
     "The records that an eavesdropper has read on its connections, in both directions.",
     [](Asked c) -> Answer { return connections_of(c).overheard_records; },
     {tr_later("an eavesdropper has read records of %1"), Relation::equal, 0}},
    {{"forged", Subject::opener},
     "The records that a meddler has changed on its connections, with a valid CRC.",
     [](Asked c) -> Answer { return connections_of(c).forged_records; }},
    {{"tls-failures", Subject::opener},
     "Its connections that either end has closed because of a certificate or a changed message.",
     [](Asked c) -> Answer { return connections_of(c).tls_failures; }},

    {{"running", Subject::node},
     "1 if its process is running or paused, and else 0.",
     [](Asked c) -> Answer { return is_running_now(c) ? 1 : 0; }},
};

}  // namespace
}  // namespace condition_table

std::span<const ConditionRow> condition_rows() {
    return condition_table::rows;
}

const ConditionRow* find_condition_row(std::string_view name) {
    for (const ConditionRow& row : condition_rows()) {
        if (row.function.name == name) return &row;
    }
    return nullptr;
}

}  // namespace glasslog::sim
