"""Replicas whose compaction has left different records, and what `glasslog verify` says of them."""
import itertools
import json

import pytest
from confluent_kafka import Producer

from harness.protocol import batches
from harness.waiting import eventually

pytestmark = pytest.mark.timeout(300)

# One batch at each offset. The transactions end with markers at 7 and 9.
PLAIN = [("first", "1"), ("a", "1"), ("b", "1"), ("a", "2"), ("b", None), ("c", "1")]
TRANSACTIONS = [("c", "aborted"), ("d", "committed")]

# The offsets that are removed from each replica, and the replicas and offsets to be blamed.
CASES = {
    "replaced": ({3: [1]}, []),
    "expired": ({1: [2], 3: [2, 4]}, []),
    "aborted": ({1: [6], 3: [6, 7]}, []),
    "older-value": ({3: [3]}, [(3, 3)]),
    "no-value": ({3: [1, 3]}, [(3, 3)]),
    "replaced-by-aborted": ({3: [5]}, [(3, 5)]),
    "no-committed-value": ({3: [8, 9]}, [(3, 8)]),
    "no-tombstone": ({3: [4]}, [(3, 4)]),
    "deleted-value": ({1: [2, 4], 2: [2, 4], 3: [4]}, [(3, 2)]),
    "no-marker": ({3: [7]}, [(3, 7)]),
}


def create(nodes, topic, *settings):
    nodes.run("topic", "create", topic, "--replica-assignment", "1:2:3", "--config", "cleanup.policy=compact",
              *(word for setting in settings for word in ("--config", setting)))


def send(producer, topic, *records):
    for key, value in records:
        producer.produce(topic, value, key)
        assert producer.flush(60) == 0


def blamed(nodes, topic):
    found = json.loads(nodes.run("verify", topic, "--json", code=None).stdout)["findings"]
    return [(one.get("replica"), one.get("first_offset")) for one in found]


def remove_batches(folder, offsets):
    """Without its seal, a broker takes the gaps within a segment for those of compaction."""
    kept = b"".join(batch.data for batch in batches.each(folder) if batch.base not in offsets)
    next(folder.glob("*.log")).write_bytes(kept)
    (folder / "seal.deleted").unlink()


def test_only_the_replica_whose_last_values_differ_is_blamed(cluster):
    nodes = cluster(3)
    plain = Producer({"bootstrap.servers": nodes.bootstrap(), "log_level": 0})
    writer = Producer({"bootstrap.servers": nodes.bootstrap(), "transactional.id": "writer", "log_level": 0})
    writer.init_transactions(60)
    for topic in CASES:
        create(nodes, topic)
        send(plain, topic, *PLAIN)
        for record, end, count in zip(TRANSACTIONS, (writer.abort_transaction, writer.commit_transaction), (8, 10)):
            writer.begin_transaction()
            send(writer, topic, record)
            end(60)
            folder = nodes.node(1).data / f"{topic}-0"
            eventually(lambda folder=folder, count=count: len(list(batches.each(folder))) == count, "no marker")
        send(plain, topic, ("last", "1"), ("last", "2"))
    eventually(lambda: f"{36 * len(CASES)} batches" in nodes.run("verify", *CASES).stdout, "a replica is behind")

    for number in (1, 2, 3):
        node = nodes.node(number).stop()
        for topic, (removed, _) in CASES.items():
            if number in removed:
                remove_batches(node.data / f"{topic}-0", removed[number])
        node.start()
        for topic in CASES:
            nodes.wait_until_in_sync(topic)

    assert {topic: blamed(nodes, topic) for topic in CASES} == {topic: case[1] for topic, case in CASES.items()}
    # Under this policy, gaps in only one replica are holes.
    for topic, expected in {"expired": [], "replaced": [(3, 1)]}.items():
        nodes.run("config", "set", "--topic", topic, "cleanup.policy=delete")
        eventually(lambda topic=topic: "delete" in nodes.run("topic", "describe", topic).stdout, "no new policy")
        assert blamed(nodes, topic) == expected


def test_a_batch_that_was_emptied_in_other_passes_is_no_damage(cluster):
    nodes = cluster(3, {"log.cleaner.backoff.ms": 200})
    create(nodes, "table", "segment.ms=100", "min.cleanable.dirty.ratio=0.01", "min.insync.replicas=2")
    config = {"bootstrap.servers": nodes.bootstrap(), "log_level": 0}
    first, later = Producer({**config, "enable.idempotence": True, "linger.ms": 1000}), Producer(config)
    first.list_topics("table", 60)
    for key, timestamp in (("a", 1000), ("b", 2000)):
        first.produce("table", f"old-{key}", key, partition=0, timestamp=timestamp)
    assert first.flush(60) == 0

    def is_compacted(value, number):
        send(later, "table", ("other", "."))
        try:
            return not any(value in batch.data for batch in batches.each(nodes.node(number).data / "table-0"))
        except FileNotFoundError:
            return False

    nodes.node(3).stop()
    for key in ("b", "a"):
        send(later, "table", (key, "new"))
        eventually(lambda key=key: is_compacted(f"old-{key}".encode(), 1), "the leader does not compact")
    nodes.node(3).configure({"log.cleaner.backoff.ms": 5000})
    nodes.node(3).start()
    nodes.wait_until_in_sync("table")
    eventually(lambda: is_compacted(b"old-", 3), "the follower does not compact")

    assert len({next(batches.each(nodes.node(number).data / "table-0")).max_timestamp for number in (1, 3)}) == 2
    assert blamed(nodes, "table") == []
    assert "copies the log again" not in nodes.node(1).log()


def test_a_follower_that_has_missed_a_tombstone_copies_the_log_and_sets_the_old_one_aside(cluster):
    nodes = cluster(3, {"log.cleaner.backoff.ms": 200})
    create(nodes, "table", "segment.ms=100", "min.cleanable.dirty.ratio=0.01", "delete.retention.ms=500")
    producer = Producer({"bootstrap.servers": nodes.bootstrap(), "log_level": 0})

    def has_key(number, files="*.log"):
        try:
            return any(b"gone" in path.read_bytes() for path in (nodes.node(number).data / "table-0").glob(files))
        except FileNotFoundError:
            return True

    send(producer, "table", ("gone", "1"), ("other", "."))
    nodes.node(3).stop()
    send(producer, "table", ("gone", None))
    eventually(lambda: send(producer, "table", ("other", ".")) or not has_key(1), "the tombstone stays")
    assert has_key(3)

    nodes.node(3).start()

    nodes.wait_until_in_sync("table")
    eventually(lambda: not has_key(3), "the follower keeps the value")
    assert has_key(3, "*.aside")
    assert "broker 3 may have missed tombstones" in nodes.node(1).log()
    assert blamed(nodes, "table") == []


@pytest.mark.parametrize("ending", ["stop", "kill"])
def test_a_restarted_leader_remembers_that_it_has_copied_thinned_batches(cluster, ending):
    nodes = cluster(["broker", "broker", "broker", "controller"], {"log.cleaner.backoff.ms": 200})
    create(nodes, "table", "segment.ms=100", "min.cleanable.dirty.ratio=0.01", "delete.retention.ms=500",
           "min.insync.replicas=1")
    producer = Producer({"bootstrap.servers": nodes.bootstrap(), "log_level": 0, "linger.ms": 1000})
    producer.list_topics("table", 60)
    numbers = itertools.count()

    def send_batch(*records):
        """One record of each batch stays, so compaction leaves no gap between batches."""
        for key, value in (*records, (str(next(numbers)), ".")):
            producer.produce("table", value, key, partition=0)
        assert producer.flush(60) == 0

    def has_key():
        return "gone" in nodes.run("consume", "table", "--from-beginning", "--exit-at-end", "--print-key").stdout

    send_batch(("gone", "1"))
    for number in (2, 3):
        nodes.node(number).stop()
    send_batch(("gone", None))
    eventually(lambda: send_batch() or not has_key(), "the tombstone stays")
    nodes.node(2).configure({"log.cleaner.enable": "false"})
    for end in (getattr(nodes.node(2), ending), nodes.node(1).stop):
        nodes.node(2).start()
        eventually(lambda: sorted(nodes.topic("table")[0][4]) == [1, 2], "broker 2 is not in sync")
        end()
        if nodes.node(1).is_running():
            eventually(lambda: list(nodes.topic("table")[0][4]) == [1], "broker 2 stays in sync")

    nodes.node(3).start()

    eventually(lambda: "broker 3 may have missed tombstones" in nodes.node(2).log(), "broker 3 goes on")
