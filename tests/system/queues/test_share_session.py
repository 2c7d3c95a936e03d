"""Glasslog's own share consumer: a group's progress survives a stop and kill -9 of the broker."""
import pytest
from queues.common import Cli, broker_config

TOPIC, GROUP = "jobs", "workers"


@pytest.mark.quick
def test_progress_survives_a_stop_and_a_kill(cluster):
    config = {**broker_config(), "group.share.assignment.interval.ms": 0,
              "group.share.heartbeat.interval.ms": 100,
              "group.share.min.heartbeat.interval.ms": 100}
    broker = cluster(config=config)
    cli = Cli(broker.binary, broker.address)
    cli.run("topic", "create", TOPIC, "--partitions", 1)
    cli.run("produce", TOPIC, lines="abcdef")
    cli.run("group", "reset", GROUP, "--share", "--topic", TOPIC, "--to-earliest", "--execute")
    changed = cli.call("config", "set", "--group", GROUP, "share.delivery.count.limit=4")
    assert changed.returncode == 0 and not changed.stderr, f"config set: {changed.stderr}"
    cli.check_consumes(TOPIC, GROUP, "ab")
    cli.check_consumes(TOPIC, GROUP, "c", "--acknowledge", "release")
    broker.stop()
    broker.start()
    cli.check_lag(GROUP, 4)
    cli.check_consumes(TOPIC, GROUP, "cd", "--acknowledge", "reject")
    broker.kill()
    broker.start()
    cli.check_lag(GROUP, 2)
    cli.check_consumes(TOPIC, GROUP, "ef")
    cli.check_lag(GROUP, 0)
