"""kill -9 of transaction coordinators, leaders and clients under a read-process-write chain.

    librdkafka -> topic 0 -> stage 1 -> topic 1 -> stage 2 -> topic 2 -> stage 3 -> topic 3

A stage is a group of two `glasslog txn copy` processes. librdkafka reads the last topic all the
time with read_committed, and all topics at the end: each must have every record once, in the order
of its key. The append times in the logs show which kills were inside a transaction.
"""
import collections
import contextlib
import random
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor
from typing import NamedTuple

import pytest
from confluent_kafka import KafkaError, Producer, TopicPartition
from transactions.common import CONFIG, reader

from harness import admins
from harness.protocol import batches
from harness.waiting import now_ms

NODES = {**CONFIG, "offsets.topic.replication.factor": 3, "min.insync.replicas": 2,
         "broker.session.timeout.ms": 1200, "broker.heartbeat.interval.ms": 200,
         "replica.fetch.backoff.ms": 100, "group.min.session.timeout.ms": 1000,
         "group.consumer.min.session.timeout.ms": 1500, "group.consumer.session.timeout.ms": 1500,
         "group.consumer.min.heartbeat.interval.ms": 200,
         "group.consumer.heartbeat.interval.ms": 200}
PROTOCOLS = ("classic", "consumer", "classic")  # of the stages
VICTIMS = ("coordinator", "leader", "client")
PARTITIONS = range(4)
KEY_COUNT = 40
ROUND_RECORDS = 500
SECONDS = 120


class Kill(NamedTuple):
    """`topic` is the output of the transaction that was seen open just before."""
    kind: str
    topic: str
    producer_id: int
    time_ms: int


class Worker:
    """One process of a stage. Its name is its transactional id."""

    def __init__(self, cluster, stage, letter):
        self.name, self.output = f"stage-{stage}{letter}", f"topic-{stage}"
        self.log_path = cluster.scratch / f"{self.name}.log"
        protocol = PROTOCOLS[stage - 1]
        self.command = [
            cluster.binary, "txn", "copy", "-b", cluster.bootstrap(),
            "--from", f"topic-{stage - 1}",
            "--to", self.output, "--group", f"stage-{stage}", "--transactional-id", self.name,
            "--group-protocol", protocol, "--transaction-timeout", "10000",
            *(["--session-timeout", "1500"] if protocol == "classic" else [])]
        self.start()

    def start(self):
        with open(self.log_path, "ab") as log:
            self.process = subprocess.Popen(self.command, stdout=log, stderr=log)

    def kill(self):
        self.process.kill()
        self.process.wait()

    def check_alive(self):
        assert self.process.poll() is None, (
            f"{self.name} ended with status {self.process.returncode}:\n"
            f"{self.log_path.read_text()[-1000:]}")


class Reader:
    """Checks each committed record of a topic: record n has the key n % KEY_COUNT."""

    def __init__(self, servers, topic, isolation="read_committed"):
        self.topic, self.count, self.ended = topic, 0, set()
        self.next = list(range(KEY_COUNT)) if isolation == "read_committed" else None
        self.consumer = reader(servers, isolation=isolation, more={
            "reconnect.backoff.max.ms": 200, "topic.metadata.refresh.interval.ms": 500,
            "fetch.error.backoff.ms": 50})
        self.consumer.assign([TopicPartition(topic, index, 0) for index in PARTITIONS])

    def poll(self):
        for record in self.consumer.consume(10_000, 0.02):
            if not record.error():
                self.take(int(record.key()), int(record.value()))
            elif record.error().code() == KafkaError._PARTITION_EOF:
                self.ended.add(record.partition())

    def take(self, key, number):
        self.count += 1
        if self.next:
            assert number == self.next[key], \
                f"{self.topic} has record {number} in place of {self.next[key]}"
            self.next[key] += KEY_COUNT

    def close(self):
        self.consumer.close()


class Chain:
    """The workers, the producer of the first topic, and the reader of the last one."""

    def __init__(self, cluster, stack):
        self.cluster, self.workers, self.sent_count = cluster, {}, 0
        for stage in range(1, len(PROTOCOLS) + 1):
            for letter in "ab":
                worker = Worker(cluster, stage, letter)
                stack.callback(worker.kill)
                self.workers[worker.name] = worker
        self.producer = Producer({"bootstrap.servers": cluster.bootstrap(), "log_level": 0,
                                  "enable.idempotence": True, "reconnect.backoff.max.ms": 200})
        self.producer.list_topics("topic-0", timeout=SECONDS)
        self.reader = stack.enter_context(
            contextlib.closing(Reader(cluster.bootstrap(), f"topic-{len(PROTOCOLS)}")))

    def feed(self, count):
        for _ in range(count):
            key = self.sent_count % KEY_COUNT
            self.producer.produce("topic-0", str(self.sent_count), str(key), key % len(PARTITIONS))
            self.sent_count += 1
            time.sleep(0.002)

    def wait_until(self, fact, text):
        deadline = time.monotonic() + SECONDS
        while not fact():
            for process in (*self.workers.values(), *self.cluster.running()):
                process.check_alive()
            assert time.monotonic() < deadline, (
                f"{text} within {SECONDS} s; {self.reader.count} of "
                f"{self.sent_count} records have arrived")
            self.producer.poll(0)
            self.reader.poll()

    def drain(self):
        self.wait_until(lambda: self.reader.count == self.sent_count, "the chain does not finish")

    def strike(self, kind, stage, chance):
        """One round. Returns the Kill, or None if no transaction of the stage was seen open."""
        with ThreadPoolExecutor() as pool:
            feeding = pool.submit(self.feed, ROUND_RECORDS)
            time.sleep(chance.uniform(0, 0.3))
            found = []
            while not found and not feeding.done():
                found = [row for row in self.cluster.open_transactions()
                         if row[1].startswith(f"stage-{stage}")]
                time.sleep(0.002)
            if not found:
                return None
            coordinator, name, producer_id = chance.choice(found)
            worker = self.workers[name]
            leader = self.cluster.node(chance.choice(self.cluster.topic(worker.output))[1])
            victim = {"coordinator": coordinator, "leader": leader, "client": worker}[kind]
            victim.process.kill()
            kill = Kill(kind, worker.output, producer_id, now_ms())
            victim.kill()
            feeding.result()
        # In half of the rounds, the chain must finish without the victim.
        if chance.random() < 0.5 and kind != "client":
            self.drain()
        victim.start()
        self.drain()
        self.wait_until(self.is_in_sync, "the replicas are not in sync")
        return kill

    def is_in_sync(self):
        return not any(self.cluster.out_of_sync(topic)
                       for topic in (*topics(), "__consumer_offsets", "__transaction_state"))


def topics():
    return [f"topic-{number}" for number in range(len(PROTOCOLS) + 1)]


@pytest.mark.timeout(900)
def test_a_chain_is_exactly_once_through_kills(cluster, options):
    chance, kills = random.Random(options.seed), []
    nodes = cluster(3, NODES)
    with contextlib.ExitStack() as stack:
        with admins.connect(nodes.bootstrap()) as admin:
            for topic in topics():
                admin.create(topic, len(PARTITIONS), {"message.timestamp.type": "LogAppendTime"}, 3)
                nodes.wait_until_in_sync(topic)
        chain = Chain(nodes, stack)
        chain.feed(KEY_COUNT)
        chain.drain()
        rounds, attempt_count = options.count(3, 100), 0
        while len(kills) < rounds or count_hits(nodes, kills).total() < rounds // 2:
            attempt_count += 1
            assert attempt_count <= 2 * rounds + 10, "too few kills were inside a transaction"
            began, stage = time.monotonic(), chance.randint(1, len(PROTOCOLS))
            if kill := chain.strike(VICTIMS[len(kills) % 3], stage, chance):
                kills.append(kill)
                print(f"  round {len(kills)}: {kill.kind} of stage {stage}, "
                      f"{time.monotonic() - began:.1f} s")
        chain.drain()
        chain.wait_until(lambda: not any(end is None for topic in topics()[1:]
                                         for *_, end in transaction_spans(nodes.node(1), topic)),
                         "a transaction has no marker")
        check_topics(chain)
        hits = count_hits(nodes, kills)
        print(
            f"  {hits.total()} of {len(kills)} kills were between the first record of a "
            f"transaction and its marker: "
            f"{', '.join(f'{hits[kind]} of a {kind}' for kind in VICTIMS)}")


def count_records(chain, topic, isolation):
    with contextlib.closing(Reader(chain.cluster.bootstrap(), topic, isolation)) as one:
        def is_read():
            one.poll()
            return len(one.ended) == len(PARTITIONS)
        chain.wait_until(is_read, f"{topic} is not read")
        return one.count


def check_topics(chain):
    for topic in topics():
        count = count_records(chain, topic, "read_committed")
        assert count == chain.sent_count, f"{topic} has {count} of {chain.sent_count} records"
        aborted = count_records(chain, topic, "read_uncommitted") - count
        print(
            f"  {topic}: {count} committed records, each once and in order; {aborted} aborted ones")


def transaction_spans(node, topic):
    """[(producer id, time of the first batch, time of the marker or None)] in all partitions."""
    spans = []
    for index in PARTITIONS:
        starts = {}
        for batch in batches.each(node.data / f"{topic}-{index}"):
            if not batch.is_marker:
                starts.setdefault(batch.producer_id, batch.max_timestamp)
            elif batch.producer_id in starts:
                spans.append((batch.producer_id, starts.pop(batch.producer_id),
                              batch.max_timestamp))
        spans += [(*start, None) for start in starts.items()]
    return spans


def count_hits(cluster, kills):
    """For each kind, the number of kills during a transaction of the observed producer."""
    spans = {topic: transaction_spans(cluster.node(1), topic) for topic in topics()[1:]}
    return collections.Counter(
        kill.kind for kill in kills
        if any(producer_id == kill.producer_id and end and start <= kill.time_ms < end
               for producer_id, start, end in spans[kill.topic]))
