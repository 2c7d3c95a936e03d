"""A wrong billing.py: the library commits orders that still wait for the worker."""

import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from confluent_kafka import Consumer


def bill(order):
    time.sleep(0.1)  # The bank takes its time.
    Path(f"invoice-{order}").touch()
    print("billed", order)


consumer = Consumer({"bootstrap.servers": "localhost:9092", "group.id": "billing",
                     "auto.offset.reset": "earliest", "session.timeout.ms": 6000,
                     "auto.commit.interval.ms": 1000})
worker = ThreadPoolExecutor(1)
consumer.subscribe(["orders"])
while True:
    message = consumer.poll(1)
    if message is None or message.error():
        continue
    worker.submit(bill, message.value().decode())
