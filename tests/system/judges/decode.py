"""Decodes bytes of Kafka's protocol and files to JSON.

HEX is hex text, @FILE with hex or raw bytes, or - for standard input.

    python3 -m judges.decode request 00120003000000010004746573740000
    python3 -m judges.decode response --api ApiVersions --version 3 @answer.hex
    python3 -m judges.decode batch @00000000000000000000.log
    python3 -m judges.decode check ../golden/wire/captures/*.jsonl.gz
    python3 -m judges.decode encode-request Metadata 12 '{"Topics":null}'

The exit status is 0 if all bytes were decoded, 1 if not, and 2 after wrong usage.
"""

import argparse
import gzip
import json
import os
import re
import struct
import sys

from judges.batches import decode_batches
from judges.codec import DecodeError, Schema, within


def _hex(text):
    if text == "-":
        text = sys.stdin.read()
    elif text.startswith("@"):
        with open(text[1:], "rb") as fh:
            raw = fh.read()
        try:
            text = raw.decode("ascii")
        except UnicodeDecodeError:
            return raw
    return bytes.fromhex(re.sub(r"[\s:]", "", text))


def _emit(x, pretty):
    print(json.dumps(x, indent=2 if pretty else None, ensure_ascii=False))


def _open(path):
    return gzip.open(path, "rt") if path.endswith(".gz") else open(path)


def selfcheck(schema, paths):
    bad = n = 0
    for p in paths:
        with _open(p) as fh:
            for i, line in enumerate(fh, 1):
                e = json.loads(line)
                for side in ("request", "response"):
                    h = e.get(side + "_hex")
                    if not h or e.get("truncated_" + side):
                        continue
                    n += 1
                    try:
                        raw = bytes.fromhex(h)
                        d = (
                            schema.decode_request(raw)
                            if side == "request"
                            else schema.decode_response(raw, e["api_key"], e["version"])
                        )
                        extra = e.get("request_trailing_bytes", 0) if side == "request" else 0
                        if d["left"] != extra:
                            raise DecodeError(f"{d['left']} bytes left over")
                        raw = raw[: len(raw) - extra]
                        again = (schema.requests if side == "request" else schema.responses)[
                            e["api_key"]
                        ]
                        v = 0 if "fallbackVersion" in d["header"] else e["version"]
                        if within(again.valid, v) and not raw.endswith(again.encode(d["body"], v)):
                            raise DecodeError("re-encoding gives other bytes")
                    except Exception as ex:  # the report names the line, whatever went wrong in it
                        bad += 1
                        print(
                            f"{os.path.basename(p)}:{i} {side} key {e['api_key']} "
                            f"v{e['version']}: {ex}"
                        )
    print(f"{n} messages, {bad} not decoded exactly")
    return bad == 0


def main():
    ap = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    ap.add_argument("--with-changes", action="store_true", help="use the messages of Kafka 4.4")
    ap.add_argument("--compact", action="store_true", help="one line of JSON")
    sub = ap.add_subparsers(dest="cmd", required=True)
    p = sub.add_parser("request", help="a request frame: header and body")
    p.add_argument("hex")
    p.add_argument("--framed", action="store_true", help="starts with the int32 length")
    p = sub.add_parser("response", help="a response frame")
    p.add_argument("hex")
    p.add_argument("--api", required=True, help="name or key")
    p.add_argument("--version", type=int, required=True)
    p.add_argument("--framed", action="store_true")
    p = sub.add_parser("record", help="a message by name and version, body only")
    p.add_argument("name")
    p.add_argument("version", type=int)
    p.add_argument("hex")
    p = sub.add_parser("stored-key", help="coordinator record key")
    p.add_argument(
        "module", choices=["group-coordinator", "transaction-coordinator", "share-coordinator"]
    )
    p.add_argument("hex")
    p = sub.add_parser("stored-value", help="coordinator record value (int16 version first)")
    p.add_argument("name")
    p.add_argument("hex")
    p = sub.add_parser("metadata-record", help="value of a record of __cluster_metadata")
    p.add_argument("hex")
    p = sub.add_parser("batch", help="record batches (magic 2)")
    p.add_argument("hex")
    p.add_argument("--headers-only", action="store_true")
    p = sub.add_parser("check", help="decode and re-encode every line of transcripts")
    p.add_argument("files", nargs="+")
    p = sub.add_parser("encode-request", help="JSON body to a request frame in hex")
    p.add_argument("api")
    p.add_argument("version", type=int)
    p.add_argument("json")
    p.add_argument("--correlation", type=int, default=1)
    p.add_argument("--client-id", default="golden")
    sub.add_parser("list", help="messages known")
    a = ap.parse_args()
    s = Schema(a.with_changes)
    try:
        if a.cmd == "check":
            return 0 if selfcheck(s, a.files) else 1
        if a.cmd == "list":
            for m in s.all:
                print(
                    m.kind,
                    "" if m.key is None else m.key,
                    m.name,
                    f"{m.valid[0]}-{m.valid[1]}",
                    f"flexible {m.flexible[0]}+" if m.flexible[0] <= m.flexible[1] else "",
                )
            return 0
        if a.cmd == "encode-request":
            print(
                s.encode_request(
                    s.key_of(a.api), a.version, json.loads(a.json), a.correlation, a.client_id
                ).hex()
            )
            return 0
        data = _hex(a.hex)
        if getattr(a, "framed", False):
            data = data[4:]
        if a.cmd == "request":
            d = s.decode_request(data)
        elif a.cmd == "response":
            d = s.decode_response(data, s.key_of(a.api), a.version)
        elif a.cmd == "record":
            d = s.decode_named(a.name, a.version, data)
        elif a.cmd == "stored-key":
            d = s.decode_stored(a.module, "key", data)
        elif a.cmd == "stored-value":
            d = s.decode_named(a.name, struct.unpack(">h", data[:2])[0], data[2:])
        elif a.cmd == "metadata-record":
            d = s.decode_metadata_record(data)
        else:
            d = decode_batches(data, not a.headers_only)
        _emit(d, not a.compact)
        return 1 if isinstance(d, dict) and d["left"] else 0
    except (DecodeError, ValueError, KeyError, struct.error) as ex:
        print(f"decode: {ex}", file=sys.stderr)
        return 1


if __name__ == "__main__":
    sys.exit(main())
