#!/usr/bin/env python3
"""CPU time and peak memory of the compiler, for every object.

As a compiler launcher it runs the compiler and appends one line to LOG:

    cmake -DCMAKE_CXX_COMPILER_LAUNCHER="build_cost.py;run;LOG" ...

Afterwards it prints the sum and the slowest objects:

    build_cost.py report LOG [ROWS]

and fails if the sum of the memory is above the budget:

    build_cost.py check LOG
"""
import os
import subprocess
import sys
from pathlib import Path

# What counts is CPU time, but that differs by a fifth between machines, even in units of a small compilation.
# Clang keeps all that it parses, instantiates and generates. So its peak memory grows with its time, and
# hardly depends on the machine.
BUDGET_MEBIBYTES = 21_000  # It keeps the demo near its time in tests/results/first-minutes.tsv.


def measure(log, command):
    """Runs a compiler, appends its CPU seconds, MiB and output to the log, and returns its exit code."""
    _, status, used = os.wait4(subprocess.Popen(command).pid, 0)
    output = command[command.index("-o") + 1]
    with open(log, "a", encoding="utf-8") as out:
        out.write(f"{used.ru_utime + used.ru_stime:.2f}\t{used.ru_maxrss // 1024}\t{output}\n")
    return os.waitstatus_to_exitcode(status)


def read(log):
    """(CPU seconds, MiB) by the source of each object."""
    objects = {}
    for line in Path(log).read_text(encoding="utf-8").splitlines():
        seconds, mebibytes, output = line.split("\t")
        objects[source_of(output)] = (float(seconds), int(mebibytes))
    return objects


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


def report(log, rows):
    objects = read(log)
    total = sum(seconds for seconds, _ in objects.values())
    print(f"{total / 60:.1f} CPU-minutes for {len(objects)} objects")
    print("\n  CPU s   MiB  slowest objects")
    for source, (seconds, mebibytes) in sorted(objects.items(), key=lambda item: -item[1][0])[:rows]:
        print(f"{seconds:7.1f} {mebibytes:5}  {source}")


def check(log):
    """Prints the sum of the compilers' peak memory; 1 if it is above the budget."""
    total = sum(mebibytes for _, mebibytes in read(log).values())
    print(f"\n{total:,} MiB for all objects; the budget is {BUDGET_MEBIBYTES:,}")
    if total <= BUDGET_MEBIBYTES:
        return 0
    print("the demo's build is above its budget: begin with the slowest objects", file=sys.stderr)
    return 1


def main(words):
    if len(words) > 2 and words[0] == "run":
        return measure(words[1], words[2:])
    if len(words) in (2, 3) and words[0] == "report":
        report(words[1], int(words[2]) if len(words) == 3 else 20)
        return 0
    if len(words) == 2 and words[0] == "check":
        return check(words[1])
    print(__doc__.strip(), file=sys.stderr)
    return 0 if words in (["-h"], ["--help"]) else 2


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
