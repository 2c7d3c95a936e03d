"""Reports about Kafka in ZooKeeper mode."""
import contextlib
import itertools
import json

import pytest
from confluent_kafka import Consumer, KafkaError, KafkaException, Producer, TopicPartition

from harness.cluster import random_id
from harness.logs import quiet_log
from harness.protocol import requests
from harness.protocol.requests import TOPIC, batch
from harness.zookeeper.brokers import BROKERS, ENSEMBLE, REPLICAS, WAIT_SECONDS, ZooKeeperBrokers

pytestmark = pytest.mark.manual

REASSIGN = "/admin/reassign_partitions"
OFFSETS, TRANSACTIONS = "__consumer_offsets", "__transaction_state"
GROUP, TRANSACTION = 0, 1  # the key types of FindCoordinator
NOT_COORDINATOR = 16
CONFIG = {**BROKERS, "zookeeper.session.timeout.ms": 8000, "min.insync.replicas": 1,
          "offsets.topic.replication.factor": 2, "transaction.state.log.num.partitions": 3,
          "auto.create.topics.enable": "false"}


class Peer(requests.Peer):
    produce_version = 11  # the newest of Kafka 3.9


class Site(ZooKeeperBrokers):
    """Three brokers on three servers."""

    def __init__(self, binary, makers, ensemble, config):
        super().__init__(binary, makers, ensemble, config)
        self.ensemble = ensemble

    def others(self):
        """The brokers that are not the controller."""
        controller = self.wait_until_calm()
        return [node for node in self.nodes if node is not controller]

    def topic_with_record(self, name, replicas):
        self.create_topic(name, [replicas])
        self.wait_until_in_sync(name)
        Peer(self.node(replicas[0])).produce(name, batch([(None, b"first")]))
        return name

    def leader(self, topic):
        """The Peer of the leader of partition 0."""
        number = self.wait(f"a leader of {topic}",
                           lambda: next((row[1] for row in self.topic(topic)[:1] if row[1] > 0), 0))
        return Peer(self.node(number))

    def wait_for_replicas(self, topic, replicas):
        self.wait(f"{topic} to move to {replicas}",
                  lambda: self.read(f"/brokers/topics/{topic}")["partitions"]["0"] == replicas)
        self.wait_until_in_sync(topic)

    def move(self, topic, replicas):
        Peer(self.wait_until_calm()).reassign(topic, replicas)
        self.wait_for_replicas(topic, replicas)

    def coordinator(self, key, key_type):
        def find():
            found = Peer(self.running()[0]).ask("FindCoordinator", 3, key=key, key_type=key_type)
            return not found.error_code and self.node(found.node_id)
        return self.wait(f"the coordinator of {key}", find)

    def write(self, path, value):
        """Creates or sets a znode, as tools did before Kafka had an admin client."""
        write = self.zookeeper.set if self.zookeeper.exists(path) else self.zookeeper.create
        write(path, json.dumps(value).encode())

    @contextlib.contextmanager
    def election(self):
        """Waits for the controller that the block causes, until it has created a topic."""
        epoch = self.read("/controller_epoch")
        yield
        self.wait("an election", lambda: self.read("/controller_epoch") > epoch)

        def has_created():
            with self.wait_until_calm().ask() as connection:
                return connection.create_topic(f"after-{random_id()}", 3000)[0] == 0
        self.wait("the new controller to create a topic", has_created, pause=0.5)

    def restart(self, node):
        node.start()
        self.wait_until_calm()

    def expect_deleted(self, topic):
        """Its znodes go, and a new topic with its name has only new records."""
        self.wait(f"the deletion of {topic}",
                  lambda: not self.zookeeper.exists(f"/admin/delete_topics/{topic}"))
        self.topic_with_record(topic, [1, 2, 3])
        assert len(self.leader(topic).read(topic)) == 1, "old records have returned"


@pytest.fixture
def site(cluster, options):
    """All of its brokers must still run after the test."""
    started = cluster.on_zookeeper(cluster.ensemble(config=ENSEMBLE), CONFIG,
                                   "apache" if options.apache else "ours", kind=Site)
    started.wait_seconds = 60
    yield started
    for node in started.nodes:
        node.check_alive()


def reassignment(*moves):
    """moves: a topic, a partition and its replicas each."""
    rows = [dict(zip(("topic", "partition", "replicas"), move)) for move in moves]
    return {"version": 1, "partitions": rows}


class Writer(Producer):
    """A transactional producer that sends each value to all three partitions."""

    def __init__(self, site, topic, name):
        super().__init__({"bootstrap.servers": site.bootstrap(), "transactional.id": name,
                          "transaction.timeout.ms": WAIT_SECONDS * 1000}, logger=quiet_log())
        self.topic = topic
        self.init_transactions(site.wait_seconds)

    def send(self, value):
        for partition in range(len(REPLICAS)):
            self.produce(self.topic, value, partition=partition)
        assert self.flush(WAIT_SECONDS) == 0, f"{value} is not acknowledged"

    def begin(self, value):
        self.begin_transaction()
        self.send(value)

    def expect_fenced(self):
        try:
            self.commit_transaction(WAIT_SECONDS)
        except KafkaException as problem:
            assert problem.args[0].code() == KafkaError._FENCED, str(problem)
            return
        raise AssertionError("the old producer has committed")


def consumer(site, isolation="read_committed"):
    return contextlib.closing(Consumer(
        {"bootstrap.servers": site.bootstrap(), "group.id": "reader", "enable.auto.commit": False,
         "isolation.level": isolation, "enable.partition.eof": True}, logger=quiet_log()))


def expect_values(site, topic, values, isolation="read_committed"):
    """In each partition. Reads again until the markers have arrived, but accepts no other value."""
    def has_all():
        seen, ends = [[] for _ in REPLICAS], set()
        with consumer(site, isolation) as reader:
            reader.assign([TopicPartition(topic, index, 0) for index in range(len(seen))])
            while len(ends) < len(seen):
                message = reader.poll(site.wait_seconds)
                assert message is not None, f"{isolation} hangs after {seen}"
                if not message.error():
                    seen[message.partition()].append(message.value().decode())
                elif message.error().code() == KafkaError._PARTITION_EOF:
                    ends.add(message.partition())
        assert all(row == values[:len(row)] for row in seen), f"{isolation} returns {seen}"
        return all(row == values for row in seen)
    site.wait(f"{isolation} to return {values}", has_all)


def test_transactions_survive_the_loss_of_the_controller(site):
    """confluent-kafka-dotnet#1321: a commit, an abort, two open transactions; kill -9 of the
    controller, which coordinates them; one commits, the other's producer is replaced.

    https://github.com/confluentinc/confluent-kafka-dotnet/issues/1321
    """
    topic, victim = "payments", site.wait_until_calm()
    site.create_topic(topic, REPLICAS)
    names = (f"payer-{number}" for number in itertools.count())

    def name_at_victim():
        return site.coordinator(name := next(names), TRANSACTION) is victim and name
    name, old_name = (site.wait("an id at the controller", name_at_victim) for _ in range(2))
    writer, old = Writer(site, topic, name), Writer(site, topic, old_name)
    writer.begin("committed")
    writer.commit_transaction(WAIT_SECONDS)
    writer.begin("aborted")
    writer.abort_transaction(WAIT_SECONDS)
    writer.begin("before")
    old.begin("fenced")
    site.coordinator("reader", GROUP)
    site.wait_until_in_sync(OFFSETS)
    with site.election():
        victim.kill()
    expect_values(site, topic, ["committed"])
    writer.send("after")
    with consumer(site) as reader:
        writer.send_offsets_to_transaction([TopicPartition(topic, 0, 1)],
                                           reader.consumer_group_metadata(), WAIT_SECONDS)
        writer.commit_transaction(WAIT_SECONDS)
        offset = reader.committed([TopicPartition(topic, 0)], WAIT_SECONDS)[0].offset
        assert offset == 1, f"the committed offset is {offset}"
    new = Writer(site, topic, old_name)
    old.expect_fenced()
    new.begin("new")
    new.commit_transaction(WAIT_SECONDS)
    site.restart(victim)
    site.wait("the killed broker to lead again",
              lambda: victim.id in [row[1] for row in site.topic(topic)])
    expect_values(site, topic, ["committed", "before", "after", "new"])
    expect_values(site, topic, ["committed", "aborted", "before", "fenced", "after", "new"],
                  "read_uncommitted")


def test_failed_fencing_does_not_exhaust_the_epoch(site):
    """KAFKA-9666: 100 attempts to fence a producer while the transaction log has too few replicas.

    https://github.com/apache/kafka/pull/8239
    """
    topic = "fencing"
    site.create_topic(topic, REPLICAS)
    old = Writer(site, topic, topic)
    old.begin("fenced")
    site.wait_until_in_sync(TRANSACTIONS)
    setting = ((TOPIC, TRANSACTIONS), "min.insync.replicas")
    controller = Peer(site.wait_until_calm())
    controller.alter(*setting, "3")
    victim = next(node for node in site.others()
                  if node is not site.coordinator(topic, TRANSACTION))
    victim.stop()
    site.wait_until_calm()
    coordinator = Peer(site.coordinator(topic, TRANSACTION))
    for _ in range(100):
        row = coordinator.ask("InitProducerId", 4, transactional_id=topic,
                              transaction_timeout_ms=60_000)
        assert row.error_code != 0, "InitProducerId succeeds without the log"
    controller.alter(*setting, "2")
    _, epoch = coordinator.init_producer(topic)
    assert epoch < 10, f"the epoch has grown to {epoch}"
    old.expect_fenced()
    site.restart(victim)
    print(f"the next epoch is {epoch}")


def test_offsets_follow_their_partition(site):
    """KAFKA-4362: the partition of a group's offsets moves away, and back.

    https://github.com/apache/kafka/pull/2116
    """
    topic = group = site.topic_with_record("commits", [1])
    old = site.coordinator(group, GROUP)
    replicas = site.read(f"/brokers/topics/{OFFSETS}")["partitions"]["0"]
    new = next(node for node in site.nodes if node.id not in replicas)
    assert Peer(old).commit(group, topic, 1) == 0, "the first commit fails"
    site.move(OFFSETS, [new.id])
    site.wait("NOT_COORDINATOR from the old one", lambda: NOT_COORDINATOR == Peer(old).ask(
        "OffsetFetch", 7, group_id=group, topics=None).error_code)
    assert Peer(new).committed(group) == [1], "the new coordinator lacks the offset"
    assert Peer(new).commit(group, topic, 2) == 0, "the second commit fails"
    site.move(OFFSETS, replicas)
    offsets = site.leader(OFFSETS).committed(group)
    assert offsets == [2], f"back at the first brokers, the offsets are {offsets}"


def test_an_election_survives_the_loss_of_the_ensembles_leader(site):
    """KAFKA-13407: kill -9 of the ensemble's leader just after `/controller` is deleted, three
    times.

    https://github.com/apache/kafka/pull/11476
    """
    for _ in range(3):
        leader = site.ensemble.wait_until_calm()
        with site.election():
            site.zookeeper.retry(site.zookeeper.delete, "/controller")
            leader.kill()
        leader.launch()


def test_a_deletion_completes_although_the_topic_grows(site):
    """KAFKA-6612: a tool adds a partition while the topic's deletion waits for a stopped broker.

    https://github.com/apache/kafka/pull/4666
    """
    topic, victim = site.topic_with_record("doomed", [1, 2, 3]), site.others()[0]
    victim.stop()
    site.write(f"/admin/delete_topics/{topic}", None)
    site.wait("the deletion to begin", lambda: not site.topic(topic))
    znode = site.read(f"/brokers/topics/{topic}")
    znode["partitions"]["1"] = [1, 2, 3]
    site.write(f"/brokers/topics/{topic}", znode)
    site.restart(victim)
    site.expect_deleted(topic)


def test_a_malformed_reassignment_does_not_block_the_next(site):
    """KAFKA-4914: strings instead of numbers in `/admin/reassign_partitions`; a new controller.

    https://github.com/apache/kafka/pull/2708
    """
    topic = site.topic_with_record("typed", [1])
    site.write(REASSIGN, reassignment((topic, "0", [2]), (topic, 0, ["2"])))
    with site.election():
        site.zookeeper.delete("/controller")
    site.move(topic, [3])
    assert len(site.leader(topic).read(topic)) == 1, "the record is lost"
    if site.zookeeper.exists(REASSIGN):
        with site.election():
            site.zookeeper.delete(REASSIGN)
            site.zookeeper.delete("/controller")


def test_a_reassignment_written_during_another_completes(site):
    """KAFKA-9478: `/admin/reassign_partitions` is written again while a reassignment runs.

    https://github.com/apache/kafka/pull/8196
    """
    source, target = site.others()
    topics = [site.topic_with_record(name, [source.id]) for name in ("moved-1", "moved-2")]
    moves = [(topic, 0, [target.id]) for topic in topics]
    target.pause()
    site.write(REASSIGN, reassignment(moves[0]))
    site.wait("the first to begin",
              lambda: site.read(f"/brokers/topics/{topics[0]}")["adding_replicas"])
    site.write(REASSIGN, reassignment(*moves))
    target.resume()
    for topic in topics:
        site.wait_for_replicas(topic, [target.id])


def test_a_new_controller_completes_a_half_deletion(site):
    """linkedin/kafka#597: a new controller finds a half-deleted topic with a reassignment and no
    state.

    https://github.com/linkedin/kafka/pull/597
    """
    znode = {"version": 3, "topic_id": random_id(), "partitions": {"0": [2, 1]},
             "adding_replicas": {"0": [2]}, "removing_replicas": {"0": [1]}}
    with site.election(), site.zookeeper.transaction() as multi:
        multi.delete("/controller")
        multi.create("/brokers/topics/half", json.dumps(znode).encode())
        multi.create("/admin/delete_topics/half")
    site.expect_deleted("half")


def test_a_topic_keeps_the_id_that_a_tool_omits(site):
    """KAFKA-14190: an old tool adds a partition, and omits the topic id; the controller restarts.

    https://github.com/yahoo/CMAK/issues/900
    """
    topic = site.topic_with_record("old-tool", [1, 2, 3])
    path = f"/brokers/topics/{topic}"
    before = site.read(path)["topic_id"]
    site.write(path, {"version": 1, "partitions": {"0": [1, 2, 3], "1": [2, 3, 1]}})
    site.wait("the new state", lambda: site.zookeeper.exists(f"{path}/partitions/1/state"))
    controller = site.wait_until_calm()
    with site.election():
        controller.stop()
    site.restart(controller)
    site.wait("all replicas to be in sync", lambda: not site.out_of_sync(topic))
    leader = site.leader(topic)
    leader.produce(topic, batch([(None, b"second")]))
    assert [one.value for one in leader.read(topic)] == [b"first", b"second"], "a record is lost"
    assert site.read(path).get("topic_id") == before, "the topic id has changed"
