"""What several tests of storage use: Kafka on our directory, its dump tool, and mounts."""
import contextlib
import ctypes
import errno
import re
import subprocess
import time

import pytest

from harness import place
from harness.broker import Process
from harness.ports import free_port
from harness.protocol import wire

START_SECONDS = 120


class Kafka(Process):
    """Apache Kafka as broker and controller on the directory and address of a broker of ours;
    properties: the file that says so, when there is one."""

    def __init__(self, broker, properties=None):
        self.address, self.data, self.scratch = broker.address, broker.data, broker.scratch
        self.log_path = self.scratch / "kafka.log"
        self.command_line = place.java_command("kafka.Kafka",
                                               str(properties or self.configure()))

    def configure(self):
        path = self.scratch / "kafka.properties"
        controller = f"127.0.0.1:{free_port()}"
        path.write_text("\n".join([
            "process.roles=broker,controller", "node.id=1",
            f"controller.quorum.bootstrap.servers={controller}",
            f"listeners=PLAINTEXT://{self.address},CONTROLLER://{controller}",
            f"advertised.listeners=PLAINTEXT://{self.address},CONTROLLER://{controller}",
            "controller.listener.names=CONTROLLER",
            "listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT",
            # Our broker stays registered until Kafka's session timeout; shorter, to wait less.
            "broker.session.timeout.ms=3000", "broker.heartbeat.interval.ms=500",
            "log.cleaner.dedupe.buffer.size=16777216",
            f"log.dirs={self.data}", "offsets.topic.replication.factor=1", ""]))
        return path

    def command(self):
        return self.command_line

    def wait_for_answer(self):
        """Waits until it has a leader for every partition; it responds to other requests before."""
        deadline = time.monotonic() + START_SECONDS
        while time.monotonic() < deadline:
            self.check_alive()
            if b"Kafka Server started" in self.log_path.read_bytes() or self.answers():
                return
            time.sleep(0.2)
        raise AssertionError(f"Kafka did not start within {START_SECONDS} s:\n{self.log_tail()}")

    def answers(self):
        try:
            wire.api_versions(self.address, timeout=1.0)
            return True
        except (TimeoutError, OSError):
            return False

    def end(self):
        if self.process and self.process.poll() is None:
            self.process.kill()
            self.process.wait()


DUMP = "org.apache.kafka.tools.DumpLogSegments"
# What the tool prints about an invalid file, and the exceptions that it throws.
COMPLAINTS = re.compile(
    r"mismatch|non-?consecutive|not consecutive|out.of.order|corrupt|invalid|isvalid: false|"
    r"exception|could not|cannot|unable|fail|larger than|found indexed offset|missing", re.I)
# The tool expects every file to start at offset 0, so it prints this for all later segments.
SECOND_SEGMENT = re.compile(
    r"Non-consecutive offsets in \S+/0*(\d+)\.log\n\s+-1 is followed by \1\n")
# It also lists the gaps of a compacted log.
GAPS = re.compile(r"Non-consecutive offsets in \S+\n(\s+-?\d+ is followed by \d+\n)+")
# And it finds no timestamp in a batch of which compaction has kept only the header.
EMPTY_BATCHES = re.compile(
    r"Found timestamp mismatch in :\S+\n( +Index timestamp: \d+, log timestamp: -1\n)+")


def dump(files, *options, has_gaps=False):
    """The tool's output, checked line by line. One Java process for all files."""
    command = place.java_command(DUMP, "--files", ",".join(map(str, files)), *options)
    done = subprocess.run(command, capture_output=True, check=False, timeout=150)
    text = done.stdout.decode("utf-8", errors="replace")
    errors = SECOND_SEGMENT.sub("", done.stderr.decode("utf-8", errors="replace"))
    if has_gaps:
        errors = EMPTY_BATCHES.sub("", GAPS.sub("", errors))
    assert done.returncode == 0 and not errors.strip(), (
        f"the dump with {' '.join(options)} ended with status {done.returncode}: "
        f"{errors[-3000:]}")
    lines = text.split("\n")
    wrong = [near(lines, i) for i, line in enumerate(lines)
             if COMPLAINTS.search(without_payload(line))]
    assert not wrong, (
        f"{len(wrong)} complaints of the dump with {' '.join(options)}:\n  "
        + "\n  ".join(wrong[:12]))
    return text


def without_payload(line):
    """Removes the key and value of a record, which may contain any word."""
    line = re.sub(r"isvalid: true", "", line)
    return "" if line.startswith("| ") or " payload: " in line else line


def near(lines, at):
    """A line and the file that it belongs to."""
    for i in range(at, -1, -1):
        if lines[i].startswith("Dumping "):
            return f"{lines[i]}: {lines[at][:300]}"
    return lines[at][:300]


CLONE_NEWNS = 0x20000


def separate_mounts():
    """What this process mounts from now on disappears with it."""
    if ctypes.CDLL(None).unshare(CLONE_NEWNS) != 0:
        pytest.skip("this test mounts file systems: run it as root")
    mount("--make-rprivate", "/")


def mount(*arguments):
    done = subprocess.run(["mount", *map(str, arguments)], capture_output=True, text=True,
                          check=False)
    if done.returncode != 0:
        pytest.skip(f"cannot mount a file system here: {done.stderr.strip()}")


def fill(path):
    """Fills the disk with this file. A large write can fail although smaller ones fit."""
    with open(path, "wb", buffering=0) as file:
        for size in (1 << 20, 1 << 10):
            try:
                while True:
                    file.write(bytes(size))
            except OSError as problem:
                assert problem.errno == errno.ENOSPC, f"cannot fill {path}: {problem}"


@contextlib.contextmanager
def small_disks():
    """Yields a function that mounts a small ext4 for a node, and returns a log directory on it."""
    separate_mounts()
    with contextlib.ExitStack() as undo:
        def add(node, name, megabytes=32):
            image, path = node.scratch / f"{name}.img", node.scratch / name
            with open(image, "wb") as file:
                file.truncate(megabytes << 20)
            subprocess.run(["mkfs.ext4", "-q", "-m0", image], check=True)
            path.mkdir()
            mount("-o", "loop", image, path)
            undo.callback(subprocess.run, ["umount", "--lazy", path], check=False)
            return path / "data"
        yield add


@contextlib.contextmanager
def frozen(directory):
    subprocess.run(["fsfreeze", "-f", directory.parent], check=True)
    try:
        yield
    finally:
        subprocess.run(["fsfreeze", "-u", directory.parent], check=True)
