"""Whole folders and directories that vanish, and files that vanish under a running node."""
import json
import shutil

import pytest
from confluent_kafka import TopicPartition
from confluent_kafka.admin import AdminClient
from storage.test_sick_disks import create, get, produce, set_up
from storage.test_verify import COUNT, fill, numbers

from harness.protocol import batches
from harness.waiting import eventually

DURABLE = {"glasslog.durable.acks": "true"}
EAGER = {"glasslog.scrub.interval.ms": 300}


@pytest.mark.parametrize("is_clean, is_emptied", [pytest.param(True, False, marks=pytest.mark.quick),
                                                  (False, False), (False, True)])
def test_the_only_replica_does_not_start_empty_without_its_files(cluster, glasslog, is_clean, is_emptied):
    nodes = cluster(1, DURABLE, start=False)
    node = nodes.node(1)
    set_up(node, {})
    nodes.start()
    fill(nodes)
    node.stop() if is_clean else node.kill()
    folder = node.data / "orders-0"
    shutil.rmtree(folder)
    if is_emptied:
        folder.mkdir()

    for _ in range(2):
        node.start()
        eventually(lambda: "damaged" in get(node, "/health"), "the loss is not shown", 15)
        assert produce(nodes, "orders", milliseconds=1200, code=None).returncode != 0
        node.stop()

    glasslog("verify", "--accept-loss", folder, "--force", "--yes")
    node.start()
    offset = json.loads(nodes.run("produce", "orders", "--json", input="next\n").stdout)["offset"]
    assert offset == COUNT or not is_clean


@pytest.mark.parametrize("is_outdated", [False, True], ids=["only-its-id", "outdated"])
def test_a_folder_without_its_committed_records_is_reported_after_a_crash(cluster, tmp_path, is_outdated):
    node = cluster(config={**DURABLE, "replica.high.watermark.checkpoint.interval.ms": 100})
    fill(node)
    folder = node.data / "orders-0"
    shutil.copytree(folder, tmp_path / "old", ignore=None if is_outdated else shutil.ignore_patterns("[!p]*"))
    node.run("produce", "orders", input="last\n")
    saved = node.data / "replication-offset-checkpoint"
    eventually(lambda: f"orders 0 {COUNT + 1}" in saved.read_text(), "no high watermark is saved")
    node.kill()
    shutil.rmtree(folder)
    shutil.copytree(tmp_path / "old", folder)

    node.start()

    node.logged(f"was committed up to {COUNT + 1}" if is_outdated else "this replica serves nothing")


def test_a_lone_node_restores_a_removed_segment_from_its_open_file(cluster):
    node = cluster(config={**DURABLE, **EAGER})
    fill(node)

    max(node.data.glob("orders-0/*.log")).unlink()

    node.logged("is repaired")
    node.run("produce", "orders", input=f"{COUNT}\n")
    assert numbers(node.stop().start()) == list(range(COUNT + 1))


@pytest.mark.parametrize("replicas", [[1, 2, 3], [2, 1, 3]], ids=["leader", "follower"])
def test_a_running_broker_copies_a_removed_folder_again(cluster, replicas):
    nodes = cluster(3, EAGER)
    create(nodes, "orders", replicas)
    produce(nodes, "orders")
    folder = nodes.node(1).data / "orders-0"

    shutil.rmtree(folder)

    eventually(lambda: list(batches.each(folder)), "the record is not copied", 40)
    nodes.wait_until_in_sync("orders")
    assert (folder / "partition.metadata").exists()


def test_a_missing_disk_of_the_metadata_log_is_not_formatted(cluster, glasslog, tmp_path):
    apart = tmp_path / "metadata"
    node = cluster(config={"metadata.log.dir": apart})
    fill(node)
    node.stop()
    for directory in (apart, node.data):
        assert "no damage" in glasslog("verify", directory).stdout

    shutil.rmtree(apart)
    node.launch()

    assert node.process.wait(20) != 0
    assert "mount its disk" in node.log() and not (apart / "meta.properties").exists()


def test_a_durable_node_keeps_a_deletion_after_a_crash(cluster):
    node = cluster(config=DURABLE)
    fill(node)
    admin = AdminClient({"bootstrap.servers": node.address, "log_level": 0})
    for deleted in admin.delete_records([TopicPartition("orders", 0, 5)]).values():
        deleted.result(30)

    node.kill()

    assert numbers(node.start()) == list(range(5, COUNT))


@pytest.mark.parametrize("lost", ["all-seals", "checkpoints"])
def test_the_last_leader_takes_no_records_from_the_others(cluster, lost):
    """Without any seal, the directory looks like Kafka's. Without checkpoints, nothing shows a lost end."""
    nodes = cluster(3)
    fill(nodes, "--replica-assignment", "1:2:3", "--config", "min.insync.replicas=2")
    last = nodes.node(1)
    for number in (3, 2, 1):
        nodes.node(number).stop()
    segments = sorted(last.data.glob("orders-0/*.log"))
    if lost == "all-seals":
        paths = [*last.data.glob("*/seal.deleted"), segments[0]]
    else:
        paths = [*last.data.glob("*-offset-checkpoint*"), last.data / "orders-0/seal.deleted", segments[-1]]
    for path in paths:
        path.unlink()

    for node in nodes.nodes:
        node.launch()
    nodes.wait_until_calm()

    eventually(lambda: len(list(batches.each(last.data / "orders-0"))) == COUNT, "the log is not copied", 60)
    nodes.wait_until_in_sync("orders")
    assert numbers(nodes) == list(range(COUNT))
