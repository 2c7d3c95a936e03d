"""Reports about ZooKeeper's servers. Those that break Apache's ensemble come last."""
import contextlib

from harness.outcome import check
from harness.reports.probe import report
from zookeeper import client as zk
from zookeeper.ensemble import Ensemble

PULL = "https://github.com/apache/zookeeper/pull/"
CREATED, DELETED, CHANGED, CHILDREN_CHANGED = 1, 2, 3, 4
NO_WATCHER, QUOTA_EXCEEDED = -121, -125
CREATOR = ("auth", "")  # in an ACL: the identities of the connection
CONFIG = {"tickTime": 1000, "maxSessionTimeout": 120_000, "snapCount": 100}
PROPERTIES = {"zookeeper.enforceQuota": "true", "znode.container.checkIntervalMs": 200}


class Session(zk.Client):
    """A client whose requests must succeed, and that collects its events."""

    def __init__(self, server):
        self.seen = []
        super().__init__(CONFIG["maxSessionTimeout"], lambda *event: self.seen.append(event))
        self.connect(server.address)

    def do(self, *requests):
        """The result of the last request."""
        self.send(*requests)
        replies = [self.receive(code) for code, _ in requests]
        errors = {reply.error for reply in replies} - {0}
        check(not errors, f"requests have failed with {errors}")
        return replies[-1].result

    def events(self):
        """The events since the last call, up to the newest write."""
        self.do(zk.sync())
        events, self.seen = self.seen, []
        return events


class Site(Ensemble):
    """Three servers. A probe uses paths of its own."""

    first_id = 127  # for ZOOKEEPER-2901
    wait_seconds = 60

    def __init__(self, options, properties):
        super().__init__(options, config=CONFIG, properties=properties)
        self.options = options

    def check_alive(self):
        self.wait_until_calm()

    def followers(self):
        leader = self.wait_until_calm()
        return [node for node in self.nodes if node is not leader]

    def restart(self):
        """kill -9 of all servers at once."""
        for node in self.nodes:
            node.kill()
        for node in self.nodes:
            node.launch()
        self.wait_until_calm()

    def expect_children(self, path, count):
        """On every server, now and after a restart."""
        def check_all():
            for node in self.nodes:
                reply = self.call(node, zk.sync(), zk.get_data(path))[-1]
                check(not reply.error, f"server {node.id} has lost {path}")
                stat = reply.result[1]
                check(stat.children == count,
                      f"{path} has {stat.children} children at server {node.id}, and the epoch has "
                      f"grown by {(reply.zxid >> 32) - (stat.czxid >> 32)}")
        check_all()
        self.restart()
        check_all()


def start(options):
    return Site(options, PROPERTIES)


def in_parts(items, size):
    return [items[at:at + size] for at in range(0, len(items), size)]


@report("ZOOKEEPER-706", PULL + "1765",
        "a session moves with 2 MB of watches; half of their znodes change meanwhile")
def many_watches(site):
    first, second = site.followers()
    writer, watcher = Session(first), Session(first)
    paths = [f"/watched-{number:0190}" for number in range(10_000)]
    parts = in_parts(paths, 500)
    for part in parts:
        writer.do(zk.multi(*map(zk.create, part)))
        watcher.do(zk.sync(), *(zk.get_data(path, watch=True) for path in part))
    last_seen = watcher.zxid
    watcher.disconnect()
    writer.do(*(zk.multi(*(zk.set_data(path, "new") for path in part[::2])) for part in parts))
    watcher.connect(second.address).do(zk.sync())
    for part in parts:
        watcher.do(zk.set_watches(last_seen, part, []))
    check(sorted(watcher.events()) == [(CHANGED, path) for path in paths[::2]],
          "the events are not those of the missed changes")
    writer.do(*(zk.multi(*map(zk.delete, part)) for part in parts))
    check(watcher.events() == [(DELETED, path) for path in paths[1::2]],
          "the events are not those of the remaining watches")
    return "each of 10,000 watches fires once"


@report("ZOOKEEPER-4471", PULL + "1998",
        "a persistent watch shares its path with watches that fire or are removed")
def overlapping_watches(site):
    session = Session(site.nodes[0])
    session.do(zk.create("/shared"), zk.add_watch("/shared", is_recursive=False),
               zk.get_data("/shared", watch=True), zk.get_children("/shared", watch=True),
               zk.remove_child_watches("/shared"))
    error = session.call(zk.remove_child_watches("/shared")).error
    check(error == NO_WATCHER, f"the second removal returns {error}")
    session.do(zk.set_data("/shared", "1"), zk.set_data("/shared", "2"), zk.create("/shared/a"))
    events = session.events()
    check(events == [(CHANGED, "/shared")] * 2 + [(CHILDREN_CHANGED, "/shared")], f"got {events}")
    return "it gets all events"


@report("CVE-2024-23944", "https://github.com/confluentinc/kafka-connect-storage-cloud/pull/735",
        "a recursive watch above znodes that its client may not read")
def hidden_paths(site):
    owner, watcher = map(Session, site.followers())
    watcher.do(zk.create("/users"), zk.add_watch("/users", is_recursive=True))
    secret = zk.create("/users/secret", owner=CREATOR)
    owner.do(zk.add_digest("alice"))
    owner.do(secret, zk.set_data("/users/secret", "1"), zk.delete("/users/secret"),
             zk.multi(secret, zk.delete("/users/secret"), zk.create("/users/public")),
             zk.create("/users/lock", flags=zk.EPHEMERAL, owner=CREATOR))
    owner.do(zk.close_session())
    events = watcher.events()
    check(events == [(CREATED, "/users/public")], f"got {events}")
    return "no event names them"


@report("ZOOKEEPER-2901", PULL + "377",
        "ephemeral znodes of sessions at servers 127 to 129, while TTL znodes expire")
def high_server_ids(site):
    sessions = [Session(node) for node in site.nodes]
    for session in sessions:
        session.do(zk.create(f"/of-{session.session}", flags=zk.EPHEMERAL))
    check(any(session.session < 0 for session in sessions), "no session id has its high bit set")
    sessions[-1].do(zk.create_ttl("/brief", 500))
    site.wait("the TTL", lambda: sessions[-1].call(zk.get_data("/brief")).error == zk.NO_NODE)
    site.restart()
    for session, node in zip(sessions, reversed(site.nodes)):
        path = f"/of-{session.session}"
        _, stat = session.connect(node.address).do(zk.get_data(path))
        check(stat.owner == session.session, f"{path} has the owner {stat.owner}")
        session.do(zk.close_session())
        check(site.call(node, zk.get_data(path))[0].error == zk.NO_NODE, f"{path} remains")
    return "they end with their sessions"


@report("ZOOKEEPER-4219", PULL + "1611", "a multi creates and sets a znode below a hard quota")
def quota_in_multi(site):
    session, quota = Session(site.nodes[0]), "/zookeeper/quota/limited"
    session.do(zk.create("/limited"), zk.create(quota),
               zk.create(f"{quota}/zookeeper_limits", "count=-1,bytes=-1=;byteHardLimit=10"),
               zk.create(f"{quota}/zookeeper_stats", "count=0,bytes=0"))
    session.do(zk.multi(zk.create("/limited/a"), zk.set_data("/limited/a", "small")))
    error = session.call(
        zk.multi(zk.create("/limited/b"), zk.set_data("/limited/b", "far too large"))).error
    check(error == QUOTA_EXCEEDED, f"the write beyond the quota returns {error}")
    used, _ = session.do(zk.get_data(f"{quota}/zookeeper_stats"))
    check(used == "count=2,bytes=5", f"the usage is {used}")
    return "accepted within the quota, rejected beyond it"


@report("ZOOKEEPER-4843", PULL + "2175", "`jute.maxbuffer` is 1 GiB; a znode has 12 MB")
def large_buffer(site):
    with Site(site.options, {"jute.maxbuffer": 1 << 30}) as large:
        data = "x" * 12_000_000
        Session(large.followers()[0]).do(zk.create("/large", data))
        large.restart()
        for node in large.nodes:
            check(Session(node).do(zk.get_data("/large"))[0] == data, "the data has changed")
    return "it survives a restart"


@report("ZOOKEEPER-2101", PULL + "412",
        "a multi of 200 kB whose `auth` ACLs expand to 3 MB; kill -9 of all servers")
def growing_multi(site):
    session = Session(site.followers()[0])
    for letter in "abcd":
        session.do(zk.add_digest(letter * 150))
    session.do(zk.create("/grown"))
    with contextlib.suppress(OSError):  # the state of the servers is the better message
        session.do(zk.multi(*(zk.create(f"/grown/{n}", owner=CREATOR) for n in range(4000))))
    site.expect_children("/grown", 4000)
    return "all servers have the znodes"


@report("ZOOKEEPER-4306", PULL + "1716",
        "a session with 3 MB of ephemeral paths ends; kill -9 of all servers")
def many_ephemerals(site):
    session = Session(site.followers()[0])
    session.do(zk.create("/leak"))
    for part in in_parts(range(3000), 500):
        session.do(zk.multi(*(zk.create(f"/leak/{n:01000}", flags=zk.EPHEMERAL) for n in part)))
    with contextlib.suppress(OSError):
        session.do(zk.close_session())
    site.expect_children("/leak", 0)
    return "no server has the znodes"
