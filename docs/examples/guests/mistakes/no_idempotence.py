"""A wrong till.py: a broker cannot tell its retries from new orders."""

import time
import uuid

from confluent_kafka import Producer

producer = Producer({"bootstrap.servers": "localhost:9092"})
orders = []
for _ in range(20):
    order = uuid.uuid4().hex[:6]
    producer.produce("orders", order)
    orders.append(order)
    print("sold", order)
    time.sleep(0.2)

producer.flush()
with open("receipts.txt", "a") as receipts:
    print(*orders, file=receipts)
print("closed")
