"""Kafka Streams, Flink, Connect, a schema registry and Kafdrop, with kill -9 of a broker in the
middle.

Each job has its own cluster of three nodes. The broker stays down until the job has made progress
without it, and then starts again and must catch up."""

import shutil
import time
from typing import NamedTuple

import pytest
from engines.jobs import JOBS, KAFDROP
from engines.nodes import Nodes

NODES = {
    "group.initial.rebalance.delay.ms": 0,
    "offsets.topic.num.partitions": 3,
    "transaction.state.log.num.partitions": 3,
    "default.replication.factor": 3,
    "offsets.topic.replication.factor": 3,
    "min.insync.replicas": 2,
    "broker.session.timeout.ms": 3000,
    "broker.heartbeat.interval.ms": 500,
}
SECONDS = 900


class Cost(NamedTuple):
    """From the first topic of a job to its end, so that downloads do not count."""

    seconds: float
    cpu_seconds: float  # of all nodes together
    memory_mib: int  # the peak resident size of the largest node


class Trial:
    """One job on one cluster."""

    def __init__(self, kind, cluster):
        self.cluster, self.job = cluster, kind(cluster, self.wait)
        self.process = None
        self.deadline = time.monotonic() + SECONDS

    def wait(self, what, probe):
        while not (found := probe()):
            assert not self.process or self.process.poll() is None, (
                f"the job ended before {what}: {self.output()}"
            )
            assert time.monotonic() < self.deadline, (
                f"waited {SECONDS} s for {what}: {self.output()}"
            )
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
            assert status == 0, f"the job ended with status {status}: {self.output()}"
            for node in self.cluster.nodes:
                node.check_alive()
            cost = Cost(
                time.monotonic() - began,
                self.cluster.cpu_seconds() + victim_cpu - cpu_before,
                max(memory, self.cluster.memory_mib()),
            )
        print(f"    {self.job.lines()[-1]}")
        victim.wait_for_answer()
        for topic in self.job.topics():
            self.cluster.wait_until_in_sync(topic)
        return cost

    def kill_in_the_middle(self):
        """Returns the node, its CPU time, and the peak memory so far, which end with the
        process."""
        job = self.job
        self.wait(f"progress {job.kill_at}", lambda: job.progress() >= job.kill_at)
        victim, role = self.wait("a broker to kill", job.victim)
        before, cpu, memory = job.progress(), victim.cpu_seconds(), self.cluster.memory_mib()
        victim.kill()
        killed = time.monotonic()
        assert job.kill_at <= before <= job.total - job.step and self.process.poll() is None, (
            f"the kill missed the middle of the job: its progress was {before} of {job.total}"
        )
        print(f"    kill -9 of node {victim.id}, {role}, at {before} of {job.total}")
        self.wait("progress without the node", lambda: job.progress() >= before + job.step)
        print(f"    {job.step} more after {time.monotonic() - killed:.1f} s; the node starts again")
        return victim, cpu, memory


@pytest.mark.manual
@pytest.mark.serial
@pytest.mark.timeout(3 * SECONDS)
@pytest.mark.parametrize("name", JOBS)
def test_a_job_survives_the_kill_of_a_broker(cluster, options, name):
    """With -s it prints a table row of measurements for each broker."""
    if name == "kafdrop" and not KAFDROP.is_file():
        pytest.skip("it needs the jar of a release of Kafdrop: set KAFDROP=FILE")
    for program in ("java", "mvn", "curl"):
        if not shutil.which(program):
            pytest.skip(f"it needs {program}")
    for is_kafka in (False, True) if options.compare else (options.kafka,):
        nodes = cluster(3, NODES, kind=Nodes, is_kafka=is_kafka)
        cost = Trial(JOBS[name], nodes).run()
        for node in nodes.nodes:
            node.end()
        print(
            f"| {name} | {'Apache Kafka' if is_kafka else 'Glasslog'} | {cost.seconds:.0f} s "
            f"| {cost.cpu_seconds:.1f} s of CPU | {cost.memory_mib} MiB |"
        )
