#!/usr/bin/env python3
"""Counts with valgrind the instructions that a broker spends on Produce requests with acks=all and
values of 100 bytes. Name the programs of two versions to compare them:

  build/system/venv/bin/python tests/bench/produce_cost.py OLD/bin/glasslog build/release/bin/glasslog
"""
import argparse
import re
import shutil
import sys
import time
from typing import NamedTuple

import measurement  # noqa: F401  It comes first, because it makes the harness importable.
import raw

from harness.broker import Broker


class Load(NamedTuple):
    record_count: int  # in each request
    depth: int  # the requests in flight
    request_count: int


LOADS = {"a record in a batch of 100": Load(100, 5, 4_000),
         "a request with one record": Load(1, 1, 10_000),
         "the same, five in flight": Load(1, 5, 10_000)}
WARM_UP_COUNT = 500


class CountedBroker(Broker):
    def command(self):
        return ["valgrind", "--tool=callgrind", "--callgrind-out-file=/dev/null", *super().command()]


def instructions(program, load, request_count):
    """Of a whole process, from its start to its end."""
    batch = raw.batch(load.record_count, 100, int(time.time() * 1000))
    with CountedBroker(program, arguments=["--reactors", "1", "--set", "glasslog.durable.acks=false"]) as broker:
        raw.first_produce(broker.address, "cost", time.monotonic() + 60)
        raw.produce_many(broker.address, "cost", batch, request_count, load.depth)
        broker.stop()
        return int(re.search(r"Collected : (\d+)", broker.log())[1])


def cost(program, load):
    """Of one record: the difference between two runs leaves out the start and the stop."""
    few, many = (instructions(program, load, WARM_UP_COUNT + more) for more in (0, load.request_count))
    return (many - few) / load.request_count / load.record_count


def main():
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("programs", metavar="PROGRAM", nargs="+", help="an optimized glasslog")
    programs = parser.parse_args().programs
    if not shutil.which("valgrind"):
        sys.exit("produce_cost.py: valgrind is missing; install it")
    print(f"| instructions for | {' | '.join(programs)} |\n|---|{'--:|' * len(programs)}")
    for name, load in LOADS.items():
        costs = [cost(program, load) for program in programs]
        cells = [f"{one:,.0f} ({one / costs[0]:.3f})" for one in costs]
        print(f"| {name} | {' | '.join(cells)} |", flush=True)


if __name__ == "__main__":
    main()
