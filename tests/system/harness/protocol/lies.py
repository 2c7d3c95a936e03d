"""Requests with valid frames and false contents, made from the layouts of `glasslog wire schema`.

Most values are plausible, so that a request passes the first checks: real names, ids and epochs, or
their neighbours. The others are extreme. Listeners do not authenticate, so two things are left out
that no node could refuse (docs/how-to/monitor.md, "Untrusted peers"):
- The powers of an administrator or a producer are used only on the peer's own topics and groups.
- The peer uses the ids of real nodes, but not their directory ids and broker epochs.
"""
import json
import struct
import subprocess
from typing import NamedTuple

from harness.protocol import questions, wire
from harness.protocol.questions import varint

OWN_TOPICS = ("liar-a", "liar-b", "liar.c")
OWN_NODES = (7, 8, -1, 2**31 - 1)
CHANGES_TOPICS = {"Produce", "CreateTopics", "DeleteTopics", "DeleteRecords", "CreatePartitions",
                  "AlterConfigs", "IncrementalAlterConfigs", "AlterPartitionReassignments",
                  "WriteTxnMarkers"}
CHANGES_NODES = {"UnregisterBroker", "UnregisterController", "AddRaftVoter", "RemoveRaftVoter"}
CHANGES_CLUSTER = {"UpdateFeatures", "AlterClientQuotas"}
QUORUM_APIS = {"Vote", "BeginQuorumEpoch", "EndQuorumEpoch", "Fetch", "FetchSnapshot",
               "DescribeQuorum", "UpdateRaftVoter"}
NUMBERS = {"int8": "b", "int16": "h", "uint16": "H", "int32": "i", "int64": "q"}
REPEATED_BYTES = 100_000
ODD_TEXTS = ("", " ", "..", "../x", "{}%s%n\n", "\0", "ü" * 200, "x" * 32767)
SUBSCRIPTION = struct.pack(">hih6si", 0, 1, 6, b"liar-a", -1)

# Plausible values, by the end of a field's path. The first match counts.
TEXTS = {
    ("GroupId", "GroupIds", "Groups", "GroupsNames", "CoordinatorKeys"): ("g1", "g2", "g3"),
    ("MemberId",): ("", "m1", "m2"),
    ("InstanceId",): (None, None, "i1", "i2"),
    ("TransactionalId",): (None,),
    ("ProtocolType",): ("consumer",),
    ("ProtocolName", "Protocols.Name", "Assignor"): ("range",),
    ("Regex",): (None, ".*", "(.?a?){300}"),
    ("Listeners.Name", "Endpoints.Name"): ("CONTROLLER", "PLAINTEXT"),
    ("Feature", "Features.Name"): ("metadata.version", "kraft.version", "group.version"),
    ("Configs.Name",): ("retention.ms", "segment.ms", "cleanup.policy", "max.message.bytes",
                        "min.insync.replicas", "index.interval.bytes", "flush.ms"),
    ("Value",): ("1", "0", "-1", "compact", str(2**31 - 1), str(2**63 - 1)),
    ("EntityType",): ("user", "client-id", "ip"),
    ("Ops.Key",): ("producer_byte_rate", "request_percentage"),
}
AMOUNTS = {
    ("SessionTimeoutMs",): (6000,),
    ("Ms",): (0, 10, 500),
    ("Bytes",): (1, 1000, 1 << 20),
    ("Acks", "SessionEpoch"): (-1, 0, 1),
    ("MemberEpoch",): (-2, -1, 0, 0, 0, 1, 2, 3),
    ("Timestamp",): (-3, -2, -1, 0),
    ("Fetch.ReplicaId", "State.ReplicaId"): (-2, -1, -1, 1, 2, 3),
    ("Id", "Ids", "Replicas", "Isr", "Successors"): (1, 2, 3, 7),
    ("MaxSupportedVersion",): (1, 100),
    ("IsolationLevel", "MinSupportedVersion"): (0, 1),
}


class Facts(NamedTuple):
    """What any client can find out about the cluster."""
    cluster_id: str
    ports: list
    topics: dict   # name -> the 16 bytes of its id
    quorum: questions.Quorum
    offsets: list  # near the ends of partitions


def layouts(binary):
    """{API key: the definition of its request}."""
    text = subprocess.run([binary, "wire", "schema", "--json"], capture_output=True, check=True,
                          timeout=60).stdout
    return {one["apiKey"]: one for one in json.loads(text) if one["type"] == "request"}


def includes(versions, version):
    """versions: "3+", "0-12", "4" or "none"."""
    if versions == "none":
        return False
    if versions.endswith("+"):
        return version >= int(versions[:-1])
    first, _, last = versions.partition("-")
    return int(first) <= version <= int(last or first)


def crc32c(data):
    crc = 0xFFFFFFFF
    for byte in data:
        crc ^= byte
        for _ in range(8):
            crc = crc >> 1 ^ 0x82F63B78 * (crc & 1)
    return crc ^ 0xFFFFFFFF


def lookup(table, path, otherwise):
    return next((values for ends, values in table.items() if path.endswith(ends)), otherwise)


class Lie:
    """One request. enclosed: makes the frame for an Envelope; None at a listener for clients."""

    def __init__(self, chance, facts, layout, version, enclosed):
        self.chance, self.facts, self.layout, self.version = chance, facts, layout, version
        self.enclosed = enclosed
        self.api = layout["name"].removesuffix("Request")
        self.is_flexible = includes(layout["flexibleVersions"], version)
        self.is_for_quorum = enclosed is not None and self.api in QUORUM_APIS
        self.oddness = chance.choice((0, 0.05, 0.3))
        self.topics = OWN_TOPICS if self.api in CHANGES_TOPICS else (*OWN_TOPICS, *facts.topics)

    def frame(self):
        body = self.fields(self.layout["fields"], self.api)
        return wire.request(self.layout["apiKey"], self.version, body, client=b"liar",
                            flexible=self.is_flexible)

    def is_odd(self):
        return self.chance.random() < self.oddness

    def fields(self, fields, path):
        plain, tagged = [], {}
        for field in fields:
            if not includes(field.get("versions") or field["taggedVersions"], self.version):
                continue
            data = self.value(field, field["type"], f"{path}.{field['name']}")
            if "tag" in field:
                tagged[field["tag"]] = data
            else:
                plain.append(data)
        if self.is_flexible:
            if self.is_odd():
                tagged[99] = bytes(self.chance.choice((0, 10_000)))
            plain.append(varint(len(tagged)))
            plain += [varint(tag) + varint(len(data)) + data for tag, data in sorted(tagged.items())]
        return b"".join(plain)

    def length(self, count, form):
        return varint(count + 1) if self.is_flexible else struct.pack(form, count)

    def value(self, field, kind, path):
        is_nullable = (kind == field["type"]
                       and includes(field.get("nullableVersions", "none"), self.version))
        if kind.startswith("[]"):
            is_null = is_nullable and self.chance.random() < 0.3
            return self.length(-1, ">i") if is_null else self.array(field, kind[2:], path)
        if "fields" in field:
            return b"\1" * is_nullable + self.fields(field["fields"], path)
        if kind in NUMBERS:
            return struct.pack(">" + NUMBERS[kind], self.number(kind, path))
        if kind == "bool":
            is_forced = self.api in CHANGES_CLUSTER and path.endswith("ValidateOnly")
            return bytes([is_forced or self.chance.random() < 0.4])
        if kind == "float64":
            return struct.pack(">d", self.chance.choice((1, -1, 1e308, float("nan"))))
        if kind == "uuid":
            return self.uuid(path)
        if kind == "string":
            text = self.text(path)
            data = (text or "").encode()
            return self.length(-1 if text is None and is_nullable else len(data), ">h") + data
        data = self.batch() if kind == "records" else self.blob(path)
        return self.length(len(data), ">i") + data

    def array(self, field, kind, path):
        is_single = self.is_for_quorum and not self.is_odd()
        count = 1 if is_single else self.chance.choice((0, 1, 1, 1, 2))
        data = b"".join(self.value(field, kind, path) for _ in range(count))
        times = 1
        # Assignments would create as many partitions.
        if data and self.is_odd() and not path.endswith("Topics.Assignments"):
            times = self.chance.choice((2, 2, 2, 1 + REPEATED_BYTES // (len(data) + 10)))
        is_miscounted = self.is_odd() and self.chance.random() < 0.05
        return self.length(2**31 - 2 if is_miscounted else count * times, ">i") + data * times

    def extreme(self, bits):
        top = 2 ** (bits - 1)
        return self.chance.choice((-top, -2, -1, 0, top // 2 - 1, top // 2, top - 2, top - 1))

    def number(self, kind, path):
        pick = self.chance.choice
        if path.endswith("Port"):
            return pick((0, 1, *self.facts.ports))
        if path.endswith("ResourceType") and self.api in CHANGES_TOPICS:
            return pick((2, 2, 2, 16, 32, 0, -1))  # all but brokers
        if path.endswith("Id") and self.api in CHANGES_NODES:
            return pick(OWN_NODES)
        if self.is_odd() or (kind == "int64" and path.endswith("Epoch")):
            return self.extreme(int(kind.removeprefix("int")))
        quorum = self.facts.quorum
        if path.endswith("Offset"):
            ends = [quorum.high_watermark] if self.is_for_quorum else [0, *self.facts.offsets]
            return pick(ends) + pick((-1, 0, 0, 1))
        if self.is_for_quorum and path.endswith("Epoch"):
            near = [min(quorum.epoch + step, 2**31 - 1) for step in (-1, 0, 0, 1, 1, 50)]
            return pick((*near, 2**30 - 1))
        if self.is_for_quorum and path.endswith(("Partition", "PartitionIndex")):
            return 0
        return pick(lookup(AMOUNTS, path, (-1, 0, 0, 0, 1, 1, 2, 3)))

    def text(self, path):
        if path.endswith("Host"):
            return "127.0.0.1"  # nodes connect to it
        if self.is_odd():
            return self.chance.choice((None, *ODD_TEXTS))
        if path.endswith("ClusterId"):
            return self.facts.cluster_id
        topics = (questions.METADATA_LOG,) if self.is_for_quorum else self.topics
        return self.chance.choice(lookup(TEXTS, path, topics))

    def uuid(self, path):
        if self.is_odd() or not path.endswith("TopicId"):
            return self.chance.choice((bytes(16), b"\xff" * 16, self.chance.randbytes(16)))
        if self.is_for_quorum:
            return (1).to_bytes(16, "big")
        return self.facts.topics.get(self.chance.choice(self.topics), bytes(16))

    def blob(self, path):
        if self.is_odd():
            return self.chance.randbytes(self.chance.choice((0, 1, 20, 10_000)))
        return self.enclosed() if path.endswith("RequestData") else SUBSCRIPTION

    def batch(self):
        """One record under a header that may lie in any field but the checksum."""
        def packed(forms, *values):
            return struct.pack(">" + forms, *(
                self.extreme(8 * struct.calcsize(form)) if self.is_odd() else value
                for form, value in zip(forms, values)))
        attributes = self.chance.randrange(128) if self.is_odd() else 0
        producer = self.chance.choice(((-1, -1, -1), (1 << 40, 0, self.chance.randrange(3))))
        checked = packed("hiqqqhii", attributes, 0, 1, 1, *producer, 1) + b"\x0e\0\0\0\x01\x02v\0"
        return packed("qiib", 0, len(checked) + 9, -1, 2) + crc32c(checked).to_bytes(4, "big") + checked
