#!/usr/bin/env python3
"""Chooses the tests of `./run test --changed`: changed.py BUILD COMMIT.

It prints three lines: the targets to build, the ctest entries to run, and the paths for pytest.

A changed file belongs to a folder of cmake/rows.txt, which also says what builds on that folder.
Of all tests that the change can affect, it takes those that see it soonest:

- the test programs that name the folder's library, or have sources in its mirror under tests/;
- every scenario with one seed, whose trace hash changes with almost any behaviour of core or sim;
- the transcripts of the commands, and the quick system tests of a command's subject.
"""
import subprocess
import sys
from collections.abc import Iterable
from dataclasses import dataclass, field
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent

# A change of these can affect anything, so nothing is left out.
BUILD_FILES = ("CMakeLists.txt", "CMakePresets.json", "cmake/glasslog.cmake", "cmake/rows.txt")
EVERYTHING = "quick_tests\n.*\ntests/system"

# No unit test covers these folders, so the system tests do.
SYSTEM_TESTS = {
    "cli/admin": "tests/system/cli",
    "cli/client": "tests/system/cli",
    "cli/common": "tests/system/cli",
    "cli/kafka": "tests/system/package",
    "cli/node": "tests/system/storage",
    "cli/sim": "tests/system/simulator",
    "cli/up": "tests/system/cli",
    "sim/host": "tests/system/guests",
}
GENERATED_PAGES = "tests/system/cli/test_reference.py"


@dataclass(frozen=True)
class Program:
    """A line of tests.tsv, which glasslog_test() writes."""
    name: str
    sources: tuple[str, ...]
    libraries: tuple[str, ...]


@dataclass
class Choice:
    programs: set[str] = field(default_factory=set)  # each is also a ctest entry
    products: set[str] = field(default_factory=set)
    system: set[str] = field(default_factory=set)

    def lines(self) -> str:
        parts = self.programs | self.products, self.programs, self.system
        return "\n".join(joiner.join(sorted(part)) for joiner, part in zip(" | ", parts))


def read_rows(text: str) -> dict[str, set[str]]:
    """For each folder, itself and all folders that it may include."""
    below: dict[str, set[str]] = {}
    for line in text.splitlines():
        if line and not line.startswith("#"):
            folder, included = (cell.split() for cell in line.split("|")[:2])
            below[folder[0]] = set(folder).union(*(below[one] for one in included))
    return below


def read_programs(text: str) -> list[Program]:
    rows = (line.split("\t") for line in text.splitlines())
    return [Program(name, tuple(sources.split(";")), tuple(libraries.split(";"))) for name, sources, libraries in rows]


def folder_of(path: str, folders: Iterable[str]) -> str | None:
    return max((one for one in folders if path.startswith(one + "/")), key=len, default=None)


def choose_for_folder(folder: str, below: dict[str, set[str]], programs: list[Program], choice: Choice) -> None:
    above = {one for one, included in below.items() if folder in included}
    for program in programs:
        mirrored = {folder_of(source.removeprefix("tests/"), below) for source in program.sources}
        if folder.replace("/", "_") in program.libraries or folder in mirrored:
            choice.programs.add(program.name)
    if "sim/run" in above:
        choice.programs.add("scenarios_test")
    if "cli/reference" in above:
        choice.programs.add("cli_transcript_test")
        choice.system.add(GENERATED_PAGES)
    if "gui/window/shell" in above:
        choice.products.add("glasslog-gui")
    if folder in SYSTEM_TESTS:
        choice.system.add(SYSTEM_TESTS[folder])


def choose_for_test(path: str, programs: list[Program], choice: Choice) -> None:
    """A helper or a recorded file counts for all tests of the nearest folder that has some."""
    if path.startswith("tests/system/"):
        is_test = Path(path).name.startswith("test_") and (ROOT / path).exists()
        subject = Path(*Path(path).parts[:3])
        has_tests = any((ROOT / subject).glob("**/test_*.py"))
        choice.system.add(path if is_test else str(subject) if has_tests else "tests/system")
        return
    for place in (Path(path), *Path(path).parents):
        near = {one.name for one in programs if any(Path(source).is_relative_to(place) for source in one.sources)}
        if near:
            choice.programs |= near
            return


def choose(paths: Iterable[str], below: dict[str, set[str]], programs: list[Program]) -> str:
    choice = Choice()
    for path in paths:
        if path in BUILD_FILES or path.endswith("/CMakeLists.txt") and not path.startswith("tests/"):
            return EVERYTHING
        if folder := folder_of(path, below):
            choose_for_folder(folder, below, programs, choice)
        elif path.startswith("scenarios/") or path == "tests/golden/scenario_hashes.txt":
            choice.programs.add("scenarios_test")
        elif path.startswith("tests/transcripts/") or path == "cli/main.cpp":
            choice.programs.add("cli_transcript_test")
        elif path.startswith("tests/") and not path.startswith(("tests/results/", "tests/bench/")):
            choose_for_test(path, programs, choice)
        elif path.startswith(("cli/python/", "cmake/", "pyproject.toml")):
            choice.system |= {"tests/system/package", "tests/system/guests"}
        elif path.startswith("gui/"):
            choice.programs.add("gui_test")
        else:
            choice.system |= {"tests/system/docs", GENERATED_PAGES}
        if path.endswith((".cpp", ".hpp", ".po")):
            choice.programs.add("tidy_test")
    if choice.system:
        choice.products.add("system_test_programs")
    return choice.lines()


def changed_paths(commit: str) -> list[str]:
    def git(*words: str) -> list[str]:
        return subprocess.check_output(["git", *words], cwd=ROOT, text=True).split("\0")

    paths = git("diff", "-z", "--name-only", "--no-renames", "--merge-base", commit)
    return [path for path in paths + git("ls-files", "-z", "--others", "--exclude-standard") if path]


if __name__ == "__main__":
    print(choose(changed_paths(sys.argv[2]), read_rows((ROOT / "cmake/rows.txt").read_text()),
                 read_programs((Path(sys.argv[1]) / "tests.tsv").read_text())))
