#!/usr/bin/env python3
"""Counts with valgrind the instructions of simulations with their checks, without the start of the
program. Name the programs of two versions to compare them:

  tests/bench/simulator_cost.py OLD/bin/glasslog build/release/bin/glasslog
"""
import argparse
import functools
import re
import shutil
import subprocess
import sys
import tempfile

SECONDS = 30
SCENARIO = f"""cluster brokers 3 controllers combined
topic orders replicas 3
load p1 produce orders rate 1000/s size 100 acks=all linger 10ms
end at {SECONDS}s
"""
SEED_COUNT = 100


@functools.cache
def count(program, *words):
    """Returns the instructions of the busiest process."""
    done = subprocess.run(["valgrind", "--tool=callgrind", "--callgrind-out-file=/dev/null", program, *words],
                          check=False, capture_output=True, text=True)
    counts = re.findall(r"Collected : (\d+)", done.stderr)
    assert counts and done.returncode == 0, f"{program} has failed:\n{done.stderr}"
    return max(map(int, counts))


def work(program, *words):
    return count(program, *words) - count(program, "--help")


def simulated_second(program):
    with tempfile.NamedTemporaryFile("w", suffix=".scenario") as file:
        print(SCENARIO, file=file, flush=True)
        return work(program, "sim", "run", file.name) / SECONDS


def direct_seed(model, program):
    return work(program, "sim", "direct", model, "--seeds", str(SEED_COUNT), "--jobs", "1") / SEED_COUNT


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("programs", metavar="PROGRAM", nargs="+", help="an optimized glasslog")
    programs = parser.parse_args().programs
    assert shutil.which("valgrind"), "valgrind is missing; install it"
    rows = {"a second of three brokers": simulated_second}
    for model in ("raft", "partitions", "zookeeper"):
        rows[f"a seed of `sim direct {model}`"] = functools.partial(direct_seed, model)
    print("work", *programs, "last over first", sep="\t")
    for name, measure in rows.items():
        costs = [measure(program) for program in programs]
        print(name, *(f"{one:,.0f}" for one in costs), f"{costs[-1] / costs[0]:.2f}", sep="\t", flush=True)


if __name__ == "__main__":
    try:
        main()
    except AssertionError as problem:
        sys.exit(f"simulator_cost.py: {problem}")
