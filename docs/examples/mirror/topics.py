"""A topic on one of the two clusters, and the ways in which the example reads it."""
import contextlib
import time

from confluent_kafka import Consumer, KafkaError, KafkaException, TopicPartition
from confluent_kafka.admin import AdminClient, NewTopic
from orders import PARTITIONS, order

from kit.processes import Failure

SILENCE_SECONDS_MAX = 180


class Topic:
    def __init__(self, example, cluster, servers, name):
        self.name, self._example, self._label = name, example, f"{name} on {cluster}"
        self._settings = example.settings({"bootstrap.servers": servers})
        self._admin = AdminClient(self._settings)
        self._counter, self._count = None, 0

    def __str__(self):
        return self._label

    def _consumer(self, group, more=None):
        return Consumer({**self._settings, "group.id": group, "enable.auto.commit": False,
                         "isolation.level": "read_committed", "fetch.queue.backoff.ms": 10,
                         **(more or {})})

    def _partitions(self, *offset):
        return [TopicPartition(self.name, index, *offset) for index in range(PARTITIONS)]

    def create(self):
        self._admin.create_topics([NewTopic(self.name, PARTITIONS)])[self.name].result()

    def write(self, producer, numbers):
        for start in range(0, len(numbers), 50_000):  # half of what the producer's queue holds
            for number in numbers[start:start + 50_000]:
                producer.produce(self.name, **order(number))
            if producer.flush(SILENCE_SECONDS_MAX):
                raise Failure(f"{self} has not acknowledged the orders in {SILENCE_SECONDS_MAX} s")

    def count(self):
        """How many committed records have arrived so far."""
        if not self._counter and self.name in self._admin.list_topics(timeout=60).topics:
            self._counter = self._consumer("unused")
            self._counter.assign(self._partitions(0))
        while self._counter and (batch := self._counter.consume(10_000, 0.01)):
            self._count += sum(not record.error() for record in batch)
        return self._count

    def committed(self, group):
        """The offset of `group` in each partition; negative where it has not committed one."""
        with contextlib.closing(self._consumer(group)) as consumer:
            return [each.offset for each in consumer.committed(self._partitions(), 60)]

    def ends(self):
        with contextlib.closing(self._consumer("unused")) as consumer:
            return [consumer.get_watermark_offsets(each, 60)[1] for each in self._partitions()]

    def read(self, group=None):
        """Yields the records up to the end. A group starts at its offsets, and commits at the end."""
        more = {"enable.partition.eof": True, "auto.offset.reset": "earliest"}
        with contextlib.closing(self._consumer(group or "unused", more)) as consumer:
            if group:
                consumer.subscribe([self.name])
            else:
                consumer.assign(self._partitions(0))
            yield from self._until_the_end(consumer)
            if group:
                consumer.commit(asynchronous=False)

    def _until_the_end(self, consumer):
        ended, last_arrival = set(), time.monotonic()
        while len(ended) < PARTITIONS:
            self._example.tend()
            if batch := consumer.consume(10_000, 0.1):
                last_arrival = time.monotonic()
            elif time.monotonic() > last_arrival + SILENCE_SECONDS_MAX:
                raise Failure(f"{self} has returned nothing for {SILENCE_SECONDS_MAX} s")
            for record in batch:
                if not record.error():
                    yield record
                elif record.error().code() == KafkaError._PARTITION_EOF:
                    ended.add(record.partition())
                else:
                    raise KafkaException(record.error())
