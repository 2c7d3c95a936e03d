"""Area transactions."""

import time

from judges.behaviour.builders import REC, await_groups, await_transactions, batch, fetch, produce
from judges.behaviour.judge import RUN, case
from judges.behaviour.steps import ask, make, unique, until


def add_partitions_body(txn, pid, epoch, topics, ver):
    t = [{"Name": n, "Partitions": p} for n, p in topics]
    if ver < 4:
        return {
            "V3AndBelowTransactionalId": txn,
            "V3AndBelowProducerId": pid,
            "V3AndBelowProducerEpoch": epoch,
            "V3AndBelowTopics": t,
        }
    return {
        "Transactions": [
            {
                "TransactionalId": txn,
                "ProducerId": pid,
                "ProducerEpoch": epoch,
                "VerifyOnly": False,
                "Topics": t,
            }
        ]
    }


def settled(txn):
    """Waits until the markers of the ended transaction are written."""

    def state():
        d = ask(
            f"state of {txn}",
            "DescribeTransactions",
            (0, 0),
            {"TransactionalIds": [txn]},
            ok=None,
            retry=set(),
        )
        return d.at("TransactionStates", 0, "TransactionState")

    if RUN.best("DescribeTransactions", 0, 0) is None:
        time.sleep(1)
    else:
        until(lambda: state() not in ("PrepareCommit", "PrepareAbort", "PrepareEpochFence"), 10)
        time.sleep(0.1)


def area_transactions():
    full, tx, nosuch = make("full"), make("tx", 2), unique("nosuch")
    a, b, none, unknown, tg = (
        unique("tx-a"),
        unique("tx-b"),
        unique("tx-none"),
        unique("tx-unknown"),
        unique("tg"),
    )
    await_transactions(a, b, none, unknown, unique("tx-other"), unique("tx-zzz"))
    await_groups(tg)
    ask(
        "a producer id can be had",
        "InitProducerId",
        (0, 5),
        {"TransactionalId": None, "TransactionTimeoutMs": 60000},
    )

    def ip(what, txn, timeout=60000, pid=-1, epoch=-1, ver=5):
        body = {"TransactionalId": txn, "TransactionTimeoutMs": timeout}
        if ver >= 3:
            body.update(ProducerId=pid, ProducerEpoch=epoch)
        return case("InitProducerId: " + what, "InitProducerId", ver, body)

    ip("null id", None)
    ip("null id, timeout 0", None, 0)
    ip("null id with producer id 5 epoch 0", None, pid=5, epoch=0)
    ip("empty id", "")
    ip("timeout 0", a, 0)
    ip("timeout -1", a, -1)
    ip("timeout above transaction.max.timeout.ms", a, 900001)
    d = ip("first", a)
    tp, te = d["ProducerId"], d["ProducerEpoch"]
    d = ip("again without id (bumps)", a)
    tp2, te2 = d["ProducerId"], d["ProducerEpoch"]
    ip("with the fenced epoch, v3", a, pid=tp, epoch=te, ver=3)
    ip("with the fenced epoch, v4", a, pid=tp, epoch=te, ver=4)
    ip("with a wrong producer id", a, pid=tp + 999, epoch=te2)
    ip("producer id without epoch", a, pid=tp, epoch=-1)
    ip("epoch without producer id", a, pid=-1, epoch=3)
    ip("unknown txn id with producer id", unknown, pid=77, epoch=1)
    d = ip("with the current id and epoch (bumps)", a, pid=tp2, epoch=te2)
    p, e = d["ProducerId"], d["ProducerEpoch"]

    def et(what, txn, pid, epoch, commit=True, ver=4, needs=()):
        return case(
            "EndTxn: " + what,
            "EndTxn",
            ver,
            {
                "TransactionalId": txn,
                "ProducerId": pid,
                "ProducerEpoch": epoch,
                "Committed": commit,
            },
            needs=needs,
        )

    def ap(what, txn, pid, epoch, topics=((tx, [0]),), ver=3, needs=()):
        return case(
            "AddPartitionsToTxn: " + what,
            "AddPartitionsToTxn",
            ver,
            add_partitions_body(txn, pid, epoch, topics, ver),
            needs=needs,
        )

    et("commit in Empty, v4", a, p, e)
    et("abort in Empty, v4", a, p, e, commit=False)
    et("commit in Empty, v5", a, p, e, ver=5)
    et("abort in Empty, v5", a, p, e, commit=False, ver=5)
    settled(a)
    d = ip("right after that", a)
    p, e = d["ProducerId"], d["ProducerEpoch"]
    et("unknown txn id", none, p, e)
    et("old epoch", a, p, e - 1)
    et("newer epoch", a, p, e + 1)
    et("wrong producer id", a, p + 500, e)
    et("empty txn id", "", p, e)
    ap("wrong epoch (older)", a, p, e - 1)
    ap("wrong epoch (newer)", a, p, e + 1)
    ap("wrong producer id", a, p + 1, e)
    ap("unknown txn id", none, p, e)
    ap("unknown topic", a, p, e, [(nosuch, [0])])
    ap("one known, one unknown topic", a, p, e, [(tx, [0]), (nosuch, [0])])
    ap("__consumer_offsets", a, p, e, [("__consumer_offsets", [0])])
    ap("no topics", a, p, e, ())
    ap("empty txn id", "", p, e)

    def xb(seq, pid=p, epoch=e):
        return batch(REC, attributes=16, pid=pid, pepoch=epoch, seq=seq)

    produce("transactional produce v11 before AddPartitionsToTxn", tx, xb(0), txn=a, ver=11, part=1)
    added = ap("good", a, p, e)
    sent = produce("transactional produce v11", tx, xb(0), txn=a, ver=11, needs=[added])
    produce(
        "transactional produce, other transactional id",
        tx,
        xb(1),
        txn=unique("tx-other"),
        ver=11,
        needs=[sent],
    )
    produce(
        "transactional batch with transactional id, partition not added, v11",
        full,
        xb(0),
        txn=a,
        ver=11,
    )
    produce(
        "non-transactional batch of the same producer during its transaction",
        tx,
        batch(REC, pid=p, pepoch=e, seq=2),
        ver=11,
        needs=[sent],
    )
    produce(
        "transactional id in the request, batch not transactional", full, batch(REC), txn=a, ver=11
    )
    fetch("read_committed with an open transaction", tx, 0, iso=1, needs=[sent])
    fetch("read_uncommitted with an open transaction", tx, 0, needs=[sent])
    case(
        "ListOffsets latest, read_committed, open transaction",
        "ListOffsets",
        7,
        {
            "ReplicaId": -1,
            "IsolationLevel": 1,
            "Topics": [
                {
                    "Name": tx,
                    "Partitions": [
                        {"PartitionIndex": 0, "CurrentLeaderEpoch": -1, "Timestamp": -1}
                    ],
                }
            ],
        },
        needs=[sent],
    )

    def ao(what, txn, epoch):
        return case(
            "AddOffsetsToTxn " + what,
            "AddOffsetsToTxn",
            4,
            {"TransactionalId": txn, "ProducerId": p, "ProducerEpoch": epoch, "GroupId": tg},
        )

    def tc(what, epoch=e, member="", gen=-1, topic=full, needs=()):
        return case(
            "TxnOffsetCommit: " + what,
            "TxnOffsetCommit",
            4,
            {
                "TransactionalId": a,
                "GroupId": tg,
                "ProducerId": p,
                "ProducerEpoch": epoch,
                "GenerationId": gen,
                "MemberId": member,
                "GroupInstanceId": None,
                "Topics": [
                    {
                        "Name": topic,
                        "Partitions": [
                            {
                                "PartitionIndex": 0,
                                "CommittedOffset": 3,
                                "CommittedLeaderEpoch": -1,
                                "CommittedMetadata": None,
                            }
                        ],
                    }
                ],
            },
            needs=needs,
        )

    ao("wrong epoch", a, e - 1)
    ao("unknown txn", none, 0)
    tc("without AddOffsetsToTxn, v4")
    grouped = ao("good", a, e)
    tc("good, v4", needs=[grouped])
    tc("unknown member", member="x", gen=3, needs=[grouped])
    tc("unknown topic", topic=nosuch, needs=[grouped])
    tc("old epoch", epoch=e - 1, needs=[grouped])
    ended = et("commit, v4", a, p, e, needs=[sent])
    settled(a)
    et("commit again, v4", a, p, e, needs=[ended])
    et("abort after commit, v4", a, p, e, commit=False, needs=[ended])
    again = ap("after the commit is complete", a, p, e, needs=[ended])
    et("abort that one", a, p, e, commit=False, needs=[again])
    settled(a)
    fetch("read_committed after commit", tx, 0, iso=1, needs=[ended])

    d = ip("for the TV2 case", b)
    q, qe = d["ProducerId"], d["ProducerEpoch"]
    implicit = produce(
        "transactional produce v12 without AddPartitionsToTxn (TV2)", tx, xb(0, q, qe), txn=b
    )
    produce(
        "transactional produce v12, other transactional id",
        tx,
        xb(1, q, qe),
        txn=unique("tx-zzz"),
        part=1,
    )
    d = et("v5 abort", b, q, qe, False, 5, needs=[implicit])
    q2, qe2 = d["ProducerId"], d["ProducerEpoch"]
    settled(b)
    produce("produce with the epoch of the ended transaction", tx, xb(1, q, qe), txn=b, needs=[d])
    produce("new epoch with sequence 4", tx, xb(4, q2, qe2), txn=b)
    d = produce("new epoch with sequence 0", tx, xb(0, q2, qe2), txn=b)
    et("v5 with the epoch before (retry)", b, q, qe, False, 5, needs=[d])
    d = et("v5 commit", b, q2, qe2, True, 5, needs=[d])
    settled(b)
    et("v5 commit again with the same epoch (retry)", b, q2, qe2, True, 5, needs=[d])
    et("v5 abort with the same epoch after commit", b, q2, qe2, False, 5, needs=[d])
    fetch("read_committed over an aborted transaction", tx, 0, iso=1, needs=[ended, d])
    ap("v4 from a client (batched)", a, p, e, ver=4, needs=[ended])
    ap("v5 from a client (batched)", a, p, e, ver=5, needs=[ended])

    def markers(what, topic):
        return case(
            "WriteTxnMarkers " + what,
            "WriteTxnMarkers",
            1,
            {
                "Markers": [
                    {
                        "ProducerId": 5,
                        "ProducerEpoch": 0,
                        "TransactionResult": True,
                        "Topics": [{"Name": topic, "PartitionIndexes": [0]}],
                        "CoordinatorEpoch": 0,
                    }
                ]
            },
        )

    markers("unknown partition", nosuch)
    markers("with no open transaction", full)
    case(
        "DescribeTransactions unknown",
        "DescribeTransactions",
        0,
        {"TransactionalIds": [none, a, ""]},
        needs=[ended],
    )
    case(
        "ListTransactions unknown state filter",
        "ListTransactions",
        2,
        {
            "StateFilters": ["Nonsense"],
            "ProducerIdFilters": [],
            "DurationFilter": -1,
            "TransactionalIdPattern": None,
        },
    )
    case(
        "ListTransactions bad pattern",
        "ListTransactions",
        2,
        {
            "StateFilters": [],
            "ProducerIdFilters": [],
            "DurationFilter": -1,
            "TransactionalIdPattern": "(a",
        },
    )
    case(
        "DescribeProducers unknown",
        "DescribeProducers",
        0,
        {
            "Topics": [
                {"Name": tx, "PartitionIndexes": [0, 9]},
                {"Name": nosuch, "PartitionIndexes": [0]},
            ]
        },
        needs=[sent],
    )
    ask(
        "end the last transaction",
        "EndTxn",
        (0, 4),
        {"TransactionalId": a, "ProducerId": p, "ProducerEpoch": e, "Committed": False},
        ok=None,
    )
