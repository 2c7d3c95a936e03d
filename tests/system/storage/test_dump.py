"""Apache Kafka's own dump tool reads every file of the data directory without an error."""
import re

from storage.common import dump

from harness import admins, clients, topics
from harness.loads import records

METADATA = "__cluster_metadata-0"
MANY = 60_000
# Small enough for several segments and index entries, in which most mistakes hide.
SEGMENT = {"segment.bytes": "1048576", "index.interval.bytes": "4096"}


def test_kafkas_dump_tool_accepts_every_file(cluster, options):
    broker = cluster()
    written = {}
    with admins.connect(broker.address) as admin, \
            clients.connect(broker.address, "confluent") as client:
        client.batch_bytes = 8_192  # many batches, so that indexes have many entries
        rows = records.make(records.full, options.count(MANY))
        for codec in records.CODECS:
            name = topics.unique_name(codec)
            topics.create(admin, name, records.PARTITIONS, SEGMENT)
            client.produce(name, rows, codec, codec in ("none", "zstd"))
            written.update({f"{name}-{p}": len(mine)
                            for p, mine in records.by_partition(rows).items()})
        shrink(admin, client, written)
    # After a recovery, the rebuilt files are checked, too.
    broker.kill()
    broker.start()
    broker.stop()
    inspect(broker.data, written)


def shrink(admin, client, written):
    """A topic whose log does not begin at 0, and one that was deleted."""
    name = topics.unique_name("shrunk")
    topics.create(admin, name, 1, SEGMENT)
    client.produce(name, records.make(records.console, 8_000), "lz4", True)
    admin.delete_records(name, {0: 7_000})
    written[f"{name}-0"] = None
    gone = topics.unique_name("gone")
    topics.create(admin, gone, 1, SEGMENT)
    admin.delete(gone)


def inspect(data, written):
    found = sorted(p for p in data.rglob("*") if p.is_file() and ".deleted" not in str(p)
                   and re.search(r"-\d+$|-delete$", p.parent.name))
    topics = [p for p in found if p.parent.name in written]
    metadata = [p for p in found if p.parent.name == METADATA]
    logs = [p for p in topics if p.suffix == ".log"]
    indexes = [p for p in topics if p.suffix in (".index", ".timeindex")]
    snapshots = [p for p in topics if p.suffix == ".snapshot"]
    missing = set(written) - {p.parent.name for p in logs}
    assert not missing, f"no .log file in the directories {sorted(missing)} of {data}"
    assert len(logs) > len(written), (
        f"only {len(logs)} segments in {len(written)} partitions: the "
        f"log did not roll at {SEGMENT['segment.bytes']} bytes")
    assert any(p.stat().st_size > 100 for p in indexes), f"no index file in {data} has entries"
    assert snapshots, f"no producer snapshot in {data} although producers were idempotent"
    print(f"  {len(logs)} logs, {len(indexes)} indexes, {len(snapshots)} producer snapshots, "
          f"{len(metadata)} files of {METADATA}")
    counts = count_records(dump(logs, "--deep-iteration", "--print-data-log"))
    for name, count in written.items():
        assert count in (None, counts.get(name)), \
            f"the dump of {name} shows {counts.get(name)} records, {count} were written"
    dump(indexes, "--index-sanity-check")
    dump(indexes, "--verify-index-only")
    text = dump([*indexes, *snapshots], "--deep-iteration")
    assert "producerId:" in text, "the dump of the producer snapshots shows no producer"
    inspect_metadata(metadata)


def inspect_metadata(files):
    logs = [p for p in files if p.suffix in (".log", ".checkpoint")]
    indexes = [p for p in files if p.suffix in (".index", ".timeindex")]
    assert any(p.suffix == ".log" for p in logs), f"no log of {METADATA}"
    text = dump(logs, "--cluster-metadata-decoder", "--deep-iteration", "--print-data-log")
    for kind in ("TOPIC_RECORD", "PARTITION_RECORD", "REMOVE_TOPIC_RECORD", "CONFIG_RECORD"):
        assert f'"type":"{kind}"' in text, f"the dump of {METADATA} shows no {kind}"
    if indexes:
        dump(indexes, "--index-sanity-check")


def count_records(text):
    """{partition's directory: number of records} of a dump of logs."""
    counts, name = {}, None
    for line in text.split("\n"):
        if line.startswith("Dumping "):
            name = line.split("/")[-2]
        elif line.startswith("| offset: "):
            counts[name] = counts.get(name, 0) + 1
    return counts
