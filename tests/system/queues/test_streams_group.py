"""Kafka Streams with group.protocol=streams: two instances with standby tasks, kill -9 of one,
exact counts, and kafka-streams-groups."""
import collections
import contextlib
import random

import pytest
from confluent_kafka import Consumer
from queues import common
from queues.common import rows_of, wait_until

INPUT, OUTPUT, GROUP = "words", "counts", "counter"
PARTITIONS = 4
STATEFUL = {f"1_{p}" for p in range(PARTITIONS)}
TASKS = STATEFUL | {f"0_{p}" for p in range(PARTITIONS)}
INTERNAL_TOPICS = (f"{GROUP}-words-repartition", f"{GROUP}-counts-changelog")


@pytest.mark.manual
@pytest.mark.timeout(1800)
def test_streams_counts_exactly_through_a_kill(cluster, options, tools, tmp_path):
    nodes = cluster(1, common.broker_config(), is_kafka=options.kafka)
    with contextlib.ExitStack() as stack:
        def tool(*arguments):
            return tools.call("streams-groups", "--bootstrap-server", nodes.bootstrap(),
                              *arguments)[1]

        for topic in (INPUT, OUTPUT):
            common.create_topic(nodes, topic, PARTITIONS)
        common.configure_group(nodes, GROUP, "streams.num.standby.replicas", "1")
        words = Words(nodes, options.seed)
        stack.callback(words.consumer.close)
        both = [stack.enter_context(Instance(tmp_path, nodes, name)) for name in ("one", "two")]
        share_tasks(nodes, words, both)
        describe_group(tool)
        take_over(words, *both)
        both[1].stop()
        delete_group(nodes, tool)
        words.check_exact([])
        print(f"  {words.sent.total()} records were counted exactly once")


class Instance(common.Program):
    def __init__(self, scratch, cluster, name):
        self.state, self.active, self.standby = "STARTING", set(), set()
        super().__init__(scratch / f"{name}.log", self.on_line, "StreamsCounts",
                         cluster.bootstrap(), INPUT, OUTPUT, GROUP, scratch / name)

    def on_line(self, words):
        self.state = words[0]
        self.active, self.standby = (set(w.split("=")[1].split(",")) - {""} for w in words[1:])

    def check_alive(self):
        super().check_alive()
        assert "ERROR" not in self.state, str(self)

    def __str__(self):
        return (f"{self.log_path.stem} is {self.state}, active {sorted(self.active)}, standby "
                f"{sorted(self.standby)}\n{self.log_tail()}")


class Words:
    """Produces the input and reads the committed output: for each word 1, 2, 3 and so on."""

    def __init__(self, cluster, seed):
        self.chance = random.Random(seed)
        self.sent, self.counted = collections.Counter(), collections.Counter()
        self.producer = common.new_producer(cluster)
        self.consumer = Consumer({"bootstrap.servers": cluster.bootstrap(), "group.id": "reader",
                                  "isolation.level": "read_committed",
                                  "auto.offset.reset": "earliest"})
        self.consumer.subscribe([OUTPUT])

    def send(self, count):
        for _ in range(count):
            word = f"word{self.chance.randrange(40)}"
            self.sent[word] += 1
            self.producer.produce(INPUT, word, partition=self.chance.randrange(PARTITIONS))
        common.flush(self.producer)

    def read(self):
        for record in self.consumer.consume(10_000, 0.05):
            assert not record.error(), str(record.error())
            word, count = record.key().decode(), int(record.value())
            assert count == self.counted[word] + 1, f"{word}: {count} follows {self.counted[word]}"
            self.counted[word] = count
        return self.counted

    def check_exact(self, instances):
        wait_until(lambda: self.read() == self.sent,
                   lambda: "\n".join([f"{self.counted.total()} of {self.sent.total()} are counted",
                                      *map(str, instances)]), instances)


def share_tasks(cluster, words, both):
    one, two = both

    def is_balanced():
        return (one.active == TASKS - two.active and len(one.active) == len(two.active)
                and all(i.state == "RUNNING" and i.standby == STATEFUL - i.active for i in both))

    wait_until(is_balanced, lambda: f"the tasks are not balanced:\n{one}\n{two}", both)
    for topic in INTERNAL_TOPICS:
        assert len(cluster.topic(topic)) == PARTITIONS, f"{topic} is {cluster.topic(topic)}"
    words.send(1000)
    words.check_exact(both)


def describe_group(tool):
    describe = ("--describe", "--group", GROUP)
    text = tool("--list", "--state", "stable")
    assert rows_of(GROUP, text) == [["Stable"]], text
    text = tool(*describe, "--state")
    assert [row[-2:] for row in rows_of(GROUP, text)] == [["Stable", "2"]], text
    text = tool(*describe, "--members", "--verbose")
    assert len(rows_of(GROUP, text)) == 2 and "ACTIVE" in text and "STANDBY" in text, text
    text = tool(*describe, "--offsets")
    assert [row[:2] for row in rows_of(GROUP, text)] == [
           [topic, str(p)] for topic in (INTERNAL_TOPICS[0], INPUT) for p in range(PARTITIONS)], \
        text
    text = tool("--delete", "--group", GROUP)
    assert "not EMPTY" in text, text


def take_over(words, victim, survivor):
    """The victim is killed while records arrive, so it probably has an open transaction."""
    for _ in range(20):
        words.send(100)
        words.read()
    victim.kill()
    words.send(1000)
    wait_until(lambda: survivor.active == TASKS and not survivor.standby,
               lambda: f"the tasks did not move: {survivor}", [survivor])
    words.check_exact([survivor])


def delete_group(cluster, tool):
    wait_until(lambda: rows_of(GROUP, tool("--list", "--state", "empty")), "the group is not empty")
    text = tool("--delete", "--group", GROUP, "--delete-all-internal-topics")
    assert "successful" in text and GROUP not in tool("--list"), text
    wait_until(lambda: not any(map(cluster.topic, INTERNAL_TOPICS)),
               f"internal topics remain: {text}")
