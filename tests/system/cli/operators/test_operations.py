"""Metrics, health, JSON log lines and `glasslog doctor`, with real nodes."""
import contextlib
import http.client
import json
import re
import socket

import pytest
from tiered.common import TIERED, Topic, directory_config

from harness.place import ROOT
from harness.ports import free_port
from harness.protocol import requests, wire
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


def test_the_lag_of_a_group_follows_from_two_metrics(cluster):
    node = start(cluster(start=False))
    peer = requests.Peer(node)
    peer.produce(peer.create("orders"), requests.batch([(None, b"")] * 5))

    assert peer.commit('fatura\u00e7"\n', "orders", 2) == 0

    values, partition = metrics(node), 'topic="orders",partition="0"'
    assert values[f"kafka_topic_partition_current_offset{{{partition}}}"] == "5"
    assert values[f'kafka_consumergroup_current_offset{{consumergroup="fatura%C3%A7%22%0A",{partition}}}'] == "2"


def test_long_group_ids_do_not_make_the_metrics_large(cluster):
    node = start(cluster(start=False))
    peer = requests.Peer(node)
    peer.create("orders")

    for number in range(300):
        assert peer.commit(f"{number:032000}", "orders", 0) == 0

    assert len(request(node, "/metrics")[1]) < 9 << 20
    assert int(metrics(node)["glasslog_omitted_group_offsets"]) > 0


def test_an_open_transaction_shows_what_it_holds_back(cluster):
    node = start(cluster(start=False))
    peer = requests.Peer(node)
    sender = (*peer.init_producer("till"), 0)

    peer.produce(peer.create("orders"), requests.batch([(None, b"")] * 3, sender=sender, is_transactional=True),
                 transactional_id="till")

    values = metrics(node)
    assert values["glasslog_open_transactions"] == "1"
    assert values['kafka_cluster_partition_laststableoffsetlag{topic="orders",partition="0"}'] == "3"
    until(lambda: int(metrics(node)["glasslog_oldest_transaction_ms"]) > 0, node.log)


def test_segments_that_wait_for_the_store_are_counted(cluster, tmp_path):
    def lag():
        return int(metrics(node)["kafka_server_brokertopicmetrics_remotecopylagbytes"])

    store = tmp_path / "store"
    node = start(cluster(config=directory_config(store, False), start=False))
    away = store.rename(tmp_path / "away")

    Topic(node.address, "orders", TIERED).write(9)

    assert lag() > 0
    away.rename(store)
    until(lambda: lag() == 0, node.log)


def test_logins_are_counted(cluster):
    def log_in(password):
        with wire.connect(logins) as stream:
            token = b"\0shop\0" + password
            for frame in (wire.request(17, 1, b"\0\5PLAIN"), wire.request(36, 0, len(token).to_bytes(4) + token)):
                stream.sendall(frame)
                wire.read_frame(stream)

    logins = f"127.0.0.1:{free_port()}"
    node = cluster.configured({
        "listeners": f"PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://{logins}", "sasl.enabled.mechanisms": "PLAIN",
        "listener.name.sasl_plaintext.plain.sasl.jaas.config":
            'org.apache.kafka.common.security.plain.PlainLoginModule required user_shop="right";'}, FLAGS)
    node.launch()
    until(lambda: request(node, "/health")[0] == 200, node.log)

    for password in (b"right", b"wrong", b"right"):
        log_in(password)

    values = metrics(node)
    assert values["kafka_server_socket_server_metrics_successful_authentication_total"] == "2"
    assert values["kafka_server_socket_server_metrics_failed_authentication_total"] == "1"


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
