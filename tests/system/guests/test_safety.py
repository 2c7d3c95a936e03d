"""A file that somebody has sent starts no guest: docs/reference/guests.md, "Safety"."""
import json
import os
from urllib.parse import quote_plus

import pytest

pytestmark = pytest.mark.quick

SCENARIO = """cluster brokers 1
stage replicas
topic orders
guest intruder "echo $((6 * 7))"
end at 2s
"""
REFUSAL = "the guest intruder would run a command on this computer"


@pytest.fixture
def files(terminal):
    (terminal.folder / "sent.scenario").write_text(SCENARIO)
    (terminal.folder / "link.scenario").write_text(f"https://example.org/glasslog.html#s={quote_plus(SCENARIO)}\n")
    assert "intruder | 42" in terminal("sim run sent.scenario --trace sent.trace")


@pytest.mark.parametrize("line", [
    "sim run link.scenario", "sim explore link.scenario", "sim shrink link.scenario",
    "sim fuzz --guests link.scenario", "sim replay sent.trace",
    "sim trace serve sent.scenario", "sim play sent.scenario",
    "sim trace message sent.scenario 1", "sim run link.scenario --check-determinism",
    "sim trace export sent.trace --jepsen",
    "up --scenario sent.scenario --data data"])
def test_a_command_refuses_guests(terminal, files, line):
    assert REFUSAL in terminal(line, code=2)


def test_the_user_can_read_a_file_and_then_allow_it(terminal, files):
    assert 'intruder "echo' in terminal("sim run --print link.scenario")
    assert "the replay equals the recording" in terminal("sim replay sent.trace --allow-guests")


def test_an_answer_cannot_add_a_guest_to_an_exercise(terminal):
    (terminal.folder / "answers").mkdir()
    (terminal.folder / "answers/one.scenario").write_text('from exercises/one-copy\nchange guest g "true"\n')

    [answer] = json.loads(terminal.stdout("sim course grade answers --json"))

    assert (answer["result"], answer["reason"]) == ("invalid", "the exercise does not offer this change")


@pytest.mark.parametrize("step", ['at 1s add guest g "true"', 'change guest g "true"'])
def test_no_line_smuggles_a_guest_into_a_received_scenario(terminal, step):
    (terminal.folder / "sent.scenario").write_text(f"cluster brokers 1\n{step}\n")

    assert "unexpected word 'guest'" in terminal("sim trace serve sent.scenario", input="end\n", code=2)


@pytest.mark.parametrize(("name", "flags", "prints"), [
    ("sent.scenario", [], False), ("link.scenario", ["--allow-guests"], False),
    ("sent.scenario", ["--allow-guests"], True)])
def test_the_window_runs_guests_only_on_request(terminal, programs, files, name, flags, prints):
    window = terminal.of(programs["glasslog-gui"])

    window("--at 1s --export shown.trace", name, *flags, code=None, env=os.environ | {"QT_QPA_PLATFORM": "offscreen"})

    assert ("guest_printed" in terminal("sim trace show shown.trace", code=None)) == prints


def test_a_replay_reports_that_a_guest_has_changed(terminal):
    (terminal.folder / "say.scenario").write_text('cluster brokers 1\nguest speaker "cat word"\nend at 2s\n')
    (terminal.folder / "word").write_text("before\n")
    terminal("sim run say.scenario --trace say.trace")
    (terminal.folder / "word").write_text("afterwards\n")

    report = terminal("sim replay say.trace --allow-guests", code=3)

    assert "departs from the recording" in report
    assert "afterwards" in report
