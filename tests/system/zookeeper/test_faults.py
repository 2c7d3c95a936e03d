"""kill -9, SIGSTOP and cut links under the clients of faults/workers.py, then faults/checks.py."""
import collections
import random
import time

import pytest
from zookeeper.faults import workers
from zookeeper.faults.checks import CHECKS
from zookeeper.faults.history import History

from harness.cluster import FAULTS
from harness.network import Network
from harness.zookeeper import client as zk

SESSION_SECONDS = 2
# Snapshots are frequent, so that restarts load them and servers that lag receive them.
CONFIG = {"tickTime": 200, "initLimit": 50, "snapCount": 200}
# Who is struck in a round, and how often.
TARGETS = {"leader": 5, "follower": 3, "majority": 1, "all": 1}


class Load:
    """The workers, which run while it is entered."""

    def __init__(self, ensemble, seed):
        self.ensemble = ensemble
        self.history = History([], SESSION_SECONDS, is_strict=not ensemble.is_apache)
        addresses = [node.address for node in ensemble.nodes]
        self.workers = [kind(f"{kind.__name__.lower()}{n}", addresses, self.history, seed)
                        for n, kind in enumerate(workers.KINDS)]

    def __enter__(self):
        request = zk.multi(*map(zk.create, workers.PATHS))
        reply = self.ensemble.call(self.ensemble.nodes[0], request)[0]
        assert reply.error in (0, zk.NODE_EXISTS), f"cannot create the znodes of the test: {reply}"
        for worker in self.workers:
            worker.start()
        return self

    def __exit__(self, *_):
        for worker in self.workers:
            worker.is_over.set()
        for worker in self.workers:
            worker.join()
        self.check_workers()

    def check_workers(self):
        for worker in self.workers:
            assert not worker.problem, f"{worker.name}: {worker.problem}"

    def wait_for(self, *kinds):
        """Until a step of each kind has begun and succeeded."""
        since, first = time.monotonic(), len(self.history.steps)

        def has_progress():
            self.check_workers()
            return {step.kind for step in self.history.steps[first:]
                    if step.error == 0 and step.began > since} >= set(kinds)
        self.ensemble.wait(f"the clients to succeed in {', '.join(kinds)}", has_progress)


def one_round(load, fault, target, seconds):
    ensemble = load.ensemble
    leader = ensemble.wait_until_calm()
    follower = ensemble.node(leader.id % len(ensemble.nodes) + 1)
    victims = {"leader": [leader], "follower": [follower], "majority": [leader, follower],
               "all": ensemble.nodes}[target]
    for victim in victims:
        ensemble.strike(victim, fault)
    if len(victims) == 1:
        load.wait_for("count")
    time.sleep(seconds)
    for victim in victims:
        ensemble.heal(victim, fault)
    load.wait_for("count", "put")


def read_ends(ensemble):
    """The children on each server, after the time in which the sessions of the workers expire."""
    paths = ("/journal", "/queue", "/members", "/lock")

    def read(node):
        replies = ensemble.call(node, zk.sync(), *map(zk.get_children, paths))[1:]
        return {path: sorted(reply.result[0]) for path, reply in zip(paths, replies)}
    deadline = time.monotonic() + 30 * SESSION_SECONDS
    while time.monotonic() < deadline and any(map(read(ensemble.nodes[0]).get, paths[2:])):
        time.sleep(0.2)
    return [read(node) for node in ensemble.nodes]


def run_rounds(cluster, plan, network=None):
    """`plan` has (fault, target, seconds for which it lasts) for each round."""
    ensemble = cluster.ensemble(config=CONFIG, network=network)
    with Load(ensemble, cluster.options.seed) as load:
        load.wait_for("count")
        for number, row in enumerate(plan, 1):
            one_round(load, *row)
            if number % 10 == 0:
                print(f"round {number}: {len(load.history.steps)} steps")
        load.wait_for("count", "guarded", "take", "event")
    history = load.history
    history.ends = read_ends(ensemble)
    (ensemble.scratch / "history.txt").write_text("".join(f"{s}\n" for s in history.steps))
    done = collections.Counter(f"{fault} {target}" for fault, target, _ in plan)
    print(", ".join(f"{count} x {name}" for name, count in sorted(done.items())))
    unanswered = sum(step.error is None for step in history.steps)
    print(f"{len(history.steps)} steps, {unanswered} without a reply, "
          f"{len(history.succeeded('set-watches'))} setWatches, "
          f"{len(history.of('expired'))} sessions refused as expired")
    for one in CHECKS:
        print(f"    {one.__name__.replace('_', ' ')}: {one(history)} checked")


@pytest.mark.quick
def test_history_is_correct_after_a_kill_a_pause_and_a_kill_of_all(cluster):
    run_rounds(cluster, [("kill", "leader", 0), ("pause", "leader", 0), ("kill", "all", 0)])


@pytest.mark.manual
@pytest.mark.timeout(7200)
def test_history_is_correct_after_random_faults(cluster, options):
    chance = random.Random(options.seed)
    faults = options.faults.split(",") if options.faults else FAULTS
    assert set(faults) <= set(FAULTS), f"--faults takes any of {', '.join(FAULTS)}"
    plan = [(chance.choice(faults), chance.choices(list(TARGETS), TARGETS.values())[0],
             chance.uniform(0, 1.2 * SESSION_SECONDS)) for _ in range(options.count(20))]
    run_rounds(cluster, plan, cluster.enter(Network(3)) if "cut" in faults else None)
