"""Metadata is never applied without its CRC: one changed bit can turn a Deny into an Allow."""
import pytest

from harness.protocol.requests import Peer


@pytest.mark.quick
def test_a_changed_bit_in_the_metadata_log_stops_the_start(cluster):
    node = cluster()
    Peer(node).create("t", {"retention.ms": 77_777_777})
    node.stop()
    segment = max(node.data.glob("__cluster_metadata-0/*.log"))
    damaged = segment.read_bytes().replace(b"77777777", b"37777777")
    assert damaged != segment.read_bytes()
    segment.write_bytes(damaged)

    node.launch()

    node.logged(r"the batch at offset \d+ is damaged: its CRC is wrong")
    assert node.process.wait(60) != 0
    assert segment.read_bytes() == damaged
