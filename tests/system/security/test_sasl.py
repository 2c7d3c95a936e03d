"""Nodes and clients with SASL, as docs/how-to/secure.md describes them."""
import functools
import socket
import struct
import subprocess

import pytest

from harness.place import kcat_command
from harness.ports import free_address
from harness.secured import (
    API_VERSIONS,
    CLUSTER_ID,
    OWN_STORES,
    RECORDS,
    SECONDS_MAX,
    STORES,
    free_ports,
    launch_traced,
    new_node,
    refusal,
    wait_until_listening,
)

pytestmark = pytest.mark.timeout(240)

LISTENERS = "PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:{},SASL_SSL://127.0.0.1:{}"
USERS = "".join(f"listener.name.{name}.plain.sasl.jaas.config="
                "org.apache.kafka.common.security.plain.PlainLoginModule "
                'required user_alice="marked-1";\n' for name in ("sasl_plaintext", "sasl_ssl"))
PLAIN = "sasl.enabled.mechanisms=PLAIN\n"
SIGNED = "sasl.enabled.mechanisms=OAUTHBEARER\nsasl.oauthbearer.jwks.endpoint.url=file:keys.json\n"


def frame(body):
    return struct.pack(">i", len(body)) + body


def request(key, version, body=b""):
    return frame(struct.pack(">hhih", key, version, 1, -1) + body)


def handshake(version):
    return request(17, version, b"\0\5PLAIN")


def count_responses(port, *frames):
    """Sends all frames at once."""
    received = b""
    with socket.create_connection(("127.0.0.1", port), SECONDS_MAX) as connection:
        connection.sendall(b"".join(frames))
        for count in range(len(frames)):
            while len(received) < 4 or len(received) < 4 + int.from_bytes(received[:4], "big"):
                if not (more := connection.recv(65536)):
                    return count
                received += more
            received = received[4 + int.from_bytes(received[:4], "big"):]
    return len(frames)


@pytest.fixture
def ports():
    """The ports of SASL_PLAINTEXT and SASL_SSL."""
    return free_ports(2)


@pytest.fixture
def node(cluster, ports):
    """A node that knows alice with each mechanism."""
    controller = free_address()
    node = new_node(cluster, 1, (
        f"listeners=CONTROLLER://{controller},{LISTENERS.format(*ports)}\n{OWN_STORES}{USERS}"
        "sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256,SCRAM-SHA-512\n"
        "process.roles=broker,controller\ncontroller.listener.names=CONTROLLER\n"
        "listener.security.protocol.map=CONTROLLER:PLAINTEXT\n"
        f"controller.quorum.voters=1@{controller}\n"))
    users = [f"--add-scram=SCRAM-SHA-{bits}=[name=alice,password=marked-1]" for bits in (256, 512)]
    wait_until_listening(launch_traced(node.format("-t", CLUSTER_ID, *users), "--reactors", "2"))
    return node


def kcat(port, mechanism, password, *words, **more):
    settings = (f"sasl.mechanism={mechanism}", "sasl.username=alice", f"sasl.password={password}",
                "security.protocol=SASL_SSL", f"ssl.ca.location={STORES}/ca.pem")
    command = kcat_command("-b", f"127.0.0.1:{port}", *(f"-X{one}" for one in settings), *words)
    return subprocess.run(command, capture_output=True, text=True, timeout=SECONDS_MAX,
                          check=False, **more)


def test_kcat_gets_in_only_with_the_right_password_which_is_never_written(node, ports):
    for mechanism in ("PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"):
        run = functools.partial(kcat, ports[1], mechanism)
        assert run("marked-1", "-P", "-t", mechanism, input=RECORDS).returncode == 0
        assert run("marked-1", "-C", "-e", "-t", mechanism).stdout == RECORDS
        assert "Invalid username or password" in run("marked-2", "-C", "-e", "-t", mechanism).stderr

    node.stop().logged("rejecting the login from 127.0.0.1")
    for path in node.scratch.rglob("*"):
        if path.is_file() and path != node.config_path:
            assert b"marked-" not in path.read_bytes(), path


@pytest.mark.quick
def test_no_request_is_served_before_the_login(node, ports):
    metadata = request(3, 1, bytes(4))
    right, wrong = frame(b"\0alice\0marked-1"), frame(b"\0alice\0marked-2")

    for frames, count in (((metadata, ), 0), ((request(36, 0, right), metadata),
                                              0), ((API_VERSIONS, handshake(1), metadata), 2),
                          ((handshake(1), request(36, 0, wrong), request(36, 0, right), metadata),
                           2), ((handshake(0), wrong, metadata), 1), ((handshake(0), metadata), 1),
                          ((handshake(1), request(36, 0, right), metadata),
                           3), ((handshake(0), right, metadata), 3)):
        assert count_responses(ports[0], *frames) == count, frames


UNPROTECTED = [
    ("", "SASL has no mechanism"),
    ("sasl.enabled.mechanisms=GSSAPI", "GSSAPI is not supported"),
    (PLAIN, "PLAIN has no users"),
    (PLAIN + USERS.replace('";', ""), "plain.sasl.jaas.config"),
    (PLAIN + USERS.replace("marked-1", "marked-\\user"), "malformed"),
    (PLAIN + USERS.replace("alice=", "alice=\n"), "is not a setting"),
    (PLAIN + USERS + "sasl.server.callback.handler.class=Own", "is not supported"),
    (PLAIN + USERS + "inter.broker.listener.name=SASL_SSL", "sasl.mechanism.inter.broker.protocol"),
    ("sasl.enabled.mechanisms=OAUTHBEARER", "OAUTHBEARER has no keys"),
    (SIGNED, "would not check the audience"),
    (SIGNED + "sasl.oauthbearer.expected.audience=log", "would not check the issuer"),
]


@pytest.mark.parametrize("text, reason", UNPROTECTED, ids=[row[-1] for row in UNPROTECTED])
@pytest.mark.quick
def test_a_node_does_not_start_without_a_protection_that_was_asked_for(
        glasslog, tmp_path, text, reason):
    listeners = f"listeners={LISTENERS.format(0, 0)}\n{OWN_STORES}"
    said = refusal(glasslog, tmp_path, listeners + text)
    assert reason in said
    assert "marked-" not in said
