#!/usr/bin/env python3
"""Measures the CPU time that a record costs Glasslog, a warm Apache Kafka, and the floor.

Both brokers get the same loads from librdkafka (load.cpp), in turns. First Kafka runs them until
they stop getting cheaper, because a young JVM spends most of its time compiling. The floor (floor.cpp)
handles the batches that Glasslog has just stored, on one connection and without a protocol. It checks
what it serves, which Kafka does not.

The table has medians, and the range of the rounds' ratios. Loads include connecting. A run
needs idle cores for about ten minutes. Without Kafka, only the floor is compared.

    KAFKA_PEER=DIR ./run bench
    ./run bench --only lz4 --rounds 5
"""
import argparse
import contextlib
import itertools
import json
import mmap
import os
import resource
import statistics
import subprocess
import sys
import time
from dataclasses import dataclass, field
from pathlib import Path
from typing import NamedTuple

import measurement  # It comes first, because it makes the harness importable.
import raw
import servers

from harness.protocol.requests import Peer

TOOLS = Path(os.environ.get("GLASSLOG_BENCH_DIR", measurement.ROOT / "build/bench"))
WARM_PASSES_MIN, WARM_PASSES_MAX, FLAT_PASSES = 5, 20, 2
STILL_FALLING = 0.97
AT_ONCE = {"linger.ms": 0, "socket.nagle.disable": "true"}


@dataclass
class Load:
    """`options` go to load.cpp, and `floor` has the modes of floor.cpp whose times add up. A load
    that consumes reads what the one before it has produced."""
    name: str
    records: int
    size: int = 1024
    options: dict = field(default_factory=dict)
    verb: str = "produce"
    floor: tuple = ("store",)
    partitions: int = 6
    replicas: int = 1
    has_tls: bool = False


# The loads of a series share a topic.
SERIES = [
    [Load("produce 1 KiB", 400_000),
     Load("consume 1 KiB", 400_000, verb="consume", floor=("serve",)),
     Load("consume cold data", 400_000, verb="consume", floor=("cold",))],
    [Load("produce 100 B", 1_500_000, 100)],
    [Load("produce 300 B, lz4", 800_000, 300, {"compression.codec": "lz4"})],
    [Load("produce 300 B, zstd", 500_000, 300, {"compression.codec": "zstd"})],
    [Load("produce 300 B, gzip", 200_000, 300, {"compression.codec": "gzip", "compression.level": 1})],
    [Load("one record a request", 30_000, 100, {**AT_ONCE, "batch.num.messages": 1, "enable.idempotence": "false"})],
    [Load("5,000 records a second", 15_000, 100, {**AT_ONCE, "rate": 5000})],
    [Load("TLS", 200_000, has_tls=True)],
    [Load("transactions of 1,000", 50_000, options={"transaction": 1000, "transactional.id": "bench"})],
    [Load("100 producers", 100_000, options={"producers": 100})],
    [Load("1,000 partitions", 100_000, partitions=1000)],
    [Load("three replicas", 200_000, replicas=3, floor=("store", "forward", "store", "forward", "store"))],
]
topic_numbers = itertools.count()


class Sample(NamedTuple):
    """Nanoseconds of CPU time for each record. Only a load with a rate has a latency."""
    cpu_ns: float
    floor_ns: float
    p99_us: int


def progress(text):
    print(text, file=sys.stderr, flush=True)


def run_load(address, verb, options):
    """The figures that load.cpp prints."""
    words = [f"{name}={value}" for name, value in {"bootstrap": address, **options}.items()]
    return json.loads(subprocess.check_output([TOOLS / "load", verb, *words], timeout=600))


def new_topic(address, partitions, replicas):
    name = f"bench{next(topic_numbers)}"
    raw.create_topic(address, name, partitions, replicas)
    return name


def touch_free_memory(size):
    """A page that a virtual machine has given back to its host costs more than all other work on it."""
    mmap.mmap(-1, size, mmap.MAP_PRIVATE | mmap.MAP_POPULATE).close()


def evict(segments):
    for path in segments:
        with open(path, "rb") as file:
            os.fsync(file)
            os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)


def floor_seconds(cluster, load, mode, segments):
    touch_free_memory(3 * load.records * load.size)
    words = [mode, cluster.scratch, str(load.options.get("rate", 0)), cluster.pem if load.has_tls else "-"]
    return float(subprocess.check_output([TOOLS / "floor", *words, *segments], timeout=600))


def measure(cluster, load, topic):
    options = {"topic": topic, "partitions": load.partitions, "records": load.records, "size": load.size}
    if load.verb == "produce":
        options["enable.idempotence"] = "true"
    if load.has_tls:
        options |= {"security.protocol": "ssl", "ssl.ca.location": cluster.pem}
    if "cold" in load.floor:
        evict(cluster.segments(topic))
    touch_free_memory((load.replicas + 1) * load.records * load.size)
    before = cluster.cpu_seconds()
    figures = run_load(cluster.tls_address if load.has_tls else cluster.address, load.verb, options | load.options)
    seconds = cluster.cpu_seconds() - before
    floor = sum(floor_seconds(cluster, load, mode, cluster.segments(topic))
                for mode in load.floor if not cluster.is_kafka)
    return Sample(seconds / load.records * 1e9, floor / load.records * 1e9, figures.get("acknowledged_p99_us", 0))


def wait_until_quiet(cluster):
    """Creating and deleting logs goes on after the response, and belongs to no load."""
    for _ in range(300):
        before = cluster.cpu_seconds()
        time.sleep(0.1)
        if cluster.cpu_seconds() - before < 0.01:
            return
    progress("the broker is still busy after 30 s, which adds to the next load")


def run_series(cluster, series):
    """{name of a load: Sample}"""
    topic = new_topic(cluster.address, series[0].partitions, series[0].replicas)
    wait_until_quiet(cluster)
    samples = {load.name: measure(cluster, load, topic) for load in series}
    assert Peer(cluster).delete(topic) == 0, f"cannot delete {topic}"
    wait_until_quiet(cluster)
    return samples


def warm_up(kafka, chosen):
    """Until the last passes are no cheaper than the best before them."""
    costs = []
    while len(costs) < WARM_PASSES_MIN or min(costs[-FLAT_PASSES:]) < STILL_FALLING * min(costs[:-FLAT_PASSES]):
        assert len(costs) < WARM_PASSES_MAX, f"Kafka still gets faster after {WARM_PASSES_MAX} passes"
        costs.append(statistics.geometric_mean(
            sample.cpu_ns for series in chosen for sample in run_series(kafka, series).values()))
        progress(f"warming Kafka: pass {len(costs)} costs {costs[-1] / costs[0]:.2f} of the first")


def median_of(samples):
    return Sample(*map(statistics.median, zip(*samples))) if samples else None


def print_row(name, our_rounds, kafka_rounds=()):
    ours, kafka, beside = median_of(our_rounds), median_of(kafka_rounds), ["-"] * 3
    if kafka:
        ratios = [one.cpu_ns / other.cpu_ns for one, other in zip(our_rounds, kafka_rounds)]
        beside = [f"{kafka.cpu_ns:.0f}", f"{ours.cpu_ns / kafka.cpu_ns:.2f}", f"{min(ratios):.2f}-{max(ratios):.2f}"]
    latency = " and ".join(f"{one.p99_us:.0f}" for one in (ours, kafka) if one and one.p99_us) or "-"
    print(name, f"{ours.cpu_ns:.0f}", *beside, f"{ours.floor_ns:.0f}", f"{ours.cpu_ns / ours.floor_ns:.2f}", latency,
          sep="\t", flush=True)


def compare(options, node_count, chosen):
    samples = {load.name: {} for series in chosen for load in series}
    with contextlib.ExitStack() as stack:
        clusters = [stack.enter_context(servers.Nodes(node_count, binary=options.broker_bin))]
        if options.kafka_peer:
            clusters.append(stack.enter_context(servers.Nodes(node_count, home=options.kafka_peer)))
            warm_up(clusters[-1], chosen)
        for number in range(1, options.rounds + 1):
            progress(f"round {number} of {options.rounds}")
            for series, cluster in itertools.product(chosen, clusters):
                for name, sample in run_series(cluster, series).items():
                    samples[name].setdefault(cluster, []).append(sample)
    for name, by_cluster in samples.items():
        print_row(name, *by_cluster.values())


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--broker-bin", default=measurement.ROOT / "build/release/bin/glasslog", metavar="PROGRAM",
                        help="the glasslog to measure (default: that of the release build)")
    parser.add_argument("--kafka-peer", default=os.environ.get("KAFKA_PEER"), metavar="DIR",
                        help="an unpacked release of Apache Kafka 4, which needs Java 17 (default: KAFKA_PEER)")
    parser.add_argument("--rounds", type=int, default=3, metavar="N", help="of each load (default: 3)")
    parser.add_argument("--only", default="", metavar="TEXT", help="the loads whose name contains this")
    options = parser.parse_args()
    chosen = [series for series in SERIES if any(options.only in load.name for load in series)]
    if not chosen:
        parser.error("--only must match one of: " + "; ".join(load.name for series in SERIES for load in series))
    if options.rounds < 1:
        parser.error("--rounds must be at least 1")
    if not options.kafka_peer:
        progress("KAFKA_PEER is not set, so only the floor is compared")
    if os.getloadavg()[0] > 1:
        progress("this machine has just been busy; other work distorts the figures")
    resource.setrlimit(resource.RLIMIT_NOFILE, resource.getrlimit(resource.RLIMIT_NOFILE)[1:] * 2)
    print("load", "Glasslog, ns", "Kafka, ns", "over Kafka", "range", "floor, ns", "over the floor", "p99, us",
          sep="\t")
    for node_count, some in itertools.groupby(chosen, lambda series: series[0].replicas):
        compare(options, node_count, list(some))


if __name__ == "__main__":
    try:
        main()
    except (AssertionError, OSError, subprocess.SubprocessError) as problem:
        sys.exit(f"bench: {problem}")
