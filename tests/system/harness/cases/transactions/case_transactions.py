"""Transactions with the clients and tools of others, and on a directory shared with Apache Kafka.

A transactor is started with SERVERS TOPIC NAME STEP... NAME is its transactional id and its group.
A step, `commit:5` or `abort:5`, is a transaction that writes the value 5 to partitions 0 and 1, and
the offset 5 for partition 0. Then it prints `PARTITION VALUE` for each committed record of the topic.
"""
import os
import re
import subprocess
import sys
import threading
import time

from confluent_kafka import Consumer, KafkaError, KafkaException, Producer, TopicPartition

from harness import place
from harness.cluster import Cluster
from harness.outcome import check, say
from harness.session import create, eventually
from harness.tools import CLASSES, Tools

CLIENTS = ("confluent", "kafka-python", "java", "kafkajs")
STEPS = ("abort:1", "commit:2", "abort:3", "abort:4", "commit:5", "abort:6")
CONFIG = {"group.initial.rebalance.delay.ms": 0, "offsets.topic.num.partitions": 3,
          "transaction.state.log.num.partitions": 3}
ONE_NODE = {**CONFIG, "offsets.topic.replication.factor": 1,
            "transaction.state.log.replication.factor": 1, "transaction.state.log.min.isr": 1,
            "broker.session.timeout.ms": 3000, "broker.heartbeat.interval.ms": 500}
SECONDS = 90


def run(session):
    clients = session.options.only or (CLIENTS if session.options.full else CLIENTS[:3])
    with session.broker(CONFIG) as broker, session.admin(broker.address) as admin:
        for client in clients:
            check(client in CLIENTS, f"unknown client {client}; choose from {', '.join(CLIENTS)}")
            check_client(client, broker.address, create(admin, session.topic_name(client), 2))
            say(f"  {client}: reads the committed records only")
        check_tool(broker.address, create(admin, session.topic_name("tool"), 1))
        say("  kafka-transactions: lists, describes and aborts")
        check_copier(session, admin, broker.address, session.count(3000, 100_000))
        say("  TransactionalMessageCopier: exact with random aborts")
    if session.options.full and session.options.broker_bin:
        copy_under_kills(session)
        say("  TransactionalMessageCopier: exact while brokers are killed")


def reader(servers, group="reader", isolation="read_committed", more=None):
    return Consumer({"bootstrap.servers": servers, "group.id": group, "log_level": 0,
                     "enable.auto.commit": False, "enable.partition.eof": True,
                     "fetch.wait.max.ms": 50, "isolation.level": isolation, **(more or {})})


def read(servers, topic, isolation="read_committed"):
    """The values of partition 0."""
    consumer, values = reader(servers, isolation=isolation), []
    consumer.assign([TopicPartition(topic, 0, 0)])
    deadline = time.monotonic() + SECONDS
    while True:
        check(time.monotonic() < deadline, f"{topic} was not read within {SECONDS} s")
        record = consumer.poll(1)
        if record is None:
            continue
        if not record.error():
            values.append(int(record.value()))
        elif record.error().code() == KafkaError._PARTITION_EOF:
            consumer.close()
            return values


def committed(servers, topic, isolation="read_committed", seconds=30):
    """The offset of the group that has the name of the topic; None while it is not stable."""
    consumer = reader(servers, topic, isolation)
    try:
        return consumer.committed([TopicPartition(topic, 0)], seconds)[0].offset
    except KafkaException:
        return None
    finally:
        consumer.close()


def command_of(client):
    if client == "java":
        return place.java_command("Transactor")
    if client == "kafkajs":
        place.install(client)
        return ["node", place.HERE / "members" / "transactor.js"]
    return [sys.executable, place.HERE / "members" / "transactor.py", client]


def check_client(client, servers, topic):
    expected = ["0 2", "0 5", "1 2", "1 5"]
    with subprocess.Popen([*command_of(client), servers, topic, topic, *STEPS], text=True,
                          stdout=subprocess.PIPE,
                          env={**os.environ, "NODE_PATH": str(place.node_modules())}) as process:
        timer = threading.Timer(SECONDS, process.kill)
        timer.start()
        lines = sorted(process.stdout.readline().strip() for _ in expected)
        timer.cancel()
        process.kill()
    check(lines == expected, f"{client} has read {lines}, not {expected}")
    check(read(servers, topic, "read_uncommitted") == [1, 2, 3, 4, 5, 6],
          f"read_uncommitted does not return all records of {client}")
    offset = committed(servers, topic)
    check(offset == 5, f"the group of {client} has the offset {offset}, not 5")


def transact(producer, servers, topic, value):
    """Leaves the transaction open."""
    producer.begin_transaction()
    producer.produce(topic, str(value), partition=0)
    check(producer.flush(SECONDS) == 0, f"cannot produce to {topic}")
    consumer = reader(servers, topic)
    producer.send_offsets_to_transaction([TopicPartition(topic, 0, value)],
                                         consumer.consumer_group_metadata(), SECONDS)
    consumer.close()


def transactional_producer(servers, name):
    producer = Producer({"bootstrap.servers": servers, "transactional.id": name, "log_level": 0,
                         "transaction.timeout.ms": 600_000, "reconnect.backoff.max.ms": 500})
    producer.init_transactions(SECONDS)
    return producer


def check_tool(servers, topic):
    transact(transactional_producer(servers, topic), servers, topic, 1)
    plain = Producer({"bootstrap.servers": servers, "log_level": 0})
    plain.produce(topic, "2")
    plain.flush(SECONDS)
    check(read(servers, topic) == [], "a record behind an open transaction was read")
    partition = ("--topic", topic, "--partition", 0)
    with Tools() as tools:
        def shows(pattern, *arguments):
            text = tools.run("transactions", "--bootstrap-server", servers, *arguments)
            check(re.search(pattern, text, re.MULTILINE),
                  f"kafka-transactions {arguments[0]} does not show {pattern}:\n{text}")

        shows(rf"^{topic}\s.*Ongoing", "list")
        shows(rf"Ongoing.*{topic}-0", "describe", "--transactional-id", topic)
        shows(r"^\d+\s+0\s+-1\s+0\s+\d+\s+0\s*$", "describe-producers", *partition)
        shows(r"\A[^\n]*\n?\Z", "find-hanging", *partition)
        shows("", "abort", *partition, "--start-offset", 0)
        shows(r"\sNone\s*$", "describe-producers", *partition)
    check(read(servers, topic) == [2], "the aborted transaction still hides a record")


def check_copier(session, admin, servers, count, disturb=None):
    """`disturb` is called repeatedly while the copier runs, in a cluster of three."""
    source, target = session.topic_name("from"), session.topic_name("to")
    for topic in source, target:
        admin.create(topic, 1, replicas=3 if disturb else 1)
    producer = Producer({"bootstrap.servers": servers, "enable.idempotence": True,
                         "queue.buffering.max.messages": count, "batch.num.messages": 100})
    for value in range(count):
        producer.produce(source, str(value))
    check(producer.flush(SECONDS) == 0, f"cannot fill {source}")
    command = place.java_command(
        CLASSES["copier"], "--broker-list", servers, "--input-topic", source,
        "--input-partition", "0", "--output-topic", target, "--consumer-group", source,
        "--transactional-id", source, "--transaction-size", "50", "--enable-random-aborts")
    deadline = time.monotonic() + 5 * SECONDS
    with subprocess.Popen(command, stdout=subprocess.DEVNULL) as copier:
        try:
            while copier.poll() is None:
                check(time.monotonic() < deadline, "the copier does not end")
                if disturb:
                    disturb()
                time.sleep(0.05)
        finally:
            copier.kill()
    check(copier.returncode == 0, f"the copier ended with status {copier.returncode}")
    eventually(lambda: read(servers, target) == list(range(count)), "the copy is not exact")
    check(len(read(servers, target, "read_uncommitted")) > count, "no transaction was aborted")


def copy_under_kills(session):
    config = {**CONFIG, "min.insync.replicas": 2,
              "broker.session.timeout.ms": 3000, "broker.heartbeat.interval.ms": 500}
    with Cluster(session, ["combined"] * 3, config) as cluster:
        servers = ",".join(node.broker for node in cluster.nodes)
        victims = []

        def kill_next():
            time.sleep(2)
            victims.append(cluster.nodes[len(victims) % 3])
            victims[-1].kill()
            time.sleep(1)
            victims[-1].start()
            cluster.wait_until_calm()

        with session.admin(servers) as admin:
            check_copier(session, admin, servers, session.count(100_000), kill_next)
        say(f"  {len(victims)} brokers were killed")


def run_own_client(session):
    """Runs the test of our commands with both brokers, at each transaction.version."""
    script = place.ROOT / "tests" / "core" / "cli" / "txn_session.sh"
    for broker in session.options.only or ("Glasslog", "Kafka"):
        for level in range(3):
            cluster = Cluster(session, ["combined"], {
                **ONE_NODE, "transaction.abort.timed.out.transaction.cleanup.interval.ms": 200})
            cluster.node(1).is_kafka = broker == "Kafka"
            cluster.features = [f"transaction.version={level}"]
            with cluster:
                done = subprocess.run(["bash", script, cluster.binary, cluster.bootstrap()],
                                      check=False, timeout=3 * SECONDS)
                check(done.returncode == 0, f"{script.name} fails with {broker} at level {level}")
            say(f"  {broker}, transaction.version {level}: passed")


# ---- Glasslog and Apache Kafka take turns on one directory


def run_directory(session):
    take_turns(session, "Glasslog", ("stop", "Kafka"), ("kill", "Glasslog"), ("kill", "Kafka"))
    take_turns(session, "Kafka", ("stop", "Glasslog"))


def take_turns(session, first, *changes):
    """Each broker gets a committed, an aborted and an open transaction, and commits the open one of
    its predecessor. Java adds records of transaction.version 2."""
    cluster = Cluster(session, ["combined"], ONE_NODE)
    node = cluster.node(1)
    node.is_kafka = first == "Kafka"
    servers, visible = node.broker, []
    with cluster:
        with session.admin(servers) as admin:
            topic = create(admin, session.topic_name(first), 1, {"segment.ms": "1000"})
        for turn, (how, broker) in enumerate(changes):
            # A new one: librdkafka can hang when it sends offsets after a restart (its issue 5511).
            producer = transactional_producer(servers, topic)
            with session.admin(servers) as admin:
                check_client("java", servers, create(admin, f"{topic}-{turn}", 2))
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
            check(read(servers, f"{topic}-{turn}") == [2, 5], f"{broker} returns aborted records")
            producer.commit_transaction(SECONDS)
            visible.append(10 * turn + 2)
            check(committed(servers, topic) == visible[-1], f"{broker} has lost a pending offset")
            eventually(lambda: read(servers, topic) == visible, f"{broker} has not committed")
            say(f"  formatted by {first}: after a {how}, {broker} ends the open transaction")


def check_inherited(servers, topic, visible):
    found = read(servers, topic)
    check(found == visible, f"read_committed returns {found}, not {visible}")
    offset = committed(servers, topic, "read_uncommitted", SECONDS)
    check(offset == visible[-1], f"the committed offset is {offset}, not {visible[-1]}")
    check(committed(servers, topic, seconds=1) is None, "the offset is stable in a transaction")
