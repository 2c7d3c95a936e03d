"""`glasslog sim exhibits`, `replay` and `history`, as their pages describe them."""
import re
import shutil

import pytest

from harness.place import ROOT
from harness.terminal import lines

pytestmark = pytest.mark.timeout(300)


@pytest.fixture
def scenarios(terminal, tmp_path):
    """Writes wrong.scenario, which loses a record, and its correction mended.scenario."""
    for name, flags in (("wrong", ""), ("mended", "--corrected")):
        text = terminal.stdout(f"sim exhibits run acks1-loss --print file {flags}")
        (tmp_path / f"{name}.scenario").write_text(text)


def test_each_exhibit_fails_and_its_correction_holds(terminal):
    terminal("sim exhibits check --seeds 1")


@pytest.mark.quick
def test_the_page_lists_the_exhibits_as_they_were_measured(terminal):
    page = terminal.stdout("reference exhibits")

    assert "not measured" not in page, "an exhibit has changed; see docs/reference/exhibits.md to measure it"


def test_the_trace_of_each_script_has_its_violation(terminal):
    rows = terminal.stdout("sim exhibits list --json").splitlines()
    names = [row.split('"')[3] for row in rows if re.search(r'\.(direct|partitions)"', row)]
    assert names

    for name in names:
        terminal("sim exhibits run --trace run.trace", name)
        events = terminal("sim trace show run.trace --kind invariant_violated")
        assert "invariant_violated" in events, name


def test_a_correction_that_corrects_nothing_is_reported(terminal, tmp_path):
    shutil.copytree(ROOT / "scenarios/exhibits", tmp_path / "exhibits")
    catalogue = tmp_path / "exhibits/catalogue.json"
    catalogue.write_text(catalogue.read_text().replace('"right": "acks=all"', '"right": "acks=1"'))

    report = terminal("sim exhibits check acks1-loss --exhibits exhibits", code=1)

    assert "it also fails when it is corrected" in report


def test_the_matrix_measures_only_the_missing_cell(terminal, tmp_path):
    matrix = tmp_path / "matrix.jsonl"
    terminal("sim exhibits matrix kraft-no-flush --out", matrix)
    matrix.write_text(lines(r for r in matrix.read_text().splitlines() if '"uniform"' not in r))

    report = terminal("sim exhibits matrix kraft-no-flush --out", matrix)

    assert sum("kraft-no-flush" in line for line in report.splitlines()) == 1


@pytest.mark.usefixtures("scenarios")
def test_a_trace_replays_its_run(terminal):
    terminal("sim run wrong.scenario --trace run.trace", code=1)

    assert "the replay equals the recording" in terminal("sim replay run.trace", code=1)


def test_the_hint_for_the_search_of_a_direct_exhibit_is_a_command(terminal):
    hint = terminal("sim exhibits run kraft-no-flush --print search", code=2)

    command = re.search(r"run glasslog (sim .*)", hint).group(1)

    assert "seed 1: " in terminal(command, "--seed", 1, code=None)


@pytest.mark.parametrize("command", ["sim run", "sim lab"])
def test_a_trace_in_place_of_another_file_is_recognized(terminal, command):
    terminal("sim run acks --trace run.trace")

    assert "this is a trace" in terminal(command, "run.trace", code=2)


@pytest.mark.usefixtures("scenarios")
def test_the_history_of_a_replay_shows_the_lost_write(terminal, tmp_path):
    terminal("sim run wrong.scenario --trace first.trace", code=1)
    terminal("sim replay first.trace --trace run.trace", code=1)
    history = terminal.stdout("sim trace export --jepsen run.trace").splitlines()

    (tmp_path / "history.edn").write_text(lines(history))
    assert "lost-write: " in terminal("sim trace history history.edn", code=1)
    assert "valid" not in terminal("sim trace history --jepsen -", input=lines(history[:1]), code=4)
    assert '"is_valid":null' in terminal("sim trace history --jepsen - --json", input=lines(history[:1]), code=4)

    history[2] = re.sub(":value .*", "", history[2])
    (tmp_path / "history.edn").write_text(lines(history))
    assert "history.edn:3" in terminal("sim trace history history.edn", code=2)


@pytest.mark.usefixtures("scenarios")
def test_the_history_of_the_corrected_run_is_valid(terminal, tmp_path):
    """A retry without idempotence stores records twice, which Jepsen counts as an anomaly."""
    mended = tmp_path / "mended.scenario"
    mended.write_text(mended.read_text().replace("100 acks=all", "100 acks=all idempotent"))
    terminal("sim run mended.scenario --trace run.trace")
    history = terminal.stdout("sim trace export --jepsen run.trace")

    assert '"is_valid":true' in terminal("sim trace history --jepsen - --json", input=history)
