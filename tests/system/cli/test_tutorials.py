"""Command lines of public tutorials print what Kafka's tools print. tests/golden/tools has the lines
with their sources, and the output of the tools of Kafka 4.3.1 and of ZooKeeper's shell at a
broker of Glasslog.

To record the lines that kafka.json lacks, name the folder of these scripts:
KAFKA_TOOLS=DIR pytest -m manual -k record.
"""
import json
import os
import re
import struct
import subprocess
from concurrent import futures

import pytest

from harness.place import ROOT
from harness.zookeeper.zookeeper_server import Server

GOLDEN = ROOT / "tests/golden/tools"
LINES = [row.split("\t")[0] for row in (GOLDEN / "tutorials.tsv").read_text().splitlines()]
TOOLS = ["kafka-topics", "kafka-console-producer", "kafka-console-consumer", "kafka-consumer-groups", "kafka-configs",
         "kafka-get-offsets", "kafka-broker-api-versions", "kafka-storage", "kafka-run-class", "zookeeper-shell"]

# Kafka 4 has removed these spellings, so its tools get the present ones.
REMOVED = {"--broker-list": "--bootstrap-server", "--whitelist": "--include", "--new-consumer": "",
           "kafka-run-class.sh kafka.tools.GetOffsetShell": "kafka-get-offsets.sh",
           "kafka.tools.DefaultMessageFormatter": "org.apache.kafka.tools.consumer.DefaultMessageFormatter"}

# What differs on purpose in the output of the lines with these parts. Such a line does not count as the same.
DIFFERENT = {
    "--version": r"(?m)^(glasslog )?\d.*",  # It is the version of Glasslog.
    "storage.sh format": r"Bootstrap metadata: .*\n",  # Kafka prints a Java object.
    "api-versions.sh": r" \[(un)?usable: .*?\]|,\n\t\w+\(9[34]\): UNSUPPORTED",  # Each tool says what it can use.
}

NODE = """process.roles=broker,controller\nnode.id=1\ncontroller.listener.names=CONTROLLER
listeners=PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093\n"""
FILES = {"messages.txt": "one\ntwo\n", "aclCluster-consumer.properties": "group.id=restricted\n",
         "docker/examples/fixtures/client-secrets/client-ssl.properties": "security.protocol=PLAINTEXT\n",
         "config/server.properties": NODE + "log.dirs=one\ncontroller.quorum.bootstrap.servers=localhost:9093\n",
         "config/kraft/server.properties": NODE + "log.dirs=two\ncontroller.quorum.voters=1@localhost:9093\n"}


def reads_only_new_records(line):
    return "console-consumer " in line.replace(".sh", "") and "--from-beginning" not in line


class Reader:
    """Runs each line on a cluster in the state that its tutorial has reached."""

    def __init__(self, cluster, terminal, tools, is_kafka):
        self.server = cluster(kind=Server)
        self.broker = cluster.configured({
            "broker.id": 1, "zookeeper.connect": self.server.address, "group.initial.rebalance.delay.ms": 0,
            "offsets.topic.num.partitions": 1})
        self.broker.launch().logged("listening on")
        self.glasslog, self.folder = terminal.at(self.broker.address), terminal.folder
        self.tools, self.is_kafka = tools, is_kafka
        for name, text in FILES.items():
            (self.folder / name).parent.mkdir(parents=True, exist_ok=True)
            (self.folder / name).write_text(text)

    def prepare(self, line):
        """Returns the topic of the line, which has two records unless the line creates or fills it."""
        named = re.search(r"(?:--topic|topics --entity-name|--whitelist) '?([\w.-]+)", line)
        topic = named[1] if named else "first_topic"
        self.glasslog("topic delete --regex .* --if-exists", code=None)
        self.glasslog("group delete --all-groups", code=None)
        if "--create" in line:
            return topic
        self.glasslog.soon("created", "topic create --partitions 1 --config retention.ms=7200000 --topic", topic,
                           code=None)
        if "console-producer" in line:
            return topic
        value = struct.pack(">q", 65).decode() if "LongDeserializer" in line else "value"
        self.glasslog("produce --key-separator :", topic, input=f"a:{value}\nb:{value}\n")
        if "consumer-groups" in line:
            group = re.search(r"--group (\S+)", line)
            self.glasslog("group reset --to-latest --execute --topic", topic,
                          "--group", group[1] if group else "billing")
        return topic

    def local(self, line):
        """The line with the addresses of this cluster, and an end where its reader presses Ctrl-C."""
        line = re.sub(rf"^(?:docker.* )?(\S*?)[\w./~-]*?({'|'.join(TOOLS)})(\.sh)?", r"\1\2.sh", line)
        line = re.sub(rf"^\S*/(?={'|'.join(TOOLS)})|(?<=\()bin/| \| jq$", "", line)
        line = line.replace("| zookeeper-shell", "| zookeeper-shell.sh")
        line = re.sub(r"(--bootstrap-server|--broker-list) \S+", rf"\1 {self.broker.address}", line)
        line = re.sub(r"\S+:2181", self.server.address, line)
        if reads_only_new_records(line):
            line = line.replace(" --max-messages 1", "") + " --max-messages 1"
        elif "console-consumer.sh" in line:
            line = re.sub(r" --timeout-ms \d+", "", line) + f" --timeout-ms {12_000 if self.is_kafka else 1_000}"
        if "random-uuid" in line:
            line += "; echo $KAFKA_CLUSTER_ID"
        if self.is_kafka:
            line = line.replace(f"--zookeeper {self.server.address}", f"--bootstrap-server {self.broker.address}")
            for old, new in REMOVED.items():
                line = line.replace(old, new)
        return line

    def execute(self, line):
        return subprocess.run(
            ["bash", "-c", self.local(line)], cwd=self.folder, check=False, capture_output=True, text=True, timeout=120,
            input="a:b-c\nd:e-f\n" if "console-producer" in line else "",
            env={**os.environ, "PATH": f"{self.tools}:{os.environ['PATH']}",
                 "KAFKA_CLUSTER_ID": "MkU3OEVBNTcwNTJENDM2Qk"})

    def run(self, line):
        """The exit code and the output. That of a producer is followed by what it has written."""
        topic = self.prepare(line)
        with futures.ThreadPoolExecutor() as pool:
            running = pool.submit(self.execute, line)
            while reads_only_new_records(line) and futures.wait([running], timeout=0.3).not_done:
                self.glasslog("produce --key-separator :", topic, input="c:new\n")
        done = running.result()
        text = done.stdout
        if "console-producer" in line:
            text += self.glasslog.stdout("consume --from-beginning --exit-at-end --key-separator =", topic)
        return [f"exit code {done.returncode}", *comparable(text.replace(f"{self.folder}/", ""))]


def comparable(text):
    """Leaves out ids, times, ports, warnings about old spellings, and the order of Java's hash maps."""
    text = re.sub(r"(?m)^.*is deprecated and will be removed.*\n", "", text)
    text = re.sub(r"(?m)(TopicId: |^)[\w-]{22}(\t|$)", r"\1ID\2", text)
    text = re.sub(r"\d{13}", "TIME", re.sub(r"(127\.0\.0\.1):\d{5}", r"\1:PORT", text))
    text = re.sub(r"(?<=Configs: ).*", lambda found: ",".join(sorted(found[0].split(","))), text)
    lines = text.splitlines()
    return sorted(lines) if "\tPartitionCount" in text or "__consumer_offsets\n" in text else lines


def without_differences(outputs):
    return {line: re.sub("|".join(one for part, one in DIFFERENT.items() if part in line), "", "\n".join(rows))
            for line, rows in outputs.items()}


@pytest.mark.quick
@pytest.mark.timeout(600)
def test_the_lines_of_tutorials_print_what_kafkas_tools_print(cluster, terminal, tmp_path):
    (tmp_path / "bin").mkdir()
    for tool in TOOLS:
        (tmp_path / "bin" / f"{tool}.sh").symlink_to(terminal.program)
    reader = Reader(cluster, terminal, tmp_path / "bin", is_kafka=False)
    expected = json.loads((GOLDEN / "kafka.json").read_text())

    printed = {line: reader.run(line) for line in LINES}

    same_count = sum(printed[line] == expected[line] for line in LINES)
    print(f"\n{same_count} of {len(LINES)} lines print the same")
    assert without_differences(printed) == without_differences(expected)
    assert same_count >= 60


@pytest.mark.manual
@pytest.mark.timeout(3600)
def test_record_what_kafkas_tools_print(cluster, terminal):
    if "KAFKA_TOOLS" not in os.environ:
        pytest.skip("KAFKA_TOOLS does not name the folder of Kafka's scripts")
    reader = Reader(cluster, terminal, os.environ["KAFKA_TOOLS"], is_kafka=True)
    known = json.loads((GOLDEN / "kafka.json").read_text())

    printed = {line: known.get(line) or reader.run(line) for line in LINES}

    (GOLDEN / "kafka.json").write_text(json.dumps(printed, indent=1) + "\n")
