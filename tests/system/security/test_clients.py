"""Client libraries and Kafka's tools, on a node with every way to log in."""

import re
import subprocess

import pytest
from judges.security import clients
from security.node import JAVA, SecureNode, make_world

from harness import place, tools

pytestmark = pytest.mark.manual
TOOLS = {**tools.CLASSES, "delegation-tokens": "org.apache.kafka.tools.DelegationTokenCommand"}
ADMIN = f'{JAVA}.plain.PlainLoginModule required username="admin" password="admin-secret";'


@pytest.fixture(scope="module")
def world(tmp_path_factory):
    return make_world(tmp_path_factory.mktemp("world"))


@pytest.fixture
def node(cluster, world):
    started = cluster(kind=SecureNode, world=world)
    yield started
    started.check_alive()


@pytest.mark.parametrize("library", clients.CLIENTS)
@pytest.mark.parametrize(("listener", "mechanism"), clients.WAYS)
def test_only_a_user_with_a_login_and_rights_can_write_and_read(node, listener, mechanism, library):
    def outcome(user, password, certificate):
        certificate = certificate if listener == clients.MTLS else None
        return clients.CLIENTS[library](node, listener, mechanism, user, password, certificate)

    clients.prepare(node)

    assert outcome("alice", "alice-secret", "alice") == "ok"
    assert "authoriz" in outcome("bob", "bob-secret", "bob").lower()
    if mechanism != "OAUTHBEARER":
        refusal = outcome("alice", "wrong", "stranger")
        assert refusal != "ok"
        assert "authoriz" not in refusal.lower().replace("unauthorized", "")


def test_kafkas_tools_manage_acls_users_and_tokens(node):
    def tool(name, expected, *words, login=ADMIN):
        config = node.scratch / "tool.properties"
        mechanism = "PLAIN" if login == ADMIN else "SCRAM-SHA-512"
        config.write_text(
            f"security.protocol=SASL_PLAINTEXT\nsasl.mechanism={mechanism}\n"
            + f"sasl.jaas.config={login}\n"
        )
        command = place.java_command(
            TOOLS[name],
            "--bootstrap-server",
            f"127.0.0.1:{node.port('SASL_PLAINTEXT')}",
            "--command-config",
            config,
            *" ".join(words).split(),
        )
        said = subprocess.run(
            command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False
        ).stdout
        found = re.search(expected, said)
        assert found, f"kafka-{name} {words[0]}: {said}"
        return found

    carol = f'{JAVA}.scram.ScramLoginModule required username="carol" password="secret";'
    user = "--entity-type users --entity-name carol"
    tool(
        "acls",
        "Adding ACLs",
        (
            "--add --allow-principal User:carol --producer --topic pay --resource-pattern-type "
            "prefixed"
        ),
    )
    tool(
        "acls",
        "User:carol, host=\\*, operation=WRITE",
        "--list --topic payroll --resource-pattern-type match",
    )
    tool("configs", "Completed", "--alter --add-config SCRAM-SHA-512=[password=secret]", user)
    tool("configs", "Completed", "--alter --add-config producer_byte_rate=1024", user)
    tool("configs", "(?s)producer_byte_rate=1024.*SCRAM-SHA-512", "--describe", user)
    token = tool(
        "delegation-tokens",
        r"(\S{22}) +(\S{88}) ",
        "--create --max-life-time-period -1",
        login=carol,
    )
    as_token = (
        f'{JAVA}.scram.ScramLoginModule required username="{token[1]}" password="{token[2]}" '
        'tokenauth="true";'
    )
    tool("topics", "Created topic", "--create --topic payroll", login=as_token)
    tool(
        "delegation-tokens",
        "New expiry date",
        f"--renew --renew-time-period -1 --hmac {token[2]}",
        login=carol,
    )
    tool("delegation-tokens", re.escape(token[1]), "--describe --owner-principal User:carol")
    tool(
        "delegation-tokens",
        "New expiry date",
        f"--expire --expiry-time-period -1 --hmac {token[2]}",
        login=carol,
    )
    tool("topics", "Authentication failed", "--list", login=as_token)
    tool("acls", "^$", "--remove --force --topic pay --resource-pattern-type prefixed")
    tool("topics", "Authorization failed|denied", "--create --topic payday", login=carol)
