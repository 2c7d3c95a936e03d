"""The clusters that the benchmarks compare."""
import subprocess
import time

from harness.cluster import Cluster
from harness.ports import free_port

STOCK_JVM = "-Xms1G -Xmx1G -XX:+UseG1GC"  # what Kafka's start script gives a broker
# Deleted topics leave the disk at once, and not during a later load. Both brokers do the same work
# only with Kafka's defaults; durability.py measures ours.
CONFIG = {"glasslog.defaults": "kafka",
          "log.segment.delete.delay.ms": 100, "offsets.topic.replication.factor": 1,
          "transaction.state.log.replication.factor": 1, "transaction.state.log.min.isr": 1}


class Nodes(Cluster):
    """Processes that are broker and controller: Glasslog from `binary`, or Apache Kafka from the
    folder `home`. A single node also listens with TLS."""

    def __init__(self, count, binary=None, home=None, config=None):
        super().__init__(binary, ["combined"] * count, CONFIG | (config or {}), is_kafka=bool(home))
        self.home = home
        self.address = self.node(1).broker
        self.kafka_config = {"log.initial.task.delay.ms": 0}
        if count == 1:
            self.add_tls()

    def add_tls(self):
        self.tls_address, self.pem = f"127.0.0.1:{free_port()}", self.scratch / "node.pem"
        self.pem.write_bytes(subprocess.run(
            ["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-keyout", "-", "-subj", "/CN=127.0.0.1",
             "-addext", "subjectAltName=IP:127.0.0.1"], check=True, capture_output=True).stdout)
        usual = self.node(1).properties({})
        self.config |= {"listeners": f"{usual['listeners']},SSL://{self.tls_address}",
                        "listener.security.protocol.map": usual["listener.security.protocol.map"] + ",SSL:SSL",
                        "ssl.keystore.type": "PEM", "ssl.keystore.location": self.pem}

    def kafka_server(self):
        return ["env", f"KAFKA_HEAP_OPTS={STOCK_JVM}", f"{self.home}/bin/kafka-server-start.sh"]

    def storage_tool(self, node):
        return [f"{self.home}/bin/kafka-storage.sh"] if self.home else super().storage_tool(node)

    def cpu_seconds(self):
        """Of all nodes, from Linux's clock of each process: the ticks of /proc are too coarse."""
        return sum(time.clock_gettime(~node.process.pid << 3 | 2) for node in self.nodes)

    def segments(self, topic):
        return sorted(self.node(1).data.glob(f"{topic}-*/*.log"))
