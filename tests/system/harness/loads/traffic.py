"""Clients that continuously produce to and consume from one topic, and the history of what they
sent and received, which `glasslog sim trace history` checks.

Producers are idempotent, use acks=all and send small records at a constant rate. The value of a
record is PRODUCER/NUMBER and a blank. Consumers begin at the first record.
"""
import contextlib
import json
import subprocess
import threading
import time
from typing import NamedTuple

from harness import place
from harness.logs import quiet_log

PER_SECOND = 50
STEP_SECONDS = 0.005
END_SECONDS = 180
JAVA_IN_FLIGHT_SECONDS = 0.02
KEYS = 11  # they belong to all partitions
JAVA_MARK = "7"  # Kafka's verifiable producer can only have a number as prefix


class Ack(NamedTuple):
    number: int
    partition: int
    offset: int
    at: float    # when it was received, by time.monotonic


class Producer(threading.Thread):
    """Sends records in a thread of its own until stop(). partition: all records go there; None: to
    all partitions."""
    name_in_history = None

    def __init__(self, address, topic, partitions, partition=None, per_second=PER_SECOND):
        super().__init__(daemon=True)
        self.address, self.topic, self.partitions = address, topic, partitions
        self.partition, self.per_second = partition, per_second
        self.sent_at = []       # by number
        self.acks = []
        self.failures = []      # (number, error)
        self.stopping = threading.Event()
        self.problem = None

    def run(self):
        try:
            self.produce()
        except Exception as problem:  # pylint: disable=broad-except
            self.problem = problem

    def produce(self):
        began = time.monotonic()
        while not self.stopping.wait(STEP_SECONDS):
            due = int((time.monotonic() - began) * self.per_second) - len(self.sent_at)
            # After a time without a leader, the rate stays bounded.
            for _ in range(min(due, self.per_second // 10 + 1)):
                number = len(self.sent_at)
                self.sent_at.append(time.monotonic())
                self.send(number, f"{self.name_in_history}/{number} ")
            self.after_step()

    def target(self, number):
        return number % self.partitions if self.partition is None else self.partition

    def after_step(self):
        pass

    def acked(self, number, partition, offset):
        self.acks.append(Ack(number, partition, offset, time.monotonic()))

    def was_sent_after(self, ack, moment):
        return self.sent_at[ack.number] >= moment

    def check(self):
        if self.problem or self.failures:
            raise AssertionError(f"{self.name_in_history}: {self.problem or self.failures[:3]}")

    def stop(self):
        """Waits until all records are acknowledged."""
        self.stopping.set()
        self.join(END_SECONDS)
        self.flush()
        self.check()
        left = len(self.sent_at) - len(self.acks)
        assert not left, (
            f"{self.name_in_history}: {left} records were not acknowledged within "
            f"{END_SECONDS} s")

    def kill(self):
        self.stopping.set()

    def history(self):
        yield f"producer {self.name_in_history} {len(self.sent_at)} idempotent"
        for ack in self.acks:
            offset = max(-1, ack.offset)  # librdkafka has -1001 for an unknown one
            yield f"acked {self.name_in_history} {ack.number} {self.topic} {ack.partition} {offset}"
        for number, _ in self.failures:
            yield f"failed {self.name_in_history} {number}"


class OurProducer(Producer):
    """`glasslog produce`; its own partitioner selects partitions by keys."""
    name_in_history = "glasslog"

    def __init__(self, binary, *arguments, **options):
        super().__init__(*arguments, **options)
        command = [binary, "produce", self.topic, "-b", self.address, "--json", "--quiet",
                   "--key-separator", "|", "--linger", "0"]
        if self.partition is not None:
            command += ["--partition", str(self.partition)]
        self.process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                                        stderr=subprocess.PIPE, text=True)
        self.reader = threading.Thread(target=self._read, daemon=True)
        self.reader.start()

    def send(self, number, value):
        self.process.stdin.write(f"{number % KEYS}|{value}\n")

    def after_step(self):
        self.process.stdin.flush()

    def _read(self):
        for line in self.process.stdout:
            row = json.loads(line)
            self.acked(row["line"] - 1, row["partition"], row["offset"])

    def flush(self):
        try:
            self.process.stdin.close()
            status = self.process.wait(END_SECONDS)
        except BrokenPipeError:
            status = self.process.wait(END_SECONDS)
        self.reader.join(END_SECONDS)
        assert status == 0, (
            f"glasslog produce ended with status {status}: "
            f"{self.process.stderr.read()}")

    def kill(self):
        super().kill()
        self.process.kill()
        self.process.wait()


class Librdkafka(Producer):
    name_in_history = "librdkafka"

    def __init__(self, *arguments, settings=None, **options):
        super().__init__(*arguments, **options)
        import confluent_kafka
        self.producer = confluent_kafka.Producer({
            "bootstrap.servers": self.address, "enable.idempotence": True, "acks": "all",
            "linger.ms": 0, "error_cb": lambda error: None, **(settings or {})}, logger=quiet_log())

    def send(self, number, value):
        def delivered(error, message):
            if error is None:
                self.acked(number, message.partition(), message.offset())
            else:
                self.failures.append((number, str(error)))
        self.producer.produce(self.topic, value, None, self.target(number), delivered)

    def after_step(self):
        self.producer.poll(0.001)

    def flush(self):
        self.producer.flush(END_SECONDS)


class KafkaPython(Producer):
    name_in_history = "kafka-python"

    def __init__(self, *arguments, **options):
        super().__init__(*arguments, **options)
        import kafka
        self.timeout = kafka.errors.KafkaTimeoutError
        self.producer = kafka.KafkaProducer(bootstrap_servers=self.address.split(","), acks="all",
                                            enable_idempotence=True)

    def send(self, number, value):
        future = self.producer.send(self.topic, value.encode(), partition=self.target(number))
        future.add_callback(lambda at: self.acked(number, at.partition, at.offset))
        future.add_errback(lambda error: self.failures.append((number, str(error))))

    def flush(self):
        self.producer.flush(END_SECONDS)

    def kill(self):
        super().kill()
        with contextlib.suppress(self.timeout):
            self.producer.close(timeout=0)


class JavaProducer(Producer):
    """Kafka's verifiable producer, which prints each acknowledgement."""
    name_in_history = "java"

    def __init__(self, scratch, *arguments, **options):
        super().__init__(*arguments, **options)
        config = scratch / "verifiable-producer.properties"
        # The tool itself sets retries to 0.
        config.write_text("retries=2147483647\nenable.idempotence=true\n")
        self.process = subprocess.Popen(
            place.java_command("org.apache.kafka.tools.VerifiableProducer", "--topic", self.topic,
                               "--bootstrap-server", self.address, "--throughput",
                               str(self.per_second), "--max-messages", "-1", "--acks", "-1",
                               "--value-prefix", JAVA_MARK, "--repeating-keys", str(KEYS),
                               "--command-config", str(config)),
            stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True)

    def produce(self):
        for line in self.process.stdout:
            row = json.loads(line)
            if row["name"] not in ("producer_send_success", "producer_send_error"):
                continue
            number = int(row["value"].split(".")[1])
            self.sent_at += [None] * (number + 1 - len(self.sent_at))
            if row["name"] == "producer_send_success":
                self.acked(number, row["partition"], row["offset"])
            else:
                self.failures.append((number, row["message"]))

    def was_sent_after(self, ack, moment):
        """The tool does not print when it sent a record. Those in flight at `moment` are
        acknowledged at once, if at all."""
        return ack.at >= moment + JAVA_IN_FLIGHT_SECONDS

    def stop(self):
        self.process.terminate()
        super().stop()

    def flush(self):
        self.process.wait(END_SECONDS)

    def kill(self):
        super().kill()
        self.process.kill()
        self.process.wait()


def value_in_history(value):
    """As our own producers write it: "7.17" is number 17 of Kafka's verifiable producer."""
    if value.startswith(JAVA_MARK + "."):
        return f"java/{value[len(JAVA_MARK) + 1:]} "
    return value


class OurConsumer:
    """`glasslog consume`, until stop()."""

    def __init__(self, binary, address, topic, *more):
        self.seen = []    # (partition, offset, value)
        self.ends = {}    # partition -> the offset after the last record
        self.process = subprocess.Popen(
            [binary, "consume", topic, "-b", address, "--from-beginning", "--print-offset", *more],
            stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)
        self.reader = threading.Thread(target=self._read, daemon=True)
        self.reader.start()

    def _read(self):
        for line in self.process.stdout:
            place_of, value = line.rstrip("\n").split("\t", 1)
            partition, offset = map(int, place_of.split(":"))
            self.seen.append((partition, offset, value))
            self.ends[partition] = offset + 1

    def check(self):
        assert self.process.poll() in (None, 0), \
            f"glasslog consume ended: {self.process.stderr.read()}"

    def kill(self):
        self.process.kill()
        self.process.wait()
        self.reader.join(END_SECONDS)


class LibrdkafkaConsumer(threading.Thread):
    """Reads all partitions until kill()."""

    def __init__(self, address, topic, partitions):
        super().__init__(daemon=True)
        import confluent_kafka as api
        self.seen, self.ends = [], {}
        self.stopping = threading.Event()
        self.problem = None
        self.consumer = api.Consumer({
            "bootstrap.servers": address, "group.id": "unused", "enable.auto.commit": False,
            "enable.auto.offset.store": False, "auto.offset.reset": "error",
            "error_cb": lambda error: None}, logger=quiet_log())
        self.consumer.assign([api.TopicPartition(topic, p, 0) for p in range(partitions)])

    def run(self):
        while not self.stopping.is_set():
            for message in self.consumer.consume(1000, 0.2):
                if message.error():
                    self.problem = str(message.error())
                    return
                self.seen.append((message.partition(), message.offset(),
                                  message.value().decode()))
                self.ends[message.partition()] = message.offset() + 1
        self.consumer.close()

    def check(self):
        assert self.problem is None, f"librdkafka's consumer: {self.problem}"

    def kill(self):
        self.stopping.set()
        if self.ident:
            self.join(END_SECONDS)


def write_history(path, topic, producers, consumers, log):
    """consumers: {name: [(partition, offset, value)]}; log: the same of the whole topic."""
    with open(path, "w", encoding="utf-8") as out:
        for producer in producers:
            out.writelines(line + "\n" for line in producer.history())
        for name, seen in consumers.items():
            out.writelines(f"consumed {name} {topic} {p} {o} {value_in_history(v)}\n"
                           for p, o, v in seen)
        out.writelines(f"log {topic} {p} {o} {value_in_history(v)}\n" for p, o, v in log)


def check_history(binary, path):
    """Runs the invariants of the simulator; returns what they print."""
    done = subprocess.run([binary, "sim", "trace", "history", str(path)], capture_output=True, text=True,
                          check=False, timeout=600)
    assert done.returncode == 0, (
        f"the history in {path} is wrong:\n{done.stdout[-2000:]}"
        f"{done.stderr[-2000:]}")
    return done.stdout


def audit(cluster, topic, producers, consumers):
    """Reads the whole topic, and checks the history of the clients against it."""
    log = OurConsumer(cluster.binary, cluster.bootstrap(), topic, "--exit-at-end")
    assert log.process.wait(END_SECONDS) == 0, "the log cannot be read"
    log.reader.join()
    path = cluster.scratch / "history"
    write_history(path, topic, producers, consumers, log.seen)
    return check_history(cluster.binary, path).strip()
