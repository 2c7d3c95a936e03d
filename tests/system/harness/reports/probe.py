"""What a probe is: a function that tries one public bug report on a running broker."""
from typing import Callable, NamedTuple

from harness import session as sessions


class Report(NamedTuple):
    name: str     # for --only: the name of the function, with dashes
    label: str    # such as KAFKA-12345 or sarama#123
    address: str
    tried: str
    probe: Callable


REPORTS = []


def report(label, address, tried):
    """Decorates a probe. It gets a Site, and returns a few words on what it saw. It raises Failure
    if the broker has the reported fault, or another one."""
    def register(probe):
        REPORTS.append(Report(probe.__name__.replace("_", "-"), label, address, tried, probe))
        return probe
    return register


class Site:
    """The one node that all probes share, as one probe sees it. A probe uses names of its own, and
    leaves the settings of the node as it found them. To restart a node, or to have a second one, it
    uses `cluster` (clusters.py)."""

    def __init__(self, session, node, admin, name, new_cluster):
        self.session = session
        self.node = node
        self.address = node.address
        self.admin = admin
        self.prefix = name
        self.cluster = new_cluster

    def check_alive(self):
        self.node.check_alive()

    def name(self, *words):
        """A name for a topic, a group or a transactional id."""
        return "-".join([self.prefix, *words, self.session.suffix])

    def topic(self, *words, partitions=1, configs=None):
        """Creates a topic that keeps its records unless `configs` has retention.ms."""
        return sessions.create(self.admin, self.name(*words), partitions, configs)
