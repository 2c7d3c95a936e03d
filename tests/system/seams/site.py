"""A cluster of four brokers with its applications and its operator."""
import json
import subprocess
import time

from confluent_kafka import ConsumerGroupTopicPartitions, KafkaException, TopicPartition
from confluent_kafka.admin import AdminClient, NewTopic, OffsetSpec
from seams import loads
from seams.loads import PARTITIONS, SECONDS

from harness.protocol import batches

OFFSETS, STATES = "__consumer_offsets", "__transaction_state"
# Segments roll every second, so the internal topics are compacted during every test. With small
# fetches, a throttled replica needs many of them.
CONFIG = {
    "glasslog.reactors": 2, "auto.create.topics.enable": "false", "min.insync.replicas": 2,
    "broker.session.timeout.ms": 3000, "broker.heartbeat.interval.ms": 500,
    "replica.lag.time.max.ms": 3000, "replica.fetch.backoff.ms": 100,
    "replica.fetch.max.bytes": 4096, "quota.window.num": 2,
    "offsets.topic.num.partitions": 1, "transaction.state.log.num.partitions": 1,
    "group.initial.rebalance.delay.ms": 0, "group.consumer.heartbeat.interval.ms": 300,
    "group.consumer.min.heartbeat.interval.ms": 300, "log.roll.ms": 1000,
    "log.cleaner.backoff.ms": 300, "log.cleaner.min.cleanable.ratio": 0.1,
    "log.retention.check.interval.ms": 300, "log.flush.offset.checkpoint.interval.ms": 1000}
KINDS = ["combined"] * 3 + ["broker"]
HOME = (1, 2, 3)  # the controllers; node 4 is only a broker


class Site:
    """What works on a running cluster of KINDS. The operator uses the program `binary`."""

    def __init__(self, cluster, binary):
        self.cluster, self.binary = cluster, str(binary)
        self.servers = self.cluster.bootstrap()
        self.loads, self.topics = [], [OFFSETS, STATES]
        self.bookmarks = {}  # group without members -> its offset of partition 0
        self.kill_count = 0
        self.admin = AdminClient({**loads.CLIENT, "bootstrap.servers": self.servers})

    def prepare(self):
        """Creates the internal topics, and moves them to the nodes HOME."""
        with self.cluster.node(1).ask() as connection:
            self.wait_until(lambda: connection.coordinator("audit"), f"{OFFSETS} is missing")
        self.glasslog("txn", "describe", "audit", may_fail=True)  # creates the other topic
        self.wait_until_in_sync()
        self.move({topic: HOME for topic in self.topics})
        self.elect()
        return self

    def close(self, _is_kept):
        for load in self.loads:
            load.kill()

    def wait_until(self, fact, text):
        """Returns the first true result of `fact`. Meanwhile no node or load may fail."""
        deadline, problem = time.monotonic() + SECONDS, None
        while True:
            for node in self.cluster.nodes:
                if node.process.returncode is None:
                    node.check_alive()
            for load in self.loads:
                load.check()
            try:
                if result := fact():
                    return result
            except (OSError, KafkaException) as refused:
                problem = refused
            assert time.monotonic() < deadline, (
                f"after {SECONDS} s, {text() if callable(text) else text}"
                + (f" (last error: {problem})" if problem else ""))
            time.sleep(0.1)

    # ---- applications

    def start(self, load):
        self.loads.append(load)
        load.start()
        return load

    def stop(self, *stopped):
        for load in stopped:
            load.stop()
            self.loads.remove(load)

    def let_work(self, *chosen, count=20):
        """Waits until each of these loads, or of all, has handled `count` further records."""
        goals = {load: load.progress() + count for load in chosen or self.loads
                 if not isinstance(load, loads.Copier)}

        def stuck():
            return [load.name for load, goal in goals.items() if load.progress() < goal]
        self.wait_until(lambda: not stuck(), lambda: f"{stuck()} make no progress")

    def commit(self, group, topic, offsets):
        request = [ConsumerGroupTopicPartitions(
            group, [TopicPartition(topic, *row) for row in offsets.items()])]

        def is_accepted():
            result = self.admin.alter_consumer_group_offsets(request, request_timeout=5)[group]
            return not any(row.error for row in result.result().topic_partitions)
        self.wait_until(is_accepted, f"{group} cannot commit")

    def bookmark(self, topic):
        """Commits once for a new group. No later commit can hide the loss of this one."""
        offset = len(self.bookmarks) + 1
        group = f"bookmark-{offset}"
        self.commit(group, topic, {0: offset})
        self.bookmarks[group] = offset
        return group

    # ---- the operator

    def glasslog(self, *words, may_fail=False):
        running = ",".join(node.broker for node in self.cluster.running() if not node.is_paused)
        command = [self.binary, *map(str, words), "-b", running,
                   "--request-timeout", "60000"]
        done = subprocess.run(command, capture_output=True, text=True, check=False, timeout=SECONDS)
        assert may_fail or done.returncode == 0, f"{' '.join(command)}: {done.stdout}{done.stderr}"
        return done.stdout

    def create(self, topic, replicas=HOME, config=None):
        """All partitions have these replicas; the first is their leader."""
        new = NewTopic(topic, len(PARTITIONS), config=config or {},
                       replica_assignment=[list(replicas) for _ in PARTITIONS])
        self.admin.create_topics([new], request_timeout=SECONDS)[topic].result()
        self.wait_until(lambda: self.cluster.topic(topic), f"{topic} is missing")
        if topic not in self.topics:
            self.topics.append(topic)

    def move(self, targets, throttle=None):
        """targets: {topic: the replicas of its partitions}. A throttled move goes on after the
        return; any other is complete, and the throttle is removed."""
        path = self.cluster.scratch / "plan.json"
        path.write_text(json.dumps({"version": 1, "partitions": [
            {"topic": topic, "partition": row[0], "replicas": list(replicas)}
            for topic, replicas in targets.items() for row in self.partitions(topic)]}))
        if throttle:
            self.glasslog("reassign", "--plan", path, "--throttle", throttle)
            for topic in targets:
                self.wait_until(lambda: self.is_moving(topic), f"{topic} does not move")
            return
        self.glasslog("reassign", "--plan", path, "--throttle", 1 << 30, "--wait")
        self.wait_until(lambda: all(row[3] == tuple(replicas) for topic, replicas in targets.items()
                                    for row in self.partitions(topic)), f"{targets} is not reached")

    def elect(self):
        """Makes the first replica of each partition its leader."""
        def is_preferred():
            self.glasslog("elect", "--all", may_fail=True)
            return all(row[1] == row[3][0] for topic in self.topics
                       for row in self.partitions(topic))
        self.wait_until(is_preferred, "the preferred replicas do not lead")

    def kill(self, number):
        node = self.cluster.node(number)
        node.check_alive()
        node.kill()
        assert node.process.returncode == -9, f"node {number} has ended before kill -9"
        self.kill_count += 1

    def restart(self, number):
        self.cluster.node(number).start()

    # ---- the state of the cluster

    def partitions(self, topic):
        return self.wait_until(lambda: self.cluster.topic(topic), f"no broker shows {topic}")

    def leader(self, topic):
        return self.partitions(topic)[0][1]

    def is_moving(self, topic):
        return any(len(row[3]) > len(HOME) for row in self.partitions(topic))

    def wait_until_in_sync(self):
        def lagging():
            return next(filter(None, map(self.cluster.out_of_sync, self.topics)), None)
        self.wait_until(lambda: not lagging(), lagging)

    def offsets(self, topic, spec=OffsetSpec.latest(), **options):
        """[offset] by partition."""
        def ask():
            asked = {TopicPartition(topic, row[0]): spec for row in self.partitions(topic)}
            found = self.admin.list_offsets(asked, request_timeout=5, **options)
            return [found[key].result().offset for key in asked]
        return self.wait_until(ask, f"the offsets of {topic} are unknown")

    def starts(self, topic):
        return self.offsets(topic, OffsetSpec.earliest())

    def committed(self, group):
        """{partition: offset}"""
        def ask():
            with self.cluster.node(self.leader(OFFSETS)).ask() as connection:
                offsets = connection.committed(group)
                return None if offsets is None else [offsets]
        return self.wait_until(ask, f"the offsets of {group} are unknown")[0]

    def check_open(self, transactor):
        self.wait_until(lambda: transactor.name in [row[1] for row in
                                                    self.cluster.open_transactions()],
                        f"the transaction of {transactor.name} is not open")

    def stored(self, number, topic, partition=0):
        """The batches in the files of a node, which may be deleting or compacting them."""
        folder = self.cluster.node(number).data / f"{topic}-{partition}"
        return self.wait_until(lambda: [list(batches.each(folder))], f"cannot read {folder}")[0]

    def stored_end(self, number, topic, partition=0):
        """The offset of the last batch in these files."""
        return max((batch.base for batch in self.stored(number, topic, partition)), default=-1)
