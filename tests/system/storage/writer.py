"""An idempotent producer of numbered records, and the check of what it has written."""
import time

from harness.loads import records
from harness.logs import quiet_log

PER_SECOND = 10_000
STEP_SECONDS = 0.005
FLUSH_SECONDS = 90


class Writer:
    """An idempotent producer whose records are numbered within their partition."""

    def __init__(self, client, topic):
        self.topic = topic
        self.next = [0] * records.PARTITIONS
        self.offsets = [{} for _ in range(records.PARTITIONS)]  # number -> acknowledged offset
        self.acknowledged = 0
        self.problems = []
        self.producer = client.api.Producer({
            "bootstrap.servers": client.address, "enable.idempotence": True, "acks": "all",
            "linger.ms": 2, "batch.num.messages": 200, "compression.type": "lz4",
            "message.timeout.ms": 300_000, "request.timeout.ms": 10_000,
            "retry.backoff.ms": 20, "retry.backoff.max.ms": 200,
            "reconnect.backoff.ms": 20, "reconnect.backoff.max.ms": 200,
            "error_cb": self._failed,
        }, logger=quiet_log())

    def _failed(self, error):
        # While the broker is down, refused connections are expected.
        if error.fatal():
            self.problems.append(f"fatal: {error}")

    def _delivered(self, error, message):
        if error is not None:
            self.problems.append(str(error))
            return
        self.acknowledged += 1
        number = int(message.value().split(b":", 1)[0])
        self.offsets[message.partition()][number] = message.offset()

    def in_flight(self):
        return sum(self.next) - self.acknowledged

    def write(self, count):
        """Produces `count` records, or fewer when the producer's queue is full."""
        for _ in range(count):
            partition = sum(self.next) % records.PARTITIONS
            number = self.next[partition]
            value = b"%d:" % number + b"x" * (number * 31 % 257)
            try:
                self.producer.produce(self.topic, value, None, partition, self._delivered)
            except BufferError:
                break
            self.next[partition] += 1

    def _step(self):
        self.write(int(PER_SECOND * STEP_SECONDS))
        self.producer.poll(STEP_SECONDS)
        assert not self.problems, f"the producer reports {self.problems[:3]}"

    def collect(self):
        """Processes every acknowledgement that has arrived."""
        for _ in range(100):
            if self.producer.poll(0.02) == 0:
                return

    def write_for(self, seconds):
        end = time.monotonic() + seconds
        while time.monotonic() < end:
            self._step()

    def burst_for(self, seconds):
        end = time.monotonic() + seconds
        while time.monotonic() < end:
            self.write(100)

    def write_until_acknowledged(self, seconds):
        """Produces until a new record is acknowledged: the broker accepts records again."""
        before, end = self.acknowledged, time.monotonic() + seconds
        while self.acknowledged == before:
            self._step()
            assert time.monotonic() < end, \
                f"nothing was acknowledged within {seconds} s of the restart"

    def finish(self):
        left = self.producer.flush(FLUSH_SECONDS)
        assert not self.problems, f"the producer reports {self.problems[:3]}"
        assert left == 0, f"{left} records were not acknowledged within {FLUSH_SECONDS} s"


def verify(client, topic, writer):
    """The log must be 0, 1, 2, ... in each partition, each at the offset that was acknowledged."""
    ends = {p: client.next_offset(topic, p) for p in range(records.PARTITIONS)}
    got = client.consume(topic, {p: 0 for p in ends}, ends)
    for partition, rows in got.items():
        where = f"{topic}-{partition}"
        numbers = [int(r.value.split(b":", 1)[0]) for r in rows]
        if numbers != list(range(writer.next[partition])):
            raise AssertionError(f"{where}: {describe(numbers, writer.next[partition])}")
        offsets = writer.offsets[partition]
        wrong = [(n, offsets[n], r.offset) for n, r in zip(numbers, rows)
                 if offsets[n] not in (r.offset, -1001)]
        assert not wrong, (
            f"{where}: {len(wrong)} records are not at the acknowledged offset, the "
            f"first (number, acknowledged, found) is {wrong[:1]}")
    print(f"  {sum(ends.values())} records, all there, in order, once")


def describe(numbers, count):
    """How a list of numbers is not 0, 1, ..., count - 1."""
    seen = set(numbers)
    missing = [n for n in range(count) if n not in seen]
    at = next((i for i, n in enumerate(numbers) if n != i), len(numbers))
    return (f"{count} records were acknowledged and {len(numbers)} are there; {len(missing)} are "
            f"missing {missing[:5]}, {len(numbers) - len(seen)} are there twice; the order breaks "
            f"at offset {at}: {numbers[max(0, at - 2):at + 4]}")
