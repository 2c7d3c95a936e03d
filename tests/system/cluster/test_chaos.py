"""Faults on the nodes of a quorum while topics are continuously created through all brokers.

In every round one node, the active controller or another one, is killed (kill -9), paused (SIGSTOP)
or cut off from the other nodes, and healed shortly after topics are created again. Then all nodes
must agree: the same metadata log, byte by byte up to the high watermark, the same responses of
all brokers, every acknowledged topic with the id of its acknowledgement, no topic that was deleted.
The test measures how long no topic could be created: from the fault to the next acknowledgement
of a request that was sent after it, through a broker without a fault.
"""
import json
import random
import time

import pytest

from harness import topics
from harness.cluster import FAULTS
from harness.loads.chaos import Workload
from harness.network import Network
from harness.protocol import batches

ROUNDS = 4
ROUNDS_FULL = 100
SERVED_SECONDS = 60
BACK_SECONDS = 180  # a killed node recovers each of its partitions first
# Some are longer than an election timeout and some shorter, so followers notice only some faults.
OUTAGE_SECONDS = (0.5, 3.0)


@pytest.mark.timeout(900)
@pytest.mark.parametrize("faults", ["kill,pause", "cut"])
def test_topics_are_created_through_faults_of_the_quorum(cluster, options, faults):
    faults = tuple((options.faults or faults).split(","))
    assert set(faults) <= set(FAULTS), f"--faults takes {','.join(FAULTS)}"
    network = cluster.enter(Network(3)) if "cut" in faults else None
    rounds = options.count(ROUNDS, ROUNDS_FULL)
    chance = random.Random(options.seed)
    print(f"  {rounds} rounds with seed {options.seed}, faults {', '.join(faults)}")
    nodes = cluster(3, network=network, is_kafka=options.kafka)
    with Workload(nodes.brokers(), topics.unique_name()) as workload:
        campaign = Campaign(nodes, workload, chance, faults)
        for number in range(1, rounds + 1):
            campaign.round(number)
    campaign.verify()
    report(options, campaign)


class Campaign:
    """The rounds, and their measurements."""

    def __init__(self, cluster, workload, chance, faults):
        self.cluster, self.workload, self.chance, self.faults = cluster, workload, chance, faults
        self.gaps = {}       # (fault, role) -> [milliseconds]

    def round(self, number):
        # Random numbers are drawn first, so that a seed gives the same faults at any speed.
        fault = self.chance.choice(self.faults)
        role = self.chance.choice(("leader", "follower"))
        before, outage = self.chance.uniform(0.05, 0.6), self.chance.uniform(*OUTAGE_SECONDS)
        which = self.chance.randrange(2)
        self.wait_for_service(time.monotonic(), None, "before the fault")
        time.sleep(before)
        quorum = self.cluster.quorum()
        assert quorum, "nobody is the active controller although topics are created"
        others = [n for n in self.cluster.controllers() if n.id != quorum.leader]
        victim = self.cluster.node(quorum.leader) if role == "leader" else others[which]
        self.cluster.strike(victim, fault)
        # The fault is complete now: a cut takes several commands.
        moment = time.monotonic()
        served = self.wait_for_service(moment, victim.id, f"after {fault} of {victim.id}, {role}")
        gap = (served.heard - moment) * 1000
        self.gaps.setdefault((fault, role), []).append(gap)
        time.sleep(max(0.0, moment + outage - time.monotonic()))
        healed = time.monotonic()
        self.cluster.heal(victim, fault)
        self.agree(number)
        print(f"  round {number}: {fault} node {victim.id} ({role}), served again after "
              f"{gap:.0f} ms, of one mind {time.monotonic() - healed:.1f} s after healing, epoch "
              f"{quorum.epoch}, {len(self.workload.acknowledged())} topics acknowledged")

    def wait_for_service(self, moment, without, when):
        deadline = time.monotonic() + SERVED_SECONDS
        while time.monotonic() < deadline:
            found = self.workload.first_after(moment, without)
            if found:
                return found
            time.sleep(0.005)
        raise AssertionError(
            f"no topic could be created for {SERVED_SECONDS} s {when}; refusals by "
            f"error code: {self.workload.refused()}")

    def agree(self, number):
        """Called while topics are created, so it checks only those acknowledged before."""
        marks = [(creator, len(creator.created)) for creator in self.workload.creators]
        rows = [row for creator, end in marks for row in creator.created[creator.checked:end]]
        gone = [name for name, is_sure in self.workload.deleted().items() if is_sure]
        for node in self.cluster.brokers():
            self.wait_until_member(node)
            self.compare(node, rows, gone, f"round {number}")
        for creator, end in marks:
            creator.checked = end

    def wait_until_member(self, node):
        """Its log has all that the leader has committed by now, and its broker is unfenced."""
        deadline = time.monotonic() + BACK_SECONDS
        target = None
        seen = "no active controller"
        while time.monotonic() < deadline:
            self.cluster.node(node.id).check_alive()
            quorum = self.cluster.quorum()
            if quorum:
                target = target or quorum.high_watermark
                end = {**quorum.observers, **quorum.voters}.get(node.id, -1)
                seen = f"its log ends at {end}, {target} is committed"
                if end >= target and self.is_in_service(node):
                    return
            time.sleep(0.02)
        raise AssertionError(f"node {node.id} did not come back within {BACK_SECONDS} s: {seen}, "
                             f"brokers it shows: {self.brokers_of(node)}")

    def is_in_service(self, node):
        return self.brokers_of(node) == [n.id for n in self.cluster.brokers()]

    def brokers_of(self, node):
        try:
            with node.ask(node.broker) as connection:
                return [row[0] for row in connection.metadata().brokers]
        except OSError as problem:
            return [str(problem)]

    def compare(self, node, rows, gone, when):
        """This broker must show every acknowledged topic, possibly a moment later."""
        deadline = time.monotonic() + SERVED_SECONDS
        while True:
            problem = self.problem_of(node, rows, gone)
            if problem is None:
                return
            assert time.monotonic() < deadline, f"{when}: {problem}"
            time.sleep(0.05)

    def problem_of(self, node, rows, gone):
        try:
            with node.ask(node.broker) as connection:
                topics = connection.metadata().topics
        except OSError as problem:
            return f"node {node.id} does not answer: {problem}"
        # Read after the response: topics that it lacks may have been deleted by now.
        deleted = self.workload.deleted()
        for row in rows:
            found = topics.get(row.name)
            if row.name not in deleted and (found is None or found.id != row.id):
                return f"topic {row.name} was acknowledged by broker {row.broker} with id " \
                       f"{row.id}; node {node.id} shows {found}"
        for name in gone:
            if name in topics:
                return f"topic {name} was deleted, and node {node.id} shows {topics[name]}"
        return None

    def verify(self):
        """At the end, without load: all nodes have the same view and the same log."""
        quorum, view = self.cluster.wait_until_calm()
        rows, deleted = self.workload.acknowledged(), self.workload.deleted()
        gone = [name for name, is_sure in deleted.items() if is_sure]
        for node in self.cluster.brokers():
            problem = self.problem_of(node, rows, gone)
            assert problem is None, f"at the end: {problem}"
        print(f"  {len(rows)} topics acknowledged, {len(gone)} deleted, {len(view.topics)} "
              f"are there; epoch {quorum.epoch}, committed up to {quorum.high_watermark}")
        logs = {n.id: batches.read(n.data / batches.METADATA, quorum.high_watermark)
                for n in self.cluster.controllers()}
        for number, log in logs.items():
            wrong = batches.difference(logs[1], log)
            assert wrong is None, (
                f"the metadata logs of nodes 1 and {number} differ below "
                f"{quorum.high_watermark}: {wrong}")
        print(f"  the metadata logs are the same: {[len(log) for log in logs.values()]} batches")


def percentile(values, part):
    ordered = sorted(values)
    return ordered[min(len(ordered) - 1, len(ordered) * part // 100)]


def report(options, campaign):
    """How long no topic could be created."""
    rows = [{"fault": fault, "role": role, "rounds": len(gaps),
             "p50_ms": round(percentile(gaps, 50)), "p99_ms": round(percentile(gaps, 99)),
             "max_ms": round(max(gaps))}
            for (fault, role), gaps in sorted(campaign.gaps.items())]
    print("  without a controller, ms          rounds    p50    p99    max")
    for row in rows:
        print(f"    {row['fault']:<6} of the {row['role']:<16}{row['rounds']:>8}"
              f"{row['p50_ms']:>7}{row['p99_ms']:>7}{row['max_ms']:>7}")
    if options.json:
        print(json.dumps({"peer": "kafka" if options.kafka else "glasslog",
                          "seed": options.seed, "gaps": rows}))
