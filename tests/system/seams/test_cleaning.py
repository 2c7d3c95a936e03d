"""Pairs in which the leader removes records that a follower or a consumer has not read yet."""
import time

import pytest
from confluent_kafka import KafkaError
from seams import checks
from seams.audit import audit
from seams.loads import PARTITIONS, Member, Transactor, Writer

pytestmark = [pytest.mark.manual, pytest.mark.timeout(1800)]

RETENTION_SECONDS = 2


def leave_behind(site, topic, held):
    """Pauses node 3 when it has the records of an open transaction. Returns its last batches."""
    held.begin_with_offset()
    site.cluster.node(3).pause()
    site.wait_until(lambda: all(3 not in row[4] for row in site.partitions(topic)),
                    "node 3 stays in the ISR")
    return [site.stored_end(3, topic, index) for index in PARTITIONS]


def test_a_follower_that_is_behind_copies_a_compacted_log(site):
    """A follower is paused inside a transaction; the leader compacts, and is killed while the
    follower copies the gaps."""
    site.create("table", config={"cleanup.policy": "compact", "segment.ms": "300",
                                 "follower.replication.throttled.replicas": "*"})
    writer = site.start(Writer(site.servers, "writer", "table", per_second=200, is_table=True))
    busy = site.start(Transactor(site.servers, "busy", ["table"]))
    held = Transactor(site.servers, "held", ["table"])
    reader = site.start(Member(site.servers, "reader", "table"))
    site.glasslog("config", "set", "--all-brokers", "follower.replication.throttled.rate=500")
    site.let_work()
    behind = leave_behind(site, "table", held)[0]
    held.end(False)

    def removed_count():
        kept = [batch for batch in site.stored(1, "table") if batch.base > behind]
        return kept[-1].base - kept[0].base - sum(batch.record_count for batch in kept[:-1])
    site.wait_until(lambda: removed_count() > 500, "the leader does not compact")
    removed = removed_count()
    site.cluster.node(3).resume()
    site.wait_until(lambda: site.stored_end(3, "table") > behind, "node 3 copies nothing")
    assert 3 not in site.partitions("table")[0][4], "node 3 has caught up before the kill"
    site.kill(1)
    site.glasslog("config", "unset", "--all-brokers", "follower.replication.throttled.rate")
    held.begin()
    assert held.end(True), "a transaction failed"
    site.let_work()
    site.restart(1)
    site.let_work()
    site.stop(writer, busy)
    written = writer.records + busy.committed + held.committed
    site.wait_until(lambda: checks.table_of(reader.received) == checks.table_of(written),
                    "the table of the running consumer differs from what was written")
    for logs in audit(site, [busy, held], [reader], ["table"]):
        checks.check_table(logs["table"], written)
    print(f"{removed} records removed ahead of the follower; each replica has the table of "
          f"{len(checks.table_of(written))} keys")


def test_retention_passes_a_slow_follower_and_sleeping_consumers(site):
    """The log start passes a paused follower, two paused consumers and two transactions; the leader
    is killed."""
    site.create("events", config={"segment.ms": "300"})
    site.commit("error", "events", dict.fromkeys(PARTITIONS, 0))
    writer = site.start(Writer(site.servers, "writer", "events"))
    strict, lenient = (site.start(Member(site.servers, reset, "events", reset=reset))
                       for reset in ("error", "earliest"))
    site.let_work(count=50)
    strict.is_asleep = lenient.is_asleep = True
    site.wait_until(lambda: strict.is_paused and lenient.is_paused, "the consumers stay awake")
    ended, held = (Transactor(site.servers, name, ["events"]) for name in ("ended", "held"))
    held.begin()
    behind = leave_behind(site, "events", ended)
    ended.end(False)
    marked = site.offsets("events")
    site.glasslog("config", "set", "--topic", "events", f"retention.ms={RETENTION_SECONDS}000")

    def has_passed(offsets):
        return all(start > offset for start, offset in zip(site.starts("events"), offsets))
    site.wait_until(lambda: has_passed(marked), "retention deletes nothing")
    site.kill(1)
    site.cluster.node(3).resume()
    site.let_work(writer)
    site.restart(1)
    site.wait_until_in_sync()
    held.write()
    site.glasslog("config", "set", "--topic", "events", "retention.ms=-1")
    site.cluster.wait_until_calm()
    frozen = time.monotonic()
    held.write()
    held.end(False)
    ended.begin()
    assert ended.end(True), "the producer whose records were all deleted cannot commit"
    starts, slept = site.starts("events"), len(lenient.received)
    assert not strict.errors, f"the consumer has failed too early: {strict.errors}"
    strict.is_asleep = lenient.is_asleep = False
    site.wait_until(lambda: any(error.code() == KafkaError._AUTO_OFFSET_RESET
                                for error in strict.errors), "the consumer is not notified")
    site.let_work(writer, lenient)
    site.stop(writer)
    kept = [r for r in writer.records if r.offset >= starts[r.partition]]
    site.wait_until(lambda: set(kept) <= set(lenient.received[slept:]),
                    f"the consumer does not continue at {starts}")
    young = [record for record, ack in zip(writer.records, writer.acks)
             if writer.sent_at[ack.number] > frozen - RETENTION_SECONDS]
    for logs in audit(site, [ended, held], [lenient]):
        checks.check_atomic(logs["events"], young + ended.committed, ended.aborted + held.aborted)
    print(f"the log start passed the follower by {starts[0] - behind[0]} offsets; no young "
          "record deleted, no aborted one visible; consumers reset")
