"""Single requests, without the retries and checks of a client. kafka-python encodes them.

Fields have the names of Kafka's schemas in snake case; a struct is given as a dict.
"""
import time

from kafka.protocol import admin, consumer, metadata, producer
from kafka.record import MemoryRecords
from kafka.record.default_records import DefaultRecordBatchBuilder

from harness.protocol import wire
from harness.waiting import now_ms

WAIT_SECONDS = 30
TOPIC, BROKER = 2, 4
SET, DELETE, APPEND = 0, 1, 2
GZIP = 1
# The leader or the coordinator is not ready, or the previous transaction has not ended.
NOT_YET = {3, 5, 6, 14, 15, 16, 51, 78}


def message_class(name):
    return next(getattr(module, name) for module in (admin, consumer, metadata, producer)
                if hasattr(module, name))


def _built(struct, fields):
    for name, value in fields.items():
        if struct.fields[name].is_struct_array() and value is not None:
            fields[name] = [_built(struct.fields[name].data_class, dict(row)) for row in value]
    return struct(**fields)


def batch(records, timestamp=None, codec=0, sender=(-1, -1, -1), is_transactional=False):
    """records: (key, value) each. sender: producer id, epoch and first sequence."""
    builder = DefaultRecordBatchBuilder(2, codec, is_transactional, *sender, 1 << 30)
    for delta, (key, value) in enumerate(records):
        builder.append(delta, timestamp or now_ms(), key, value, [])
    return bytes(builder.build())


def records_in(data):
    """The records of the complete batches in a response, without markers."""
    return [record for one in MemoryRecords(bytes(data or b"")) if not one.is_control_batch
            for record in one]


def until(attempt, text, seconds=WAIT_SECONDS):
    """The first true result of `attempt`."""
    deadline = time.monotonic() + seconds
    while not (result := attempt()):
        assert time.monotonic() < deadline, text
        time.sleep(0.05)
    return result


def plain(*values, **options):
    """A batch of records without keys."""
    return batch([(None, value) for value in values], **options)


def holds_within(seconds, fact):
    try:
        return until(fact, "", seconds)
    except AssertionError:
        return False


def settled(attempt):
    """The first result of `attempt` whose error_code is final."""
    def final():
        result = attempt()
        return None if result.error_code in NOT_YET else [result]
    return until(final, "the leader or coordinator does not become ready")[0]


class Peer:
    """Requests to one node, each on a new connection."""

    produce_version = 12

    def __init__(self, node, source=None):
        self.address, self.source = node.address, source

    def ask(self, api, version, **fields):
        request = _built(message_class(api + "Request"), fields)
        request.API_VERSION = version
        request.with_header(1, "reports")
        answer = wire.ask(self.address, request.encode(header=True, framed=True), WAIT_SECONDS, self.source)
        assert answer is not None, f"the broker closed the connection at {api}"
        return message_class(api + "Response").decode(answer, version=version, header=True)

    def create(self, topic, configs=None, partitions=1):
        """All partitions are on node 1."""
        settings = [{"name": key, "value": str(value)} for key, value in (configs or {}).items()]
        row = self.ask("CreateTopics", 4, timeout_ms=WAIT_SECONDS * 1000, topics=[{
            "name": topic, "num_partitions": -1, "replication_factor": -1,
            "assignments": [{"partition_index": p, "broker_ids": [1]} for p in range(partitions)],
            "configs": settings}]).topics[0]
        assert row.error_code == 0, f"CreateTopics: {row.error_code} {row.error_message}"
        self.offset(topic, -1)
        return topic

    def delete(self, topic):
        """The error code."""
        return self.ask("DeleteTopics", 3, topic_names=[topic],
                        timeout_ms=WAIT_SECONDS * 1000).responses[0].error_code

    def try_alter(self, resource, key, value, operation=SET):
        """resource: TOPIC or BROKER, and its name. Returns the error code."""
        return self.ask("IncrementalAlterConfigs", 1, resources=[{
            "resource_type": resource[0], "resource_name": resource[1],
            "configs": [{"name": key, "config_operation": operation, "value": value}],
        }]).responses[0].error_code

    def alter(self, resource, key, value):
        """Sets a value, or deletes it if it is None, and waits until the node describes that."""
        before = self.config(resource, key)
        error = self.try_alter(resource, key, value, DELETE if value is None else SET)
        assert error == 0, f"{key}={value}: error {error}"
        until(lambda: self.config(resource, key) != before, f"{key}={value} is not described")

    def config(self, resource, key):
        rows = self.ask("DescribeConfigs", 4, resources=[{
            "resource_type": resource[0], "resource_name": resource[1],
            "configuration_keys": [key]}]).results[0].configs
        return rows[0].value if rows else None

    def try_produce(self, topic, data, partition=0, transactional_id=None):
        """The response for the partition."""
        rows = [{"name": topic, "partition_data": [{"index": partition, "records": data}]}]
        return settled(lambda: self.ask(
            "Produce", self.produce_version, transactional_id=transactional_id, acks=-1,
            timeout_ms=20_000, topic_data=rows).responses[0].partition_responses[0])

    def produce(self, topic, data, partition=0, transactional_id=None):
        """The offset of the batch."""
        row = self.try_produce(topic, data, partition, transactional_id)
        assert row.error_code == 0, f"Produce: error {row.error_code}"
        return row.base_offset

    def fetch(self, topic, offsets, bytes_max=1 << 24, isolation=0):
        """offsets: one for each partition from 0 on. Returns the responses of the partitions."""
        partitions = [{"partition": p, "fetch_offset": offset, "partition_max_bytes": bytes_max}
                      for p, offset in enumerate(offsets)]
        return self.ask("Fetch", 12, max_wait_ms=0, min_bytes=0, max_bytes=bytes_max,
                        isolation_level=isolation,
                        topics=[{"topic": topic, "partitions": partitions}]).responses[0].partitions

    def read(self, topic):
        """The records of partition 0."""
        found, at, end = [], self.offset(topic, -2), self.offset(topic, -1)
        while at < end:
            row = settled(lambda: self.fetch(topic, [at])[0])
            assert row.error_code == 0 and row.records, f"Fetch at {at}: error {row.error_code}"
            found += [record for record in records_in(row.records) if record.offset >= at]
            at = list(MemoryRecords(bytes(row.records)))[-1].next_offset
        return found

    def offset(self, topic, timestamp, isolation=0):
        """ListOffsets for partition 0."""
        topics = [{"name": topic, "partitions": [{"partition_index": 0, "timestamp": timestamp}]}]
        row = settled(lambda: self.ask("ListOffsets", 7, replica_id=-1, isolation_level=isolation,
                                       topics=topics).topics[0].partitions[0])
        assert row.error_code == 0, f"ListOffsets: error {row.error_code}"
        return row.offset

    def reassign(self, topic, replicas):
        row = self.ask("AlterPartitionReassignments", 0, topics=[{
            "name": topic, "partitions": [{"partition_index": 0, "replicas": replicas}],
        }]).responses[0].partitions[0]
        assert row.error_code == 0, f"reassignment: error {row.error_code}"

    def coordinated(self, key, key_type, attempt):
        """Like settled. FindCoordinator creates the internal topic."""
        def after_search():
            found = self.ask("FindCoordinator", 3, key=key, key_type=key_type)
            return found if found.error_code else attempt()
        return settled(after_search)

    def commit(self, group, topic, offset, member=("", -1)):
        """For partition 0. member: its id and generation. Returns the error code."""
        topics = [{"name": topic, "partitions": [
            {"partition_index": 0, "committed_offset": offset, "committed_metadata": ""}]}]
        return self.coordinated(group, 0, lambda: self.ask(
            "OffsetCommit", 8, group_id=group, member_id=member[0], topics=topics,
            generation_id_or_member_epoch=member[1]).topics[0].partitions[0]).error_code

    def committed(self, group):
        """All offsets of the group."""
        answer = self.coordinated(
            group, 0, lambda: self.ask("OffsetFetch", 7, group_id=group, topics=None))
        return [row.committed_offset for topic in answer.topics for row in topic.partitions]

    def join(self, group, subscription=b"", protocol_type="probe", assignment=b"all"):
        """Becomes the only member of a classic group. Returns its id and generation."""
        def attempt():
            return self.ask("JoinGroup", 3, group_id=group, session_timeout_ms=600_000,
                            rebalance_timeout_ms=600_000, protocol_type=protocol_type,
                            protocols=[{"name": "all", "metadata": subscription}])
        joined = self.coordinated(group, 0, attempt)
        assert joined.error_code == 0, f"JoinGroup: error {joined.error_code}"
        synced = self.ask("SyncGroup", 2, group_id=group, generation_id=joined.generation_id,
                          member_id=joined.member_id,
                          assignments=[{"member_id": joined.member_id, "assignment": assignment}])
        assert synced.error_code == 0, f"SyncGroup: error {synced.error_code}"
        return joined.member_id, joined.generation_id

    def heartbeat(self, group, member):
        """The error code."""
        return self.coordinated(group, 0, lambda: self.ask(
            "Heartbeat", 2, group_id=group, member_id=member[0],
            generation_id=member[1])).error_code

    def init_producer(self, transactional_id=None):
        """The producer id and epoch."""
        def attempt():
            return self.ask("InitProducerId", 4, transactional_id=transactional_id,
                            transaction_timeout_ms=60_000)
        row = self.coordinated(transactional_id, 1, attempt) if transactional_id \
            else settled(attempt)
        assert row.error_code == 0, f"InitProducerId: error {row.error_code}"
        return row.producer_id, row.producer_epoch

    def transact(self, transactional_id, topic):
        """Commits a transaction of one record, and waits until it is stable."""
        producer_id, epoch = self.init_producer(transactional_id)
        data = batch([(b"k", b"v")], sender=(producer_id, epoch, 0), is_transactional=True)
        offset = self.produce(topic, data, transactional_id=transactional_id)
        ended = settled(lambda: self.ask("EndTxn", 5, transactional_id=transactional_id,
                                         producer_id=producer_id, producer_epoch=epoch,
                                         committed=True))
        assert ended.error_code == 0, f"EndTxn: error {ended.error_code}"
        until(lambda: self.offset(topic, -1, 1) > offset, "the transaction does not end")
