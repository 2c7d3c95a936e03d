#!/usr/bin/env python3
"""CPU time of every compiled object, whatever else the machine does.

As a compiler launcher it runs the compiler and appends one line to LOG:

    cmake -DCMAKE_CXX_COMPILER_LAUNCHER="build_cost.py;run;LOG" ...

Afterwards it prints the sum and the slowest objects:

    build_cost.py report LOG [ROWS]

and fails if the sum is above the budget:

    build_cost.py check LOG
"""
import os
import statistics
import subprocess
import sys
from pathlib import Path

# Machines differ by a factor of two, so the unit is the CPU time of compiling calibration.cpp.
# It is measured after each bundle, because the speed of a machine changes with its load.
BUDGET_UNITS = 150  # This is 0.4 D; see tests/results/first-minutes.tsv.
CALIBRATION = ["clang++-19", "-std=c++20", "-O0", "-g0", "-c", "-o", os.devnull,
               Path(__file__).with_name("calibration.cpp")]


def measure(log, command):
    """Runs a compiler, appends its CPU seconds, MiB and output to the log, and returns its exit code."""
    _, status, used = os.wait4(subprocess.Popen(command).pid, 0)
    output = command[command.index("-o") + 1]
    with open(log, "a", encoding="utf-8") as out:
        out.write(f"{used.ru_utime + used.ru_stime:.2f}\t{used.ru_maxrss // 1024}\t{output}\n")
    return os.waitstatus_to_exitcode(status)


def run(log, command):
    code = measure(log, command)
    if code == 0 and "CMakeFiles/bundle_" in command[command.index("-o") + 1]:
        return measure(log, CALIBRATION)
    return code


def read(log):
    """(CPU seconds, MiB) by the source of each object, and the seconds of each calibration."""
    objects, calibrations = {}, []
    for line in Path(log).read_text(encoding="utf-8").splitlines():
        seconds, mebibytes, output = line.split("\t")
        if output == os.devnull:
            calibrations.append(float(seconds))
        else:
            objects[source_of(output)] = (float(seconds), int(mebibytes))
    return objects, calibrations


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
    objects, _ = read(log)
    total = sum(seconds for seconds, _ in objects.values())
    print(f"{total / 60:.1f} CPU-minutes for {len(objects)} objects")
    print("\n  CPU s   MiB  slowest objects")
    for source, (seconds, mebibytes) in sorted(objects.items(), key=lambda item: -item[1][0])[:rows]:
        print(f"{seconds:7.1f} {mebibytes:5}  {source}")


def check(log):
    """Prints the cost in units; 1 if it is above the budget."""
    objects, calibrations = read(log)
    if not calibrations:
        print(f"{log} has no calibration: the build had no bundles", file=sys.stderr)
        return 1
    unit = statistics.mean(calibrations)
    units = sum(seconds for seconds, _ in objects.values()) / unit
    print(f"\n{units:.0f} units of {unit:.2f} s; the budget is {BUDGET_UNITS}")
    if units <= BUDGET_UNITS:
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
