"""What the authorizer allows bob under each of 277 sets of ACLs.

It is read from the authorized operations in Metadata, DescribeGroups and DescribeCluster. None
means that he may not describe the resource. The broker must have no other ACLs.
"""

import random
import time

from judges import recordings
from judges.security.client import ANY_ACL, Client, errors, settled

TOPICS, GROUPS = ["a", "ab", "abc", "b"], ["g", "gh"]
OPS = {
    "Read": 3,
    "Write": 4,
    "Create": 5,
    "Delete": 6,
    "Alter": 7,
    "Describe": 8,
    "ClusterAction": 9,
    "DescribeConfigs": 10,
    "AlterConfigs": 11,
    "IdempotentWrite": 12,
    "All": 2,
}
TYPES = {"Topic": 2, "Group": 3, "Cluster": 4}
# An ACL is "[+-]principal operation type:name [host]". A name that ends in * is a prefix, and the
# name * is the wildcard.
NAMED = [
    ("no ACL at all", []),
    ("allow, literal", ["+bob Read Topic:a"]),
    ("a deny beats an allow, whatever the order", ["+bob Read Topic:a", "-bob Read Topic:a"]),
    ("a deny for all beats an allow for one", ["+bob All Topic:a", "-* Write Topic:a"]),
    (
        "a deny on a prefix beats an allow on the literal name",
        ["+bob All Topic:ab", "-bob Read Topic:a*"],
    ),
    ("a deny on the literal wildcard beats everything", ["+bob All Topic:ab", "-bob Read Topic:*"]),
    ("prefix: every name that begins so, also the prefix itself", ["+bob Read Topic:ab*"]),
    ("literal wildcard: every name", ["+bob Write Topic:*"]),
    ("Read implies Describe", ["+bob Read Topic:a"]),
    ("Write implies Describe", ["+bob Write Topic:a"]),
    ("Delete implies Describe", ["+bob Delete Topic:a"]),
    ("Alter implies Describe", ["+bob Alter Topic:a"]),
    ("Create does not imply Describe", ["+bob Create Topic:a"]),
    (
        "AlterConfigs implies DescribeConfigs, not Describe",
        ["+bob AlterConfigs Topic:a", "+bob Describe Topic:a"],
    ),
    (
        "a denied Describe hides the topic though Read is allowed",
        ["+bob Read Topic:a", "-bob Describe Topic:a"],
    ),
    ("a denied Read takes nothing else away", ["+bob All Topic:a", "-bob Read Topic:a"]),
    ("All denied", ["+bob All Topic:a", "-bob All Topic:a"]),
    ("everybody: User:*", ["+* Read Topic:a"]),
    ("another user's ACL gives nothing", ["+alice All Topic:a"]),
    ("host: the right one", ["+bob Read Topic:a 127.0.0.1"]),
    ("host: another one", ["+bob Read Topic:a 10.1.1.1"]),
    ("a deny for another host does not bind", ["+bob All Topic:a", "-bob All Topic:a 10.1.1.1"]),
    ("cluster", ["+bob Describe Cluster:kafka-cluster", "+bob Create Cluster:kafka-cluster"]),
    ("cluster: ClusterAction", ["+bob ClusterAction Cluster:kafka-cluster"]),
    ("group", ["+bob Read Group:g"]),
    ("group, prefix", ["+bob Delete Group:g*"]),
    ("a topic's ACL says nothing about a group of that name", ["+bob All Topic:g"]),
]


def parse(text):
    who, op, what, *host = text.split()
    kind, name = what.split(":")
    prefixed = len(name) > 1 and name.endswith("*")
    return {
        "ResourceType": TYPES[kind],
        "ResourceName": name.rstrip("*") if prefixed else name,
        "ResourcePatternType": 4 if prefixed else 3,
        "Principal": "User:" + who[1:],
        "Host": host[0] if host else "*",
        "Operation": OPS[op],
        "PermissionType": 3 if who[0] == "+" else 2,
    }


def dice(r):
    out = []
    for _ in range(r.randint(1, 7)):
        kind = r.choices(["Topic", "Group", "Cluster"], [8, 3, 2])[0]
        name = {
            "Topic": ["a", "ab", "abc", "a*", "ab*", "*", "b"],
            "Group": ["g", "g*", "gh", "*"],
            "Cluster": ["kafka-cluster"],
        }[kind]
        ops = {
            "Topic": [
                "Read",
                "Write",
                "Create",
                "Delete",
                "Alter",
                "Describe",
                "DescribeConfigs",
                "AlterConfigs",
                "All",
            ],
            "Group": ["Read", "Describe", "Delete", "All"],
            "Cluster": [
                "Create",
                "Alter",
                "Describe",
                "ClusterAction",
                "DescribeConfigs",
                "AlterConfigs",
                "IdempotentWrite",
                "All",
            ],
        }[kind]
        out.append(
            f"{r.choice('+++-')}{r.choice(['bob', 'bob', 'bob', '*', 'alice'])} "
            f"{r.choice(ops)} "
            f"{kind}:{r.choice(name)}{r.choice(['', '', '', ' 127.0.0.1', ' 10.1.1.1'])}"
        )
    return out


class Asker:
    def __init__(self, base):
        self.admin, self.bob = Client("127.0.0.1", base + 2), Client("127.0.0.1", base + 2)
        for c, u in ((self.admin, "admin"), (self.bob, "bob")):
            assert not c.login("PLAIN", u, u + "-secret")["ErrorCode"]
        self.admin.ask(
            "CreateTopics",
            7,
            {
                "Topics": [{"Name": t, "NumPartitions": 1, "ReplicationFactor": 1} for t in TOPICS],
                "timeoutMs": 9000,
            },
        )
        for _ in range(
            60
        ):  # the groups' coordinator must be there, or it says nothing about operations
            self.admin.ask("FindCoordinator", 4, {"KeyType": 0, "CoordinatorKeys": GROUPS})
            if not errors(self.admin.ask("DescribeGroups", 5, {"Groups": GROUPS})):
                break
            time.sleep(0.5)

    def under(self, acls):
        a = self.admin.ask("CreateAcls", 3, {"Creations": [parse(x) for x in acls]}) if acls else {}
        assert not errors(a), (acls, a)
        settled(self.admin, len(set(acls)))
        m = self.bob.ask(
            "Metadata",
            10,
            {
                "Topics": [{"TopicId": "A" * 22, "Name": t} for t in TOPICS],
                "IncludeTopicAuthorizedOperations": True,
            },
        )
        g = self.bob.ask(
            "DescribeGroups", 5, {"Groups": GROUPS, "IncludeAuthorizedOperations": True}
        )
        c = self.bob.ask("DescribeCluster", 1, {"IncludeClusterAuthorizedOperations": True})
        self.admin.ask("DeleteAcls", 3, {"Filters": [ANY_ACL]})
        settled(self.admin, 0)
        may = {
            t["Name"]: None if t["ErrorCode"] == 29 else t["TopicAuthorizedOperations"]
            for t in m["Topics"]
        }
        may.update(
            {
                x["GroupId"]: None if x["ErrorCode"] == 30 else x["AuthorizedOperations"]
                for x in g["Groups"]
            }
        )
        return {**{k: may[k] for k in TOPICS + GROUPS}, "cluster": c["ClusterAuthorizedOperations"]}


def compare(base, allows_everyone=False):
    """Returns the number of sets, and a line for each that differs from Kafka.

    `allows_everyone` is the broker's allow.everyone.if.no.acl.found.
    """
    asker, differences = Asker(base), []
    rows = recordings.rows("security/rules.jsonl.gz")
    for row in rows:
        got, kafka = asker.under(row["acls"]), row["may_if_allow" if allows_everyone else "may"]
        if got != kafka:
            differences.append(f"{row['what']} {row['acls']}: {got}, Kafka {kafka}")
    return len(rows), differences


def record(base, allowing_base, path):
    """Asks two brokers, of which the second has allow.everyone.if.no.acl.found=true."""
    strict, allowing, chance = Asker(base), Asker(allowing_base), random.Random(1)
    cases = NAMED + [(f"random {i}", dice(chance)) for i in range(250)]
    recordings.write_rows(
        path,
        (
            {
                "what": what,
                "acls": acls,
                "may": strict.under(acls),
                "may_if_allow": allowing.under(acls),
            }
            for what, acls in cases
        ),
    )
