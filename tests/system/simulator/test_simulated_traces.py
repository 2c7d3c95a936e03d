"""`glasslog sim trace why`, and what glasslog writes for other programs: the exports of a trace,
and the grammar for editors."""
import json
import re

import pytest

from harness.place import ROOT

pytestmark = pytest.mark.timeout(180)


@pytest.fixture
def crash(terminal):
    """The trace of the lesson leader-crash."""
    terminal("sim run leader-crash --trace crash.trace")
    return "crash.trace"


@pytest.mark.quick
def test_why_explains_a_violation(terminal):
    terminal("sim run --trace lesson.trace", ROOT / "scenarios/lessons/power-loss.scenario")
    violations = terminal("sim trace show lesson.trace --kind invariant_violated")

    story = terminal("sim trace why lesson.trace", re.search(r"  #(\d+)", violations).group(1))

    assert "b1 lost power" in story
    assert "b1 had not synced" in story
    assert terminal("sim trace why lesson.trace") == story
    refusal = terminal("sim trace show lesson.trace --kind violation", code=2)
    assert "did you mean invariant_violated?" in refusal


def test_why_explains_a_value(terminal, crash):
    def why(question, code=0):
        return terminal("sim trace why", crash, question, code=code)

    story = why("leader(orders-0)")
    assert "became the leader of orders-0" in story
    assert " crashed" in story
    story = why("hw(orders-0) = 3")
    assert "high_watermark_moved topic=orders partition=0 to=3" in story
    assert "batch_appended" in story
    assert "high-watermark(orders-0) was " in why("hw(orders-0) = 100000 at 60s", code=2)
    assert "did you mean 'orders-0'?" in why("hw(order-0)", code=2)


def test_the_export_has_a_line_of_json_for_each_event(terminal, crash):
    events = [json.loads(line) for line in terminal.stdout("sim trace export", crash).splitlines()]

    assert events[-1]["kind"] == "verdict"
    assert len(events) == len(re.findall(r"(?m)^ +\d+\.\d+ ", terminal.stdout("sim trace show", crash)))


def test_scenarios_survive_printing_and_have_colours(terminal, tmp_path):
    grammar = json.loads((ROOT / "docs/examples/simulator/scenario.tmLanguage.json").read_text())
    keyword = re.compile(grammar["repository"]["statement"]["match"])

    for path in sorted(ROOT.glob("scenarios/**/*.scenario")):
        text = terminal.stdout("sim run --print", path)
        (tmp_path / "printed.scenario").write_text(text)
        assert terminal.stdout("sim run --print printed.scenario") == text, path
        assert all(keyword.match(line) for line in text.splitlines() if line), path


@pytest.mark.quick
def test_a_loss_is_not_blamed_on_a_later_crash_that_cuts_the_same_offsets(terminal):
    terminal("sim run acks --trace acks.trace")

    explanation = terminal("sim trace why acks.trace")

    assert "b1 crashed" in explanation
    assert "b2 crashed" not in explanation


@pytest.mark.quick
def test_a_message_is_found_by_its_trace(terminal):
    terminal("sim run what-is-a-log --seed 99 --trace run.trace")
    event = re.search(r"api_key=0 [^#]*#(\d+)", terminal("sim trace show run.trace --kind message_sent"))[1]

    by_trace = terminal("sim trace message run.trace", event)

    assert by_trace == terminal("sim trace message what-is-a-log --seed 99", event)


@pytest.mark.quick
def test_an_imported_power_loss_does_not_become_a_crash(terminal):
    (terminal.folder / "run.scenario").write_text(
        'scenario "Power fails twice"\ncluster brokers 1\nat 2s power-loss b1\nat 3s restart b1\n'
        "at 5s crash b1\nat 6s power-loss b1\nat 7s restart b1\nend at 9s\n")
    terminal("sim run run.scenario --trace run.trace", code=None)

    draft = terminal.stdout("sim trace import run.trace")

    assert re.findall(r"^at \S+ (crash|power-loss) b1$", draft, re.M) == ["power-loss", "crash", "power-loss"]
    (terminal.folder / "draft.scenario").write_text(draft)
    terminal("sim run draft.scenario --print")
