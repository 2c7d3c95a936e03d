"""Ensembles of real processes, Glasslog's or Apache ZooKeeper's: both read the same zoo.cfg."""
import socket
import time

from harness import place
from harness.broker import Process, is_failure
from harness.cluster import ProcessGroup
from harness.ports import free_port
from harness.zookeeper import jars
from harness.zookeeper.client import Client, close_session

CONFIG = {"tickTime": 2000, "initLimit": 10, "syncLimit": 5, "maxClientCnxns": 0,
          "admin.enableServer": "false", "4lw.commands.whitelist": "*"}
PROPERTIES = {"zookeeper.extendedTypesEnabled": "true"}
APACHE_MAIN = "org.apache.zookeeper.server.quorum.QuorumPeerMain"
WAIT_SECONDS = 180
SERVERS_MAX = 7


def four_letters(address, word, seconds=5.0):
    """The answer to a four-letter word; OSError if the server does not answer."""
    host, port = address.rsplit(":", 1)
    with socket.create_connection((host, int(port)), seconds) as connection:
        connection.sendall(word.encode())
        return b"".join(iter(lambda: connection.recv(65536), b"")).decode(errors="replace")


class Server(Process):
    """One server; `address` is its client port. A restart keeps its data and its ports."""

    def __init__(self, ensemble, number, kind):
        self.ensemble, self.id, self.kind = ensemble, number, kind
        self.scratch = ensemble.scratch / f"server{number}"
        self.data = self.scratch / "data"
        self.data.mkdir(parents=True)
        (self.data / "myid").write_text(f"{number}\n")
        self.log_path = self.scratch / "server.log"
        self.config_path = self.scratch / "zoo.cfg"
        self.host = ensemble.network.address(number) if ensemble.network else "127.0.0.1"
        self.port = ensemble.first_port + number - ensemble.first_id
        self.address = f"{self.host}:{self.port}"

    def member(self):
        """The value of its `server.N`; only a reconfig needs the client address in it."""
        quorum, election = self.port + SERVERS_MAX, self.port + 2 * SERVERS_MAX
        client = f";{self.address}" if "reconfigEnabled" in self.ensemble.config else ""
        return f"{self.host}:{quorum}:{election}:{self.kind}{client}"

    def configure(self, members):
        rows = {"dataDir": self.data, "clientPort": self.port, "clientPortAddress": self.host,
                **self.ensemble.config}
        if len(members) > 1:
            rows.update({f"server.{one.id}": one.member() for one in members})
        self.config_path.write_text("".join(f"{k}={v}\n" for k, v in rows.items()))

    def command(self):
        command = self.ensemble.command(str(self.config_path))
        network = self.ensemble.network
        return network.inside(self.id, command) if network else command

    def wait_for_answer(self):
        """Waits for `imok`, which a server also sends without a quorum."""
        self.ensemble.wait(f"server {self.id} to answer", lambda: self.ask("ruok") == "imok")

    def ask(self, word, seconds=5.0):
        """The answer to a four-letter word, or an empty text."""
        if not self.is_running() or self.is_paused:
            return ""
        try:
            return four_letters(self.address, word, seconds)
        except OSError:
            return ""

    def status(self):
        """The lines of `srvr` by name: Mode, Zxid, Node count; empty while it does not serve."""
        return dict(line.split(": ", 1) for line in self.ask("srvr").splitlines() if ": " in line)

    def mode(self):
        """leader, follower, observer, standalone, read-only or None."""
        return self.status().get("Mode")

    def kill(self):
        super().kill()
        self.is_paused = False
        self.process = None  # so that `wait` does not take it for a crash


class Ensemble(ProcessGroup):
    """`count` servers on consecutive client ports. `config` goes into zoo.cfg,
    `properties` are system properties. With a harness.network.Network, `strike` can cut links."""

    wait_seconds = WAIT_SECONDS

    def __init__(self, binary, count=3, config=None, *, properties=None, network=None,
                 is_apache=False, first_id=1):
        self.binary, self.is_apache, self.first_id = str(binary), is_apache, first_id
        self.config = {**CONFIG, **(config or {})}
        self.properties = {**PROPERTIES, **(properties or {})}
        self.network = network
        self.first_port = free_port(range(3 * SERVERS_MAX))
        self.scratch = place.scratch("ensemble")
        self.nodes = [Server(self, self.first_id + at, "participant") for at in range(count)]

    def __enter__(self):
        try:
            return self.start()
        except BaseException as problem:
            self.close(is_failure(type(problem)))
            raise

    def start(self):
        """Starts all servers, and waits until they serve."""
        for node in self.nodes:
            node.configure(self.nodes)
            node.launch()
        self.wait_until_calm()
        return self

    def restart(self):
        """Kills all servers at once, and starts them again."""
        for node in self.nodes:
            node.kill()
        for node in self.nodes:
            node.launch()
        self.wait_until_calm()

    def command(self, config_path):
        properties = [f"-D{name}={value}" for name, value in self.properties.items()]
        if self.is_apache:
            return jars.java("zookeeper", *properties, APACHE_MAIN, config_path)
        return [self.binary, "zookeeper", config_path, *properties]

    def add(self, kind="participant"):
        """Launches one more server, which waits for a reconfig to make it a member."""
        node = Server(self, self.first_id + len(self.nodes), kind)
        node.configure([*self.running(), node])
        self.nodes.append(node)
        node.launch()
        return node

    def connect_string(self):
        return ",".join(node.address for node in self.nodes)

    def leader(self):
        """The server that leads; None if there are two, as for a moment after a cut."""
        leaders = [node for node in self.nodes if node.mode() in ("leader", "standalone")]
        return leaders[0] if len(leaders) == 1 else None

    def followers(self):
        leader = self.wait_until_calm()
        return [node for node in self.nodes if node is not leader]

    def wait(self, what, probe, seconds=None):
        """The first true result of `probe`. Fails at once if a server exits by itself."""
        seconds = seconds or self.wait_seconds
        deadline = time.monotonic() + seconds
        while not (found := probe()):
            for node in self.nodes:
                if node.process:
                    node.check_alive()
            assert time.monotonic() < deadline, f"waited {seconds} s for {what}"
            time.sleep(0.05)
        return found

    def call(self, node, *requests):
        """The replies of one server, in a session of their own. After a lost connection it sends
        all requests again."""
        def attempt():
            client = Client()
            try:
                client.connect(node.address)
                return [client.call(request) for request in (*requests, close_session())][:-1]
            except OSError:
                return None
            finally:
                client.disconnect()
        return self.wait(f"replies of server {node.id}", attempt)

    def wait_for_leader(self):
        return self.wait("a leader", self.leader)

    def wait_until_calm(self):
        """Returns the leader, once every server that runs and is not paused serves clients."""
        def serves(node):
            return node.is_paused or node.mode() not in (None, "read-only")
        return self.wait("all servers to serve",
                         lambda: all(map(serves, self.running())) and self.leader())
