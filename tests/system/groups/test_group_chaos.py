"""kill -9 of coordinators, partition leaders and members, on three nodes, while six clients produce
and consume in two groups. harness/loads/group_history.py has the checks."""
import collections
import contextlib
import random
import threading
import time
from concurrent.futures import ThreadPoolExecutor

import pytest

from harness import clients
from harness.loads import group_history
from harness.loads.members import BROKER_CONFIG, Group

CLIENTS = {"eager": ("kafka-python", "aiokafka", "kafkajs"),
           "consumer": ("confluent", "franz-go", "java")}
CONFIG = {**BROKER_CONFIG, "offsets.topic.replication.factor": 3, "min.insync.replicas": 2}
VICTIMS = ("coordinator", "leader", "member")
SEND_SECONDS = 0.25


@pytest.mark.manual
@pytest.mark.timeout(0)
def test_groups_lose_nothing_through_kills(cluster, options, tmp_path):
    chance = random.Random(options.seed)
    nodes = cluster(3, CONFIG, is_kafka=options.kafka)
    with contextlib.ExitStack() as stack:
        groups = []
        for mode, kinds in CLIENTS.items():
            group = stack.enter_context(Group(tmp_path, nodes.bootstrap(), mode, 3, replicas=3))
            groups.append(group)
            for client in kinds:
                group.join(client, mode)
            group.exchange()
        with Load(nodes, groups) as load:
            for number in range(options.count(6, 100)):
                began = time.monotonic()
                victim = strike(load, chance.choice(groups), VICTIMS[number % 3], chance)
                print(f"  round {number + 1}: {victim}, {time.monotonic() - began:.1f} s")
        for group in groups:
            check_history(group)
        print(f"  committed offsets never went back in {load.reading_count} readings")


def strike(load, group, kind, chance):
    """One round. The groups must continue while a node is down. Returns what was killed."""
    cluster = load.cluster
    time.sleep(chance.uniform(0, SEND_SECONDS))
    if kind == "member":
        member = chance.choice(group.members)
        with load.lock:
            group.kill(member)
            successor = group.join(member.client, member.mode)
        # Half of the time, the next round does not wait for the end of this rebalance.
        if chance.random() < 0.5:
            group.wait_until(lambda: successor.received, "the new member receives nothing")
        else:
            group.wait_until(lambda: successor.acked, "the new member cannot produce")
        return f"member {member.name}"
    if kind == "coordinator":
        node = cluster.node(load.coordinators[group])
    else:
        node = cluster.node(chance.choice(cluster.topic(group.topic))[1])
    node.kill()
    load.wait_for_progress()
    node.start()
    for topic in ("__consumer_offsets", *(one.topic for one in load.groups)):
        cluster.wait_until_in_sync(topic)
    return f"node {node.id}, {kind} of {group.name}"


class Load:
    """Makes every member produce, and reads the committed offsets from every node, continuously."""

    def __init__(self, cluster, groups):
        self.cluster, self.groups = cluster, groups
        self.lock = threading.Lock()  # for the lists of members
        self.ended = threading.Event()
        self.committed = collections.defaultdict(dict)
        self.coordinators = {}
        self.reading_count = 0
        self.read_commits()
        pool = ThreadPoolExecutor()
        self.tasks = [pool.submit(self.repeat, step) for step in (self.send, self.read_commits)]

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.ended.set()
        for task in self.tasks:
            task.result()

    def repeat(self, step):
        while not self.ended.wait(SEND_SECONDS):
            step()

    def send(self):
        with self.lock:
            for group in self.groups:
                for member in group.members:
                    if not member.is_sending():
                        member.send(member.sent_count % len(group.partitions))

    def read_commits(self):
        for node in self.cluster.running():
            with contextlib.suppress(OSError), node.ask() as connection:
                for group in self.groups:
                    earlier = [self.committed[group], *(dict(m.committed) for m in group.history)]
                    now = connection.committed(group.name)
                    if now is not None:
                        group_history.check_commits(earlier, now)
                        self.committed[group], self.coordinators[group] = now, node.id
                        self.reading_count += 1

    def wait_for_progress(self):
        """Until every member has produced, and a new record of every partition is committed."""
        counts = {m: len(m.acked) for group in self.groups for m in group.members}
        ends = {group: {p: offset + 1 for p, offset, _ in group.acked()} for group in self.groups}
        for group in self.groups:
            group.wait_until(lambda: all(len(m.acked) > counts[m] for m in group.members),
                             "a member cannot produce")
            group.wait_until(
                lambda: all(self.committed[group][p] > end for p, end in ends[group].items()),
                f"nothing after {ends[group]} is committed")


def check_history(group):
    group.connect()
    group.exchange()
    with clients.connect(group.servers, "confluent") as client:
        ends = {p: client.next_offset(group.topic, p) for p in group.partitions}
        found = client.consume(group.topic, dict.fromkeys(ends, 0), ends)
    log = [(p, row.offset, row.value.decode()) for p, rows in found.items() for row in rows]
    group_history.check_records(log, group.acked(), [member.received for member in group.history])
    for member in group.history:
        group_history.check_delivery_order(member.assignments)
    print(f"  {group.name}: {len(group.acked())} records acknowledged, {len(log)} in the log, "
          f"{len(group.received())} deliveries to {len(group.history)} members")
