"""Share consumers of Java, franz-go and librdkafka, which a test controls call by call."""
import queue
import time

from confluent_kafka import AcknowledgeType, ShareConsumer
from queues import common
from queues.common import DELIVERY_LIMIT, wait_until

from harness import place

VALUES = list("abcd")


def connect(client, scratch, servers, name):
    """A subscribed worker, as a context manager. The topic and the group have the same name."""
    if client == "confluent":
        return LibrdkafkaWorker(servers, name)
    if client == "java":
        return ProgramWorker(scratch, servers, name, place.java_command("ShareClient"))
    return ProgramWorker(scratch, servers, name, place.go_command(client, "share"))


def produce_batch(cluster, topic, values):
    """Writes one batch, so that a single ShareFetch acquires all values."""
    producer = common.new_producer(cluster, {"linger.ms": 1000})
    producer.list_topics(topic)
    for value in values:
        producer.produce(topic, value)
    common.flush(producer)


class ProgramWorker(common.Program):
    """Controls java/ShareClient.java, or a program with the same input and output."""

    def __init__(self, scratch, servers, name, command):
        self.answers = queue.Queue()
        super().__init__(scratch / f"{name}.log", self.answers.put, servers, name, name,
                         command=command)

    def call(self, *words):
        print(*words, sep="\t", file=self.process.stdin, flush=True)
        wait_until(self.answers.qsize, f"{words} does not return", [self])
        status, *fields = self.answers.get()
        assert status == "ok", f"{words}: {' '.join(fields)}"
        return fields

    def poll(self, milliseconds=30_000):
        """{offset: delivery count}"""
        return dict(map(int, field.split(":")) for field in self.call("poll", f"ms={milliseconds}"))

    def acknowledge(self, types):
        """`types` is {offset: type}. Returns the error, or an empty string."""
        return " ".join(self.call("acknowledge", *(f"{k}={v}" for k, v in types.items())))


class LibrdkafkaWorker:
    """Has the methods of ProgramWorker."""

    def __init__(self, servers, name):
        self.consumer = ShareConsumer({"bootstrap.servers": servers, "group.id": name,
                                       "share.acknowledgement.mode": "explicit"})
        self.consumer.subscribe([name])
        self.held = {}

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.stop()

    def stop(self):
        self.consumer.close()

    def poll(self, milliseconds=30_000):
        deadline = time.monotonic() + milliseconds / 1000
        records = []
        while not records and time.monotonic() < deadline:
            records = list(self.consumer.poll(0.2))
        assert not any(one.error() for one in records), str([r.error() for r in records])
        self.held = {one.offset(): one for one in records}
        return {one.offset(): one.delivery_count() for one in records}

    def acknowledge(self, types):
        for offset, kind in types.items():
            self.consumer.acknowledge(self.held[offset], getattr(AcknowledgeType, kind))
        return " ".join(str(error) for error in self.consumer.commit_sync().values() if error)


def exchange(worker, counts, types):
    found = worker.poll()
    assert found == counts, f"the offsets and delivery counts are {found}, not {counts}"
    error = worker.acknowledge(types)
    assert not error, f"{types}: {error}"


def acknowledge(worker):
    """Only released records return, and only up to the delivery limit."""
    exchange(worker, dict.fromkeys(range(4), 1),
             {0: "ACCEPT", 1: "RELEASE", 2: "REJECT", 3: "RELEASE"})
    exchange(worker, {1: 2, 3: 2}, {1: "RELEASE", 3: "ACCEPT"})
    for count in range(3, DELIVERY_LIMIT + 1):
        exchange(worker, {1: count}, {1: "RELEASE"})
    found = worker.poll(1500)
    assert not found, f"finished records were delivered again: {found}"
