"""Area groups-streams: heartbeats of streams groups (KIP-1071), their topics and tasks, commits of
their members."""

import time

from judges.behaviour.builders import (
    await_groups,
    await_transactions,
    commit,
    consumer_body,
    consumer_group,
    group_configs,
    join,
    subscription,
)
from judges.behaviour.judge import Missing, case
from judges.behaviour.steps import ask, make, partitions_of, throwaway, unique, until

A, B, NONE = (
    "AAAAAAAAAAAAAAAAAAAAEA",
    "AAAAAAAAAAAAAAAAAAAAEQ",
    {"ActiveTasks": [], "StandbyTasks": [], "WarmupTasks": []},
)


def tasks(*partitions):
    return {**NONE, "ActiveTasks": [{"SubtopologyId": "0", "Partitions": list(partitions)}]}


def changelog(name, partitions=0):
    return [
        {
            "Name": name,
            "Partitions": partitions,
            "ReplicationFactor": 0,
            "TopicConfigs": [{"Key": "cleanup.policy", "Value": "compact"}],
        }
    ]


def topology(*sources, epoch=0, **fields):
    """One subtopology."""
    return {
        "Epoch": epoch,
        "Subtopologies": [
            {
                "SubtopologyId": "0",
                "SourceTopics": list(sources),
                "SourceTopicRegex": [],
                "StateChangelogTopics": [],
                "RepartitionSinkTopics": [],
                "RepartitionSourceTopics": [],
                "CopartitionGroups": [],
                **fields,
            }
        ],
    }


def beat(what, group, member=A, epoch=0, needs=(), **fields):
    """A heartbeat; with epoch 0 everything that a member says when it joins, otherwise nothing but
    ids."""
    b = {
        "GroupId": group,
        "MemberId": member,
        "MemberEpoch": epoch,
        "EndpointInformationEpoch": 0,
        "InstanceId": None,
        "RackId": None,
        "RebalanceTimeoutMs": -1,
        "Topology": None,
        "ActiveTasks": None,
        "StandbyTasks": None,
        "WarmupTasks": None,
        "ProcessId": None,
        "UserEndpoint": None,
        "ClientTags": None,
        "TaskOffsets": None,
        "TaskEndOffsets": None,
        "ShutdownApplication": False,
    }
    if not isinstance(epoch, Missing) and epoch == 0:
        b.update(NONE, RebalanceTimeoutMs=30000, ProcessId="process-" + member[-1], ClientTags=[])
    return case(what, "StreamsGroupHeartbeat", 0, {**b, **fields}, needs=needs)


def at_once(group, **configs):
    """Tasks of this group come without the delays (3 s for the first assignment, 1 s between
    others)."""
    return group_configs(
        group,
        "StreamsGroupHeartbeat",
        streams_initial_rebalance_delay_ms="0",
        streams_assignment_interval_ms="0",
        **configs,
    )


def area_groups_streams():
    two, three, late, txn = (
        make("two", 2),
        make("three", 3),
        throwaway(unique("late")),
        unique("tx"),
    )
    sg, slow, lateg, cop, bad, kg, nogroup = (
        unique(n) for n in ("sg", "slow", "lateg", "cop", "bad", "kg", "nogroup")
    )
    quick = [at_once(lateg), at_once(cop), at_once(sg, streams_num_standby_replicas="1")]
    await_groups(sg, slow, lateg, cop, bad, kg, nogroup)
    plain = topology(two)

    beat("epoch 3, group that does not exist", nogroup, epoch=3)
    beat("static member", bad, Topology=plain, InstanceId="i1")
    beat("source topics by regular expression", bad, Topology=topology(SourceTopicRegex=["two.*"]))
    beat("subtopology without source topic", bad, Topology=topology())
    beat(
        "repartition topic that nothing writes to",
        bad,
        Topology=topology(two, RepartitionSourceTopics=changelog(unique("r"))),
    )
    beat(
        "changelog topic with a partition count",
        bad,
        Topology=topology(two, StateChangelogTopics=changelog(unique("c"), 5)),
    )
    beat(
        "co-partitioned topics of 2 and 3 partitions",
        cop,
        Topology=topology(
            two,
            three,
            CopartitionGroups=[
                {"SourceTopics": [0, 1], "SourceTopicRegex": [], "RepartitionSourceTopics": []}
            ],
        ),
        needs=quick,
    )
    start = time.monotonic()
    delayed = beat("join with default configs: tasks come after 3 s", slow, Topology=plain)

    d = beat("source topic missing", lateg, Topology=topology(late), needs=quick)
    if d.ok:
        make("late", 2)
    beat("source topic made since", lateg, epoch=d["MemberEpoch"])

    log = throwaway(sg + "-store-changelog")
    full = topology(two, StateChangelogTopics=changelog(log))
    d = beat(
        "join, changelog topic missing",
        sg,
        Topology=full,
        UserEndpoint={"Host": "h1", "Port": 7001},
        needs=quick,
    )
    made = d.ok and until(lambda: partitions_of(log) == 2)
    case(
        "changelog topic made by the broker",
        "Metadata",
        12,
        {"Topics": [{"Name": log}], "AllowAutoTopicCreation": False},
        needs=[d],
    )
    d = beat(
        "changelog topic there",
        sg,
        epoch=d["MemberEpoch"] if made else Missing("the changelog topic"),
    )
    first = d["MemberEpoch"]
    beat(
        "warm-up tasks reported",
        sg,
        epoch=first,
        **{**tasks(0), "WarmupTasks": tasks(1)["ActiveTasks"]},
    )
    beat(
        "another topology epoch (131 and 132 are never sent)",
        sg,
        B,
        Topology={**full, "Epoch": 1},
        needs=[d],
    )
    b = beat(
        "second member joins, one standby replica",
        sg,
        B,
        Topology=full,
        UserEndpoint={"Host": "h2", "Port": 7002},
        needs=[d],
    )
    d = beat("first member has to give up a task", sg, epoch=first, needs=[b])
    beat("still runs it", sg, epoch=first, needs=[d], **tasks(0, 1))
    d = beat("gave it up", sg, epoch=first, needs=[d], **tasks(0))
    now = d["MemberEpoch"]
    beat("previous epoch, tasks among the assigned", sg, epoch=first, needs=[d], **tasks(0))
    beat("previous epoch, a task more", sg, epoch=first, needs=[d], **tasks(0, 1))
    b = beat("second member gets it", sg, B, b["MemberEpoch"], needs=[d])
    group_of_consumers = consumer_group(kg, two)[0]
    case(
        "describe streams group, consumer group, unknown, empty id",
        "StreamsGroupDescribe",
        0,
        {"GroupIds": [sg, kg, nogroup, ""], "IncludeAuthorizedOperations": False},
        needs=[b, group_of_consumers],
    )

    commit("commit", sg, two, A, now)
    commit("commit, epoch above", sg, two, A, now + 1)
    commit("commit, previous epoch, task kept since", sg, two, A, first, needs=[d])
    commit("commit, previous epoch, task of another member", sg, two, A, first, part=1, needs=[b])
    await_transactions(txn)
    p = ask(
        "producer id",
        "InitProducerId",
        (2, 5),
        {"TransactionalId": txn, "TransactionTimeoutMs": 60000},
    )
    case(
        "commit in a transaction, epoch above",
        "TxnOffsetCommit",
        5,
        {
            "TransactionalId": txn,
            "GroupId": sg,
            "ProducerId": p["ProducerId"],
            "ProducerEpoch": p["ProducerEpoch"],
            "GenerationId": now + 1,
            "MemberId": A,
            "GroupInstanceId": None,
            "Topics": [
                {
                    "Name": two,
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
    )

    beat("join a consumer group", kg, Topology=plain, needs=[group_of_consumers])
    case(
        "consumer joins a streams group",
        "ConsumerGroupHeartbeat",
        1,
        consumer_body(sg, "c", [two]),
        needs=[d],
    )
    join(
        "classic member joins a streams group",
        sg,
        [{"Name": "range", "Metadata": subscription(two)}],
        needs=[d],
    )
    beat("one member asks all to shut down", sg, B, b["MemberEpoch"], ShutdownApplication=True)
    beat("another member hears of it", sg, epoch=now, needs=[d])
    if delayed.ok:
        time.sleep(max(0, start + 3.5 - time.monotonic()))
    d = beat("default configs, 3 s later", slow, epoch=delayed["MemberEpoch"])
    d = beat("leave", slow, epoch=-1, needs=[d])
    beat("an empty group keeps its topology", slow, Topology=topology(three), needs=[d])
