// A transactional producer and a consumer with read_committed of KafkaJS, with the arguments that
// transactions/test_transactions.py describes.
const { Kafka, Partitioners, logLevel } = require("kafkajs");

const [servers, topic, name, ...steps] = process.argv.slice(2);

async function main() {
  const kafka = new Kafka({ brokers: servers.split(","), logLevel: logLevel.NOTHING });
  const producer = kafka.producer({
    transactionalId: name, idempotent: true, maxInFlightRequests: 1,
    createPartitioner: Partitioners.DefaultPartitioner,
  });
  await producer.connect();
  for (const [result, value] of steps.map((step) => step.split(":"))) {
    const transaction = await producer.transaction();
    await transaction.send({ topic, messages: [0, 1].map((partition) => ({ partition, value })) });
    await transaction.sendOffsets({
      consumerGroupId: name, topics: [{ topic, partitions: [{ partition: 0, offset: value }] }],
    });
    await transaction[result]();
  }
  const consumer = kafka.consumer({ groupId: `${name}-reader`, readUncommitted: false });
  await consumer.connect();
  await consumer.subscribe({ topics: [topic], fromBeginning: true });
  await consumer.run({
    eachMessage: async ({ partition, message }) => console.log(`${partition} ${message.value}`),
  });
}

main();
