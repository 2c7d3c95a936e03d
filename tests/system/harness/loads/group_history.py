"""Checks what the members of a group have sent, received and committed, against the final log.
Records are (partition, offset, value); a value is PRODUCER:NUMBER."""


def check_records(log, acked, received):
    """`received` has a list for each member."""
    lost = set(acked) - set(log)
    assert not lost, f"acknowledged records are lost: {sorted(lost)[:5]}"
    delivered = {row for rows in received for row in rows}
    assert delivered >= set(log), f"never delivered: {sorted(set(log) - delivered)[:5]}"
    assert delivered <= set(log), \
        f"delivered, but not in the log: {sorted(delivered - set(log))[:5]}"
    check_producer_order(sorted(acked))


def check_producer_order(acked):
    last = {}
    for partition, offset, value in acked:
        producer, number = value.split(":")
        assert int(number) > last.get((partition, producer), 0), \
            f"{value} is out of order at offset {offset} of partition {partition}"
        last[partition, producer] = int(number)


def check_delivery_order(assignments):
    """Each list has the offsets that a member received during one assignment of a partition. It may
    go back and repeat records after an error, but must not skip any."""
    for offsets in assignments:
        for before, after in zip(offsets, offsets[1:]):
            assert after <= before + 1, f"offset {after} was delivered directly after {before}"


def check_commits(earlier, now):
    """`earlier` are {partition: offset} that were acknowledged or read before `now` was requested."""
    for offsets in earlier:
        for partition, offset in offsets.items():
            assert now.get(partition, -1) >= offset, (
                f"the committed offset of partition {partition} "
                f"went back from {offset} to {now.get(partition)}")
