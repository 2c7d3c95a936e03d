#!/usr/bin/env python3
"""Measures how soon `glasslog sim fuzz` finds each mutant. All of them are in one optimized build.

The sets are the planted mistakes, the mutants of core in tests/planted/tables, the patches in
tests/planted/blind, and the mutants that drawn.py draws. Half of these are kept aside: only their totals
are printed, so that nobody tunes the search to them.

The seeds first run without a mutant, which shows the switches that would have decided otherwise. A mutant
repeats only the seeds that it infects in this way, and the others count with the time of that first run.
Results are stored in build/yardstick for each program, so a stopped run continues where it was.
"""
import argparse
import collections
import concurrent.futures
import contextlib
import dataclasses
import enum
import hashlib
import itertools
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Iterable, Iterator
from pathlib import Path

sys.dont_write_bytecode = True

import drawn  # noqa: E402 (no byte code in the sources)
from planted import TABLES  # noqa: E402
from scratch import BUILD, ROOT, Error, Scratch  # noqa: E402
from switches import HEADER, Switch, number_of, switch_for, with_switches  # noqa: E402

FOLDER = ROOT / "build/yardstick"
CURVE_SECONDS = (1, 10, 40)


class Set(enum.StrEnum):
    MISTAKES = "mistakes"
    TABLES = "tables"
    BLIND = "blind"
    DRAWN = "drawn"
    ASIDE = "aside"


class Outcome(enum.StrEnum):
    FOUND = "found"
    SILENT = "infected, but silent"
    NOT_INFECTED = "not infected"
    NOT_REACHED = "not reached"


@dataclasses.dataclass(frozen=True)
class Mutant:
    name: str
    set: Set
    file: str = ""
    switch: Switch | None = None  # a planted mistake needs none


@dataclasses.dataclass(frozen=True)
class Search:
    """One process of `sim fuzz`, up to its first failure."""
    seconds: float
    failure: str
    reached: list[int]
    infected: list[int]


@dataclasses.dataclass(frozen=True)
class Result:
    outcome: Outcome
    seconds: float = 0
    failure: str = ""


def patched(root: Path, patch: Path) -> Mutant:
    """A patch changes one function."""
    file = re.findall(r"^\+\+\+ b/(\S+)", patch.read_text(), re.MULTILINE)[0]
    done = subprocess.run(["patch", "--silent", "--reject-file=-", "--output=-", root / file, patch],
                          capture_output=True, check=False)
    switch = switch_for(patch.stem, (root / file).read_bytes(), done.stdout)
    if done.returncode != 0 or switch is None:
        raise Error(f"{patch.name} no longer fits {file}; update it")
    return Mutant(switch.name, Set.BLIND, file, switch)


def mutants_in(root: Path) -> Iterator[Mutant]:
    rows = (root / "sim/mistakes/mistake_table.cpp").read_text()
    mistakes = re.findall(r'^    \{\.name = "([^"]+)"', rows, re.MULTILINE)
    yield from (Mutant(name, Set.MISTAKES) for name in mistakes)
    for title, table in TABLES.items():
        for name, (file, original, planted, *_) in table.mutants.items():
            if file.startswith("core/") and not file.startswith("core/os/"):
                source = (root / file).read_bytes()
                changed = source.replace(original.encode(), planted.encode())
                if switch := switch_for(f"{title}: {name}", source, changed):
                    yield Mutant(switch.name, Set.TABLES, file, switch)
    yield from (patched(root, patch) for patch in sorted(root.glob("tests/planted/blind/*.patch")))
    for file, one in drawn.drawn(root):
        yield Mutant(one.name, Set.ASIDE if drawn.is_kept_aside(one.name) else Set.DRAWN, file, one)


def build(root: Path, mutants: Iterable[Mutant], jobs: int) -> Path:
    """Returns a copy of the program, in the folder of its results."""
    switches = collections.defaultdict(list)
    for mutant in mutants:
        if mutant.switch:
            switches[mutant.file].append(mutant.switch)
    changed = {file: with_switches((root / file).read_bytes(), own) for file, own in switches.items()}
    with contextlib.closing(Scratch(FOLDER / "tree", jobs)) as scratch:
        scratch.copy_from(root, changed | {HEADER: (ROOT / HEADER).read_bytes()})
        scratch.output("cmake", "--preset", "release", "-DCMAKE_CXX_FLAGS=-O2 -g0 -w",
                       *(f"-DGLASSLOG_{part}=OFF" for part in ("LTO", "GUI", "SERDE", "TESTS")))
        print("building the mutants: about 30 CPU-minutes the first time", file=sys.stderr)
        scratch.build("glasslog")
        built = scratch.folder / BUILD / "bin/glasslog"
        program = FOLDER / hashlib.sha256(built.read_bytes()).hexdigest()[:12] / "glasslog"
        if not program.exists():
            program.parent.mkdir(exist_ok=True)
            shutil.copy(built, program)
        return program


class Yardstick:
    def __init__(self, program: Path, seconds_max: int) -> None:
        self.program = program
        self.seconds_max = seconds_max
        self.start_seconds = 0.0
        # A search whose part has no seed only starts and ends.
        self.start_seconds = min(self.search(None, "--seeds", "1", "--part", "2/2").seconds for _ in range(5))
        self.plain: list[Search] = []  # from seed 1 on
        while sum(one.seconds for one in self.plain) < seconds_max:
            seed = len(self.plain) + 1
            stored = self.program.with_name(f"seed-{seed}.json")
            if not stored.exists():
                stored.write_text(json.dumps(vars(self.search(None, "--seeds", f"{seed}..{seed}"))))
            self.plain.append(Search(**json.loads(stored.read_text())))

    def search(self, mutant: Mutant | None, *arguments: str) -> Search:
        with tempfile.TemporaryDirectory() as folder:
            notes, output = Path(folder, "notes"), Path(folder, "output")
            notes.touch()
            variables = {"MUTANT_NOTES": str(notes)} if mutant is None else {"MUTANT": str(number_of(mutant.name))}
            if mutant and mutant.set == Set.MISTAKES:
                arguments += ("--mistake", mutant.name)
            with output.open("w") as file:
                process = subprocess.Popen([self.program, "sim", "fuzz", *arguments, "--jobs", "1", "--first-failure",
                                            "--shrink-seconds", "0", "--json"],
                                           cwd=folder, env=os.environ | variables, stdout=file,
                                           stderr=subprocess.DEVNULL)
                _, status, usage = os.wait4(process.pid, 0)
                process.returncode = os.waitstatus_to_exitcode(status)
            if process.returncode not in (0, 1, 2, 4):
                raise Error(f"sim fuzz {' '.join(arguments)} has exited with {process.returncode}")
            failures = json.loads(output.read_text())["failures"] if process.returncode == 1 else []
            lines = [line.split() for line in notes.read_text().splitlines()]
            return Search(seconds=max(usage.ru_utime + usage.ru_stime - self.start_seconds, 0),
                          failure=f"seed {failures[0]['seed']}: {failures[0]['name']}" if failures else "",
                          reached=[int(number) for number, _ in lines],
                          infected=[int(number) for number, word in lines if word == "infected"])

    def measure(self, mutant: Mutant) -> Result:
        number = number_of(mutant.name)

        # A seed that fails without a mutant proves nothing.
        def is_repeated(seed: int) -> bool:
            plain = self.plain[seed - 1]
            return not plain.failure and (mutant.switch is None or number in plain.infected)

        seconds = 0.0
        for repeats, group in itertools.groupby(range(1, len(self.plain) + 1), is_repeated):
            seeds = list(group)
            if not repeats:
                seconds += sum(self.plain[seed - 1].seconds for seed in seeds)
            # Short ranges end a search in time if the mutant makes its runs slow.
            while repeats and seeds and seconds < self.seconds_max:
                some, seeds = seeds[:25], seeds[25:]
                search = self.search(mutant, "--seeds", f"{some[0]}..{some[-1]}")
                seconds += search.seconds
                if search.failure and seconds <= self.seconds_max:
                    return Result(Outcome.FOUND, round(seconds, 1), search.failure)
        if any(map(is_repeated, range(1, len(self.plain) + 1))):
            return Result(Outcome.SILENT)
        return Result(Outcome.NOT_INFECTED if any(number in one.reached for one in self.plain) else Outcome.NOT_REACHED)

    def result_of(self, mutant: Mutant) -> Result:
        stored = self.program.with_name(f"{mutant.set}-{number_of(mutant.name)}-{self.seconds_max}.json")
        if not stored.exists():
            stored.write_text(json.dumps(vars(self.measure(mutant))))
        return Result(**json.loads(stored.read_text()))


def print_totals(results: dict[Set, list[Result]]) -> None:
    misses = [outcome for outcome in Outcome if outcome != Outcome.FOUND]
    print("set", "mutants", *(f"found in {seconds} s" for seconds in CURVE_SECONDS), *misses, sep="\t")
    for name, own in results.items():
        found = [sum(one.outcome == Outcome.FOUND and one.seconds <= seconds for one in own)
                 for seconds in CURVE_SECONDS]
        print(name, len(own), *found, *(sum(one.outcome == miss for one in own) for miss in misses), sep="\t")


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="./run yardstick", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--set", type=Set, choices=list(Set), action="append", help="can be repeated (default: all)")
    parser.add_argument("--only", default="", metavar="REGEX", help="the mutants whose names match")
    parser.add_argument("--seconds", type=int, default=CURVE_SECONDS[-1], help="CPU time for each mutant (default: 40)")
    parser.add_argument("--sources", type=Path, default=ROOT, metavar="FOLDER",
                        help="measure this work tree, such as that of an older commit")
    parser.add_argument("--jobs", type=int, default=2)
    return parser.parse_args()


def main() -> None:
    options = parse_options()
    mutants = list(mutants_in(options.sources))
    chosen = [one for one in mutants if one.set in (options.set or Set) and re.search(options.only, one.name)]
    yardstick = Yardstick(build(options.sources, mutants, options.jobs), options.seconds)
    print(f"{len(yardstick.plain)} seeds in {options.seconds} s; the results are in {yardstick.program.parent}",
          *(f"without a mutant, {one.failure}" for one in yardstick.plain if one.failure), sep="\n", file=sys.stderr)
    results = collections.defaultdict(list)
    with concurrent.futures.ThreadPoolExecutor(options.jobs) as pool:
        for mutant, result in zip(chosen, pool.map(yardstick.result_of, chosen), strict=True):
            results[mutant.set].append(result)
            if mutant.set != Set.ASIDE:
                seconds = result.seconds if result.failure else ""
                print(mutant.set, result.outcome, seconds, result.failure, mutant.name[:200], sep="\t", flush=True)
    print_totals(results)


if __name__ == "__main__":
    try:
        main()
    except Error as error:
        sys.exit(f"./run yardstick: {error}")
