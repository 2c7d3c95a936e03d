"""A secure node under load: connections that never log in, and the quotas of a user."""

import os
import statistics
import subprocess
import sys
import time
from pathlib import Path

import pytest
from judges.batches import encode_batch
from judges.behaviour.connection import request_bytes
from security.node import SecureNode, make_world

from harness.waiting import eventually

pytestmark = [pytest.mark.manual, pytest.mark.serial]


def produce_latencies(client, is_over):
    """The p99 of one small Produce every 5 ms, in milliseconds."""
    records = encode_batch([(b"k", bytes(100), [], 0)]).hex()
    request = request_bytes(
        "Produce",
        9,
        {
            "Acks": -1,
            "TimeoutMs": 9000,
            "TransactionalId": None,
            "TopicData": [{"Name": "t", "PartitionData": [{"Index": 0, "Records": records}]}],
        },
        1,
        "c",
    )
    times = []
    while not is_over():
        began = time.perf_counter()
        client.frame(request)
        assert isinstance(client.recv(), bytes)
        times.append(1000 * (time.perf_counter() - began))
        time.sleep(0.005)
    return statistics.quantiles(times, n=100)[98]


@pytest.fixture
def spare_core():
    """A core that this process and its nodes do not use, as if it were another machine."""
    cores = os.sched_getaffinity(0)
    os.sched_setaffinity(0, cores - {max(cores)} or cores)
    yield max(cores)
    os.sched_setaffinity(0, cores)


@pytest.mark.timeout(1800)
def test_5000_strangers_cost_little_latency_and_memory(spare_core, cluster, options, tmp_path):
    """--count is the number of seconds. With --kafka it only measures."""
    node = cluster(kind=SecureNode, world=make_world(tmp_path), is_kafka=options.kafka)
    node.create_topic("t")
    admin = node.admin()
    for seconds in (5, 20):
        end = time.monotonic() + seconds
        calm = produce_latencies(admin, lambda: time.monotonic() > end)
    memory, descriptors, peak = node.memory_mib(), node.descriptor_count(), [0]

    command = [
        "taskset",
        "-c",
        spare_core,
        sys.executable,
        Path(__file__).with_name("strangers.py"),
        node.port("SASL_PLAINTEXT"),
        node.port("SASL_SSL"),
        5000,
        options.count(600),
    ]
    with subprocess.Popen(list(map(str, command)), stdout=subprocess.PIPE, text=True) as flood:
        try:
            loaded = produce_latencies(
                admin, lambda: peak.append(node.memory_mib()) or flood.poll() is not None
            )
        finally:
            flood.kill()
        opened = flood.stdout.read().strip()
    ended = time.monotonic()
    while node.descriptor_count() > descriptors + 2 and time.monotonic() < ended + 60:
        time.sleep(0.1)

    grown, left = max(peak) - memory, node.descriptor_count() - descriptors
    print(f"{opened} connections; p99 {calm:.2f} ms before, {loaded:.2f} ms during")
    print(f"{grown:.0f} MiB more memory; {left} left after {time.monotonic() - ended:.1f} s")
    if not options.kafka:
        assert loaded <= 2 * calm
        assert grown <= 64
        assert left <= 2


def test_a_producer_and_a_consumer_get_the_quota_of_their_user(cluster, tmp_path):
    rate, records, copy = 1_000_000, tmp_path / "records", tmp_path / "read"
    node = cluster(
        config={"super.users": "User:admin;User:alice"}, kind=SecureNode, world=make_world(tmp_path)
    )
    records.write_text(("x" * 999 + "\n") * 80_000)
    node.create_topic("written")
    subprocess.run(
        node.kcat("SASL_PLAINTEXT", "admin", "-P", "-t", "read", "-l", records), check=True
    )
    admin = node.admin()
    quotas = [
        {"Key": key, "Value": float(rate)} for key in ("producer_byte_rate", "consumer_byte_rate")
    ]
    admin.ask(
        "AlterClientQuotas",
        1,
        {"Entries": [{"Entity": [{"EntityType": "user", "EntityName": "alice"}], "Ops": quotas}]},
    )
    eventually(lambda: admin.ask("DescribeClientQuotas", 1, {})["Entries"], "no quota is set")

    with open(copy, "wb") as out:
        running = [
            subprocess.Popen(node.kcat("SASL_PLAINTEXT", "alice", *words), stdout=out)
            for words in (("-P", "-t", "written", "-l", records), ("-C", "-u", "-t", "read"))
        ]
    try:
        paths = {"producer": node.data / "written-0/00000000000000000000.log", "consumer": copy}
        time.sleep(5)  # An idle client may use the quota of 10 s at once.
        before = {name: path.stat().st_size for name, path in paths.items()}
        time.sleep(30)
        shares = {
            name: (path.stat().st_size - before[name]) / 30 / rate for name, path in paths.items()
        }
    finally:
        for process in running:
            process.kill()
            process.wait()

    print(f"parts of the quota in 30 s: {shares}")
    assert shares == pytest.approx({"producer": 1, "consumer": 1}, abs=0.1)
    node.check_alive()
