"""Share groups with unmodified clients: Java, librdkafka, Kafka's tools and Glasslog's commands.
Each test has its own queue."""
import json
import subprocess
import time

import pytest
from queues import common, workers
from queues.common import LOCK_SECONDS, rows_of, wait_until
from queues.workers import VALUES, acknowledge, exchange

from harness import place
from harness.tools import CLASSES, SECONDS

pytestmark = pytest.mark.manual


@pytest.fixture(scope="module")
def nodes(module_cluster, options):
    return module_cluster(1, common.broker_config(), is_kafka=options.kafka)


@pytest.fixture
def jobs(request, nodes, tools, tmp_path):
    return Queue(tmp_path, nodes, tools, request.node.name.replace("_", "-"))


class Queue:
    """A topic with one partition that contains VALUES, and a share group of the same name."""

    def __init__(self, scratch, cluster, tools, name):
        self.scratch, self.cluster, self.tools, self.name = scratch, cluster, tools, name
        self.servers = cluster.bootstrap()
        common.create_topic(cluster, name, 1)
        common.configure_group(cluster, name)
        workers.produce_batch(cluster, name, VALUES)

    def worker(self, client):
        return workers.connect(client, self.scratch, self.servers, self.name)

    def tool(self, *arguments):
        return self.tools.call("share-groups", "--bootstrap-server", self.servers, *arguments)[1]

    def offsets(self):
        """[[topic, partition, start offset, lag]]"""
        return rows_of(self.name, self.tool("--describe", "--offsets", "--group", self.name))

    def check_lag(self, lag):
        wait_until(lambda: [row[-1] for row in self.offsets()] == [str(lag)],
                   lambda: f"the lag is not {lag}: {self.offsets()}")

    def consume(self, tool, *arguments):
        command = place.java_command(CLASSES[tool], "--bootstrap-server", self.servers,
                                     "--topic", self.name, *map(str, arguments))
        done = subprocess.run(command, capture_output=True, text=True, check=False, timeout=SECONDS)
        assert done.returncode == 0, done.stdout + done.stderr
        return done.stdout


def test_java_acknowledges(jobs):
    with jobs.worker("java") as worker:
        acknowledge(worker)
        jobs.check_lag(0)
        worker.stop()


def test_librdkafka_acknowledges(jobs):
    with jobs.worker("confluent") as worker:
        acknowledge(worker)
        jobs.check_lag(0)


def test_java_renews_a_lock(jobs):
    """Renewed locks outlast the lock duration; other locks expire."""
    first = dict.fromkeys(range(4), 1)
    with jobs.worker("java") as worker:
        for _ in range(LOCK_SECONDS + 2):
            exchange(worker, first, dict.fromkeys(first, "RENEW"))
            time.sleep(1)
        exchange(worker, first, {0: "ACCEPT", 1: "RENEW", 2: "ACCEPT", 3: "ACCEPT"})
        assert worker.poll() == {1: 1}, "the client does not return the renewed record"
        time.sleep(LOCK_SECONDS + 1)
        error = worker.acknowledge({1: "ACCEPT"})
        assert "InvalidRecordStateException" in error, f"accepted after the lock expired: '{error}'"
        exchange(worker, {1: 2}, {1: "ACCEPT"})
        worker.stop()
    jobs.check_lag(0)


def test_the_console_consumer_works(jobs):
    for count, flags in enumerate((["--release"], ["--reject"]), 1):
        text = jobs.consume("console-share-consumer", "--group", jobs.name, "--max-messages", 4,
                            "--formatter-property", "print.delivery=true", *flags)
        assert text.splitlines() == [f"Delivery:{count}\t{value}" for value in VALUES], text
    jobs.check_lag(0)


def test_the_verifiable_consumer_works(jobs):
    text = jobs.consume("verifiable-share-consumer", "--group-id", jobs.name, "--max-messages", 4,
                        "--acknowledgement-mode", "sync", "--offset-reset-strategy", "earliest")
    events = [json.loads(line) for line in text.splitlines()]
    for name in ("records_consumed", "offsets_acknowledged"):
        assert sum(event["count"] for event in events
                   if event["name"] == name and event.get("success", True)) == 4, text
    jobs.check_lag(0)


def test_kafka_share_groups_works(jobs):
    name, group = jobs.name, ("--group", jobs.name)
    reset = ("--reset-offsets", *group, "--topic", name, "--execute")
    delete_offsets = ("--delete-offsets", *group, "--topic", name)

    def expect(words, *arguments):
        text = jobs.tool(*arguments)
        assert words in text, f"kafka-share-groups {' '.join(arguments)}: no '{words}' in {text}"

    with jobs.worker("java") as worker:
        exchange(worker, dict.fromkeys(range(4), 1),
                 {0: "ACCEPT", 1: "RELEASE", 2: "ACCEPT", 3: "RELEASE"})
        jobs.check_lag(2)
        expect(name, "--list")
        text = jobs.tool("--list", "--state", "stable")
        assert rows_of(name, text) == [["Stable"]], text
        text = jobs.tools.run("groups", "--bootstrap-server", jobs.servers, "--list")
        assert rows_of(name, text) == [["Share", "share"]], text
        text = jobs.tool("--describe", *group, "--state")
        assert [row[-2:] for row in rows_of(name, text)] == [["Stable", "1"]], text
        expect(f"{name}:0", "--describe", *group, "--members", "--verbose")
        expect("not EMPTY", "--delete", *group)
        expect("Error", *delete_offsets)
        expect("not empty", *reset, "--to-earliest")
        jobs.check_lag(2)
        worker.stop()
    text = jobs.tool("--list", "--state", "empty")
    assert rows_of(name, text) == [["Empty"]], text
    for how, start in (("--to-latest", 4), ("--to-earliest", 0)):
        text = jobs.tool(*reset, how)
        assert jobs.offsets() == [[name, "0", str(start), str(4 - start)]], \
            f"{text}{jobs.offsets()}"
    text = jobs.consume("console-share-consumer", *group, "--max-messages", 4)
    assert text.split() == VALUES, text
    expect("Successful", *delete_offsets)
    assert not jobs.offsets(), f"deleted offsets remain: {jobs.offsets()}"
    expect("successful", "--delete", *group)
    assert name not in jobs.tool("--list"), "the deleted group is listed"


def test_our_commands_work(jobs):
    if jobs.cluster.is_kafka:
        pytest.skip("it cannot run on Apache Kafka")
    cli, name = common.Cli(jobs.cluster.binary, jobs.servers), jobs.name
    cli.check_consumes(name, name, "abcd", "--acknowledge", "release")
    cli.check_lag(name, 4)
    cli.check_consumes(name, name, "a", "--acknowledge", "reject")
    cli.check_consumes(name, name, "b")
    cli.check_lag(name, 2)
    with jobs.worker("java") as worker:
        exchange(worker, {2: 2, 3: 2}, {2: "ACCEPT", 3: "ACCEPT"})
        listed = cli.json("group", "list")
        assert {"group": name, "protocol": "share", "state": "Stable"} in listed, str(listed)
        shown = cli.json("group", "describe", name)
        assert len(shown["members"]) == 1, str(shown)
        for command in (("delete", name), ("reset", name, "--to-earliest", "--execute")):
            assert cli.call("group", *command).returncode, f"{command} changed an active group"
        worker.stop()
    cli.run("group", "reset", name, "--to-offset", 1)
    cli.check_lag(name, 0)
    cli.run("group", "reset", name, "--to-offset", 1, "--execute")
    jobs.check_lag(3)
    cli.check_consumes(name, name, "bcd")
    cli.run("group", "delete", name)
    assert name not in cli.run("group", "list"), "the deleted group is listed"
    cli.run("group", "reset", name, "--share", "--topic", name, "--to-offset", 3, "--execute")
    cli.check_consumes(name, name, "d")
