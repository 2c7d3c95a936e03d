"""Curator's recipes (java/Recipes.java), with kill -9 of the leader in the middle of each."""
import pytest
from zookeeper.dialog import Dialog

from harness import place

pytestmark = pytest.mark.manual


def test_recipes_survive_the_loss_of_the_leader(cluster):
    place.install("zookeeper")
    place.install("zookeeper-classes")
    properties = {"znode.container.checkIntervalMs": 500}
    ensemble = cluster.ensemble(properties=properties)
    leader = ensemble.wait_for_leader()
    addresses = [node.address for node in sorted(ensemble.nodes, key=lambda n: n is not leader)]
    with Dialog("Recipes", *addresses) as recipes:
        recipes.read_until("^kill the leader")
        assert ensemble.leader() is leader, "the leader changed before the kill"
        leader.kill()
        recipes.send("killed")
        print(recipes.read_until("^all recipes passed").rstrip())
    print(f"server {ensemble.wait_for_leader().id} leads instead of server {leader.id}")
