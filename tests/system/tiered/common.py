"""Settings and helpers for the tests of tiered storage."""
import random
import shutil
import struct
import time
from typing import NamedTuple

from confluent_kafka import Producer
from confluent_kafka.admin import AdminClient, AlterConfigOpType, ConfigEntry, ConfigResource, NewTopic, ResourceType
from queues.common import flush, wait_until

from harness import place
from harness.programs import Command
from harness.protocol import questions, wire

LATEST, EARLIEST, MAX_TIMESTAMP, EARLIEST_LOCAL, LATEST_TIERED, PENDING_UPLOAD = range(-1, -7, -1)
MIB = 1 << 20
TIERED = {"remote.storage.enable": "true", "retention.ms": -1, "segment.bytes": MIB,
          "file.delete.delay.ms": 0}
VALUE_BYTES = 300_000  # three records fill a segment
_POOL = random.Random(1).randbytes(2 * MIB)


def broker_config(replicas=1):
    """Short intervals and small internal topics, without a store."""
    metadata = "rlmm.config.remote.log.metadata.topic"
    return {"remote.log.storage.system.enable": "true", "remote.log.manager.task.interval.ms": 100,
            "log.retention.check.interval.ms": 100, "log.segment.delete.delay.ms": 0,
            f"{metadata}.num.partitions": 2, f"{metadata}.replication.factor": replicas,
            f"{metadata}.min.isr": min(replicas, 2), "min.insync.replicas": min(replicas, 2),
            "offsets.topic.num.partitions": 1, "transaction.state.log.num.partitions": 1,
            "transaction.state.log.replication.factor": 1, "transaction.state.log.min.isr": 1}


def directory_config(store, is_kafka):
    """For one node with the directory `store`. Apache Kafka uses the store of its own tests."""
    store.mkdir()
    config = {**broker_config(), "rsm.config.dir": store}
    if not is_kafka:
        return config
    place.install("kafka-store")
    return {**config, "log.initial.task.delay.ms": 100,
            "remote.log.metadata.manager.listener.name": "PLAINTEXT",
            "remote.log.storage.manager.class.path": f"{place.installed()}/kafka-store/*",
            "remote.log.storage.manager.class.name":
                "org.apache.kafka.server.log.remote.storage.LocalTieredStorage"}


def value_of(number, size=VALUE_BYTES):
    """Does not compress, and is cheap to make again for a comparison."""
    begin = number * 7919 % MIB
    return struct.pack(">q", number) + _POOL[begin:begin + size - 8]


def objects(store, topic, suffix=""):
    """The names of the topic's files in a store."""
    while True:
        try:
            return sorted(path.name for path in store.glob(f"**/{topic}-[0-9]*/*{suffix}"))
        except FileNotFoundError:
            continue  # a folder was removed meanwhile


def new_producer(servers, settings=None):
    return Producer({"bootstrap.servers": servers, "enable.idempotence": True, "log_level": 0,
                     **(settings or {})})


class Fetched(NamedTuple):
    error: int
    high_watermark: int
    log_start: int
    aborted: list  # the first offsets of aborted transactions
    batches: list  # of (last offset, bytes); only complete ones


class Topic:
    """A new topic with one partition, on a single node. Its records are an hour old, and a second
    apart."""

    def __init__(self, address, name, settings):
        self.address, self.name = address, name
        self.admin = AdminClient({"bootstrap.servers": address, "log_level": 0})
        config = {key: str(value) for key, value in settings.items()}
        self.admin.create_topics([NewTopic(name, 1, 1, config=config)])[name].result()
        self.first_timestamp = int(time.time() - 3600) * 1000
        self.record_count = 0
        self.wait_for(LATEST, 0)

    def timestamp(self, number):
        return self.first_timestamp + number * 1000

    def write(self, count, producer=None):
        """Each record is one batch."""
        producer = producer or new_producer(self.address)
        for number in range(self.record_count, self.record_count + count):
            producer.produce(self.name, value_of(number), timestamp=self.timestamp(number))
            flush(producer)
        self.record_count += count

    def configure(self, settings):
        entries = [ConfigEntry(key, str(value), incremental_operation=AlterConfigOpType.SET)
                   for key, value in settings.items()]
        topic = ConfigResource(ResourceType.TOPIC, self.name, incremental_configs=entries)
        self.admin.incremental_alter_configs([topic])[topic].result()

    def delete(self):
        self.admin.delete_topics([self.name])[self.name].result()

    def offset(self, timestamp):
        """The result of ListOffsets: an offset, or "error N"."""
        partition = struct.pack(">iiq", 0, -1, timestamp) + b"\0"
        topic = questions.compact_text(self.name) + questions.compact_array([partition]) + b"\0"
        with questions.Connection(self.address, 40) as connection:
            answer = connection.ask(questions.LIST_OFFSETS, 11, struct.pack(">ib", -1, 0)
                                    + questions.compact_array([topic])
                                    + struct.pack(">i", 30_000) + b"\0")
        answer.take("i")
        answer.varint()
        answer.text()
        answer.varint()
        _, error, _, offset = answer.take("ihqq")
        return f"error {error}" if error else offset

    def wait_for(self, timestamp, offset):
        wait_until(lambda: self.offset(timestamp) == offset,
                   lambda: f"ListOffsets {timestamp} of {self.name} returns "
                           f"{self.offset(timestamp)}, not {offset}")

    def check_offsets(self, expected):
        found = {timestamp: self.offset(timestamp) for timestamp in expected}
        assert found == expected, f"ListOffsets of {self.name}: {found}, not {expected}"

    def fetch_once(self, stream, offset, max_bytes):
        """Fetch v5 with read_committed."""
        body = struct.pack(">iiiibih", -1, 500, 1, 50 * MIB, 1, 1, len(self.name))
        body += self.name.encode() + struct.pack(">iiqqi", 1, 0, offset, -1, max_bytes)
        stream.sendall(wire.request(1, 5, body))
        answer = questions.Reader(memoryview(wire.read_frame(stream)))
        answer.take(f"iiih{len(self.name)}sii")
        error, high_watermark, _, log_start, aborted_count = answer.take("hqqqi")
        aborted = [answer.take("qq")[1] for _ in range(aborted_count)]
        answer.take("i")
        rest, batches = answer.data[answer.at:], []
        while len(rest) >= 27:
            base, length, last_delta = struct.unpack_from(">qi11xi", rest)
            if len(rest) < 12 + length:
                break
            batches.append((base + last_delta, rest[:12 + length]))
            rest = rest[12 + length:]
        return Fetched(error, high_watermark, log_start, aborted, batches)

    def fetch(self, offset):
        """The first response with records or an error: a slow store causes empty ones."""
        found = []

        def has_content():
            with wire.connect(self.address, 40) as stream:
                found[:] = [self.fetch_once(stream, offset, 8 * MIB)]
            return found[0].error or found[0].batches
        wait_until(has_content, f"a Fetch of {self.name} at {offset} returns nothing")
        return found[0]

    def check_records(self, offset=0):
        """All records from `offset` on, in a topic without transactions. Repeats after errors."""
        while offset < self.record_count:
            batches = []
            wait_until(lambda: batches.extend(self.fetch(offset).batches) or batches,
                       lambda: f"a Fetch of {self.name} at {offset}: {self.fetch(offset)}")
            for last, batch in batches:
                assert last == offset and batch[-VALUE_BYTES - 1:-1] == value_of(offset), \
                    f"{self.name} has a wrong record at {offset}"
                offset += 1


def lose_metadata(node):
    """Restarts a single node without the files of __remote_log_metadata."""
    node.stop()
    for folder in node.data.glob("__remote_log_metadata-*"):
        shutil.rmtree(folder)
    node.start().logged("no other replica of __remote_log_metadata")
    node.stop()
    for folder in node.data.glob("__remote_log_metadata-*"):
        Command(node.binary)("verify", "--accept-loss", "--force", "--yes", folder)
    node.start()
