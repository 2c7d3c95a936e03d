"""Clusters of several processes, which tests format, start, kill, pause, disconnect and restart.

Works with Glasslog and with Apache Kafka, which use the same server.properties. A node is
`combined` (broker and controller), `controller` or `broker`.
"""
import os
import random
import shutil
import signal
import subprocess
import time

from harness import place
from harness.broker import Process, is_failure
from harness.ports import free_address, free_port
from harness.programs import Command
from harness.protocol import questions

ROLES = {"combined": "broker,controller", "controller": "controller", "broker": "broker"}
# Java's heap is small here.
KAFKA_CONFIG = {"log.cleaner.dedupe.buffer.size": "16777216", "num.network.threads": "2",
                "num.io.threads": "4", "offsets.topic.replication.factor": "1"}
CALM_SECONDS = 60
IN_SYNC_SECONDS = 180
FAULTS = ("kill", "pause", "cut")
LEAVE_SECONDS = 8
ASK_SECONDS = 5


def random_id():
    """A cluster or directory id that does not begin with a dash, which tools take for an option."""
    while True:
        text = questions.id_text(random.SystemRandom().randbytes(16))
        if not text.startswith("-"):
            return text


class Node(Process):
    """One process of a cluster, with its own data directory."""

    def __init__(self, cluster, number, kind):
        self.cluster, self.id, self.kind = cluster, number, kind
        self.scratch = cluster.scratch / f"node{number}"
        self.scratch.mkdir()
        self.data = self.scratch / "data"
        self.log_path = self.scratch / "node.log"
        self.config_path = self.scratch / "server.properties"
        self.directory_id = random_id()
        self.binary = cluster.binary
        self.arguments = []  # further ones of `glasslog broker`
        self.own_config = {}  # It overrides the settings of the cluster.
        self.is_kafka = cluster.is_kafka
        host = cluster.network.address(number) if cluster.network else "127.0.0.1"
        self.broker = f"{host}:{free_port()}" if kind != "controller" else None
        self.controller = f"{host}:{free_port()}" if kind != "broker" else None
        # The port at which the test checks that it is running.
        self.address = self.broker or self.controller

    @property
    def is_voter(self):
        return self.controller is not None

    def properties(self, more):
        listeners = [f"PLAINTEXT://{self.broker}"] if self.broker else []
        if self.controller:
            listeners.append(f"CONTROLLER://{self.controller}")
        controllers = self.cluster.controllers()
        quorum = {"controller.quorum.bootstrap.servers":
                  ",".join(n.controller for n in controllers)}
        if self.cluster.is_static:
            voters = ",".join(f"{n.id}@{n.controller}" for n in controllers)
            quorum = {"controller.quorum.voters": voters}
        return {
            "process.roles": ROLES[self.kind], "node.id": self.id,
            "listeners": ",".join(listeners), "controller.listener.names": "CONTROLLER",
            "listener.security.protocol.map": "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT",
            **quorum,
            "log.dirs": self.data,
            **({"inter.broker.listener.name": "PLAINTEXT"} if self.broker else {}),
            **(self.cluster.kafka_config if self.is_kafka else {}), **more, **self.own_config}

    def open_http_port(self):
        self.http = self.own_config["glasslog.metrics.listener"] = free_address()

    def add_listener(self, name):
        """Returns its address."""
        address = free_address()
        self.own_config["listeners"] = f"{self.properties({})['listeners']},{name}://{address}"
        return address

    def configure(self, more=None):
        rows = self.properties({**self.cluster.config, **(more or {})})
        self.config_path.write_text("".join(f"{k}={v}\n" for k, v in rows.items()))

    @property
    def start_seconds(self):
        """Java starts slowly on a busy machine."""
        return 200 if self.is_kafka else Process.start_seconds

    def initial_controller(self):
        return f"{self.id}@{self.controller}:{self.directory_id}"

    def command(self):
        if self.is_kafka:
            command = [*self.cluster.kafka_server(), str(self.config_path)]
        else:
            command = [self.cluster.binary, "broker", "--config", str(self.config_path),
                       *self.arguments]
        return self.cluster.network.inside(self.id, command) if self.cluster.network else command

    def ask(self, address=None):
        return questions.Connection(address or self.address, ASK_SECONDS)


def kafka_command(*arguments):
    """Java with the jars of KAFKA_PEER, or those that setup.sh fetched."""
    command = place.java_command(*arguments)
    peer = os.environ.get("KAFKA_PEER")
    if peer:
        at = command.index("-cp")
        command[at + 1] = f"{peer}/lib/*:{peer}/libs/*:{command[at + 1]}"
    return command


class ProcessGroup:
    """The Processes in `nodes`, with their files in `scratch`, perhaps on a `network`."""

    def node(self, number):
        return self.nodes[number - 1]

    def running(self):
        return [n for n in self.nodes if n.is_running()]

    def __exit__(self, kind, _problem, _trace):
        self.close(is_failure(kind))

    def close(self, is_kept):
        """Kills the nodes, and removes their files unless they are kept for inspection."""
        for node in self.nodes:
            node.end()
        if not is_kept:
            shutil.rmtree(self.scratch, ignore_errors=True)
            return
        print(f"logs and data of the nodes are kept in {self.scratch}; last lines of the logs:")
        for node in self.nodes:
            print(f"-- node {node.id} ({node.kind})\n{node.log_tail(8)}")

    def strike(self, victim, fault):
        if fault == "kill":
            victim.kill()
        elif fault == "pause":
            victim.pause()
        else:
            self.network.cut(victim.id)
            assert self.network.is_cut(victim.id), f"node {victim.id} is not cut off"

    def heal(self, victim, fault):
        if fault == "kill":
            victim.start()
        elif fault == "pause":
            victim.resume()
        else:
            self.network.mend(victim.id)


class Cluster(ProcessGroup):
    """`kinds` of the nodes from id 1 on; `config` is for all of them. Entered, it runs. is_static:
    its voters stand in the configuration files, not in the log."""

    def __init__(self, binary, kinds, config=None, *, network=None, is_kafka=False, release=None,
                 is_static=False):
        self.binary = None if is_kafka else os.path.abspath(binary)
        self.is_kafka = is_kafka
        self.is_static = is_static
        self.network = network
        self.config = config or {}
        self.kafka_config = KAFKA_CONFIG
        self.id = random_id()
        self.release = release  # metadata.version to format with; None: the newest
        self.features = []  # other levels to format with: "group.version=0"
        self.scratch = place.scratch("cluster")
        self.nodes = []
        for kind in kinds:
            self.nodes.append(Node(self, len(self.nodes) + 1, kind))

    def controllers(self):
        return [n for n in self.nodes if n.is_voter]

    def brokers(self):
        return [n for n in self.nodes if n.broker]

    def __enter__(self):
        try:
            return self.start()
        except BaseException as problem:
            self.close(is_failure(type(problem)))
            raise

    def start(self):
        """Configures, formats and starts all nodes, and waits until they agree."""
        for node in self.nodes:
            node.configure()
        self.format(self.nodes, self.release)
        for node in self.nodes:
            node.launch()
        for node in self.nodes:
            node.wait_for_answer()
        self.wait_until_calm()
        return self

    def format(self, nodes, release=None, is_late=False):
        """By our own verb when the program has it, else by Kafka's tool. A broker, and a controller
        that is late, finds its quorum later."""
        voters = ",".join(n.initial_controller() for n in self.controllers())
        form = ["--no-initial-controllers"] if is_late else ["--initial-controllers", voters]
        for node in nodes:
            words = ["format", "-c", str(node.config_path), "--cluster-id", self.id]
            if node.is_voter and not self.is_static:
                words += form
            words += ["--release-version", release] if release else []
            words += [word for level in self.features for word in ("--feature", level)]
            command = self.storage_tool(node) + words
            done = subprocess.run(command, capture_output=True, text=True, check=False, timeout=90)
            assert done.returncode == 0, (
                f"{' '.join(command)[-400:]} ended with status "
                f"{done.returncode}: {done.stdout}{done.stderr}"[-2500:])

    def kafka_server(self):
        return kafka_command("kafka.Kafka")

    def storage_tool(self, node):
        if not node.is_kafka and has_verb(self.binary, "storage"):
            return [self.binary, "storage"]
        return kafka_command("kafka.tools.StorageTool")

    def add(self, kind, config=None, release=None):
        """One more node, formatted and not started."""
        node = Node(self, len(self.nodes) + 1, kind)
        known = ",".join(n.controller for n in self.controllers())
        self.nodes.append(node)
        node.configure({"controller.quorum.bootstrap.servers": known, **(config or {})})
        self.format([node], release, is_late=True)
        return node

    def stop_all(self):
        """In order as far as that goes: who is left alone with no majority of controllers waits for
        one to let it go, here as in Kafka for minutes, and is killed."""
        for node in self.running():
            node.process.send_signal(signal.SIGTERM)
        deadline = time.monotonic() + LEAVE_SECONDS
        for node in self.running():
            try:
                node.process.wait(max(0.1, deadline - time.monotonic()))
            except subprocess.TimeoutExpired:
                node.kill()

    # ---- the state of the cluster

    def bootstrap(self):
        return ",".join(n.broker for n in self.brokers())

    def run(self, *arguments, **more):
        """Runs `glasslog ARGUMENTS -b BOOTSTRAP`; see programs.Command."""
        return Command(self.binary)(*arguments, "-b", self.bootstrap(), **more)

    def topic(self, name):
        """The topic's partitions as the first broker that answers shows them, or ()."""
        for node in self.brokers():
            if node.is_running() and not node.is_paused:
                try:
                    with node.ask(node.broker) as connection:
                        return connection.metadata().topics[name].partitions
                except (OSError, KeyError):
                    continue
        return ()

    def open_transactions(self):
        """[(coordinator, transactional id, producer id)] on the brokers that run."""
        found = []
        for node in self.brokers():
            if node.is_running():
                with node.ask(node.broker) as connection:
                    found += [(node, *row) for row in connection.open_transactions().items()]
        return found

    def wait_until_in_sync(self, name, seconds=IN_SYNC_SECONDS):
        """Every broker shows a leader and a full ISR for each partition."""
        deadline = time.monotonic() + seconds
        while True:
            lagging = self.out_of_sync(name)
            if not lagging:
                return
            for node in self.brokers():
                node.check_alive()
            assert time.monotonic() < deadline, f"after {seconds} s, {lagging}"
            time.sleep(0.02)

    def out_of_sync(self, name):
        """What is missing, as text, or None."""
        for node in self.brokers():
            try:
                with node.ask(node.broker) as connection:
                    topic = connection.metadata().topics.get(name)
            except OSError as problem:
                return f"node {node.id} does not answer: {problem}"
            if topic is None:
                return f"node {node.id} does not show {name}"
            for index, leader, epoch, replicas, isr, _ in topic.partitions:
                if leader < 0 or sorted(isr) != sorted(replicas):
                    return f"node {node.id} shows {name}-{index} with leader {leader}, epoch " \
                           f"{epoch}, replicas {replicas}, ISR {isr}"
        return None

    def quorum(self):
        """The Quorum of a controller that leads now, or None."""
        for node in self.controllers():
            if not node.is_running() or node.is_paused:
                continue
            try:
                with questions.Connection(node.controller, 1.0) as connection:
                    found = connection.quorum()
            except OSError:
                continue
            if found.error == 0 and found.leader == node.id:
                return found
        return None

    def wait_until_calm(self, seconds=CALM_SECONDS):
        """A controller is active, all nodes that run have what it has committed, and every broker
        shows the same cluster with all running brokers in it. Returns (Quorum, View)."""
        deadline = time.monotonic() + seconds
        problem = "nothing was asked yet"
        while time.monotonic() < deadline:
            for node in self.running():
                node.check_alive()
            problem = self.look()
            if not isinstance(problem, str):
                return problem
            time.sleep(0.05)
        raise AssertionError(f"the nodes do not agree after {seconds} s: {problem}")

    def look(self):
        """(Quorum, View) when all nodes agree, else what is missing."""
        quorum = self.quorum()
        if quorum is None:
            return "no active controller"
        behind = {n: end for n, end in {**quorum.observers, **quorum.voters}.items()
                  if end < quorum.high_watermark and self.node(n).is_running()}
        if behind:
            return f"behind the high watermark {quorum.high_watermark}: {behind}"
        wanted = sorted(n.id for n in self.running() if n.broker)
        views = {}
        try:
            for node in self.running():
                if node.broker:
                    with node.ask(node.broker) as connection:
                        views[node.id] = connection.metadata()
        except OSError as refused:
            return f"a broker does not answer: {refused}"
        for number, view in views.items():
            if [b[0] for b in view.brokers] != wanted:
                return f"node {number} shows the brokers {[b[0] for b in view.brokers]}, running " \
                       f"are {wanted}"
        first = next(iter(views.values()), None)
        for number, view in views.items():
            if view != first:
                return f"nodes {next(iter(views))} and {number}: {difference(first, view)}"
        return quorum, first


def difference(one, two):
    """The first topic that differs between two Views."""
    for name in sorted(set(one.topics) | set(two.topics)):
        a, b = one.topics.get(name), two.topics.get(name)
        if a != b:
            return f"{name} is {a} and {b}"
    return f"brokers are {one.brokers} and {two.brokers}"


def has_verb(binary, verb):
    done = subprocess.run([binary, "--help"], capture_output=True, text=True, check=False,
                          timeout=20)
    return f"\n  {verb} " in done.stdout
