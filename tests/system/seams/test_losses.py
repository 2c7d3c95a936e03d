"""Pairs in which records are lost on purpose. Nothing else may be lost, and nothing may hang."""
import json
import time

import pytest
from seams import checks
from seams.audit import audit, check_transactions
from seams.loads import PARTITIONS, Member, Transactor, Writer

pytestmark = [pytest.mark.manual, pytest.mark.timeout(1800)]


def test_an_unclean_election_exposes_no_open_transaction(site):
    """The follower, then the leader is killed; the follower leads without a batch of one
    transaction and the marker of another."""
    site.create("risky", (3, 4), {"min.insync.replicas": "1",
                                  "unclean.leader.election.enable": "true"})
    site.create("safe")
    writer = site.start(Writer(site.servers, "writer", "safe"))
    reader = site.start(Member(site.servers, "reader", "risky"))
    early, held, unmarked = everyone = [
        Transactor(site.servers, name, ["safe", "risky"], may_restart=name == "held")
        for name in ("early", "held", "unmarked")]
    early.begin()
    assert early.end(True), "the first transaction failed"
    held.begin_with_offset()
    unmarked.begin()
    site.kill(4)
    held.write()
    unmarked.end(False)
    site.wait_until(lambda: all(site.stored(3, "risky", index)[-1].is_marker
                                for index in PARTITIONS), "node 3 has no marker")
    # Until the transaction is complete, the coordinator would send the marker to the next leader.
    site.wait_until(lambda: "unmarked" in site.glasslog("txn", "list", "--state", "CompleteAbort"),
                    "the abort is not complete")
    lost = site.stored_end(3, "risky") - site.stored_end(4, "risky")
    assert lost >= 2, "node 4 lacks no batch"
    site.kill(3)
    site.restart(4)
    site.wait_until(lambda: all(row[1] == 4 for row in site.partitions("risky")),
                    "there is no unclean election")
    site.check_open(held)
    held.write()
    assert not held.end(True), "the producer has not noticed the gap in its sequence numbers"
    held.begin()
    assert held.end(True), "the producer cannot continue after its abort"
    site.restart(3)
    site.wait_until_in_sync()
    search = ("--topic", "risky", "--min-age", "0")
    hanging = json.loads(site.glasslog("txn", "list", "--hanging", "--json", *search))
    assert len(hanging) == len(PARTITIONS), f"the hanging transactions are {hanging}"
    site.glasslog("txn", "abort", *search)
    wanted = {r.value for one in everyone for r in one.committed if r.topic == "risky"}
    site.wait_until(lambda: {r.value for r in reader.received} == wanted,
                    lambda: f"the running consumer has received {reader.received}")
    for logs in audit(site, everyone):
        checks.check_acknowledged(logs["safe"], writer.records)
        check_transactions(logs, everyone, ["safe", "risky"])


class PatientWriter(Writer):
    """Records for a deleted topic may fail."""

    def check(self):
        self.failures = [row for row in self.failures if "UNKNOWN_" not in row[1]]
        super().check()

    def stop(self):
        self.stopping.set()
        self.join()
        self.flush()
        self.check()


def test_nothing_of_a_deleted_topic_returns_in_a_new_one(site):
    """A topic is deleted and created again twice, under producers, groups and transactions; a
    follower is killed before, then the coordinator in between."""
    for topic in ("orders", "kept"):
        site.create(topic)
    writer = site.start(PatientWriter(site.servers, "writer", "orders"))
    busy = site.start(Transactor(site.servers, "busy", ["kept", "orders"], may_restart=True))
    held = Transactor(site.servers, "held", ["kept", "orders"], may_restart=True)
    members = [site.start(Member(site.servers, protocol, "orders", protocol=protocol))
               for protocol in ("classic", "consumer")]
    # First a follower misses both changes; then the leader and coordinator dies between them.
    for victim, commits in ((3, True), (1, False)):
        site.let_work()
        bookmark = site.bookmark("orders")
        held.begin_with_offset()
        if commits:
            site.kill(victim)
        old = {r.value for r in writer.records + busy.committed + held.open if r.topic == "orders"}
        site.admin.delete_topics(["orders"])["orders"].result()
        if not commits:
            site.kill(victim)
        site.create("orders", (2, 3, 1))
        site.bookmarks[bookmark] = None
        site.restart(victim)
        site.wait_until_in_sync()
        created, first_new = time.monotonic(), busy.number + 1
        site.check_open(held)
        assert held.end(commits) == commits, "the transaction that was open meanwhile failed"
    site.let_work(writer, busy, count=50)
    site.stop(writer, busy)
    site.wait_until(lambda: all(writer.records[-1] in member.received for member in members),
                    "a group does not read the new topic")
    new = [record for record, ack in zip(writer.records, writer.acks)
           if writer.was_sent_after(ack, created)]
    new += [r for r in busy.committed
            if r.topic == "orders" and int(r.value.split("/")[1]) >= first_new]
    for logs in audit(site, [busy, held], members):
        check_transactions(logs, [busy, held], ["kept"])
        checks.check_atomic(logs["orders"], new, busy.aborted + held.aborted)
        assert not old & {r.value for r in logs["orders"]}, "records of the deleted topic are back"
    print(f"no old record or offset returned; {len(new)} new records kept; transactions atomic "
          "in the other topic")
