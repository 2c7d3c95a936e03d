"""Starts clusters of fake nodes with `glasslog up`, controls them from another terminal, and
checks that no process is left. A file `fail`, `hang` or `mute` in a node's folder changes it."""
import contextlib
import re
import resource
import shutil
from pathlib import Path

import pytest

from harness.ports import free_port
from harness.terminal import until

pytestmark = pytest.mark.timeout(180)

VOTERS = "data/__cluster_metadata-0/00000000000000000000-0000000000.checkpoint"
ON_FIRE = "node {0} exited with 3; last log line: fake node {0}: the disk is on fire"


class FakeCluster:
    """`glasslog up` with fake_node as its program. Calling it runs a command for this cluster."""

    def __init__(self, terminal, fake):
        self.terminal, self.fake = terminal, fake
        self.data = terminal.folder / "c"
        self.port = free_port(offsets=(0, 1, 2, 1000, 1001, 1002))
        self.child = None

    def __call__(self, line, *words, **options):
        return self.terminal(f"up {line}", *words, "--data", self.data, **options)

    def start(self, flags="", event='"event":"ready"'):
        self.child = self.terminal.start(f"up --json {flags}", "--program", self.fake,
                                         "--data", self.data)
        self.child.wait_for(event)

    def terminate(self, code=0):
        output = self.child.terminate(code)
        assert self.processes() == []
        return output

    def wait_for_status(self, pattern):
        until(lambda: re.search(pattern, self("--status")), lambda: self("--status"))

    def processes(self):
        """The command lines that name this cluster: other tests run clusters, too."""
        found = []
        for path in Path("/proc").glob("[0-9]*/cmdline"):
            with contextlib.suppress(OSError):
                found.append(path.read_text(errors="replace"))
        return [line for line in found if str(self.data) in line]

    def identity(self):
        """The ids and the settings of the nodes."""
        paths = [*self.data.glob("node-*/data/meta.properties"),
                 *self.data.glob("node-*/server.properties")]
        assert len(paths) == 6
        return {path: re.sub("(?m)^#.*", "", path.read_text()) for path in paths}


@pytest.fixture
def new(terminal, programs):
    return FakeCluster(terminal, programs["fake_node"])


@pytest.fixture
def up(new):
    """Three nodes that run."""
    new.start(f"--port {new.port}")
    return new


@pytest.mark.quick
def test_the_status_shows_the_quorum_and_the_nodes(up):
    assert "leader 1, epoch 5, high watermark 40" in up("--status")
    assert '"state": "up"' in up("--status --json")
    assert "one of 1, 2, 3" in up("--kill 9", code=2)


def test_a_directory_or_port_in_use_is_rejected(up, terminal, tmp_path):
    assert "a cluster is already running in" in up("", code=1)

    assert "is already in use" in terminal(f"up --data other --port {up.port}", code=2)
    assert not (tmp_path / "other/cluster.properties").exists()
    assert not (tmp_path / "other/node-1").exists()

    (tmp_path / "broker").mkdir()
    (tmp_path / "broker/meta.properties").touch()
    assert "is the data directory of a broker" in terminal("up --data broker", code=2)


def test_a_node_is_paused_and_resumed(up):
    assert "--resume 2" in up("--pause 2")
    up.wait_for_status("2 .* paused")
    up.child.wait_for('"state":"paused"')

    up("--resume 2")
    up.wait_for_status("2 .* up  .* follower")
    assert "is not paused" in up("--resume 2", code=1)


def test_a_node_is_killed_and_restarted(up):
    assert "killed; restart it with: glasslog up --restart 1" in up("--kill 1")
    up.wait_for_status("1 .* down .* killed by signal 9")
    up.child.wait_for('"leader":null')
    assert "node 1 is not running: it was killed by signal 9" in up("--kill 1", code=1)

    assert "node 1 restarted, pid" in up("--restart 1")
    up.wait_for_status("1 .* up  .* leader")
    assert '"event":"restarted"' in up("--restart 3 --json")
    up.terminate()


def test_a_failed_restart_shows_the_last_log_line(up):
    (up.data / "node-2/fail").touch()
    assert ON_FIRE.format(2) in up("--restart 2", code=1)

    (up.data / "node-2/fail").unlink()
    up("--restart 2")


def test_the_quorum_is_described_and_changed(up, terminal):
    def quorum(line, code=0):
        return terminal(f"quorum {line} --bootstrap-controller 127.0.0.1:{up.port + 1001}",
                        code=code)

    description = quorum("describe")
    assert "LeaderId:               1" in description
    assert "Follower" in description
    assert '"cluster_id": "fake-cluster"' in quorum("describe --json")

    meta = (up.data / "node-3/data/meta.properties").read_text()
    directory = re.search("directory.id=(.*)", meta).group(1)
    report = quorum("add --config c/node-3/server.properties")
    assert f"added controller 3 with directory id {directory}" in report
    assert "would remove controller 3" in quorum("remove 3 --dry-run")
    assert '"event":"removed"' in quorum("remove 3 --json")
    assert "quorum describe --replication" in quorum("remove 8", code=1)


@pytest.mark.quick
def test_after_stop_no_cluster_is_running(up):
    assert "stopped the cluster in" in up("--stop")
    up.child.ends(0)
    assert up.processes() == []

    status = up("--status", code=1)
    assert "no cluster is running in" in status
    assert "has ended" in status
    up("--kill 1", code=1)


def test_a_cluster_keeps_its_identity_through_failed_starts(up):
    up.terminate()
    before = up.identity()

    assert "contains a cluster of 3 nodes" in up("--nodes 4", code=2)
    (up.data / "node-3/fail").touch()
    assert ON_FIRE.format(3) in up("--program", up.fake, code=1)
    assert up.processes() == []
    (up.data / "node-3/fail").unlink()
    up.start()

    assert up.identity() == before


def test_the_kernel_kills_the_nodes_when_up_is_killed(up):
    up.child.kill()

    until(lambda: not up.processes(), up.processes)
    assert "has ended" in up("--status", code=1)
    up.start()
    up.terminate()


def test_an_emptied_node_is_a_voter_only_if_all_are_empty(up):
    up.terminate()
    shutil.rmtree(up.data / "node-2/data")
    up.start()
    assert "node 2 was empty and has been formatted" in up.child.output()
    assert not (up.data / "node-2" / VOTERS).exists()

    up.terminate()
    for data in up.data.glob("node-*/data"):
        shutil.rmtree(data)
    up.start()
    assert (up.data / "node-2" / VOTERS).exists()
    up.terminate()


def test_an_emptied_zookeeper_server_gets_its_myid_again(terminal):
    port = free_port(offsets=[thousand + node for thousand in (0, 1000, 2000) for node in range(4)])
    line = f"up --brokers 1 --zookeeper 3 --data zk --port {port}"
    first = terminal.start(line)
    first.wait_for("node 1: up")
    terminal("up --stop --data zk")
    myid = min(terminal.folder.glob("zk/node-*/data/myid"))
    shutil.rmtree(myid.parent)

    second = terminal.start(line)

    second.wait_for("node 1: up")
    assert myid.exists()
    terminal("up --stop --data zk")


def test_a_node_that_ignores_sigterm_is_killed(up):
    up.terminate()
    (up.data / "node-1/hang").touch()
    up.start("--stop-timeout 1")

    assert re.search('"node":1,.*killed by signal 9', up.terminate(1))


def test_commands_cannot_end_a_node_during_the_start(up):
    up.terminate()
    (up.data / "node-2/mute").touch()
    up.start(event='"state":"up"')

    assert "is still starting" in up("--kill 3", code=1)
    assert "is still starting" in up("--restart 3", code=1)
    up.terminate(130)


def test_controllers_run_apart_and_need_enough_descriptors(new):
    new.start(f"--controllers 1 --brokers 2 --port {new.port}")
    new.wait_for_status("3 .*controller .* leader")
    new.terminate()

    refusal = new("", code=2,
                  preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_NOFILE, (64, 64)))
    assert "ulimit -n 4096" in refusal
