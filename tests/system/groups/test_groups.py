"""Consumer groups with every client, in every protocol that it has: members join, crash and leave,
and continue at the committed offsets. Also groups of different clients, and changes of protocol."""
from concurrent.futures import ThreadPoolExecutor

import pytest

from harness.loads.members import BROKER_CONFIG, MODES, Group, command_of, protocol_of

QUICK_CLIENTS = ("confluent", "kafka-python")
# Half of the session timeout, which would also remove the member.
LEAVE_SECONDS = 3


@pytest.mark.quick
def test_a_group_continues_when_members_join_crash_and_leave(cluster, tmp_path):
    with Group(tmp_path, cluster.any_broker(BROKER_CONFIG).address, "quick") as group:
        change_members(group, "confluent", "consumer")


@pytest.mark.timeout(1800)
def test_every_client_works_in_each_of_its_protocols(cluster, options, tmp_path):
    clients, missing = [], []
    for client in options.only or (MODES if options.full else QUICK_CLIENTS):
        assert client in MODES, f"unknown client {client}; choose from {', '.join(MODES)}"
        try:
            command_of(client)
            clients.append(client)
        except pytest.skip.Exception as reason:
            missing.append(f"{client}: {reason}")
    # The cases mostly wait for timeouts, so several run at once; fewer if they start JVMs.
    broker = cluster.any_broker(BROKER_CONFIG)
    with ThreadPoolExecutor(3 if "java" in clients else 10) as pool:
        def run_case(name, partitions, case, *arguments):
            with Group(tmp_path, broker.address, name, partitions) as group:
                case(group, *arguments)
            print(f"  {name}: as expected")

        runs = [pool.submit(run_case, *case) for case in cases(clients)]
        failures = [repr(one.exception()).replace("\\n", "\n") for one in runs if one.exception()]
        assert not failures, "\n".join(failures)
    if missing:
        pytest.skip("the other clients passed; " + "; ".join(missing))


def cases(clients):
    """(name, partitions, function, its arguments)"""
    for client in clients:
        for mode in MODES[client]:
            yield f"{client}-{mode}", 4, change_members, client, mode
    for mode in ("eager", "cooperative", "consumer"):
        able = [client for client in clients if mode in MODES[client]]
        if len(able) > 1:
            yield f"mixed-{mode}", len(able), mix_clients, able, mode
    for client in clients:
        if "consumer" in MODES[client]:
            yield f"{client}-migration", 4, migrate, client


def change_members(group, client, mode):
    protocol = protocol_of(mode)
    first = group.join(client, mode)
    group.check_works(protocol)
    second = group.join(client, mode)
    group.check_works(protocol)
    group.kill(first)
    group.check_works(protocol)
    third = group.join(client, mode)
    group.check_works(protocol)
    leave(group, second)
    group.check_works(protocol)
    leave(group, third)
    group.wait_until(lambda: group.describe().state.name == "EMPTY", "the group is not empty")
    group.join(client, mode)
    group.check_works(protocol)


def leave(group, member):
    group.leave(member)
    group.wait_until(lambda: len(group.describe().members) == len(group.members),
                     "a member that has left is still listed", LEAVE_SECONDS)


def mix_clients(group, clients, mode):
    for client in clients:
        group.join(client, mode)
        group.check_works(protocol_of(mode))
    group.kill(group.members[-1])
    group.check_works(protocol_of(mode))


def migrate(group, client):
    """The first member with the new protocol converts the group, and the last converts it back."""
    group.join(client, "eager")
    group.check_works("classic")
    modern = group.join(client, "consumer")
    group.check_works("consumer")
    group.join(client, "eager")
    group.check_works("consumer")
    leave(group, modern)
    group.check_works("classic")
