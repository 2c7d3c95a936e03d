"""The brokers that are compared, each as a process with its own data directory."""
import os
import re
import shutil
import subprocess
from pathlib import Path

import pytest

from harness import place
from harness.broker import Broker
from harness.cluster import Cluster

STOCK_JVM = "-Xms1G -Xmx1G -XX:+UseG1GC"  # what Kafka's start script gives a broker


class Glasslog(Broker):
    label = "glasslog"

    def __init__(self, binary):
        super().__init__(binary)

    def prepare(self):
        """Prepares the data directory before the first start; not measured."""

    def set(self, key, value):
        """For the next start."""
        self.config = {**(self.config or {}), key: value}


class TwoReactors(Glasslog):
    label = "2 reactors"

    def command(self):
        return [*super().command(), "--reactors", "2"]


class Kafka(Broker):
    """Apache Kafka from `home`: bin/kafka-server-start.sh and bin/kafka-storage.sh."""
    label = "kafka"

    def __init__(self, home):
        self.home = Path(home)
        start = self.home / "bin" / "kafka-server-start.sh"
        if not start.exists():
            pytest.skip(f"{start} does not exist: KAFKA_PEER or --kafka-peer must name the folder "
                        "of an Apache Kafka")
        super().__init__(start)
        self.properties = self.scratch / "server.properties"

    def prepare(self):
        host, port = self.address.rsplit(":", 1)
        controller = f"{host}:{int(port) + 1}"
        self.properties.write_text("\n".join([
            "process.roles=broker,controller", "node.id=1",
            f"controller.quorum.voters=1@{controller}",
            f"listeners=PLAINTEXT://{self.address},CONTROLLER://{controller}",
            f"advertised.listeners=PLAINTEXT://{self.address}",
            "controller.listener.names=CONTROLLER",
            "listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT",
            f"log.dirs={self.data}", "offsets.topic.replication.factor=1", ""]))
        storage = self.home / "bin" / "kafka-storage.sh"
        done = subprocess.run([storage, "format", "-t", "4L6g3nShT-eMCtK--X86sw", "-c",
                               self.properties], capture_output=True, text=True, check=False)
        if done.returncode:
            raise AssertionError(
                f"{storage} format ended with {done.returncode}: {done.stderr[-500:]}")

    def set(self, key, value):
        self.properties.write_text(f"{self.properties.read_text()}{key}={value}\n")

    def command(self):
        return [str(self.binary), str(self.properties)]

    def launch(self, environment=None):
        super().launch({**os.environ, "KAFKA_HEAP_OPTS": STOCK_JVM, **(environment or {})})


class ThreeNodes(Cluster):
    """Three processes that are broker and controller, with default settings: Glasslog from `binary`,
    or Apache Kafka from `home`."""

    def __init__(self, binary=None, home=None):
        super().__init__(binary, ["combined"] * 3, is_kafka=bool(home))
        self.label = "kafka" if home else "glasslog"
        self.home = home
        self.address = self.node(1).broker
        self.kafka_config = {}

    def kafka_server(self):
        return ["env", f"KAFKA_HEAP_OPTS={STOCK_JVM}", f"{self.home}/bin/kafka-server-start.sh"]

    def storage_tool(self, node):
        return [f"{self.home}/bin/kafka-storage.sh"] if self.home else super().storage_tool(node)


def floor():
    """CPU seconds per GB to receive bytes, compute their CRC and write them to the page cache."""
    folder = place.scratch("floor")
    try:
        source = Path(__file__).with_name("floor.c")
        subprocess.run(["cc", "-O3", "-w", "-msse4.2", source, "-o", folder / "store"], check=True)
        text = subprocess.check_output([folder / "store", "buf", folder, "1"], text=True)
    finally:
        shutil.rmtree(folder)
    return float(re.search(r"total ([\d.]+)", text)[1])


def cpu_seconds(pid):
    """(user, system) seconds of all threads of a process so far, from /proc/PID/stat."""
    with open(f"/proc/{pid}/stat", encoding="ascii") as stat:
        fields = stat.read().rsplit(")", 1)[1].split()
    tick = os.sysconf("SC_CLK_TCK")
    return int(fields[11]) / tick, int(fields[12]) / tick
