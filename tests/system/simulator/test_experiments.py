"""`measure`, random times and `glasslog sim run --set`, as docs/how-to/compare-settings.md describes them."""
import csv
import json

import pytest

from harness.place import ROOT

pytestmark = [pytest.mark.quick, pytest.mark.timeout(300)]

FAIL_OVER = ROOT / "docs/examples/simulator/fail-over.scenario"
DOWNTIME = """cluster brokers 1
topic t
load p produce t rate 10/s
at 1s..2s crash b1
after 300ms..400ms restart b1
measure down from running(b1) == 0 and acked(p) > 0 to running(b1) == 1
end at 3s
"""


@pytest.fixture
def downtime(tmp_path):
    (tmp_path / "down.scenario").write_text(DOWNTIME)
    return tmp_path / "down.scenario"


def table(terminal, *words, code=0):
    return list(csv.DictReader(terminal.stdout("sim run --csv", *words, code=code).splitlines()))


def test_one_command_compares_the_fail_over_of_kraft_and_zookeeper(terminal):
    rows = table(terminal, FAIL_OVER, "--seeds", 2, "--set", "coordination=kraft,zookeeper")

    assert [(row["coordination"], row["seed"]) for row in rows] == [
        ("kraft", "1"), ("kraft", "2"), ("zookeeper", "1"), ("zookeeper", "2")]
    assert all(2000 < float(row["election_ms"]) < float(row["commit_ms"]) for row in rows)


def test_the_row_of_a_wild_run_does_not_say_that_it_holds(terminal, tmp_path):
    (tmp_path / "wipe.scenario").write_text(
        "cluster brokers 1 controllers 1\ntopic t\nload p produce t\nat 1s wipe b1\nend at 2s\n")

    assert [row["outcome"] for row in table(terminal, "wipe.scenario", "--seeds", 2)] == ["wild", "wild"]


def test_a_measure_has_the_times_that_the_seeds_draw(terminal, downtime):
    reports = [json.loads(line) for line in terminal.stdout("sim run --seeds 8 --json", downtime).splitlines()]

    began, times = ({report["measures"][0][key] for report in reports} for key in ("began_ns", "time_ns"))
    assert len(began) == len(times) == 8
    assert all(1e9 <= one <= 2e9 for one in began) and all(3e8 <= one <= 4e8 for one in times)
    assert terminal("sim run --seeds 8 --plot", downtime).count("% #") > 3


def test_a_row_is_repeated_by_its_seed_and_its_values(terminal, downtime):
    rows = table(terminal, downtime, "--seeds", 2, "--set", "p:rate=10/s,50/s", "--set", "p:acks=1,all",
                 "--set", "net:latency=2ms", "--set", "t:segment.bytes=2000000")

    again = json.loads(terminal.stdout("sim run --json --seed 2 --set p:rate=50/s --set p:acks=all "
                                       "--set net:latency=2ms --set t:segment.bytes=2000000", downtime))

    assert len(rows) == 8 and int(rows[-1]["produced"]) > 3 * int(rows[0]["produced"])
    assert float(rows[-1]["down_ms"]) == again["measures"][0]["time_ns"] // 1000 / 1000


def test_the_protocol_and_idempotence_of_a_load_can_be_set(terminal, downtime):
    downtime.write_text("cluster brokers 1\ntopic t\nload p produce t idempotent\nload m consume t group g\n")

    printed = terminal("sim run --print --set m:protocol=consumer --set p:idempotent=false", downtime)

    assert "protocol consumer" in printed and "idempotent" not in printed


def test_a_setting_that_a_topic_overrides_is_refused(terminal):
    assert "--set orders:min.insync.replicas" in terminal("sim run --set min.insync.replicas=1,3", FAIL_OVER, code=2)


def test_the_number_of_servers_can_be_set(terminal):
    printed = terminal("sim run --print --set brokers=4 --set controllers=5", FAIL_OVER)
    (terminal.folder / "five.scenario").write_text(printed + "at 5s check running(b4) == 1 and running(c5) == 1\n")

    terminal("sim run five.scenario")


def test_a_measure_that_only_the_healing_would_end_is_inconclusive(terminal, downtime):
    downtime.write_text(DOWNTIME.replace("after 300ms..400ms restart b1\n", ""))

    assert [row["down_ms"] for row in table(terminal, downtime, "--seeds", 2, code=4)] == ["", ""]
    assert "did not end in 2 others" in terminal("sim run --seeds 2", downtime, code=4)


def test_a_failure_of_one_variant_names_its_values(terminal, downtime):
    downtime.write_text(DOWNTIME + "expect produced(p) < 100\n")

    report = terminal("sim run --set p:rate=100/s,10/s", downtime, code=1)

    assert "repeat one with --seed 1 --set p:rate=100/s" in report


@pytest.mark.parametrize(("words", "message"), [
    ("--set acks", "not a key with values"),
    ("--set p:acks=1 --set p:acks=all", "set twice"),
    ("--set q:acks=1", "--set q:acks=1"),
    ("--set min.insync.replica=1,2", "min.insync.replicas"),
    ("--set p:acks=1,all --trace run.trace", "one value"),
])
def test_an_invalid_option_is_refused_before_any_run(terminal, downtime, words, message):
    assert message in terminal(f"sim run {words}", downtime, code=2)
