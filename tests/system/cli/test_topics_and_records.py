"""The commands topic, produce, consume, offsets, elect, reassign and dump, with a real broker."""
import pytest

from harness.ports import free_port
from harness.terminal import lines

pytestmark = pytest.mark.timeout(180)

RECORDS = lines(f"key-{n}:value {n} of the session" for n in range(1, 2001))
READ_ALL = "--from-beginning -e --key-separator :"


@pytest.fixture
def node(cluster):
    return cluster(arguments=["--reactors", "1"])


@pytest.fixture
def client(terminal, node):
    """Connects to a broker with the empty topic `orders`."""
    client = terminal.at(node.address)
    client("topic create orders --partitions 2 --config retention.ms=600000")
    return client


def fill(client, codec):
    client(f"topic create with-{codec} --partitions 1")
    client(f"produce with-{codec} -q --key-separator : --compression {codec}", input=RECORDS)


def stop_cleanly(node):
    node.stop()
    assert node.process.returncode == 0
    assert (node.data / ".kafka_cleanshutdown").exists()


@pytest.mark.quick
def test_a_mistyped_key_is_not_reported_as_unset(client):
    said = client("config set --topic orders segment.ms=1000 --unset retension.ms", code=1)

    assert "retension.ms was not set for topic orders; these were: retention.ms" in said
    assert "unset retension.ms" not in said
    assert "segment.ms" not in client("config describe --topic orders")
    assert "did you mean 'retention.ms'?" in client("config set --topic orders retension.ms=1", code=1)


@pytest.mark.quick
def test_a_pattern_has_the_syntax_of_java_and_commas(client):
    for name in ("log1", "log11", "log111"):
        client(f"topic create {name} --partitions 1")

    assert client.stdout("topic list --topic 'log1{1,2},orders'").split() == ["log1", "log11", "orders"]
    assert client.stdout("topic list --topic '(?<name>log)1'").split() == ["log1"]


@pytest.mark.quick
def test_topics_are_created_described_and_listed(client):
    assert "TOPIC_ALREADY_EXISTS" in client("topic create orders", code=1)
    client("topic create orders --if-not-exists")
    assert "INVALID_TOPIC_EXCEPTION" in client("topic create no/name", code=1)
    assert "retention.ms=600000" in client("topic describe orders")
    assert '"name": "orders"' in client("topic list --json")
    assert "UNKNOWN_TOPIC_OR_PARTITION" in client("topic describe nothing", code=1)


@pytest.mark.quick
@pytest.mark.parametrize("codec", ["none", "gzip", "snappy", "lz4", "zstd"])
def test_records_return_unchanged(client, codec):
    fill(client, codec)

    assert client.stdout(f"consume with-{codec} {READ_ALL}") == RECORDS
    assert '"latest": 2000' in client(f"offsets with-{codec} --time 0 --json")


def test_produce_applies_acks_partition_and_headers(client):
    client("produce orders -q --acks 1 --partition 1 --header a=b", input=RECORDS)
    client("produce orders -q --acks 0 --partition 1", input=RECORDS)
    client.soon('"latest": 4000', "offsets orders --partition 1 --json")

    consume = "consume orders --partition 1"
    assert '"offset":3999' in client(f"{consume} --offset 3998 -n 2 --timeout 20000 --json")
    receipt = client("produce orders -q --json --partition 1", input="a record\n")
    assert '{"line":1,"partition":1,"offset":4000}' in receipt
    assert "a=b" in client(f"{consume} --offset 0 -n 1 --print-headers")


def test_replicas_are_described_elected_and_reassigned(client, tmp_path):
    assert "partition  leader  epoch  replicas  isr  elr  lag" in client("topic describe orders")
    assert client("topic describe --under-replicated --offline") == ""
    assert "partitions that got a new leader: 0" in client("elect --all")
    assert "there is no such topic" in client("elect nothing", code=2)

    (tmp_path / "plan").write_text(client.stdout("reassign orders --brokers 1 --dry-run --json"))
    report = client("reassign --plan plan --throttle 1000000 --wait")
    assert "unchanged: 2" in report
    assert "removed the replication throttle" in report
    assert "partitions in progress: 0" in client("reassign --status")
    assert "there is no broker 9" in client("reassign orders-0 --to 9", code=2)


def test_reassign_leaves_partitions_that_have_the_replication_factor(terminal, cluster):
    nodes = cluster(["combined", "broker"])
    nodes.wait_until_calm()
    client = terminal.at(nodes.bootstrap())
    client("topic create orders --replica-assignment 1:2,1:2")
    nodes.wait_until_in_sync("orders")

    assert "to change: 0, unchanged: 2" in client("reassign orders --replication-factor 2")
    assert "to change: 1, unchanged: 1" in client("reassign orders --brokers 1,2 --dry-run")


def test_reassign_counts_only_the_partitions_that_it_changes(client):
    assert "started: 0\ndone: 0\n" in client("reassign orders-0 --to 1 --wait")


def test_a_topic_is_created_with_an_assignment(client):
    refusal = client("topic create odd --replica-assignment 1,1:2", code=2)
    assert "different numbers of replicas" in refusal
    assert "2 partitions" in client("topic create placed --replica-assignment 1,1")


def test_consume_and_produce_explain_why_they_fail(client):
    client("produce orders -q --partition 1", input=RECORDS)

    assert "out of range" in client("consume orders --partition 1 --offset 9999999", code=1)
    assert "has 2 partitions" in client("consume orders --partition 7 --from-beginning", code=1)
    assert "0 of 1 records" in client("consume orders --partition 0 -n 1 --timeout 300", code=1)
    assert "add --from-beginning" in client("consume orders --exit-at-end")
    assert "glasslog topic create" in client("produce nothing", code=1)


def test_topics_survive_a_restart_with_more_reactors(client, node):
    fill(client, "zstd")
    stop_cleanly(node)
    node.arguments = ["--reactors", "2"]
    node.start()

    assert client.stdout(f"consume with-zstd {READ_ALL}") == RECORDS
    client("topic delete orders")
    client("topic delete orders", code=1)
    stop_cleanly(node)


def test_dump_prints_logs_and_reports_an_unreadable_segment(terminal, client, node):
    fill(client, "gzip")
    stop_cleanly(node)
    partition = node.data / "with-gzip-0"

    assert "lastOffset: 1999" in terminal("dump --records", partition)
    assert '"name":"with-gzip"' in terminal("dump", node.data / "__cluster_metadata-0")
    (partition / "00000000000000009999.log").symlink_to("/proc/self/mem")
    assert "00000000000000009999.log: cannot read" in terminal("dump", partition, code=1)


def test_a_producer_reports_the_replicas_that_it_waits_for(terminal):
    port = free_port(offsets=(0, 1, 2, 1000, 1001, 1002))
    terminal.start(f"up --nodes 3 --port {port} --data cluster").wait_for("is running")
    client = terminal.at(f"127.0.0.1:{port}")
    client("topic create orders --partitions 2")
    client("reassign orders-0 --to 1,2 --wait")
    client.soon("replication factor 2 or 3", "topic describe orders")

    terminal("up --kill 2 --data cluster")
    client.soon("orders-0", "topic describe --under-min-isr", code=None)
    report = client("produce orders --partition 0 --delivery-timeout 5000", input="record\n",
                    code=1)

    assert "orders-0 has replicas 1,2, in sync: 1" in report
    assert "min.insync.replicas" in report
