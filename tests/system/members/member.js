// A member of a consumer group with a JavaScript client: member.js CLIENT, followed by the
// arguments that harness/loads/members.py describes.
const readline = require("node:readline");

const [client, servers, topic, groupId, mode] = process.argv.slice(2);
const report = (...words) => console.log(words.join(" "));

function withKafkaJs() {
  const { Kafka, PartitionAssigners, Partitioners } = require("kafkajs");
  const retry = { retries: 100, maxRetryTime: 1000 };
  const logCreator = () => ({ log }) => console.error(JSON.stringify(log));
  const { SASL_MECHANISM, SASL_USERNAME: username, SASL_PASSWORD: password } = process.env;
  const sasl = SASL_MECHANISM && { mechanism: SASL_MECHANISM.toLowerCase(), username, password };
  const kafka = new Kafka({ brokers: servers.split(","), retry, logCreator, sasl });
  // With the name that other clients use for this assignor, they can share a group.
  const assignor = (context) => ({ ...PartitionAssigners.roundRobin(context), name: "roundrobin" });
  const consumer = kafka.consumer({
    groupId, partitionAssigners: [assignor], sessionTimeout: 6000, heartbeatInterval: 500,
    maxWaitTimeInMs: 500, retry: { retries: 3, maxRetryTime: 1000 },
  });
  let owned = [];
  consumer.on(consumer.events.GROUP_JOIN, ({ payload }) => {
    report("revoked", ...owned);
    owned = payload.memberAssignment[topic] ?? [];
    report("assigned", ...owned);
  });
  const producer = kafka.producer({
    createPartitioner: Partitioners.DefaultPartitioner, idempotent: "IDEMPOTENCE" in process.env,
  });
  return { producer, consumer, subscription: { fromBeginning: true }, run: { autoCommit: false } };
}

function withConfluent() {
  const { Kafka, ErrorCodes } = require("@confluentinc/kafka-javascript").KafkaJS;
  const kafka = new Kafka({ "bootstrap.servers": servers, log_level: 0 });
  const protocol = mode === "consumer" ? { "group.protocol": "consumer" } : {
    "partition.assignment.strategy": mode === "eager" ? "roundrobin" : "cooperative-sticky",
    "session.timeout.ms": 6000, "heartbeat.interval.ms": 500,
  };
  const consumer = kafka.consumer({
    ...protocol, "group.id": groupId, "auto.offset.reset": "earliest", "enable.auto.commit": false,
    rebalance_cb: ({ code }, partitions) => report(
      code === ErrorCodes.ERR__ASSIGN_PARTITIONS ? "assigned" : "revoked",
      ...partitions.map(({ partition }) => partition)),
  });
  return { producer: kafka.producer({ "enable.idempotence": true }), consumer };
}

async function produceInput(producer) {
  for await (const line of readline.createInterface({ input: process.stdin })) {
    const [partition, value] = line.split(" ");
    await producer.send({ topic, messages: [{ partition: Number(partition), value }] }).then(
      ([{ baseOffset }]) => report("acked", partition, baseOffset, value),
      (error) => report("failed", error));
  }
}

async function main({ producer, consumer, subscription, run }) {
  await producer.connect();
  await consumer.connect();
  await consumer.subscribe({ topics: [topic], ...subscription });
  const consume = () => consumer.run({
    ...run,
    eachMessage: async ({ partition, message }) => {
      report("record", partition, message.offset, message.value);
      const offset = String(Number(message.offset) + 1);
      await consumer.commitOffsets([{ topic, partition, offset }]);
      // KafkaJS also returns without an error when it skips a commit, during a restart.
      if (client !== "kafkajs") report("committed", partition, offset);
    },
  });
  // KafkaJS stops consuming after some errors of a fail-over; an application must start it again.
  if (client === "kafkajs") {
    consumer.on(consumer.events.CRASH, ({ payload }) => {
      if (payload.restart) return;
      report("stopped", payload.error.name, payload.error.message);
      setTimeout(consume, 300);
    });
  }
  await consume();
  await produceInput(producer);
  await consumer.disconnect();
  await producer.disconnect();
}

main(client === "kafkajs" ? withKafkaJs() : withConfluent());
