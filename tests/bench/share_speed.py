#!/usr/bin/env python3
"""Measures a share group on one node of Glasslog, and then of Apache Kafka: the throughput with
1, 10 and 100 workers, and the time from a release to the next delivery. Only --full gives Java its
optimizing compiler and a warm-up, so only its results are comparable."""
import statistics
import subprocess
import time

import measurement  # It comes first, because it makes the harness importable.
from engines.nodes import Nodes
from queues import common

from harness import place
from harness.cluster import Cluster

BROKERS = {"glasslog": "Glasslog", "kafka": "Apache Kafka"}
WORKERS = (1, 10, 100)
PARTITIONS = 6
VALUE = b"x" * 100
RECORDS_MIN = 300_000  # workers also accept records while the others join
CONFIG = {**common.broker_config(), "group.share.record.lock.duration.ms": 30_000,
          "group.share.session.timeout.ms": 45_000}


def run(cluster, options, _scratch):
    assert options.count(RECORDS_MIN) >= RECORDS_MIN, f"--count must be at least {RECORDS_MIN}"
    names = ["kafka"] if options.kafka else options.only or list(BROKERS)
    assert set(names) <= set(BROKERS), f"unknown broker in --only; choose from {', '.join(BROKERS)}"
    rows = {BROKERS[name]: measure(cluster, options, name == "kafka") for name in names}
    heads = [f"records/s, {count} worker{'s' * (count > 1)}" for count in WORKERS]
    print(f"\n| broker | {' | '.join(heads)} | redelivery, median, ms | 99th percentile, ms |")
    print("|---|" + "--:|" * (len(WORKERS) + 2))
    for name, cells in rows.items():
        print(f"| {name} | {' | '.join(cells)} |")


def measure(cluster, options, is_kafka):
    """The cells of one row."""
    is_full, record_count = options.full, options.count(500_000, 5_000_000)
    kind = Nodes if is_full else Cluster
    nodes = cluster(1, CONFIG, kind=kind, is_kafka=is_kafka)

    def numbers(topic, group, *arguments):
        common.configure_group(nodes, group)
        command = place.java_command("ShareSpeed", nodes.bootstrap(), topic, group,
                                     *map(str, (10 if is_full else 3, *arguments)))
        if is_full:
            command = [word for word in command if not word.startswith("-X")]
        began = time.monotonic()
        done = subprocess.run(command, capture_output=True, text=True, check=False,
                              timeout=common.WAIT_SECONDS)
        assert done.returncode == 0, done.stderr[-2500:]
        print(f"  {group}: {time.monotonic() - began:.1f} s, with start-up")
        return list(map(int, done.stdout.split()))

    fill(nodes, "jobs", record_count)
    if is_full:
        numbers("jobs", "warm-up", "throughput", 10, record_count)
    cells = []
    for count in WORKERS:
        accepted, nanoseconds = numbers("jobs", f"workers-{count}", "throughput", count,
                                        record_count)
        assert accepted > 0, f"{count} workers accepted no records"
        print(f"  {count} workers accepted {accepted} records in {nanoseconds / 1e9:.2f} s")
        cells.append(f"{accepted * 1e9 / nanoseconds:,.0f}")
    common.create_topic(nodes, "retries", 1)
    delays = numbers("retries", "releasers", "release")
    assert len(delays) > 1, "released records were not delivered again"
    print(f"  {len(delays)} released records were delivered again")
    percentiles = statistics.quantiles(delays, n=100, method="inclusive")
    nodes.stop_all()
    return [*cells, *(f"{percentiles[rank - 1] / 1e6:.2f}" for rank in (50, 99))]


def fill(cluster, topic, record_count):
    """With the batch size of Kafka's Java producer."""
    common.create_topic(cluster, topic, PARTITIONS)
    producer = common.new_producer(cluster, {"batch.size": 16384, "linger.ms": 100})
    for number in range(record_count):
        producer.produce(topic, VALUE, partition=number % PARTITIONS)
        if number % 50_000 == 0:
            common.flush(producer)
    common.flush(producer)


if __name__ == "__main__":
    measurement.main(run, __doc__)
