"""A transactional producer and a consumer with read_committed: transactor.py CLIENT, followed by
the arguments that transactions/test_transactions.py describes."""
import asyncio
import sys

CLIENT, SERVERS, TOPIC, NAME, *STEPS = sys.argv[1:]
STEPS = [step.split(":") for step in STEPS]
PARTITIONS = (0, 1)


def with_confluent():
    from confluent_kafka import Consumer, Producer, TopicPartition
    consumer = Consumer({"bootstrap.servers": SERVERS, "group.id": NAME,
                         "enable.auto.commit": False, "isolation.level": "read_committed"})
    producer = Producer({"bootstrap.servers": SERVERS, "transactional.id": NAME})
    producer.init_transactions(30)
    for result, value in STEPS:
        producer.begin_transaction()
        for partition in PARTITIONS:
            producer.produce(TOPIC, value, partition=partition)
        producer.flush(30)
        producer.send_offsets_to_transaction([TopicPartition(TOPIC, 0, int(value))],
                                             consumer.consumer_group_metadata(), 30)
        (producer.commit_transaction if result == "commit" else producer.abort_transaction)(30)
    consumer.assign([TopicPartition(TOPIC, partition, 0) for partition in PARTITIONS])
    while True:
        record = consumer.poll(1)
        if record and not record.error():
            yield record.partition(), record.value().decode()


def with_kafka_python():
    from kafka import KafkaConsumer, KafkaProducer, OffsetAndMetadata, TopicPartition
    producer = KafkaProducer(bootstrap_servers=SERVERS, transactional_id=NAME)
    producer.init_transactions()
    for result, value in STEPS:
        producer.begin_transaction()
        for partition in PARTITIONS:
            producer.send(TOPIC, value.encode(), partition=partition).get(30)
        producer.send_offsets_to_transaction(
            {TopicPartition(TOPIC, 0): OffsetAndMetadata(int(value), "", -1)}, NAME)
        (producer.commit_transaction if result == "commit" else producer.abort_transaction)()
    producer.close()
    consumer = KafkaConsumer(bootstrap_servers=SERVERS, isolation_level="read_committed",
                             auto_offset_reset="earliest")
    consumer.assign([TopicPartition(TOPIC, partition) for partition in PARTITIONS])
    for record in consumer:
        yield record.partition, record.value.decode()


async def run_aiokafka():
    from aiokafka import AIOKafkaConsumer, AIOKafkaProducer, TopicPartition
    async with AIOKafkaProducer(bootstrap_servers=SERVERS, transactional_id=NAME) as producer:
        for result, value in STEPS:
            await producer.begin_transaction()
            for partition in PARTITIONS:
                await producer.send_and_wait(TOPIC, value.encode(), partition=partition)
            await producer.send_offsets_to_transaction({TopicPartition(TOPIC, 0): int(value)}, NAME)
            await (producer.commit_transaction if result == "commit"
                   else producer.abort_transaction)()
    async with AIOKafkaConsumer(TOPIC, bootstrap_servers=SERVERS, auto_offset_reset="earliest",
                                isolation_level="read_committed") as consumer:
        async for record in consumer:
            print(record.partition, record.value.decode(), flush=True)


if CLIENT == "aiokafka":
    asyncio.run(run_aiokafka())
else:
    for row in with_confluent() if CLIENT == "confluent" else with_kafka_python():
        print(*row, flush=True)
