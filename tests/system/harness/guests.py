"""Scenarios with guests: the shop of tests/system/guests/programs, with each client library."""
import json
import resource

from harness.place import HERE, install, installed, node_modules, venv_python

PROGRAMS = HERE / "guests" / "programs"


def _python(name):
    return lambda: f"{venv_python()} {PROGRAMS / name}"


def _installed(part, command):
    return lambda: install(part) or command


def _java(name):
    folder = installed() / "guests"
    return _installed("java-shops", f"java -cp '{folder}/lib/*:{folder}/classes' {name}")


# The command of each shop, which takes `sell` or `bill`.
SHOPS = {
    "kcat": _installed("kcat", f"{PROGRAMS}/shop_kcat.sh"),
    "confluent-kafka": _python("shop_confluent.py"),
    "kafka-python": _python("shop_kafka_python.py"),
    "aiokafka": _python("shop_aiokafka.py"),
    "kafkajs": _installed("kafkajs", f"NODE_PATH={node_modules()} node {PROGRAMS}/shop.js"),
    "franz-go": _installed("go-shop", f"{installed()}/guests/go-shop"),
    "java": _java("Shop"),
    "kafka-streams": _java("StreamsShop"),
    "spring-kafka": _java("shop.SpringShop"),
}


def shop(client, orders, gap_ms, topic_settings=""):
    """The lines of a cluster with a till and a billing, which start again after an error."""
    command = SHOPS[client]()
    return f"""cluster brokers 3 controllers 1 min.insync.replicas=2 default.replication.factor=3
topic orders partitions 2 replicas 3 {topic_settings}
guest till "{command} sell" env ORDERS={orders} GAP_MS={gap_ms} retries 1s
guest billing "{command} bill" retries 1s
"""


def report_of(terminal, scenario, *words, code=0):
    """Runs the text of a scenario, and returns its report."""
    (terminal.folder / "guests.scenario").write_text(scenario)
    return json.loads(terminal.stdout("sim run guests.scenario --json", *words, code=code))


def children_cpu_seconds():
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime
