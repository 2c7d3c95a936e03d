"""Log compaction: a reader from 0 ends with the map that was written, also with transactions, after
kill -9 during a compaction, and on the directory of the other broker. `measure` compares time and
memory."""
import random
import shutil
import time

from confluent_kafka import Consumer, KafkaError, Producer, TopicPartition
from confluent_kafka.admin import (AdminClient, AlterConfigOpType, ConfigEntry, ConfigResource,
                                   ResourceType)

from harness import batches, records
from harness.cases.storage import case_dump
from harness.cases.transactions import case_transactions
from harness.cases.storage.case_directory import Kafka
from harness.outcome import check, say
from harness.session import create

TOPIC = "table"
SECONDS = 600
CLEANER = {"log.cleaner.backoff.ms": 50}
# A pass takes some tenths of a second, so that a kill can hit it, and 2,000 keys need several.
SLOW = {"log.cleaner.io.max.bytes.per.second": 30_000_000, "glasslog.reactors": 1,
        "log.cleaner.dedupe.buffer.size": 40_000}
SMALL = {"offsets.topic.num.partitions": 1, "transaction.state.log.num.partitions": 1}
ABORTED = b"aborted"


def run(session):
    chance, table = random.Random(session.options.seed), {}
    with session.own_broker({**CLEANER, **SLOW, **SMALL}) as broker:
        with session.admin(broker.address) as admin:
            create(admin, TOPIC, 2, {"cleanup.policy": "compact", "segment.bytes": "1048576",
                                     "min.cleanable.dirty.ratio": "0"})
        case_transactions.check_client("java", broker.address, TOPIC)
        table[b"java"] = b"5"
        for number in range(session.count(3, 100)):
            transact(broker, table, chance)
            write(broker, table, chance, 16_000, 2_000, records.CODECS[number % len(records.CODECS)])
            write(broker, table, chance, 12_000, 2_000)
            kill_during_compaction(broker, chance)
            broker.start()
            compare(broker, table)
        wait_until_clean(broker)
        count = compare(broker, table)
        check(count < 15_000, f"{count} records are left of {len(table)} keys")
        remove_markers(broker, session, table, chance)
        transact(broker, table, chance)  # for Kafka to compact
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


def transact(broker, table, chance):
    """Two producers have overlapping transactions, with keys that write() does not use. Each
    commits some and aborts others; one record in ten is a tombstone."""
    producers = [case_transactions.transactional_producer(broker.address, name) for name in "ab"]
    for outcomes in (True, True), (True, False), (False, True), (False, False):
        for producer, commits in zip(producers, outcomes):
            producer.list_topics(TOPIC, timeout=60)
            producer.begin_transaction()
            for number in range(40):
                key = b"in-transaction-%d" % chance.randrange(100)
                value = (chance.randbytes(8) if commits else ABORTED) if number % 10 else None
                producer.produce(TOPIC, value, key, partition=0)
                table.update({key: value} if commits else {})
            check(producer.flush(SECONDS) == 0, "a transaction was not written")
        for producer, commits in zip(producers, outcomes):
            (producer.commit_transaction if commits else producer.abort_transaction)(SECONDS)
    for producer in producers:
        producer.close()


def remove_markers(broker, session, table, chance):
    """Markers without records are removed at their delete horizon. Nothing reads meanwhile, because
    a reader that is slower than delete.retention.ms may miss a tombstone."""
    before = max(batch.base for batch in batches.each(folder(broker)))
    with session.admin(broker.address) as admin:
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
    with session.admin(broker.address) as admin:
        admin.set_config(TOPIC, "delete.retention.ms", "86400000")
    compare(broker, table)
    left = sum(batch.is_marker and batch.base > before for batch in batches.each(folder(broker)))
    check(0 < left < 16, f"{left} of 16 markers are left")
    check(not any(ABORTED in batch.data for batch in batches.each(folder(broker))),
          "compaction has kept aborted records")
    say(f"  no aborted record is left, and {left} of the last 16 markers")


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
    say(f"  killed during a compaction, which left {leftovers(broker)}")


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
        check(time.monotonic() < deadline, "the log is not compacted up to the active segment")
        time.sleep(0.01)


def horizons(broker):
    """Runs Kafka's dump tool; returns the number of batches with a delete horizon."""
    files = sorted(path for path in folder(broker).iterdir() if path.name[0].isdigit())
    text = case_dump.dump(files, "--deep-iteration", has_gaps=True)
    return text.count("deleteHorizonMs: OptionalLong[")


def measure(session):
    """Both brokers compact the same log: --count records (10 million) with a tenth as many keys.
    Then Glasslog compacts it again and again, and is killed in each part of the pass."""
    count, table = session.count(10_000_000), {}
    chance = random.Random(session.options.seed)
    with session.own_broker(CLEANER) as broker:
        with session.admin(broker.address) as admin:
            create(admin, TOPIC, 1, {"segment.bytes": str(max(count * 10, 1 << 20)),
                                     "min.cleanable.dirty.ratio": "0"})
        write(broker, table, chance, count, count // 10)
        broker.stop()
        shutil.copytree(broker.data, broker.scratch / "original")
        say(f"  {count} records, {len(table)} keys, {log_mib(broker):.0f} MiB")
        broker.start()
        cpu_seconds = compact("Glasslog", broker, table)
        restore(broker)
        kafka = kafka_on(broker)
        # The heap of kafka-server-start, and Java's own choice of compiler and collector.
        kafka.command_line = [word.replace("-Xmx512m", "-Xmx1g") for word in kafka.command_line
                              if not word.startswith("-XX:")]
        try:
            kafka.start()
            compact("Kafka", kafka, table)
        finally:
            kafka.end()
        parts, hit_count = 25 if session.options.full else 5, 0
        for part in range(parts):
            hit_count += kill_after(broker, table, cpu_seconds * (part + chance.random()) / parts)
        check(hit_count > parts // 2, f"only {hit_count} of {parts} kills were during the pass")


def restore(broker):
    """Ends the broker, and replaces its directory with the one before the compaction."""
    broker.kill()
    shutil.rmtree(broker.data)
    shutil.copytree(broker.scratch / "original", broker.data)


def log_mib(broker):
    return sum(path.stat().st_size for path in folder(broker).glob("*.log")) / 2**20


def begin_compaction(broker):
    """Returns the wall time, the CPU time and the memory just before."""
    admin = AdminClient({"bootstrap.servers": broker.address, "log_level": 0})
    while TOPIC not in admin.list_topics(timeout=60).topics:
        time.sleep(0.1)
    entry = ConfigEntry("cleanup.policy", "compact", incremental_operation=AlterConfigOpType.SET)
    resource = ConfigResource(ResourceType.TOPIC, TOPIC, incremental_configs=[entry])
    before = time.monotonic(), broker.cpu_seconds(), broker.memory_kib()
    admin.incremental_alter_configs([resource])[resource].result()
    return before


def compact(name, broker, table):
    """Returns the CPU time of the pass."""
    began, cpu_before, memory = begin_compaction(broker)
    wait_until_clean(broker)
    seconds, cpu_seconds = time.monotonic() - began, broker.cpu_seconds() - cpu_before
    peak = broker.memory_kib("VmHWM")
    say(f"  {name}: {seconds:.2f} s, CPU {cpu_seconds:.2f} s; memory {memory // 1024} MiB before, "
        f"{peak // 1024} MiB at most; {compare(broker, table)} records in "
        f"{log_mib(broker):.0f} MiB give the same map")
    return cpu_seconds


def kill_after(broker, table, cpu_seconds):
    """CPU time measures the progress of a pass also on a busy machine. The log is read as the kill
    has left it, and after the next pass. Returns whether the first pass was incomplete."""
    restore(broker)
    broker.start()
    _, cpu_before, _ = begin_compaction(broker)
    while broker.cpu_seconds() - cpu_before < cpu_seconds and not is_clean(broker):
        broker.check_alive()
        time.sleep(0.005)
    broker.kill()
    is_hit, left = not is_clean(broker), leftovers(broker)
    counts = []
    for config in {"log.cleaner.backoff.ms": 3_600_000}, CLEANER:
        broker.kill()
        broker.config = config
        broker.start()
        if config is CLEANER:
            wait_until_clean(broker)
        counts.append(compare(broker, table))
    say(f"  killed {'during' if is_hit else 'after'} the pass, at {cpu_seconds:.2f} s of CPU, which "
        f"left {left}: the same map from {counts[0]} records, and from {counts[1]} after a pass")
    return is_hit
