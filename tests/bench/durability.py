#!/usr/bin/env python3
"""Measures what durable acknowledgements and the checks of stored batches cost.

Runs are interleaved. The tables show the median of the rounds and their range.

  acks     Three processes, three replicas, min.insync.replicas=2, acks all, values of 1 KiB: the
           throughput, and the latency at a steady rate (--rate). It compares the default with
           glasslog.durable.acks, and Apache Kafka's default with its flush.messages=1.
  checks   CPU seconds of one broker per GB that a consumer reads from the files, beside a program
           in which PartitionLog::State::checks_integrity() returns false (--unchecked-bin). The
           broker restarts before it is read, so it has no batch in memory. The files are in the
           page cache, where the checks weigh most. The scrubber is off: its rate does not
           depend on consumers.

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
    add("--unchecked-bin", help="checks: the glasslog program to compare with")
    add("--kafka-peer", default=os.environ.get("KAFKA_PEER"), metavar="DIR",
        help="acks: an Apache Kafka to run beside; the default is KAFKA_PEER")
    add("--load-bin", default=bench.HERE.parent.parent / "build/bench/load")
    add("--rounds", type=int, help="the default is 3 for acks, and 30 for checks")
    add("--gib", type=float, default=1.0, help="size of each large load")
    add("--seconds", type=int, default=10, help="acks: duration of the measurement of latency")
    add("--rate", type=int, default=100,
        help="acks: records a second; at 1,000, three JVMs on two cores fall behind")
    options = parser.parse_args()
    if options.part == "checks" and not options.unchecked_bin:
        parser.error("checks needs --unchecked-bin")
    return options


class AcksRun(bench.ReplicatedRun):
    def measure(self):
        records = int(self.options.gib * (1 << 20))
        with self.server:
            for count in (records // 3, records):  # the first load warms up
                got, _, _ = self.load("produce", topic=self.new_topic(), records=count, size=1024)
                os.sync()  # otherwise the kernel writes this load during the next one
            throughput = got["bytes"] / 1e6 / got["seconds"]
            rate = self.options.rate
            for seconds in (3 * self.options.seconds, self.options.seconds):  # so does this one
                got, _, _ = self.load("latency", topic=self.new_topic(), rate=rate, size=1024,
                                      records=(seconds + 1) * rate, linger_ms=0)
        return throughput, got["acknowledged_p50_us"] / 1e3, got["acknowledged_p99_us"] / 1e3


class ChecksRun(bench.Run):
    def prepare(self):
        self.records, self.topic = int(self.options.gib * (1 << 20)), self.new_topic()
        self.load("produce", topic=self.topic, records=self.records, size=1024)
        self.server.stop()
        self.server.set("glasslog.scrub.bytes.per.second", 0)
        self.server.start()
        self.measure()  # This warms up.

    def measure(self):
        got, user, system = self.load("consume", topic=self.topic, records=self.records)
        return (user + system) * 1e9 / got["bytes"], got["bytes"] / 1e6 / got["seconds"]


def three_nodes(settings, **which):
    cluster = servers.ThreeNodes(**which)
    cluster.config = {"min.insync.replicas": 2, **settings}
    return cluster


def compare(measures, round_count, columns):
    """Prints a table as in tests/results, and returns the figures of all rounds by label."""
    results = {label: [] for label in measures}
    for number in range(1, round_count + 1):
        for label, measure in measures.items():
            print(f"round {number}: {label}", file=sys.stderr)
            results[label].append(measure())
    print("\t".join(["broker", *columns]))
    for label, rounds in results.items():
        cells = [f"{statistics.median(values):.{digits}f} "
                 f"({min(values):.{digits}f}-{max(values):.{digits}f})"
                 for digits, values in zip(columns.values(), zip(*rounds))]
        print("\t".join([label, *cells]))
    return results


def measure_acks(options):
    def measure(settings, **which):
        return lambda: AcksRun(three_nodes(settings, **which), options).measure()
    measures = {
        "Glasslog": measure({}, binary=options.broker_bin),
        "Glasslog, durable": measure({"glasslog.durable.acks": "true"}, binary=options.broker_bin)}
    if options.kafka_peer:
        measures["Kafka"] = measure({}, home=options.kafka_peer)
        measures["Kafka, flush.messages=1"] = measure({"log.flush.interval.messages": 1},
                                                      home=options.kafka_peer)
    compare(measures, options.rounds or 3, {"MB/s": 0, "p50 ms": 2, "p99 ms": 2})


def measure_checks(options):
    """The difference is smaller than the drift of a shared machine, so many short reads alternate."""
    checked, unchecked = (ChecksRun(servers.Glasslog(Path(binary)), options)
                          for binary in (options.broker_bin, options.unchecked_bin))
    with checked.server, unchecked.server:
        checked.prepare()
        unchecked.prepare()
        results = compare({"with checks": checked.measure, "without": unchecked.measure},
                          options.rounds or 30, {"CPU s/GB": 3, "MB/s": 0})
    with_checks, without = (sum(cpu for cpu, _ in rounds) for rounds in results.values())
    ratio = with_checks / without
    print(f"CPU with checks / without: {ratio:.3f}; goal {CHECK_COST_MAX}: "
          + ("met" if ratio <= CHECK_COST_MAX else "missed"))


if __name__ == "__main__":
    chosen = parse()
    (measure_acks if chosen.part == "acks" else measure_checks)(chosen)
