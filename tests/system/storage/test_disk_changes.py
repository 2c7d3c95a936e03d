"""An operator adds, loses and retires disks, as docs/how-to/manage-disks.md describes it."""
import shutil
import struct

import pytest

from harness.ports import free_address
from harness.protocol.questions import Connection, compact_array, compact_text
from harness.waiting import eventually

pytestmark = pytest.mark.timeout(180)

CLUSTER_ID = "Z2xhc3Nsb2ctZXhhbXBsZQ"


def use_disks(node, names):
    """Each letter is a log directory."""
    node.configure({"log.dirs": ",".join(str(node.scratch / name) for name in names)})
    return node


def new_node(cluster, settings, disks):
    node = cluster.configured(settings)
    node.config.setdefault("listeners", f"PLAINTEXT://{node.address}")
    return use_disks(node, disks)


def ask(node, question, *arguments, **more):
    with Connection(node.address, 30) as connection:
        return question(connection, *arguments, **more)


def serve(node):
    node.start()
    eventually(lambda: ask(node, Connection.metadata).brokers, "the node shows no broker")


def produce(node, count):
    node.run("produce", "orders", input="record\n" * count)


def move(node, disk):
    topic = compact_text("orders") + compact_array([struct.pack(">i", 0)]) + b"\0"
    directory = compact_text(str(node.scratch / disk)) + compact_array([topic]) + b"\0"
    ask(node, Connection.ask, 34, 2, compact_array([directory]) + b"\0")  # AlterReplicaLogDirs
    node.logged("moved orders-0")


@pytest.fixture
def nodes(cluster):
    """The controller, and the leader and the follower of orders-0, which has 100 records."""
    voter = free_address()
    common = {"controller.listener.names": "CONTROLLER", "controller.quorum.voters": f"9@{voter}",
              "broker.session.timeout.ms": 3000}
    controller = new_node(cluster, {**common, "process.roles": "controller", "node.id": 9,
                                    "listeners": f"CONTROLLER://{voter}"}, "a")
    brokers = [new_node(cluster, {**common, "process.roles": "broker", "node.id": number}, "ab")
               for number in (1, 2)]
    for node in (controller, *brokers):
        node.format("--ignore-formatted", "--cluster-id", CLUSTER_ID)
    controller.launch()
    for node in brokers:
        serve(node)
    ask(brokers[0], Connection.create_topic, "orders", replicas=[[1, 2]])
    produce(brokers[0], 100)
    return controller, *brokers


def test_a_replica_whose_unreported_move_ended_on_a_lost_disk_does_not_lead(nodes):
    controller, leader, follower = nodes
    follower.stop()
    controller.kill()
    move(leader, "b")
    leader.kill()

    use_disks(leader, "a")
    controller.launch()
    serve(leader)
    serve(follower)
    leader.logged("no log directory has the folder of orders-0")

    eventually(lambda: ask(follower, Connection.metadata).topics["orders"].partitions[0][1] == 2,
               "the replica with the records is not elected")
    assert (follower.scratch / "a/orders-0/00000000000000000000.log").stat().st_size > 0


def test_a_replica_that_was_moved_by_hand_from_a_retired_disk_leads_again(nodes):
    _, leader, follower = nodes
    move(leader, "b")
    follower.stop()
    produce(leader, 50)
    leader.stop()

    shutil.move(leader.scratch / "b/orders-0", leader.scratch / "a")
    use_disks(leader, "a")
    serve(leader)
    serve(follower)

    eventually(lambda: ask(leader, Connection.high_watermark, "orders", 0) == 150,
               "records are missing")


def test_a_directory_that_vanishes_is_not_created_again(nodes):
    _, leader, _ = nodes
    (leader.scratch / "b").rename(leader.scratch / "gone")

    ask(leader, Connection.create_topic, "more", replicas=[[1, 2], [1, 2]])

    leader.logged("log directory .*b has failed")
    assert not (leader.scratch / "b").exists()


def test_a_directory_that_is_emptied_has_failed(nodes):
    _, leader, follower = nodes
    move(leader, "b")

    (leader.scratch / "b/meta.properties").unlink()
    (leader.scratch / "b/meta.properties.checked").unlink()
    shutil.rmtree(leader.scratch / "b/orders-0")

    leader.logged("log directory .*b has failed.*it was removed or emptied")
    produce(follower, 50)
    assert ask(follower, Connection.high_watermark, "orders", 0) == 150


def test_a_failed_disk_is_replaced_and_its_replica_is_copied_again(nodes):
    _, leader, follower = nodes
    move(leader, "b")
    shutil.rmtree(leader.scratch / "b")
    leader.logged("log directory .*b has failed")
    assert "replace and format it" in follower.run("status", code=1).stdout
    produce(follower, 50)

    leader.stop()
    (leader.scratch / "b").mkdir()
    leader.format("--ignore-formatted", "--cluster-id", CLUSTER_ID)
    serve(leader)

    eventually(lambda: follower.run("status", code=None).returncode == 0, "the replica is not in sync")
    follower.run("verify", "orders")
    assert sorted(ask(follower, Connection.metadata).topics["orders"].partitions[0][4]) == [1, 2]


@pytest.mark.quick
def test_the_error_for_a_new_disk_names_the_command_that_adds_it(cluster, glasslog):
    node = new_node(cluster, {}, "a")
    serve(node)
    node.stop()
    use_disks(node, "ab")

    refused = glasslog("broker", node.config_path, code=None)
    assert "glasslog storage format --ignore-formatted" in refused.stderr
    assert (node.scratch / "a/.kafka_cleanshutdown").exists()
    node.format("--ignore-formatted", "--cluster-id",
                refused.stderr.split("--cluster-id ")[1].split()[0])

    serve(node)
