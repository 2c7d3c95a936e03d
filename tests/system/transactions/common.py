"""Transactional clients and readers, which several tests use."""
import os
import subprocess
import sys
import threading
import time

from confluent_kafka import Consumer, KafkaError, KafkaException, Producer, TopicPartition

from harness import place

STEPS = ("abort:1", "commit:2", "abort:3", "abort:4", "commit:5", "abort:6")
CONFIG = {"group.initial.rebalance.delay.ms": 0, "offsets.topic.num.partitions": 3,
          "transaction.state.log.num.partitions": 3}
SECONDS = 90


def reader(servers, group="reader", isolation="read_committed", more=None):
    return Consumer({"bootstrap.servers": servers, "group.id": group, "log_level": 0,
                     "enable.auto.commit": False, "enable.partition.eof": True,
                     "fetch.wait.max.ms": 50, "isolation.level": isolation, **(more or {})})


def read(servers, topic, isolation="read_committed"):
    """The values of partition 0."""
    consumer, values = reader(servers, isolation=isolation), []
    consumer.assign([TopicPartition(topic, 0, 0)])
    deadline = time.monotonic() + SECONDS
    while True:
        assert time.monotonic() < deadline, f"{topic} was not read within {SECONDS} s"
        record = consumer.poll(1)
        if record is None:
            continue
        if not record.error():
            values.append(int(record.value()))
        elif record.error().code() == KafkaError._PARTITION_EOF:
            consumer.close()
            return values


def committed(servers, topic, isolation="read_committed", seconds=30):
    """The offset of the group that has the name of the topic; None while it is not stable."""
    consumer = reader(servers, topic, isolation)
    try:
        return consumer.committed([TopicPartition(topic, 0)], seconds)[0].offset
    except KafkaException:
        return None
    finally:
        consumer.close()


def command_of(client):
    if client == "java":
        return place.java_command("Transactor")
    if client in ("franz-go", "sarama"):
        return place.go_command(client, "transactor")
    if client == "kafkajs":
        place.install(client)
        return ["node", place.HERE / "members" / "transactor.js"]
    return [sys.executable, place.HERE / "members" / "transactor.py", client]


def check_client(client, servers, topic):
    expected = ["0 2", "0 5", "1 2", "1 5"]
    with subprocess.Popen([*command_of(client), servers, topic, topic, *STEPS], text=True,
                          stdout=subprocess.PIPE,
                          env={**os.environ, "NODE_PATH": str(place.node_modules())}) as process:
        timer = threading.Timer(SECONDS, process.kill)
        timer.start()
        lines = sorted(process.stdout.readline().strip() for _ in expected)
        timer.cancel()
        process.kill()
    assert lines == expected, f"{client} has read {lines}, not {expected}"
    assert read(servers, topic, "read_uncommitted") == [1, 2, 3, 4, 5, 6], \
        f"read_uncommitted does not return all records of {client}"
    offset = committed(servers, topic)
    assert offset == 5, f"the group of {client} has the offset {offset}, not 5"


def transactional_producer(servers, name):
    producer = Producer({"bootstrap.servers": servers, "transactional.id": name, "log_level": 0,
                         "transaction.timeout.ms": 600_000, "reconnect.backoff.max.ms": 500})
    producer.init_transactions(SECONDS)
    return producer
