"""Compares what clients have done with what a topic contains. No I/O."""
import collections
from typing import NamedTuple


class Record(NamedTuple):
    """`value` is without its padding, and None in a tombstone."""
    topic: str
    partition: int
    offset: int
    key: str
    value: str


def check_acknowledged(log, acked):
    """Each acknowledged record is at its offset, and no value is stored twice."""
    places = {record.value: record for record in log}
    assert len(places) == len(log), (
        "records are stored twice: " + sample(
        record for record in log if places[record.value] != record))
    # The client reports no offset for a batch that it has sent twice.
    lost = [record for record in acked if record.value not in places
            or record.offset not in (-1, places[record.value].offset)]
    assert not lost, f"{len(lost)} acknowledged records are lost: {sample(lost)}"


def check_atomic(log, committed, others):
    """A read_committed consumer has received `log`. `others` are aborted, or still open."""
    check_acknowledged(log, committed)
    visible = {record.value for record in log} & {record.value for record in others}
    assert not visible, f"records are visible without a commit: {sample(visible)}"


def check_copies(source, copies):
    wanted, found = (collections.Counter(r.value for r in log) for log in (source, copies))
    assert wanted == found, (
        f"not copied: {sample(wanted - found)}; copied twice, or "
        f"aborted: {sample(found - wanted)}")


def table_of(records):
    """The last value of each key, without the deleted ones."""
    table = {(record.partition, record.key): record.value for record in records}
    return {key: value for key, value in table.items() if value is not None}


def check_table(log, written):
    """`written` are the acknowledged and committed records, in the order of each key."""
    wrong = set(table_of(log).items()) ^ set(table_of(written).items())
    assert not wrong, f"the table differs from what was written in {sample(wrong)}"


def check_delivered(log, received):
    missing = {record.value for record in log} - {record.value for record in received}
    assert not missing, f"the group has skipped {len(missing)} records: {sample(missing)}"


def sample(items):
    return ", ".join(sorted(map(str, items))[:4]) or "none"
