"""No property is dead: for each one, a random search finds a planted mistake by it.

The exhibits bring their own detectors, and test_exhibits.py searches for those. A new property needs
a row in one of the tables below.
"""
import json
import re
import runpy
import sys

import pytest

from harness.place import ROOT

pytestmark = pytest.mark.timeout(600)

REGRESSIONS = "scenarios/regressions"
SEARCHES = "tests/planted/searches"

# The model, the mistake, and the properties that it breaks.
DIRECT = [
    ("raft", "raft-figure-8", "commit-monotonic"),
    ("raft", "vote-not-persisted", "vote-durable election-safety never-two-leaders-in-same-epoch"),
    ("raft", "no-log-check-in-vote", "eventual-leader state-machine-safety only-committed-visible "
                                     "replica-determinism snapshot-prefix reconfig-not-stuck"),
    ("raft", "single-server-change-no-noop", "removed-leader-resigns"),
    ("raft", "kraft-no-flush", "voter-caught-up lone-voter-durable"),
    ("partitions", "high-watermark-ahead", "partition-sanity sequence-contiguous isr-heals"),
    ("partitions", "hw-truncation-loss", "consumed-stable stale-leader-fenced"),
    ("partitions", "commit-below-min-isr", "min-isr-respected"),
    ("partitions", "fenced-replica-joins-isr", "controller-sanity"),
    ("partitions", "end-offset-too-early", "end-offset-monotonic"),
    ("zookeeper", "zk-event-after-reply", "watch-before-value"),
    ("zookeeper", "zk-last-zxid-ignored", "ephemeral-iff-session session-monotonic"),
    ("zookeeper", "zk-ephemeral-survives-restart", "replies-match-model"),
    ("zookeeper", "zk-moved-session-stuck", "ensemble-serves"),
    ("zookeeper", "zk-local-expiry", "history-contiguous"),
    ("zookeeper", "zk-timeouts-not-renewed", "no-early-expiry"),
]

# The scenario, the mistake, and the properties that it breaks although no line names them.
FULL = [
    (f"{REGRESSIONS}/transactions-swarm", "read-past-lso", "exactly-once G1a int-poll-skip consumed-in-order"),
    (f"{REGRESSIONS}/transactions-swarm", "zombie-producer-unfenced",
     "marker-matches-decision added-before-data lost-write inconsistent-offsets unseen"),
    (f"{REGRESSIONS}/transactions-swarm", "retry-stored-twice",
     "duplicate int-nonmonotonic-poll int-nonmonotonic-send"),
    (f"{REGRESSIONS}/transactions-swarm", "timeout-keeps-epoch", "transaction-state-follows"),
    (f"{REGRESSIONS}/compaction-swarm", "aborted-records-count", "compaction-keeps-latest"),
    (f"{REGRESSIONS}/compaction-swarm", "swap-without-sync", "synced-is-durable indexes-agree"),
    (f"{REGRESSIONS}/compaction-swarm", "producer-batch-dropped", "producer-state-kept"),
    (f"{REGRESSIONS}/short/storage-swarm", "sync-answers-unwritten", "high-watermark-sound last-stable-offset-exact"),
    (f"{SEARCHES}/cut-off-leader", "cut-off-leader-stays", "partitions-available"),
    (f"{SEARCHES}/failed-sync", "fsync-gate", "no-false-damage"),
    (f"{SEARCHES}/cut-voter", "disruptive-rejoin", "leader-stays"),
    (f"{REGRESSIONS}/frozen/cut-off-controller-and-paused-broker", "leader-without-checkquorum", "loads-served"),
    (f"{SEARCHES}/damaged-topic-id", "trusts-disk", "damage-reported"),
    (f"{SEARCHES}/lone-damage", "trusts-disk", "damaged-replica-waits last-copy-kept"),
    (f"{REGRESSIONS}/tiered/tiered-swarm", "tier-forgets-start", "tiers-complete retention-legal"),
    (f"{REGRESSIONS}/groups-swarm", "zombie-commit", "committed-no-regress"),
    (f"{REGRESSIONS}/groups-swarm", "assign-before-revocation", "single-owner"),
    (f"{REGRESSIONS}/share/queue-swarm", "share-foreign-ack", "one-lock-holder"),
    (f"{REGRESSIONS}/share/queue-swarm", "share-start-over-locks", "no-record-passed"),
    (f"{REGRESSIONS}/share/queue-swarm", "share-no-delivery-limit", "delivery-limit queue-drains"),
    (f"{REGRESSIONS}/zookeeper/ensemble-swarm", "zk-herd", "no-herd"),
    (f"{REGRESSIONS}/zookeeper/ensemble-swarm", "zk-local-expiry", "trees-equal sessions-kept copies-current"),
    (f"{REGRESSIONS}/zookeeper/zookeeper-mode-swarm", "zk-unfenced-controller",
     "partition-epoch-cas leader-epoch-monotonic one-leader-per-epoch"),
    (f"{SEARCHES}/streams", "streams-task-unrevoked", "one-active-task"),
    (f"{SEARCHES}/streams", "streams-process-ignored", "one-copy-per-process"),
    (f"{SEARCHES}/streams", "streams-sessions-not-resumed", "tasks-assigned groups-converge"),
    (f"{SEARCHES}/queue", "share-reply-unwritten", "accepted-stays"),
    (f"{SEARCHES}/queue", "share-letter-unsent", "dead-letters-exact"),
    (f"{SEARCHES}/quorum", "kraft-no-flush", "metadata-log-matching broker-epochs acked-topics-kept"),
    (f"{SEARCHES}/ensemble", "zab-ack-newleader-early",
     "ensemble-leader-completeness ensemble-log-matching"),
    (f"{SEARCHES}/votes", "vote-not-persisted",
     "ensemble-vote-once ensemble-election-safety ensemble-never-two-leaders-in-same-epoch"),
    (f"{SEARCHES}/replicas", "unclean-election",
     "consumed-is-committed resume-rule offsets-survive-failover nonmonotonic-send"),
]

# Kafka does not promise these, so the correct code breaks them once a line names them.
UNPROMISED = [
    (f"{REGRESSIONS}/share/queue-swarm", "always", "worked-once worked-in-order"),
    (f"{REGRESSIONS}/groups-swarm", "always no", "poll-skip nonmonotonic-poll"),
    (f"{REGRESSIONS}/transactions-swarm", "always no", "int-send-skip"),
    (f"{SEARCHES}/interleaved-transactions", "always no", "G0 G0-process G0-realtime"),
    (f"{SEARCHES}/scrubbed-damage", "always", "damage-repaired"),
]

# tests/planted/planted.py searches for mutants. Each one of `servers` and `detectors` names the
# property that must find it, and acls-respected finds those of `security`.
BY_MUTANTS = {"acls-respected"} | {
    name for table in ("servers", "detectors")
    for mutant in runpy.run_path(ROOT / f"tests/planted/tables/{table}.py")["MUTANTS"].values()
    for name in mutant[-1].split()}

SEED_COUNT_MAX = 100
DIRECT_SEED_COUNT_MAX = 10_000

# These properties are about the programs of users, so the mistake is a program: its options, and its source.
GUESTS = {
    "guest-survives": ("", "raise KeyError()"),
    "checker-passes": ("last", "raise KeyError()"),
    "written-once": ("\nalways written-once", """p = Producer(broker)
p.produce("t", "a")
p.produce("t", "a")
p.flush()"""),
    "guest-catches-up": ("\nload p produce t", """c = Consumer(broker | {"group.id": "g"})
c.subscribe(["t"], on_assign=lambda c, _: c.assign([]))
while True: c.poll(1)"""),
}


def reports(terminal, line, *words, seeds):
    done = terminal.stdout(f"{line} --json --seeds {seeds[0]}..{seeds[-1]}", *words, code=None)
    return [json.loads(row) for row in done.splitlines()]


def rounds(count, size):
    return (range(first, first + size) for first in range(1, count, size))


def unbroken(terminal, text, names):
    """Returns those of the properties that no seed breaks."""
    (terminal.folder / "search.scenario").write_text(text)
    left = set(names.split())
    for seeds in rounds(SEED_COUNT_MAX, 4):
        for report in reports(terminal, "sim run search.scenario", seeds=seeds):
            left -= {name for name, result in report["properties"].items() if result["standing"] == "violated"}
        if not left:
            break
    return left


@pytest.mark.quick
def test_each_property_has_a_mistake(terminal):
    page = terminal.stdout("reference properties")
    rows = [re.split(r" ?(?<!\\)\| ?", line) for line in page.splitlines() if line.startswith("| `")]
    properties = {row[1].strip("`") for row in rows} - {row[4].strip("`") for row in rows}
    exhibits = (ROOT / "scenarios/exhibits/catalogue.json").read_text()

    found = {name for row in DIRECT + FULL + UNPROMISED for name in row[2].split()}
    found |= set(re.findall(r'"detector": "([^"]+)"', exhibits)) | BY_MUTANTS | set(GUESTS)

    assert "log-contiguous" in properties, "the table of the reference has another form"
    assert properties - found == set()


@pytest.mark.parametrize("model, mistake, name",
                         [(model, mistake, name) for model, mistake, names in DIRECT for name in names.split()])
def test_a_direct_search_finds_the_mistake_by_the_property(terminal, model, mistake, name):
    search = f"sim direct {model} --mistake {mistake} --watch {name}"

    assert any(report["code"] == 1 and name in report["verdict"]
               for seeds in rounds(DIRECT_SEED_COUNT_MAX, 100)
               for report in reports(terminal, search, seeds=seeds))


@pytest.mark.parametrize("file, mistake, names", FULL, ids=[f"{row[1]}-{row[2].split()[0]}" for row in FULL])
def test_a_search_finds_the_mistake_by_the_properties(terminal, file, mistake, names):
    text = (ROOT / f"{file}.scenario").read_text()

    assert not unbroken(terminal, f"{text}mistake {mistake}\n", names)


@pytest.mark.parametrize("file, words, names", UNPROMISED, ids=[row[2].split()[0] for row in UNPROMISED])
def test_a_search_breaks_what_kafka_does_not_promise(terminal, file, words, names):
    text = (ROOT / f"{file}.scenario").read_text()

    assert not unbroken(terminal, text + "".join(f"{words} {name}\n" for name in names.split()), names)


@pytest.mark.parametrize("file", sorted(path.name for path in (ROOT / SEARCHES).iterdir()))
def test_a_search_finds_nothing_without_its_mistake(terminal, file):
    terminal("sim run --seeds 1..10", ROOT / SEARCHES / file)


@pytest.mark.parametrize("name", GUESTS)
def test_a_wrong_guest_breaks_the_property(terminal, name):
    options, source = GUESTS[name]
    (terminal.folder / "g.py").write_text(
        f"from confluent_kafka import *\nbroker = {{'bootstrap.servers': 'localhost:9092'}}\n{source}")
    (terminal.folder / "g.scenario").write_text(
        f'cluster brokers 1\ntopic t\nguest g "{sys.executable} g.py" {options}\nend at 2s\n')

    assert f"violated: {name} " in terminal("sim run g.scenario", code=1)
