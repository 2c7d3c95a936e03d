"""Long searches of the simulator. With `-s`, each test prints its row of a table in docs/.

--count sets the number of seeds, and JOBS the number of processes for a swarm.
"""
import json
import os
import re

import pytest

from harness.place import ROOT

pytestmark = [pytest.mark.manual, pytest.mark.timeout(0)]

REGRESSIONS = ROOT / "scenarios/regressions"
SWARMS = {path.stem: path for pattern in ("", "*/")
          for path in sorted(REGRESSIONS.glob(f"{pattern}*-swarm.scenario"))}
ZOOKEEPER_EXHIBITS = sorted(ROOT.glob("scenarios/exhibits/full/zookeeper/*.scenario"))
# The mistakes of core/raft/rules.hpp, and those of core/replication and core/metadata/controller.
RULES = {
    "direct": """commit=any_epoch commit=reaches_epoch_start vote=reply_at_once vote_log=any_log
        fetch_answer=cut_to_answer follower_commit=any_answer prefix=offset_only reconfigure=at_once
        pre_vote=none check_quorum=none read=from_memory restart=leader_again flush=never""",
    "partitions": """high_watermark=ahead_of_log_end commit=isr_before join=high_watermark
        truncation=own_high_watermark epoch_end=next_start fetch_epoch=ignored min_isr=ignored
        duplicates=forget election=any_live_replica last_member=stays_in_sync
        unclean_restart=keeps_eligibility isr=any_replica broker_epoch=ignored
        partition_epoch=ignored reassignment_epoch=by_leader_only"""}


def print_row(*cells):
    print(f"\n| {' | '.join(map(str, cells))} |")


def run_swarm(terminal, name, count):
    jobs = os.environ.get("JOBS", len(os.sched_getaffinity(0)))
    report = terminal(f"sim run --seeds 1..{count} --jobs {jobs}", SWARMS[name])
    print_row(name, report.splitlines()[0])


@pytest.mark.parametrize("name", SWARMS)
def test_a_swarm_has_no_finding(terminal, options, name):
    run_swarm(terminal, name, options.count(500))


@pytest.mark.parametrize("name", ["ensemble-swarm", "zookeeper-mode-swarm", "replication-swarm"])
def test_each_coordination_survives_a_long_campaign(terminal, options, name):
    run_swarm(terminal, name, options.count(2000))


@pytest.mark.parametrize("exhibit", ZOOKEEPER_EXHIBITS, ids=lambda path: path.stem)
def test_a_swarm_finds_the_zookeeper_mistake(terminal, options, tmp_path, exhibit):
    is_kafka = "coordination zookeeper" in exhibit.read_text()
    swarm = SWARMS["zookeeper-mode-swarm" if is_kafka else "ensemble-swarm"]
    (tmp_path / "swarm.scenario").write_text(f"{swarm.read_text()}mistake {exhibit.stem}\n")

    # A failed assertion ends the process, so each seed has its own.
    for seed in range(1, options.count(500) + 1):
        done = terminal.run(f"sim run swarm.scenario --seed {seed}", code=None)
        if done.returncode not in (0, 4):
            break
    else:
        pytest.fail("no seed finds the mistake")

    assert done.returncode != 2, done.stdout
    finder = "an assertion"
    if done.returncode == 1:
        verdict = done.stdout.split("\n")[1]
        finder = re.sub(r"^ *violated: (\S+-sound violated at \S+ )?", "", verdict)
        finder = re.sub("(:| violated).*", "", finder)
    print_row(f"`{exhibit.stem}`", seed, finder)


@pytest.mark.parametrize("verb, rule", [(verb, rule) for verb, rules in RULES.items()
                                        for rule in rules.split()])
def test_random_commands_find_the_wrong_rule(terminal, options, verb, rule):
    count = options.count(2000)
    runs = terminal.stdout(f"sim {verb} --rule {rule} --seeds 1..{count} --jobs 1 --json",
                           code=None)
    found = [json.loads(run) for run in runs.splitlines() if '"code":1,' in run]
    assert found, f"0 of {count} seeds find the mistake"

    seed, theorem = found[0]["seed"], " ".join(found[0]["verdict"].split()[:2])
    report = terminal(f"sim {verb} --rule {rule} --seed {seed} --shrink", code=None)
    shrunk = re.search(r"^reduced (\d+) commands to (\d+) ", report, re.M)
    print_row(f"`{rule}`", f"{len(found)} of {count}", f"seed {seed}", theorem,
              shrunk.expand(r"\2 of \1") if shrunk else "")
