#!/usr/bin/env python3
"""Chooses the tests of `./run test --changed`: changed.py BUILD COMMIT.

It prints four lines: the targets to build, the ctest entries to run, the paths whose quick system tests run, and the
edited files of system tests, which run in the tier full.

Of all tests that a changed file can affect, it takes those that see the change soonest:

- for a folder of cmake/rows.txt, the test programs that name its library or mirror it, or else those of the
  nearest folders that build on it; and every scenario with one seed, whose trace hash changes with almost any
  behaviour of core or sim;
- for a source, the program with its NAME_test.cpp;
- for a file of the tests, those that have it as a source, include or import it, start its program, or name its
  folder of tests/golden;
- for a page or a script, the system tests that name it;
- and what ALSO says, where neither rows.txt nor a source tells.
"""
import re
import subprocess
import sys
from collections.abc import Iterable
from dataclasses import dataclass
from functools import cache
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent

# A change of these can affect anything, so every test program runs, and every quick system test.
BUILD_FILES = re.compile(r"(.*/)?CMakeLists\.txt|CMakePresets\.json|"
                         r"cmake/(rows\.txt|\w+\.[ch]pp|(glasslog|shared_headers|tests)\.cmake)")
EVERYTHING = "full_tests\n.*_test|glasslog/generated_scenarios\ntests/system"
SYSTEM = "tests/system/"

# By the beginning of a path: test programs, and paths below tests/system. Every row that fits counts.
DOCS = "docs cli/test_reference.py"
ALSO = {
    "cli/": "cli_transcript_test cli/test_reference.py",
    "cli/admin/": "cli",
    "cli/client/": "cli",
    "cli/common/": "cli",
    "cli/kafka/": "cli/test_kafka_tools.py cli/test_tutorials.py",
    "cli/node/": "storage",
    "cli/node/broker/": "security/test_safe_defaults.py cli/test_container.py",
    "cli/node/doctor/": "cluster/test_defaults.py",
    "cli/node/zookeeper/": "zookeeper",
    "cli/python/": "package guests",
    "cli/sim/": "simulator",
    "cli/up/": "cli",
    "cmake/": "package selftests/test_rows_drawing.py",
    "core/schema/": "cli/test_schemas.py",
    "docs/": DOCS,
    "docs/examples/elections/": "simulator/test_lab.py",
    "docs/examples/guests/": "guests",
    "docs/how-to/": "clients/test_guides.py",
    "docs/tutorials/": "clients/test_guides.py",
    "gui/locale/": "gui_test app_test gui/test_translations.py",
    "gui/window/shell/": "gui",
    "pyproject.toml": "package",
    "run": "selftests/test_changed.py cli/test_demo.py",
    "scenarios/": "scenarios_test",
    "scenarios/exhibits/": "direct_test simulator/test_exhibits.py",
    "scenarios/lessons/": "app_test exercises_test gui_test simulator/test_course.py",
    "sim/host/": "guests",
    "tests/changed.py": "selftests/test_changed.py",
    "tests/conformance/": "os_test world_test",
    "tests/golden/behaviour/": "clients/test_edge_cases.py",
    "tests/golden/scenario_hashes.txt": "scenarios_test",
    "tests/planted/": "selftests/test_planted.py",
    "tests/transcripts/": "cli_transcript_test",
}


@dataclass(frozen=True)
class Program:
    """A line of tests.tsv, which cmake/tests.cmake writes. A name without _test is a program that tests start."""
    name: str
    sources: tuple[str, ...]
    libraries: tuple[str, ...]

    def files(self) -> set[str]:
        return {file for source in self.sources for file in with_headers(source)}


@cache
def text_of(path: str) -> str:
    return (ROOT / path).read_text() if (ROOT / path).exists() else ""


@cache
def with_headers(path: str) -> frozenset[str]:
    """The file, and the headers of the tests that it reads."""
    headers = re.findall(r'^#include "(tests/.*)"', text_of(path), re.MULTILINE)
    return frozenset([path]).union(*map(with_headers, headers))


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


def of_folder(folder: str, below: dict[str, set[str]], programs: list[Program]) -> set[str]:
    def own(one: str) -> set[str]:
        return {program.name for program in programs if program.name.endswith("_test") and (
            one.replace("/", "_") in program.libraries
            or any(folder_of(source.removeprefix("tests/"), below) == one for source in program.sources))}

    above = {one for one, included in below.items() if folder in included}
    chosen = own(folder)
    if not chosen:
        tested = set(filter(own, above))
        chosen = set().union(*(own(one) for one in tested if below[one] & tested == {one}))
    if "sim/run" in above:
        chosen.add("scenarios_test")
    if "cli/reference" in above:
        chosen |= set(ALSO["cli/"].split())
    if "gui/window/shell" in above:
        chosen.add("glasslog-gui")
    return chosen


@cache
def system_files() -> list[str]:
    return [str(file.relative_to(ROOT / SYSTEM)) for file in (ROOT / SYSTEM).rglob("*.py")]


def is_system_test(path: str) -> bool:
    return Path(path).match("test_*.py") and (ROOT / SYSTEM / path).exists()


def system_tests_with(pattern: str) -> set[str]:
    return {path for path in system_files() if is_system_test(path) and re.search(pattern, text_of(SYSTEM + path))}


def of_system_file(path: str) -> set[str]:
    """A helper counts for all tests of its subject and of those that import from it, or for all subjects."""
    subject = Path(path).parts[0]
    if is_system_test(path):
        return {path}
    if not any((ROOT / SYSTEM / subject).rglob("test_*.py")):
        return {"."}
    return {subject} | system_tests_with(rf"(?m)^(from|import) {subject}\b")


def system_users_of(name: str) -> set[str]:
    """What every test shares, such as the harness, names files of its own."""
    users = (path for path in system_files() if re.search(f'["/]{re.escape(name)}"', text_of(SYSTEM + path)))
    return set().union(*map(of_system_file, users)) - {".", "selftests/test_changed.py"}


def of_recorded_file(path: Path, programs: list[Program]) -> set[str]:
    names = re.compile(f'["/]{re.escape(path.parts[0])}["/]').search

    def reads(*files: str) -> bool:
        text = "".join(text_of(file) for file in files)
        return "golden" in text.lower() and bool(names(re.sub("#include.*", "", text)))

    return ({program.name for program in programs if reads(*program.files())}
            | {file for file in system_files() if is_system_test(file) and reads(SYSTEM + file)})


def starters_of(name: str, programs: list[Program]) -> set[str]:
    """A test in C++ gets the path of a program as GLASSLOG_NAME, and a system test asks for programs["name"]."""
    macro = f"GLASSLOG_{name.upper()}"
    return system_tests_with(re.escape(f'programs["{name}"]')) | {
        program.name for program in programs if any(macro in text_of(file) for file in program.files())}


def of_source(path: str, programs: list[Program]) -> set[str]:
    test = re.compile(rf"tests/{re.escape(Path(path).parts[0])}/.*/{re.escape(Path(path).stem)}_test\.cpp")
    chosen = {one.name for one in programs if path in one.files() or any(map(test.fullmatch, one.sources))}
    return chosen.union(*(starters_of(name, programs) for name in chosen if not name.endswith("_test")))


def of_path(path: str, below: dict[str, set[str]], programs: list[Program]) -> set[str]:
    is_source = path.endswith((".cpp", ".hpp"))
    chosen = {name for beginning, names in ALSO.items() if path.startswith(beginning) for name in names.split()}
    if is_source:
        chosen |= of_source(path, programs)
    if folder := folder_of(path, below):
        chosen |= of_folder(folder, below, programs)
    elif path.startswith(SYSTEM) and not chosen:
        chosen |= of_system_file(path.removeprefix(SYSTEM))
    elif path.startswith("tests/golden/"):
        chosen |= of_recorded_file(Path(path).relative_to("tests/golden"), programs)
    elif not chosen:  # such as a deleted test, or a file that tests read beside their sources
        chosen = {program.name for program in programs if Path(path).parent.parts[1:] and any(
            Path(path).is_relative_to(Path(source).parent) for source in program.sources if source.count("/") > 1)}
    if is_source or path.endswith(".po"):
        chosen.add("tidy_test")
    chosen = chosen or set(DOCS.split())
    if not is_source and Path(path).suffix not in ("", ".py"):
        chosen |= system_users_of(Path(path).name)
    return chosen


def choose(paths: list[str], below: dict[str, set[str]], programs: list[Program]) -> str:
    edited = {path for path in paths if path.startswith(SYSTEM) and is_system_test(path.removeprefix(SYSTEM))}
    if any(map(BUILD_FILES.fullmatch, paths)):
        return EVERYTHING + "\n" + " ".join(sorted(edited))
    chosen = set().union(*(of_path(path, below, programs) for path in paths))
    targets = chosen & {"glasslog-gui", *(program.name for program in programs)}
    entries = {name for name in targets if name.endswith("_test")}
    system = {str(Path(SYSTEM, path)) for path in chosen - targets}
    if system:
        targets.add("system_test_programs")
    # pytest would run a file twice that is also in a folder of the list.
    quick = {path for path in system - edited if not system & set(map(str, Path(path).parents))}
    parts = (targets, entries, quick, edited)
    return "\n".join(joiner.join(sorted(part)) for joiner, part in zip(" |  ", parts, strict=True))


def changed_paths(commit: str) -> list[str]:
    def git(*words: str) -> list[str]:
        done = subprocess.run(["git", *words], cwd=ROOT, text=True, stdout=subprocess.PIPE)
        if done.returncode != 0:
            sys.exit(f"git cannot compare this tree with {commit}. Name another commit: ./run test --changed COMMIT")
        return done.stdout.split("\0")

    paths = git("diff", "-z", "--name-only", "--no-renames", "--merge-base", commit)
    return [path for path in paths + git("ls-files", "-z", "--others", "--exclude-standard") if path]


if __name__ == "__main__":
    print(choose(changed_paths(sys.argv[2]), read_rows((ROOT / "cmake/rows.txt").read_text()),
                 read_programs((Path(sys.argv[1]) / "tests.tsv").read_text())))
