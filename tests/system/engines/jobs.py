"""The jobs: what each one runs, how its progress is observed, and which broker it depends on.

The scripts are in judges/. Each has failures of its own, and checks its own totals.
"""

import contextlib
import os
import signal
import subprocess
import sys
from pathlib import Path

from harness import place
from harness.ports import free_port
from harness.protocol import wire

KAFDROP = Path(os.environ.get("KAFDROP", "")).resolve()


class Job:
    """One run of a script. Its progress is the sum of the end offsets of the topic `prefix`*."""

    name = prefix = script = None
    total = 0  # the progress of a complete run
    kill_at = 0  # the progress at which a broker is killed
    step = 0  # the progress that the job must then make without this broker

    def __init__(self, cluster, wait):
        self.cluster, self.wait = cluster, wait
        self.log = cluster.scratch / f"{self.name}.log"
        self.port = free_port()

    @classmethod
    def path(cls):
        return place.HERE / "judges" / cls.script

    def environment(self):
        """The scripts keep their downloads in WORK, so that only the first run fetches them."""
        return {
            "BOOTSTRAP": self.cluster.bootstrap(),
            "PORT": str(self.port),
            "KAFDROP": str(KAFDROP),
            "WORK": str(place.installed() / self.path().parent.name),
        }

    @contextlib.contextmanager
    def spawn(self, command, log):
        """A process whose children end with it."""
        with open(log, "wb") as output:
            process = subprocess.Popen(
                command,
                env={**os.environ, **self.environment()},
                stdin=subprocess.DEVNULL,
                stdout=output,
                stderr=subprocess.STDOUT,
                cwd=place.HERE,
                start_new_session=True,
            )
        try:
            yield process
        finally:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(process.pid, signal.SIGKILL)
            process.wait()

    def start(self):
        return self.spawn([self.path(), str(self.total)], self.log)

    def lines(self):
        return self.log.read_text(errors="replace").splitlines()

    def topics(self):
        """{name: Topic}. By a plain socket: an admin client would wait for the killed node."""
        with self.cluster.running()[0].ask() as connection:
            return connection.metadata().topics

    def topic(self):
        return next((name for name in self.topics() if name.startswith(self.prefix)), None)

    def progress(self):
        """-1 while the topic or one of its leaders is missing."""
        ends, topic = [], self.topic()
        for index, leader, *_ in self.cluster.topic(topic):
            if leader < 0 or not self.cluster.node(leader).is_running():
                return -1
            with self.cluster.node(leader).ask() as connection:
                ends.append(connection.high_watermark(topic, index))
        return sum(ends) if ends and None not in ends else -1

    def victim(self):
        """(node, why it matters), or None if there is no such node at the moment."""
        for node, transactional_id, _ in self.cluster.open_transactions():
            return node, f"the coordinator of the open transaction {transactional_id}"
        return None

    def leader(self, topic, index=0):
        partitions = self.cluster.topic(topic)
        return partitions and (
            self.cluster.node(partitions[index][1]),
            f"the leader of {topic}-{index}",
        )


class Streams(Job):
    """The script kills one of its two workers after a quarter."""

    name, script, prefix = "streams", "engines/streams.sh", "sout-"
    total, kill_at, step = 40_000, 20_000, 4000


class Flink(Job):
    """Ten times the default of the script, which would be over within a few checkpoints."""

    name, script, prefix = "flink", "engines/flink.sh", "flink-out-"
    total, kill_at, step = 200_000, 80_000, 20_000


class Connect(Job):
    """The script kills its worker at the first line of the copy, and allows two minutes for the
    rest."""

    name, script, prefix = "connect", "engines/connect.sh", "lines-"
    total, kill_at, step = 40_000, 10_000, 4000

    def victim(self):
        return self.leader(self.topic())


class Registry(Job):
    """The script creates its topic when the registry runs, and then registers schemas and
    produces."""

    name, script, prefix = "registry", "engines/registry.sh", "orders-"
    total, kill_at, step = 200, 0, 200

    def environment(self):
        # The script checks the order of the records, which only an idempotent producer keeps in a
        # retry.
        return {**super().environment(), "CLIENT": "enable.idempotence=true"}

    def start(self):
        return self.spawn([self.path()], self.log)

    def victim(self):
        return self.leader("kafkasql-journal")


class Kafdrop(Job):
    """Progress is the number of finished checks.

    The first nine require three brokers with all replicas in sync, also on Apache Kafka. The next
    ten read, search and add records, and use transactions and a group."""

    name, script, prefix = "kafdrop", "kafdrop/check.py", "kafdrop-check-"
    total, kill_at, step = 26, 9, 10

    @contextlib.contextmanager
    def start(self):
        place.kcat_command()
        log = self.log.with_name("kafdrop-server.log")
        with self.spawn([self.path().with_name("start.sh")], log) as server:

            def listens():
                assert server.poll() is None, f"Kafdrop has ended: {log.read_text()[-1500:]}"
                with contextlib.suppress(OSError), wire.connect(f"127.0.0.1:{self.port}", 1):
                    return True
                return False

            self.wait("Kafdrop", listens)
            command = [
                sys.executable,
                "-B",
                "-m",
                "judges.kafdrop.check",
                self.cluster.bootstrap(),
                f"http://127.0.0.1:{self.port}",
            ]
            with self.spawn(command, self.log) as process:
                yield process

    def progress(self):
        return sum(line.startswith(("ok ", "FAILED ")) for line in self.lines())

    def victim(self):
        """Partitions 0 and 1 have records. Node 1 must stay: some requests go only to it."""
        topic = self.topic()[:-1] + "a"
        return next(found for index in (0, 1) if (found := self.leader(topic, index))[0].id != 1)


JOBS = {job.name: job for job in (Streams, Flink, Connect, Registry, Kafdrop)}
