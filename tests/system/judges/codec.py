"""Encodes and decodes every message of Kafka, driven by the definitions in tests/golden.

A message is a dict with Kafka's field names. Bytes are hex text, and uuids are base64 text.
"""

import base64
import struct

from judges import recordings


class DecodeError(Exception):
    pass


def versions(text):
    """'3-13' -> (3, 13); '2+' -> (2, inf); 'none' or '' -> (1, 0), an empty range."""
    if not text or text == "none":
        return (1, 0)
    if text.endswith("+"):
        return (int(text[:-1]), 32767)
    lo, _, hi = text.partition("-")
    return (int(lo), int(hi or lo))


def within(rng, v):
    return rng[0] <= v <= rng[1]


class Reader:
    def __init__(self, data, pos=0, end=None):
        self.data, self.pos, self.end = data, pos, len(data) if end is None else end

    def take(self, n):
        if n < 0 or self.pos + n > self.end:
            raise DecodeError(f"need {n} bytes at {self.pos}, have {self.end - self.pos}")
        b = self.data[self.pos : self.pos + n]
        self.pos += n
        return b

    def num(self, fmt):
        return struct.unpack(">" + fmt, self.take(struct.calcsize(fmt)))[0]

    def uvarint(self, limit=5):
        out = shift = 0
        for _ in range(limit):
            b = self.take(1)[0]
            out |= (b & 0x7F) << shift
            if b < 0x80:
                return out
            shift += 7
        raise DecodeError("varint too long")

    def varint(self):
        n = self.uvarint(10)
        return (n >> 1) ^ -(n & 1)

    @property
    def left(self):
        return self.end - self.pos


def put_uvarint(n):
    out = bytearray()
    while n > 0x7F:
        out.append(n & 0x7F | 0x80)
        n >>= 7
    out.append(n)
    return bytes(out)


def put_varint(n):
    return put_uvarint((n << 1) ^ (n >> 63) if n < 0 else n << 1)


def uuid_text(b):
    return base64.urlsafe_b64encode(b).decode().rstrip("=")


def uuid_bytes(t):
    if isinstance(t, bytes):
        return t
    return base64.urlsafe_b64decode(t + "==")


FIXED = {
    "bool": "?",
    "int8": "b",
    "int16": "h",
    "uint16": "H",
    "int32": "i",
    "uint32": "I",
    "int64": "q",
    "float64": "d",
}
NIL = uuid_text(bytes(16))


class Field:
    __slots__ = (
        "name",
        "type",
        "item",
        "array",
        "rng",
        "nullable",
        "tagged",
        "tag",
        "default",
        "fields",
        "flexible",
        "struct",
    )

    def __init__(self, spec, structs):
        self.name, self.type = spec["name"], spec["type"]
        self.array = self.type.startswith("[]")
        self.item = self.type[2:] if self.array else self.type
        self.rng = versions(spec.get("versions", "0+"))
        self.nullable = versions(spec.get("nullableVersions"))
        self.tagged = versions(spec.get("taggedVersions"))
        self.tag = spec.get("tag")
        self.default = spec.get("default")
        self.flexible = versions(spec["flexibleVersions"]) if "flexibleVersions" in spec else None
        self.fields = [Field(f, structs) for f in spec["fields"]] if "fields" in spec else None
        if self.fields is not None:
            structs[self.item] = self.fields
        self.struct = self.item[:1].isupper()


class Message:
    def __init__(self, spec):
        self.name, self.kind, self.module = spec["name"], spec["type"], spec.get("module")
        self.key = spec.get("apiKey")
        self.valid = versions(spec.get("validVersions"))
        self.flexible = versions(spec.get("flexibleVersions"))
        self.listeners = spec.get("listeners", [])
        self.structs = {}
        for c in spec.get("commonStructs", []):
            self.structs[c["name"]] = [Field(f, self.structs) for f in c["fields"]]
        self.fields = [Field(f, self.structs) for f in spec["fields"]]

    def decode(self, r, v):
        return self._struct(r, self.fields, v, within(self.flexible, v))

    def _struct(self, r, fields, v, flex):
        out, tagged = {}, {}
        for f in fields:
            if not within(f.rng, v):
                continue
            if f.tag is not None and within(f.tagged, v):
                tagged[f.tag] = f
                continue
            out[f.name] = self._value(
                r, f, v, flex if f.flexible is None else within(f.flexible, v) and flex
            )
        if flex:
            last = -1
            for _ in range(r.uvarint()):
                tag, size = r.uvarint(), r.uvarint()
                if tag <= last:
                    raise DecodeError(f"tag {tag} after tag {last}")
                last = tag
                body = r.take(size)
                f = tagged.get(tag)
                if f is None:
                    out.setdefault("_unknownTags", {})[str(tag)] = body.hex()
                    continue
                out[f.name] = self._tagged(body, f, v)
        return out

    def _tagged(self, body, f, v):
        sub = Reader(body)
        if f.struct and not f.array and within(f.nullable, v):
            # In a tag, a nullable struct begins with 0 (null) or 1, and elsewhere with -1 or 1.
            val = self._one(sub, f, v, True, False) if sub.uvarint() else None
        else:
            val = self._value(sub, f, v, True)
        if sub.left:
            raise DecodeError(f"tagged field {f.name}: {sub.left} bytes left of {len(body)}")
        return val

    def _value(self, r, f, v, flex):
        nullable = within(f.nullable, v)
        if f.array:
            n = r.uvarint() - 1 if flex else r.num("i")
            if n < 0:
                if n != -1 or not nullable:
                    raise DecodeError(f"array {f.name} length {n}")
                return None
            if n > r.left:
                raise DecodeError(f"array {f.name} length {n} exceeds the {r.left} bytes left")
            return [self._one(r, f, v, flex, False) for _ in range(n)]
        return self._one(r, f, v, flex, nullable)

    def _one(self, r, f, v, flex, nullable):
        t = f.item
        if t in FIXED:
            return r.num(FIXED[t])
        if t == "uuid":
            return uuid_text(r.take(16))
        if t == "string":
            n = r.uvarint() - 1 if flex else r.num("h")
            if n < 0:
                if n != -1 or not (nullable or f.array):
                    raise DecodeError(f"string {f.name} length {n}")
                return None
            return r.take(n).decode("utf-8")
        if t in ("bytes", "records"):
            n = r.uvarint() - 1 if flex else r.num("i")
            if n < 0:
                if n != -1 or not nullable:
                    raise DecodeError(f"bytes {f.name} length {n}")
                return None
            return r.take(n).hex()
        fields = f.fields if f.fields is not None else self.structs[t]
        if nullable and not f.array:
            mark = r.num("b")
            if mark < 0:
                return None
        return self._struct(r, fields, v, flex)

    def encode(self, d, v):
        out = bytearray()
        self._put_struct(out, self.fields, d, v, within(self.flexible, v))
        return bytes(out)

    def _put_struct(self, out, fields, d, v, flex):
        known = {f.name for f in fields} | {"_unknownTags"}
        for k in d:
            if k not in known:
                raise KeyError(f"{self.name}: no field {k}")
        tags = {}
        for f in fields:
            if not within(f.rng, v):
                continue
            if f.tag is not None and within(f.tagged, v):
                if f.name in d and d[f.name] != self._default(f, v):
                    b = bytearray()
                    if f.struct and not f.array and within(f.nullable, v):
                        b += b"\x00" if d[f.name] is None else b"\x01"
                        if d[f.name] is not None:
                            self._put_one(b, f, d[f.name], v, True, False)
                    else:
                        self._put_value(b, f, d[f.name], v, True)
                    tags[f.tag] = bytes(b)
                continue
            val = d[f.name] if f.name in d else self._default(f, v)
            self._put_value(
                out, f, val, v, flex if f.flexible is None else within(f.flexible, v) and flex
            )
        if flex:
            for k, h in d.get("_unknownTags", {}).items():
                tags[int(k)] = bytes.fromhex(h)
            out += put_uvarint(len(tags))
            for tag in sorted(tags):
                out += put_uvarint(tag) + put_uvarint(len(tags[tag])) + tags[tag]

    def _default(self, f, v):
        if f.array:
            return (
                None
                if f.default in ("null", None) and within(f.nullable, v) and f.default == "null"
                else []
            )
        if f.default == "null":
            return None
        if f.item == "bool":
            return str(f.default).lower() == "true"
        if f.item == "float64":
            return float(f.default or 0)
        if f.item in FIXED:
            return int(str(f.default or 0), 0)
        if f.item == "uuid":
            return NIL
        if f.item == "string":
            return f.default or ""
        if f.item in ("bytes", "records"):
            return ""
        return {}

    def _put_value(self, out, f, val, v, flex):
        if f.array:
            n = -1 if val is None else len(val)
            out += put_uvarint(n + 1) if flex else struct.pack(">i", n)
            for x in val or ():
                self._put_one(out, f, x, v, flex, False)
        else:
            self._put_one(out, f, val, v, flex, within(f.nullable, v))

    def _put_one(self, out, f, val, v, flex, nullable):
        t = f.item
        if t in FIXED:
            out += struct.pack(">" + FIXED[t], val)
        elif t == "uuid":
            out += uuid_bytes(val)
        elif t == "string":
            b = None if val is None else val.encode()
            n = -1 if b is None else len(b)
            out += put_uvarint(n + 1) if flex else struct.pack(">h", n)
            out += b or b""
        elif t in ("bytes", "records"):
            b = bytes.fromhex(val) if isinstance(val, str) else val
            n = -1 if b is None else len(b)
            out += put_uvarint(n + 1) if flex else struct.pack(">i", n)
            out += b or b""
        else:
            if nullable and not f.array:
                out += struct.pack(">b", -1 if val is None else 1)
                if val is None:
                    return
            self._put_struct(
                out, f.fields if f.fields is not None else self.structs[t], val, v, flex
            )


class Schema:
    """All messages of Kafka 4.3, or with `has_changes` those of Kafka 4.4."""

    def __init__(self, has_changes=False):
        specs = recordings.document("definitions/messages.json.gz")
        if has_changes:
            specs += recordings.document("definitions/changes-4.4.json.gz")
            specs = {spec["name"]: spec for spec in specs}.values()
        self.all = [Message(s) for s in specs]
        self.by_name = {m.name: m for m in self.all}
        self.requests = {m.key: m for m in self.all if m.kind == "request"}
        self.responses = {m.key: m for m in self.all if m.kind == "response"}
        self.metadata = {m.key: m for m in self.all if m.kind == "metadata"}

    def api(self, key):
        return self.requests[key].name[: -len("Request")]

    def key_of(self, api):
        s = str(api)
        if s.lstrip("-").isdigit():
            return int(s)
        for k, m in self.requests.items():
            if m.name.lower() in (s.lower(), s.lower() + "request"):
                return k
        raise DecodeError(f"no API named {api}")

    def request_header_version(self, key, v):
        m = self.requests.get(key)
        if key == 7 and v == 0:
            return 0
        return 2 if m and within(m.flexible, v) else 1

    def response_header_version(self, key, v):
        return 1 if key != 18 and within(self.responses[key].flexible, v) else 0

    # Frames are without their length prefix.
    def decode_request(self, data):
        r = Reader(data)
        key, v, corr = r.num("h"), r.num("h"), r.num("i")
        h = {"apiKey": key, "apiVersion": v, "correlationId": corr}
        if key not in self.requests:
            raise DecodeError(f"unknown api key {key}")
        hv = self.request_header_version(key, v)
        h["headerVersion"] = hv
        if hv >= 1:
            n = r.num("h")
            h["clientId"] = None if n < 0 else r.take(n).decode("utf-8")
        if hv >= 2:
            h["tags"] = self._tags(r)
        m = self.requests[key]
        if not within(m.valid, v):
            raise DecodeError(f"{m.name} has no version {v}")
        return {"name": m.name, "header": h, "body": m.decode(r, v), "left": r.left}

    def decode_response(self, data, key, v):
        r = Reader(data)
        hv = self.response_header_version(key, v)
        h = {"correlationId": r.num("i"), "headerVersion": hv}
        if hv:
            h["tags"] = self._tags(r)
        m = self.responses[key]
        start = r.pos
        if key == 18 and v not in range(m.valid[0], m.valid[1] + 1):
            v = 0
        elif key == 18 and v > 0 and struct.unpack(">h", data[start : start + 2])[0] == 35:
            v = 0
            h["fallbackVersion"] = 0
        return {"name": m.name, "header": h, "body": m.decode(r, v), "left": r.left}

    def decode_named(self, name, v, data):
        r = Reader(data)
        m = self.by_name[name]
        return {"name": name, "version": v, "body": m.decode(r, v), "left": r.left}

    def decode_stored(self, group, side, data):
        """Coordinator key or value: int16 type (key) or int16 version (value) first."""
        r = Reader(data)
        n = r.num("h")
        if side == "key":
            for m in self.all:
                if m.kind == "coordinator-key" and m.module == group and m.key == n:
                    return {"name": m.name, "type": n, "body": m.decode(r, 0), "left": r.left}
            raise DecodeError(f"{group}: no key type {n}")
        raise DecodeError("a value needs its name")

    def decode_metadata_record(self, data):
        r = Reader(data)
        frame, key, v = r.uvarint(), r.uvarint(), r.uvarint()
        if frame != 1:
            raise DecodeError(f"metadata frame version {frame}")
        m = self.metadata[key]
        return {"name": m.name, "apiKey": key, "version": v, "body": m.decode(r, v), "left": r.left}

    @staticmethod
    def _tags(r):
        out = {}
        for _ in range(r.uvarint()):
            t, n = r.uvarint(), r.uvarint()
            out[str(t)] = r.take(n).hex()
        return out

    def encode_request(self, key, v, body, corr=1, client="golden", header_tags=b"\x00"):
        hv = self.request_header_version(key, v)
        out = struct.pack(">hhi", key, v, corr)
        if hv >= 1:
            out += (
                struct.pack(">h", -1)
                if client is None
                else struct.pack(">h", len(client)) + client.encode()
            )
        if hv >= 2:
            out += header_tags
        return out + self.requests[key].encode(body, v)
