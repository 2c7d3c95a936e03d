"""The commands consume --group, group, config and perf. With `-m manual`, most of these tests use
Apache Kafka as the broker."""
import re
import subprocess

import pytest

from harness.terminal import lines

pytestmark = pytest.mark.timeout(180)

SETTINGS = {"group.initial.rebalance.delay.ms": 0, "offsets.topic.num.partitions": 2,
            "group.consumer.min.heartbeat.interval.ms": 100,
            "group.consumer.heartbeat.interval.ms": 100}
each_protocol = pytest.mark.parametrize("protocol", ["classic", "consumer"])


def with_orders(terminal, node):
    """A client of the node, which now has 100 records in the first of two partitions."""
    client = terminal.at(node.address)
    client("topic create orders --partitions 2")
    client("produce orders --partition 0 -q", input=lines(range(1, 101)))
    return client


@pytest.fixture(params=["Glasslog", pytest.param("Kafka", marks=pytest.mark.manual)])
def client(request, terminal, cluster):
    if request.param == "Kafka":
        return with_orders(terminal, cluster(["combined"], SETTINGS, is_kafka=True).node(1))
    return with_orders(terminal, cluster(config=SETTINGS, arguments=["--reactors", "2"]))


def consume(protocol):
    """The group has the name of its protocol."""
    return f"consume orders --group {protocol} --group-protocol {protocol} --from-beginning"


@each_protocol
def test_a_group_resumes_after_the_last_record_that_was_printed(client, protocol):
    first = client.stdout(consume(protocol), "-n", 30)
    client(consume(protocol), "-n", 10, "--no-commit")
    with open("/dev/full", "wb") as full:
        failed = client.run(consume(protocol), "-n", 10, stdout=full, stderr=subprocess.PIPE,
                            code=None)
    assert failed.returncode != 0

    description = client(f"group describe {protocol} --json")
    assert '"lag": 70' in description
    assert f'"protocol": "{protocol}"' in description
    assert first + client.stdout(consume(protocol), "-e") == lines(range(1, 101))


@each_protocol
def test_a_group_with_members_cannot_be_reset_or_deleted(client, protocol):
    client(consume(protocol), "-e")
    member = client.start(f"consume 'ord.*' --regex --group {protocol} --group-protocol {protocol} "
                          "--print-rebalances --client-id till")
    member.wait_for("assigned orders:0,1")
    description = client.soon("orders:0,1", f"group describe {protocol}")
    assert " till " in description
    assert re.search(r"node \d+ \(.+:\d+\)", description)

    refusal = client(f"group reset {protocol} --to-earliest --execute", code=1)
    assert "stop its members first" in refusal
    assert "NON_EMPTY_GROUP" in client(f"group delete {protocol}", code=1)
    assert "GROUP_SUBSCRIBED_TO_TOPIC" in client(f"group delete {protocol} --topic orders", code=1)

    member.terminate(130)
    assert "Empty" in client(f"group describe {protocol}")


def test_offsets_are_reset_only_with_execute(client):
    client(consume("classic"), "-e")

    assert "nothing was changed" in client("group reset classic --to-earliest")
    client("group reset classic --partition 0 --shift-by -5 --execute")
    assert client.stdout("consume orders --group classic -e") == lines(range(96, 101))


def test_a_reset_creates_a_group_only_for_a_named_topic(client):
    assert "GROUP_ID_NOT_FOUND" in client("group reset new --to-latest", code=1)
    report = client("group reset new --topic orders --to-offset 500 --execute --json")
    assert '"new": 100' in report
    assert "group new does not exist" in report
    assert '"new": 0' in client("group reset new --partition 0 --to-time 0 --json")


def test_offsets_and_groups_are_deleted(client):
    client(consume("consumer"), "-e")
    assert '"group": "consumer"' in client("group list --json")

    client("group delete consumer --topic orders")
    assert '"partitions": []' in client("group describe consumer --json")
    assert "add --topic" in client("group reset consumer --to-latest", code=2)

    client("group delete consumer")
    assert "glasslog group list" in client("group describe consumer", code=1)
    client("group delete consumer --if-exists")


def test_settings_of_each_subject_are_set_and_unset(client):
    client(consume("classic"), "-e")
    for subject, key, value in [
            ("--topic orders", "retention.ms", 7654321),
            ("--broker 1", "log.retention.ms", 87654321),
            ("--all-brokers", "log.retention.ms", 98765432),
            ("--group classic", "consumer.session.timeout.ms", 54321),
            ("--all-clients", "consumer_byte_rate", 123456789),
            ("--client importer", "producer_byte_rate", 1048576)]:
        client(f"config set {subject} {key}={value}")
        client.soon(f'"value": "{value}"', f"config describe {subject} --json")
        client(f"config unset {subject} {key}")
    client.soon("[]", "config describe --client importer --json")


def test_mistakes_in_settings_are_explained(client):
    assert "INVALID_CONFIG" in client("config set --topic orders retention.ms=soon", code=1)
    assert "node 77 is not a running broker" in client("config describe --broker 77", code=1)
    refusal = client("config unset --topic orders retention.mss", code=1)
    assert "retention.mss was not set" in refusal
    refusal = client("config set --client importer producer_rate=1", code=2)
    assert "one of producer_byte_rate, consumer_byte_rate" in refusal

    client("topic create table --config cleanup.policy=compact")
    warning = client("config set --topic table cleanup.policy=compact,delete preallocate=true")
    assert "has no effect in Glasslog" in warning


def test_a_client_inherits_a_quota_that_it_cannot_unset(client):
    client("config set --all-clients consumer_byte_rate=987654321")

    quotas = client.soon("all-clients  987654321", "config describe --client importer --all")
    assert "request_percentage" in quotas
    client("config unset --client importer consumer_byte_rate", code=1)


@pytest.mark.quick
def test_unreachable_brokers_are_reported(terminal):
    report = terminal("topic list -b 127.0.0.1:1,127.0.0.1:2 --request-timeout 200", code=1)
    assert "restart the brokers that are down" in report


def test_perf_counts_records_and_bytes(client):
    client("topic create load --partitions 3")

    assert "2000 records" in client("perf produce load -n 2000 --record-bytes 100")
    assert '"p99"' in client("perf produce load -n 100 --record-bytes 10 --rate 1000 --json")
    assert '"bytes": 201000' in client("perf consume load --json")


def test_a_consumer_and_a_producer_report_an_outage(terminal, cluster):
    node = cluster(config=SETTINGS, arguments=["--reactors", "2"])
    client = with_orders(terminal, node)
    consumer = terminal.start("consume orders --from-beginning -b", node.address)
    consumer.wait_for("100")
    producer = client.start("produce orders --partition 1 --delivery-timeout 2500")
    producer.write("first")
    consumer.wait_for("first")

    node.kill()
    producer.write("second")
    report = producer.ends(1)
    is_down = f"is on node 1 ({node.address}), which does not respond"
    assert "start the replicas that are down; see the cause with: glasslog status" in report
    assert f"orders-1 {is_down}; records" in report
    consumer.wait_for(f"orders-0 {is_down}")

    node.start()
    consumer.wait_for("reading continues")
    consumer.terminate(130)


def test_a_consumer_explains_why_it_waits(terminal, cluster):
    node = cluster(config={"group.initial.rebalance.delay.ms": 1500},
                   arguments=["--reactors", "2"])
    client = with_orders(terminal, node)

    report = client("consume orders --group late --instance-id till --from-beginning -n 1")

    assert "group.initial.rebalance.delay.ms" in report
    assert "static member till keeps its partitions" in report
    node.stop()
    assert (node.data / ".kafka_cleanshutdown").exists()
