"""One voter of three has lost its directory, and the only other one with the newest change starts
last. The empty one must wait for it."""
import shutil

import pytest

from harness.waiting import eventually
from harness.zookeeper import client as zk

WAITS_FOR_1 = r"waiting for voter 1 at \S+: this node's directory is empty, but the cluster is not new"


@pytest.mark.quick
@pytest.mark.parametrize("is_static", [True, False], ids=["static", "dynamic"])
def test_a_controller_that_is_formatted_again_waits_for_all_voters(cluster, is_static):
    nodes = cluster(3, is_static=is_static)
    holder, emptied, behind = nodes.nodes
    behind.kill()
    eventually(nodes.quorum, "two voters elect no leader")
    holder.run("topic", "create", "orders", "--replication-factor", "2")
    holder.kill()
    emptied.kill()
    shutil.rmtree(emptied.data)
    nodes.format([emptied])

    behind.launch()
    emptied.launch().logged(WAITS_FOR_1)

    assert nodes.quorum() is None
    holder.launch()
    assert "orders" in nodes.wait_until_calm()[1].topics


@pytest.mark.quick
@pytest.mark.parametrize("config", [{}, {"reconfigEnabled": "true"}], ids=["static", "dynamic"])
def test_an_emptied_zookeeper_server_waits_for_all_servers(cluster, config):
    ensemble = cluster.ensemble(3, config)
    holder, emptied, behind = ensemble.nodes
    behind.kill()
    assert ensemble.call(holder, zk.create("/orders"))[0].error in (0, zk.NODE_EXISTS)
    holder.kill()
    emptied.kill()
    shutil.rmtree(emptied.data)
    emptied.data.mkdir()
    (emptied.data / "myid").write_text("2\n")

    behind.launch()
    emptied.launch().logged(WAITS_FOR_1)

    assert ensemble.leader() is None
    holder.launch()
    for node in ensemble.nodes:
        assert "orders" in ensemble.call(node, zk.sync(), zk.get_children("/"))[1].result[0]
