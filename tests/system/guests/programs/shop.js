// The shop of shop_confluent.py, with kafkajs.
const { Kafka, logLevel } = require("kafkajs");
const { setTimeout: sleep } = require("timers/promises");

const kafka = new Kafka({ brokers: process.env.KAFKA_BOOTSTRAP_SERVERS.split(","), logLevel: logLevel.NOTHING });

async function sell() {
  const producer = kafka.producer({ idempotent: true });
  await producer.connect();
  for (let number = 0; number < Number(process.env.ORDERS); number++) {
    await producer.send({ topic: "orders", messages: [{ value: `${process.pid}-${number}` }] });
    await sleep(Number(process.env.GAP_MS));
  }
  await producer.disconnect();
}

async function bill() {
  const consumer = kafka.consumer({ groupId: "billing" });
  consumer.on(consumer.events.CRASH, ({ payload }) => payload.restart || process.exit(1));
  await consumer.connect();
  await consumer.subscribe({ topic: "orders", fromBeginning: true });
  await consumer.run({ eachMessage: async ({ message }) => console.log(`billed ${message.value}`) });
}

(process.argv[2] === "sell" ? sell : bill)();
