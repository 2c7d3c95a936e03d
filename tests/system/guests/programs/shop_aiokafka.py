"""The shop of shop_confluent.py, with aiokafka."""
import asyncio
import os
import sys

from aiokafka import AIOKafkaConsumer, AIOKafkaProducer

SERVERS = os.environ["KAFKA_BOOTSTRAP_SERVERS"]


async def sell():
    async with AIOKafkaProducer(bootstrap_servers=SERVERS, enable_idempotence=True) as producer:
        for number in range(int(os.environ["ORDERS"])):
            await producer.send("orders", f"{os.getpid()}-{number}".encode())
            await asyncio.sleep(int(os.environ["GAP_MS"]) / 1000)


async def bill():
    async with AIOKafkaConsumer("orders", bootstrap_servers=SERVERS, group_id="billing",
                                auto_offset_reset="earliest") as consumer:
        async for message in consumer:
            print("billed", message.value.decode())


asyncio.run(sell() if sys.argv[1] == "sell" else bill())
