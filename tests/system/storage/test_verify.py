"""`glasslog verify` on the directories and clusters of real nodes."""
import json
import os
import shutil
import subprocess
import tempfile
from pathlib import Path

import pytest
from confluent_kafka import Producer, TopicPartition
from confluent_kafka.admin import AdminClient
from storage.common import Kafka

from harness.protocol import batches
from harness.waiting import eventually

pytestmark = pytest.mark.timeout(300)

FIRST = "00000000000000000000"
COUNT = 30
VALUES = [f"{number:02}".ljust(50_000, ".") for number in range(COUNT)]


def fill(node, *flags):
    """Two segments, with one record in each batch."""
    node.run("topic", "create", "orders", "--config", "segment.bytes=1048576", *flags)
    node.run("produce", "orders", input="\n".join(VALUES) + "\n")


def flip(path, position, bit=0):
    data = bytearray(path.read_bytes())
    data[position] ^= 1 << bit
    path.write_bytes(data)


def position_of(folder, offset):
    return sum(len(batch.data) for batch in batches.each(folder) if batch.base < offset)


def findings(done):
    return [(one["kind"], one["subject"].split("/")[-1], one.get("first_offset"), one.get("last_offset"))
            for one in json.loads(done.stdout)["findings"]]


def numbers(node, *flags):
    lines = node.run("consume", "orders", "--from-beginning", "--exit-at-end", *flags).stdout.splitlines()
    return [int(line[:2]) for line in lines]


def contents(folder):
    return {path: path.read_bytes() for path in folder.rglob("*") if path.is_file()}


@pytest.fixture
def stopped(cluster):
    node = cluster()
    fill(node)
    return node.stop()


def test_any_changed_file_is_named_and_none_is_touched(stopped, glasslog):
    assert "no damage" in glasslog("verify", stopped.data).stdout
    intact = {path: data for path, data in contents(stopped.data).items() if data}
    assert len(intact) > 20

    for path, data in intact.items():
        flip(path, len(data) // 2)
        before = contents(stopped.data)

        found = findings(glasslog("verify", stopped.data, "--json", code=1))

        assert ("damage", path.name.removesuffix(".checked")) in [
            (kind, name.removesuffix(".checked")) for kind, name, _, _ in found]
        assert contents(stopped.data) == before
        path.write_bytes(data)


@pytest.mark.quick
def test_a_torn_tail_is_no_damage_but_a_missing_segment_is(stopped, glasslog):
    folder = stopped.data / "orders-0"
    stopped.start().kill()
    last = max(folder.glob("*.log"))
    last.write_bytes(last.read_bytes() + b"half a batch")
    assert findings(glasslog("verify", stopped.data, "--json")) == [("torn", last.name, COUNT, None)]

    (folder / f"{FIRST}.log").unlink()

    found = findings(glasslog("verify", folder, "--json", code=1))
    assert found[0] == ("damage", f"{FIRST}.log", 0, int(last.stem) - 1)
    doctor = glasslog("doctor", "--data", stopped.data, "--listen", "127.0.0.1:0", code=None)
    assert f"{FIRST}.log: it is missing; run glasslog verify" in doctor.stdout


def test_a_node_that_rolls_compacts_and_deletes_causes_no_alarm(cluster, glasslog, spawn):
    node = cluster(config={"log.cleaner.backoff.ms": 50, "log.retention.check.interval.ms": 50,
                           "log.initial.task.delay.ms": 0, "log.segment.delete.delay.ms": 0})
    producers = []
    for policy in ("compact", "delete"):
        node.run("topic", "create", policy, "--config", f"cleanup.policy={policy}", "--config", "segment.ms=30",
                 "--config", "retention.ms=200", "--config", "min.cleanable.dirty.ratio=0")
        producers.append(spawn("produce", policy, "--key-separator", ":", "-b", node.address, stdin=subprocess.PIPE))

    for turn in range(2000):
        for producer in producers:
            producer.stdin.write(f"{turn % 5}:value\n")
            producer.stdin.flush()
        glasslog("verify", node.data)
        if node.log().count("compacted compact-0") > 20 and not (node.data / f"delete-0/{FIRST}.log").exists():
            return

    pytest.fail("the node has not compacted and deleted segments")


@pytest.mark.quick
def test_status_and_describe_show_a_damaged_sole_replica(stopped):
    stopped.start().run("topic", "create", "intact")
    flip(stopped.data / f"orders-0/{FIRST}.log", 100)

    stopped.run("verify", "orders", code=1)

    eventually(lambda: "every replica of orders-0" in stopped.run("status", code=None).stdout, "status is silent")
    assert "damaged on broker 1" in stopped.run("topic", "describe", "orders").stdout
    described = json.loads(stopped.run("topic", "describe", "--json").stdout)
    assert {topic["name"]: topic["partitions"][0]["damaged_replicas"] for topic in described} == {
        "intact": [], "orders": [1]}


def test_accepting_a_loss_gives_up_only_the_damaged_records(stopped, glasslog):
    folder = stopped.data / "orders-0"
    segment, last = folder / f"{FIRST}.log", max(folder.glob("*.log"))
    value, base, epoch = (position_of(folder, offset) + at for offset, at in ((3, 100), (6, 6), (9, 15)))
    for position in (value, base, epoch):
        flip(segment, position)
    last.write_bytes(last.read_bytes()[:-10])
    damaged = segment.read_bytes()
    stopped.start().logged("is damaged")
    assert "stop it first" in glasslog("verify", "--accept-loss", folder, code=1).stderr
    stopped.stop()
    assert "other replicas may have" in glasslog("verify", "--accept-loss", folder, "--yes", code=1).stderr
    assert "offset 3: bad batch" in glasslog("verify", "--accept-loss", folder, "--force", input="no\n", code=1).stdout
    assert segment.read_bytes() == damaged

    done = json.loads(glasslog("verify", "--accept-loss", folder, "--force", "--json", input="yes\n").stdout)

    assert [(one["first_offset"], one["last_offset"]) for one in done["lost"]] == [(3, 3), (29, 29)]
    assert [one["first_offset"] for one in done["kept"]] == [6, 9]
    assert damaged in [path.read_bytes() for path in folder.glob("*.aside")]
    assert "isvalid: false" in glasslog("dump", min(folder.glob("*.aside")), code=None).stdout
    glasslog("verify", stopped.data)
    stopped.start().run("produce", "orders", input="30\n")
    assert numbers(stopped) == [number for number in range(COUNT + 1) if number not in (3, 29)]
    assert "is damaged" not in stopped.log()
    assert max(batch.base for batch in batches.each(folder)) == COUNT, "an offset was used twice"


@pytest.mark.skipif(os.geteuid() != 0, reason="only root can act for another user")
def test_root_leaves_files_that_the_user_of_the_node_can_open(stopped, glasslog):
    nobody = 65534
    folder = stopped.data / "orders-0"
    flip(folder / f"{FIRST}.log", 100)
    with tempfile.TemporaryDirectory(dir="/tmp") as place:
        data = shutil.copytree(stopped.data, Path(place) / "data")
        subprocess.run(["chown", "-R", f"{nobody}:{nobody}", place], check=True)

        glasslog("verify", "--accept-loss", data / "orders-0", "--force", "--yes")

        assert {path.stat().st_uid for path in data.rglob("*")} == {nobody}
        glasslog("verify", data)


@pytest.mark.quick
def test_a_check_of_served_records_names_the_command_that_reads_the_files(cluster, glasslog):
    node = cluster()
    node.run("topic", "create", "orders")
    node.run("produce", "orders", input=VALUES[0] + "\n")
    flip(node.data / f"orders-0/{FIRST}.log", 100)

    said = node.run("verify", "orders").stdout

    assert "no damage in the served records" in said and "run glasslog verify DIR" in said
    assert json.loads(node.run("verify", "orders", "--json").stdout)["checked"] == "served_records"
    assert json.loads(glasslog("verify", node.stop().data, "--json", code=1).stdout)["checked"] == "files"


def damaged_cluster(cluster, offsets_by_node):
    """Three replicas with one record in each batch, of which the given ones are damaged."""
    nodes = cluster(3)
    fill(nodes, "--replica-assignment", "1:2:3", "--config", "min.insync.replicas=2")
    eventually(lambda: f"{3 * COUNT} batches" in nodes.run("verify", "orders").stdout, "a replica is behind")
    for node in nodes.nodes:  # A node serves the records that it has written from memory.
        node.stop().start()
        nodes.wait_until_in_sync("orders")
    for number, offsets in offsets_by_node.items():
        folder = nodes.node(number).data / "orders-0"
        for position in [position_of(folder, offset) + 100 for offset in offsets]:
            flip(folder / f"{FIRST}.log", position)
    return nodes


def accept_loss(glasslog, node, *flags, code=0):
    return glasslog("verify", "--accept-loss", node.data / "orders-0", "--yes", "--json", *flags, code=code)


def copies_of_others(nodes, node, place):
    return [shutil.copytree(other.data / "orders-0", place / f"copy-{number}/orders-0")
            for number, other in enumerate(nodes.nodes) if other is not node]


def ranges(done, kind):
    return [(one["first_offset"], one["last_offset"]) for one in json.loads(done.stdout)[kind]]


@pytest.mark.parametrize("first", [1, 3])
def test_the_steps_for_a_batch_that_no_replica_has_lose_only_that_batch(cluster, glasslog, tmp_path, first):
    """Follows "When a file is damaged" in docs/how-to/manage-disks.md."""
    damage = {1: [3, 4, 7], 2: [3, 10], 3: [2, 3, 13]}
    nodes = damaged_cluster(cluster, damage)
    nodes.run("verify", "orders", code=1)
    status = eventually(lambda: "every replica of orders-0" in (text := nodes.run("status", code=None).stdout) and text,
                        "status does not say that all replicas are damaged")
    assert "start the other replicas" not in status
    node = nodes.node(first).stop()

    done = accept_loss(glasslog, node, *copies_of_others(nodes, node, tmp_path))
    node.start()

    assert ranges(done, "lost") == [(3, 3)]
    assert ranges(done, "kept")[-1] == (damage[first][-1],) * 2
    eventually(lambda: nodes.run("status", code=None).returncode == 0, "the others are not repaired", 60)
    eventually(lambda: nodes.run("verify", "orders", code=None).returncode == 0, "the replicas differ", 30)
    nodes.run("produce", "orders", input=f"{COUNT}\n")
    assert numbers(nodes) == [number for number in range(COUNT + 1) if number != 3]
    for number in damage:
        glasslog("verify", nodes.node(number).data / "orders-0")


def test_a_file_system_backup_supplies_a_batch_that_no_replica_has(cluster, glasslog, tmp_path):
    """Follows "When a file is damaged" in docs/how-to/manage-disks.md. The backup lacks the newest record."""
    nodes = damaged_cluster(cluster, {})
    backup = shutil.copytree(nodes.node(2).data / "orders-0", tmp_path / "backup/orders-0")
    nodes.run("produce", "orders", input=f"{COUNT}\n")
    for one in nodes.nodes:
        flip(one.data / f"orders-0/{FIRST}.log", position_of(backup, 3) + 100)
    nodes.run("verify", "orders", code=1)
    node = nodes.node(1).stop()

    done = accept_loss(glasslog, node, *copies_of_others(nodes, node, tmp_path), backup)
    node.start()

    assert (ranges(done, "lost"), ranges(done, "kept")) == ([], [(3, 3)])
    eventually(lambda: nodes.run("status", code=None).returncode == 0, "the others are not repaired", 60)
    eventually(lambda: nodes.run("verify", "orders", code=None).returncode == 0, "the replicas differ", 30)
    assert numbers(nodes) == list(range(COUNT + 1))


def replace_the_segment_by_a_file_of_a_backup(nodes, node, place, source):
    """The file is that of the topic `source`, and lacks the last records. Leaves `node` stopped."""
    lines = [f"{number:02}\n" for number in range(COUNT)]
    nodes.run("produce", "orders", input="".join(lines[:20]))
    nodes.run("topic", "create", "other")
    nodes.run("produce", "other", input="99\n" * 20)
    nodes.run("backup", place / "backup")
    nodes.run("produce", "orders", input="".join(lines[20:]))
    shutil.copy(place / f"backup/topics/{source}/0.log", node.stop().data / f"orders-0/{FIRST}.log")


@pytest.mark.parametrize("source", ["orders", "other"])
def test_a_file_of_a_backup_in_place_of_a_segment_is_replaced_and_not_served(cluster, tmp_path, source):
    nodes = cluster(3)
    nodes.run("topic", "create", "orders", "--replica-assignment", "1:2:3")
    node = nodes.node(1)
    replace_the_segment_by_a_file_of_a_backup(nodes, node, tmp_path, source)

    node.start()
    eventually(lambda: nodes.run("elect", "orders", code=None) and nodes.topic("orders")[0][1] == 1, "1 does not lead")

    assert numbers(nodes) == list(range(COUNT))
    nodes.run("verify", "orders")
    assert "the leader epoch -1 should be" in node.log()


def test_a_file_of_a_backup_is_not_accepted_as_the_segment_of_a_sole_replica(cluster, glasslog, tmp_path):
    node = cluster()
    node.run("topic", "create", "orders")
    replace_the_segment_by_a_file_of_a_backup(node, node, tmp_path, "orders")

    assert "no leader epoch" in glasslog("verify", node.data, code=1).stdout
    node.start().logged("the leader epoch -1 should be 0.*cannot be read")
    assert "is repaired:" not in node.log()
    assert ranges(accept_loss(glasslog, node.stop(), "--force"), "kept") == []


def test_records_are_not_given_up_on_the_word_of_a_node(stopped, glasslog):
    """A node refuses the intact batches behind a wrong length as it refuses damaged ones."""
    flip(stopped.data / f"orders-0/{FIRST}.log", 100)
    before = contents(stopped.data / "orders-0")

    assert "instead of -b" in accept_loss(glasslog, stopped, "-b", "127.0.0.1:1", code=2).stderr
    assert contents(stopped.data / "orders-0") == before


def test_a_copy_without_the_damaged_segment_is_refused(stopped, glasslog, tmp_path):
    copy = shutil.copytree(stopped.data / "orders-0", tmp_path / "orders-0")
    (copy / f"{FIRST}.log").unlink()
    flip(stopped.data / f"orders-0/{FIRST}.log", 100)

    assert f"{FIRST}.log: it is missing" in accept_loss(glasslog, stopped, copy, code=1).stderr


def test_a_copy_that_was_made_during_a_compaction_is_refused(stopped, glasslog, tmp_path):
    copy = shutil.copytree(stopped.data / "orders-0", tmp_path / "orders-0")
    (copy / f"{FIRST}.log").rename(copy / f"{FIRST}.log.swap")
    flip(stopped.data / f"orders-0/{FIRST}.log", 100)

    assert "copy it again" in accept_loss(glasslog, stopped, copy, code=1).stderr


def test_no_folder_counts_as_two_replicas(stopped, glasslog, tmp_path):
    folder = stopped.data / "orders-0"
    flip(folder / f"{FIRST}.log", 100)
    copy = shutil.copytree(folder, tmp_path / "orders-0")
    (tmp_path / "link").symlink_to(stopped.data)

    for copies in ([tmp_path / "link/orders-0"], [copy, copy]):
        assert "are the same folder" in accept_loss(glasslog, stopped, *copies, code=1).stderr


def test_a_log_without_a_seal_takes_copies_after_its_node_has_run(stopped, glasslog, tmp_path):
    folder = stopped.data / "orders-0"
    copy = shutil.copytree(folder, tmp_path / "orders-0")
    flip(folder / f"{FIRST}.log", 100)
    (folder / "seal.deleted").unlink()

    refusal = accept_loss(glasslog, stopped, copy, code=1).stderr
    stopped.start().logged("is damaged")
    done = accept_loss(glasslog, stopped.stop(), copy)

    assert (ranges(done, "lost"), ranges(done, "kept")) == ([], [(0, 0)])
    assert f"{folder}: " in refusal and "start and stop" in refusal


def test_a_lost_folder_is_replaced_by_its_backup_instead_of_being_given_up(stopped, glasslog, tmp_path):
    folder = stopped.data / "orders-0"
    backup = shutil.move(folder, tmp_path / "orders-0")
    stopped.start()
    eventually(lambda: "damaged" in stopped.run("topic", "describe", "orders").stdout,
               "the loss is not shown")

    refusal = accept_loss(glasslog, stopped.stop(), backup, code=1).stderr
    shutil.rmtree(folder)
    shutil.copytree(backup, folder)

    assert "replace the whole folder" in refusal
    assert "no damage" in stopped.start().run("verify", "orders").stdout


def test_the_operator_is_told_that_a_copy_can_bring_back_a_deleted_key(cluster, glasslog, tmp_path):
    node = cluster(config={"log.cleaner.backoff.ms": 50})
    node.run("topic", "create", "orders", "--config", "segment.ms=1", "--config", "delete.retention.ms=0",
             "--config", "min.cleanable.dirty.ratio=0")
    producer = Producer({"bootstrap.servers": node.address, "log_level": 0})
    for key, value in (("a", "00"), ("gone", "01"), ("kept", "02"), ("b", "03"), ("gone", None), ("last", "04")):
        producer.produce("orders", value, key)
        producer.flush(60)
    folder = node.stop().data / "orders-0"
    copy = shutil.copytree(folder, tmp_path / "orders-0")
    node.start().run("config", "set", "--topic", "orders", "cleanup.policy=compact")
    eventually(lambda: node.run("produce", "orders", "--key-separator", ":", input="last:04\n")
               and not any(b"gone" in path.read_bytes() for path in folder.glob("*.log")), "the key stays")
    node.stop()
    segment = next(path for path in folder.glob("*.log") if b"kept" in path.read_bytes())
    flip(segment, segment.read_bytes().index(b"kept"))

    done = accept_loss(glasslog, node, copy)

    assert numbers(node.start())[:3] == [0, 1, 2]
    assert "deleted keys can come back" in done.stderr


def test_a_copy_of_another_folder_supplies_the_records_behind_its_own_damage(stopped, glasslog, tmp_path):
    folder = stopped.data / "orders-0"
    copy = shutil.copytree(folder, tmp_path / "orders-0")
    length, value = 11, 100
    for place, spots in ((folder, ((3, value), (7, value))), (copy, ((3, value), (5, length)))):
        for position in [position_of(place, offset) + at for offset, at in spots]:
            flip(place / f"{FIRST}.log", position)

    done = accept_loss(glasslog, stopped, copy)

    assert (ranges(done, "lost"), ranges(done, "kept")) == ([(3, 3)], [(7, 7)])
    assert numbers(stopped.start()) == [number for number in range(COUNT) if number != 3]


def test_replicas_that_have_given_up_records_do_not_outvote_the_one_that_has_them(cluster, glasslog):
    nodes = damaged_cluster(cluster, {2: [3], 3: [3]})
    for number in (2, 3):
        accept_loss(glasslog, nodes.node(number).stop(), "--force")
        nodes.node(number).start()
    nodes.wait_until_in_sync("orders")

    said = nodes.run("verify", "orders", code=1).stdout

    assert all(f"on node {number}: offset 3: given up, unlike on node 1" in said for number in (2, 3))
    assert "on node 1:" not in said and "move the folder" in said


def test_a_lost_abort_marker_is_made_again(cluster, glasslog):
    node = cluster()
    node.run("topic", "create", "orders")
    producer = Producer({"bootstrap.servers": node.address, "transactional.id": "writer", "log_level": 0})
    producer.init_transactions(60)
    for value, end in (("01", producer.abort_transaction), ("02", producer.commit_transaction)):
        producer.begin_transaction()
        producer.produce("orders", value)
        producer.flush(60)
        end(60)
    eventually(lambda: numbers(node, "--isolation-level", "read_committed") == [2], "the commit is missing")
    folder = node.stop().data / "orders-0"
    flip(folder / f"{FIRST}.log", position_of(folder, 1) + 30)

    glasslog("verify", "--accept-loss", folder, "--force", "--yes")

    assert numbers(node.start(), "--isolation-level", "read_committed") == [2]


def test_a_lone_node_starts_without_the_metadata_that_was_given_up(stopped, glasslog):
    stopped.start().run("topic", "create", "later")
    folder = stopped.stop().data / batches.METADATA
    creation = next(batch for batch in batches.each(folder) if b"later" in batch.data)
    flip(folder / f"{FIRST}.log", position_of(folder, creation.base) + 70)
    doctor = glasslog("doctor", "--data", stopped.data, "--listen", "127.0.0.1:0", code=None)
    assert f"offset {creation.base}" in doctor.stdout or f"offsets {creation.base} " in doctor.stdout
    stopped.launch().logged(f"glasslog verify --accept-loss {folder}")
    assert stopped.process.wait(60) == 1

    assert "only voter" in glasslog("verify", "--accept-loss", folder, "--yes", code=1).stderr
    done = glasslog("verify", "--accept-loss", folder, "--force", "--yes")

    assert f"from offset {creation.base} on are undone" in done.stdout
    assert numbers(stopped.start()) == list(range(COUNT))
    assert "later" not in stopped.run("topic", "list").stdout
    assert "damaged" not in stopped.log()


def test_the_directory_of_a_zookeeper_server_is_checked(cluster, glasslog):
    server = cluster.ensemble(1).node(1)
    glasslog("verify", server.data)
    flip(next(server.stop().data.rglob(f"{FIRST}.log")), 15, bit=2)

    assert "wrong leader epoch" in glasslog("verify", server.data, code=1).stdout


def test_the_replica_that_differs_is_named_with_its_offsets(cluster):
    nodes = cluster(3)
    fill(nodes, "--replication-factor", 3)
    nodes.run("topic", "create", "other", "--replication-factor", 3)
    nodes.run("produce", "other", input="\n".join(VALUES[:2] + VALUES[:2] + VALUES[4:]) + "\n")
    eventually(lambda: "180 batches" in nodes.run("verify").stdout, "not all batches are compared")
    node = nodes.node(3).stop()
    assert "orders-0 on node 3: cannot be read" in nodes.node(1).run("verify", "orders", code=1).stdout
    # Each batch of the other topic has a right checksum, offset and epoch, so no broker can notice.
    ours, theirs = (list(batches.each(node.data / name)) for name in ("orders-0", "other-0"))
    segment = node.data / f"orders-0/{FIRST}.log"
    segment.write_bytes(segment.read_bytes().replace(
        ours[2].data + ours[3].data, b"".join(ours[at].data[:16] + theirs[at].data[16:] for at in (2, 3))))
    node.start()

    def compared():
        found = json.loads(nodes.run("verify", "orders", "--json", code=1).stdout)["findings"]
        return [(one["replica"], one["first_offset"], one["last_offset"]) for one in found]

    assert eventually(compared, "no difference is found") == [(3, 2, 3)]


@pytest.mark.manual
def test_a_visit_of_kafka_is_no_damage(stopped, glasslog):
    folder = stopped.data / "orders-0"
    flip(folder / f"{FIRST}.log", position_of(folder, 13) + 100)
    glasslog("verify", "--accept-loss", folder, "--force", "--yes")
    assert list(folder.glob("*.aside")) and list(stopped.data.glob("*.checked"))
    kafka = Kafka(stopped)
    try:
        kafka.start()
        eventually(lambda: stopped.run("produce", "orders", input="30\n"), "Kafka takes no record")
        admin = AdminClient({"bootstrap.servers": kafka.address, "log_level": 0})
        for deleted in admin.delete_records([TopicPartition("orders", 0, 5)]).values():
            deleted.result(60)
        served = numbers(stopped)
        kafka.stop()
    finally:
        kafka.end()
    assert served == [number for number in range(5, COUNT + 1) if number != 13]
    assert not list(stopped.data.glob("*/seal.deleted"))
    assert "no log has a seal" in glasslog("verify", stopped.data).stdout

    for _ in range(2):
        assert numbers(stopped.start()) == served
        assert "damaged" not in stopped.stop().log()

    assert "no log has a seal" not in glasslog("verify", stopped.data).stdout
