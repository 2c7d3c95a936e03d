"""Kafka's own tools, unchanged, against three brokers and topics with replicas: kafka-topics,
kafka-reassign-partitions, kafka-leader-election, kafka-replica-verification, kafka-get-offsets, the
verifiable producer and the tools that measure speed."""
import json
import re
import subprocess
import threading

from harness import place
from harness.cases.cluster.case_quorum import part
from harness.cluster import Cluster
from harness.outcome import check
from harness.session import eventually
from harness.tools import CLASSES, Tools

RECORDS = 3000
TOOL_SECONDS = 90


def run(session):
    with Tools() as tools, \
            Cluster(session, ["combined"] * 3, is_kafka=session.options.kafka) as cluster:
        part(create_topics, cluster, tools)
        part(produce_records, cluster)
        part(measure_speed, cluster, tools)
        part(list_offsets, cluster, tools)
        part(move_replicas, session, cluster, tools)
        part(move_with_throttle, session, cluster, tools)
        part(add_replicas, session, cluster, tools)
        part(elect_leaders, cluster, tools)
        part(compare_replicas, cluster)


def create_topics(cluster, tools):
    servers = ("--bootstrap-server", cluster.bootstrap())
    tools.run("topics", *servers, "--create", "--topic", "orders", "--partitions", "3",
              "--replication-factor", "3", "--config", "min.insync.replicas=2")
    tools.run("topics", *servers, "--create", "--topic", "moved", "--replica-assignment", "1:2,2:3")
    tools.refused("topics", "InvalidReplicationFactorException", *servers, "--create", "--topic",
                  "wide", "--replication-factor", "4")
    for topic in ("orders", "moved"):
        cluster.wait_until_in_sync(topic)
    check(replicas_of(cluster, "moved") == [(1, 2), (2, 3)], str(cluster.topic("moved")))
    text = tools.run("topics", *servers, "--describe", "--topic", "orders")
    check("ReplicationFactor: 3" in text and "min.insync.replicas=2" in text, text)
    text = tools.run("topics", *servers, "--describe", "--under-replicated-partitions")
    check("Topic:" not in text, text)


def replicas_of(cluster, topic):
    return [row[3] for row in cluster.topic(topic)]


def produce_records(cluster):
    """The verifiable producer closes its client when Java ends, so it needs its own process."""
    for topic in ("orders", "moved"):
        command = place.java_command(CLASSES["verifiable-producer"], "--bootstrap-server",
                                     cluster.bootstrap(), "--topic", topic, "--max-messages",
                                     str(RECORDS), "--acks", "-1")
        done = subprocess.run(command, capture_output=True, text=True, check=False,
                              timeout=TOOL_SECONDS)
        rows = [json.loads(line) for line in done.stdout.splitlines()]
        result = next((row for row in rows if row["name"] == "tool_data"), {})
        check(result.get("acked") == RECORDS, lambda: done.stdout[-1000:] + done.stderr[-1000:])


def measure_speed(cluster, tools):
    text = tools.run("producer-perf-test", "--bootstrap-server", cluster.bootstrap(), "--topic",
                     "moved", "--num-records", RECORDS, "--record-size", "100", "--throughput",
                     "-1", "--command-property", "acks=all")
    check(f"{RECORDS} records sent" in text, text)
    text = tools.run("e2e-latency", cluster.bootstrap(), "orders", "200", "all", "100")
    check("Percentiles:" in text, text)


def list_offsets(cluster, tools):
    servers = ("--bootstrap-server", cluster.bootstrap())
    text = tools.run("get-offsets", *servers, "--topic", "moved")
    found = re.findall(r"^moved:(\d+):(\d+)$", text, re.M)
    check(len(found) == 2 and sum(int(end) for _, end in found) == 2 * RECORDS, text)
    text = tools.run("get-offsets", *servers, "--topic-partitions", "moved:0-2", "--time",
                     "earliest")
    check(text.split() == ["moved:0:0", "moved:1:0"], text)


def plan(session, topic, replicas):
    """The file of a reassignment."""
    path = session.scratch / "reassignment.json"
    path.write_text(json.dumps({"version": 1, "partitions": [
        {"topic": topic, "partition": p, "replicas": list(ids)} for p, ids in
        enumerate(replicas)]}))
    return path


def reassign(cluster, tools, path, *options):
    """Until the tool reports that it is complete."""
    words = ("--bootstrap-server", cluster.bootstrap(), "--reassignment-json-file", path)
    text = tools.run("reassign-partitions", *words, "--execute", *options)
    check("Successfully started partition reassignment" in text, text)
    eventually(lambda: "still in progress" not in tools.run("reassign-partitions", *words,
                                                            "--verify", "--preserve-throttles"),
               "the reassignment is not complete")
    return tools.run("reassign-partitions", *words, "--verify")


def move_replicas(session, cluster, tools):
    servers = ("--bootstrap-server", cluster.bootstrap())
    topics = session.scratch / "topics.json"
    topics.write_text('{"topics": [{"topic": "moved"}], "version": 1}')
    text = tools.run("reassign-partitions", *servers, "--generate", "--topics-to-move-json-file",
                     topics, "--broker-list", "2,3")
    check("Proposed partition reassignment" in text, text)
    text = reassign(cluster, tools, plan(session, "moved", [(3, 1), (1, 2)]))
    check(text.count("is complete") == 2, text)
    check(replicas_of(cluster, "moved") == [(3, 1), (1, 2)], str(cluster.topic("moved")))
    cluster.wait_until_in_sync("moved")
    text = tools.run("reassign-partitions", *servers, "--list")
    check("No partition reassignments found" in text, text)


def move_with_throttle(session, cluster, tools):
    path = plan(session, "moved", [(2, 3), (3, 1)])
    text = reassign(cluster, tools, path, "--throttle", "10000000")
    check(text.count("is complete") == 2 and "Clearing topic-level throttles" in text, text)
    check(replicas_of(cluster, "moved") == [(2, 3), (3, 1)], str(cluster.topic("moved")))
    cluster.wait_until_in_sync("moved")


def add_replicas(session, cluster, tools):
    reassign(cluster, tools, plan(session, "moved", [(1, 2, 3), (2, 3, 1)]))
    cluster.wait_until_in_sync("moved")
    check(replicas_of(cluster, "moved") == [(1, 2, 3), (2, 3, 1)], str(cluster.topic("moved")))


def elect_leaders(cluster, tools):
    """A killed node loses its partitions, and gets them back by a preferred election."""
    node = cluster.node(1)
    node.kill()
    servers = ("--bootstrap-server", ",".join(n.broker for n in cluster.running()))

    def is_out_of_sync():
        text = tools.run("topics", *servers, "--describe", "--under-replicated-partitions")
        return text.count("Topic: moved") == 2 and text.count("Topic: orders") == 3

    eventually(is_out_of_sync, "replicas of the killed node are still in sync")
    node.start()
    for topic in ("orders", "moved"):
        cluster.wait_until_in_sync(topic)
    text = tools.run("leader-election", *servers, "--election-type", "preferred", "--topic",
                     "moved", "--partition", "0")
    check("Successfully completed leader election" in text, text)
    tools.run("leader-election", *servers, "--election-type", "preferred",
              "--all-topic-partitions")
    for topic in ("orders", "moved"):
        eventually(lambda: all(row[1] == row[3][0] for row in cluster.topic(topic)),
                   f"{topic} is not led by its preferred leaders: {cluster.topic(topic)}")


def compare_replicas(cluster):
    """kafka-replica-verification runs until it is killed."""
    command = place.java_command(CLASSES["replica-verification"], "--broker-list",
                                 cluster.bootstrap(), "--topics-include", "orders|moved", "--time",
                                 "-2", "--report-interval-ms", "500")
    with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                          text=True) as process:
        timer = threading.Timer(TOOL_SECONDS, process.kill)
        timer.start()
        lines = []
        for line in process.stdout:
            lines.append(line)
            if "max lag is 0 for partition" in line:
                break
        timer.cancel()
        process.kill()
    check(lines and "max lag is 0 for partition" in lines[-1], "".join(lines)[-2000:])
