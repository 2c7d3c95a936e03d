"""Metadata is never applied without its CRC: one changed bit can turn a Deny into an Allow."""
import shutil

import pytest

from harness.protocol.requests import Peer
from harness.zookeeper.zookeeper_server import Server


def check_that_damage_stops_every_start(node, segments):
    segment = max(node.data.glob(segments))
    damaged = segment.read_bytes().replace(b"77777777", b"37777777")
    assert damaged != segment.read_bytes()
    segment.write_bytes(damaged)

    for _ in range(2):  # A supervisor starts it again.
        node.launch()

        node.logged(r"the metadata log is damaged: .* only voter")
        assert node.process.wait(60) != 0
        assert segment.read_bytes() == damaged


@pytest.mark.quick
def test_a_changed_bit_in_the_metadata_log_stops_every_start(cluster):
    node = cluster()
    Peer(node).create("t", {"retention.ms": 77_777_777})
    node.stop()

    check_that_damage_stops_every_start(node, "__cluster_metadata-0/*.log")


def test_a_changed_bit_in_the_log_of_zookeeper_stops_every_start(cluster):
    server = cluster(kind=Server)
    server.zk("create", "/limit", "77777777")
    server.stop()

    check_that_damage_stops_every_start(server, "glasslog/*/*.log")


@pytest.mark.parametrize("is_static", [False, True])
def test_a_voter_fetches_its_whole_metadata_log_again(cluster, is_static):
    nodes = cluster(3, is_static=is_static)
    nodes.run("topic", "create", "t")
    node = nodes.node(1).stop()
    shutil.rmtree(node.data / "__cluster_metadata-0")

    node.start()

    node.logged("is damaged: the whole log is missing")
    node.logged("is repaired: the lost records were fetched again")
    nodes.node(2).stop()  # The quorum now needs the vote of the repaired node.
    nodes.wait_until_calm()
    assert nodes.topic("t")
