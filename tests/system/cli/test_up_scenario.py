"""`glasslog up --scenario` plays faults on real processes, and `sim trace import` finds them again."""
import json
import re
import socket
import struct
import time

import pytest

from harness.ports import free_port

pytestmark = pytest.mark.timeout(180)

API_VERSIONS = struct.pack(">ihhih", 10, 18, 0, 1, -1)
SECONDS_MAX = 60


@pytest.fixture
def port():
    return free_port([step + i for step in (0, 1000) for i in range(5)])


@pytest.fixture
def command(tmp_path, port):
    """Returns the arguments that play the text of a scenario."""
    def arguments(text):
        (tmp_path / "my.scenario").write_text(text)
        return ["up", "--scenario", tmp_path / "my.scenario", "--data", tmp_path / "cluster",
                "--port", port, "--json", "--trace"]
    return arguments


def wait_for(up, kind):
    return next(event for event in map(json.loads, up.stdout) if event["event"] == kind).get("text")


def stop(up):
    up.terminate()
    up.communicate(timeout=SECONDS_MAX)
    assert up.returncode == 0


def ask(port):
    connection = socket.create_connection(("127.0.0.1", port), timeout=SECONDS_MAX)
    connection.sendall(API_VERSIONS)
    return connection


def test_links_of_clients_fail(cluster, spawn, command, port):
    scenario = (
        "cluster brokers 1\ntopic orders\nload app produce orders\n"
        "at 0s slow-link app | b1 by 400ms for 3s\nat 3100ms cut b1 -> app for 3s\nend at 7s\n")
    up = spawn(*command(scenario), stderr=None)

    assert wait_for(up, "fault") == "slow-link clients | b1 by 400ms"
    begin = time.monotonic()
    assert cluster.enter(ask(port)).recv(1)
    assert time.monotonic() - begin >= 0.4

    assert wait_for(up, "fault") == "cut b1 -> clients"
    held = cluster.enter(ask(port))
    held.settimeout(0.3)
    with pytest.raises(TimeoutError):
        held.recv(1)
    wait_for(up, "healed")
    held.settimeout(SECONDS_MAX)
    assert held.recv(1)
    stop(up)


def test_leaders_are_replaced_and_no_record_is_lost(glasslog, spawn, command, port, tmp_path):
    scenario = ("cluster brokers 3 controllers 1 "
                "broker.session.timeout.ms=1500 broker.heartbeat.interval.ms=300\n"
                "topic orders replicas 3 min.insync.replicas=2\n"
                "at 1s let L = leader(orders-0)\n  cut {L} | others as split\n"
                "at 6s crash leader(orders-0) for 500ms\n  heal split\n"
                "at 7s pause c1 for 500ms\nend at 8s\n")
    up = spawn(*command(scenario), stderr=None)
    servers = ["--bootstrap-server", ",".join(f"127.0.0.1:{port + i}" for i in range(3))]
    records = "".join(f"{i}\n" for i in range(20_000))
    wait_for(up, "scenario-started")
    glasslog("produce", "orders", *servers, input=records)

    cut, crash = wait_for(up, "fault"), wait_for(up, "fault")
    cut_off, crashed = cut.split()[1], crash.split()[1]
    wait_for(up, "scenario-ended")

    assert (cut, crash) == (f"cut {cut_off} | others", f"crash {crashed}")
    assert cut_off != crashed
    assert glasslog("consume", "orders", "--from-beginning", "--exit-at-end", "--request-timeout",
                    "30000", *servers).stdout == records
    stop(up)
    draft = glasslog("sim", "trace", "import", tmp_path / "cluster").stdout
    assert re.search(f"cut ({cut_off} . c1|c1 . {cut_off}) for ", draft)
    for step in (f"crash {crashed}\n", f"restart {crashed}\n", "pause c1\n"):
        assert step in draft
    (tmp_path / "draft.scenario").write_text(draft)
    glasslog("sim", "run", "--print", tmp_path / "draft.scenario")


def test_a_node_that_is_down_is_no_follower(spawn, command):
    scenario = ("cluster brokers 1 controllers 5\ntopic orders\n"
                "at 0s crash follower\nat 100ms crash follower\n")
    up = spawn(*command(scenario), stderr=None)

    assert wait_for(up, "fault") != wait_for(up, "fault")
    stop(up)


SIMULATED_ONLY = [
    ("at 1s power-loss b1", ":3: the fault power-loss works only in the simulator"),
    ("when running(b1) == 1 crash b1", ":3: a when block"),
    ("chaos from 1s to 2s { slow-disk 1/s } on brokers", "the fault slow-disk"),
]


@pytest.mark.parametrize("line, reason", SIMULATED_ONLY, ids=[row[-1] for row in SIMULATED_ONLY])
@pytest.mark.quick
def test_what_only_the_simulator_can_do_is_refused_before_a_node_starts(
        glasslog, command, tmp_path, line, reason):
    done = glasslog(*command(f"cluster brokers 1\ntopic orders\n{line}\n"), code=2)
    assert reason in done.stderr
    assert not (tmp_path / "cluster").exists()
