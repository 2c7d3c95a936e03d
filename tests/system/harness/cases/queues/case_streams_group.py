"""Kafka Streams with group.protocol=streams: two instances with standby tasks, kill -9 of one,
exact counts, and kafka-streams-groups."""
import collections
import contextlib
import random

from confluent_kafka import Consumer

from harness.cases.cluster.case_quorum import part
from harness.cases.queues import common
from harness.cases.queues.common import rows_of, wait_until
from harness.cluster import Cluster
from harness.outcome import check, say
from harness.tools import Tools

INPUT, OUTPUT, GROUP = "words", "counts", "counter"
PARTITIONS = 4
STATEFUL = {f"1_{p}" for p in range(PARTITIONS)}
TASKS = STATEFUL | {f"0_{p}" for p in range(PARTITIONS)}
INTERNAL_TOPICS = (f"{GROUP}-words-repartition", f"{GROUP}-counts-changelog")


def run(session):
    with Tools() as tools, Cluster(session, ["combined"], common.broker_config(),
                                   is_kafka=session.options.kafka) as cluster, \
            contextlib.ExitStack() as stack:
        def tool(*arguments):
            return tools.call("streams-groups", "--bootstrap-server", cluster.bootstrap(),
                              *arguments)[1]

        for topic in (INPUT, OUTPUT):
            common.create_topic(cluster, topic, PARTITIONS)
        common.configure_group(cluster, GROUP, "streams.num.standby.replicas", "1")
        words = Words(cluster, session.options.seed)
        stack.callback(words.consumer.close)
        both = [stack.enter_context(Instance(session, cluster, name)) for name in ("one", "two")]
        part(share_tasks, cluster, words, both)
        part(describe_group, tool)
        part(take_over, words, *both)
        both[1].stop()
        part(delete_group, cluster, tool)
        words.check_exact([])
        say(f"  {words.sent.total()} records were counted exactly once")


class Instance(common.Program):
    def __init__(self, session, cluster, name):
        self.state, self.active, self.standby = "STARTING", set(), set()
        super().__init__(session.scratch / f"{name}.log", self.on_line, "StreamsCounts",
                         cluster.bootstrap(), INPUT, OUTPUT, GROUP, session.scratch / name)

    def on_line(self, words):
        self.state = words[0]
        self.active, self.standby = (set(w.split("=")[1].split(",")) - {""} for w in words[1:])

    def check_alive(self):
        super().check_alive()
        check("ERROR" not in self.state, lambda: str(self))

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
            check(not record.error(), str(record.error()))
            word, count = record.key().decode(), int(record.value())
            check(count == self.counted[word] + 1, f"{word}: {count} follows {self.counted[word]}")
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
        check(len(cluster.topic(topic)) == PARTITIONS, f"{topic} is {cluster.topic(topic)}")
    words.send(1000)
    words.check_exact(both)


def describe_group(tool):
    describe = ("--describe", "--group", GROUP)
    text = tool("--list", "--state", "stable")
    check(rows_of(GROUP, text) == [["Stable"]], text)
    text = tool(*describe, "--state")
    check([row[-2:] for row in rows_of(GROUP, text)] == [["Stable", "2"]], text)
    text = tool(*describe, "--members", "--verbose")
    check(len(rows_of(GROUP, text)) == 2 and "ACTIVE" in text and "STANDBY" in text, text)
    text = tool(*describe, "--offsets")
    check([row[:2] for row in rows_of(GROUP, text)] == [
        [topic, str(p)] for topic in (INTERNAL_TOPICS[0], INPUT) for p in range(PARTITIONS)], text)
    text = tool("--delete", "--group", GROUP)
    check("not EMPTY" in text, text)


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
    check("successful" in text and GROUP not in tool("--list"), text)
    wait_until(lambda: not any(map(cluster.topic, INTERNAL_TOPICS)),
               f"internal topics remain: {text}")
