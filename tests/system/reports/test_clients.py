"""Reports from the trackers of clients, in which the behaviour of the broker matters."""
import contextlib
import struct
import subprocess
import time

import kafka
import pytest
from reports import console

from harness import place
from harness.loads import members, records
from harness.protocol import wire
from harness.protocol.requests import WAIT_SECONDS, Peer, batch, holds_within, message_class, plain, until
from harness.waiting import now_ms

pytestmark = pytest.mark.manual

SARAMA_RELEASES = ("0.11.0.0", "1.0.0", "1.1.0", "2.0.0", "2.1.0", "2.3.0", "2.4.0", "2.8.0",
                   "3.3.0", "3.8.0", "4.1.0")
ZSTD = 4
UNKNOWN_TOPIC, MESSAGE_TOO_LARGE, INVALID_RECORD = 3, 10, 87


def test_a_padded_metadata_request_returns_all_topics(site):
    """librdkafka#5049: Metadata v9-v13 for all topics, with the null array in four bytes instead of
    one.

    https://github.com/confluentinc/librdkafka/issues/5049
    """
    topic = site.topic()
    for version in range(9, 14):
        rest = b"\1\0\0\0" if version < 11 else b"\1\0\0"
        data = wire.ask(site.address, wire.request(3, version, bytes(4) + rest, flexible=True))
        assert data, f"v{version} closes the connection"
        answer = message_class("MetadataResponse").decode(data, version, header=True)
        assert topic in [row.name for row in answer.topics], f"v{version} lacks the topic"


def test_records_with_acks_zero_survive_an_exit(site):
    """confluent-kafka-python#58: acks=0, then an exit at once: 2,000 requests on a socket; 20,000
    lines on the command line.

    https://github.com/confluentinc/confluent-kafka-python/issues/58
    """
    topic, peer = site.topic(), Peer(site.node)
    data = plain(b"x" * 100)
    body = struct.pack(f">hhiih{len(topic)}siii", -1, 0, 1000, 1, len(topic), topic.encode(), 1, 0,
                       len(data)) + data
    with wire.connect(site.address, WAIT_SECONDS) as stream:
        stream.sendall(wire.request(0, 7, body) * 2000)
    assert holds_within(20, lambda: peer.offset(topic, -1) == 2000), \
        f"{peer.offset(topic, -1)} of 2,000 requests are stored"
    with console.producer(site, topic, acks="0") as producer:
        producer.write([b"x" * 100] * 20_000)
        producer.finish()
    assert holds_within(20, lambda: peer.offset(topic, -1) == 22_000), \
        f"{peer.offset(topic, -1) - 2000} of 20,000 lines are stored"


def test_sequences_wrap_inside_a_batch(site):
    """franz-go#216: sequences pass 2^31 inside a batch; that batch again; a negative sequence.

    https://github.com/twmb/franz-go/issues/216
    """
    topic, peer = site.topic(), Peer(site.node)
    identity = peer.init_producer()
    rows = [peer.try_produce(topic, plain(b"a", b"b", b"c", sender=(*identity, sequence)))
            for sequence in (2**31 - 5, 2**31 - 2, 1, 2**31 - 2, -2147483407)]
    seen = [(row.error_code, row.base_offset) for row in rows]
    assert seen == [(0, 0), (0, 3), (0, 6), (0, 3), (INVALID_RECORD, -1)], \
        f"(error, offset): {seen}"


def test_distant_timestamps_in_a_batch_are_read_and_found(site):
    """franz-go#324: one batch with timestamps of 1970, 2001 and today; read by franz-go and the
    command line; offsets by time.

    https://github.com/twmb/franz-go/issues/324
    """
    times = (1, 10**12, now_ms(), 2)
    texts = [b"t:%d" % time_ms for time_ms in times]
    with members.Group(site.scratch, site.address, "times", partitions=1) as group:
        site.admin.set_config(group.topic, "retention.ms", "-1")
        site.admin.client.produce(group.topic, [
            records.Record(partition=0, key=None, value=text, headers=(), timestamp=time_ms)
            for time_ms, text in zip(times, texts)], "none", True)
        member = group.join("franz-go", "eager")
        group.wait_until(lambda: len(member.received) == len(times), "franz-go lacks records", 20)
    assert console.read(site, group.topic, len(times)) == texts, "the command line lacks records"
    found = [site.admin.client.offsets_for_times(group.topic, {0: time_ms})[0] for time_ms in times]
    assert found == [0, 1, 2, 1], f"offsets by time: {found}"


def test_a_commit_response_has_each_topic_once(site):
    """franz-go#1078: OffsetCommit v2-v9 for three topics and an unknown one: does the response
    match?

    https://github.com/twmb/franz-go/issues/1078
    """
    names = [site.topic("z"), site.topic("a"), site.name("unknown"), site.topic("m")]
    topics = [{"name": name, "partitions": [{"partition_index": 0, "committed_offset": 1}]}
              for name in names]
    peer = Peer(site.node)
    peer.committed(site.name())
    answers = [peer.ask("OffsetCommit", version, group_id=site.name(), topics=topics)
               for version in range(2, 10)]
    seen = [[(row.name, row.partitions[0].error_code) for row in one.topics] for one in answers]
    wanted = [(name, UNKNOWN_TOPIC if "unknown" in name else 0) for name in names]
    assert all(sorted(rows) == sorted(wanted) for rows in seen), f"(topic, error): {seen}"
    order = "the order of the request" if all(rows == wanted for rows in seen) else "another order"
    print(f"each topic once, in {order}")


def test_a_huge_compressible_record_is_stored(site):
    """franz-go#1129: a record of 120 MB that zstd makes small, with max.message.bytes of 8 MB and
    of 1 MB.

    https://github.com/twmb/franz-go/issues/1129
    """
    size = 120 * 10**6
    data = plain(b"x" * size, codec=ZSTD)
    topic = site.topic("large", configs={"max.message.bytes": str(8 * 10**6)})
    Peer(site.node).produce(topic, data)
    if not site.node.is_kafka:
        assert [len(line) for line in console.read(site, topic, 1)] == [size], "it cannot be read"
    error = Peer(site.node).try_produce(site.topic("default"), data).error_code
    # The limit for decompressed bytes is a listed difference: docs/reference/wire-protocol.md.
    assert error in (0, MESSAGE_TOO_LARGE), f"Produce returned error {error}"
    print("8 MB: stored; 1 MB: " + ("MESSAGE_TOO_LARGE" if error else "stored"))


def sarama(site, release, *words):
    place.install("sarama")
    done = subprocess.run([place.installed() / "sarama", site.address, release, *words],
                          capture_output=True, text=True, check=False, timeout=WAIT_SECONDS)
    assert done.returncode == 0, f"Sarama as {release}: {done.stderr[-300:]}"
    return done.stdout.splitlines()


def test_sarama_reads_beside_empty_partitions(site):
    """sarama#1540: Sarama as 11 releases from 0.11 to 4.1 writes with each codec, and reads in a
    group; two of three partitions are empty.

    https://github.com/IBM/sarama/issues/1540
    """
    for number, release in enumerate(SARAMA_RELEASES):
        codecs = ["none", "gzip", "snappy", "lz4"] + (["zstd"] if release >= "2.1" else [])
        seen = sarama(site, release, "read", site.topic(str(number), partitions=3))
        assert seen == [*codecs, f"committed {len(codecs)}"], f"Sarama as {release}: {seen}"


def test_sarama_describes_a_foreign_member(site):
    """sarama#1717: Sarama as 11 releases decodes the description of a group whose member is the
    command line.

    https://github.com/IBM/sarama/issues/1717
    """
    topic = site.topic(partitions=2)
    wanted = [f"[{topic}] map[{topic}:[0 1]]"]
    with console.consumer(site, topic, "--group", topic):
        Peer(site.node).committed(topic)
        holds_within(WAIT_SECONDS, lambda: sarama(site, "4.1.0", "describe", topic) == wanted)
        for release in SARAMA_RELEASES:
            seen = sarama(site, release, "describe", topic)
            assert seen == wanted, f"Sarama as {release}: {seen}"


def read_with_kafka_python(site, topic, start, count, **settings):
    """[(offset, value)] of partition 0."""
    partition, rows = kafka.TopicPartition(topic, 0), []
    with contextlib.closing(kafka.KafkaConsumer(bootstrap_servers=site.address,
                                                **settings)) as consumer:
        consumer.assign([partition])
        consumer.seek(partition, start)
        deadline = time.monotonic() + 20
        while len(rows) < count and time.monotonic() < deadline:
            rows += [(row.offset, row.value) for row in consumer.poll(200).get(partition, [])]
    return rows


def test_consumers_pass_a_gap_after_compaction(site):
    """kafka-python#1701: compaction removes the end of a batch; kafka-python reads with one batch
    per Fetch, also from inside the gap; so does the command line.

    https://github.com/dpkp/kafka-python/issues/1701
    """
    topic = site.topic(configs={"cleanup.policy": "compact", "segment.ms": "100",
                                "min.cleanable.dirty.ratio": "0"})
    for keys in ("abc", "bc", "d", "e"):
        Peer(site.node).produce(topic, batch([(key.encode(), key.encode()) for key in keys]))
        time.sleep(0.3)
    wanted = [(0, b"a"), (3, b"b"), (4, b"c"), (5, b"d"), (6, b"e")]

    def read(start, count):
        return read_with_kafka_python(site, topic, start, count, max_partition_fetch_bytes=1)

    until(lambda: read(0, 5) == wanted, "it does not read the compacted log")
    assert read(1, 4) == wanted[1:], "it stops in the gap"
    assert console.read(site, topic, 5) == [value for _, value in wanted], \
        "the command line differs"


def test_old_versions_of_kafka_python_write_and_read(site):
    """kafka-python#2279: the version check of kafka-python 2.0 (ApiVersions v0 and Metadata v0 at
    once); api_version set by hand to 0.11, 1.0, 2.0 and 2.6.

    https://github.com/dpkp/kafka-python/issues/2279
    """
    topic = site.topic()
    with wire.connect(site.address, WAIT_SECONDS) as stream:
        stream.sendall(wire.request(18, 0) + wire.request(3, 0, struct.pack(">i", 0), 2))
        assert wire.read_frame(stream) and wire.read_frame(stream), "the connection is closed"
    for offset, version in enumerate([(0, 11), (1, 0), (2, 0), (2, 6)]):
        with contextlib.closing(kafka.KafkaProducer(bootstrap_servers=site.address,
                                                    api_version=version)) as producer:
            producer.send(topic, b"x").get(WAIT_SECONDS)
        rows = read_with_kafka_python(site, topic, offset, 1, api_version=version)
        assert rows == [(offset, b"x")], f"as {version} it reads {rows}"
