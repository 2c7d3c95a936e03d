#!/usr/bin/env python3
"""Shows how the work of 32 producers on 64 partitions divides among reactors: the CPU time of a record,
and the share of the busiest thread, which reactor 0 cannot exceed. That reactor leaves the main thread
after a slow write. Throughput would need more cores than reactors.
It uses the load that `./run bench` has built.

  build/system/venv/bin/python tests/bench/reactors.py
"""
import argparse
import contextlib
import statistics
from pathlib import Path

import bench
import measurement
import servers

PARTITION_COUNT, ROUND_COUNT = 64, 3
LOADS = {
    "produce 1 KiB": {"records": 200_000, "size": 1024, "linger.ms": 200},
    "produce 300 B, zstd": {"records": 300_000, "size": 300, "linger.ms": 200, "compression.codec": "zstd"},
    "one record a request": {"records": 40_000, "size": 100, **bench.AT_ONCE, "batch.num.messages": 1}}


def thread_clocks(node):
    """Nanoseconds of CPU time, by thread."""
    threads = Path(f"/proc/{node.node(1).process.pid}/task").iterdir()
    return {thread.name: int((thread / "schedstat").read_text().split()[0]) for thread in threads}


def measure(node, load):
    topic = bench.new_topic(node.address, PARTITION_COUNT, 1)
    bench.wait_until_quiet(node)
    bench.touch_free_memory(2 * load["records"] * load["size"])
    before = thread_clocks(node)
    bench.run_load(node.address, "produce", {"topic": topic, "partitions": PARTITION_COUNT, "producers": 32, **load})
    spent = [now - before.get(thread, 0) for thread, now in thread_clocks(node).items()]
    return sum(spent) / load["records"], max(spent) / sum(spent)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--broker-bin", default=measurement.ROOT / "build/release/bin/glasslog")
    parser.add_argument("--reactors", type=int, nargs="+", default=[1, 2, 4], metavar="N")
    options = parser.parse_args()
    if not (bench.TOOLS / "load").exists():
        parser.error("the load is not built; run ./run bench --help first")
    print("load", "reactors", "ns a record", "share of the busiest thread", sep="\t")
    with contextlib.ExitStack() as stack:
        nodes = [stack.enter_context(servers.Nodes(1, options.broker_bin, config={"glasslog.reactors": count}))
                 for count in options.reactors]
        for name, load in LOADS.items():
            rounds = [[measure(node, load) for node in nodes] for _ in range(ROUND_COUNT)]
            for count, samples in zip(options.reactors, zip(*rounds)):
                cost, share = map(statistics.median, zip(*samples))
                print(name, count, f"{cost:,.0f}", f"{share:.2f}", sep="\t", flush=True)


if __name__ == "__main__":
    main()
