"""Each test tries one public bug report about another broker or client, on nodes of its own.

With --kafka they run on Apache Kafka, and a failure shows that it has the fault.
"""
import pytest
from reports.clusters import HostedCluster

from harness import admins, topics
from harness.cluster import kafka_command
from harness.tools import Tools

# The timers that tests wait for take a fraction of a second.
CONFIG = {
    "offsets.topic.replication.factor": 1, "offsets.topic.num.partitions": 2,
    "transaction.state.log.replication.factor": 1, "transaction.state.log.min.isr": 1,
    "transaction.state.log.num.partitions": 2, "group.initial.rebalance.delay.ms": 0,
    "group.min.session.timeout.ms": 500, "log.retention.check.interval.ms": 300,
    "log.cleaner.backoff.ms": 300, "log.initial.task.delay.ms": 0,
    "transaction.abort.timed.out.transaction.cleanup.interval.ms": 300}


class Site:
    """One node with an admin client, and a directory for the files of other clients."""

    def __init__(self, node, admin, scratch):
        self.node, self.address, self.admin, self.scratch = node, node.address, admin, scratch

    def name(self, *words):
        """A name for a topic, a group or a transactional id."""
        return topics.unique_name(*words)

    def topic(self, *words, partitions=1, configs=None):
        """Creates a topic that keeps its records unless `configs` has retention.ms."""
        return topics.create(self.admin, self.name(*words), partitions, configs)


@pytest.fixture(scope="session")
def java(options, tmp_path_factory):
    """With --kafka, the process in which all nodes run."""
    if not options.kafka:
        yield None
        return
    with open(tmp_path_factory.mktemp("kafka") / "kafka.log", "wb") as log, \
            Tools(kafka_command, log) as tools:
        yield tools


@pytest.fixture
def start(cluster, java):
    """Starts a cluster with CONFIG. Node 1 is broker and controller, the others are brokers."""
    def started(config=None, brokers=1):
        hosted = {"kind": HostedCluster, "java": java, "is_kafka": True} if java else {}
        kinds = ["combined"] + ["broker"] * (brokers - 1)
        return cluster(kinds, {**CONFIG, **(config or {})}, **hosted)
    return started


@pytest.fixture
def site(start, tmp_path):
    """Its node must still run after the test."""
    node = start().node(1)
    with admins.connect(node.address) as admin:
        yield Site(node, admin, tmp_path)
    node.check_alive()
