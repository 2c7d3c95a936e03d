"""Nodes and clients with TLS, as docs/how-to/secure.md describes them."""
import socket
import ssl
import subprocess

import pytest

from harness.place import kcat_command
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
    write,
)
from harness.web import get

pytestmark = pytest.mark.timeout(240)


def is_served(port, certificate=None, version=None):
    context = ssl.create_default_context(cafile=STORES / "ca.pem")
    if certificate:
        context.load_cert_chain(STORES / f"{certificate}.pem")
    if version:
        context.minimum_version = context.maximum_version = version
    try:
        with socket.create_connection(("127.0.0.1", port), SECONDS_MAX) as plain, \
                context.wrap_socket(plain, server_hostname="localhost") as connection:
            connection.sendall(API_VERSIONS)
            return bool(connection.recv(1))
    except OSError:
        return False


def client(folder, ports, more=""):
    """The flags of a client with TLS."""
    text = f"security.protocol=SSL\nssl.truststore.location={STORES}/ca.pem\n{more}"
    return ["-b", ",".join(f"127.0.0.1:{port}" for port in ports), "--request-timeout", "30000",
            "--command-config", write(folder / "client.properties", text)]


def test_each_listener_has_its_own_stores_and_rules(cluster, glasslog, tmp_path):
    plain, tls, mutual = free_ports(3)
    node = new_node(cluster, 1, (
        f"listeners=PLAINTEXT://127.0.0.1:{plain},SSL://127.0.0.1:{tls},"
        f"MUTUAL://127.0.0.1:{mutual}\n"
        "listener.security.protocol.map=MUTUAL:SSL\n"
        f"{OWN_STORES}ssl.client.auth=requested\n"
        "listener.name.mutual.ssl.client.auth=required\n"
        "listener.name.mutual.ssl.enabled.protocols=TLSv1.3\n"
        f"listener.name.mutual.ssl.keystore.location={STORES}/server.jks\n"
        "listener.name.mutual.ssl.keystore.password=senha-\\u00e9\n"))
    wait_until_listening(launch_traced(node, "--reactors", "2"))

    served = {
        name: (is_served(tls, name), is_served(mutual, name))
        for name in (None, "alice", "expired", "stranger")
    }
    assert served == {
        None: (True, False), "alice": (True, True), "expired": (False, False),
        "stranger": (False, False)
    }
    assert [is_served(port, "alice", ssl.TLSVersion.TLSv1_2) for port in (tls, mutual)] == [
        True, False]
    node.logged("on listener MUTUAL: TLS handshake failed")
    glasslog("topic", "list", "-b", f"127.0.0.1:{tls}", "--request-timeout", "500", code=1)

    glasslog("topic", "create", "orders", *client(tmp_path, [tls]))
    subprocess.run(
        kcat_command("-P", "-t", "orders", "-b", f"127.0.0.1:{tls}", "-X", "security.protocol=SSL",
                     "-X", f"ssl.ca.location={STORES}/ca.pem"), input=RECORDS, text=True,
        timeout=SECONDS_MAX, check=True)
    assert glasslog("consume", "orders", "--from-beginning", "--exit-at-end",
                    *client(tmp_path, [tls])).stdout == RECORDS

    shown = glasslog("config", "describe", "--broker", "1", "--all",
                     *client(tmp_path, [tls])).stdout
    node.stop()
    shown += node.log() + glasslog("sim", "trace", "export", node.scratch / "node.trace").stdout
    assert "ssl.client.auth" in shown
    assert "senha" not in shown
    assert b"senha" not in (node.scratch / "node.trace").read_bytes()


def test_a_cluster_without_plain_text_survives_a_crash(cluster, glasslog, tmp_path):
    ports = free_ports(6)
    ports, controllers = ports[:3], ports[3:]
    voters = ",".join(f"{node}@127.0.0.1:{port}" for node, port in enumerate(controllers))
    nodes = []
    for number in range(3):
        node = new_node(cluster, number, (
            "process.roles=broker,controller\n"
            f"controller.quorum.voters={voters}\n"
            f"listeners=SSL://127.0.0.1:{ports[number]},"
            f"CONTROLLER://127.0.0.1:{controllers[number]}\n"
            "controller.listener.names=CONTROLLER\n"
            "listener.security.protocol.map=CONTROLLER:SSL\n"
            "transaction.state.log.num.partitions=1\n"
            "ssl.client.auth=required\n"
            f"{OWN_STORES}"))
        nodes.append(node.format("-t", CLUSTER_ID).launch())
    for node in nodes:
        node.logged("listening on")
    flags = client(tmp_path, ports, f"ssl.keystore.location={STORES}/alice.pem")

    glasslog("topic", "create", "orders", "--partitions", "3", "--replication-factor", "3", *flags)
    glasslog("produce", "orders", "--transactional-id", "import", *flags, input=RECORDS)
    nodes[0].kill()

    read = glasslog("consume", "orders", "--from-beginning", "--exit-at-end", *flags).stdout
    assert sorted(read.splitlines()) == sorted(RECORDS.splitlines())
    assert [is_served(controllers[1], name) for name in (None, "stranger", "alice")] == [
        False, False, True]


@pytest.mark.quick
def test_a_client_rejects_a_broker_that_it_does_not_trust(cluster, glasslog, tmp_path):
    [port] = free_ports(1)
    node = new_node(cluster, 1, (
        f"listeners=PLAINTEXT://127.0.0.1:0,SSL://127.0.0.1:{port}\n"
        f"ssl.keystore.location={STORES}/stranger.pem\n"))
    node.launch()
    node.logged("listening on")

    said = glasslog("topic", "list",
                    *client(tmp_path, [port])[-2:], "-b", f"127.0.0.1:{port}", "--request-timeout",
                    "2000", code=1).stderr

    assert "certificate verify failed" in said
    assert "docs/how-to/secure.md" in said


UNPROTECTED = [
    ("", "listener SSL: TLS needs a key store"),
    (OWN_STORES + "ssl.keystore.password=wrong", "server.p12"),
    (OWN_STORES + "listener.name.ssl.ssl.client.auth=need", "ssl.client.auth is not valid"),
    (OWN_STORES + "ssl.client.auth=required\nssl.truststore.location=", "without a trust store"),
    (OWN_STORES + "ssl.truststore.location=", "nodes could not connect to listener SSL"),
    (OWN_STORES + "advertised.listeners=SSL://elsewhere:1", "hostname mismatch"),
    (OWN_STORES + "listener.name.sll.ssl.client.auth=required", "there is no listener SLL"),
    (OWN_STORES + "listener.name.ssl.client.auth=required", "client.auth is not a setting"),
    (OWN_STORES + "listener.name.ssl.plain.sasl.jaas.config=x", "SSL does not have SASL"),
    (OWN_STORES + "listeners=PLAINTEXT://:0\nssl.client.auth=required", "no listener has TLS"),
    (OWN_STORES + f"ssl.crl.location={STORES}/ca.pem", "revocation lists"),
    (OWN_STORES + "ssl.truststore.certificates=x", "both as a file and as text"),
    (OWN_STORES + "ssl.endpoint.identification.algorithm=none", "algorithm is not valid"),
]


@pytest.mark.parametrize("text, reason", UNPROTECTED, ids=[row[-1] for row in UNPROTECTED])
@pytest.mark.quick
def test_a_node_does_not_start_without_a_protection_that_was_asked_for(
        glasslog, tmp_path, text, reason):
    assert reason in refusal(glasslog, tmp_path, f"listeners=SSL://127.0.0.1:0\n{text}\n")
    assert not (tmp_path / "data").exists()


@pytest.mark.quick
def test_a_client_does_not_fall_back_to_plain_text(glasslog, tmp_path):
    for text in ("security.protocol=TLS", "sasl.mechanism=PLAIN",
                 f"ssl.truststore.location={STORES}/ca.pem"):
        said = glasslog("topic", "list", "--command-config",
                        write(tmp_path / "client.properties", text), code=2).stderr
        assert "security.protocol" in said


@pytest.mark.quick
def test_a_command_without_tls_names_the_option_that_it_lacks(cluster, terminal):
    address = f"127.0.0.1:{free_ports(1)[0]}"
    launch_traced(new_node(cluster, 1, f"listeners=SSL://{address}\n{OWN_STORES}")).logged("listening on")

    for command in "topic list", "quorum describe", "status":
        said = terminal(f"{command} -b {address} --request-timeout 2000", code=1)
        assert "use --command-config FILE" in said.splitlines()[-1]


@pytest.mark.quick
def test_without_the_check_of_host_names_a_node_warns_and_still_checks_the_issuer(cluster, glasslog, tmp_path):
    unchecked = (f"listeners=SSL://127.0.0.2:{free_ports(1)[0]}\n{OWN_STORES}ssl.endpoint.identification.algorithm=\n")

    launch_traced(new_node(cluster, 1, unchecked)).logged("host names are not checked at listener SSL")

    assert "could not connect" in refusal(
        glasslog, tmp_path, f"{unchecked}ssl.truststore.location={STORES}/stranger.pem\n")


@pytest.mark.quick
@pytest.mark.parametrize("store", ["own-key-password.jks\nssl.key.password=another", "java-8.p12", "server.jceks"])
def test_a_node_reads_the_key_stores_that_java_accepts(cluster, store):
    port = free_ports(1)[0]
    node = new_node(cluster, 1, f"listeners=SSL://127.0.0.1:{port}\n{OWN_STORES}ssl.keystore.location={STORES}/{store}\n")

    wait_until_listening(launch_traced(node))

    assert is_served(port)


@pytest.mark.quick
def test_a_trust_store_needs_no_password_for_the_key_in_it(cluster):
    port, store = free_ports(1)[0], f"{STORES}/own-key-password.jks"
    node = new_node(cluster, 1, f"listeners=SSL://127.0.0.1:{port}\nssl.keystore.location={store}\n"
                                f"ssl.keystore.password=secret\nssl.key.password=another\nssl.truststore.location={store}\n")

    wait_until_listening(launch_traced(node))

    assert is_served(port)


@pytest.mark.quick
def test_a_certificate_is_revoked_without_a_restart_even_by_an_outdated_list(cluster, glasslog, tmp_path):
    def openssl(words):
        subprocess.run(["openssl", *words.split()], cwd=tmp_path, check=True, capture_output=True)

    request = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes"
    authority = "ca -config ca.cnf -name own -cert ca.pem -keyfile ca.key -md sha256"
    write(tmp_path / "ca.cnf", "[own]\ndatabase=index\n")
    (tmp_path / "index").touch()
    openssl(f"{request} -subj /CN=own -keyout ca.key -out ca.pem")
    for name in ("bob", "eve"):
        openssl(f"{request} -subj /CN={name} -CA ca.pem -CAkey ca.key -keyout {name}.pem -out {name}.pem")
    openssl(f"{authority} -gencrl -crldays 1 -out crl.pem")
    trusted = write(tmp_path / "trusted.pem", "".join((one / "ca.pem").read_text() for one in (STORES, tmp_path)))
    [port] = free_ports(1)
    node = new_node(cluster, 1, (
        f"listeners=SSL://127.0.0.1:{port}\n{OWN_STORES}ssl.client.auth=requested\n"
        f"ssl.truststore.location={trusted}\nssl.crl.location={tmp_path}/crl.pem\n"))
    wait_until_listening(launch_traced(node))
    assert is_served(port, tmp_path / "eve")

    openssl(f"{authority} -revoke eve.pem")
    openssl(f"{authority} -gencrl -crl_lastupdate 200101000000Z -crl_nextupdate 200102000000Z -out crl.pem")
    glasslog("config", "set", "--broker", "1", f"listener.name.ssl.ssl.truststore.location={trusted}",
             *client(tmp_path, [port]))
    node.logged("read the key stores and trust stores again")

    assert [is_served(port, name) for name in ("alice", tmp_path / "bob", tmp_path / "eve")] == [True, True, False]


@pytest.mark.quick
@pytest.mark.parametrize("dn, san, refused", [
    ("FALSE", "TRUE", "another subject"), ("TRUE", "FALSE", "lacks a host name"), ("TRUE", "TRUE", "")])
def test_a_changed_certificate_is_allowed_in_capital_letters(cluster, glasslog, tmp_path, dn, san, refused):
    """Unlike other settings, those of one listener keep their spelling when the file is read."""
    other = tmp_path / "other.pem"
    subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
                    "-subj", "/CN=other", "-keyout", other, "-out", other], check=True, capture_output=True)
    plain, tls = free_ports(2)
    node = new_node(cluster, 1, (f"listeners=PLAINTEXT://127.0.0.1:{plain},SSL://127.0.0.1:{tls}\n{OWN_STORES}"
                                 f"listener.name.ssl.ssl.allow.dn.changes={dn}\n"
                                 f"listener.name.ssl.ssl.allow.san.changes={san}\n"))
    wait_until_listening(node.launch())

    done = glasslog("config", "set", "--broker", "1", f"listener.name.ssl.ssl.keystore.location={other}",
                    "-b", f"127.0.0.1:{plain}", code=1 if refused else 0)

    assert refused in done.stderr
    if not refused:
        node.logged("read the key stores and trust stores again")
        assert ssl.get_server_certificate(("127.0.0.1", tls)) in other.read_text()


@pytest.mark.quick
def test_the_metrics_say_when_a_certificate_expires(cluster):
    port, http = free_ports(2)
    node = new_node(cluster, 1, f"listeners=SSL://127.0.0.1:{port}\n{OWN_STORES}")
    wait_until_listening(launch_traced(node, "--metrics", f"127.0.0.1:{http}"))
    end = subprocess.check_output(["openssl", "x509", "-in", STORES / "server.pem", "-noout", "-enddate"], text=True)
    seconds = ssl.cert_time_to_seconds(end.strip().removeprefix("notAfter="))

    text = get(f"127.0.0.1:{http}", "/metrics")

    name = "glasslog_certificate_expiry_timestamp_seconds"
    assert f'# TYPE {name} gauge\n{name}{{listener="SSL"}} {seconds}\n' in text
