#!/usr/bin/env python3
"""Measures one partition on one node with a directory as its store: the copy to the store, and one
reader with Fetch requests of 1 MiB. The files are in the page cache. Only --full gives Java its
optimizing compiler and a warm-up, so only its results are comparable. --count: megabytes."""
import contextlib
import time

import measurement  # It comes first, because it makes the harness importable.
from engines.nodes import Nodes
from queues.common import flush, wait_until
from tiered import common
from tiered.common import EARLIEST_LOCAL, LATEST_TIERED, MIB, Topic

from harness.cluster import Cluster
from harness.protocol import wire

VALUE_BYTES = 10_000
STEPS = ("copy to the store", "read from the store", "read from the local disk")


def run(cluster, options, scratch):
    is_kafka, is_full = options.kafka, options.full
    config = common.directory_config(scratch / "store", is_kafka)
    record_count = options.count(200, 2000) * 1_000_000 // VALUE_BYTES
    segment_bytes = (64 if is_full else 16) * MIB
    assert record_count * VALUE_BYTES > 4 * segment_bytes, "--count must fill several segments"
    nodes = cluster(1, config, kind=Nodes if is_full else Cluster, is_kafka=is_kafka)
    # The first copy also creates __remote_log_metadata.
    warm_up_count = record_count // 4 if is_full else 2 * segment_bytes // VALUE_BYTES
    measure(nodes.node(1), "warm-up", warm_up_count, segment_bytes)
    costs = measure(nodes.node(1), "measured", record_count, segment_bytes)
    print(f"\n| {'Apache Kafka' if is_kafka else 'Glasslog'} | MB | MB/s | CPU seconds per GB |")
    print("|---|--:|--:|--:|")
    megabytes = costs["bytes"] / 1e6
    for step in STEPS:
        seconds, cpu_seconds = costs[step]
        print(f"| {step} | {megabytes:.0f} | {megabytes / seconds:.0f} | "
              f"{cpu_seconds * 1000 / megabytes:.2f} |")


def measure(node, name, record_count, segment_bytes):
    """{step: (seconds, CPU seconds of the broker)}, and the "bytes" of the closed segments."""
    costs = {}

    @contextlib.contextmanager
    def timed(step):
        began, cpu_before = time.monotonic(), node.cpu_seconds()
        yield
        costs[step] = time.monotonic() - began, node.cpu_seconds() - cpu_before

    topic = Topic(node.broker, name, {**common.TIERED, "segment.bytes": segment_bytes,
                                      "remote.storage.enable": "false"})
    fill(topic, record_count)
    end = max(int(path.stem) for path in node.data.glob(f"{name}-0/*.log"))
    with timed(STEPS[2]):
        costs["bytes"] = read(topic, end)
    with timed(STEPS[0]):
        topic.configure({"remote.storage.enable": "true"})
        topic.wait_for(LATEST_TIERED, end - 1)
    topic.configure({"local.retention.bytes": 1})
    topic.wait_for(EARLIEST_LOCAL, end)
    wait_until(lambda: not list(node.data.glob(f"{name}-0/*.deleted")), "segments are not deleted")
    with timed(STEPS[1]):
        assert read(topic, end) == costs["bytes"], "the store returns another number of bytes"
    return costs


def fill(topic, record_count):
    producer = common.new_producer(topic.address, {"batch.size": 110_000, "linger.ms": 100})
    for number in range(record_count):
        producer.produce(topic.name, common.value_of(number, VALUE_BYTES))
        if number % 5000 == 4999:
            flush(producer)
    flush(producer)


def read(topic, end):
    """The bytes of the batches before the offset `end`."""
    offset = total = 0
    with wire.connect(topic.address, 40) as stream:
        while offset < end:
            found = topic.fetch_once(stream, offset, MIB)
            assert not found.error, f"a Fetch at {offset} has error {found.error}"
            for last, batch in found.batches:
                offset, total = last + 1, total + len(batch) * (last < end)
    return total


if __name__ == "__main__":
    measurement.main(run, __doc__)
