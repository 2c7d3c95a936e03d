"""`glasslog up --zookeeper`, with real processes."""
import json

import pytest

from harness.ports import free_port
from harness.terminal import until
from harness.zookeeper.zookeeper_server import zk_at

pytestmark = pytest.mark.timeout(300)


class Up:
    """The commands for the cluster in one folder."""

    def __init__(self, glasslog, spawn, folder):
        self.glasslog, self.spawn, self.folder = glasslog, spawn, folder
        self.process = self.zk = None

    def __call__(self, *arguments, code=0):
        return self.glasslog("up", "--data", self.folder, *arguments, code=code)

    def start(self, *arguments):
        self.process = self.spawn("up", "--data", self.folder, "--json", "--start-timeout", 120,
                                  *arguments)
        while (ready := json.loads(self.process.stdout.readline()))["event"] != "ready":
            assert len(ready.get("controllers", [])) <= 1
        self.zk = zk_at(self.glasslog.path, ready["zookeeper_connect"])
        return ready

    def stop(self):
        self("--stop")
        assert self.process.wait(60) == 0, self.process.stderr.read()

    def status(self):
        return json.loads(self("--status", "--json").stdout)


@pytest.fixture
def up(glasslog, spawn, tmp_path):
    return Up(glasslog, spawn, tmp_path)


def ports(count):
    return free_port([1000 * kind + node for kind in (0, 1) for node in range(count)])


def test_an_ensemble_survives_its_leader_and_a_restart(up, tmp_path):
    up.start("--zookeeper", 3, "--brokers", 0, "--port", ports(3), "--trace")
    up.zk("create", "/kept", "yes")
    old = until(lambda: up.status()["leader"], lambda: "waiting for a leader")
    up("--kill", old)
    until(lambda: up.status()["leader"] not in (None, old), lambda: "waiting for another leader")
    up("--restart", old)
    until(lambda: up.status()["nodes"][old - 1]["quorum"] == "follower",
          lambda: "waiting for a follower")
    up.stop()
    assert (tmp_path / f"node-{old}" / "trace.1").stat().st_size
    assert "3 ZooKeeper servers and 0 brokers" in up("--zookeeper", 5, code=2).stderr
    up.start()
    assert up.zk("get", "/kept") == "yes\n"
    up.stop()


def test_brokers_elect_a_controller_by_a_znode(glasslog, up):
    brokers = up.start("--zookeeper", 1, "--brokers", 2, "--port", ports(3))["bootstrap_servers"]
    old = json.loads(up.zk("get", "/controller"))["brokerid"]
    assert up.status()["controllers"] == [old]
    glasslog("topic", "create", "orders", "-b", brokers, "--request-timeout", 60_000)
    assert up.zk("ls", "/brokers/topics") == "orders\n"
    up("--kill", old)
    until(lambda: up.status()["controllers"] == [3 - old], lambda: "waiting for another controller")
    up("--restart", old)
    until(lambda: up.zk("ls", "/brokers/ids") == "1\n2\n", lambda: "waiting for both brokers")
    up.stop()
