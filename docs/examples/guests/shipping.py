"""Turns each order into exactly one parcel."""

import os
import sys
import threading

from confluent_kafka import Consumer, Producer, TopicPartition


def start_again():
    os.execv(sys.executable, [sys.executable, *sys.argv])


def ship(message):
    producer.begin_transaction()
    producer.produce("parcels", message.value())
    position = TopicPartition(message.topic(), message.partition(), message.offset() + 1)
    producer.send_offsets_to_transaction([position], consumer.consumer_group_metadata())
    producer.commit_transaction()


producer = Producer({"bootstrap.servers": "localhost:9092", "transactional.id": "shipping"})
producer.init_transactions()
consumer = Consumer({"bootstrap.servers": "localhost:9092", "group.id": "shipping",
                     "auto.offset.reset": "earliest", "session.timeout.ms": 6000,
                     "enable.auto.commit": False})
consumer.subscribe(["orders"])
while True:
    message = consumer.poll(1)
    if message is None or message.error():
        continue
    # The library can wait for ever after a broker has crashed (librdkafka, issue 5511). Without
    # this watchdog, about one run in a hundred fails.
    watchdog = threading.Timer(15, start_again)
    watchdog.start()
    ship(message)
    watchdog.cancel()
    print("shipped", message.value().decode())
