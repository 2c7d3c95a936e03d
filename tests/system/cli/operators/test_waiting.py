"""A node that does not serve says what it waits for, with the address and the setting, and
`glasslog doctor` finds the same."""
import pytest

from harness.ports import free_port
from harness.programs import Command

pytestmark = pytest.mark.quick

WAITING = "not serving after 5 s: waiting for "


def doctor(node):
    return Command(node.binary)("doctor", "--config", node.configure()).stdout


def on_zookeeper(cluster, config):
    connect = cluster.ensemble(1).node(1).address
    return cluster.configured({"broker.id": 1, "zookeeper.connect": connect, **config})


def test_an_advertised_host_without_listeners_is_served(cluster):
    port = free_port()
    node = on_zookeeper(cluster, {"port": port, "advertised.host.name": "127.0.0.2"})
    node.command = lambda: [node.binary, "broker", "--config", str(node.config_path)]

    node.launch()

    node.logged(f"listening on 127.0.0.2:{port}")


def test_an_advertised_address_that_leads_nowhere(cluster):
    port = free_port()
    node = on_zookeeper(cluster, {"listeners": f"PLAINTEXT://127.0.0.1:{port}",
                                  "advertised.listeners": f"PLAINTEXT://127.0.0.2:{port}"})
    assert f"cannot be reached as 127.0.0.2:{port}" in doctor(node)

    node.launch()

    node.logged(rf"{WAITING}the controller .* 127\.0\.0\.2:{port}.* advertised\.listeners")


def test_a_zookeeper_that_does_not_run(cluster):
    connect = f"127.0.0.1:{free_port()}"
    node = cluster.configured({"broker.id": 1, "zookeeper.connect": connect,
                               "listeners": f"PLAINTEXT://127.0.0.1:{free_port()}"})
    assert f"zookeeper.connect can be reached; the node would wait for {connect}" in doctor(node)

    node.launch()

    node.logged(f"{WAITING}ZooKeeper.* zookeeper.connect={connect}")


@pytest.mark.parametrize("kind", ["combined", "controller"])
def test_a_quorum_without_a_majority(cluster, kind):
    nodes = cluster([kind] * 3)
    nodes.stop_all()

    nodes.node(1).launch()

    nodes.node(1).logged(rf"{WAITING}.*controller.*{nodes.node(2).controller}")
