"""Workers of Kafka Connect in distributed mode, their plugins, and their REST API."""
import shutil
from pathlib import Path

from kit import java, rest
from kit.processes import Failure, free_port

POMS = Path(__file__).with_name("maven")
STRINGS = "org.apache.kafka.connect.storage.StringConverter"
FILE_SOURCE = "org.apache.kafka.connect.file.FileStreamSourceConnector"
FILE_SINK = "org.apache.kafka.connect.file.FileStreamSinkConnector"
REBALANCING = 409  # the status with which a worker asks to repeat a request

SETTINGS = {
    "key.converter": STRINGS,
    "value.converter": STRINGS,
    # A source task writes its records and its position in one transaction.
    "exactly.once.source.support": "enabled",
    "consumer.isolation.level": "read_committed",
    # The defaults suit a data center: the tasks of a dead worker would wait for five minutes.
    "offset.flush.interval.ms": 1000,
    "scheduled.rebalance.max.delay.ms": 0,
    "consumer.session.timeout.ms": 10_000,
    # Reads the manifests of plugins, which is much faster than scanning all their classes.
    "plugin.discovery": "service_load",
}


def libraries():
    return java.libraries("connect", POMS / "connect.xml")


def file_plugin():
    """The jars of FILE_SOURCE and FILE_SINK, for add_plugin()."""
    return java.libraries("connect-file", POMS / "connect-file.xml")


def add_plugin(plugin_path, jars):
    """Copies the folder `jars` into the folder `plugin_path`, which it returns.

    A worker looks for plugins only when it starts.
    """
    shutil.copytree(jars, plugin_path / jars.name)
    return plugin_path


def internal_topics(group):
    """The settings for the three topics in which the workers of `group` keep all their state."""
    settings = {"offset.storage.partitions": 3, "status.storage.partitions": 3}
    for kind in ("config", "offset", "status"):
        settings[f"{kind}.storage.topic"] = f"{group}-{kind}"
        settings[f"{kind}.storage.replication.factor"] = -1  # the default of the brokers
    return settings


class Worker:
    """One worker. Those with the same group.id share their connectors; by default, all of one run.

    `settings` replace those of the worker's properties file. It starts in the background, so that
    several can start together: call wait() before the first request.
    """

    def __init__(self, example, name="connect", port=None, plugin_path=None, settings=None):
        self._example = example
        self.id = f"127.0.0.1:{port or free_port()}"
        self.url = f"http://{self.id}"
        settings = {"bootstrap.servers": example.servers, "group.id": example.unique("connect"),
                    "listeners": self.url, **SETTINGS, **(settings or {})}
        # The clients of connectors do not inherit the login of the worker.
        for prefix in ("", "producer.", "consumer.", "admin."):
            settings |= {prefix + key: value for key, value in example.login("connect").items()}
        if plugin_path:
            settings["plugin.path"] = plugin_path
        settings = internal_topics(settings["group.id"]) | settings
        self.status_topic = settings["status.storage.topic"]
        file = java.properties(example.folder / f"{name}.properties", settings)
        self.process = example.start(name, java.command(
            java.classpath(libraries()), "org.apache.kafka.connect.cli.ConnectDistributed", file,
            heap="512m"))

    def wait(self):
        """Returns the worker, once it has joined its group."""
        self._example.wait(f"the worker at {self.url}", lambda: rest.probe(f"{self.url}/health"), 300)
        return self

    def call(self, method, path, body=None):
        """A request to the REST API. It is repeated while the workers rebalance."""
        def attempt():
            try:
                return [rest.call(method, self.url + path, body)]
            except rest.RestError as error:
                if error.status != REBALANCING:
                    raise
                return None
        return self._example.wait(f"the end of a rebalance, for {method} {path}", attempt)[0]

    def create(self, connector, config):
        """Creates or changes a connector, and waits until it runs."""
        if "topics" in config:  # by default, a sink would join the group of any sink with its name
            group = self._example.unique(f"connect-{connector}")
            config = {**config, "consumer.override.group.id": group}
        self.call("PUT", f"/connectors/{connector}/config", config)
        self.wait_running(connector)

    def tasks(self, connector):
        """The status of each task, with "state" and "worker_id". Fails if one has failed."""
        status = rest.probe(f"{self.url}/connectors/{connector}/status")
        if not status:
            return []
        for part in (status["connector"], *status["tasks"]):
            if part["state"] == "FAILED":
                raise Failure(f"the connector {connector} has failed: {part.get('trace', '')[:3000]}")
        return status["tasks"]

    def wait_running(self, connector):
        def is_running():
            return {task["state"] for task in self.tasks(connector)} == {"RUNNING"}
        self._example.wait(f"the tasks of {connector}", is_running)
