"""Reports about Flink, Kafka Streams, Connect, MirrorMaker 2 and web UIs.

The tests send the requests of these programs, and do not start them.
"""
import struct

import pytest
from kafka.record import MemoryRecords
from reports import console
from reports.clusters import restart

from harness.protocol import wire
from harness.protocol.requests import BROKER, TOPIC, WAIT_SECONDS, Peer, batch, settled, until

pytestmark = pytest.mark.manual

TOPIC_EXISTS, OLD_EPOCH, CONCURRENT_TRANSACTIONS, FENCED = 36, 47, 51, 90
LAST_EPOCH = 32766
# Only from version 5 on does EndTxn raise the epoch. A producer that Flink restores from a
# checkpoint has not called initTransactions(), and sends version 4.
RUNNING, RESTORED = 5, 4


def write(peer, name, sender, topic, value=b"v"):
    """The first record of a transaction. Returns the response for the partition."""
    data = batch([(b"k", value)], sender=(*sender, 0), is_transactional=True)
    return peer.try_produce(topic, data, transactional_id=name)


def begin(peer, name, topic, value=b"v"):
    """Leaves a transaction of one record open. Returns the producer id and epoch."""
    sender = peer.init_producer(name)
    assert write(peer, name, sender, topic, value).error_code == 0, "the record is rejected"
    return sender


def end(peer, name, sender, version=RUNNING, commits=True):
    """The error code."""
    return settled(lambda: peer.ask("EndTxn", version, transactional_id=name, committed=commits,
                                    producer_id=sender[0], producer_epoch=sender[1])).error_code


def aborted_offsets(peer, topic):
    """The first offsets of the aborted transactions, once none is open."""
    until(lambda: peer.offset(topic, -1, 1) == peer.offset(topic, -1), "a transaction stays open")
    return [row.first_offset for row in peer.fetch(topic, [0], isolation=1)[0].aborted_transactions]


def test_flink_repeats_commits_after_a_restart(start):
    """redpanda#7975: Flink recovers after a restart of the broker: it commits an open transaction
    twice, and one that was already committed.

    https://github.com/redpanda-data/redpanda/issues/7975
    """
    nodes = start()
    peer = Peer(nodes.node(1))
    topic = peer.create("sink")
    done, pending = begin(peer, "done", topic), begin(peer, "pending", topic)
    assert end(peer, "done", done) == 0, "the first commit fails"
    restart(nodes.node(1))
    errors = [end(peer, "pending", pending, RESTORED) for _ in range(2)]
    assert errors == [0, 0], f"the commits of the open transaction get {errors}"
    error = end(peer, "done", done, RESTORED)
    assert error in (0, FENCED), f"error {error}, at which Flink restarts forever"
    assert not aborted_offsets(peer, topic) and len(peer.read(topic)) == 2, "a record is lost"
    print(f"both stay committed; the finished one gets error {error}")


def raise_epoch(peer, name, goal):
    """Sends InitProducerId many times on each connection."""
    body = struct.pack(f">h{len(name)}si", len(name), name.encode(), 60_000)
    while (missing := goal - peer.init_producer(name)[1]) > 0:
        count = min(missing - 1, 1000)
        with wire.connect(peer.address, WAIT_SECONDS) as stream:
            stream.sendall(wire.request(22, 1, body) * count)
            for _ in range(count):
                wire.read_frame(stream)


def test_flink_repeats_a_commit_at_the_last_epoch(start):
    """FLINK-40689: a commit at epoch 32,766 changes the producer id; a restart; Flink repeats the
    commit with EndTxn v4, and with v5.

    https://github.com/apache/flink-connector-kafka/pull/321
    """
    nodes = start()
    peer = Peer(nodes.node(1))
    topic = peer.create("sink")
    raise_epoch(peer, "id", LAST_EPOCH - 1)
    sender = begin(peer, "id", topic)
    assert sender[1] == LAST_EPOCH, f"the epoch is {sender[1]}"
    assert end(peer, "id", sender) == 0 and not aborted_offsets(peer, topic), "the commit fails"
    restart(nodes.node(1))
    old, new = (end(peer, "id", sender, version) for version in (RESTORED, RUNNING))
    assert new == 0, f"v5 gets error {new}"
    assert peer.init_producer("id")[0] != sender[0], "the producer id stays"
    print(f"v4 gets error {old}; v5 succeeds")


def batches_from(peer, topic, offset):
    return list(MemoryRecords(bytes(peer.fetch(topic, [offset], isolation=1)[0].records)))


def transact_until_markers_vanish(peer, topic):
    """The last two transactions are a committed one and an aborted one."""
    def attempt():
        for commits in (True, False):
            assert end(peer, "id", begin(peer, "id", topic), commits=commits) == 0, "EndTxn fails"
        aborted_offsets(peer, topic)
        # Glasslog keeps the marker at offset 1, of the first batch of a leader epoch.
        early = [one for one in batches_from(peer, topic, 2) if one.base_offset < 8]
        return peer.offset(topic, -1) > 8 and not any(list(one) for one in early)
    until(attempt, "no marker is removed")


def test_a_restore_passes_removed_markers(start):
    """quix-streams#1017: compaction removes markers from a changelog that ends with an aborted
    transaction; a restore begins at each offset.

    https://github.com/quixio/quix-streams/issues/1017
    """
    # Glasslog removes a marker only after it has saved a later recovery point.
    nodes = start({"log.flush.offset.checkpoint.interval.ms": 200})
    peer = Peer(nodes.node(1))
    topic = peer.create("changelog", {"cleanup.policy": "compact", "delete.retention.ms": 0,
                                      "segment.ms": 1, "min.cleanable.dirty.ratio": 0})
    transact_until_markers_vanish(peer, topic)
    last = peer.offset(topic, -1, 1)
    for offset in range(last):
        found = batches_from(peer, topic, offset)
        assert found and found[-1].next_offset > offset, f"a restore stops at {offset} of {last}"
    assert last - 4 in [one.offset for one in peer.read(topic)], "the last value is lost"


def settings_of(peer, resource):
    return peer.ask("DescribeConfigs", 4, resources=[{
        "resource_type": resource[0], "resource_name": resource[1],
        "configuration_keys": None}]).results[0].configs


def test_a_broker_describes_the_settings_that_engines_read(site):
    """redpanda#554: ksqlDB reads all settings of a broker; are eight there that engines and UIs
    look up?

    https://github.com/redpanda-data/redpanda/issues/554
    """
    wanted = {"default.replication.factor", "num.partitions", "delete.topic.enable",
              "auto.create.topics.enable", "log.cleanup.policy", "log.message.timestamp.type",
              "message.max.bytes", "transaction.max.timeout.ms"}
    found = {row.name for row in settings_of(Peer(site.node), (BROKER, "1")) if row.value}
    assert wanted <= found, f"{sorted(wanted - found)} are missing"


def try_create(peer, topic, configs):
    """As the Java client does with the defaults of the broker. Returns the topic's response."""
    return peer.ask("CreateTopics", 7, timeout_ms=WAIT_SECONDS * 1000, topics=[{
        "name": topic, "num_partitions": -1, "replication_factor": -1, "assignments": [],
        "configs": [{"name": key, "value": value} for key, value in configs.items()]}]).topics[0]


def test_connect_finds_its_compacted_topic_again(site):
    """kop#591: Connect restarts: it creates its compacted topic again, and checks `cleanup.policy`.

    https://github.com/streamnative/kop/issues/591
    """
    peer, topic = Peer(site.node), site.name()
    errors = [try_create(peer, topic, {"cleanup.policy": "compact"}).error_code for _ in range(2)]
    assert errors == [0, TOPIC_EXISTS], f"CreateTopics returns {errors}"
    until(lambda: peer.config((TOPIC, topic), "cleanup.policy") == "compact", "it is not compacted")


def test_connect_fences_a_task_with_an_open_transaction(site):
    """KAFKA-16570: Connect fences a source task that has an open transaction; the task then writes
    and commits.

    https://github.com/apache/kafka/pull/16229
    """
    peer, name, topic = Peer(site.node), site.name(), site.topic()
    task = begin(peer, name, topic)
    first = peer.ask("InitProducerId", 5, transactional_id=name, transaction_timeout_ms=30_000)
    assert first.error_code in (0, CONCURRENT_TRANSACTIONS), f"fencing: error {first.error_code}"
    peer.init_producer(name)
    errors = write(peer, name, task, topic).error_code, end(peer, name, task)
    assert set(errors) <= {OLD_EPOCH, FENCED}, f"the task gets {errors}"
    assert aborted_offsets(peer, topic) == [0], "its transaction is not aborted"
    print(f"error {first.error_code}, then aborted; the task gets the errors {errors}")


def test_mirror_maker_writes_offsets_of_idle_groups_only(site):
    """KAFKA-15607: MirrorMaker 2 finds a group that committed -1; it writes offsets beyond the end,
    and to a group with a member.

    https://github.com/apache/kafka/pull/14587
    """
    peer, group, topic = Peer(site.node), site.name(), site.topic()
    for offset in (-1, 1000):
        assert peer.commit(group, topic, offset) == 0, f"the commit of {offset} fails"
        assert peer.committed(group) == [offset], f"{offset} is not returned"
    peer.join(group)
    error = peer.commit(group, topic, 0)
    assert error and peer.committed(group) == [1000], "the offset of an active group is replaced"
    print(f"both are stored; error {error} with a member")


def test_a_group_with_a_malformed_assignment_is_described(site):
    """kafka-ui#1216: a consumer has a malformed assignment; DescribeGroups, and the command line
    describes it.

    https://github.com/kafbat/kafka-ui/issues/1216
    """
    peer, group, topic = Peer(site.node), site.name("group"), site.topic()
    assignment = b"\0\0orders"  # a name in place of the number of topics
    member = peer.join(group, bytes(10), "consumer", assignment)
    assert peer.commit(group, topic, 7, member) == 0, "the commit fails"
    described = peer.ask("DescribeGroups", 5, groups=[group]).groups[0]
    assert [row.member_assignment for row in described.members] == [assignment], "it is changed"
    text = console.describe_group(site, group)
    assert any(topic in line and "7" in line.split() for line in text.splitlines()), \
        f"the command line shows no offsets: {text.strip()[:130]}"


def test_create_topics_returns_the_described_settings(site):
    """redpanda#16578: Redpanda Console creates a topic: does the response have the settings of
    DescribeConfigs?

    https://github.com/redpanda-data/redpanda/issues/16578
    """
    def values(rows):
        return {row.name: (row.value, row.config_source) for row in rows}
    peer, topic = Peer(site.node), site.name()
    created = values(try_create(peer, topic, {"retention.ms": "1000"}).configs)
    described = values(until(lambda: settings_of(peer, (TOPIC, topic)), "it is not described"))
    different = sorted(key for key in created | described if created.get(key) != described.get(key))
    assert not different, f"they differ in {different}"
    print(f"the same {len(created)}")
