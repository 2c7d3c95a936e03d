#!/usr/bin/env python3
"""Measures what durable acknowledgements and the checks of stored batches cost.

Runs are interleaved. The tables show the median of the rounds and their range.

  acks     Three processes, three replicas, min.insync.replicas=2, acks all, values of 1 KiB: the
           throughput, and the latency at a steady rate (--rate). It compares the default with
           glasslog.defaults=kafka, and Apache Kafka's default with its flush.messages=1.
  checks   CPU seconds of one broker per GB that a consumer reads from the files, beside a program
           in which PartitionLog::State::checks_integrity() returns false (--unchecked-bin). The
           broker restarts before it is read, so it has no batch in memory. The files are in the
           page cache, where the checks weigh most. The scrubber is off: its rate does not
           depend on consumers.

It needs the load that ./run bench compiles.
"""
import argparse
import os
import statistics
import sys

import bench
import measurement
import servers

CHECK_COST_MAX = 1.1


def parse():
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    add = parser.add_argument
    add("part", choices=["acks", "checks"])
    add("--broker-bin", default=measurement.ROOT / "build/release/bin/glasslog")
    add("--unchecked-bin", help="checks: the glasslog program to compare with")
    add("--kafka-peer", default=os.environ.get("KAFKA_PEER"), metavar="DIR",
        help="acks: an Apache Kafka to run beside; the default is KAFKA_PEER")
    add("--rounds", type=int, help="the default is 3 for acks, and 30 for checks")
    add("--gib", type=float, default=1.0, help="size of each large load")
    add("--seconds", type=int, default=10, help="acks: duration of the measurement of latency")
    add("--rate", type=int, default=100,
        help="acks: records a second; at 1,000, three JVMs on two cores fall behind")
    options = parser.parse_args()
    if options.part == "checks" and not options.unchecked_bin:
        parser.error("checks needs --unchecked-bin")
    return options


def new_target(cluster, records):
    """The options of a load on a new topic."""
    topic = bench.new_topic(cluster.address, 6, len(cluster.nodes))
    return {"topic": topic, "partitions": 6, "size": 1024, "records": records}


def produce(cluster, target):
    return bench.run_load(cluster.address, "produce", {
        **target, "batch.size": 131_072, "queue.buffering.max.kbytes": 65_536})


def acks_figures(cluster, options):
    records = int(options.gib * (1 << 20))
    with cluster:
        for count in (records // 3, records):  # the first load warms up
            got = produce(cluster, new_target(cluster, count))
            os.sync()  # otherwise the kernel writes this load during the next one
        throughput = got["bytes"] / 1e6 / got["seconds"]
        for seconds in (3 * options.seconds, options.seconds):  # so does this one
            target = new_target(cluster, (seconds + 1) * options.rate)
            got = bench.run_load(cluster.address, "latency", {**target, "rate": options.rate, "linger.ms": 0})
    return throughput, got["acknowledged_p50_us"] / 1e3, got["acknowledged_p99_us"] / 1e3


def filled_reader(cluster, options):
    """Fills a topic, and returns a function that reads it from the files."""
    target = new_target(cluster, int(options.gib * (1 << 20)))
    produce(cluster, target)
    cluster.node(1).stop()
    cluster.node(1).start()

    def read():
        before = cluster.cpu_seconds()
        got = bench.run_load(cluster.address, "consume", target)
        return (cluster.cpu_seconds() - before) * 1e9 / got["bytes"], got["bytes"] / 1e6 / got["seconds"]
    read()  # This warms up.
    return read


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
        return lambda: acks_figures(servers.Nodes(3, config={"min.insync.replicas": 2, **settings}, **which), options)
    measures = {
        "Glasslog, glasslog.defaults=kafka": measure({}, binary=options.broker_bin),
        "Glasslog": measure({"glasslog.defaults": "safe"}, binary=options.broker_bin)}
    if options.kafka_peer:
        measures["Kafka"] = measure({}, home=options.kafka_peer)
        measures["Kafka, flush.messages=1"] = measure({"log.flush.interval.messages": 1},
                                                      home=options.kafka_peer)
    compare(measures, options.rounds or 3, {"MB/s": 0, "p50 ms": 2, "p99 ms": 2})


def measure_checks(options):
    """The difference is smaller than the drift of a shared machine, so many short reads alternate."""
    checked, unchecked = (servers.Nodes(1, binary, config={"glasslog.scrub.bytes.per.second": 0})
                          for binary in (options.broker_bin, options.unchecked_bin))
    with checked, unchecked:
        results = compare({"with checks": filled_reader(checked, options),
                           "without": filled_reader(unchecked, options)},
                          options.rounds or 30, {"CPU s/GB": 3, "MB/s": 0})
    with_checks, without = (sum(cpu for cpu, _ in rounds) for rounds in results.values())
    ratio = with_checks / without
    print(f"CPU with checks / without: {ratio:.3f}; goal {CHECK_COST_MAX}: "
          + ("met" if ratio <= CHECK_COST_MAX else "missed"))


if __name__ == "__main__":
    chosen = parse()
    (measure_acks if chosen.part == "acks" else measure_checks)(chosen)
