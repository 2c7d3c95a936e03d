"""A cluster that records what its nodes spend on each action."""
import contextlib
import os
import re
import statistics
import time
from pathlib import Path
from typing import NamedTuple

from harness.cluster import Cluster

# The slope of an action's work.
CONSTANT, LINEAR = 0, 1
TIMEOUT_S = 900
ROUND_COUNT = 7
# A round of quick calls lasts milliseconds. Without a pause, one periodic job could fall into most rounds.
ROUND_PAUSE_S = 0.1
# The scrubber reads every log once a day, first a minute after the start. Only the largest sizes last
# long enough to meet that pass, and would count it as the cost of some other action.
CONFIG = {"offsets.topic.num.partitions": 1, "group.initial.rebalance.delay.ms": 0,
          "max.connections": 1_000_000, "connections.max.idle.ms": 3_600_000,
          "glasslog.scrub.bytes.per.second": 0}
RETENTION_EVERY_SECOND = {"log.retention.check.interval.ms": 1000}
JOBS_EVERY_SECOND = {
    "replica.high.watermark.checkpoint.interval.ms": 1000,
    "log.flush.offset.checkpoint.interval.ms": 1000,
    "log.flush.start.offset.checkpoint.interval.ms": 1000,
    "log.cleaner.backoff.ms": 1000, "leader.imbalance.check.interval.seconds": 1}


class Cost(NamedTuple):
    """Seconds of one action; bytes of the largest node after it, and its most open files so far."""
    work: int
    cpu: float
    time: float | None
    memory: int
    files: int


class MeteredCluster(Cluster):
    """`costs` is {action: Cost}, in the order of the measurements."""

    def __init__(self, options, node_count):
        config = {**CONFIG, "offsets.topic.replication.factor": node_count,
                  **({} if options.default_intervals else RETENTION_EVERY_SECOND)}
        super().__init__(options.broker_bin, ["combined"] * node_count, config,
                         is_kafka=options.kafka)
        self.options = options
        self.costs = {}

    def shorten_intervals(self):
        """For the next start of each node."""
        for node in self.nodes:
            node.configure({} if self.options.default_intervals else JOBS_EVERY_SECOND)

    def clocks(self):
        """{pid: CPU seconds} from Linux's clock of each process: the ticks of /proc are too coarse."""
        return {node.process.pid: time.clock_gettime(~node.process.pid << 3 | 2)
                for node in self.running()}

    def stopwatch(self):
        """A function that returns (CPU seconds, seconds) since now, of the nodes that run then."""
        before, began = self.clocks(), time.monotonic()
        return lambda: (sum(cpu - before.get(pid, 0) for pid, cpu in self.clocks().items()),
                        time.monotonic() - began)

    def open_files(self):
        return max(len(os.listdir(f"/proc/{node.process.pid}/fd")) for node in self.running())

    def open_logs(self):
        """Of the numbered topics, on all nodes."""
        links = [link for node in self.running() for link in Path(f"/proc/{node.process.pid}/fd").iterdir()]
        return sum(bool(re.search(r"/t\d+-\d+/", os.readlink(link))) for link in links)

    def record(self, action, work, cpu, seconds=None):
        memory = max(node.memory_kib() << 10 for node in self.running())
        files = max([self.open_files(), *(cost.files for cost in self.costs.values())])
        self.costs[action] = Cost(work, cpu, seconds, memory, files)

    @contextlib.contextmanager
    def once(self, action, work):
        read = self.stopwatch()
        yield
        self.record(action, work, *read())

    def repeat(self, action, work, call, count=100):
        """The median of several rounds of `count` calls, so that periodic jobs do not count."""
        rounds = []
        for _ in range(ROUND_COUNT):
            if count > 1:  # A single call would pay for the caches that have cooled, which flattens its slope.
                time.sleep(ROUND_PAUSE_S)
            read = self.stopwatch()
            for _ in range(count):
                call()
            rounds.append(read())
        self.record(action, work, *(statistics.median(column) / count for column in zip(*rounds)))

    def idle_load(self):
        """CPU seconds per second, after every periodic job has handled the last change."""
        time.sleep(305 if self.options.default_intervals else 4)
        if not self.options.kafka:
            self.wait(lambda: self.open_logs() == 0, "closing the idle logs")
        read = self.stopwatch()
        time.sleep(self.options.idle_seconds)
        cpu, seconds = read()
        return cpu / seconds

    def idle(self, action="idle second"):
        self.record(action, CONSTANT, self.idle_load())

    def wait(self, fact, what):
        """An OSError of `fact` counts as not yet. The pause grows, so that polling costs little."""
        began = time.monotonic()
        while True:
            with contextlib.suppress(OSError):
                if fact():
                    return
            waited = time.monotonic() - began
            assert waited < TIMEOUT_S, f"{what}: not done after {TIMEOUT_S} s"
            assert self.running(), f"{what}: no node runs"
            time.sleep(0.002 + waited / 20)
