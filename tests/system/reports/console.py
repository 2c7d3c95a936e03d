"""The producer and the consumer on the command line that belong to the broker under test.

With Glasslog these are `glasslog produce` and `glasslog consume`, and with Apache Kafka its console
tools. So a test compares our client with the Java client.
"""
import contextlib
import subprocess
import tempfile

from harness import place
from harness.protocol.requests import WAIT_SECONDS

# The interval at which our commands refresh their metadata.
METADATA_AGE = "metadata.max.age.ms=10000"


class Command:
    """A running command. Its output is in files, so it never waits for a reader."""

    def __init__(self, words, output, errors):
        self.files = output, errors
        self.process = subprocess.Popen(words, stdin=subprocess.PIPE, stdout=output, stderr=errors)

    def write(self, lines):
        self.process.stdin.write(b"".join(line + b"\n" for line in lines))
        self.process.stdin.flush()

    def lines(self):
        with open(self.files[0].name, "rb") as output:
            return output.read().splitlines()

    def errors(self):
        with open(self.files[1].name, encoding="utf-8", errors="replace") as errors:
            return errors.read()

    def finish(self):
        """Ends its input, and returns its exit status."""
        self.process.stdin.close()
        return self.process.wait(WAIT_SECONDS)


@contextlib.contextmanager
def _running(site, words):
    with tempfile.NamedTemporaryFile(dir=site.scratch) as output, \
            tempfile.NamedTemporaryFile(dir=site.scratch) as errors:
        command = Command(words, output, errors)
        try:
            yield command
        finally:
            command.process.kill()
            command.process.wait()


def _tool(site, name, topic):
    return place.java_command(f"org.apache.kafka.tools.{name}", "--bootstrap-server", site.address,
                              "--topic", topic, "--command-property", METADATA_AGE)


def _verb(site, name, topic):
    return [site.node.cluster.binary, name, topic, "-b", site.address, "--request-timeout", "30000"]


def producer(site, topic, acks="all", delivery_ms=120_000, is_keyed=False):
    """is_keyed: lines are KEY:VALUE."""
    if not site.node.is_kafka:
        return _running(site, [*_verb(site, "produce", topic), "--acks", acks,
                               "--delivery-timeout", str(delivery_ms),
                               *(["--key-separator", ":"] if is_keyed else [])])
    return _running(site, [
        *_tool(site, "ConsoleProducer", topic), "--request-required-acks", acks, "--timeout", "5",
        "--message-send-max-retries", "1000", "--request-timeout-ms", str(delivery_ms // 2),
        "--command-property", f"delivery.timeout.ms={delivery_ms}",
        "--reader-property", "key.separator=:", "--reader-property", f"parse.key={is_keyed}"])


def consumer(site, topic, *options):
    """options: those that both consumers have: --from-beginning, --max-messages N, --group NAME."""
    if site.node.is_kafka:
        return _running(site, [*_tool(site, "consumer.ConsoleConsumer", topic), *options])
    return _running(site, [*_verb(site, "consume", topic), *options])


def read(site, topic, count):
    """The first `count` values of a topic."""
    with consumer(site, topic, "--from-beginning", "--max-messages", str(count)) as command:
        command.finish()
        return command.lines()


def describe_group(site, group):
    """What the command prints about the offsets of a group, with its errors."""
    if site.node.is_kafka:
        words = place.java_command("org.apache.kafka.tools.consumer.group.ConsumerGroupCommand",
                                   "--bootstrap-server", site.address, "--describe",
                                   "--group", group)
    else:
        words = [site.node.cluster.binary, "group", "describe", group, "-b", site.address]
    with _running(site, words) as command:
        command.finish()
        return b"\n".join(command.lines()).decode(errors="replace") + command.errors()
