"""Members of consumer groups, one process each, with any of ten clients.

A member is started with SERVERS TOPIC GROUP MODE. The mode is `eager` or `cooperative` for the
classic protocol, or `consumer` for KIP-848. It produces each input line `PARTITION VALUE`, one at a
time, commits the records that it has printed, and leaves the group at the end of its input. Output:

    assigned PARTITION...       record PARTITION OFFSET VALUE      acked PARTITION OFFSET VALUE
    revoked PARTITION...        committed PARTITION OFFSET         failed REASON
    stopped REASON

If the environment has SASL_MECHANISM, SASL_USERNAME and SASL_PASSWORD, a member logs in with SCRAM;
kcat and confluent-js ignore them. KafkaJS is idempotent only if the environment has IDEMPOTENCE.
"""
import os
import signal
import subprocess
import sys
import threading
import time

from confluent_kafka import ConsumerGroupTopicPartitions, KafkaException
from confluent_kafka.admin import AdminClient, NewTopic

from harness import place, topics

ALL_MODES = ("eager", "cooperative", "consumer")
MODES = {"kcat": ALL_MODES[:2], "confluent": ALL_MODES, "kafka-python": ALL_MODES[:2],
         "aiokafka": ALL_MODES[:1], "kafkajs": ALL_MODES[:1], "confluent-js": ALL_MODES,
         "franz-go": ALL_MODES, "java": ALL_MODES, "sarama": ALL_MODES[:2],
         "kafka-go": ALL_MODES[:1]}
GO_CLIENTS = ("franz-go", "sarama", "kafka-go")
# The timeouts that classic members choose themselves.
BROKER_CONFIG = {"group.consumer.session.timeout.ms": 6000,
                 "group.consumer.min.session.timeout.ms": 6000,
                 "group.consumer.heartbeat.interval.ms": 500,
                 "group.consumer.min.heartbeat.interval.ms": 500,
                 "group.initial.rebalance.delay.ms": 0, "offsets.topic.num.partitions": 3}
WAIT_SECONDS = 120


def command_of(client):
    """Installs the client if necessary; Skip if that is not possible."""
    if client == "java":
        return place.java_command("Member")
    if client in GO_CLIENTS:
        return place.go_command(client, "member")
    if client in ("kafkajs", "confluent-js"):
        place.install(client)
        return ["node", place.HERE / "members" / "member.js", client]
    return [sys.executable, place.HERE / "members" / "member.py", client]


class Member:
    """`received` and `acked` are lists of (partition, offset, value). A value is NAME:NUMBER."""

    def __init__(self, group, client, mode):
        self.client, self.mode = client, mode
        self.name = f"{group.name}.{client}.{len(group.history)}"
        self.owned = frozenset()
        self.received, self.acked, self.failed = [], [], []
        self.committed = {}
        self.assignments = []  # the offsets received during each assignment of a partition
        self.sent_count = 0
        self.log_path = group.scratch / f"{self.name}.log"
        with open(self.log_path, "wb") as log:
            self.process = subprocess.Popen(
                [*command_of(client), group.servers, group.topic, group.name, mode],
                stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=log, text=True, bufsize=1,
                env={**os.environ, "NODE_PATH": str(place.node_modules()), **group.environment},
                process_group=0)
        self.reader = threading.Thread(target=self.read, daemon=True)
        self.reader.start()

    def read(self):
        offsets = {}
        for line in self.process.stdout:
            match line.split() if line.endswith("\n") else []:
                case ["assigned", *partitions]:
                    self.owned |= set(map(int, partitions))
                    offsets.update({partition: [] for partition in partitions})
                    self.assignments += [offsets[partition] for partition in partitions]
                case ["revoked", *partitions]:
                    self.owned -= set(map(int, partitions))
                case ["record", partition, offset, value]:
                    self.received.append((int(partition), int(offset), value))
                    offsets.setdefault(partition, []).append(int(offset))
                case ["acked", partition, offset, value]:
                    self.acked.append((int(partition), int(offset), value))
                case ["committed", partition, offset]:
                    self.committed[int(partition)] = int(offset)
                case ["stopped", *reason]:
                    print(f"  {self.name} stopped consuming, and starts again: {' '.join(reason)}")
                case ["failed", *_]:
                    self.failed.append(line)

    def send(self, partition):
        self.check_alive()
        self.sent_count += 1
        self.process.stdin.write(f"{partition} {self.name}:{self.sent_count}\n")

    def is_sending(self):
        return len(self.acked) + len(self.failed) < self.sent_count

    def check_alive(self):
        assert self.process.poll() is None, f"exit status {self.process.returncode}: {self}"

    def __str__(self):
        return (f"{self.name} ({self.mode}) owns {sorted(self.owned)}, sent {self.sent_count}, "
                f"acked {len(self.acked)}, failed {self.failed[-1:]}, committed {self.committed}\n"
                f"{self.log_path.read_text(errors='replace')[-1000:]}")


class Group:
    """A group with a new topic of its own. `members` run now; `history` also has earlier ones."""

    def __init__(self, scratch, servers, name, partitions=4, replicas=1):
        self.scratch, self.servers = scratch, servers
        self.name = self.topic = topics.unique_name(name)
        self.partitions = list(range(partitions))
        self.members, self.history = [], []
        self.environment = {}  # more variables for the members
        self.connect()
        self.admin.create_topics([NewTopic(self.topic, partitions, replicas)])[self.topic].result()

    def __enter__(self):
        return self

    def __exit__(self, *_):
        for member in list(self.members):
            self.kill(member)

    def connect(self):
        """Call it again after a restart of the coordinator: the old client's requests can hang."""
        self.admin = AdminClient({"bootstrap.servers": self.servers, "log_level": 0})

    def join(self, client, mode):
        member = Member(self, client, mode)
        self.members.append(member)
        self.history.append(member)
        return member

    def leave(self, member):
        member.process.stdin.close()
        status = member.process.wait(WAIT_SECONDS)
        member.reader.join()
        self.members.remove(member)
        assert status == 0, f"exit status {status}: {member}"

    def kill(self, member):
        if member.process.poll() is None:
            os.killpg(member.process.pid, signal.SIGKILL)
        member.process.wait()
        member.reader.join()
        self.members.remove(member)

    def describe(self):
        return self.admin.describe_consumer_groups([self.name], request_timeout=10)[self.name].result()

    def committed(self):
        answers = self.admin.list_consumer_group_offsets([ConsumerGroupTopicPartitions(self.name)],
                                                         request_timeout=10)
        return {row.partition: row.offset for row in answers[self.name].result().topic_partitions}

    def acked(self):
        return sorted(row for member in self.history for row in member.acked)

    def received(self):
        return sorted(row for member in self.history for row in member.received)

    def wait_until(self, fact, text, seconds=WAIT_SECONDS):
        deadline = time.monotonic() + seconds
        problem = ""
        while True:
            try:
                if fact():
                    return
            except KafkaException as refused:
                problem = f" (last error: {refused})"
            for member in self.members:
                member.check_alive()
            assert time.monotonic() < deadline, (
                "\n".join([f"{self.name}, after {seconds} s: {text}{problem}",
                           *map(str, self.members)]))
            time.sleep(0.1)

    def is_stable(self):
        """The members have even shares of all partitions, and the coordinator shows the same."""
        shares = sorted(sorted(member.owned) for member in self.members)
        sizes = [len(share) for share in shares]
        if sorted(sum(shares, [])) != self.partitions or max(sizes) > min(sizes) + 1:
            return False
        shown = self.describe()
        return shown.state.name == "STABLE" and shares == sorted(
            sorted(row.partition for row in member.assignment.topic_partitions)
            for member in shown.members)

    def exchange(self):
        """When the group is stable, every member writes to every partition. Returns when the group
        has committed all records."""
        self.wait_until(self.is_stable, "the group is not stable")
        for member in self.members:
            for partition in self.partitions:
                member.send(partition)
        self.wait_until(lambda: not any(member.is_sending() for member in self.members),
                        "records are not acknowledged")
        ends = {partition: offset + 1 for partition, offset, _ in self.acked()}
        self.wait_until(lambda: set(self.acked()) <= set(self.received()), "records are missing")
        self.wait_until(lambda: self.committed() == ends, f"{ends} is not committed")

    def check_works(self, protocol):
        """Members changed only while all records were committed, so each must arrive once."""
        self.exchange()
        for member in self.members:
            assert not member.failed, f"a record was rejected: {member}"
        assert self.received() == self.acked(), \
            f"{self.name} received {self.received()}, not {self.acked()}"
        found = self.describe().type.name.lower()
        assert found == protocol, f"{self.name} has the protocol {found}, not {protocol}"


def protocol_of(mode):
    return "consumer" if mode == "consumer" else "classic"
