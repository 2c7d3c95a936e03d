#include "cli/node/doctor/settings_table.hpp"

#include "core/metadata/configs/configs.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace glasslog::cli {
namespace {

constexpr DescribedSetting node_setting_rows[] = {
    {"node.id", "The id of this node in its cluster.", "1"},
    {"broker.id", "The older name of node.id. ZooKeeper mode can generate it.", "none"},
    {"process.roles", "broker, controller, or both. Without it the node is a cluster by itself."},
    {"broker.rack", "The replicas of a partition are placed on different racks."},
    {"log.dirs", "The data directories, separated by commas; the first has the metadata log."},
    {"log.dir", "The data directory, if log.dirs is not set.", "none"},
    {"metadata.log.dir", "If set, it must be the first data directory."},
};

constexpr DescribedSetting zookeeper_setting_rows[] = {
    {"zookeeper.connect",
     "HOST:PORT,… of an ensemble, and optionally /CHROOT. Chooses [ZooKeeper "
     "mode](zookeeper-mode.md).",
     "none"},
    {"zookeeper.session.timeout.ms",
     "A broker that sends nothing to ZooKeeper for this long is taken for dead.",
     "18000"},
    {"zookeeper.connection.timeout.ms",
     "The start fails if no server responds within this time.",
     "the session timeout"},
    {"broker.id.generation.enable",
     "If broker.id is missing or -1, and the directory is new, the broker generates an id.",
     "true"},
    {"reserved.broker.max.id",
     "Generated ids are above it, and configured ones must not be.",
     "1000"},
    {"host.name",
     "The host of the listener, if listeners is not set. If another host is advertised, the "
     "default is all addresses.",
     "127.0.0.1"},
    {"port", "Its port.", "9092"},
    {"advertised.host.name", "The host that clients get, if listeners is not set.", "host.name"},
    {"advertised.port", "The port that clients get.", "port"},
};

constexpr DescribedSetting security_setting_rows[] = {
    {"ssl.keystore.location",
     "The key and certificate of this node; see [security.md](security.md)."},
    {"ssl.keystore.password", "Its password."},
    {"ssl.key.password",
     "The password of an encrypted PEM key. For other stores, it must be theirs."},
    {"ssl.keystore.type", "PEM, PKCS12 or JKS. The format is recognized by the content."},
    {"ssl.truststore.location",
     "The CAs of clients and other nodes. Without it, nodes must have a CA of the system."},
    {"ssl.truststore.password", "Its password."},
    {"ssl.truststore.type", "As ssl.keystore.type."},
    {"ssl.client.auth", "none, requested or required: whether a client needs a certificate."},
    {"ssl.enabled.protocols", "Older versions are never used."},
    {"ssl.cipher.suites", "With Java's names; by default those of OpenSSL."},
    {"ssl.keystore.key", "A PEM key, in place of ssl.keystore.location."},
    {"ssl.keystore.certificate.chain", "Its certificates."},
    {"ssl.truststore.certificates", "PEM certificates, in place of ssl.truststore.location."},
    {"ssl.principal.mapping.rules", "How the subject of a certificate becomes a user name."},
    {"ssl.allow.dn.changes", "Lets a renewed certificate have another subject."},
    {"ssl.allow.san.changes", "Lets a renewed certificate have fewer host names."},
    {"sasl.enabled.mechanisms",
     "Some of PLAIN, SCRAM-SHA-256, SCRAM-SHA-512 and OAUTHBEARER.",
     "none"},
    {"sasl.jaas.config",
     "The users of PLAIN, and the login of this node; with the prefix "
     "listener.name.NAME.MECHANISM."},
    {"sasl.mechanism.inter.broker.protocol", "With which this node logs in at brokers.", "none"},
    {"sasl.mechanism.controller.protocol", "The same at controllers; not SCRAM.", "none"},
    {"security.inter.broker.protocol",
     "The listener of this name, in place of inter.broker.listener.name."},
    {"sasl.server.max.receive.size", "The largest request before the login.", "16384"},
    {"sasl.server.callback.handler.class", "Only Kafka's two validators of OAUTHBEARER."},
    {"sasl.oauthbearer.jwks.endpoint.url",
     "The keys of signed tokens: a file:, http: or https: address."},
    {"sasl.oauthbearer.jwks.endpoint.refresh.ms", "How often they are read again."},
    {"sasl.oauthbearer.expected.audience", "A token must have one of these."},
    {"sasl.oauthbearer.expected.issuer", "A token must have it."},
    {"sasl.oauthbearer.allow.unverified.audience", "Without an expected audience, accept any."},
    {"sasl.oauthbearer.allow.unverified.issuer", "Without an expected issuer, accept any."},
    {"sasl.oauthbearer.sub.claim.name", "The claim with the user name."},
    {"sasl.oauthbearer.clock.skew.seconds", "The tolerance for the times in a token."},
    {"sasl.oauthbearer.token.endpoint.url", "A file: address with the token of this node."},
    {"connections.max.reauth.ms", "How soon a client must log in again; 0: never."},
    {"delegation.token.secret.key", "Enables delegation tokens; the same on all nodes."},
    {"delegation.token.expiry.time.ms", "How soon a token must be renewed."},
    {"delegation.token.max.lifetime.ms", "How long it can be renewed."},
    {"authorizer.class.name",
     "Kafka's StandardAuthorizer enables ACLs, with super.users and "
     "allow.everyone.if.no.acl.found."},
    {"connection.failed.authentication.delay.ms", "How long the response to a failed login waits."},
};

constexpr DescribedSetting network_setting_rows[] = {
    {"listeners",
     "Addresses to listen on, each NAME://HOST:PORT. Without HOST: all addresses, advertised by "
     "the name of the machine.",
     "PLAINTEXT://127.0.0.1:9092"},
    {"advertised.listeners",
     "The addresses that clients and other nodes get; by default those of listeners. Required for "
     "0.0.0.0 and [::]."},
    {"listener.security.protocol.map",
     "The protocol of each listener: PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL. If set, it must "
     "contain all listeners, except those that are named so.",
     "none"},
    {"max.connections",
     "Further connections are closed. A dynamic value can only lower it.",
     "10000"},
    {"max.connections.per.ip", "The same for each address."},
    {"max.connections.per.ip.overrides", "Other limits for some addresses: IP-ADDRESS:COUNT,…"},
    {"max.connection.creation.rate",
     "New connections per second; further ones wait. Like max.connections, also for one listener."},
    {"connections.max.idle.ms",
     "Closes a connection without traffic; -1: never. Also the longest wait of a Fetch."},
    {"socket.request.max.bytes", "A larger request closes its connection."},
    {"queued.max.request.bytes",
     "Memory for unanswered requests and unsent responses.",
     "268435456"},
    {"fetch.max.bytes", "The limit for the records in a response to Fetch."},
    {"max.incremental.fetch.session.cache.slots", "Fetch sessions of consumers; 0 disables them."},
    {"max.request.partition.size.limit", "Partitions in a response to DescribeTopicPartitions."},
    {"quota.window.num",
     "An idle client may use the quota of this many windows, less one, at once."},
    {"quota.window.size.seconds", "The length of such a window."},
};

constexpr DescribedSetting log_setting_rows[] = {
    {"auto.create.topics.enable", "Creates a topic when a client requests its metadata."},
    {"delete.topic.enable", "Allows clients to delete topics."},
    {"num.partitions", "Partitions of a new topic, unless the request has a number."},
    {"default.replication.factor", "Replicas of a new partition, unless the request has a number."},
    {"producer.id.expiration.ms",
     "How long a partition keeps the sequence numbers of an idle producer."},
    {"log.retention.check.interval.ms", "How often old segments are deleted."},
    {"log.cleaner.enable", "false: logs are not compacted."},
    {"log.cleaner.threads", "0: logs are not compacted. Otherwise each reactor compacts its logs."},
    {"log.cleaner.backoff.ms", "How often a reactor checks whether a log must be compacted."},
    {"log.cleaner.dedupe.buffer.size",
     "Memory for the keys of a compaction, 24 bytes each. Divided among the reactors."},
    {"log.cleaner.io.buffer.load.factor", "The share of this memory that keys fill; at most 0.95."},
    {"log.cleaner.io.buffer.size", "Bytes that a compaction processes between other tasks."},
    {"log.cleaner.io.max.bytes.per.second",
     "Limits the reads and writes of compactions. Divided among the reactors."},
    {"log.flush.offset.checkpoint.interval.ms", "How often recovery points are saved."},
    {"log.flush.start.offset.checkpoint.interval.ms", "How often log start offsets are saved."},
};

constexpr DescribedSetting replication_setting_rows[] = {
    {"inter.broker.listener.name", "The listener that followers use; by default the first one."},
    {"replica.lag.time.max.ms", "A follower that has not caught up for this time leaves the ISR."},
    {"replica.fetch.min.bytes", "The bytes for which the Fetch of a follower asks to wait."},
    {"replica.fetch.wait.max.ms", "The longest wait of such a Fetch."},
    {"replica.fetch.max.bytes", "Its limit for each partition."},
    {"replica.fetch.response.max.bytes", "Its limit for all partitions."},
    {"replica.fetch.backoff.ms", "The longest pause of a follower after an error."},
    {"replica.socket.timeout.ms",
     "How long a follower waits for a response, after the wait of its Fetch."},
    {"replica.high.watermark.checkpoint.interval.ms", "How often high watermarks are saved."},
    {"replica.selector.class",
     "With Kafka's RackAwareReplicaSelector, consumers read from their own rack."},
    {"auto.leader.rebalance.enable", "Moves leadership back to preferred replicas."},
    {"leader.imbalance.check.interval.seconds", "How often the controller does that."},
};

constexpr DescribedSetting group_setting_rows[] = {
    {"group.coordinator.rebalance.protocols",
     "Without consumer or streams in this list, such groups are not supported."},
    {"group.min.session.timeout.ms",
     "The shortest session timeout of a member of a classic group."},
    {"group.max.session.timeout.ms", "The longest one."},
    {"group.initial.rebalance.delay.ms",
     "How long an empty classic group waits for further members."},
    {"group.max.size", "Members of a classic group."},
    {"group.consumer.max.size", "Members of a group of the consumer protocol."},
    {"group.consumer.session.timeout.ms",
     "Removes such a member after this time without a heartbeat."},
    {"group.consumer.heartbeat.interval.ms", "How often it sends a heartbeat."},
    {"group.consumer.assignment.interval.ms",
     "The time between two target assignments of a large group."},
    {"group.consumer.min.session.timeout.ms",
     "The lowest consumer.session.timeout.ms that a group can set."},
    {"group.consumer.max.session.timeout.ms",
     "The highest consumer.session.timeout.ms that a group can set."},
    {"group.consumer.min.heartbeat.interval.ms",
     "The lowest consumer.heartbeat.interval.ms that a group can set."},
    {"group.consumer.max.heartbeat.interval.ms",
     "The highest consumer.heartbeat.interval.ms that a group can set."},
    {"group.consumer.min.assignment.interval.ms",
     "The lowest consumer.assignment.interval.ms that a group can set."},
    {"group.consumer.max.assignment.interval.ms",
     "The highest consumer.assignment.interval.ms that a group can set."},
    {"group.consumer.assignors", "uniform, range or both; the first is the default."},
    {"group.consumer.migration.policy",
     "In which directions a group with members can change its protocol."},
    {"group.share.max.size", "Members of a share group."},
    {"group.share.session.timeout.ms",
     "Removes such a member after this time without a heartbeat."},
    {"group.share.heartbeat.interval.ms", "How often it sends a heartbeat."},
    {"group.share.assignment.interval.ms",
     "The time between two target assignments of a large share group."},
    {"group.share.record.lock.duration.ms",
     "Releases a record that is not acknowledged within this time."},
    {"group.share.delivery.count.limit", "Archives a record after so many deliveries."},
    {"group.share.partition.max.record.locks",
     "How far a group can be ahead of its oldest unfinished record."},
    {"group.share.max.share.sessions", "Share sessions of this broker."},
    {"errors.deadletterqueue.topic.name.prefix",
     "The name of a dead-letter topic must start with it."},
    {"errors.deadletterqueue.auto.create.topics.enable", "Creates a missing dead-letter topic."},
    {"share.coordinator.state.topic.num.partitions",
     "Partitions of __share_group_state, when it is created."},
    {"share.coordinator.state.topic.replication.factor", "Its replicas.", "3; for a single node 1"},
    {"share.coordinator.state.topic.min.isr", "Its min.insync.replicas.", "2; for a single node 1"},
    {"share.coordinator.state.topic.segment.bytes", "Its segment.bytes."},
    {"share.coordinator.snapshot.update.records.per.snapshot",
     "Writes a snapshot to it after so many updates."},
    {"share.coordinator.write.timeout.ms", "How long a write to it may wait for the replicas."},
    {"group.streams.max.size", "Members of a streams group."},
    {"group.streams.session.timeout.ms",
     "Removes such a member after this time without a heartbeat."},
    {"group.streams.heartbeat.interval.ms", "How often it sends a heartbeat."},
    {"group.streams.assignment.interval.ms",
     "The time between two target assignments of a large streams group."},
    {"group.streams.initial.rebalance.delay.ms",
     "How long an empty streams group waits for further members."},
    {"group.streams.num.standby.replicas", "Standby tasks for each task with state."},
    {"group.streams.assignors", "Only sticky."},
    {"group.streams.rack.aware.assignment.tags",
     "Client tags that members are warned to set. The assignor does not use them."},
    {"group.streams.topology.description.plugin.class",
     "With InMemoryTopologyDescriptionPlugin, members send a description of their topology.",
     "none"},
    {"group.share.min.session.timeout.ms",
     "The lowest share.session.timeout.ms that a group can set."},
    {"group.share.max.session.timeout.ms",
     "The highest share.session.timeout.ms that a group can set."},
    {"group.share.min.heartbeat.interval.ms",
     "The lowest share.heartbeat.interval.ms that a group can set."},
    {"group.share.max.heartbeat.interval.ms",
     "The highest share.heartbeat.interval.ms that a group can set."},
    {"group.share.min.assignment.interval.ms",
     "The lowest share.assignment.interval.ms that a group can set."},
    {"group.share.max.assignment.interval.ms",
     "The highest share.assignment.interval.ms that a group can set."},
    {"group.share.min.record.lock.duration.ms",
     "The lowest share.record.lock.duration.ms that a group can set."},
    {"group.share.max.record.lock.duration.ms",
     "The highest share.record.lock.duration.ms that a group can set."},
    {"group.share.min.delivery.count.limit",
     "The lowest share.delivery.count.limit that a group can set."},
    {"group.share.max.delivery.count.limit",
     "The highest share.delivery.count.limit that a group can set."},
    {"group.share.min.partition.max.record.locks",
     "The lowest share.partition.max.record.locks that a group can set."},
    {"group.share.max.partition.max.record.locks",
     "The highest share.partition.max.record.locks that a group can set."},
    {"group.streams.min.session.timeout.ms",
     "The lowest streams.session.timeout.ms that a group can set."},
    {"group.streams.max.session.timeout.ms",
     "The highest streams.session.timeout.ms that a group can set."},
    {"group.streams.min.heartbeat.interval.ms",
     "The lowest streams.heartbeat.interval.ms that a group can set."},
    {"group.streams.max.heartbeat.interval.ms",
     "The highest streams.heartbeat.interval.ms that a group can set."},
    {"group.streams.min.assignment.interval.ms",
     "The lowest streams.assignment.interval.ms that a group can set."},
    {"group.streams.max.assignment.interval.ms",
     "The highest streams.assignment.interval.ms that a group can set."},
    {"group.streams.max.standby.replicas",
     "The highest streams.num.standby.replicas that a group can set."},
    {"offsets.topic.num.partitions", "Partitions of __consumer_offsets, when it is created."},
    {"offsets.topic.replication.factor",
     "Its replicas.",
     "3; for a single node 1; in ZooKeeper mode at most the live brokers"},
    {"offsets.topic.segment.bytes", "Its segment.bytes."},
    {"offsets.commit.timeout.ms", "How long a write to it may wait for the replicas."},
    {"offset.metadata.max.bytes", "Rejects a commit with longer metadata."},
    {"offsets.retention.minutes", "How long offsets that no member uses are kept."},
    {"offsets.retention.check.interval.ms", "How often they are deleted."},
};

constexpr DescribedSetting transaction_setting_rows[] = {
    {"transaction.max.timeout.ms", "The longest transaction.timeout.ms of a producer."},
    {"transactional.id.expiration.ms", "How long an unused transactional id is kept."},
    {"transaction.state.log.num.partitions",
     "Partitions of __transaction_state, when it is created."},
    {"transaction.state.log.replication.factor", "Its replicas.", "3; for a single node 1"},
    {"transaction.state.log.min.isr", "Its min.insync.replicas.", "2; for a single node 1"},
    {"transaction.state.log.segment.bytes", "Its segment.bytes."},
    {"transaction.partition.verification.enable",
     "A leader asks the coordinator whether a partition belongs to a transaction."},
    {"add.partitions.to.txn.retry.backoff.ms",
     "How often a leader asks again while the previous transaction ends."},
    {"add.partitions.to.txn.retry.backoff.max.ms", "For how long it does so."},
};

constexpr DescribedSetting quorum_setting_rows[] = {
    {"controller.listener.names", "The listeners of controllers."},
    {"controller.quorum.bootstrap.servers", "Controllers to find the quorum at, each HOST:PORT."},
    {"controller.quorum.voters", "All voters of a static quorum, each ID@HOST:PORT."},
    {"controller.quorum.auto.join.enable", "A new controller adds itself to the voters."},
    {"controller.quorum.fetch.timeout.ms",
     "A voter without a response from the leader starts an election after this time."},
    {"controller.quorum.election.timeout.ms",
     "An election without a winner ends after at least this time."},
    {"controller.quorum.election.backoff.max.ms", "The longest pause after a lost election."},
    {"controller.quorum.request.timeout.ms", "The time limit for requests within the quorum."},
    {"controller.quorum.retry.backoff.ms", "The pause after such a request has failed."},
    {"controller.quorum.fetch.max.bytes", "Bytes of the metadata log in one response.", "8388608"},
    {"controller.quorum.fetch.snapshot.max.bytes",
     "Bytes of a snapshot in one response.",
     "8388608"},
    {"metadata.log.max.record.bytes.between.snapshots",
     "Writes a snapshot after this many bytes of metadata."},
    {"metadata.log.max.snapshot.interval.ms",
     "Writes one after this time, if there are new records; 0: never."},
    {"metadata.max.idle.interval.ms",
     "How often an idle controller appends a NoOpRecord; 0: never."},
    {"broker.heartbeat.interval.ms", "How often a broker sends a heartbeat to the controller."},
    {"broker.session.timeout.ms", "The controller fences a broker after this time without one."},
    {"initial.broker.registration.timeout.ms",
     "A broker that cannot register within this time stops."},
};

constexpr DescribedSetting tiered_setting_rows[] = {
    {"remote.log.storage.system.enable",
     "Allows tiered topics; set it on all nodes. See [tiered-stores.md](tiered-stores.md)."},
    {"rsm.config.dir",
     "The directory of the store. It must exist, and all brokers must share it.",
     "for a single node, the data directory and -store"},
    {"rsm.config.s3.bucket", "Uses this bucket of S3 as the store."},
    {"rsm.config.s3.endpoint", "http://HOST:PORT or https://HOST:PORT of the server.", "AWS"},
    {"rsm.config.s3.region", "The region of the bucket.", "AWS_REGION, or us-east-1"},
    {"rsm.config.s3.prefix", "A folder in the bucket for all objects."},
    {"rsm.config.s3.addressing",
     "path or host: the part of a URL that names the bucket.",
     "path with an endpoint"},
    {"rsm.config.s3.access.key.id", "The id of the access key.", "AWS_ACCESS_KEY_ID"},
    {"rsm.config.s3.secret.access.key", "Its secret.", "AWS_SECRET_ACCESS_KEY"},
    {"rsm.config.s3.ca.file", "The CAs of the server, as PEM; by default those of the system."},
    {"rsm.config.timeout.ms",
     "A call of the store fails after this time without progress.",
     "30000"},
    {"remote.log.manager.task.interval.ms",
     "How often a leader looks for segments to copy to the store, or to delete there."},
    {"remote.log.manager.copier.thread.pool.size",
     "Partitions that copy or delete at a time. At most 64 threads write to the store."},
    {"remote.log.manager.copy.max.bytes.per.second", "Limits the copies of a broker to the store."},
    {"remote.log.manager.fetch.max.bytes.per.second", "Limits its reads from the store."},
    {"remote.log.reader.threads", "Threads that read from the store; at most 64 are used."},
    {"remote.log.reader.max.pending.tasks", "Reads from the store that can be in progress."},
    {"remote.fetch.max.wait.ms", "How long a Fetch waits for records from the store."},
    {"remote.list.offsets.request.timeout.ms", "The time limit of a search by time in the store."},
    {"remote.log.index.file.cache.total.size.bytes",
     "Memory for what was read from the store; at most 128 MiB are used."},
    {"follower.fetch.last.tiered.offset.enable",
     "An empty follower begins behind the last record in the store, not at the leader's first "
     "local record."},
    {"rlmm.config.remote.log.metadata.topic.num.partitions",
     "Partitions of __remote_log_metadata, when it is created.",
     "50"},
    {"rlmm.config.remote.log.metadata.topic.replication.factor",
     "Its replicas; 1 for a single node.",
     "3"},
    {"rlmm.config.remote.log.metadata.topic.min.isr",
     "Its min.insync.replicas; 1 for a single node.",
     "2"},
};

constexpr DescribedSetting glasslog_setting_rows[] = {
    {"glasslog.reactors", "Threads that serve requests, from 1 to 64.", "1"},
    {"glasslog.metrics.listener", "HOST:PORT for /metrics and /health over HTTP.", "none"},
    {"glasslog.anonymous.listeners",
     "Listeners that need no login in spite of --require-logins.",
     "none"},
    {"glasslog.log.json", "Prints each log line as a JSON object.", "false"},
    {"glasslog.groups.memory.bytes",
     "Memory for the groups of one partition of __consumer_offsets.",
     "134217728"},
    {"glasslog.transactions.memory.bytes",
     "Memory for the transactional ids of one partition of __transaction_state.",
     "16777216"},
    {"glasslog.fast.fence",
     "Fences a broker whose process has ended before its session times out.",
     "true"},
    {"glasslog.quorum.fast.election.ms",
     "The longest delay of an election when the leader refuses connections; 0: waits for the fetch "
     "timeout.",
     "50"},
};

constexpr DescribedSetting topic_setting_rows[] = {
    {"cleanup.policy",
     "delete: retention applies. compact: keeps the last record of each key; records need keys."},
    {"min.cleanable.dirty.ratio", "Compacts a log when a larger share of it is not compacted yet."},
    {"min.compaction.lag.ms", "Segments with a younger record are not compacted."},
    {"max.compaction.lag.ms", "Compacts a log with an older record, whatever that share is."},
    {"delete.retention.ms", "How long a tombstone or a marker stays after its first compaction."},
    {"retention.ms", "Deletes segments whose records are older; -1: never."},
    {"retention.bytes", "Deletes the oldest segments of a larger partition; -1: never."},
    {"errors.deadletterqueue.group.enable", "Share groups may write their dead letters to it."},
    {"remote.storage.enable", "Copies closed segments to the store of tiered storage."},
    {"local.retention.ms",
     "Deletes older segments from the local disk once they are in the store; -2: retention.ms."},
    {"local.retention.bytes", "The same for a larger local log; -2: retention.bytes."},
    {"remote.copy.lag.ms",
     "Delays the copy of a segment until it is this old; -1: local.retention.ms."},
    {"remote.copy.lag.bytes",
     "Ends that delay when so many bytes follow it; -1: local.retention.bytes."},
    {"remote.log.copy.disable", "Copies no further segments; those in the store stay readable."},
    {"remote.log.delete.on.disable",
     "Allows remote.storage.enable=false, which deletes the segments in the store."},
    {"segment.bytes", "Begins a new segment at this size."},
    {"segment.ms", "Begins a new segment after this time."},
    {"segment.jitter.ms", "Shortens that time by a random part of this one."},
    {"segment.index.bytes", "Begins a new segment when an index has this size."},
    {"index.interval.bytes", "Bytes of the log between two entries of its index."},
    {"file.delete.delay.ms",
     "How long the files of a deleted segment stay on the disk. The default of brokers also "
     "applies to deleted partitions."},
    {"flush.messages", "Syncs the log after this many records."},
    {"flush.ms", "Syncs the log when a record is unsynced for this time."},
    {"max.message.bytes", "Rejects a larger batch."},
    {"max.decompressed.message.bytes", "Rejects a compressed batch with a larger record."},
    {"compression.type", "The codec of stored batches; producer: as they arrive."},
    {"message.timestamp.type", "Whether the producer or the broker sets timestamps."},
    {"message.timestamp.before.max.ms", "Rejects a timestamp that is further in the past."},
    {"message.timestamp.after.max.ms", "Rejects a timestamp that is further in the future."},
    {"min.insync.replicas", "With a smaller ISR, a Produce with acks=all fails."},
    {"unclean.leader.election.enable",
     "Lets a replica outside the ISR lead, which can lose records."},
    {"leader.replication.throttled.replicas",
     "Replicas to which leader.replication.throttled.rate applies."},
    {"follower.replication.throttled.replicas",
     "Replicas to which follower.replication.throttled.rate applies."},
};

constexpr SettingSection setting_sections[] = {
    {"Node", node_setting_rows},
    {"Connections and requests", network_setting_rows},
    {"TLS and SASL", security_setting_rows},
    {"ZooKeeper mode", zookeeper_setting_rows},
    {"Topics and logs", log_setting_rows},
    {"Replication", replication_setting_rows},
    {"Tiered storage", tiered_setting_rows},
    {"Groups and their offsets", group_setting_rows},
    {"Transactions", transaction_setting_rows},
    {"Controllers", quorum_setting_rows},
    {"Settings that Kafka does not have", glasslog_setting_rows},
};

// Besides the defaults of topics.
constexpr std::string_view dynamic_broker_keys[] = {
    "max.connections",
    "max.connections.per.ip",
    "max.connections.per.ip.overrides",
    "max.connection.creation.rate",
    "errors.deadletterqueue.auto.create.topics.enable",
    "errors.deadletterqueue.topic.name.prefix",
    "log.cleaner.threads",
    "log.cleaner.backoff.ms",
    "log.cleaner.dedupe.buffer.size",
    "log.cleaner.io.buffer.load.factor",
    "log.cleaner.io.buffer.size",
    "log.cleaner.io.max.bytes.per.second",
    "remote.fetch.max.wait.ms",
    "remote.list.offsets.request.timeout.ms",
    "remote.log.index.file.cache.total.size.bytes",
    "remote.log.manager.copy.max.bytes.per.second",
    "remote.log.manager.fetch.max.bytes.per.second",
    "follower.fetch.last.tiered.offset.enable",
    "leader.replication.throttled.rate",
    "follower.replication.throttled.rate"};

bool is_default_of_topics(std::string_view key) {
    return std::ranges::any_of(topic_setting_rows, [key](const DescribedSetting& setting) {
        return std::ranges::count(metadata::find_topic_config(setting.key)->synonyms, key) > 0;
    });
}

bool applies_at_once(protocol::ConfigResourceType type, std::string_view key) {
    if (type == protocol::ConfigResourceType::topic)
        return std::ranges::count(topic_setting_rows, key, &DescribedSetting::key) > 0;
    if (type == protocol::ConfigResourceType::broker && key.starts_with("listener.name."))
        return has_effect(key) &&
               (key.find(".ssl.") != key.npos || key.find(".max.connection") != key.npos) &&
               !key.ends_with(".rules");
    if (type == protocol::ConfigResourceType::broker)
        return is_default_of_topics(key) || std::ranges::count(dynamic_broker_keys, key) > 0;
    return type == protocol::ConfigResourceType::group;
}

}  // namespace

std::span<const SettingSection> broker_setting_sections() {
    return setting_sections;
}

SettingSection own_settings() {
    return broker_setting_sections().back();
}

std::span<const DescribedSetting> tiered_settings() {
    return tiered_setting_rows;
}

std::span<const DescribedSetting> described_topic_settings() {
    return topic_setting_rows;
}

bool has_effect(std::string_view key) {
    for (const std::string_view family :
         {".ssl.", ".sasl.", ".connection.failed.", ".connections.max.reauth", ".max.connection"}) {
        const std::size_t own = key.rfind(family);
        if (key.starts_with("listener.name.") && own != key.npos) key.remove_prefix(own + 1);
    }
    for (const SettingSection& section : setting_sections) {
        if (std::ranges::count(section.settings, key, &DescribedSetting::key) > 0) return true;
    }
    return is_default_of_topics(key);
}

std::optional<std::string> topic_setting_warning(const std::string& key) {
    const metadata::ConfigDefinition* const definition = metadata::find_topic_config(key);
    if (definition == nullptr || metadata::find_broker_config(key) != nullptr) return std::nullopt;
    for (const std::string_view synonym : definition->synonyms) {
        if (!synonym.empty())
            return fmt::format("{} is a topic setting; for brokers use {}", key, synonym);
    }
    return fmt::format("{} is a topic setting; set it for each topic", key);
}

std::optional<std::string> dynamic_setting_warning(protocol::ConfigResourceType type,
                                                   const std::string& key) {
    if (type == protocol::ConfigResourceType::broker) {
        if (auto warning = topic_setting_warning(key)) return warning;
    }
    if (applies_at_once(type, key)) return std::nullopt;
    const bool is_static = type == protocol::ConfigResourceType::broker && has_effect(key);
    return fmt::format("{:.200} is stored, but has no effect in Glasslog; {}",
                       key,
                       is_static ? "set it in server.properties, and restart the node"
                                 : "see docs/reference/settings.md");
}

}  // namespace glasslog::cli
