"""Follows "Change the nodes' password" in docs/how-to/secure.md."""
import pytest

from harness.secured import CLUSTER_ID, free_ports, write
from harness.waiting import eventually

pytestmark = pytest.mark.timeout(240)


def jaas(user):
    return f'org.apache.kafka.common.security.scram.ScramLoginModule required username="{user}" password="{user}-1";'


def login_of_nodes(user):
    return {"listener.name.sasl_plaintext.scram-sha-512.sasl.jaas.config": jaas(user)}


def super_users(*names):
    """The controllers' listener has no logins here."""
    return {"super.users": ";".join(f"User:{name}" for name in ("ANONYMOUS", "admin", *names))}


def start_nodes(cluster, ports):
    voters = dict(enumerate(free_ports(3), 1))
    nodes = []
    for number, port in enumerate(ports, 1):
        node = cluster.configured({
            "node.id": number, "process.roles": "broker,controller",
            "listeners": f"SASL_PLAINTEXT://127.0.0.1:{port},CONTROLLER://127.0.0.1:{voters[number]}",
            "controller.quorum.voters": ",".join(f"{one}@127.0.0.1:{at}" for one, at in voters.items()),
            "controller.listener.names": "CONTROLLER", "inter.broker.listener.name": "SASL_PLAINTEXT",
            "listener.security.protocol.map": "SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT",
            "sasl.enabled.mechanisms": "SCRAM-SHA-512", "sasl.mechanism.inter.broker.protocol": "SCRAM-SHA-512",
            "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            **login_of_nodes("node"), **super_users("node")})
        users = [f"--add-scram=SCRAM-SHA-512=[name={name},password={name}-1]" for name in ("node", "admin")]
        nodes.append(node.format("-t", CLUSTER_ID, *users).launch())
    for node in nodes:
        node.logged("listening on")
    return nodes


def test_the_nodes_change_their_user_while_all_replicas_take_writes(cluster, glasslog, tmp_path):
    ports = free_ports(3)
    nodes = start_nodes(cluster, ports)
    login = write(tmp_path / "admin.properties",
                  f"security.protocol=SASL_PLAINTEXT\nsasl.mechanism=SCRAM-SHA-512\nsasl.jaas.config={jaas('admin')}\n")

    def admin(*words, **more):
        return glasslog(*words, "-b", ",".join(f"127.0.0.1:{port}" for port in ports), "--command-config", login,
                        **more)

    def wait_until_healthy():
        eventually(lambda: admin("status", code=None).returncode == 0, lambda: admin("status", code=None).stdout)

    def write_through_each_node():
        wait_until_healthy()
        admin("elect", "--all")
        admin("produce", "orders", "--round-robin", "--delivery-timeout", "20000", input="a\nb\nc\n")

    def restart_each_with(settings):
        for node in nodes:
            node.stop()
            assert "cannot log in" not in node.log() and "denying" not in node.log()
            node.configure(settings)
            node.launch().logged("listening on")
            write_through_each_node()

    wait_until_healthy()
    admin("topic", "create", "orders", "--replica-assignment", "1:2:3,2:3:1,3:1:2", "--config", "min.insync.replicas=3")

    admin("user", "add", "node2", "--mechanism", "SCRAM-SHA-512", input="node2-1\n")
    restart_each_with(super_users("node", "node2"))
    restart_each_with(login_of_nodes("node2"))
    admin("user", "remove", "node")

    write_through_each_node()
    assert not any("cannot log in" in node.log() or "denying" in node.log() for node in nodes)
    assert "node2" in (users := admin("user", "list").stdout.split()) and "node" not in users
