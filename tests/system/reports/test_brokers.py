"""Reports about Apache Kafka, Redpanda and WarpStream: records, replicas and coordinators."""
import random

import pytest
from reports.clusters import restart

from harness.protocol.requests import GZIP, TOPIC, Peer, batch, records_in, until
from harness.waiting import now_ms

pytestmark = pytest.mark.manual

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


def test_a_follower_copies_a_batch_above_its_limits(start):
    """KAFKA-17375: a batch of 3 MiB; `segment.bytes` and `max.message.bytes` are lowered to 1 MiB;
    the partition moves.

    https://github.com/apache/kafka/pull/23162
    """
    nodes = start(brokers=2)
    first = Peer(nodes.node(1))
    topic = first.create("large", {"max.message.bytes": 4 * MIB})
    values = [b"before", noise(3 * MIB), b"after"]
    for value in values:
        first.produce(topic, batch([(None, value)]))
    for key in ("segment.bytes", "max.message.bytes"):
        first.alter((TOPIC, topic), key, str(MIB))
    second = move_to_second_broker(nodes, topic)
    restart(nodes.node(2))
    assert [record.value for record in second.read(topic)] == values, "the copy differs"


def test_a_log_start_inside_a_batch_survives_a_move(start):
    """KAFKA-6975: DeleteRecords into the middle of a batch; the partition moves; its new leader
    restarts.

    https://github.com/apache/kafka/pull/5133
    """
    nodes = start(brokers=2)
    first = Peer(nodes.node(1))
    topic, stamp = first.create("cut"), now_ms()
    for _ in range(2):
        first.produce(topic, batch([(None, b"v")] * 10, stamp))
    first.ask("DeleteRecords", 1, timeout_ms=20_000,
              topics=[{"name": topic, "partitions": [{"partition_index": 0, "offset": 15}]}])
    second = move_to_second_broker(nodes, topic)
    for when in ("move", "restart"):
        seen = [second.offset(topic, timestamp) for timestamp in (-2, stamp, -1)]
        assert seen == [15, 15, 20], (
            f"after the {when}, the first offset, that by time and the "
            f"end are {seen}, not [15, 15, 20]")
        if when == "move":
            restart(nodes.node(2))


def test_deleted_internal_topics_are_created_again(start):
    """KAFKA-19274: `__consumer_offsets` and `__transaction_state` are deleted under a member and a
    producer.

    https://github.com/apache/kafka/pull/19713
    """
    nodes = start()
    peer = Peer(nodes.node(1))
    topic = peer.create("work")
    member = peer.join("group")
    assert peer.commit("group", topic, 7, member) == 0, "the first commit fails"
    peer.transact("id", topic)
    for internal in ("__consumer_offsets", "__transaction_state"):
        assert peer.delete(internal) == 0, f"{internal} cannot be deleted"
    until(lambda: not peer.committed("group"), "the old offsets stay in memory")
    assert peer.commit("group", topic, 9, peer.join("group")) == 0, "commits fail afterwards"
    peer.transact("id", topic)
    restart(nodes.node(1))
    assert peer.committed("group") == [9], "the new offset is lost in a restart"


def test_a_large_group_record_is_loaded(start):
    """KAFKA-7286: a group whose record is larger than `offsets.load.buffer.size`;
    `message.max.bytes` is lowered below it; a restart.

    https://github.com/apache/kafka/pull/5500
    """
    nodes = start({"offsets.load.buffer.size": 1024, "message.max.bytes": 4 * MIB})
    peer = Peer(nodes.node(1))
    topic = peer.create("work")
    member = peer.join("group", noise(3 * MIB // 2))
    assert peer.commit("group", topic, 7, member) == 0, "the commit fails"
    restart(nodes.node(1), {"message.max.bytes": MIB})
    assert peer.heartbeat("group", member) == 0, "the member is lost"
    assert peer.committed("group") == [7], "the offset is lost"


def test_many_transactional_ids_expire_at_once(start):
    """KAFKA-13099: 60 transactional ids expire at once; their tombstones exceed
    `max.message.bytes`.

    https://github.com/apache/kafka/pull/11098
    """
    settings = {"message.max.bytes": 2000, "transactional.id.expiration.ms": 2000,
                "transaction.remove.expired.transaction.cleanup.interval.ms": 2000}
    nodes = start(settings)
    peer = Peer(nodes.node(1))
    for number in range(60):
        peer.init_producer(f"{number:0300}")
    until(lambda: not peer.ask("ListTransactions", 0).transaction_states, "ids never expire")


def test_a_topic_with_the_longest_name_is_created_again(start):
    """faust#411: Kafka: a topic with a name of 249 characters is deleted, and created again; a
    restart.

    https://github.com/robinhood/faust/issues/411
    """
    nodes = start()
    peer = Peer(nodes.node(1))
    topic = peer.create("n" * 249, partitions=11)
    peer.produce(topic, batch([(None, b"old")]))
    assert peer.delete(topic) == 0, "it cannot be deleted"
    peer.create(topic, partitions=11)
    until(lambda: peer.offset(topic, -1) == 0, "the old records stay")
    peer.produce(topic, batch([(None, b"new")]))
    restart(nodes.node(1))
    assert [record.value for record in peer.read(topic)] == [b"new"], "wrong records"


def test_retention_uses_the_append_time(site):
    """redpanda#11922: `LogAppendTime`, and records dated a year ahead: does retention delete them?

    https://github.com/redpanda-data/redpanda/issues/11922
    """
    peer = Peer(site.node)
    topic = site.topic(configs={"message.timestamp.type": "LogAppendTime"})
    for codec in (0, GZIP):
        peer.produce(topic, batch([(None, b"v" * 200)], now_ms() + 8760 * HOUR_MS, codec))
    assert peer.offset(topic, now_ms() + HOUR_MS) == -1, "ListOffsets uses the producer's time"
    peer.alter((TOPIC, topic), "retention.ms", "1")
    until(lambda: peer.offset(topic, -2) == 2, "they are never deleted")


def test_a_formerly_compacted_topic_moves(start):
    """redpanda#2214: a compacted topic becomes `cleanup.policy=delete`; it moves; its new leader
    restarts.

    https://github.com/redpanda-data/redpanda/issues/2214
    """
    nodes = start(brokers=2)
    first = Peer(nodes.node(1))
    topic = first.create("table", {"cleanup.policy": "compact", "segment.bytes": MIB,
                                   "min.cleanable.dirty.ratio": 0})
    for key in (b"a", b"b", b"a", b"c", b"b", b"a", b"end"):
        first.produce(topic, batch([(key, noise(600_000)), (b"count", key)]))
    kept = [6, 8, 10, 11, 12, 13]
    until(lambda: [record.offset for record in first.read(topic)] == kept, "no compaction")
    first.alter((TOPIC, topic), "cleanup.policy", "delete")
    second = move_to_second_broker(nodes, topic)
    restart(nodes.node(2))
    second.produce(topic, batch([(None, b"no key")]))
    seen = [record.offset for record in second.read(topic)]
    assert seen == [*kept, 14], f"the offsets are {seen}"


def test_an_idle_idempotent_producer_continues(start):
    """redpanda#22670: an idempotent producer is idle for longer than its id is kept, and continues.

    https://github.com/redpanda-data/redpanda/issues/22670
    """
    settings = {"producer.id.expiration.ms": 500, "transactional.id.expiration.ms": 500,
                "producer.id.expiration.check.interval.ms": 200}
    nodes = start(settings)
    peer = Peer(nodes.node(1))
    topic, sender = peer.create("idle"), peer.init_producer()
    peer.produce(topic, batch([(None, b"v")] * 2, sender=(*sender, 0)))
    until(lambda: not peer.ask("DescribeProducers", 0, topics=[
        {"name": topic, "partition_indexes": [0]}]).topics[0].partitions[0].active_producers,
        "the producer never expires")
    assert peer.produce(topic, batch([(None, b"v")], sender=(*sender, 2))) == 2, "wrong offset"


def test_a_fetch_keeps_its_total_limit(site):
    """franz-go#1154: WarpStream: a Fetch of 64 full partitions, with 256 KiB as the limit of each
    and of all.

    https://github.com/twmb/franz-go/issues/1154
    """
    peer, topic, limit = Peer(site.node), site.topic(partitions=64), 256 << 10
    for partition in [*range(64)] * 2:
        peer.produce(topic, batch([(None, noise(50_000))]), partition)
    size = sum(len(row.records or b"") for row in peer.fetch(topic, [0] * 64, limit))
    assert limit // 2 < size <= limit, f"{size} bytes are returned"
    print(f"{size >> 10} KiB")


def test_the_fetch_limit_counts_compressed_bytes(site):
    """mimir#9204: WarpStream: does the limit of a Fetch count compressed bytes, with any codec of a
    topic?

    https://github.com/grafana/mimir/pull/9204
    """
    peer = Peer(site.node)
    for stored, codec in (("producer", GZIP), ("zstd", 0)):
        topic = site.topic(stored, configs={"compression.type": stored})
        for _ in range(10):
            peer.produce(topic, batch([(None, bytes(100_000))], codec=codec))
        count = len(records_in(peer.fetch(topic, [0], 20_000)[0].records))
        assert count == 10, f"compression.type={stored}: {count} of 10 batches"
