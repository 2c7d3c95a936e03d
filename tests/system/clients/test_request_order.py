"""The requests of a connection take effect in the order of their sending (Kafka's protocol guide,
"Network"). So two requests in one write have the same outcome as two that are sent one at a time.

Each pair of requests that touch the same state runs twice, on two sites that are prepared alike.
The outcome is both responses, and what the state looks like afterwards.
"""
import itertools
import json
import struct

import pytest
from judges import batches, codec

from harness.protocol import wire
from harness.protocol.requests import NOT_YET
from harness.waiting import eventually

SCHEMA = codec.Schema()
TRANSACTIONAL, TOPIC, ACCEPT = 0x10, 2, 1
LITERAL, ALL, ALLOW, SHA_256 = 3, 2, 3, 1
CONFIG = {"group.initial.rebalance.delay.ms": 0, "offsets.topic.num.partitions": 1,
          "transaction.state.log.num.partitions": 4,
          "share.coordinator.state.topic.num.partitions": 4}
OPEN_ACLS = {"authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
             "super.users": "User:ANONYMOUS"}
# These differ between two sites, or with the time.
INCIDENTAL = {"ErrorMessage", "LastTimestamp", "TransactionStartTimeMs", "ProducerId", "TopicId",
              "Records", "Brokers", "LogAppendTimeMs"}
# A share group takes its epochs from its coordinator, and assigns a partition only after the share
# coordinator has stored its state.
INCIDENTAL_OF_WORKERS = {"GroupEpoch", "AssignmentEpoch", "MemberEpoch", "Assignment",
                         "HeartbeatIntervalMs"}


class Site:
    """A connection, and a topic, a transaction and groups of its own, all with the same name."""

    numbers = itertools.count(1000)

    def __init__(self, broker, states):
        self.stream = wire.connect(broker.address, 60)
        self.name = f"site{next(self.numbers)}"
        self.member = "no-member"
        self.incidental = INCIDENTAL | (INCIDENTAL_OF_WORKERS if "workers" in states else set())
        self.topic_id = self.settled(create(self.name))["Topics"][0]["TopicId"]
        self.settled(list_offsets(self, 1))
        self.settled(produce(self))
        for state in states:
            getattr(self, f"prepare_{state}", lambda: None)()

    def send(self, *requests):
        """Writes requests, each (API, version, body), at once, and returns their responses."""
        frames = [SCHEMA.encode_request(SCHEMA.key_of(api), version, body)
                  for api, version, body in requests]
        self.stream.sendall(b"".join(struct.pack(">i", len(frame)) + frame for frame in frames))
        return [SCHEMA.decode_response(wire.read_frame(self.stream), SCHEMA.key_of(api), version)
                ["body"] for api, version, _ in requests]

    def settled(self, request):
        def attempt():
            response, = self.send(request)
            return None if errors_in(response) & NOT_YET else response
        response = eventually(attempt, f"{request[0]} is answered")
        assert errors_in(response) <= {0}, response
        return response

    def prepare_transaction(self):
        self.prepare_coordinator()
        self.settled(("FindCoordinator", 3, {"Key": self.name, "KeyType": 1}))
        given = self.settled(init_producer(self))
        self.producer = {"TransactionalId": self.name, "ProducerId": given["ProducerId"],
                         "ProducerEpoch": given["ProducerEpoch"]}
        self.settled(produce_in_transaction(self, 1))

    def prepare_coordinator(self):
        self.settled(("FindCoordinator", 3, {"Key": self.name}))
        self.settled(fetch_offsets(self))

    def prepare_offsets(self):
        self.prepare_coordinator()
        self.settled(commit(self, 0))

    def prepare_members(self):
        self.prepare_coordinator()
        self.member = self.settled(join(self, ""))["MemberId"]

    def prepare_locks(self):
        self.prepare_coordinator()
        self.settled(("AlterShareGroupOffsets", 0, {"GroupId": self.name, "Topics": [
            {"TopicName": self.name, "Partitions": [{"PartitionIndex": 0, "StartOffset": 0}]}]}))
        self.epochs = itertools.count()
        eventually(lambda: "FirstOffset" in str(self.send(share_fetch(self))), "a record is locked")

    def plain(self, responses):
        """The responses without what is incidental."""
        text = json.dumps(responses).replace(self.name, "site").replace(self.member, "member")
        return json.loads(text, object_hook=lambda fields: {
            key: value for key, value in fields.items() if key not in self.incidental})


def errors_in(value):
    if isinstance(value, dict):
        return {value.get("ErrorCode", 0)} | errors_in(list(value.values()))
    return set().union(*map(errors_in, value)) if isinstance(value, list) else set()


def create(name):
    return "CreateTopics", 7, {"timeoutMs": 30_000, "Topics": [
        {"Name": name, "NumPartitions": 2, "ReplicationFactor": 1}]}


def produce(site, partition=0, transactional_id=None, **sender):
    records = batches.encode_batch([(None, b"x", [], 0)], **sender)
    return "Produce", 12, {"TransactionalId": transactional_id, "Acks": -1, "TimeoutMs": 30_000,
                           "TopicData": [{"Name": site.name, "PartitionData": [
                               {"Index": partition, "Records": records}]}]}


def produce_in_transaction(site, partition=0):
    return produce(site, partition, site.name, attributes=TRANSACTIONAL, seq=0,
                   pid=site.producer["ProducerId"], pepoch=site.producer["ProducerEpoch"])


def list_offsets(site, partition=0, timestamp=-1):
    return "ListOffsets", 7, {"ReplicaId": -1, "Topics": [
        {"Name": site.name, "Partitions": [{"PartitionIndex": partition, "Timestamp": timestamp}]}]}


def fetch(site):
    return "Fetch", 12, {"MaxWaitMs": 0, "Topics": [{"Topic": site.name, "Partitions": [
        {"Partition": 0, "FetchOffset": 0, "PartitionMaxBytes": 1000}]}]}


def delete_records(site):
    return "DeleteRecords", 2, {"TimeoutMs": 30_000, "Topics": [
        {"Name": site.name, "Partitions": [{"PartitionIndex": 0, "Offset": -1}]}]}


def end_of_epoch(site):
    return "OffsetForLeaderEpoch", 4, {"Topics": [
        {"Topic": site.name, "Partitions": [{"Partition": 0, "LeaderEpoch": 0}]}]}


def describe_producers(site):
    return "DescribeProducers", 0, {"Topics": [{"Name": site.name, "PartitionIndexes": [0]}]}


def init_producer(site):
    return "InitProducerId", 5, {"TransactionalId": site.name, "TransactionTimeoutMs": 600_000}


def add_partition(site):
    sender = {f"V3AndBelow{key}": value for key, value in site.producer.items()}
    return "AddPartitionsToTxn", 3, {
        **sender, "V3AndBelowTopics": [{"Name": site.name, "Partitions": [0]}]}


def add_offsets(site):
    return "AddOffsetsToTxn", 3, {**site.producer, "GroupId": site.name}


def end_transaction(site):
    return "EndTxn", 5, {**site.producer, "Committed": True}


def describe_transaction(site):
    return "DescribeTransactions", 0, {"TransactionalIds": [site.name]}


def offset_rows(site, **more):
    return [{"Name": site.name, "Partitions": [{"PartitionIndex": 0, **more}]}]


def commit(site, offset=1):
    return "OffsetCommit", 8, {"GroupId": site.name,
                               "Topics": offset_rows(site, CommittedOffset=offset)}


def commit_in_transaction(site):
    return "TxnOffsetCommit", 5, {**site.producer, "GroupId": site.name,
                                  "Topics": offset_rows(site, CommittedOffset=2)}


def fetch_offsets(site):
    return "OffsetFetch", 7, {"GroupId": site.name, "Topics": None, "RequireStable": True}


def delete_offsets(site):
    return "OffsetDelete", 0, {"GroupId": site.name, "Topics": offset_rows(site)}


def delete_group(site):
    return "DeleteGroups", 2, {"GroupsNames": [site.name]}


def describe_group(site):
    return "DescribeGroups", 5, {"Groups": [site.name]}


def join(site, member=None):
    return "JoinGroup", 3, {
        "GroupId": site.name, "SessionTimeoutMs": 600_000, "RebalanceTimeoutMs": 600_000,
        "MemberId": site.member if member is None else member, "ProtocolType": "probe",
        "Protocols": [{"Name": "all"}]}


def as_member(site):
    return {"GroupId": site.name, "GenerationId": 1, "MemberId": site.member}


def sync(site):
    return "SyncGroup", 3, as_member(site)


def heartbeat(site):
    return "Heartbeat", 3, as_member(site)


def leave(site):
    return "LeaveGroup", 2, {"GroupId": site.name, "MemberId": site.member}


def consumer_heartbeat(site):
    return "ConsumerGroupHeartbeat", 1, {
        "GroupId": site.name, "MemberId": "m", "RebalanceTimeoutMs": 600_000,
        "SubscribedTopicNames": [site.name], "TopicPartitions": []}


def describe_consumer_group(site):
    return "ConsumerGroupDescribe", 1, {"GroupIds": [site.name]}


def share_heartbeat(site):
    return "ShareGroupHeartbeat", 1, {"GroupId": site.name, "MemberId": "m",
                                      "SubscribedTopicNames": [site.name]}


def describe_share_group(site):
    return "ShareGroupDescribe", 1, {"GroupIds": [site.name]}


def streams_heartbeat(site):
    return "StreamsGroupHeartbeat", 0, {
        "GroupId": site.name, "MemberId": "m", "RebalanceTimeoutMs": 600_000, "ProcessId": "p",
        "ActiveTasks": [], "StandbyTasks": [], "WarmupTasks": [],
        "Topology": {"Subtopologies": [{"SubtopologyId": "0", "SourceTopics": [site.name]}]}}


def describe_streams_group(site):
    return "StreamsGroupDescribe", 0, {"GroupIds": [site.name]}


def in_share_session(site, acknowledged):
    return {"GroupId": site.name, "MemberId": "m", "ShareSessionEpoch": next(site.epochs),
            "Topics": [{"TopicId": site.topic_id, "Partitions": [
                {"PartitionIndex": 0, "AcknowledgementBatches": acknowledged}]}]}


def share_fetch(site):
    return "ShareFetch", 1, {**in_share_session(site, []), "MaxRecords": 10, "MaxWaitMs": 50}


def share_acknowledge(site):
    return "ShareAcknowledge", 1, in_share_session(
        site, [{"FirstOffset": 0, "LastOffset": 0, "AcknowledgeTypes": [ACCEPT]}])


def describe_share_offsets(site):
    return "DescribeShareGroupOffsets", 0, {"Groups": [{"GroupId": site.name, "Topics": None}]}


def limit_size(site):
    return "IncrementalAlterConfigs", 1, {"Resources": [
        {"ResourceType": TOPIC, "ResourceName": site.name,
         "Configs": [{"Name": "max.message.bytes", "Value": "1"}]}]}


def describe_config(site):
    return "DescribeConfigs", 4, {"Resources": [
        {"ResourceType": TOPIC, "ResourceName": site.name,
         "ConfigurationKeys": ["max.message.bytes"]}]}


def add_partitions(site):
    return "CreatePartitions", 3, {"TimeoutMs": 30_000, "Topics": [
        {"Name": site.name, "Count": 3, "Assignments": None}]}


def delete_topic(site):
    return "DeleteTopics", 5, {"TopicNames": [site.name], "TimeoutMs": 30_000}


def create_again(site):
    return create(site.name)


def metadata(site):
    return "Metadata", 12, {"Topics": [{"Name": site.name}], "AllowAutoTopicCreation": False}


def acl_filter(site):
    return {"ResourceTypeFilter": TOPIC, "ResourceNameFilter": site.name,
            "PatternTypeFilter": LITERAL, "PrincipalFilter": None, "HostFilter": None,
            "Operation": ALL, "PermissionType": ALLOW}


def create_acl(site):
    return "CreateAcls", 3, {"Creations": [
        {"ResourceType": TOPIC, "ResourceName": site.name, "ResourcePatternType": LITERAL,
         "Principal": "User:ana", "Host": "*", "Operation": ALL, "PermissionType": ALLOW}]}


def delete_acl(site):
    return "DeleteAcls", 3, {"Filters": [acl_filter(site)]}


def describe_acls(site):
    return "DescribeAcls", 3, acl_filter(site)


def set_quota(site):
    return "AlterClientQuotas", 1, {"Entries": [
        {"Entity": [{"EntityType": "user", "EntityName": site.name}],
         "Ops": [{"Key": "producer_byte_rate", "Value": 1000.0}]}]}


def describe_quota(site):
    return "DescribeClientQuotas", 1, {"Components": [{"EntityType": "user", "Match": site.name}]}


def set_password(site):
    return "AlterUserScramCredentials", 0, {"Upsertions": [
        {"Name": site.name, "Mechanism": SHA_256, "Iterations": 4096, "Salt": b"salt",
         "SaltedPassword": bytes(32)}]}


def delete_password(site):
    return "AlterUserScramCredentials", 0, {
        "Deletions": [{"Name": site.name, "Mechanism": SHA_256}]}


def describe_password(site):
    return "DescribeUserScramCredentials", 0, {"Users": [{"Name": site.name}]}


# By state: the requests that touch it. The first one shows it.
TOUCHING = {
    "log": [fetch, produce, produce_in_transaction, list_offsets, delete_records, end_of_epoch,
            describe_producers],
    "transaction": [describe_transaction, produce_in_transaction, add_partition, add_offsets,
                    commit_in_transaction, end_transaction, init_producer],
    "offsets": [fetch_offsets, commit, commit_in_transaction, delete_offsets, delete_group,
                delete_topic],
    "members": [describe_group, join, sync, heartbeat, leave, commit, delete_group],
    "consumers": [describe_consumer_group, consumer_heartbeat, commit, delete_group],
    "workers": [describe_share_group, share_heartbeat, commit, delete_group],
    "streams": [describe_streams_group, streams_heartbeat, commit, delete_group],
    "acls": [describe_acls, create_acl, delete_acl],
    "users": [describe_password, set_password, delete_password, describe_quota, set_quota],
    "locks": [describe_share_offsets, share_fetch, share_acknowledge, produce],
    "topic": [metadata, limit_size, describe_config, add_partitions, delete_topic, create_again,
              produce, fetch],
}
PREPARED = {"log": ["transaction"], "offsets": ["transaction", "offsets"], "consumers": ["offsets"],
            "workers": ["coordinator", "workers"], "streams": ["offsets"]}

# In Kafka, too, these go on after their response: the markers of a transaction are still being
# written, and brokers learn of a change of metadata later than the controller. What the next
# request sees is then a matter of time, unless the controller decides on both.
AT_CONTROLLER = {limit_size, add_partitions, delete_topic, create_again, create_acl, delete_acl,
                 set_quota, set_password, delete_password}
GOING_ON = {end_transaction, init_producer, *AT_CONTROLLER}


def outcome(broker, state, pair, is_pipelined):
    site = Site(broker, PREPARED.get(state, [state]))
    with site.stream:
        requests = [make(site) for make in pair]
        responses = site.send(*requests) if is_pipelined else [site.send(one)[0] for one in requests]
        if pair[0] in GOING_ON and not AT_CONTROLLER.issuperset(pair):
            return site.plain(responses[:1])
        if pair[1] not in GOING_ON:
            responses += site.send(TOUCHING[state][0](site))
        return site.plain(responses)


@pytest.mark.parametrize("reactors", [1, 4])
@pytest.mark.parametrize("state", [pytest.param(state, marks=pytest.mark.quick)
                                   if state in ("log", "transaction") else state
                                   for state in TOUCHING])
def test_two_requests_in_one_write_act_as_one_after_the_other(cluster, state, reactors):
    broker = cluster(config={**CONFIG, **(OPEN_ACLS if state == "acls" else {}),
                             "glasslog.reactors": reactors})
    differing = {}

    for pair in itertools.product(TOUCHING[state], repeat=2):
        pipelined, apart = (outcome(broker, state, pair, way) for way in (True, False))
        if pipelined != apart:
            differing[f"{pair[0].__name__}, {pair[1].__name__}"] = (pipelined, apart)

    assert not differing, f"pipelined, and one at a time: {json.dumps(differing)}"
