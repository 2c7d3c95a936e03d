"""The steps that prepare cases and clean up after them. They must work, but are not compared."""

import os
import sys
import time
import traceback

from judges import codec
from judges.behaviour.connection import SCHEMA, request_bytes
from judges.behaviour.judge import (
    RUN,
    Answer,
    Missing,
    begin,
    codes_text,
    find_missing,
    finish,
    taken,
)

RETRY = {5, 6, 7, 14, 15, 16, 41, 51}  # not ready yet: a set-up step asks again


def ask(name, api, versions, body, ok=(0,), retry=RETRY, seconds=20, listener="client"):
    """One request of the set-up, at the newest version of `versions` (lo, hi) that the broker
    advertises; `ok` None allows any code."""
    lab = f"the set-up '{name}'"
    missing = find_missing(body)
    if missing is not None:
        return Answer(missing.why, False, None)
    ver = RUN.best(api, *versions, listener)
    if ver is None:
        return Answer(f"{lab} ({api} v{versions[0]}-{versions[1]} not advertised)", False, None)
    end, got = time.monotonic() + seconds, None
    while True:
        c = RUN.connect(listener)
        if isinstance(c, Missing):
            return Answer(c.why, False, None)
        c.corr += 1
        answer = c.recv() if c.frame(request_bytes(api, ver, body, c.corr, "golden")) else "closed"
        c.close()
        RUN.silent = RUN.silent + 1 if answer == "timeout" else 0
        got, decoded = taken(answer, body, SCHEMA.key_of(api), ver, c.corr)
        codes = set(got["codes"])
        if (
            decoded is not None
            and (ok is None or codes <= set(ok))
            and not (ok is None and codes & retry)
        ):
            return Answer(lab, True, decoded)
        if decoded is None or not codes & retry or time.monotonic() > end:
            break
        time.sleep(0.15)
    said = (
        codes_text(got["codes"])
        if decoded is not None
        else f"{got['outcome']} {got.get('unread', '')}".strip()
    )
    RUN.setup_failures.append({"area": RUN.area, "step": f"{name}: {api} v{ver}", "got": said})
    return Answer(f"{lab} ({api} v{ver}: {said})", False, decoded)


def until(check, seconds=15):
    """Waits until check() is true; False after `seconds`."""
    end = time.monotonic() + seconds
    while not check():
        if time.monotonic() > end:
            return False
        time.sleep(0.1)
    return True


class Topic(str):
    id = None


def unique(name):
    """A name of this area in this run."""
    return f"{name}-{RUN.tag}"


def throwaway(name):
    """The name of a topic to delete when the area is done."""
    RUN.topics.append(name)
    return name


def partitions_of(name):
    """Number of partitions with a leader; None if the topic is not there."""
    d = ask(
        f"look for topic {name}",
        "Metadata",
        (1, 12),
        {"Topics": [{"Name": name}], "AllowAutoTopicCreation": False},
        ok=None,
        retry=set(),
    )
    t = (d.body or {}).get("Topics") or [{}]
    return (
        None
        if not d.ok or t[0].get("ErrorCode") not in (0, 5)
        else sum(p["ErrorCode"] == 0 for p in t[0]["Partitions"])
    )


def make(base, parts=1, **config):
    """Creates a topic with a name of this run and waits for its leaders. A str with .id, or
    Missing."""
    name = Topic(throwaway(unique(base)))
    d = ask(
        f"topic {base}",
        "CreateTopics",
        (2, 7),
        {
            "Topics": [
                {
                    "Name": name,
                    "NumPartitions": parts,
                    "ReplicationFactor": 1,
                    "Assignments": [],
                    "Configs": [
                        {"Name": k.replace("_", "."), "Value": v} for k, v in config.items()
                    ],
                }
            ],
            "timeoutMs": 10000,
            "validateOnly": False,
        },
        ok=(0, 36),
    )
    if not d.ok:
        return Missing(d.label)
    until(lambda: partitions_of(name) == parts)
    if RUN.best("ListOffsets", 1, 11):  # metadata may name a leader before it leads
        ask(
            f"leaders of {base}",
            "ListOffsets",
            (1, 11),
            {
                "ReplicaId": -1,
                "IsolationLevel": 0,
                "TimeoutMs": 1000,
                "Topics": [
                    {
                        "Name": name,
                        "Partitions": [
                            {"PartitionIndex": i, "CurrentLeaderEpoch": -1, "Timestamp": -1}
                            for i in range(parts)
                        ],
                    }
                ],
            },
            ok=None,
            retry=RETRY | {3},
        )
    name.id = d.at("Topics", 0, "TopicId")
    if isinstance(name.id, Missing):  # CreateTopics before v7 does not tell
        name.id = ask(
            f"id of {base}",
            "Metadata",
            (10, 12),
            {"Topics": [{"TopicId": codec.NIL, "Name": name}], "AllowAutoTopicCreation": False},
        ).at("Topics", 0, "TopicId")
    RUN.topic_names[name.id] = name
    return name


def exists(name):
    """'present' or 'absent': the state that an answer about an internal topic depends on."""
    return "absent" if partitions_of(name) is None else "present"


def run_area(name, function):
    RUN.area, RUN.topics, RUN.shift, RUN.silent, RUN.tag = name, [], {}, 0, os.urandom(3).hex()
    try:
        function()
    except Exception as ex:  # the tool's own mistake must not end the run
        RUN.setup_failures.append(
            {"area": name, "step": "the cases themselves", "got": f"{type(ex).__name__}: {ex}"}
        )
        if RUN.verbose:
            traceback.print_exc(file=sys.stderr)
    for area, what, api, ver, nth in RUN.expected:
        if area == name and RUN.turns.get((area, what, api, ver), 0) < nth:
            _, result = begin(what, api, ver, "")
            finish(result, "blocked", got="not reached")
    if RUN.topics:
        ask(
            "delete the topics of the area",
            "DeleteTopics",
            (1, 5),
            {"TopicNames": RUN.topics, "TimeoutMs": 5000},
            ok=None,
            retry=set(),
        )
