#!/usr/bin/env python3
"""Measures how long a group of 1,000 members on 1,000 partitions needs for a stable assignment.

The members are coroutines with a connection each, which send group requests and fetch no records.
The time ends when all members have the same generation or epoch, and even shares of all partitions.
"""
import asyncio
import resource
import struct
import time

import measurement  # It comes first, because it makes the harness importable.

from harness import admins
from harness.cluster import random_id
from harness.protocol import wire
from harness.protocol.questions import Reader, compact_text, varint
from harness.waiting import eventually

JOIN, HEARTBEAT, LEAVE, SYNC, CONSUMER_HEARTBEAT = (11, 6), (12, 4), (13, 4), (14, 4), (68, 1)
ILLEGAL_GENERATION, REBALANCE_IN_PROGRESS, MEMBER_ID_REQUIRED = 22, 27, 79
NULL = NO_TAGS = b"\0"
TOPIC = "wide"
# The defaults of Kafka's Java client.
SESSION_MS, REBALANCE_MS, HEARTBEAT_SECONDS = 45_000, 300_000, 3
LIMIT_SECONDS = 300


def run(cluster, options, _scratch):
    count = options.count(1000)
    _, most = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (most, most))
    config = {"offsets.topic.replication.factor": 1, "offsets.topic.num.partitions": 1}
    nodes = cluster(1, config, is_kafka=options.kafka)
    node = nodes.node(1)
    with node.ask() as connection:
        eventually(lambda: connection.coordinator("any") and connection.committed("any") == {},
                   "there is no coordinator")
    create_topic(node, count)
    # The first round also warms up the broker.
    for number in (1, 2):
        for kind in (ClassicMember, ConsumerMember):
            asyncio.run(measure(node, kind, f"{kind.protocol}-{number}", count))


def create_topic(node, count):
    """Returns when the logs exist, so that their creation is not measured."""
    with admins.connect(node.broker) as admin:
        admin.create(TOPIC, count)
    deadline = time.monotonic() + LIMIT_SECONDS
    while len(list(node.data.glob(f"{TOPIC}-*/*.log"))) < count:
        assert time.monotonic() < deadline, "the broker has not created the logs"
        time.sleep(1)


async def measure(node, kind, group, count):
    members = [kind(group, count, await asyncio.open_connection(*node.broker.split(":")))
               for _ in range(count)]
    tasks = [asyncio.create_task(member.run()) for member in members]
    print(f"  {group}, {count} members join: {await time_to_stable(node, members, tasks)}")
    members.pop().leaving.set()
    print(f"  {group}, one leaves: {await time_to_stable(node, members, tasks)}")
    for member in members:
        member.leaving.set()
    await asyncio.wait_for(asyncio.gather(*tasks), LIMIT_SECONDS)


async def time_to_stable(node, members, tasks):
    began, cpu = time.monotonic(), node.cpu_seconds()
    while not is_stable(members):
        for task in filter(asyncio.Task.done, tasks):
            task.result()
        assert time.monotonic() < began + LIMIT_SECONDS, f"not stable after {LIMIT_SECONDS} s"
        await asyncio.sleep(0.05)
    return (f"stable after {time.monotonic() - began:.1f} s, "
            f"broker CPU {node.cpu_seconds() - cpu:.2f} s")


def is_stable(members):
    sizes = {len(member.owned) for member in members}
    return (len({member.epoch for member in members}) == 1 and max(sizes) <= min(sizes) + 1
            and sorted(p for member in members for p in member.owned)
            == list(range(members[0].partition_count)))


def ints(*values):
    return struct.pack(f">{len(values)}i", *values)


def array(rows):
    return varint(len(rows) + 1) + b"".join(rows)


def compact_bytes(value):
    return varint(len(value) + 1) + value


def read_bytes(reader):
    return reader.take(f"{reader.varint() - 1}s")


class RawMember:
    def __init__(self, group, partition_count, connection):
        self.group, self.partition_count = group, partition_count
        self.input, self.output = connection
        self.id, self.epoch, self.owned = "", 0, []
        self.leaving = asyncio.Event()

    async def ask(self, api, *fields, allowed=()):
        """(error code, the rest of the response). Every request begins with the group id."""
        body = b"".join([compact_text(self.group), *fields, NO_TAGS])
        self.output.write(wire.request(*api, body, flexible=True))
        size = int.from_bytes(await self.input.readexactly(4), "big")
        answer = Reader(await self.input.readexactly(size))
        answer.take("i")
        answer.tags()
        _, error = answer.take("ih")
        assert error in (0, *allowed), f"error {error} for API key {api[0]}"
        return error, answer

    async def run(self):
        while not self.leaving.is_set():
            pause = await self.step()
            try:
                await asyncio.wait_for(self.leaving.wait(), pause)
            except TimeoutError:
                continue
        await self.leave()
        self.output.close()


class ClassicMember(RawMember):
    protocol = "classic"
    # Subscriptions and assignments of version 0 begin with the same bytes.
    ONE_TOPIC = struct.pack(">hih", 0, 1, len(TOPIC)) + TOPIC.encode()

    async def step(self):
        """Returns the seconds until the next step."""
        error = await (self.heartbeat() if self.owned else self.join())
        if error:
            self.owned = []
        return 0 if error else HEARTBEAT_SECONDS

    async def ask_as_member(self, api, *fields):
        return await self.ask(api, ints(self.epoch), compact_text(self.id), NULL, *fields,
                              allowed=(ILLEGAL_GENERATION, REBALANCE_IN_PROGRESS))

    async def heartbeat(self):
        return (await self.ask_as_member(HEARTBEAT))[0]

    async def join(self):
        assignor = compact_text("roundrobin") + compact_bytes(self.ONE_TOPIC + ints(-1)) + NO_TAGS
        error, answer = await self.ask(
            JOIN, ints(SESSION_MS, REBALANCE_MS), compact_text(self.id), NULL,
            compact_text("consumer"), array([assignor]), allowed=(MEMBER_ID_REQUIRED,))
        self.epoch, _, _, self.id = answer.take("i"), answer.text(), answer.text(), answer.text()
        ids = answer.array(lambda row: (row.text(), row.text(), read_bytes(row), row.tags())[0])
        return error or await self.sync(ids)

    async def sync(self, ids):
        """Only the leader has received `ids`."""
        rows = []
        for index, member_id in enumerate(ids):
            share = range(index, self.partition_count, len(ids))
            rows.append(compact_text(member_id)
                        + compact_bytes(self.ONE_TOPIC + ints(len(share), *share, -1)) + NO_TAGS)
        error, answer = await self.ask_as_member(SYNC, array(rows))
        share = read_bytes(answer)[len(self.ONE_TOPIC) + 4:-4]
        self.owned = [partition for partition, in struct.iter_unpack(">i", share)]
        return error

    async def leave(self):
        await self.ask(LEAVE, array([compact_text(self.id) + NULL + NO_TAGS]))


class ConsumerMember(RawMember):
    protocol = "consumer"
    unreported = array([])  # the owned partitions, if they changed after the last heartbeat

    async def step(self):
        """Like Kafka's clients, acknowledges a new assignment at once."""
        self.id = self.id or random_id()
        answer = await self.heartbeat(self.epoch)
        answer.text(), answer.text()
        self.epoch, interval_ms, has_assignment = answer.take("iib")
        self.unreported = NULL
        if has_assignment > 0:
            begin = answer.at
            topics = answer.array(
                lambda row: (row.uuid(), row.array(lambda one: one.take("i")), row.tags())[1])
            owned = sorted(sum(topics, []))
            if owned != self.owned:
                self.owned, self.unreported = owned, answer.data[begin:answer.at]
                return 0
        return interval_ms / 1000

    async def heartbeat(self, epoch):
        unchanged = ints(-1) + NULL
        subscription = unchanged if epoch else ints(REBALANCE_MS) + array([compact_text(TOPIC)])
        return (await self.ask(CONSUMER_HEARTBEAT, compact_text(self.id), ints(epoch), NULL, NULL,
                               subscription, NULL, NULL, self.unreported))[1]

    async def leave(self):
        await self.heartbeat(-1)


if __name__ == "__main__":
    measurement.main(run, __doc__)
