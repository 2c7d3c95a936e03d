"""The cluster of --secure: three nodes with TLS, users and ACLs, by the scripts in ../secure."""
import itertools
import os
import re
import socket
import ssl
import threading
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from kit import install
from kit.cluster import CONTROLLER_DISTANCE, glasslog
from kit.processes import Failure, free_port, require_free

SCRIPTS = Path(__file__).resolve().parents[1] / "secure"
LISTENERS = {"clients": 0, "controller": CONTROLLER_DISTANCE, "nodes": 2000}  # distances of the ports
CLUSTER_ID = "Z2xhc3Nsb2ctZXhhbXBsZQ"
RENEWAL_SECONDS = 2  # between the renewals of one node and of the next


def rights(file=SCRIPTS / "rights.txt"):
    """Each right as (user, resource, name, operation)."""
    lines = [line.split() for line in Path(file).read_text().splitlines() if line[:1].isalpha()]
    return [(*words[:3], operation) for words in lines for operation in words[3:]]


class SecureCluster:
    """Like Cluster. Until close(), its nodes get new certificates in turn.

    `servers` is the listener with SASL_SSL. Only the users in `users` exist.
    """

    def __init__(self, example, users, port=None):
        self._example, self._secrets = example, example.folder / "secrets"
        self.ids = range(1, 4)
        distances = [base + i for base in LISTENERS.values() for i in range(3)]
        self._port = port or free_port(*distances)
        for distance in distances:
            require_free(self._port + distance)
        self.servers = self._addresses("clients")
        install.command("openssl", "openssl")
        install.call([SCRIPTS / "secrets.sh", self._secrets], Failure)
        self._admin = self._folder_with_secrets("admin")
        (self._admin / "glasslog").symlink_to(glasslog())
        self._nodes = {node: self._start(node) for node in self.ids}
        self._as_admin("grant.sh", self._addresses("nodes"), input="".join(
            " ".join(right) + "\n" for right in rights(example.options.rights) if right[0] in users))

        self._renewals = dict.fromkeys(self.ids, 0)
        self._denials = set()
        self._up, self._turn, self._closing = set(self.ids), threading.Lock(), threading.Event()
        self._renewer = ThreadPoolExecutor(1).submit(self._renew_in_turn)

    def _port_of(self, listener, node):
        return self._port + LISTENERS[listener] + node - 1

    def _addresses(self, listener, nodes=None):
        return ",".join(f"127.0.0.1:{self._port_of(listener, node)}" for node in nodes or self.ids)

    def _folder_with_secrets(self, name):
        folder = self._example.folder / name
        folder.mkdir()
        (folder / "secrets").symlink_to(self._secrets / name)
        return folder

    def _as_admin(self, script, *arguments, **options):
        install.call([SCRIPTS / script, *arguments], Failure, cwd=self._admin,
                     env={**os.environ, "PATH": f"{self._admin}:{os.environ['PATH']}"}, **options)

    def _start(self, node):
        folder = self._folder_with_secrets(f"kafka{node}")
        listeners = ",".join(f"{name.upper()}://{self._addresses(name, [node])}" for name in LISTENERS)
        voters = ",".join(f"{each}@{self._addresses('controller', [each])}" for each in self.ids)
        (folder / "server.properties").write_text(
            (SCRIPTS / "node.properties").read_text()
            + f"node.id={node}\nlisteners={listeners}\ncontroller.quorum.voters={voters}\n")
        install.call([glasslog(), "storage", "format", "-c", "server.properties", "-t", CLUSTER_ID],
                     Failure, cwd=folder)
        return self._example.start(folder.name, [self._example.options.program or glasslog(), "broker",
                                                 "--config", "server.properties"], cwd=folder)

    def file_of(self, user):
        """The file with Java's client settings for `user`."""
        return self._secrets / user / "client.properties"

    def settings(self, user=None):
        """For a client of confluent_kafka. Without `user`, it is the administrator."""
        common = {"ssl.ca.location": str(self._secrets / "ca.pem")}
        if not user:
            key = str(self._secrets / "admin/key.pem")
            return {**common, "bootstrap.servers": self._addresses("nodes"), "security.protocol": "SSL",
                    "ssl.key.location": key, "ssl.certificate.location": key}
        return {**common, "security.protocol": "SASL_SSL", "sasl.mechanism": "SCRAM-SHA-512",
                "sasl.username": user,
                "sasl.password": (self._secrets / f"admin/{user}.password").read_text().strip()}

    def _served_certificate(self, listener, node):
        context = ssl.create_default_context(cafile=self._secrets / "ca.pem")
        context.load_cert_chain(self._secrets / "admin/key.pem")
        with socket.create_connection(("127.0.0.1", self._port_of(listener, node)), 30) as connection:
            with context.wrap_socket(connection, server_hostname="127.0.0.1") as secured:
                return secured.getpeercert(binary_form=True)

    def _renew(self, node):
        """Returns when all listeners of the node present a new certificate."""
        install.call([SCRIPTS / "certificate.sh", self._secrets, f"kafka{node}"], Failure)
        text = (self._secrets / f"kafka{node}/key.pem").read_text()
        new = ssl.PEM_cert_to_DER_cert(text[text.index(ssl.PEM_HEADER):])
        self._as_admin("reload.sh", node, self._addresses("nodes", [node]), *LISTENERS)
        for _ in range(300):
            if all(self._served_certificate(listener, node) == new for listener in LISTENERS):
                return
            if self._closing.wait(0.1):
                return
        raise Failure(f"node {node} still presents its old certificate")

    def _renew_in_turn(self):
        for node in itertools.cycle(self.ids):
            if self._closing.wait(RENEWAL_SECONDS):
                return
            with self._turn:
                if node in self._up:
                    self._renew(node)
                    self._renewals[node] += not self._closing.is_set()

    def tend(self):
        """Fails if a renewal has failed, and prints what the nodes have denied."""
        if self._renewer.done():
            self._renewer.result()
        self._print_denials()

    def _print_denials(self):
        for process in self._nodes.values():
            for denial in re.findall(r"authorizer.*?(denying .*)\n", process.output()):
                if denial not in self._denials:
                    self._denials.add(denial)
                    self._example.say(denial)

    def check(self):
        self.tend()
        self._example.check("each node has got a new certificate", min(self._renewals.values()) > 0, True)
        self._example.figures["renewals"] = sum(self._renewals.values())
        self._example.say(f"certificates were renewed {sum(self._renewals.values())} times")

    def close(self):
        self._closing.set()
        self._renewer.exception()
        self._print_denials()  # the last one is often why the example has failed

    def pids(self):
        return [process.pid for process in self._nodes.values()]

    def kill(self, node):
        with self._turn:
            self._up.remove(node)
            self._nodes[node].kill()

    def restart(self, node):
        self._nodes[node].start()
        self._up.add(node)
