"""Kafka's own tools, unchanged, against three brokers and topics with replicas: kafka-topics,
kafka-reassign-partitions, kafka-leader-election, kafka-replica-verification, kafka-get-offsets, the
verifiable producer and the tools that measure speed."""
import json
import re
import subprocess
import threading

import pytest

from harness import place
from harness.tools import CLASSES
from harness.waiting import eventually

RECORDS = 3000
TOOL_SECONDS = 90


@pytest.mark.timeout(900)
def test_kafkas_tools_move_elect_and_compare_replicas(cluster, options, tools, tmp_path):
    nodes = cluster(3, is_kafka=options.kafka)
    create_topics(nodes, tools)
    produce_records(nodes)
    measure_speed(nodes, tools)
    list_offsets(nodes, tools)
    move_replicas(tmp_path, nodes, tools)
    move_with_throttle(tmp_path, nodes, tools)
    add_replicas(tmp_path, nodes, tools)
    elect_leaders(nodes, tools)
    compare_replicas(nodes)


def create_topics(cluster, tools):
    servers = ("--bootstrap-server", cluster.bootstrap())
    tools.run("topics", *servers, "--create", "--topic", "orders", "--partitions", "3",
              "--replication-factor", "3", "--config", "min.insync.replicas=2")
    tools.run("topics", *servers, "--create", "--topic", "moved", "--replica-assignment", "1:2,2:3")
    tools.refused("topics", "InvalidReplicationFactorException", *servers, "--create", "--topic",
                  "wide", "--replication-factor", "4")
    for topic in ("orders", "moved"):
        cluster.wait_until_in_sync(topic)
    assert replicas_of(cluster, "moved") == [(1, 2), (2, 3)], str(cluster.topic("moved"))
    text = tools.run("topics", *servers, "--describe", "--topic", "orders")
    assert "ReplicationFactor: 3" in text and "min.insync.replicas=2" in text, text
    text = tools.run("topics", *servers, "--describe", "--under-replicated-partitions")
    assert "Topic:" not in text, text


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
        assert result.get("acked") == RECORDS, done.stdout[-1000:] + done.stderr[-1000:]


def measure_speed(cluster, tools):
    text = tools.run("producer-perf-test", "--bootstrap-server", cluster.bootstrap(), "--topic",
                     "moved", "--num-records", RECORDS, "--record-size", "100", "--throughput",
                     "-1", "--command-property", "acks=all")
    assert f"{RECORDS} records sent" in text, text
    text = tools.run("e2e-latency", cluster.bootstrap(), "orders", "200", "all", "100")
    assert "Percentiles:" in text, text


def list_offsets(cluster, tools):
    servers = ("--bootstrap-server", cluster.bootstrap())
    text = tools.run("get-offsets", *servers, "--topic", "moved")
    found = re.findall(r"^moved:(\d+):(\d+)$", text, re.M)
    assert len(found) == 2 and sum(int(end) for _, end in found) == 2 * RECORDS, text
    text = tools.run("get-offsets", *servers, "--topic-partitions", "moved:0-2", "--time",
                     "earliest")
    assert text.split() == ["moved:0:0", "moved:1:0"], text


def plan(tmp_path, topic, replicas):
    """The file of a reassignment."""
    path = tmp_path / "reassignment.json"
    path.write_text(json.dumps({"version": 1, "partitions": [
        {"topic": topic, "partition": p, "replicas": list(ids)} for p, ids in
        enumerate(replicas)]}))
    return path


def reassign(cluster, tools, path, *options):
    """Until the tool reports that it is complete."""
    words = ("--bootstrap-server", cluster.bootstrap(), "--reassignment-json-file", path)
    text = tools.run("reassign-partitions", *words, "--execute", *options)
    assert "Successfully started partition reassignment" in text, text
    eventually(lambda: "still in progress" not in tools.run("reassign-partitions", *words,
                                                            "--verify", "--preserve-throttles"),
               "the reassignment is not complete")
    return tools.run("reassign-partitions", *words, "--verify")


def move_replicas(tmp_path, cluster, tools):
    servers = ("--bootstrap-server", cluster.bootstrap())
    topics = tmp_path / "topics.json"
    topics.write_text('{"topics": [{"topic": "moved"}], "version": 1}')
    text = tools.run("reassign-partitions", *servers, "--generate", "--topics-to-move-json-file",
                     topics, "--broker-list", "2,3")
    assert "Proposed partition reassignment" in text, text
    text = reassign(cluster, tools, plan(tmp_path, "moved", [(3, 1), (1, 2)]))
    assert text.count("is complete") == 2, text
    assert replicas_of(cluster, "moved") == [(3, 1), (1, 2)], str(cluster.topic("moved"))
    cluster.wait_until_in_sync("moved")
    text = tools.run("reassign-partitions", *servers, "--list")
    assert "No partition reassignments found" in text, text


def move_with_throttle(tmp_path, cluster, tools):
    path = plan(tmp_path, "moved", [(2, 3), (3, 1)])
    text = reassign(cluster, tools, path, "--throttle", "10000000")
    assert text.count("is complete") == 2 and "Clearing topic-level throttles" in text, text
    assert replicas_of(cluster, "moved") == [(2, 3), (3, 1)], str(cluster.topic("moved"))
    cluster.wait_until_in_sync("moved")


def add_replicas(tmp_path, cluster, tools):
    reassign(cluster, tools, plan(tmp_path, "moved", [(1, 2, 3), (2, 3, 1)]))
    cluster.wait_until_in_sync("moved")
    assert replicas_of(cluster, "moved") == [(1, 2, 3), (2, 3, 1)], str(cluster.topic("moved"))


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
    assert "Successfully completed leader election" in text, text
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
    assert lines and "max lag is 0 for partition" in lines[-1], "".join(lines)[-2000:]
