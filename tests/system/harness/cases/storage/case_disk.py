"""What a broker does when its disk stalls or is full, when it has no file descriptor left, and when
its terminal or its output is closed. The client is the program itself."""
import ctypes
import os
import resource
import signal
import subprocess
import time

from harness.broker import OwnBroker
from harness.outcome import Failure, Skip, check, say

CLONE_NEWNS = 0x20000
WAIT_SECONDS = 60


def run(session):
    binary = session.options.broker_bin
    check(binary, "this test starts brokers: it needs --broker-bin")
    closed_terminal(Node(binary, "hangup"))
    closed_output(Node(binary, "output"))
    few_descriptors(Node(binary, "descriptors"))
    separate_mounts()
    full_disk(Node(binary, "full-disk"))
    stalled_disk(Node(binary, "stalled-disk"))


class Node(OwnBroker):
    """A broker, and the program as its client."""

    def client(self, *arguments):
        return [self.binary, *arguments, "--bootstrap-server", self.address]

    def call(self, *arguments, text=None):
        done = subprocess.run(self.client(*arguments), input=text, capture_output=True, text=True,
                              timeout=WAIT_SECONDS, check=False)
        check(done.returncode == 0, lambda: f"{' '.join(arguments)} failed: {done.stderr}\n"
                                            f"{self.log_tail()}")
        return done.stdout

    def wait_for_log(self, words):
        deadline = time.monotonic() + WAIT_SECONDS
        while words not in self.log_path.read_text(errors="replace"):
            check(time.monotonic() < deadline, lambda: f"the log lacks {words!r}:\n"
                                                       f"{self.log_tail()}")
            self.check_alive()
            time.sleep(0.05)


def closed_terminal(node):
    with node:
        node.process.send_signal(signal.SIGHUP)
        status = node.process.wait(WAIT_SECONDS)
        check(status == 0, f"the broker ended with status {status} after SIGHUP")
        check((node.data / ".kafka_cleanshutdown").exists(), "SIGHUP: no clean shutdown")
    say("  SIGHUP stops the broker cleanly")


def closed_output(node):
    with node:
        node.stop()
        node.process = subprocess.Popen(node.command(), stdin=subprocess.DEVNULL,
                                        stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        node.process.stdout.readline()
        node.process.stdout.close()
        node.wait_for_answer()
        node.call("topic", "create", "orders")  # logged
        node.call("produce", "orders", text="a record\n")
    say("  a broker whose log output was closed goes on")


def few_descriptors(node):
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
    check(before[0] > limit, "the limit of open files of this test is too low")
    with node:
        node.call("topic", "create", "orders", "--partitions", str(partitions))
        for partition in range(partitions):
            node.call("produce", "orders", "--partition", str(partition), text="a record\n")
        got = node.call("consume", "orders", "--from-beginning", "--exit-at-end")
        check(got.count("a record") == partitions, f"{got.count('a record')} of {partitions} "
                                                   "records are there")
    for file in files:
        os.close(file)
    say("  a broker without a free descriptor closes files that it does not need")


def separate_mounts():
    """What this process mounts from now on disappears with it."""
    if ctypes.CDLL(None).unshare(CLONE_NEWNS) != 0:
        raise Skip("this test mounts file systems: run it as root")
    mount("--make-rprivate", "/")


def mount(*arguments):
    done = subprocess.run(["mount", *map(str, arguments)], capture_output=True, text=True,
                          check=False)
    if done.returncode != 0:
        raise Skip(f"cannot mount a file system here: {done.stderr.strip()}")


def full_disk(node):
    node.data.mkdir()
    mount("-t", "tmpfs", "-o", "size=8m", "none", node.data)
    with node:
        node.call("topic", "create", "big")
        node.call("topic", "create", "small")
        line = "x" * 900_000 + "\n"
        refused = subprocess.run(
            node.client("produce", "big", "--batch-bytes", "1000000", "--delivery-timeout", "3000",
                        "--request-timeout", "1000"),
            input=line * 12, capture_output=True, text=True, timeout=WAIT_SECONDS, check=False)
        check(refused.returncode != 0, "10 MB were written to a disk of 8 MB")
        node.wait_for_log("partition big-0 has failed")
        node.wait_for_log("No space left on device; free disk space")
        node.call("produce", "small", text="a record\n")
        node.call("topic", "list")
    subprocess.run(["umount", node.data], check=False)
    say("  a full disk stops only the partition that needs space")


def stalled_disk(node):
    image = node.scratch / "image"
    with open(image, "wb") as file:
        file.truncate(64 << 20)
    if subprocess.run(["mkfs.ext4", "-q", image], check=False).returncode != 0:
        raise Skip("mkfs.ext4 is missing")
    node.data.mkdir()
    mount("-o", "loop", image, node.data)
    (node.data / "lost+found").rmdir()
    with node:
        node.call("topic", "create", "orders")
        subprocess.run(["fsfreeze", "-f", node.data], check=True)
        try:
            producer = subprocess.Popen(node.client("produce", "orders"), stdin=subprocess.PIPE)
            producer.stdin.write(b"a record\n")
            producer.stdin.close()
            node.wait_for_log("have been waiting for")
            check("orders" in node.call("topic", "list"), "the topic is not listed")
            if producer.poll() is not None:
                raise Failure("a record was acknowledged while the disk stalled")
        finally:
            subprocess.run(["fsfreeze", "-u", node.data], check=True)
        check(producer.wait(WAIT_SECONDS) == 0, "the record was not delivered after the stall")
        node.wait_for_log("writes continue")
    subprocess.run(["umount", node.data], check=False)
    say("  a broker responds while its disk stalls, and writes when it continues")
