"""Reports about consoles and UIs that decode records with a schema registry.

They are tried on `glasslog consume`. The tools of Apache Kafka have no such decoder.
"""
import json
import runpy

import pytest
from reports import console

from harness import place
from harness.protocol.requests import Peer, batch

pytestmark = pytest.mark.manual

FAKE_REGISTRY = place.HERE / "harness" / "fake_registry.py"


def decoded(site, kind, schema, payload, references=None):
    """The JSON value that is printed for a record. references: {name: schema}."""
    if site.node.is_kafka:
        pytest.skip("its tools have no decoder")
    registry = runpy.run_path(str(FAKE_REGISTRY))["FakeRegistry"]().start()
    try:
        for name, text in (references or {}).items():
            registry.add(name, {"schemaType": kind, "schema": text})
        number = registry.add("value", {"schemaType": kind, "schema": schema, "references": [
            {"name": name, "subject": name, "version": 1} for name in references or ()]})
        topic = site.topic()
        Peer(site.node).produce(topic, batch([(None, b"\0" + number.to_bytes(4, "big") + payload)]))
        with console.consumer(site, topic, "--from-beginning", "--max-messages", "1",
                              "--schema-registry", registry.url) as command:
            assert command.finish() == 0, command.errors()[:300]
            return json.loads(command.lines()[0])
    finally:
        registry.stop()


def test_well_known_protobuf_imports_are_decoded(site):
    """console#1184: Debezium's Protobuf imports `confluent/type/decimal.proto` and
    `google/type/date.proto`, which are not in the registry.

    https://github.com/redpanda-data/console/issues/1184
    """
    schema = """syntax = "proto3";
        import "confluent/type/decimal.proto"; import "google/type/date.proto";
        message Value {
          confluent.type.Decimal price = 1
              [(confluent.field_meta) = { params: [{ key: "scale", value: "2" }] }];
          google.type.Date day = 2;
        }"""
    value = decoded(site, "PROTOBUF", schema, bytes.fromhex("00 0a07 0a0107 1004 1802 1202 1005"))
    assert value == {"price": {"value": "Bw==", "precision": 4, "scale": 2},
                     "day": {"year": 0, "month": 5, "day": 0}}, f"printed as {json.dumps(value)}"


def test_a_nested_message_after_a_map_is_decoded(site):
    """schema-registry#2359: the index of a nested Protobuf message that is declared after a map, as
    Java counts it.

    https://github.com/confluentinc/schema-registry/pull/2359
    """
    schema = """syntax = "proto3";
        message Order { map<string, string> labels = 1; message Note { string text = 1; } }"""
    value = decoded(site, "PROTOBUF", schema, b"\4\0\0" + b"\x0a\4late")
    assert value == {"text": "late"}, f"printed as {json.dumps(value)}"


def test_a_union_with_a_referenced_record_is_decoded(site):
    """kcat#277: an Avro union whose branch is a record of another subject.

    https://github.com/edenhill/kcat/issues/277
    """
    def record(name, field, kind):
        return json.dumps({"type": "record", "namespace": "shop", "name": name,
                           "fields": [{"name": field, "type": kind}]})
    value = decoded(site, "AVRO", record("Order", "payer", ["shop.Payer"]), b"\0\6Ana",
                    {"shop.Payer": record("Payer", "name", "string")})
    assert value == {"payer": {"name": "Ana"}}, f"printed as {json.dumps(value)}"
