#!/usr/bin/env python3
"""Unmodified ZooKeeper clients and Kafka brokers on ensembles of real processes.

    run.py TEST [--broker-bin PATH]      on Glasslog's ensemble
    run.py TEST --apache                 on Apache ZooKeeper 3.9.3, which checks the test itself

Run tests/system/setup.sh first; each test fetches what else it needs. docs/zookeeper-tests.md
describes the tests. Exit status: 0 passed, 1 failed, 77 cannot run here, 2 wrong usage.
"""
import argparse
import importlib
import sys
from pathlib import Path

sys.dont_write_bytecode = True
sys.path[0] = str(Path(__file__).resolve().parent.parent)

import interop
from harness import place

# name: the module and its function, which takes the options.
TESTS = {
    "smoke": "case_faults.smoke",
    "kazoo": "case_kazoo.run",
    "edge-cases": "case_edges.run",
    "zkcli": "case_zkcli.run",
    "curator": "case_curator.run",
    "faults": "case_faults.run",
    "bench": "case_bench.run",
    "kills": "kafka.kills.run",
    "tree": "kafka.tree.run",
    "reports": "reports.runner.run",
    "failover": "kafka.failover.run",
}


def parse():
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("test", choices=TESTS, metavar="TEST", help=" ".join(TESTS))
    parser.add_argument("--broker-bin", metavar="PATH", help="the glasslog program",
                        default=str(place.ROOT / "build" / "release" / "bin" / "glasslog"))
    parser.add_argument("--apache", action="store_true", help="use Apache ZooKeeper's ensemble")
    parser.add_argument("--rounds", type=int, metavar="N", help="number of faults or measurements")
    parser.add_argument("--count", type=int, metavar="N", help="znodes of bench, partitions of failover")
    parser.add_argument("--only", metavar="NAME,...", type=lambda text: text.split(","),
                        help="run these parts of the test")
    parser.add_argument("--brokers", choices=("apache", "ours", "mixed"), default="apache",
                        help="kills, tree: whose Kafka brokers (default apache)")
    parser.add_argument("--seed", type=int, default=1, help="seed of random choices (default 1)")
    return parser.parse_args()


def run_test():
    options = parse()
    if options.test != "smoke":  # which needs only Python's standard library
        interop.enter_environment()
    module, function = TESTS[options.test].rsplit(".", 1)
    getattr(importlib.import_module(f"zookeeper.{module}"), function)(options)
    return options.test


if __name__ == "__main__":
    sys.exit(interop.main(run_test))
