"""A schema registry accepts a compatible change, and refuses one that would break readers."""
import json

from confluent_kafka.schema_registry import SchemaRegistryClient
from confluent_kafka.schema_registry.error import SchemaRegistryError
from confluent_kafka.serialization import MessageField, SerializationContext
from formats import FORMATS, avro, compile_order

from kit.cluster import glasslog
from kit.example import run
from kit.processes import Failure
from kit.registry import Registry

ITEMS = ("tea", "coffee", "cocoa")
ORDERS = [{"id": n, "item": ITEMS[n % 3], "cents": 250 + n} for n in range(1, 201)]
EARLY, LATE = ORDERS[:100], ORDERS[100:]  # before and after the change of the schema
COUPON = {"coupon": "WELCOME"}
INCOMPATIBLE = 409


class Topic:
    """The orders in one format. The registry counts their schemas under the subject TOPIC-value."""

    def __init__(self, example, format_name):
        self._example = example
        self.name = example.unique(f"orders-{format_name}")
        self.context = SerializationContext(self.name, MessageField.VALUE)
        example.create_topic(self.name, partitions=1)

    def write(self, codec, orders):
        """Returns the bytes of the first record."""
        values = [codec[0](order, self.context) for order in orders]
        producer = self._example.producer()
        for value in values:
            producer.produce(self.name, value)
        self._example.wait("acknowledgements", lambda: producer.flush(0.1) == 0)
        return values[0]

    def read(self, codec):
        records = self._example.reader(self.name).read_all()
        return [codec[1](record.value(), self.context) for record in records]

    def consume(self, registry):
        """What `glasslog consume` prints. It has no schema of its own, only the registry's."""
        secure = self._example.secure
        login = ["--command-config", secure.file_of("billing")] if secure else []
        command = self._example.start(f"consume-{self.name}", [
            glasslog(), "consume", self.name, "--from-beginning", "--exit-at-end",
            "--bootstrap-server", self._example.servers, "--schema-registry", registry.url, *login])
        self._example.wait("glasslog consume", command.has_ended)
        command.check()
        return [json.loads(line) for line in command.output().splitlines() if line.startswith("{")]


def describe(value):
    data = value[5:].decode() if value[5:6] == b"{" else value[5:].hex(" ")
    return f"magic {value[0]}, schema id {int.from_bytes(value[1:5], 'big')}, then {data}"


def try_incompatible(topic, client):
    """The HTTP status with which the registry refuses a producer whose cents are a string."""
    try:
        topic.write(avro(client, "order-incompatible.avsc"), [{**ORDERS[0], **COUPON, "cents": "2.51"}])
    except SchemaRegistryError as error:
        return error.http_status_code
    return None


def check_orders(example, what, found, expected):
    wrong = [order for order, wanted in zip(found, expected) if order != wanted]
    example.check(what, wrong or len(found), len(expected))


def main(example):
    compile_order()  # if protoc is missing, fail before the long start of the registry
    example.start_cluster()
    registry = Registry(example, example.options.port)
    example.say(f"the registry runs at {registry.url}, "
                f"and keeps its data in the topic {registry.journal}")
    client = SchemaRegistryClient({"url": registry.url})
    topics = {name: Topic(example, name) for name in FORMATS}
    example.say(f"a record has the id of its schema, not the schema. This is {EARLY[0]}:")
    for name, topic in topics.items():
        example.say(f"  {name:9}{describe(topic.write(FORMATS[name](client), EARLY))}")

    example.kill_leader(registry.journal)
    orders, with_coupon = topics["avro"], [{**order, **COUPON} for order in LATE]
    try:
        first = orders.write(avro(client, "order-with-coupon.avsc"), with_coupon)
    except SchemaRegistryError as error:
        raise Failure(f"the registry refuses order-with-coupon.avsc: {error}") from error
    example.say(f"a new field with a default is accepted: {describe(first)}")
    example.check("cents as a string are refused, with HTTP status", try_incompatible(orders, client),
                  INCOMPATIBLE)

    example.say("kill -9 of the registry; it starts again, and has only the topic to recover from")
    registry.kill_and_restart()
    client = SchemaRegistryClient({"url": registry.url})  # the old one has cached the schemas
    example.check("versions of the Avro schema", client.get_versions(f"{orders.name}-value"), [1, 2])
    example.check("cents as a string are still refused", try_incompatible(orders, client), INCOMPATIBLE)
    check_orders(example, "orders that an old consumer reads, without the coupon",
                 orders.read(avro(client)), ORDERS)
    check_orders(example, "orders that a new consumer reads, the old ones with the default",
                 orders.read(avro(client, "order-with-coupon.avsc")),
                 [{**order, "coupon": ""} for order in EARLY] + with_coupon)
    for name in ("json", "protobuf"):
        check_orders(example, f"orders in {name}", topics[name].read(FORMATS[name](client)), EARLY)

    for name, topic in topics.items():
        printed = topic.consume(registry)
        check_orders(example, f"orders in {name} that glasslog consume --schema-registry decodes",
                     printed, EARLY + with_coupon if topic is orders else EARLY)
        example.say(f"  the last one is {json.dumps(printed[-1])}")


run(main, __doc__, lambda parser: parser.add_argument(
    "--port", type=int, help="the port of the registry (default: a free one)"),
    users=("shop", "registry", "billing"))
