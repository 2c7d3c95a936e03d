"""Writes an invoice for each order. Writing one again does no harm."""

import time
from pathlib import Path

from confluent_kafka import Consumer


def bill(order):
    time.sleep(0.1)  # The bank takes its time.
    Path(f"invoice-{order}").touch()
    print("billed", order)


consumer = Consumer({"bootstrap.servers": "localhost:9092", "group.id": "billing",
                     "auto.offset.reset": "earliest", "session.timeout.ms": 6000,
                     "enable.auto.commit": False})
consumer.subscribe(["orders"])
while True:
    message = consumer.poll(1)
    if message is None or message.error():
        continue
    bill(message.value().decode())
    consumer.commit(message)
