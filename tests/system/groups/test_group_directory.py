"""Glasslog and Apache Kafka take turns on one data directory, with groups of both protocols. Each
must load the members, assignments and offsets that the other has written, and continue the groups.
"""
import contextlib

import pytest

from harness.loads.members import BROKER_CONFIG, Group, protocol_of

MODES = ("eager", "consumer")
CONFIG = {**BROKER_CONFIG, "group.consumer.session.timeout.ms": 15000,
          "offsets.topic.replication.factor": 1,
          "broker.session.timeout.ms": 3000, "broker.heartbeat.interval.ms": 500}


@pytest.mark.manual
@pytest.mark.timeout(1800)
@pytest.mark.parametrize("first, others", [("Glasslog", ["Kafka", "Glasslog"]),
                                           ("Kafka", ["Glasslog"])])
def test_each_broker_continues_the_groups_of_the_other(cluster, tmp_path, first, others):
    nodes = cluster(1, CONFIG, start=False)
    node = nodes.node(1)
    node.is_kafka = first == "Kafka"
    nodes.start()
    with contextlib.ExitStack() as stack:
        groups = {mode: stack.enter_context(Group(tmp_path, node.broker, mode)) for mode in MODES}
        add_members(groups)
        for broker in others:
            change_broker(node, broker, groups.values())
            add_members(groups)
            print(f"  formatted by {first}: {broker} has loaded the groups, and continues them")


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
        assert found == expected, f"{broker} has loaded {found}, not {expected}"


def state_of(group):
    shown = group.describe()
    members = sorted((member.member_id, member.client_id, member.host,
                      sorted(row.partition for row in member.assignment.topic_partitions))
                     for member in shown.members)
    return shown.type, shown.state, shown.partition_assignor, members, group.committed()
