"""The kinds of files of a data directory, and the ways in which a disk damages them."""
import itertools
import random
from typing import NamedTuple

METADATA = "__cluster_metadata-0"
DAMAGES = ("flip", "missing", "shortened", "zeroed", "outdated")
ROLES = ("leader", "follower", "voter", "single")
STOPS = ("clean", "kill")


class FileKind(NamedTuple):
    """The files that match `pattern` in the folder of a log, or at the top if it is empty."""
    folder: str
    pattern: str
    part: slice = slice(None)
    changes: bool = True  # it has older versions
    is_of_kafka: bool = True


SEALED, ACTIVE = slice(0, 1), slice(-1, None)
KINDS = {
    "sealed_segment": FileKind("orders-0", "*.log", SEALED),
    "active_segment": FileKind("events-0", "*.log", ACTIVE),
    "compacted_segment": FileKind("table-0", "*.log", SEALED),
    "offsets_segment": FileKind("__consumer_offsets-0", "*.log", ACTIVE),
    "transactions_segment": FileKind("__transaction_state-0", "*.log", ACTIVE),
    "offset_index": FileKind("orders-0", "*.index", SEALED),
    "time_index": FileKind("orders-0", "*.timeindex", SEALED),
    "txn_index": FileKind("orders-0", "*.txnindex", SEALED),
    "producer_snapshot": FileKind("orders-0", "*.snapshot", ACTIVE, changes=False),
    "epochs": FileKind("orders-0", "leader-epoch-checkpoint"),
    "topic_id": FileKind("orders-0", "partition.metadata", changes=False),
    "seal": FileKind("orders-0", "seal.deleted", is_of_kafka=False),
    "log_starts": FileKind("", "log-start-offset-checkpoint"),
    "spare_log_starts": FileKind("", "spare-log-start-offset-checkpoint", is_of_kafka=False),
    "recovery_points": FileKind("", "recovery-point-offset-checkpoint"),
    "high_watermarks": FileKind("", "replication-offset-checkpoint"),
    "clean_ends": FileKind("", "cleaner-offset-checkpoint"),
    "checked_copy": FileKind("", "*-checkpoint.checked", is_of_kafka=False),
    "identity": FileKind("", "meta.properties", changes=False),
    "clean_marker": FileKind("", ".kafka_cleanshutdown"),
    "quorum_memory": FileKind("", "quorum-memory", is_of_kafka=False),
    "metadata_segment": FileKind(METADATA, "*.log", ACTIVE),
    "metadata_snapshot": FileKind(METADATA, "*.checkpoint", ACTIVE, changes=False),
    "metadata_epochs": FileKind(METADATA, "leader-epoch-checkpoint"),
    "metadata_seal": FileKind(METADATA, "seal.deleted", is_of_kafka=False),
    "quorum_state": FileKind(METADATA, "quorum-state"),
}


class Case(NamedTuple):
    role: str
    file: str
    damage: str
    stop: str

    def __str__(self):
        return "-".join(self)

    @property
    def kind(self):
        return KINDS[self.file]

    def is_possible(self):
        if self.damage == "outdated":
            return self.kind.changes
        return (self.file, self.stop) != ("clean_marker", "kill")


def draw(seed, count, is_kafka=False):
    """Apache Kafka gets the first cases of the same order whose files it has."""
    cases = [case for case in itertools.starmap(Case, itertools.product(ROLES, KINDS, DAMAGES, STOPS))
             if case.is_possible()]
    random.Random(seed).shuffle(cases)
    return [case for case in cases if case.kind.is_of_kafka or not is_kafka][:count]


def content(path):
    return path.read_bytes() if path.exists() else None


def damaged(old, earlier, damage, chance):
    """The bytes after the damage, or None for a missing file."""
    if damage == "outdated":
        return old if earlier is None else earlier
    if damage == "missing" or not old:
        return None if old else old
    if damage == "shortened":
        return old[:chance.randrange(len(old))]
    new = bytearray(old)
    if damage == "zeroed":
        start = chance.randrange(0, len(old), 4096) if chance.random() < 0.5 else 0
        end = min(start + 4096, len(old)) if start else len(old)
        new[start:end] = bytes(end - start)
    else:
        # No checksum covers the first bytes of a batch.
        new[chance.randrange(min(len(old), 17) if chance.random() < 0.4 else len(old))] ^= \
            1 << chance.randrange(8)
    return bytes(new)


def inflict(case, data, earlier, chance):
    """Damages a file of the directory `data`, of which `earlier` is an old copy. Returns its path,
    or None if the damage would change no file."""
    folder, pattern = case.kind.folder, case.kind.pattern
    names = (sorted(path.name for path in (data / folder).glob(pattern))
             or [path.name for path in (earlier / folder).glob(pattern)])[case.kind.part]
    for name in chance.sample(names, len(names)):
        path = data / folder / name
        new = damaged(content(path), content(earlier / folder / name), case.damage, chance)
        if new == content(path):
            continue
        if new is None:
            path.unlink()
        else:
            path.write_bytes(new)
        return path
    return None
