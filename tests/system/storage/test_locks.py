"""Kafka and Glasslog see each other's lock on a directory, and a refused command changes no file."""
import contextlib
import fcntl
import os
import shutil
import subprocess

import pytest

from harness.place import HERE
from harness.ports import free_port

CLUSTER_ID = "MkU3OEVBNTcwNTJENDM2Qg"
DIRECTORIES = ("metadata", "first", "second")
REFUSAL = "another process is using this directory"


@contextlib.contextmanager
def java_locks(*directories):
    """Yields what Java's FileChannel.tryLock has said about each directory, and keeps the locks."""
    if not shutil.which("java"):
        pytest.skip("this test needs a JDK")
    command = ["java", HERE / "java/LockHolder.java", *(one / ".lock" for one in directories)]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as java:
        yield [java.stdout.readline().strip() for _ in directories]


@contextlib.contextmanager
def locked(directory, lock=fcntl.lockf):
    """lockf is the lock of Java, and flock that of Glasslog 1.0."""
    directory.mkdir(parents=True, exist_ok=True)
    with open(directory / ".lock", "a", encoding="ascii") as file:
        lock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
        yield


def refusal(terminal, *words, code=1, **options):
    """Opens no file, because closing one would end this process's lock on it."""
    def files():
        return {path: (path.stat().st_size, path.stat().st_mtime_ns) for path in terminal.folder.rglob("*")}

    before = files()
    output = terminal(*words, code=code, timeout=30, **options)
    assert files() == before
    return output


@pytest.fixture
def node(terminal):
    """Writes server.properties with three directories, and returns the node's address."""
    address, controller = (f"127.0.0.1:{free_port()}" for _ in range(2))
    (terminal.folder / "server.properties").write_text(
        f"process.roles=broker,controller\nnode.id=1\nlisteners=PLAINTEXT://{address},CONTROLLER://{controller}\n"
        f"controller.listener.names=CONTROLLER\ncontroller.quorum.voters=1@{controller}\n"
        "log.dirs=first,second\nmetadata.log.dir=metadata\n")
    return address


@pytest.fixture
def stopped(terminal, node):
    """That node has run, and has the partition orders-0."""
    terminal(f"storage format -c server.properties -t {CLUSTER_ID}")
    broker = terminal.start("broker server.properties")
    terminal.at(node)("produce orders --create-topic", input="a\n")
    broker.terminate(0)


def test_java_and_a_node_exclude_each_other(terminal, node):
    directories = [terminal.folder / name for name in DIRECTORIES]
    terminal(f"storage format -c server.properties -t {CLUSTER_ID}")
    broker = terminal.start("broker server.properties")
    terminal.at(node)("produce orders --create-topic", input="a\n")

    with java_locks(*directories) as answers:
        assert answers == ["busy"] * 3
    with pytest.raises(BlockingIOError), locked(directories[0], fcntl.flock):
        pass
    broker.terminate(0)
    with java_locks(*directories) as answers:
        assert answers == ["locked"] * 3
        assert REFUSAL in refusal(terminal, "broker server.properties")


@pytest.mark.timeout(300)
@pytest.mark.parametrize("container", ["", "docker"], ids=["host", "container"])
def test_kafka_changes_no_file_of_a_running_node_and_takes_over_after_its_crash(cluster, monkeypatch, container):
    monkeypatch.setenv("container", container)
    nodes = cluster(1, {"metadata.max.idle.interval.ms": 0})
    node = nodes.node(1)
    nodes.run("produce", "orders", "--create-topic", input="a\n")

    def metadata_files():
        """The link that stops Kafka leads into /proc, whose content changes by itself."""
        return {path.name: path.readlink() if path.is_symlink() else path.read_bytes()
                for path in (node.data / "__cluster_metadata-0").iterdir()}

    node.pause()
    before = metadata_files()
    kafka = subprocess.run([*nodes.kafka_server(), node.config_path], capture_output=True, text=True, timeout=120)
    assert kafka.returncode != 0
    assert metadata_files() == before
    assert "in-use-by-glasslog" in kafka.stdout + kafka.stderr

    node.kill()
    node.is_kafka = True
    node.configure()
    node.start()
    assert nodes.run("consume", "orders", "--from-beginning", "--max-messages", 1).stdout == "a\n"


@pytest.mark.quick
@pytest.mark.skipif(os.getuid() != 0, reason="only root can act as another user")
def test_the_link_that_stops_kafka_leads_to_a_file_for_every_user(cluster, monkeypatch):
    monkeypatch.delenv("container", raising=False)
    target = os.readlink(cluster().data / "__cluster_metadata-0/in-use-by-glasslog.snapshot")

    assert subprocess.run(["test", "-f", target], user="nobody", check=False).returncode == 0


@pytest.mark.quick
@pytest.mark.parametrize("lock", [fcntl.lockf, fcntl.flock])
def test_a_node_opens_no_directory_if_one_is_locked(terminal, stopped, lock):
    for name in DIRECTORIES:
        with locked(terminal.folder / name, lock):
            assert f"{name}/.lock" in refusal(terminal, "broker server.properties")


@pytest.mark.parametrize("name", DIRECTORIES)
def test_nothing_is_formatted_if_one_directory_is_locked(terminal, node, name):
    with locked(terminal.folder / name):
        assert REFUSAL in refusal(terminal, f"storage format -c server.properties -t {CLUSTER_ID}")


def test_formatting_leaves_no_lock_file_that_another_user_could_not_open(terminal, node):
    terminal(f"storage format -c server.properties -t {CLUSTER_ID}")

    assert not list(terminal.folder.glob("*/.lock"))


def test_no_loss_is_accepted_in_a_locked_directory(terminal, stopped):
    partition, = terminal.folder.glob("*/orders-0")
    (terminal.folder / "links").mkdir()
    (terminal.folder / "links/orders-0").symlink_to(partition)

    with locked(partition.parent):
        for path in (partition, "links/orders-0"):
            assert "stop it first" in refusal(terminal, "verify --accept-loss --yes --force", path)


@pytest.mark.parametrize(("variables", "directory"), [
    ({"KAFKA_LOG_DIRS": "first,second"}, "second"),
    ({"ZOO_DATA_DIR": "data", "ZOO_MY_ID": "7"}, "data"),
    ({"ZOO_DATA_DIR": "data", "ZOO_MY_ID": "7"}, "data/glasslog")])
def test_a_container_leaves_a_locked_volume_alone(terminal, variables, directory):
    ports = {"ZOO_PORT_NUMBER": str(free_port()), "ZOO_CFG_EXTRA": "clientPortAddress=127.0.0.1"} \
        if "ZOO_MY_ID" in variables else {
            "KAFKA_LISTENERS": f"PLAINTEXT://127.0.0.1:{free_port()},CONTROLLER://127.0.0.1:{free_port()}"}

    with locked(terminal.folder / directory):
        assert REFUSAL in refusal(terminal, "container", env=os.environ | variables | ports)


@pytest.mark.parametrize("directory", ["data", "data/glasslog"])
def test_a_zookeeper_server_leaves_a_locked_directory_and_its_trace_alone(terminal, directory):
    with locked(terminal.folder / directory):
        assert REFUSAL in refusal(
            terminal, f"zookeeper -DdataDir=data -DclientPortAddress=127.0.0.1 -DclientPort={free_port()} --trace t")


def test_up_formats_no_directory_that_is_locked(terminal):
    line = f"up --nodes 1 --data cluster --port {free_port([0, 1000])}"
    with locked(terminal.folder / "cluster"):
        assert REFUSAL in refusal(terminal, line, code=2)
    up = terminal.start(line)
    up.wait_for("is running")
    up.terminate(0)
    shutil.rmtree(terminal.folder / "cluster/node-1/data")

    with locked(terminal.folder / "cluster/node-1/data"):
        assert REFUSAL in refusal(terminal, line, code=2)
