"""What a released build has stored opens, whole. tests/golden/released has a folder of samples for each format.

A build of a release writes its samples with:

    pytest tests/system/released -m manual --older-bin PATH/glasslog -k VERSION
"""
import json
import os
import re
import subprocess
import tarfile

import pytest
from confluent_kafka import Consumer, KafkaError, Producer, TopicPartition

from harness.broker import Broker
from harness.cluster import Cluster
from harness.place import ROOT
from harness.programs import Command
from harness.waiting import eventually
from harness.zookeeper.ensemble import Ensemble

SAMPLES = ROOT / "tests/golden/released"
VERSIONS = ("0.1", "1.0")
SITES = ("node", "killed-node", "cluster", "zookeeper", "tiers")
CENTURY_MINUTES = 52_560_000
CONFIG = {"offsets.topic.num.partitions": 1, "transaction.state.log.num.partitions": 1,
          "offsets.retention.minutes": CENTURY_MINUTES, "log.retention.ms": -1, "log.cleaner.backoff.ms": 200,
          "log.index.size.max.bytes": 4096}
TIERS = {"remote.log.storage.system.enable": "true", "remote.log.manager.task.interval.ms": 100,
         "log.retention.check.interval.ms": 100, "log.segment.delete.delay.ms": 0,
         "rlmm.config.remote.log.metadata.topic.num.partitions": 1,
         "rlmm.config.remote.log.metadata.topic.replication.factor": 1}
TOPICS = {"plain": 2, "table": 1, "payments": 1}  # with their partitions


class Site:
    """The servers of one sample, not yet started. `folders` has all that they store, by its name in the archive."""

    def __init__(self, factory, binary, kind, place):
        self.kind, self.folders, self.ensemble = kind, {}, None
        config = dict(CONFIG)
        if kind == "zookeeper":
            self.ensemble = factory.adopt(Ensemble(binary, 1))
            self.folders["zookeeper"] = self.ensemble.nodes[0].data
            config |= {"zookeeper.connect": self.ensemble.connect_string(), "broker.id": 1,
                       "zookeeper.session.timeout.ms": 2000, "offsets.topic.replication.factor": 1,
                       "transaction.state.log.replication.factor": 1, "transaction.state.log.min.isr": 1}
        if kind == "tiers":
            self.folders["store"] = place / "store"
            self.folders["store"].mkdir()
            config |= TIERS | {"rsm.config.dir": place / "store"}
        is_cluster = kind == "cluster"
        made = Cluster(binary, ["combined"] * 3, config, is_static=True) if is_cluster else Broker(binary, config)
        self.servers = factory.adopt(made)
        self.nodes = made.nodes if is_cluster else [made]
        self.folders |= {f"node-{number}": node.data for number, node in enumerate(self.nodes, 1)}

    def start(self, is_new):
        if self.ensemble:
            self.ensemble.start()
        if self.kind == "cluster" and not is_new:
            self.servers.format = lambda *_: None
        self.servers.start()

    def stop(self):
        for node in self.nodes:
            node.kill() if self.kind == "killed-node" or node is not self.nodes[0] else node.stop()
        if self.ensemble:
            self.ensemble.nodes[0].stop()


def fill(site):
    run, servers = site.servers.run, {"bootstrap.servers": site.servers.bootstrap(), "log_level": 0}
    tiered = ["remote.storage.enable=true", "local.retention.ms=1", "segment.ms=100"] if site.kind == "tiers" else []
    settings = {"plain": tiered, "payments": ["max.message.bytes=123456"],
                "table": ["cleanup.policy=compact", "segment.ms=100", "min.cleanable.dirty.ratio=0.01"]}
    for topic, partitions in TOPICS.items():
        run("topic", "create", topic, "--partitions", partitions, "--replication-factor", len(site.nodes),
            *(word for one in settings[topic] for word in ("--config", one)))
    for codec in ("none", "gzip", "snappy", "lz4", "zstd"):
        producer = Producer(servers | {"compression.type": codec, "enable.idempotence": True})
        for number in range(20):
            producer.produce("plain", f"{codec} pão {number}", partition=number % 2, headers={"origin": "sample"})
        assert producer.flush(60) == 0
    writer = Producer(servers | {"transactional.id": "till"})
    writer.init_transactions(60)
    for value, end in (("paid", writer.commit_transaction), ("aborted", writer.abort_transaction),
                       ("paid again", writer.commit_transaction)):
        writer.begin_transaction()
        writer.produce("payments", value)
        writer.flush(60)
        end(60)

    def has_cleaned():
        """Each round lets the segments roll."""
        for key, value in (("kept", "new"), ("gone", None)):
            producer.produce("table", value, key)
        producer.produce("plain", "later", partition=0)
        assert producer.flush(60) == 0
        is_tiered = not tiered or not (site.nodes[0].data / f"plain-0/{0:020}.log").exists()
        return is_tiered and all(value != "old" for _, _, _, value, _ in read(site, "table", 0))

    for key in ("kept", "gone"):
        producer.produce("table", "old", key)
    eventually(has_cleaned, "nothing is compacted, or copied to the store")
    group = Consumer(servers | {"group.id": "readers"})
    group.commit(offsets=[TopicPartition("plain", 0, 7), TopicPartition("plain", 1, 50)], asynchronous=False)
    group.close()


def read(site, topic, partition):
    consumer = Consumer({"bootstrap.servers": site.servers.bootstrap(), "group.id": "unused", "log_level": 0,
                         "enable.auto.commit": False, "enable.partition.eof": True, "fetch.wait.max.ms": 20})
    consumer.assign([TopicPartition(topic, partition, 0)])
    records = []
    while not (message := consumer.poll(60)).error():
        key, value = (None if one is None else one.decode() for one in (message.key(), message.value()))
        records.append([message.offset(), message.timestamp()[1], key, value, repr(message.headers())])
    assert message.error().code() == KafkaError._PARTITION_EOF
    consumer.close()
    return records


def contents(site):
    """What clients see. Compaction and the expiry of a tombstone leave it the same."""
    found = {f"{topic}-{at}": read(site, topic, at) for topic, count in TOPICS.items() for at in range(count)}
    last = {record[2]: record for record in found["table-0"]}
    found["table-0"] = [record for record in last.values() if record[3] is not None]
    group = Consumer({"bootstrap.servers": site.servers.bootstrap(), "group.id": "readers", "log_level": 0})
    found["committed"] = [one.offset for one in group.committed([TopicPartition("plain", at) for at in (0, 1)], 60)]
    group.close()
    found["has its setting"] = "123456" in site.servers.run("topic", "describe", "payments").stdout
    return found


def pack(path, folders):
    path.parent.mkdir(parents=True, exist_ok=True)
    with tarfile.open(path, "w:xz") as archive:
        for name, folder in folders.items():
            # The lock file only reserves space.
            archive.add(folder, name, filter=lambda one: None if one.name.endswith("/.lock") else one)


def unpack(version, name, place):
    with tarfile.open(SAMPLES / version / f"{name}.tar.xz") as archive:
        archive.extractall(place)
    return place


def shown_events(glasslog, trace):
    return len(glasslog("sim", "trace", "show", trace).stdout.splitlines())


@pytest.fixture
def released(options):
    if not options.older_bin:
        pytest.skip("it needs --older-bin")
    return os.path.abspath(options.older_bin)


@pytest.mark.manual
@pytest.mark.parametrize("kind", SITES)
@pytest.mark.parametrize("version", VERSIONS)
def test_write_directories(cluster, released, tmp_path, version, kind):
    site = Site(cluster, released, kind, tmp_path)
    site.start(is_new=True)
    fill(site)
    expected = tmp_path / "contents.json"
    expected.write_text(json.dumps(contents(site)))
    if kind == "node" and version != "0.1":
        site.servers.run("backup", tmp_path / "backup")
        pack(SAMPLES / version / "backup.tar.xz", {"backup": tmp_path / "backup", expected.name: expected})
    site.stop()
    pack(SAMPLES / version / f"{kind}.tar.xz", site.folders | {expected.name: expected})


@pytest.mark.manual
@pytest.mark.parametrize("version", VERSIONS)
def test_write_traces(released, tmp_path, version):
    older = Command(released)
    for lesson in ("leader-crash", "zombie", "two-controllers"):
        older("sim", "run", lesson, "--trace", tmp_path / f"{lesson}.trace")
    with Broker(released, arguments=["--trace", tmp_path / "broker.trace"]) as node:
        node.run("topic", "create", "orders")
    counts = {trace.name: shown_events(older, trace) for trace in tmp_path.glob("*.trace")}
    (tmp_path / "events.json").write_text(json.dumps(counts))
    pack(SAMPLES / version / "traces.tar.xz", {one.name: one for one in tmp_path.iterdir()})


@pytest.mark.quick
@pytest.mark.parametrize("kind", SITES)
@pytest.mark.parametrize("version", VERSIONS)
def test_directories_have_their_records_and_take_more(cluster, glasslog, tmp_path, version, kind):
    sample = unpack(version, kind, tmp_path / "sample")
    site = Site(cluster, glasslog.path, kind, tmp_path)
    for name, folder in site.folders.items():
        subprocess.run(["cp", "-aT", sample / name, folder], check=True)

    site.start(is_new=False)

    assert contents(site) == json.loads((sample / "contents.json").read_text())
    site.servers.run("produce", "payments", input="today\n")
    assert read(site, "payments", 0)[-1][3] == "today"
    assert not any("is damaged" in node.log() for node in site.nodes)


@pytest.mark.quick
@pytest.mark.parametrize("version", VERSIONS[1:])
def test_a_disk_that_is_lost_during_the_upgrade_is_noticed(cluster, glasslog, tmp_path, version):
    site = Site(cluster, glasslog.path, "zookeeper", tmp_path)
    subprocess.run(["cp", "-aT", unpack(version, "zookeeper", tmp_path) / "zookeeper", site.folders["zookeeper"]],
                   check=True)

    site.start(is_new=False)

    eventually(lambda: "empty directory" in site.nodes[0].log(), "the controller takes the broker for the same")
    assert "offline" in site.servers.run("topic", "describe", "payments").stdout


@pytest.mark.quick
def test_a_full_directory_that_gets_its_first_id_keeps_its_partitions(cluster, glasslog, tmp_path):
    site = Site(cluster, glasslog.path, "zookeeper", tmp_path)
    site.start(is_new=True)
    node, identity = site.nodes[0], site.nodes[0].data / "meta.properties"
    node.run("produce", "orders", "--create-topic", input="kept\n")
    for number, line in enumerate(("", "directory.id=MkU3OEVBNTcwNTJENDM2Qg\n")):
        node.stop()
        identity.write_text(re.sub("directory.id=.*\n", "", identity.read_text()) + line)
        identity.with_suffix(".properties.checked").unlink()

        node.start()
        node.run("topic", "create", f"later-{number}")  # The controller then stores what it knows of the broker.

    assert node.run("consume", "orders", "--from-beginning", "--max-messages", 1).stdout == "kept\n"


@pytest.mark.quick
@pytest.mark.parametrize("version", VERSIONS)
def test_traces_have_all_their_events(glasslog, tmp_path, version):
    counts = json.loads((unpack(version, "traces", tmp_path) / "events.json").read_text())

    assert len(counts) == 4
    assert {name: shown_events(glasslog, tmp_path / name) for name in counts} == counts


@pytest.mark.quick
@pytest.mark.parametrize("version", VERSIONS[1:])
def test_a_backup_restores_its_records(cluster, glasslog, tmp_path, version):
    expected = json.loads((unpack(version, "backup", tmp_path) / "contents.json").read_text())
    site = Site(cluster, glasslog.path, "node", tmp_path)
    site.start(is_new=True)

    site.servers.run("restore", tmp_path / "backup")

    def without_offsets(found):
        return {name: [one[1:] for one in value] if name[-1].isdigit() else value for name, value in found.items()}
    assert without_offsets(contents(site)) == without_offsets(expected)
