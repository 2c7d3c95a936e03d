"""What `./run test --changed` chooses, and that it runs it."""
import runpy

import pytest

from harness.place import ROOT

pytestmark = pytest.mark.quick

CHANGED = runpy.run_path(str(ROOT / "tests/changed.py"))


@pytest.fixture
def chosen(programs):
    rows = CHANGED["read_rows"]((ROOT / "cmake/rows.txt").read_text())
    tests = CHANGED["read_programs"]((programs.build / "tests.tsv").read_text())

    def choose(*paths):
        targets, entries, quick, edited = CHANGED["choose"](paths, rows, tests).split("\n")
        system = {*quick.split(), *(f"all of {path}" for path in edited.split())}
        return set(targets.split()), set(filter(None, entries.split("|"))), system
    return choose


def test_a_change_of_the_broker_runs_its_own_tests_and_the_scenarios(chosen):
    targets, entries, _ = chosen("core/raft/machine/votes.cpp")

    assert {"raft_test", "scenarios_test", "tidy_test"} <= entries
    assert entries <= targets
    assert not {"gui_test", "storage_test"} & entries


def test_a_change_of_a_command_runs_no_scenario(chosen):
    _, entries, system = chosen("cli/admin/topic/describe_text.cpp")

    assert "cli_transcript_test" in entries and "scenarios_test" not in entries
    assert "tests/system/cli" in system


@pytest.mark.parametrize(("path", "entries", "system"), [
    ("scenarios/regressions/failed-sync.scenario", {"scenarios_test"}, set()),
    ("tests/core/log/epoch_cache_test.cpp", {"storage_test", "tidy_test"}, set()),
    ("tests/core/raft/deleted_test.cpp", {"raft_test", "tidy_test"}, set()),
    ("tests/system/storage/test_locks.py", set(), {"all of tests/system/storage/test_locks.py"}),
    ("tests/system/harness/cluster.py", set(), {"tests/system"}),
    ("cmake/rows.txt", {".*_test", "glasslog/generated_scenarios"}, {"tests/system"}),
    ("cmake/tests.cmake", {".*_test", "glasslog/generated_scenarios"}, {"tests/system"})])
def test_other_files(chosen, path, entries, system):
    assert chosen(path)[1:] == (entries, system)


@pytest.mark.parametrize(("path", "user"), [
    ("gui/window/talk/deck/deck.cpp", "shell_test"),
    ("gui/controls/control.cpp", "stage_test"),
    ("gui/locale/pt_BR.po", "tests/system/gui/test_translations.py"),
    ("cli/up/plan.cpp", "cli_transcript_test"),
    ("scenarios/exhibits/new.direct", "direct_test"),
    ("scenarios/lessons/exercises/new.scenario", "exercises_test"),
    ("tests/support/golden.hpp", "metadata_test"),
    ("tests/support/seeds.hpp", "scenarios_test"),
    ("tests/conformance/disk_test.cpp", "world_test"),
    ("tests/cli/fake_node.cpp", "tests/system/cli/test_up.py"),
    ("tests/gui/window/live/cluster_holder.cpp", "live_test"),
    ("sim/properties/zookeeper/ensemble_checks.hpp", "direct_test"),
    ("cmake/optimized_strings.cpp", ".*_test"),
    ("README.md", "tests/system/docs"),
    ("README.md", "tests/system/cli/test_readme.py"),
    ("docs/deploy/alerts.yml", "tests/system/operations"),
    ("tests/demo.sh", "tests/system/cli/test_demo.py"),
    ("tests/system/seams/checks.py", "tests/system/selftests/test_seams_checks.py"),
    ("tests/golden/wire/new.bin", "protocol_test"),
    ("tests/golden/released/1.0/node.tar.xz", "tests/system/released/test_samples.py")])
def test_a_file_chooses_what_uses_it(chosen, path, user):
    assert user in set().union(*chosen(path))


def test_every_folder_of_the_product_has_a_test_of_its_behaviour(chosen):
    for folder in CHANGED["read_rows"]((ROOT / "cmake/rows.txt").read_text()):
        assert chosen(f"{folder}/new.cpp")[1] > {"tidy_test"}, folder


def test_no_difference_runs_nothing(chosen):
    assert chosen() == (set(), set(), set())


def test_all_that_the_table_names_exists(chosen):
    for beginning in CHANGED["ALSO"]:
        assert all((ROOT / path).exists() for path in (beginning, *chosen(beginning + "x")[2])), beginning


@pytest.mark.parametrize(("lines", "marker", "code"), [
    ("{}\\n", "quick", 1), ("{}\\n", "quick\n@pytest.mark.serial", 1), ("{}\\n", "serial", 0), ("\\n{}", "serial", 1)])
def test_a_chosen_system_test_that_fails_fails_the_run(terminal, tmp_path, lines, marker, code):
    test = tmp_path / "test_failing.py"
    test.write_text(f"import pytest\n@pytest.mark.{marker}\ndef test_fails(): assert False\n")
    # Nothing is installed or built, and `python3` stands in for changed.py. The first path brings conftest.py.
    paths = lines.format(f"tests/system/selftests/test_rows_drawing.py {test}")
    script = f"""source "$0" --help
        need() {{ :; }}; prepare() {{ :; }}; quietly() {{ :; }}; compile() {{ :; }}
        python3() {{ printf 'system_test_programs\\n\\n{paths}\\n'; }}
        test_changed HEAD"""

    output = terminal.of("bash")("-c", script, ROOT / "run", code=code)

    assert ("1 failed" if code else "1 passed") in output
