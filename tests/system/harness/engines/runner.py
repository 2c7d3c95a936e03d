"""Kafka Streams, Flink, Connect, a schema registry and Kafdrop, with kill -9 of a broker in the middle.

Each job has its own cluster of three nodes. The broker stays down until the job has made progress
without it, and then starts again and must catch up.
"""
import subprocess
import time
from typing import NamedTuple

from harness.cases.transactions.case_transactions import CONFIG
from harness.cluster import Cluster, kafka_command
from harness.engines.jobs import JOBS
from harness.outcome import Failure, check, say

NODES = {**CONFIG, "default.replication.factor": 3, "offsets.topic.replication.factor": 3,
         "min.insync.replicas": 2, "broker.session.timeout.ms": 3000,
         "broker.heartbeat.interval.ms": 500}
SECONDS = 900


class Cost(NamedTuple):
    """From the first topic of a job to its end, so that downloads do not count."""
    seconds: float
    cpu_seconds: float  # of all nodes together
    memory_mib: int  # the peak resident size of the largest node


class Nodes(Cluster):
    def kafka_server(self):
        """With the heap and collector of Kafka's start script, not the flags for short tests."""
        command = kafka_command("kafka.Kafka")
        return ["java", "-Xms1G", "-Xmx1G", "-XX:+UseG1GC",
                *(word for word in command[1:] if not word.startswith("-X"))]

    def cpu_seconds(self):
        return sum(node.cpu_seconds() for node in self.nodes)

    def memory_mib(self):
        return max(node.memory_kib("VmHWM") for node in self.nodes) // 1024


class Trial:
    """One job on one cluster."""

    def __init__(self, kind, cluster):
        self.cluster, self.job = cluster, kind(cluster, self.wait)
        self.process = None
        self.deadline = time.monotonic() + SECONDS

    def wait(self, what, probe):
        while not (found := probe()):
            check(not self.process or self.process.poll() is None,
                  lambda: f"the job ended before {what}: {self.output()}")
            check(time.monotonic() < self.deadline, f"waited {SECONDS} s for {what}: {self.output()}")
            time.sleep(0.1)
        return found

    def output(self):
        lines = self.job.lines() if self.job.log.exists() else []
        return "\n".join(line for line in lines if not line.startswith("ok "))[-2000:]

    def run(self):
        with self.job.start() as self.process:
            self.wait("its first topic", self.job.topics)
            began, cpu_before = time.monotonic(), self.cluster.cpu_seconds()
            victim, victim_cpu, memory = self.kill_in_the_middle()
            victim.launch()
            status = self.process.wait(max(1, self.deadline - time.monotonic()))
            check(status == 0, lambda: f"the job ended with status {status}: {self.output()}")
            for node in self.cluster.nodes:
                node.check_alive()
            cost = Cost(time.monotonic() - began, self.cluster.cpu_seconds() + victim_cpu - cpu_before,
                        max(memory, self.cluster.memory_mib()))
        say(f"    {self.job.lines()[-1]}")
        victim.wait_for_answer()
        for topic in self.job.topics():
            self.cluster.wait_until_in_sync(topic)
        return cost

    def kill_in_the_middle(self):
        """Returns the node, its CPU time, and the peak memory so far, which end with the process."""
        job = self.job
        self.wait(f"progress {job.kill_at}", lambda: job.progress() >= job.kill_at)
        victim, role = self.wait("a broker to kill", job.victim)
        before, cpu, memory = job.progress(), victim.cpu_seconds(), self.cluster.memory_mib()
        victim.kill()
        killed = time.monotonic()
        check(job.kill_at <= before <= job.total - job.step and self.process.poll() is None,
              f"the kill missed the middle of the job: its progress was {before} of {job.total}")
        say(f"    kill -9 of node {victim.id}, {role}, at {before} of {job.total}")
        self.wait("progress without the node", lambda: job.progress() >= before + job.step)
        say(f"    {job.step} more after {time.monotonic() - killed:.1f} s; the node starts again")
        return victim, cpu, memory


def try_job(session, kind, is_kafka):
    """The Cost, or None after a failure."""
    say(f"  {kind.name} on {'Apache Kafka' if is_kafka else 'Glasslog'}")
    try:
        with Nodes(session, ["combined"] * 3, NODES, is_kafka=is_kafka) as cluster:
            return Trial(kind, cluster).run()
    except (Failure, OSError, subprocess.TimeoutExpired) as failure:
        say(f"    FAILED: {failure}")
        return None


def print_table(costs):
    say("\n| job | broker | time, s | CPU of three nodes, s | memory of the largest node, MiB |")
    say("|---|---|--:|--:|--:|")
    for (name, is_kafka), cost in costs.items():
        cells = "{:.0f} | {:.1f} | {}".format(*cost) if cost else "failed | |"
        say(f"| {name} | {'Apache Kafka' if is_kafka else 'Glasslog'} | {cells} |")


def run(session):
    names = session.options.only or list(JOBS)
    for name in names:
        check(name in JOBS, f"unknown job {name}; choose from {', '.join(JOBS)}")
        JOBS[name].path()
    brokers = (False, True) if session.options.compare else (session.options.kafka,)
    costs = {(name, is_kafka): try_job(session, JOBS[name], is_kafka)
             for name in names for is_kafka in brokers}
    print_table(costs)
    failed = {name for (name, _), cost in costs.items() if not cost}
    check(not failed, ", ".join(sorted(failed)))
