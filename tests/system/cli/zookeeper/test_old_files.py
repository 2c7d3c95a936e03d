"""Brokers with the server.properties of Kafka 0.10, and the mistakes of a first day."""
import json
import os
import re
import socket
import struct
import time

import pytest

from harness.ports import free_port
from harness.waiting import eventually
from harness.zookeeper.zookeeper_server import JAAS, Server, zk_at

pytestmark = pytest.mark.timeout(300)

PATIENT = ["--request-timeout", 60_000]


@pytest.fixture
def new_broker(cluster, tmp_path):
    """Returns a broker that is not started. Its settings are KEY=VALUE."""
    def make(server, folder, *settings):
        broker = cluster.configured({
            "listeners": None, "log.dirs": tmp_path / folder, "num.partitions": 1,
            "zookeeper.connect": f"{server.address}/kafka",
            "zookeeper.connection.timeout.ms": 60000, "offsets.topic.num.partitions": 1,
            "group.initial.rebalance.delay.ms": 0, **dict(one.split("=") for one in settings)})
        broker.configure({"port": broker.address.split(":")[1]})
        return broker
    return make


def start(broker):
    broker.launch().logged("listening on")
    return broker


def consume_in_a_group(spawn, broker):
    broker.run("topic", "create", "test", *PATIENT)
    broker.run("produce", "test", *PATIENT, input="hello\n")
    return spawn("consume", "test", "--group", "g", "--from-beginning", "-b", broker.address,
                 *PATIENT)


def offsets_replicas(zk):
    return json.loads(zk("get", "/kafka/brokers/topics/__consumer_offsets"))["partitions"]["0"]


@pytest.mark.parametrize("count", [2, 4])
@pytest.mark.quick
def test_the_offsets_get_a_replica_on_each_live_broker_up_to_three(
        cluster, spawn, new_broker, count):
    server = cluster(kind=Server)
    root = f"{server.address}/{count}"
    brokers = [start(new_broker(server, str(number), f"broker.id={number}",
                                f"zookeeper.connect={root}/kafka")) for number in range(count)]

    assert consume_in_a_group(spawn, brokers[-1]).stdout.readline() == "hello\n"
    assert len(offsets_replicas(zk_at(server.binary, root))) == min(count, 3)


@pytest.mark.quick
def test_the_first_server_reads_the_options_for_java_and_logs_what_it_waits_for(cluster, spawn):
    first = free_port([0, 1])
    server = cluster(kind=Server, start=False,
                     config=f"server.1=127.0.0.1:{first}:1\nserver.2=127.0.0.1:{first + 1}:2")
    server.data.mkdir()
    (server.data / "myid").write_text("1")
    environment = {**os.environ, "KAFKA_OPTS": "-Dlog4j.configuration=x -Dzookeeper.tickTme=1"}

    log = spawn("zookeeper", "-DtickTime=2000", server.config_path, env=environment).stderr

    assert any("tickTme" in line for line in log)
    assert any(f"waiting for a majority of the servers 127.0.0.1:{first}, " in line for line in log)


def test_a_single_broker_serves_groups_and_later_ones_get_replicas(cluster, spawn, new_broker):
    server = cluster(kind=Server)
    broker = start(new_broker(server, "a", "broker.id=0"))
    consumer = consume_in_a_group(spawn, broker)
    assert consumer.stdout.readline() == "hello\n"
    start(new_broker(server, "b", "broker.id=1"))
    start(new_broker(server, "c", "broker.id=2"))
    eventually(lambda: sorted(offsets_replicas(server.zk)) == [0, 1, 2], "the topic does not grow")


@pytest.mark.quick
def test_a_configured_replication_factor_is_never_lowered(cluster, spawn, new_broker):
    server = cluster(kind=Server)
    broker = start(new_broker(server, "a", "broker.id=0", "offsets.topic.replication.factor=3"))
    consume_in_a_group(spawn, broker)
    assert "cannot create" in broker.logged(".*WARN  coordinator.*\n")[0]


@pytest.mark.quick
def test_a_broker_without_an_id_generates_one_and_keeps_it(cluster, new_broker):
    server = cluster(kind=Server)
    first = start(new_broker(server, "a"))
    assert server.zk("ls", "/kafka/brokers/ids") == "1001\n"
    start(new_broker(server, "b", "broker.id=-1"))
    start(new_broker(server, "c", "reserved.broker.max.id=50"))
    first.stop()
    start(new_broker(server, "a"))
    assert sorted(server.zk("ls", "/kafka/brokers/ids").split()) == ["1001", "1002", "53"]
    assert "dataVersion = 3\n" in server.zk("stat", "/kafka/brokers/seqid")


@pytest.mark.quick
def test_a_wrong_id_is_explained(cluster, glasslog, new_broker):
    server = cluster(kind=Server)
    start(new_broker(server, "a", "broker.id=0"))
    for folder, settings, code, cause in (
            ("a", "broker.id=1", 2, "give each broker its own log.dirs"),
            ("b", "broker.id=1001", 2, "at most 1000 (reserved.broker.max.id)"),
            ("b", "broker.id.generation.enable=false", 2, "broker.id is missing"),
            ("b", "brokerid=1", 2, "did you mean 'broker.id'"),
            ("b", "reserved.broker.max.id=2147483647", 1, "no id is left")):
        done = glasslog("broker", new_broker(server, folder, settings).config_path, code=code)
        assert cause in done.stderr
    twin = new_broker(server, "b")
    twin.arguments = ["--override", "broker.id=0"]
    twin.launch()
    assert "the same broker.id" in twin.logged(".*another session.*\n")[0]


@pytest.mark.quick
def test_a_broker_stops_if_the_server_requires_sasl(cluster, glasslog, new_broker, tmp_path):
    (tmp_path / "jaas.conf").write_text(JAAS)
    server = cluster(kind=Server, config="requireClientAuthScheme=sasl",
                     arguments=[f"-Djava.security.auth.login.config={tmp_path}/jaas.conf"])
    for settings in ("broker.id=0", "broker.id=-1"):
        assert "requires SASL" in glasslog("broker", "--config",
                                           new_broker(server, "a", settings).config_path,
                                           code=1).stderr


@pytest.mark.quick
def test_swapped_files_and_a_missing_root_are_explained(cluster, glasslog, new_broker):
    server = cluster(kind=Server)
    assert "glasslog zookeeper" in glasslog("broker", "--config", server.config_path, code=2).stderr
    assert "glasslog broker" in (
        glasslog("zookeeper", "--config", new_broker(server, "a").config_path, code=2).stderr)
    zk = zk_at(server.binary, server.address + "/kafka")
    assert "the path in --server does not exist" in zk("ls", code=1)


@pytest.mark.quick
def test_the_limits_defaults_and_keys_are_those_of_kafka_3(cluster, new_broker, terminal):
    broker = start(new_broker(cluster(kind=Server), "one", "log.segment.bytes=1024", "offsets.topic.segment.bytes=1024",
                              "inter.broker.protocol.version=2.8"))
    glasslog = terminal.at(broker.address)

    glasslog("topic create small --config segment.bytes=200 --config message.format.version=2.8")
    for number in range(6):
        glasslog("produce small", input=f"{number}\n")

    assert len(list(terminal.folder.glob("one/small-0/*.log"))) == 3
    assert re.search(rf"message.timestamp.after.max.ms +default +{2**63 - 1}",
                     glasslog("config describe --topic small --all"))
    assert re.search(r"zookeeper.connect +start-up", glasslog("config describe --broker 1001"))
    glasslog.soon("small", "group reset --group billing --topic small --to-latest --execute", code=None)
    assert re.search(r"segment.bytes +topic +1024", glasslog("config describe --topic __consumer_offsets"))
    assert "minimum 14" in glasslog("config set --topic small segment.bytes=13", code=1)
    for setting in ("zookeeper.set.acl=true", "zookeeper.connect=a:1", "log.message.timestamp.difference.max.ms=soon"):
        assert "INVALID_REQUEST" in glasslog("config set --broker 1001", setting, code=1)
    assert "without effect here: inter.broker.protocol.version;" in broker.log()


@pytest.mark.quick
def test_a_client_that_is_too_old_is_named(cluster):
    broker = cluster()
    host, port = broker.address.split(":")
    produce = struct.pack(">hhih", 0, 2, 1, 10) + b"kafka-node" + struct.pack(">hii", 1, 5000, 0)

    with socket.create_connection((host, int(port)), 60) as connection:
        connection.sendall(struct.pack(">i", len(produce)) + produce)
        assert connection.recv(1) == b""

    broker.logged("Produce version 2: the client 'kafka-node' is too old: version 3 is the lowest")


@pytest.mark.quick
def test_the_old_advertised_host_applies_beside_a_listener(cluster):
    server, port = cluster(kind=Server), free_port()
    broker = cluster.configured({"broker.id": 1, "listeners": f"PLAINTEXT://127.0.0.1:{port}",
                                 "advertised.host.name": "localhost", "zookeeper.connect": server.address})

    broker.launch().logged("listening on")

    assert f"PLAINTEXT://localhost:{port}" in server.zk("get", "/brokers/ids/1")


@pytest.mark.quick
def test_a_list_that_an_acl_denies_is_logged_once(cluster, new_broker):
    server = cluster(kind=Server)
    zk = zk_at(server.binary, server.address)
    zk("create", "/kafka")
    zk("create", "/kafka/brokers")
    zk("create", "/kafka/brokers/topics", "--acl", "world:anyone:cdwa")
    broker = new_broker(server, "data", "broker.id=1")

    broker.launch().logged("cannot list the znode")
    time.sleep(2.5)  # It asks again every second.

    assert broker.log().count("cannot list the znode") == 1
    zk("delete", "/kafka/brokers/topics")
    zk("create", "/kafka/brokers/topics")
    broker.logged("listening on")
