"""Where data lies if the user names no place, and which defaults `glasslog up` leaves to its nodes."""
import json
import os
import re
import shutil
import tempfile
from pathlib import Path

import pytest

from harness.place import ROOT
from harness.ports import free_port

FORMAT = "storage format --standalone -t MkU3OEVBNTcwNTJENDM2Qg -c server.properties"


@pytest.fixture
def home(terminal, monkeypatch):
    monkeypatch.delenv("XDG_STATE_HOME")
    monkeypatch.setenv("HOME", str(terminal.folder / "home"))
    return terminal.folder / "home"


@pytest.fixture
def former(terminal):
    """A folder of version 1.0, whose name the sample server.properties has instead of kraft-logs."""
    folder = Path(tempfile.mkdtemp(prefix="glasslog-", dir="/tmp"))
    sample = (ROOT / "cmake/release/config/server.properties").read_text()
    (terminal.folder / "server.properties").write_text(sample.replace("kraft-logs", name_of(folder)))
    yield folder
    folder.unlink() if folder.is_symlink() else shutil.rmtree(folder, ignore_errors=True)


def name_of(folder):
    return folder.name.removeprefix("glasslog-")


@pytest.mark.quick
@pytest.mark.skipif(Path("/tmp/glasslog-cluster").exists(), reason="this user may have a cluster of version 1.0")
@pytest.mark.parametrize(("variable", "place"), [("", "home/.local/state"), ("relative", "home/.local/state"),
                                                 ("{}/state", "state")])
def test_up_keeps_its_cluster_in_the_state_directory(terminal, home, monkeypatch, variable, place):
    monkeypatch.setenv("XDG_STATE_HOME", variable.format(terminal.folder))

    up = terminal.start(f"up --nodes 1 --port {free_port([0, 1000])}")
    up.wait_for("is running")

    assert (terminal.folder / place / "glasslog/cluster/node-1/data/meta.properties").exists()
    terminal("up --stop")


def test_a_folder_of_an_older_version_stays_in_use(terminal, home, former):
    terminal(FORMAT)

    assert (former / "meta.properties").exists() and not home.exists()
    assert str(former) in terminal("storage info -c server.properties")


@pytest.mark.parametrize("case", ["missing", "a link", "of another user", "replaced"])
def test_any_other_folder_in_tmp_is_left_alone(terminal, home, former, case):
    own = home / ".local/state/glasslog" / name_of(former)
    if case in ("missing", "a link"):
        former.rmdir()
    if case == "a link":
        former.symlink_to(terminal.folder)
    if case == "of another user":
        if os.geteuid() != 0:
            pytest.skip("only root can give a folder away")
        os.chown(former, 65534, 65534)
    if case == "replaced":
        own.mkdir(parents=True)

    terminal(FORMAT)

    assert (own / "meta.properties").exists() and not (former / "meta.properties").exists()


def test_a_user_without_a_home_is_asked_for_a_place(terminal, former):
    former.rmdir()

    assert "neither this variable nor HOME" in terminal(FORMAT, code=2, env={})


def test_a_zookeeper_server_finds_its_directory(terminal, home):
    sample = (ROOT / "cmake/release/config/zookeeper.properties").read_text()
    name = terminal.folder.name
    (terminal.folder / "zoo.cfg").write_text(
        sample.replace("2181", str(free_port())).replace("glasslog/zookeeper", f"glasslog/{name}"))

    terminal.start("zookeeper zoo.cfg").wait_for("listening on")

    assert (home / ".local/state/glasslog" / name / "glasslog").is_dir()


@pytest.mark.parametrize("line", ["broker", "storage format -t MkU3OEVBNTcwNTJENDM2Qg -c"])
def test_a_file_without_a_data_directory_is_refused(terminal, line):
    (terminal.folder / "bare.properties").write_text(f"node.id=1\nlisteners=PLAINTEXT://127.0.0.1:{free_port()}\n")

    assert "log.dirs" in terminal(line, "bare.properties", code=2)


def test_a_temporary_cluster_does_not_sync_and_leaves_nothing(terminal, home):
    up = terminal.start(f"up --temporary --nodes 1 --port {free_port([0, 1000])}")
    directory = Path(re.search(r"starting 1 nodes in (\S+)", up.wait_for("is running"))[1])

    assert "\nglasslog.durable.acks=false\n" in (directory / "node-1/server.properties").read_text()
    up.ends(0)
    assert not directory.exists() and not home.exists()


@pytest.mark.parametrize("words", ["--scenario one.scenario", "--nodes 1 --set glasslog.defaults=kafka"])
def test_kafkas_defaults_serve_groups_on_one_broker_and_last_for_one_start(terminal, words):
    (terminal.folder / "one.scenario").write_text("cluster brokers 1\ntopic orders\nend at 1s\n")

    port = free_port([0, 1000])
    terminal.start(f"up --data cluster --port {port} {words}").wait_for("is running")
    glasslog = terminal.at(f"127.0.0.1:{port}")

    node, = json.loads((terminal.folder / "cluster/up.json").read_text())["nodes"]
    assert "glasslog.defaults=kafka" in Path(f"/proc/{node['pid']}/cmdline").read_text()
    glasslog("produce t --create-topic --transactional-id till", input="a\n")
    assert glasslog.stdout("consume t --group g --from-beginning -n 1 --timeout 60000") == "a\n"
    assert "glasslog.defaults" not in (terminal.folder / "cluster/node-1/server.properties").read_text()
    terminal("up --stop --data cluster")
