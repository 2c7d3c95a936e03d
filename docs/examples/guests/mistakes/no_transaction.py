"""A wrong shipping.py: the parcel and the commit are two separate steps."""

from confluent_kafka import Consumer, Producer

producer = Producer({"bootstrap.servers": "localhost:9092", "enable.idempotence": True})
consumer = Consumer({"bootstrap.servers": "localhost:9092", "group.id": "shipping",
                     "auto.offset.reset": "earliest", "session.timeout.ms": 6000,
                     "enable.auto.commit": False})
consumer.subscribe(["orders"])
while True:
    message = consumer.poll(1)
    if message is None or message.error():
        continue
    producer.produce("parcels", message.value())
    producer.flush()
    consumer.commit(message)
    print("shipped", message.value().decode())
