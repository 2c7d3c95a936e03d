"""`glasslog sim fuzz`, as docs/how-to/search-for-failures.md describes it."""
import json
import subprocess

import pytest

pytestmark = pytest.mark.timeout(600)


def summary(terminal, command, code=0):
    return json.loads(terminal(command + " --json", code=code).splitlines()[-1])


def test_parts_add_up_to_the_whole_search(terminal):
    whole = summary(terminal, "sim fuzz --seeds 10 --jobs 1")
    for number in (1, 2):
        terminal(f"sim fuzz --seeds 10 --part {number}/2 --out part{number}")

    assert summary(terminal, "sim report part1 part2") == whole
    assert 0 < whole["generated"]["pairs"]["reached"] < whole["generated"]["pairs"]["possible"]
    assert whole["faults"] and whole["sometimes"]
    assert sum(runs["count"] for runs in whole["properties"]["log-contiguous"]["runs"].values()) > 1
    assert "pairs of features have met; not " in terminal("sim fuzz --seeds 2 --complete", code=4)


@pytest.mark.quick
def test_a_complete_search_needs_nothing_that_no_seed_can_reach(terminal):
    missing = summary(terminal, "sim fuzz --seeds 1 --complete", code=4)["generated"]["properties"]["missing"]

    assert missing and not {"guest-survives", "checker-passes", "guest-catches-up"} & set(missing)
    for narrowed in ("--guests my.scenario", "--focus zookeeper-mode"):
        assert "cannot be used with" in terminal(f"sim fuzz --seeds 1 --complete {narrowed}", code=2)


@pytest.mark.quick
def test_a_printed_scenario_repeats_the_run(terminal, tmp_path):
    terminal("sim fuzz --focus tiers --seeds 3..3 --out results")
    (tmp_path / "three.scenario").write_text(terminal("sim fuzz --focus tiers --print 3"))

    run = summary(terminal, "sim run three.scenario", code=None)

    [results] = tmp_path.glob("results/*.jsonl")
    assert int(run["hash"], 16) == int(json.loads(results.read_text())["hash"], 16)


def test_a_planted_mistake_ends_as_a_small_scenario_that_fails(terminal, tmp_path):
    command = "sim fuzz --mistake assign-before-revocation --focus consumer-groups --first-failure"

    failure = summary(terminal, command + " --jobs 1", code=1)["failures"][0]

    assert failure["name"] in terminal("sim run", failure["file"], code=1)
    whole = terminal(f"{command} --print {failure['seed']}")
    assert (tmp_path / failure["file"]).read_text().count("=") < whole.count("=") / 2


def test_the_report_shrinks_what_the_parts_have_found(terminal, tmp_path):
    terminal("sim fuzz --mistake assign-before-revocation --focus consumer-groups --first-failure --part 1/2 --out r",
             code=1)
    assert not list(tmp_path.glob("r/*.scenario"))

    failure = summary(terminal, "sim report r --shrink-seconds 5", code=1)["failures"][0]

    assert failure["name"] in terminal("sim run", failure["file"], code=1)


@pytest.mark.quick
def test_a_failure_of_a_direct_simulation_has_a_command_that_repeats_it(terminal):
    command = "sim fuzz --mistake raft-figure-8 --focus voters --first-failure --jobs 1 --shrink-seconds 0"

    failure = summary(terminal, command, code=1)["failures"][0]

    assert failure["name"] in terminal(f"sim {failure['direct']}", code=1)


@pytest.mark.quick
def test_the_changed_files_choose_the_subjects(terminal, tmp_path):
    def git(*words):
        subprocess.run(["git", "-c", "user.name=n", "-c", "user.email=n@example.org", *words], cwd=tmp_path, check=True)

    def printed(options):
        return [terminal.stdout(f"sim fuzz {options} --print {seed}") for seed in (1, 2, 4)]

    tiered, base = tmp_path / "core/replication/tiered/copy.cpp", tmp_path / "core/base/time.hpp"
    for file in tiered, base:
        file.parent.mkdir(parents=True)
        file.write_text("old")
    git("init", "-q")
    git("add", "core")
    git("commit", "-qm", "old")

    tiered.write_text("new")
    assert printed("--changed HEAD") == printed("--focus replication,tiers,reassignment") != printed("")
    base.write_text("new")
    assert printed("--changed HEAD") == printed("")
    assert "no-such-commit" in terminal("sim fuzz --changed no-such-commit", code=2)


@pytest.mark.quick
def test_invalid_arguments_are_rejected(terminal):
    assert "did you mean 'tiers'" in terminal("sim fuzz --focus tier", code=2)
    terminal("sim fuzz --mistake none", code=2)
    terminal("sim fuzz --mistake raft-figure-8 --focus transactions --seeds 1", code=2)
    terminal("sim fuzz --part 3/2", code=2)
    assert "nothing was tested" in terminal("sim fuzz --seeds 2 --part 3/3", code=4)
