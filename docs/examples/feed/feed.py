"""feed.py SERVERS CLICKS FEEDS [--no-rebuild]: keeps each customer's most clicked products.

The compacted topic FEEDS is a table. Its key is the customer, and the latest value is the row.
"""
import json
import sys

from confluent_kafka import OFFSET_BEGINNING, Consumer, KafkaError, KafkaException, Producer, TopicPartition

FEED_LENGTH = 3


def read_table(servers, topic):
    """Returns the latest row of each key, and the number of records that it has read."""
    consumer = Consumer({"bootstrap.servers": servers, "group.id": "unused", "log_level": 0,
                         "enable.auto.commit": False, "enable.partition.eof": True})
    unfinished = set(consumer.list_topics(topic).topics[topic].partitions)
    consumer.assign([TopicPartition(topic, index, OFFSET_BEGINNING) for index in unfinished])
    table, count = {}, 0
    while unfinished:
        record = consumer.poll()
        if not record.error():
            table[record.key().decode()] = json.loads(record.value())
            count += 1
        elif record.error().code() == KafkaError._PARTITION_EOF:
            unfinished.discard(record.partition())
        else:
            raise KafkaException(record.error())
    consumer.close()
    return table, count


def apply_click(row, product, offset):
    clicks = {**row["clicks"], product: row["clicks"].get(product, 0) + 1}
    favorites = sorted(clicks, key=lambda name: (-clicks[name], name))
    return {"feed": favorites[:FEED_LENGTH], "clicks": clicks, "offset": offset}


def fail_on_error(error, _record):
    if error:
        raise KafkaException(error)


def main(servers, clicks, feeds, *flags):
    table, count = ({}, 0) if "--no-rebuild" in flags else read_table(servers, feeds)
    print(f"rebuilt {len(table)} rows from {count} records", flush=True)

    producer = Producer({"bootstrap.servers": servers, "enable.idempotence": True})
    consumer = Consumer({"bootstrap.servers": servers, "group.id": feeds,
                         "auto.offset.reset": "earliest", "auto.commit.interval.ms": 1000,
                         "enable.auto.offset.store": False})
    # There is one instance, so it takes all partitions, and need not wait for a rebalance.
    consumer.assign([TopicPartition(clicks, index)
                     for index in consumer.list_topics(clicks).topics[clicks].partitions])
    while True:
        batch = consumer.consume(1000, 0.1)
        for click in batch:
            fail_on_error(click.error(), click)
            customer = click.key().decode()
            row = table.get(customer, {"clicks": {}, "offset": -1})
            # After a crash, the clicks since the last commit come again. A customer's clicks are
            # all in one partition, so the row's offset shows which of them it has counted.
            if click.offset() > row["offset"]:
                table[customer] = apply_click(row, click.value().decode(), click.offset())
                producer.produce(feeds, json.dumps(table[customer]), customer, on_delivery=fail_on_error)
        producer.flush()
        for click in batch:  # an offset may be committed only once its row is stored
            consumer.store_offsets(click)


if __name__ == "__main__":
    if len(sys.argv) < 4:
        sys.exit(__doc__)
    main(*sys.argv[1:])
