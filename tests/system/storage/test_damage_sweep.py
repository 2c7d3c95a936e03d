"""One file of one node is damaged, and the rule of docs/explanation/damage.md is judged.

    pytest tests/system/storage/test_damage_sweep.py -m manual --count 100 --seed 1 -n 3
    pytest tests/system/storage/test_damage_sweep.py -m manual --count 10 --kafka -rx

A case is ROLE-FILE-DAMAGE-STOP; -k selects one of those that are drawn. With --kafka, a breach of
the rule is recorded as an expected failure.
"""
import random
import re
import shutil
import signal
import time

import confluent_kafka
import pytest
from confluent_kafka import TopicPartition
from confluent_kafka.admin import AdminClient, NewTopic
from storage.damage import METADATA, Case, draw, inflict

from harness.programs import Command
from harness.protocol import batches
from harness.waiting import eventually
from harness.web import get

pytestmark = pytest.mark.timeout(900)

TOPICS = {"orders": {"segment.bytes": 1 << 20}, "events": {},
          "table": {"cleanup.policy": "compact", "segment.ms": 100, "min.cleanable.dirty.ratio": 0.01}}
INTERNAL = ("__consumer_offsets", "__transaction_state")
NODES = {"single": 1, "voter": 3, "leader": ["controller"] + ["broker"] * 3}
NODES["follower"] = NODES["leader"]
QUIET = {"log_level": 0, "reconnect.backoff.max.ms": 300, "topic.metadata.refresh.interval.ms": 1000}
PATIENCE_SECONDS = 60
# A lone node that has not served the records by then has refused them.
REFUSAL_SECONDS = 8


def settings(replica_count, is_durable):
    in_sync = min(replica_count, 2)
    return {"offsets.topic.num.partitions": 1, "transaction.state.log.num.partitions": 1,
            "offsets.topic.replication.factor": replica_count, "min.insync.replicas": in_sync,
            "transaction.state.log.replication.factor": replica_count,
            "transaction.state.log.min.isr": in_sync, "broker.session.timeout.ms": 4000,
            "broker.heartbeat.interval.ms": 500, "log.cleaner.backoff.ms": 200,
            "replica.high.watermark.checkpoint.interval.ms": 500,
            # As in Kafka, deleted records return if a broker is killed before this checkpoint.
            "log.flush.start.offset.checkpoint.interval.ms": 300,
            "metadata.log.max.record.bytes.between.snapshots": 2000,
            "glasslog.scrub.interval.ms": 3000, "glasslog.metrics.listener": "127.0.0.1:0",
            "glasslog.durable.acks": str(is_durable).lower(),
            **({"log.flush.interval.messages": 1} if is_durable else {})}


def holds(fact, seconds=PATIENCE_SECONDS):
    try:
        return eventually(fact, "", seconds)
    except AssertionError:
        return False


class Clients:
    """Writes to a cluster, and knows what it must return."""

    def __init__(self, nodes):
        self.nodes = nodes
        self.config = {"bootstrap.servers": nodes.bootstrap(), **QUIET}
        self.written = {topic: [] for topic in TOPICS}  # the committed (offset, key, value)
        self.log_start = self.commit = 0

    def write(self, part):
        """Two parts fill the first segment of orders. Each has an aborted transaction."""
        admin = AdminClient(self.config)
        if part == 1:
            replicas = [[node.id for node in self.nodes.brokers()]]
            new = [NewTopic(name, 1, replica_assignment=replicas, config=config)
                   for name, config in TOPICS.items()]
            for created in admin.create_topics(new).values():
                created.result(PATIENCE_SECONDS)
        producer = confluent_kafka.Producer({**self.config, "transactional.id": "writer",
                                             "batch.num.messages": 3, "retry.backoff.max.ms": 200})
        producer.init_transactions(PATIENCE_SECONDS)
        for turn in range(4):
            self.transact(producer, f"{part}.{turn}", is_aborted=turn == 1)
        self.log_start, self.commit = 7 * part, 40 * part
        start = TopicPartition("orders", 0, self.log_start)
        eventually(lambda: [one.result() for one in admin.delete_records([start]).values()],
                   "no records are deleted")
        consumer = self.consumer()
        eventually(lambda: consumer.commit(offsets=[TopicPartition("orders", 0, self.commit)],
                                           asynchronous=False), "no offset is committed")
        consumer.close()

    def transact(self, producer, name, is_aborted):
        def note(error, record):
            assert error is None, error
            if not is_aborted:
                self.written[record.topic()].append((record.offset(), record.key(), record.value()))
        producer.begin_transaction()
        for topic in TOPICS:
            for number in range(20):
                value = f"{name}.{number}".encode().ljust(8000 if topic == "orders" else 50, b".")
                producer.produce(topic, value, b"%d" % (number % 8), on_delivery=note)
        assert producer.flush(PATIENCE_SECONDS) == 0
        (producer.abort_transaction if is_aborted else producer.commit_transaction)(PATIENCE_SECONDS)
        time.sleep(0.15)  # The compacted topic begins a new segment.

    def consumer(self):
        return confluent_kafka.Consumer({
            **self.config, "group.id": "readers", "enable.auto.commit": False, "fetch.wait.max.ms": 50,
            "enable.partition.eof": True, "isolation.level": "read_committed"})

    def is_complete(self, topic, rows):
        expected = [row for row in self.written[topic] if topic != "orders" or row[0] >= self.log_start]
        if topic == "table":
            return {row[1]: row for row in rows} == {row[1]: row for row in expected}
        return rows == expected

    def breaches(self, may_refuse):
        """Reads everything. A node that refuses returns neither the end of a log nor an offset."""
        seconds = REFUSAL_SECONDS if may_refuse else PATIENCE_SECONDS
        consumer, found = self.consumer(), []
        consumer.assign([TopicPartition(topic, 0, confluent_kafka.OFFSET_BEGINNING) for topic in TOPICS])
        rows, ended = {topic: [] for topic in TOPICS}, set()
        deadline = time.monotonic() + seconds
        while time.monotonic() < deadline and not all(self.is_complete(*one) for one in rows.items()):
            record = consumer.poll(0.1)
            if record is not None and not record.error():
                rows[record.topic()].append((record.offset(), record.key(), record.value()))
            elif record is not None and record.error().code() == confluent_kafka.KafkaError._PARTITION_EOF:
                ended.add(record.topic())
        for topic, got in rows.items():
            first = self.log_start if topic == "orders" else 0
            wrong = [row[0] for row in got if row not in self.written[topic] or row[0] < first]
            skipped = topic != "table" and got != [r for r in self.written[topic] if r[0] >= first][:len(got)]
            if wrong or skipped:
                found.append(f"wrong data: {topic} skips records, or returns others at {wrong[:5]}")
            elif not self.is_complete(topic, got) and (topic in ended or not may_refuse):
                found.append(f"lost: {topic} returns only {len(got)} records")
        committed = holds(lambda: self.committed(consumer), seconds)
        if committed != [self.commit] and (committed or not may_refuse):
            found.append(f"wrong data: the committed offset is {committed}, not {self.commit}")
        consumer.close()
        return found

    @staticmethod
    def committed(consumer):
        return [one.offset for one in consumer.committed([TopicPartition("orders", 0)], 2) if not one.error]


def leader_of(nodes, topic):
    return next((row[1] for row in nodes.topic(topic)), -1)


def is_in_sync(nodes):
    return not any(nodes.out_of_sync(topic) for topic in (*TOPICS, *INTERNAL))


def stop(some, how):
    """All at once. The last voter of a quorum can wait for the others, and is then killed."""
    for node in some:
        node.process.send_signal(signal.SIGTERM if how == "clean" else signal.SIGKILL)
    holds(lambda: not any(node.is_running() for node in some), 20)
    for node in some:
        node.end()


def has_noticed(node, path):
    """A warning names the file or its log, and a metric counts it unless the node has ended."""
    subject = path.name if path.parent == node.data else path.parent.name
    if not any(subject in line and re.search("WARN|ERROR|^glasslog broker:", line)
               for line in node.log().splitlines()):
        return False
    if node.is_kafka or not node.is_running():
        return True
    address = re.search(r"http://([\d.:]+)", node.log())[1]
    return re.search(r"(?m)^glasslog_storage_(damage_found|torn_tails)_total [1-9]", get(address, "/metrics"))


def is_like_a_crash(case, is_durable):
    """A power loss can take the end of a file that is not synced, so nobody can tell."""
    if case.stop == "clean" or case.damage not in ("shortened", "outdated"):
        return False
    is_active = case.file in ("active_segment", "offsets_segment", "transactions_segment")
    return case.file.endswith("seal") or (is_active and not is_durable)


def stored_batches(data, pattern):
    """The bytes of the files with the records of the logs that no compaction changes."""
    folders = ("orders-0", "events-0", METADATA, *(f"{topic}-0" for topic in INTERNAL))
    return {name: b"".join(path.read_bytes() for path in sorted(data.glob(f"{name}*/{pattern}")))
            for name in folders}


class Play:
    def __init__(self, cluster, options, case):
        self.case, self.chance = case, random.Random(f"{options.seed} {case}")
        self.is_single = case.role == "single"
        self.is_durable = self.is_single or self.chance.random() < 0.5
        self.nodes = cluster(NODES[case.role], settings(1 if self.is_single else 3, self.is_durable),
                             is_kafka=options.kafka)
        self.brokers, self.clients = self.nodes.brokers(), Clients(self.nodes)
        folder = case.kind.folder
        self.topic = "orders" if folder in ("", METADATA) else folder.removesuffix("-0")

    def prepare(self):
        """Returns the victim. A restart between two parts leaves an older version of each file."""
        self.clients.write(1)
        stop(self.brokers, "clean")
        for node in self.brokers:
            shutil.copytree(node.data, node.scratch / "earlier")
            node.launch()
        eventually(lambda: is_in_sync(self.nodes), "the brokers do not return", 200)
        self.clients.write(2)
        eventually(lambda: is_in_sync(self.nodes) and not self.differences(), "the replicas differ")
        time.sleep(1)  # Compaction and the checkpoints catch up.
        leader = self.nodes.node(leader_of(self.nodes, self.topic))
        if self.case.role == "follower":
            return self.chance.choice([node for node in self.brokers if node is not leader])
        return self.chance.choice(self.brokers) if self.case.role == "voter" else leader

    def run(self):
        """Returns the breaches of the rule, or None if the damage would change no file. Except for a
        follower, all brokers stop, and the damaged one returns first."""
        victim = self.prepare()
        others = [] if self.case.role == "follower" else [n for n in self.brokers if n is not victim]
        stop([victim, *others], self.case.stop)
        path = inflict(self.case, victim.data, victim.scratch / "earlier", self.chance)
        if path is None:
            return None
        print(f"damaged {path}; durable: {self.is_durable}")
        kept = {name: [one.data for one in batches.each(victim.data / name)]
                for name in stored_batches(victim.data, "*.log")}
        for node in (victim, *others):
            node.launch()
            time.sleep(20 if node.is_kafka else 1.5)
        found = self.clients.breaches(may_refuse=self.is_single)
        found += self.judge_lone_node(victim, kept) if self.is_single else self.judge_cluster(victim)
        if not is_like_a_crash(self.case, self.is_durable) and not holds(lambda: has_noticed(victim, path), 20):
            found.append("silent: no warning names the file, or no metric counts it")
        return found if found or self.is_single else self.judge_as_leader(victim)

    def judge_lone_node(self, victim, kept):
        now = stored_batches(victim.data, "*.log*")
        return [f"destroyed: {name} lacks a batch that it had after the damage"
                for name, before in kept.items() if any(one[17:] not in now[name] for one in before)]

    def differences(self):
        def content(node, topic):
            return [one.data for one in batches.each(node.data / f"{topic}-0")
                    if topic != "orders" or one.base >= self.clients.log_start]
        return [topic for topic in ("orders", "events", *INTERNAL)
                if any(content(node, topic) != content(self.brokers[0], topic) for node in self.brokers)]

    def is_verified(self, victim):
        """The comparison reads every replica, so a broker meets damage that no client has read."""
        glasslog = self.nodes.run
        return victim.is_kafka or (glasslog("verify", code=None).returncode == 0
                                   and Command(victim.binary)("verify", victim.data, code=None).returncode == 0)

    def judge_cluster(self, victim):
        ended = [node.id for node in self.nodes.nodes if not node.is_running()]
        if ended:
            return [f"stopped: nodes {ended} have ended; the damaged one is {victim.id}"]
        if holds(lambda: is_in_sync(self.nodes) and self.is_verified(victim) and not self.differences()):
            return []
        return [f"not repaired: in sync {is_in_sync(self.nodes)}, different {self.differences()}, "
                f"verified {self.is_verified(victim)}"]

    def judge_as_leader(self, victim):
        """Damage to an index or a checkpoint shows only when the replica serves clients."""
        if self.case.role == "voter":
            return []
        for _ in range(2):
            leader = self.nodes.node(eventually(lambda: max(leader_of(self.nodes, self.topic), 0), "no leader"))
            if leader is victim:
                break
            leader.stop()
            eventually(lambda old=leader: leader_of(self.nodes, self.topic) not in (-1, old.id), "no successor")
        return self.clients.breaches(may_refuse=False)


def pytest_generate_tests(metafunc):
    if "drawn" in metafunc.fixturenames:
        given = metafunc.config.option
        metafunc.parametrize("drawn", draw(given.seed, given.count or 10, given.kafka), ids=str)


@pytest.mark.manual
def test_a_drawn_damage_does_no_harm(cluster, options, drawn):
    breaches = Play(cluster, options, drawn).run()

    if breaches is None:
        pytest.skip("this damage would change no file")
    if breaches and options.kafka:
        pytest.xfail("; ".join(breaches))
    assert not breaches


@pytest.mark.parametrize("case", [Case("leader", "log_starts", "flip", "clean"),
                                  Case("follower", "sealed_segment", "zeroed", "kill"),
                                  Case("single", "txn_index", "missing", "clean")], ids=str)
def test_a_typical_damage_does_no_harm(cluster, options, case):
    assert Play(cluster, options, case).run() == []
