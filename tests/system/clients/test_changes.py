"""What Kafka 4.4 has added, compared with the answers of Apache Kafka 4.4.0.

To record them again, start one fresh node of Kafka with CONFIG and node.id=1, and run
`GLASSLOG_UPDATE=1 pytest tests/system/clients/test_changes.py --bootstrap HOST:PORT`."""

import json
import os
import struct
import time
import zlib

import pytest
from judges.batches import crc32c
from judges.codec import Schema
from judges.recordings import GOLDEN

from harness.protocol import wire
from harness.waiting import eventually

ANSWERS = GOLDEN / "wire" / "answers_of_kafka_4.4.txt"
PLUGIN = "org.apache.kafka.server.streams.InMemoryTopologyDescriptionPlugin"
CONFIG = {
    "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
    "allow.everyone.if.no.acl.found": "true",
    "group.streams.topology.description.plugin.class": PLUGIN,
    "offsets.topic.replication.factor": 1,
    "transaction.state.log.min.isr": 1,
    "transaction.state.log.replication.factor": 1,
}
TOPIC, GROUP, BROKER = 2, 32, 4  # types of resources with settings
UNKNOWN_ID = "AAAAAAAAAAcAAAAAAAAABw"
LOADING = (14, 15, 16)
NEW_SETTINGS = (
    "errors.deadletterqueue.",
    "max.decompressed.",
    "remote.copy.lag.",
    "log.remote.copy.lag.",
    "streams.assignor.",
    "streams.rack.",
    "group.streams.assignors",
    "group.streams.rack.",
    "sasl.oauthbearer.allow.",
)


@pytest.mark.quick
def test_new_apis_and_settings_have_the_responses_of_kafka_4_4(cluster):
    broker = cluster.any_broker(CONFIG)
    peer = Peer(broker.address)
    for area in (
        prepare,
        api_versions,
        controllers,
        settings,
        address_ranges,
        large_records,
        static_members,
        descriptions,
        client_tags,
        commits,
    ):
        area(peer)
    broker.check_alive()
    if os.environ.get("GLASSLOG_UPDATE"):
        ANSWERS.write_text(
            "# Captured from Apache Kafka 4.4.0 by test_changes.py.\n"
            + "".join(line + "\n" for line in peer.lines)
        )
    assert peer.lines == ANSWERS.read_text().splitlines()[1:]


class Peer:
    """Sends each request on a new connection, and collects the lines to compare."""

    def __init__(self, address):
        self.address, self.schema = address, Schema(has_changes=True)
        self.lines = []

    def ask(self, api, version, **body):
        key = self.schema.key_of(api)
        message = self.schema.encode_request(key, version, body, corr=1)
        raw = wire.ask(self.address, struct.pack(">i", len(message)) + message, 30)
        assert raw is not None, f"the connection was closed on {api} v{version}"
        return self.schema.decode_response(raw, key, version)["body"]

    def note(self, what, *facts):
        self.lines.append(f"{what}: {json.dumps(facts)[1:-1]}")

    def topic(self, name):
        return self.ask("Metadata", 12, Topics=[{"Name": name}], AllowAutoTopicCreation=False)[
            "Topics"
        ][0]

    def create(self, name, configs=None):
        self.ask(
            "CreateTopics",
            7,
            timeoutMs=10000,
            Topics=[
                {
                    "Name": name,
                    "NumPartitions": 2,
                    "ReplicationFactor": 1,
                    "Configs": [
                        {"Name": key, "Value": value} for key, value in (configs or {}).items()
                    ],
                }
            ],
        )
        query = [{"Name": name, "Partitions": [{"PartitionIndex": 0, "Timestamp": -1}]}]
        eventually(
            lambda: (
                not self.ask("ListOffsets", 1, ReplicaId=-1, Topics=query)["Topics"][0][
                    "Partitions"
                ][0]["ErrorCode"]
            ),
            f"{name} has no leader",
        )

    def described(self, kind, name):
        return {
            one["Name"]: one
            for one in self.ask(
                "DescribeConfigs",
                4,
                Resources=[{"ResourceType": kind, "ResourceName": name, "ConfigurationKeys": None}],
            )["Results"][0]["Configs"]
        }

    def configure(self, group, key, value):
        error = self.ask(
            "IncrementalAlterConfigs",
            1,
            Resources=[
                {
                    "ResourceType": GROUP,
                    "ResourceName": group,
                    "Configs": [{"Name": key, "Value": value}],
                }
            ],
        )["Responses"][0]["ErrorCode"]
        eventually(
            lambda: error or self.described(GROUP, group)[key]["Value"] == value,
            f"{key} is not set",
        )
        return error

    def await_coordinator(self, group):
        self.ask("FindCoordinator", 3, Key=group)
        eventually(
            lambda: (
                self.ask("StreamsGroupDescribe", 1, GroupIds=[group])["Groups"][0]["ErrorCode"]
                not in LOADING
            ),
            f"{group} has no coordinator",
        )

    def new_group(self, group):
        self.configure(group, "streams.initial.rebalance.delay.ms", "0")
        self.configure(group, "streams.assignment.interval.ms", "0")
        self.await_coordinator(group)

    def beat(self, what, group, member, epoch, version=1, **fields):
        if epoch == 0:
            fields = {
                "RebalanceTimeoutMs": 9000,
                "ProcessId": "p",
                "ActiveTasks": [],
                "StandbyTasks": [],
                "WarmupTasks": [],
                **fields,
                "Topology": {"Subtopologies": [{"SubtopologyId": "0", "SourceTopics": ["in"]}]},
            }
        got = self.ask(
            "StreamsGroupHeartbeat",
            version,
            GroupId=group,
            MemberId=member,
            MemberEpoch=epoch,
            **fields,
        )
        self.note(
            what,
            got["ErrorCode"],
            got["MemberEpoch"],
            got["TaskOffsetIntervalMs"],
            got.get("AcceptableRecoveryLag"),
            [one["StatusCode"] for one in got["Status"] or []],
            got.get("TopologyDescriptionRequired"),
        )

    def describe(self, what, group, with_description=False):
        got = self.ask(
            "StreamsGroupDescribe", 1, GroupIds=[group], IncludeTopologyDescription=with_description
        )["Groups"][0]
        members = [
            [
                one[key]
                for key in (
                    "MemberId",
                    "MemberEpoch",
                    "InstanceId",
                    "TaskOffsets",
                    "TaskEndOffsets",
                )
            ]
            + [one["Assignment"]["ActiveTasks"]]
            for one in got["Members"]
        ]
        self.note(
            what,
            *(
                got[key]
                for key in (
                    "ErrorCode",
                    "GroupState",
                    "GroupEpoch",
                    "AssignorName",
                    "TopologyDescriptionStatus",
                    "TopologyDescription",
                )
            ),
            members,
        )


def prepare(peer):
    got = peer.ask(
        "UpdateFeatures",
        2,
        timeoutMs=10000,
        FeatureUpdates=[{"Feature": "metadata.version", "MaxVersionLevel": 33, "UpgradeType": 1}],
    )
    peer.note("upgrade to 4.4-IV2", got["ErrorCode"])
    peer.create("in")


def api_versions(peer):
    own = peer.ask("Metadata", 12, Topics=[])["ClusterId"]
    for what, cluster, node in (
        ("no ids", None, -1),
        ("right ids", own, 1),
        ("another node", own, 2),
        ("another cluster", "other", 1),
        ("only the cluster", own, -1),
        ("only the node", None, 1),
    ):
        got = peer.ask(
            "ApiVersions",
            5,
            ClientSoftwareName="a",
            ClientSoftwareVersion="1",
            ClusterId=cluster,
            NodeId=node,
        )
        peer.note(f"ApiVersions, {what}", got["ErrorCode"], len(got["ApiKeys"]))


def controllers(peer):
    for node in (1, 7):
        peer.note(
            f"unregister controller {node}",
            peer.ask("UnregisterController", 0, ControllerId=node)["ErrorCode"],
        )


def settings(peer):
    for kind, name in ((BROKER, "1"), (TOPIC, "in"), (GROUP, "g")):
        for key, one in sorted(peer.described(kind, name).items()):
            if key.startswith(NEW_SETTINGS):
                peer.note(
                    f"setting {key} of {name}", one["Value"], one["ConfigType"], one["ReadOnly"]
                )
    for value in ("sticky", "other"):
        peer.note(f"assignor {value}", peer.configure("g", "streams.assignor.name", value))


def address_ranges(peer):
    def deny(topic, host):
        return peer.ask(
            "CreateAcls",
            3,
            Creations=[
                {
                    "ResourceType": 2,
                    "ResourceName": topic,
                    "ResourcePatternType": 3,
                    "Principal": "User:*",
                    "Host": one,
                    "Operation": 2,
                    "PermissionType": permission,
                }
                for one, permission in ((host, 2), ("*", 3))
            ],
        )["Results"][0]["ErrorCode"]

    for host in (
        "10.0.0.1/8",
        "0.0.0.0/0",
        "fd00::/8",
        "::1/128",
        "10.0.0.0/33",
        "::/129",
        "10.0.0/8",
        "10.0.0.0/",
        "host/8",
        "",
    ):
        peer.note(f"ACL for the host '{host}'", deny("unused", host))
    for topic, host in (("outside", "127.0.0.2/31"), ("inside", "127.0.0.0/31")):
        peer.create(topic)
        deny(topic, host)
    eventually(lambda: peer.topic("inside")["ErrorCode"], "the ACL for 127.0.0.0/31 does not apply")
    peer.note(
        "denied inside and outside a range",
        peer.topic("inside")["ErrorCode"],
        peer.topic("outside")["ErrorCode"],
    )


def batch_of(size, is_compressed):
    """One record whose value has 64 to 8000 bytes, so that both lengths take two bytes."""

    def length(number):
        return bytes([2 * number & 127 | 128, 2 * number >> 7])

    record = b"\0\0\0\1" + length(size) + bytes(size) + b"\0"
    record = length(len(record)) + record
    if is_compressed:
        gzip = zlib.compressobj(wbits=31)
        record = gzip.compress(record) + gzip.flush()
    now = int(time.time() * 1000)
    rest = struct.pack(">hiqqqhii", is_compressed, 0, now, now, -1, -1, -1, 1) + record
    return struct.pack(">qiibI", 0, len(rest) + 9, -1, 2, crc32c(rest)) + rest


def large_records(peer):
    peer.create("limited", {"max.decompressed.message.bytes": "1000"})
    for size, is_compressed in ((900, True), (1100, True), (1100, False)):
        got = peer.ask(
            "Produce",
            12,
            Acks=-1,
            TimeoutMs=10000,
            TopicData=[
                {
                    "Name": "limited",
                    "PartitionData": [{"Index": 0, "Records": batch_of(size, is_compressed).hex()}],
                }
            ],
        )
        peer.note(
            f"record of {size} bytes, compressed {is_compressed}",
            got["Responses"][0]["PartitionResponses"][0]["ErrorCode"],
        )


def static_members(peer):
    offsets = [{"SubtopologyId": "0", "Partition": 1, "Offset": 7}]
    peer.new_group("static")
    peer.beat("a static member joins", "static", "a", 0, InstanceId="i")
    peer.beat("another one with its instance id joins", "static", "b", 0, InstanceId="i")
    peer.beat("another one with its instance id continues", "static", "b", 2, InstanceId="i")
    peer.beat("unknown instance id", "static", "a", 2, InstanceId="j")
    peer.beat("empty instance id", "static", "c", 0, InstanceId="")
    peer.beat("epoch -2 without instance id", "static", "a", -2)
    peer.beat(
        "task offsets, version 0", "static", "a", 2, 0, TaskOffsets=offsets, TaskEndOffsets=offsets
    )
    peer.beat("it restarts", "static", "a", -2, InstanceId="i")
    peer.describe("while it restarts", "static")
    peer.beat("its old epoch", "static", "a", 2, InstanceId="i")
    peer.beat("it is back", "static", "b", 0, InstanceId="i")
    peer.beat("its former member id", "static", "a", 2, InstanceId="i")
    peer.beat("it restarts again", "static", "b", -2, InstanceId="i")
    peer.beat("it is back in another process", "static", "c", 0, InstanceId="i", ProcessId="q")
    peer.describe("after that", "static")
    peer.beat("it leaves", "static", "c", -1, InstanceId="i")
    for _ in range(2):
        peer.note(
            "DeleteGroups 3",
            peer.ask("DeleteGroups", 3, GroupsNames=["static"])["Results"][0]["ErrorCode"],
        )


def descriptions(peer):
    def update(what, group="described", member="a", epoch=0, node_type=1):
        nodes = [
            {
                "Name": "source",
                "NodeType": node_type,
                "SourceTopics": ["in"],
                "Successors": ["sink"],
            },
            {"Name": "sink", "NodeType": 3, "SinkTopic": "out"},
        ]
        got = peer.ask(
            "StreamsGroupTopologyDescriptionUpdate",
            0,
            GroupId=group,
            MemberId=member,
            TopologyEpoch=epoch,
            TopologyDescription={"Subtopologies": [{"SubtopologyId": "0", "Nodes": nodes}]},
        )
        peer.note(f"description, {what}", got["ErrorCode"])

    peer.new_group("described")
    peer.await_coordinator("unknown")
    peer.beat("the first member is asked for the description", "described", "a", 0)
    peer.beat("but not again at once", "described", "a", 2)
    update("empty member id", member="")
    update("unknown group", group="unknown")
    update("unknown member", member="x")
    update("another epoch", epoch=3)
    update("unknown type of a node", node_type=9)
    peer.describe("before the description", "described", True)
    update("valid")
    peer.describe("with the description", "described", True)
    peer.describe("without asking for it", "described")


def client_tags(peer):
    peer.new_group("tagged")
    peer.configure("tagged", "streams.rack.aware.assignment.tags", "zone,rack")
    peer.beat("a tag is missing", "tagged", "a", 0, ClientTags=[{"Key": "zone", "Value": "x"}])
    peer.beat("a tag is missing, version 0", "tagged", "a", 2, 0)


def commits(peer):
    producer = {}

    def has_producer_id():
        peer.ask("FindCoordinator", 3, Key="t", KeyType=1)
        producer.update(
            peer.ask(
                "InitProducerId",
                5,
                TransactionalId="t",
                TransactionTimeoutMs=60000,
                ProducerId=-1,
                ProducerEpoch=-1,
            )
        )
        return not producer["ErrorCode"]

    def commit(
        what, version, group, member="", epoch=-1, topic=peer.topic("in")["TopicId"], partition=0
    ):
        got = peer.ask(
            "TxnOffsetCommit",
            version,
            TransactionalId="t",
            GroupId=group,
            MemberId=member,
            ProducerId=producer["ProducerId"],
            ProducerEpoch=producer["ProducerEpoch"],
            GenerationIdOrMemberEpoch=epoch,
            Topics=[
                {
                    "Name": "in",
                    "TopicId": topic,
                    "Partitions": [{"PartitionIndex": partition, "CommittedOffset": 1}],
                }
            ],
        )["Topics"][0]
        peer.note(
            f"TxnOffsetCommit {version}, {what}",
            got["Partitions"][0]["ErrorCode"],
            got.get("TopicId") == topic,
        )

    eventually(has_producer_id, "no producer id")
    peer.await_coordinator("plain")
    for version in (5, 6):
        commit("valid", version, "plain")
        commit("unknown partition", version, "plain", partition=9)
        commit("unknown group", version, "unknown", "a", 3)
        commit("wrong member epoch", version, "described", "a", 99)
    commit("unknown topic id", 6, "plain", topic=UNKNOWN_ID)
