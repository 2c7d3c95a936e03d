"""A table of PostgreSQL is followed into MongoDB by Kafka Connect and Debezium."""
import json
import random
from collections import Counter
from pathlib import Path

import servers

from kit import connect, install, java
from kit.example import run
from kit.traffic import traffic

HERE = Path(__file__).parent
ROWS_AT_START = 1000
CITIES = ["Recife", "São Paulo", "Belém", "Curitiba", None]
JSON = {"key.converter": "org.apache.kafka.connect.json.JsonConverter",
        "value.converter": "org.apache.kafka.connect.json.JsonConverter",
        "key.converter.schemas.enable": "false", "value.converter.schemas.enable": "false"}


def add_options(parser):
    parser.add_argument("--changes", type=int, default=3000,
                        help="how many inserts, updates and deletes (default: 3000)")


def source_config(port, prefix):
    return {
        **JSON,
        "connector.class": "io.debezium.connector.postgresql.PostgresConnector",
        "database.hostname": "127.0.0.1", "database.port": port,
        "database.user": "shop", "database.dbname": "postgres",
        "plugin.name": "pgoutput",
        "table.include.list": "public.customers",
        "topic.prefix": prefix,
        "exactly.once.support": "required",
    }


def sink_config(uri, topic):
    return {
        **JSON,
        "connector.class": "com.mongodb.kafka.connect.MongoSinkConnector",
        "connection.uri": uri, "database": "shop", "collection": "customers",
        "topics": topic,
        # Turns each event into a replacement or a deletion by primary key: a repetition is harmless.
        "change.data.capture.handler":
            "com.mongodb.kafka.connect.sink.cdc.debezium.rdbms.postgres.PostgresHandler",
    }


def plan_changes(count):
    """(Debezium's letter for the operation, SQL, parameters); each changes exactly one row."""
    dice, ids, changes = random.Random(1), list(range(1, ROWS_AT_START + 1)), []
    for new_id in range(ROWS_AT_START + 1, ROWS_AT_START + 1 + count):
        operation = dice.choice("cuud") if ids else "c"
        if operation == "c":
            ids.append(new_id)
            changes.append(("c", "INSERT INTO customers VALUES (%s, %s, %s, 0)",
                            (new_id, f"customer {new_id}", dice.choice(CITIES))))
        elif operation == "u":
            changes.append(("u", "UPDATE customers SET city = %s, points = points + 10 WHERE id = %s",
                            (dice.choice(CITIES), dice.choice(ids))))
        else:
            changes.append(("d", "DELETE FROM customers WHERE id = %s",
                            (ids.pop(dice.randrange(len(ids))),)))
    return changes


def create_table(database):
    database.execute("CREATE TABLE customers (id int PRIMARY KEY, name text, city text, points int)")
    database.execute("INSERT INTO customers SELECT id, 'customer ' || id, 'Recife', 0 "
                     "FROM generate_series(1, %s) AS id", (ROWS_AT_START,))


def check_topic(example, worker, topic, changes):
    """Every change is in the topic once. A record without a value follows each deletion."""
    expected = Counter(r=ROWS_AT_START) + Counter(operation for operation, _, _ in changes)
    reader = example.reader(topic)
    example.wait("all changes in the topic", lambda: worker.tasks("postgres") and
                 len(reader.poll()) >= expected.total() + expected["d"], 300)
    events = [json.loads(record.value()) for record in reader.records if record.value()]
    for event in [event for event in events if event["op"] == "u"][:1]:
        example.say(f"an event: {json.dumps({key: event[key] for key in ('op', 'after')})}")
    example.check("events by kind (r: snapshot, c: insert, u: update, d: delete)",
                  {kind: sum(event["op"] == kind for event in events) for kind in "rcud"},
                  {kind: expected[kind] for kind in "rcud"})


def check_collection(example, worker, database, collection):
    rows = database.execute("SELECT * FROM customers ORDER BY id").fetchall()

    def documents():
        return [{"id": document.pop("_id")["id"], **document}
                for document in collection.find().sort("_id")]
    example.wait("the collection to equal the table",
                 lambda: worker.tasks("mongodb") and documents() == rows, 300)
    example.say(f"a document: {collection.find_one({'points': {'$gt': 10}})}")
    example.check("documents, each equal to its row", collection.count_documents({}), len(rows))


def main(example):
    psycopg, pymongo = install.modules("database-drivers", HERE / "requirements.txt",
                                       "psycopg", "pymongo")
    plugin_path = example.folder / "plugins"
    for name in ("debezium", "mongodb"):
        connect.add_plugin(plugin_path, java.libraries(f"connect-{name}", HERE / f"{name}.xml"))
    port, uri = servers.start_postgres(example), servers.start_mongodb(example)
    example.say(f"PostgreSQL runs at 127.0.0.1:{port}, MongoDB at {uri}")
    example.start_cluster()
    prefix = example.unique("shop")
    topic = f"{prefix}.public.customers"
    example.create_topic(topic)
    # The jar of MongoDB's connector has no manifest of plugins, so the worker must scan its classes.
    worker = connect.Worker(example, plugin_path=plugin_path,
                            settings={"plugin.discovery": "hybrid_warn"}).wait()
    example.say(f"Kafka Connect runs at {worker.url}")

    collection = pymongo.MongoClient(uri).shop.customers
    with psycopg.connect(host="127.0.0.1", port=port, user="shop", dbname="postgres", autocommit=True,
                         row_factory=psycopg.rows.dict_row) as database:
        def apply(changes):
            for _, statement, parameters in changes:
                database.execute(statement, parameters)

        create_table(database)
        worker.create("postgres", source_config(port, prefix))
        worker.create("mongodb", sink_config(uri, topic))
        example.wait("the snapshot", lambda: worker.tasks("postgres") and worker.tasks("mongodb")
                     and collection.count_documents({}) == ROWS_AT_START)
        example.say(f"the snapshot has copied the {ROWS_AT_START} rows that the table already had")

        changes = plan_changes(max(example.options.changes, 100))
        example.say(f"the shop makes {len(changes)} changes, in plain SQL")
        with traffic(apply, changes, seconds=8):
            example.wait("an update in MongoDB", lambda: collection.find_one({"points": 10}))
            example.kill_leader(topic)
        check_topic(example, worker, topic, changes)
        check_collection(example, worker, database, collection)


run(main, __doc__, add_options)
