"""`glasslog sim explore`, `report` and `shrink`, as docs/explanation/simulation.md and
docs/how-to/search-for-failures.md describe them."""
import json
import os
import re
import shutil

import pytest

from harness.place import ROOT
from harness.terminal import until

pytestmark = pytest.mark.timeout(300)

EXAMPLES = ROOT / "docs/examples/simulator"
CALM = """cluster brokers 1
topic t
load p produce t
sometimes recovery
end at 4s
chaos from 1s to 3s { pause 5/s ..10ms } on brokers
"""
FAILS_AN_ASSERTION = """mistake zk-unappliable-write
cluster ensemble 3
load    k1 client
chaos   from 1s to 3s { pause 2/s ..50ms } on ensemble
when    connected(k1) == 1
after 2s zk k1 create /a bad-ttl
"""


@pytest.fixture
def scenario(tmp_path):
    """scenarios/my.scenario, in which some seeds lose a record."""
    (tmp_path / "scenarios").mkdir()
    return shutil.copy(EXAMPLES / "random-crashes.scenario", tmp_path / "scenarios/my.scenario")


def append(path, line):
    path.write_text(f"{path.read_text()}{line}\n")


def explore_part(terminal, number):
    return terminal(f"sim explore scenarios --seeds 12 --part {number}/2 --out part{number}",
                    code=None)


def test_the_example_of_the_whole_language_runs(terminal):
    report = terminal("sim run", EXAMPLES / "whole-language.scenario")
    assert "violated, as expected: lost-write: p1" in report


@pytest.mark.usefixtures("scenario")
def test_parts_merge_to_the_whole_also_after_an_interruption(terminal, tmp_path):
    whole = terminal("sim explore scenarios --seeds 12 --json", code=1)
    explore_part(terminal, 1)
    explore_part(terminal, 2)
    [results] = tmp_path.glob("part2/*.jsonl")
    os.truncate(results, results.stat().st_size - 10)
    report = terminal("sim report part1 part2 --shrink-seconds 0", code=1)
    assert "11 runs" in report and "part 2/2 lacks runs" in report

    assert "part2 has 5 earlier runs" in explore_part(terminal, 2)

    rows = [row for path in tmp_path.glob("part2/*.jsonl") for row in path.read_text().splitlines()]
    assert sum("seed" in row for row in rows) == 7, "the resumed part must run only one seed"
    merged = json.loads(terminal.stdout("sim report part1 part2 part1 --json", code=None))
    assert all(failure.pop("file") for failure in merged["failures"])
    assert merged == json.loads(whole)


@pytest.mark.usefixtures("scenario")
def test_a_report_detects_missing_parts_and_diverged_runs(terminal, tmp_path):
    explore_part(terminal, 1)
    assert "part 2/2 lacks runs, first of seed 2" in terminal("sim report part1 --shrink-seconds 0", code=1)

    [results] = shutil.copytree(tmp_path / "part1", tmp_path / "all/part1").glob("*.jsonl")
    (tmp_path / "all/other").mkdir()
    changed = results.read_text().replace('"hash":"', '"hash":"0')
    (tmp_path / "all/other/results.jsonl").write_text(changed)
    assert "diverged: two results" in terminal("sim report all", code=3)


@pytest.mark.usefixtures("scenario")
def test_the_printed_command_shrinks_the_failure(terminal):
    report = terminal("sim explore scenarios --seeds 12", code=1)
    shrink = re.search("^  shrink it: glasslog (.*)", report, re.M).group(1)

    assert "nothing more can be removed" in terminal(f"{shrink} --out small.scenario")
    assert "acked-records-kept violated" in terminal("sim run small.scenario", code=1)


@pytest.mark.usefixtures("scenario")
def test_a_report_shrinks_each_failure_once(terminal):
    explore_part(terminal, 1)
    explore_part(terminal, 2)

    first, second = (terminal("sim report part1 part2", code=1) for _ in range(2))

    assert "shrinking" in first and "shrinking" not in second
    run = re.search("^  run it: glasslog (.*)", second, re.M).group(1)
    assert "acked-records-kept violated" in terminal(run, code=1)


def test_a_report_does_not_shrink_a_scenario_that_has_changed(terminal, scenario):
    explore_part(terminal, 1)
    append(scenario, "change p1 acks=all")

    assert "its file has changed since the search" in terminal("sim report part1", code=1)


def fill(terminal, report):
    for command in re.findall("^    fill it: glasslog (.*)", report, re.M):
        terminal(command, code=None)


@pytest.mark.quick
@pytest.mark.parametrize("search", ["--seeds 3..5", "--strategy exhaustive --seeds 12"])
def test_the_commands_of_a_report_fill_its_gaps(terminal, tmp_path, search):
    (tmp_path / "two of them").mkdir()
    for name in ("t", "u"):
        (tmp_path / f"two of them/{name}.scenario").write_text(
            CALM.replace("sometimes recovery", f"topic {name}2"))
    terminal(f"sim explore 'two of them' {search} --part 1/3 --out results", code=None)
    [results] = tmp_path.glob("results/*.jsonl")
    results.write_text(results.read_text().splitlines(keepends=True)[0])

    report = terminal("sim report results", code=4)
    fill(terminal, report)

    assert report.count("incomplete") == 3
    whole = terminal.stdout(f"sim explore 'two of them' {search} --json", code=None)
    assert json.loads(terminal.stdout("sim report results --json", code=None)) == json.loads(whole)


@pytest.mark.quick
def test_the_results_of_an_earlier_build_hide_no_gap(terminal, tmp_path):
    (tmp_path / "calm.scenario").write_text(CALM.replace("sometimes recovery", ""))
    terminal("sim explore calm.scenario --seeds 2 --out results")
    [results] = tmp_path.glob("results/*.jsonl")
    lines = results.read_text().splitlines(keepends=True)

    earlier = "".join(lines).replace('"build":"', '"build":"0').replace('"at_ms":1', '"at_ms":')
    results.write_text(re.sub('"at_ms":0+', '"at_ms":', earlier) + lines[0])

    assert "the search lacks runs" in terminal("sim report results", code=4)


@pytest.mark.quick
def test_parts_of_two_versions_of_a_scenario_do_not_add_up(terminal, tmp_path):
    for number in (1, 2):
        (tmp_path / "calm.scenario").write_text(f"cluster brokers 1\nend at {number}s\n")
        terminal(f"sim explore calm.scenario --seeds 2 --part {number}/2 --out results")

    fill(terminal, terminal("sim report results", code=4))

    assert "edited scenarios" in terminal("sim report results")


@pytest.mark.quick
def test_a_result_cannot_put_a_command_into_the_report(terminal, tmp_path):
    (tmp_path / "calm.scenario").write_text("cluster brokers 1\nend at 1s\n")
    terminal("sim explore calm.scenario --seeds 2 --part 1/2 --out results")
    [results] = tmp_path.glob("results/*.jsonl")
    results.write_text(results.read_text().replace("calm.scenario", "x; echo y"))

    assert "sim explore 'x; echo y' --seeds" in terminal("sim report results", code=4)


@pytest.mark.quick
def test_a_search_for_some_minutes_draws_new_seeds(terminal, tmp_path):
    (tmp_path / "calm.scenario").write_text(CALM)

    starts = {re.search("the seeds begin at (.*)", terminal("sim explore calm.scenario --minutes 0.001", code=None))[1]
              for _ in range(3)}

    assert len(starts) > 1


def test_the_results_of_a_changed_scenario_are_not_reused(terminal, scenario):
    explore_part(terminal, 1)
    append(scenario, "change p1 acks=all")

    report = terminal("sim explore scenarios --seeds 6 --out part1")

    assert "part1 has 0 earlier runs, and 6 of other builds or scenarios" in report
    assert "this run does not fail" in terminal("sim shrink", scenario, code=1)
    terminal("sim explore part1", code=2)


def test_what_is_requested_but_never_happens_is_reported(terminal, scenario):
    append(scenario, "change p1 acks=all\nsometimes compaction")
    report = terminal("sim explore scenarios --seeds 2", code=4)
    assert "no seed reached 'sometimes compaction'" in report
    terminal("sim run --seeds 1..2", scenario, code=4)

    append(scenario, "chaos on event torn-tail chance 50% pause node")
    report = terminal("sim explore scenarios --seeds 2", code=4)
    assert "'random pause' had no effect" in report
    assert "'chaos on event torn-tail … pause … on servers' never struck; see why faults were skipped" in report


def test_a_fault_without_effect_is_not_the_shape_of_a_failure(terminal, tmp_path):
    (tmp_path / "idle.scenario").write_text(
        f"{CALM}at 3200ms crash b1 for 700ms\nat 3500ms cut p | b1 for 1us\n"
        "expect acked(p) == 0\n")

    assert "1 run after crash" in terminal("sim explore idle.scenario --seeds 1", code=1)


@pytest.mark.quick
def test_a_mark_that_only_another_scenario_reaches_is_missed(terminal, tmp_path):
    (tmp_path / "two").mkdir()
    (tmp_path / "two/calm.scenario").write_text(CALM)
    (tmp_path / "two/rough.scenario").write_text(f"{CALM}at 2s crash b1 for 1s\n")

    assert "recovery in two/calm.scenario" in terminal("sim explore two --seeds 1", code=4)


def test_a_failed_assertion_ends_only_its_worker_and_can_be_shrunk(terminal, tmp_path):
    (tmp_path / "abort.scenario").write_text(FAILS_AN_ASSERTION)

    report = terminal("sim explore abort.scenario --seeds 3", code=1)

    assert "the assertion at transaction.cpp" in report
    assert "in 3 runs" in report
    assert "0 of " in terminal("sim shrink abort.scenario")


def test_sigterm_ends_a_campaign_with_its_summary(terminal, scenario, tmp_path):
    append(scenario, "change p1 acks=all\nsometimes compaction")
    append(scenario, "chaos on event torn-tail chance 50% pause node")
    campaign = terminal.start("sim explore scenarios --minutes 10 --out long")
    until(lambda: any(path.stat().st_size for path in tmp_path.glob("long/*.jsonl")),
          campaign.output)

    assert "0 failures" in campaign.terminate(130)


@pytest.mark.quick
def test_invalid_arguments_are_rejected(terminal, scenario):
    assert "this would overwrite" in terminal("sim run", scenario, "--trace", scenario, code=2)
    terminal("sim explore scenarios --part 3/2", code=2)
    assert "'20m' is not a time in minutes" in terminal("sim explore scenarios --minutes 20m", code=2)
    terminal("sim report scenarios", code=2)


def test_the_faults_of_one_aimed_line_count_as_long_as_the_longest(terminal):
    (terminal.folder / "two.scenario").write_text(
        "cluster brokers b1 b2 b3 controllers c1\ntopic t partitions 3 replicas 3\nload p produce t rate 20/s\n"
        "chaos on request Produce chance 100% crash node for 8s..9s, reset node from 1s to 6s on brokers at-most 1\n"
        "end at 7s\n")

    assert terminal("sim run two.scenario").count("s crash b") == 1
