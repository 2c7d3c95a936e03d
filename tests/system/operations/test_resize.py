"""glasslog rebalance, decommission and restart, and upgrades from an older build."""
import collections
import itertools
import json
import os
import signal

import pytest
from operations.mixed_load import MixedLoad, new_cluster

from harness.waiting import eventually

FAST = {"glasslog.reactors": 1, "broker.session.timeout.ms": 3000, "broker.heartbeat.interval.ms": 300}
MOVE_RATE = "replica.alter.log.dirs.io.max.bytes.per.second"


def run(nodes, line, **more):
    return nodes.run(*line.split(), **more)


def replica_counts(nodes):
    _, view = nodes.wait_until_calm()
    return collections.Counter(node for topic in view.topics.values() for row in topic.partitions for node in row[3])


def wait_for_line(process, words):
    assert any(words in line for line in process.stderr), f"the command has ended without '{words}'"


def check_ends_well(process):
    output = process.communicate(timeout=200)
    assert process.returncode == 0, output


@pytest.mark.quick
def test_a_new_broker_is_filled_drained_and_removed(cluster):
    nodes = cluster(["combined", "broker"], FAST)
    run(nodes, "topic create orders --partitions 6 --replication-factor 2")
    run(nodes, "produce orders", input="one\ntwo\n")
    assert "would have 1" in run(nodes, "decommission 2", code=2).stderr
    nodes.add("broker").start()
    nodes.wait_until_calm()
    assert "glasslog rebalance" in run(nodes, "status").stdout

    assert "to copy: 4 replicas" in run(nodes, "rebalance").stdout
    assert replica_counts(nodes) == {1: 4, 2: 4, 3: 4}
    assert "throttled" not in run(nodes, "config describe --topic orders").stdout

    run(nodes, "decommission 3 --drain-only")
    run(nodes, "topic create more --partitions 6 --replication-factor 1")
    assert "cordoned" in run(nodes, "reassign more-0 --to 3", code=1).stderr
    assert replica_counts(nodes) == {1: 9, 2: 9}
    run(nodes, "decommission 3 --cancel")
    eventually(lambda: run(nodes, "reassign more-0 --to 3 --wait"), "the broker stays cordoned")

    run(nodes, "decommission 3")
    nodes.nodes[2].logged("has been decommissioned")
    assert [one["id"] for one in json.loads(run(nodes, "status --json").stdout)["brokers"]] == [1, 2]
    nodes.node(3).stop()
    assert "not in the cluster" in run(nodes, "decommission 3").stderr
    assert sorted(run(nodes, "consume orders --from-beginning --exit-at-end").stdout.split()) == ["one", "two"]


def test_a_dead_broker_is_removed_unless_it_has_the_only_replica(cluster):
    nodes = cluster(["combined", "broker", "broker"], FAST)
    run(nodes, "topic create safe --replica-assignment 3:2")
    run(nodes, "topic create alone --replica-assignment 3")
    nodes.node(3).kill()
    assert "broker 3, which is down" in run(nodes, "rebalance --patience 1000", code=1).stderr
    assert "alone-0" in run(nodes, "decommission 3 --patience 4000", code=1).stderr
    run(nodes, "topic delete alone")
    assert "INVALID_REPLICATION_FACTOR" in run(nodes, "topic create new --replication-factor 3", code=1).stderr
    run(nodes, "decommission 3")
    assert "is healthy" in run(nodes, "status").stdout


def test_a_broker_with_a_hidden_topic_is_not_removed(cluster):
    nodes = cluster(["combined", "broker"], {
        **FAST, "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
        "allow.everyone.if.no.acl.found": "true"})
    run(nodes, "topic create secret --replica-assignment 2")
    run(nodes, "acl add --user * --deny --operation All --topic secret")
    assert "may not describe" in run(nodes, "decommission 2 --patience 2000", code=1).stderr
    nodes.node(2).kill()
    assert "may not describe" in run(nodes, "decommission 2", code=2).stderr


def test_a_broker_that_is_cordoned_in_its_file_is_removed(cluster):
    nodes = cluster(1, FAST)
    leaving = nodes.add("broker", {"cordoned.log.dirs": "*"}).start()
    assert "stays cordoned" in run(nodes, "decommission 2 --cancel", code=1).stderr
    assert json.loads(run(nodes, "decommission 2 --json").stdout)["partitions"] == []
    assert "unregistering" in run(nodes, "decommission 2").stderr
    leaving.logged("has been decommissioned")


def test_three_brokers_grow_to_five_and_shrink_under_load_and_kills(cluster, glasslog, spawn):
    nodes = new_cluster(cluster, 3, {"quota.window.num": 2}).start()
    site = cluster.adopt(MixedLoad(nodes, glasslog.path)).begin()
    run(nodes, "topic create wide --partitions 24 --replication-factor 3")
    run(nodes, "perf produce wide -n 60000 --record-bytes 1000")
    for _ in range(2):
        nodes.add("broker").start()
    nodes.wait_until_calm()

    def disturb(line):
        """Kills the command, and then during its second run a new broker and the active controller."""
        first = spawn(*line.split(), "--throttle", 1_000_000, "-b", site.servers)
        wait_for_line(first, "left to copy")
        first.kill()
        second = spawn(*line.split(), "--throttle", 3_000_000, "-b", site.servers)
        wait_for_line(second, "left to copy")
        for number in (4, nodes.quorum().leader):
            assert second.poll() is None
            site.kill(number)
            site.restart(number)
        check_ends_well(second)
        site.let_work()

    disturb("rebalance")
    grown = replica_counts(nodes)
    disturb("decommission 4 5")
    for _ in range(2):
        nodes.nodes[-1].stop()
        nodes.nodes.pop()
    shrunk = {one["id"]: one["replicas"] for one in json.loads(run(nodes, "status --json").stdout)["brokers"]}

    for counts, size in (grown, 5), (shrunk, 3):
        assert len(counts) == size and max(counts.values()) - min(counts.values()) <= 1
    assert run(nodes, "consume wide --from-beginning --exit-at-end", input=b"").stdout.count(b"\n") == 60000
    print(f"replicas: {dict(grown)}, then {shrunk}; {site.check_nothing_lost()} records are on every replica")


def test_a_rolling_restart_waits_and_can_be_continued(cluster, spawn):
    """The command only prints the node, which the test then restarts."""
    nodes = cluster(3, FAST)
    run(nodes, "topic create orders --partitions 3 --replication-factor 3 --config min.insync.replicas=3")
    assert "--allow-outage" in nodes.run("restart", "--command", "false {id}", code=2).stderr
    run(nodes, "config set --topic orders min.insync.replicas=2")
    nodes.wait_until_calm()
    assert "exited with 1" in nodes.run("restart", "--command", "false {id}", code=1).stderr
    active = nodes.quorum().leader

    first = spawn("restart", "--command", "echo {id}", "-b", nodes.bootstrap())
    order = [int(first.stdout.readline())]
    wait_for_line(first, f"waiting for node {order[0]} to restart")
    first.send_signal(signal.SIGINT)
    nodes.node(order[0]).kill()
    rest = ",".join(str(node.id) for node in nodes.running())
    second = spawn("restart", "--command", "echo {id}", "--nodes", rest, "-b", nodes.bootstrap())
    wait_for_line(second, "which is down")
    nodes.node(order[0]).start()
    for _ in range(2):
        order.append(int(second.stdout.readline()))
        assert nodes.out_of_sync("orders") is None
        nodes.node(order[-1]).stop().start()
    check_ends_well(second)
    assert sorted(order) == [1, 2, 3] and order[-1] == active


def test_a_move_between_directories_is_throttled_and_outlasts_a_crash(cluster, tmp_path):
    nodes = cluster(1, {**FAST, "quota.window.num": 2}, start=False)
    node = nodes.node(1)
    second = node.scratch / "second"
    node.own_config |= {"log.dirs": f"{node.data},{second}", "cordoned.log.dirs": second}
    nodes.start()
    run(nodes, "topic create orders --partitions 2")
    run(nodes, "produce orders --partition 0", input=("x" * 999 + "\n") * 30_000)
    assert not list(second.glob("orders-*"))
    plan = tmp_path / "plan.json"
    plan.write_text(json.dumps({"partitions": [
        {"topic": "orders", "partition": 0, "replicas": [1], "log_dirs": [str(second)]}]}))
    run(nodes, f"reassign --plan {plan}", code=1)

    run(nodes, f"config set --broker 1 cordoned.log.dirs= {MOVE_RATE}=100000")
    run(nodes, f"reassign --plan {plan}")
    eventually(lambda: list(second.glob("orders-0.*-future/*.log")), "the move does not begin")
    node.kill()
    node.start()
    eventually(lambda: "between its log directories" in run(nodes, "status").stdout, "the move does not go on")
    assert not (second / "orders-0").exists()
    run(nodes, f"config unset --broker 1 {MOVE_RATE}")
    eventually((second / "orders-0").exists, "the move does not end")
    assert run(nodes, "consume orders --from-beginning --exit-at-end").stdout.count("\n") == 30_000


@pytest.fixture
def slow_move(cluster, tmp_path):
    """Returns two brokers, a plan that moves orders-0 slowly within the second, and its target."""
    nodes = cluster(["combined", "broker"], {**FAST, "quota.window.num": 2}, start=False)
    node = nodes.node(2)
    second = node.scratch / "second"
    node.own_config |= {"log.dirs": f"{node.data},{second}", "cordoned.log.dirs": second}
    nodes.start()
    run(nodes, "topic create orders --partitions 1 --replication-factor 1")
    run(nodes, "reassign orders-0 --to 2 --wait")
    run(nodes, "produce orders", input=("x" * 999 + "\n") * 30_000)
    run(nodes, f"config set --broker 2 cordoned.log.dirs= {MOVE_RATE}=100000")
    plan = tmp_path / "plan.json"
    plan.write_text(json.dumps({"partitions": [
        {"topic": "orders", "partition": 0, "replicas": [2], "log_dirs": [str(second)]}]}))
    return nodes, plan, second


def test_a_start_does_not_resume_a_move_into_a_cordoned_directory(slow_move):
    nodes, plan, second = slow_move
    run(nodes, f"reassign --plan {plan}")
    eventually(lambda: list(second.glob("orders-0.*-future/*.log")), "the move does not begin")
    run(nodes, f"config set --broker 2 cordoned.log.dirs={second}")

    nodes.node(2).stop().start()

    assert json.loads(run(nodes, "reassign --status --json").stdout) == []
    nodes.node(2).logged("the move of orders-0 is not resumed")
    assert run(nodes, "consume orders --from-beginning --exit-at-end").stdout.count("\n") == 30_000


def wait_for_output(process, words):
    assert any(words in line for line in process.stdout), f"the command has ended without '{words}'"


def test_reassign_shows_and_cancels_a_move_between_directories(slow_move, spawn):
    nodes, plan, second = slow_move
    assert f"on node 2: {nodes.node(2).data} -> {second}" in run(nodes, f"reassign --plan {plan} --dry-run").stdout
    rehearsed = json.loads(run(nodes, f"reassign --plan {plan} --dry-run --json").stdout)
    assert rehearsed["partitions"] == json.loads(plan.read_text())["partitions"]

    started = json.loads(run(nodes, f"reassign --plan {plan} --json").stdout)
    assert started["previous"]["partitions"][0]["log_dirs"] == [str(nodes.node(2).data)]
    assert "would cancel the move of orders-0" in run(nodes, "reassign --cancel --dry-run").stdout
    [status] = json.loads(run(nodes, "reassign --status --json").stdout)
    assert status["log_dirs"]["2"]["target"] == str(second) and status["replicas"] == [2]

    waiting = spawn("reassign", "--wait", "-b", nodes.bootstrap())
    wait_for_output(waiting, f"on node 2 to {second}")
    assert "cancelled moves between log directories: 1" in run(nodes, "reassign --cancel").stdout
    wait_for_line(waiting, f"has not moved to {second}")
    assert waiting.wait(timeout=60) == 1
    assert "partitions in progress: 0" in run(nodes, "reassign --status").stdout
    assert not (second / "orders-0").exists()


def test_reassign_waits_for_a_move_between_directories_while_its_broker_is_down(slow_move, spawn):
    nodes, plan, second = slow_move
    waiting = spawn("reassign", "--plan", str(plan), "--wait", "-b", nodes.bootstrap())
    wait_for_output(waiting, "records behind")
    eventually(lambda: list(second.glob("orders-0.*-future/*.log")), "the move does not begin")

    nodes.node(2).kill()
    wait_for_output(waiting, "lag unknown")
    assert "node 2 has not answered" in run(nodes, "reassign --wait", code=1).stderr
    nodes.node(2).start()
    wait_for_output(waiting, "records behind")
    run(nodes, f"config unset --broker 2 {MOVE_RATE}")

    check_ends_well(waiting)
    assert (second / "orders-0").exists()


def test_reassign_stops_waiting_for_the_move_of_a_deleted_topic(slow_move, spawn):
    nodes, plan, second = slow_move
    waiting = spawn("reassign", "--plan", str(plan), "--wait", "-b", nodes.bootstrap())
    wait_for_output(waiting, "records behind")

    run(nodes, "topic delete orders")

    wait_for_line(waiting, f"has not moved to {second}")
    assert waiting.wait(timeout=60) == 1


@pytest.mark.manual
@pytest.mark.parametrize("order", itertools.permutations(("active", "voters", "broker")), ids="-".join)
def test_an_older_cluster_is_upgraded_in_any_order(cluster, glasslog, options, order):
    if not options.older_bin:
        pytest.skip("it needs --older-bin")
    nodes = new_cluster(cluster, ["combined"] * 3 + ["broker"])
    nodes.binary = os.path.abspath(options.older_bin)
    nodes.start().binary = glasslog.path
    site = cluster.adopt(MixedLoad(nodes, glasslog.path)).begin()
    site.glasslog("rebalance")
    active = nodes.quorum().leader
    groups = {"active": [active], "voters": sorted({1, 2, 3} - {active}), "broker": [4]}

    for step, number in enumerate(number for name in order for number in groups[name]):
        assert os.path.samefile(f"/proc/{nodes.node(number).process.pid}/exe", options.older_bin)
        site.bookmark("orders")
        if step % 2:
            site.kill(number)
        else:
            nodes.node(number).stop()
        site.restart(number)
        site.wait_until(lambda: "is healthy" in site.glasslog("status", may_fail=True), "the cluster has a problem")
        site.elect()
        site.let_work()

    assert [node.id for node in nodes.nodes if "is damaged" in node.log()] == []
    print(f"{site.check_nothing_lost()} records are on every replica")
