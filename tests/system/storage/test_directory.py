"""Kafka starts on a data directory of Glasslog and writes to it; then Glasslog starts again."""
from storage.common import Kafka

from harness import admins, clients, topics
from harness.loads import records

COUNT = 20_000


def test_kafka_and_glasslog_continue_each_others_directory(cluster, options):
    rows = records.make(records.full, options.count(COUNT))
    name, later = topics.unique_name(), topics.unique_name("later")
    broker = cluster()
    with admins.connect(broker.address) as admin, \
            clients.connect(broker.address, "confluent") as client:
        topics.create(admin, name, records.PARTITIONS)
        client.produce(name, rows, "lz4", True)
    broker.stop()
    kafka = Kafka(broker)
    kafka.start()
    try:
        with admins.connect(kafka.address) as admin, \
                clients.connect(kafka.address, "confluent") as client:
            compare(client, name, rows)
            print(f"  Kafka serves the {len(rows)} records that were written before")
            topics.create(admin, later, records.PARTITIONS)
            client.produce(name, rows, "zstd", False)
            client.produce(later, rows, "none", False)
        kafka.stop()
    finally:
        kafka.end()
    broker.start()
    with clients.connect(broker.address, "confluent") as client:
        compare(client, name, rows, rows)
        compare(client, later, rows)
    print("  and ours, started on it again, those and what Kafka added")


def compare(client, topic, *written):
    """The topic holds each of `written`, one after the other, and nothing else."""
    ends = {p: client.next_offset(topic, p) for p in range(records.PARTITIONS)}
    got = client.consume(topic, {p: 0 for p in ends}, ends)
    for partition, rows in got.items():
        expected = [(r.key, r.value) for part in written
                    for r in records.by_partition(part).get(partition, [])]
        found = [(r.key, r.value) for r in rows]
        assert found == expected, (
            f"{topic}-{partition}: {len(found)} records, {len(expected)} were "
            "written, or they differ")
