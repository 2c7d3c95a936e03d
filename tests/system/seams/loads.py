"""Applications that use librdkafka, and record what they have sent, received and committed.

Each has check(), which raises its failure, stop(), which waits for its last responses, and kill().
"""
import contextlib
import itertools
import subprocess
import threading
import time

from confluent_kafka import Consumer, KafkaError, KafkaException, Producer, TopicPartition
from seams.checks import Record

from harness.loads import traffic
from harness.logs import quiet_log

SECONDS = 120
BATCH_BYTES = 4096
PARTITIONS = range(2)
# Short waits, so that the clients follow each change of a leader.
CLIENT = {"log_level": 0, "reconnect.backoff.max.ms": 200, "allow.auto.create.topics": False,
          "topic.metadata.refresh.interval.ms": 500, "socket.connection.setup.timeout.ms": 2000}
CONSUMER = {**CLIENT, "enable.auto.commit": False, "isolation.level": "read_committed",
            "fetch.wait.max.ms": 100, "fetch.error.backoff.ms": 100}


def record_of(message):
    """Latin-1 accepts the binary records of the internal topics, too."""
    key, value = (None if data is None else data.decode("latin-1").rstrip(" ")
                  for data in (message.key(), message.value()))
    offset = -1 if message.offset() is None else message.offset()
    return Record(message.topic(), message.partition(), offset, key, value)


class Writer(traffic.Producer):
    """An idempotent producer. With `is_table`, ten records in a row have one key, which is never
    used again, and every third key ends with a tombstone."""

    def __init__(self, servers, name, topic, *, per_second=50, size=100, is_table=False, linger_ms=5):
        super().__init__(servers, topic, len(PARTITIONS), per_second=per_second)
        self.name_in_history, self.size, self.is_table = name, size, is_table
        self.name = name
        self.records = []  # in the order of `acks`
        self.throttle_count = 0
        self.producer = Producer({
            **CLIENT, "bootstrap.servers": servers, "client.id": name, "enable.idempotence": True,
            "batch.size": BATCH_BYTES, "linger.ms": linger_ms, "throttle_cb": self.count_throttle})

    def count_throttle(self, event):
        self.throttle_count += event.throttle_time > 0

    def send(self, number, value):
        def delivered(error, message):
            if error:
                self.failures.append((number, error.name()))
                return
            self.records.append(record_of(message))
            self.acked(number, message.partition(), message.offset())
        series = number // 10 if self.is_table else number
        value = None if self.is_table and number % 30 == 29 else value.ljust(self.size)
        self.producer.produce(self.topic, value, f"{self.name_in_history}/{series}",
                              self.target(series), delivered)

    def after_step(self):
        self.producer.poll(0.02)

    def flush(self):
        self.producer.flush(SECONDS)

    def progress(self):
        return len(self.acks)


class Loop(threading.Thread):
    """Calls step() until stop(), and then finish()."""

    def __init__(self, name):
        super().__init__(name=name, daemon=True)
        self.stopping, self.problem = threading.Event(), None

    def run(self):
        try:
            while not self.stopping.is_set():
                self.step()
            self.finish()
        except Exception as problem:  # pylint: disable=broad-except
            self.problem = problem

    def finish(self):
        pass

    def check(self):
        assert self.problem is None, f"{self.name}: {self.problem!r}"

    def stop(self):
        self.kill()
        if self.ident:
            self.join(SECONDS)
        self.check()
        assert not self.is_alive(), f"{self.name} does not end within {SECONDS} s"

    def kill(self):
        self.stopping.set()


class Transactor(Loop):
    """Each transaction writes to all partitions of `topics`. As a thread it aborts every third one,
    whose records have the keys of the two before. Without start(), the test calls each step.

    Two errors are fatal in librdkafka: the next batch after a partition has lost the producer's
    last one, and an abort after a deleted topic could not be added (its issue 4849). With
    `may_restart` a new producer continues; otherwise the test fails."""

    def __init__(self, servers, name, topics, *, may_restart=False):
        super().__init__(name)
        self.topics, self.may_restart = topics, may_restart
        self.number, self.sent_count = -1, 0
        self.open, self.committed, self.aborted = [], [], []
        self.pending = self.offset = None  # of the group with the name of the producer
        self.config = {**CLIENT, "bootstrap.servers": servers, "client.id": name,
                       "transactional.id": name, "transaction.timeout.ms": 600_000}
        self.connect()

    def connect(self):
        self.producer = Producer(self.config, logger=quiet_log())
        for topic in self.topics:
            self.producer.list_topics(topic, timeout=SECONDS)
        self.producer.init_transactions(SECONDS)

    def begin(self):
        self.number += 1
        self.producer.begin_transaction()
        self.write()

    def begin_with_offset(self):
        """With a new producer: an old one hangs if it has cached a group coordinator that has left
        the cluster since (librdkafka issue 5511)."""
        self.connect()
        self.begin()
        self.pending = self.number
        with contextlib.closing(Consumer({"group.id": self.name, "log_level": 0})) as consumer:
            self.producer.send_offsets_to_transaction(
                [TopicPartition(self.topics[0], 0, self.pending)],
                consumer.consumer_group_metadata(), SECONDS)

    def write(self):
        """Returns when each record is acknowledged or has failed. end() reports failures."""
        with contextlib.suppress(KafkaException):
            for topic, partition in itertools.product(self.topics, PARTITIONS):
                self.sent_count += 1
                record = Record(topic, partition, -1, f"{self.name}/{self.number // 3}",
                                f"{self.name}/{self.number}/{self.sent_count}")
                self.producer.produce(topic, record.value, record.key, partition)
                self.open.append(record)
            assert self.producer.flush(SECONDS) == 0, f"{self.name} has no response in {SECONDS} s"

    def end(self, commits):
        """True if it is committed."""
        finish = self.producer.commit_transaction if commits else self.producer.abort_transaction
        try:
            finish(SECONDS)
        except KafkaException as problem:
            error = problem.args[0]
            if error.txn_requires_abort():
                return self.end(False)
            is_known = error.code() == KafkaError.OUT_OF_ORDER_SEQUENCE_NUMBER or (
                error.code() == KafkaError.INVALID_TXN_STATE and not commits)
            if not (self.may_restart and is_known):
                raise
            commits = False
            self.connect()
        (self.committed if commits else self.aborted).extend(self.open)
        if commits and self.pending is not None:
            self.offset = self.pending
        self.open, self.pending = [], None
        return commits

    def step(self):
        self.begin()
        time.sleep(0.1)
        self.end(self.number % 3 != 2)

    def progress(self):
        return len(self.committed)


class Member(Loop):
    """A read_committed consumer in a group, which commits after each poll. While `is_asleep`, it
    stays in the group and fetches nothing."""

    def __init__(self, servers, group, topic, *, protocol="classic", reset="earliest"):
        super().__init__(group)
        self.topic, self.is_asleep, self.is_paused = topic, False, False
        self.received, self.errors = [], []
        self.commits = {}  # partition -> the last acknowledged offset
        classic = {"session.timeout.ms": 10_000, "heartbeat.interval.ms": 300}
        self.consumer = Consumer({
            **CONSUMER, "bootstrap.servers": servers, "client.id": group, "group.id": group,
            "group.protocol": protocol, "auto.offset.reset": reset,
            "max.partition.fetch.bytes": BATCH_BYTES,
            **(classic if protocol == "classic" else {})})
        self.consumer.subscribe([topic])

    def step(self):
        if self.is_paused != (is_asleep := self.is_asleep):
            (self.consumer.pause if is_asleep else self.consumer.resume)(self.consumer.assignment())
            self.is_paused = is_asleep
        ends = {}
        for message in self.consumer.consume(1000, 0.2):
            if message.error():
                self.errors.append(message.error())
            else:
                self.received.append(record_of(message))
                ends[message.partition()] = message.offset() + 1
        if ends:
            self.commit([TopicPartition(self.topic, *end) for end in ends.items()])

    def commit(self, offsets):
        try:
            for result in self.consumer.commit(offsets=offsets, asynchronous=False):
                if result.error is None:
                    self.commits[result.partition] = result.offset
        except KafkaException as problem:
            assert not problem.args[0].fatal(), str(problem)

    def finish(self):
        self.consumer.close()

    def progress(self):
        return len(self.received)


class Copier:
    """`glasslog txn copy`, which uses transaction.version 2, unlike librdkafka."""
    name = "copier"

    def __init__(self, cluster, source, target):
        self.command = [cluster.binary, "txn", "copy", "-b", cluster.bootstrap(), "--from", source,
                        "--to", target, "--group", self.name, "--transactional-id", self.name]
        self.process = None

    def start(self):
        self.process = subprocess.Popen(self.command, stdout=subprocess.PIPE,
                                        stderr=subprocess.STDOUT, text=True)

    def check(self):
        assert self.process.poll() is None, f"txn copy ended: {self.process.stdout.read()}"

    def stop(self):
        self.check()
        self.process.terminate()
        self.process.communicate(timeout=SECONDS)

    def kill(self):
        self.process.kill()
        self.process.wait()


def read(servers, topics):
    """{topic: [Record]}: what a read_committed consumer receives from the start of each partition.
    `topics` has the numbers of partitions."""
    consumer = Consumer({**CONSUMER, "bootstrap.servers": servers, "group.id": "audit",
                         "enable.partition.eof": True, "auto.offset.reset": "error"})
    left = {(topic, index) for topic, count in topics.items() for index in range(count)}
    consumer.assign([TopicPartition(topic, index, -2) for topic, index in left])
    logs, deadline = {topic: [] for topic in topics}, time.monotonic() + SECONDS
    try:
        while left:
            assert time.monotonic() < deadline, f"{sorted(left)} were not read within {SECONDS} s"
            for message in consumer.consume(10_000, 0.05):
                if not message.error():
                    logs[message.topic()].append(record_of(message))
                    continue
                assert message.error().code() == KafkaError._PARTITION_EOF, str(message.error())
                left.discard((message.topic(), message.partition()))
    finally:
        consumer.close()
    return {topic: sorted(log, key=lambda record: record[:3]) for topic, log in logs.items()}
