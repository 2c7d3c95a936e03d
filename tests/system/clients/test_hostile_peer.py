"""A hostile peer at every listener of three nodes, while clients produce and consume.

The listeners for clients and controllers receive every API that they advertise, with the contents
of lies.py. The HTTP port receives malformed requests, and the trace socket watchers that write and
do not read. No node may end or outgrow its memory, the quorum and all partitions must have leaders
soon after the peer is gone, and every acknowledged record must be on all replicas.

--count: seconds of the attack. --only: any of broker, controller, http, trace.
"""
import base64
import collections
import contextlib
import random
import select
import socket
import struct
import time

import pytest

from harness import admins, topics
from harness.cluster import Cluster
from harness.loads import traffic
from harness.ports import free_port
from harness.protocol import batches, lies, wire
from harness.protocol.questions import compact_text
from harness.waiting import eventually

SECONDS = 8
SECONDS_FULL = 600
PER_SECOND = 400
PER_SECOND_FULL = 150
SHARES = {"broker": 25, "controller": 25, "http": 1, "trace": 1}
FAVOURITES = (0, 1, 52, 53, 54)  # Produce, Fetch, and the requests of elections
ADD_RAFT_VOTER = 80
EPOCH_MAX = 1_000_000
LEADER_SECONDS = 2
ANSWER_SECONDS = 0.01
ABANDONED_MAX = 60
PARTITIONS = 3
MEMORY_MIB = 128
CONFIG = {"default.replication.factor": 3, "num.partitions": 2,
          "glasslog.reactors": 2, "offsets.topic.num.partitions": 3,
          "group.initial.rebalance.delay.ms": 0, "queued.max.request.bytes": MEMORY_MIB << 20,
          "socket.request.max.bytes": 16 << 20, "glasslog.groups.memory.bytes": 8 << 20}
HTTP_REQUESTS = (
    b"GET /metrics HTTP/1.1\r\nHost: x\r\n\r\n" * 20,
    b"GET /health HTTP/1.1\r\nHost: x\r\nContent-Length: 99999999999999\r\n\r\n",
    b"GET /health HTTP/1.1\r\nHost: x\r\nContent-Length: -1\r\n\r\n",
    b"POST /metrics HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\nffffffffffffffff\r\n",
    b"GET /" + b"%00../" * 10_000 + b" HTTP/1.1\r\n\r\n",
    b"HEAD /metrics HTTP/9.9\r\n" + b"Cookie: a=b\r\n" * 5_000,
    b"GET /met",
)


class MonitoredCluster(Cluster):
    """Each node has an HTTP port."""

    def format(self, nodes, release=None, is_late=False):
        for node in nodes:
            node.http = f"127.0.0.1:{free_port()}"
            node.configure({"glasslog.metrics.listener": node.http})
        super().format(nodes, release, is_late)


@pytest.mark.serial
@pytest.mark.timeout(1200)
def test_a_hostile_peer_does_not_disturb_clients(cluster, options):
    nodes = cluster(3, CONFIG, kind=MonitoredCluster)
    topic = topics.unique_name()
    with admins.connect(nodes.bootstrap()) as admin:
        for name in (*lies.OWN_TOPICS, topic):
            admin.create(name, PARTITIONS, {"min.insync.replicas": "2"}, replicas=3)
    nodes.wait_until_in_sync(topic)
    with contextlib.closing(Witnesses(nodes, topic)) as witnesses:
        witnesses.wait_for_service()
        before = [node.memory_kib() for node in nodes.nodes]
        with contextlib.closing(Peer(nodes, witnesses, options.seed)) as peer:
            peer.attack(options.only or list(SHARES),
                        options.count(SECONDS, SECONDS_FULL),
                        PER_SECOND_FULL if options.full else PER_SECOND)
            peer.propose_silent_voter()
        wait_for_leaders(nodes, topic)
        peer.report()
        witnesses.finish()
    for node, start in zip(nodes.nodes, before):
        check_node(node, start)
    check_election(nodes)


def check_election(cluster):
    """Used-up epochs and false addresses of voters do their harm only at the next election."""
    quorum = cluster.quorum()
    assert quorum and sorted(quorum.voters) == [1, 2, 3], f"the quorum is {quorum}"
    assert quorum.epoch < EPOCH_MAX, f"the peer has raised the epoch to {quorum.epoch}"
    cluster.node(quorum.leader).kill()
    eventually(cluster.quorum, "the other two nodes elect no leader")


def wait_for_leaders(cluster, topic):
    began = time.monotonic()
    eventually(cluster.quorum, "the quorum has no leader")
    eventually(lambda: sum(row[1] >= 0 for row in cluster.topic(topic)) == PARTITIONS,
               f"a partition of {topic} has no leader")
    took = time.monotonic() - began
    print(f"  all had leaders {took:.2f} s after the peer was gone")
    assert took <= LEADER_SECONDS, f"allowed are {LEADER_SECONDS} s"


def check_node(node, start_kib):
    def is_healthy():
        with wire.connect(node.http) as stream:
            stream.sendall(b"GET /health HTTP/1.0\r\n\r\n")
            return b" 200 " in stream.recv(100)

    def creates_topic():
        with node.ask() as connection:
            return connection.create_topic(f"after-{time.monotonic_ns()}")[0] == 0

    node.check_alive()
    eventually(is_healthy, f"node {node.id} is not healthy")
    eventually(creates_topic, f"no topic can be created through node {node.id}")
    grown = (node.memory_kib("VmHWM") - start_kib) // 1024
    print(f"  node {node.id}: {start_kib // 1024} MiB before, at most {grown} MiB more")
    assert grown < MEMORY_MIB, f"allowed are {MEMORY_MIB} MiB more"


def port_of(address):
    return int(address.rsplit(":", 1)[1])


class Peer:
    """Sends one request at a time. Connections without a quick response stay open, unread."""

    def __init__(self, cluster, witnesses, seed):
        self.cluster, self.witnesses = cluster, witnesses
        self.chance = random.Random(seed)
        self.layouts = lies.layouts(cluster.binary)
        self.apis = {kind: wire.api_versions(getattr(cluster.node(1), kind))
                     for kind in ("broker", "controller")}
        self.turns = {kind: [] for kind in self.apis}
        self.streams = {}  # by address
        self.abandoned = collections.deque()
        self.sent, self.outcomes = collections.Counter(), collections.Counter()
        ports = [port_of(one) for n in cluster.nodes for one in (n.broker, n.controller)]
        self.facts = lies.Facts(cluster.id, ports, {}, cluster.wait_until_calm()[0], [])

    def attack(self, kinds, seconds, per_second):
        end = time.monotonic() + seconds
        while (began := time.monotonic()) < end:
            if self.sent.total() % 50 == 0:
                self.learn()
            kind, = self.chance.choices(kinds, [SHARES[one] for one in kinds])
            self.sent[kind] += 1
            with contextlib.suppress(OSError):
                self.visit(kind, self.chance.choice(self.cluster.nodes))
            for node in self.cluster.nodes:
                node.check_alive()
            time.sleep(max(0.0, began + 1 / per_second - time.monotonic()))

    def propose_silent_voter(self):
        """Through a broker that forwards it. Random requests are rarely valid enough to wait."""
        listener = compact_text("CONTROLLER") + compact_text("127.0.0.1") + struct.pack(">Hx", 1)
        body = compact_text(self.cluster.id) + struct.pack(">ii16s", 2**31 - 1, 9, b"directory")
        self.ask(self.cluster.node(self.facts.quorum.leader % 3 + 1).broker,
                 wire.request(ADD_RAFT_VOTER, 0, body + b"\2" + listener + b"\0", flexible=True))

    def learn(self):
        with contextlib.suppress(OSError), self.cluster.node(1).ask() as connection:
            topics = {name: base64.urlsafe_b64decode(topic.id + "==")
                      for name, topic in connection.metadata().topics.items()}
            self.facts = self.facts._replace(topics=topics,
                                             quorum=self.cluster.quorum() or self.facts.quorum,
                                             offsets=list(self.witnesses.consumer.ends.values()))
            for name in set(lies.OWN_TOPICS) - set(topics):  # it has deleted them
                self.ask(self.cluster.node(1).broker, wire.metadata_v1(name))

    def visit(self, kind, node):
        if kind == "http":
            self.abandon(wire.connect(node.http, 1)).sendall(self.chance.choice(HTTP_REQUESTS))
        elif kind == "trace":
            stream = self.abandon(socket.socket(socket.AF_UNIX))
            stream.settimeout(ANSWER_SECONDS)
            stream.connect(f"\0glasslog-trace-{port_of(node.broker)}")
            stream.sendall(self.chance.randbytes(self.chance.choice((0, 1, 10_000))))
        else:
            self.outcomes[self.ask(getattr(node, kind), self.next_lie(kind))] += 1

    def next_lie(self, kind):
        """The APIs take turns, so that a short run also has all of them."""
        apis = self.apis[kind]
        if not self.turns[kind]:
            self.turns[kind] = [*apis, *[key for key in FAVOURITES if key in apis] * 4]
            self.chance.shuffle(self.turns[kind])
        key = self.turns[kind].pop()
        version = self.chance.choice((apis[key][1], self.chance.randint(*apis[key])))
        enclosed = (lambda: self.next_lie(kind)[4:]) if kind == "controller" else None
        return lies.Lie(self.chance, self.facts, self.layouts[key], version, enclosed).frame()

    def ask(self, address, frame):
        stream = self.streams.pop(address, None) or wire.connect(address)
        stream.sendall(frame)
        if not select.select([stream], [], [], ANSWER_SECONDS)[0]:
            self.abandon(stream)
            return "abandoned"
        if wire.read_frame(stream) is None:
            stream.close()
            return "closed"
        self.streams[address] = stream
        return "answered"

    def abandon(self, stream):
        self.abandoned.append(stream)
        if len(self.abandoned) > ABANDONED_MAX:
            self.abandoned.popleft().close()
        return stream

    def report(self):
        print(f"  sent {dict(self.sent)}: {dict(self.outcomes)}; "
              f"the quorum has reached epoch {self.facts.quorum.epoch}")
        assert self.outcomes["closed"] * 4 <= self.outcomes["answered"], \
            "too many requests were malformed, and have not reached a handler"

    def close(self):
        for stream in (*self.streams.values(), *self.abandoned):
            stream.close()


class Witnesses:
    """The honest clients."""

    def __init__(self, cluster, topic):
        self.cluster, self.topic = cluster, topic
        to = (cluster.bootstrap(), topic, PARTITIONS)
        self.producers = [traffic.OurProducer(cluster.binary, *to, per_second=20),
                          traffic.Librdkafka(*to, per_second=20)]
        self.consumer = traffic.OurConsumer(cluster.binary, cluster.bootstrap(), topic)
        for producer in self.producers:
            producer.start()

    def wait_for_service(self):
        eventually(lambda: all(one.acks for one in self.producers), "nothing is acknowledged")

    def finish(self):
        ends = collections.Counter()
        for producer in self.producers:
            producer.stop()
            slowest = max(ack.at - producer.sent_at[ack.number] for ack in producer.acks)
            print(f"  {producer.name_in_history}: {len(producer.acks)} records acknowledged, the "
                  f"slowest after {slowest:.2f} s")
            for ack in producer.acks:
                ends[ack.partition] = max(ends[ack.partition], ack.offset + 1)
        self.cluster.wait_until_in_sync(self.topic)
        eventually(lambda: self.consumer.ends == ends, f"the consumer has not reached {ends}")
        for partition, end in ends.items():
            logs = [batches.read(node.data / f"{self.topic}-{partition}", end)
                    for node in self.cluster.nodes]
            assert logs[0] == logs[1] == logs[2], f"the replicas of partition {partition} differ"
        traffic.audit(self.cluster, self.topic, self.producers, {"consumer": self.consumer.seen})

    def close(self):
        for client in (*self.producers, self.consumer):
            client.kill()
