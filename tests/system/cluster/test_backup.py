"""glasslog backup and restore. librdkafka writes the records, and compares the clusters."""
import contextlib
import itertools
import json
import os
import re
import shutil
import threading
import time
from concurrent.futures import ThreadPoolExecutor

import pytest
from confluent_kafka import Consumer, KafkaError, Producer, TopicPartition
from confluent_kafka.admin import AdminClient
from kafka.record.util import calc_crc32c

from harness.place import ROOT
from harness.waiting import eventually

AUTHORIZER = {"authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
              "allow.everyone.if.no.acl.found": "true"}
FAST = {"broker.session.timeout.ms": 2000, "broker.heartbeat.interval.ms": 200,
        "offsets.topic.num.partitions": 3, "transaction.state.log.num.partitions": 3,
        "log.cleaner.backoff.ms": 50}
EAGER = {"log.retention.check.interval.ms": 100, "log.initial.task.delay.ms": 0}
DAY_MS = 86_400_000


def run(nodes, line, **more):
    return nodes.run(*line.split(), **more)


def client(kind, nodes, **more):
    return kind({"bootstrap.servers": nodes.bootstrap(), "log_level": 0,
                 **{key.replace("_", "."): value for key, value in more.items()}})


def read(nodes, topic, partition=0, group="none"):
    """The committed records that the group has not read yet."""
    consumer = client(Consumer, nodes, group_id=group, enable_auto_commit=False,
                      enable_partition_eof=True, auto_offset_reset="earliest", fetch_wait_max_ms=10)
    with contextlib.closing(consumer):
        consumer.assign([TopicPartition(topic, partition)])
        records = []
        while not (one := consumer.poll(30)).error():
            records.append((one.key(), one.value(), one.headers(), one.timestamp()[1]))
        assert one.error().code() == KafkaError._PARTITION_EOF
        return records


def begin(nodes):
    producer = client(Producer, nodes, transactional_id="writer")
    producer.list_topics()
    producer.init_transactions(30)
    producer.begin_transaction()
    return producer


@pytest.fixture
def launch(spawn):
    """Starts a command, and returns its process as soon as it has printed `until`."""
    def start(nodes, line, until):
        process = spawn(*line.split(), "-b", nodes.bootstrap(), stdout=None)
        assert not until or any(until in printed for printed in process.stderr)
        return process
    return start


@pytest.mark.quick
def test_a_restored_cluster_has_the_records_offsets_settings_and_acls(cluster, tmp_path):
    old, new = cluster(config=AUTHORIZER), cluster(config=AUTHORIZER)
    run(old, "topic create orders --partitions 2 --config retention.ms=-1")
    run(old, "topic create stamped --config message.timestamp.type=LogAppendTime")
    run(old, "produce stamped --compression zstd", input="x" * 900_000 + "\n")
    producer = begin(old)
    for number in range(3):
        for key, value in (None, b""), (b"", None), (b"\xff", b"%d" % number):
            producer.produce("orders", value, key, 0, timestamp=9 - number,
                             headers=[("a", None), ("a", b"\0")])
        producer.flush()
        (producer.abort_transaction if number == 1 else producer.commit_transaction)()
        producer.begin_transaction()
    for line in ("config set --topic orders message.timestamp.before.max.ms=1 max.message.bytes=70",
                 "config set --topic stamped cleanup.policy=compact",
                 "config set --all-brokers log.cleaner.backoff.ms=12345",
                 "config set --group billing consumer.session.timeout.ms=50000",
                 "config set --client importer producer_byte_rate=1048576",
                 "acl add --user bob --consumer --group pay --prefixed --host 10.0.0.1",
                 "group reset billing --topic orders --partition 0 --to-offset 9 --execute",
                 "group reset done --topic orders --to-latest --execute",
                 "group reset jobs --share --topic orders --partition 0 --to-offset 5 --execute"):
        run(old, line)
    run(old, "user add alice --password-file /dev/stdin", input="secret\n")

    run(old, f"backup {tmp_path}/old")
    summary = json.loads(run(new, f"restore {tmp_path}/old --json").stdout)

    assert summary["records"] == 7 and summary["users_without_password"] == ["alice"]
    assert not any(path.stat().st_mode & 0o77 for path in tmp_path.glob("old/**/*"))
    for topic, group in ("orders", "none"), ("orders", "billing"), ("stamped", "none"):
        assert read(new, topic, group=group) == read(old, topic, group=group)
    for line in ("acl list", *(f"config describe --{what}" for what in (
            "topic orders", "topic stamped", "all-brokers", "group billing", "client importer"))):
        assert run(new, line).stdout == run(old, line).stdout
    run(new, f"backup {tmp_path}/new")
    groups = json.loads((tmp_path / "new/manifest.json").read_text())["backup"]["groups"]
    assert {name: (one["share"], one["offsets"][0]["offset"]) for name, one in groups.items()} == {
        "billing": (False, 4), "done": (False, 6), "jobs": (True, 3)}
    assert "already has the topic" in run(new, f"restore {tmp_path}/old", code=1).stderr
    assert "not empty" in run(old, f"backup {tmp_path}/old", code=2).stderr
    assert "--skip-acls" in run(cluster(), f"restore {tmp_path}/old", code=1).stderr
    run(old, "acl add --user * --deny --operation All --topic stamp --prefixed")
    assert "hide topics" in run(old, f"backup {tmp_path}/some", code=1).stderr
    assert "1 topic with 6 records" in run(old, f"backup {tmp_path}/some --topic orders").stdout


def test_a_damaged_backup_is_refused_before_anything_changes(cluster, tmp_path):
    node, good, bad = cluster(), tmp_path / "good", tmp_path / "bad"
    for topic in "a", "b":
        run(node, f"topic create {topic}")
        run(node, f"produce {topic}", input="one\ntwo\n")
    run(node, f"backup {good}")
    for topic in "a", "b":
        run(node, f"topic delete {topic}")
    log, manifest = (good / "topics/b/0.log").read_bytes(), (good / "manifest.json").read_bytes()
    forged = json.loads(manifest.replace(b'"b"', b'"b/../../../good/topics/b"'))
    forged["crc32c"] = calc_crc32c(json.dumps(forged["backup"], separators=(",", ":")).encode())
    flips = [log[:at] + bytes([log[at] ^ 64]) + log[at + 1:] for at in (0, 7, 8, 11, 13, 16, 70)]

    for file, contents in {
        "topics/b/0.log": [None, b"", log[:-1], log + log, log + b"\0", *flips],
        "manifest.json": [None, manifest[:-9], manifest.replace(b'"records": 2', b'"records": []'),
                          b'{"a":' + b"[" * 10**6 + b"]" * 10**6 + b',"b":1}',
                          json.dumps(forged).encode()],
    }.items():
        shutil.copytree(good, bad, dirs_exist_ok=True)
        (bad / file).unlink()
        for content in contents:
            if content is not None:
                (bad / file).write_bytes(content)
            refusal = run(node, f"restore {bad}", code=2).stderr
            assert file in refusal

    assert "invalid topic" in refusal
    assert "verified 2 topics" in run(node, f"restore {good} --dry-run").stdout
    assert not node.run("topic", "list").stdout
    # An invalid retention stops a restore at its last step, which is then done for one topic.
    run(node, f"restore {good} --config retention.ms=never", code=1)
    run(node, "config unset --topic a retention.bytes")
    run(node, f"restore {good}")
    assert len(read(node, "a")) == len(read(node, "b")) == 2


def test_transactions_compaction_and_retention_cause_no_silent_loss(cluster, launch, tmp_path):
    old, new = cluster(config=FAST), cluster()
    run(old, "topic create blocked")
    run(old, "topic create expiring")
    run(old, "topic create table --config cleanup.policy=compact --config segment.ms=1 "
             "--config min.cleanable.dirty.ratio=0")
    producer = begin(old)
    producer.produce("blocked", b"aborted")
    producer.flush()
    for topic in "blocked", "expiring", "table":
        run(old, f"produce {topic} --key-separator :", input="a:old\nb:old\n")
    assert "transaction is open" in run(old, f"backup {tmp_path}/hasty --wait 0", code=1).stderr
    strict = launch(old, f"backup {tmp_path}/strict", "transaction is open")
    lenient = launch(old, f"backup {tmp_path}/lenient --allow-expired", "transaction is open")

    admin = client(AdminClient, old)
    for deleted in admin.delete_records([TopicPartition("expiring", 0, 1)]).values():
        deleted.result()
    for key in "ac":
        run(old, "produce table --key-separator :", input=f"{key}:new\n")
    eventually(lambda: len(read(old, "table")) == 3, "the table is not compacted")
    producer.abort_transaction()

    assert strict.wait(30) == 1 and "--allow-expired" in strict.stderr.read()
    assert "no manifest" in run(new, f"restore {tmp_path}/strict", code=2).stderr
    assert lenient.wait(30) == 0
    assert "0 to 0 of expiring-0 were deleted" in run(new, f"restore {tmp_path}/lenient").stdout
    for topic in "blocked", "expiring", "table":
        assert read(new, topic) == read(old, topic)


def test_a_backup_under_load_survives_a_killed_broker(cluster, launch, tmp_path):
    old, new = cluster(3, FAST), cluster()
    for topic in "in", "out":
        run(old, f"topic create {topic} --replica-assignment 1:2:3 --config min.insync.replicas=2")
    run(old, "topic create blocked --replica-assignment 2:3")
    run(old, "topic create single --replica-assignment 1")
    blocker, producer, is_over = begin(old), client(Producer, old), threading.Event()
    blocker.produce("blocked", b"open")
    blocker.flush()

    def load():
        while not is_over.wait(0.002):
            producer.produce("in", os.urandom(16))

    threading.Thread(target=load).start()
    try:
        launch(old, "txn copy --from in --to out --group copier --transactional-id copier", None)
        eventually(lambda: len(read(old, "out")) > 200, "nothing is copied")
        before = read(old, "in")
        backup = launch(old, f"backup {tmp_path}/some --topic blocked --topic in --topic out",
                        "transaction is open")
        old.node(1).kill()
        blocker.commit_transaction(30)
        assert backup.wait(60) == 0, backup.stderr.read()
    finally:
        is_over.set()
    assert "of in is lowered from 2 to 1" in run(new, f"restore {tmp_path}/some --replication-factor 1").stdout

    records, unread = read(new, "in"), read(new, "in", group="copier")
    assert records[:len(before)] == before and len(unread) < len(records)
    assert {one[1] for one in records} <= {one[1] for one in unread + read(new, "out")}
    assert "1 group" in run(old, f"backup {tmp_path}/degraded --topic in").stdout
    offline = run(old, f"backup {tmp_path}/all --wait 0 --request-timeout 1500", code=1)
    assert "single-0 has no leader" in offline.stderr


def test_a_killed_restore_continues_without_duplicates(cluster, launch, tmp_path):
    old, new = cluster(), cluster(3, FAST)
    run(old, "topic create big")
    run(old, "produce big", input="".join(os.urandom(2000).hex() + "\n" for _ in range(5000)))
    run(old, f"backup {tmp_path}/all")
    line = f"restore {tmp_path}/all --replication-factor 3 --client-id slow"
    run(new, "config set --client slow producer_byte_rate=500000")

    # A paused follower keeps the last batch of the killed process above the high watermark.
    first = launch(new, line, "restoring big-0")
    leader = new.node(new.topic("big")[0][1])
    follower = next(one for one in new.nodes if one.id not in (leader.id, new.quorum().leader))
    segment = leader.data / f"big-0/{0:020}.log"
    follower.pause()
    copy = follower.data / segment.relative_to(leader.data)
    eventually(lambda: segment.stat().st_size > copy.stat().st_size, "no batch is in flight")
    first.kill()
    second = launch(new, f"{line} --request-timeout 1000", "big-0")
    follower.resume()
    new.wait_until_in_sync("big")
    assert second.poll() is None
    leader.kill()
    eventually(lambda: run(new, "config unset --client slow producer_byte_rate"), "no controller")

    assert second.wait(60) == 0, second.stderr.read()
    assert (run(new, "consume big --from-beginning --exit-at-end").stdout
            == run(old, "consume big --from-beginning --exit-at-end").stdout)


def test_names_that_are_not_utf8_are_kept(cluster, tmp_path):
    old, new, names = cluster(), cluster(), [os.fsdecode(name) for name in (b"a\xff", b"a\xfe", b"base64:YQ==")]
    run(old, "topic create orders")
    for name in names:
        run(old, f"group reset {name} --topic orders --to-earliest --execute", input=b"")
    run(old, f"backup {tmp_path}/all")
    assert "3 groups" in run(new, f"restore {tmp_path}/all").stdout
    assert run(new, "group list", input=b"").stdout == run(old, "group list", input=b"").stdout


def setting(nodes, topic, key):
    """The value that the topic itself has, or None."""
    found = re.search(rf"[ ,]{re.escape(key)}=([^,\s]+)", run(nodes, f"topic describe {topic} --kafka-format").stdout)
    return found and found[1]


def write_aged(nodes, topic, age_ms):
    producer = client(Producer, nodes)
    producer.produce(topic, b"value", b"key", timestamp=int(time.time() * 1000) - age_ms)
    assert producer.flush(30) == 0


@pytest.mark.quick
def test_retention_does_not_delete_what_was_restored(cluster, tmp_path):
    old = cluster(config={"log.retention.check.interval.ms": DAY_MS, "log.initial.task.delay.ms": DAY_MS})
    new = cluster(config={**EAGER, "log.retention.hours": 48, "log.cleanup.policy": "compact"})
    month = f"--config retention.ms={30 * DAY_MS}"
    for topic, options, age_ms in [
            ("expired", month, 31 * DAY_MS), ("expiring", month, 30 * DAY_MS - 60_000), ("young", month, DAY_MS),
            ("inherits", "", 3 * DAY_MS), ("both", "--config cleanup.policy=compact,delete", 8 * DAY_MS),
            ("table", "--config cleanup.policy=compact", 8 * DAY_MS),
            ("packed", "--config retention.bytes=1100000 --config segment.bytes=1048576", 0)]:
        run(old, f"topic create {topic} {options}")
        write_aged(old, topic, age_ms)
    run(old, "produce packed -z zstd --batch-bytes 4000000", input="x" * 3_000_000 + "\n")
    run(old, "config set --topic packed compression.type=uncompressed")
    run(old, f"backup {tmp_path}/all")

    said = run(new, f"restore {tmp_path}/all").stdout

    lifted = dict(re.findall(r"warning: (\w+) has retention.\w+=-1, .* set it back: glasslog (.*)", said))
    assert set(lifted) == {"expired", "expiring", "inherits", "both", "packed"}
    assert setting(new, "young", "retention.ms") == str(30 * DAY_MS)
    assert setting(new, "young", "cleanup.policy") == "delete"
    assert setting(new, "packed", "segment.bytes") == "1048576"
    run(new, lifted["inherits"])
    eventually(lambda: not read(new, "inherits"), "retention does not run")
    for topic in "expired", "expiring", "young", "both", "table", "packed":
        assert read(new, topic) == read(old, topic) != []
    run(new, lifted["expiring"])
    assert setting(new, "expiring", "retention.ms") == str(30 * DAY_MS)
    run(new, "topic delete young")
    said = run(new, f"restore {tmp_path}/all --topic young --config retention.ms=5").stdout
    assert "retention.ms=5 may soon delete records of young" in said


def test_tiered_topics_keep_their_restored_records(cluster, tmp_path):
    tiers = {"remote.log.storage.system.enable": "true", "remote.log.manager.task.interval.ms": 100}
    old, new = cluster(config=tiers), cluster(config={**tiers, **EAGER})
    topics = {"moved": "local.retention.ms=1", "unlimited": "local.retention.bytes=-1",
              "frozen": f"remote.log.copy.disable=true --config local.retention.ms={7 * DAY_MS}"}
    for topic, options in topics.items():
        run(old, f"topic create {topic} --config remote.storage.enable=true --config {options}")
        write_aged(old, topic, 7 * DAY_MS - 600_000)
    run(old, f"backup {tmp_path}/all")

    run(new, f"restore {tmp_path}/all")

    eventually(lambda: '"last_copied": 0' in run(new, "topic describe moved --json").stdout, "nothing is copied")
    for topic in topics:
        assert setting(new, topic, "retention.ms") == "-1"
        assert read(new, topic) == read(old, topic) != []


def test_the_topic_of_a_lone_node_gets_three_replicas_in_a_cluster(cluster, backup_of_1_0):
    nodes = cluster(3, FAST)

    run(nodes, f"restore {backup_of_1_0}")

    assert "replication factor 3" in run(nodes, "topic describe orders").stdout


def test_a_replicated_topic_is_writable_on_a_lone_node(cluster, tmp_path):
    old, new = cluster(3, FAST), cluster()
    run(old, "topic create orders --replication-factor 3 --config min.insync.replicas=2")
    run(old, "produce orders", input="old\n")
    run(old, f"backup {tmp_path}/all")

    assert "orders has 1 replica instead of 3" in run(new, f"restore {tmp_path}/all").stdout

    run(new, "produce orders", input="new\n")
    assert setting(new, "orders", "min.insync.replicas") == "1"
    assert [one[1] for one in read(new, "orders")] == [b"old", b"new"]


def test_a_restored_topic_follows_the_min_isr_of_its_cluster(cluster, tmp_path):
    old, new = cluster(), cluster(3, FAST)
    run(old, "topic create orders")
    run(old, "config set --all-brokers min.insync.replicas=3")
    run(old, f"backup {tmp_path}/all")

    run(new, f"restore {tmp_path}/all --replication-factor 3")

    eventually(lambda: setting(new, "orders", "min.insync.replicas") in (None, "3"), "the topic has its own value")


@pytest.fixture
def backup_of_1_0(tmp_path):
    shutil.unpack_archive(ROOT / "tests/golden/backups/1.0.tar.gz", tmp_path)
    return tmp_path / "backup"


@pytest.mark.quick
def test_a_backup_of_version_1_0_is_restored_whole(cluster, backup_of_1_0):
    node = cluster(config=EAGER)

    run(node, f"restore {backup_of_1_0}")

    assert [one[:3] for one in read(node, "orders")] == [
        (b"a", b"1", [("h", b"x")]), (b"b", b"2", [("h", b"x")]), (b"d", b"3", None)]
    assert [one[:2] for one in read(node, "prices")] == [(b"tea", b"4"), (b"milk", None)]
    assert [one[1] for one in read(node, "orders", group="billing")] == [b"3"]
    assert "1048576" in run(node, "config describe --client importer").stdout
    assert setting(node, "orders", "retention.ms") == "-1"


def test_a_changed_bit_in_the_name_of_an_empty_member_is_noticed(glasslog, backup_of_1_0):
    manifest = backup_of_1_0 / "manifest.json"
    intact = manifest.read_bytes()
    for name in b"share", b"users", b"warnings", b"acls":
        manifest.write_bytes(intact.replace(name, bytes([name[0] ^ 2]) + name[1:]))
        assert "damaged" in glasslog("restore", backup_of_1_0, "--dry-run", code=2).stderr


def test_a_backup_under_load_has_only_whole_transactions(cluster, launch, tmp_path):
    old, new, is_over = cluster(config={**FAST, "group.initial.rebalance.delay.ms": 0}), cluster(), threading.Event()
    run(old, "topic create first --partitions 2")
    run(old, "topic create last --config cleanup.policy=compact --config segment.ms=50 "
             "--config min.cleanable.dirty.ratio=0")
    run(old, "topic create copies --partitions 2")

    def write(name):
        producer = client(Producer, old, transactional_id=name, linger_ms=0, retry_backoff_ms=1)
        producer.list_topics()
        producer.init_transactions(30)
        for number in itertools.takewhile(lambda _: not is_over.is_set(), itertools.count()):
            producer.begin_transaction()
            for topic, partition in ("first", 0), ("first", 1), ("last", 0):
                producer.produce(topic, b"%s %d" % (name.encode(), number), name, partition)
            producer.commit_transaction(30)

    with ThreadPoolExecutor() as pool:
        writers = [pool.submit(write, name) for name in "abcd"]
        try:
            launch(old, "txn copy --from first --to copies --group copier --transactional-id copier", None)
            eventually(lambda: len(read(old, "copies")) > 20, "nothing is copied")
            for number in range(3):
                run(old, f"backup {tmp_path}/{number}")
        finally:
            is_over.set()
        for writer in writers:
            writer.result()

    def values(topic, partition=0, group="none"):
        return [one[1] for one in read(new, topic, partition, group)]

    def newest(values):
        return dict(value.split() for value in values)

    for number in range(3):
        run(new, f"restore {tmp_path}/{number}")
        assert sorted(values("first", 0)) == sorted(values("first", 1))
        assert newest(values("last")) == newest(values("first"))
        for partition in 0, 1:
            assert values("copies", partition) + values("first", partition, "copier") == values("first", partition)
        for topic in "first", "last", "copies":
            run(new, f"topic delete {topic}")
