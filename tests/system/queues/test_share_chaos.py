"""kill -9 of partition leaders, coordinators and workers, on three nodes, while 20 workers share
six partitions. java/ShareWorkers.java describes the workers."""
import collections
import contextlib
import random
import struct
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from typing import NamedTuple

import pytest
from queues import common
from queues.common import DELIVERY_LIMIT, LOCK_SECONDS, SESSION_SECONDS, wait_until

from harness.protocol import questions
from harness.tools import Tools

TOPIC, GROUP = "jobs", "workers"
PARTITIONS, PROCESSES, THREADS = 6, 2, 10
CONFIG = {**common.broker_config(replicas=3), "broker.session.timeout.ms": 3000,
          "broker.heartbeat.interval.ms": 500,
          "share.coordinator.snapshot.update.records.per.snapshot": 50}
VICTIMS = ("leader", "share coordinator", "workers", "group coordinator")
VALUES = {"job": 94.7, "poison": 5, "slow": 0.3}  # percent
SEND_SECONDS = 0.025
# A kill can hide deliveries for so long: sessions expire, and then the assignment changes.
UNSETTLED_SECONDS = SESSION_SECONDS + 2 * LOCK_SECONDS
HIDDEN_MAX = 2  # deliveries of one record; without a limit, frequent kills would excuse any loss
# The longest time from the acquisition of a record to its arrival in the client's buffer.
TRANSIT_SECONDS = 2


@pytest.mark.manual
@pytest.mark.timeout(0)
def test_workers_lose_no_record_through_kills(cluster, options, tmp_path):
    chance = random.Random(options.seed)
    nodes = cluster(3, CONFIG, is_kafka=options.kafka)
    with contextlib.closing(Workers(tmp_path, nodes)) as workers:
        common.create_topic(nodes, TOPIC, PARTITIONS)
        common.configure_group(nodes, GROUP)
        history = workers.history
        with Load(nodes, history, chance.random()):
            for _ in range(PROCESSES):
                workers.start(chance)
            workers.wait_for_progress()
            for number in range(options.count(6, 100)):
                began = time.monotonic()
                victim = strike(nodes, workers, VICTIMS[number % len(VICTIMS)], chance)
                print(f"  round {number + 1}: {victim}, {time.monotonic() - began:.1f} s")
        wait_for_no_lag(nodes, workers)
        workers.close()
        history.check_records()


def strike(cluster, workers, kind, chance):
    """One round. The group must continue while a node is down. Returns what was killed."""
    time.sleep(chance.uniform(0, 1))
    if kind == "workers":
        workers.history.kills.append(time.monotonic())
        workers.running.pop(chance.randrange(PROCESSES)).kill()
        workers.start(chance)
        workers.wait_for_progress()
        return f"a process with {THREADS} workers"
    partition = chance.randrange(PARTITIONS)
    wait_until(lambda: find_node(cluster, kind, partition) > 0, f"there is no {kind}")
    node = cluster.node(find_node(cluster, kind, partition))
    workers.history.kills.append(time.monotonic())
    node.kill()
    workers.wait_for_progress()
    node.start()
    for topic in ("__consumer_offsets", "__share_group_state", TOPIC):
        cluster.wait_until_in_sync(topic)
    return f"node {node.id}, {kind}"


def find_node(cluster, kind, partition):
    """The id of the node with this role, or -1."""
    with cluster.node(1).ask() as connection:
        topic = connection.metadata().topics[TOPIC]
        if kind == "leader":
            return topic.partitions[partition][1]
        key_type, key = (0, GROUP) if kind == "group coordinator" else (
            2, f"{GROUP}:{topic.id}:{partition}")
        keys = questions.compact_array([questions.compact_text(key)])
        answer = connection.ask(questions.FIND_COORDINATOR, 6,
                                struct.pack(">b", key_type) + keys + b"\0")
    answer.take("i")
    answer.varint()
    answer.text()
    return answer.take("i")


def wait_for_no_lag(cluster, workers):
    with Tools() as tools:
        def offsets():
            return tools.call("share-groups", "--bootstrap-server", cluster.bootstrap(),
                              "--describe", "--offsets", "--group", GROUP)[1]

        def lags():
            return [row[-1] for row in common.rows_of(GROUP, offsets())]

        wait_until(lambda: lags() == ["0"] * PARTITIONS,
                   lambda: f"records are stuck:\n{offsets()}", workers.running)


class Load:
    """Produces records continuously."""

    def __init__(self, cluster, history, seed):
        self.history, self.chance = history, random.Random(seed)
        self.producer = common.new_producer(cluster, {"linger.ms": 100})
        self.ended = threading.Event()
        self.task = ThreadPoolExecutor().submit(self.send)

    def __enter__(self):
        return self

    def __exit__(self, kind, *_):
        self.ended.set()
        self.task.result()
        if kind is None:
            common.flush(self.producer)

    def send(self):
        while not self.ended.wait(SEND_SECONDS):
            value, = self.chance.choices(list(VALUES), list(VALUES.values()))
            self.producer.produce(TOPIC, value, partition=self.chance.randrange(PARTITIONS),
                                  on_delivery=self.history.on_produced)
            self.producer.poll(0)


class Workers:
    def __init__(self, scratch, cluster):
        self.scratch, self.cluster = scratch, cluster
        self.running, self.history = [], History()

    def start(self, chance):
        seed = chance.randrange(1 << 31)
        self.running.append(common.Program(
            self.scratch / f"workers-{seed}.log", self.history.on_line, "ShareWorkers",
            self.cluster.bootstrap(), TOPIC, GROUP, THREADS, seed, (LOCK_SECONDS + 1) * 1000))

    def close(self):
        while self.running:
            self.running.pop().kill()

    def wait_for_progress(self):
        """Until a record that is produced from now on was accepted in every partition."""
        history = self.history
        ends = list(history.last_produced)

        def waiting():
            return [p for p in range(PARTITIONS) if history.last_accepted[p] <= ends[p]]

        wait_until(lambda: not waiting(),
                   lambda: f"partitions {waiting()} make no progress: produced "
                           f"{history.last_produced}, accepted {history.last_accepted}, "
                           f"errors {dict(history.errors)}",
                   [*self.running, *self.cluster.running()])


class Delivery(NamedTuple):
    count: int
    earliest: float
    latest: float


class History:
    """What the clients have observed. A record is (partition, offset); times are monotonic."""

    def __init__(self):
        self.values, self.accepted_at = {}, {}
        self.deliveries = collections.defaultdict(list)
        self.accepting = set()
        self.kills = []
        self.errors = collections.Counter()
        self.last_produced, self.last_accepted = [-1] * PARTITIONS, [-1] * PARTITIONS
        self.lock = threading.Lock()

    def on_produced(self, error, record):
        if not error:
            self.values[record.partition(), record.offset()] = record.value().decode()
            self.last_produced[record.partition()] = record.offset()

    def on_line(self, words):
        with self.lock:
            if words[0] == "error":
                self.errors[" ".join(words[1:])] += 1
                return
            partition, offset, *numbers = map(int, words[1:])
            if words[0] == "delivered":
                count, earliest, latest = numbers
                delivery = Delivery(count, earliest / 1e9, latest / 1e9)
                self.deliveries[partition, offset].append(delivery)
            elif words[0] == "accepting":
                self.accepting.add((partition, offset))
            else:
                self.accepted_at.setdefault((partition, offset), numbers[0] / 1e9)
                self.last_accepted[partition] = max(self.last_accepted[partition], offset)

    def outcome(self, record):
        """How the record was finished. Failure if it was lost, or delivered too often."""
        seen = self.deliveries[record]

        def require(fact, text):
            assert fact, (
                f"record {record} ({self.values[record]}) {text}: {seen}, "
                f"accepted at {self.accepted_at.get(record)}, "
                f"kills at {self.kills}")

        require(seen, "was never delivered")
        highest = max(seen)
        require(highest.count <= DELIVERY_LIMIT, "exceeded the delivery limit")
        if record in self.accepted_at:
            require(all(one.earliest < self.accepted_at[record] + TRANSIT_SECONDS for one in seen),
                    "was delivered after it was accepted")
            return "accepted"
        if highest.count == DELIVERY_LIMIT:
            return "at the delivery limit"
        kill_count = sum(abs(at - highest.latest) < UNSETTLED_SECONDS for at in self.kills)
        if record in self.accepting and kill_count:
            return "accepted, response lost in a kill"
        require(highest.count + min(kill_count, HIDDEN_MAX) >= DELIVERY_LIMIT,
                "was finished too early")
        return "last delivery lost in a kill"

    def check_records(self):
        print(f"  errors of workers: {dict(self.errors)}")
        outcomes = collections.Counter(map(self.outcome, self.values))
        poison_count = sum(value == "poison" for value in self.values.values())
        print(f"  {len(self.values)} records ({poison_count} poison), "
              f"{sum(map(len, self.deliveries.values()))} deliveries, lag 0: {dict(outcomes)}")
