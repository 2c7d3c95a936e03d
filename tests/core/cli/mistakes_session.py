#!/usr/bin/env python3
"""mistakes_session.py GLASSLOG: the mistakes of operators, and their settings, with real nodes."""
import json
import re
import shutil
import signal
import socket
import struct
import subprocess
import sys
import tempfile
import time
import unittest
import urllib.request
from pathlib import Path

PROGRAM = sys.argv.pop(1)
CLUSTER = "q1Sh-9_ISia_zwGINzRvyQ"
QUORUM = "controller.quorum.bootstrap.servers"
IMPATIENT = {"initial.broker.registration.timeout.ms": 300}
SECONDS_MAX = 30

# Each row: the node whose settings and directory are copied, the settings that are changed (None:
# the line is missing), the files that are changed (None: removed), and the cause and the fix in the
# message. Node 1 runs as broker and controller. `member` is its broker 2 after a clean stop, `new`
# is only formatted, and `single` is a cluster by itself with the topic orders.
MISTAKES = [
    # A wrong port.
    ("single", {"listeners": "A://{client}"}, {}, "address already in use; stop the process"),
    ("single", {"listeners": "A://192.0.2.1:9092"}, {}, "not have the address; use one of its"),
    ("single", {"listeners": "A://:0,A://:1"}, {}, "two listeners have the name A; give each"),
    ("single", {"listeners": "A://0.0.0.0:0"}, {}, "as 0.0.0.0:0.*set advertised.listeners=A://"),
    ("single", {"listeners": "A://[::]:0"}, {}, "nobody can connect; set advertised.listeners"),
    ("single", {"advertised.listeners": "B://b:1"}, {}, "contains B.*; use the same names"),
    ("member", {QUORUM: "{client}"}, {}, "{client} is a port for clients; set controller.quorum"),
    ("member", {QUORUM: "b:1", "advertised.listeners": "b:1"}, {}, "b:1 is a port for clients; "),
    ("new", {QUORUM: "127.0.0.1:1", **IMPATIENT}, {}, "no controller responds.*:1; start the"),
    # A missing or misspelled line.
    ("member", {"node.id": None}, {}, "node.id is missing; add it"),
    ("member", {"process.roles": None}, {}, "process.roles is missing; set it"),
    ("member", {"controller.listener.names": None}, {}, "; add controller.listener.names="),
    ("member", {QUORUM: None}, {}, "controllers is missing; set controller.quorum"),
    ("member", {QUORUM: None, "process.roles": None}, {}, "with controller 1; start it with its"),
    ("new", {QUORUM: None, "process.roles": None}, {}, "node of a cluster; start it with its"),
    ("single", {"node.ids": 4}, {}, "'node.ids'; did you mean 'node.id'"),
    ("member", {"broker.id": 3}, {}, "broker.id differ; remove one"),
    # Two nodes with one id.
    ("new", {"node.id": 1}, {"meta.properties": ("node.id=2", "node.id=1")},
     "node.id 1 belongs to the controller that runs at {controller}; choose an id"),
    ("new", {"node.id": 1, "process.roles": "controller", "listeners": "CONTROLLER://:0"},
     {"meta.properties": ("node.id=2", "node.id=1")}, "node.id 1 belongs to the controller"),
    # The wrong disk.
    ("new", {"node.id": 3}, {}, "belongs to node 2, but node.id is 3; use another directory"),
    ("member", {}, {"meta.properties": (CLUSTER, "other")},
     f"formatted for cluster other, but .*; correct .* --cluster-id {CLUSTER}"),
    ("member", {"log.dirs": "{data}/unmounted"}, {}, "not formatted; correct log.dirs"),
    ("single", {"log.dirs": "{data}/orders-0"}, {}, "contains other files.*; choose another"),
    ("single", {"log.dirs": "{data}/meta.properties"}, {}, "is a file, not a directory; choose"),
    ("single", {}, {"meta.properties": None}, "no meta.properties; restore that file"),
    ("single", {}, {"__cluster_metadata-0": None}, "orders-0, but no metadata log; move the"),
    ("single", {}, {"meta.properties": ("cluster.id", "#")}, "cluster.id is missing; restore"),
    # Old files, and ZooKeeper.
    ("single", {}, {"meta.properties": ("directory.id", "#")}, "no directory.id; restore that"),
    ("single", {}, {"meta.properties": ("version=1", "version=0\nbroker.id=1"), ".lock": None},
     "a cluster with ZooKeeper; first migrate"),
    ("single", {"zookeeper.connect": "zoo:2181"}, {}, "not supported; first migrate"),
    ("member", {"zookeeper.connect": "zoo:2181"}, {}, "not supported; first migrate"),
    # Protection that is not implemented.
    *[("single", {key: value}, {}, f"{key} is not supported, so .*; remove the setting, and ")
      for key, value in [("authorizer.class.name", "Standard"), ("cordoned.log.dirs", "*"),
                         ("max.connections.per.ip.overrides", "b:1"),
                         ("listener.name.a.max.connections", 5),
                         ("listener.name.a.max.connection.creation.rate", 5)]],
]


def glasslog(*arguments, text=""):
    return subprocess.run([PROGRAM, *map(str, arguments)], input=text, capture_output=True,
                          text=True, timeout=SECONDS_MAX, check=False)


def wait_for(condition):
    deadline = time.monotonic() + SECONDS_MAX
    while not (result := condition()) and time.monotonic() < deadline:
        time.sleep(0.02)
    return result


def times_of_change(folder):
    return {path: path.stat().st_mtime_ns for path in [folder, *folder.rglob("*")]}


def free_address():
    with socket.create_server(("127.0.0.1", 0)) as free:
        return f"127.0.0.1:{free.getsockname()[1]}"


def has_ipv6():
    try:
        socket.create_server(("::1", 0), family=socket.AF_INET6).close()
    except OSError:
        return False
    return True


def string(text):
    return struct.pack(">h", len(text)) + text.encode()


def request(address, key, body):
    """Sends version 0 of a request, and returns the body of the response."""
    host, port = address.rsplit(":", 1)
    frame = struct.pack(">hhi", key, 0, 1) + string("test") + body
    with socket.create_connection((host, port), SECONDS_MAX) as link, link.makefile("rb") as stream:
        link.sendall(struct.pack(">i", len(frame)) + frame)
        return stream.read(int.from_bytes(stream.read(4), "big"))[4:]


class Node:
    def __init__(self, test, settings):
        self.test = test
        place = Path(test.enterContext(tempfile.TemporaryDirectory()))
        self.data, self.file, self.log = place / "data", place / "server.properties", place / "log"
        self.configure({"listeners": "127.0.0.1:0", **settings})

    def configure(self, settings, **names):
        self.settings = settings
        rows = {"log.dirs": self.data, **settings}
        text = "".join(f"{key}={value}\n" for key, value in rows.items() if value is not None)
        self.file.write_text(text.format(data=self.data, **names))

    def format(self, *flags):
        done = glasslog("storage", "format", "-c", self.file, "-t", CLUSTER, *flags)
        self.test.assertEqual(done.returncode, 0, done.stderr)
        return self

    def copy(self, changed_files):
        other = Node(self.test, self.settings)
        shutil.copytree(self.data, other.data)
        for name, change in changed_files.items():
            path = other.data / name
            if change:
                path.write_text(path.read_text().replace(*change))
            else:
                path.rename(other.data.parent / name)
        return other

    def launch(self, *flags, output=None):
        with self.log.open("w") as log:
            self.process = self.test.enterContext(subprocess.Popen(
                [PROGRAM, "broker", "--config", self.file, *flags], stderr=output or log))
        self.test.addCleanup(self.process.kill)
        return self

    def start(self, *flags):
        self.address = self.launch(*flags).logged(r"listening on (\S+)\n")[1]
        return self

    def logged(self, pattern):
        match = wait_for(lambda: re.search(pattern, self.log.read_text()))
        return match or self.test.fail(f"{pattern} is not in:\n{self.log.read_text()}")

    def stop(self, number=signal.SIGTERM):
        self.process.send_signal(number)
        self.test.assertEqual(self.process.wait(SECONDS_MAX), 0)
        return self

    def run(self, *arguments, text="", code=0):
        done = glasslog(*arguments, "-b", self.address, text=text)
        self.test.assertEqual(done.returncode, code, done.stderr)
        return done

    def fill(self, topic):
        self.run("topic", "create", topic)
        self.run("produce", topic, text="a\n")


class ClusterTest(unittest.TestCase):
    def setUp(self):
        self.controller = free_address()
        self.broker = {"node.id": 2, "process.roles": "broker", QUORUM: self.controller,
                       "controller.listener.names": "CONTROLLER"}
        self.first = Node(self, {**self.broker, "node.id": 1, "process.roles": "broker,controller",
                                 "listeners": f"127.0.0.1:0,CONTROLLER://{self.controller}"})
        self.first.format("--standalone", "--add-scram", "SCRAM-SHA-256=[name=a,password=b]")

    def expect_failure(self, node, sentence):
        done = glasslog("broker", "--config", node.file)
        self.assertIn(done.returncode, (1, 2))
        self.assertRegex(done.stderr.splitlines()[-1], sentence)

    def test_a_mistake_ends_with_its_cause_and_fix_and_changes_no_file(self):
        names = {"client": self.first.start().address, "controller": self.controller}
        new, single = Node(self, self.broker).format(), Node(self, {}).start()
        single.fill("orders")
        originals = {"new": new, "member": new.copy({}).start().stop(), "single": single.stop()}
        for original, settings, files, sentence in MISTAKES:
            with self.subTest(sentence):
                node = originals[original].copy(files)
                node.configure({**node.settings, **settings}, **names)
                before = times_of_change(node.data)

                self.expect_failure(node, sentence.format(**names))

                self.assertEqual(times_of_change(node.data), before)

    def test_a_second_broker_with_one_id_or_directory_changes_no_file(self):
        self.first.start()
        running = Node(self, self.broker).format().start().stop()
        twin, copy = Node(self, self.broker).format(), running.copy({})
        renamed = running.copy({"meta.properties": ("node.id=2", "node.id=3")})
        renamed.configure({**renamed.settings, "node.id": 3})
        running.start()
        same_id = "another broker with node.id 2 is running; stop it, or format"
        sentences = {twin: same_id, copy: same_id, renamed: "broker 2 runs with a copy .*; format"}
        before = {node: times_of_change(node.data) for node in sentences}

        for node in sentences:
            node.launch()

        for node, sentence in sentences.items():
            node.logged(sentence)
            self.assertEqual(node.process.wait(SECONDS_MAX), 1)
            self.assertEqual(times_of_change(node.data), before[node])

    def test_a_port_for_clients_is_not_added_as_a_voter(self):
        self.first.start()
        new = Node(self, self.broker).format().start()

        added = self.first.run("quorum", "add", 2, "--directory-id", CLUSTER, "--endpoint",
                               new.address, code=1)

        self.assertRegex(added.stderr, f"request votes from .*{new.address}\n.*port for clients")

    def test_a_broker_with_a_dead_address_needs_a_controller_of_its_log(self):
        self.first.start()
        node = Node(self, self.broker).format().start().stop()
        node.configure({**node.settings, QUORUM: "127.0.0.1:1"})
        node.start().stop()
        self.first.stop()
        node.configure({**node.settings, **IMPATIENT})
        before = times_of_change(node.data)

        self.expect_failure(node, "no controller responds.*:1; start the")

        self.assertEqual(times_of_change(node.data), before)

    def test_a_first_voter_without_its_settings_changes_no_file(self):
        voters = f"1@{self.controller}:{CLUSTER},2@127.0.0.1:1:a{CLUSTER[1:]}"
        node = Node(self, self.first.settings).format("--initial-controllers", voters)
        node.configure({"listeners": "127.0.0.1:0", **IMPATIENT})
        before = times_of_change(node.data)

        self.expect_failure(node, "quorum with controller 2; start it with its")

        self.assertEqual(times_of_change(node.data), before)

    def test_a_new_broker_waits_for_its_controller(self):
        node = Node(self, self.broker).format()
        node.launch().logged("waiting: no controller responds")
        node.stop().launch().logged("waiting: no controller responds")

        self.first.start()

        node.logged("listening on")

    def test_the_waiting_fetch_of_a_follower_uses_no_memory_for_requests(self):
        metrics = free_address()
        self.first.start()
        Node(self, self.broker).format().start("--metrics", metrics)
        self.first.run("topic", "create", "t", "--replica-assignment", "2:1")
        self.first.run("produce", "t", text="a\n")

        def is_unused():
            with urllib.request.urlopen(f"http://{metrics}/metrics", timeout=SECONDS_MAX) as page:
                return b"request_memory_bytes 0\n" in page.read()

        self.assertTrue(wait_for(lambda: all(is_unused() for _ in range(10))))

    def test_only_the_owner_can_read_credentials(self):
        self.first.start().stop()

        modes = {path.stat().st_mode & 0o777 for path in times_of_change(self.first.data)
                 if path.name != ".lock"}

        self.assertEqual(modes, {0o600, 0o700})


class SingleNodeTest(unittest.TestCase):
    def test_a_setting_works_or_is_rejected_or_causes_a_warning(self):
        node = Node(self, {"num.io.threads": 8, "authorizer.class.name": ""}).start()
        node.logged("without effect here: .*num.io.threads")
        node.fill("gone")
        node.run("config", "set", "--topic", "gone", "preallocate=true", "retention.ms=5000")
        node.logged("preallocate is stored, but has no effect")
        node.run("topic", "delete", "gone")

        rejected = node.run("config", "set", "--broker", 1, "cordoned.log.dirs=*", code=1)
        accepted = node.run("config", "set", "--broker", 1, "log.segment.delete.delay.ms=1",
                            "producer.id.expiration.ms=5")

        self.assertIn("cordoned.log.dirs is not supported", rejected.stderr)
        self.assertIn("producer.id.expiration.ms is stored, but has no effect", accepted.stderr)
        node.logged("producer.id.expiration.ms is stored, .*; set it in server.properties")
        self.assertEqual(node.log.read_text().count("is stored"), 2)
        self.assertTrue(wait_for(lambda: not list(node.data.glob("gone*"))))

    def test_values_are_accepted_in_any_spelling_and_described_in_one(self):
        node = Node(self, {"delete.topic.enable": "False", "glasslog.fast.fence": "TRUE"}).start()
        rows = [("cleanup.policy", "compact, delete,compact", "compact,delete"),
                ("compression.type", " gzip", "gzip"), ("min.cleanable.dirty.ratio", "1e-1", "0.1"),
                ("preallocate", "TRUE", "true"), ("retention.ms", " +5000 ", "5000")]
        node.run("topic", "create", "t", *[f"--config={key}={typed}" for key, typed, _ in rows])

        def described():
            shown = json.loads(node.run("config", "describe", "--topic", "t", "--json").stdout)
            return {one["key"]: one["value"] for one in shown if one["source"] == "topic"}

        self.assertEqual(described(), {key: normal for key, _, normal in rows})
        for append_or_subtract, word, result in ((b"\2", "delete", "compact,delete"),
                                                 (b"\3", " compact", "delete")):
            change = string("cleanup.policy") + append_or_subtract + string(word)
            body = b"\0\0\0\1\2" + string("t") + b"\0\0\0\1" + change + b"\0"
            self.assertEqual(request(node.address, 44, body)[8:10], b"\0\0")
            self.assertEqual(described()["cleanup.policy"], result)
        node.run("topic", "delete", "t", code=1)

    def test_a_listener_without_a_host_has_all_addresses_and_the_name_of_the_machine(self):
        port = Node(self, {}).start("--listen", ":0").address

        for host in ["127.0.0.1", "::1"] if has_ipv6() else ["127.0.0.1"]:
            self.assertIn(string(socket.gethostname()), request(host + port, 3, b"\0\0\0\0"))

    def test_a_node_that_is_not_its_own_voter_names_the_possible_causes(self):
        node = Node(self, {}).start().stop()
        node = node.copy({"meta.properties": ("directory.id", f"directory.id={CLUSTER}\n#")})
        node.configure({**node.settings, **IMPATIENT})

        node.launch().logged("is not the only voter .*; start it with .* restore its meta")

    def test_a_wildcard_is_accepted_with_an_advertised_address(self):
        node = Node(self, {}).start("--listen", "0.0.0.0:0", "--set", "advertised.listeners=shop:1")

        self.assertIn(string("shop"), request(node.address, 3, b"\0\0\0\0"))

    def test_a_broker_outlives_the_reader_of_its_log_and_stops_cleanly_at_sighup(self):
        signal.signal(signal.SIGHUP, signal.SIG_DFL)  # also under nohup
        node = Node(self, {}).launch(output=subprocess.PIPE)
        self.assertTrue(any(b"listening on" in line for line in node.process.stderr))
        node.process.stderr.close()

        node.stop(signal.SIGHUP)

        self.assertTrue((node.data / ".kafka_cleanshutdown").exists())

    def test_the_log_reports_joins_rebalances_and_removed_members(self):
        node = Node(self, {"offsets.topic.num.partitions": 1,
                           "group.initial.rebalance.delay.ms": 0}).start()
        node.fill("orders")

        node.run("consume", "orders", "--group", "shop", "--from-beginning", "--max-messages", 1)

        node.logged('of client "console-consumer" joined group "shop"')
        node.logged(r'group "shop" is Stable \(generation \d+, members: 1\)')
        node.logged('removed member .* from group "shop"')
        self.assertNotIn("do not compact", node.log.read_text())


if __name__ == "__main__":
    unittest.main()
