"""Tests tests/planted/planted.py and its tables without compiling anything."""
import json
import subprocess
import sys
from types import SimpleNamespace

import pytest

from harness.place import ROOT

sys.path.append(str(ROOT / "tests" / "planted"))

import finders  # noqa: E402
import planted  # noqa: E402
from scratch import BUILD, Error, Scratch  # noqa: E402

from tables import Mutant, rooms  # noqa: E402

pytestmark = pytest.mark.quick

MUTANTS = {"one": Mutant("a.cpp", "x < y", "x <= y"),
           "two": Mutant("a.cpp", "sync();", "")}
SOURCE = "if (x < y) sync();"


class Lab:
    """A repository with one source file, and its scratch copy."""

    def __init__(self, folder):
        self.folder, self.sources = folder, folder / "sources"
        subprocess.run(["git", "init", "-q", self.sources], check=True)
        (self.sources / "a.cpp").write_text(SOURCE)
        self.scratch = Scratch(folder / "scratch", 1)
        self.scratch.copy_from(self.sources)
        self.copy = self.scratch.folder / "a.cpp"
        self.seen = []

    def measure(self, find, mutants=None):
        results = planted.Results(self.folder / "results.json")
        planted.measure(self.scratch, find, mutants or MUTANTS, results, None)
        return {name: row["is_found"] for name, row in results.rows.items()}

    def find_missing_sync(self, *_):
        self.seen.append(self.copy.read_text())
        assert (self.sources / "a.cpp").read_text() == SOURCE
        probe = finders.Probe("t", lambda: "sync" not in self.copy.read_text() and "t")
        return finders.first_failure([probe])


@pytest.fixture
def lab(tmp_path):
    made = Lab(tmp_path)
    yield made
    made.scratch.close()


@pytest.mark.parametrize("table", planted.TABLES)
def test_every_mutant_fits_the_code(table):
    for name, mutant in planted.chosen(planted.TABLES[table], []).items():
        assert (ROOT / mutant.file).read_text().count(mutant.original) == 1, name
        assert mutant.original != mutant.planted, name


def test_the_failed_files_are_read_from_the_summary_of_pytest():
    summary = ("FAILED tests/system/cli/test_a.py::test_one[x y] - assert 1 == 2\n"
               "FAILED tests/system/cli/test_a.py::test_two\nERROR tests/system/gui/test_b.py\n")
    assert finders.failed_files(summary) == ["tests/system/cli/test_a.py",
                                             "tests/system/gui/test_b.py"]


def test_names_are_unique():
    names = [name for table in planted.TABLES.values() for name in table.mutants]
    assert len(names) == len(set(names))
    assert set(rooms.SURVIVED_AT_FIRST) <= set(rooms.MUTANTS)


def test_every_room_has_a_mutant_and_its_tests_exist():
    assert {Mutant(*one).room for one in rooms.MUTANTS.values()} == set(rooms.ROOMS)
    for room in rooms.ROOMS.values():
        assert any((ROOT / room.tests).rglob("*_test.cpp"))
        for swarm in room.swarms:
            assert (ROOT / finders.swarm_arguments(swarm)[1]).exists()


def test_mutants_are_planted_one_at_a_time_in_the_copy(lab):
    assert lab.measure(lab.find_missing_sync) == {"one": False, "two": True}
    assert lab.seen == ["if (x <= y) sync();", "if (x < y) "]


def test_a_stopped_run_continues_after_its_last_result(lab):
    def stop_at_the_second(*_):
        if lab.seen:
            raise KeyboardInterrupt
        return lab.find_missing_sync()
    with pytest.raises(KeyboardInterrupt):
        lab.measure(stop_at_the_second)

    assert lab.measure(lab.find_missing_sync) == {"one": False, "two": True}
    assert len(lab.seen) == 2


def test_a_changed_mutant_runs_again(lab):
    lab.measure(lab.find_missing_sync)
    assert lab.measure(lab.find_missing_sync, {"one": MUTANTS["two"]})["one"]


def test_the_mutant_of_a_killed_run_is_removed(lab):
    lab.copy.write_text("if (x <= y) sync();")
    lab.scratch.copy_from(lab.sources)
    assert lab.copy.read_text() == SOURCE


def test_a_test_that_always_fails_finds_nothing(lab):
    with pytest.raises(Error, match="t fails without a mutant"):
        lab.measure(lambda *_: finders.first_failure([finders.Probe("t", lambda: "t")]))


def test_a_mutant_that_does_not_compile_is_an_error(lab):
    lab.scratch.run = lambda *command, **_: subprocess.CompletedProcess(
        command, 1, "error: expected ;", "")
    with pytest.raises(Error, match="expected ;"):
        lab.measure(
            lambda *_: finders.first_failure([finders.ctest_probe(lab.scratch, "t", ["t"])]))


def test_a_folder_with_other_files_is_not_used(lab):
    with pytest.raises(Error, match="not a scratch copy"):
        Scratch(lab.sources, 1)


def test_two_runs_do_not_share_a_copy(lab):
    with pytest.raises(Error, match="another run"):
        Scratch(lab.scratch.folder, 1)


@pytest.mark.parametrize("verdict, name", [
    ("ensemble-sound violated at 1.802s: watch-before-value: the client receives", "watch-before-value"),
    ("high-watermark-sound violated at 0.117s: orders-0 on node 1: 1 is above", "high-watermark-sound"),
    ("leader-completeness at event 214: the leader of epoch 2", "leader-completeness")])
def test_a_verdict_names_its_property(verdict, name):
    assert finders.rule_of(verdict) == name


@pytest.mark.parametrize("find, room", [(finders.named_property, "groups"), (finders.named_detector, "a.scenario")])
def test_a_search_that_cannot_start_is_an_error(find, room):
    refusal = subprocess.CompletedProcess([], 2, "", "no such file")
    scratch = SimpleNamespace(jobs=1, build=lambda *_: None, run=lambda *_: refusal)

    with pytest.raises(Error, match="no such file"):
        find(scratch, Mutant("a.cpp", "x", "y", room, "log-contiguous"), SimpleNamespace(seeds=None))


def test_an_entry_of_ctest_names_its_program_even_before_that_is_built(lab, programs):
    entries = subprocess.check_output(["ctest", "--test-dir", programs.build, "--show-only=json-v1"], text=True)
    unbuilt = [{"name": test["name"], "properties": test["properties"]}
               for test in json.loads(entries)["tests"] if not test["name"].startswith("page_")]
    lab.scratch.output = lambda *_: json.dumps({"tests": unbuilt})
    (lab.scratch.folder / BUILD).mkdir(parents=True, exist_ok=True)
    known = (programs.build / "tests.tsv").read_text()
    (lab.scratch.folder / BUILD / "tests.tsv").write_text(known)

    for name, _, _, (program,) in lab.scratch.tests():
        assert program == "glasslog" or f"\n{program}\t" in f"\n{known}", name
