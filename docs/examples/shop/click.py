"""click.py CUSTOMER PRODUCT: the website reports a click (kafka-python)."""
import sys

from kafka import KafkaProducer

customer, product = sys.argv[1:]
producer = KafkaProducer(bootstrap_servers="127.0.0.1:9092")
sent = producer.send("cliques_do_site", key=customer.encode(), value=product.encode())
stored = sent.get(timeout=30)
print(f"partition {stored.partition}, offset {stored.offset}")
producer.close()
