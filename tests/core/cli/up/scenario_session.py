#!/usr/bin/env python3
"""scenario_session.py GLASSLOG: glasslog up --scenario plays faults on real processes, and sim import
finds them again."""
import json
import shutil
import socket
import struct
import subprocess
import sys
import tempfile
import time
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[3] / "interop"))
from suite.ports import free_port  # noqa: E402

PROGRAM = sys.argv.pop(1)
API_VERSIONS = struct.pack(">ihhih", 10, 18, 0, 1, -1)
SECONDS_MAX = 60


class ScenarioTest(unittest.TestCase):
    def setUp(self):
        self.place = Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, self.place)
        self.port = free_port([step + i for step in (0, 1000) for i in range(4)])

    def command(self, text):
        (self.place / "my.scenario").write_text(text)
        return [PROGRAM, "up", "--scenario", self.place / "my.scenario", "--data", self.place / "cluster",
                "--port", str(self.port), "--json", "--trace"]

    def play(self, text):
        self.up = subprocess.Popen(self.command(text), stdout=subprocess.PIPE, text=True)
        self.addCleanup(self.up.__exit__, None, None, None)
        self.addCleanup(self.up.kill)

    def wait_for(self, kind):
        return next(event for event in map(json.loads, self.up.stdout) if event["event"] == kind).get("text")

    def stop(self):
        self.up.terminate()
        self.up.communicate(timeout=SECONDS_MAX)
        self.assertEqual(self.up.returncode, 0)

    def glasslog(self, *words, **more):
        return subprocess.run([PROGRAM, *words], capture_output=True, text=True, timeout=SECONDS_MAX, check=True, **more).stdout

    def ask(self):
        connection = socket.create_connection(("127.0.0.1", self.port), timeout=SECONDS_MAX)
        self.addCleanup(connection.close)
        connection.sendall(API_VERSIONS)
        return connection

    def test_links_of_clients_fail(self):
        self.play("cluster brokers 1\ntopic orders\nload app produce orders\n"
                  "at 0s slow-link app | b1 by 400ms for 3s\nat 3100ms cut b1 -> app for 3s\nend at 7s\n")

        self.assertEqual(self.wait_for("fault"), "slow-link clients | b1 by 400ms")
        begin = time.monotonic()
        self.assertTrue(self.ask().recv(1))
        self.assertGreaterEqual(time.monotonic() - begin, 0.4)

        self.assertEqual(self.wait_for("fault"), "cut b1 -> clients")
        held = self.ask()
        held.settimeout(0.3)
        self.assertRaises(TimeoutError, held.recv, 1)
        self.wait_for("healed")
        held.settimeout(SECONDS_MAX)
        self.assertTrue(held.recv(1))
        self.stop()

    def test_leaders_are_replaced_and_no_record_is_lost(self):
        self.play("cluster brokers 3 controllers 1 broker.session.timeout.ms=1500 broker.heartbeat.interval.ms=300\n"
                  "topic orders replicas 3 min.insync.replicas=2\n"
                  "at 1s let L = leader(orders-0)\n  cut {L} | others as split\n"
                  "at 6s crash leader(orders-0) for 500ms\n  heal split\n"
                  "at 7s pause c1 for 500ms\nend at 8s\n")
        servers = ["--bootstrap-server", ",".join(f"127.0.0.1:{self.port + i}" for i in range(3))]
        records = "".join(f"{i}\n" for i in range(20_000))
        self.wait_for("scenario-started")
        self.glasslog("produce", "orders", *servers, input=records)

        cut, crash = self.wait_for("fault"), self.wait_for("fault")
        cut_off, crashed = cut.split()[1], crash.split()[1]
        self.wait_for("scenario-ended")

        self.assertEqual((cut, crash), (f"cut {cut_off} | others", f"crash {crashed}"))
        self.assertNotEqual(cut_off, crashed)
        self.assertEqual(self.glasslog("consume", "orders", "--from-beginning", "--exit-at-end",
                                       "--request-timeout", "30000", *servers), records)
        self.stop()
        draft = self.glasslog("sim", "import", self.place / "cluster")
        self.assertRegex(draft, f"cut ({cut_off} . c1|c1 . {cut_off}) for ")
        for step in (f"crash {crashed}\n", f"restart {crashed}\n", "pause c1\n"):
            self.assertIn(step, draft)
        (self.place / "draft.scenario").write_text(draft)
        self.glasslog("sim", "print", self.place / "draft.scenario")

    def test_a_node_that_is_down_is_no_follower(self):
        self.play("cluster brokers 1 controllers 5\ntopic orders\nat 0s crash follower\nat 100ms crash follower\n")

        self.assertNotEqual(self.wait_for("fault"), self.wait_for("fault"))
        self.stop()

    def test_what_only_the_simulator_can_do_is_refused_before_a_node_starts(self):
        for line, reason in (("at 1s power-loss b1", ":3: the fault power-loss works only in the simulator"),
                             ("when running(b1) == 1 crash b1", ":3: a when block"),
                             ("chaos from 1s to 2s { slow-disk 1/s } on brokers", "the fault slow-disk")):
            done = subprocess.run(self.command(f"cluster brokers 1\ntopic orders\n{line}\n"), capture_output=True,
                                  text=True, timeout=SECONDS_MAX, check=False)
            self.assertEqual(done.returncode, 2)
            self.assertIn(reason, done.stderr)
            self.assertFalse((self.place / "cluster").exists())


if __name__ == "__main__":
    unittest.main()
