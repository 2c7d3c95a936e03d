"""Applications of every kind on one cluster, and the proof that they have lost nothing."""
import functools
import subprocess
import time

from seams import checks
from seams.audit import audit, check_transactions, wait_for_copies
from seams.loads import Copier, Member, Transactor, Writer
from seams.site import Site

from harness.secured import STORES

CONFIG = {
    "glasslog.reactors": 2, "auto.create.topics.enable": "false", "min.insync.replicas": 2,
    "broker.session.timeout.ms": 4000, "broker.heartbeat.interval.ms": 500, "replica.lag.time.max.ms": 5000,
    "offsets.topic.num.partitions": 1, "transaction.state.log.num.partitions": 1,
    "share.coordinator.state.topic.num.partitions": 1, "group.initial.rebalance.delay.ms": 0,
    "log.cleaner.backoff.ms": 1000, "log.retention.check.interval.ms": 1000,
    "remote.log.storage.system.enable": "true", "remote.log.manager.task.interval.ms": 1000,
    "rlmm.config.remote.log.metadata.topic.num.partitions": 1}
TIERED = {"remote.storage.enable": "true", "segment.ms": "5000", "local.retention.ms": "5000"}


def new_cluster(cluster, kinds, config=None):
    """Not started yet. It has tiered storage and metrics, and node 1 has a listener with TLS."""
    nodes = cluster(kinds, {**CONFIG, **(config or {})}, start=False)
    nodes.store = nodes.config["rsm.config.dir"] = nodes.scratch / "store"
    nodes.store.mkdir()
    for node in nodes.nodes:
        node.open_http_port()
    first = nodes.node(1)
    first.add_listener("SSL")
    first.own_config |= {"ssl.keystore.location": STORES / "server.p12", "ssl.keystore.password": "secret"}
    return nodes


class CommandLoad(Copier):
    """A command of glasslog that runs until the end. Its output goes to the file `path`."""

    def __init__(self, site, name, line):
        self.name, self.path = name, site.cluster.scratch / f"{name}.out"
        self.command = [site.binary, *line.split(), "-b", site.servers]

    def start(self):
        with open(self.path, "w") as output:
            self.process = subprocess.Popen(self.command, stdout=output, stderr=subprocess.STDOUT)

    def check(self):
        assert self.process.poll() is None, f"{self.name} has ended: {self.path.read_text()[-1000:]}"


class SteadyTransactor(Transactor):
    def step(self):
        super().step()
        self.stopping.wait(0.6)


class MixedLoad(Site):
    """Producers, transactions, groups of three protocols, compaction, retention and tiers."""

    def begin(self):
        self.prepare()
        self.create("orders")
        self.create("copies")
        self.create("table", config={"cleanup.policy": "compact", "segment.ms": "5000",
                                     "min.cleanable.dirty.ratio": "0.1"})
        self.create("archive", config=TIERED)
        self.create("bulk", config={**TIERED, "retention.ms": "60000"})
        self.topics.remove("bulk")  # Its records expire, so the audit cannot compare them.
        self.glasslog("config", "set", "--group", "workers", "share.auto.offset.reset=earliest")
        new_writer = functools.partial(Writer, self.servers, per_second=20, linger_ms=1000)
        self.writer = self.start(new_writer("writer", "orders"))
        self.table = self.start(new_writer("table", "table", is_table=True))
        self.archive = self.start(new_writer("archive", "archive"))
        self.transactor = self.start(SteadyTransactor(self.servers, "transactor", ["orders"]))
        self.members = [self.start(Member(self.servers, protocol, "orders", protocol=protocol))
                        for protocol in ("classic", "consumer")]
        self.start(Copier(self.cluster, "orders", "copies"))
        self.worker = self.start(CommandLoad(self, "worker", "consume archive --share workers"))
        self.start(CommandLoad(self, "bulk", "perf produce bulk -n 10000000 --rate 50 --record-bytes 10000 "
                                             "--linger 500 --batch-bytes 500000"))
        self.let_work()
        return self

    def let_work(self, *chosen, count=4):
        super().let_work(*chosen, count=count)

    def work_until(self, moment):
        while time.monotonic() < moment:
            self.wait_until(lambda: True, "")  # This checks the nodes and the loads.
            time.sleep(0.25)

    def check_nothing_lost(self):
        """Ends the load, and returns the number of records that every replica has been checked for."""
        self.stop(self.writer, self.transactor, self.archive)
        wait_for_copies(self, "orders", "copies")
        wanted = {record.value for record in self.writer.records + self.transactor.committed}
        self.wait_until(lambda: all(wanted == {record.value for record in one.received} for one in self.members),
                        "a group has not received exactly the committed records")
        jobs = {record.value for record in self.archive.records}
        self.wait_until(lambda: jobs <= set(self.worker.path.read_text().split()), "the share group lacks records")
        for logs in audit(self, [self.transactor], self.members, ["table"], tiered=["archive"]):
            checks.check_acknowledged(logs["orders"], self.writer.records)
            checks.check_acknowledged(logs["archive"], self.archive.records)
            check_transactions(logs, [self.transactor], ["orders"])
            checks.check_copies(logs["orders"], logs["copies"])
            checks.check_table(logs["table"], self.table.records)
        return len(wanted) + len(jobs) + len(self.table.records)
