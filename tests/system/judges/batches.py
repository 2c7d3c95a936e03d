"""Encodes and decodes record batches of magic 2, also with deliberate mistakes."""

import gzip
import struct
import time

from judges.codec import DecodeError, Reader, put_varint

_TABLE = []


def _table():
    for i in range(256):
        c = i
        for _ in range(8):
            c = c >> 1 ^ (0x82F63B78 if c & 1 else 0)
        _TABLE.append(c)


def crc32c(data):
    if not _TABLE:
        _table()
    c = 0xFFFFFFFF
    for b in data:
        c = c >> 8 ^ _TABLE[(c ^ b) & 0xFF]
    return c ^ 0xFFFFFFFF


CODECS = ["none", "gzip", "snappy", "lz4", "zstd"]


def _unpack(codec, data):
    if codec == 0:
        return data
    if codec == 1:
        return gzip.decompress(data)
    try:
        import cramjam
    except ImportError:
        return None
    if codec == 2:
        if data[:8] == b"\x82SNAPPY\x00":
            r, out = Reader(data, 16), b""
            while r.left:
                out += bytes(cramjam.snappy.decompress_raw(r.take(r.num("i"))))
            return out
        return bytes(cramjam.snappy.decompress_raw(data))
    return bytes((cramjam.lz4 if codec == 3 else cramjam.zstd).decompress(data))


def decode_batches(data, records=True):
    """Record batches, magic 2; an incomplete last batch is reported as such."""
    r, out = Reader(data), []
    while r.left >= 12:
        base, length = r.num("q"), r.num("i")
        if r.left < length or length < 0:
            out.append({"baseOffset": base, "batchLength": length, "incomplete": True})
            r.pos = r.end
            break
        end = r.pos + length
        epoch, magic = r.num("i"), r.num("b")
        if magic != 2:
            out.append({"baseOffset": base, "batchLength": length, "magic": magic})
            r.pos = end
            continue
        crc = r.num("I")
        ok = crc32c(data[r.pos : end]) == crc
        at = r.num("h")
        b = {
            "baseOffset": base,
            "batchLength": length,
            "partitionLeaderEpoch": epoch,
            "magic": magic,
            "crc": crc,
            "crcOk": ok,
            "attributes": at,
            "codec": CODECS[at & 7] if at & 7 < 5 else at & 7,
            "logAppendTime": bool(at & 8),
            "transactional": bool(at & 16),
            "control": bool(at & 32),
            "deleteHorizon": bool(at & 64),
            "lastOffsetDelta": r.num("i"),
            "baseTimestamp": r.num("q"),
            "maxTimestamp": r.num("q"),
            "producerId": r.num("q"),
            "producerEpoch": r.num("h"),
            "baseSequence": r.num("i"),
            "count": r.num("i"),
        }
        if records:
            body = _unpack(at & 7, data[r.pos : end])
            if body is None:
                b["records"] = None
            else:
                q, recs = Reader(body), []
                for _ in range(b["count"]):
                    n = q.varint()
                    stop = q.pos + n
                    rec = {
                        "attributes": q.num("b"),
                        "timestampDelta": q.varint(),
                        "offsetDelta": q.varint(),
                    }
                    for side in ("key", "value"):
                        k = q.varint()
                        rec[side] = None if k < 0 else q.take(k).hex()
                    rec["headers"] = []
                    for _ in range(q.varint()):
                        k = q.take(q.varint()).decode("utf-8")
                        m = q.varint()
                        rec["headers"].append([k, None if m < 0 else q.take(m).hex()])
                    if q.pos != stop:
                        raise DecodeError("record length mismatch")
                    recs.append(rec)
                if q.left:
                    raise DecodeError(f"{q.left} bytes after the last record")
                b["records"] = recs
        r.pos = end
        out.append(b)
    if r.left:
        out.append({"incomplete": True, "bytes": r.left})
    return out


def encode_batch(
    records,
    base=0,
    epoch=-1,
    attributes=0,
    pid=-1,
    pepoch=-1,
    seq=-1,
    magic=2,
    ts=None,
    count=None,
    lod=None,
    bad_crc=False,
    length=None,
    lz4_linked=False,
):
    """records: list of (key|None, value|None, headers, timestampDelta)."""
    ts = int(time.time() * 1000) if ts is None else ts
    body = bytearray()
    top = 0
    for i, rec in enumerate(records):
        key, value, headers, dt = (tuple(rec) + ((), 0))[:4] if len(rec) < 4 else rec
        top = max(top, dt)
        b = bytearray(b"\x00") + put_varint(dt) + put_varint(i)
        for x in (key, value):
            b += put_varint(-1) if x is None else put_varint(len(x)) + x
        b += put_varint(len(headers))
        for k, x in headers:
            b += (
                put_varint(len(k))
                + k.encode()
                + (put_varint(-1) if x is None else put_varint(len(x)) + x)
            )
        body += put_varint(len(b)) + b
    codec = attributes & 7
    if codec == 1:
        body = gzip.compress(bytes(body))
    elif codec == 3:
        import lz4.frame

        body = lz4.frame.compress(bytes(body), block_linked=lz4_linked)
    elif codec:
        import cramjam

        body = bytes({2: cramjam.snappy.compress_raw, 4: cramjam.zstd.compress}[codec](bytes(body)))
    tail = struct.pack(
        ">hiqqqhii",
        attributes,
        len(records) - 1 if lod is None else lod,
        ts,
        ts + top,
        pid,
        pepoch,
        seq,
        len(records) if count is None else count,
    ) + bytes(body)
    crc = crc32c(tail) ^ (1 if bad_crc else 0)
    return (
        struct.pack(
            ">qiibI", base, (len(tail) + 9) if length is None else length, epoch, magic, crc
        )
        + tail
    )
