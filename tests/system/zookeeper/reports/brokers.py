"""Reports about Kafka in ZooKeeper mode. Those that break Apache's cluster come last."""
import contextlib
import itertools
import json

from confluent_kafka import Consumer, KafkaError, KafkaException, Producer, TopicPartition

from harness.cases.storage.case_kill9 import quiet_log
from harness.cluster import random_id
from harness.outcome import Failure, check
from harness.reports import requests
from harness.reports.probe import report
from harness.reports.requests import TOPIC, batch
from zookeeper.ensemble import Ensemble
from zookeeper.kafka.clusters import WAIT_SECONDS, ZooKeeperBrokers
from zookeeper.kafka.kills import BROKERS, ENSEMBLE, REPLICAS

PULL = "https://github.com/apache/kafka/pull/"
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
    """Three brokers on three servers. A probe uses topics of its own."""

    def __init__(self, options, ensemble):
        super().__init__(options, "apache" if options.apache else "ours", ensemble, CONFIG)
        self.ensemble = ensemble

    def check_alive(self):
        for node in self.nodes:
            node.check_alive()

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
        check(len(self.leader(topic).read(topic)) == 1, "old records have returned")


@contextlib.contextmanager
def start(options):
    with Ensemble(options, config=ENSEMBLE) as ensemble, Site(options, ensemble) as site:
        site.wait_seconds = 60
        yield site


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
        check(self.flush(WAIT_SECONDS) == 0, f"{value} is not acknowledged")

    def begin(self, value):
        self.begin_transaction()
        self.send(value)

    def expect_fenced(self):
        try:
            self.commit_transaction(WAIT_SECONDS)
        except KafkaException as problem:
            return check(problem.args[0].code() == KafkaError._FENCED, str(problem))
        raise Failure("the old producer has committed")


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
                check(message is not None, f"{isolation} hangs after {seen}")
                if not message.error():
                    seen[message.partition()].append(message.value().decode())
                elif message.error().code() == KafkaError._PARTITION_EOF:
                    ends.add(message.partition())
        check(all(row == values[:len(row)] for row in seen), f"{isolation} returns {seen}")
        return all(row == values for row in seen)
    site.wait(f"{isolation} to return {values}", has_all)


@report("confluent-kafka-dotnet#1321",
        "https://github.com/confluentinc/confluent-kafka-dotnet/issues/1321",
        "a commit, an abort, two open transactions; kill -9 of the controller, which coordinates "
        "them; one commits, the other's producer is replaced")
def transactions(site):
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
        check(offset == 1, f"the committed offset is {offset}")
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
    return "the old producer is fenced; `read_committed` returns exactly the commits"


@report("KAFKA-9666", PULL + "8239",
        "100 attempts to fence a producer while the transaction log has too few replicas")
def fencing_without_log(site):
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
        check(row.error_code != 0, "InitProducerId succeeds without the log")
    controller.alter(*setting, "2")
    _, epoch = coordinator.init_producer(topic)
    check(epoch < 10, f"the epoch has grown to {epoch}")
    old.expect_fenced()
    site.restart(victim)
    return f"the next epoch is {epoch}"


@report("KAFKA-4362", PULL + "2116", "the partition of a group's offsets moves away, and back")
def moved_offsets(site):
    topic = group = site.topic_with_record("commits", [1])
    old = site.coordinator(group, GROUP)
    replicas = site.read(f"/brokers/topics/{OFFSETS}")["partitions"]["0"]
    new = next(node for node in site.nodes if node.id not in replicas)
    check(Peer(old).commit(group, topic, 1) == 0, "the first commit fails")
    site.move(OFFSETS, [new.id])
    site.wait("NOT_COORDINATOR from the old one", lambda: NOT_COORDINATOR == Peer(old).ask(
        "OffsetFetch", 7, group_id=group, topics=None).error_code)
    check(Peer(new).committed(group) == [1], "the new coordinator lacks the offset")
    check(Peer(new).commit(group, topic, 2) == 0, "the second commit fails")
    site.move(OFFSETS, replicas)
    offsets = site.leader(OFFSETS).committed(group)
    check(offsets == [2], f"back at the first brokers, the offsets are {offsets}")
    return "each coordinator has the newest offset"


@report("KAFKA-13407", PULL + "11476",
        "kill -9 of the ensemble's leader just after `/controller` is deleted, three times")
def election_without_leader(site):
    for _ in range(3):
        leader = site.ensemble.wait_until_calm()
        with site.election():
            site.zookeeper.retry(site.zookeeper.delete, "/controller")
            leader.kill()
        leader.launch()
    return "each winner creates a topic"


@report("KAFKA-6612", PULL + "4666",
        "a tool adds a partition while the topic's deletion waits for a stopped broker")
def growth_during_deletion(site):
    topic, victim = site.topic_with_record("doomed", [1, 2, 3]), site.others()[0]
    victim.stop()
    site.write(f"/admin/delete_topics/{topic}", None)
    site.wait("the deletion to begin", lambda: not site.topic(topic))
    znode = site.read(f"/brokers/topics/{topic}")
    znode["partitions"]["1"] = [1, 2, 3]
    site.write(f"/brokers/topics/{topic}", znode)
    site.restart(victim)
    site.expect_deleted(topic)
    return "the deletion completes"


@report("KAFKA-4914", PULL + "2708",
        "strings instead of numbers in `/admin/reassign_partitions`; a new controller")
def reassignment_with_strings(site):
    topic = site.topic_with_record("typed", [1])
    site.write(REASSIGN, reassignment((topic, "0", [2]), (topic, 0, ["2"])))
    with site.election():
        site.zookeeper.delete("/controller")
    site.move(topic, [3])
    check(len(site.leader(topic).read(topic)) == 1, "the record is lost")
    if site.zookeeper.exists(REASSIGN):
        with site.election():
            site.zookeeper.delete(REASSIGN)
            site.zookeeper.delete("/controller")
    return "the next reassignment works"


@report("KAFKA-9478", PULL + "8196",
        "`/admin/reassign_partitions` is written again while a reassignment runs")
def second_reassignment(site):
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
    return "both complete"


@report("linkedin/kafka#597", "https://github.com/linkedin/kafka/pull/597",
        "a new controller finds a half-deleted topic with a reassignment and no state")
def half_deleted_topic(site):
    znode = {"version": 3, "topic_id": random_id(), "partitions": {"0": [2, 1]},
             "adding_replicas": {"0": [2]}, "removing_replicas": {"0": [1]}}
    with site.election(), site.zookeeper.transaction() as multi:
        multi.delete("/controller")
        multi.create("/brokers/topics/half", json.dumps(znode).encode())
        multi.create("/admin/delete_topics/half")
    site.expect_deleted("half")
    return "the deletion completes"


@report("KAFKA-14190", "https://github.com/yahoo/CMAK/issues/900",
        "an old tool adds a partition, and omits the topic id; the controller restarts")
def topic_id_omitted(site):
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
    check([one.value for one in leader.read(topic)] == [b"first", b"second"], "a record is lost")
    check(site.read(path).get("topic_id") == before, "the topic id has changed")
    return "the topic keeps its id and its records"
