#!/usr/bin/env python3
"""How the controller's fail-over grows with the number of partitions, in both modes.

Three brokers hold three replicas of each partition. The one that is the controller is killed.
Both modes first wait for timeouts, which are settings; what follows them is work. The columns are
these durations, in seconds:

    elected_s  from the kill until another broker is the controller
    ready_s    from the election until the new controller has created a topic
    leaders_s  from the end of the dead broker's session until every partition has a live leader
    total_s    from the kill until every partition has a live leader

In ZooKeeper mode, the end of the session causes the election. In KRaft, the new controller first
grants the dead broker a whole session, so it is taken to end one session after the election.
"""
import argparse
import concurrent.futures
import contextlib
import csv
import itertools
import os
import sys
import time
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.insert(1, str(Path(__file__).resolve().parents[2] / "system"))

from harness import place  # noqa: E402
from harness.cluster import Node  # noqa: E402
from harness.protocol import questions  # noqa: E402
from harness.zookeeper.brokers import WAIT_SECONDS, Brokers, ZooKeeperBrokers  # noqa: E402
from harness.zookeeper.ensemble import Ensemble  # noqa: E402

TABLE = place.ROOT / "docs" / "images" / "failover.csv"
COLUMNS = ("system", "partitions", "elected_s", "ready_s", "leaders_s", "total_s")
SYSTEMS = ("apache-zookeeper", "apache-kraft", "ours-zookeeper", "ours-kraft")
SIZES = (100, 1000, 3000, 10000)
PARTITIONS_PER_TOPIC = 100
SESSION_SECONDS = 6
POLL_SECONDS = 0.005
SETTLE_SECONDS = 2
HEAP = "2g"
CONFIG = {"auto.leader.rebalance.enable": "false", "log.index.size.max.bytes": 4096}
# By default Glasslog takes a refused connection for a crash, and skips both timeouts.
NO_SHORTCUTS = {"glasslog.fast.fence": "false", "glasslog.quorum.fast.election.ms": 0}


class KraftBrokers(Brokers):
    """Each broker is also a voter of the metadata quorum."""

    def __init__(self, binary, makers, config, heap="256m"):
        super().__init__(binary, config, heap)
        self.add_three(lambda number: Node(self, number, "combined"), makers)

    def controller(self):
        """The active controller, or None."""
        quorum = self.quorum()
        return quorum and self.node(quorum.leader)


@contextlib.contextmanager
def start(binary, system):
    makers, mode = system.split("-")
    if mode == "kraft":
        config = {**CONFIG, **NO_SHORTCUTS, "broker.session.timeout.ms": SESSION_SECONDS * 1000}
        with KraftBrokers(binary, makers, config, HEAP) as cluster:
            yield cluster
        return
    config = {**CONFIG, "zookeeper.session.timeout.ms": SESSION_SECONDS * 1000}
    with Ensemble(binary, is_apache=makers == "apache") as ensemble:
        with ZooKeeperBrokers(binary, makers, ensemble, config, HEAP) as cluster:
            yield cluster


def connect(node):
    return questions.Connection(node.broker, WAIT_SECONDS)


def led_by(view, node):
    """[(topic, index)] of the partitions that `node` leads in a Metadata response."""
    return [(name, row[0]) for name, topic in view.topics.items()
            for row in topic.partitions if row[1] == node.id]


def fill(cluster, count):
    """Creates `count` partitions, and waits until their leaders serve them."""
    ids = [node.id for node in cluster.nodes]
    for first in range(0, count, PARTITIONS_PER_TOPIC):
        name = f"topic-{first}"
        replicas = [ids[n % 3:] + ids[:n % 3] for n in range(first, first + PARTITIONS_PER_TOPIC)]
        cluster.create_topic(name, replicas)
        for node in cluster.nodes:
            led = [(name, index) for index, row in enumerate(replicas) if row[0] == node.id]
            with connect(node) as connection:
                cluster.wait(f"leaders of {name}", lambda: not connection.not_served(led))
    time.sleep(SETTLE_SECONDS)


def moment_without(cluster, failing, items):
    """When `failing(items)` was first empty. It polls with one item, so that polling costs the
    brokers little, and does not count the time of the last, complete request."""
    while True:
        asked = time.monotonic()
        left = failing(items)
        if not left:
            return asked
        cluster.wait(f"a leader of {left[-1]}", lambda: not failing(left[-1:]), POLL_SECONDS)


def moment_of_leaders(cluster, node, topics, orphans):
    """When `node` showed a live leader for every partition, and served those of `orphans` that it
    leads. Metadata alone is not enough: in KRaft it changes before the replicas do."""
    live = {one.id for one in cluster.running()}
    with connect(node) as connection:
        views = []

        def without_leader(names):
            views[:] = [connection.metadata(names)]
            return [name for name, topic in views[0].topics.items()
                    if topic.error or any(row[1] not in live for row in topic.partitions)]
        shown = moment_without(cluster, without_leader, topics)
        taken = sorted(orphans.intersection(led_by(views[0], node)))
        if not connection.not_served(taken):
            return shown
        return moment_without(cluster, connection.not_served, taken)


def moment_of_first_topic(cluster, controller):
    """When the new controller had created a topic, for which it needs the cluster's state."""
    names = (f"probe-{number}" for number in itertools.count())
    with connect(controller) as connection:
        def create():
            return connection.create_topic(next(names), 60000, [[controller.id]])[0] == 0
        cluster.wait("a new topic", create, POLL_SECONDS)
    return time.monotonic()


def measure(cluster, count):
    """The seconds of one fail-over, in the order of COLUMNS."""
    victim = cluster.controller()
    with connect(victim) as connection:
        view = connection.metadata()
    orphans = set(led_by(view, victim))
    assert len(orphans) >= count // 3, f"the controller leads only {len(orphans)} of {count}"
    killed = time.monotonic()
    victim.kill()
    with concurrent.futures.ThreadPoolExecutor() as pool:
        leaders = [pool.submit(moment_of_leaders, cluster, node, list(view.topics), orphans)
                   for node in cluster.running()]
        successor = cluster.wait("a new controller", cluster.controller, POLL_SECONDS)
        elected = time.monotonic()
        ready = moment_of_first_topic(cluster, successor)
        done = max(future.result() for future in leaders)
    # In ZooKeeper mode the end of the session causes the election. In KRaft the new controller
    # gives each broker a whole session.
    session_end = elected + (SESSION_SECONDS if isinstance(cluster, KraftBrokers) else 0)
    return elected - killed, ready - elected, done - session_end, done - killed


def read_table():
    """{(system, partitions): row}"""
    if not TABLE.exists():
        return {}
    with open(TABLE, encoding="ascii") as lines:
        return {(row["system"], int(row["partitions"])): row for row in csv.DictReader(lines)}


def store(row):
    rows = {**read_table(), (row["system"], row["partitions"]): row}
    with open(TABLE, "w", encoding="ascii") as out:
        writer = csv.DictWriter(out, COLUMNS, lineterminator="\n")
        writer.writeheader()
        writer.writerows(rows[key] for key in sorted(rows))


def run(options):
    """Replaces the rows of the systems in --only and the size in --count."""
    systems = options.only or SYSTEMS
    assert set(systems) <= set(SYSTEMS), f"--only takes {', '.join(SYSTEMS)}"
    for count, system in itertools.product([options.count] if options.count else SIZES, systems):
        began = time.monotonic()
        with start(options.broker_bin, system) as cluster:
            fill(cluster, count)
            print(f"{system}, {count} partitions: set up in {time.monotonic() - began:.0f} s")
            seconds = [f"{value:.3f}" for value in measure(cluster, count)]
            row = dict(zip(COLUMNS, (system, count, *seconds)))
            print("  " + ", ".join(f"{name} {row[name]}" for name in COLUMNS[2:]))
            store(row)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--broker-bin", metavar="PATH", type=os.path.abspath,
                        default=str(place.ROOT / "build" / "release" / "bin" / "glasslog"))
    parser.add_argument("--count", type=int, help="number of partitions; default: four sizes")
    parser.add_argument("--only", metavar="NAME,...", type=lambda text: text.split(","),
                        help=f"any of {', '.join(SYSTEMS)}")
    run(parser.parse_args())


if __name__ == "__main__":
    main()
