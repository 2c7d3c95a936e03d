"""Glasslog and Apache Kafka take turns on one data directory, with groups of both protocols. Each
must load the members, assignments and offsets that the other has written, and continue the groups.
"""
import contextlib

from harness.cluster import Cluster
from harness.members import BROKER_CONFIG, Group, protocol_of
from harness.outcome import check, say

MODES = ("eager", "consumer")
CONFIG = {**BROKER_CONFIG, "group.consumer.session.timeout.ms": 15000,
          "offsets.topic.replication.factor": 1,
          "broker.session.timeout.ms": 3000, "broker.heartbeat.interval.ms": 500}


def run(session):
    take_turns(session, "Glasslog", "Kafka", "Glasslog")
    take_turns(session, "Kafka", "Glasslog")


def take_turns(session, first, *others):
    cluster = Cluster(session, ["combined"], CONFIG)
    node = cluster.node(1)
    node.is_kafka = first == "Kafka"
    with cluster, contextlib.ExitStack() as stack:
        groups = {mode: stack.enter_context(Group(session, node.broker, mode)) for mode in MODES}
        add_members(groups)
        for broker in others:
            change_broker(node, broker, groups.values())
            add_members(groups)
            say(f"  formatted by {first}: {broker} has loaded the groups, and continues them")


def add_members(groups):
    for mode, group in groups.items():
        group.join("confluent", mode)
        group.join("confluent", mode)
        group.check_works(protocol_of(mode))


def change_broker(node, broker, groups):
    """The members are killed, so that the new broker can have the groups only from the log."""
    before = [state_of(group) for group in groups]
    for group in groups:
        for member in list(group.members):
            group.kill(member)
    node.stop()
    node.is_kafka = broker == "Kafka"
    node.configure()
    node.start()
    for group, expected in zip(groups, before):
        with node.ask() as connection:
            group.wait_until(lambda: connection.committed(group.name), f"{broker} has no offsets")
        group.connect()
        found = state_of(group)
        check(found == expected, f"{broker} has loaded {found}, not {expected}")


def state_of(group):
    shown = group.describe()
    members = sorted((member.member_id, member.client_id, member.host,
                      sorted(row.partition for row in member.assignment.topic_partitions))
                     for member in shown.members)
    return shown.type, shown.state, shown.partition_assignor, members, group.committed()
