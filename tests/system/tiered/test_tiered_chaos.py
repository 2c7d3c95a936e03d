"""A tiered topic on three brokers is written while leaders are killed in the middle of an upload,
and the store fails one call in ten. One broker returns with an empty disk. A read from offset 0
must equal what was written, and each disk must be within its limit. --count: megabytes."""
import collections
import contextlib
import queue
import shutil
import time

import pytest
from confluent_kafka import Consumer, ElectionType, KafkaError, TopicPartition
from confluent_kafka.admin import AdminClient, NewTopic
from queues.common import WAIT_SECONDS, flush, wait_until
from tiered import common
from tiered.common import MIB
from tiered.s3_server import S3Server

TOPIC, PARTITIONS = "archive", 3
VALUE_BYTES = 20_000
CONFIG = {**common.broker_config(replicas=3), "broker.session.timeout.ms": 3000,
          "broker.heartbeat.interval.ms": 500, "replica.fetch.backoff.ms": 100}


def test_a_tiered_topic_survives_kills_during_uploads(cluster, options, tmp_path):
    if options.kafka:
        pytest.skip("Apache Kafka has no store for S3 of its own")
    is_full = options.full
    round_count, segment_bytes, disk_bytes_max = ((25, 8 * MIB, 250_000_000) if is_full
                                                  else (4, MIB, 9 * MIB))
    half_count = -(-options.count(64, 5000) * 1_000_000 // (2 * round_count * VALUE_BYTES))
    server = cluster.enter(S3Server(tmp_path / "store", seed=options.seed))
    nodes = cluster(["broker"] * 3 + ["controller"], {**CONFIG, **server.settings()})
    server.failure_share, server.delay_seconds_max = 0.1, 0.02
    # Retention keeps up to one segment more than its limit, and the indexes do not count.
    create_topic(nodes, {
        **common.TIERED, "segment.bytes": segment_bytes,
        "local.retention.bytes": disk_bytes_max // PARTITIONS - 2 * segment_bytes})
    writer = Writer(nodes)
    for number in range(round_count):
        began = time.monotonic()
        victim = kill_in_upload(nodes, server, lambda: writer.write(half_count))
        writer.write(half_count)
        writer.finish()
        backlog_bytes = max(map(local_bytes, nodes.brokers()))
        is_emptied = number % 4 == 2
        if is_emptied:
            shutil.rmtree(victim.data)
            nodes.format([victim])
        victim.start()
        for topic in ("__remote_log_metadata", TOPIC):
            nodes.wait_until_in_sync(topic)
        sizes = wait_for_local_sizes(nodes, disk_bytes_max)
        print(f"  round {number + 1}: node {victim.id}{', disk emptied' * is_emptied}, "
              f"{time.monotonic() - began:.1f} s; MB on the disks: {sizes}, "
              f"after the last write up to {backlog_bytes / 1e6:.0f}")
        elect_preferred_leaders(nodes)
    check_records(nodes, writer.count)
    assert server.counts["faults"] and server.counts["GET"], "the store was not tested"
    print(f"  the store: {dict(server.counts)}")


def new_admin(cluster):
    return AdminClient({"bootstrap.servers": cluster.bootstrap(), "log_level": 0})


def create_topic(cluster, settings):
    admin, config = new_admin(cluster), {key: str(value) for key, value in settings.items()}
    admin.create_topics([NewTopic(TOPIC, PARTITIONS, 3, config=config)])[TOPIC].result()
    cluster.wait_until_in_sync(TOPIC)


def elect_preferred_leaders(cluster):
    """Then each broker leads one partition, also one that has started from the store."""
    admin = new_admin(cluster)

    def is_balanced():
        partitions = [TopicPartition(TOPIC, index) for index in range(PARTITIONS)]
        admin.elect_leaders(ElectionType.PREFERRED, partitions).result()
        return len({leader for _, leader, *_ in cluster.topic(TOPIC)}) == PARTITIONS
    wait_until(is_balanced, lambda: f"the preferred replicas do not lead: {cluster.topic(TOPIC)}")


def kill_in_upload(cluster, server, write):
    """Kills the first leader that uploads a segment from now on, and returns its node."""
    turn, victims = queue.SimpleQueue(), queue.SimpleQueue()
    turn.put(True)

    def on_upload(key):
        if key.endswith(".log"):
            with contextlib.suppress(queue.Empty):
                turn.get_nowait()
                partition = int(key.split("/")[2].split("-")[1])
                victim = cluster.node(cluster.topic(TOPIC)[partition][1])
                victim.kill()
                victims.put(victim)
    server.on_upload = on_upload
    write()
    wait_until(lambda: not victims.empty(), "no segment is uploaded")
    return victims.get()


def local_bytes(node):
    total = 0
    for path in node.data.glob(f"{TOPIC}-[0-9]/*"):
        with contextlib.suppress(FileNotFoundError):
            total += path.stat().st_size
    return total


def wait_for_local_sizes(cluster, limit):
    """The megabytes of the topic on each broker."""
    def sizes():
        return [local_bytes(node) for node in cluster.brokers()]
    wait_until(lambda: max(sizes()) <= limit,
               lambda: f"the disks have {sizes()} bytes, more than {limit}", cluster.nodes)
    return [round(size / 1e6) for size in sizes()]


class Writer:
    """Record N has the offset N // PARTITIONS in the partition N % PARTITIONS."""

    def __init__(self, cluster):
        self.count, self.errors = 0, []
        self.producer = common.new_producer(cluster.bootstrap(), {
            "batch.size": 200_000, "queue.buffering.max.kbytes": 32_768,
            "reconnect.backoff.max.ms": 500, "delivery.report.only.error": True,
            "on_delivery": lambda error, _: self.errors.append(error)})

    def write(self, count):
        for _ in range(count):
            wait_until(self.try_next, "the brokers do not acknowledge records")

    def try_next(self):
        try:
            self.producer.produce(TOPIC, common.value_of(self.count, VALUE_BYTES),
                                  partition=self.count % PARTITIONS)
        except BufferError:
            self.producer.poll(0)
            return False
        self.count += 1
        return True

    def finish(self):
        flush(self.producer)
        assert not any(self.errors), f"records were rejected: {self.errors[:3]}"


def check_records(cluster, record_count):
    consumer = Consumer({"bootstrap.servers": cluster.bootstrap(), "group.id": "unused",
                         "enable.auto.commit": False, "auto.offset.reset": "error",
                         "enable.partition.eof": True, "check.crcs": True, "log_level": 0,
                         "fetch.error.backoff.ms": 20, "fetch.queue.backoff.ms": 20})
    consumer.assign([TopicPartition(TOPIC, index, 0) for index in range(PARTITIONS)])
    counts, ended, errors = [0] * PARTITIONS, set(), collections.Counter()
    began = progress_at = time.monotonic()
    while len(ended) < PARTITIONS:
        assert time.monotonic() < progress_at + WAIT_SECONDS, \
            f"the read stops at the offsets {counts}; errors: {dict(errors)}"
        record = consumer.poll(1)
        if record is None:
            continue
        index, error = record.partition(), record.error()
        if error and error.code() == KafkaError._PARTITION_EOF:
            ended.add(index)
        elif error:
            assert error.code() != KafkaError._AUTO_OFFSET_RESET, f"records are lost: {error}"
            errors[error.name()] += 1
        else:
            expected = common.value_of(counts[index] * PARTITIONS + index, VALUE_BYTES)
            assert record.offset() == counts[index] and record.value() == expected, \
                f"{TOPIC}-{index} has a wrong record at {record.offset()}"
            counts[index] += 1
            progress_at = time.monotonic()
    consumer.close()
    assert sum(counts) == record_count, f"read {counts} records, but wrote {record_count}"
    print(f"  read {record_count * VALUE_BYTES / 1e6:.0f} MB in {time.monotonic() - began:.1f} s, "
          f"equal to what was written; errors that the consumer saw: {dict(errors)}")
