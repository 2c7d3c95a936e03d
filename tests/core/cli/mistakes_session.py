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

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "interop"))
from suite.ports import free_address  # noqa: E402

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
    ("member", {"advertised.listeners": "{client}"}, {},
     "advertised as {client}, where node 1 responds; correct advertised.listeners"),
    ("new", {"process.roles": "controller", "listeners": "CONTROLLER://127.0.0.1:0",
             "advertised.listeners": "CONTROLLER://{controller}"}, {}, "where node 1 responds; "),
    ("new", {"process.roles": "broker,controller", "listeners": "127.0.0.1:0,CONTROLLER://:0",
             QUORUM: "127.0.0.1:2", **IMPATIENT}, {}, "no controller responds.*:2; start the"),
    # A missing or misspelled line.
    ("member", {"node.id": None}, {}, "node.id is missing; add it"),
    ("member", {"process.roles": None}, {}, "process.roles is missing; set it"),
    ("member", {"controller.listener.names": None}, {}, "; add controller.listener.names="),
    ("member", {QUORUM: None}, {}, "controllers is missing; set controller.quorum"),
    ("member", {QUORUM: None, "process.roles": None}, {}, "with controller 1; start it with its"),
    ("new", {QUORUM: None, "process.roles": None}, {}, "node of a cluster; start it with its"),
    ("single", {"node.ids": 4}, {}, "'node.ids'; did you mean 'node.id'"),
    ("single", {"log.dirs": None, "log.dirz": "d"}, {}, "'log.dirz'; did you mean 'log.dirs'"),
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
    ("single", {"zookeeper.connect": "zoo:2181"}, {}, "a KRaft cluster; remove zookeeper.connect"),
    ("member", {"zookeeper.connect": "zoo:2181"}, {}, "process.roles is for KRaft; remove one"),
    ("single", {"zookeeper.conect": "zoo:2181"}, {}, "did you mean 'zookeeper.connect'"),
    # Protection that is not implemented.
    *[("single", {key: value}, {}, f"{key} is not supported, so .*; remove the setting, and ")
      for key, value in [("cordoned.log.dirs", "*"), ("principal.builder.class", "Own")]],
    ("single", {"authorizer.class.name": "Own"}, {}, "is not supported; use .*StandardAuthorizer"),
    *[("single", {key: "User:a"}, {}, f"{key} would be ignored") for key in ["super.users", "authorizer.class"]],
    ("single", {"max.connections.per.ip.overrides": "b:1"}, {}, "host names are not resolved"),
    *[("single", {key: 5}, {}, f"'{key}' is probably misspelled, and would be ignored")
      for key in ["authoriser.class.name", "AUTHORIZER_CLASS_NAME", "max.conection.creation.rates",
                  "listener.name.a.max.connection"]],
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

    def test_a_directory_with_foreign_files_is_not_formatted(self):
        node = Node(self, self.broker)
        (node.data / "lost+found").mkdir(parents=True)
        (node.data / "backup-2024").mkdir()
        (node.data / "backup-2024/db.sql").touch()
        before = set(node.data.rglob("*"))

        for command in ["broker"], ["doctor"], ["storage", "format", "-t", CLUSTER]:
            done = glasslog(*command, "--config", node.file)
            self.assertNotEqual(done.returncode, 0)
            self.assertIn("other files, such as backup-2024", done.stdout + done.stderr)

        self.assertEqual(set(node.data.rglob("*")), before)
        shutil.rmtree(node.data / "backup-2024")
        (node.format().data / "meta.properties").unlink()  # as after an interrupted format
        node.format()

    def test_only_the_owner_can_read_credentials(self):
        self.first.start().stop()

        modes = {path.stat().st_mode & 0o777 for path in times_of_change(self.first.data)
                 if path.name != ".lock"}

        self.assertEqual(modes, {0o600, 0o700})


class QuorumTest(unittest.TestCase):
    def setUp(self):
        addresses = {number: free_address() for number in (1, 2, 3)}
        self.voters = ",".join(f"{n}@{at}:{n}{CLUSTER[1:]}" for n, at in addresses.items())
        self.nodes = [Node(self, {
            "node.id": number, "process.roles": "broker,controller",
            QUORUM: ",".join(addresses.values()), "controller.listener.names": "CONTROLLER",
            "listeners": f"127.0.0.1:0,CONTROLLER://{at}"}) for number, at in addresses.items()]

    def start(self, nodes):
        for node in nodes:
            node.format("--initial-controllers", self.voters).launch()
        for node in nodes:
            node.address = node.logged(r"listening on (\S+)\n")[1]

    def test_a_replaced_disk_does_not_start_a_second_cluster(self):
        new, used = (Node(self, self.nodes[2].settings).format("--standalone") for _ in range(2))
        used.start().stop().start().stop()
        self.start(self.nodes[:2])

        for node in new, used:
            before = times_of_change(node.data)
            node.launch().logged("already form this cluster; format an empty directory with -N")
            self.assertEqual(node.process.wait(SECONDS_MAX), 1)
            self.assertEqual(times_of_change(node.data), before)

        self.nodes[2].format("-N").start()

    def test_a_standalone_controller_starts_before_and_after_its_observers(self):
        first, second = self.nodes[0].format("--standalone"), self.nodes[1].format("-N")
        second.launch().logged("waiting: no controller responds")

        first.start()
        second.logged("listening on")
        first.stop().start()
        first.run("quorum", "add", "--config", second.file, "--request-timeout", 20000)
        first.process.kill()
        first.process.wait()
        first.start()

    def test_a_first_controller_of_another_cluster_ends_when_the_others_run(self):
        wrong = self.nodes[0].format("--initial-controllers", self.voters)
        meta = wrong.data / "meta.properties"
        meta.write_text(meta.read_text().replace(CLUSTER, "other"))
        wrong.launch()
        self.assertTrue(wait_for((wrong.data / ".lock").exists))

        self.start(self.nodes[1:])

        wrong.logged(f"formatted for cluster other, but .* --cluster-id {CLUSTER}")
        self.assertEqual(wrong.process.wait(SECONDS_MAX), 1)
        logs = "".join(node.log.read_text() for node in self.nodes[1:])
        self.assertNotRegex(logs, "directory (for this node|with the id of that cluster)")

    def test_a_producer_names_the_replicas_that_its_leader_waits_for(self):
        self.start(self.nodes)
        leader = self.nodes[1]
        leader.run("topic", "create", "t", "--replica-assignment", "2:1:3")
        leader.run("produce", "t", text="a\n")
        for node in self.nodes[0], self.nodes[2]:
            node.process.send_signal(signal.SIGSTOP)

        done = leader.run("produce", "t", "--no-idempotent", "--request-timeout", 1000,
                          "--delivery-timeout", 500, text="b\n", code=1)

        self.assertIn("its leader, node 2, waits for all in-sync replicas (", done.stderr)
        self.assertNotIn("does not respond", done.stderr)

    def test_a_consumer_reads_the_available_partitions_and_fails(self):
        self.start(self.nodes)
        node = self.nodes[0]
        node.run("topic", "create", "t", "--replica-assignment", "1,3")
        node.run("produce", "t", "--partition", 0, text="a\n")
        self.nodes[2].stop()

        for limit in ["--exit-at-end"], ["--timeout", 1000]:
            with self.subTest(limit):
                done = node.run("consume", "t", "--from-beginning", "--request-timeout", 1000,
                                *limit, code=1)

                self.assertEqual(done.stdout, "a\n")
                self.assertIn("t-1", done.stderr)


class SingleNodeTest(unittest.TestCase):
    def test_a_foreign_folder_with_the_name_of_a_partition_is_not_renamed(self):
        node = Node(self, {}).start().stop()
        for file in "backup-2024/db.log", f"lost-0/{0:020}.log":
            (node.data / file).parent.mkdir()
            (node.data / file).touch()

        node.start().logged("stray partition directory lost-0")

        self.assertIn("backup-2024, which is not a partition", node.stop().log.read_text())
        self.assertTrue((node.data / "backup-2024/db.log").exists())

    def test_another_advertised_port_on_the_same_host_causes_a_warning(self):
        node = Node(self, {"advertised.listeners": "localhost:1"})
        warning = "but advertised.listeners has localhost:1; use the same port"

        self.assertRegex(glasslog("doctor", "--config", node.file).stdout, f"warning.*{warning}")
        self.assertIn(warning, node.start().log.read_text())

    def test_the_key_of_a_plugin_or_of_a_topic_causes_only_a_warning(self):
        node = Node(self, {"auditor.class.name": "A", "authoriser.class.name": "", "segment.ms": 5})

        done = node.start().run("config", "set", "--all-brokers", "retention.ms=5")

        self.assertIn("retention.ms is a topic setting; for brokers use log.retention.ms",
                      done.stderr)
        node.logged("segment.ms is a topic setting; for brokers use log.roll.ms")

    def test_an_offset_after_the_end_is_out_of_range(self):
        node = Node(self, {}).start()
        node.fill("t")

        node.run("consume", "t", "--offset", 1, "-e")
        done = node.run("consume", "t", "--offset", 2, "-e", code=1)

        self.assertIn("out of range: t-0 at offset 2; the partition ends at offset 1", done.stderr)

    def test_a_throttled_client_reports_its_quota_once(self):
        node = Node(self, {}).start()
        node.run("topic", "create", "t")
        node.run("config", "set", "--all-clients", "producer_byte_rate=1000",
                 "consumer_byte_rate=1000")
        self.assertTrue(wait_for(lambda: "1000" in node.run("config", "describe",
                                                            "--all-clients").stdout))

        for command in (["produce", "t"], ["perf", "consume", "t"],
                        ["perf", "produce", "t", "-n", 1, "--record-bytes", 12000]):
            done = node.run(*command, text="a" * 12000)
            self.assertEqual(done.stderr.count("node 1 throttles this client"), 1, command)

    def test_messages_count_and_name_things_in_plain_words(self):
        node = Node(self, {}).start()
        node.run("topic", "create", "t", "--config", "retention.ms=5000")

        for command, code, sentence in [
                (["produce", "t"], 0, "1 record acknowledged in 1 batch, "),
                (["config", "unset", "--topic", "t", "x"], 1, "for topic t; these were: retention"),
                (["config", "set", "--all-clients", "connection_creation_rate=1"], 2, "type ips")]:
            with self.subTest(sentence):
                self.assertIn(sentence, node.run(*command, text="a\n", code=code).stderr)

    def test_the_preview_of_a_reset_names_the_members_that_prevent_it(self):
        node = Node(self, {"offsets.topic.num.partitions": 1,
                           "group.initial.rebalance.delay.ms": 0}).start()
        node.fill("t")
        member = self.enterContext(subprocess.Popen([PROGRAM, "consume", "t", "-g", "g", "-b",
                                                     node.address]))
        self.addCleanup(member.kill)
        node.logged('group "g" is Stable')

        done = node.run("group", "reset", "g", "--topic", "t", "--to-earliest")

        self.assertIn("stop the 1 member of the group, then add --execute", done.stderr)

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
        self.assertNotIn("has no effect", node.log.read_text())


if __name__ == "__main__":
    unittest.main()
