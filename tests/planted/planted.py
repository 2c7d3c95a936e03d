#!/usr/bin/env python3
"""Tests the tests: plants the deviations of a table, one at a time, in a scratch copy of the tree, and
prints what finds each. A failure counts only if the same test passes without the deviation.

Each result is stored in build/planted/results.json, so a stopped run continues where it was.
Exit status: 0 all are found, 1 one is not found, 2 one does not fit the code or does not compile, or a
test fails without a deviation. docs/contributing/testing.md says where the results of each table are.
"""
import argparse
import collections
import contextlib
import json
import sys
from pathlib import Path

sys.dont_write_bytecode = True

import finders  # noqa: E402 (no byte code in the sources)
from scratch import ROOT, Error, Scratch  # noqa: E402
from tables import Deviation, basic, partitions, raft, rooms, security, simulator, storage, transactions, zookeeper  # noqa: E402

Table = collections.namedtuple("Table", "deviations find columns")
THEOREM_COLUMNS = ["first seed", "found in", "theorem", "commands left"]
TABLES = {
    "rooms": Table(rooms.DEVIATIONS, finders.fast_tests_then_campaign, ["room", "kind", "found by"]),
    "basic": Table(basic.DEVIATIONS, finders.all_failing_tests, ["tests that fail"]),
    "simulator": Table(simulator.DEVIATIONS, finders.first_failing_run, ["room", "search", "seeds", "first violation"]),
    "storage": Table(storage.DEVIATIONS, finders.storage_tests, ["found by"]),
    "raft": Table(raft.DEVIATIONS, finders.theorems("direct", 20_000), THEOREM_COLUMNS),
    "partitions": Table(partitions.DEVIATIONS, finders.theorems("partitions", 2_000), THEOREM_COLUMNS),
    "transactions": Table(transactions.DEVIATIONS, finders.promises, ["found in", "first violation"]),
    "security": Table(security.DEVIATIONS, finders.access, ["found in", "first seed", "violation"]),
    "zookeeper": Table(zookeeper.DEVIATIONS, finders.theorems("zookeeper", 2_000), THEOREM_COLUMNS),
}


class Results:
    """The stored rows. A row belongs to the text of its deviation, so a changed deviation runs again."""

    def __init__(self, path):
        self.path = path
        self.rows = json.loads(path.read_text()) if path.exists() else {}

    def of(self, name, deviation):
        row = self.rows.get(name)
        return row if row and row["deviation"] == list(deviation) else None

    def store(self, name, deviation, cells, is_found):
        self.rows[name] = {"deviation": list(deviation), "cells": cells, "is_found": is_found}
        self.save()

    def discard(self, names):
        self.rows = {name: row for name, row in self.rows.items() if name not in names}
        self.save()

    def save(self):
        self.path.parent.mkdir(parents=True, exist_ok=True)
        temporary = self.path.with_suffix(".tmp")
        temporary.write_text(json.dumps(self.rows, indent=1))
        temporary.replace(self.path)


def line(cells):
    return f"| {' | '.join(cells)} |"


def measure(scratch, find, deviations, results, options):
    """Plants the deviations that have no result yet."""
    passed = set()
    for name, deviation in deviations.items():
        if results.of(name, deviation):
            continue
        print(f"{name}: ", end="", file=sys.stderr, flush=True)
        with scratch.planted(deviation):
            cells, failed = find(scratch, deviation, options)
        for probe in failed:
            if probe.name not in passed and probe.run():
                raise Error(f"{probe.name} fails without a deviation; mend it first")
            passed.add(probe.name)
        results.store(name, deviation, cells, bool(failed))
        print(", ".join(cells), file=sys.stderr, flush=True)


def chosen(table, names):
    for name in names:
        if name not in table.deviations:
            raise Error(f"unknown deviation '{name}'; expected one of:\n" + "\n".join(table.deviations))
    return {name: Deviation(*table.deviations[name]) for name in names or table.deviations}


def parse_options():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("table", choices=TABLES)
    parser.add_argument("--only", action="append", default=[], metavar="NAME", help="can be repeated")
    parser.add_argument("--again", action="store_true", help="first discard the results of these deviations")
    parser.add_argument("--scratch", type=Path, default=ROOT / "build/planted/tree", metavar="FOLDER",
                        help="an empty folder or an earlier scratch copy (default: build/planted/tree)")
    parser.add_argument("--jobs", type=int, default=2)
    parser.add_argument("--batch", type=int, default=8, metavar="N",
                        help="sources in one object; with 64, the cache of the release build serves (default: 8)")
    parser.add_argument("--campaign", type=int, default=180, metavar="SECONDS",
                        help="rooms: CPU time of the swarms if the fast tests find nothing (default: 180)")
    parser.add_argument("--labels", default="fast|explore", metavar="REGEX",
                        help="basic: the labels of the tests of ctest to run")
    parser.add_argument("--tier", choices=("none", "quick", "full"), default="full",
                        help="basic: the system tests to run (default: full)")
    parser.add_argument("--without", default="^$", metavar="REGEX", help="basic: tests to skip")
    parser.add_argument("--seeds", type=int, help="other tables: the number of random runs")
    return parser.parse_args()


def main():
    options = parse_options()
    table = TABLES[options.table]
    deviations = chosen(table, options.only)
    with contextlib.closing(Scratch(options.scratch, options.jobs)) as scratch:
        results = Results(ROOT / "build/planted/results.json")
        if options.again:
            results.discard(deviations)
        if not all(results.of(*one) for one in deviations.items()):
            scratch.copy_from(ROOT)
            scratch.configure(options.batch)
            measure(scratch, table.find, deviations, results, options)
    print(line(["deviation", *table.columns]))
    print("|---" * (len(table.columns) + 1) + "|")
    for name in deviations:
        print(line([f"**{name}**" if name in rooms.SURVIVED_AT_FIRST else name, *results.rows[name]["cells"]]))
    return 0 if all(results.rows[name]["is_found"] for name in deviations) else 1


if __name__ == "__main__":
    try:
        sys.exit(main())
    except Error as error:
        print(f"planted.py: {error}", file=sys.stderr)
        sys.exit(2)
