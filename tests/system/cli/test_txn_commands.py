"""The command txn, and produce and consume with transactions."""
import os
import re

import pytest

from harness.terminal import lines, until

pytestmark = pytest.mark.timeout(300)

SETTINGS = {"group.initial.rebalance.delay.ms": 0, "offsets.topic.num.partitions": 2,
            "transaction.state.log.num.partitions": 2,
            "group.consumer.min.heartbeat.interval.ms": 100,
            "group.consumer.heartbeat.interval.ms": 100}
COMMITTED = "--from-beginning -e"
SHOP = "produce orders --transactional-id shop"


def committed(client, topic, *words):
    return sorted(map(int, client.stdout(f"consume {topic} {COMMITTED}", *words).split()))


def holds(client, topic, values):
    """Waits until these are the committed records, because markers follow a commit."""
    until(lambda: committed(client, topic) == values,
          lambda: f"{topic} has {committed(client, topic)}, not {values}")


def open_transaction(client, name, value, *words):
    """Returns a producer that has written the value, and commits at the end of its input."""
    producer = client.start(f"produce orders --partition 0 --transactional-id {name} --json",
                            *words)
    producer.write(value)
    producer.wait_for('"line":1')
    return producer


def commit_and_abort(client):
    report = client(f"{SHOP} --transaction-records 2", input=lines([1, 2, 3]))
    assert "3 records committed in 2 transactions" in report
    report = client(f"{SHOP} --abort", input=lines([4, 5]))
    assert "0 records committed in 0 transactions, 2 records aborted" in report

    report = client(SHOP, input="6\n" + "\0" * 2_000_000, code=1)
    assert "1 record aborted" in report
    assert "too large" in report
    folder = os.open(client.folder, os.O_RDONLY)
    report = client(SHOP, stdin=folder, code=1)
    os.close(folder)
    assert "cannot read the input" in report
    report = client(f"{SHOP} -z zstd --batch-bytes 20000000", input="\0" * 20_000_000, code=1)
    assert "a line has more than" in report

    holds(client, "orders", [1, 2, 3])
    assert "5" in client.stdout("consume orders --from-beginning -e --isolation-level read_uncommitted").split()
    assert "5" in client.stdout("consume orders --from-beginning -e --kafka-format").split()
    assert committed(client, "orders", "--group", "reader") == [1, 2, 3]


def describe_an_open_transaction(client):
    producer = open_transaction(client, "shop", 7)
    client("produce orders --partition 0 -q", input="8\n")

    output = client(f"consume orders {COMMITTED}")
    assert "an open transaction hides the last records of orders:0" in output
    assert not {"7", "8"} & set(output.splitlines())
    output = client("consume orders --from-beginning -n 4 --timeout 1500", code=1)
    assert "an open transaction hides the last records of orders:0" in output
    stable, latest = client.stdout("offsets orders --partition 0").splitlines()[1].split()[2:4]
    assert int(latest) - int(stable) == 2
    assert "shop" in client("txn list --state Ongoing")
    assert "orders:0" in client("txn describe shop")
    assert '"state": "Ongoing"' in client("txn describe shop --json")
    assert re.search(r'"open_from": \d', client("txn describe --topic orders --partition 0 --json"))
    assert "[]" in client("txn list --hanging --min-age 0 --json")
    assert "no hanging transaction" in client("txn abort --topic orders --min-age 0", code=1)

    producer.ends(0)
    holds(client, "orders", [1, 2, 3, 7, 8])


def interrupt_and_fence(client):
    assert "1 record aborted" in open_transaction(client, "shop", 9).terminate(130)

    producer = open_transaction(client, "shop", 10)
    client("txn abort shop")
    assert "give each running process its own --transactional-id" in producer.ends(1)

    producer = open_transaction(client, "shop", 11)
    client(f"{SHOP} -q", input="12\n")
    producer.write(13)
    assert "PRODUCER_FENCED" in producer.ends(1)

    # The record must be written before the timeout, also on a busy machine.
    producer = open_transaction(client, "slow", 14, "--transaction-timeout", 2000)
    client.soon("CompleteAbort", "txn describe slow")
    assert "allow more time with --transaction-timeout" in producer.ends(1)
    holds(client, "orders", [1, 2, 3, 7, 8, 12])


def copy_exactly_once(client):
    copy = "txn copy --from orders --to archive --group copy --transactional-id copy"
    client("topic create archive --partitions 2")
    assert "copied 6 records" in client(f"{copy} -e --transaction-records 2")

    client("produce orders -q", input="15\n")
    copier = client.start(f"{copy} --group-protocol consumer")
    holds(client, "archive", [1, 2, 3, 7, 8, 12, 15])
    client("produce orders --transactional-id copy -q", input="16\n")
    assert "PRODUCER_FENCED" in copier.ends(1)
    assert '"records": 1,' in client(f"{copy} -e --json")
    holds(client, "archive", [1, 2, 3, 7, 8, 12, 15, 16])


def copy_unusual_records(client):
    client("topic create table --config cleanup.policy=compact")
    copy = "txn copy --from orders --to table --group keyless --transactional-id keyless"
    assert "INVALID_RECORD" in client(copy, code=1)

    client("topic create large")
    client("produce large -z zstd --batch-bytes 2000000", input="\0" * 1_500_000)
    copy = "txn copy --from large --to archive --group large --transactional-id large -z zstd -e"
    assert "copied 1 record" in client(copy)


def explain_mistakes(client):
    assert "see all ids with: glasslog txn list" in client("txn describe nobody", code=1)
    assert "no transaction to abort" in client("txn abort shop", code=1)
    assert "orders-2" in client("txn describe --topic orders --partition 2", code=1)
    refusal = client(f"{SHOP} --transaction-timeout 2000000000", code=1)
    assert "transaction.max.timeout.ms" in refusal


def check_all_commands(client):
    """Each step also checks that the records of the earlier steps are still there."""
    client("topic create orders --partitions 2")
    commit_and_abort(client)
    describe_an_open_transaction(client)
    interrupt_and_fence(client)
    copy_exactly_once(client)
    copy_unusual_records(client)
    explain_mistakes(client)


def test_transactions_are_committed_aborted_described_and_copied(terminal, cluster):
    node = cluster(config=SETTINGS, arguments=["--reactors", "2"])
    check_all_commands(terminal.at(node.address))


@pytest.mark.manual
@pytest.mark.timeout(900)
@pytest.mark.parametrize("level", range(3))
@pytest.mark.parametrize("broker", ["Glasslog", "Kafka"])
def test_the_commands_work_at_each_transaction_version(terminal, cluster, broker, level):
    nodes = cluster(1, {**SETTINGS, "offsets.topic.replication.factor": 1,
                        "transaction.state.log.replication.factor": 1,
                        "transaction.state.log.min.isr": 1,
                        "transaction.abort.timed.out.transaction.cleanup.interval.ms": 200},
                    start=False)
    nodes.node(1).is_kafka = broker == "Kafka"
    nodes.features = [f"transaction.version={level}"]
    nodes.start()
    check_all_commands(terminal.at(nodes.bootstrap()))


def test_a_hanging_transaction_is_found_and_aborted(terminal, cluster):
    node = cluster(config=SETTINGS, arguments=["--reactors", "2"])
    client = terminal.at(node.address)
    client("topic create orders --partitions 2")
    client(SHOP, input=lines([1, 2, 3]))
    client(f"{SHOP} --abort", input=lines([4, 5]))
    producer = open_transaction(client, "shop", 17)
    client("produce orders --partition 0 -q", input="18\n")
    producer.kill()

    # The coordinator loses its log, so it never ends the open transaction.
    node.stop()
    segments = list(node.data.glob("__transaction_state-*/*.log"))
    assert segments
    for segment in segments:
        segment.write_bytes(b"")
    # Without seals, as under Apache Kafka, the node does not notice this loss.
    for path in [node.data / ".kafka_cleanshutdown", *node.data.glob("*/seal.deleted")]:
        path.unlink()
    node.arguments = ["--reactors", "1"]
    node.start()

    assert "skipped 1 open transaction" in client("txn abort --topic orders", code=1)
    assert "orders-0" in client("txn list --hanging --min-age 0")
    assert "which began at offset" in client("txn abort --topic orders --partition 0 --min-age 0")
    holds(client, "orders", [1, 2, 3, 18])
    node.stop()
    assert (node.data / ".kafka_cleanshutdown").exists()
