"""What a broker does when its disk stalls or is full, when it has no file descriptor left, and when
its terminal or its output is closed. The client is the program itself."""
import os
import resource
import signal
import subprocess
import time

import pytest
from storage.common import mount, separate_mounts

from harness.broker import Broker

WAIT_SECONDS = 60


@pytest.fixture
def node(cluster):
    """A node that is not started yet."""
    return cluster(kind=Node, start=False)


class Node(Broker):
    """A broker, and the program as its client."""

    def client(self, *arguments):
        return [self.binary, *arguments, "--bootstrap-server", self.address]

    def call(self, *arguments, text=None):
        done = subprocess.run(self.client(*arguments), input=text, capture_output=True, text=True,
                              timeout=WAIT_SECONDS, check=False)
        assert done.returncode == 0, (
            f"{' '.join(arguments)} failed: {done.stderr}\n"
            f"{self.log_tail()}")
        return done.stdout

    def wait_for_log(self, words):
        deadline = time.monotonic() + WAIT_SECONDS
        while words not in self.log_path.read_text(errors="replace"):
            assert time.monotonic() < deadline, (
                f"the log lacks {words!r}:\n"
                f"{self.log_tail()}")
            self.check_alive()
            time.sleep(0.05)


def test_sighup_stops_the_broker_cleanly(node):
    node.start()
    node.process.send_signal(signal.SIGHUP)
    status = node.process.wait(WAIT_SECONDS)
    assert status == 0, f"the broker ended with status {status} after SIGHUP"
    assert (node.data / ".kafka_cleanshutdown").exists(), "SIGHUP: no clean shutdown"


def test_a_broker_continues_when_its_output_is_closed(node):
    node.start()
    node.stop()
    node.process = subprocess.Popen(node.command(), stdin=subprocess.DEVNULL,
                                    stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    node.process.stdout.readline()
    node.process.stdout.close()
    node.wait_for_answer()
    node.call("topic", "create", "orders")  # logged
    node.call("produce", "orders", text="a record\n")


def test_a_broker_without_a_free_descriptor_closes_files(node):
    """The broker inherits open files, so that it has fewer left than its limit."""
    limit, inherited, partitions = 200, 120, 100
    files = [os.open("/dev/null", os.O_RDONLY) for _ in range(inherited)]
    before = resource.getrlimit(resource.RLIMIT_NOFILE)

    def launch():
        with open(node.log_path, "ab") as log:
            node.process = subprocess.Popen(
                node.command(), stdin=subprocess.DEVNULL, stdout=log, stderr=subprocess.STDOUT,
                pass_fds=files,
                preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_NOFILE, (limit, limit)))

    node.launch = launch
    assert before[0] > limit, "the limit of open files of this test is too low"
    node.start()
    node.call("topic", "create", "orders", "--partitions", str(partitions))
    for partition in range(partitions):
        node.call("produce", "orders", "--partition", str(partition), text="a record\n")
    got = node.call("consume", "orders", "--from-beginning", "--exit-at-end")
    assert got.count("a record") == partitions, (
        f"{got.count('a record')} of {partitions} "
        "records are there")
    for file in files:
        os.close(file)


def test_a_full_disk_refuses_producers_until_a_topic_is_deleted(node):
    separate_mounts()
    node.data.mkdir()
    mount("-t", "tmpfs", "-o", "size=8m", "none", node.data)
    node.start()
    node.call("topic", "create", "big")
    node.call("topic", "create", "small")
    line = "x" * 900_000 + "\n"
    refused = subprocess.run(
        node.client("produce", "big", "--batch-bytes", "1000000", "--delivery-timeout", "3000",
                    "--request-timeout", "1000"),
        input=line * 12, capture_output=True, text=True, timeout=WAIT_SECONDS, check=False)
    assert refused.returncode != 0, "10 MB were written to a disk of 8 MB"
    node.call("topic", "delete", "big")
    node.call("produce", "small", "--batch-bytes", "1000000", "--delivery-timeout", "20000",
              text=line * 3)
    assert "has failed" not in node.log(), "a write has used up the reserve"
    node.call("topic", "list")
    node.stop()
    subprocess.run(["umount", node.data], check=False)


def test_a_broker_responds_while_its_disk_stalls(node):
    separate_mounts()
    image = node.scratch / "image"
    with open(image, "wb") as file:
        file.truncate(64 << 20)
    if subprocess.run(["mkfs.ext4", "-q", image], check=False).returncode != 0:
        pytest.skip("mkfs.ext4 is missing")
    node.data.mkdir()
    mount("-o", "loop", image, node.data)
    (node.data / "lost+found").rmdir()
    node.start()
    node.call("topic", "create", "orders")
    subprocess.run(["fsfreeze", "-f", node.data], check=True)
    try:
        producer = subprocess.Popen(node.client("produce", "orders"), stdin=subprocess.PIPE)
        producer.stdin.write(b"a record\n")
        producer.stdin.close()
        node.wait_for_log("has stalled")
        assert "orders" in node.call("topic", "list"), "the topic is not listed"
        if producer.poll() is not None:
            raise AssertionError("a record was acknowledged while the disk stalled")
    finally:
        subprocess.run(["fsfreeze", "-u", node.data], check=True)
    assert producer.wait(WAIT_SECONDS) == 0, "the record was not delivered after the stall"
    node.wait_for_log("responds again")
    node.stop()
    subprocess.run(["umount", node.data], check=False)
