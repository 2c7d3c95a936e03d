"""Reports about faults of other clients that our client and our command line could have too."""
import contextlib
import os
import struct

import pytest
from confluent_kafka.admin import NewTopic
from reports import console

from harness.protocol.questions import compact_text, varint
from harness.protocol.requests import WAIT_SECONDS, Peer, holds_within, plain, until

pytestmark = pytest.mark.manual

BROKER_REGISTRATION, BROKER_HEARTBEAT, UNREGISTER_BROKER = 62, 63, 64
FEATURES = ("metadata.version", "kraft.version", "transaction.version", "group.version",
            "eligible.leader.replicas.version", "share.version", "streams.version")
LOST_BROKER = 77


def test_only_the_line_that_is_too_large_fails(site):
    """librdkafka#488: max.message.bytes=2000; the command line writes 200 short lines, and one of
    3,000 bytes between them.

    https://github.com/confluentinc/librdkafka/issues/488
    """
    topic = site.topic(configs={"max.message.bytes": "2000"})
    lines = [b"%050d" % number for number in range(200)]
    with console.producer(site, topic, delivery_ms=20_000) as producer:
        producer.write([*lines[:100], b"x" * 3000, *lines[100:]])
        producer.finish()
    count = Peer(site.node).offset(topic, -1)
    assert count == len(lines), f"{count} of the 200 short lines are stored"
    assert console.read(site, topic, count) == lines, "the order has changed"


def test_fetches_reach_all_partitions(site):
    """librdkafka#1854: 100 partitions of 3 MB, more than fits into a Fetch: what has the command
    line read after 200 MB?

    https://github.com/confluentinc/librdkafka/issues/1854
    """
    topic = site.topic(partitions=100)
    for partition in range(100):
        records = plain(b"%03d" % partition + b"x" * 10**6)
        for _ in range(3):
            Peer(site.node).produce(topic, records, partition)
    count = len({line[:3] for line in console.read(site, topic, 200)})
    site.admin.delete(topic)
    assert count == 100, f"records of only {count} partitions"


def test_a_member_with_a_short_subscription_gets_a_partition(site):
    """franz-go#493: the command line leads a group; a member sends version 1 of the subscription
    with the fields of version 0, as kafka-go did.

    https://github.com/twmb/franz-go/issues/493
    """
    topic = site.topic(partitions=2)
    Peer(site.node).produce(topic, plain(b"x"))
    subscription = struct.pack(f">hih{len(topic)}si", 1, 1, len(topic), topic.encode(), -1)
    with console.consumer(site, topic, "--group", topic, "--from-beginning") as leader:
        until(leader.lines, "the leader does not read")
        peer = Peer(site.node)
        joined = peer.ask("JoinGroup", 2, group_id=topic, session_timeout_ms=10_000,
                          rebalance_timeout_ms=10_000, protocol_type="consumer",
                          protocols=[{"name": "range", "metadata": subscription}])
        assert joined.error_code == 0, f"JoinGroup returned error {joined.error_code}"
        synced = peer.ask("SyncGroup", 1, group_id=topic, generation_id=joined.generation_id,
                          member_id=joined.member_id, assignments=[])
        assert synced.error_code == 0, f"the leader fails: {first_exception(leader)}"
    assert topic.encode() in bytes(synced.assignment), "the member gets no partition"


def first_exception(command):
    return next((line for line in command.errors().splitlines() if "Exception" in line), "")[:200]


def test_a_deleted_offset_is_skipped_and_reported(site):
    """sarama#2855: the committed offset of a group is deleted from the log; the command line
    continues.

    https://github.com/IBM/sarama/issues/2855
    """
    topic = site.topic()
    Peer(site.node).produce(topic, plain(*[b"old"] * 10))
    assert Peer(site.node).commit(topic, topic, 2) == 0, "the commit is rejected"
    site.admin.delete_records(topic, {0: 5})
    with console.consumer(site, topic, "--group", topic) as consumer:
        def has_read():
            Peer(site.node).produce(topic, plain(b"new"))
            return consumer.lines()

        until(has_read, "it does not continue")
        assert b"old" not in consumer.lines(), "it does not continue at the end"
        assert "not in the log" in consumer.errors(), "it skips to the end without a message"


def test_added_partitions_are_used(site):
    """kafka-python#265: partitions are added while the command line writes keys, and reads without
    a group.

    https://github.com/dpkp/kafka-python/issues/265
    """
    topic = site.topic()
    lines = [b"%d:x" % key for key in range(20)]
    with console.producer(site, topic, is_keyed=True) as producer, \
            console.consumer(site, topic, "--from-beginning") as consumer:
        producer.write(lines)
        until(consumer.lines, "nothing is read")
        site.admin.create_partitions(topic, 2)
        Peer(site.node).produce(topic, plain(b"added"), partition=1)

        def is_used():
            producer.write(lines)
            return Peer(site.node).fetch(topic, [0, 0])[1].high_watermark > 1

        has_written = holds_within(25, is_used)
        has_read = holds_within(15, lambda: b"added" in consumer.lines())
    ignoring = [name for name, is_done in (("producer", has_written), ("consumer", has_read))
                if not is_done]
    assert not ignoring, f"the new partition is ignored by the {' and the '.join(ignoring)}"


@contextlib.contextmanager
def lost_partition(site, topic):
    """Creates a topic whose partition 1 has no leader. Its broker only registers, and is fenced."""
    features = [compact_text(name) + struct.pack(">hhx", 0, 100) for name in FEATURES]
    registration = (
        struct.pack(">i", LOST_BROKER) + compact_text(site.node.cluster.id) + os.urandom(16)
        + varint(2) + compact_text("PLAINTEXT") + compact_text("127.0.0.1")
        + struct.pack(">Hhx", 1, 0) + varint(len(features) + 1) + b"".join(features)
        + b"\0\0" + varint(2) + os.urandom(16) + b"\0")
    with site.node.ask(site.node.controller) as controller:
        _, error, epoch = controller.ask(BROKER_REGISTRATION, 2, registration).take("ihq")
        assert error == 0, f"BrokerRegistration returned error {error}"

        def heartbeat(wants_fence):
            controller.ask(BROKER_HEARTBEAT, 0, struct.pack(">iqq??x", LOST_BROKER, epoch, epoch,
                                                            wants_fence, False))

        try:
            heartbeat(False)
            new = NewTopic(topic, 2, replica_assignment=[[site.node.id], [LOST_BROKER]])
            site.admin.admin.create_topics([new])[topic].result(WAIT_SECONDS)
            heartbeat(True)
            until(lambda: sorted(row[1] for row in site.node.cluster.topic(topic))
                  == [-1, site.node.id], "the partition keeps its leader")
            yield
            site.admin.delete(topic)
        finally:
            controller.ask(UNREGISTER_BROKER, 0, struct.pack(">ix", LOST_BROKER))


def test_lines_avoid_a_partition_without_a_leader(site):
    """sarama#514: one of two partitions has no leader; the command line writes 2,000 lines without
    keys.

    https://github.com/IBM/sarama/issues/514
    """
    topic = site.name()
    with lost_partition(site, topic), console.producer(site, topic, delivery_ms=10_000) as producer:
        producer.write([b"x" * 100] * 2000)
        producer.finish()
        count = Peer(site.node).offset(topic, -1)
    assert count == 2000, f"{count} lines are stored; the others time out"
