#!/usr/bin/env python3
"""Writes records.json with Confluent's serializers: for each record its schema as they register it,
its value as Glasslog must print it, and its bytes.

Needs: pip install 'confluent-kafka[avro,json,protobuf,schemaregistry]' grpcio-tools"""
import importlib
import json
import subprocess
import sys
import tempfile
from pathlib import Path

from confluent_kafka.schema_registry import Schema, SchemaReference, SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroSerializer
from confluent_kafka.schema_registry.json_schema import JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf.json_format import ParseDict

HERE = Path(__file__).resolve().parent
sys.dont_write_bytecode = True
sys.path.append(str(HERE.parents[1] / "system" / "harness"))
registry = importlib.import_module("fake_registry").FakeRegistry().start()
client = SchemaRegistryClient({"url": registry.url})
records = []

AVRO_ORDER = {
    "id": -2**63, "count": 2**31 - 1, "state": "PAID", "note": 'ação "\0\n', "weight": 0.1,
    "price": 1e+100, "is_gift": True, "time": 1700000000123, "photo": b'\0\xff"a', "code": b"\x80z",
    "history": ["NEW", "PAID"], "labels": {"a": 1, "b": "x"}, "address": {"city": "Natal"}}
PROTOBUF_ORDER = {
    "order_id": "9007199254740993", "state": "PAID", "counts": [1, -1], "prices": {"tea": 2.5},
    "photo": "AP8=", "time": "2023-11-14T22:13:20.123Z", "address": {"city": "São Paulo"}}


def with_address(kind, name, suffix):
    client.register_schema(name, Schema((HERE / f"address{suffix}").read_text(), kind))
    return Schema((HERE / f"order{suffix}").read_text(), kind, [SchemaReference(name, name, 1)])


def add(name, serializer, value, shown, message=""):
    data = serializer(value, SerializationContext(name, MessageField.VALUE))
    schema = registry.schemas[int.from_bytes(data[1:5], "big") - 1]
    references = {one["name"]: registry.schemas[registry.subjects[one["subject"]][0] - 1]["schema"]
                  for one in schema.get("references", [])}
    records.append({"name": name, "type": schema.get("schemaType", "AVRO"), "schema": schema["schema"],
                    "references": references, "message": message, "value": shown, "hex": data.hex()})


def latin1(value):
    return json.loads(json.dumps(value, default=lambda data: data.decode("latin-1")))


def add_avro():
    order = AvroSerializer(client, with_address("AVRO", "people.Address", ".avsc"))
    add("AvroOrder", order, AVRO_ORDER, latin1(AVRO_ORDER))
    for name, schema, value in [("AvroString", '"string"', "key"), ("AvroBytes", '"bytes"', b"\1\xfe"),
                                ("AvroUnion", '["null", "long"]', 300)]:
        add(name, AvroSerializer(client, schema), value, latin1(value))


def add_protobuf(place):
    subprocess.run([sys.executable, "-m", "grpc_tools.protoc", f"-I{HERE}", f"--python_out={place}",
                    "address.proto", "order.proto"], check=True)
    sys.path.append(place)
    shop = importlib.import_module("order_pb2")
    for kind, value in [(shop.Order, PROTOBUF_ORDER), (shop.Refund, {"cents": -5}),
                        (shop.Refund.Reason, {"text": "late"})]:
        add(f"Protobuf{kind.DESCRIPTOR.name}", ProtobufSerializer(kind, client), ParseDict(value, kind()),
            value, kind.DESCRIPTOR.full_name)


add_avro()
with tempfile.TemporaryDirectory() as directory:
    add_protobuf(directory)
json_order = {"address": {"city": "Recife"}, "id": 7}
add("JsonOrder", JSONSerializer(with_address("JSON", "address.json", ".json"), client), json_order,
    json_order)
(HERE / "records.json").write_text("[\n" + ",\n".join(map(json.dumps, records)) + "\n]\n")
