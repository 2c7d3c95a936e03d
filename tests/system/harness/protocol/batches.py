"""Reads the batches of a partition's log from its files, for example to compare two logs."""

import hashlib
import struct
from typing import NamedTuple

HEAD = struct.Struct(">qi")
FIELDS = struct.Struct(">21xh12xqq6xi")
METADATA = "__cluster_metadata-0"


class Batch(NamedTuple):
    """Some fields of the header, and all bytes."""
    base: int
    attributes: int
    max_timestamp: int
    producer_id: int
    record_count: int
    data: bytes

    @property
    def is_transactional(self):
        return bool(self.attributes & 0x10)

    @property
    def is_marker(self):
        return bool(self.attributes & 0x20)


def each(directory, start=0):
    """The batches in the .log files of a partition, from the file with offset `start` on."""
    paths = sorted(directory.glob("*.log"))
    for path, following in zip(paths, [*paths[1:], None]):
        if following and int(following.stem) <= start:
            continue
        data = path.read_bytes()
        at = 0
        while at + HEAD.size <= len(data):
            base, length = HEAD.unpack_from(data, at)
            end = at + HEAD.size + length
            # The newest file may end with preallocated space or a torn batch.
            if length <= 0 or end > len(data):
                break
            yield Batch(base, *FIELDS.unpack_from(data, at), data[at:end])
            at = end


def read(directory, below, start=0):
    """{base offset: digest} of all batches from offset `start` to below `below`."""
    return {batch.base: hashlib.sha256(batch.data).hexdigest()
            for batch in each(directory, start) if start <= batch.base < below}


def difference(one, two):
    """The difference between two such maps from the first offset that both have, or None."""
    if not one or not two:
        return "one of them has no batch"
    first = max(min(one), min(two))
    for base in sorted(set(one) | set(two)):
        if base >= first and one.get(base) != two.get(base):
            return f"the batch at {base}: {one.get(base)} and {two.get(base)}"
    return None
