"""Reports about ZooKeeper's servers."""
import contextlib

import pytest

from harness.zookeeper import client as zk

pytestmark = pytest.mark.manual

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
        assert not errors, f"requests have failed with {errors}"
        return replies[-1].result

    def events(self):
        """The events since the last call, up to the newest write."""
        self.do(zk.sync())
        events, self.seen = self.seen, []
        return events


def start(cluster, properties):
    """Three servers, with the high ids that ZOOKEEPER-2901 needs."""
    started = cluster.ensemble(config=CONFIG, properties=properties, first_id=127)
    started.wait_seconds = 60
    return started


@pytest.fixture
def ensemble(cluster):
    """All of its servers must still serve after the test."""
    started = start(cluster, PROPERTIES)
    yield started
    started.wait_until_calm()


def expect_children(ensemble, path, count):
    """On every server, now and after a restart."""
    def check_all():
        for node in ensemble.nodes:
            reply = ensemble.call(node, zk.sync(), zk.get_data(path))[-1]
            assert not reply.error, f"server {node.id} has lost {path}"
            stat = reply.result[1]
            assert stat.children == count, (
                f"{path} has {stat.children} children at server {node.id}, and the epoch has "
                f"grown by {(reply.zxid >> 32) - (stat.czxid >> 32)}")
    check_all()
    ensemble.restart()
    check_all()


def in_parts(items, size):
    return [items[at:at + size] for at in range(0, len(items), size)]


def test_a_session_moves_with_many_watches(ensemble):
    """ZOOKEEPER-706: a session moves with 2 MB of watches; half of their znodes change meanwhile.

    https://github.com/apache/zookeeper/pull/1765
    """
    first, second = ensemble.followers()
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
    assert sorted(watcher.events()) == [(CHANGED, path) for path in paths[::2]], \
        "the events are not those of the missed changes"
    writer.do(*(zk.multi(*map(zk.delete, part)) for part in parts))
    assert watcher.events() == [(DELETED, path) for path in paths[1::2]], \
        "the events are not those of the remaining watches"


def test_a_persistent_watch_outlives_others_on_its_path(ensemble):
    """ZOOKEEPER-4471: a persistent watch shares its path with watches that fire or are removed.

    https://github.com/apache/zookeeper/pull/1998
    """
    session = Session(ensemble.nodes[0])
    session.do(zk.create("/shared"), zk.add_watch("/shared", is_recursive=False),
               zk.get_data("/shared", watch=True), zk.get_children("/shared", watch=True),
               zk.remove_child_watches("/shared"))
    error = session.call(zk.remove_child_watches("/shared")).error
    assert error == NO_WATCHER, f"the second removal returns {error}"
    session.do(zk.set_data("/shared", "1"), zk.set_data("/shared", "2"), zk.create("/shared/a"))
    events = session.events()
    assert events == [(CHANGED, "/shared")] * 2 + [(CHILDREN_CHANGED, "/shared")], f"got {events}"


def test_a_recursive_watch_names_no_unreadable_znode(ensemble):
    """CVE-2024-23944: a recursive watch above znodes that its client may not read.

    https://github.com/confluentinc/kafka-connect-storage-cloud/pull/735
    """
    owner, watcher = map(Session, ensemble.followers())
    watcher.do(zk.create("/users"), zk.add_watch("/users", is_recursive=True))
    secret = zk.create("/users/secret", owner=CREATOR)
    owner.do(zk.add_digest("alice"))
    owner.do(secret, zk.set_data("/users/secret", "1"), zk.delete("/users/secret"),
             zk.multi(secret, zk.delete("/users/secret"), zk.create("/users/public")),
             zk.create("/users/lock", flags=zk.EPHEMERAL, owner=CREATOR))
    owner.do(zk.close_session())
    events = watcher.events()
    assert events == [(CREATED, "/users/public")], f"got {events}"


def test_ephemerals_of_high_server_ids_end_with_their_sessions(ensemble):
    """ZOOKEEPER-2901: ephemeral znodes of sessions at servers 127 to 129, while TTL znodes expire.

    https://github.com/apache/zookeeper/pull/377
    """
    sessions = [Session(node) for node in ensemble.nodes]
    for session in sessions:
        session.do(zk.create(f"/of-{session.session}", flags=zk.EPHEMERAL))
    assert any(session.session < 0 for session in sessions), "no session id has its high bit set"
    sessions[-1].do(zk.create_ttl("/brief", 500))
    ensemble.wait("the TTL", lambda: sessions[-1].call(zk.get_data("/brief")).error == zk.NO_NODE)
    ensemble.restart()
    for session, node in zip(sessions, reversed(ensemble.nodes)):
        path = f"/of-{session.session}"
        _, stat = session.connect(node.address).do(zk.get_data(path))
        assert stat.owner == session.session, f"{path} has the owner {stat.owner}"
        session.do(zk.close_session())
        assert ensemble.call(node, zk.get_data(path))[0].error == zk.NO_NODE, f"{path} remains"


def test_a_multi_respects_a_hard_quota(ensemble):
    """ZOOKEEPER-4219: a multi creates and sets a znode below a hard quota.

    https://github.com/apache/zookeeper/pull/1611
    """
    session, quota = Session(ensemble.nodes[0]), "/zookeeper/quota/limited"
    session.do(zk.create("/limited"), zk.create(quota),
               zk.create(f"{quota}/zookeeper_limits", "count=-1,bytes=-1=;byteHardLimit=10"),
               zk.create(f"{quota}/zookeeper_stats", "count=0,bytes=0"))
    session.do(zk.multi(zk.create("/limited/a"), zk.set_data("/limited/a", "small")))
    error = session.call(
        zk.multi(zk.create("/limited/b"), zk.set_data("/limited/b", "far too large"))).error
    assert error == QUOTA_EXCEEDED, f"the write beyond the quota returns {error}"
    used, _ = session.do(zk.get_data(f"{quota}/zookeeper_stats"))
    assert used == "count=2,bytes=5", f"the usage is {used}"


def test_a_large_znode_survives_a_restart(cluster):
    """ZOOKEEPER-4843: `jute.maxbuffer` is 1 GiB; a znode has 12 MB.

    https://github.com/apache/zookeeper/pull/2175
    """
    large = start(cluster, {"jute.maxbuffer": 1 << 30})
    data = "x" * 12_000_000
    Session(large.followers()[0]).do(zk.create("/large", data))
    large.restart()
    for node in large.nodes:
        assert Session(node).do(zk.get_data("/large"))[0] == data, "the data has changed"


def test_a_multi_whose_acls_expand_is_applied(ensemble):
    """ZOOKEEPER-2101: a multi of 200 kB whose `auth` ACLs expand to 3 MB; kill -9 of all servers.

    https://github.com/apache/zookeeper/pull/412
    """
    session = Session(ensemble.followers()[0])
    for letter in "abcd":
        session.do(zk.add_digest(letter * 150))
    session.do(zk.create("/grown"))
    with contextlib.suppress(OSError):  # the state of the servers is the better message
        session.do(zk.multi(*(zk.create(f"/grown/{n}", owner=CREATOR) for n in range(4000))))
    expect_children(ensemble, "/grown", 4000)


def test_many_ephemerals_end_with_their_session(ensemble):
    """ZOOKEEPER-4306: a session with 3 MB of ephemeral paths ends; kill -9 of all servers.

    https://github.com/apache/zookeeper/pull/1716
    """
    session = Session(ensemble.followers()[0])
    session.do(zk.create("/leak"))
    for part in in_parts(range(3000), 500):
        session.do(zk.multi(*(zk.create(f"/leak/{n:01000}", flags=zk.EPHEMERAL) for n in part)))
    with contextlib.suppress(OSError):
        session.do(zk.close_session())
    expect_children(ensemble, "/leak", 0)
