"""Asks one case, compares the answer with what Apache Kafka 4.3.1 answered, keeps the score.

A case is known by (area, what, api, version) and, where the same is asked twice, by its turn (nth).
What Kafka answered is in tests/golden/behaviour, one line per case; `state` tells apart the lines
of a case whose answer depends on whether an internal topic exists already."""

import json
import struct
import time

from judges import recordings
from judges.behaviour.compared import (
    OFFSET_FACTS,
    errors,
    facts,
    in_request_order,
    strings,
    trim_internal,
)
from judges.behaviour.connection import SCHEMA, Conn, request_bytes, response_body

GIVE_UP = 5  # an area is left after so many answers in a row that did not come


class Missing:
    """Stands for a value an earlier step should have given. What is computed from it is Missing
    too; a case that would send it is blocked."""

    def __init__(self, why):
        self.why = why

    def _same(self, *_, **__):
        return self

    __add__ = __radd__ = __sub__ = __rsub__ = __getitem__ = __call__ = hex = alive = close = _same
    id = property(_same)

    def __bool__(self):
        return False

    def __lt__(self, _):
        return False

    __gt__ = __le__ = __ge__ = __lt__

    def __iter__(self):
        return iter(())


class Answer:
    """What came back. answer["MemberId"] is the value, or Missing where the answer is not the one
    that Kafka gives."""

    def __init__(self, label, ok, body):
        self.label, self.ok, self.body = label, ok, body

    def __getitem__(self, field):
        return self.at(field)

    def at(self, *path):
        x = self.body
        try:
            for p in path:
                x = x[p]
        except (KeyError, IndexError, TypeError):
            return Missing(self.label)
        return x if self.ok else Missing(self.label)


def find_missing(x):
    """The first Missing inside a request body, or None."""
    if isinstance(x, Missing):
        return x
    for v in x.values() if isinstance(x, dict) else x if isinstance(x, (list, tuple)) else ():
        m = find_missing(v)
        if m is not None:
            return m
    return None


class Unusable(Exception):
    pass


class Run:
    """Everything one call of the tool knows: addresses, what the broker advertises, what Kafka
    answered, what was found."""

    def __init__(self):
        self.addresses, self.advertised, self.dead = {}, {}, {}
        self.expected, self.names, self.results, self.setup_failures = {}, {}, [], []
        self.timeout, self.verbose, self.record, self.login = (
            10.0,
            False,
            None,
            b"\0admin\0admin-secret",
        )
        self.tag = ""  # makes the names of an area unlike those of any other run
        self.area, self.turns, self.topics, self.node, self.on_result = (
            "start",
            {},
            [],
            1,
            lambda r: None,
        )
        self.topic_names, self.shift = {}, {}  # topic id -> name; topic -> see shifted()
        self.silent = 0  # answers in a row that were due and did not come

    def load(self):
        self.names = {e["code"]: e["name"] for e in recordings.document("behaviour/errors.json.gz")}
        for row in recordings.rows("behaviour/expected.jsonl.gz"):
            key = (row["area"], row["what"], row["api"], row["version"], row["nth"])
            self.expected.setdefault(key, {})[row["state"]] = row

    def connect(self, listener="client"):
        """A Conn; Missing if the listener was not given or does not take the connection."""
        if listener not in self.addresses:
            return Missing(f"no --{listener} given")
        if self.silent >= GIVE_UP:
            return Missing(f"{GIVE_UP} answers in a row did not come")
        if "timed out" in self.dead.get(listener, ""):
            return Missing(self.dead[listener])
        try:
            c = Conn(self.addresses[listener], self.timeout)
            self.dead.pop(listener, None)
            return c
        except OSError as ex:
            return Missing(
                self.dead.setdefault(listener, f"no connection to the {listener} listener ({ex})")
            )

    def learn(self, listener):
        """Asks ApiVersions, newest version first; {} if it is not answered."""
        for ver in (4, 3, 0):
            c = self.connect(listener)
            if isinstance(c, Missing):
                return c.why
            c.frame(
                request_bytes(
                    "ApiVersions",
                    ver,
                    {"ClientSoftwareName": "kafka-behaviour", "ClientSoftwareVersion": "1"}
                    if ver >= 3
                    else {},
                    1,
                    "golden",
                )
            )
            raw = c.recv()
            c.close()
            body = response_body(raw, 18, ver)[0] if isinstance(raw, bytes) else None
            if body and body.get("ErrorCode") == 0:
                self.advertised[listener] = {
                    k["ApiKey"]: (k["MinVersion"], k["MaxVersion"]) for k in body["ApiKeys"]
                }
                return None
        return f"ApiVersions is not answered on the {listener} listener"

    def knows(self, api, ver, listener):
        lo, hi = self.advertised.get(listener, {}).get(SCHEMA.key_of(api), (1, 0))
        return lo <= ver <= hi

    def best(self, api, lo, hi, listener="client"):
        """The newest version between lo and hi that the broker advertises, or None."""
        low, high = self.advertised.get(listener, {}).get(SCHEMA.key_of(api), (1, 0))
        return min(hi, high) if max(lo, low) <= min(hi, high) else None


RUN = Run()


def codes_text(codes):
    return (
        ", ".join(f"{c} {RUN.names.get(c, '')}".strip() for c in codes)
        or "an answer without error field"
    )


def text(row):
    return (
        codes_text(row["codes"]) if row["outcome"] == "answer" else row["outcome"]
    ) + f"; connection {row['connection']}"


def compare(want, got):
    """(expected, got) as text, or None if they agree."""
    if any(want[k] != got[k] for k in ("outcome", "connection", "codes")) or got.get("unread"):
        return text(want), text(got) + (f"; {got['unread']}" if got.get("unread") else "")
    other = [
        (k, v, got["facts"].get(k, "absent"))
        for k, v in want.get("facts", {}).items()
        if got["facts"].get(k, "absent") != v
    ]
    if other:
        return ", ".join(f"{k} {v}" for k, v, _ in other), ", ".join(
            f"{k} {g}" for k, _, g in other
        )
    return None


def begin(what, api, ver, state):
    """The expected row of the case that is asked next, and the result to fill in."""
    key = (RUN.area, what, api, ver)
    RUN.turns[key] = nth = RUN.turns.get(key, 0) + 1
    rows = RUN.expected.get(key + (nth,), {})
    row = rows.get(state)
    any_row = row or next(iter(rows.values()), {})
    return row, {
        "n": any_row.get("n", 0),
        "area": RUN.area,
        "what": what,
        "api": api,
        "version": ver,
        "nth": nth,
        "state": state,
    }


def finish(result, status, expected="", got=""):
    result.update(status=status, expected=expected, got=got)
    RUN.results.append(result)
    RUN.on_result(result)


def label(result):
    return f"case {result['n']} ({result['what']})"


def excuse(row, result, api, ver, listener, blocker):
    """Why this case is not sent: (status, reason), or None."""
    if listener not in RUN.addresses:
        return "not judged", f"no --{listener} given"
    if listener not in RUN.advertised:
        return "blocked", f"by the set-up 'ask the {listener} listener what it knows'"
    if RUN.record:
        return ("blocked", blocker.why) if blocker is not None else None
    if row is None:
        return (
            "not judged",
            "not recorded from Kafka"
            + (f" in this state: {result['state']}" if result["state"] else ""),
        )
    if row["advertised"] and api and not RUN.knows(api, ver, listener):
        return "not advertised", ""
    return ("blocked", "by " + blocker.why) if blocker is not None else None


def written_topic(request):
    t = ((request or {}).get("TopicData") or [{}])[0]
    return RUN.topic_names.get(t.get("TopicId"), t.get("Name"))


def shifted(want, got, topic):
    """The expected facts, moved by what earlier cases left otherwise in the log: after a Produce
    case that was not equal or not sent the offsets of that topic are unknown (None) until the next
    append tells, and other offsets of the area are not compared."""
    if topic is None:
        spoilt = any(v != 0 for v in RUN.shift.values())
        return {
            k: v for k, v in want.items() if not (spoilt and k.rsplit(".", 1)[-1] in OFFSET_FACTS)
        }
    want = dict(want)
    for k, v in want.items():
        g = got.get(k)
        if (
            k.endswith("BaseOffset")
            and isinstance(v, int)
            and isinstance(g, int)
            and min(v, g) >= 0
        ):
            if RUN.shift.get(topic, 0) is None:
                RUN.shift[topic] = g - v
            want[k] = v + RUN.shift.get(topic, 0)
    return want


def settle(
    row,
    result,
    got,
    body,
    raw=None,
    answer=None,
    request=None,
    ms=0,
    listener="client",
    decoded=None,
):
    """Compares, counts, and hands on what later cases may use."""
    if RUN.record:
        write_record(result, got, raw, answer, request, decoded, ms, listener)
        finish(result, "not judged", "", "recorded")
        return Answer(label(result), got["outcome"] == "answer", body)
    if row.get("varies"):
        finish(result, "not judged", row["varies"], text(got))
        return Answer(label(result), got["outcome"] == "answer", body)
    topic = written_topic(request)
    diff = compare({**row, "facts": shifted(row["facts"], got["facts"], topic)}, got)
    if diff and topic:
        RUN.shift[topic] = None
    RUN.silent = RUN.silent + 1 if got["outcome"] == "timeout" != row["outcome"] else 0
    finish(result, "different" if diff else "equal", *(diff or (text(row), text(got))))
    return Answer(
        label(result),
        got["outcome"] == "answer" and not got.get("unread") and got["codes"] == row["codes"],
        body,
    )


def write_record(result, got, raw, answer, request, decoded, ms, listener):
    e = {k: result[k] for k in ("n", "area", "what", "api", "version")}
    e["n"] = e["n"] or len(RUN.results) + 1
    if request is not None:
        e["request"] = trim(request)
    if raw is not None:
        e["request_hex"] = raw.hex() if len(raw) < 4096 else raw[:256].hex() + "..."
    e["outcome"] = got["outcome"]
    if decoded is not None:
        e["errors"], e["answer"] = errors(decoded), trim(decoded)
    if isinstance(answer, bytes) and len(answer) < 4096:
        e["response_hex"] = answer.hex()
    e["connection"] = got["connection"]
    if ms >= 150:
        e["answered_after_ms"] = ms // 50 * 50
    adv = result["api"] is not None and RUN.knows(result["api"], result["version"], listener)
    e["judge"] = {
        "nth": result["nth"],
        "state": result["state"],
        "advertised": adv,
        "codes": got["codes"],
        "facts": got["facts"],
        "unread": got.get("unread"),
    }
    RUN.record.write(json.dumps(e, separators=(",", ":"), ensure_ascii=False) + "\n")
    RUN.record.flush()


def trim(x):
    if isinstance(x, list):
        return [trim(i) for i in x[:12]] + ([f"... {len(x)} in all"] if len(x) > 12 else [])
    if isinstance(x, dict):
        return {k: trim(v) for k, v in x.items()}
    return x[:700] + f"... {len(x)} chars" if isinstance(x, str) and len(x) > 700 else x


def taken(answer, request, key, ver, corr, own_topics=False):
    """One answer as it is compared, and its decoded body; `own_topics` leaves out topics that
    others made."""
    got = {"outcome": "answer" if isinstance(answer, bytes) else answer, "codes": [], "facts": {}}
    if not isinstance(answer, bytes) or key is None:
        return got, None
    body, unread = response_body(answer, key, ver)
    if len(answer) < 4 or corr is not None and struct.unpack(">i", answer[:4])[0] != corr:
        unread = (
            "correlation id "
            f"{struct.unpack('>i', answer[:4])[0] if len(answer) >= 4 else 'missing'} instead of "
            f"{corr}"
        )
    if unread:
        got["unread"] = unread
    if body is not None:
        same = in_request_order(body, strings(request, {}))
        trim_internal(same)
        if own_topics:
            same["Topics"] = [t for t in same["Topics"] if t["Name"] in RUN.topics]
        got.update(codes=list(errors(same).values()), facts=facts(same))
    return got, body


def state_of(conn, row, listener, fresh):
    """The connection after the answer. Where authentication is watched, the end may take a moment
    (a failed login is held back)."""
    if conn.closed:
        return "closed"
    if listener == "sasl":
        return conn.quiet(
            2.0 if row and row["connection"] == "closed" else 1.0 if RUN.record else 0.4
        )
    return conn.alive() if fresh else conn.quiet(0)


def blocked_by(*things):
    for t in things:
        if isinstance(t, Missing):
            return t
        if isinstance(t, Answer) and not t.ok:
            return Missing(t.label)
    return None


def case(
    what,
    api,
    ver,
    body,
    conn=None,
    client="golden",
    listener="client",
    timeout=None,
    needs=(),
    state="",
    own_topics=False,
):
    """Sends one request, encoded from `body`, on a connection of its own unless `conn` is given."""
    row, result = begin(what, api, ver, state)
    why = excuse(
        row, result, api, ver, listener, blocked_by(find_missing(body), conn, state, *needs)
    )
    c = conn if conn is not None else (None if why else RUN.connect(listener))
    why = why or excuse(row, result, api, ver, listener, blocked_by(c))
    if why:
        RUN.shift.update({t: None for t in [written_topic(body)] if isinstance(t, str)})
        finish(result, why[0], got=why[1])
        return Answer(label(result), False, None)
    c.corr += 1
    raw = request_bytes(api, ver, body, c.corr, client)
    start = time.monotonic()
    answer = c.recv(timeout) if c.frame(raw) else "closed"
    ms = int((time.monotonic() - start) * 1000)
    got, decoded = taken(answer, body, SCHEMA.key_of(api), ver, c.corr, own_topics)
    got["connection"] = state_of(c, row, listener, conn is None)
    if conn is None:
        c.close()
    return settle(row, result, got, decoded, raw, answer, body, ms, listener, decoded)


def raw_case(
    what,
    data,
    api=None,
    ver=None,
    listener="client",
    timeout=2.5,
    framed=True,
    decode=None,
    conn=None,
):
    """Sends bytes as they are; `framed` puts the length before them; `decode` = (key, version)
    reads the answer."""
    row, result = begin(what, api, ver, "")
    why = excuse(row, result, api, ver, listener, blocked_by(conn))
    c = conn if conn is not None else (None if why else RUN.connect(listener))
    why = why or excuse(row, result, api, ver, listener, blocked_by(c))
    if why:
        finish(result, why[0], got=why[1])
        return Answer(label(result), False, None)
    sent = c.frame(data) if framed else c.send(data)
    answer = c.recv(timeout) if sent or not c.closed else "closed"
    got, decoded = taken(answer, None, *(decode or (None, None)), None)
    got["connection"] = state_of(c, row, listener, conn is None)
    if conn is None:
        c.close()
    return settle(row, result, got, decoded, data, answer, None, 0, listener, decoded)


def observed_case(what, api, ver, got, connection):
    """A case whose answer the caller has put together: `got` is a flat dict of facts."""
    row, result = begin(what, api, ver, "")
    why = excuse(row, result, api, ver, "client", blocked_by(connection))
    if why:
        return finish(result, why[0], got=why[1])
    settle(
        row,
        result,
        {"outcome": "answer", "codes": [], "facts": got, "connection": connection},
        got,
        decoded=got,
    )
