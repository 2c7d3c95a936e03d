#!/usr/bin/env python3
"""CPU time and peak memory of the compiler, for every object of the demo: build_cost.py build/demo.

The demo's build makes clang append them to cost.csv. This prints the sum and the slowest objects,
and fails if the sum of the memory is above the budget.
"""
import csv
import subprocess
import sys
from pathlib import Path

# What counts is CPU time, but that differs by a fifth between machines, even in units of a small compilation.
# Clang keeps all that it parses, instantiates and generates. So its peak memory grows with its time, and
# hardly depends on the machine.
BUDGET_MEBIBYTES = 23_000  # With it, the demo takes about as long as that of version 1.0.


def read(build):
    """(CPU seconds, MiB) by the source of each object that the build has now. The last line of one counts."""
    targets = subprocess.check_output(["ninja", "-C", build, "-t", "targets", "all"], text=True)
    current = {line.rpartition(": ")[0] for line in targets.splitlines() if ": CXX_COMPILER" in line}
    with open(Path(build) / "cost.csv", encoding="utf-8") as log:
        return {source_of(output): (int(microseconds) / 1e6, int(kibibytes) // 1024)
                for _, output, microseconds, _, kibibytes in csv.reader(log) if output in current}


def source_of(output):
    """core/os/CMakeFiles/glasslog_os_web.dir/Unity/unity_0_cxx.cxx.o -> glasslog_os_web
    core/base/CMakeFiles/glasslog_base.dir/text/json.cpp.o -> core/base/text/json.cpp
    """
    folder, _, rest = output.partition("CMakeFiles/")
    target, _, source = rest.partition(".dir/")
    if source.startswith("Unity/"):
        number = source.split("_")[1]
        return target if number == "0" else f"{target} ({number})"
    return folder + source.removesuffix(".o")


def report(objects, rows=20):
    total = sum(seconds for seconds, _ in objects.values())
    print(f"{total / 60:.1f} CPU-minutes for {len(objects)} objects")
    print("\n  CPU s   MiB  slowest objects")
    for source, (seconds, mebibytes) in sorted(objects.items(), key=lambda item: -item[1][0])[:rows]:
        print(f"{seconds:7.1f} {mebibytes:5}  {source}")


def check(objects):
    """Prints the sum of the compilers' peak memory; 1 if it is above the budget."""
    total = sum(mebibytes for _, mebibytes in objects.values())
    print(f"\n{total:,} MiB for all objects; the budget is {BUDGET_MEBIBYTES:,}")
    if total <= BUDGET_MEBIBYTES:
        return 0
    print("the demo's build is above its budget: begin with the slowest objects", file=sys.stderr)
    return 1


if __name__ == "__main__":
    measured = read(sys.argv[1])
    report(measured)
    sys.exit(check(measured))
