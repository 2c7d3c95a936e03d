"""kill -9 during idempotent production: every acknowledged record is in the log once, in order.

A killed process loses what it had not yet given to the operating system, so this is a test of the
order in which the broker writes and answers, and of its recovery; not of its syncs.
"""
import random
import time

import pytest
from storage.writer import Writer, verify

from harness import admins, clients, topics
from harness.loads import records

ROUNDS = 50
# Records sent just before each kill, so that requests are in flight when it happens.
BURST_SECONDS = 0.03
RECOVER_SECONDS = 60


@pytest.mark.quick
def test_acknowledged_records_survive_three_kills(cluster, options):
    kill_while_writing(cluster, options, 3)


def test_acknowledged_records_survive_kills_with_records_in_flight(cluster, options):
    rounds = options.count(ROUNDS)
    busy = kill_while_writing(cluster, options, rounds)
    assert busy * 2 >= rounds, f"only {busy} of {rounds} kills met records in flight"


def kill_while_writing(cluster, options, rounds):
    """Returns how many kills met records in flight."""
    chance = random.Random(options.seed)
    print(f"  {rounds} rounds with seed {options.seed}")
    broker = cluster()
    with clients.connect(broker.address, "confluent") as client:
        name = topics.unique_name()
        with admins.connect(broker.address) as admin:
            topics.create(admin, name, records.PARTITIONS)
        writer = Writer(client, name)
        busy = 0
        for number in range(1, rounds + 1):
            writer.write_until_acknowledged(RECOVER_SECONDS)
            writer.write_for(chance.uniform(0.02, 0.4))
            writer.burst_for(chance.uniform(0.005, BURST_SECONDS))
            broker.kill()
            # First count everything that was acknowledged before the kill.
            writer.collect()
            in_flight = writer.in_flight()
            busy += in_flight > 0
            writer.write_for(chance.uniform(0.0, 0.1))
            began = time.monotonic()
            broker.start()
            print(f"  round {number}: killed with {in_flight} records in flight, "
                  f"{writer.acknowledged} acknowledged so far, answers again after "
                  f"{time.monotonic() - began:.2f} s")
        writer.finish()
        verify(client, name, writer)
    return busy
