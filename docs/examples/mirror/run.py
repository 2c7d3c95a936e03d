"""MirrorMaker 2 copies a topic from Apache Kafka to Glasslog and back, with offsets of groups."""
from collections import Counter

from orders import PARTITIONS, fingerprint_of_orders, fingerprint_of_records, number_of
from topics import Topic

from kit import connect, java, kafka
from kit.example import run
from kit.processes import Failure, free_port
from kit.traffic import traffic

# MirrorMaker records only some pairs of offsets, and translates to the nearest earlier one. Near
# the end of a partition, that is at most a few transactions of 500 records away.
REPEATS_PER_PARTITION_MAX = 1500
RECORDS_MIN = 30_000  # so that half of a partition is much more than that

SETTINGS = {
    "dedicated.mode.enable.internal.rest": "true",  # exactly-once needs it, to fence old tasks
    "consumer.isolation.level": "read_committed",
    "sync.group.offsets.enabled": "true",
    "emit.heartbeats.enabled": "false",
    "plugin.discovery": "service_load",
    # The defaults are between one and ten minutes.
    "refresh.topics.interval.seconds": 2,
    "refresh.groups.interval.seconds": 2,
    "emit.checkpoints.interval.seconds": 1,
    "sync.group.offsets.interval.seconds": 1,
    # -1 is the default of the brokers: 3 replicas on Glasslog, 1 on the single Kafka node.
    **{f"{prefix}replication.factor": -1 for prefix in (
        "", "checkpoints.topic.", "heartbeats.topic.", "offset-syncs.topic.",
        "config.storage.", "offset.storage.", "status.storage.")},
    "offset.storage.partitions": 3,
    "status.storage.partitions": 3,
}


def add_options(parser):
    parser.add_argument("--records", type=int, default=60_000,
                        help=f"how many to mirror (default: 60000; at least {RECORDS_MIN})")


def start_mirror_maker(example, clusters, flows):
    """`clusters` maps aliases to servers. `flows` are (source alias, target alias, topic, group)."""
    settings = {"clusters": ",".join(clusters), "listeners": f"http://127.0.0.1:{free_port()}"}
    for alias, servers in clusters.items():
        settings[f"{alias}.bootstrap.servers"] = servers
        settings[f"{alias}.exactly.once.source.support"] = "enabled"
    for source, target, topic, group in flows:
        flow = f"{source}->{target}"
        settings |= {f"{flow}.enabled": "true", f"{flow}.topics": topic.name, f"{flow}.groups": group}
    file = java.properties(example.folder / "mirror-maker.properties", SETTINGS | settings)
    return example.start("mirror-maker", java.command(
        java.classpath(connect.libraries()), "org.apache.kafka.connect.mirror.MirrorMaker", file,
        heap="1g"))


def wait_for_records(example, topic, count):
    """The time limit applies to each step forward, so that it does not depend on --records."""
    while (seen := topic.count()) < count:
        example.wait(f"more than {seen} records in {topic}", lambda: topic.count() > seen, 300)
    example.say(f"{count} records have arrived in {topic}")


class Move:
    """A group that reads the first half from `source`, and the rest from `target`."""

    def __init__(self, example, name, source, target):
        self._example, self._source, self._target = example, source, target
        self.group = example.unique(name)
        self._times_read = Counter()

    def stop_in_the_middle(self):
        self._times_read.update(map(number_of, self._source.read(self.group)))
        self._example.say(f"group {self.group} stops at {self._source.committed(self.group)} "
                          f"in {self._source}")

    def wait_for_translation(self):
        ends = self._target.ends()

        def translated():
            offsets = self._target.committed(self.group)
            lags = [end - offset for end, offset in zip(ends, offsets)]
            return max(lags) <= REPEATS_PER_PARTITION_MAX and offsets
        offsets = self._example.wait(f"the offsets of {self.group} in {self._target}", translated, 300)
        self._example.say(f"   translated to {offsets} in {self._target}")

    def finish(self, numbers):
        self._times_read.update(map(number_of, self._target.read(self.group)))
        missed = sum(number not in self._times_read for number in numbers)
        self._example.check(f"records that {self.group} has missed", missed, 0)
        repeated = self._times_read.total() - len(numbers)
        if repeated > PARTITIONS * REPEATS_PER_PARTITION_MAX:
            raise Failure(f"{self.group} has read {repeated} records twice: it started too early")
        self._example.figures[f"records that {self.group} has read twice"] = repeated
        self._example.say(f"   it has continued in {self._target}, and read {repeated} twice")


def main(example):
    if example.options.records < RECORDS_MIN:
        raise Failure(f"--records must be at least {RECORDS_MIN}")
    numbers = range(example.options.records)
    half = len(numbers) // 2
    example.start_cluster()
    apache = kafka.start(example)
    example.say(f"Apache Kafka runs at {apache}")

    # A copy is named after its source. MirrorMaker never copies a topic back to the alias from
    # which it came, so the way back goes to "home", a second alias of Apache Kafka.
    origin, middle, home = example.unique("kafka"), "glasslog", example.unique("home")
    original = Topic(example, "Apache Kafka", apache, "orders")
    there = Topic(example, "Glasslog", example.servers, f"{origin}.{original.name}")
    back = Topic(example, "Apache Kafka", apache, f"{middle}.{there.name}")
    moves = Move(example, "billing", original, there), Move(example, "shipping", there, back)

    original.create()
    mirror_maker = start_mirror_maker(
        example, {origin: apache, middle: example.servers, home: apache},
        [(origin, middle, original, moves[0].group), (middle, home, there, moves[1].group)])
    producer = example.producer({"bootstrap.servers": apache})
    original.write(producer, numbers[:half])
    example.say(f"wrote {half} records to {original}; MirrorMaker 2 starts")
    wait_for_records(example, back, half)
    for move in moves:
        move.stop_in_the_middle()
    for move in moves:
        move.wait_for_translation()

    with traffic(lambda some: original.write(producer, some), numbers[half:], seconds=5):
        example.wait("a part of the second half", lambda: back.count() > half * 1.2, 600)
        example.kill_leader(there.name)
    wait_for_records(example, back, len(numbers))
    mirror_maker.stop(60)  # so that nothing can arrive after the comparison

    expected = fingerprint_of_orders(numbers)
    for topic in (original, there, back):
        example.check(str(topic), fingerprint_of_records(topic.read()), expected)
    for move in moves:
        move.finish(numbers)


run(main, __doc__, add_options)
