"""Areas produce, idempotence, fetch, fetch-session, list-offsets, delete-records."""

import struct
import time
import zlib

from judges import codec
from judges.behaviour.builders import (
    LZ4_INDEPENDENT,
    LZ4_LINKED,
    REC,
    SNAPPY_RAW,
    UNKNOWN_ID,
    ZSTD,
    batch,
    cut_topic,
    fetch,
    fill,
    offsets_topic,
    produce,
    resealed,
)
from judges.behaviour.connection import SCHEMA
from judges.behaviour.judge import RUN, Missing, case, raw_case
from judges.behaviour.steps import ask, exists, make, unique


def now():
    return int(time.time() * 1000)


def old_message(magic, body):
    """A message of magic 0 or 1: offset, size, crc, then `body`."""
    return struct.pack(">qiI", 0, len(body) + 4, zlib.crc32(body)) + body


def area_produce():
    full, tiny, minisr = (
        make("full", retention_ms="-1"),
        make("tiny", max_message_bytes="600"),
        make("minisr", min_insync_replicas="2"),
    )
    compacted, logtime, nosuch = (
        make("compacted", cleanup_policy="compact"),
        make("logtime", message_timestamp_type="LogAppendTime"),
        unique("nosuch"),
    )
    produce(
        "__consumer_offsets, client.id golden",
        "__consumer_offsets",
        batch(REC),
        state=exists("__consumer_offsets"),
    )
    produce("plain batch, acks -1", full, batch(REC))
    produce("plain batch, acks 1", full, batch(REC), acks=1)
    produce("wrong CRC", full, batch(REC, bad_crc=True))
    key_value = struct.pack(">i", 1) + b"k" + struct.pack(">i", 1) + b"v"
    m0 = old_message(0, struct.pack(">bb", 0, 0) + key_value)
    m1 = old_message(1, struct.pack(">bbq", 1, 0, now()) + key_value)
    produce("magic 0 message set", full, m0, ver=3)
    produce("magic 0 message set, v12", full, m0)
    produce("magic 1 message set", full, m1, ver=3)
    produce("magic 3", full, batch(REC, magic=3))
    produce("magic -1", full, batch(REC, magic=-1))
    produce("two batches in one partition entry", full, batch(REC) + batch(REC))
    produce("records null", full, None, timeout=3)
    produce("records of zero length", full, b"")
    produce("batch with recordCount 0, lastOffsetDelta 0", full, batch([], count=0, lod=0))
    produce("batch with recordCount 0, lastOffsetDelta -1", full, batch([], count=0, lod=-1))
    produce("baseOffset 7", full, batch(REC, base=7))
    produce("partitionLeaderEpoch 55 from the client", full, batch(REC, epoch=55))
    produce("lastOffsetDelta 5 with one record", full, batch(REC, lod=5))
    produce("recordCount 2 with one record, lastOffsetDelta 1", full, batch(REC, count=2, lod=1))
    produce(
        "recordCount 1 with two records, lastOffsetDelta 0", full, batch(REC * 2, count=1, lod=0)
    )
    produce(
        "one batch of 700 bytes, max.message.bytes 600", tiny, batch([(b"k", b"z" * 700, [], 0)])
    )
    produce("acks 2", full, batch(REC), acks=2)
    produce("acks -2", full, batch(REC), acks=-2)
    produce("unknown topic", nosuch, batch(REC))
    produce("unknown partition 9", full, batch(REC), part=9)
    produce("partition -1", full, batch(REC), part=-1)
    produce("topic name with a space", "a b", batch(REC))
    produce("topic name ..", "..", batch(REC))
    produce("empty topic name", "", batch(REC))
    produce("topic name of 250 characters", "n" * 250, batch(REC))
    produce("unknown topic id, v13", "AAAAAAAAAAAAAAAAAAAAAQ", batch(REC), ver=13)
    produce("random unknown topic id, v13", UNKNOWN_ID, batch(REC), ver=13)
    produce("topic id, v13", full.id, batch(REC), ver=13)
    produce("zstd, v6", full, batch(REC, ZSTD, attributes=4), ver=6)
    produce("zstd, v7", full, batch(REC, ZSTD, attributes=4), ver=7)
    produce("codec 5", full, batch(REC)[:21])
    b = bytearray(batch(REC))
    b[22] = 5
    produce("codec bits 5", full, resealed(b))
    b[22] = 1
    produce("gzip bit over bytes that are not gzip", full, resealed(b))
    produce("lz4, independent blocks", full, batch(REC, LZ4_INDEPENDENT, attributes=3))
    produce("lz4, linked (dependent) blocks", full, batch(REC, LZ4_LINKED, attributes=3))
    produce(
        "snappy, one raw block without the stream framing",
        full,
        batch(REC, SNAPPY_RAW, attributes=2),
    )
    produce("null key to a compacted topic", compacted, batch([(None, b"v", [], 0)]))
    produce(
        "one null key among three, compacted topic",
        compacted,
        batch([(b"a", b"v", [], 0), (None, b"v", [], 0), (b"c", None, [], 0)]),
    )
    produce(
        "timestamp two hours ahead, message.timestamp.after.max.ms default",
        full,
        batch(REC, ts=now() + 7200000),
    )
    produce("timestamp -1", full, batch(REC, ts=-1))
    produce("timestamp 0", full, batch(REC, ts=0))
    produce("timestamp -5", full, batch(REC, ts=-5))
    produce("LogAppendTime topic, create time 0", logtime, batch(REC, ts=0))
    produce("LogAppendTime bit set by the client", full, batch(REC, attributes=8))
    produce("control bit set", full, batch(REC, attributes=32))
    produce("delete-horizon bit set", full, batch(REC, attributes=64))
    produce("reserved attribute bit 7 set", full, batch(REC, attributes=128))
    produce(
        "transactional bit, no transactional id in the request",
        full,
        batch(REC, attributes=16, pid=5, pepoch=0, seq=0),
    )
    produce(
        "batchLength 10 more than the bytes", full, batch(REC, length=len(batch(REC)) - 12 + 10)
    )
    produce("batchLength 10 (less than the smallest)", full, batch(REC, length=10))
    produce("batchLength -1", full, batch(REC, length=-1))
    produce("20 bytes of rubbish after a good batch", full, batch(REC) + b"\xff" * 20)
    produce("5 bytes only", full, b"\x00" * 5)
    produce(
        "same partition twice in the request",
        full,
        batch(REC),
        extra=[{"Index": 0, "Records": batch(REC).hex()}],
    )
    produce("min.insync.replicas 2 with replication factor 1, acks -1", minisr, batch(REC))
    produce("min.insync.replicas 2 with replication factor 1, acks 1", minisr, batch(REC), acks=1)
    produce("acks 0, unknown topic (no answer due)", nosuch, batch(REC), acks=0, timeout=1.5)
    produce(
        "acks 0, wrong CRC (no answer due)", full, batch(REC, bad_crc=True), acks=0, timeout=1.5
    )
    produce("acks 0, good batch (no answer due)", full, batch(REC), acks=0, timeout=1.5)
    case(
        "no topics",
        "Produce",
        12,
        {"TransactionalId": None, "Acks": -1, "TimeoutMs": 1000, "TopicData": []},
    )
    case(
        "no topics, acks 0",
        "Produce",
        12,
        {"TransactionalId": None, "Acks": 0, "TimeoutMs": 1000, "TopicData": []},
        timeout=1.5,
    )
    case(
        "timeout -1",
        "Produce",
        12,
        {
            "TransactionalId": None,
            "Acks": -1,
            "TimeoutMs": -1,
            "TopicData": [
                {"Name": full, "PartitionData": [{"Index": 0, "Records": batch(REC).hex()}]}
            ],
        },
    )
    nothing = {"TransactionalId": None, "Acks": -1, "TimeoutMs": 1000, "TopicData": []}
    for v in (0, 1, 2, 14):
        raw_case(
            f"Produce v{v} frame (body as v3 or v13)",
            struct.pack(">hhih", 0, v, 1, 1)
            + b"x"
            + SCHEMA.requests[0].encode(nothing, 3 if v < 3 else 13),
            "Produce",
            v,
        )
    partitions = offsets_topic()
    produce(
        "__consumer_offsets exists, client.id golden",
        "__consumer_offsets",
        batch(REC),
        needs=[partitions],
    )
    produce(
        "__consumer_offsets exists, client.id __admin_client",
        "__consumer_offsets",
        batch([(offset_key("nogroup", "nosuch"), None, [], 0)]),
        client="__admin_client",
        needs=[partitions],
    )
    produce(
        "__consumer_offsets exists, client.id golden, null key",
        "__consumer_offsets",
        batch([(None, b"v", [], 0)]),
        needs=[partitions],
    )
    heal_partition_0(partitions, full)


def offset_key(group, topic):
    """The key of a stored offset. A coordinator that loads it can read it; other bytes would make
    its partition unusable for good."""
    return (
        struct.pack(">hh", 1, len(group))
        + group.encode()
        + struct.pack(">h", len(topic))
        + topic.encode()
        + struct.pack(">i", 0)
    )


def heal_partition_0(partitions, topic):
    """A coordinator that finds a record it did not write loads the partition again: commit there
    until it answers well."""

    def hashed(name):  # the partition of a group: Java's String.hashCode, its absolute value
        h = 0
        for c in name:
            h = (h * 31 + ord(c)) & 0xFFFFFFFF
        return min(h, (1 << 32) - h) % partitions

    if not isinstance(partitions, Missing):
        group = next(g for g in (unique(f"heal{i}") for i in range(10000)) if hashed(g) == 0)
        for _ in range(2):
            ask(
                "commit to partition 0 of __consumer_offsets",
                "OffsetCommit",
                (2, 9),
                {
                    "GroupId": group,
                    "GenerationIdOrMemberEpoch": -1,
                    "MemberId": "",
                    "Topics": [
                        {"Name": topic, "Partitions": [{"PartitionIndex": 0, "CommittedOffset": 0}]}
                    ],
                },
            )


def area_idempotence():
    topic, topic2 = make("idem"), make("idem2")
    WHAT = "InitProducerId without transactional id (a fresh broker may ask to retry)"
    body = {"TransactionalId": None, "TransactionTimeoutMs": 60000}
    case(WHAT, "InitProducerId", 4, body)
    ask("a producer id can be had", "InitProducerId", (0, 5), body)
    pid = case(WHAT, "InitProducerId", 4, body)
    p0, e0 = pid["ProducerId"], pid["ProducerEpoch"]

    def idem(what, seq, n=1, epoch=e0, p=p0, to=topic, ver=12):
        return produce(
            what,
            to,
            batch([(b"k%d" % i, b"v", [], 0) for i in range(n)], pid=p, pepoch=epoch, seq=seq),
            ver=ver,
        )

    idem("first batch with sequence 3 (no state for the producer)", 3, to=topic2)
    idem("then sequence 0 on the same partition", 0, to=topic2)
    idem("sequence 0, two records", 0, 2)
    idem("exact duplicate of the last batch", 0, 2)
    idem("same first sequence, other length (3 records)", 0, 3)
    idem("sequence 5 (gap)", 5)
    for s in (2, 3, 4, 5, 6):
        idem(f"sequence {s}", s)
    idem("duplicate of the oldest of the 5 cached", 2)
    idem("duplicate of a batch beyond the window of 5", 0, 2)
    idem("epoch +1 with sequence 4", 4, epoch=e0 + 1)
    idem("epoch +1 with sequence 0", 0, epoch=e0 + 1)
    idem("old epoch, next sequence", 7)
    idem("old epoch, sequence 0", 0)
    idem("producer id never allocated, sequence 0", 0, p=987654321, epoch=0)
    idem(
        "producer id never allocated, sequence 5, other partition state none",
        5,
        p=987654322,
        epoch=0,
    )
    idem("producer id set, sequence -1", -1, epoch=e0 + 1)
    idem("producer id set, epoch -1", 1, epoch=-1)
    idem("sequence 2147483647 for a fresh producer", 2147483647, p=987654323, epoch=0)
    idem("sequence 0 after 2147483647", 0, p=987654323, epoch=0)
    idem(
        "sequence 2147483646 with 3 records (wraps) for a fresh producer",
        2147483646,
        3,
        p=987654324,
        epoch=0,
    )
    idem("sequence 1 after the wrap", 1, p=987654324, epoch=0)
    idem("old epoch, v4 request", 0, ver=4)


def area_fetch():
    full, empty, zst, cut, nosuch = (
        make("full"),
        make("empty"),
        make("zst", compression_type="zstd"),
        cut_topic(),
        unique("nosuch"),
    )
    for records in (batch(REC), batch(REC), batch(REC, ZSTD, attributes=4)):
        d = ask(
            "records for full",
            "Produce",
            (7, 12),
            {
                "TransactionalId": None,
                "Acks": -1,
                "TimeoutMs": 5000,
                "TopicData": [
                    {"Name": full, "PartitionData": [{"Index": 0, "Records": records.hex()}]}
                ],
            },
        )
        full = full if d.ok else Missing(d.label)
    fetch(
        "__consumer_offsets before it exists",
        "__consumer_offsets",
        0,
        state=exists("__consumer_offsets"),
    )
    fetch("from offset 0", full, 0)
    fetch("below the log start (start 12, offset 3)", cut, 3)
    fetch("at log start 12 (inside a batch)", cut, 12)
    fetch("at the log end", cut, 35)
    fetch("one beyond the log end", cut, 36)
    fetch("far beyond the log end", cut, 10000)
    fetch("offset -1", cut, -1)
    fetch("empty partition at 0", empty, 0)
    fetch("empty partition at 1", empty, 1)
    fetch("current leader epoch newer (99)", cut, 12, epoch=99)
    fetch("current leader epoch equal (0)", cut, 12, epoch=0)
    fetch("current leader epoch -2", cut, 12, epoch=-2)
    fetch("last fetched epoch 5 above the leader's", cut, 12, epoch=0, last=5)
    fetch("last fetched epoch 0 beyond log end", cut, 100, epoch=0, last=0)
    fetch("unknown topic name", nosuch, 0)
    fetch("unknown partition", full, 0, part=7)
    fetch("unknown topic id, v13", UNKNOWN_ID, 0, ver=13)
    fetch("zero topic id, v13", codec.NIL, 0, ver=13)
    fetch("topic id, v18", cut.id, 12, ver=18)
    fetch("max_bytes 0", cut, 12, mx=0)
    fetch("partition max bytes 0", cut, 12, pmax=0)
    fetch("max_bytes 1 and partition max 1: first batch larger than both", cut, 12, mx=1, pmax=1)
    fetch("max_bytes -1", cut, 12, mx=-1)
    fetch("partition max bytes 200: whole first batch, cut second?", cut, 15, pmax=1000)
    fetch("min_bytes 0, at end, wait 3000 (returns at once?)", cut, 35, mn=0, wait=3000)
    fetch("min_bytes 1, at end, wait 300", cut, 35, mn=1, wait=300)
    fetch("min_bytes -1", cut, 12, mn=-1)
    fetch("max_wait -1, at end, min_bytes 1", cut, 35, mn=1, wait=-1)
    fetch("isolation level 2", cut, 12, iso=2)
    fetch("isolation level -1", cut, 12, iso=-1)
    fetch("replica id 5 (no such broker)", cut, 12, replica=5)
    fetch("replica id 5, v18", cut.id, 12, ver=18, replica=5)
    fetch("replica id -2 (debugging consumer)", cut, 12, replica=-2)
    fetch("no topics, no session", cut, 0, topics=[])
    fetch(
        "same partition twice",
        cut,
        12,
        topics=[
            {
                "Topic": cut,
                "Partitions": [{"Partition": 0, "FetchOffset": 12, "PartitionMaxBytes": 1 << 20}]
                * 2,
            }
        ],
    )
    fetch("v9 (no zstd): topic holding a zstd batch", full, 0, ver=9)
    filled = fill(zst, 3)
    fetch("v9 (no zstd): topic with compression.type=zstd", zst, 0, ver=9, needs=[filled])
    fetch("v10: topic with compression.type=zstd", zst, 0, ver=10, needs=[filled])


def area_fetch_session():
    cut, wide, nosuch, c = cut_topic(), make("wide", 3), unique("nosuch"), RUN.connect()
    fetch("incremental with unknown session id 12345 epoch 1", cut, 12, sid=12345, sep=1)
    fetch("session id 0 with epoch 5", cut, 12, sid=0, sep=5)
    fetch("unknown session id 12345 epoch 0 (full)", cut, 12, sid=12345, sep=0)
    fetch("unknown session id 12345 epoch -1 (close)", cut, 12, sid=12345, sep=-1)
    four = [
        {
            "Topic": cut,
            "Partitions": [{"Partition": 0, "FetchOffset": 35, "PartitionMaxBytes": 1 << 20}],
        },
        {
            "Topic": wide,
            "Partitions": [
                {"Partition": i, "FetchOffset": 0, "PartitionMaxBytes": 1 << 20} for i in range(3)
            ],
        },
    ]
    sid = fetch(
        "full fetch, session wanted (id 0, epoch 0), 4 partitions, nothing to read",
        "",
        0,
        sep=0,
        topics=four,
        conn=c,
    )["SessionId"]

    def next_fetch(what, epoch, topics=(), forgotten=()):
        return fetch(
            what,
            "",
            0,
            sid=sid,
            sep=epoch,
            topics=list(topics),
            forgotten=[{"Topic": t, "Partitions": p} for t, p in forgotten],
            conn=c,
        )

    next_fetch("incremental epoch 1, nothing changed", 1)
    next_fetch("incremental epoch 1 again (expected 2)", 1)
    next_fetch("incremental epoch 2 after the refusal", 2)
    fill(cut, 1)
    next_fetch("incremental epoch 3 after one append to one partition", 3)
    next_fetch("incremental epoch 4 forgets two partitions of wide", 4, forgotten=[(wide, [0, 1])])
    next_fetch(
        "incremental epoch 5 forgets a partition that is not in the session",
        5,
        forgotten=[(wide, [9]), (nosuch, [0])],
    )
    fetch("incremental epoch 6 adds an unknown topic", nosuch, 0, sid=sid, sep=6, conn=c)
    next_fetch("incremental epoch 7 (unknown topic still in the session)", 7)
    next_fetch(
        "incremental epoch 8 forgets everything",
        8,
        forgotten=[(wide, [2]), (cut, [0]), (nosuch, [0])],
    )
    next_fetch("incremental epoch 9 on the emptied session", 9)
    sid = fetch("new session", "", 0, sep=0, topics=four, conn=c)["SessionId"]
    fetch("close it (id, epoch -1)", cut, 12, sid=sid, sep=-1, conn=c)
    fetch("incremental on the closed session", "", 0, sid=sid, sep=1, topics=[], conn=c)
    sid = fetch("new session by name, v12", "", 0, sep=0, topics=four, conn=c)["SessionId"]
    fetch("continued with topic ids, v13", cut.id, 12, ver=13, sid=sid, sep=1, conn=c)
    fetch("full fetch with no partitions, session wanted", "", 0, sep=0, topics=[], conn=c)
    c.close()
    for v in (0, 3, 19):
        raw_case(
            f"Fetch v{v} frame", struct.pack(">hhih", 1, v, 1, 1) + b"x" + b"\0" * 30, "Fetch", v
        )


def area_list_offsets():
    wide, empty, cut, nosuch = (
        make("wide", 3, retention_ms="-1"),
        make("empty"),
        cut_topic(),
        unique("nosuch"),
    )
    filled = fill(wide, 4, ts=1000000)
    wide = wide if filled.ok else Missing(filled.label)

    def lo(what, topic, ts, ver=11, epoch=-1, iso=0, part=0, replica=-1, twice=False):
        p = {"PartitionIndex": part, "Timestamp": ts}
        if ver >= 4:
            p["CurrentLeaderEpoch"] = epoch
        b = {
            "ReplicaId": replica,
            "Topics": [{"Name": topic, "Partitions": [p] * (2 if twice else 1)}],
        }
        if ver >= 2:
            b["IsolationLevel"] = iso
        if ver >= 10:
            b["TimeoutMs"] = 1000
        return case(what, "ListOffsets", ver, b)

    for t in (-1, -2, -3, -4, -5, -6, -7, 0, 1000002, 1000003, 1000004, 99999999999999):
        lo(f"timestamp {t}, partition with 4 records at 1000000..1000003", wide, t)
    for t in (-1, -2, -3, -4, -5, -6, 0):
        lo(f"timestamp {t}, empty partition", empty, t)
    lo("timestamp -1, log start 12", cut, -1)
    lo("timestamp -2, log start 12", cut, -2)
    lo("timestamp 0, log start 12", cut, 0)
    lo("timestamp -3 with v6 (from v7)", wide, -3, ver=6)
    lo("timestamp -4 with v7 (from v8)", wide, -4, ver=7)
    lo("timestamp -5 with v8 (from v9)", wide, -5, ver=8)
    lo("timestamp -6 with v10 (from v11)", wide, -6, ver=10)
    lo("timestamp -1 v1", wide, -1, ver=1)
    lo("unknown topic", nosuch, -1)
    lo("unknown partition", wide, -1, part=8)
    lo("leader epoch newer", wide, -1, epoch=9)
    lo("same partition twice", wide, -1, twice=True)
    lo("isolation level 7", wide, -1, iso=7)
    lo("replica id 5", wide, -1, replica=5)
    lo("replica id -2", wide, -1, replica=-2)

    def epoch_end(what, part, current, epoch):
        return case(
            "OffsetForLeaderEpoch " + what,
            "OffsetForLeaderEpoch",
            4,
            {
                "ReplicaId": -1,
                "Topics": [
                    {
                        "Topic": wide,
                        "Partitions": [
                            {"Partition": part, "CurrentLeaderEpoch": current, "LeaderEpoch": epoch}
                        ],
                    }
                ],
            },
        )

    for e in (-1, 0, 1, 5):
        epoch_end(f"epoch {e}", 0, -1, e)
    epoch_end("current epoch newer", 0, 9, 0)
    epoch_end("unknown partition", 9, -1, 0)


def area_delete_records():
    cut, compacted, empty, internal = (
        cut_topic(),
        make("compacted", cleanup_policy="compact"),
        make("empty"),
        offsets_topic(),
    )

    def dr(what, topic, off, part=0, needs=()):
        return case(
            what,
            "DeleteRecords",
            2,
            {
                "Topics": [
                    {"Name": topic, "Partitions": [{"PartitionIndex": part, "Offset": off}]}
                ],
                "TimeoutMs": 3000,
            },
            needs=needs,
        )

    dr("beyond the high watermark", cut, 1000)
    dr("offset -2", cut, -2)
    dr("below the log start", cut, 3)
    dr("offset -1 (to the high watermark)", cut, -1)
    dr("unknown topic", unique("nosuch"), 0)
    dr("unknown partition", cut, 0, 5)
    dr("compacted topic", compacted, 0)
    dr("empty partition, offset 0", empty, 0)
    dr("empty partition, offset -1", empty, -1)
    dr("__consumer_offsets", "__consumer_offsets", 0, needs=[internal])
    dr("invalid name", "a b", 0)
