#!/usr/bin/env python3
"""session.py GLASSLOG: an operator adds, loses and retires disks, as docs/log-directories.md describes it."""
import shutil
import struct
import subprocess
import sys
import tempfile
import time
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[3] / "interop"))
from suite.ports import free_address  # noqa: E402
from suite.questions import Connection, compact_array, compact_text  # noqa: E402

PROGRAM = sys.argv.pop(1)
CLUSTER_ID = "Z2xhc3Nsb2ctZXhhbXBsZQ"
SECONDS_MAX = 60


def glasslog(*words, **more):
    return subprocess.run([PROGRAM, *map(str, words)], capture_output=True, text=True, timeout=SECONDS_MAX, check=False, **more)


def wait(what, is_true):
    deadline = time.monotonic() + SECONDS_MAX
    while time.monotonic() < deadline:
        try:
            if is_true():
                return
        except (OSError, LookupError):
            pass
        time.sleep(0.05)
    raise AssertionError(f"timed out waiting for {what}")


class Node:
    def __init__(self, folder, settings, directories):
        self.folder, self.settings, self.directories = folder, settings, directories
        self.address, self.process = free_address(), None
        folder.mkdir()

    def config(self):
        path = self.folder / "server.properties"
        directories = ",".join(str(self.folder / name) for name in self.directories)
        path.write_text(f"listeners=PLAINTEXT://{self.address}\n{self.settings}\nlog.dirs={directories}\n")
        return path

    def format(self, cluster_id=CLUSTER_ID):
        done = glasslog("storage", "format", "--ignore-formatted", "--config", self.config(), "--cluster-id", cluster_id)
        assert done.returncode == 0, done.stderr

    def start(self):
        with open(self.folder / "log", "w") as log:
            self.process = subprocess.Popen([PROGRAM, "broker", self.config()], stderr=log)

    def serve(self):
        self.start()
        wait("the start", lambda: self.ask(Connection.metadata).brokers)

    def stop(self):
        self.process.terminate()
        self.process.wait(SECONDS_MAX)

    def kill(self):
        if self.process:
            self.process.kill()
            self.process.wait()

    def log(self):
        return (self.folder / "log").read_text()

    def ask(self, question, *arguments, **more):
        with Connection(self.address, 10) as connection:
            return question(connection, *arguments, **more)

    def produce(self, count):
        done = glasslog("produce", "orders", "-b", self.address, input="record\n" * count)
        assert done.returncode == 0, done.stderr

    def move(self, name):
        topic = compact_text("orders") + compact_array([struct.pack(">i", 0)]) + b"\0"
        directory = compact_text(str(self.folder / name)) + compact_array([topic]) + b"\0"
        self.ask(Connection.ask, 34, 2, compact_array([directory]) + b"\0")  # AlterReplicaLogDirs
        wait("the move", lambda: "moved orders-0" in self.log())


class DirectoriesTest(unittest.TestCase):
    def setUp(self):
        self.place = Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, self.place)

    def node(self, name, settings, directories):
        node = Node(self.place / name, settings, directories)
        self.addCleanup(node.kill)
        return node

    def start_cluster(self):
        """Returns the controller, and the leader and the follower of orders-0, which has 100 records."""
        voter = free_address()
        common = f"controller.listener.names=CONTROLLER\ncontroller.quorum.voters=9@{voter}\nbroker.session.timeout.ms=3000\n"
        controller = self.node("c", f"{common}process.roles=controller\nnode.id=9\nlisteners=CONTROLLER://{voter}", "a")
        brokers = [self.node(f"b{i}", f"{common}process.roles=broker\nnode.id={i}", "ab") for i in (1, 2)]
        for node in (controller, *brokers):
            node.format()
        controller.start()
        for node in brokers:
            node.serve()
        brokers[0].ask(Connection.create_topic, "orders", replicas=[[1, 2]])
        brokers[0].produce(100)
        return controller, *brokers

    def test_a_replica_whose_unreported_move_ended_on_a_lost_disk_does_not_lead(self):
        controller, leader, follower = self.start_cluster()
        follower.stop()
        controller.kill()
        leader.move("b")
        leader.kill()

        leader.directories = "a"
        controller.start()
        leader.serve()
        follower.serve()
        time.sleep(1)

        self.assertEqual(follower.ask(Connection.metadata).topics["orders"].partitions[0][1], -1)
        self.assertGreater((follower.folder / "a/orders-0/00000000000000000000.log").stat().st_size, 0)
        self.assertIn("no log directory has the folder of orders-0", leader.log())

    def test_a_replica_that_was_moved_by_hand_from_a_retired_disk_leads_again(self):
        _, leader, follower = self.start_cluster()
        leader.move("b")
        follower.stop()
        leader.produce(50)
        leader.stop()

        shutil.move(leader.folder / "b/orders-0", leader.folder / "a")
        leader.directories = "a"
        leader.serve()
        follower.serve()

        wait("all records", lambda: leader.ask(Connection.high_watermark, "orders", 0) == 150)

    def test_the_error_for_a_new_disk_names_the_command_that_adds_it(self):
        node = self.node("single", "", "a")
        node.serve()
        node.stop()
        node.directories = "ab"

        refused = glasslog("broker", node.config())
        self.assertIn("glasslog storage format --ignore-formatted", refused.stderr)
        self.assertTrue((node.folder / "a/.kafka_cleanshutdown").exists())
        node.format(refused.stderr.split("--cluster-id ")[1].split()[0])

        node.serve()


unittest.main()
