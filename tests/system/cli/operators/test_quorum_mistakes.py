"""Mistakes with the disks of a quorum, and what clients report when some of its nodes are away."""
import os
import re
import shutil
import struct

import pytest

from harness.operators import CLUSTER, QUORUM, SECONDS_MAX, formatted, new_node, times_of_change
from harness.ports import free_address
from harness.protocol import wire
from harness.terminal import until

pytestmark = pytest.mark.timeout(180)


@pytest.fixture
def addresses():
    return {number: free_address() for number in (1, 2, 3)}


@pytest.fixture
def voters(addresses):
    return ",".join(f"{number}@{at}:{number}{CLUSTER[1:]}" for number, at in addresses.items())


@pytest.fixture
def nodes(cluster, addresses):
    """Three combined nodes that are not formatted."""
    return [new_node(cluster, {
        "node.id": number, "process.roles": "broker,controller",
        QUORUM: ",".join(addresses.values()), "controller.listener.names": "CONTROLLER",
        "listeners": f"127.0.0.1:0,CONTROLLER://{at}"}) for number, at in addresses.items()]


def start(nodes, voters):
    for node in nodes:
        node.format("-t", CLUSTER, "--initial-controllers", voters).launch()
    for node in nodes:
        node.wait_for_answer()


def test_a_replaced_disk_does_not_start_a_second_cluster(cluster, nodes, voters):
    new, used = (formatted(cluster, nodes[2].config, "--standalone") for _ in range(2))
    used.start().stop().start().stop()
    start(nodes[:2], voters)

    for node in new, used:
        before = times_of_change(node.data)
        node.launch().logged("already form this cluster; format an empty directory with -N")
        assert node.process.wait(SECONDS_MAX) == 1
        assert times_of_change(node.data) == before

    nodes[2].format("-t", CLUSTER, "-N").start()


@pytest.mark.quick
def test_each_message_leads_to_the_next_step_of_replacing_a_disk(terminal, nodes, voters):
    start(nodes, voters)
    nodes[2].stop()
    shutil.rmtree(nodes[2].data)
    os.mkdir(nodes[2].data)

    nodes[2].launch().logged("add -N if it replaces a controller")
    nodes[2].process.wait(SECONDS_MAX)
    nodes[2].format("-t", CLUSTER, "-N").start()

    client = terminal.at(nodes[0].address)
    client.soon("glasslog quorum remove 3", "status", code=None)
    client("quorum remove 3")
    client.soon("controller 3 only observes", "status", code=None)
    client(f"quorum add --config {nodes[2].config_path}")
    assert "only observes" not in client("status", code=None)


@pytest.mark.quick
def test_a_standalone_controller_starts_before_and_after_its_observers(nodes):
    first, second = nodes[0].format("-t", CLUSTER,
                                    "--standalone"), nodes[1].format("-t", CLUSTER, "-N")
    second.launch().logged("waiting: no controller responds")

    first.start()
    assert "unclean shutdown" not in first.log()
    second.logged("listening on")
    first.stop().start()
    first.run("quorum", "add", "--config", second.config_path, "--request-timeout", 20000)
    first.kill()
    first.start()


def test_a_first_controller_of_another_cluster_ends_when_the_others_run(nodes, voters):
    wrong = nodes[0].format("-t", CLUSTER, "--initial-controllers", voters)
    meta = wrong.data / "meta.properties"
    meta.write_text(meta.read_text().replace(CLUSTER, "other"))
    (wrong.data / "meta.properties.checked").unlink()
    wrong.launch()
    until((wrong.data / ".lock").exists, wrong.log)

    start(nodes[1:], voters)

    wrong.logged(f"formatted for cluster other, but .* --cluster-id {CLUSTER}")
    assert wrong.process.wait(SECONDS_MAX) == 1
    logs = "".join(node.log() for node in nodes[1:])
    assert not re.search("directory (for this node|with the id of that cluster)", logs)


def test_a_controller_is_unregistered_only_after_it_has_left_the_quorum(terminal, cluster):
    nodes = cluster(3, release="4.4")
    leader = nodes.node(nodes.wait_until_calm()[0].leader)
    follower = next(node for node in nodes.running() if node is not leader)
    client = terminal.at(leader.broker)

    refusal = client("quorum unregister", follower.id, code=1)

    assert f"controller {follower.id} is a voter" in refusal
    assert "glasslog quorum remove" in refusal
    unregister_controller = struct.pack(">ihhihxix", 16, 94, 0, 1, 0, follower.id)
    assert b"is a voter" in wire.ask(leader.broker, unregister_controller)
    client("quorum remove", follower.id)
    follower.stop()
    assert "unregistered controller" in client("quorum unregister", follower.id)


def test_a_producer_names_the_replicas_that_its_leader_waits_for(nodes, voters):
    start(nodes, voters)
    leader = nodes[1]
    leader.run("topic", "create", "t", "--replica-assignment", "2:1:3")
    leader.run("produce", "t", input="a\n")
    for node in nodes[0], nodes[2]:
        node.pause()

    done = leader.run("produce", "t", "--no-idempotent", "--request-timeout", 1000,
                      "--delivery-timeout", 500, input="b\n", code=1)

    assert "its leader, node 2, waits for all in-sync replicas (" in done.stderr
    assert "does not respond" not in done.stderr


def test_a_consumer_reads_the_available_partitions_and_fails(nodes, voters):
    start(nodes, voters)
    node = nodes[0]
    node.run("topic", "create", "t", "--replica-assignment", "1,3")
    node.run("produce", "t", "--partition", 0, input="a\n")
    nodes[2].stop()

    for limit in ["--exit-at-end"], ["--timeout", 1000]:
        done = node.run("consume", "t", "--from-beginning", "--request-timeout", 1000,
                        *limit, code=1)

        assert done.stdout == "a\n"
        assert "t-1" in done.stderr
