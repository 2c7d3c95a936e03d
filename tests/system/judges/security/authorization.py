"""Which right each API needs, and what a client without it gets.

bob begins without an ACL. The first right that he lacks is granted and the request is sent again,
until nothing is denied. Compared are the error codes of refusals, their places, and whether a
response came. The broker must be new.
"""

import re
import time

from judges import recordings
from judges.security.client import ANY_ACL, errors, logged_in, settled
from judges.security.requests import cases

REFUSALS = {29, 30, 31, 53, 65}
TYPES = {
    "Topic": 2,
    "Group": 3,
    "Cluster": 4,
    "TransactionalId": 5,
    "DelegationToken": 6,
    "User": 7,
}
OPS = {
    "ALL": 2,
    "READ": 3,
    "WRITE": 4,
    "CREATE": 5,
    "DELETE": 6,
    "ALTER": 7,
    "DESCRIBE": 8,
    "CLUSTER_ACTION": 9,
    "DESCRIBE_CONFIGS": 10,
    "ALTER_CONFIGS": 11,
    "IDEMPOTENT_WRITE": 12,
    "CREATE_TOKENS": 13,
    "DESCRIBE_TOKENS": 14,
    "TWO_PHASE_COMMIT": 15,
}
LINE = re.compile(
    r"Principal = User:bob is (Allowed|Denied) operation = (\w+) from host = \S+ on resource "
    r"= (\w+):LITERAL:(\S*) for request = (\w+) .*based on rule (.*) \(kafka"
)


class Asker:
    """Sends requests as bob, and changes his ACLs as admin."""

    def __init__(self, base):
        self.base, self.admin = base, logged_in(base + 2, "admin")
        self.revoke_all()
        created = self.admin.ask(
            "CreateTopics",
            7,
            {
                "Topics": [{"Name": "t0", "NumPartitions": 1, "ReplicationFactor": 1}],
                "timeoutMs": 9000,
            },
        )
        self.cases = (
            (*case, "client")[:4] for case in cases("t0", created["Topics"][0]["TopicId"])
        )

    def revoke_all(self):
        self.admin.ask("DeleteAcls", 3, {"Filters": [{**ANY_ACL, "PrincipalFilter": "User:bob"}]})
        settled(self.admin, 0, "User:bob")

    def grant(self, text, count):
        """Adds the ACL "OPERATION TYPE:NAME", and waits until bob has `count` of them."""
        operation, resource = text.split(" ", 1)
        kind, name = resource.split(":", 1)
        acl = {
            "ResourceType": TYPES[kind],
            "ResourceName": name,
            "ResourcePatternType": 3,
            "Principal": "User:bob",
            "Host": "*",
            "Operation": OPS[operation],
            "PermissionType": 3,
        }
        response = self.admin.ask("CreateAcls", 3, {"Creations": [acl]})
        assert not errors(response), response
        settled(self.admin, count, "User:bob")

    def attempt(self, api, version, body, listener, is_silent=False):
        """Returns the errors or why there is no response, the request, and the response."""
        bob = logged_in(self.base + (1 if listener == "controller" else 2), "bob")
        if is_silent:
            bob.timeout = 8
        response = bob.ask(api, version, body)
        _, _, raw, back = bob.seen[-1]
        bob.close()
        if response is not None:
            return errors(response), raw, back
        return back if isinstance(back, str) else "undecodable", raw, back


def refused(got):
    return {k: v for k, v in got.items() if v in REFUSALS} if isinstance(got, dict) else "no answer"


def compare(base):
    """Returns the number of steps, and a line for each that differs from Kafka."""
    asker, count, differences = Asker(base), 0, []
    for case, recorded in zip(asker.cases, recordings.rows("security/authorization.jsonl.gz")):
        assert case[0] == recorded["api"], (case[0], recorded["api"])
        for number, step in enumerate(recorded["steps"], 1):
            got, kafka = (
                asker.attempt(*case, is_silent=step["errors"] == "timeout")[0],
                step["errors"],
            )
            count += 1
            if kafka not in ("timeout", "closed") and refused(got) != refused(kafka):
                lacking = step["denied"] or "nothing"
                differences.append(f"{case[0]} {case[1]} lacking {lacking}: {got}, Kafka {kafka}")
            if "then_granted" in step:
                asker.grant(step["then_granted"], number)
        asker.revoke_all()
    return count, differences


def decisions(f):
    time.sleep(0.08)
    return [m.groups() for m in map(LINE.search, f.read().splitlines()) if m]


def steps_of(asker, f, api, ver, body, where):
    steps = []
    for _ in range(9):
        f.read()
        got, raw, back = asker.attempt(api, ver, body, where)
        d = decisions(f)
        s = {
            "errors": got,
            **{
                w.lower(): list(dict.fromkeys(f"{x[1]} {x[2]}:{x[3]}" for x in d if x[0] == w))
                for w in ("Denied", "Allowed")
            },
        }
        if not steps:
            s["request_hex"], s["response_hex"] = (
                raw.hex(),
                back.hex() if isinstance(back, bytes) else None,
            )
        steps.append(s)
        if not s["denied"]:
            break
        s["then_granted"] = s["denied"][0]
        asker.grant(s["then_granted"], len(steps))
    return steps


def record(base, log, path):
    """`log` is the log of Kafka, with kafka.authorizer.logger at the level trace."""
    asker, rows = Asker(base), []
    with open(log, errors="replace") as lines:
        for case in asker.cases:
            steps = steps_of(asker, lines, *case)
            rows.append({"api": case[0], "version": case[1], "listener": case[3], "steps": steps})
            asker.revoke_all()
    recordings.write_rows(path, rows)
