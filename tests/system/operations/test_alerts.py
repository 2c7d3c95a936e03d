"""Each alert fires for its failure, and `glasslog status` names the same runbook. With --long, the rules
keep their real times, and the healthy cluster is watched for an hour."""
import json
import re
import subprocess
import time

import pytest
from operations.mixed_load import MixedLoad, new_cluster
from operations.prometheus import DOCS, RULES, Prometheus
from storage.common import fill, frozen, small_disks
from tiered import common as tiered

from harness.protocol.requests import Peer, plain
from harness.waiting import eventually

pytestmark = pytest.mark.timeout(4500)

CONFIG = {"glasslog.reactors": 1, "broker.session.timeout.ms": 4000, "broker.heartbeat.interval.ms": 500,
          "offsets.topic.num.partitions": 1, "offsets.topic.replication.factor": 1,
          "transaction.state.log.num.partitions": 1, "transaction.state.log.replication.factor": 1,
          "transaction.state.log.min.isr": 1, "glasslog.disk.stall.timeout.ms": 3000}


class Watched:
    """A cluster under the eyes of Prometheus. Node 1 has the topic orders."""

    def __init__(self, cluster, kinds=1, config=None):
        self.cluster, self.nodes = cluster, cluster(kinds, {**CONFIG, **(config or {})}, start=False)
        self.node = self.nodes.node(1)

    def start(self):
        for node in self.nodes.nodes:
            node.open_http_port()
        self.nodes.start()
        self.peer = Peer(self.node)
        self.peer.create("orders")
        self.prometheus = self.cluster.adopt(Prometheus(self.nodes.nodes, self.cluster.options.full))
        self.prometheus.wait_for_scrapes()
        return self

    def run(self, line, **more):
        return self.node.run(*line.split(), **more)

    def expect(self, *alerts, meanwhile=lambda: None, is_in_status=True):
        began = time.monotonic()

        def have_fired():
            meanwhile()
            time.sleep(self.prometheus.minute / 5)
            return set(alerts) <= self.prometheus.fired()

        def status():
            return json.loads(self.run("status --json --request-timeout 2000", code=None).stdout)["findings"]

        eventually(have_fired, lambda: f"only {self.prometheus.fired()} have fired", 60 + 15 * self.prometheus.minute)
        print(f"{alerts} after {time.monotonic() - began:.0f} s; all so far: {sorted(self.prometheus.fired())}")
        if is_in_status:
            eventually(lambda: set(alerts) <= {one["runbook"] for one in status()}, status, 90)


@pytest.mark.quick
def test_each_alert_has_a_runbook_and_a_test(request):
    alerts = re.findall(r"alert: (\w+)", RULES)
    assert re.findall(r"(?m)^## (\w+)$", (DOCS / "how-to/runbooks.md").read_text()) == alerts
    assert re.findall(r"runbooks.html#(\w+)", RULES) == [name.lower() for name in alerts]
    assert [name for name in alerts if f'"{name}"' not in request.path.read_text()] == []


def test_a_healthy_cluster_fills_the_dashboard_and_raises_no_alert(cluster, glasslog, options):
    nodes = new_cluster(cluster, 3).start()
    site = cluster.adopt(MixedLoad(nodes, glasslog.path)).begin()
    prometheus = cluster.adopt(Prometheus(nodes.nodes, options.full)).wait_for_scrapes()

    site.work_until(time.monotonic() + options.count(20, 3600))

    assert prometheus.fired() == set()
    assert "is healthy" in nodes.run("status").stdout
    panels = json.loads((DOCS / "deploy/dashboard.json").read_text())["panels"]
    queries = [target["expr"] for panel in panels for target in panel.get("targets", [])]
    for query in queries:
        rows = prometheus.query(query.replace("$job", "glasslog").replace("$__rate_interval", "1m"))
        assert any(row["value"][1] != "NaN" for row in rows), query
    for counter in ("glasslog_compacted_bytes_total", "glasslog_share_deliveries_total",
                    "kafka_server_brokertopicmetrics_remotecopybytes_total", 'group:offset{consumergroup="workers"}',
                    'glasslog_transactions_total{outcome="aborted"}', "process_open_fds"):
        assert prometheus.query(f"{counter} > 0"), counter
    print(f"no alert, and all {len(queries)} queries have data")


def test_a_dead_broker(cluster):
    watched = Watched(cluster, ["combined", "broker"]).start()
    watched.run("topic create alone --replica-assignment 2")
    watched.run("topic create pair --replica-assignment 1:2 --config min.insync.replicas=2")
    watched.nodes.node(2).kill()
    watched.expect("NodeDown", "OfflinePartitions", "UnderMinIsr", "UnderReplicated")


def test_a_lost_majority(cluster):
    watched = Watched(cluster, ["combined", "controller"]).start()
    watched.nodes.node(2).kill()
    watched.expect("NoController")


def test_an_unclean_election(cluster):
    watched = Watched(cluster, ["combined", "broker", "broker"]).start()
    _, leader, follower = watched.nodes.nodes
    watched.run("topic create risky --replica-assignment 2:3 --config unclean.leader.election.enable=true")
    follower.stop()
    watched.run("produce risky", input="lost\n")
    leader.kill()
    follower.start()
    watched.expect("UncleanElection", is_in_status=False)
    follower.logged("risky-0 is given to this replica by an unclean election")


def test_a_disk_that_hangs_and_fills_up(cluster):
    watched = Watched(cluster)
    second = cluster.enter(small_disks())(watched.node, "second")
    watched.node.own_config["log.dirs"] = f"{watched.node.data},{second}"
    watched.start()
    with frozen(second):
        watched.run("topic create more --partitions 2")
        watched.expect("DiskStalled")
    fill(second.parent / "filler")
    watched.expect("DiskFull")


def test_a_failed_directory(cluster):
    watched = Watched(cluster)
    second = watched.node.scratch / "second"
    watched.node.own_config["log.dirs"] = f"{watched.node.data},{second}"
    watched.start()
    second.rename(second.with_name("gone"))
    second.touch()
    watched.run("topic create more --partitions 2", code=None)
    watched.expect("StorageOffline")


def test_a_damaged_segment(cluster):
    watched = Watched(cluster, config={"glasslog.scrub.interval.ms": 1000, "log.roll.ms": 1}).start()
    for _ in range(3):
        watched.run("produce orders", input="x" * 100 + "\n")
    with open(watched.node.data / f"orders-0/{0:020}.log", "r+b") as segment:
        segment.seek(100)
        segment.write(b"?")
    watched.expect("DamageFound")


def test_a_log_that_cannot_be_compacted(cluster):
    watched = Watched(cluster, config={"log.cleaner.backoff.ms": 100, "log.roll.ms": 1}).start()
    for _ in range(3):
        watched.run("produce orders --key-separator :", input="key:value\n")
    (watched.node.data / f"orders-0/{0:020}.log.cleaned/in-the-way").mkdir(parents=True)
    watched.run("config set --topic orders cleanup.policy=compact")
    watched.expect("CompactionFailed")


def test_a_missing_store_and_lost_metadata(cluster, tmp_path):
    store = tmp_path / "store"
    watched = Watched(cluster, config=tiered.directory_config(store, False)).start()
    topic = tiered.Topic(watched.node.address, "archive", tiered.TIERED)
    store.rmdir()
    topic.write(6)
    watched.expect("StoreErrors")
    store.mkdir()
    topic.configure({"local.retention.ms": 1})
    topic.wait_for(tiered.EARLIEST_LOCAL, 6)
    tiered.lose_metadata(watched.node)
    watched.expect("TieredMetadataLost")


def test_a_stuck_transaction_and_a_stuck_group(cluster):
    watched = Watched(cluster).start()
    peer = watched.peer
    peer.init_producer("till")
    till = peer.ask("InitProducerId", 4, transactional_id="till", transaction_timeout_ms=900_000)
    peer.produce("orders", plain(b"open", sender=(till.producer_id, till.producer_epoch, 0), is_transactional=True),
                 transactional_id="till")
    peer.commit("billing", "orders", 0)
    watched.expect("LongTransaction", "GroupStalled", meanwhile=lambda: peer.produce("orders", plain(b"more")))


def test_a_flood_of_groups(cluster):
    watched = Watched(cluster, config={"glasslog.groups.memory.bytes": 100_000}).start()
    watched.peer.commit("first", "orders", 0)
    offsets = [{"name": "orders", "partitions": [{"partition_index": 0, "committed_offset": 0}]}]
    watched.expect("LimitNear", meanwhile=lambda: [
        watched.peer.ask("OffsetCommit", 8, group_id=f"g{number}", topics=offsets) for number in range(200)])


def test_a_wrong_password_and_a_missing_right(cluster, glasslog):
    watched = Watched(cluster, config={
        "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
        "allow.everyone.if.no.acl.found": "true", "glasslog.anonymous.listeners": "PLAINTEXT,CONTROLLER",
        "sasl.enabled.mechanisms": "SCRAM-SHA-256"})
    address = watched.node.add_listener("SASL_PLAINTEXT")
    watched.start().run("acl add --user * --deny --operation Write --topic orders")
    login = ("security.protocol=SASL_PLAINTEXT", "sasl.mechanism=SCRAM-SHA-256", "sasl.username=eve", "sasl.password=x")

    def misbehave():
        watched.peer.try_produce("orders", plain(b"denied"))
        glasslog("topic", "list", "-b", address, *(f"--command-property={one}" for one in login), code=1)

    watched.expect("FailedLogins", "DeniedRequests", meanwhile=misbehave)


def test_a_certificate_near_its_end(cluster, tmp_path):
    pem = tmp_path / "server.pem"
    subprocess.run(["openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-subj", "/CN=localhost", "-days", "10",
                    "-keyout", pem, "-out", pem], check=True, capture_output=True)
    watched = Watched(cluster, config={"ssl.keystore.type": "PEM", "ssl.keystore.location": pem})
    watched.node.add_listener("SSL")
    watched.start().expect("CertificateExpiring")
