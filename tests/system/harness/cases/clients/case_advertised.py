"""The broker responds to a request with default values in every API version that it advertises."""
import importlib.machinery
import importlib.util
import json
import struct

from harness import place, wire
from harness.outcome import check, say

PRODUCE = 0
# Kafka advertises Produce from version 0 for old clients, but rejects 0 to 2.
FIRST_PRODUCE = 3
DESCRIBE_ACLS = 29
ADD_PARTITIONS_TO_TXN = 24


def body(key, version):
    """What a request must say besides the defaults. Without it Kafka itself gives no answer (acks
    0, no transaction at all) or closes the connection (the undefined resource type 0)."""
    if key == PRODUCE:
        return {"Acks": 1}
    if key == DESCRIBE_ACLS:
        any_acl = {"ResourceTypeFilter": 1, "Operation": 1, "PermissionType": 1}
        return any_acl | ({"PatternTypeFilter": 1} if version > 0 else {})
    if key == ADD_PARTITIONS_TO_TXN and version > 3:
        return {"Transactions": [{"TransactionalId": "interop"}]}
    return {}


SECONDS = 10


def run(session):
    schema = load_schema(session.scratch)
    with session.broker() as broker:
        advertised = wire.api_versions(broker.address)
        problems = []
        asked = 0
        for key, (low, high) in sorted(advertised.items()):
            check(key in schema.requests, f"the broker advertises the unknown API key {key}")
            for version in range(max(low, FIRST_PRODUCE if key == PRODUCE else 0), high + 1):
                asked += 1
                problem = ask(schema, broker.address, key, version)
                if problem:
                    problems.append(f"{schema.api(key)} v{version}: {problem}")
        broker.check_alive()
    say(f"  {asked} versions of {len(advertised)} APIs asked")
    check(not problems, f"{len(problems)} of {asked} advertised versions do not work:\n  "
                        + "\n  ".join(problems))


def load_schema(scratch):
    """A codec for the messages of Kafka 4.3, with the changes of 4.4."""
    facts = place.facts()
    messages = {one["name"]: one for name in ("messages.json", "changes-4.4.json")
                for one in json.loads((facts / "reference" / name).read_text())}
    (scratch / "messages.json").write_text(json.dumps(list(messages.values())))
    return load_codec(facts / "tools" / "kafka-wire-decode").Schema(str(scratch / "messages.json"))


def load_codec(path):
    """Imports a Python program without the suffix .py as a module."""
    loader = importlib.machinery.SourceFileLoader("kafka_wire_decode", str(path))
    module = importlib.util.module_from_spec(importlib.util.spec_from_loader(loader.name, loader))
    loader.exec_module(module)
    return module


def ask(schema, address, key, version):
    """None, or what is wrong with the response to a request with default values."""
    message = schema.encode_request(key, version, body(key, version), corr=4711)
    try:
        answer = wire.ask(address, struct.pack(">i", len(message)) + message, SECONDS)
    except TimeoutError:
        return f"no answer within {SECONDS} s to {message.hex()}"
    if answer is None:
        return f"the connection was closed on {message.hex()}"
    try:
        decoded = schema.decode_response(answer, key, version)
    except Exception as problem:  # the decoder may raise anything on wrong bytes
        return f"{problem}, in the answer {answer[:200].hex()} to {message.hex()}"
    if decoded["header"]["correlationId"] != 4711:
        return f"correlation id {decoded['header']['correlationId']} instead of 4711"
    if decoded["left"]:
        return f"{decoded['left']} bytes left of the answer {answer[:200].hex()}"
    return None
