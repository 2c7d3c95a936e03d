"""A member of a consumer group with a Python client or kcat: member.py CLIENT, followed by the
arguments that harness/loads/members.py describes."""
import asyncio
import os
import re
import subprocess
import sys
import threading

CLIENT, SERVERS, TOPIC, GROUP, MODE = sys.argv[1:]
PYTHON_SERVERS = {"bootstrap_servers": SERVERS.split(",")}
LIBRDKAFKA_LOGIN = {}
if "SASL_MECHANISM" in os.environ:
    MECHANISM, USER, PASSWORD = (os.environ[f"SASL_{key}"]
                                 for key in ("MECHANISM", "USERNAME", "PASSWORD"))
    PYTHON_SERVERS.update(security_protocol="SASL_PLAINTEXT", sasl_mechanism=MECHANISM,
                          sasl_plain_username=USER, sasl_plain_password=PASSWORD)
    LIBRDKAFKA_LOGIN = {"security.protocol": "SASL_PLAINTEXT", "sasl.mechanism": MECHANISM,
                        "sasl.username": USER, "sasl.password": PASSWORD}
PYTHON_CONFIG = {**PYTHON_SERVERS, "group_id": GROUP,
                 "auto_offset_reset": "earliest", "enable_auto_commit": False,
                 "session_timeout_ms": 6000, "heartbeat_interval_ms": 500}


def report(*words):
    os.write(1, (" ".join(map(str, words)) + "\n").encode())


def assigned(partitions):
    report("assigned", *(p.partition for p in partitions))


def revoked(partitions):
    report("revoked", *(p.partition for p in partitions))


def produce_input(send):
    """Starts the thread that calls send(partition, value) -> offset until the input ends."""
    def run():
        for partition, value in map(str.split, sys.stdin):
            try:
                report("acked", partition, send(int(partition), value.encode()), value)
            except Exception as problem:  # every library has exceptions of its own
                report("failed", repr(problem))

    thread = threading.Thread(target=run, daemon=True)
    thread.start()
    return thread


def librdkafka_config():
    config = {"bootstrap.servers": SERVERS, "auto.offset.reset": "earliest",
              "reconnect.backoff.max.ms": 1000}
    if MODE == "consumer":
        return {**config, "group.protocol": "consumer"}
    assignor = "roundrobin" if MODE == "eager" else "cooperative-sticky"
    return {**config, "partition.assignment.strategy": assignor, "session.timeout.ms": 6000,
            "heartbeat.interval.ms": 500}


def run_confluent():
    from confluent_kafka import Consumer, KafkaException, Producer
    producer = Producer({"bootstrap.servers": SERVERS, "enable.idempotence": True,
                         "reconnect.backoff.max.ms": 1000, **LIBRDKAFKA_LOGIN})

    def send(partition, value):
        results = []
        producer.produce(TOPIC, value, partition=partition,
                         on_delivery=lambda *result: results.extend(result))
        producer.flush()
        error, record = results
        if error:
            raise KafkaException(error)
        return record.offset()

    consumer = Consumer({**librdkafka_config(), "group.id": GROUP, "enable.auto.commit": False,
                         **LIBRDKAFKA_LOGIN})
    consumer.subscribe([TOPIC], on_assign=lambda _, partitions: assigned(partitions),
                       on_revoke=lambda _, partitions: revoked(partitions))
    producing = produce_input(send)
    while producing.is_alive():
        record = consumer.poll(0.2)
        if record is None:
            continue
        try:
            if record.error():
                raise KafkaException(record.error())
            report("record", record.partition(), record.offset(), record.value().decode())
            result, = consumer.commit(record, asynchronous=False)
            if not result.error:
                report("committed", result.partition, result.offset)
        except KafkaException as problem:
            print(problem, file=sys.stderr)
    consumer.close()


def process(batches):
    """Reports the records of {partition: records}, and returns the offsets to commit."""
    for records in batches.values():
        for record in records:
            report("record", record.partition, record.offset, record.value.decode())
    return {partition: records[-1].offset + 1 for partition, records in batches.items() if records}


def committed(offsets):
    for key, offset in offsets.items():
        report("committed", key.partition, offset)


def listener_of(library):
    class Listener(library.ConsumerRebalanceListener):
        on_partitions_assigned = staticmethod(assigned)
        on_partitions_revoked = staticmethod(revoked)

    return Listener()


def run_kafka_python():
    import kafka
    from kafka.coordinator.assignors.cooperative_sticky import CooperativeStickyAssignor
    from kafka.coordinator.assignors.roundrobin import RoundRobinPartitionAssignor
    assignor = RoundRobinPartitionAssignor if MODE == "eager" else CooperativeStickyAssignor
    producer = kafka.KafkaProducer(**PYTHON_SERVERS, reconnect_backoff_max_ms=1000)
    consumer = kafka.KafkaConsumer(**PYTHON_CONFIG, partition_assignment_strategy=[assignor],
                                   reconnect_backoff_max_ms=1000)
    consumer.subscribe([TOPIC], listener=listener_of(kafka))
    producing = produce_input(
        lambda partition, value: producer.send(TOPIC, value, partition=partition).get().offset)
    while producing.is_alive():
        offsets = process(consumer.poll(1000))
        if not offsets:
            continue
        try:
            consumer.commit({p: kafka.OffsetAndMetadata(at, "", -1) for p, at in offsets.items()})
            committed(offsets)
        except kafka.errors.KafkaError as problem:
            print(problem, file=sys.stderr)
    consumer.close()
    producer.close()


async def run_aiokafka():
    import aiokafka
    loop = asyncio.get_running_loop()
    producer = aiokafka.AIOKafkaProducer(**PYTHON_SERVERS, enable_idempotence=True)
    consumer = aiokafka.AIOKafkaConsumer(**PYTHON_CONFIG)
    consumer.subscribe([TOPIC], listener=listener_of(aiokafka))

    def send(partition, value):
        sending = producer.send_and_wait(TOPIC, value, partition=partition)
        return asyncio.run_coroutine_threadsafe(sending, loop).result().offset

    async with producer, consumer:
        producing = produce_input(send)
        while producing.is_alive():
            offsets = process(await consumer.getmany(timeout_ms=200))
            if not offsets:
                continue
            try:
                await consumer.commit(offsets)
                committed(offsets)
            except aiokafka.errors.KafkaError as problem:
                print(problem, file=sys.stderr)


def run_kcat():
    """kcat commits automatically, and reports rebalances and deliveries on stderr."""
    def send(partition, value):
        done = subprocess.run(["kcat", "-b", SERVERS, "-P", "-t", TOPIC, "-p", str(partition),
                               "-vvv"], input=value, stderr=subprocess.PIPE, check=True)
        return int(re.search(rb"\(offset (\d+)\)", done.stderr)[1])

    def report_rebalances():
        for line in consumer.stderr:
            sys.stderr.write(line)
            if "rebalanced" in line:
                report("revoked" if "revoke" in line else "assigned",
                       *re.findall(r"\[(\d+)\]", line))

    settings = [f"-X{key}={value}" for key, value in librdkafka_config().items()]
    consumer = subprocess.Popen(["kcat", "-b", SERVERS, *settings, "-u", "-f", "record %p %o %s\n",
                                 "-G", GROUP, TOPIC],
                                stdin=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True)
    threading.Thread(target=report_rebalances).start()
    produce_input(send).join()
    consumer.terminate()
    sys.exit(consumer.wait())


{"confluent": run_confluent, "kafka-python": run_kafka_python, "kcat": run_kcat,
 "aiokafka": lambda: asyncio.run(run_aiokafka())}[CLIENT]()
