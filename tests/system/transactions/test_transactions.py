"""Transactions with the clients and tools of others, and on a directory shared with Apache Kafka.

A transactor is started with SERVERS TOPIC NAME STEP... NAME is its transactional id and its group.
A step, `commit:5` or `abort:5`, is a transaction that writes the value 5 to partitions 0 and 1, and
the offset 5 for partition 0. Then it prints `PARTITION VALUE` for each committed record of the
topic.
"""
import re
import subprocess
import time

import pytest
from confluent_kafka import Producer, TopicPartition
from transactions.common import CONFIG, SECONDS, check_client, committed, read, reader, transactional_producer

from harness import admins, place, topics
from harness.tools import CLASSES, Tools
from harness.waiting import eventually

CLIENTS = ("confluent", "kafka-python", "java", "kafkajs")
ONE_NODE = {**CONFIG, "offsets.topic.replication.factor": 1,
            "transaction.state.log.replication.factor": 1, "transaction.state.log.min.isr": 1,
            "broker.session.timeout.ms": 3000, "broker.heartbeat.interval.ms": 500}


@pytest.mark.parametrize("client", [pytest.param(CLIENTS[0], marks=pytest.mark.quick),
                                    *CLIENTS[1:]])
def test_a_client_reads_only_committed_records(cluster, options, client):
    if client == "kafkajs" and not options.full:
        pytest.skip("the clients for Node.js run in the tier soak")
    address = cluster.any_broker(CONFIG).address
    with admins.connect(address) as admin:
        check_client(client, address, topics.create(admin, topics.unique_name(client), 2))


def test_kafka_transactions_lists_describes_and_aborts(cluster):
    address = cluster.any_broker(CONFIG).address
    with admins.connect(address) as admin:
        check_tool(address, topics.create(admin, topics.unique_name("tool"), 1))


def test_kafkas_copier_is_exact_with_random_aborts(cluster, options):
    address = cluster.any_broker(CONFIG).address
    with admins.connect(address) as admin:
        check_copier(admin, address, options.count(3000, 100_000))


def transact(producer, servers, topic, value):
    """Leaves the transaction open."""
    producer.begin_transaction()
    producer.produce(topic, str(value), partition=0)
    assert producer.flush(SECONDS) == 0, f"cannot produce to {topic}"
    consumer = reader(servers, topic)
    producer.send_offsets_to_transaction([TopicPartition(topic, 0, value)],
                                         consumer.consumer_group_metadata(), SECONDS)
    consumer.close()


def check_tool(servers, topic):
    transact(transactional_producer(servers, topic), servers, topic, 1)
    plain = Producer({"bootstrap.servers": servers, "log_level": 0})
    plain.produce(topic, "2")
    plain.flush(SECONDS)
    assert read(servers, topic) == [], "a record behind an open transaction was read"
    partition = ("--topic", topic, "--partition", 0)
    with Tools() as tools:
        def shows(pattern, *arguments):
            text = tools.run("transactions", "--bootstrap-server", servers, *arguments)
            assert re.search(pattern, text, re.MULTILINE), \
                f"kafka-transactions {arguments[0]} does not show {pattern}:\n{text}"

        shows(rf"^{topic}\s.*Ongoing", "list")
        shows(rf"Ongoing.*{topic}-0", "describe", "--transactional-id", topic)
        shows(r"^\d+\s+0\s+-1\s+0\s+\d+\s+0\s*$", "describe-producers", *partition)
        shows(r"\A[^\n]*\n?\Z", "find-hanging", *partition)
        shows("", "abort", *partition, "--start-offset", 0)
        shows(r"\sNone\s*$", "describe-producers", *partition)
    assert read(servers, topic) == [2], "the aborted transaction still hides a record"


def check_copier(admin, servers, count, disturb=None):
    """`disturb` is called repeatedly while the copier runs, in a cluster of three."""
    source, target = topics.unique_name("from"), topics.unique_name("to")
    for topic in source, target:
        admin.create(topic, 1, replicas=3 if disturb else 1)
    producer = Producer({"bootstrap.servers": servers, "enable.idempotence": True,
                         "queue.buffering.max.messages": count, "batch.num.messages": 100})
    for value in range(count):
        producer.produce(source, str(value))
    assert producer.flush(SECONDS) == 0, f"cannot fill {source}"
    command = place.java_command(
        CLASSES["copier"], "--broker-list", servers, "--input-topic", source,
        "--input-partition", "0", "--output-topic", target, "--consumer-group", source,
        "--transactional-id", source, "--transaction-size", "50", "--enable-random-aborts")
    deadline = time.monotonic() + 5 * SECONDS
    with subprocess.Popen(command, stdout=subprocess.DEVNULL) as copier:
        try:
            while copier.poll() is None:
                assert time.monotonic() < deadline, "the copier does not end"
                if disturb:
                    disturb()
                time.sleep(0.05)
        finally:
            copier.kill()
    assert copier.returncode == 0, f"the copier ended with status {copier.returncode}"
    eventually(lambda: read(servers, target) == list(range(count)), "the copy is not exact")
    assert len(read(servers, target, "read_uncommitted")) > count, "no transaction was aborted"


def test_kafkas_copier_is_exact_while_brokers_are_killed(cluster, options):
    if not options.full:
        pytest.skip("it runs in the tier soak")
    config = {**CONFIG, "min.insync.replicas": 2,
              "broker.session.timeout.ms": 3000, "broker.heartbeat.interval.ms": 500}
    nodes = cluster(3, config)
    servers = ",".join(node.broker for node in nodes.nodes)
    victims = []

    def kill_next():
        time.sleep(2)
        victims.append(nodes.nodes[len(victims) % 3])
        victims[-1].kill()
        time.sleep(1)
        victims[-1].start()
        nodes.wait_until_calm()

    with admins.connect(servers) as admin:
        check_copier(admin, servers, options.count(100_000), kill_next)
    print(f"  {len(victims)} brokers were killed")


# ---- Glasslog and Apache Kafka take turns on one directory


@pytest.mark.manual
@pytest.mark.timeout(1800)
@pytest.mark.parametrize("first, changes", [
    ("Glasslog", [("stop", "Kafka"), ("kill", "Glasslog"), ("kill", "Kafka")]),
    ("Kafka", [("stop", "Glasslog")])])
def test_each_broker_ends_the_open_transaction_of_the_other(cluster, first, changes):
    """Each broker gets a committed, an aborted and an open transaction, and commits the open one of
    its predecessor. Java adds records of transaction.version 2."""
    nodes = cluster(1, ONE_NODE, start=False)
    node = nodes.node(1)
    node.is_kafka = first == "Kafka"
    servers, visible = node.broker, []
    nodes.start()
    with admins.connect(servers) as admin:
        topic = topics.create(admin, topics.unique_name(first), 1, {"segment.ms": "1000"})
    for turn, (how, broker) in enumerate(changes):
        # A new one: librdkafka can hang when it sends offsets after a restart (its issue 5511).
        producer = transactional_producer(servers, topic)
        with admins.connect(servers) as admin:
            check_client("java", servers, topics.create(admin, f"{topic}-{turn}", 2))
        for value, end in enumerate((producer.commit_transaction, producer.abort_transaction,
                                     lambda _: None), 10 * turn):
            transact(producer, servers, topic, value)
            end(SECONDS)
        visible.append(10 * turn)
        getattr(node, how)()
        node.is_kafka = broker == "Kafka"
        node.configure()
        node.start()
        check_inherited(servers, topic, visible)
        assert read(servers, f"{topic}-{turn}") == [2, 5], f"{broker} returns aborted records"
        producer.commit_transaction(SECONDS)
        visible.append(10 * turn + 2)
        assert committed(servers, topic) == visible[-1], f"{broker} has lost a pending offset"
        eventually(lambda: read(servers, topic) == visible, f"{broker} has not committed")
        print(f"  formatted by {first}: after a {how}, {broker} ends the open transaction")


def check_inherited(servers, topic, visible):
    found = read(servers, topic)
    assert found == visible, f"read_committed returns {found}, not {visible}"
    offset = committed(servers, topic, "read_uncommitted", SECONDS)
    assert offset == visible[-1], f"the committed offset is {offset}, not {visible[-1]}"
    assert committed(servers, topic, seconds=1) is None, "the offset is stable in a transaction"
