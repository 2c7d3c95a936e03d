#!/usr/bin/env python3
"""Measures what durable acknowledgements and the checks of stored batches cost.

Runs are interleaved, each on fresh data directories; the tables show the median of the rounds and
their range.

  acks     Three processes, three replicas, min.insync.replicas=2, acks all, values of 1 KiB: the
           throughput, and the latency at 1,000 records a second. It compares the default with
           glasslog.durable.acks, and Apache Kafka's default with its flush.messages=1.
  checks   CPU seconds of one broker per GB that a consumer reads from the files, beside an older
           program without checks (--older-bin). The broker restarts before it is read, so it has
           no batch in memory. The files are in the page cache, where the checks weigh most.

--load-bin is the compiled load.cpp; run.sh builds it in build/bench.
"""
import argparse
import os
import statistics
import sys
from pathlib import Path

import bench
import servers

CHECK_COST_MAX = 1.1


def parse():
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    add = parser.add_argument
    add("part", choices=["acks", "checks"])
    add("--broker-bin", default=bench.HERE.parent.parent / "build/release/bin/glasslog")
    add("--older-bin", help="checks: the glasslog program to compare with")
    add("--kafka-peer", default=os.environ.get("KAFKA_PEER"), metavar="DIR",
        help="acks: an Apache Kafka to run beside; the default is KAFKA_PEER")
    add("--load-bin", default=bench.HERE.parent.parent / "build/bench/load")
    add("--rounds", type=int, default=3)
    add("--gib", type=float, default=1.0, help="size of each large load")
    add("--seconds", type=int, default=10, help="acks: duration of the measurement of latency")
    options = parser.parse_args()
    if options.part == "checks" and not options.older_bin:
        parser.error("checks needs --older-bin")
    return options


class AcksRun(bench.ReplicatedRun):
    def measure(self):
        records = int(self.options.gib * (1 << 20))
        with self.server:
            for count in (records // 3, records):  # the first load warms up
                got, _, _ = self.load("produce", topic=self.new_topic(), records=count, size=1024)
                os.sync()  # otherwise the kernel writes this load during the next one
            throughput = got["bytes"] / 1e6 / got["seconds"]
            for _ in ("warm-up", "measurement"):
                got, _, _ = self.load("latency", topic=self.new_topic(), rate=1_000, size=1024,
                                      records=(self.options.seconds + 1) * 1_000, linger_ms=0)
        return throughput, got["acknowledged_p50_us"] / 1e3, got["acknowledged_p99_us"] / 1e3


class ChecksRun(bench.Run):
    def measure(self):
        records = int(self.options.gib * (1 << 20))
        with self.server:
            topic = self.new_topic()
            self.load("produce", topic=topic, records=records, size=1024)
            self.server.stop()
            self.server.start()
            self.load("consume", topic=topic, records=records // 3)
            # A CPU second has only 100 ticks, so the topic is read several times.
            reads = [self.load("consume", topic=topic, records=records) for _ in range(5)]
        gb = sum(got["bytes"] for got, _, _ in reads) / 1e9
        return (sum(user + system for _, user, system in reads) / gb,
                gb * 1e3 / sum(got["seconds"] for got, _, _ in reads))


def three_nodes(settings, **which):
    cluster = servers.ThreeNodes(**which)
    cluster.config = {"min.insync.replicas": 2, **settings}
    return cluster


def compare(makers, run, options, columns):
    """Prints a table as in tests/results, and returns the figures of all rounds by label."""
    results = {label: [] for label in makers}
    for number in range(1, options.rounds + 1):
        for label, make in makers.items():
            print(f"round {number}: {label}", file=sys.stderr)
            results[label].append(run(make(), options).measure())
    print("\t".join(["broker", *columns]))
    for label, rounds in results.items():
        cells = [f"{statistics.median(values):.{digits}f} "
                 f"({min(values):.{digits}f}-{max(values):.{digits}f})"
                 for digits, values in zip(columns.values(), zip(*rounds))]
        print("\t".join([label, *cells]))
    return results


def measure_acks(options):
    ours, kafka = {"binary": options.broker_bin}, {"home": options.kafka_peer}
    makers = {
        "Glasslog": lambda: three_nodes({}, **ours),
        "Glasslog, durable": lambda: three_nodes({"glasslog.durable.acks": "true"}, **ours)}
    if options.kafka_peer:
        makers["Kafka"] = lambda: three_nodes({}, **kafka)
        makers["Kafka, flush.messages=1"] = lambda: three_nodes(
            {"log.flush.interval.messages": 1}, **kafka)
    compare(makers, AcksRun, options, {"MB/s": 0, "p50 ms": 2, "p99 ms": 2})


def measure_checks(options):
    makers = {"with checks": lambda: servers.Glasslog(Path(options.broker_bin)),
              "without": lambda: servers.Glasslog(Path(options.older_bin))}
    results = compare(makers, ChecksRun, options, {"CPU s/GB": 3, "MB/s": 0})
    ratio = statistics.median(new[0] / max(old[0], 1e-9) for new, old in zip(*results.values()))
    print(f"CPU with checks / without: {ratio:.3f}; goal {CHECK_COST_MAX}: "
          + ("met" if ratio <= CHECK_COST_MAX else "missed"))


if __name__ == "__main__":
    chosen = parse()
    (measure_acks if chosen.part == "acks" else measure_checks)(chosen)
