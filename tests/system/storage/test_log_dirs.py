"""Three nodes with two log directories each. In each round the second one of a node, a small file
system, fills up under load; then it gets room, the node is restarted, and replicas are moved.
Nothing acknowledged may be lost. --count: the rounds, 50 by default. Needs root."""
import json
import random
import statistics
import struct
import subprocess
import time

import pytest
from storage.common import fill, mount, separate_mounts

from harness.loads import traffic
from harness.protocol.questions import compact_array, compact_text
from harness.tools import Tools

TOPIC = "orders"
PARTITIONS = 6
PER_SECOND = 600
ALTER_REPLICA_LOG_DIRS, DESCRIBE_LOG_DIRS = 34, 35
WAIT_SECONDS = 60
STALL_SECONDS = 15  # half of replica.lag.time.max.ms, for which Kafka's leader waits


@pytest.mark.manual
@pytest.mark.timeout(0)
def test_a_full_log_directory_loses_no_record(cluster, options):
    separate_mounts()
    rounds = options.count(50)
    nodes = cluster(3, {"log.segment.delete.delay.ms": 100}, start=False)
    for node in nodes.nodes:
        add_small_disk(node)
    nodes.start()
    try:
        exercise(nodes, rounds, random.Random(options.seed))
    finally:
        for node in nodes.nodes:
            subprocess.run(["umount", "--lazy", node.small], check=False)


def add_small_disk(node):
    node.small = node.scratch / "small"
    node.small.mkdir()
    mount("-t", "tmpfs", "-o", "size=64m", "none", node.small)
    node.own_config["log.dirs"] = f"{node.data},{node.small}"


def exercise(cluster, rounds, chance):
    with cluster.node(1).ask() as connection:
        replicas = [[1 + (index + i) % 3 for i in range(3)] for index in range(PARTITIONS)]
        assert connection.create_topic(TOPIC, replicas=replicas)[0] == 0, "no topic"
    cluster.wait_until_in_sync(TOPIC)
    producer = traffic.Librdkafka(cluster.bootstrap(), TOPIC, PARTITIONS, per_second=PER_SECOND)
    consumer = traffic.LibrdkafkaConsumer(cluster.bootstrap(), TOPIC, PARTITIONS)
    producer.start()
    consumer.start()
    try:
        move_with_tools(cluster)
        pauses = []
        for number in range(rounds):
            victim = chance.choice(cluster.nodes)
            move(victim, set(chance.sample(range(PARTITIONS), PARTITIONS // 2)))
            pauses.append(fail_directory(cluster, victim, producer))
            (victim.kill if number % 2 else victim.stop)()
            victim.start()
            cluster.wait_until_in_sync(TOPIC)
            consumer.check()
        producer.stop()
    finally:
        producer.kill()
        consumer.kill()
    print("  " + traffic.audit(cluster, TOPIC, [producer], {"librdkafka-consumer": consumer.seen}))
    print(f"  {rounds} rounds, {len(producer.acks)} acknowledged records; from the failure to new "
          f"acknowledgements in all partitions: median {statistics.median(pauses):.2f} s, longest "
          f"{max(pauses):.2f} s")


def wait_for(what, is_done, seconds=WAIT_SECONDS):
    deadline = time.monotonic() + seconds
    while not is_done():
        assert time.monotonic() < deadline, f"after {seconds} s: not {what}"
        time.sleep(0.02)


def describe(node):
    """For each directory: (error, [(partition, is_future)])."""
    def partition(row):
        index, _, _, is_future = row.take("iqq?")
        row.tags()
        return index, is_future

    def topic(row):
        name, partitions = row.text(), row.array(partition)
        row.tags()
        return partitions if name == TOPIC else []

    def directory(row):
        error, _, topics = row.take("h"), row.text(), row.array(topic)
        row.tags()
        return error, sorted(sum(topics, []))

    with node.ask() as connection:
        answer = connection.ask(DESCRIBE_LOG_DIRS, 2, b"\0\0")
        answer.take("i")
        return answer.array(directory)


def move(node, to_small):
    """Moves these partitions to the small disk, and the others away from it."""
    places = {node.data: sorted(set(range(PARTITIONS)) - to_small), node.small: sorted(to_small)}
    rows = []
    for path, indexes in places.items():
        numbers = compact_array([struct.pack(">i", index) for index in indexes])
        rows.append(compact_text(str(path)) + compact_array([compact_text(TOPIC) + numbers + b"\0"])
                    + b"\0")
    with node.ask() as connection:
        connection.ask(ALTER_REPLICA_LOG_DIRS, 2, compact_array(rows) + b"\0")
    wanted = [(0, [(index, False) for index in indexes]) for indexes in places.values()]
    wait_for(f"moved on node {node.id}", lambda: describe(node) == wanted)


def move_with_tools(cluster):
    node = cluster.node(1)
    # The metadata shows a replica before the node has created its log.
    wait_for("a replica in the first directory", lambda: describe(node)[0][1])
    index = describe(node)[0][1][0][0]
    replicas = cluster.topic(TOPIC)[index][3]
    plan = cluster.scratch / "plan.json"
    plan.write_text(json.dumps({"version": 1, "partitions": [{
        "topic": TOPIC, "partition": index, "replicas": list(replicas),
        "log_dirs": [str(node.small) if one == node.id else "any" for one in replicas]}]}))
    server = ("--bootstrap-server", node.broker)
    with Tools() as tools:
        reassign = ("reassign-partitions", *server, "--reassignment-json-file", plan)
        tools.run(*reassign, "--execute")
        wait_for("verified", lambda: f"replica {TOPIC}-{index}-1 completed successfully"
                 in tools.run(*reassign, "--verify"))
        text = tools.run("log-dirs", *server, "--describe", "--broker-list", 1)
    shown = {one["logDir"]: [row["partition"] for row in one["partitions"]]
             for one in json.loads(text.splitlines()[-1])["brokers"][0]["logDirs"]}
    assert f"{TOPIC}-{index}" in shown[str(node.small)], f"kafka-log-dirs shows {shown}"
    print("  kafka-reassign-partitions moves a replica to another directory")


def fail_directory(cluster, victim, producer):
    """Returns the seconds from the failure until all partitions have acknowledged new records."""
    offline = {index for index, _ in describe(victim)[1][1]}
    wait_for("removed the old folders", lambda: not list(victim.small.glob("*-delete")))
    ballast = victim.small / "ballast"
    fill(ballast)
    victim.logged("is full")
    failed_at, first = time.monotonic(), len(producer.acks)

    def are_all_served():
        producer.check()
        return PARTITIONS == len({ack.partition for ack in producer.acks[first:]
                                  if producer.was_sent_after(ack, failed_at)})

    def outside_isr():
        return {row[0] for row in cluster.topic(TOPIC) if victim.id not in row[4]}

    wait_for("acknowledged in all partitions", are_all_served, STALL_SECONDS)
    pause = time.monotonic() - failed_at
    wait_for(f"only {offline} without node {victim.id}", lambda: outside_isr() == offline)
    for node in cluster.nodes:
        node.check_alive()
    ballast.unlink()
    return pause
