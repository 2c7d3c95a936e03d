"""Rounds of kill -9, SIGTERM and SIGSTOP on one node with small segments, under three idempotent
producers at the same time: librdkafka, Kafka's Java client and `glasslog produce`. Afterwards each
log holds every acknowledged record once, in order.
"""
import random
import signal
import subprocess
import threading
import time

from storage.writer import Writer, describe, verify

from harness import admins, clients, topics
from harness.loads import records
from harness.waiting import eventually

ROUNDS = 12
FULL_ROUNDS = 100
SEGMENT = {"segment.bytes": "1048576"}
CONFIG = {"log.flush.offset.checkpoint.interval.ms": 500,
          "log.retention.check.interval.ms": 1000}
RECOVER_SECONDS = 60
END_SECONDS = 150
JAVA_RECORDS = 2000


def test_three_producers_lose_nothing_through_restarts(cluster, options):
    rounds = options.count(ROUNDS, FULL_ROUNDS)
    chance = random.Random(options.seed)
    print(f"  {rounds} rounds with seed {options.seed}")
    broker = cluster(config=CONFIG)
    with clients.connect(broker.address, "confluent") as client, \
            clients.connect(broker.address, "java") as java:
        names = {kind: topics.unique_name(kind) for kind in ("librdkafka", "java", "glasslog")}
        with admins.connect(broker.address) as admin:
            for name in names.values():
                topics.create(admin, name, records.PARTITIONS, SEGMENT)
        writer = Writer(client, names["librdkafka"])
        others = [JavaWriter(java, names["java"]),
                  OurWriter(broker.binary, broker.address, names["glasslog"])]
        for other in others:
            other.start()
        # `glasslog produce` gives up at once if the broker is down when it starts.
        eventually(lambda: all(client.next_offset(names["glasslog"], partition) > 0
                               for partition in range(records.PARTITIONS)),
                   "each glasslog produce has written a record")
        for number in range(1, rounds + 1):
            writer.write_until_acknowledged(RECOVER_SECONDS)
            writer.write_for(chance.uniform(0.1, 0.5))
            print(f"  round {number}: {interrupt(broker, chance, writer)}, "
                  f"{writer.acknowledged} acknowledged so far")
        writer.finish()
        for other in others:
            other.finish()
        verify(client, names["librdkafka"], writer)
        for other in others:
            verify_numbers(client, other)


def interrupt(broker, chance, writer):
    """One of the three ways in which a process is interrupted. Returns its name."""
    way = chance.choice(("kill -9", "SIGTERM", "SIGSTOP"))
    if way == "SIGSTOP":
        broker.process.send_signal(signal.SIGSTOP)
        writer.write_for(chance.uniform(0.1, 2.0))
        broker.process.send_signal(signal.SIGCONT)
        return way
    broker.kill() if way == "kill -9" else broker.stop()
    writer.write_for(chance.uniform(0.0, 0.3))
    broker.start()
    return way


class Background(threading.Thread):
    """A producer of numbered records in a thread of its own, until finish()."""

    def __init__(self, topic):
        super().__init__(daemon=True)
        self.topic = topic
        self.written = [0] * records.PARTITIONS
        self.stopping = threading.Event()
        self.problem = None

    def run(self):
        try:
            while not self.stopping.is_set():
                self.write_some()
        except Exception as problem:  # pylint: disable=broad-except
            self.problem = problem

    def values(self, count):
        """The next `count` records, as (partition, value)."""
        for _ in range(count):
            partition = sum(self.written) % records.PARTITIONS
            number = self.written[partition]
            self.written[partition] += 1
            yield partition, b"%d:" % number + b"y" * (number * 37 % 300)

    def finish(self):
        self.stopping.set()
        self.join(END_SECONDS)
        assert not self.is_alive(), f"{self.topic}: the producer did not end"
        if self.problem:
            raise AssertionError(f"{self.topic}: {self.problem}")


class JavaWriter(Background):
    def __init__(self, client, topic):
        super().__init__(topic)
        self.client = client

    def write_some(self):
        rows = [records.Record(p, None, value, (), None) for p, value in self.values(JAVA_RECORDS)]
        self.client.produce(self.topic, rows, "none", True)


class OurWriter(Background):
    """`glasslog produce`, one process per partition, so that the order is known."""

    def __init__(self, binary, address, topic):
        super().__init__(topic)
        self.processes = [subprocess.Popen(
            [binary, "produce", topic, "-b", address, "--partition", str(p)],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
            for p in range(records.PARTITIONS)]

    def write_some(self):
        for partition, value in self.values(300):
            self.processes[partition].stdin.write(value + b"\n")
        for process in self.processes:
            process.stdin.flush()
        time.sleep(0.05)

    def finish(self):
        super().finish()
        for process in self.processes:
            output, _ = process.communicate(timeout=END_SECONDS)
            assert process.returncode == 0, f"glasslog produce: {output.decode()}"


def verify_numbers(client, writer):
    """The log must be 0, 1, 2, ... in each partition."""
    ends = {p: client.next_offset(writer.topic, p) for p in range(records.PARTITIONS)}
    got = client.consume(writer.topic, {p: 0 for p in ends}, ends)
    for partition, rows in got.items():
        numbers = [int(r.value.split(b":", 1)[0]) for r in rows]
        if numbers != list(range(writer.written[partition])):
            raise AssertionError(f"{writer.topic}-{partition}: "
                                 f"{describe(numbers, writer.written[partition])}")
    print(f"  {writer.topic}: {sum(ends.values())} records, all there, in order, once")
