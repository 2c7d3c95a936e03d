"""The checks with which every pair ends. Each replica becomes leader in turn, so that its indexes
and producer state are read, too, and each replica of an internal topic becomes the coordinator."""
from confluent_kafka import IsolationLevel
from seams import checks, loads
from seams.site import HOME, OFFSETS, STATES

from harness.loads.group_history import check_commits
from harness.protocol import batches


def audit(site, transactors=(), members=(), compacted=(), tiered=()):
    """Stops the loads. Yields {topic: [Record]} for each replica, as read_committed receives it."""
    site.stop(*site.loads)
    assert site.kill_count > 0, "no node was killed"
    site.wait_until_in_sync()
    site.wait_until(lambda: not site.cluster.open_transactions(), "a transaction is still open")
    compacted = {*compacted, OFFSETS, STATES}
    first = None
    for _ in HOME:
        site.wait_until_in_sync()
        site.move({topic: rotated(site.partitions(topic)[0][3]) for topic in site.topics})
        site.elect()
        check_stable(site)
        check_offsets(site, transactors, members)
        logs = loads.read(site.servers, {t: len(site.partitions(t)) for t in site.topics})
        tables = {topic: checks.table_of(logs[topic]) for topic in compacted}
        first = first or tables
        for topic in compacted:
            assert tables[topic] == first[topic], f"the replicas of {topic} have different tables"
        yield logs
    # The replicas of a tiered topic delete their local segments at different times.
    for topic in set(site.topics) - compacted - set(tiered):
        check_files(site, topic)


def rotated(replicas):
    return (*replicas[1:], replicas[0])


def check_stable(site):
    """No transaction hangs: the last stable offset reaches the high watermark."""
    for topic in site.topics:
        def ends():
            return [site.offsets(topic, isolation_level=level) for level in IsolationLevel]
        site.wait_until(lambda: len(set(map(tuple, ends()))) == 1,
                        lambda: f"a transaction hangs in {topic} on node {site.leader(topic)}: the "
                                f"high watermarks and last stable offsets are {ends()}")


def check_offsets(site, transactors, members):
    exact = {**site.bookmarks, **{one.name: one.offset for one in transactors}}
    for group, offset in exact.items():
        found = site.committed(group).get(0)
        assert found == offset, f"the group {group} has the offset {found}, not {offset}"
    for member in members:
        check_commits([member.commits], site.committed(member.name))


def check_files(site, topic):
    """The replicas have the same batches, and other nodes have no folder of the partition."""
    for (index, _, _, replicas, _, _), end in zip(site.partitions(topic), site.offsets(topic)):
        folders = {node.id: node.data / f"{topic}-{index}" for node in site.cluster.nodes}
        leader = batches.read(folders[replicas[0]], end)
        for number in replicas[1:]:
            wrong = batches.difference(leader, batches.read(folders[number], end))
            assert not wrong, f"{topic}-{index} differs on node {number} from its leader: {wrong}"
        left = [n for n, folder in folders.items() if n not in replicas and folder.exists()]
        assert not left, f"the nodes {left} have kept {topic}-{index}"


def wait_for_copies(site, source, copies):
    def is_copied():
        logs = loads.read(site.servers, dict.fromkeys((source, copies), len(loads.PARTITIONS)))
        return len(logs[copies]) >= len(logs[source])
    site.wait_until(is_copied, f"{source} is not copied")


def check_transactions(logs, transactors, topics):
    for topic in topics:
        for one in transactors:
            checks.check_atomic(logs[topic], [r for r in one.committed if r.topic == topic],
                                one.aborted)
