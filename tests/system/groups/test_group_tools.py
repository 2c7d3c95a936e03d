"""Kafka's own tools, unchanged: kafka-consumer-groups, kafka-groups, the console consumer, the
verifiable consumer, the tools that measure speed, kafka-configs, kafka-get-offsets,
kafka-delete-records and kafka-log-dirs."""
import json
import subprocess

import pytest

from harness import place
from harness.loads.members import BROKER_CONFIG, Group, protocol_of
from harness.tools import CLASSES, SECONDS
from harness.waiting import eventually


@pytest.mark.manual
@pytest.mark.timeout(1800)
def test_kafkas_tools_manage_groups(cluster, tools, tmp_path):
    broker = cluster.any_broker(BROKER_CONFIG)

    def tool(name, *arguments):
        return tools.run(name, "--bootstrap-server", broker.address, *arguments)

    for mode in ("eager", "consumer"):
        protocol = protocol_of(mode)
        with Group(tmp_path, broker.address, protocol, partitions=2) as group:
            member = group.join("confluent", mode)
            for _ in range(3):
                group.check_works(protocol)
            describe_group(tool, group, protocol)
            protect_active_group(tool, group)
            group.leave(member)
            reset_and_consume(tool, group, protocol)
            consume_verifiably(tool, group, protocol)
            delete_group(tool, group)
    change_configs(tool, group)
    delete_records(tool, group)
    describe_log_directories(tool, group)
    measure_speed(tool, group)


def rows_of(group, text):
    """The words after the group's name, for each line of a table that begins with it."""
    return sorted(line.split()[1:] for line in text.splitlines() if line.startswith(group.name))


def describe_group(tool, group, protocol):
    text = tool("consumer-groups", "--list", "--state", "stable", "--type", protocol)
    assert rows_of(group, text) == [[protocol.title(), "Stable"]], text
    text = tool("consumer-groups", "--list", "--state", "empty")
    assert not rows_of(group, text), text
    text = tool("groups", "--list")
    assert rows_of(group, text) == [[protocol.title(), "consumer"]], text
    describe = ("consumer-groups", "--describe", "--group", group.name)
    member = group.describe().members[0].member_id
    text = tool(*describe)
    assert rows_of(group, text) == [[group.topic, partition, "3", "3", "0", member, "/127.0.0.1",
                                     "rdkafka"] for partition in "01"], text
    text = tool(*describe, "--members", "--verbose")
    assert member in text and f"{group.topic}:0,1" in text, text
    text = tool(*describe, "--state")
    assignor = "uniform" if protocol == "consumer" else "roundrobin"
    assert [row[-3:] for row in rows_of(group, text)] == [[assignor, "Stable", "1"]], text


def protect_active_group(tool, group):
    text = tool("consumer-groups", "--delete", "--group", group.name)
    assert "GroupNotEmptyException" in text, text
    text = tool("consumer-groups", "--delete-offsets", "--group", group.name,
                "--topic", group.topic)
    assert "actively subscribed" in text, text
    assert group.committed() == {0: 3, 1: 3}, "offsets of an active group were deleted"


def reset(tool, group, offset, *how):
    text = tool("consumer-groups", "--reset-offsets", "--group", group.name, "--all-topics",
                "--execute", *how)
    assert group.committed() == {0: offset, 1: offset}, text


def reset_and_consume(tool, group, protocol):
    reset(tool, group, 1, "--shift-by", "-2")
    text = tool("console-consumer", "--topic", group.topic, "--group", group.name,
                "--max-messages", "4", "--command-property", f"group.protocol={protocol}")
    values = sorted(line for line in text.splitlines() if line.startswith(group.name))
    assert values == sorted(value for _, offset, value in group.acked() if offset >= 1), text
    assert group.committed() == {0: 3, 1: 3}, "the console consumer has not committed"


def consume_verifiably(tool, group, protocol):
    reset(tool, group, 0, "--to-earliest")
    command = place.java_command(CLASSES["verifiable-consumer"], "--bootstrap-server",
                                 group.servers, "--topic", group.topic, "--group-id", group.name,
                                 "--group-protocol", protocol, "--max-messages", "6")
    done = subprocess.run(command, capture_output=True, text=True, check=False, timeout=SECONDS)
    events = [json.loads(line) for line in done.stdout.splitlines()]
    count = sum(event["count"] for event in events if event["name"] == "records_consumed")
    assert count == 6 and group.committed() == {0: 3, 1: 3}, done.stdout + done.stderr


def delete_group(tool, group):
    text = tool("consumer-groups", "--delete-offsets", "--group", group.name,
                "--topic",
                f"{group.topic}:0")
    assert group.committed() == {1: 3}, text
    text = tool("consumer-groups", "--delete", "--group", group.name)
    assert group.committed() == {} and group.name not in tool("consumer-groups", "--list"), text


def change_configs(tool, group):
    for kind, name, key, value in (("topics", group.topic, "retention.ms", 86400000),
                                   ("groups", group.name, "consumer.session.timeout.ms", 50000),
                                   ("brokers", "1", "message.max.bytes", 2000000),
                                   ("clients", group.name, "producer_byte_rate", 1024)):
        entity = ("configs", "--entity-type", kind, "--entity-name", name)
        tool(*entity, "--alter", "--add-config", f"{key}={value}")
        eventually(lambda: f"{key}={value}" in tool(*entity, "--describe"), f"{key} is not set")
        tool(*entity, "--alter", "--delete-config", key)
        eventually(lambda: key not in tool(*entity, "--describe"), f"{key} is still set")


def delete_records(tool, group):
    path = group.scratch / "delete.json"
    path.write_text(json.dumps({"version": 1, "partitions": [
        {"topic": group.topic, "partition": 0, "offset": 2}]}))
    text = tool("delete-records", "--offset-json-file", path)
    assert "low_watermark: 2" in text, text
    text = tool("get-offsets", "--topic", group.topic, "--time", "earliest")
    assert text.split() == [f"{group.topic}:0:2", f"{group.topic}:1:0"], text


def describe_log_directories(tool, group):
    text = tool("log-dirs", "--describe", "--topic-list", group.topic)
    logs = json.loads(text.splitlines()[-1])["brokers"][0]["logDirs"][0]["partitions"]
    assert len(logs) == 2 and all(log["size"] > 0 for log in logs), text


def measure_speed(tool, group):
    text = tool("e2e-latency", "--topic", group.topic, "--num-records", "50", "--producer-acks",
                "all", "--record-size", "100")
    assert "Percentiles:" in text, text
    text = tool("consumer-perf-test", "--topic", group.topic, "--num-records", "54")
    assert ", 54, " in text, text
