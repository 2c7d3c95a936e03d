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
DIRECT_EXHIBITS = [(model, path.stem)
                   for model, folder in (("raft", "direct"), ("partitions", "partitions"))
                   for path in sorted((ROOT / "scenarios/exhibits" / folder).iterdir())
                   if path.stem != "hw-truncation-divergence"]  # A second script of one mistake.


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
        finder = re.sub(r"^ *violated: (\S+-sound violated at \S+ (?=[a-z-]+: ))?", "", verdict)
        finder = re.sub("(:| violated).*", "", finder)
    print_row(f"`{exhibit.stem}`", seed, finder)


@pytest.mark.parametrize("model, mistake", DIRECT_EXHIBITS)
def test_random_commands_find_the_mistake(terminal, options, model, mistake):
    command = f"sim direct {model} --mistake {mistake}"
    count = options.count(2000)
    runs = terminal.stdout(f"{command} --seeds 1..{count} --jobs 1 --json", code=None)
    found = [json.loads(run) for run in runs.splitlines() if '"code":1,' in run]
    assert found, f"0 of {count} seeds find the mistake"

    seed, violated = found[0]["seed"], found[0]["verdict"].split()[0]
    report = terminal(f"{command} --seed {seed} --shrink", code=None)
    shrunk = re.search(r"^reduced (\d+) commands to (\d+) ", report, re.M)
    print_row(f"`{mistake}`", f"{len(found)} of {count}", f"seed {seed}", violated,
              shrunk.expand(r"\2 of \1") if shrunk else "")
