"""Restarts with other settings, and clusters in which all nodes of Apache Kafka share a process."""
from harness.cluster import Cluster, Node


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
            raise AssertionError(f"the broker ended while starting: {text}")

    def is_running(self):
        return self.is_started and super().is_running()

    def stop(self):
        self.is_started = False
        self.cluster.java.run("nodes", "stop", self.config_path)

    kill = stop


class HostedCluster(Cluster):
    """Only its first node is a controller."""

    def __init__(self, binary, kinds, config, *, java, is_kafka):
        super().__init__(binary, [], config, is_kafka=is_kafka)
        self.java = java
        self.nodes = [HostedNode(self, number, kind) for number, kind in enumerate(kinds, 1)]

    def format(self, nodes, release=None, is_late=False):
        for node in nodes:
            self.java.run("storage", "format", "-c", node.config_path, "--cluster-id", self.id,
                          *(["--standalone"] if node.is_voter else []))

    def close(self, is_kept):
        # A broker without a controller waits for minutes before it shuts down.
        for node in reversed(self.nodes):
            node.end()
        super().close(is_kept)


def start_error(node, settings=None):
    """Restarts the node with these additional settings. Returns why it does not start, or None."""
    if node.is_running():
        node.stop()
    node.configure(settings)
    node.log_path.write_text("")
    try:
        node.start()
    except AssertionError as problem:
        assert "while starting" in str(problem), str(problem)
        return " ".join(str(problem).partition("starting:")[2].split())
    node.cluster.wait_until_calm()
    return None


def restart(node, settings=None):
    error = start_error(node, settings)
    assert error is None, f"does not start: {error[:130]}"
