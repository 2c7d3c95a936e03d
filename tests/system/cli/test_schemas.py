"""`produce` and `consume` with a schema registry, also a failing or hostile one."""
import json
import os
import re
import shutil
import subprocess
from pathlib import Path

import pytest

from harness.fake_registry import FakeRegistry
from harness.place import ROOT
from harness.programs import Command

pytestmark = pytest.mark.timeout(300)

GOLDEN = ROOT / "tests" / "golden" / "schemas"
PAYMENT = str(GOLDEN / "payment.avsc")
ANA = b'{"id":1,"payer":"Ana"}\n'
ANA_IN_AVRO = b"\0\0\0\0\1\2\6Ana"
LIST = {"type": "record", "name": "List", "fields": [{"name": "next", "type": ["null", "List"]}]}


def framed(number, payload):
    return b"\0" + number.to_bytes(4, "big") + payload


class Topic:
    """Runs commands for one topic. They return standard output, and keep standard error."""

    def __init__(self, node, name):
        self.node, self.name = node, name
        self.errors = ""
        node.run("topic", "create", name, "--partitions", "1")

    def run(self, *arguments, input=b"", **options):
        done = self.node.run(*arguments, input=input, **options)
        self.errors = done.stderr.decode()
        return done.stdout

    def produce(self, lines, *flags, code=0):
        return self.run("produce", self.name, *flags, input=lines, code=code)

    def consume(self, *flags, code=0):
        return self.run("consume", self.name, "--from-beginning", "-e", *flags, code=code)

    def follow(self, spawn, *flags):
        """Starts a consumer that runs until the end of the test."""
        return spawn("consume", self.name, "--from-beginning", *flags, "-b", self.node.address,
                     text=False)


@pytest.fixture(scope="module")
def node(module_cluster, programs):
    programs["glasslog-serde"]  # Without this program, the tests are skipped.
    return module_cluster(config={"group.initial.rebalance.delay.ms": 0})


@pytest.fixture
def topic(node, request):
    return Topic(node, request.node.name)


@pytest.fixture
def registry():
    server = FakeRegistry().start()
    yield server
    server.stop()


@pytest.fixture
def url(registry):
    """The flags that name the registry."""
    return ["--schema-registry", registry.url]


def add(registry, schema, kind="AVRO", subject="other", **more):
    text = schema.read_text() if isinstance(schema, Path) else json.dumps(schema)
    return registry.add(subject, {"schemaType": kind, "schema": text, **more})


@pytest.mark.quick
def test_a_schema_file_is_registered_and_then_found_by_id_and_subject(topic, registry, url):
    report = topic.produce(ANA, *url, "--value-schema", PAYMENT, "--json")
    assert json.loads(report)["value_schema_id"] == 1
    assert "values have Avro schema 1" in topic.errors
    topic.produce(ANA, *url, "--value-schema", "1")
    topic.produce(ANA, *url)
    registry.paths.clear()

    assert topic.consume(*url) == ANA * 3
    assert registry.paths == ["/schemas/ids/1"]


@pytest.mark.quick
def test_without_a_registry_the_id_is_shown_and_a_pipe_gets_the_bytes(topic):
    topic.produce(ANA_IN_AVRO)

    assert topic.consume() == ANA_IN_AVRO + b"\n"
    assert "schema id 1; to decode it, add --schema-registry URL" in topic.errors
    assert topic.consume("--print-schema-ids") == b"[schema 1] 0206416e61\n"
    assert json.loads(topic.consume("--json"))["value_schema_id"] == 1


@pytest.mark.quick
def test_a_terminal_gets_the_id_and_no_raw_bytes(glasslog, topic):
    topic.produce(ANA_IN_AVRO)
    screen, terminal = os.openpty()

    subprocess.run(
        [glasslog.path, "consume", topic.name, "--from-beginning", "-e", "-b", topic.node.address],
        stdout=terminal, stderr=subprocess.DEVNULL, timeout=60, check=True)

    assert os.read(screen, 100) == b"[schema 1] 0206416e61\r\n"


@pytest.mark.quick
def test_keys_tombstones_and_references(topic, registry, url):
    for suffix, kind in (".json", "JSON"), (".proto", "PROTOBUF"):
        name = "address" + suffix
        add(registry, GOLDEN / name, kind, f"a/{name}")
        add(registry, GOLDEN / f"order{suffix}", kind,
                 references=[{"name": name, "subject": f"a/{name}", "version": 1}])

    topic.produce(b'{"id":1}|{"text":"late"}\n{"id":2}|-\n', *url, "--key-schema", "2",
                 "--value-schema", "4", "--proto-message", "Refund.Reason", "--key-separator", "|",
                 "--null-marker", "-")

    records = map(json.loads, topic.consume(*url, "--json").splitlines())
    assert [(one["key"], one["key_schema_id"], one["value"], one.get("value_schema_id"))
            for one in records] == [({"id": 1}, 2, {"text": "late"}, 4), ({"id": 2}, 2, None, None)]


@pytest.mark.quick
def test_a_line_that_does_not_fit_ends_the_input_or_aborts_its_transaction(topic, url):
    lines = ANA + b'{"id":"2","payer":"Bia"}\n' + ANA

    topic.produce(lines, *url, "--value-schema", PAYMENT, code=1)
    assert 'line 2 with schema 1: .id is "2"; expected long\n  correct the line' in topic.errors
    topic.produce(lines, *url, "--transactional-id", "shop", code=1)
    assert "1 record aborted" in topic.errors

    assert topic.consume(*url, "--isolation-level", "read_committed") == ANA


@pytest.mark.quick
def test_produce_explains_each_mistake(topic, registry, url, tmp_path):
    broken = tmp_path / "broken.avsc"
    broken.write_text('{"type": "recrod"}')
    for flags, code, text in [
            (["--value-schema", PAYMENT], 2, "add --schema-registry URL"),
            ([*url, "--value-schema", "payment"], 2, "expected a file .avsc"),
            ([*url, "--value-schema", "missing.avsc"], 2, "missing.avsc"),
            ([*url, "--value-schema", broken], 1, "recrod\n  correct the schema"),
            ([*url, "--value-schema", "9"], 1, "cannot use schema 9"),
            (url, 1, "register a schema with --value-schema FILE"),
            (["--schema-registry", "file:///etc"], 1, "like http://localhost:8081"),
            (["--schema-registry", registry.url + "/v7"], 1, "ends with /apis/ccompat/v7")]:
        topic.produce(ANA, *flags, code=code)
        assert text in topic.errors
    assert registry.schemas == []
    registry.forced = 409, {"error_code": 409, "message": "payer has no default\x1b"}

    topic.produce(ANA, *url, "--value-schema", PAYMENT, code=1)

    assert "incompatible with an earlier version: payer has no default \n  keep" in topic.errors
    assert topic.consume() == b""


@pytest.mark.quick
def test_an_undecodable_record_is_printed_as_hex(topic, registry, url):
    add(registry, Path(PAYMENT))
    topic.produce(b"\n".join(
        [ANA_IN_AVRO[:-1], framed(9, b"a"),
         framed(9, b"b"), b"text", ANA_IN_AVRO]))

    assert topic.consume(*url, code=1) == (
        b'{"hex":"00000000010206416e"}\n'
        b'{"hex":"000000000961"}\n{"hex":"000000000962"}\ntext\n' + ANA)
    assert f"offset 0 of {topic.name}-0 with schema 1: it ends in the middle" in topic.errors
    assert registry.paths.count("/schemas/ids/9") == 1


def test_a_group_commits_nothing_while_the_registry_fails(topic, registry, url):
    topic.produce(ANA * 3, *url, "--value-schema", PAYMENT)
    stopped = FakeRegistry().start()
    stopped.stop()
    registry.forced = 503, {}
    for address, text in [(stopped.url.replace("//",
                                               "//ana:secret@"), f"registry at {stopped.url}"),
                          (registry.url + "/silent", "Timeout"), (registry.url, "HTTP 503")]:
        assert topic.consume("--schema-registry", address, "-g", "g", code=1) == b""
        assert text in topic.errors
    registry.forced = None

    assert topic.consume(*url, "-g", "g") == ANA * 3


def test_a_slow_registry_stops_neither_heartbeats_nor_a_signal(spawn, topic, registry, url):
    topic.produce(b"\n".join(framed(100 + n, b"") for n in range(100)))  # each needs a request
    registry.delay_seconds = 0.2
    consumer = topic.follow(spawn, *url, "-g", "slow", "--session-timeout", "6000",
                            "--print-rebalances")

    lines = [consumer.stdout.readline() for _ in range(50)]
    consumer.terminate()
    lines += consumer.stdout.readlines()

    assert b"lost" not in consumer.stderr.read()
    assert len(lines) < 100
    registry.delay_seconds = 0
    lines += topic.consume(*url, "-g", "slow", code=1).splitlines()
    assert (len(lines), len(set(lines))) == (100, 100)


def test_memory_does_not_grow_with_the_json_of_many_records(spawn, topic, registry, url):
    item = {"type": "record", "name": "R", "fields": [{"name": "a" * 1000, "type": "null"}]}
    add(registry, {"type": "array", "items": item})
    topic.produce((framed(1, b"\xd0\x0f\0") + b"\n") * 100)  # 1000 items
    consumer = topic.follow(spawn, *url)

    printed = sum(len(consumer.stdout.readline()) for _ in range(100))

    peak = re.search(r"VmHWM:\s*(\d+)", Path(f"/proc/{consumer.pid}/status").read_text())
    assert printed > 100_000_000
    # The sanitizers need more memory.
    if not re.search("lib[at]san", Path(f"/proc/{consumer.pid}/maps").read_text()):
        assert int(peak[1]) * 1024 < printed


@pytest.mark.quick
def test_records_before_an_outage_are_printed(topic, registry, url):
    topic.produce(b"text\n" + ANA_IN_AVRO)
    registry.forced = 503, {}

    assert topic.consume(*url, code=1) == b"text\n"


@pytest.mark.quick
def test_hostile_records_and_schemas_do_not_stop_the_consumer(topic, registry, url):
    endless = {"type": "record", "name": "R", "fields": [{"name": "r", "type": "R"}]}
    cycle = [{"name": "a", "subject": "cycle", "version": 1}]
    cases = [(add(registry, LIST), b"\2" * 200 + b"\0", "nested more than 100 deep"),
             (add(registry, LIST), b"\2" * 900_000 + b"\0", "nested too deeply|too large"),
             (add(registry, endless), b"", "nested too deeply|too large"),
             (add(registry,
                  {"type": "array", "items": "null"}), b"\xfe" * 8 + b"\x7f", "too large"),
             (add(registry, {"doc": "a" * 5_000_000}), b"", "more than 4194304 bytes"),
             (add(registry, "A", subject="cycle", references=cycle), b"", "the schema is invalid")]
    records = [framed(number, payload) for number, payload, _ in cases]
    topic.produce(b"\n".join([*records, framed(1, b"\2\0")]))

    *bad, good = map(json.loads, topic.consume(*url, "--json", code=1).splitlines())

    assert [one["value"]["hex"] for one in bad] == [record.hex() for record in records]
    for one, (_, _, error) in zip(bad, cases):
        assert re.search(error, one["value_error"])
    assert good["value"] == {"next": {"next": None}}


@pytest.mark.quick
def test_a_schema_that_crashes_the_child_is_given_up(topic, registry, url):
    add(registry, {"type": "record", "name": "R", "fields": [{"name": "r", "type": "R"}]})
    topic.produce((framed(1, b"") + b"\n") * 20)

    assert len(topic.consume(*url, code=1).splitlines()) == 20
    assert len(registry.paths) == 5


def test_validation_has_a_time_limit(topic, registry, url):
    add(registry, {"pattern": "^(a+)+$"}, "JSON")

    topic.produce(b'"' + b"a" * 60 + b'b"', *url, "--value-schema", "1", code=1)

    assert "it takes too long" in topic.errors


@pytest.mark.quick
def test_a_missing_child_program_is_named(glasslog, topic, url, tmp_path):
    alone = Command(shutil.copy(glasslog.path, tmp_path))
    topic.produce(ANA_IN_AVRO)

    done = alone("consume", topic.name, "--from-beginning", "-e", *url, "-b", topic.node.address,
                 code=1, env={**os.environ, "PATH": "/nowhere"})

    assert "install glasslog-serde beside glasslog" in done.stderr
