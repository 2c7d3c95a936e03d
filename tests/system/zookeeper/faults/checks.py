"""What a History must satisfy. Each check fails, or returns how many steps it checked."""
import bisect
import collections
import itertools

from zookeeper.faults.history import number_of, token_of

from harness.zookeeper.client import BAD_VERSION

READS = ("read", "synced-read", "watch")
WRITES = ("join", "count", "lock", "unlock", "guarded", "put", "take", "set")


def reads_of(history, path):
    return [step for step in history.succeeded(*READS) if step.name == path]


def newest_before(steps, key):
    """A function of a time: the highest `key` among the steps that had ended by then."""
    ordered = sorted(steps, key=lambda step: step.ended)
    ends = [step.ended for step in ordered]
    highest = list(itertools.accumulate(map(key, ordered), max, initial=-1))
    return lambda moment: highest[bisect.bisect_left(ends, moment)]


def servers_agree(history):
    for path, names in history.ends[0].items():
        assert all(end[path] == names for end in history.ends), f"the servers differ in {path}"
    return sum(map(len, history.ends[0].values()))


def counter_is_linearizable(history):
    """The journal is the order of the writes, so there is no need to search for one."""
    journal = history.ends[0]["/journal"]
    versions = {token_of(name): number_of(name) + 1 for name in journal}
    assert sorted(versions.values()) == list(range(1, len(journal) + 1)), \
        "the journal has a gap, or a write was applied twice"
    writes = {step.name: step for step in history.of("count")}
    by_version = {version: writes.get(token) for token, version in versions.items()}
    assert all(by_version.values()), "the journal has a write that no client sent"
    reads = reads_of(history, "/counter")
    newest = newest_before(history.succeeded("count") + reads, lambda step: step.version)
    for step in writes.values():
        version = versions.get(step.name)
        assert step.error != 0 or version == step.version, f"a write is lost: {step}"
        if step.error == BAD_VERSION:
            assert version is None, f"a rejected write was applied: {step}"
            winner = by_version.get(step.expected + 1)
            assert winner and winner.began < step.ended, f"rejected for no reason: {step}"
        elif version is not None:
            assert step.expected in (-1, version - 1), f"a condition was ignored: {step}"
            assert version > newest(step.began), f"ordered before an earlier step: {step}"
    for step in reads:
        write = by_version.get(step.version)
        assert step.version == 0 or (
            write and write.name == step.value and write.began < step.ended), \
            f"read what was not written: {step}"
        if history.is_strict and step.kind == "synced-read":
            assert step.version >= newest(step.began), f"stale after sync: {step}"
    return len(writes) + len(reads)


def zxids_follow_real_time(history):
    """Of all writes, whatever their znodes."""
    writes = history.succeeded(*WRITES)
    newest = newest_before(writes + history.succeeded(*READS), lambda step: step.zxid)
    assert len({step.zxid for step in writes}) == len(writes), "two writes have the same zxid"
    for step in writes:
        assert step.zxid > newest(step.began), f"a later write has a lower zxid: {step}"
    return len(writes)


def no_client_goes_back(history):
    zxids, versions = collections.defaultdict(int), collections.defaultdict(int)
    steps = history.succeeded(*READS, *WRITES)
    for step in steps:
        assert step.zxid >= zxids[step.client], f"back to an older zxid: {step}"
        zxids[step.client] = step.zxid
        if step.kind in (*READS, "count"):
            key = step.client, "/counter" if step.kind == "count" else step.name
            assert step.version >= versions[key], f"back to an older version: {step}"
            versions[key] = step.version
    return len(steps)


def lock_excludes(history):
    updates = sorted(history.succeeded("guarded"), key=lambda step: step.version)
    for step in updates:
        assert step.version == step.expected + 1, f"two clients held the lock: {step}"
    for one, two in itertools.pairwise(updates):
        assert number_of(one.name) < number_of(two.name), f"the lock went backwards: {two}"
    return len(updates)


def queue_delivers_once(history):
    taken = [step.name for step in sorted(history.succeeded("take"), key=lambda step: step.zxid)]
    delivered = taken + sorted(history.ends[0]["/queue"], key=number_of)
    assert len(set(map(token_of, delivered))) == len(delivered), "an item was delivered twice"
    assert delivered == sorted(delivered, key=number_of), "items were delivered out of order"
    known = set(delivered) | {step.name for step in history.of("take") if step.error is None}
    for step in history.succeeded("put"):
        assert step.value in known, f"an item is lost: {step}"
    return len(delivered)


def ephemerals_end_with_sessions(history):
    for path in ("/members", "/lock"):
        assert not history.ends[0][path], f"ephemerals outlive all sessions in {path}"
    closed = {step.session: step.zxid for step in history.succeeded("close")}
    expired = {step.session: step.ended for step in history.of("expired") if history.is_strict}
    for step in reads_of(history, "/members"):
        for session in map(int, step.value):
            assert session not in closed or step.zxid < closed[session], \
                f"an ephemeral outlives the closed session {session}: {step}"
            if session in expired and step.kind == "synced-read":
                assert step.began < expired[session], \
                    f"an ephemeral outlives the expired session {session}: {step}"
    return len(closed) + len(history.of("expired"))


def ephemerals_last_as_long_as_sessions(history):
    """A session lives at least until its last write, and for its timeout unless it is closed."""
    last_write = {step.session: step.zxid for step in history.succeeded(*WRITES)}
    closed = {step.session for step in history.of("close")}
    deadline = {step.session: step.began + history.timeout for step in history.of("open")}
    listings = sorted(reads_of(history, "/members"), key=lambda step: step.zxid)
    zxids = [step.zxid for step in listings]
    joins = history.succeeded("join")
    for join in joins:
        later = itertools.islice(listings, bisect.bisect_left(zxids, join.zxid), None)
        gone = next((step for step in later if str(join.session) not in step.value), None)
        if gone:
            assert gone.zxid > last_write[join.session], \
                f"the live session {join.session} lost its ephemeral: {gone}"
            assert join.session in closed or gone.ended >= deadline[join.session], \
                f"session {join.session} expired before its timeout: {gone}"
    return len(joins)


def no_watch_is_lost(history):
    """The event comes before any reply that shows the change, also after a reconnection."""
    watches = {}  # (session, path): the version at which the watch was set
    for step in history.succeeded("event", *READS):
        key = step.session, step.name
        if step.kind == "event":
            assert watches.pop(key, None) is not None, f"an event without a watch: {step}"
        elif step.kind == "watch":
            watches[key] = step.version
        elif key in watches:
            assert watches[key] == step.version, f"a watch is lost: {step}"
    return len(history.of("event"))


CHECKS = (servers_agree, counter_is_linearizable, zxids_follow_real_time, no_client_goes_back,
          lock_excludes, queue_delivers_once, ephemerals_end_with_sessions,
          ephemerals_last_as_long_as_sessions, no_watch_is_lost)
