"""Checks that each order with a receipt is exactly once in `orders`, `invoices` or `parcels`."""

import sys
from collections import Counter
from pathlib import Path

from confluent_kafka import OFFSET_BEGINNING, Consumer, KafkaError, TopicPartition


def read(topic):
    consumer = Consumer({"bootstrap.servers": "localhost:9092", "group.id": "audit",
                         "enable.auto.commit": False, "enable.partition.eof": True})
    consumer.assign([TopicPartition(topic, 0, OFFSET_BEGINNING)])
    while True:
        message = consumer.poll()
        if not message.error():
            yield message.value().decode()
        elif message.error().code() == KafkaError._PARTITION_EOF:
            return


def invoices():
    return (path.stem.removeprefix("invoice-") for path in Path().glob("invoice-*"))


sold = Path("receipts.txt").read_text().split()
for place in sys.argv[1:]:
    counts = Counter(invoices() if place == "invoices" else read(place))
    for order in sold:
        if counts[order] == 0:
            sys.exit(f"an order is missing in {place}: {order}")
        if counts[order] > 1:
            sys.exit(f"an order is repeated in {place}: {order}")
print("all", len(sold), "orders are right")
