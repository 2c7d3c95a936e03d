"""Disks that hang, that another program fills, or that cannot be read, and a disk of its own for
the metadata log. Needs root."""
import os
import shutil
import time
import urllib.error
from concurrent.futures import ThreadPoolExecutor

import pytest
from confluent_kafka import KafkaException, TopicPartition
from confluent_kafka.admin import AdminClient
from storage.common import fill, frozen, mount, small_disks

from harness import web
from harness.waiting import eventually
from harness.zookeeper.ensemble import four_letters
from harness.zookeeper.zookeeper_server import Server

SOON = {"glasslog.disk.stall.timeout.ms": 2000}


@pytest.fixture
def disks():
    with small_disks() as add:
        yield add


def set_up(node, settings):
    node.open_http_port()
    node.own_config |= settings


def get(node, path):
    try:
        return web.get(node.http, path)
    except urllib.error.HTTPError as error:
        return error.read().decode()


def create(nodes, topic, *replicas):
    with nodes.node(1).ask() as connection:
        assert connection.create_topic(topic, replicas=list(replicas))[0] == 0, "no topic"
    nodes.wait_until_in_sync(topic)


def produce(nodes, topic, partition=0, milliseconds=25_000, **more):
    return nodes.run("produce", topic, "--partition", partition, "--delivery-timeout", milliseconds,
                     "--request-timeout", 1000, input="a record\n", **more)


def isr(node, topic, partition=0):
    with node.ask(node.broker) as connection:
        return sorted(connection.metadata().topics[topic].partitions[partition][4])


@pytest.mark.parametrize("replicas", [[1, 2, 3], [2, 1, 3]], ids=["leader", "follower"])
def test_a_directory_that_hangs_is_handed_over_and_the_other_goes_on(cluster, disks, replicas):
    nodes = cluster(3, SOON, start=False)
    one = nodes.node(1)
    second = disks(one, "second")
    set_up(one, {"log.dirs": f"{one.data},{second}"})
    nodes.start()
    create(nodes, "orders", replicas, replicas)
    hung = int(eventually(lambda: list(second.glob("orders-*")), "no replica")[0].name[-1])
    for partition in (0, 1):
        produce(nodes, "orders", partition)

    with frozen(second):
        produce(nodes, "orders", hung)
        produce(nodes, "orders", 1 - hung, milliseconds=3000)
        eventually(lambda: isr(one, "orders", hung) == [2, 3], "the replica stays in the ISR")
        assert isr(one, "orders", 1 - hung) == [1, 2, 3]
        assert "disk-stalled" in get(one, "/health")
        assert f'glasslog_log_directory_stalled{{directory="{second}"}} 1' in get(one, "/metrics")

    nodes.wait_until_in_sync("orders")
    assert "ready" in get(one, "/health")


def test_checkpoints_and_compaction_do_not_wait_for_another_directory(cluster, disks):
    nodes = cluster(1, {**SOON, "replica.high.watermark.checkpoint.interval.ms": 100,
                        "log.cleaner.backoff.ms": 100, "log.roll.ms": 1}, start=False)
    one = nodes.node(1)
    second = disks(one, "second")
    set_up(one, {"log.dirs": f"{one.data},{second}"})
    nodes.start()
    create(nodes, "table", [1], [1])
    hung = int(eventually(lambda: list(second.glob("table-*")), "no replica")[0].name[-1])

    def write(partition):
        for _ in range(3):
            nodes.run("produce", "table", "--partition", partition, "--key-separator", ":",
                      input="k:v\n")

    def has_line(directory, name, line):
        return line in (directory / f"{name}-offset-checkpoint").read_text()

    write(hung)
    with frozen(second):
        nodes.run("config", "set", "--topic", "table", "cleanup.policy=compact",
                  "min.cleanable.dirty.ratio=0")
        eventually(lambda: "disk-stalled" in get(one, "/health"), "no pass meets the frozen disk")
        for end in (3, 6):
            write(1 - hung)
            eventually(lambda n=end: has_line(one.data, "replication", f"table {1 - hung} {n}"),
                       "no high watermark is saved")
            eventually(lambda n=end: has_line(one.data, "cleaner", f"table {1 - hung} {n - 1}"),
                       "nothing is compacted")

    eventually(lambda: has_line(second, "cleaner", f"table {hung} 2"), "compaction does not resume")


def test_a_broker_starts_without_a_directory_that_has_become_read_only(cluster, disks):
    nodes = cluster(3, start=False)
    one = nodes.node(1)
    second = disks(one, "second")
    set_up(one, {"log.dirs": f"{one.data},{second}"})
    nodes.start()
    create(nodes, "orders", [1, 2, 3], [1, 2, 3])
    broken = int(eventually(lambda: list(second.glob("orders-*")), "no replica")[0].name[-1])
    one.stop()
    mount("-o", "remount,ro", second.parent)

    one.start()

    for partition in (0, 1):
        produce(nodes, "orders", partition)
    eventually(lambda: isr(one, "orders", 1 - broken) == [1, 2, 3], "the good directory is idle")
    assert isr(one, "orders", broken) == [2, 3]
    assert f"log directory {second} has failed" in one.log()
    one.stop()
    mount("-o", "remount,rw", second.parent)
    one.start()
    nodes.wait_until_in_sync("orders")


def test_a_metadata_log_on_a_disk_of_its_own_outlives_the_disk_of_the_data(cluster, disks):
    nodes = cluster(3, SOON, start=False)
    one = nodes.node(1)
    data = disks(one, "partitions")
    set_up(one, {"log.dirs": data, "metadata.log.dir": one.data})
    nodes.start()
    create(nodes, "orders", [1, 2, 3])
    produce(nodes, "orders")
    assert [path.name for path in data.iterdir() if path.is_dir()] == ["orders-0"]
    assert [path.name for path in one.data.iterdir() if path.is_dir()] == ["__cluster_metadata-0"]

    with frozen(data):
        produce(nodes, "orders")
        eventually(lambda: isr(one, "orders") == [2, 3], "the node does not follow the metadata")

    nodes.wait_until_in_sync("orders")
    one.stop()
    one.start()
    nodes.wait_until_in_sync("orders")
    assert ", clean shutdown" in one.log()


def test_a_topic_can_be_deleted_when_another_program_has_filled_all_disks(cluster, disks):
    nodes = cluster(3, start=False)
    for node in nodes.nodes:
        node.data = disks(node, "small", 8)
        set_up(node, {})
    nodes.start()
    create(nodes, "big", [1, 2, 3])
    create(nodes, "small", [1, 2, 3])
    nodes.run("produce", "big", input=("x" * 100_000 + "\n") * 20)
    os.sync()
    for node in nodes.nodes:
        fill(node.data.parent / "foreign")
    for node in nodes.nodes:
        eventually(lambda node=node: "disk-full" in get(node, "/health"), "not shown as full")
    assert "is full" in produce(nodes, "small", milliseconds=2000, code=1).stderr

    for node in nodes.nodes:
        node.kill()
    for node in nodes.nodes:
        node.launch()
    for node in nodes.nodes:
        node.wait_for_answer()
    nodes.run("topic", "delete", "big")

    produce(nodes, "small")
    nodes.wait_until_in_sync("small")


def test_a_replica_without_room_for_a_repair_hands_over_and_waits_for_it(cluster, disks):
    nodes = cluster(3, {"glasslog.scrub.interval.ms": 500}, start=False)
    one = nodes.node(1)
    one.data = disks(one, "small")
    nodes.start()
    create(nodes, "big", [1, 2, 3])
    create(nodes, "small", [1])
    nodes.run("produce", "big", input=("x" * 100_000 + "\n") * 70)
    foreign = one.data.parent / "foreign"
    foreign.write_bytes(bytes(shutil.disk_usage(one.data).free - 6_000_000))
    time.sleep(1.5)  # The node measures its free space once a second.
    segment, = one.data.glob("big-0/*.log")
    intact = segment.read_bytes()

    with open(segment, "r+b") as file:
        file.seek(150_000)
        file.write(b"y")

    eventually(lambda: isr(one, "big") == [2, 3], "the damaged replica goes on leading", 40)
    produce(nodes, "small")
    time.sleep(3)  # The replica must not use this time to give up its records.
    assert isr(one, "big") == [2, 3] and segment.stat().st_size == len(intact)
    foreign.unlink()
    nodes.wait_until_in_sync("big")
    assert segment.read_bytes() == intact
    assert "cannot repair" in one.log() and "no other replica" not in one.log()


def test_a_zookeeper_server_counts_damage_and_waits_for_room(cluster, disks):
    server = cluster(kind=Server, config="4lw.commands.whitelist=mntr\n", start=False)
    small = disks(server, "small", 8).parent
    server.config_path.write_text(server.config_path.read_text().replace(str(server.data), str(small)))
    server.start().zk("create", "/first", "1")
    server.stop()
    (small / "glasslog/__cluster_metadata-0/partition.metadata").unlink()
    server.start().zk("get", "/first")
    assert "zk_glasslog_damage_found\t1" in four_letters(server.address, "mntr")
    fill(small / "foreign")

    with ThreadPoolExecutor() as pool:
        created = pool.submit(server.zk, "create", "/second", "x" * 100_000)
        server.logged("the metadata log waits")
        (small / "foreign").unlink()
        created.result()


def test_a_durable_deletion_times_out_while_its_checkpoint_hangs(cluster, disks):
    nodes = cluster(1, {"glasslog.durable.acks": "true"}, start=False)
    one = nodes.node(1)
    apart = disks(one, "metadata")
    set_up(one, {"metadata.log.dir": apart})
    nodes.start()
    create(nodes, "orders", [1])
    produce(nodes, "orders")
    admin = AdminClient({"bootstrap.servers": nodes.bootstrap(), "log_level": 0})

    with frozen(apart), pytest.raises(KafkaException, match="REQUEST_TIMED_OUT"):
        for deleted in admin.delete_records([TopicPartition("orders", 0, 1)], operation_timeout=1).values():
            deleted.result(8)


def test_an_unreadable_partition_does_not_keep_a_broker_from_starting(cluster):
    nodes = cluster(3, start=False)
    one = nodes.node(1)
    set_up(one, {})
    nodes.start()
    create(nodes, "orders", [1, 2, 3], [1, 2, 3])
    produce(nodes, "orders")
    one.stop()
    # Permissions do not stop root, but a link to itself does.
    loop = one.data / "orders-0" / "00000000000000000009.log"
    loop.symlink_to(loop.name)

    one.start()
    produce(nodes, "orders")
    eventually(lambda: isr(one, "orders", 1) == [1, 2, 3], "the other partition has not returned")
    assert isr(one, "orders") == [2, 3]
    assert "replicamanager_offlinereplicacount 1" in get(one, "/metrics")
    assert "glasslog_storage_damage_found_total 0" not in get(one, "/metrics")

    loop.unlink()
    nodes.wait_until_in_sync("orders")
