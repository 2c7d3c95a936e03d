"""Where nobody has written a setting, a node admits no stranger and shows no secret."""
import os
import stat
import subprocess
from pathlib import Path

import pytest

from harness.terminal import until
from harness.zookeeper.zookeeper_server import Server

pytestmark = [pytest.mark.quick, pytest.mark.timeout(300)]

KEY = "authorizer.class.name"
AUTHORIZER = {KEY: "org.apache.kafka.metadata.authorizer.StandardAuthorizer", "allow.everyone.if.no.acl.found": "true"}
ADD_ACL = "acl add --user ana --operation All --topic payroll"


def assert_refuses(node):
    assert node.process.wait(90) == 1, node.log_tail()
    assert f"set {KEY}=" in node.log_tail(1)
    assert f"write {KEY}= without a value" in node.log_tail(1)


@pytest.mark.parametrize("way_out", [{KEY: ""}, {"glasslog.defaults": "kafka"}])
def test_a_node_without_an_authorizer_does_not_start_with_acls(cluster, terminal, way_out):
    node = cluster(config=AUTHORIZER)
    anybody = terminal.at(node.address)
    anybody("topic create payroll")
    anybody(ADD_ACL)
    node.stop().config.clear()

    assert_refuses(node.launch())

    node.config.update(way_out)
    node.start()
    assert "payroll" in anybody("topic list")


def test_an_empty_variable_of_the_image_writes_the_key_empty(terminal):
    settings = terminal.stdout("container --print", env={"KAFKA_AUTHORIZER_CLASS_NAME": ""})

    assert f"{KEY}=" in settings.splitlines()


def test_acls_that_were_removed_stop_nobody(cluster, terminal):
    node = cluster(config=AUTHORIZER)
    anybody = terminal.at(node.address)
    anybody(ADD_ACL)
    anybody(ADD_ACL.replace("add", "remove"))
    node.stop().config.clear()

    node.start()

    anybody("topic create payroll")


@pytest.mark.parametrize("kind", ["broker", "controller"])
def test_the_first_acl_stops_a_running_node_without_an_authorizer(cluster, terminal, kind):
    nodes = cluster(["combined"], AUTHORIZER)
    late = nodes.add(kind)
    late.config_path.write_text("".join(line for line in late.config_path.read_text().splitlines(True)
                                        if line.split("=")[0] not in AUTHORIZER))
    late.start()

    terminal.at(nodes.node(1).address)(ADD_ACL)

    assert_refuses(late)
    assert_refuses(late.launch())


def test_the_first_acl_stops_such_a_broker_in_zookeeper_mode(cluster, terminal):
    mode = {"zookeeper.connect": cluster(kind=Server).address}
    careless = cluster.configured({**mode, "broker.id": 1}).start()
    careful = cluster.configured({**mode, **AUTHORIZER, "broker.id": 2}).start()
    careless.stop().start()  # The other broker becomes the controller.

    terminal.at(careful.address)(ADD_ACL)

    assert_refuses(careless)
    assert_refuses(careless.launch())


def test_a_broker_notices_acls_in_folders_that_are_created_after_its_start(cluster):
    server = cluster(kind=Server)
    broker = cluster.configured({"zookeeper.connect": server.address}).start()
    broker.logged("listening on")

    server.zk("create", "-p", "/kafka-acl/Topic/payroll", '{"version":1,"acls":[{"principal":"User:ana",'
              '"permissionType":"Allow","host":"*","operation":"All"}]}')
    server.zk("create", "-p", "--sequential", "/kafka-acl-changes/acl_changes_", "TOPIC:payroll")

    assert_refuses(broker)


def shared(*roots):
    """The files and folders to which other users have some access."""
    paths = [path for root in roots for path in (root, *(root.rglob("*") if root.is_dir() else ()))]
    return [path for path in paths if path.stat().st_mode & (stat.S_IRWXG | stat.S_IRWXO)]


def test_the_store_and_the_trace_are_private(cluster, terminal):
    trace = terminal.folder / "trace"
    trace.touch()
    trace.chmod(0o644)
    node = cluster(config={"remote.log.storage.system.enable": "true", "remote.log.manager.task.interval.ms": 200},
                   arguments=["--trace", trace])
    store = Path(f"{node.data}-store")
    node.run("topic", "create", "t", "--config", "remote.storage.enable=true", "--config", "segment.ms=100")

    def has_copy():
        node.run("produce", "t", input="x\n")
        return list(store.glob("*/*"))
    until(has_copy, node.log_tail)
    node.stop()

    assert shared(store, trace) == []
    store.chmod(0o755)
    node.start().stop()
    assert shared(store) == []


def test_traces_and_the_list_of_processes_show_no_secret_setting(cluster, terminal):
    trace = terminal.folder / "trace"
    node = cluster(arguments=["--trace", trace, "--set", "num.partitions=3", "--set=plugin.credential=tulip",
                              "--override", "sasl.oauthbearer.token.endpoint.url=https://ana:tulip@issuer.invalid"])
    listed = Path(f"/proc/{node.process.pid}/cmdline").read_bytes()
    node.stop()

    for text in (listed, trace.read_bytes()):
        assert b"num.partitions=3" in text
        assert b"tulip" not in text


def test_the_trace_of_zookeeper_has_no_scram_keys(cluster, terminal):
    trace = terminal.folder / "trace"
    server = cluster(kind=Server, arguments=["--trace", trace])

    terminal(f"user add ana --password tulip --zookeeper {server.address}")
    server.stop()

    events = terminal("sim trace show --kind znode_changed", trace)
    assert "/config/users/ana" in events
    assert "salt=" not in events


@pytest.fixture
def isolated(terminal):
    """Starts a server in a network of its own, and returns its output up to its address."""
    enter = ["-rn", "sh", "-c", 'ip link set lo up && exec "$@"', "sh"]
    if subprocess.run(["unshare", *enter, "true"], check=False).returncode != 0:
        pytest.skip("it needs a network namespace, and the command ip (package iproute2)")

    def start(line, *variables):
        child = terminal.of("unshare").start("", *enter, "env", "-u", "container", *variables, terminal.program,
                                             *line.split())
        child.wait_for("listening on")
        return child.terminate(0)
    return start


def is_open(output, port):
    assert f":{port}" in output
    return f"listening on 127.0.0.1:{port}" not in output


def test_a_listener_without_a_host_is_as_local_as_what_it_advertises(isolated):
    def broker(listeners="://:9092", advertised="localhost", more=""):
        return (f"broker --data data --set listeners=PLAINTEXT{listeners} "
                f"--set advertised.listeners=PLAINTEXT://{advertised}:9092 {more}")

    output = isolated(broker())

    assert not is_open(output, 9092)
    assert "write PLAINTEXT://0.0.0.0:9092 in listeners" in output
    assert is_open(isolated(broker("://0.0.0.0:9092")), 9092)
    assert is_open(isolated(broker(advertised="kafka.invalid")), 9092)
    assert is_open(isolated(broker(more="--set glasslog.defaults=kafka")), 9092)
    assert is_open(isolated(broker(), "container=docker"), 9092)
    assert is_open(isolated("container", "KAFKA_LOG_DIRS=volume", "KAFKA_LISTENERS=PLAINTEXT://:9092",
                            "KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://localhost:9092"), 9092)


def test_a_static_voter_listens_where_the_other_voters_look_for_it(isolated, terminal):
    (terminal.folder / "voter.properties").write_text(
        "process.roles=controller\nnode.id=1\nlog.dirs=data\ncontroller.listener.names=CONTROLLER\n"
        "listeners=CONTROLLER://:9093\nadvertised.listeners=CONTROLLER://localhost:9093\n"
        "controller.quorum.voters=1@127.0.0.2:9093\n")
    terminal("storage format -c voter.properties -t q1Sh-9_ISia_zwGINzRvyQ")

    assert is_open(isolated("broker --config voter.properties"), 9093)


def test_a_new_standalone_zookeeper_listens_only_on_loopback(isolated, terminal):
    line = "zookeeper -DdataDir=zoo -DclientPort=2181"

    output = isolated(line)

    assert not is_open(output, 2181)
    assert "set clientPortAddress=0.0.0.0" in output
    assert not is_open(isolated(line), 2181)
    assert is_open(isolated(line + " -DclientPortAddress=0.0.0.0"), 2181)
    assert is_open(isolated(line + " -Dglasslog.defaults=kafka"), 2181)
    assert is_open(isolated(line, "container=docker"), 2181)
    os.remove(terminal.folder / "zoo" / "loopback-by-default")  # It is now a directory of version 1.0.
    assert is_open(isolated(line), 2181)
