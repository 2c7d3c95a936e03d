"""Which client has which feature. tests/results/clients.tsv publishes the same table.

A cell is TESTED, or the evidence from the client's source that it lacks the feature. The evidence
holds for the version in the row, so read the source again when you change a pinned version.
"""
from typing import NamedTuple

TESTED = None
FEATURES = ("idempotence", "transactions", "classic groups", "consumer groups", "share groups",
            "fetch sessions", "SCRAM")
NO_HEARTBEAT = "never sends ConsumerGroupHeartbeat"
NO_SHARE_FETCH = "never sends ShareFetch"


class Client(NamedTuple):
    name: str
    program: str  # its name in harness/loads/members.py
    version: str
    pin: tuple  # a file of tests/system, and the text that precedes the version in it
    tier: str
    cells: tuple  # in the order of FEATURES


# The Go clients run in the tier soak, because they need a newer Go than Debian 12 has.
CLIENTS = (
    Client("Java", "java", "4.3.1", ("pom.xml", "<kafka.version>"), "full",
           (TESTED, TESTED, TESTED, TESTED, TESTED, TESTED, TESTED)),
    Client("librdkafka", "confluent", "2.16.2", ("requirements.txt", "confluent-kafka=="), "full",
           (TESTED, TESTED, TESTED, TESTED, TESTED,
            "rdkafka_fetcher.c always sends the session epoch -1", TESTED)),
    Client("franz-go", "franz-go", "1.22.4", ("members/go/go.mod", "franz-go v"), "soak",
           (TESTED, TESTED, TESTED, TESTED, TESTED, TESTED, TESTED)),
    Client("sarama", "sarama", "1.62.0", ("members/sarama/go.mod", "sarama v"), "soak",
           (TESTED, TESTED, TESTED, NO_HEARTBEAT, NO_SHARE_FETCH,
            "consumer.go always sends the session epoch -1", TESTED)),
    Client("kafka-go", "kafka-go", "0.4.51", ("members/kafka-go/go.mod", "kafka-go v"), "soak",
           ("protocol/record_v2.go always writes the producer id -1",
            "its batches have no producer id, and read.go discards the aborted transactions",
            TESTED, NO_HEARTBEAT, NO_SHARE_FETCH, "fetch.go always sends the session epoch -1",
            TESTED)),
    Client("kafka-python", "kafka-python", "3.0.13", ("requirements.txt", "kafka-python=="), "full",
           (TESTED, TESTED, TESTED, NO_HEARTBEAT, NO_SHARE_FETCH, TESTED, TESTED)),
    Client("aiokafka", "aiokafka", "0.15.0", ("requirements.txt", "aiokafka=="), "full",
           (TESTED, TESTED, TESTED, NO_HEARTBEAT, NO_SHARE_FETCH,
            "protocol/fetch.py always sends the session epoch -1", TESTED)),
    Client("kafkajs", "kafkajs", "2.2.4", ("members/package.json", '"kafkajs": "'), "full",
           (TESTED, TESTED, TESTED, NO_HEARTBEAT, NO_SHARE_FETCH,
            "protocol/requests/fetch/index.js has the session epoch -1, and no caller sets it",
            TESTED)),
)


def published():
    """The lines of tests/results/clients.tsv below its head."""
    rows = [("client", "tier", *FEATURES)]
    rows += [(f"{client.name} {client.version}", client.tier,
              *("tested" if cell is TESTED else "lacks it" for cell in client.cells))
             for client in CLIENTS]
    return "".join("\t".join(row) + "\n" for row in rows)
