"""Three brokers, Apache Kafka 3.9's or Glasslog's, in ZooKeeper mode or in KRaft mode."""
import contextlib
import json
import subprocess
import time

from harness import place
from harness.cluster import Cluster, Node
from harness.logs import quiet_log
from harness.protocol import questions
from harness.zookeeper import jars

# Which of the three are Apache's.
MAKERS = {"apache": (True, True, True), "ours": (False, False, False), "mixed": (True, False, True)}
WAIT_SECONDS = 300
# Short sessions, for tests that kill brokers and servers.
ENSEMBLE = {"tickTime": 500, "initLimit": 40, "syncLimit": 10}
BROKERS = {"zookeeper.session.timeout.ms": 4000, "zookeeper.connection.timeout.ms": 120000,
           "min.insync.replicas": 2, "replica.fetch.backoff.ms": 200,
           "offsets.topic.num.partitions": 1,
           # Leaders return to a restarted broker, so that later victims also lead partitions.
           "leader.imbalance.check.interval.seconds": 1}
REPLICAS = ([1, 2, 3], [2, 3, 1], [3, 1, 2])
ENDED_BY_TEST = (-9, 0, 143)  # exit statuses after SIGKILL and SIGTERM
LOG4J = """log4j.rootLogger=WARN,out
log4j.appender.out=org.apache.log4j.ConsoleAppender
log4j.appender.out.layout=org.apache.log4j.PatternLayout
log4j.appender.out.layout.ConversionPattern=[%d] %p %m (%c)%n
"""


class Brokers(Cluster):
    """What both modes share. Apache's brokers run on the jars of 3.9, the last with both."""

    wait_seconds = WAIT_SECONDS

    def __init__(self, binary, config, heap):
        super().__init__(binary, [], config, is_static=True)
        self.heap = heap
        self.class_archive = self.scratch / "classes.jsa"
        self.log4j = self.scratch / "log4j.properties"
        self.log4j.write_text(LOG4J)

    def add_three(self, make_node, makers, first_id=1):
        for number, is_apache in enumerate(MAKERS[makers], first_id):
            self.nodes.append(make_node(number))
            self.nodes[-1].is_kafka = is_apache

    def node(self, number):
        return self.nodes[number - self.nodes[0].id]

    def java(self, *arguments):
        return jars.java("kafka39", f"-Dlog4j.configuration=file:{self.log4j}", *arguments,
                         heap=self.heap)

    def kafka_server(self):
        if self.class_archive.exists():
            return self.java(f"-XX:SharedArchiveFile={self.class_archive}", "kafka.Kafka")
        return self.java("-XX:+RecordDynamicDumpInfo", "kafka.Kafka")

    def share_classes(self):
        """Saves the classes that an Apache broker has loaded, so that restarts cost less."""
        if node := next((node for node in self.running() if node.is_kafka), None):
            subprocess.run(["jcmd", str(node.process.pid), "VM.cds", "dynamic_dump",
                            self.class_archive], check=False, capture_output=True)

    def storage_tool(self, node):
        return self.java("kafka.tools.StorageTool") if node.is_kafka else [self.binary, "storage"]

    def wait(self, what, probe, pause=0.05):
        """The first true result of `probe`, which may also fail to reach a broker."""
        deadline = time.monotonic() + self.wait_seconds
        while True:
            with contextlib.suppress(OSError):
                if found := probe():
                    return found
            for node in self.nodes:
                if node.process and node.process.poll() not in ENDED_BY_TEST:
                    node.check_alive()
            assert time.monotonic() < deadline, f"waited {self.wait_seconds} s for {what}"
            time.sleep(pause)

    def create_topic(self, name, replicas):
        """`replicas` lists the brokers of each partition."""
        controller = self.wait("a controller", self.controller)
        with questions.Connection(controller.broker, WAIT_SECONDS) as connection:
            error, _ = connection.create_topic(name, WAIT_SECONDS * 1000, replicas)
        assert error == 0, f"CreateTopics of {name} returned error {error}"


class ZooKeeperBroker(Node):
    def properties(self, more):
        return {"broker.id": self.id, "zookeeper.connect": self.cluster.connect_string,
                "listeners": f"PLAINTEXT://{self.broker}", "log.dirs": self.data,
                **(self.cluster.kafka_config if self.is_kafka else {}), **more, **self.own_config}


class ZooKeeperBrokers(Brokers):
    """Brokers on `ensemble`; `zookeeper` is the test's own kazoo client."""

    def __init__(self, binary, makers, ensemble, config, heap="256m", first_id=1):
        place.install("kazoo")
        from kazoo.client import KazooClient
        super().__init__(binary, config, heap)
        self.connect_string = ensemble.connect_string()
        self.add_three(lambda number: ZooKeeperBroker(self, number, "broker"), makers, first_id)
        self.zookeeper = KazooClient(self.connect_string, timeout=20, logger=quiet_log(),
                                     connection_retry={"max_tries": -1, "max_delay": 0.2},
                                     command_retry={"max_tries": 1000, "max_delay": 0.2})
        self.zookeeper.start(WAIT_SECONDS)

    def close(self, is_kept):
        self.zookeeper.stop()
        super().close(is_kept)

    def format(self, *_):
        """ZooKeeper mode has no such step."""

    def read(self, path):
        """The JSON value of a znode, or None if it does not exist."""
        from kazoo.exceptions import NoNodeError
        try:
            return json.loads(self.zookeeper.retry(self.zookeeper.get, path)[0])
        except NoNodeError:
            return None

    def controller(self):
        """The owner of /controller if it runs, else None."""
        znode = self.read("/controller")
        node = znode and self.node(znode["brokerid"])
        return node if node and node.is_running() else None

    def wait_until_calm(self, seconds=None):
        """Returns the controller, once each running broker shows exactly the running brokers."""
        def shows_all(node):
            with node.ask() as connection:
                shown = [broker[0] for broker in connection.metadata([]).brokers]
            return shown == [one.id for one in self.running()]
        return self.wait("the brokers to show each other",
                         lambda: all(map(shows_all, self.running())) and self.controller())
