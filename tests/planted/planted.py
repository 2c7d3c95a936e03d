#!/usr/bin/env python3
"""Tests the tests: plants the mutants of a table, one at a time, in a scratch copy of the tree, and
prints what finds each. A failure counts only if the same test passes without the mutant.

Each result is stored in build/planted/results.json, so a stopped run continues where it was.
Exit status: 0 all are found, 1 one is not found, 2 one does not fit the code or does not compile, or a
test fails without a mutant.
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

from tables import (  # noqa: E402
    Mutant,
    basic,
    detectors,
    partitions,
    races,
    raft,
    rooms,
    security,
    servers,
    simulator,
    storage,
    transactions,
    zookeeper,
)

Table = collections.namedtuple("Table", "mutants find columns")
PROPERTY_COLUMNS = ["first seed", "found in", "property", "commands left"]
TABLES = {
    "rooms": Table(rooms.MUTANTS, finders.fast_tests_then_campaign, ["room", "kind", "found by"]),
    "basic": Table(basic.MUTANTS, finders.all_failing_tests, ["tests that fail"]),
    "races": Table(races.MUTANTS, finders.all_failing_tests, ["tests that fail"]),
    "simulator": Table(simulator.MUTANTS, finders.first_failing_run, ["room", "search", "seeds", "first violation"]),
    "storage": Table(storage.MUTANTS, finders.storage_tests, ["found by"]),
    "raft": Table(raft.MUTANTS, finders.direct_properties("raft", 20_000), PROPERTY_COLUMNS),
    "partitions": Table(partitions.MUTANTS, finders.direct_properties("partitions", 2_000), PROPERTY_COLUMNS),
    "transactions": Table(transactions.MUTANTS, finders.scenario_properties, ["found in", "first violation"]),
    "security": Table(security.MUTANTS, finders.access, ["found in", "first seed", "violation"]),
    "servers": Table(servers.MUTANTS, finders.named_property, ["property", "swarm", "first seed"]),
    "detectors": Table(detectors.MUTANTS, finders.named_detector, ["property", "search", "first seed"]),
    "zookeeper": Table(zookeeper.MUTANTS, finders.direct_properties("zookeeper", 2_000), PROPERTY_COLUMNS),
}


class Results:
    """The stored rows. A row belongs to the text of its mutant, so a changed mutant runs again."""

    def __init__(self, path):
        self.path = path
        self.rows = json.loads(path.read_text()) if path.exists() else {}

    def of(self, name, mutant):
        row = self.rows.get(name)
        return row if row and row["mutant"] == list(mutant) else None

    def store(self, name, mutant, cells, is_found):
        self.rows[name] = {"mutant": list(mutant), "cells": cells, "is_found": is_found}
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


def measure(scratch, find, mutants, results, options):
    """Plants the mutants that have no result yet."""
    passed = set()
    for name, mutant in mutants.items():
        if results.of(name, mutant):
            continue
        print(f"{name}: ", end="", file=sys.stderr, flush=True)
        with scratch.planted(mutant):
            cells, failed = find(scratch, mutant, options)
        for probe in failed:
            if probe.name not in passed and probe.run():
                raise Error(f"{probe.name} fails without a mutant; mend it first")
            passed.add(probe.name)
        results.store(name, mutant, cells, bool(failed))
        print(", ".join(cells), file=sys.stderr, flush=True)


def chosen(table, names):
    for name in names:
        if name not in table.mutants:
            raise Error(f"unknown mutant '{name}'; expected one of:\n" + "\n".join(table.mutants))
    return {name: Mutant(*table.mutants[name]) for name in names or table.mutants}


def parse_options():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("table", choices=TABLES)
    parser.add_argument("--only", action="append", default=[], metavar="NAME", help="can be repeated")
    parser.add_argument("--again", action="store_true", help="first discard the results of these mutants")
    parser.add_argument("--scratch", type=Path, default=ROOT / "build/planted/tree", metavar="FOLDER",
                        help="an empty folder or an earlier scratch copy (default: build/planted/tree)")
    parser.add_argument("--jobs", type=int, default=2)
    parser.add_argument("--batch", type=int, default=8, metavar="N",
                        help="sources in one object (default: 8)")
    parser.add_argument("--campaign", type=int, default=180, metavar="SECONDS",
                        help="rooms: CPU time of the swarms if the fast tests find nothing (default: 180)")
    parser.add_argument("--labels", default="fast|campaign|explore", metavar="REGEX",
                        help="basic: the labels of the tests of ctest to run")
    parser.add_argument("--tier", choices=("none", "quick", "full"), default="full",
                        help="basic: the system tests to run (default: full)")
    parser.add_argument("--without", default="^$", metavar="REGEX", help="basic: tests to skip")
    parser.add_argument("--seeds", type=int, help="other tables: the number of random runs")
    return parser.parse_args()


def main():
    options = parse_options()
    table = TABLES[options.table]
    mutants = chosen(table, options.only)
    with contextlib.closing(Scratch(options.scratch, options.jobs)) as scratch:
        results = Results(ROOT / "build/planted/results.json")
        if options.again:
            results.discard(mutants)
        if not all(results.of(*one) for one in mutants.items()):
            scratch.copy_from(ROOT)
            scratch.configure(options.batch)
            measure(scratch, table.find, mutants, results, options)
    print(line(["mutant", *table.columns]))
    print("|---" * (len(table.columns) + 1) + "|")
    for name in mutants:
        print(line([f"**{name}**" if name in rooms.SURVIVED_AT_FIRST else name, *results.rows[name]["cells"]]))
    return 0 if all(results.rows[name]["is_found"] for name in mutants) else 1


if __name__ == "__main__":
    try:
        sys.exit(main())
    except Error as error:
        print(f"planted.py: {error}", file=sys.stderr)
        sys.exit(2)
