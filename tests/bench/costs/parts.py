"""The actions that growth.py measures. Each part builds a cluster of one size, and returns its costs."""
import contextlib
import itertools

from costs.calls import EARLIEST, LATEST, Client
from costs.meter import CONSTANT, LINEAR, ROUND_COUNT, MeteredCluster

PROBE = {"probe": [0]}
HEARTBEAT_MS = 10
SESSION_PARTITIONS_MAX = 10_000
# The cleaner runs only while a log can become due.
COMPACTED = (("cleanup.policy", "compact"), ("max.compaction.lag.ms", "86400000"))


def check_equal(found, wanted, what):
    assert found == wanted, f"{what}: {found}, not {wanted}"


def topics_of(options, count):
    """{name: indexes} with `count` partitions together."""
    size = options.topic_size
    return {f"t{first}": range(min(size, count - first)) for first in range(0, count, size)}


def shares_of(cluster, name):
    """{node: indexes of the partitions that it leads}; None unless exactly the nodes that run are
    in sync for all partitions, and one of them leads."""
    running = sorted(node.id for node in cluster.running())
    with Client(cluster.node(running[0])) as client:
        rows = client.metadata(name)
    shares = {}
    for index, leader, _, isr in rows:
        if leader not in running or sorted(isr) != running:
            return None
        shares.setdefault(cluster.node(leader), []).append(index)
    return shares or None


def wait_until_served(cluster, topics, timestamp=LATEST, offset=0):
    """Until the leader of each partition returns at least `offset`. Polls one topic at a time."""
    def is_served(name):
        shares = shares_of(cluster, name)
        for node, indexes in (shares or {}).items():
            with Client(node) as client:
                if min(client.offsets({name: indexes}, timestamp)) < offset:
                    return False
        return shares is not None
    for name in topics:
        cluster.wait(lambda name=name: is_served(name), f"serving {name}")


def wait_for_preferred_leaders(cluster, topics):
    with Client(cluster.node(1)) as client:
        for name in topics:
            cluster.wait(lambda name=name: all(leader == nodes[0] for _, leader, nodes, _
                                               in client.metadata(name)), f"balancing {name}")


def create(cluster, topics, configs=()):
    with Client(cluster.node(1)) as client:
        for name, indexes in topics.items():
            client.create(name, len(indexes), len(cluster.nodes), configs)
    wait_until_served(cluster, topics)


def find_coordinator(cluster):
    """Waits until a node has loaded the groups."""
    found = []

    def has_loaded():
        for node in cluster.running():
            with node.ask() as connection:
                if connection.coordinator("any") == node.id and connection.committed("any") == {}:
                    found.append(node)
        return found
    cluster.wait(has_loaded, "loading the groups")
    return found[0]


@contextlib.contextmanager
def started(options, node_count):
    """A cluster with the topic that measure_requests() uses, and a coordinator."""
    with MeteredCluster(options, node_count) as cluster:
        create(cluster, PROBE)
        create(cluster, {"compacted": [0]}, COMPACTED)
        find_coordinator(cluster)
        yield cluster


def measure_requests(cluster):
    """Requests for one partition or one group, whose work is the same at every size."""
    leader, = shares_of(cluster, "probe")
    with Client(leader) as client:
        cluster.repeat("produce to one partition", CONSTANT, lambda: client.produce(PROBE))
        cluster.repeat("fetch from one partition", CONSTANT, lambda: client.fetch(PROBE))
        cluster.repeat("metadata of one topic", CONSTANT, lambda: client.metadata("probe"))
    with Client(find_coordinator(cluster)) as client:
        member = client.join("probe")
        cluster.repeat("heartbeat of a member", CONSTANT,
                       lambda: check_equal(client.heartbeat(member), 0, "error of a heartbeat"))
        cluster.repeat("commit one offset", CONSTANT, lambda: client.commit(member, PROBE))
    return member


def on_all_leaders(cluster, topics, call):
    """A function that makes call(client, its partitions) on each of the present leaders."""
    shares = {}
    for name in topics:
        for node, indexes in shares_of(cluster, name).items():
            shares.setdefault(node, {})[name] = indexes

    def call_all():
        for node, share in shares.items():
            with Client(node) as client:
                call(client, share)
    return call_all


def measure_topics(cluster, topics):
    with cluster.once("create all", LINEAR):
        create(cluster, topics)
    cluster.repeat("produce to all", LINEAR, on_all_leaders(cluster, topics, Client.produce), 1)
    cluster.repeat("fetch from all", LINEAR, on_all_leaders(cluster, topics, Client.fetch), 1)
    with Client(cluster.node(1)) as client:
        cluster.repeat("metadata of all", LINEAR, client.metadata, 1)
    numbers = itertools.count()
    cluster.repeat("create one more", CONSTANT,
                   lambda: create(cluster, {f"more{next(numbers)}": [0]}), 1)


def measure_start(cluster, action, topics):
    """Of the nodes that do not run, until each partition is in sync and has its records."""
    with cluster.once(action, LINEAR):
        for node in cluster.nodes:
            if not node.is_running():
                node.launch()
        wait_until_served(cluster, topics, LATEST, 1)


def measure_retention(cluster, topics):
    with Client(cluster.node(1)) as client:
        with cluster.once("retention pass that empties all", LINEAR):
            client.configure_brokers("log.retention.ms", "1")
            wait_until_served(cluster, topics, EARLIEST, 1)
        client.configure_brokers("log.retention.ms", "604800000")


def partitions(options, count):
    topics = topics_of(options, count)
    with started(options, 1) as cluster:
        node = cluster.node(1)
        measure_topics(cluster, topics)
        with Client(node) as client:
            client.poll(topics_of(options, min(count, SESSION_PARTITIONS_MAX)), ROUND_COUNT)
            cluster.repeat("poll of idle partitions", CONSTANT, client.poll)
        measure_requests(cluster)
        node.kill()
        cluster.shorten_intervals()
        measure_start(cluster, "start after kill -9", topics)
        cluster.idle()
        node.process.terminate()
        cluster.wait(lambda: node.process.poll() is not None, "stopping")
        node.configure({"broker.heartbeat.interval.ms": HEARTBEAT_MS})
        measure_start(cluster, "start after a clean stop", topics)
        # A hundred heartbeats cost several times as much as the rest of an idle second.
        cluster.record("heartbeat of the broker", CONSTANT,
                       cluster.idle_load() * HEARTBEAT_MS / 1000)
        measure_retention(cluster, topics)
        return cluster.costs


def replicas(options, count):
    topics = topics_of(options, count)
    with started(options, 3) as cluster:
        measure_topics(cluster, topics)
        measure_requests(cluster)
        # The same at every size: the node with the active controller.
        victim = cluster.node(cluster.wait_until_calm()[0].leader)
        with cluster.once("fail-over after kill -9", LINEAR):
            victim.kill()
            wait_until_served(cluster, topics, LATEST, 1)
        measure_start(cluster, "start of that node, until in sync", topics)
        measure_retention(cluster, topics)
        for node in cluster.nodes:
            node.kill()
        cluster.shorten_intervals()
        measure_start(cluster, "start of all nodes after kill -9", topics)
        wait_for_preferred_leaders(cluster, topics)
        wait_until_served(cluster, topics)
        on_all_leaders(cluster, topics, Client.produce)()
        cluster.idle()
        return cluster.costs


def connections(options, count):
    with started(options, 1) as cluster, contextlib.ExitStack() as stack:
        node = cluster.node(1)
        awaited = {"awaited": [0]}
        create(cluster, awaited)
        clients = []
        with cluster.once("connect all, with a request", LINEAR):
            for _ in range(count):
                clients.append(stack.enter_context(Client(node)))
                clients[-1].metadata("probe")
        cluster.idle()
        with cluster.once("begin a waiting fetch on all", LINEAR), Client(node) as last:
            for client in clients:
                client.begin_fetch(awaited, 0)
            last.metadata("probe")
        cluster.idle("idle second while they wait")
        measure_requests(cluster)
        with cluster.once("produce one record that all receive", LINEAR), Client(node) as producer:
            producer.produce(awaited)
            for client in clients:
                client.end_fetch()
        files_left = cluster.costs["idle second"].files - count + 5  # logs that were opened meanwhile
        with cluster.once("close all", LINEAR):
            stack.close()
            cluster.wait(lambda: cluster.open_files() <= files_left, "closing")
        return cluster.costs


def groups(options, count):
    with started(options, 3) as cluster:
        coordinator = find_coordinator(cluster)
        with Client(coordinator) as client:
            with cluster.once("create all: join, sync, commit", LINEAR):
                for number in range(count):
                    client.commit(client.join(f"g{number}"), PROBE)
            cluster.repeat("list all", LINEAR,
                           lambda: check_equal(client.count_groups(), count, "groups"), 1)
        member = measure_requests(cluster)
        cluster.idle()

        def wait_for_member():
            with Client(find_coordinator(cluster)) as client:
                assert client.heartbeat(member) == 0, "the member is not in its group"
        with cluster.once("fail-over of the coordinator", LINEAR):
            coordinator.kill()
            wait_for_member()
        for node in cluster.running():
            node.kill()
        with cluster.once("start of all nodes after kill -9", LINEAR):
            for node in cluster.nodes:
                node.launch()
            wait_for_member()
        return cluster.costs
