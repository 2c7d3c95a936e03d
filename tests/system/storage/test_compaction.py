"""Log compaction: a reader from 0 ends with the map that was written, also with transactions, after
kill -9 during a compaction, and on the directory of the other broker."""
import random
import time

from confluent_kafka import Consumer, KafkaError, Producer, TopicPartition
from storage.common import Kafka, dump
from transactions.common import check_client, transactional_producer

from harness import admins, topics
from harness.loads import records
from harness.protocol import batches

TOPIC = "table"
SECONDS = 600
CLEANER = {"log.cleaner.backoff.ms": 50}
# A pass takes some tenths of a second, so that a kill can hit it, and 2,000 keys need several.
SLOW = {"log.cleaner.io.max.bytes.per.second": 30_000_000, "glasslog.reactors": 1,
        "log.cleaner.dedupe.buffer.size": 40_000}
SMALL = {"offsets.topic.num.partitions": 1, "transaction.state.log.num.partitions": 1}
ABORTED = b"aborted"


def test_a_compacted_log_keeps_the_last_value_of_each_key(cluster, options):
    chance, table = random.Random(options.seed), {}
    broker = cluster(config={**CLEANER, **SLOW, **SMALL})
    with admins.connect(broker.address) as admin:
        topics.create(admin, TOPIC, 2, {"cleanup.policy": "compact", "segment.bytes": "1048576",
                                        "min.cleanable.dirty.ratio": "0"})
    check_client("java", broker.address, TOPIC)
    table[b"java"] = b"5"
    for number in range(options.count(3, 100)):
        transact(broker, table, chance)
        write(broker, table, chance, 16_000, 2_000, records.CODECS[number % len(records.CODECS)])
        write(broker, table, chance, 12_000, 2_000)
        kill_during_compaction(broker, chance)
        broker.start()
        compare(broker, table)
    wait_until_clean(broker)
    count = compare(broker, table)
    assert count < 15_000, f"{count} records are left of {len(table)} keys"
    remove_markers(broker, table, chance)
    transact(broker, table, chance)  # for Kafka to compact
    broker.stop()
    assert horizons(broker) > 0, "Kafka's dump tool shows no delete horizon"
    print(f"  {count} records are left; Kafka's dump tool accepts them")
    kafka = kafka_on(broker)
    try:
        kafka.start()
        compare(kafka, table)
        write(kafka, table, chance, 24_000, 2_000)
        wait_until_clean(kafka)
        kafka.kill()
    finally:
        kafka.end()
    broker.start()
    compare(broker, table)
    write(broker, table, chance, 12_000, 2_000)
    wait_until_clean(broker)
    compare(broker, table)
    print("  Kafka has read and compacted our log, and we have read and compacted its result")


def kafka_on(broker):
    """Kafka on the directory of a stopped broker, with its default for the offset map."""
    kafka = Kafka(broker)
    with open(kafka.command_line[-1], "a", encoding="ascii") as properties:
        properties.write("log.cleaner.backoff.ms=50\nlog.cleaner.dedupe.buffer.size=134217728\n"
                         "log.initial.task.delay.ms=0\n")
    return kafka


def write(broker, table, chance, count, key_count, codec="none"):
    """Random keys; one record in twenty is a tombstone."""
    errors = []
    producer = Producer({"bootstrap.servers": broker.address, "enable.idempotence": True,
                         "compression.type": codec, "batch.size": 65_536, "log_level": 0,
                         "delivery.report.only.error": True,
                         "on_delivery": lambda error, _: errors.append(error)})
    producer.list_topics(TOPIC, timeout=60)
    for number in range(count):
        key = b"key-%d" % chance.randrange(key_count)
        table[key] = chance.randbytes(50).hex().encode() if number % 20 else None
        producer.produce(TOPIC, table[key], key, partition=0)
        if number % 50_000 == 49_999:
            producer.flush(SECONDS)
    assert producer.flush(SECONDS) == 0 and not errors, f"records were not written: {errors[:1]}"
    producer.close()


def transact(broker, table, chance):
    """Two producers have overlapping transactions, with keys that write() does not use. Each
    commits some and aborts others; one record in ten is a tombstone."""
    producers = [transactional_producer(broker.address, name) for name in "ab"]
    for outcomes in (True, True), (True, False), (False, True), (False, False):
        for producer, commits in zip(producers, outcomes):
            producer.list_topics(TOPIC, timeout=60)
            producer.begin_transaction()
            for number in range(40):
                key = b"in-transaction-%d" % chance.randrange(100)
                value = (chance.randbytes(8) if commits else ABORTED) if number % 10 else None
                producer.produce(TOPIC, value, key, partition=0)
                table.update({key: value} if commits else {})
            assert producer.flush(SECONDS) == 0, "a transaction was not written"
        for producer, commits in zip(producers, outcomes):
            (producer.commit_transaction if commits else producer.abort_transaction)(SECONDS)
    for producer in producers:
        producer.close()


def remove_markers(broker, table, chance):
    """Markers without records are removed at their delete horizon. Nothing reads meanwhile, because
    a reader that is slower than delete.retention.ms may miss a tombstone."""
    before = max(batch.base for batch in batches.each(folder(broker)))
    with admins.connect(broker.address) as admin:
        admin.set_config(TOPIC, "delete.retention.ms", "1")
    transact(broker, table, chance)
    transact(broker, table, chance)
    for _ in range(2):
        write(broker, table, chance, 12_000, 2_000)
        wait_until_clean(broker)
        broker.stop()  # saves the recovery point, below which markers may be removed
        broker.start()
    write(broker, table, chance, 12_000, 2_000)
    wait_until_clean(broker)
    with admins.connect(broker.address) as admin:
        admin.set_config(TOPIC, "delete.retention.ms", "86400000")
    compare(broker, table)
    left = sum(batch.is_marker and batch.base > before for batch in batches.each(folder(broker)))
    assert 0 < left < 16, f"{left} of 16 markers are left"
    assert not any(ABORTED in batch.data for batch in batches.each(folder(broker))), \
        "compaction has kept aborted records"
    print(f"  no aborted record is left, and {left} of the last 16 markers")


def compare(broker, table):
    """Reads the committed records from offset 0; returns their number."""
    consumer = Consumer({"bootstrap.servers": broker.address, "group.id": "unused", "log_level": 0,
                         "enable.auto.commit": False, "enable.partition.eof": True,
                         "check.crcs": True, "fetch.wait.max.ms": 10,
                         "isolation.level": "read_committed", "fetch.queue.backoff.ms": 10,
                         "topic.metadata.refresh.interval.ms": 200})
    consumer.assign([TopicPartition(TOPIC, 0, 0)])
    found, count, is_over, deadline = {}, 0, False, time.monotonic() + SECONDS
    while not is_over:
        broker.check_alive()
        assert time.monotonic() < deadline, f"the reader has stopped after {count} records"
        for message in consumer.consume(10_000, 0.05):
            if message.error():
                is_over = is_over or message.error().code() == KafkaError._PARTITION_EOF
            else:
                found[message.key()] = message.value()
                count += 1
    consumer.close()
    wrong = [key for key in table.keys() | found.keys() if table.get(key) != found.get(key)]
    assert not wrong, f"{len(wrong)} keys have another value, for example {wrong[0]}"
    return count


def folder(broker):
    return broker.data / f"{TOPIC}-0"


def kill_during_compaction(broker, chance):
    """Stops the process when it has written a part of a new segment, or begun the swap."""
    endings = chance.choice([(".cleaned", ".swap"), (".index.cleaned", ".swap")])
    deadline = time.monotonic() + 30
    while not any(path.name.endswith(endings) for path in folder(broker).iterdir()):
        assert time.monotonic() < deadline, "no compaction has begun"
    broker.kill()
    print(f"  killed during a compaction, which left {leftovers(broker)}")


def leftovers(broker):
    return " ".join(sorted(path.name[20:] for path in folder(broker).iterdir()
                           if path.suffix in (".cleaned", ".swap"))) or "no file"


def is_clean(broker):
    """Whether cleaner-offset-checkpoint has the base offset of the active segment."""
    checkpoint = broker.data / "cleaner-offset-checkpoint"
    active = max(int(path.stem) for path in folder(broker).glob("*.log"))
    return checkpoint.exists() and f"{TOPIC} 0 {active}" in checkpoint.read_text().splitlines()


def wait_until_clean(broker):
    deadline = time.monotonic() + SECONDS
    while not is_clean(broker):
        broker.check_alive()
        assert time.monotonic() < deadline, "the log is not compacted up to the active segment"
        time.sleep(0.01)


def horizons(broker):
    """Runs Kafka's dump tool; returns the number of batches with a delete horizon."""
    files = sorted(path for path in folder(broker).iterdir() if path.name[0].isdigit())
    text = dump(files, "--deep-iteration", has_gaps=True)
    return text.count("deleteHorizonMs: OptionalLong[")
