"""The requests that growth.py measures, in versions without tagged fields."""
import functools
import struct
import time

import raw

from harness.protocol import wire
from harness.protocol.questions import Reader

PRODUCE, FETCH, LIST_OFFSETS, METADATA = (0, 7), (1, 4), (2, 1), (3, 1)
COMMIT, JOIN, HEARTBEAT, SYNC, LIST_GROUPS = (8, 3), (11, 3), (12, 1), (14, 1), (16, 1)
CREATE_TOPICS, ALTER_CONFIGS, FETCH_IN_SESSION = (19, 2), (44, 0), (1, 7)
LATEST, EARLIEST = -1, -2
WAIT_MS = 900_000
SESSION_MS = 1_800_000


def text(value):
    return struct.pack(">h", len(value)) + value.encode()


def array(rows):
    return struct.pack(">i", len(rows)) + b"".join(rows)


def for_all(topics, fields):
    """topics: {name: indexes}. Each partition gets the same fields."""
    return array([text(name) + array([struct.pack(">i", index) + fields for index in indexes])
                  for name, indexes in topics.items()])


def read_text(reader):
    return reader.take(f"{reader.take('h')}s").decode()


def read_partitions(reader, form):
    """The rows of all topics of a response."""
    rows = []
    for _ in range(reader.take("i")):
        read_text(reader)
        rows += [reader.take(form) for _ in range(reader.take("i"))]
    return rows


@functools.cache
def one_record():
    return raw.batch(1, 100, int(time.time() * 1000))


class Client:
    """One connection. A call raises AssertionError for an error, unless it returns the error."""

    def __init__(self, node):
        self.stream = wire.connect(node.broker, WAIT_MS / 1000)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.stream.close()

    def send(self, api, *fields):
        self.stream.sendall(wire.request(*api, b"".join(fields)))

    def receive(self):
        response = wire.read_frame(self.stream)
        if response is None:
            raise ConnectionError("the broker has closed the connection")
        return Reader(response[4:])

    def ask(self, api, *fields):
        self.send(api, *fields)
        return self.receive()

    def create(self, name, partitions, replicas, configs=()):
        topic = text(name) + struct.pack(">ih", partitions, replicas) + array([])
        topic += array([text(key) + text(value) for key, value in configs])
        response = self.ask(CREATE_TOPICS, array([topic]), struct.pack(">ib", WAIT_MS, 0))
        _, _, _, error = response.take("i"), response.take("i"), read_text(response), response.take("h")
        assert error == 0, f"creating {name}: error {error}"

    def configure_brokers(self, key, value):
        resource = b"\4" + text("") + array([text(key) + b"\0" + text(value)])
        _, _, error = self.ask(ALTER_CONFIGS, array([resource]), b"\0").take("iih")
        assert error == 0, f"setting {key}: error {error}"

    def produce(self, topics):
        """One record to each partition, with acks=all."""
        records = struct.pack(">i", len(one_record())) + one_record()
        response = self.ask(PRODUCE, struct.pack(">hhi", -1, -1, WAIT_MS), for_all(topics, records))
        errors = {row[1] for row in read_partitions(response, "ihqqq")}
        assert errors == {0}, f"producing: errors {errors}"

    def begin_fetch(self, topics, offset):
        """A Fetch of one batch of each partition, which waits until there is one."""
        self.send(FETCH, struct.pack(">iiiib", -1, WAIT_MS, 1, 1 << 30, 0),
                  for_all(topics, struct.pack(">qi", offset, len(one_record()))))

    def end_fetch(self):
        response = self.receive()
        response.take("i")
        for _ in range(response.take("i")):
            name = read_text(response)
            for _ in range(response.take("i")):
                index, error, _, _, _, size = response.take("ihqqii")
                assert error == 0 and size > 0, \
                    f"fetching {name}-{index}: error {error}, {size} bytes"
                response.at += size

    def fetch(self, topics):
        self.begin_fetch(topics, 0)
        self.end_fetch()

    def poll(self, topics=None, offset=0):
        """A Fetch without records that does not wait. With `topics` it opens a session, and otherwise continues it."""
        self.session = (0, 0) if topics else self.session
        response = self.ask(FETCH_IN_SESSION, struct.pack(">iiiibii", -1, 0, 1, 1 << 30, 0, *self.session),
                            for_all(topics or {}, struct.pack(">qqi", offset, -1, 1 << 20)), array([]))
        _, error, session, topic_count = response.take("ihii")
        assert error == 0 and session != 0, f"polling: error {error}, session {session}"
        assert topics or topic_count == 0, "polling: an idle partition has news"
        self.session = (session, self.session[1] + 1)

    def offsets(self, topics, timestamp):
        """The offset of each partition; -1 after an error."""
        response = self.ask(LIST_OFFSETS, struct.pack(">i", -1),
                            for_all(topics, struct.pack(">q", timestamp)))
        return [-1 if error else offset for _, error, _, offset in read_partitions(response, "ihqq")]

    def metadata(self, name=None):
        """[(index, leader, replicas, ISR)] of a topic. Without a name it requests all topics, and
        does not decode them."""
        response = self.ask(METADATA, array([text(name)]) if name else struct.pack(">i", -1))
        if not name:
            return None
        for _ in range(response.take("i")):
            response.take("i"), read_text(response), response.take("ih")  # no broker has a rack
        response.take("iih"), read_text(response), response.take("b")

        def nodes():
            return [response.take("i") for _ in range(response.take("i"))]
        return [(*response.take("hii")[1:], nodes(), nodes()) for _ in range(response.take("i"))]

    def join(self, group):
        """Becomes the only member of a classic group; returns the fields that identify it."""
        subscription = struct.pack(">h", 0) + array([]) + struct.pack(">i", -1)
        assignor = text("range") + struct.pack(">i", len(subscription)) + subscription
        response = self.ask(JOIN, text(group), struct.pack(">ii", SESSION_MS, WAIT_MS), text(""),
                            text("consumer"), array([assignor]))
        _, error, generation = response.take("ihi")
        assert error == 0, f"joining {group}: error {error}"
        _, _, name = read_text(response), read_text(response), read_text(response)
        member = text(group) + struct.pack(">i", generation) + text(name)
        assignment = text(name) + struct.pack(">i", len(subscription)) + subscription
        _, error = self.ask(SYNC, member, array([assignment])).take("ih")
        assert error == 0, f"syncing {group}: error {error}"
        return member

    def heartbeat(self, member):
        """The error code."""
        return self.ask(HEARTBEAT, member).take("ih")[1]

    def commit(self, member, topics):
        response = self.ask(COMMIT, member, struct.pack(">q", -1),
                            for_all(topics, struct.pack(">q", 1) + text("")))
        response.take("i")
        errors = {error for _, error in read_partitions(response, "ih")}
        assert errors == {0}, f"committing: errors {errors}"

    def count_groups(self):
        return self.ask(LIST_GROUPS).take("ihi")[2]
