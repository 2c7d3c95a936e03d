// analysis.mjs [COUNT]: counts the clicks on each product (KafkaJS).
import kafkajs from "kafkajs";

let remaining = Number(process.argv[2] ?? Infinity);
const clicks = new Map();
const kafka = new kafkajs.Kafka({ brokers: ["127.0.0.1:9092"], logLevel: kafkajs.logLevel.WARN });
const consumer = kafka.consumer({ groupId: "analise" });
process.once("SIGINT", () => consumer.disconnect());
await consumer.connect();
await consumer.subscribe({ topics: ["cliques_do_site"], fromBeginning: true });
await consumer.run({
  eachMessage: async ({ message }) => {
    const product = message.value.toString();
    clicks.set(product, (clicks.get(product) ?? 0) + 1);
    console.log(`${product}: ${clicks.get(product)}`);
    // No await: disconnect() waits until this function has returned.
    if (--remaining === 0) consumer.disconnect();
  },
});
