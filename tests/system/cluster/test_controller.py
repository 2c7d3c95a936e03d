"""Controllers under requests that are small but expensive, slow readers of the metadata log, and a
change of the active controller during a request.
"""
import contextlib
import struct
import time
from concurrent.futures import ThreadPoolExecutor

import pytest

from harness.protocol import wire
from harness.protocol.questions import CREATE_TOPICS, METADATA_LOG, Connection, compact_text, varint

FETCH, ALTER_CONFIGS, BEGIN_QUORUM_EPOCH, FETCH_SNAPSHOT = 1, 44, 53, 59
NOT_CONTROLLER, INVALID_REQUEST = 41, 42
SNAPSHOT_AFTER = "metadata.log.max.record.bytes.between.snapshots"
WAIT_SECONDS = 60
GROWTH_KIB_MAX = 150_000


@pytest.fixture
def node(cluster):
    """A controller without brokers."""
    return cluster(["controller"]).node(1)


@pytest.mark.quick
def test_the_quorum_survives_a_replaced_controller_and_forged_leaders(cluster):
    nodes = cluster(3)
    replaced_controller(nodes)
    nodes.wait_until_calm()
    forged_leaders(nodes)


def array(*structures):
    return varint(len(structures) + 1) + b"".join(one + b"\0" for one in structures)


def ask(node, key, version, body):
    with Connection(node.controller, WAIT_SECONDS) as connection:
        return connection.ask(key, version, body + b"\0")


def wait_for(condition, what):
    deadline = time.monotonic() + WAIT_SECONDS
    while not (found := condition()):
        assert time.monotonic() < deadline, f"waited {WAIT_SECONDS} s for {what}"
        time.sleep(0.02)
    return found


def cpu_seconds_of(node, action):
    clock = ~node.process.pid << 3 | 2  # Linux's CPU clock of a process
    before = time.clock_gettime(clock)
    action()
    return time.clock_gettime(clock) - before


def configure(node, prefix, count, size=1, times=1):
    """Sets keys of a plug-in for all brokers. times: how often the request lists this resource."""
    values = (compact_text(f"{prefix}.{n}") + b"\0" + compact_text("v" * size)
              for n in range(count))
    resource = b"\4" + compact_text("") + array(*values)

    def attempt():
        response = ask(node, ALTER_CONFIGS, 1, array(*[resource] * times) + b"\0")
        response.take("i")
        response.varint()
        return {response.take("h")} - {NOT_CONTROLLER}
    error, = wait_for(attempt, "an active controller")
    assert error == (0 if times == 1 else INVALID_REQUEST), f"setting {prefix}: error {error}"


def newest_snapshot(node):
    """(end offset, epoch)"""
    path = max((node.data / f"{METADATA_LOG}-0").glob("*.checkpoint"))
    return tuple(int(number) for number in path.stem.split("-"))


def restart_with_snapshot(node):
    node.stop()
    node.configure({SNAPSHOT_AFTER: 20_000})
    node.start()
    node.cluster.wait_until_calm()
    wait_for(lambda: newest_snapshot(node)[0], "a snapshot")


def snapshot_request(node, snapshot, position, size):
    partition = struct.pack(">iiqibq", 0, node.cluster.quorum().epoch, *snapshot, 0, position)
    return struct.pack(">ii", -1, size) + array(compact_text(METADATA_LOG) + array(partition))


def check_unread(node, key, version, body):
    before = node.memory_kib()
    with contextlib.ExitStack() as streams:
        for _ in range(60):
            stream = streams.enter_context(wire.connect(node.controller))
            stream.sendall(wire.request(key, version, body + b"\0", flexible=True))
        time.sleep(1)
        grown = node.memory_kib() - before
    assert grown < GROWTH_KIB_MAX, f"unread responses of API {key} take {grown} KiB"
    size = len(ask(node, key, version, body).data)
    assert size > 50_000, f"afterwards, a response of API {key} has only {size} bytes"


def test_unread_responses_use_little_memory(node):
    for batch in range(16):
        configure(node, f"large{batch}", 16, 30_000)
    partition = struct.pack(">iiqiqi", 0, node.cluster.quorum().epoch, 0, 0, -1, 1 << 30)
    fetch = struct.pack(">iiibii", 0, 1, 1 << 30, 0, 0, -1)
    fetch += array((1).to_bytes(16, "big") + array(partition)) + array() + compact_text("")
    check_unread(node, FETCH, 15, fetch)
    end = node.cluster.quorum().high_watermark
    restart_with_snapshot(node)
    wait_for(lambda: newest_snapshot(node)[0] >= end - 16, "a snapshot with the large values")
    check_unread(node, FETCH_SNAPSHOT, 0, snapshot_request(node, newest_snapshot(node), 0, 1 << 30))


def test_a_snapshot_in_small_pieces_is_cheap(node):
    configure(node, "first", 1, 30_000)
    restart_with_snapshot(node)
    snapshot = newest_snapshot(node)
    for position in range(0, 20_000, 1000):
        piece = ask(node, FETCH_SNAPSHOT, 0, snapshot_request(node, snapshot, position, 1000))
        assert len(piece.data) > 1000, f"the snapshot was removed after {position} bytes"
        configure(node, f"at{position}", 1, 30_000)
    wait_for(lambda: newest_snapshot(node) > snapshot, "the snapshot that was delayed")


def check_similar(what, seconds, baseline):
    """Quadratic costs exceed the baseline by far more than this."""
    assert seconds < 5 * baseline + 0.05, f"{what}: {seconds:.2f} s of CPU, not {baseline:.2f} s"


def test_many_settings_are_cheap(node):
    def costs(prefix):
        return (cpu_seconds_of(node, lambda: configure(node, prefix, 300)),
                cpu_seconds_of(node, lambda: configure(node, prefix, 0, times=2000)))
    baselines = costs("few")
    configure(node, "more", 4000)
    for row in zip(("new keys", "duplicate resources"), costs("many"), baselines):
        check_similar(*row)


def test_many_similar_names_are_cheap(node):
    def create(prefix, count, replicas):
        topics = (compact_text(f"{prefix}{n}") + struct.pack(">ih", 1, replicas) + array() + array()
                  for n in range(count))
        response = ask(node, CREATE_TOPICS, 5, array(*topics) + struct.pack(">ib", 60_000, 0))
        response.take("i")
        response.varint()
        response.text()
        return response.take("h")
    broker = node.cluster.add("broker")
    broker.start()
    node.cluster.wait_until_calm()
    broker.pause()  # it does not have to create the logs
    assert create("app.old", 1500, 1) == 0, "the topics were not created"
    baseline = cpu_seconds_of(node, lambda: create("app-new", 9000, 0))
    check_similar("names with a dot", cpu_seconds_of(node, lambda: create("app.new", 9000, 0)),
                  baseline)


def announce_leader(node, epoch, host):
    partition = struct.pack(">i16sii", 0, b"", 99, epoch)
    endpoint = compact_text("CONTROLLER") + compact_text(host) + struct.pack(">H", 1)
    body = b"\0" + struct.pack(">i", node.id) + array(compact_text(METADATA_LOG) + array(partition))
    return ask(node, BEGIN_QUORUM_EPOCH, 1, body + array(endpoint)).take("h")


def forged_leaders(cluster):
    for node in cluster.nodes * 20:
        announce_leader(node, 2**31 - 2, "127.0.0.1")
    cluster.node(wait_for(cluster.quorum, "a leader").leader).kill()
    epoch = wait_for(cluster.quorum, "the next leader").epoch
    assert epoch < 100, f"forged requests have raised the epoch to {epoch}"


def test_long_endpoints_do_no_harm(node):
    error = announce_leader(node, node.cluster.quorum().epoch + 1, "h" * 30_000)
    assert error == INVALID_REQUEST, f"a leader with a host name of 30 KB: error {error}"


def replaced_controller(cluster):
    """The active controller appends the topic, cannot commit it, and resigns."""
    active = cluster.node(cluster.quorum().leader)
    others = [node for node in cluster.nodes if node is not active]
    for node in others:
        node.kill()
    with Connection(active.broker, WAIT_SECONDS) as client, ThreadPoolExecutor() as pool:
        created = pool.submit(client.create_topic, "orders", WAIT_SECONDS * 1000)
        wait_for(lambda: cluster.quorum() is None, "the resignation")
        active.pause()
        for node in others:
            node.launch()
        wait_for(cluster.quorum, "another leader")
        active.resume()
        error, _ = created.result()
    assert error == 0, f"CreateTopics during a change of the controller: error {error}"
