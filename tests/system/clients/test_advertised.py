"""The broker responds to a request with default values in every API version that it advertises."""
import struct

import pytest
from judges.codec import Schema

from harness.protocol import wire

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


SECONDS = 30


@pytest.mark.quick
def test_every_advertised_version_gets_a_response(cluster):
    schema, broker = Schema(has_changes=True), cluster.any_broker()
    problems = []
    for key, (low, high) in sorted(wire.api_versions(broker.address).items()):
        assert key in schema.requests, f"the broker advertises the unknown API key {key}"
        for version in range(max(low, FIRST_PRODUCE if key == PRODUCE else 0), high + 1):
            if problem := ask(schema, broker.address, key, version):
                problems.append(f"{schema.api(key)} v{version}: {problem}")
    broker.check_alive()
    assert not problems, "\n".join(problems)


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
