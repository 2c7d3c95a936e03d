"""Settings and helpers for the tests of share groups and streams groups."""
import json
import subprocess
import threading
import time

from confluent_kafka import Producer
from confluent_kafka.admin import AdminClient, AlterConfigOpType, ConfigEntry, ConfigResource, NewTopic, ResourceType

from harness import place

LOCK_SECONDS = 4
SESSION_SECONDS = 6
DELIVERY_LIMIT = 5
WAIT_SECONDS = 120


def broker_config(replicas=1):
    """Short timeouts and small internal topics, for Glasslog and for Apache Kafka."""
    config = {"offsets.topic.num.partitions": 3, "offsets.topic.replication.factor": replicas,
              "transaction.state.log.num.partitions": 3,
              "transaction.state.log.replication.factor": replicas,
              "transaction.state.log.min.isr": min(replicas, 2),
              "share.coordinator.state.topic.num.partitions": 3,
              "share.coordinator.state.topic.replication.factor": replicas,
              "share.coordinator.state.topic.min.isr": min(replicas, 2),
              "min.insync.replicas": min(replicas, 2),
              "group.share.delivery.count.limit": DELIVERY_LIMIT,
              "group.share.record.lock.duration.ms": LOCK_SECONDS * 1000,
              "group.share.min.record.lock.duration.ms": LOCK_SECONDS * 1000}
    for prefix in ("group.share", "group.share.min", "group.streams", "group.streams.min"):
        config[f"{prefix}.session.timeout.ms"] = SESSION_SECONDS * 1000
        config[f"{prefix}.heartbeat.interval.ms"] = 500
    return config


def wait_until(fact, text, programs=()):
    """`text` is as for check(). The programs must keep running."""
    deadline = time.monotonic() + WAIT_SECONDS
    while not fact():
        for program in programs:
            program.check_alive()
        assert time.monotonic() < deadline, \
            f"after {WAIT_SECONDS} s: {text() if callable(text) else text}"
        time.sleep(0.1)


def create_topic(cluster, name, partitions):
    admin = AdminClient({"bootstrap.servers": cluster.bootstrap(), "log_level": 0})
    admin.create_topics([NewTopic(name, partitions, len(cluster.brokers()))])[name].result()
    cluster.wait_until_in_sync(name)


def configure_group(cluster, name, key="share.auto.offset.reset", value="earliest"):
    admin = AdminClient({"bootstrap.servers": cluster.bootstrap(), "log_level": 0})
    entry = ConfigEntry(key, value, incremental_operation=AlterConfigOpType.SET)
    group = ConfigResource(ResourceType.GROUP, name, incremental_configs=[entry])
    admin.incremental_alter_configs([group])[group].result()


def new_producer(cluster, settings=None):
    return Producer({"bootstrap.servers": cluster.bootstrap(), "enable.idempotence": True,
                     "log_level": 0, **(settings or {})})


def flush(producer):
    assert producer.flush(WAIT_SECONDS) == 0, "the broker does not acknowledge produced records"


def rows_of(group, text):
    """The words after the group's name, for each line of a table that begins with it."""
    return sorted(words[1:] for words in map(str.split, text.splitlines()) if words[:1] == [group])


class Program:
    """A class of java/, or `command`. `on_line` is called with the words of each printed line."""

    def __init__(self, log_path, on_line, *arguments, command=None):
        self.log_path = log_path
        words = [*(command or place.java_command()), *map(str, arguments)]
        with open(log_path, "wb") as log:
            self.process = subprocess.Popen(words, text=True,
                                            stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                                            stderr=log)
        self.reader = threading.Thread(target=self.read, args=(on_line,), daemon=True)
        self.reader.start()

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.kill()

    def read(self, on_line):
        for line in self.process.stdout:
            if line.endswith("\n"):
                on_line(line.split())

    def log_tail(self):
        return self.log_path.read_text(errors="replace")[-2500:]

    def check_alive(self):
        assert self.process.poll() is None, (
            f"{self.log_path.stem} exited with {self.process.returncode}: "
            f"{self.log_tail()}")

    def stop(self):
        self.process.stdin.close()
        assert self.process.wait(WAIT_SECONDS) == 0, self.log_tail

    def kill(self):
        self.process.kill()
        self.process.wait()
        self.reader.join()


class Cli:
    """Glasslog's own commands."""

    def __init__(self, binary, servers):
        self.binary, self.servers = binary, servers

    def call(self, *arguments, lines=()):
        return subprocess.run([self.binary, *map(str, arguments), "-b", self.servers], text=True,
                              input="".join(f"{line}\n" for line in lines), capture_output=True,
                              check=False, timeout=WAIT_SECONDS)

    def run(self, *arguments, lines=()):
        done = self.call(*arguments, lines=lines)
        assert done.returncode == 0, (
            f"glasslog {' '.join(map(str, arguments))} exited with "
            f"{done.returncode}: {done.stdout}{done.stderr}")
        return done.stdout

    def json(self, *arguments):
        return json.loads(self.run(*arguments, "--json"))

    def check_consumes(self, topic, group, values, *flags):
        found = self.run("consume", topic, "--share", group, "--max-messages", len(values),
                         "--timeout", 30_000, *flags).split()
        assert found == list(values), f"consume --share {' '.join(flags)}: {found}, not {values}"

    def check_lag(self, group, lag):
        shown = self.json("group", "describe", group)
        assert [row["lag"] for row in shown["partitions"]] == [lag], \
            f"the lag is not {lag}: {shown}"
