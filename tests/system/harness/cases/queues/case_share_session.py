"""Glasslog's own share consumer: a group's progress survives a stop and kill -9 of the broker."""
from harness.cases.queues.common import Cli, broker_config
from harness.outcome import check

TOPIC, GROUP = "jobs", "workers"


def run(session):
    config = {**broker_config(), "group.share.assignment.interval.ms": 0,
              "group.share.heartbeat.interval.ms": 100,
              "group.share.min.heartbeat.interval.ms": 100}
    with session.own_broker(config) as broker:
        cli = Cli(broker.binary, broker.address)
        cli.run("topic", "create", TOPIC, "--partitions", 1)
        cli.run("produce", TOPIC, lines="abcdef")
        cli.run("group", "reset", GROUP, "--share", "--topic", TOPIC, "--to-earliest", "--execute")
        changed = cli.call("config", "set", "--group", GROUP, "share.delivery.count.limit=4")
        check(changed.returncode == 0 and not changed.stderr, f"config set: {changed.stderr}")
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
