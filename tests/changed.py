#!/usr/bin/env python3
"""Chooses the tests of `./run test --changed`: changed.py BUILD COMMIT.

It prints three lines: the targets to build, the ctest entries to run, and the paths for pytest.

Of all tests that a changed file can affect, it takes those that see the change soonest:

- for a folder of cmake/rows.txt, the test programs that name its library or mirror it, or else those of the
  nearest folders that build on it; and every scenario with one seed, whose trace hash changes with almost any
  behaviour of core or sim;
- for a file of the tests, those that have it as a source, include it, or name its folder of tests/golden;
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

# A change of these can affect anything, so nothing is left out.
BUILD_FILES = re.compile(r"(.*/)?CMakeLists\.txt|CMakePresets\.json|"
                         r"cmake/(rows\.txt|large_variants\.hpp|(glasslog|shared_headers|tests)\.cmake)")
EVERYTHING = "fast_tests release_tests\n.*_test|generated_scenarios\ntests/system"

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
    "tests/demo.sh": "cli/test_demo.py",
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


def of_system_file(path: Path) -> set[str]:
    """A helper counts for all tests of its subject, or of all subjects."""
    if path.name.startswith("test_") and (ROOT / "tests/system" / path).exists():
        return {str(path)}
    return {path.parts[0] if any((ROOT / "tests/system" / path.parts[0]).glob("**/test_*.py")) else "."}


def of_recorded_file(path: Path, programs: list[Program]) -> set[str]:
    names = re.compile(f'["/]{re.escape(path.parts[0])}["/]').search

    def reads(*files: str) -> bool:
        text = "".join(text_of(file) for file in files)
        return "golden" in text.lower() and bool(names(re.sub("#include.*", "", text)))

    system = ROOT / "tests/system"
    return ({program.name for program in programs if reads(*program.files())}
            | {str(file.relative_to(system)) for file in system.rglob("test_*.py") if reads(str(file))})


def of_path(path: str, below: dict[str, set[str]], programs: list[Program]) -> set[str]:
    chosen = {name for beginning, names in ALSO.items() if path.startswith(beginning) for name in names.split()}
    chosen |= {program.name for program in programs if path in program.files()}
    if folder := folder_of(path, below):
        chosen |= of_folder(folder, below, programs)
    elif path.startswith("tests/system/") and not chosen:
        chosen |= of_system_file(Path(path).relative_to("tests/system"))
    elif path.startswith("tests/golden/"):
        chosen |= of_recorded_file(Path(path).relative_to("tests/golden"), programs)
    elif not chosen:  # such as a deleted test, or a file that tests read beside their sources
        chosen = {program.name for program in programs if Path(path).parent.parts[1:] and any(
            Path(path).is_relative_to(Path(source).parent) for source in program.sources if source.count("/") > 1)}
    if path.endswith((".cpp", ".hpp", ".po")):
        chosen.add("tidy_test")
    return chosen or set(DOCS.split())


def choose(paths: list[str], below: dict[str, set[str]], programs: list[Program]) -> str:
    if any(map(BUILD_FILES.fullmatch, paths)):
        return EVERYTHING
    chosen = set().union(*(of_path(path, below, programs) for path in paths))
    targets = chosen & {"glasslog-gui", *(program.name for program in programs)}
    entries = {name for name in targets if name.endswith("_test")}
    system = {str(Path("tests/system", path)) for path in chosen - targets}
    # pytest would run a file twice that is also in a folder of the list.
    system = {path for path in system if not system & set(map(str, Path(path).parents))}
    if system:
        targets.add("system_test_programs")
    return "\n".join(joiner.join(sorted(part)) for joiner, part in zip(" | ", (targets, entries, system), strict=True))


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
