"""Areas find-coordinator, groups-classic, offsets, groups-consumer."""

from judges import codec
from judges.behaviour.builders import (
    UNKNOWN_ID,
    assignment,
    await_groups,
    await_transactions,
    classic_group,
    commit,
    consumer_body,
    consumer_group,
    find_coordinator,
    heartbeat,
    join,
    join_body,
    offset_fetch,
    subscription,
    sync,
)
from judges.behaviour.judge import case
from judges.behaviour.steps import ask, exists, make, unique

PARTITION_0 = {"Partitions": [{"PartitionIndex": 0}]}


def area_find_coordinator():
    full, g, t = make("full"), unique("g0"), unique("t0")

    def fc(what, keys, kind=0, ver=6, state=""):
        body = (
            {"KeyType": kind, "CoordinatorKeys": keys}
            if ver >= 4
            else {"Key": keys, "KeyType": kind}
            if ver >= 1
            else {"Key": keys}
        )
        return case(what, "FindCoordinator", ver, body, state=state)

    fc("group, offsets topic may not exist yet", [g], state=exists("__consumer_offsets"))
    find_coordinator(g)
    fc("group", [g])
    fc("type 9", [g], 9)
    fc("type -1", [g], -1)
    fc("empty key", [""])
    fc("empty key v0", "", ver=0)
    fc("v3 type 9", g, 9, 3)
    fc("no keys", [])
    fc("txn", [t], 1, state=exists("__transaction_state"))
    find_coordinator(t, 1)
    fc("txn again", [t], 1)
    fc("share type, key not of the form group:topic:partition", ["bad"], 2)
    fc("share type, good key", ["g:" + full.id + ":0"], 2, state=exists("__share_group_state"))
    fc("share type with v5", ["x"], 2, 5)
    fc("duplicate keys", [g, g])


def area_groups_classic():
    full = make("full")
    cg, cg3, cg00, cgx, cgy, cgs, nogroup = (
        unique(n) for n in ("cg", "cg3", "cg00", "cgx", "cgy", "cgs", "nogroup")
    )
    await_groups(cg, cg3, cg00, cgx, cgy, cgs, nogroup, "")
    delete_group("")
    protos = [{"Name": "range", "Metadata": subscription(full)}]
    m1 = join("empty member id, v9", cg, protos)["MemberId"]
    d3 = join("empty member id, v3 (before MEMBER_ID_REQUIRED)", cg3, protos, ver=3)
    join("empty member id, v0", cg00, protos, ver=0)
    join("empty group id", "", protos)
    join("unknown member id", cg, protos, "nosuch-member")
    join("unknown member id, unknown group", cgx, protos, "nosuch-member")
    join("session timeout below the minimum", cg, protos, m1, session=10)
    join("session timeout above the maximum", cg, protos, m1, session=10000000)
    join("empty protocol type", cgy, protos, ptype="")
    join("no protocols", cgy, [])
    gen = join("with the given member id", cg, protos, m1)["GenerationId"]
    alive = [gen]
    join("another member with other protocol type", cg, protos, ptype="connect", needs=alive)
    join(
        "another member with no common protocol",
        cg,
        [{"Name": "other", "Metadata": "00"}],
        needs=alive,
    )
    heartbeat("heartbeat before SyncGroup (CompletingRebalance)", cg, gen, m1)
    sync("wrong generation", cg, gen + 5, m1)
    sync("unknown member", cg, gen, "x")
    sync("unknown group", nogroup, gen, m1)
    sync("wrong protocol type", cg, gen, m1, ptype="connect")
    sync("wrong protocol name", cg, gen, m1, pname="roundrobin")
    stable = sync(
        "leader's assignment", cg, gen, m1, asg=[{"MemberId": m1, "Assignment": assignment(full)}]
    )
    sync("again in Stable", cg, gen, m1, needs=[stable])
    heartbeat("good", cg, gen, m1, needs=[stable])
    heartbeat("wrong generation", cg, gen + 1, m1)
    heartbeat("generation -1", cg, -1, m1)
    heartbeat("unknown member", cg, gen, "x")
    heartbeat("unknown group", nogroup, gen, m1)
    heartbeat("empty group id", "", gen, m1)
    heartbeat("unknown instance id", cg, gen, m1, inst="noinst")
    heartbeat("empty member id", cg, gen, "")
    case("DescribeGroups unknown, v5", "DescribeGroups", 5, {"Groups": [nogroup]})
    case(
        "DescribeGroups unknown, v6",
        "DescribeGroups",
        6,
        {"Groups": [nogroup, cg, ""]},
        needs=[stable],
    )
    case(
        "DeleteGroups non-empty, unknown, empty id",
        "DeleteGroups",
        2,
        {"GroupsNames": [cg, nogroup, ""]},
        needs=[stable],
    )
    case(
        "DeleteGroups same group twice", "DeleteGroups", 2, {"GroupsNames": [cg3, cg3]}, needs=[d3]
    )

    def leave(what, group, member="x", inst=None, members=None, needs=()):
        one = {"MemberId": member, **({"GroupInstanceId": inst} if inst else {})}
        return case(
            "LeaveGroup " + what,
            "LeaveGroup",
            5,
            {"GroupId": group, "Members": [one] if members is None else members},
            needs=needs,
        )

    leave("unknown member", cg, needs=[stable])
    leave("unknown group", nogroup)
    case("LeaveGroup unknown group, v1", "LeaveGroup", 1, {"GroupId": nogroup, "MemberId": "x"})
    leave("unknown instance", cg, "", "noinst", needs=[stable])
    leave("no members", cg, members=[], needs=[stable])
    leave("empty group id", "")
    s1 = join("static member, empty member id", cgs, protos, inst="i1")
    join("static member again, empty member id (replaces)", cgs, protos, inst="i1", needs=[s1])
    join("static, wrong member id", cgs, protos, "wrong", inst="i1", needs=[s1])
    join("unknown instance with a member id", cgs, protos, "wrong", inst="i2", needs=[s1])
    left = leave("good", cg, m1, needs=[stable])
    heartbeat("after leaving", cg, gen, m1, needs=[left])
    case("DeleteGroups now empty", "DeleteGroups", 2, {"GroupsNames": [cg]}, needs=[left])
    case(
        "ListGroups unknown state filter",
        "ListGroups",
        5,
        {"StatesFilter": ["Nonsense"], "TypesFilter": []},
    )
    case(
        "ListGroups unknown type filter",
        "ListGroups",
        5,
        {"StatesFilter": [], "TypesFilter": ["nonsense"]},
    )


def area_offsets():
    full, wide, nosuch = make("full"), make("wide", 3), unique("nosuch")
    cg, kg, tg, simple, nosimple, nogroup, txn = (
        unique(n) for n in ("cg", "kg", "tg", "simple", "nosimple", "nogroup", "tx")
    )
    await_groups(cg, kg, tg, simple, nosimple, nogroup, "")
    delete_group("")
    member, gen = classic_group(cg, full)
    live = [gen]
    oc = commit
    first = oc("empty (unknown) group, simple commit", simple, full)
    oc("unknown group, with member and generation", nosimple, full, "m", 3)
    oc("live group, empty member, generation -1", cg, full, needs=live)
    oc("live group, unknown member", cg, full, "x", gen)
    oc("live group, wrong generation", cg, full, member, gen + 1)
    oc("live group, good", cg, full, member, gen)
    oc("metadata of 5000 bytes", simple, full, meta="m" * 5000)
    oc("unknown topic", simple, nosuch)
    oc("unknown partition", simple, full, part=99)
    oc("unknown topic id, v10", simple, UNKNOWN_ID, ver=10)
    oc("zero topic id, v10", simple, codec.NIL, ver=10)
    oc("topic id, v10", simple, full.id, ver=10)
    oc("empty group id", "", full)
    oc("negative offset -5", simple, full, off=-5)
    oc("offset far beyond the log", simple, full, off=10**12)
    oc("generation -1 with a member id", simple, full, "m", -1)
    oc("generation 5 with empty member, group without members", simple, full, "", 5, needs=[first])
    last = oc("v2", simple, full, ver=2)
    oc("invalid topic name", simple, "a b")
    case(
        "no topics",
        "OffsetCommit",
        9,
        {"GroupId": simple, "GenerationIdOrMemberEpoch": -1, "MemberId": "", "Topics": []},
    )
    of, T = offset_fetch, [{"Name": full, "PartitionIndexes": [0, 1, 77]}]
    of("group that does not exist", nogroup, T)
    of("group that does not exist, null topics", nogroup, None)
    of("group that does not exist, v8", nogroup, T, 8)
    of("group that does not exist, v1", nogroup, T, 1)
    of("existing", simple, T, needs=[last])
    of("existing, null topics", simple, None, needs=[last])
    of("unknown topic", simple, [{"Name": nosuch, "PartitionIndexes": [0]}])
    of("unknown topic id, v10", simple, [{"TopicId": UNKNOWN_ID, "PartitionIndexes": [0]}], 10)
    of("empty group id", "", T)
    of("classic group with a member epoch", cg, T, member="x", epoch=5, needs=live)
    of("empty topic list", simple, [], needs=[last])
    case(
        "OffsetDelete of a subscribed topic",
        "OffsetDelete",
        0,
        {"GroupId": cg, "Topics": [{"Name": full, **PARTITION_0}]},
        needs=live,
    )
    case(
        "OffsetDelete unknown group",
        "OffsetDelete",
        0,
        {"GroupId": nogroup, "Topics": [{"Name": full, **PARTITION_0}]},
    )
    case(
        "OffsetDelete of a partition without offset",
        "OffsetDelete",
        0,
        {"GroupId": simple, "Topics": [{"Name": wide, **PARTITION_0}]},
        needs=[first],
    )
    km, ep = consumer_group(kg, full)
    oc("consumer group, wrong epoch", kg, full, km, ep + 9)
    oc("consumer group, stale epoch 0", kg, full, km, 0)
    oc("consumer group, unknown member", kg, full, "x", ep)
    oc("consumer group, empty member, epoch -1", kg, full, needs=[ep])
    oc("consumer group, wrong epoch, v8", kg, full, km, ep + 9, ver=8)
    good = oc("consumer group, good", kg, full, km, ep)
    of("consumer group, unknown member", kg, T, member="x", epoch=ep, needs=[good])
    of("consumer group, wrong epoch", kg, T, member=km, epoch=ep + 3, needs=[good])
    of("consumer group, no member", kg, T, needs=[good])
    pending = pending_offset(txn, tg, full)
    of(
        "RequireStable with a pending transactional offset",
        tg,
        [{"Name": full, "PartitionIndexes": [0]}],
        stable=True,
        needs=[pending],
    )
    of("pending, not RequireStable", tg, [{"Name": full, "PartitionIndexes": [0]}], needs=[pending])
    if pending.ok:
        ask(
            "end the transaction",
            "EndTxn",
            (0, 4),
            {
                "TransactionalId": txn,
                "ProducerId": pending.producer[0],
                "ProducerEpoch": pending.producer[1],
                "Committed": False,
            },
            ok=None,
        )


def delete_group(group):
    """The group with the empty name is the one that runs share: an earlier one may have left it."""
    ask("no group with an empty name", "DeleteGroups", (0, 2), {"GroupsNames": [group]}, ok=None)


def pending_offset(txn, group, topic):
    """An open transaction that has committed an offset of `group`: the last step, with
    .producer."""
    await_transactions(txn)
    d = ask(
        "producer id",
        "InitProducerId",
        (2, 5),
        {"TransactionalId": txn, "TransactionTimeoutMs": 60000},
    )
    pid, epoch = d["ProducerId"], d["ProducerEpoch"]
    added = ask(
        "group added to the transaction",
        "AddOffsetsToTxn",
        (1, 4),
        {"TransactionalId": txn, "ProducerId": pid, "ProducerEpoch": epoch, "GroupId": group},
    )
    if not added.ok:
        return added
    d = ask(
        "offset in the transaction",
        "TxnOffsetCommit",
        (3, 4),
        {
            "TransactionalId": txn,
            "GroupId": group,
            "ProducerId": pid,
            "ProducerEpoch": epoch,
            "GenerationId": -1,
            "MemberId": "",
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
    )
    d.producer = (pid, epoch)
    return d


def area_groups_consumer():
    full = make("full")
    kg, kg0, kge, kgr, kgnone, kgs, kgs2, cg3, cgs, nogroup = (
        unique(n)
        for n in ("kg", "kg0", "kge", "kgr", "kgnone", "kgs", "kgs2", "cg3", "cgs", "nogroup")
    )
    await_groups(kg, kg0, kge, kgr, kgnone, kgs, kgs2, cg3, cgs, nogroup)
    protos = [{"Name": "range", "Metadata": subscription(full)}]
    KM = "AAAAAAAAAAAAAAAAAAAAAg"

    def ch(what, group=kg, member="", epoch=0, topics=(full,), ver=1, needs=(), **fields):
        return case(
            what,
            "ConsumerGroupHeartbeat",
            ver,
            consumer_body(group, member, topics, epoch, ver=ver, **fields),
            needs=needs,
        )

    ch("join with empty member id, v1")
    ch("join with empty member id, v0 (server makes it)", kg0, ver=0)
    d = ch("join", member=KM)
    ep = d["MemberEpoch"]
    ch("empty group id", "", KM)
    ch("join, rebalance timeout -1", member="m2", reb=-1)
    ch("join, topics null and regex null", member="m2", topics=None)
    ch("join, no topics (empty list)", kge, "m2", topics=())
    ch(
        "join, owned partitions not empty",
        member="m2",
        owned=[{"TopicId": full.id, "Partitions": [0]}],
    )
    ch("join, owned partitions null", member="m2", owned=None)
    ch("unknown assignor", member="m2", assignor="nosuch")
    ch("invalid regex", member="m2", topics=None, regex="[a")
    ch("empty instance id", member="m2", inst="")
    ch("empty rack", kgr, member="m2", rack="")
    bare = dict(topics=None, reb=-1, owned=None)
    ch("next heartbeat, nothing but ids", member=KM, epoch=ep, **bare)
    ch("epoch above the group's", member=KM, epoch=ep + 50, **bare)
    ch(
        "epoch below (stale), owned null",
        member=KM,
        epoch=ep - 1 if ep > 1 else 99,
        needs=[d],
        **bare,
    )
    ch("unknown member, epoch 5", member="nobody", epoch=5, needs=[d], **bare)
    ch("unknown group, epoch 5", kgnone, "nobody", 5, **bare)
    ch("epoch -3", member=KM, epoch=-3)
    ch("epoch -2 without instance id", member=KM, epoch=-2)
    ch("leave of an unknown member", member="nobody", epoch=-1, needs=[d])
    classic_group(cg3, full, sync_it=False, ver=(3, 3))
    static = ask(
        "static classic member", "JoinGroup", (5, 9), join_body(cgs, "", protos, inst="i1")
    )
    mixed = ch("join a group that has classic members", cgs, "kmx", needs=[static])
    join("classic join into a consumer group, empty member id", kg, protos, needs=[d])
    heartbeat("classic heartbeat with a consumer member", kg, 1, KM, needs=[d])
    case(
        "ConsumerGroupDescribe of a classic group",
        "ConsumerGroupDescribe",
        1,
        {"GroupIds": [cg3, cgs, nogroup, ""]},
        needs=[mixed],
    )
    case("DescribeGroups of a consumer group", "DescribeGroups", 6, {"Groups": [kg]}, needs=[d])
    s = ch("static join", kgs, "s1", inst="i1")
    ch("static leave -2", kgs, "s1", -2, inst="i1", needs=[s])
    s = ch("second static member same instance while first is live", kgs2, "s1", inst="i1")
    ch("the second", kgs2, "s2", inst="i1", needs=[s])
    ch("leave", member=KM, epoch=-1, needs=[d])
