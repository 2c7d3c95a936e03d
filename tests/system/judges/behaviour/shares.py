"""Area groups-share: heartbeats, share sessions, acknowledgements and locks."""

import time

from judges.behaviour.builders import (
    UNKNOWN_ID,
    await_groups,
    consumer_group,
    fill,
    find_coordinator,
    group_configs,
)
from judges.behaviour.judge import RUN, Missing, case
from judges.behaviour.steps import ask, make, unique, until


def area_groups_share():
    full = make("full")
    fill(full, 3)
    shg, kgr, shnone, stg, nogroup = (unique(n) for n in ("shg", "kgr", "shnone", "stg", "nogroup"))
    await_groups(shg, kgr, shnone, stg, nogroup)
    find_coordinator(shg + ":" + full.id + ":0" if not isinstance(full, Missing) else full, 2)
    kg_member = consumer_group(kgr, full)[0]
    SM, one_ack = (
        "AAAAAAAAAAAAAAAAAAAAAw",
        {"FirstOffset": 0, "LastOffset": 0, "AcknowledgeTypes": [1]},
    )

    def sh(what, group=shg, member="", epoch=0, topics=(full,), needs=()):
        return case(
            what,
            "ShareGroupHeartbeat",
            1,
            {
                "GroupId": group,
                "MemberId": member,
                "MemberEpoch": epoch,
                "RackId": None,
                "SubscribedTopicNames": None if topics is None else list(topics),
            },
            needs=needs,
        )

    sh("empty member id")
    d = sh("join", member=SM)
    sh("wrong epoch", member=SM, epoch=40, topics=None, needs=[d])
    sh("unknown member epoch 3", member="x", epoch=3, topics=None, needs=[d])
    sh("join a consumer group", kgr, SM, needs=[kg_member])
    sh("topics null at join", member="y", topics=None)

    def sf(what, member=SM, epoch=0, group=shg, topic=full.id, acks=(), needs=(d,)):
        time.sleep(0.3)  # a share session ends with its connection, once the broker has noticed
        p = {"PartitionIndex": 0, "AcknowledgementBatches": list(acks)}
        return case(
            what,
            "ShareFetch",
            1,
            {
                "GroupId": group,
                "MemberId": member,
                "ShareSessionEpoch": epoch,
                "MaxWaitMs": 200,
                "MinBytes": 0,
                "MaxBytes": 1 << 20,
                "MaxRecords": 10,
                "BatchSize": 10,
                "Topics": [{"TopicId": topic, "Partitions": [p]}],
                "ForgottenTopicsData": [],
            },
            needs=needs,
        )

    sf("first fetch, epoch 0")
    sf("epoch 5 (expected 1)", epoch=5)
    sf("epoch 1", epoch=1)
    sf("no session, epoch 1", member="AAAAAAAAAAAAAAAAAAAABA", epoch=1)
    sf("member not in the group, epoch 0", member="AAAAAAAAAAAAAAAAAAAABQ")
    sf("member id that is not a uuid", member="abc")
    sf("group that does not exist", group=shnone, needs=())
    sf("unknown topic id", topic=UNKNOWN_ID, epoch=2)
    sf("epoch 0 with acknowledgements", acks=[one_ack])
    sf("close, epoch -1", epoch=-1)
    case(
        "ShareAcknowledge without a session",
        "ShareAcknowledge",
        1,
        {
            "GroupId": shg,
            "MemberId": SM,
            "ShareSessionEpoch": 1,
            "Topics": [
                {
                    "TopicId": full.id,
                    "Partitions": [{"PartitionIndex": 0, "AcknowledgementBatches": [one_ack]}],
                }
            ],
        },
    )
    case(
        "ShareAcknowledge epoch 0",
        "ShareAcknowledge",
        1,
        {"GroupId": shg, "MemberId": SM, "ShareSessionEpoch": 0, "Topics": []},
    )
    case(
        "ShareGroupDescribe unknown, consumer group",
        "ShareGroupDescribe",
        1,
        {"GroupIds": [nogroup, kgr, shg]},
        needs=[d, kg_member],
    )
    case(
        "DescribeShareGroupOffsets unknown group",
        "DescribeShareGroupOffsets",
        0,
        {"Groups": [{"GroupId": nogroup, "Topics": None}]},
    )
    case(
        "StreamsGroupHeartbeat without topology",
        "StreamsGroupHeartbeat",
        0,
        {
            "GroupId": stg,
            "MemberId": "AAAAAAAAAAAAAAAAAAAABg",
            "MemberEpoch": 0,
            "EndpointInformationEpoch": 0,
            "RebalanceTimeoutMs": 1000,
            "Topology": None,
            "ActiveTasks": [],
            "StandbyTasks": [],
            "WarmupTasks": [],
            "ProcessId": "p",
            "UserEndpoint": None,
            "ClientTags": [],
        },
    )
    case(
        "ReadShareGroupState from a client",
        "ReadShareGroupState",
        0,
        {"GroupId": shg, "Topics": []},
    )
    sh("leave", member=SM, epoch=-1, needs=[d])
    share_work()


def share_work():
    """Two workers, M and N, on a topic with two batches of five records: what each gets, says of
    it, and leaves."""
    work, wg = make("work"), unique("wg")
    done = [
        fill(work, 5),
        fill(work, 5),
        group_configs(
            wg,
            "ShareFetch",
            share_auto_offset_reset="earliest",
            share_delivery_count_limit="2",
            share_record_lock_duration_ms="15000",
        ),
    ]
    await_groups(wg)
    find_coordinator(wg + ":" + work.id + ":0" if not isinstance(work, Missing) else work, 2)
    M, N, m, n = "AAAAAAAAAAAAAAAAAAAAIA", "AAAAAAAAAAAAAAAAAAAAIQ", RUN.connect(), RUN.connect()

    def member(name, epoch=0):
        return ask(
            "worker's heartbeat",
            "ShareGroupHeartbeat",
            (1, 1),
            {
                "GroupId": wg,
                "MemberId": name,
                "MemberEpoch": epoch,
                "RackId": None,
                "SubscribedTopicNames": None if epoch else [work],
            },
        )

    done += [member(M), member(N)]
    if done[-1].ok:  # the partition is given out a little later
        until(lambda: ((member(M).body or {}).get("Assignment") or {}).get("TopicPartitions"))

    def topics(*acks):
        return [
            {
                "TopicId": work.id,
                "Partitions": [
                    {
                        "PartitionIndex": 0,
                        "AcknowledgementBatches": [
                            {"FirstOffset": a, "LastOffset": b, "AcknowledgeTypes": types}
                            for a, b, *types in acks
                        ],
                    }
                ],
            }
        ]

    def get(what, epoch, who=M, conn=m, most=100, strict=0, wait=1500, needs=()):
        return case(
            what,
            "ShareFetch",
            2,
            {
                "GroupId": wg,
                "MemberId": who,
                "ShareSessionEpoch": epoch,
                "MaxWaitMs": wait,
                "MinBytes": 1,
                "MaxBytes": 1 << 20,
                "MaxRecords": most,
                "BatchSize": most,
                "ShareAcquireMode": strict,
                "IsRenewAck": False,
                "Topics": topics(),
                "ForgottenTopicsData": [],
            },
            conn=conn,
            needs=needs,
        )

    def tell(what, epoch, *acks, who=M, conn=m, renew=False, needs=()):
        return case(
            what,
            "ShareAcknowledge",
            2,
            {
                "GroupId": wg,
                "MemberId": who,
                "ShareSessionEpoch": epoch,
                "IsRenewAck": renew,
                "Topics": topics(*acks),
            },
            conn=conn,
            needs=needs,
        )

    start = time.monotonic()
    first = get("at most 2 records: the whole batch", 0, most=2, needs=done)
    d = get("at most 2 records, strictly", 1, most=2, strict=1, needs=[first])
    get("session epoch used twice", 1, needs=[d])
    other = get("second worker gets the rest", 0, N, n, needs=[d])
    tell("accept a record of another worker", 1, (0, 0, 1), who=N, conn=n, needs=[other])
    d = tell("accept, release, reject, gap", 2, (0, 3, 1, 2, 3, 0), needs=[d])
    d = get("the released record comes again", 3, needs=[d])
    d = tell("release it at the delivery limit", 4, (1, 1, 2), needs=[d])
    get("it does not come a third time", 5, wait=300, needs=[d])
    tell("renew two locks", 6, (5, 6, 4), renew=True, needs=[d])
    tell("renew without saying so in the request", 7, (5, 6, 4), needs=[d])
    n.close()
    time.sleep(0.5)
    d = get("the other's connection has ended: its records are free", 8, needs=[other])
    d = tell("accept all but one", 9, (5, 9, 1), needs=[d])

    def move(what, to, needs):
        return case(
            what,
            "AlterShareGroupOffsets",
            0,
            {
                "GroupId": wg,
                "Topics": [
                    {"TopicName": work, "Partitions": [{"PartitionIndex": 0, "StartOffset": to}]}
                ],
            },
            needs=needs,
        )

    move("set the start offset of a group with members", 0, needs=[d])
    if d.ok:
        time.sleep(max(0, start + 15.5 - time.monotonic()))
    get("its lock of 15 s has ended: it comes again", 10, needs=[d])
    m.close()
    left = [member(M, -1), member(N, -1)]
    d = move("set the start offset of an empty group", 7, needs=left)
    case(
        "the offset that was set",
        "DescribeShareGroupOffsets",
        1,
        {"Groups": [{"GroupId": wg, "Topics": [{"TopicName": work, "Partitions": [0]}]}]},
        needs=[d],
    )
