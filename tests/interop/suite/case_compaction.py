"""Log compaction: a reader from 0 ends with the map that was written, also after kill -9 during a
compaction, and on the directory of the other broker. `measure` compares time and memory."""
import random
import shutil
import time

from confluent_kafka import Consumer, KafkaError, Producer, TopicPartition
from confluent_kafka.admin import (AdminClient, AlterConfigOpType, ConfigEntry, ConfigResource,
                                   ResourceType)

from suite import case_dump, records
from suite.case_directory import Kafka
from suite.outcome import check, say
from suite.session import create

TOPIC = "table"
SECONDS = 600
CLEANER = {"log.cleaner.backoff.ms": 50}
# A pass takes some tenths of a second, so that a kill can hit it, and 2,000 keys need several.
SLOW = {"log.cleaner.io.max.bytes.per.second": 30_000_000, "glasslog.reactors": 1,
        "log.cleaner.dedupe.buffer.size": 40_000}


def run(session):
    chance, table = random.Random(session.options.seed), {}
    with session.own_broker({**CLEANER, **SLOW}) as broker:
        with session.admin(broker.address) as admin:
            create(admin, TOPIC, 1, {"cleanup.policy": "compact", "segment.bytes": "1048576",
                                     "min.cleanable.dirty.ratio": "0"})
        for number in range(session.count(3, 100)):
            write(broker, table, chance, 16_000, 2_000, records.CODECS[number % len(records.CODECS)])
            write(broker, table, chance, 12_000, 2_000)
            kill_during_compaction(broker, chance)
            broker.start()
            compare(broker, table)
        wait_until_clean(broker)
        count = compare(broker, table)
        check(count < 15_000, f"{count} records are left of {len(table)} keys")
        broker.stop()
        check(horizons(broker) > 0, "Kafka's dump tool shows no delete horizon")
        say(f"  {count} records are left; Kafka's dump tool accepts them")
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
        say("  Kafka has read and compacted our log, and we have read and compacted its result")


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
    check(producer.flush(SECONDS) == 0 and not errors, f"records were not written: {errors[:1]}")
    producer.close()


def compare(broker, table):
    """Reads from offset 0; returns the number of records."""
    consumer = Consumer({"bootstrap.servers": broker.address, "group.id": "unused", "log_level": 0,
                         "enable.auto.commit": False, "enable.partition.eof": True,
                         "check.crcs": True, "fetch.wait.max.ms": 10,
                         "topic.metadata.refresh.interval.ms": 200})
    consumer.assign([TopicPartition(TOPIC, 0, 0)])
    found, count, is_over, deadline = {}, 0, False, time.monotonic() + SECONDS
    while not is_over:
        broker.check_alive()
        check(time.monotonic() < deadline, f"the reader has stopped after {count} records")
        for message in consumer.consume(10_000, 0.05):
            if message.error():
                is_over = is_over or message.error().code() == KafkaError._PARTITION_EOF
            else:
                found[message.key()] = message.value()
                count += 1
    consumer.close()
    wrong = [key for key in table.keys() | found.keys() if table.get(key) != found.get(key)]
    check(not wrong, lambda: f"{len(wrong)} keys have another value, for example {wrong[0]}")
    return count


def folder(broker):
    return broker.data / f"{TOPIC}-0"


def kill_during_compaction(broker, chance):
    """Stops the process when it has written a part of a new segment, or begun the swap."""
    endings = chance.choice([(".cleaned", ".swap"), (".index.cleaned", ".swap")])
    deadline = time.monotonic() + 30
    while not any(path.name.endswith(endings) for path in folder(broker).iterdir()):
        check(time.monotonic() < deadline, "no compaction has begun")
    broker.kill()
    left = sorted(path.name[20:] for path in folder(broker).iterdir()
                  if path.suffix in (".cleaned", ".swap"))
    say(f"  killed during a compaction, which left {' '.join(left) or 'no file'}")


def wait_until_clean(broker):
    """Until cleaner-offset-checkpoint has the base offset of the active segment."""
    checkpoint, deadline = broker.data / "cleaner-offset-checkpoint", time.monotonic() + SECONDS
    while True:
        active = max(int(path.stem) for path in folder(broker).glob("*.log"))
        if checkpoint.exists() and f"{TOPIC} 0 {active}" in checkpoint.read_text().splitlines():
            return
        broker.check_alive()
        check(time.monotonic() < deadline, f"the log is not compacted up to {active}")
        time.sleep(0.01)


def horizons(broker):
    """Runs Kafka's dump tool; returns the number of batches with a delete horizon."""
    files = sorted(path for path in folder(broker).iterdir() if path.name[0].isdigit())
    text = case_dump.dump(files, "--deep-iteration", has_gaps=True)
    return text.count("deleteHorizonMs: OptionalLong[")


def measure(session):
    """Both brokers compact the same log: --count records (10 million) with a tenth as many keys."""
    count, table = session.count(10_000_000), {}
    with session.own_broker(CLEANER) as broker:
        with session.admin(broker.address) as admin:
            create(admin, TOPIC, 1, {"segment.bytes": str(max(count * 10, 1 << 20)),
                                     "min.cleanable.dirty.ratio": "0"})
        write(broker, table, random.Random(session.options.seed), count, count // 10)
        broker.stop()
        original = shutil.copytree(broker.data, broker.scratch / "original")
        say(f"  {count} records, {len(table)} keys, {log_mib(broker):.0f} MiB")
        broker.start()
        compact("Glasslog", broker, table)
        broker.stop()
        shutil.rmtree(broker.data)
        shutil.copytree(original, broker.data)
        kafka = kafka_on(broker)
        # The heap of kafka-server-start, and Java's own choice of compiler and collector.
        kafka.command_line = [word.replace("-Xmx512m", "-Xmx1g") for word in kafka.command_line
                              if not word.startswith("-XX:")]
        try:
            kafka.start()
            compact("Kafka", kafka, table)
        finally:
            kafka.end()
        broker.start()


def log_mib(broker):
    return sum(path.stat().st_size for path in folder(broker).glob("*.log")) / 2**20


def compact(name, broker, table):
    admin = AdminClient({"bootstrap.servers": broker.address, "log_level": 0})
    while TOPIC not in admin.list_topics(timeout=60).topics:
        time.sleep(0.1)
    entry = ConfigEntry("cleanup.policy", "compact", incremental_operation=AlterConfigOpType.SET)
    resource = ConfigResource(ResourceType.TOPIC, TOPIC, incremental_configs=[entry])
    before = broker.memory_kib()
    admin.incremental_alter_configs([resource])[resource].result()
    began = time.monotonic()
    wait_until_clean(broker)
    seconds, peak = time.monotonic() - began, broker.memory_kib("VmHWM")
    say(f"  {name}: {seconds:.2f} s; memory {before // 1024} MiB before, {peak // 1024} MiB at most; "
        f"{compare(broker, table)} records in {log_mib(broker):.0f} MiB give the same map")
