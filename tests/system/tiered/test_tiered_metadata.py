"""__remote_log_metadata is cleaned, and can be rebuilt from the store."""
import pytest
from tiered import common
from tiered.common import EARLIEST, EARLIEST_LOCAL, LATEST, TIERED, Topic
from tiered.s3_server import S3Server

from harness.protocol.requests import Peer
from harness.waiting import eventually

METADATA = "__remote_log_metadata"


def stored_topic(node, name, count):
    topic = Topic(node.address, name, TIERED)
    topic.write(count)
    topic.configure({"local.retention.ms": 1})
    topic.wait_for(EARLIEST_LOCAL, count)
    return topic


@pytest.mark.parametrize("kind", [pytest.param("directory", marks=pytest.mark.quick), "s3"])
def test_lost_metadata_is_rebuilt(cluster, tmp_path, kind):
    store = tmp_path / "store"
    settings = cluster.enter(S3Server(store)).settings() if kind == "s3" else common.directory_config(store, False)
    node = cluster(1, {**common.broker_config(), **settings}).node(1)
    topic = stored_topic(node, "orders", 9)
    rebuild = ("storage", "rebuild", "-c", node.config_path)

    common.lose_metadata(node)
    node.logged("run glasslog storage rebuild")
    status = node.run("status", code=1).stdout
    assert "TieredMetadataLost" in status and "StoreErrors" not in status
    assert topic.fetch(0).error, "a reader must not skip the records"
    oldest = min(store.glob("orders-*/*.log"))
    intact = oldest.read_bytes()
    oldest.write_bytes(intact[:-1] + b"?")
    assert oldest.stem in node.run(*rebuild, code=1).stderr
    oldest.write_bytes(intact)
    assert "added 1 segment;" in node.run(*rebuild).stdout

    topic.check_records()
    topic.wait_for(topic.timestamp(4), 4)
    assert "of which 0 lack" in node.run(*rebuild).stdout
    topic.delete()
    eventually(lambda: not common.objects(store, "orders"), "the rebuilt segments are never deleted")


def lose_record(node, glasslog, offset):
    """Damages one batch of the only partition of the metadata, and gives it up."""
    node.stop()
    path = min(node.data.glob(f"{METADATA}-0/*.log"))
    content, end = bytearray(path.read_bytes()), 0
    for _ in range(offset + 1):
        end += 12 + int.from_bytes(content[end + 8:end + 12], "big")
    content[end - 2] ^= 1
    path.write_bytes(content)
    glasslog("verify", "--accept-loss", "--force", "--yes", path.parent)
    node.start()


@pytest.mark.parametrize("segment", [0, 1, 2])
@pytest.mark.parametrize("state", ["copying", "copied"])
def test_a_lost_record_costs_no_segment(cluster, glasslog, tmp_path, segment, state):
    node = cluster(config={**common.directory_config(tmp_path / "store", False),
                           "rlmm.config.remote.log.metadata.topic.num.partitions": 1})
    topic = stored_topic(node, "orders", 9)

    lose_record(node, glasslog, 2 * segment + (state == "copied"))

    if state == "copying":
        node.logged("run glasslog storage rebuild")
        assert "added 1 segment;" in node.run("storage", "rebuild", "-c", node.config_path).stdout
    topic.check_records()


def test_the_records_of_deleted_segments_go_although_older_segments_stay(cluster, tmp_path):
    node = cluster(config={**common.directory_config(tmp_path / "store", False),
                           "rlmm.config.remote.log.metadata.topic.num.partitions": 1,
                           "glasslog.remote.metadata.cleanup.interval.ms": 100})
    kept, peer = stored_topic(node, "kept", 6), Peer(node)
    stored_topic(node, "passing", 30).delete()

    eventually(lambda: peer.offset(METADATA, LATEST) - peer.offset(METADATA, EARLIEST) <= 8, "it is not cleaned")
    node.kill()
    node.start()
    kept.check_records()


def test_cleaning_waits_for_a_broker_that_cannot_read_the_result(cluster, tmp_path):
    nodes = cluster(1, {**common.directory_config(tmp_path / "store", False),
                        "rlmm.config.remote.log.metadata.topic.num.partitions": 1,
                        "glasslog.remote.metadata.cleanup.interval.ms": 100})
    node = nodes.node(1)
    # Without a store, it registers the same features as version 0.1.0.
    other = nodes.add("broker", {"remote.log.storage.system.enable": "false"}).start()
    nodes.wait_until_calm()
    other.stop()
    stored_topic(node, "passing", 9).delete()
    eventually(lambda: not common.objects(tmp_path / "store", "passing"), "the segments stay")
    stored_topic(node, "later", 9)
    node.logged(f"is not cleaned, because broker {other.id}")
    peer = Peer(node)
    assert peer.offset(METADATA, EARLIEST) == 0

    node.run("decommission", other.id)

    eventually(lambda: peer.offset(METADATA, EARLIEST) > 0, "it is not cleaned")
