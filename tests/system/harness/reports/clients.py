"""Reports from the trackers of clients, in which the behaviour of the broker matters."""
import contextlib
import struct
import subprocess
import time

import kafka

from harness import members, place, records, wire
from harness.outcome import Failure, check
from harness.reports import console
from harness.reports.probe import report
from harness.reports.requests import WAIT_SECONDS, Peer, batch, message_class, until
from harness.session import now_ms

LIBRDKAFKA = "https://github.com/confluentinc/librdkafka/issues/"
FRANZ_GO = "https://github.com/twmb/franz-go/issues/"
SARAMA = "https://github.com/IBM/sarama/issues/"
KAFKA_PYTHON = "https://github.com/dpkp/kafka-python/issues/"
SARAMA_RELEASES = ("0.11.0.0", "1.0.0", "1.1.0", "2.0.0", "2.1.0", "2.3.0", "2.4.0", "2.8.0",
                   "3.3.0", "3.8.0", "4.1.0")
ZSTD = 4
UNKNOWN_TOPIC, MESSAGE_TOO_LARGE, INVALID_RECORD = 3, 10, 87


def plain(*values, **options):
    """A batch of records without keys."""
    return batch([(None, value) for value in values], **options)


def holds_within(seconds, fact):
    try:
        return until(fact, "", seconds)
    except Failure:
        return False


@report("librdkafka#5049", LIBRDKAFKA + "5049",
        "Metadata v9-v13 for all topics, with the null array in four bytes instead of one")
def padded_metadata(site):
    topic = site.topic()
    for version in range(9, 14):
        rest = b"\1\0\0\0" if version < 11 else b"\1\0\0"
        data = wire.ask(site.address, wire.request(3, version, bytes(4) + rest, flexible=True))
        check(data, f"v{version} closes the connection")
        answer = message_class("MetadataResponse").decode(data, version, header=True)
        check(topic in [row.name for row in answer.topics], f"v{version} lacks the topic")
    return "all topics are returned"


@report("confluent-kafka-python#58",
        "https://github.com/confluentinc/confluent-kafka-python/issues/58",
        "acks=0, then an exit at once: 2,000 requests on a socket; 20,000 lines on the command "
        "line")
def exit_after_acks_zero(site):
    topic, peer = site.topic(), Peer(site.node)
    data = plain(b"x" * 100)
    body = struct.pack(f">hhiih{len(topic)}siii", -1, 0, 1000, 1, len(topic), topic.encode(), 1, 0,
                       len(data)) + data
    with wire.connect(site.address, WAIT_SECONDS) as stream:
        stream.sendall(wire.request(0, 7, body) * 2000)
    check(holds_within(20, lambda: peer.offset(topic, -1) == 2000),
          lambda: f"{peer.offset(topic, -1)} of 2,000 requests are stored")
    with console.producer(site, topic, acks="0") as producer:
        producer.write([b"x" * 100] * 20_000)
        producer.finish()
    check(holds_within(20, lambda: peer.offset(topic, -1) == 22_000),
          lambda: f"{peer.offset(topic, -1) - 2000} of 20,000 lines are stored")
    return "all are stored"


@report("franz-go#216", FRANZ_GO + "216",
        "sequences pass 2^31 inside a batch; that batch again; a negative sequence")
def sequence_wraps(site):
    topic, peer = site.topic(), Peer(site.node)
    identity = peer.init_producer()
    rows = [peer.try_produce(topic, plain(b"a", b"b", b"c", sender=(*identity, sequence)))
            for sequence in (2**31 - 5, 2**31 - 2, 1, 2**31 - 2, -2147483407)]
    seen = [(row.error_code, row.base_offset) for row in rows]
    check(seen == [(0, 0), (0, 3), (0, 6), (0, 3), (INVALID_RECORD, -1)],
          f"(error, offset): {seen}")
    return "continues at 0; the duplicate is found; INVALID_RECORD"


@report("franz-go#324", FRANZ_GO + "324",
        "one batch with timestamps of 1970, 2001 and today; read by franz-go and the command line; "
        "offsets by time")
def large_timestamp_delta(site):
    times = (1, 10**12, now_ms(), 2)
    texts = [b"t:%d" % time_ms for time_ms in times]
    with members.Group(site.session, site.address, site.prefix, partitions=1) as group:
        site.admin.set_config(group.topic, "retention.ms", "-1")
        site.admin.client.produce(group.topic, [
            records.Record(partition=0, key=None, value=text, headers=(), timestamp=time_ms)
            for time_ms, text in zip(times, texts)], "none", True)
        member = group.join("franz-go", "eager")
        group.wait_until(lambda: len(member.received) == len(times), "franz-go lacks records", 20)
    check(console.read(site, group.topic, len(times)) == texts, "the command line lacks records")
    found = [site.admin.client.offsets_for_times(group.topic, {0: time_ms})[0] for time_ms in times]
    check(found == [0, 1, 2, 1], f"offsets by time: {found}")
    return "all are read and found"


@report("franz-go#1078", FRANZ_GO + "1078",
        "OffsetCommit v2-v9 for three topics and an unknown one: does the response match?")
def commit_response_order(site):
    names = [site.topic("z"), site.topic("a"), site.name("unknown"), site.topic("m")]
    topics = [{"name": name, "partitions": [{"partition_index": 0, "committed_offset": 1}]}
              for name in names]
    peer = Peer(site.node)
    peer.committed(site.name())
    answers = [peer.ask("OffsetCommit", version, group_id=site.name(), topics=topics)
               for version in range(2, 10)]
    seen = [[(row.name, row.partitions[0].error_code) for row in one.topics] for one in answers]
    wanted = [(name, UNKNOWN_TOPIC if "unknown" in name else 0) for name in names]
    check(all(sorted(rows) == sorted(wanted) for rows in seen), f"(topic, error): {seen}")
    order = "the order of the request" if all(rows == wanted for rows in seen) else "another order"
    return f"each topic once, in {order}"


@report("franz-go#1129", FRANZ_GO + "1129",
        "a record of 120 MB that zstd makes small, with max.message.bytes of 8 MB and of 1 MB")
def compressible_record(site):
    size = 120 * 10**6
    data = plain(b"x" * size, codec=ZSTD)
    topic = site.topic("large", configs={"max.message.bytes": str(8 * 10**6)})
    Peer(site.node).produce(topic, data)
    if not site.node.is_kafka:
        check([len(line) for line in console.read(site, topic, 1)] == [size], "it cannot be read")
    error = Peer(site.node).try_produce(site.topic("default"), data).error_code
    # The limit for decompressed bytes is a listed difference: docs/wire.md.
    check(error in (0, MESSAGE_TOO_LARGE), f"Produce returned error {error}")
    return "8 MB: stored; 1 MB: " + ("MESSAGE_TOO_LARGE" if error else "stored")


def sarama(site, release, *words):
    place.install("sarama")
    done = subprocess.run([place.installed() / "sarama", site.address, release, *words],
                          capture_output=True, text=True, check=False, timeout=WAIT_SECONDS)
    check(done.returncode == 0, f"Sarama as {release}: {done.stderr[-300:]}")
    return done.stdout.splitlines()


@report("sarama#1540", SARAMA + "1540",
        "Sarama as 11 releases from 0.11 to 4.1 writes with each codec, and reads in a group; two "
        "of three partitions are empty")
def fetch_of_empty_partitions(site):
    for number, release in enumerate(SARAMA_RELEASES):
        codecs = ["none", "gzip", "snappy", "lz4"] + (["zstd"] if release >= "2.1" else [])
        seen = sarama(site, release, "read", site.topic(str(number), partitions=3))
        check(seen == [*codecs, f"committed {len(codecs)}"], f"Sarama as {release}: {seen}")
    return "no block is missing; all is read and committed"


@report("sarama#1717", SARAMA + "1717",
        "Sarama as 11 releases decodes the description of a group whose member is the command line")
def describe_foreign_member(site):
    topic = site.topic(partitions=2)
    wanted = [f"[{topic}] map[{topic}:[0 1]]"]
    with console.consumer(site, topic, "--group", topic):
        Peer(site.node).committed(topic)
        holds_within(WAIT_SECONDS, lambda: sarama(site, "4.1.0", "describe", topic) == wanted)
        for release in SARAMA_RELEASES:
            seen = sarama(site, release, "describe", topic)
            check(seen == wanted, f"Sarama as {release}: {seen}")
    return "subscription and assignment are decoded"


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


@report("kafka-python#1701", KAFKA_PYTHON + "1701",
        "compaction removes the end of a batch; kafka-python reads with one batch per Fetch, also "
        "from inside the gap; so does the command line")
def gap_after_compaction(site):
    topic = site.topic(configs={"cleanup.policy": "compact", "segment.ms": "100",
                                "min.cleanable.dirty.ratio": "0"})
    for keys in ("abc", "bc", "d", "e"):
        Peer(site.node).produce(topic, batch([(key.encode(), key.encode()) for key in keys]))
        time.sleep(0.3)
    wanted = [(0, b"a"), (3, b"b"), (4, b"c"), (5, b"d"), (6, b"e")]

    def read(start, count):
        return read_with_kafka_python(site, topic, start, count, max_partition_fetch_bytes=1)

    until(lambda: read(0, 5) == wanted, "it does not read the compacted log")
    check(read(1, 4) == wanted[1:], "it stops in the gap")
    check(console.read(site, topic, 5) == [value for _, value in wanted],
          "the command line differs")
    return "all pass the gap"


@report("kafka-python#2279", KAFKA_PYTHON + "2279",
        "the version check of kafka-python 2.0 (ApiVersions v0 and Metadata v0 at once); "
        "api_version set by hand to 0.11, 1.0, 2.0 and 2.6")
def old_version_check(site):
    topic = site.topic()
    with wire.connect(site.address, WAIT_SECONDS) as stream:
        stream.sendall(wire.request(18, 0) + wire.request(3, 0, struct.pack(">i", 0), 2))
        check(wire.read_frame(stream) and wire.read_frame(stream), "the connection is closed")
    for offset, version in enumerate([(0, 11), (1, 0), (2, 0), (2, 6)]):
        with contextlib.closing(kafka.KafkaProducer(bootstrap_servers=site.address,
                                                    api_version=version)) as producer:
            producer.send(topic, b"x").get(WAIT_SECONDS)
        rows = read_with_kafka_python(site, topic, offset, 1, api_version=version)
        check(rows == [(offset, b"x")], f"as {version} it reads {rows}")
    return "both are answered; each version writes and reads"
