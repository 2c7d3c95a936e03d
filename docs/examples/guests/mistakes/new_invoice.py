"""A wrong billing.py: each invoice gets a new number, so a repeated order is billed twice."""

import uuid
from pathlib import Path

from confluent_kafka import Consumer


def bill(order):
    Path(f"invoice-{order}.{uuid.uuid4().hex}").touch()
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
    consumer.commit(message, asynchronous=False)
