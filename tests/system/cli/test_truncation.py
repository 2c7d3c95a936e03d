"""Our readers after an unclean election, when the log has other records at offsets that they have read."""
import signal

import pytest

from harness.terminal import lines
from harness.waiting import eventually

pytestmark = pytest.mark.timeout(300)


def test_readers_notice_that_a_log_was_truncated(cluster, terminal):
    nodes = cluster(["controller", "broker", "broker", "broker"], {
        "group.initial.rebalance.delay.ms": 0, "offsets.topic.num.partitions": 1,
        "transaction.state.log.num.partitions": 1})
    first, second = nodes.node(2), nodes.node(3)
    client = terminal.at(nodes.node(4).broker)
    client("topic create a --replica-assignment 2:3 --config min.insync.replicas=1")
    client("topic create blocked --replica-assignment 4")
    client("produce a", input=lines(range(5)))
    second.stop()
    client("produce a", input=lines(range(5, 10)))
    client("consume a --group g --from-beginning -e")
    readers = [client.start("consume a --from-beginning -n 20"), client.start("consume a --offset 0")]
    for reader in readers:
        reader.wait_for("9\n")
    blocker = client.start("produce blocked --transactional-id blocker --json")
    blocker.write("open")
    blocker.wait_for('"line":1')
    readers.append(client.start("backup saved"))
    readers[-1].wait_for("a transaction is open")
    for reader in readers:
        reader.process.send_signal(signal.SIGSTOP)

    blocker.ends(0)
    first.stop()
    second.start()
    eventually(lambda: client("elect a --unclean"), "no leader is elected")
    client("produce a", input=lines(range(10, 20)))
    for reader in readers:
        reader.process.send_signal(signal.SIGCONT)

    alone, at_offset, backup = readers
    for output in alone.ends(0), client("consume a --group g -e"):
        assert "a-0 was truncated, and has lost the records at offsets 5 to 9" in output
        assert [int(line) for line in output.splitlines() if line.isdigit()][-10:] == list(range(10, 20))
    assert "the log was truncated to 5" in at_offset.ends(1)
    assert "a-0 has lost its newest records" in backup.ends(1)
