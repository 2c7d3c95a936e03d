"""Avro, JSON Schema and Protobuf records through Confluent's Python serializers.

    registry_check.py BOOTSTRAP URL write|read FILE

The variable CLIENT has more settings of librdkafka, one in each line.
"""

import json
import os
import sys
import time

from confluent_kafka import Consumer, Producer
from confluent_kafka.admin import AdminClient, NewTopic
from confluent_kafka.schema_registry import Schema, SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.error import SchemaRegistryError
from confluent_kafka.schema_registry.json_schema import JSONDeserializer, JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf.struct_pb2 import Struct

AVRO1 = json.dumps({"type": "record", "name": "Order", "fields": [{"name": "id", "type": "long"}]})
AVRO2 = json.dumps(
    {
        "type": "record",
        "name": "Order",
        "fields": [
            {"name": "id", "type": "long"},
            {"name": "note", "type": "string", "default": "-"},
        ],
    }
)
BAD = json.dumps({"type": "record", "name": "Order", "fields": [{"name": "id", "type": "string"}]})
JSON = json.dumps(
    {
        "$schema": "http://json-schema.org/draft-07/schema#",
        "title": "Order",
        "type": "object",
        "properties": {"id": {"type": "integer"}},
        "required": ["id"],
    }
)


def struct(i):
    s = Struct()
    s["id"] = i
    return s


def write(settings, registry, file):
    """Registers and changes schemas, and produces. `file` gets the name of the topic."""
    t = f"orders-{int(time.time())}"
    json.dump(t, open(file, "w"))
    admin = AdminClient(settings)
    admin.create_topics([NewTopic(t, 1)])[t].result()
    registry.set_compatibility(f"{t}-value", "BACKWARD")
    kinds = [
        ("avro", AvroSerializer(registry, AVRO1), lambda i: {"id": i}),
        ("avro", AvroSerializer(registry, AVRO2), lambda i: {"id": i, "note": "n"}),
        (
            "json",
            JSONSerializer(
                JSON, registry, conf={"subject.name.strategy": lambda c, r: f"{t}-json"}
            ),
            lambda i: {"id": i},
        ),
        (
            "protobuf",
            ProtobufSerializer(
                Struct,
                registry,
                {
                    "use.deprecated.format": False,
                    "subject.name.strategy": lambda c, r: f"{t}-protobuf",
                },
            ),
            struct,
        ),
    ]
    p, n = Producer(settings), 0
    for kind, serialize, make in kinds:
        for _ in range(50):
            p.produce(
                t,
                serialize(make(n), SerializationContext(t, MessageField.VALUE)),
                headers={"kind": kind},
            )
            n += 1
    assert p.flush(30) == 0
    try:
        registry.register_schema(f"{t}-value", Schema(BAD, "AVRO"))
        sys.exit("an incompatible schema was taken")
    except SchemaRegistryError as e:
        print(
            f"incompatible schema refused: HTTP {e.http_status_code}, code {e.error_code}; "
            f"{n} records written"
        )


def read_back(settings, registry, file):
    """All records must be readable with a registry that has been restarted."""
    t = json.load(open(file))
    read = {
        "avro": AvroDeserializer(registry, AVRO2),
        "json": JSONDeserializer(JSON, schema_registry_client=registry),
        "protobuf": ProtobufDeserializer(Struct, {"use.deprecated.format": False}),
    }  # with the registry given: Apicurio 3.3.3 answers 500 to ?format=serialized
    c = Consumer({**settings, "group.id": t, "auto.offset.reset": "earliest"})
    c.subscribe([t])
    got, end = [], time.time() + 60
    while len(got) < 200 and time.time() < end:
        m = c.poll(1)
        if m is None or m.error():
            continue
        v = read[m.headers()[0][1].decode()](m.value(), SerializationContext(t, MessageField.VALUE))
        got.append(int(v["id"]))
    c.close()
    ok = got == list(range(200)) and registry.get_latest_version(f"{t}-value").version == 2
    print(json.dumps({"test": "registry", "records": len(got), "pass": ok}))
    sys.exit(not ok)


def main():
    bootstrap, url, what, file = sys.argv[1:]
    settings = {
        "bootstrap.servers": bootstrap,
        **dict(s.split("=", 1) for s in os.environ.get("CLIENT", "").split("\n") if "=" in s),
    }
    (write if what == "write" else read_back)(settings, SchemaRegistryClient({"url": url}), file)


if __name__ == "__main__":
    main()
