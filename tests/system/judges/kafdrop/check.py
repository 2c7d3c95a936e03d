"""Visits every page and JSON address of a running Kafdrop, and checks what it shows.

    python3 -m judges.kafdrop.check BOOTSTRAP URL

It creates two topics, records, a group and, if the broker has an authorizer, an ACL. It needs kcat
and a PLAINTEXT listener. In Kafdrop 4.2, the page after "Add Message" and JSON messages without
`isAnyProto` fail with every broker.
"""

import json
import re
import socket
import struct
import subprocess
import sys
import tempfile
import time

from judges.kafdrop import pages
from judges.kafdrop.pages import ask, data, named, page, same, string, until, visited, why

run = f"kafdrop-check-{int(time.time())}"
T, U, G = f"{run}-a", f"{run}-b", f"{run}-group"
checks = []
# `main` sets these. `here` is false if Kafdrop uses another listener, whose ports are not known.
bootstrap = brokers = one = replicas = here = None


def check(name):
    """Adds a function to the checks, which run in the order of this file."""
    return lambda function: checks.append((name, function))


def kcat(*args, text="", timeout=30):
    try:
        r = subprocess.run(
            ["kcat", "-b", bootstrap, *args],
            input=text.encode(),
            capture_output=True,
            timeout=timeout,
        )
    except subprocess.TimeoutExpired as e:
        raise AssertionError(
            f"kcat {' '.join(args)}: nothing after {timeout} s: {(e.stderr or b'').decode()[-300:]}"
        ) from None
    assert r.returncode == 0, f"kcat {' '.join(args)}: {r.stderr.decode()[-300:]}"
    return r.stdout.decode()


def cluster():
    return json.loads(kcat("-L", "-J"))


def topics():
    return {t["topic"]: len(t["partitions"]) for t in cluster()["topics"]}


def request(key, version, body):
    """a request of the old encoding, without a client library"""
    host, port = bootstrap.split(",")[0].rsplit(":", 1)
    with socket.create_connection((host, int(port)), 10) as s, s.makefile("rb") as f:
        r = struct.pack(">hhi", key, version, 1) + string("check") + body
        s.sendall(struct.pack(">i", len(r)) + r)
        size = f.read(4)
        assert len(size) == 4, (
            f"the broker closes the connection at request {key}, version {version}"
        )
        return f.read(struct.unpack(">i", size)[0])[4:]


@check("pages without data: health check, API description")
def check_pages_without_data_health():
    same(ask("/health_check"), "")
    assert "/topic/{name}/messages" in data("/v3/api-docs")["paths"]


@check("topic creation: the form, and what it makes")
def check_topic_creation_the_form():
    assert 'name="partitionsNumber"' in ask("/topic/create")
    for name, n in (T, 3), (U, 1):
        said = page(
            "/topic", form={"name": name, "partitionsNumber": n, "replicationFactor": replicas}
        ).text
        assert f"Successfully created topic {name}" in said, said
        until(lambda: topics().get(name), n)


@check("topic creation: a second topic of that name is refused")
def check_topic_creation_a_second():
    said = page("/topic", form={"name": T, "partitionsNumber": 3, "replicationFactor": 1}).text
    assert "TopicExistsException" in said, said


# partition 0: JSON, two messages in each compression; 1: null, text, an integer, MessagePack; 2:
# nothing
codecs = ["none", "gzip", "snappy", "lz4", "zstd"]
record = {
    i: (
        None,
        i,
        f"key{i}",
        f"codec: {codecs[i // 2]}, n: ä",
        json.dumps({"n": i, "text": '<b>Zoë</b> & "co"', "word": f"w{i}w"}, ensure_ascii=False),
    )
    for i in range(10)
}


@check("messages written with kcat")
def check_messages_written_with_kcat():
    for c in range(5):
        kcat(
            "-P",
            "-t",
            T,
            "-p",
            "0",
            "-K",
            "|",
            "-z",
            codecs[c],
            "-H",
            f"codec={codecs[c]}",
            "-H",
            "n=ä",
            text="".join(f"{record[i][2]}|{record[i][4]}\n" for i in (2 * c, 2 * c + 1)),
        )
    kcat("-P", "-t", T, "-p", "1", "-K", "|", "-Z", text="gone|\n")
    kcat("-P", "-t", T, "-p", "1", text="plain words\n")
    for value in struct.pack(">i", 123456789), b"\x82\xa1a\x01\xa1b\xa2zz":
        with tempfile.NamedTemporaryFile() as f:
            f.write(value)
            f.flush()
            kcat("-P", "-t", T, "-p", "1", f.name)


@check("overview: brokers, topics and totals as kcat sees them")
def check_overview_brokers_topics_and():
    now, d, p = topics(), data("/"), page("/")
    same({t["name"]: len(t["partitions"]) for t in d["topics"]}, now, "topics")
    same(
        (
            d["summary"]["topicCount"],
            d["summary"]["partitionCount"],
            d["summary"]["underReplicatedCount"],
        ),
        (len(now), sum(now.values()), 0),
        "summary",
    )
    same(
        {b["id"]: b["host"] + f":{b['port']}" * here for b in d["brokers"]},
        {b["id"]: b["name"] if here else b["name"].rsplit(":", 1)[0] for b in brokers},
        "brokers",
    )
    for row in (
        ["Total topics", str(len(now))],
        ["Total partitions", str(sum(now.values()))],
        ["Total under-replicated partitions", "0"],
    ):
        assert row in p.rows, f"no row {row}"
    same({r[0]: int(r[1]) for r in p.rows if r and r[0] in now}, now, "topics on the page")
    assert f"val('{run}')" in ask(f"/?filter={run}")


@check("brokers: list, one, its page; none of another id")
def check_brokers_list_one_its():
    d = data("/broker")
    same(sorted(b["id"] for b in d), sorted(b["id"] for b in brokers))
    same(sum(b["controller"] for b in d), 1, "number of controllers")
    host, port = brokers[0]["name"].rsplit(":", 1)
    b, p = data(f"/broker/{one}"), page(f"/broker/{one}")
    if not here:
        port = str(b["port"])
    same((b["id"], b["host"], b["port"]), (one, host, int(port)))
    for row in ["Host", host], ["Port", port], ["Number of topics", str(len(topics()))]:
        assert row in p.rows, f"no row {row}"
    assert [r for r in p.rows if r[:2] == [T, "3"]], "the topic is missing"
    ask("/broker/98765", status=404)


@check("topics: list, one, with offsets and replicas")
def check_topics_list_one_with():
    same({t["name"]: len(t["partitions"]) for t in data("/topic")}, topics())
    d = data(f"/topic/{T}")
    same(
        [(p["id"], p["firstOffset"], p["size"]) for p in d["partitions"]],
        [(0, 0, 10), (1, 0, 4), (2, 0, 0)],
        "offsets",
    )
    same((d["totalSize"], d["availableSize"], d["preferredReplicaPercent"]), (14, 14, 1.0))
    for p in d["partitions"]:
        same(
            (len(p["replicas"]), len(p["inSyncReplicas"]), p["leader"] in p["replicas"]),
            (replicas, replicas, True),
            "replicas, in sync, leader among them",
        )
    ask(f"/topic/{run}-none", status=404)


@check("topic page: sizes and partitions")
def check_topic_page_sizes_and():
    p = page(f"/topic/{T}")
    for row in (
        ["# of partitions", "3"],
        ["Total size", "14"],
        ["Total available messages", "14"],
        ["Under-replicated partitions", "0"],
    ):
        assert row in p.rows, f"no row {row}"
    same(
        [r[:4] for r in p.rows if len(r) == 10 and r[0].isdigit()],
        [["0", "0", "10", "10"], ["1", "0", "4", "4"], ["2", "0", "0", "0"]],
        "partitions",
    )


@check("topic page: a setting changed at the broker")
def check_topic_page_a_setting():
    a = request(
        44,
        0,
        struct.pack(">ib", 1, 2)
        + string(T)
        + struct.pack(">i", 1)
        + string("retention.ms")
        + b"\0"
        + string("86400000")
        + b"\0",
    )
    same(struct.unpack(">h", a[8:10])[0], 0, "error code of IncrementalAlterConfigs")
    until(lambda: data(f"/topic/{T}")["config"].get("retention.ms"), "86400000")
    assert ["retention.ms", "86400000"] in page(f"/topic/{T}").rows, "the page has no such row"


@check("messages: offsets, and all of a partition, in every compression")
def check_messages_offsets_and_all():
    same(
        [(p["partition"], p["firstOffset"], p["lastOffset"]) for p in data(f"/topic/{T}/messages")],
        [(0, 0, 10), (1, 0, 4), (2, 0, 0)],
    )
    assert "First Offset: 0 Last Offset: 10 Size: 10" in page(f"/topic/{T}/messages").text
    same(
        page(
            f"/topic/{T}/messages?partition=0&offset=0&count=100&keyFormat=DEFAULT&format=DEFAULT"
        ).messages,
        list(record.values()),
        "page",
    )
    d = data(f"/topic/{T}/messages?partition=0&offset=0&count=100")
    same(
        [(None, m["offset"], m["key"], m["headersFormatted"], m["message"]) for m in d],
        list(record.values()),
        "JSON",
    )
    same({m["partition"] for m in d}, {0})
    same(d[0]["headers"], {"codec": "none", "n": "ä"})


@check("messages: from the middle; none at the end or in an empty partition")
def check_messages_from_the_middle():
    same(
        [m["offset"] for m in data(f"/topic/{T}/messages?partition=0&offset=3&count=4")],
        [3, 4, 5, 6],
    )
    same(
        [
            m[1]
            for m in page(
                f"/topic/{T}/messages?partition=0&offset=7&count=2&format=DEFAULT"
            ).messages
        ],
        [7, 8],
    )
    for p, o in (0, 10), (2, 0):
        said = page(f"/topic/{T}/messages?partition={p}&offset={o}&count=5&format=DEFAULT").text
        assert f"No messages found in partition {p} at offset {o}" in said, said[-200:]


@check("messages: null, text, integer, MessagePack; Avro says that it is left out")
def check_messages_null_text_integer():
    def one(offset, format):
        return [
            m[4]
            for m in page(
                f"/topic/{T}/messages?partition=1&offset={offset}&count=1&format={format}&"
                "keyFormat=DEFAULT"
            ).messages
        ]

    same(
        [one(0, "DEFAULT"), one(1, "DEFAULT"), one(2, "INT"), one(3, "MSGPACK")],
        [["empty"], ["plain words"], ["123456789"], ['{"a":1,"b":"zz"}']],
    )
    assert "Avro is not part of this build" in ask(
        f"/topic/{T}/messages?partition=1&offset=1&count=1&format=AVRO", status=500
    )


@check("all messages of a topic, by time")
def check_all_messages_of_a():
    for count, must in ("", 14), ("?count=2", 4):
        d = data(f"/topic/{T}/allmessages{count}")
        same(len(d), must, "number of messages")
        same(d, sorted(d, key=lambda m: m["timestamp"]), "order")
        same(
            sorted(m[:2] for m in page(f"/topic/{T}/allmessages{count}").messages),
            sorted((m["partition"], m["offset"]) for m in d),
            "page",
        )
    assert (
        abs(
            time.time()
            - time.mktime(time.strptime(d[0]["timestamp"], "%Y-%m-%dT%H:%M:%S.%fZ"))
            + time.timezone
        )
        < 600
    ), d[0]["timestamp"]


@check("search: value, key, header, one partition, from a time; a page and JSON")
def check_search_value_key_header():
    def found(text, **more):
        return sorted(
            (m["partition"], m["offset"])
            for m in data(
                f"/topic/{T}/search-messages",
                body={
                    "searchText": text,
                    "maximumCount": 100,
                    "partition": -1,
                    "format": "DEFAULT",
                    "keyFormat": "DEFAULT",
                    "startTimestamp": "1970-01-01T00:00:00.000Z",
                    **more,
                },
            )["messages"]
        )

    same(
        [
            found("W7W"),
            found("key3"),
            found("zstd"),
            found("plain"),
            found("plain", partition=0),
            found("nowhere"),
        ],
        [[(0, 7)], [(0, 3)], [(0, 8), (0, 9)], [(1, 1)], [], []],
    )
    same(
        [
            found("zoë", keys=["key1", "key2"]),
            found("zoë", startTimestamp="2200-01-01T00:00:00.000Z"),
        ],
        [[(0, 1), (0, 2)], []],
    )
    q = (
        f"/topic/{T}/search-messages?partition=-1&startTimestamp=1970-01-01%2000:00:00.000&"
        "maximumCount=100&keyFormat=DEFAULT&format=DEFAULT&searchText="
    )
    same(page(q + "w7w").messages, [(0, *record[7][1:])])
    assert "No messages found containing nowhere" in page(q + "nowhere").text
    assert "Search text" in page(f"/topic/{T}/search-messages").text


@check("a message added through Kafdrop, as kcat reads it")
def check_a_message_added_through():
    p = page(
        f"/topic/{U}/addmessage",
        form={"topic": U, "topicPartition": 0, "key": "k", "value": "from <Kafdrop>, ä"},
    )
    assert [m[1:] for m in p.messages] == [(0, "k", "empty", "from <Kafdrop>, ä")], p.text[-300:]
    same(
        kcat("-C", "-t", U, "-p", "0", "-o", "beginning", "-e", "-q", "-f", "%o %k %s"),
        "0 k from <Kafdrop>, ä",
    )


@check("transactions: committed messages are shown, aborted ones are not")
def check_transactions_committed_messages_are():
    def read(level):
        return kcat(
            "-C",
            "-t",
            U,
            "-p",
            "0",
            "-o",
            "beginning",
            "-e",
            "-q",
            "-f",
            "%o %S\n",
            "-X",
            f"isolation.level=read_{level}",
        ).split("\n")[:-1]

    def shown():
        return data(f"/topic/{U}/messages?partition=0&offset=0&count=100")

    def commit():
        kcat("-P", "-t", U, "-p", "0", "-X", f"transactional.id={run}", text="committed\n")

    commit()
    a = subprocess.Popen(
        ["kcat", "-b", bootstrap, "-P", "-t", U, "-p", "0", "-X", f"transactional.id={run}"],
        stdin=subprocess.PIPE,
        stderr=subprocess.DEVNULL,
    )
    try:
        a.stdin.write((b"x" * 30000 + b"\n") * 2)
        a.stdin.flush()
        until(
            lambda: read("uncommitted")[2:3],
            ["3 30000"],
            "what an open transaction has written",
            20,
        )
        same([m["offset"] for m in shown()], [0, 1], "while the transaction is open: offsets")
    finally:
        a.kill()
        a.wait()
    commit()  # the same id: the broker aborts the open transaction first
    same([f"{m['offset']} {len(m['message'].encode())}" for m in shown()], read("committed"))
    same([m["message"] for m in shown()][1:], ["committed"] * 2)


# partition 0 gets three more messages after the group has read all
lags = [(0, 10, 13, 3), (1, 4, 4, 0)]


@check("a consumer group made with kcat reads the topic")
def check_a_consumer_group_made():
    n = kcat(
        "-G", G, "-X", "auto.offset.reset=earliest", "-e", "-f", "%p %o\n", T, timeout=40
    ).split("\n")
    same(len(n) - 1, 14, "number of messages")


@check("more messages after that")
def check_more_messages_after_that():
    kcat("-P", "-t", T, "-p", "0", text="late\nlate\nlate\n")


@check("consumer group: offsets and lag, JSON and page")
def check_consumer_group_offsets_and():
    d, p = data(f"/consumer/{G}"), page(f"/consumer/{G}")
    same((d["groupId"], [(t["topic"], t["lag"]) for t in d["topics"]]), (G, [(T, 3)]))
    same(
        [
            (p["partitionId"], p["offset"], p["size"], p["lag"])
            for p in d["topics"][0]["partitions"]
        ],
        lags,
    )
    same(
        [[int(c) for c in r] for r in p.rows if len(r) == 5 and r[0].isdigit()],
        [[i, 0, size, offset, lag] for i, offset, size, lag in lags],
        "page",
    )
    assert ["Combined lag", "3"] in p.rows, "the page has no combined lag"


@check("the topic's consumers, JSON and page")
def check_the_topic_s_consumers():
    same([(c["groupId"], c["topics"][0]["lag"]) for c in data(f"/topic/{T}/consumers")], [(G, 3)])
    assert [G, "3"] in page(f"/topic/{T}").rows, "the topic page lacks the group"
    same(data(f"/topic/{U}/consumers"), [], "consumers of the other topic")


@check("a consumer group that does not exist")
def check_a_consumer_group_that():
    said = ask(f"/consumer/{run}-none", status=500)  # Kafdrop's own way to say it
    assert f"No consumer for group {run}-none" in said, why(said)


@check("ACL page")
def check_acl_page():
    assert "Pattern Name Principal Resource Type" in page("/acl").text


@check("ACLs: one made at the broker, or none without an authorizer")
def check_acls_one_made_at():
    data("/acl")
    acl = (
        string(run) + b"\3" + string("User:nobody") + string("*") + b"\3\3"
    )  # a topic's name, literal; READ, ALLOW
    error = struct.unpack(">h", request(30, 1, struct.pack(">ib", 1, 2) + acl)[8:10])[0]
    assert error in (0, 54), f"CreateAcls answers error {error}"  # 54: no authorizer
    must = [] if error else [["TOPIC", run, "LITERAL", "User:nobody", "*", "READ", "ALLOW"]]
    try:
        until(
            lambda: [
                [
                    a[k]
                    for k in (
                        "resourceType",
                        "name",
                        "patternType",
                        "principal",
                        "host",
                        "operation",
                        "permissionType",
                    )
                ]
                for a in data("/acl")
                if a["name"] == run
            ],
            must,
        )
        p = page("/acl")
        same(
            [r for r in p.rows if r[0] == run],
            [[r[1], r[3], r[0], r[2], r[5], r[4], r[6]] for r in must],
            "page",
        )
        if error:
            same((data("/acl"), len(p.rows)), ([], 1))
    finally:
        request(31, 1, struct.pack(">ib", 1, 2) + acl)


@check("topics deleted through Kafdrop")
def check_topics_deleted_through_kafdrop():
    for t in T, U:
        ask(f"/topic/{t}/delete", form={}, status=302)
    until(lambda: {T, U} & set(topics()), set())
    ask(f"/topic/{T}", status=404)


@check("styles, scripts and pictures that the pages name")
def check_styles_scripts_and_pictures():
    assert len(named) > 8, named
    for path in named:
        assert len(ask(path)) > 500, path


@check("every address that Kafdrop has was visited")
def check_every_address_that_kafdrop():
    for c in data("/actuator/mappings")["contexts"].values():
        for m in c["mappings"]["dispatcherServlets"]["dispatcherServlet"]:
            d = m.get("details") or {}
            if (
                not (d.get("handlerMethod") or {}).get("className", "").startswith("kafdrop.")
                or "/error" in d["requestMappingConditions"]["patterns"]
            ):
                continue
            r = d["requestMappingConditions"]
            path, methods, is_json = (
                re.sub(r"\{[^}]*\}", "[^/]+", r["patterns"][0]),
                r["methods"] or ["GET"],
                bool(r["produces"]),
            )
            assert any(
                v[0] in methods and re.fullmatch(path, v[1]) and (v[2] == is_json or v[0] == "POST")
                for v in visited
            ), f"not visited: {r['patterns'][0]} {methods}"


def main():
    global bootstrap, brokers, one, replicas, here
    bootstrap, pages.url = sys.argv[1], sys.argv[2].rstrip("/")
    brokers = cluster()["brokers"]
    ask("/actuator/health")
    one, replicas = brokers[0]["id"], min(3, len(brokers))
    here = ["Bootstrap servers", bootstrap] in page("/").rows
    failed = 0
    for name, function in checks:
        try:
            function()
            print(f"ok      {name}", flush=True)
        except Exception as problem:
            failed += 1
            print(f"FAILED  {name}: {' '.join(repr(problem).split())[:500]}", flush=True)
    print(f"{len(checks) - failed} passed, {failed} failed")
    return failed > 0


if __name__ == "__main__":
    sys.exit(main())
