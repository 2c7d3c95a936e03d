"""ACLs and logins among brokers in ZooKeeper mode, set up as the guides of Kafka 2 and 3 do it."""
import json
import os

import pytest

from harness.ports import free_port
from harness.secured import OWN_STORES, write
from harness.zookeeper.zookeeper_server import Server

pytestmark = [pytest.mark.quick, pytest.mark.timeout(300)]

JAAS = """KafkaServer {
    org.apache.kafka.common.security.scram.ScramLoginModule required username="broker" password="broker-word";
    org.apache.kafka.common.security.plain.PlainLoginModule required user_admin="admin-word" user_ana="ana-word";
};"""
SETTINGS = {
    "sasl.enabled.mechanisms": "PLAIN,SCRAM-SHA-256", "security.inter.broker.protocol": "SASL_PLAINTEXT",
    "sasl.mechanism.inter.broker.protocol": "SCRAM-SHA-256", "super.users": "User:admin",
    "authorizer.class.name": "kafka.security.authorizer.AclAuthorizer", "zookeeper.session.timeout.ms": 6000}
DENIED = "AUTHORIZATION_FAILED"


def entry(user, operation, permission="Allow"):
    return {"principal": f"User:{user}", "permissionType": permission, "host": "*", "operation": operation}


def acls(*entries):
    return json.dumps({"version": 1, "acls": entries})


class Site:
    """Two brokers. Their own user has only ClusterAction, which is all that Kafka's brokers need."""

    def __init__(self, cluster, terminal):
        self.terminal, self.server = terminal, cluster(kind=Server)
        self.zk = self.server.zk
        jaas = write(terminal.folder / "jaas", JAAS)
        self.environment = {**os.environ, "KAFKA_OPTS": f"-Xmx1g -Djava.security.auth.login.config={jaas}"}
        terminal(f"kafka-configs --zookeeper {self.server.address} --alter --user broker "
                 "--add-config SCRAM-SHA-256=[password=broker-word]")
        self.zk("create", "-p", "/kafka-acl/Cluster/kafka-cluster", acls(entry("broker", "ClusterAction")))
        self.brokers = []
        for number in (1, 2):
            address = f"127.0.0.1:{free_port()}"
            self.brokers.append(cluster.configured({**SETTINGS, "broker.id": number, "listeners": f"SASL_PLAINTEXT://{address}",
                                                    "zookeeper.connect": self.server.address}))
            self.brokers[-1].launch(self.environment).logged("listening on")
            self.brokers[-1].address = address

    def user(self, name, number=0):
        """A terminal whose commands log in as this user, and begin at this broker."""
        logged_in = self.terminal.at(self.brokers[number].address)
        logged_in.flags += [f"--command-property={one}" for one in (
            "security.protocol=SASL_PLAINTEXT", "sasl.mechanism=PLAIN",
            f"sasl.username={name}", f"sasl.password={name}-word")]
        return logged_in


@pytest.fixture
def site(cluster, terminal):
    return Site(cluster, terminal)


def test_acls_are_stored_as_kafka_stores_them_and_apply_on_every_broker(site):
    admin, ana = site.user("admin", 1), site.user("ana")
    admin("topic create payments --replica-assignment 1:2,2:1 --config min.insync.replicas=2")
    assert DENIED in ana("produce payments", input="x\n", code=1)

    admin("acl add --user ana --operation Write --topic pay --prefixed")
    admin("acl add --user ana --operation Read --topic payments")

    stored = site.zk("get", "/kafka-acl-extended/prefixed/Topic/pay")
    assert json.loads(stored) == json.loads(acls(entry("ana", "Write")))
    assert site.zk("get", "/kafka-acl-changes/acl_changes_0000000000") == "TOPIC:payments\n"
    for number in (0, 1):
        site.user("admin", number).soon("Read", "acl list")
        ana(f"produce payments --partition {number}", input="x\n")

    admin("acl remove --user ana --operation Write --topic pay --prefixed")

    assert site.zk("ls", "/kafka-acl-extended/prefixed/Topic") == ""
    for number in (0, 1):
        ana.soon(DENIED, f"produce payments --partition {number}", input="x\n", code=None)
    assert "cannot store" in admin("acl add --user ana --operation Read --group a/b", code=1)


def test_the_client_id_of_a_broker_opens_nothing(site):
    assert DENIED in site.user("ana")("topic create t --client-id 1-to-controller", code=1)
    assert DENIED in site.user("ana")(
        "acl add --user ana --operation All --cluster --client-id 1-to-controller", code=1)


def test_an_empty_list_of_acls_denies_nothing(site):
    site.user("admin")("topic create orders --replica-assignment 1")
    site.zk("create", "/kafka-acl/Topic/orders", acls())
    site.zk("create", "--sequential", "/kafka-acl-changes/acl_changes_", "TOPIC:orders")

    site.user("admin")("acl add --user ana --operation All --topic *")

    site.user("ana").soon("orders", "topic list")


@pytest.mark.parametrize("entries", [[entry("ana", "Read", "Denny")],
                                     [entry("bob", "Read"), json.dumps(entry("ana", "Read", "Deny"))]])
def test_acls_that_cannot_be_read_admit_nobody(site, entries):
    site.user("admin")("topic create secret --replica-assignment 1")
    site.user("admin")("acl add --user ana --operation All --topic *")
    site.user("ana").soon("secret", "topic list")

    site.zk("create", "/kafka-acl/Topic/secret", acls(*entries))
    site.zk("create", "--sequential", "/kafka-acl-changes/acl_changes_", "TOPIC:secret")

    site.user("ana").soon(DENIED, "topic describe secret", code=None)
    site.brokers[0].stop()
    assert site.brokers[0].launch(site.environment).process.wait(60) == 1
    assert "/kafka-acl/Topic/secret" in site.brokers[0].log_tail(1)


def test_a_cluster_without_acls_does_not_open_a_protected_topic(cluster, terminal):
    broker = cluster.configured({"authorizer.class.name": SETTINGS["authorizer.class.name"],
                                 "allow.everyone.if.no.acl.found": "true",
                                 "zookeeper.connect": cluster(kind=Server).address})
    broker.launch().logged("listening on")
    anybody = terminal.at(broker.address)
    anybody("topic create secret")

    anybody("acl add --user ana --operation All --topic secret")

    anybody.soon(DENIED, "topic describe secret", code=None)
    assert DENIED in anybody("topic delete secret", code=1)


PLAIN_MODULE = "org.apache.kafka.common.security.plain.PlainLoginModule required"


@pytest.mark.parametrize(("modules", "code"), [
    (f'{PLAIN_MODULE} user_bob="b"; {PLAIN_MODULE} user_ana="a";', 0),
    ('org.apache.kafka.common.security.scram.ScramLoginModule required username="ana" password="a" user_ana="a";', 1)])
def test_plain_admits_the_users_of_all_its_modules_and_no_others(cluster, terminal, modules, code):
    address, jaas = f"127.0.0.1:{free_port()}", write(terminal.folder / "jaas", f"KafkaServer {{ {modules} }};")
    broker = cluster.configured({"listeners": f"PLAINTEXT://127.0.0.1:{free_port()},SASL_PLAINTEXT://{address}",
                                 "sasl.enabled.mechanisms": "PLAIN,SCRAM-SHA-256",
                                 "zookeeper.connect": cluster(kind=Server).address})

    broker.launch({**os.environ, "KAFKA_OPTS": f"-Djava.security.auth.login.config={jaas}"}).logged("listening on")

    terminal.at(address)("topic list", *(f"--command-property={one}" for one in (
        "security.protocol=SASL_PLAINTEXT", "sasl.mechanism=PLAIN", "sasl.username=ana", "sasl.password=a")), code=code)


def test_tls_among_brokers_does_not_apply_to_zookeeper(cluster):
    stores = dict(line.split("=") for line in OWN_STORES.splitlines())
    broker = cluster.configured({**stores, "listeners": f"SSL://127.0.0.1:{free_port()}",
                                 "zookeeper.connect": f"{cluster(kind=Server).address}/kafka"})

    broker.launch().logged("listening on")
