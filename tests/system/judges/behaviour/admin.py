"""Area admin: elections, reassignments, log dirs, ACLs, SCRAM, quotas, features, quorum, tokens."""

from judges.behaviour.builders import UNKNOWN_ID
from judges.behaviour.judge import RUN, case
from judges.behaviour.steps import make, unique


def area_admin():
    full, nosuch, node = make("full"), unique("nosuch"), RUN.node
    controller = RUN.addresses.get("controller") or RUN.addresses["client"]

    def el(what, kind, topics):
        return case(
            "ElectLeaders " + what,
            "ElectLeaders",
            2,
            {
                "ElectionType": kind,
                "TopicPartitions": topics and [{"Topic": t, "Partitions": [p]} for t, p in topics],
                "TimeoutMs": 3000,
            },
        )

    el("preferred already leading", 0, [(full, 0)])
    el("unclean on a live leader", 1, [(full, 0)])
    el("unknown", 0, [(nosuch, 0), (full, 9)])
    el("type 5", 5, [(full, 0)])
    el("null list", 0, None)

    def ar(what, topic, part, reps):
        return case(
            "AlterPartitionReassignments: " + what,
            "AlterPartitionReassignments",
            1,
            {
                "TimeoutMs": 3000,
                "Topics": [
                    {"Name": topic, "Partitions": [{"PartitionIndex": part, "Replicas": reps}]}
                ],
            },
        )

    ar("unknown topic", nosuch, 0, [node])
    ar("unknown partition", full, 9, [node])
    ar("unknown broker", full, 0, [node + 8])
    ar("duplicate replica", full, 0, [node, node])
    ar("empty list", full, 0, [])
    ar("cancel with none in progress", full, 0, None)
    ar("same as now", full, 0, [node])
    case(
        "ListPartitionReassignments unknown",
        "ListPartitionReassignments",
        0,
        {"TimeoutMs": 3000, "Topics": [{"Name": nosuch, "PartitionIndexes": [0]}]},
    )
    case(
        "AlterReplicaLogDirs unknown dir",
        "AlterReplicaLogDirs",
        2,
        {"Dirs": [{"Path": "/nosuch", "Topics": [{"Name": full, "Partitions": [0]}]}]},
    )

    any_acl = {
        "ResourceTypeFilter": 1,
        "ResourceNameFilter": None,
        "PatternTypeFilter": 1,
        "PrincipalFilter": None,
        "HostFilter": None,
        "Operation": 1,
        "PermissionType": 1,
    }
    case("DescribeAcls without an authorizer", "DescribeAcls", 3, any_acl)
    case(
        "CreateAcls without an authorizer",
        "CreateAcls",
        3,
        {
            "Creations": [
                {
                    "ResourceType": 2,
                    "ResourceName": full,
                    "ResourcePatternType": 3,
                    "Principal": "User:a",
                    "Host": "*",
                    "Operation": 3,
                    "PermissionType": 3,
                }
            ]
        },
    )
    case("DeleteAcls without an authorizer", "DeleteAcls", 3, {"Filters": [any_acl]})

    def ds(what, *users):
        return case(
            "DescribeUserScramCredentials " + what,
            "DescribeUserScramCredentials",
            0,
            {"Users": [{"Name": u} for u in users]},
        )

    ds("unknown user", "nouser")
    ds("same user twice", "u", "u")
    ds("empty name", "")

    def sc(what, ups=(), dels=()):
        return case(
            "AlterUserScramCredentials: " + what,
            "AlterUserScramCredentials",
            0,
            {
                "Deletions": [{"Name": n, "Mechanism": m} for n, m in dels],
                "Upsertions": [
                    {
                        "Name": n,
                        "Mechanism": m,
                        "Iterations": i,
                        "Salt": "0102",
                        "SaltedPassword": "0a0b",
                    }
                    for n, m, i in ups
                ],
            },
        )

    sc("iterations 100", [("u", 1, 100)])
    sc("iterations 20000", [("u", 1, 20000)])
    sc("mechanism 9", [("u", 9, 4096)])
    sc("empty user", [("", 1, 4096)])
    sc("delete unknown", (), [("u", 1)])
    sc("same user and mechanism twice", [("u", 1, 4096), ("u", 1, 4096)])
    sc("upsert and delete of the same", [("u", 1, 4096)], [("u", 1)])

    def cq(what, entity, key="producer_byte_rate", value=1.0, remove=False):
        return case(
            "AlterClientQuotas: " + what,
            "AlterClientQuotas",
            1,
            {
                "Entries": [
                    {
                        "Entity": [{"EntityType": t, "EntityName": n} for t, n in entity],
                        "Ops": [{"Key": key, "Value": value, "Remove": remove}],
                    }
                ],
                "ValidateOnly": False,
            },
        )

    cq("unknown key", [("user", "u")], "nosuch")
    cq("unknown entity type", [("thing", "u")])
    cq("negative value", [("user", "u")], value=-5.0)
    cq("value 1.5", [("user", "u")], value=1.5)
    cq("no entity", [])
    cq("ip with a byte rate", [("ip", "1.2.3.4")])
    cq("ip that is no address", [("ip", "not an ip")], "connection_creation_rate")
    cq("user and ip", [("user", "u"), ("ip", "1.2.3.4")])
    cq("remove what is not set", [("user", "u")], value=0.0, remove=True)
    cq("empty user name", [("user", "")])

    def dq(what, *components):
        return case(
            "DescribeClientQuotas " + what,
            "DescribeClientQuotas",
            1,
            {
                "Components": [
                    {"EntityType": t, "MatchType": m, "Match": None} for t, m in components
                ],
                "Strict": False,
            },
        )

    dq("match type 9", ("user", 9))
    dq("unknown entity", ("thing", 2))
    dq("same entity twice", ("user", 2), ("user", 2))

    UPGRADE, SAFE_DOWNGRADE, UNSAFE_DOWNGRADE = 1, 2, 3

    def uf(what, *features, validate=False):
        return case(
            "UpdateFeatures: " + what,
            "UpdateFeatures",
            2,
            {
                "timeoutMs": 3000,
                "FeatureUpdates": [
                    {"Feature": f, "MaxVersionLevel": level, "UpgradeType": u} for f, level, u in features
                ],
                "ValidateOnly": validate,
            },
        )

    uf("unknown feature", ("nosuch.version", 1, UPGRADE))
    uf("level above the range", ("group.version", 9, UPGRADE))
    uf("level -1", ("group.version", -1, UPGRADE))
    uf("downgrade as upgrade", ("group.version", 0, UPGRADE))
    uf("upgrade type 9", ("group.version", 1, 9))
    uf("same level", ("group.version", 1, UPGRADE))
    uf("metadata.version below range", ("metadata.version", 1, UNSAFE_DOWNGRADE))
    uf(
        "metadata.version safe downgrade to 29, validate",
        ("metadata.version", 29, SAFE_DOWNGRADE),
        validate=True,
    )
    uf(
        "metadata.version safe downgrade to 24, validate",
        ("metadata.version", 24, SAFE_DOWNGRADE),
        validate=True,
    )
    uf("feature twice", ("group.version", 1, UPGRADE), ("group.version", 1, UPGRADE))
    uf("none")
    uf("kraft.version 1 (already)", ("kraft.version", 1, UPGRADE))
    uf("kraft.version 0", ("kraft.version", 0, SAFE_DOWNGRADE))
    uf(
        "transaction.version 0 downgrade, validate",
        ("transaction.version", 0, SAFE_DOWNGRADE),
        validate=True,
    )

    def dcl(what, endpoint, listener="client"):
        return case(
            "DescribeCluster " + what,
            "DescribeCluster",
            2,
            {
                "IncludeClusterAuthorizedOperations": False,
                "EndpointType": endpoint,
                "IncludeFencedBrokers": False,
            },
            listener=listener,
        )

    dcl("endpoint type 2 on a broker listener", 2)
    dcl("endpoint type 9", 9)
    dcl("endpoint type 1 on the controller listener", 1, "controller")
    case(
        "DescribeCluster v0 with authorized operations",
        "DescribeCluster",
        0,
        {"IncludeClusterAuthorizedOperations": True},
    )
    case(
        "DescribeQuorum of another topic",
        "DescribeQuorum",
        2,
        {"Topics": [{"TopicName": full, "Partitions": [{"PartitionIndex": 0}]}]},
    )
    case(
        "DescribeQuorum partition 1",
        "DescribeQuorum",
        2,
        {"Topics": [{"TopicName": "__cluster_metadata", "Partitions": [{"PartitionIndex": 1}]}]},
    )
    case("DescribeQuorum no topics", "DescribeQuorum", 2, {"Topics": []})
    case("UnregisterBroker unknown", "UnregisterBroker", 0, {"BrokerId": 99})
    case(
        "CreateDelegationToken, tokens off, PLAINTEXT",
        "CreateDelegationToken",
        3,
        {
            "OwnerPrincipalType": None,
            "OwnerPrincipalName": None,
            "Renewers": [],
            "MaxLifetimeMs": -1,
        },
    )
    case("DescribeDelegationToken, PLAINTEXT", "DescribeDelegationToken", 3, {"Owners": None})
    case(
        "RenewDelegationToken, PLAINTEXT",
        "RenewDelegationToken",
        2,
        {"Hmac": "00", "RenewPeriodMs": 1},
    )

    def av(what, cluster, voter):
        return case(
            "AddRaftVoter " + what,
            "AddRaftVoter",
            1,
            {
                "ClusterId": cluster,
                "TimeoutMs": 2000,
                "VoterId": voter,
                "VoterDirectoryId": UNKNOWN_ID,
                "Listeners": [{"Name": "CONTROLLER", "Host": controller[0], "Port": controller[1]}],
            },
        )

    def rv(what, voter):
        return case(
            "RemoveRaftVoter " + what,
            "RemoveRaftVoter",
            0,
            {"ClusterId": None, "VoterId": voter, "VoterDirectoryId": UNKNOWN_ID},
        )

    av("of itself", None, node)
    av("wrong cluster id", "nosuch", node + 1)
    rv("unknown", node + 6)
    rv("of the only voter, wrong directory", node)
