"""ZooKeeper's client protocol: a table of records, a codec made from it, and a decoder of whole
connections."""

import struct

# i int32, l int64, b boolean, s string, x buffer, [T] vector, or the name of a record
RECORDS = {
    k: [f.split(":") for f in v.split()]
    for k, v in {
        "Id": "scheme:s id:s",
        "ACL": "perms:i id:Id",
        "Stat": (
            "czxid:l mzxid:l ctime:l mtime:l version:i cversion:i aversion:i ephemeralOwner:l "
            "dataLength:i numChildren:i pzxid:l"
        ),
        "ClientInfo": "authScheme:s user:s",
        "ConnectRequest": (
            "protocolVersion:i lastZxidSeen:l timeOut:i sessionId:l passwd:x readOnly:b"
        ),
        "ConnectResponse": "protocolVersion:i timeOut:i sessionId:l passwd:x readOnly:b",
        "RequestHeader": "xid:i type:i",
        "ReplyHeader": "xid:i zxid:l err:i",
        "MultiHeader": "type:i done:b err:i",
        "WatcherEvent": "type:i state:i path:s",
        "Path": "path:s",
        "PathWatch": "path:s watch:b",
        "PathVersion": "path:s version:i",
        "PathType": "path:s type:i",
        "Create": "path:s data:x acl:[ACL] flags:i",
        "CreateTTL": "path:s data:x acl:[ACL] flags:i ttl:l",
        "SetData": "path:s data:x version:i",
        "SetACL": "path:s acl:[ACL] version:i",
        "Reconfig": "joiningServers:s leavingServers:s newMembers:s curConfigId:l",
        "Auth": "type:i scheme:s auth:x",
        "Token": "token:x",
        "Err": "err:i",
        "SetWatches": "relativeZxid:l dataWatches:[s] existWatches:[s] childWatches:[s]",
        "SetWatches2": (
            "relativeZxid:l dataWatches:[s] existWatches:[s] childWatches:[s] "
            "persistentWatches:[s] persistentRecursiveWatches:[s]"
        ),
        "AddWatch": "path:s mode:i",
        "Prefix": "prefixPath:s",
        "StatOnly": "stat:Stat",
        "PathStat": "path:s stat:Stat",
        "DataStat": "data:x stat:Stat",
        "Names": "children:[s]",
        "NamesStat": "children:[s] stat:Stat",
        "AclStat": "acl:[ACL] stat:Stat",
        "Number": "totalNumber:i",
        "Ephemerals": "ephemerals:[s]",
        "WhoAmI": "clientInfo:[ClientInfo]",
        "Empty": "",
    }.items()
}

# opcode: name, request, response
OPS = {
    1: ("create", "Create", "Path"),
    2: ("delete", "PathVersion", "Empty"),
    3: ("exists", "PathWatch", "StatOnly"),
    4: ("getData", "PathWatch", "DataStat"),
    5: ("setData", "SetData", "StatOnly"),
    6: ("getACL", "Path", "AclStat"),
    7: ("setACL", "SetACL", "StatOnly"),
    8: ("getChildren", "PathWatch", "Names"),
    9: ("sync", "Path", "Path"),
    11: ("ping", "Empty", "Empty"),
    12: ("getChildren2", "PathWatch", "NamesStat"),
    13: ("check", "PathVersion", "Empty"),
    14: ("multi", None, None),
    15: ("create2", "Create", "PathStat"),
    16: ("reconfig", "Reconfig", "DataStat"),
    17: ("checkWatches", "PathType", "Empty"),
    18: ("removeWatches", "PathType", "Empty"),
    19: ("createContainer", "Create", "PathStat"),
    20: ("deleteContainer", "Path", "Empty"),
    21: ("createTTL", "CreateTTL", "PathStat"),
    22: ("multiRead", None, None),
    100: ("auth", "Auth", "Empty"),
    101: ("setWatches", "SetWatches", "Empty"),
    102: ("sasl", "Token", "Token"),
    103: ("getEphemerals", "Prefix", "Ephemerals"),
    104: ("getAllChildrenNumber", "Path", "Number"),
    105: ("setWatches2", "SetWatches2", "Empty"),
    106: ("addWatch", "AddWatch", "Err"),
    107: ("whoAmI", "Empty", "WhoAmI"),
    -11: ("closeSession", "Empty", "Empty"),
}
CODE = {v[0]: k for k, v in OPS.items()}


class Reader:
    def __init__(self, b):
        self.b, self.i = b, 0

    def take(self, n):
        if n < 0 or self.i + n > len(self.b):
            raise ValueError(f"{n} bytes wanted at {self.i} of {len(self.b)}")
        self.i += n
        return self.b[self.i - n : self.i]

    def get(self, t):
        if t == "i":
            return struct.unpack(">i", self.take(4))[0]
        if t == "l":
            return struct.unpack(">q", self.take(8))[0]
        if t == "b":
            return self.take(1) != b"\0"
        if t in "sx":
            n = self.get("i")
            if n == -1:
                return None
            v = self.take(n)
            return v.decode("utf-8", "surrogateescape") if t == "s" else v
        if t[0] == "[":
            n = self.get("i")
            return None if n == -1 else [self.get(t[1:-1]) for _ in range(n)]
        return {f: self.get(u) for f, u in RECORDS[t]}

    def left(self):
        return len(self.b) - self.i


def put(t, v):
    if t == "i":
        return struct.pack(">i", v)
    if t == "l":
        return struct.pack(">q", v)
    if t == "b":
        return b"\1" if v else b"\0"
    if t in "sx":
        if v is None:
            return struct.pack(">i", -1)
        v = v.encode("utf-8", "surrogateescape") if isinstance(v, str) else v
        return struct.pack(">i", len(v)) + v
    if t[0] == "[":
        return (
            struct.pack(">i", -1)
            if v is None
            else struct.pack(">i", len(v)) + b"".join(put(t[1:-1], e) for e in v)
        )
    return b"".join(put(u, v[f]) for f, u in RECORDS[t])


END = {"type": -1, "done": True, "err": -1}


def get_multi(r, is_reply):
    ops = []
    while True:
        h = r.get("MultiHeader")
        if h["done"]:
            return ops
        body = "Err" if h["type"] == -1 else OPS[h["type"]][2 if is_reply else 1]
        ops.append(
            {
                "op": "error" if h["type"] == -1 else OPS[h["type"]][0],
                "header_err": h["err"],
                **r.get(body),
            }
        )


def put_multi(ops, is_reply):
    out = b""
    for o in ops:
        t = -1 if o["op"] == "error" else CODE[o["op"]]
        out += put("MultiHeader", {"type": t, "done": False, "err": o["header_err"]})
        out += put("Err" if t == -1 else OPS[t][2 if is_reply else 1], o)
    return out + put("MultiHeader", END)


class Connection:
    """Decodes the frames of one connection, in order; each is encoded again and must give the same
    bytes."""

    def __init__(self):
        self.greeted, self.answered, self.asked = False, False, {}

    def client(self, frame):
        r = Reader(frame)
        if not self.greeted:
            self.greeted = True
            return self.first(r, "ConnectRequest")
        h = r.get("RequestHeader")
        op, body, _ = OPS.get(h["type"], (h["type"], "Empty", None))
        self.asked.setdefault(h["xid"], []).append(h["type"])
        if body is None:
            ops = get_multi(r, False)
            assert r.left() == 0 and put("RequestHeader", h) + put_multi(ops, False) == frame
            return {"xid": h["xid"], "op": op, "ops": ops}
        v = r.get(body)
        assert r.left() == 0 and put("RequestHeader", h) + put(body, v) == frame, (h, v, r.left())
        return {"xid": h["xid"], "op": op, **v}

    def server(self, frame):
        r = Reader(frame)
        if not self.answered:
            self.answered = True
            return self.first(r, "ConnectResponse")
        h = r.get("ReplyHeader")
        head = {
            "xid": h["xid"],
            "zxid": hex(h["zxid"]) if h["zxid"] >= 0 else h["zxid"],
            "err": h["err"],
        }
        if h["xid"] == -1:
            v, body, op = r.get("WatcherEvent"), "WatcherEvent", "event"
        else:
            t = self.asked.get(h["xid"], [None]).pop(0)
            op, _, body = OPS.get(t, (t, None, "Empty"))
            if h["err"] and body is not None:
                body = "Empty"
            if body is None:
                if h["err"]:
                    return {**head, "op": op}
                ops = get_multi(r, True)
                assert r.left() == 0 and put("ReplyHeader", h) + put_multi(ops, True) == frame
                return {**head, "op": op, "ops": ops}
            if r.left() == 0:
                body = "Empty"
            v = r.get(body)
        assert r.left() == 0 and put("ReplyHeader", h) + put(body, v) == frame, (
            h,
            v,
            r.left(),
            frame,
        )
        return {**head, "op": op, **v}

    @staticmethod
    def first(r, name):
        v = {f: r.get(t) for f, t in RECORDS[name][:-1]}
        if r.left():
            v["readOnly"] = r.get("b")
        assert r.left() == 0
        return {"op": name, **v}


def plain(v):
    """For JSON: bytes as text where they are text, else as hex."""
    if isinstance(v, dict):
        return {k: plain(x) for k, x in v.items()}
    if isinstance(v, list):
        return [plain(x) for x in v]
    if isinstance(v, (bytes, bytearray)):
        try:
            s = v.decode("ascii")
            if s.isprintable():
                return s
        except UnicodeDecodeError:
            pass
        return "0x" + v.hex()
    return v
