"""Faults on the nodes of a cluster while clients produce to and consume from a topic with three
replicas.

In every round the leader of a partition, a follower or the active controller is killed (kill -9),
paused (SIGSTOP) or cut off from the other nodes. The clients can always reach every node. After the
fault, all replicas must return to the ISR, every producer must continue, and the logs of the
replicas must have the same batches. At the end, `glasslog sim trace history` applies the invariants of
the simulator to everything that the clients sent and received.
"""
import contextlib
import random
import time

import pytest

from harness import admins, clients, topics
from harness.cluster import FAULTS
from harness.loads import traffic
from harness.network import Network
from harness.protocol import batches

ROUNDS = 4
ROUNDS_FULL = 200
PARTITIONS = 3
TARGETS = ("leader", "follower", "controller")
TOPIC = {"min.insync.replicas": "2", "segment.bytes": "1048576", "retention.ms": "-1"}
# Some outages are longer than a session, and some shorter.
CONFIG = {"broker.session.timeout.ms": "2000", "broker.heartbeat.interval.ms": "500"}
OUTAGE_SECONDS = (0.3, 4.0)
SERVED_SECONDS = 180


@pytest.mark.timeout(900)
def test_no_acknowledged_record_is_lost_through_faults(cluster, options, tmp_path):
    faults = tuple(options.faults.split(",")) if options.faults else FAULTS
    assert set(faults) <= set(FAULTS), f"--faults takes {','.join(FAULTS)}"
    rounds = options.count(ROUNDS, ROUNDS_FULL)
    no_network = None
    try:
        network = cluster.enter(Network(3)) if "cut" in faults else None
    except pytest.skip.Exception as reason:
        faults, network = tuple(f for f in faults if f != "cut"), None
        no_network = reason
    print(f"  {rounds} rounds with seed {options.seed}, faults {', '.join(faults)}")
    run_rounds(options, tmp_path, cluster(3, CONFIG, network=network), faults, rounds)
    if no_network:
        pytest.skip(f"the other faults passed, but no link was cut: {no_network}")


@pytest.mark.manual
@pytest.mark.timeout(0)
@pytest.mark.parametrize("kafka", [3, 1], ids=["kafka-broker", "kafka-controller"])
def test_a_mixed_cluster_with_kafka_loses_no_record(cluster, options, tmp_path, kafka):
    """Each of the three brokers leads one partition at first, and follows the others."""
    nodes = cluster(["combined", "broker", "broker"], CONFIG, start=False)
    nodes.node(kafka).is_kafka = True
    run_rounds(options, tmp_path, nodes.start(), ("kill", "pause"), options.count(ROUNDS))


def run_rounds(options, scratch, cluster, faults, rounds):
    name = topics.unique_name()
    with admins.connect(cluster.bootstrap()) as admin:
        admin.create(name, PARTITIONS, TOPIC, replicas=3)
    cluster.wait_until_in_sync(name)
    campaign = Campaign(options, scratch, cluster, name, faults)
    try:
        campaign.start()
        for number in range(1, rounds + 1):
            campaign.round(number)
        campaign.finish()
    finally:
        campaign.kill()


class Campaign:
    def __init__(self, options, scratch, cluster, topic, faults):
        self.cluster, self.topic, self.faults = cluster, topic, faults
        self.chance = random.Random(options.seed)
        self.compared = [0] * PARTITIONS   # the logs are equal below this offset
        to = (cluster.bootstrap(), topic, PARTITIONS)
        self.producers = [traffic.OurProducer(cluster.binary, *to), traffic.Librdkafka(*to),
                          traffic.KafkaPython(*to), traffic.JavaProducer(scratch, *to)]
        self.consumers = {
            "glasslog-consume": traffic.OurConsumer(cluster.binary, cluster.bootstrap(), topic),
            "librdkafka-consumer": traffic.LibrdkafkaConsumer(*to)}
        self.clients = {f"{kind}-consumer": clients.connect(cluster.bootstrap(), kind)
                        for kind in ("java", "kafka-python")}
        self.readers = {name: client.__enter__() for name, client in self.clients.items()}
        self.read = {name: [] for name in self.readers}  # (partition, offset, value)
        self.positions = {name: {p: 0 for p in range(PARTITIONS)} for name in self.readers}

    def start(self):
        for producer in self.producers:
            producer.start()
        self.consumers["librdkafka-consumer"].start()
        self.wait_for_producers(time.monotonic())

    def round(self, number):
        # Random numbers are drawn first, so that a seed gives the same faults at any speed.
        fault, target = self.chance.choice(self.faults), self.chance.choice(TARGETS)
        partition, other = self.chance.randrange(PARTITIONS), self.chance.randrange(2)
        before, outage = self.chance.uniform(0.0, 0.5), self.chance.uniform(*OUTAGE_SECONDS)
        time.sleep(before)
        victim = self.victim(target, partition, other)
        began = time.monotonic()
        self.cluster.strike(victim, fault)
        time.sleep(max(0.0, began + outage - time.monotonic()))
        self.cluster.heal(victim, fault)
        healed = time.monotonic()
        self.cluster.wait_until_in_sync(self.topic)
        in_sync = time.monotonic()
        self.wait_for_producers(in_sync)
        self.compare_logs()
        self.read_on()
        print(f"  round {number}: {fault} node {victim.id} ({target}) for {outage:.1f} s, in sync "
              f"{in_sync - healed:.1f} s later, {sum(self.compared)} records")

    def victim(self, target, partition, other):
        if target == "controller":
            quorum = self.cluster.quorum()
            assert quorum, "there is no active controller although all nodes are in sync"
            return self.cluster.node(quorum.leader)
        _, leader, _, replicas, _, _ = self.cluster.topic(self.topic)[partition]
        followers = [node for node in replicas if node != leader]
        return self.cluster.node(leader if target == "leader" else followers[other])

    def wait_for_producers(self, moment):
        """Each of them receives an acknowledgement from each partition."""
        deadline = moment + SERVED_SECONDS
        for producer in self.producers:
            while True:
                producer.check()
                recent = {ack.partition for ack in producer.acks[-2000:] if ack.at >= moment}
                if len(recent) == PARTITIONS:
                    break
                assert time.monotonic() < deadline, (
                    f"{producer.name_in_history} has no acknowledgement from partitions "
                    f"{set(range(PARTITIONS)) - recent} for {SERVED_SECONDS} s")
                time.sleep(0.02)
        for consumer in self.consumers.values():
            consumer.check()

    def acknowledged_ends(self):
        """{partition: the offset after the last acknowledged record}."""
        ends = {p: 0 for p in range(PARTITIONS)}
        for producer in self.producers:
            for ack in producer.acks[-5000:]:
                ends[ack.partition] = max(ends[ack.partition], ack.offset + 1)
        return ends

    def compare_logs(self):
        """The batches of all acknowledged records are the same in the files of all replicas."""
        for partition, end in self.acknowledged_ends().items():
            start = self.compared[partition]
            logs = {n.id: batches.read(n.data / f"{self.topic}-{partition}", end, start)
                    for n in self.cluster.brokers()}
            for number, log in logs.items():
                wrong = logs[1] != log and batches.difference(logs[1], log)
                assert not wrong, (
                    f"{self.topic}-{partition} differs on nodes 1 and "
                    f"{number} below {end}: {wrong}")
            self.compared[partition] = max(end, start)

    def read_on(self):
        """Other clients read what was acknowledged since the last round."""
        ends = self.acknowledged_ends()
        deadline = time.monotonic() + SERVED_SECONDS
        for name, client in self.readers.items():
            at = self.positions[name]
            # A client may stop early, because it also counts records beyond the ends.
            while left := {p: end for p, end in ends.items() if at[p] < end}:
                assert time.monotonic() < deadline, f"{name} is at {at}, expected {ends}"
                for partition, rows in client.consume(self.topic, {p: at[p] for p in left},
                                                      left).items():
                    self.read[name] += [(partition, r.offset, r.value.decode()) for r in rows]
                    at[partition] = rows[-1].offset + 1 if rows else at[partition]

    def finish(self):
        for producer in self.producers:
            producer.stop()
        self.cluster.wait_until_in_sync(self.topic)
        ends = self.acknowledged_ends()
        self.compared = [0] * PARTITIONS
        self.compare_logs()
        self.read_on()
        deadline = time.monotonic() + SERVED_SECONDS
        for name, consumer in self.consumers.items():
            while any(consumer.ends.get(p, 0) < end for p, end in ends.items()):
                consumer.check()
                assert time.monotonic() < deadline, f"{name} is at {consumer.ends}, expected {ends}"
                time.sleep(0.05)
        consumed = {**self.read, **{name: c.seen for name, c in self.consumers.items()}}
        report = traffic.audit(self.cluster, self.topic, self.producers, consumed)
        print("  " + report.replace("\n", "\n  "))

    def kill(self):
        for one in (*self.producers, *self.consumers.values()):
            one.kill()
        for client in self.clients.values():
            with contextlib.suppress(AssertionError):
                client.__exit__(None, None, None)
