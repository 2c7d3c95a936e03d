"""Pairs of features that meet, each on a cluster of its own, with kill -9 in the middle."""
import subprocess
import time

from confluent_kafka import KafkaException

from harness.outcome import Failure, Skip, check, say
from harness.seams import cleaning, losses, moves, upgrade
from harness.seams.site import Site

# name: (test, pair, how it is tried)
PAIRS = {
    "transactions": (
        moves.transactions, "transactions, reassignment",
        "data and internal topics move twice under two producers and `txn copy`; one transaction "
        "stays open; the leader, then the new replica is killed"),
    "compaction": (
        cleaning.compaction, "compaction, a follower that is behind",
        "a follower is paused inside a transaction; the leader compacts, and is killed while the "
        "follower copies the gaps"),
    "groups": (
        moves.groups, "groups, `__consumer_offsets` moves",
        "it moves twice while members of both protocols come and go, and an offset is pending; the "
        "coordinator, then the new replica is killed"),
    "unclean": (
        losses.unclean, "unclean election, open transaction",
        "the follower, then the leader is killed; the follower leads without a batch of one "
        "transaction and the marker of another"),
    "retention": (
        cleaning.retention, "retention, a slow follower, sleeping consumers",
        "the log start passes a paused follower, two paused consumers and two transactions; the "
        "leader is killed"),
    "quotas": (
        moves.quotas, "quotas, throttled replication",
        "a throttled move under default quotas for all clients; the leader is killed"),
    "recreate": (
        losses.recreate, "a topic is deleted and created again",
        "twice, under producers, groups and transactions; a follower is killed before, then the "
        "coordinator in between"),
    "upgrade": (
        upgrade.rolling, "rolling upgrade",
        "under producers, groups, compaction and an open transaction; two nodes are stopped, two "
        "killed"),
}


def run(session):
    names = session.options.only or list(PAIRS)
    for name in names:
        check(name in PAIRS, f"unknown pair {name}; choose from {', '.join(PAIRS)}")
    outcomes = {name: try_pair(session, name) for name in names}
    say("\n| pair | how tried | outcome |\n|---|---|---|")
    for name, outcome in outcomes.items():
        say(f"| {' | '.join(PAIRS[name][1:])} | {outcome} |")
    failed = [name for name, outcome in outcomes.items() if outcome.startswith("FAILED")]
    check(not failed, ", ".join(failed))


def try_pair(session, name):
    began = time.monotonic()
    try:
        site = Site(session)
        if name == "upgrade":
            upgrade.prepare(site)
        with site:
            outcome = f"holds: {PAIRS[name][0](site)}"
    except Skip as reason:
        outcome = f"not tried: {reason}"
    except (Failure, KafkaException, subprocess.TimeoutExpired) as failure:
        outcome = f"FAILED: {failure}"
    say(f"  {name}, {time.monotonic() - began:.0f} s: {outcome}")
    return outcome
