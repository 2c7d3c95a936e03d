"""Records traces of real brokers, and reads them with the command and the window."""
import re

import pytest

from harness.ports import free_port
from harness.terminal import lines

pytestmark = pytest.mark.timeout(180)


def show_whole(terminal, trace, kinds):
    """Returns the events of a trace, which must be complete and have each of these kinds."""
    events = terminal("sim trace show", trace)
    assert set(kinds.split()) <= set(re.findall(r"\w+", events))
    assert not re.search("torn|skipped|left out", events.replace(str(terminal.folder), ""))
    return events


def write_and_read(client):
    client("topic create orders --partitions 2")
    client("produce orders -q", input=lines(range(100)))
    assert len(client.stdout("consume orders --from-beginning -e").splitlines()) == 100


def import_and_run(terminal, trace):
    """Returns the scenario that is drafted from the trace."""
    draft = terminal("sim trace import", trace)
    (terminal.folder / "draft.scenario").write_text(draft)
    terminal("sim run draft.scenario")
    return draft


def check_picture(terminal, programs, *words):
    terminal.of(programs["glasslog-gui"])("--screenshot out.png", *words)
    assert (terminal.folder / "out.png").read_bytes().startswith(b"\x89PNG")


@pytest.fixture(autouse=True)
def no_display(monkeypatch):
    monkeypatch.setenv("QT_QPA_PLATFORM", "offscreen")


@pytest.fixture
def trace(terminal, cluster, tmp_path):
    """The trace of a broker that has served a producer and a consumer, and has stopped."""
    path = tmp_path / "broker.trace"
    node = cluster(arguments=["--reactors", "2", "--trace", str(path),
                              "--set", "ssl.keystore.password=hunter2"])
    write_and_read(terminal.at(node.address))
    node.stop()
    assert (node.data / ".kafka_cleanshutdown").exists()
    return path


@pytest.fixture
def traces(terminal, tmp_path):
    """The folder of a cluster of three processes, of which one was killed and restarted."""
    data = tmp_path / "cluster"
    port = free_port(offsets=(0, 1, 2, 1000, 1001, 1002))
    up = terminal.start(f"up --nodes 3 --port {port} --trace --json --data", data)
    up.wait_for('"event":"ready"')
    terminal("up --kill 1 --data", data)
    up.wait_for('"state":"down"')
    terminal("up --restart 1 --data", data)
    assert len(list(data.glob("node-1/trace*"))) == 2
    up.terminate(0)
    return data


@pytest.mark.quick
def test_the_trace_of_a_broker_is_complete_and_has_causes(terminal, trace):
    events = show_whole(terminal, trace, "node_started connection_opened client_named "
                        "request_received batch_appended connection_closed node_stopped")

    append = re.search(r"batch_appended +topic=orders.*? #(\d+)", events).group(1)
    assert "request_received" in terminal("sim trace why", trace, append)
    assert trace.read_bytes()[-8:].replace(b"\0", b"").rstrip(b"\n") == b"GLINDEX"


def test_a_trace_has_the_settings_without_passwords(trace):
    assert b"ssl.keystore.password=[hidden]" in trace.read_bytes()
    assert b"hunter2" not in trace.read_bytes()


def test_a_scenario_is_drafted_from_the_trace_of_a_broker(terminal, trace):
    draft = import_and_run(terminal, trace)

    assert "topic    orders partitions 2 replicas 1" in draft
    assert "load     p1 produce orders rate" in draft


def test_the_window_draws_the_trace_of_a_broker(terminal, programs, trace):
    check_picture(terminal, programs, trace, "--at", "1s")


def test_damage_is_reported_after_the_readable_events(terminal, trace):
    with open(trace, "r+b") as file:
        file.seek(trace.stat().st_size - 60)
        file.write(b"damage")

    for verb in ("show", "export"):
        output = terminal(f"sim trace {verb}", trace, code=1)
        assert "node_started" in output
        assert "at byte" in output
    terminal("sim trace why", trace, 1, code=1)
    terminal("sim trace diff", trace, trace, code=1)


def test_a_ring_is_written_when_the_broker_stops(terminal, cluster, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    node = cluster(arguments=["--reactors", "1", "--trace", "ring:1MiB"])
    write_and_read(terminal.at(node.address))

    node.stop()

    show_whole(terminal, "glasslog.trace",
               "node_started client_named request_received connection_closed")
    assert "of the trace to glasslog.trace" in node.log()


def test_a_ring_that_cannot_be_written_is_a_failure(cluster, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    (tmp_path / "glasslog.trace").symlink_to("/dev/full")
    node = cluster(arguments=["--reactors", "1", "--trace", "ring:1MiB"])

    node.process.terminate()

    assert node.process.wait() == 1
    assert (node.data / ".kafka_cleanshutdown").exists()
    assert "of the trace to glasslog.trace" not in node.log()
    assert "the trace is incomplete" in node.log()


def test_the_traces_of_a_cluster_are_merged_and_imported(terminal, traces):
    events = show_whole(terminal, traces, "node_crashed quorum_vote_answered connection_opened")
    assert re.search('world +fault_injected +text="kill 1"', events)
    assert re.search(r"connection_opened +connection=\d+ from=[123] to=[123] ", events)

    starts = terminal("sim trace show --kind node_started", traces / "node-2/trace",
                      traces / "node-3/trace")
    assert sum("node_started" in line for line in starts.splitlines()) == 2

    draft = import_and_run(terminal, traces)
    assert "controllers combined" in draft
    assert len(re.findall(r"^at \d+m?s (crash|restart) b[123]$", draft, re.M)) == 2


def test_the_window_draws_the_traces_of_a_cluster(terminal, programs, traces):
    check_picture(terminal, programs, traces)


@pytest.mark.quick
def test_a_folder_without_a_trace_is_rejected(terminal, tmp_path):
    (tmp_path / "empty").mkdir()
    assert "no file 'trace'" in terminal("sim trace show empty", code=2)
