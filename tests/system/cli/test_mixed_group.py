"""`glasslog consume` shares a classic group with kcat, and with the Java client, with each
assignor. First ours leads, then the other. These tests take minutes."""
import re

import pytest

from harness import place
from harness.cluster import kafka_command
from harness.terminal import until

pytestmark = [pytest.mark.manual, pytest.mark.timeout(900)]

JAVA_ASSIGNORS = {"sticky": "Sticky", "cooperative-sticky": "CooperativeSticky", "range": "Range",
                  "roundrobin": "RoundRobin"}


@pytest.fixture(params=["Glasslog", "Kafka"])
def address(request, cluster):
    return cluster(["combined"], is_kafka=request.param == "Kafka").bootstrap()


def wait_for_members(client, count):
    """The members have equal shares of the four partitions."""
    def describe():
        return client("group describe mixed", code=None)

    share = re.compile(f"mixed:(?:[0-3],?){{{4 // count}}}$", re.M)
    until(lambda: len(share.findall(describe())) == count, describe)


def exchange(client, digit):
    """Two members read one record of each partition."""
    def describe():
        return client("group describe mixed --json")

    wait_for_members(client, 2)
    for partition in range(4):
        client(f"produce mixed -q --partition {partition}", input=f"{digit}{partition}\n")
    until(lambda: describe().count('"lag": 0') == 4, describe)


def check_each_record_is_read_once(client, assignor, command):
    consume = f"consume mixed --group mixed --assignor {assignor} --from-beginning"
    client("topic create mixed --partitions 4")
    first = client.start(consume)
    wait_for_members(client, 1)
    other = client.of(command[0]).start("", *command[1:])
    exchange(client, 1)

    first.terminate(130)
    wait_for_members(client, 1)
    second = client.start(consume)
    exchange(client, 2)
    second.terminate(130)
    other.process.terminate()
    other.process.wait()

    records = re.findall(r"^\d\d$", first.output() + second.output() + other.output(), re.M)
    assert sorted(records) == [f"{digit}{partition}" for digit in (1, 2) for partition in range(4)]


@pytest.mark.parametrize("assignor", ["range", "roundrobin", "cooperative-sticky"])
def test_a_group_is_shared_with_kcat(terminal, address, assignor):
    check_each_record_is_read_once(terminal.at(address), assignor, place.kcat_command(
        "-u", "-b", address, "-X", "auto.offset.reset=earliest",
        "-X", f"partition.assignment.strategy={assignor}", "-G", "mixed", "mixed"))


@pytest.mark.parametrize("assignor", JAVA_ASSIGNORS)
def test_a_group_is_shared_with_the_java_client(terminal, address, assignor):
    strategy = f"org.apache.kafka.clients.consumer.{JAVA_ASSIGNORS[assignor]}Assignor"
    check_each_record_is_read_once(terminal.at(address), assignor, kafka_command(
        "org.apache.kafka.tools.consumer.ConsoleConsumer", "--bootstrap-server", address,
        "--topic", "mixed", "--group", "mixed", "--from-beginning",
        "--command-property", f"partition.assignment.strategy={strategy}"))
