"""The dead-letter queues of share groups (KIP-1191). With --bootstrap, the parts that change no
broker also run on Apache Kafka 4.4."""
import pytest
from confluent_kafka import Consumer, TopicPartition
from queues import common
from queues.common import Cli, wait_until

TOPIC_NAME = "errors.deadletterqueue.topic.name"
COPY = "errors.deadletterqueue.copy.record.enable=true"
ENABLE = "errors.deadletterqueue.group.enable=true"
REJECTED = "Offset rejected by client."
EXHAUSTED = "Offset delivery count exceeded the threshold."
KEYLESS = "-"
CONFIG = {**common.broker_config(), "group.share.assignment.interval.ms": 0,
          "group.share.heartbeat.interval.ms": 100, "group.share.min.heartbeat.interval.ms": 100}
UPGRADE = ("quorum", "upgrade", "--release-version", "4.4")


@pytest.fixture
def cli(cluster):
    """The command, for a node with dead-letter queues."""
    nodes = cluster(1, CONFIG)
    nodes.run(*UPGRADE)
    return Cli(nodes.binary, nodes.bootstrap())


@pytest.fixture
def any_cli(request, options):
    """The same, or the command for the broker of --bootstrap."""
    if options.bootstrap:
        return Cli(request.getfixturevalue("glasslog").path, options.bootstrap)
    return request.getfixturevalue("cli")


def test_an_older_release_version_advises_the_upgrade(cluster):
    nodes = cluster(1, CONFIG)
    early = nodes.run("config", "set", "--group", "early", f"{TOPIC_NAME}=dlq.early", code=None)
    assert " ".join(UPGRADE) in early.stderr


class Queue:
    """A topic and a group of one name. All records are in the last of four partitions."""

    def __init__(self, cli, name, values, target, *settings):
        self.cli, self.name, self.target = cli, name, target
        cli.run("topic", "create", name, "--partitions", 4)
        producer = common.Producer({"bootstrap.servers": cli.servers, "compression.type": "zstd"})
        for value in values:
            producer.produce(name, value, key=None if value == KEYLESS else f"key-{value[0]}",
                             partition=3, headers={"own": "1"})
        common.flush(producer)
        cli.run("config", "set", "--group", name, "share.auto.offset.reset=earliest",
                "share.delivery.count.limit=2", f"{TOPIC_NAME}={target}", *settings)

    def finish(self, values, how):
        self.cli.check_consumes(self.name, self.name, values, "--acknowledge", how)

    def letters(self):
        """(partition, key, value, headers) of each, when the group has finished all records."""
        def lag():
            rows = self.cli.json("group", "describe", self.name)["partitions"]
            return [row["lag"] for row in rows if row["partition"] == 3]
        wait_until(lambda: lag() == [0], lambda: f"the lag of {self.name} is {lag()}")
        consumer = Consumer({"bootstrap.servers": self.cli.servers, "group.id": "unused",
                             "enable.auto.commit": False, "enable.partition.eof": True})
        found = []
        for index in consumer.list_topics(self.target).topics[self.target].partitions:
            consumer.assign([TopicPartition(self.target, index, 0)])
            while not (record := consumer.poll(common.WAIT_SECONDS)).error():
                found.append((index, record.key(), record.value(),
                              [(key, value.decode()) for key, value in record.headers()]))
        consumer.close()
        return found

    def headers(self, offset, count, cause):
        values = {"topic": self.name, "partition": 3, "offset": offset, "group": self.name,
                  "delivery.count": count, "message": cause}
        return [(f"__dlq.errors.{key}", str(value)) for key, value in values.items()]

    def check_letters(self, expected):
        found = self.letters()
        assert found == expected, f"{self.target} has {found}, not {expected}"


def create_target(cli, name, *settings):
    flags = [word for setting in settings for word in ("--config", setting)]
    cli.run("topic", "create", name, "--partitions", 2, *flags)


def test_headers_describe_the_record(any_cli):
    create_target(any_cli, "dlq.headers", ENABLE)
    queue = Queue(any_cli, "headers", "abc", "dlq.headers")
    queue.finish("a", "reject")
    queue.finish("b", "accept")
    queue.finish("cc", "release")
    queue.check_letters([(1, None, None, queue.headers(0, 1, REJECTED)),
                         (1, None, None, queue.headers(2, 2, EXHAUSTED))])


def test_a_letter_can_copy_the_record(any_cli):
    create_target(any_cli, "dlq.copies", ENABLE)
    queue = Queue(any_cli, "copies", "ab", "dlq.copies", COPY)
    queue.finish("ab", "reject")
    queue.check_letters([(1, b"key-a", b"a", queue.headers(0, 1, REJECTED)),
                         (1, b"key-b", b"b", queue.headers(1, 1, REJECTED))])


def test_an_oversized_copy_is_handled(any_cli):
    create_target(any_cli, "dlq.oversized", ENABLE, "max.message.bytes=2000")
    queue = Queue(any_cli, "oversized", ["a" * 5000], "dlq.oversized", COPY)
    queue.finish(["a" * 5000], "reject")
    queue.check_letters([(1, None, None, queue.headers(0, 1, REJECTED))])


def test_forbidden_topics_get_no_letters(any_cli):
    create_target(any_cli, "no-prefix", ENABLE)
    create_target(any_cli, "dlq.disabled")
    create_target(any_cli, "dlq.compacted", ENABLE, "cleanup.policy=compact")
    for target in ("no-prefix", "dlq.disabled", "dlq.compacted", "dlq.missing"):
        queue = Queue(any_cli, f"to-{target}", "a", target)
        queue.finish("a", "reject")
        queue.check_letters([])
    assert any_cli.call("config", "set", "--group", "g",
                        f"{TOPIC_NAME}=__consumer_offsets").returncode, \
        "an internal topic was accepted"


def test_a_rejected_letter_does_not_lose_the_others(cli):
    """Only the letter that the topic cannot accept is lost, not its batch."""
    create_target(cli, "dlq.keys", ENABLE, "cleanup.policy=compact")
    create_target(cli, "dlq.segments", ENABLE, "segment.bytes=1048576", "max.message.bytes=8000000")
    large = ["a" * 400_000, "b" * 400_000, "c" * 400_000]
    for name, values, copied in (("keys", ["a", "b", KEYLESS, "d"], ["a", "b", "d"]),
                                 ("segments", large, large)):
        queue = Queue(cli, name, values, f"dlq.{name}", COPY)
        queue.finish(values, "reject")
        found = [value.decode() for _, _, value, _ in queue.letters()]
        assert found == copied, f"dlq.{name} has {len(found)} copies, not {len(copied)}"


def test_a_group_may_read_its_own_letters(cli):
    """A letter about a letter would be delivered and rejected without end."""
    queue = Queue(cli, "dlq.own", "a", "dlq.own")
    cli.run("config", "set", "--topic", "dlq.own", ENABLE)
    queue.finish("a", "reject")
    queue.check_letters([(3, b"key-a", b"a", [("own", "1")])])


def test_a_group_is_reset_while_letters_are_pending(cli):
    """A leader that waits for a letter must notice that the offsets have been reset."""
    create_target(cli, "dlq.reset", ENABLE)
    queue = Queue(cli, "reset", "abc", "dlq.reset")
    cli.run("config", "set", "--all-clients", "producer_byte_rate=1")
    queue.finish("a", "reject")
    queue.finish("b", "reject")  # its letter is throttled
    cli.run("group", "reset", "reset", "--topic", "reset", "--to-latest", "--execute")
    found = cli.call("consume", "reset", "--share", "reset", "--timeout", 1500).stdout
    assert not found, f"delivered after the reset: {found}"


def test_the_broker_creates_the_topic_for_letters(cli):
    answer = cli.call("config", "set", "--broker", 1,
                      "errors.deadletterqueue.auto.create.topics.enable=true")
    assert not answer.returncode and "no effect" not in answer.stderr, answer.stderr
    queue = Queue(cli, "created", "a", "dlq.created")
    queue.finish("a", "reject")
    queue.check_letters([(0, None, None, queue.headers(0, 1, REJECTED))])
    create_target(cli, "dlq.col_lides")
    queue = Queue(cli, "collides", "a", "dlq.col.lides")
    queue.finish("a", "reject")
    queue.check_letters([])
