#!/usr/bin/env python3
"""CPU time of every compiled object, whatever else the machine does.

As a compiler launcher it runs the compiler and appends one line to LOG:

    cmake -DCMAKE_CXX_COMPILER_LAUNCHER="build_cost.py;run;LOG" ...

Afterwards it prints the sums by folder and the slowest objects:

    build_cost.py report LOG [ROWS]

and fails if the sum is above the budget:

    build_cost.py check LOG
"""
import resource
import subprocess
import sys
from collections import defaultdict
from pathlib import Path

# Machines differ by a factor of two, so the unit is the CPU time of compiling calibration.cpp.
BUDGET_UNITS = 0
CALIBRATION = ["clang++-19", "-std=c++20", "-O0", "-g0", "-c", "-o", "/dev/null",
               Path(__file__).with_name("calibration.cpp")]


def run(log, command):
    code = subprocess.call(command)
    used = resource.getrusage(resource.RUSAGE_CHILDREN)
    if "-c" in command and "-o" in command:
        output = command[command.index("-o") + 1]
        with open(log, "a", encoding="utf-8") as out:
            out.write(f"{used.ru_utime + used.ru_stime:.2f}\t{used.ru_maxrss // 1024}\t{output}\n")
    return code


def source_of(output):
    """core/log/CMakeFiles/glasslog_log.dir/epoch_cache.cpp.o -> core/log/epoch_cache.cpp"""
    folder, _, rest = output.partition("CMakeFiles/")
    return folder + rest.partition("/")[2].removesuffix(".o")


def folder_of(source):
    parts = source.split("/")[:-1]
    return "/".join(parts[:2]) if parts[0] in ("core", "sim", "gui") else parts[0]


def report(log, rows):
    objects = {}  # a line that comes later replaces the one of an earlier build
    with open(log, encoding="utf-8") as lines:
        for line in lines:
            seconds, mebibytes, output = line.rstrip("\n").split("\t")
            objects[source_of(output)] = (float(seconds), int(mebibytes))
    folders = defaultdict(list)
    for source, (seconds, _) in objects.items():
        folders[folder_of(source)].append(seconds)
    total = sum(seconds for seconds, _ in objects.values())
    print(f"{total / 60:.1f} CPU-minutes for {len(objects)} objects\n")
    print("  CPU s  objects  mean  folder")
    for folder, costs in sorted(folders.items(), key=lambda item: -sum(item[1])):
        print(f"{sum(costs):7.1f} {len(costs):8} {sum(costs) / len(costs):5.1f}  {folder}")
    print("\n  CPU s  MiB  slowest objects")
    for source, (seconds, mebibytes) in sorted(objects.items(), key=lambda item: -item[1][0])[:rows]:
        print(f"{seconds:7.1f} {mebibytes:4}  {source}")


def calibration_seconds():
    """The median CPU time of five compilations."""
    def children():
        used = resource.getrusage(resource.RUSAGE_CHILDREN)
        return used.ru_utime + used.ru_stime

    times = []
    for _ in range(5):
        before = children()
        subprocess.run(CALIBRATION, check=True)
        times.append(children() - before)
    return sorted(times)[2]


def check(log):
    """Prints the cost in units; 1 if it is above the budget."""
    with open(log, encoding="utf-8") as lines:
        seconds = sum(float(line.split("\t")[0]) for line in lines)
    unit = calibration_seconds()
    print(f"\n{seconds / unit:.0f} units of {unit:.2f} s; the budget is {BUDGET_UNITS}")
    if seconds / unit <= BUDGET_UNITS:
        return 0
    print("the demo's build is above its budget: begin with the slowest objects", file=sys.stderr)
    return 1


def main(words):
    if len(words) > 2 and words[0] == "run":
        return run(words[1], words[2:])
    if len(words) in (2, 3) and words[0] == "report":
        report(words[1], int(words[2]) if len(words) == 3 else 20)
        return 0
    if len(words) == 2 and words[0] == "check":
        return check(words[1])
    print(__doc__.strip(), file=sys.stderr)
    return 0 if words in (["-h"], ["--help"]) else 2


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
