"""The clusters of probes. All nodes of Apache Kafka run in one Java process."""
import contextlib

from harness.cluster import Cluster, Node, kafka_command
from harness.outcome import Failure, check
from harness.tools import Tools


class HostedNode(Node):
    """A node in the shared Java process. It always shuts down in order."""

    is_started = False

    def launch(self, environment=None):
        self.process = self.cluster.java.process
        self.is_started = True
        status, text = self.cluster.java.call("nodes", "start", self.config_path)
        self.log_path.write_text(text)
        if status:
            self.stop()
            raise Failure(f"the broker ended while starting: {text}")

    def is_running(self):
        return self.is_started and super().is_running()

    def stop(self):
        self.is_started = False
        self.cluster.java.run("nodes", "stop", self.config_path)

    kill = stop


class HostedCluster(Cluster):
    """Only its first node is a controller."""

    def __init__(self, session, kinds, config, java):
        super().__init__(session, [], config, is_kafka=True)
        self.java = java
        self.nodes = [HostedNode(self, number, kind) for number, kind in enumerate(kinds, 1)]

    def format(self, nodes, release=None, is_late=False):
        for node in nodes:
            self.java.run("storage", "format", "-c", node.config_path, "--cluster-id", self.id,
                          *(["--standalone"] if node.is_voter else []))

    def __exit__(self, *_):
        """Keeps nothing: a fault of Apache Kafka is a row of the table, not a failed test."""
        # A broker without a controller waits for minutes before it shuts down.
        for node in reversed(self.nodes):
            node.end()
        super().__exit__(None, None, None)


@contextlib.contextmanager
def factory(session, common):
    """Yields new_cluster(config, brokers): a Cluster to enter, with the settings `common` and
    `config`. Node 1 is broker and controller, the others are brokers."""
    with contextlib.ExitStack() as stack:
        java = None
        if session.options.kafka:
            log = stack.enter_context(open(session.scratch / "kafka.log", "wb"))
            java = stack.enter_context(Tools(kafka_command, log))

        def new_cluster(config=None, brokers=1):
            kinds = ["combined"] + ["broker"] * (brokers - 1)
            settings = {**common, **(config or {})}
            if java:
                return HostedCluster(session, kinds, settings, java)
            return Cluster(session, kinds, settings)
        yield new_cluster


def start_error(node, settings=None):
    """Restarts the node with these additional settings. Returns why it does not start, or None."""
    if node.is_running():
        node.stop()
    node.configure(settings)
    node.log_path.write_text("")
    try:
        node.start()
    except Failure as problem:
        check("while starting" in str(problem), str(problem))
        return " ".join(str(problem).partition("starting:")[2].split())
    node.cluster.wait_until_calm()
    return None


def restart(node, settings=None):
    error = start_error(node, settings)
    check(error is None, lambda: f"does not start: {error[:130]}")
