"""Reports about Apache Kafka, Redpanda and WarpStream: records, replicas and coordinators."""
import random

from harness.outcome import check
from harness.reports.clusters import restart
from harness.reports.probe import report
from harness.reports.requests import GZIP, TOPIC, Peer, batch, records_in, until
from harness.session import now_ms

KAFKA = "https://github.com/apache/kafka/pull/"
REDPANDA = "https://github.com/redpanda-data/redpanda/issues/"
MIB = 1 << 20
HOUR_MS = 3_600_000


def noise(size):
    """Bytes that cannot be compressed."""
    return random.Random(size).randbytes(size)


def move_to_second_broker(cluster, topic):
    """Returns the Peer of that broker, once it leads partition 0 alone."""
    Peer(cluster.node(1)).reassign(topic, [2])
    until(lambda: cluster.topic(topic)[0][3] == (2,), "the new replica never joins the ISR", 20)
    return Peer(cluster.node(2))


@report("KAFKA-17375", KAFKA + "23162",
        "a batch of 3 MiB; `segment.bytes` and `max.message.bytes` are lowered to 1 MiB; the "
        "partition moves")
def follower_above_limits(site):
    with site.cluster(brokers=2) as cluster:
        first = Peer(cluster.node(1))
        topic = first.create("large", {"max.message.bytes": 4 * MIB})
        values = [b"before", noise(3 * MIB), b"after"]
        for value in values:
            first.produce(topic, batch([(None, value)]))
        for key in ("segment.bytes", "max.message.bytes"):
            first.alter((TOPIC, topic), key, str(MIB))
        second = move_to_second_broker(cluster, topic)
        restart(cluster.node(2))
        check([record.value for record in second.read(topic)] == values, "the copy differs")
    return "copied, and read after a restart"


@report("KAFKA-6975", KAFKA + "5133",
        "DeleteRecords into the middle of a batch; the partition moves; its new leader restarts")
def start_inside_batch(site):
    with site.cluster(brokers=2) as cluster:
        first = Peer(cluster.node(1))
        topic, stamp = first.create("cut"), now_ms()
        for _ in range(2):
            first.produce(topic, batch([(None, b"v")] * 10, stamp))
        first.ask("DeleteRecords", 1, timeout_ms=20_000,
                  topics=[{"name": topic, "partitions": [{"partition_index": 0, "offset": 15}]}])
        second = move_to_second_broker(cluster, topic)
        for when in ("move", "restart"):
            seen = [second.offset(topic, timestamp) for timestamp in (-2, stamp, -1)]
            check(seen == [15, 15, 20], f"after the {when}, the first offset, that by time and the "
                                        f"end are {seen}, not [15, 15, 20]")
            if when == "move":
                restart(cluster.node(2))
    return "starts at the same offset"


@report("KAFKA-19274", KAFKA + "19713",
        "`__consumer_offsets` and `__transaction_state` are deleted under a member and a producer")
def internal_topics_deleted(site):
    with site.cluster() as cluster:
        peer = Peer(cluster.node(1))
        topic = peer.create("work")
        member = peer.join("group")
        check(peer.commit("group", topic, 7, member) == 0, "the first commit fails")
        peer.transact("id", topic)
        for internal in ("__consumer_offsets", "__transaction_state"):
            check(peer.delete(internal) == 0, f"{internal} cannot be deleted")
        until(lambda: not peer.committed("group"), "the old offsets stay in memory")
        check(peer.commit("group", topic, 9, peer.join("group")) == 0, "commits fail afterwards")
        peer.transact("id", topic)
        restart(cluster.node(1))
        check(peer.committed("group") == [9], "the new offset is lost in a restart")
    return "both are created again, and work"


@report("KAFKA-7286", KAFKA + "5500",
        "a group whose record is larger than `offsets.load.buffer.size`; `message.max.bytes` is "
        "lowered below it; a restart")
def large_group_record(site):
    with site.cluster({"offsets.load.buffer.size": 1024, "message.max.bytes": 4 * MIB}) as cluster:
        peer = Peer(cluster.node(1))
        topic = peer.create("work")
        member = peer.join("group", noise(3 * MIB // 2))
        check(peer.commit("group", topic, 7, member) == 0, "the commit fails")
        restart(cluster.node(1), {"message.max.bytes": MIB})
        check(peer.heartbeat("group", member) == 0, "the member is lost")
        check(peer.committed("group") == [7], "the offset is lost")
    return "loaded"


@report("KAFKA-13099", KAFKA + "11098",
        "60 transactional ids expire at once; their tombstones exceed `max.message.bytes`")
def many_ids_expire(site):
    settings = {"message.max.bytes": 2000, "transactional.id.expiration.ms": 2000,
                "transaction.remove.expired.transaction.cleanup.interval.ms": 2000}
    with site.cluster(settings) as cluster:
        peer = Peer(cluster.node(1))
        for number in range(60):
            peer.init_producer(f"{number:0300}")
        until(lambda: not peer.ask("ListTransactions", 0).transaction_states, "ids never expire")
    return "all expire"


@report("faust#411", "https://github.com/robinhood/faust/issues/411",
        "Kafka: a topic with a name of 249 characters is deleted, and created again; a restart")
def longest_name(site):
    with site.cluster() as cluster:
        peer = Peer(cluster.node(1))
        topic = peer.create("n" * 249, partitions=11)
        peer.produce(topic, batch([(None, b"old")]))
        check(peer.delete(topic) == 0, "it cannot be deleted")
        peer.create(topic, partitions=11)
        until(lambda: peer.offset(topic, -1) == 0, "the old records stay")
        peer.produce(topic, batch([(None, b"new")]))
        restart(cluster.node(1))
        check([record.value for record in peer.read(topic)] == [b"new"], "wrong records")
    return "works"


@report("redpanda#11922", REDPANDA + "11922",
        "`LogAppendTime`, and records dated a year ahead: does retention delete them?")
def append_time_retention(site):
    peer = Peer(site.node)
    topic = site.topic(configs={"message.timestamp.type": "LogAppendTime"})
    for codec in (0, GZIP):
        peer.produce(topic, batch([(None, b"v" * 200)], now_ms() + 8760 * HOUR_MS, codec))
    check(peer.offset(topic, now_ms() + HOUR_MS) == -1, "ListOffsets uses the producer's time")
    peer.alter((TOPIC, topic), "retention.ms", "1")
    until(lambda: peer.offset(topic, -2) == 2, "they are never deleted")
    return "deleted"


@report("redpanda#2214", REDPANDA + "2214",
        "a compacted topic becomes `cleanup.policy=delete`; it moves; its new leader restarts")
def compact_then_delete(site):
    with site.cluster(brokers=2) as cluster:
        first = Peer(cluster.node(1))
        topic = first.create("table", {"cleanup.policy": "compact", "segment.bytes": MIB,
                                       "min.cleanable.dirty.ratio": 0})
        for key in (b"a", b"b", b"a", b"c", b"b", b"a", b"end"):
            first.produce(topic, batch([(key, noise(600_000)), (b"count", key)]))
        kept = [6, 8, 10, 11, 12, 13]
        until(lambda: [record.offset for record in first.read(topic)] == kept, "no compaction")
        first.alter((TOPIC, topic), "cleanup.policy", "delete")
        second = move_to_second_broker(cluster, topic)
        restart(cluster.node(2))
        second.produce(topic, batch([(None, b"no key")]))
        seen = [record.offset for record in second.read(topic)]
        check(seen == [*kept, 14], f"the offsets are {seen}")
    return "the same records"


@report("redpanda#22670", REDPANDA + "22670",
        "an idempotent producer is idle for longer than its id is kept, and continues")
def idle_idempotent_producer(site):
    settings = {"producer.id.expiration.ms": 500, "transactional.id.expiration.ms": 500,
                "producer.id.expiration.check.interval.ms": 200}
    with site.cluster(settings) as cluster:
        peer = Peer(cluster.node(1))
        topic, sender = peer.create("idle"), peer.init_producer()
        peer.produce(topic, batch([(None, b"v")] * 2, sender=(*sender, 0)))
        until(lambda: not peer.ask("DescribeProducers", 0, topics=[
            {"name": topic, "partition_indexes": [0]}]).topics[0].partitions[0].active_producers,
            "the producer never expires")
        check(peer.produce(topic, batch([(None, b"v")], sender=(*sender, 2))) == 2, "wrong offset")
    return "accepted"


@report("franz-go#1154", "https://github.com/twmb/franz-go/issues/1154",
        "WarpStream: a Fetch of 64 full partitions, with 256 KiB as the limit of each and of all")
def fetch_limit_of_all(site):
    peer, topic, limit = Peer(site.node), site.topic(partitions=64), 256 << 10
    for partition in [*range(64)] * 2:
        peer.produce(topic, batch([(None, noise(50_000))]), partition)
    size = sum(len(row.records or b"") for row in peer.fetch(topic, [0] * 64, limit))
    check(limit // 2 < size <= limit, f"{size} bytes are returned")
    return f"{size >> 10} KiB"


@report("mimir#9204", "https://github.com/grafana/mimir/pull/9204",
        "WarpStream: does the limit of a Fetch count compressed bytes, with any codec of a topic?")
def fetch_limit_compressed(site):
    peer = Peer(site.node)
    for stored, codec in (("producer", GZIP), ("zstd", 0)):
        topic = site.topic(stored, configs={"compression.type": stored})
        for _ in range(10):
            peer.produce(topic, batch([(None, bytes(100_000))], codec=codec))
        count = len(records_in(peer.fetch(topic, [0], 20_000)[0].records))
        check(count == 10, f"compression.type={stored}: {count} of 10 batches")
    return "compressed bytes"
