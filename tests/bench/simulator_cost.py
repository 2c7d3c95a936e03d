#!/usr/bin/env python3
"""Counts with valgrind the instructions of simulations, without the start of the program. All but
`direct-election` run with their checks. Name the programs of two versions to compare them. Each
needs its `sim_bench` beside it:

  tests/bench/simulator_cost.py OLD/bin/glasslog build/release/bin/glasslog
"""
import argparse
import functools
import json
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

# These are the benchmarks `full-three-brokers` and `direct-election` of `sim_bench`.
SECONDS, EVENT_COUNT = 30, 200_000
SCENARIO = f"""cluster brokers 3 controllers combined
topic orders replicas 3
load p1 produce orders rate 1000/s size 100 acks=all linger 10ms
end at {SECONDS}s
"""
SEED_COUNT = 100


@functools.cache
def count(program, *words):
    """Returns the instructions of the busiest process, and the command's result."""
    done = subprocess.run(["valgrind", "--tool=callgrind", "--callgrind-out-file=/dev/null", program, *words],
                          check=False, capture_output=True, text=True)
    counts = re.findall(r"Collected : (\d+)", done.stderr)
    assert counts and done.returncode == 0, f"{program} has failed:\n{done.stderr}"
    return max(map(int, counts)), done


def work(program, *words):
    return count(program, *words)[0] - count(program, "--version")[0]


def simulated_second(program):
    with tempfile.NamedTemporaryFile("w", suffix=".scenario") as file:
        print(SCENARIO, file=file, flush=True)
        return work(program, "sim", "run", file.name) / SECONDS


def direct_event(program):
    bench = Path(program).with_name("sim_bench")
    words = ("--only", "direct-election", "--seconds", "1", "--json")
    assert json.loads(count(bench, *words)[1].stdout)["value"] < EVENT_COUNT, "the benchmark has run twice"
    return (count(bench, *words)[0] - count(bench, "--help")[0]) / EVENT_COUNT


def direct_seed(model, program):
    return work(program, "sim", "direct", model, "--seeds", str(SEED_COUNT), "--jobs", "1") / SEED_COUNT


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("programs", metavar="PROGRAM", nargs="+", help="an optimized glasslog")
    programs = parser.parse_args().programs
    assert shutil.which("valgrind"), "valgrind is missing; install it"
    rows = {"a second of three brokers": simulated_second, "an event of `direct-election`": direct_event}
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
