#!/usr/bin/env python3
"""Compares the time and the memory of a compaction with those of Apache Kafka."""
import random
import shutil
import time

import measurement  # It comes first, because it makes the harness importable.
from confluent_kafka.admin import AdminClient, AlterConfigOpType, ConfigEntry, ConfigResource, ResourceType
from storage.test_compaction import (
    CLEANER,
    TOPIC,
    compare,
    folder,
    is_clean,
    kafka_on,
    leftovers,
    wait_until_clean,
    write,
)

from harness import admins, topics


def run(cluster, options, _scratch):
    """Both brokers compact the same log: --count records (10 million) with a tenth as many keys.
    Then Glasslog compacts it again and again, and is killed in each part of the pass."""
    count, table = options.count(10_000_000), {}
    chance = random.Random(options.seed)
    broker = cluster(config=CLEANER)
    with admins.connect(broker.address) as admin:
        topics.create(admin, TOPIC, 1, {"segment.bytes": str(max(count * 10, 1 << 20)),
                                        "min.cleanable.dirty.ratio": "0"})
    write(broker, table, chance, count, count // 10)
    broker.stop()
    shutil.copytree(broker.data, broker.scratch / "original")
    print(f"  {count} records, {len(table)} keys, {log_mib(broker):.0f} MiB")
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
    parts, hit_count = 25 if options.full else 5, 0
    for part in range(parts):
        hit_count += kill_after(broker, table, cpu_seconds * (part + chance.random()) / parts)
    assert hit_count > parts // 2, f"only {hit_count} of {parts} kills were during the pass"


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
    print(
        f"  {name}: {seconds:.2f} s, CPU {cpu_seconds:.2f} s; memory {memory // 1024} MiB before, "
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
    print(
        f"  killed {'during' if is_hit else 'after'} the pass, "
        f"at {cpu_seconds:.2f} s of CPU, which "
        f"left {left}: the same map from {counts[0]} records, and from {counts[1]} after a pass")
    return is_hit


if __name__ == "__main__":
    measurement.main(run, __doc__)
