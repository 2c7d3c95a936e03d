"""The requests of the cases: each builder fills one body in and asks it. Set-up steps that several
areas need stand at the end."""

import struct

from judges import batches
from judges.behaviour.judge import RUN, Missing, case
from judges.behaviour.steps import ask, make, partitions_of, unique, until

REC = [(b"k", b"v", [], 0)]
UNKNOWN_ID = "q83vASNFZ4mrze8BI0VniQ"
# one record (key k, value v) compressed by others: the tool itself must not need their libraries
SNAPPY_RAW = bytes.fromhex("092010000000026b027600")
ZSTD = bytes.fromhex("28b52ffd200949000010000000026b027600")
LZ4_INDEPENDENT = bytes.fromhex("04224d18684009000000000000006d0900008010000000026b02760000000000")
LZ4_LINKED = bytes.fromhex(
    "04224d184040c00900008010000000026b02760000000000"
)  # same block, flag "blocks may look back" set


def batch(records, packed=None, **fields):
    """A record batch; `packed` puts these bytes in place of the records. Missing if one of the
    fields is Missing."""
    for v in fields.values():
        if isinstance(v, Missing):
            return v
    if packed is None:
        return batches.encode_batch(records, **fields)
    b = bytearray(batches.encode_batch(records, **{**fields, "attributes": 0})[:61] + packed)
    b[8:12], b[21:23] = struct.pack(">i", len(b) - 12), struct.pack(">h", fields["attributes"])
    return resealed(b)


def resealed(b):
    """The batch with its CRC made right again."""
    return bytes(b[:17]) + struct.pack(">I", batches.crc32c(bytes(b[21:]))) + bytes(b[21:])


def produce(
    what,
    topic,
    records,
    ver=12,
    acks=-1,
    part=0,
    txn=None,
    client="golden",
    extra=None,
    timeout=None,
    needs=(),
    state="",
):
    parts = [{"Index": part, "Records": None if records is None else records.hex()}] + (extra or [])
    t = {"PartitionData": parts, "TopicId" if ver >= 13 else "Name": topic}
    return case(
        what,
        "Produce",
        ver,
        {"TransactionalId": txn, "Acks": acks, "TimeoutMs": 1500, "TopicData": [t]},
        client=client,
        timeout=timeout,
        needs=needs,
        state=state,
    )


def fetch(
    what,
    topic,
    off,
    ver=12,
    part=0,
    conn=None,
    lso=-1,
    epoch=-1,
    pmax=1 << 20,
    last=-1,
    sid=0,
    sep=-1,
    mx=1 << 20,
    mn=0,
    wait=100,
    iso=0,
    forgotten=(),
    topics=None,
    replica=-1,
    needs=(),
    state="",
):
    p = {"Partition": part, "FetchOffset": off, "PartitionMaxBytes": pmax}
    if ver >= 9:
        p["CurrentLeaderEpoch"] = epoch
    if ver >= 5:
        p["LogStartOffset"] = lso
    if ver >= 12:
        p["LastFetchedEpoch"] = last
    b = {
        "MaxWaitMs": wait,
        "MinBytes": mn,
        "MaxBytes": mx,
        "IsolationLevel": iso,
        "Topics": [{"TopicId" if ver >= 13 else "Topic": topic, "Partitions": [p]}]
        if topics is None
        else topics,
    }
    if ver >= 7:
        b.update(SessionId=sid, SessionEpoch=sep, ForgottenTopicsData=list(forgotten))
    if ver >= 11:
        b["RackId"] = ""
    if ver < 15:
        b["ReplicaId"] = replica
    elif replica != -1:
        b["ReplicaState"] = {"ReplicaId": replica, "ReplicaEpoch": -1}
    return case(what, "Fetch", ver, b, conn=conn, needs=needs, state=state)


def subscription(topic):
    """The consumer protocol's metadata v1: one topic, no user data, nothing owned."""
    return (
        topic
        if isinstance(topic, Missing)
        else "000100000001"
        + struct.pack(">h", len(topic)).hex()
        + topic.encode().hex()
        + "ffffffff00000000"
    )


def assignment(topic):
    """The consumer protocol's assignment v1: partition 0 of one topic."""
    return (
        topic
        if isinstance(topic, Missing)
        else "000100000001"
        + struct.pack(">h", len(topic)).hex()
        + topic.encode().hex()
        + "0000000100000000ffffffff"
    )


def join_body(
    group, member, protos, ptype="consumer", session=30000, rebalance=30000, inst=None, ver=9
):
    b = {
        "GroupId": group,
        "SessionTimeoutMs": session,
        "MemberId": member,
        "ProtocolType": ptype,
        "Protocols": protos,
    }
    if ver >= 1:
        b["RebalanceTimeoutMs"] = rebalance
    if ver >= 5:
        b["GroupInstanceId"] = inst
    return b


def join(what, group, protos, member="", ver=9, needs=(), **fields):
    return case(
        what, "JoinGroup", ver, join_body(group, member, protos, ver=ver, **fields), needs=needs
    )


def sync(what, group, gen, member, ptype="consumer", pname="range", asg=(), needs=()):
    return case(
        what,
        "SyncGroup",
        5,
        {
            "GroupId": group,
            "GenerationId": gen,
            "MemberId": member,
            "GroupInstanceId": None,
            "Assignments": list(asg),
            "ProtocolType": ptype,
            "ProtocolName": pname,
        },
        needs=needs,
    )


def heartbeat(what, group, gen, member, inst=None, needs=()):
    return case(
        what,
        "Heartbeat",
        4,
        {"GroupId": group, "GenerationId": gen, "MemberId": member, "GroupInstanceId": inst},
        needs=needs,
    )


def commit(what, group, topic, member="", gen=-1, part=0, off=5, ver=9, meta=None, needs=()):
    t = {
        "Partitions": [{"PartitionIndex": part, "CommittedOffset": off, "CommittedMetadata": meta}],
        "TopicId" if ver >= 10 else "Name": topic,
    }
    b = {"GroupId": group, "GenerationIdOrMemberEpoch": gen, "MemberId": member, "Topics": [t]}
    if ver >= 7:
        b["GroupInstanceId"] = None
    if ver >= 6:
        t["Partitions"][0]["CommittedLeaderEpoch"] = -1
    return case(what, "OffsetCommit", ver, b, needs=needs)


def offset_fetch(what, group, topics, ver=9, stable=False, member=None, epoch=-1, needs=()):
    if ver >= 8:
        g = {"GroupId": group, "Topics": topics}
        if ver >= 9:
            g.update(MemberId=member, MemberEpoch=epoch)
        b = {"Groups": [g], "RequireStable": stable}
    else:
        b = {"GroupId": group, "Topics": topics}
    return case("OffsetFetch: " + what, "OffsetFetch", ver, b, needs=needs)


def consumer_body(
    group,
    member,
    topics,
    epoch=0,
    reb=30000,
    owned=(),
    ver=1,
    inst=None,
    assignor=None,
    regex=None,
    rack=None,
):
    b = {
        "GroupId": group,
        "MemberId": member,
        "MemberEpoch": epoch,
        "InstanceId": inst,
        "RackId": rack,
        "RebalanceTimeoutMs": reb,
        "SubscribedTopicNames": None if topics is None else list(topics),
        "ServerAssignor": assignor,
        "TopicPartitions": None if owned is None else list(owned),
    }
    if ver >= 1:
        b["SubscribedTopicRegex"] = regex
    return b


def fill(topic, n, size=20, part=0, **fields):
    """n records in one batch, to partition 0."""
    return ask(
        f"records for {str(topic).rsplit('-', 1)[0]}",
        "Produce",
        (3, 12),
        {
            "TransactionalId": None,
            "Acks": -1,
            "TimeoutMs": 5000,
            "TopicData": [
                {
                    "Name": topic,
                    "PartitionData": [
                        {
                            "Index": part,
                            "Records": batch(
                                [(b"k%d" % i, b"x" * size, [], i) for i in range(n)], **fields
                            ).hex(),
                        }
                    ],
                }
            ],
        },
    )


def cut_topic():
    """A topic with 35 records in batches of 5 whose log starts at 12, inside a batch."""
    cut = make("cut")
    done = [fill(cut, 5)] + [fill(cut, 5, 100) for _ in range(6)]
    done.append(
        ask(
            "log start 12",
            "DeleteRecords",
            (0, 2),
            {
                "Topics": [{"Name": cut, "Partitions": [{"PartitionIndex": 0, "Offset": 12}]}],
                "TimeoutMs": 5000,
            },
        )
    )
    return next((Missing(d.label) for d in done if not d.ok), cut)


def find_coordinator(key, kind=0):
    """Waits until the broker names a coordinator (the first question makes the internal topic)."""
    if RUN.best("FindCoordinator", 4, 6):
        return ask(
            f"coordinator of {key}",
            "FindCoordinator",
            (4, 6),
            {"KeyType": kind, "CoordinatorKeys": [key]},
        )
    return ask(
        f"coordinator of {key}",
        "FindCoordinator",
        (0, 3),
        {"Key": key, "KeyType": kind} if RUN.best("FindCoordinator", 1, 3) else {"Key": key},
    )


def await_groups(*groups):
    """Waits until the coordinator of each group has loaded its partition."""
    for g in groups:
        if find_coordinator(g).ok:
            ask(
                f"coordinator of {g} has loaded",
                "Heartbeat",
                (0, 4),
                {"GroupId": g, "GenerationId": 1, "MemberId": "x"},
                ok=None,
            )


def await_transactions(*ids):
    """Waits until the coordinator of each transactional id has loaded its partition."""
    for t in ids:
        if find_coordinator(t, 1).ok:
            ask(
                f"coordinator of {t} has loaded",
                "EndTxn",
                (0, 4),
                {"TransactionalId": t, "ProducerId": 5, "ProducerEpoch": 0, "Committed": False},
                ok=None,
            )


def offsets_topic():
    """Number of partitions of __consumer_offsets, once it is there."""
    find_coordinator(unique("g"))
    until(lambda: partitions_of("__consumer_offsets"))
    return partitions_of("__consumer_offsets") or Missing("the set-up 'topic __consumer_offsets'")


def classic_group(group, topic, sync_it=True, ver=(3, 9)):
    """A classic group with one dynamic member: (member id, generation)."""
    protos = [{"Name": "range", "Metadata": subscription(topic)}]
    d = ask(f"join {group}", "JoinGroup", ver, join_body(group, "", protos), ok=(0, 79))
    if d.ok and d.body["ErrorCode"] == 79:
        d = ask(
            f"join {group} with the given id",
            "JoinGroup",
            ver,
            join_body(group, d["MemberId"], protos),
        )
    member, gen = d["MemberId"], d["GenerationId"]
    if sync_it:
        d = ask(
            f"sync {group}",
            "SyncGroup",
            (3, 5),
            {
                "GroupId": group,
                "GenerationId": gen,
                "MemberId": member,
                "GroupInstanceId": None,
                "ProtocolType": "consumer",
                "ProtocolName": "range",
                "Assignments": [{"MemberId": member, "Assignment": assignment(topic)}],
            },
        )
        if not d.ok:
            return Missing(d.label), Missing(d.label)
    return member, gen


def consumer_group(group, topic, member="AAAAAAAAAAAAAAAAAAAAAg"):
    """A consumer-protocol group with one member: (member id, epoch)."""
    d = ask(
        f"join consumer group {group}",
        "ConsumerGroupHeartbeat",
        (0, 1),
        consumer_body(group, member, [topic]),
    )
    return d["MemberId"], d["MemberEpoch"]


def group_configs(group, api, **configs):
    """Dynamic configs of one group; nothing is asked where the broker lacks the API that needs
    them."""
    if RUN.best(api, 0, 99) is None:
        return Missing(f"{api} (not advertised)")
    return ask(
        f"configs of group {str(group).rsplit('-', 1)[0]}",
        "IncrementalAlterConfigs",
        (0, 1),
        {
            "Resources": [
                {
                    "ResourceType": 32,
                    "ResourceName": group,
                    "Configs": [
                        {"Name": k.replace("_", "."), "ConfigOperation": 0, "Value": v}
                        for k, v in configs.items()
                    ],
                }
            ],
            "ValidateOnly": False,
        },
    )
