#!/usr/bin/env python3
"""operations_session.py GLASSLOG: metrics, health, JSON log lines and doctor, with real nodes."""
import http.client
import json
import re
import socket
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

PROGRAM = sys.argv.pop(1)
DOCUMENT = Path(__file__).resolve().parents[3] / "docs" / "operations.md"
SAMPLE = re.compile(r'(\w+(?:\{\w+="[^"]*"(?:,\w+="[^"]*")*\})?) (-?[\d.]+)')


def glasslog(*arguments, text=""):
    return subprocess.run([PROGRAM, *arguments], input=text, capture_output=True, text=True,
                          timeout=60, check=False)


class OperationsTest(unittest.TestCase):
    def setUp(self):
        self.place = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.data = str(self.place / "data")

    def start(self, *flags):
        self.node = self.enterContext(subprocess.Popen(
            [PROGRAM, "broker", "--data", self.data, "--metrics", "127.0.0.1:0", "--log-json",
             *flags], stderr=subprocess.PIPE, text=True))
        self.addCleanup(self.node.kill)
        self.port = int(self.logged(r"http://127.0.0.1:(\d+)"))

    def start_broker(self, *flags):
        self.start("--listen", "127.0.0.1:0", *flags)
        return self.logged(r"listening on (\S+)")

    def logged(self, pattern):
        """Reads the log up to a message with the pattern. Every line must be JSON."""
        for line in self.node.stderr:
            if match := re.search(pattern, json.loads(line)["message"]):
                return match[1]
        return self.fail(f"the node has ended without logging {pattern}")

    def request(self, path, method="GET"):
        connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=30)
        self.addCleanup(connection.close)
        connection.request(method, path)
        response = connection.getresponse()
        return response.status, response.read().decode()

    def metrics(self):
        lines = [line for line in self.request("/metrics")[1].splitlines() if line[0] != "#"]
        values = dict(SAMPLE.fullmatch(line).groups() for line in lines)
        self.assertEqual(len(values), len(lines), "a series is listed twice")
        return values

    def test_a_broker_reports_its_work_and_stops_cleanly(self):
        address = self.start_broker("--reactors", "2", "--set", "no.such.setting=1")
        glasslog("topic", "create", "orders", "-b", address, "--partitions", "4")
        glasslog("produce", "orders", "-b", address, text="a\nb\nc\n")

        values = self.metrics()
        self.assertEqual(
            values['kafka_server_brokertopicmetrics_messagesin_total{topic="orders"}'], "3")
        self.assertGreater(int(values["process_resident_memory_bytes"]), 1 << 20)
        self.assertEqual(self.request("/health"), (200, '{"status":"ready"}\n'))
        self.node.terminate()
        self.logged("^(stopped)$")
        self.assertEqual(self.node.wait(), 0)

    def test_the_document_lists_exactly_the_metrics(self):
        self.start_broker()
        rows = re.findall(r"^\| `(\w+_)` \|(.*?)\|", DOCUMENT.read_text(), re.MULTILINE)

        served = set(re.findall(r"# TYPE (\w+)", self.request("/metrics")[1]))

        self.assertEqual(served, {prefix + name for prefix, names in rows
                                  for name in re.findall(r"`(\w+)`", names)})

    def test_bad_requests_do_no_harm(self):
        self.start_broker()
        for garbage in (b"\0\xff" * 500, b"GET /metrics HTT", b"GET /" + b"a" * 9000 + b"\r\n\r\n"):
            self.enterContext(socket.create_connection(("127.0.0.1", self.port))).sendall(garbage)

        self.assertEqual(self.request("/nothing")[0], 404)
        self.assertEqual(self.request("/metrics", "POST")[0], 405)
        self.assertEqual(self.request("/health?probe=1")[0], 200)

    def test_a_node_without_a_quorum_is_live_but_not_ready(self):
        for role, listener in (("broker", "PLAINTEXT"), ("controller", "CONTROLLER")):
            self.data = str(self.place / role)
            file = self.place / "server.properties"
            file.write_text(f"node.id=1\nprocess.roles={role}\nlog.dirs={self.data}\n"
                            f"listeners={listener}://127.0.0.1:0\n"
                            "controller.listener.names=CONTROLLER\n"
                            "controller.quorum.bootstrap.servers=127.0.0.1:1\n")
            done = glasslog("storage", "format", "--config", str(file), "--cluster-id",
                            "q1Sh-9_ISia_zwGINzRvyQ", "--no-initial-controllers")
            self.assertEqual(done.returncode, 0, done.stderr)
            self.start("--config", str(file))

            self.assertEqual(self.metrics()["glasslog_ready"], "0")
            self.assertEqual(self.request("/health")[0], 503)
            self.assertEqual(self.request("/health/live")[0], 200)
        self.logged("(listening) on")
        self.assertEqual(self.request("/health"), (503, '{"status":"no-quorum"}\n'))

    def test_a_broker_does_not_start_without_its_http_port(self):
        taken = self.enterContext(socket.create_server(("127.0.0.1", 0))).getsockname()[1]

        done = glasslog("broker", "--data", self.data, "--metrics", f"127.0.0.1:{taken}")

        self.assertEqual(done.returncode, 1)
        self.assertIn("address already in use", done.stderr)

    def test_doctor_finds_a_used_port_and_directory(self):
        before = glasslog("doctor", "--data", self.data, "--listen", "127.0.0.1:0")
        self.assertEqual(before.returncode, 0, before.stdout)
        self.assertEqual(list(self.place.iterdir()), [])
        address = self.start_broker()

        after = glasslog("doctor", "--data", self.data, "--listen", address, "--json")

        self.assertEqual(after.returncode, 1)
        failed = [one["check"] for one in json.loads(after.stdout) if one["result"] == "failure"]
        self.assertEqual(failed, ["ports", "disk"])


if __name__ == "__main__":
    unittest.main()
