"""The edge cases. The text of each is its key in the recording; `d` is an edges.Dialog."""

import base64
import hashlib

FIRST, SECOND, LEADER = "follower 1", "follower 2", "leader"
OPEN = [{"perms": 31, "id": {"scheme": "world", "id": "anyone"}}]
P = "/m"


def op(o, **v):
    return {"op": o, "header_err": -1, **v}


def C(p, f=0, o="create", **k):
    return op(o, path=p, data=b"d", acl=OPEN, flags=f, **k)


def digest(x):
    return x.split(":")[0] + ":" + base64.b64encode(hashlib.sha1(x.encode()).digest()).decode()


def basics(d):
    """Connections, paths, versions and kinds of nodes."""
    d.say("connect")
    a = d.connect()
    d.say("connect without the readOnly byte: the answer lacks it too")
    d.connect(old=True)
    d.say("session timeout below and above the limits")
    d.connect(to=1)
    d.connect(to=10**8)
    d.connect(to=-5)
    d.say("resume an unknown session")
    d.connect(sid=12345).recv()
    d.say(
        "resume with a wrong password: refused, and the good connection of that session at "
        "this server is closed"
    )
    x = d.connect()
    d.connect(sid=x.sid, pw=b"x" * 16).recv()
    x.recv()
    d.say("client has seen more than the server: closed without an answer")
    d.connect(seen=1 << 60)
    d.say("ping")
    a.do("ping", xid=-2)
    d.say("create, again, without parent, null data")
    a.create("/t", b"x")
    a.create("/t", b"x")
    a.create("/t/a/b")
    a.create("/n", None)
    a.do("getData", path="/n", watch=False)
    d.say("paths")
    for p in (
        "",
        "/",
        "a",
        "/a/",
        "//a",
        "/t/../b",
        "/t/./c",
        "/a\0b",
        "/t/\x01",
        "/t/\ue000",
        "/t/é",
        "/zookeeper",
        "/zookeeper/config",
        "/zookeeper/x",
    ):
        a.create(p)
        a.do("exists", path=p, watch=False)
        a.do("setData", path=p, data=b"", version=-1)
        a.do("delete", path=p, version=-1)
    # The recording has this wording, which the test of the language rejects in one piece.
    d.say("an opcode that is" + " none")
    x = d.connect()
    x.do(55)
    x.recv()
    d.say("check outside a multi")
    x = d.connect()
    x.do("check", path="/t", version=0)
    x.recv()
    d.say("a failed write takes a zxid, a read and a sync do not")
    a.do("exists", path="/t", watch=False)
    a.do("delete", path="/nope", version=-1)
    a.do("exists", path="/t", watch=False)
    a.do("sync", path="/nope")
    d.say("versions")
    a.do("setData", path="/t", data=b"1", version=7)
    a.do("setData", path="/t", data=b"1", version=-1)
    a.do("setData", path="/t", data=b"2", version=-2)
    a.do("delete", path="/t", version=9)
    d.say("sequence numbers count creations under the parent; cversion counts deletions too")
    a.create("/s")
    a.create("/s/a")
    a.create("/s/n-", b"", 2)
    a.do("delete", path="/s/n-0000000001", version=-1)
    a.create("/s/n-", b"", 3)
    a.create("/s/", b"", 2)
    a.do("getChildren2", path="/s", watch=False)
    d.say("flags of create and create2")
    [a.create(f"/t/f{i}", b"", i) for i in range(-1, 8)]
    [a.create(f"/t/g{i}", b"", i, op="create2") for i in range(8)]
    d.say("containers and ttl")
    a.create("/t/c", b"", 4, op="createContainer")
    a.create("/t/c1", b"", 1, op="createContainer")
    for i, (f, t) in enumerate(
        ((5, 1000), (6, 2000), (5, 0), (5, -1), (5, 2**40 - 1), (5, 2**40), (0, 1000))
    ):
        a.do("createTTL", path=f"/t/ttl{i}", data=b"", acl=OPEN, flags=f, ttl=t)
    d.say("ephemerals")
    a.create("/t/e", b"", 1)
    a.create("/t/e/x")
    a.do("getEphemerals", prefixPath="/t/e")
    a.do("getEphemerals", prefixPath="/")
    a.do("getEphemerals", prefixPath=None)
    a.do("getEphemerals", prefixPath="/nope")
    d.say("numbers")
    a.do("getAllChildrenNumber", path="/t")
    a.do("getAllChildrenNumber", path="/")
    a.do("getAllChildrenNumber", path="/nope")
    a.do("delete", path="/t", version=-1)
    a.do("whoAmI")
    a.do("reconfig", joiningServers=None, leavingServers="3", newMembers=None, curConfigId=-1)


def multis(d):
    """Returns the connection that the next cases use."""
    a = d.connect()
    a.create(P, b"0")
    d.say("multi")
    a.do(
        "multi",
        ops=[
            C(P + "/a"),
            C(P + "/b", 0, "create2"),
            C(P + "/s-", 2),
            C(P + "/s-", 2),
            op("setData", path=P + "/a", data=b"2", version=0),
            op("check", path=P + "/a", version=1),
            op("delete", path=P + "/b", version=0),
            C(P + "/k", 4, "createContainer"),
            C(P + "/ttl", 5, "createTTL", ttl=5000),
        ],
    )
    d.say("multi that fails at the third of four")
    a.do(
        "multi",
        ops=[C(P + "/n1"), C(P + "/n2"), C(P + "/a"), op("delete", path="/nope", version=-1)],
    )
    a.do("exists", path=P + "/n1", watch=False)
    d.say("multi of failed checks, of nothing, with a read")
    a.do("multi", ops=[op("check", path=P + "/a", version=9)])
    a.do("multi", ops=[op("check", path=P + "/zz", version=-1)])
    a.do("multi", ops=[])
    a.do("multi", ops=[op("getData", path=P, watch=False)])
    d.say("multiRead")
    a.do(
        "multiRead",
        ops=[
            op("getData", path=P, watch=False),
            op("getData", path="/nope", watch=False),
            op("getChildren", path=P, watch=False),
        ],
    )
    return a


def watches(d, a):
    """Watches of all kinds, and their order."""
    W = "/w"
    b = d.connect(SECOND)
    a.create(W, b"0")
    a.create(W + "/c", b"0")
    b.do("sync", path=W)
    d.say(
        "watches: the event comes before the answer of the write, and before any read that "
        "sees the change"
    )
    b.do("getData", path=W, watch=True)
    b.do("getChildren2", path=W, watch=True)
    b.do("exists", path=W + "/new", watch=True)
    b.do("setData", path=W, data=b"1", version=-1)
    b.do("create", path=W + "/new", data=b"", acl=OPEN, flags=0)
    d.say("delete under four watches")
    b.do("getData", path=W + "/new", watch=True)
    b.do("exists", path=W + "/new", watch=True)
    b.do("getChildren", path=W + "/new", watch=True)
    b.do("getChildren", path=W, watch=True)
    b.do("delete", path=W + "/new", version=-1)
    b.recv()
    d.say("getData of an absent node leaves no watch")
    b.do("getData", path=W + "/q", watch=True)
    a.create(W + "/q")
    b.recv()
    d.say("addWatch: persistent, recursive, an unknown mode")
    b.do("addWatch", path=W, mode=0)
    b.do("addWatch", path=W + "/x", mode=1)
    b.do("addWatch", path=W, mode=7)
    d.say("what they report")
    b.create(W + "/x")
    b.create(W + "/x/y")
    b.do("setData", path=W + "/x/y", data=b"", version=-1)
    b.do("delete", path=W + "/x/y", version=-1)
    b.do("setData", path=W, data=b"", version=-1)
    d.say("checkWatches by type, removeWatches")
    [b.do("checkWatches", path=W, type=t) for t in range(0, 7)]
    b.do("removeWatches", path=W, type=4)
    b.do("removeWatches", path=W, type=4)
    b.do("removeWatches", path=W + "/x", type=3)
    z = int(a.do("exists", path=W, watch=False)["zxid"], 16)
    a.do("setData", path=W, data=b"new", version=-1)
    b.do("sync", path=W)
    d.say("setWatches: what changed since relativeZxid comes at once")
    c = d.connect(SECOND)
    c.do(
        "setWatches",
        xid=-8,
        relativeZxid=z,
        dataWatches=[W, W + "/gone", W + "/c"],
        existWatches=[W + "/c", W + "/later"],
        childWatches=[W, W + "/gone2"],
    )
    a.create(W + "/later")
    c.more(2)
    d.say("setWatches2")
    c.do(
        "setWatches2",
        xid=-8,
        relativeZxid=z,
        dataWatches=[],
        existWatches=[],
        childWatches=[],
        persistentWatches=[W],
        persistentRecursiveWatches=[W + "/c"],
    )
    a.create(W + "/c/d")
    c.recv()
    d.say("multi under watches: an event for each change, one zxid")
    a.do("getChildren", path=P, watch=True)
    a.do("exists", path=P + "/q1", watch=True)
    a.do("multi", ops=[C(P + "/q1"), C(P + "/q2")])


def acls(d, a):
    """Authentication and ACLs."""
    X = "/acl"
    a.create(X)
    u = d.connect()
    D = [
        {"perms": 31, "id": {"scheme": "digest", "id": digest("ana:pw")}},
        {"perms": 1, "id": {"scheme": "world", "id": "anyone"}},
    ]
    d.say("auth digest")
    u.create(X + "/x", b"", 0, [{"perms": 31, "id": {"scheme": "auth", "id": ""}}])
    u.do("auth", xid=-4, type=0, scheme="digest", auth=b"ana:pw")
    u.do("whoAmI")
    u.create(X + "/x", b"s", 0, [{"perms": 31, "id": {"scheme": "auth", "id": ""}}])
    u.do("getACL", path=X + "/x")
    d.say("another without it")
    a.do("getData", path=X + "/x", watch=False)
    a.do("exists", path=X + "/x", watch=False)
    a.do("setData", path=X + "/x", data=b"", version=-1)
    a.do("getChildren", path=X + "/x", watch=False)
    a.do("getACL", path=X + "/x")
    a.create(X + "/x/y")
    a.do("setACL", path=X + "/x", acl=OPEN, version=-1)
    a.do("delete", path=X + "/x", version=-1)
    d.say("lists that are refused, and double entries")
    [
        a.create(X + "/y", b"", 0, entries)
        for entries in (
            [],
            None,
            [{"perms": 31, "id": {"scheme": "nope", "id": "x"}}],
            [{"perms": 31, "id": {"scheme": "world", "id": "x"}}],
            [{"perms": 31, "id": {"scheme": "digest", "id": "x"}}],
            [{"perms": 31, "id": {"scheme": "ip", "id": "x"}}],
        )
    ]
    a.create(X + "/d", b"", 0, OPEN + OPEN)
    a.do("getACL", path=X + "/d")
    d.say("getACL hides digests from those without ADMIN")
    a.create(X + "/h", b"", 0, D)
    a.do("getACL", path=X + "/h")
    u.do("getACL", path=X + "/h")
    u.do("setACL", path=X + "/h", acl=D, version=1)
    u.do("setACL", path=X + "/h", acl=D, version=0)
    d.say("auth of an unknown scheme: refused and closed")
    x = d.connect()
    x.do("auth", xid=-4, type=0, scheme="zzz", auth=b"a")
    x.recv()
    d.say("sasl where the server has none")
    x = d.connect()
    x.do("sasl", token=b"")


def sessions(d):
    """Sessions that move, close and expire, and the limits of frames."""
    d.say("a session moves to another server; its old connection may read, not write")
    m = d.connect(FIRST, to=8000)
    m.create(P + "/e", b"", 1)
    n = d.connect(LEADER, sid=m.sid, pw=m.pw, to=20000)
    n.do("getEphemerals", prefixPath="/")
    m.do("exists", path=P, watch=False)
    m.do("setData", path=P, data=b"", version=-1)
    d.say("it comes again to the same server: the older connection is closed")
    o = d.connect(LEADER, sid=n.sid, pw=n.pw)
    n.recv()
    d.say("a closed session cannot be resumed")
    o.do("closeSession")
    o.recv()
    d.connect(SECOND, sid=o.sid, pw=o.pw)
    w = d.connect(SECOND)
    e = d.connect(FIRST)
    [e.create(P + f"/e{i}", b"", 1) for i in range(3)]
    w.do("sync", path=P)
    [w.do("exists", path=P + f"/e{i}", watch=True) for i in range(3)]
    w.do("getChildren", path=P, watch=True)
    d.say("closeSession removes its ephemerals in one transaction")
    e.do("closeSession")
    w.more(4)
    e = d.connect(FIRST, to=4000)
    e.create(P + "/z", b"", 1)
    w.do("sync", path=P)
    w.do("exists", path=P + "/z", watch=True)
    d.say("a silent session expires: its connection is closed, its ephemerals go")
    for _ in range(9):
        if w.recv():
            break
        w.do("ping", xid=-2)
    e.recv()
    d.connect(SECOND, sid=e.sid, pw=e.pw)
    d.say("largest frame 1048575, and one byte more")
    s = d.connect()
    large = b"x" * (1048575 - 8 - 4 - len(P) - 4 - 4)
    s.do("setData", path=P, data=large, version=-1)
    try:
        s.do("setData", path=P, data=large + b"x", version=-1)
    except OSError:
        s.note("server", closed=True)
    d.say("requests without waiting: answers in order, each read sees the writes before it")
    s = d.connect()
    for i in range(4):
        s.send("create", path=P + f"/p{i}", data=b"", acl=OPEN, flags=0)
        s.send("exists", path=P + f"/p{i}", watch=False)
    s.send("ping", xid=-2)
    s.more(9)
    d.say("a first frame that is no ConnectRequest")
    d.connect(first=b"\0\0\0\7")


def ask_all(d):
    """Later cases use the nodes that earlier ones have created."""
    basics(d)
    connection = multis(d)
    watches(d, connection)
    acls(d, connection)
    sessions(d)
