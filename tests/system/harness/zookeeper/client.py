"""A small ZooKeeper client for tests that need the zxid of every reply and the order of events.

It shares no code with the server, never retries, and sends no pings: its callers are never idle.
"""
import socket
import struct
from typing import NamedTuple

CREATE, DELETE, GET_DATA, SET_DATA, GET_CHILDREN, SYNC, CHECK, MULTI = 1, 2, 4, 5, 12, 9, 13, 14
REMOVE_WATCHES, CREATE_TTL, AUTH, SET_WATCHES, ADD_WATCH, CLOSE_SESSION = 18, 21, 100, 101, 106, -11
EPHEMERAL, SEQUENTIAL, WITH_TTL = 1, 2, 5
NO_NODE, BAD_VERSION, NODE_EXISTS = -101, -103, -110
# A server may answer so when a session ends or moves; the outcome of the request is then unknown.
SESSION_ERRORS = (-4, -112, -118)
EVENT_XID = -1


class Expired(Exception):
    """A server refused to resume the session."""


class Stat(NamedTuple):
    czxid: int
    mzxid: int
    ctime: int
    mtime: int
    version: int
    cversion: int
    aversion: int
    owner: int
    length: int
    children: int
    pzxid: int


def ints(*numbers):
    return struct.pack(f">{len(numbers)}i", *numbers)


def text(value):
    return ints(len(value.encode())) + value.encode()


def create(path, data="", flags=0, owner=("world", "anyone")):
    """owner: the scheme and the id that have all permissions."""
    acl = ints(1, 31) + b"".join(map(text, owner))
    return CREATE, text(path) + text(data) + acl + ints(flags)


def create_ttl(path, ttl_ms):
    return CREATE_TTL, create(path, flags=WITH_TTL)[1] + struct.pack(">q", ttl_ms)


def delete(path):
    return DELETE, text(path) + ints(-1)


def get_data(path, watch=False):
    return GET_DATA, text(path) + bytes([watch])


def get_children(path, watch=False):
    return GET_CHILDREN, text(path) + bytes([watch])


def set_data(path, data, version=-1):
    return SET_DATA, text(path) + text(data) + ints(version)


def check_exists(path):
    return CHECK, text(path) + ints(-1)


def sync():
    return SYNC, text("/")


def multi(*requests):
    parts = [struct.pack(">i?i", code, False, -1) + body for code, body in requests]
    return MULTI, b"".join(parts) + struct.pack(">i?i", -1, True, -1)


def set_watches(zxid, data, children):
    vectors = [ints(len(paths)) + b"".join(map(text, paths)) for paths in (data, [], children)]
    return SET_WATCHES, struct.pack(">q", zxid) + b"".join(vectors)


def add_watch(path, is_recursive):
    return ADD_WATCH, text(path) + ints(is_recursive)


def remove_child_watches(path):
    return REMOVE_WATCHES, text(path) + ints(1)


def add_digest(user):
    return AUTH, ints(0) + text("digest") + text(f"{user}:password")


def close_session():
    return CLOSE_SESSION, b""


class Reader:
    def __init__(self, frame):
        self.frame, self.at = frame, 0

    def unpack(self, form):
        values = struct.unpack_from(form, self.frame, self.at)
        self.at += struct.calcsize(form)
        return values

    def text(self):
        return self.unpack(f">{max(0, self.unpack('>i')[0])}s")[0].decode()

    def stat(self):
        return Stat(*self.unpack(">qqqqiiiqiiq"))

    def result(self, code):
        """The body of the reply to an operation."""
        if code == GET_DATA:
            return self.text(), self.stat()
        if code == GET_CHILDREN:
            return [self.text() for _ in range(self.unpack(">i")[0])], self.stat()
        if code == MULTI:
            return list(self.parts())
        if code == SET_DATA:
            return self.stat()
        return self.text() if code == CREATE else None

    def parts(self):
        """The results of a multi; error codes if it failed."""
        while not (header := self.unpack(">i?i"))[1]:
            yield self.unpack(">i")[0] if header[0] == -1 else self.result(header[0])


class Reply(NamedTuple):
    zxid: int
    error: int  # of a multi: that of the part that failed
    result: object


class Client:
    """One session at a time. Methods raise OSError when the connection is lost or silent."""

    def __init__(self, timeout_ms=30_000, on_event=None):
        self.timeout_ms, self.on_event = timeout_ms, on_event
        self.socket = self.stream = None
        self.session, self.password = 0, bytes(16)
        self.zxid = self.sent = self.received = 0

    def connect(self, address, seconds=30.0):
        """Opens a session, or resumes the one that it has."""
        self.disconnect()
        host, port = address.rsplit(":", 1)
        self.socket = socket.create_connection((host, int(port)), seconds)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.stream = self.socket.makefile("rb")
        self.sent = self.received = 0
        self.socket.sendall(struct.pack(">iiqiqi16s?", 45, 0, self.zxid, self.timeout_ms,
                                        self.session, 16, self.password, False))
        _, timeout, session, _, password = self.frame().unpack(">iiqi16s")
        if timeout <= 0:
            raise Expired()
        self.session, self.password = session, password
        return self

    def disconnect(self):
        if self.socket:
            self.stream.close()
            self.socket.close()
        self.socket = self.stream = None

    def forget_session(self):
        """The last zxid stays, so that the next session does not read an older state either."""
        self.disconnect()
        self.session, self.password = 0, bytes(16)

    def frame(self):
        head = self.stream.read(4)
        size = int.from_bytes(head, "big")
        frame = self.stream.read(size)
        if len(head) < 4 or len(frame) < size:
            raise ConnectionResetError("the server closed the connection")
        return Reader(frame)

    def send(self, *requests):
        frames = [ints(8 + len(body), xid, code) + body
                  for xid, (code, body) in enumerate(requests, self.sent + 1)]
        self.sent += len(requests)
        self.socket.sendall(b"".join(frames))

    def receive(self, code=None):
        """The next reply, with a result if `code` names its operation. Events come first."""
        while (header := (reader := self.frame()).unpack(">iqi"))[0] == EVENT_XID:
            kind, _state = reader.unpack(">ii")
            self.on_event(kind, reader.text())
        xid, zxid, error = header
        self.received += 1
        if xid != self.received:
            raise ValueError(f"the reply to request {self.received} has the xid {xid}")
        if error in SESSION_ERRORS:
            raise ConnectionResetError(f"the server answered with error {error}")
        self.zxid = max(self.zxid, zxid)
        result = None if error else reader.result(code)
        if code == MULTI and result and isinstance(result[0], int):
            error, result = next(part for part in result if part), None
        return Reply(zxid, error, result)

    def call(self, request):
        self.send(request)
        return self.receive(request[0])
