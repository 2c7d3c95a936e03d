"""Metrics, health, JSON log lines and `glasslog doctor`, with real nodes."""
import contextlib
import http.client
import json
import re
import socket

import pytest

from harness.place import ROOT
from harness.terminal import until

pytestmark = [pytest.mark.quick, pytest.mark.timeout(180)]

DOCUMENT = ROOT / "docs" / "reference" / "metrics.md"
SAMPLE = re.compile(r'(\w+(?:\{\w+="[^"]*"(?:,\w+="[^"]*")*\})?) (-?[\d.]+)')
FLAGS = ["--metrics", "127.0.0.1:0", "--log-json"]


def logged(node, pattern):
    """Waits for a message with the pattern, and returns its group. Every line must be JSON."""
    def find():
        lines = node.log().split("\n")[:-1]
        messages = [json.loads(line)["message"] for line in lines]
        return next(filter(None, (re.search(pattern, message) for message in messages)), None)
    return until(find, node.log)[1]


def http_port(node):
    return int(logged(node, r"http://127.0.0.1:(\d+)"))


def request(node, path, method="GET"):
    connection = http.client.HTTPConnection("127.0.0.1", http_port(node), timeout=60)
    with contextlib.closing(connection):
        connection.request(method, path)
        response = connection.getresponse()
        return response.status, response.read().decode()


def metrics(node):
    lines = [line for line in request(node, "/metrics")[1].splitlines() if line[0] != "#"]
    values = dict(SAMPLE.fullmatch(line).groups() for line in lines)
    assert len(values) == len(lines), "a series is listed twice"
    return values


def start(node):
    node.arguments += FLAGS
    node.launch()
    logged(node, "(listening) on")
    return node


@pytest.mark.parametrize("role, listener", [("broker", "PLAINTEXT"), ("controller", "CONTROLLER")])
def test_a_node_without_a_quorum_is_live_but_not_ready(cluster, role, listener):
    node = cluster.configured({
        "node.id": 1, "process.roles": role, "listeners": f"{listener}://127.0.0.1:0",
        "controller.listener.names": "CONTROLLER",
        "controller.quorum.bootstrap.servers": "127.0.0.1:1"}, FLAGS)
    node.format("--cluster-id", "q1Sh-9_ISia_zwGINzRvyQ", "--no-initial-controllers").launch()

    assert metrics(node)["glasslog_ready"] == "0"
    assert request(node, "/health")[0] == 503
    assert request(node, "/health/live")[0] == 200
    if role == "controller":
        logged(node, "(listening) on")
        assert request(node, "/health") == (503, '{"status":"no-quorum"}\n')


def test_doctor_finds_a_used_port_and_directory(cluster, glasslog):
    node = cluster(start=False)
    glasslog("doctor", "--data", node.data, "--listen", "127.0.0.1:0")
    assert list(node.scratch.iterdir()) == []
    start(node)

    after = glasslog("doctor", "--data", node.data, "--listen", node.address, "--json", code=1)

    failed = [one["check"] for one in json.loads(after.stdout) if one["result"] == "failure"]
    assert failed == ["ports", "disk"]


def test_a_broker_reports_its_work_and_stops_cleanly(cluster):
    node = start(cluster(arguments=["--reactors", "2", "--set", "no.such.setting=1"], start=False))
    node.run("topic", "create", "orders", "--partitions", "4")
    node.run("produce", "orders", input="a\nb\nc\n")

    values = metrics(node)
    assert values['kafka_server_brokertopicmetrics_messagesin_total{topic="orders"}'] == "3"
    assert int(values["process_resident_memory_bytes"]) > 1 << 20
    assert request(node, "/health") == (200, '{"status":"ready"}\n')
    node.stop()
    logged(node, "^(stopped)$")


def test_the_document_lists_exactly_the_metrics(cluster):
    node = start(cluster(start=False))
    listed = re.findall(r"^\| `(\w+)` \|", DOCUMENT.read_text(), re.MULTILINE)

    served = set(re.findall(r"# TYPE (\w+)", request(node, "/metrics")[1]))

    assert served == set(listed)


def test_bad_requests_do_no_harm(cluster):
    node = start(cluster(start=False))
    for garbage in (b"\0\xff" * 500, b"GET /metrics HTT", b"GET /" + b"a" * 9000 + b"\r\n\r\n"):
        cluster.enter(socket.create_connection(("127.0.0.1", http_port(node)))).sendall(garbage)

    assert request(node, "/nothing")[0] == 404
    assert request(node, "/metrics", "POST")[0] == 405
    assert request(node, "/health?probe=1")[0] == 200


def test_a_broker_does_not_start_without_its_http_port(cluster, glasslog, tmp_path):
    taken = cluster.enter(socket.create_server(("127.0.0.1", 0))).getsockname()[1]

    done = glasslog("broker", "--data", tmp_path / "data", "--metrics", f"127.0.0.1:{taken}",
                    code=1)

    assert "address already in use" in done.stderr
