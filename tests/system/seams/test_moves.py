"""Pairs in which replicas move to other brokers."""
import time

import pytest
from seams import checks
from seams.audit import audit, check_transactions, wait_for_copies
from seams.loads import BATCH_BYTES, PARTITIONS, Copier, Member, Transactor, Writer
from seams.site import HOME, OFFSETS

from harness.loads.group_history import check_commits

pytestmark = [pytest.mark.manual, pytest.mark.timeout(1800)]

CRAWL = 500  # bytes per second: less than the loads write, so a move cannot end
AWAY = (4, 2, 3)


def kill_during_move(site, topic, victim):
    assert site.is_moving(topic), f"the move of {topic} has ended before the kill"
    site.kill(victim)
    site.let_work()
    site.restart(victim)


def test_transactions_stay_atomic_while_replicas_move(site):
    """Data and internal topics move twice under two producers and `txn copy`; one transaction stays
    open; the leader, then the new replica is killed."""
    for topic in ("orders", "copies"):
        site.create(topic)
    writer = site.start(Writer(site.servers, "writer", "orders", size=500))
    busy = site.start(Transactor(site.servers, "busy", ["orders"]))
    held = Transactor(site.servers, "held", ["orders"])
    site.start(Copier(site.cluster, "orders", "copies"))
    for target, commits in ((AWAY, True), (HOME, False)):
        site.let_work(writer, count=100)
        held.begin_with_offset()
        leader = site.leader("orders")
        site.move({topic: target for topic in site.topics}, CRAWL)
        held.write()
        kill_during_move(site, "orders", leader if commits else target[0])
        site.move({topic: target for topic in site.topics})
        site.elect()
        site.check_open(held)
        held.write()
        assert held.end(commits) == commits, "the transaction that was open during the move failed"
    site.stop(writer, busy)
    wait_for_copies(site, "orders", "copies")
    for logs in audit(site, [busy, held]):
        checks.check_acknowledged(logs["orders"], writer.records)
        check_transactions(logs, [busy, held], ["orders"])
        checks.check_copies(logs["orders"], logs["copies"])
    print(f"{busy.number + 3} transactions atomic; {len(logs['copies'])} records copied once")


def test_groups_lose_no_commit_while_their_offsets_move(site):
    """`__consumer_offsets` moves twice while members of both protocols come and go, and an offset
    is pending; the coordinator, then the new replica is killed."""
    for topic in ("orders", "notes"):
        site.create(topic)
    writer = site.start(Writer(site.servers, "writer", "orders"))

    def join():
        return [site.start(Member(site.servers, protocol, "orders", protocol=protocol))
                for protocol in ("classic", "consumer")]
    everyone = present = join()
    held = Transactor(site.servers, "held", ["notes"])
    for target, commits in ((AWAY, True), (HOME, False)):
        site.let_work(count=150)
        site.bookmark("orders")
        held.begin_with_offset()
        coordinator = site.leader(OFFSETS)
        site.move({OFFSETS: target}, CRAWL // 5)
        site.bookmark("orders")
        former, present = present, join()
        everyone = everyone + present
        kill_during_move(site, OFFSETS, coordinator if commits else target[0])
        site.stop(*former)
        site.bookmark("orders")
        site.move({OFFSETS: target})
        site.elect()
        for member in former:
            check_commits([member.commits], site.committed(member.name))
        assert site.committed("held").get(0) == held.offset, "a pending offset is visible"
        assert held.end(commits) == commits, "the transaction with the pending offset failed"
    site.let_work()
    site.stop(writer)
    ends = dict(enumerate(site.offsets("orders")))
    site.wait_until(lambda: all(site.committed(member.name) == ends for member in present),
                    "the groups do not commit the last records")
    for logs in audit(site, [held], everyone):
        checks.check_acknowledged(logs["orders"], writer.records)
        for group in ("classic", "consumer"):
            checks.check_delivered(logs["orders"], [record for member in everyone
                                                    if member.name == group
                                                    for record in member.received])
    repeats = sum(len(member.received) for member in everyone) - 2 * len(logs["orders"])
    print(f"no commit lost; each group received all {len(writer.acks)} records, {repeats} twice")


def test_quotas_and_a_replication_throttle_hold_together(site):
    """A throttled move under default quotas for all clients; the leader is killed."""
    quota, throttle, size = 10_000, 100_000, 1000
    for topic in ("archive", "orders"):
        site.create(topic)
    filler = site.start(Writer(site.servers, "filler", "archive", per_second=500, size=size))
    site.let_work(count=1000)
    site.stop(filler)
    site.glasslog("config", "set", "--all-clients", f"producer_byte_rate={quota}",
                  f"consumer_byte_rate={quota}")
    site.glasslog("config", "set", "--client", "free", "producer_byte_rate=1e9")
    began = time.monotonic()
    greedy = site.start(Writer(site.servers, "greedy", "orders", per_second=60, size=size))
    reader = site.start(Member(site.servers, "reader", "archive"))
    free = site.start(Writer(site.servers, "free", "archive"))
    # A later command must keep the throttle of an earlier one, also if it repeats it.
    for index in (*PARTITIONS, PARTITIONS[-1]):
        site.glasslog("reassign", f"archive-{index}", "--to", "4,2,3", "--throttle", throttle)
    site.wait_until(lambda: site.stored_end(4, "archive") > 100, "node 4 copies nothing")
    assert site.is_moving("archive"), "the move has ended before the kill"
    site.kill(1)
    site.let_work(free, greedy)
    site.restart(1)
    site.wait_until(lambda: not site.is_moving("archive"), "the throttled move does not end")
    amounts = [load.progress() * size for load in (filler, greedy, reader)]
    seconds = time.monotonic() - began
    copied, written, received = (amount / seconds for amount in amounts)
    assert copied < 1.2 * throttle, f"node 4 has copied {copied:.0f} bytes/s despite the throttle"
    assert copied > 1.5 * quota, f"node 4 has copied only {copied:.0f} bytes/s, like a client"
    # Each reactor of both leaders allows a burst of one second, and the batches in flight.
    allowed = quota + 4 * (quota + 2 * BATCH_BYTES) / seconds
    assert 0 < written < allowed and 0 < received < allowed and greedy.throttle_count, \
        f"{written:.0f} bytes/s were produced and {received:.0f} consumed in {seconds:.1f} s"
    assert free.throttle_count == 0, "a client with a high quota was throttled"
    site.glasslog("config", "unset", "--all-clients", "producer_byte_rate", "consumer_byte_rate")
    for logs in audit(site, members=[reader]):
        checks.check_acknowledged(logs["archive"], filler.records + free.records)
        checks.check_acknowledged(logs["orders"], greedy.records)
    print(f"{copied / 1000:.0f} kB/s copied (throttle {throttle // 1000}); {written / 1000:.0f} "
          f"produced and {received / 1000:.0f} consumed (quotas {quota // 1000}, with bursts)")
