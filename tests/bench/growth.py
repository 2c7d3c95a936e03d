#!/usr/bin/env python3
"""How the cost of each common action grows, on real processes.

  partitions    one node; each partition has a record
  replicas      three nodes; each partition has three replicas
  connections   one node
  groups        three nodes; classic groups with one member and one offset, all on one coordinator

For each part it prints four tables: the CPU time of one action on all nodes, its elapsed time,
the memory of the largest node after it, and the most open files so far. `slope` is the log-log slope between
the two largest sizes, and `work` the slope of what the action has to do: 0 if it does not depend on
the size, 1 if it is proportional. A slope above its work is flagged. The exit status is then 1 if
it is one of CPU time, memory or open files; elapsed time depends too much on the machine's load.

An idle second begins when no partition has a descriptor left. The scrubber's daily pass is turned off.
Retention is checked every second. For the idle second with many partitions, checkpoints, cleaner and
leader balance also run every second, so that a short measurement contains all of them.
GLASSLOG_SYSTEM_SCRATCH names the folder for the data.

The sizes go from 10 to 10,000, and all parts need idle cores for about twelve minutes.

    tests/system/setup.sh --python
    build/system/venv/bin/python tests/bench/growth.py build/release/bin/glasslog --part groups
"""
import argparse
import json
import resource
import sys
from pathlib import Path

import pytest

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "system"))

from costs import parts, tables  # noqa: E402  (the path is set above)

PARTS = {"partitions": (parts.partitions, [10, 100, 1000, 10_000]),
         "replicas": (parts.replicas, [10, 100, 1000, 10_000]),
         "connections": (parts.connections, [10, 1000, 10_000]),
         "groups": (parts.groups, [10, 1000, 10_000])}


def sizes(text):
    numbers = sorted({int(word) for word in text.split(",")})
    if len(numbers) < 2 or numbers[0] < 1:
        raise argparse.ArgumentTypeError("a slope needs two different sizes above 0")
    return numbers


def parse_options():
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("broker_bin", metavar="GLASSLOG", help="the glasslog program")
    parser.add_argument("--part", action="append", choices=PARTS, help="only this; may be repeated")
    parser.add_argument("--sizes", type=sizes, metavar="N,N", help="instead of those of the part")
    parser.add_argument("--topic-size", type=int, default=100, metavar="N",
                        help="partitions of each topic, below 10,000 (default: 100)")
    parser.add_argument("--idle-seconds", type=float, default=10, metavar="S",
                        help="length of each idle measurement (default: 10)")
    parser.add_argument("--default-intervals", action="store_true",
                        help="do not shorten the intervals of the periodic jobs; waits five minutes "
                             "before each idle measurement")
    parser.add_argument("--kafka", action="store_true",
                        help="measure the Apache Kafka in the folder $KAFKA_PEER instead")
    parser.add_argument("--json", action="store_true", help="one line for each row of the tables")
    return parser.parse_args()


def main():
    options = parse_options()
    _, files_max = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (files_max, files_max))
    has_failed = False
    for part in options.part or PARTS:
        measure, default_sizes = PARTS[part]
        counts = options.sizes or default_sizes
        if part == "connections":
            # The broker uses at most half of its file descriptors for connections.
            counts = [min(count, files_max // 2 - 100) for count in counts]
            assert len(set(counts)) > 1, f"a limit of {files_max} open files is too low; raise it"
        rows = tables.rows_of(part, {count: measure(options, count) for count in counts})
        print("\n".join(map(json.dumps, rows)) if options.json else tables.text_of(rows), flush=True)
        has_failed |= any(row["is_flagged"] and row["measure"] != "time" for row in rows)
    return int(has_failed)


if __name__ == "__main__":
    try:
        sys.exit(main())
    except (AssertionError, pytest.skip.Exception) as problem:
        sys.exit(f"growth.py: {problem}")
