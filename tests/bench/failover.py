#!/usr/bin/env python3
"""How long a partition accepts no records after kill -9 of its leader, with default settings.

A topic with one partition has three replicas. Several producers with acks=all send records
continuously, and the leader is killed. The time is measured from the kill to the acknowledgement of
the first record that was sent after it. Then the node starts again, and all replicas return to the
ISR.
"""
import json
import time

import measurement  # It comes first, because it makes the harness importable.
from cluster.test_chaos import percentile

from harness import admins, topics
from harness.loads import traffic

KILLS = 50
PER_SECOND = 200
SERVED_SECONDS = 60
CALM_SECONDS = 0.5
# The advice of docs/explanation/speed.md.
REFRESHING = {"topic.metadata.refresh.interval.ms": 100, "metadata.max.age.ms": 900_000}


def run(cluster, options, scratch):
    kills = options.count(KILLS)
    nodes = cluster(3, is_kafka=options.kafka)
    name = topics.unique_name()
    with admins.connect(nodes.bootstrap()) as admin:
        admin.create(name, 1, {"min.insync.replicas": "2"}, replicas=3)
    nodes.wait_until_in_sync(name)
    to = (nodes.bootstrap(), name, 1)
    refreshing = traffic.Librdkafka(*to, per_second=PER_SECOND, settings=REFRESHING)
    refreshing.name_in_history = "refreshing"
    producers = [traffic.Librdkafka(*to, per_second=PER_SECOND), refreshing,
                 traffic.JavaProducer(scratch, *to, per_second=PER_SECOND)]
    if nodes.binary:
        producers.append(traffic.OurProducer(nodes.binary, *to, per_second=PER_SECOND))
    try:
        for producer in producers:
            producer.start()
        gaps = {}
        for number in range(1, kills + 1):
            kill_leader(nodes, name, producers, gaps, number)
        for producer in producers:
            producer.stop()
    finally:
        for producer in producers:
            producer.kill()
    report(options, gaps)


def kill_leader(cluster, name, producers, gaps, number):
    for producer in producers:
        first_after(producer, time.monotonic())
    time.sleep(CALM_SECONDS)
    leader = cluster.node(cluster.topic(name)[0][1])
    quorum = cluster.quorum()
    role = "controller" if quorum and quorum.leader == leader.id else "broker"
    moment = time.monotonic()
    wall = time.time()
    leader.kill()
    row = {}
    for producer in producers:
        row[producer.name_in_history] = (first_after(producer, moment) - moment) * 1000
        gaps.setdefault((role, producer.name_in_history), []).append(row[producer.name_in_history])
    clock = time.strftime("%H:%M:%S", time.gmtime(wall)) + f".{int(wall * 1000) % 1000:03}"
    print(f"  kill {number}: node {leader.id} ({role}) at {clock}, next acknowledgement after "
          + ", ".join(f"{gap:.0f} ms ({who})" for who, gap in row.items()))
    leader.start()
    cluster.wait_until_in_sync(name)


def first_after(producer, moment):
    """When the first record that was sent after `moment` was acknowledged."""
    deadline = time.monotonic() + SERVED_SECONDS
    while True:
        producer.check()
        found = [ack.at for ack in producer.acks[-500:] if producer.was_sent_after(ack, moment)]
        if found:
            return min(found)
        assert time.monotonic() < deadline, (
            f"{producer.name_in_history}: no record was "
            f"acknowledged for {SERVED_SECONDS} s")
        time.sleep(0.002)


def report(options, gaps):
    rows = [{"killed": role, "client": client, "kills": len(found),
             "p50_ms": round(percentile(found, 50)), "p99_ms": round(percentile(found, 99)),
             "max_ms": round(max(found))} for (role, client), found in sorted(gaps.items())]
    print("  without a leader, ms                       kills    p50    p99    max")
    for row in rows:
        print(f"    {row['client']:<12} killed {row['killed']:<19}{row['kills']:>5}"
              f"{row['p50_ms']:>7}{row['p99_ms']:>7}{row['max_ms']:>7}")
    if options.json:
        print(json.dumps({"peer": "kafka" if options.kafka else "glasslog", "gaps": rows}))


if __name__ == "__main__":
    measurement.main(run, __doc__)
