"""A node that does not serve says what it waits for, with the address and the setting, and
`glasslog doctor` finds the same."""
import pytest

from harness.ports import free_port
from harness.programs import Command

pytestmark = pytest.mark.quick

WAITING = "not serving after 5 s: waiting for "


def doctor(node):
    return Command(node.binary)("doctor", "--config", node.config_path).stdout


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


@pytest.mark.parametrize("was_leader", [False, True], ids=["follower", "leader"])
@pytest.mark.parametrize("kind", ["combined", "controller"])
def test_a_quorum_without_a_majority(cluster, kind, was_leader):
    """A node remembers its leader, whom it must not take for a running one."""
    nodes = cluster([kind] * 3)
    leader = nodes.node(nodes.wait_until_calm()[0].leader)
    follower = next(node for node in nodes.running() if node is not leader)
    alone, other = (leader, follower) if was_leader else (follower, leader)
    for node in (alone, *(node for node in nodes.running() if node is not alone)):
        node.kill()

    alone.launch()

    alone.logged(rf"{WAITING}.*start a majority of the controllers.*{other.controller}")


def test_voters_that_were_formatted_with_wrong_addresses(cluster):
    nodes = cluster(["combined"] * 3, start=False)
    for node in nodes.nodes:
        node.configure()
    right, wrong = nodes.node(2).controller, f"127.0.0.1:{free_port()}"
    nodes.node(2).controller, nodes.node(3).controller = wrong, f"127.0.0.1:{free_port()}"
    nodes.format(nodes.nodes[:1])
    found = doctor(nodes.node(1))
    assert f"--initial-controllers) can be reached; the node would wait for {wrong}" in found

    nodes.node(1).launch()

    line = nodes.node(1).logged(rf"{WAITING}.*2 at {wrong}.*--initial-controllers")[0]
    assert right not in line


def test_a_controller_that_advertises_a_wrong_address(cluster):
    wrong = f"127.0.0.1:{free_port()}"
    nodes = cluster(["controller"], {"advertised.listeners": f"CONTROLLER://{wrong}"})
    nodes.config = {}
    broker = nodes.add("broker")
    assert f"active controller 1 can be reached; the node would wait for {wrong}" in doctor(broker)

    broker.launch()

    broker.logged(rf"{WAITING}controller 1 at {wrong}.* advertised\.listeners")


def test_doctor_finds_addresses_at_which_no_controller_can_respond(cluster):
    nodes = cluster(["combined"])
    key = "controller.quorum.bootstrap.servers"
    broker = nodes.add("broker", {key: nodes.node(1).broker})
    controller = nodes.add("controller")
    controller.configure({key: controller.controller})

    assert "is a port for clients" in doctor(broker)
    assert f"{key} names no other node" in doctor(controller)
