"""Three nodes, Kafka Connect, a schema registry and Kafdrop, on their usual ports."""
import json
import os
from pathlib import Path

from confluent_kafka.schema_registry import SchemaRegistryClient
from confluent_kafka.schema_registry.json_schema import JSONSerializer
from confluent_kafka.serialization import MessageField, SerializationContext

from kit import connect, install, java, rest
from kit.cluster import CONTROLLER_DISTANCE
from kit.example import run
from kit.processes import require_free
from kit.registry import Registry

PORTS = {"broker": 9092, "connect": 8083, "registry": 8081, "ui": 9000}
LINES = [f"line {n}" for n in range(200)]
SCHEMA = {"title": "Order", "type": "object", "properties": {"id": {"type": "integer"}}}


def add_options(parser):
    parser.add_argument("--kafdrop", metavar="JAR", type=Path, default=os.environ.get("KAFDROP"),
                        help="the jar of a release of Kafdrop (default: $KAFDROP), for the web UI")
    parser.add_argument("--port-offset", metavar="N", type=int, default=0,
                        help=f"add N to all ports ({', '.join(map(str, PORTS.values()))})")


def choose_ports(options):
    """Fails if one is in use: the checks would otherwise test the server that has it."""
    ports = {part: port + options.port_offset for part, port in PORTS.items()}
    needed = [ports["connect"], ports["registry"]] + ([ports["ui"]] if options.kafdrop else [])
    if not options.bootstrap_server:
        needed += [ports["broker"] + base + i for base in (0, CONTROLLER_DISTANCE) for i in range(3)]
    for port in needed:
        require_free(port)
    return ports


def copy_lines(example, worker, topic):
    """Connect copies a file into `topic`, and the topic into another file."""
    source, copy = example.folder / "in.txt", example.folder / "out.txt"
    example.create_topic(topic, partitions=1)
    source.touch()
    copy.touch()
    worker.create("source",
                  {"connector.class": connect.FILE_SOURCE, "file": str(source), "topic": topic})
    worker.create("sink", {"connector.class": connect.FILE_SINK, "file": str(copy), "topics": topic})

    def append(lines):
        with open(source, "a", encoding="ascii") as file:
            file.writelines(f"{line}\n" for line in lines)
        example.wait("the copy of the file", lambda: lines[-1] in copy.read_text().splitlines())
    append(LINES[:100])
    example.kill_leader(topic)
    append(LINES[100:])
    example.say(f"Connect copies every line that you append to {source} into {copy.name}")
    example.check("lines in the copy", len(set(copy.read_text().splitlines()) & set(LINES)), len(LINES))


def write_order(example, registry, topic):
    example.create_topic(topic, partitions=1)
    serialize = JSONSerializer(json.dumps(SCHEMA), SchemaRegistryClient({"url": registry.url}))
    producer, reader = example.producer(), example.reader(topic)
    producer.produce(topic, serialize({"id": 1}, SerializationContext(topic, MessageField.VALUE)))
    schema_id = int.from_bytes(example.wait("the order", reader.poll)[0].value()[1:5], "big")
    schema = json.loads(rest.call("GET", f"{registry.url}/schemas/ids/{schema_id}")["schema"])
    example.check(f"a record in {topic} has schema id {schema_id}, which the registry resolves to",
                  schema["title"], SCHEMA["title"])


def start_kafdrop(example, registry, port):
    """Returns its address."""
    login = [f"--kafka.propertiesFile={example.secure.file_of('kafdrop')}"] if example.secure else []
    example.start("kafdrop", [
        install.command("java", "default-jdk-headless"), "-Xmx256m", *java.OPTIONS,
        "-jar", example.options.kafdrop.resolve(), f"--kafka.brokerConnect={example.servers}",
        f"--schemaregistry.connect={registry.url}", "--server.address=127.0.0.1",
        f"--server.port={port}", f"--management.server.port={port}", *login], cwd=example.folder)
    url = f"http://127.0.0.1:{port}"
    example.wait("Kafdrop", lambda: rest.probe(f"{url}/actuator/health"), 300)
    return url


def browse(example, url, registry, lines, orders):
    """Kafdrop shows what the other parts have done."""
    wanted = sorted([lines, orders, registry.journal, f"{example.unique('connect')}-config"])
    shown = {topic["name"] for topic in rest.call("GET", f"{url}/topic")}
    example.check("Kafdrop lists", [name for name in wanted if name in shown], wanted)
    records = rest.call("GET", f"{url}/topic/{lines}/messages?partition=0&offset=0&count=3")
    example.check(f"Kafdrop shows in {lines}", [record["message"] for record in records], LINES[:3])
    groups = example.wait("a commit of the sink", lambda: rest.probe(f"{url}/topic/{lines}/consumers"))
    example.check("Kafdrop shows its group", [group["groupId"] for group in groups],
                  [example.unique("connect-sink")])


def main(example):
    ports, jar = choose_ports(example.options), example.options.kafdrop
    if jar and not jar.is_file():
        raise install.Unavailable(f"{jar} is not a file; --kafdrop needs the jar of a release")
    example.start_cluster(ports["broker"])
    plugins = connect.add_plugin(example.folder / "plugins", connect.file_plugin())
    worker = connect.Worker(example, port=ports["connect"], plugin_path=plugins)
    registry = Registry(example, ports["registry"])
    example.say(f"the registry runs at {registry.url}")
    example.say(f"Connect runs at {worker.wait().url}")
    lines, orders = example.unique("lines"), example.unique("orders")
    copy_lines(example, worker, lines)
    write_order(example, registry, orders)
    if not jar:
        example.say("no web UI: download the jar of a release of Kafdrop, and add --kafdrop JAR")
        return
    url = start_kafdrop(example, registry, ports["ui"])
    example.say(f"Kafdrop runs at {url}")
    browse(example, url, registry, lines, orders)


run(main, __doc__, add_options, users=("shop", "connect", "registry", "kafdrop"))
