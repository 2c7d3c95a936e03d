"""recommendation.py [COUNT]: suggests a product for each click and cart (confluent-kafka)."""
import math
import signal
import sys

from confluent_kafka import Consumer, KafkaException

GOES_WITH = {"notebook": "mouse", "mouse": "mousepad", "monitor": "webcam"}

signal.signal(signal.SIGINT, lambda *_: sys.exit(130))  # Ctrl-C, without a traceback
remaining = int(sys.argv[1]) if len(sys.argv) > 1 else math.inf
consumer = Consumer({"bootstrap.servers": "127.0.0.1:9092", "group.id": "recomendacao",
                     "group.protocol": "consumer", "auto.offset.reset": "earliest"})
consumer.subscribe(["cliques_do_site", "adicoes_ao_carrinho"])
try:
    while remaining > 0:
        record = consumer.poll(1.0)
        if record is None:
            continue
        if record.error():
            raise KafkaException(record.error())
        customer, product = (record.key() or b"?").decode(), record.value().decode()
        print(f"{customer}: {product} -> {GOES_WITH.get(product, 'notebook')}")
        remaining -= 1
finally:
    consumer.close()
