"""`sell` writes $ORDERS orders, one each $GAP_MS; `bill` prints and commits them."""
import os
import sys
import time

from confluent_kafka import Consumer, Producer

settings = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"]}
if sys.argv[1] == "sell":
    producer = Producer(settings | {"enable.idempotence": True})
    for number in range(int(os.environ["ORDERS"])):
        producer.produce("orders", f"{os.getpid()}-{number}")
        producer.poll(0)
        time.sleep(int(os.environ["GAP_MS"]) / 1000)
    producer.flush()
else:
    consumer = Consumer(settings | {"group.id": "billing", "auto.offset.reset": "earliest"})
    consumer.subscribe(["orders"])
    while True:
        message = consumer.poll(1)
        if message is not None and not message.error():
            print("billed", message.value().decode())
