"""Commands in a cluster of which one broker cannot be reached."""
import time

import pytest

from harness.cluster import Cluster

pytestmark = [pytest.mark.quick, pytest.mark.timeout(240)]


@pytest.fixture
def pair(glasslog):
    with Cluster(glasslog.path, ["combined", "broker"], {"offsets.topic.replication.factor": 1}) as cluster:
        yield cluster


def test_a_partition_without_a_leader_hides_no_other(pair, terminal):
    client = terminal.at(pair.node(1).broker)
    client("topic create __consumer_offsets --replica-assignment 1")
    client("topic create a --replica-assignment 1,2")
    client("topic create b --replica-assignment 1")
    pair.node(2).stop()

    listed = terminal(f"kafka-get-offsets --topic '[ab]' --bootstrap-server {pair.node(1).broker}", code=1)
    refused = terminal(f"group reset g --topic a --to-latest -b {pair.node(1).broker}", code=1)

    assert listed.startswith("a:0:0\nb:0:0\n")
    assert "LEADER_NOT_AVAILABLE: a-1" in listed
    assert "LEADER_NOT_AVAILABLE: a-1" in refused
    assert "a-0" in client("group reset g --topic a --partition 0 --shift-by 0")
    status = client("status", code=1)
    assert "only copy of a-1" in status and "next: start broker 2" in status and "decommission" not in status


def test_a_controller_removes_the_setting_that_locks_a_broker_out(pair, terminal):
    client = terminal.at(pair.node(1).broker)
    client("config set --broker 2 max.connections.per.ip=0 max.connections.per.ip.overrides=10.9.9.9:5")
    terminal.soon("--bootstrap-controller",
                  f"config unset --broker 2 num.io.threads --request-timeout 2000 -b {pair.node(1).broker}", code=None)

    terminal(f"kafka-configs --alter --broker 2 --delete-config max.connections.per.ip "
             f"--bootstrap-controller {pair.node(1).controller}")

    settings = client.soon("max.connections.per.ip.overrides", "config describe --broker 2", code=None)
    assert "max.connections.per.ip " not in settings


def test_a_command_waits_as_long_for_a_leader_as_it_is_told(pair, terminal):
    client = terminal.at(pair.node(1).broker)
    client("topic create a --replica-assignment 2")
    pair.node(2).stop()

    offsets = terminal.start(f"offsets a --request-timeout 120000 -b {pair.node(1).broker}")
    time.sleep(6)  # This is longer than the default.
    pair.node(2).launch()

    assert "LATEST" in offsets.ends(0)


def test_a_leader_that_waits_for_a_follower_is_not_said_to_be_down(pair):
    """Each request that times out closes the connection to the leader for a moment."""
    pair.run("topic", "create", "orders", "--replica-assignment", "1:2")
    pair.wait_until_in_sync("orders")
    pair.node(2).pause()

    said = pair.node(1).run("produce", "orders", "--request-timeout", "1980", "--delivery-timeout", "5000",
                            input="waits\n", code=1).stderr

    assert "does not respond" not in said and "nodes that are down" not in said
