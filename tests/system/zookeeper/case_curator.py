"""Curator's recipes (java/Recipes.java), with kill -9 of the leader in the middle of each."""
from harness import place
from harness.outcome import check, say
from zookeeper.dialog import Dialog
from zookeeper.ensemble import Ensemble


def run(options):
    place.install("zookeeper")
    place.install("zookeeper-classes")
    properties = {"znode.container.checkIntervalMs": 500}
    with Ensemble(options, properties=properties) as ensemble:
        leader = ensemble.wait_for_leader()
        addresses = [node.address for node in sorted(ensemble.nodes, key=lambda n: n is not leader)]
        with Dialog("Recipes", *addresses) as recipes:
            recipes.read_until("^kill the leader")
            check(ensemble.leader() is leader, "the leader changed before the kill")
            leader.kill()
            recipes.send("killed")
            say(recipes.read_until("^all recipes passed").rstrip())
        say(f"server {ensemble.wait_for_leader().id} leads instead of server {leader.id}")
