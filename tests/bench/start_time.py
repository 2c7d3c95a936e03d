#!/usr/bin/env python3
"""Measures how long a node with many partitions takes until it serves them all. Each partition gets a
record before the first two starts. Name the programs of two versions to compare them:

  build/system/venv/bin/python tests/bench/start_time.py OLD/bin/glasslog build/release/bin/glasslog
"""
import argparse
import statistics

import measurement  # noqa: F401  It comes first, because it makes the harness importable.
from costs import parts
from costs.calls import Client

# For each start: whether records are written before it, and whether the stop is clean.
STARTS = {"after kill -9": (True, False), "after a clean stop": (True, True), "without new records": (False, True)}


def measure(program, count):
    options = argparse.Namespace(broker_bin=program, kafka=False, default_intervals=True, topic_size=100)
    topics = parts.topics_of(options, count)
    with parts.started(options, 1) as cluster:
        node = cluster.node(1)
        parts.create(cluster, topics)
        for name, (writes, is_clean) in STARTS.items():
            if writes:
                parts.on_all_leaders(cluster, topics, Client.produce)()
            node.process.terminate() if is_clean else node.kill()
            node.process.wait()
            parts.measure_start(cluster, name, topics)
        return cluster.costs


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("programs", metavar="PROGRAM", nargs="+", help="an optimized glasslog")
    parser.add_argument("--partitions", type=int, default=10_000, metavar="N")
    parser.add_argument("--rounds", type=int, default=3, help="the programs take turns, and the table has medians")
    options = parser.parse_args()
    rounds = [[measure(program, options.partitions) for program in options.programs] for _ in range(options.rounds)]
    print("start", *options.programs, "last over first", sep="\t")
    for name in STARTS:
        seconds = [statistics.median(costs[name].time for costs in samples) for samples in zip(*rounds)]
        print(name, *(f"{one:.1f} s" for one in seconds), f"{seconds[-1] / seconds[0]:.2f}", sep="\t")


if __name__ == "__main__":
    main()
