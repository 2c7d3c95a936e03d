"""One tenant uses up a limit, and another one is served. Without logins, a tenant is an address."""
import contextlib
import re
import select
import struct

import pytest

from harness.ports import free_port
from harness.protocol import requests, wire
from harness.protocol.requests import batch
from harness.waiting import eventually
from harness.web import get

pytestmark = [pytest.mark.quick, pytest.mark.timeout(180)]

GREEDY_ADDRESS = "127.0.0.2"
COORDINATOR_NOT_AVAILABLE, NOT_ENOUGH_REPLICAS = 15, 19
CONFIG = {"glasslog.reactors": 1, "queued.max.request.bytes": 4 << 20, "socket.request.max.bytes": 4 << 20,
          "glasslog.partition.producers.max": 1000,
          "glasslog.transactions.memory.bytes": 50_000, "transaction.state.log.num.partitions": 1,
          "glasslog.groups.memory.bytes": 100_000, "offsets.topic.num.partitions": 1}


@pytest.fixture
def node(cluster):
    address = f"127.0.0.1:{free_port()}"
    started = cluster(config={**CONFIG, "glasslog.metrics.listener": address})
    started.http = address
    requests.Peer(started).create("orders")
    return started


@pytest.fixture
def shop(node):
    return requests.Peer(node)


@pytest.fixture
def greedy(node):
    return requests.Peer(node, source=GREEDY_ADDRESS)


def metric(node, name, limit):
    return int(re.search(rf'glasslog_limit_{name}{{limit="{limit}"}} (\d+)', get(node.http, "/metrics"))[1])


def check_reports(node, limit, setting):
    """The operator is warned first, and then learns who has reached the limit."""
    assert metric(node, "used", limit) >= 0.9 * metric(node, "max", limit)
    assert metric(node, "hits_total", limit) > 0
    warning, hit = (line for line in node.log().splitlines() if "WARN" in line and setting in line)
    assert "are in use" in warning
    assert GREEDY_ADDRESS in hit


def test_unfinished_requests_do_not_stop_a_producer(cluster, node, shop):
    for _ in range(4):
        stream = cluster.enter(wire.connect(node.address, timeout=0.2, source=GREEDY_ADDRESS))
        with contextlib.suppress(TimeoutError):
            stream.sendall(struct.pack(">ihh", 4 << 20, 0, 9) + bytes(3 << 20))
    eventually(lambda: metric(node, "hits_total", "request-memory"), "the memory is not used up")

    shop.produce("orders", batch([(None, bytes(200_000))]))

    assert "while memory is low" not in node.log(), "the producer has waited for the others to be closed"
    check_reports(node, "request-memory", "queued.max.request.bytes")


def test_a_flood_of_producers_causes_no_duplicate(node, shop, greedy):
    def write(peer, producer):
        return peer.try_produce("orders", batch([(None, b"")], sender=(producer, 0, 0)))

    assert write(shop, 1).base_offset == 0

    errors = {write(greedy, producer).error_code for producer in range(100, 2200)}

    assert errors == {0, NOT_ENOUGH_REPLICAS}
    assert write(shop, 1).base_offset == 0
    assert write(shop, 2).error_code == 0
    check_reports(node, "producers", "glasslog.partition.producers.max")


def test_a_flood_of_transactional_ids_does_not_stop_another_tenants(node, shop, greedy):
    shop.init_producer("till")

    errors = {greedy.ask("InitProducerId", 4, transactional_id=f"checkpoint-{number}",
                         transaction_timeout_ms=60_000).error_code for number in range(200)}

    assert errors == {0, COORDINATOR_NOT_AVAILABLE}
    shop.transact("scales", "orders")
    check_reports(node, "transaction-memory", "glasslog.transactions.memory.bytes")


def test_a_flood_of_groups_does_not_stop_another_tenants(node, shop, greedy):
    assert shop.commit("billing", "orders", 0) == 0
    offsets = [{"name": "orders", "partitions": [{"partition_index": 0, "committed_offset": 0}]}]

    errors = {greedy.ask("OffsetCommit", 8, group_id=f"g{number}", topics=offsets).topics[0].partitions[0].error_code
              for number in range(200)}

    assert errors == {0, COORDINATOR_NOT_AVAILABLE}
    assert shop.commit("shipping", "orders", 0) == 0
    shop.join("audit")
    check_reports(node, "group-memory", "glasslog.groups.memory.bytes")


@pytest.mark.parametrize("source", ["127.0.0.1", GREEDY_ADDRESS])
def test_the_http_port_cannot_be_held(cluster, node, source):
    held = [cluster.enter(wire.connect(node.http, source=source)) for _ in range(100)]

    assert "ready" in get(node.http, "/health")

    closed, _, _ = select.select(held, [], [], 0)
    assert len(held) - len(closed) > 16, "the answer has waited until idle connections were closed"


def test_transactional_ids_still_count_for_their_tenant_after_a_restart(node, shop, greedy):
    def take(name):
        return greedy.ask("InitProducerId", 4, transactional_id=name, transaction_timeout_ms=60_000).error_code

    shop.init_producer("till")
    assert [take(f"checkpoint-{number}") for number in range(200)][-1] == COORDINATOR_NOT_AVAILABLE
    node.stop().start()
    shop.init_producer("scales")
    assert take("one-more") == COORDINATOR_NOT_AVAILABLE
