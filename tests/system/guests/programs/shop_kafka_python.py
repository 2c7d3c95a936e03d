"""The shop of shop_confluent.py, with kafka-python."""
import os
import sys
import time

from kafka import KafkaConsumer, KafkaProducer

servers = os.environ["KAFKA_BOOTSTRAP_SERVERS"].split(",")
if sys.argv[1] == "sell":
    producer = KafkaProducer(bootstrap_servers=servers, acks="all", enable_idempotence=True)
    for number in range(int(os.environ["ORDERS"])):
        producer.send("orders", f"{os.getpid()}-{number}".encode())
        time.sleep(int(os.environ["GAP_MS"]) / 1000)
    producer.close()
else:
    for message in KafkaConsumer("orders", bootstrap_servers=servers, group_id="billing",
                                 auto_offset_reset="earliest"):
        print("billed", message.value.decode())
