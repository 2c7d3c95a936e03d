"""One check for each feature. It fails unless the client has really used the feature."""
from judges.batches import decode_batches
from matrix.tap import Tap
from queues import common as queues
from queues import workers
from transactions import common as transactions

from harness import admins, topics
from harness.loads import members
from harness.ports import free_address
from harness.protocol import batches
from harness.secured import CLUSTER_ID
from harness.waiting import eventually

MECHANISMS = ("SCRAM-SHA-256", "SCRAM-SHA-512")
SASL_AUTHENTICATION_FAILED = 58
# The locks are long, so that on a busy machine only a release returns a record to the queue.
CONFIG = {**queues.broker_config(), **transactions.CONFIG, **members.BROKER_CONFIG,
          "group.share.record.lock.duration.ms": 60_000}


def password_of(mechanism):
    """The passwords differ, so that a login with the credential of the other mechanism fails."""
    return f"secret-{mechanism[-3:]}"


class Site:
    """A broker with two listeners: `node.address`, and one behind the proxy `tap`."""

    def __init__(self, cluster, scratch, protocol="PLAINTEXT"):
        self.cluster, self.scratch = cluster, scratch
        self.node = cluster(start=False)
        self.tap = cluster.enter(Tap(free_address()))
        own, controller = f"PLAINTEXT://{self.node.address}", free_address()
        self.node.configure({
            **CONFIG, "node.id": 1, "process.roles": "broker,controller",
            "log.dirs": self.node.data,
            "listeners": f"{own},TAPPED://{self.tap.target},CONTROLLER://{controller}",
            "advertised.listeners": f"{own},TAPPED://{self.tap.address}",
            "listener.security.protocol.map":
                f"PLAINTEXT:PLAINTEXT,TAPPED:{protocol},CONTROLLER:PLAINTEXT",
            "controller.listener.names": "CONTROLLER",
            "controller.quorum.voters": f"1@{controller}",
            "sasl.enabled.mechanisms": ",".join(MECHANISMS) if "SASL" in protocol else None})
        users = [f"--add-scram={name}=[name=alice,password={password_of(name)}]"
                 for name in MECHANISMS]
        self.node.format("-t", CLUSTER_ID, *users).start()

    def topic(self, partitions):
        with admins.connect(self.node.address) as admin:
            return topics.create(admin, topics.unique_name(), partitions)

    def group(self, name, partitions, environment=None):
        group = members.Group(self.scratch, self.node.address, name, partitions)
        group.servers, group.environment = self.tap.address, environment or {}
        return self.cluster.enter(group)

    def batches(self, topic):
        """The batches in the log file of partition 0."""
        stored = batches.each(self.node.data / f"{topic}-0")
        return decode_batches(b"".join(batch.data for batch in stored))


def check_idempotence(site, client):
    """The response for the second of three records is lost, and the client retries."""
    group = site.group("idempotence", 1, {"IDEMPOTENCE": "true"})
    group.join(client, "eager")
    group.exchange()

    site.tap.lose_next_response("Produce")
    group.exchange()
    group.check_works("classic")

    lost, = site.tap.lost
    assert result_of(lost) == (0, 1), "the lost response did not acknowledge offset 1"
    attempts = [one for one in site.tap.of("Produce") if identity_of(one) == identity_of(lost)]
    assert [result_of(one) for one in attempts] == [(0, 1), (0, 1)]
    stored = site.batches(group.topic)
    assert [(batch["baseSequence"], batch["count"]) for batch in stored] == [(0, 1), (1, 1), (2, 1)]
    producer_id, = {batch["producerId"] for batch in stored}
    assert producer_id >= 0


def identity_of(produce):
    """The fields by which a broker detects that a batch is a duplicate."""
    records = produce.request["TopicData"][0]["PartitionData"][0]["Records"]
    batch, = decode_batches(bytes.fromhex(records))
    return batch["producerId"], batch["producerEpoch"], batch["baseSequence"]


def result_of(produce):
    row = produce.response["Responses"][0]["PartitionResponses"][0]
    return row["ErrorCode"], row["BaseOffset"]


def check_transactions(site, client):
    """The client commits two transactions, aborts four, and reads with read_committed."""
    topic = site.topic(2)

    transactions.check_client(client, site.node.address, topic)

    expected = []
    for step in transactions.STEPS:
        expected += ["record", step.split(":")[0]]
    eventually(lambda: [kind_of(batch) for batch in site.batches(topic)] == expected,
               lambda: f"the log does not have {expected}: {site.batches(topic)}")


def kind_of(batch):
    if not batch["transactional"]:
        return "record outside a transaction"
    if not batch["control"]:
        return "record"
    return {"00000000": "abort", "00000001": "commit"}[batch["records"][0]["key"]]


def check_classic_groups(site, client):
    for mode in members.MODES[client]:
        if members.protocol_of(mode) == "classic":
            check_group(site, client, mode)


def check_consumer_groups(site, client):
    check_group(site, client, "consumer")


def check_group(site, client, mode):
    """Two members share the partitions and leave. A third one must not receive their records."""
    group, protocol = site.group(mode, 4), members.protocol_of(mode)
    pair = [group.join(client, mode) for _ in range(2)]
    group.check_works(protocol)
    assert all(member.received for member in pair)

    for member in pair:
        group.leave(member)
    group.wait_until(lambda: group.describe().state.name == "EMPTY", "the group is not empty")

    group.join(client, mode)
    group.check_works(protocol)


def check_share_groups(site, client):
    """Only released records return, also after the consumer has closed its session."""
    name = site.topic(1)
    queues.configure_group(site.node, name)
    workers.produce_batch(site.node, name, workers.VALUES)

    with workers.connect(client, site.scratch, site.tap.address, name) as first:
        workers.acknowledge(first)
        first.stop()
    workers.produce_batch(site.node, name, ["last"])
    with workers.connect(client, site.scratch, site.tap.address, name) as second:
        workers.exchange(second, {4: 1}, {4: "ACCEPT"})
        second.stop()

    queues.Cli(site.node.binary, site.node.address).check_lag(name, 0)
    # A client can hide an error of its session by opening a new one.
    for api in ("ShareFetch", "ShareAcknowledge"):
        assert {one.response["ErrorCode"] for one in site.tap.of(api)} == {0}, api


def check_fetch_sessions(site, client):
    """A record arrives by an incremental Fetch, whose request and response omit idle partitions."""
    group = site.group("sessions", 4)
    member = group.join(client, "eager")
    group.check_works("classic")
    # An empty request shows that the session has the current offsets of all partitions.
    start = len(site.tap.of("Fetch"))
    group.wait_until(lambda: any(not one.request["Topics"] for one in site.tap.of("Fetch")[start:]),
                     "every Fetch request lists partitions")
    start = len(site.tap.of("Fetch"))

    member.send(2)
    group.wait_until(lambda: len(member.received) == 5, "the record does not arrive")

    fetch, = [one for one in site.tap.of("Fetch")[start:]
              if any(row["Records"] for row in partitions_of(one.response["Responses"]))]
    assert fetch.request["SessionEpoch"] > 0
    assert fetch.response["SessionId"] == fetch.request["SessionId"] != 0
    assert partitions_of(fetch.request["Topics"]) == []
    assert [row["PartitionIndex"] for row in partitions_of(fetch.response["Responses"])] == [2]
    assert {one.response["ErrorCode"] for one in site.tap.of("Fetch")} == {0}


def partitions_of(rows):
    return [partition for topic in rows for partition in topic["Partitions"]]


def check_scram(site, client):
    """With each mechanism, a wrong password is rejected, and the right one can write and read."""
    for mechanism in MECHANISMS:
        login = {"SASL_MECHANISM": mechanism, "SASL_USERNAME": "alice"}
        refused = site.group(f"wrong-{mechanism}", 1, {**login, "SASL_PASSWORD": "wrong"})
        group = site.group(mechanism, 1, {**login, "SASL_PASSWORD": password_of(mechanism)})

        site.tap.exchanges.clear()
        stranger = refused.join(client, "eager")
        eventually(lambda: SASL_AUTHENTICATION_FAILED in login_errors(site.tap),
                   lambda: f"the wrong password is not rejected: {stranger}")
        refused.kill(stranger)
        assert {one.api for one in site.tap.exchanges} <= {"ApiVersions", "SaslHandshake",
                                                           "SaslAuthenticate"}

        member = group.join(client, "eager")
        group.check_works("classic")
        group.leave(member)
        assert {one.request["Mechanism"] for one in site.tap.of("SaslHandshake")} == {mechanism}


def login_errors(tap):
    return {one.response["ErrorCode"] for one in tap.of("SaslAuthenticate")}
