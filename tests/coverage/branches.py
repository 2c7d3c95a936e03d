#!/usr/bin/env python3
"""Prints the branch coverage of core/ by folder, from the profiles of an instrumented program.

    branches.py PROGRAM DIRECTORY

DIRECTORY has the files *.profraw. Each outcome of a condition counts once, however many templates
contain it. Branches inside macros do not count, because a correct program never fails a CHECK.
The outcomes that no run has reached are written to DIRECTORY/missed.txt.
"""
import collections
import json
import pathlib
import subprocess
import sys

ROOT = pathlib.Path(__file__).resolve().parents[2]

# The simulator replaces these folders, or has no use for them.
NOT_SIMULATED = ("core/os", "core/schema", "core/manual", "core/timeline")


def exported_files(program, directory):
    profiles = sorted(directory.glob("*.profraw"))
    if not profiles:
        sys.exit(f"{directory} has no profile; ./run coverage builds a program that writes them")
    merged = directory / "all.profdata"
    subprocess.run(["llvm-profdata-19", "merge", "-sparse", "-o", merged, *profiles], check=True)
    export = subprocess.run(
        ["llvm-cov-19", "export", "-skip-expansions", "-skip-functions", f"-instr-profile={merged}",
         program], check=True, stdout=subprocess.PIPE)
    return json.loads(export.stdout)["data"][0]["files"]


def outcomes_of(files):
    """Returns whether each (path, line, column, outcome) was reached."""
    reached = collections.defaultdict(bool)
    for file in files:
        path = pathlib.Path(file["filename"]).resolve()
        name = str(path.relative_to(ROOT)) if path.is_relative_to(ROOT) else ""
        if not name.startswith("core/") or name.startswith(NOT_SIMULATED):
            continue
        for line, column, _, _, true_count, false_count, *_ in file["branches"]:
            reached[name, line, column, "true"] |= true_count > 0
            reached[name, line, column, "false"] |= false_count > 0
    return reached


def print_table(reached):
    totals, hits = collections.Counter(), collections.Counter()
    for (name, *_), is_reached in reached.items():
        folders = name.split("/")[:-1]
        for depth in range(1, min(len(folders), 3) + 1):
            totals["/".join(folders[:depth])] += 1
            hits["/".join(folders[:depth])] += is_reached
    print("folder\treached\tbranches\tpercent")
    for folder, total in sorted(totals.items()):
        print(f"{folder}\t{hits[folder]}\t{total}\t{100 * hits[folder] / total:.1f}")


def write_missed(reached, output):
    sources = {}
    with output.open("w") as missed:
        for name, line, column, outcome in sorted(key for key in reached if not reached[key]):
            if name not in sources:
                sources[name] = (ROOT / name).read_text().splitlines()
            text = sources[name][line - 1].strip()
            print(f"{name}:{line}:{column}: never {outcome}: {text}", file=missed)


def main():
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    directory = pathlib.Path(sys.argv[2])
    reached = outcomes_of(exported_files(sys.argv[1], directory))
    print_table(reached)
    write_missed(reached, directory / "missed.txt")
    print(f"The branches that no run has taken are in {directory}/missed.txt.", file=sys.stderr)


if __name__ == "__main__":
    main()
