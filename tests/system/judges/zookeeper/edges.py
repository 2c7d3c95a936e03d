"""Asks a new ensemble 45 edge cases, and compares its frames with those of ZooKeeper 3.9.3.

The three servers have tickTime=2000, containers and TTL nodes, and no reconfig.
"""

import collections
import re
import socket
import struct
import time

from harness.waiting import eventually
from judges import recordings
from judges.zookeeper.cases import FIRST, LEADER, OPEN, SECOND, ask_all
from judges.zookeeper.wire import CODE, OPS, Connection, plain, put, put_multi

RECORDING = "zookeeper/edge-cases.jsonl.gz"
SILENT_SECONDS = 1.2
# The wait for a frame that ZooKeeper has sent, and that may be late on a busy machine.
DUE_SECONDS = 15
LOGGED_BYTES_MAX = 10_000
# Of these fields it is only compared whether they are zero.
FREE = {
    "zxid",
    "czxid",
    "mzxid",
    "pzxid",
    "ctime",
    "mtime",
    "sessionId",
    "passwd",
    "ephemeralOwner",
    "relativeZxid",
    "lastZxidSeen",
}


def open_socket(address):
    host, port = address.rsplit(":", 1)
    return socket.create_connection((host, int(port)), DUE_SECONDS)


def applied_zxid(address):
    """The last transaction in the tree of a server. `srvr` needs no session, which is a write."""
    with open_socket(address) as connection, connection.makefile() as response:
        connection.sendall(b"srvr")
        return int(re.search(r"Zxid: (\w+)", response.read())[1], 16)


class Dialog:
    """All frames of a run, as rows like those of the recording."""

    def __init__(self, leader, followers, recorded=()):
        self.addresses = {LEADER: leader, FIRST: followers[0], SECOND: followers[1]}
        self.rows, self.links, self.case, self.began = [], [], None, time.monotonic()
        self.zxids = dict.fromkeys(self.addresses, 0)  # the highest that each server has shown
        self.is_due = collections.defaultdict(collections.deque)
        for row in recorded:
            if "case" in row:
                case = row["case"]
            elif row["from"] == "server":
                self.is_due[case, row["c"]].append("silent_ms" not in row)

    def say(self, case):
        """Begins a case."""
        self.case = case
        self.rows.append({"case": case})

    def connect(self, server=FIRST, sid=0, pw=bytes(16), to=10000, seen=0, old=False, first=None):
        """Opens or resumes a session. `old` omits readOnly, and `first` replaces the request."""
        link = Link(self, len(self.links) + 1, server)
        self.links.append(link)
        frame = put(
            "ConnectRequest",
            dict(
                protocolVersion=0,
                lastZxidSeen=seen,
                timeOut=to,
                sessionId=sid,
                passwd=pw,
                readOnly=False,
            ),
        )
        link.raw(first if first is not None else frame[:-1] if old else frame)
        hello = link.recv()
        if hello and "sessionId" in hello:
            link.sid, link.pw = hello["sessionId"], hello["passwd"]
        return link

    def catch_up(self, server):
        """Waits until `server` has every write that another server has acknowledged.

        ZooKeeper permits a stale read at another server, so on a busy machine a case would see an
        older tree than the recording has.
        """
        newest = max(self.zxids.values())
        if self.zxids[server] < newest:
            eventually(lambda: applied_zxid(self.addresses[server]) >= newest,
                       f"the {server} did not reach the zxid {newest:#x}")
            self.zxids[server] = newest

    def seconds_to_wait(self, number):
        due = self.is_due[self.case, number]
        return DUE_SECONDS if due and due.popleft() else SILENT_SECONDS

    def run(self):
        """Asks all cases, and returns the rows."""
        try:
            ask_all(self)
        finally:
            for link in self.links:
                link.socket.close()
        return self.rows


class Link:
    """One connection, which notes every frame in its Dialog."""

    def __init__(self, dialog, number, server):
        self.dialog, self.number, self.server = dialog, number, server
        self.socket = open_socket(dialog.addresses[server])
        self.xid, self.decoder, self.buffer = 0, Connection(), b""

    def note(self, sender, **fields):
        self.dialog.rows.append({"c": self.number, "from": sender, **fields})

    def note_frame(self, sender, frame, what):
        ms = round(1000 * (time.monotonic() - self.dialog.began))
        self.note(sender, server=self.server, ms=ms, hex=frame.hex(), what=plain(what))

    def raw(self, frame):
        self.dialog.catch_up(self.server)
        try:
            what = self.decoder.client(frame)
        except Exception:  # Some cases send invalid frames.
            what = "no record"
        if len(frame) < LOGGED_BYTES_MAX:
            self.note_frame("client", frame, what)
        else:
            self.note(
                "client",
                length=len(frame),
                begins=frame[:40].hex(),
                filled_with=frame[-5:-4].hex(),
                ends=frame[-4:].hex(),
            )
        self.socket.settimeout(DUE_SECONDS)
        self.socket.sendall(struct.pack(">i", len(frame)) + frame)

    def recv(self):
        """The next frame, decoded; None after silence or the end of the connection."""
        self.socket.settimeout(self.dialog.seconds_to_wait(self.number))
        try:
            while len(self.buffer) < (end := 4 + int.from_bytes(self.buffer[:4], "big")):
                data = self.socket.recv(65536)
                if not data:
                    raise ConnectionError
                self.buffer += data
        except TimeoutError:
            return self.note("server", silent_ms=round(1000 * self.socket.gettimeout()))
        except ConnectionError:
            return self.note("server", closed=True)
        frame, self.buffer = self.buffer[4:end], self.buffer[end:]
        what = self.decoder.server(frame)
        if isinstance(zxid := what.get("zxid"), str):  # An event has the number -1 instead.
            self.dialog.zxids[self.server] = max(self.dialog.zxids[self.server], int(zxid, 16))
        if len(frame) < LOGGED_BYTES_MAX:
            self.note_frame("server", frame, what)
        return what

    def send(self, op, xid=None, **v):
        if xid is None:
            self.xid += 1
            xid = self.xid
        t = CODE.get(op, op)
        body = OPS.get(t, (0, "Empty", 0))[1]
        self.raw(
            put("RequestHeader", {"xid": xid, "type": t})
            + (
                put_multi([{"header_err": -1, **o} for o in v["ops"]], False)
                if body is None
                else put(body, v)
            )
        )

    def do(self, op, xid=None, **v):
        self.send(op, xid, **v)
        while True:
            r = self.recv()
            if not r or r["op"] != "event":
                return r

    def create(self, path, data=b"", flags=0, acl=OPEN, op="create"):
        return self.do(op, path=path, data=data, acl=acl, flags=flags)

    def more(self, n=1):
        return [self.recv() for _ in range(n)]


def bare(v):
    if isinstance(v, dict):
        return {
            k: bare(v[k]) if k not in FREE else v[k] not in (0, "0x0", "0x" + "00" * 16)
            for k in sorted(v)
        }
    if isinstance(v, list):
        return (
            sorted((bare(x) for x in v), key=str)
            if v and isinstance(v[0], str)
            else [bare(x) for x in v]
        )
    return v


def cases(all_rows):
    """{case: its frames, as they are compared}."""
    found = {}
    for line in all_rows:
        if "case" in line:
            now = found.setdefault(line["case"], [])
            continue
        w = line.get("what", "")
        if (
            "silent_ms" in line
            or isinstance(w, dict)
            and w.get("op") == "ping"
            and "silent" in line.get("case", "") + str(list(found)[-1])
        ):
            continue
        now.append(
            (
                line["from"],
                line["c"],
                str(bare(w)) if w else "closed" if "closed" in line else str(line.get("length")),
            )
        )
    # events that one transaction causes have no order among themselves
    for rows in found.values():
        i = 0
        while i < len(rows):
            j = i
            while j < len(rows) and "'event'" in rows[j][2]:
                j += 1
            rows[i:j] = sorted(rows[i:j])
            i = j + 1
    return found


def compare(leader, followers):
    """Returns the number of cases, and a text for each that differs. Addresses are HOST:PORT."""
    recorded = recordings.rows(RECORDING)
    wanted, got = cases(recorded), cases(Dialog(leader, followers, recorded).run())
    differences = []
    for case, frames in wanted.items():
        if frames != got.get(case):
            pairs = zip([*frames, "the end"], [*got.get(case, []), "the end"])
            expected, found = next(pair for pair in pairs if pair[0] != pair[1])
            differences.append(f"{case}:\n  expected {expected}\n  got      {found}")
    return len(wanted), differences


def record(leader, followers, path):
    """Writes a new recording."""
    recordings.write_rows(path, Dialog(leader, followers).run())
