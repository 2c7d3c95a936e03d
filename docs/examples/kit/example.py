"""The frame of an example: options, a cluster, child processes, checks and the exit status."""
import argparse
import json
import os
import shutil
import signal
import sys
import tempfile
import time
from pathlib import Path

from confluent_kafka import Consumer, KafkaError, KafkaException, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, NewTopic

from kit.cluster import Cluster, glasslog
from kit.install import Unavailable
from kit.processes import Failure, Process
from kit.secure import SCRIPTS, SecureCluster

DOWN_SECONDS = 5  # how long a killed broker stays down
REACH_SECONDS = 15  # how long the cluster of --bootstrap-server may take to respond
SILENCE_SECONDS = 20  # after this time without output, wait() prints what it waits for
QUIET = {"log_level": 0}  # librdkafka reports every lost connection, but recovers by itself


class Example:
    """One run. `folder` has the logs and data of all its processes."""

    def __init__(self, options, users=()):
        self.options, self._users = options, users
        self.folder = Path(tempfile.mkdtemp(prefix="glasslog-example-"))
        self.folder.chmod(0o755)  # for servers that refuse to run as root
        self.figures = {}  # what --json prints
        self.cluster = None
        self.secure = None  # the same cluster, with --secure
        self.servers = options.bootstrap_server
        self._processes = []
        self._began = self._said = time.monotonic()
        self._down = None  # the killed broker, and when it is to start again

    def unique(self, name):
        """`name` for a topic or group. On a cluster that outlives the run, it gets the run's suffix."""
        suffix = self.folder.name.rpartition("-")[2].replace("_", "0")
        return f"{name}-{suffix}" if self.options.bootstrap_server else name

    def say(self, text):
        self._said = time.monotonic()
        print(f"{self._said - self._began:6.1f}s  {text}", flush=True,
              file=sys.stderr if self.options.json else sys.stdout)

    def check(self, what, found, expected):
        """Prints a result, and fails unless it is the expected one."""
        if found != expected:
            raise Failure(f"{what}: expected {str(expected)[:500]}, but found {str(found)[:500]}")
        self.figures[what] = found
        self.say(f"ok: {what}: {found}")

    def start(self, name, command, **options):
        """Starts a process that ends with the example. `options` are those of Popen."""
        process = Process(name, command, self.folder / f"{name}.log", **options).start()
        self._processes.append(process)
        return process

    def wait(self, what, probe, seconds=180):
        """Calls `probe` until its result is true, and returns it. Fails early if a process fails."""
        deadline = time.monotonic() + seconds
        while not (result := probe()):
            self.tend()
            if time.monotonic() > deadline:
                raise Failure(f"waited {seconds} s for {what}")
            if time.monotonic() > self._said + SILENCE_SECONDS:
                self.say(f"waiting for {what}")
            time.sleep(0.1)
        return result

    def tend(self):
        """Notices processes that have failed, and starts a killed broker again when it is time."""
        if self.secure:
            self.secure.tend()
        for process in self._processes:
            process.check()
        if self._down and time.monotonic() >= self._down[1]:
            node, self._down = self._down[0], None
            self.cluster.restart(node)
            self.say(f"broker {node} runs again")

    def start_cluster(self, port=None):
        """Starts three nodes, unless --bootstrap-server names a cluster."""
        if self.servers:
            self._reach_cluster()
            return
        if self._users and self.options.secure:
            self.cluster = self.secure = SecureCluster(self, self._users, port)
            admin = AdminClient(self.settings())
            self.wait("all brokers", lambda: len(admin.list_topics(timeout=60).brokers) == 3)
        else:
            self.cluster = Cluster(self, "cluster", port=port, program=self.options.program)
        self.servers = self.cluster.servers
        self.say(f"three nodes run at {self.servers}")
        if self.secure:
            self.say(f"they need SASL_SSL, and have the users {', '.join(self._users)}")

    def _reach_cluster(self):
        """Clients and servers would retry a wrong address silently, for minutes."""
        try:
            AdminClient(self.settings()).list_topics(timeout=REACH_SECONDS)
        except KafkaException as error:
            raise Failure(f"no broker responds at {self.servers}: start one there, or leave out "
                          "--bootstrap-server, and the example starts its own") from error

    def kill_leader(self, topic):
        """kill -9 of the broker that leads partition 0 of `topic`; wait() starts it again later.

        A cluster that the example has not started is left alone.
        """
        if not self.cluster or self.options.no_kill:
            return
        self.wait("the broker that was killed before", lambda: not self._down)

        def leader():
            partition = self.partitions(topic).get(0)
            return partition and len(partition.isrs) == len(partition.replicas) and partition.leader
        node = self.wait(f"all replicas of {topic}-0", leader)
        self.cluster.kill(node)
        self._down = node, time.monotonic() + DOWN_SECONDS
        self.figures["brokers killed"] = self.figures.get("brokers killed", 0) + 1
        self.say(f"kill -9 of broker {node}, the leader of {topic}-0")

    def settings(self, more=None, user=None):
        """For a client of confluent_kafka. With --secure, it is `user`, or else the administrator."""
        login = self.secure.settings(user) if self.secure else {}
        return {"bootstrap.servers": self.servers, **QUIET, **login, **(more or {})}

    def login(self, user):
        """The settings with which a client in Java logs in as `user`; empty without --secure."""
        lines = self.secure.file_of(user).read_text().splitlines() if self.secure else []
        return dict(line.split("=", 1) for line in lines)

    def producer(self, more=None):
        return Producer(self.settings({"enable.idempotence": True, **(more or {})}, "shop"))

    def partitions(self, topic):
        """{index: PartitionMetadata}; empty if the topic does not exist."""
        found = AdminClient(self.settings()).list_topics(timeout=60).topics.get(topic)
        return found.partitions if found else {}

    def create_topic(self, name, partitions=3, config=None):
        admin = AdminClient(self.settings())
        try:
            admin.create_topics([NewTopic(name, partitions, -1, config=config or {})])[name].result()
        except KafkaException as error:
            raise Failure(f"cannot create the topic {name}: {error.args[0].str()}") from error
        self.wait(f"the topic {name}", lambda: self.partitions(name))

    def reader(self, topic, isolation="read_committed"):
        return Reader(self, topic, isolation)

    def stay(self):
        self.say(f"everything keeps running until Ctrl-C, which deletes {self.folder}")
        if self.cluster:
            login = f" --command-config {self.secure.file_of(self._users[0])}" if self.secure else ""
            self.say(f"try in another terminal: {glasslog()} topic list "
                     f"--bootstrap-server {self.servers}{login}")
        while True:
            self.tend()
            time.sleep(0.1)

    def close(self):
        if self.secure:
            self.secure.close()
        for process in reversed(self._processes):
            process.stop()


class Reader:
    """Collects the records of a topic from its beginning, outside any group."""

    def __init__(self, example, topic, isolation="read_committed"):
        self.records = []
        self._example, self._topic = example, topic
        self._consumer = Consumer(example.settings(
            {"group.id": "unused", "enable.auto.commit": False, "isolation.level": isolation,
             "enable.partition.eof": True}))
        indexes = example.wait(f"the topic {topic}", lambda: example.partitions(topic))
        self._consumer.assign([TopicPartition(topic, index, 0) for index in indexes])
        self._reached = dict.fromkeys(indexes, 0)  # the last end of each partition that it has seen

    def poll(self):
        """All records so far."""
        while batch := self._consumer.consume(10_000, 0.05):
            for record in batch:
                if not record.error():
                    self.records.append(record)
                elif record.error().code() == KafkaError._PARTITION_EOF:
                    self._reached[record.partition()] = record.offset()
        return self.records

    def read_all(self):
        """All records that the topic has now."""
        def end_offsets():
            try:
                return {index: self._consumer.get_watermark_offsets(
                    TopicPartition(self._topic, index), timeout=10)[1] for index in self._reached}
            except KafkaException:  # a leader is changing
                return None

        def is_at_end():
            self.poll()
            return all(self._reached[index] >= end for index, end in ends.items())
        ends = self._example.wait(f"the end offsets of {self._topic}", end_offsets)
        self._example.wait(f"the last records of {self._topic}", is_at_end)
        return self.records


def parse_options(description, add_options, users):
    name = Path(sys.argv[0]).parent.name
    parser = argparse.ArgumentParser(
        prog=f"docs/examples/run {name}", description=description,
        formatter_class=argparse.RawDescriptionHelpFormatter,
        epilog="exit status: 0 all checks hold, 1 one has failed, 77 something cannot be installed")
    cluster = parser.add_mutually_exclusive_group()
    cluster.add_argument("--bootstrap-server", metavar="HOST:PORT",
                         help="use this cluster, instead of starting three nodes")
    if users:
        cluster.add_argument("--secure", action="store_true",
                             help="with TLS, a user for each part, ACLs, and certificates that change")
        parser.add_argument("--rights", metavar="FILE", default=SCRIPTS / "rights.txt",
                            help="the ACLs of --secure (default: docs/examples/secure/rights.txt)")
    parser.add_argument("--program", metavar="FILE", help="what the nodes run, as for glasslog up")
    parser.add_argument("--no-kill", action="store_true", help="do not kill a broker in the middle")
    parser.add_argument("--stay", action="store_true",
                        help="at the end, leave everything running until Ctrl-C")
    parser.add_argument("--json", action="store_true", help="print the results as one JSON object")
    add_options(parser)
    return parser.parse_args()


def on_signals(handler):
    """For Ctrl-C, kill, and a terminal that closes. What nohup has turned off stays off."""
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        if signal.getsignal(number) != signal.SIG_IGN:
            signal.signal(number, handler)


def run(main, description, add_options=lambda parser: None, users=()):
    """Calls `main(example)`, stops all processes, and exits. Logs are kept only after a failure.

    An example that names its `users`, from secure/rights.txt, has the option --secure.
    """
    example = Example(parse_options(description, add_options, users), users)
    on_signals(signal.default_int_handler)
    status, has_finished = 1, False
    try:
        main(example)
        if example.secure:
            example.secure.check()
        status, has_finished = 0, True
        if example.options.json:
            print(json.dumps(example.figures, default=str), flush=True)
        if example.options.stay:
            example.stay()
    except KeyboardInterrupt:
        status = 0 if has_finished else 130
    except Unavailable as problem:
        print(f"cannot run the example: {problem}", file=sys.stderr)
        status = 77
    except (Failure, KafkaException) as problem:
        print(f"FAILED: {problem}\nThe logs are in {example.folder}", file=sys.stderr)
        status = 1
    finally:
        on_signals(signal.SIG_IGN)  # a second Ctrl-C would leave the data behind
        example.close()
    if status != 1:
        shutil.rmtree(example.folder, ignore_errors=True)
    sys.stdout.flush()
    os._exit(status)  # clients that were not closed would wait for the stopped cluster
