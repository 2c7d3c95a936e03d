"""A cluster with logins, tokens and ACLs. Every secret begins with "marked"."""
import base64
import functools
import http.server
import json
import re
import ssl
import subprocess
import threading
import time

import pytest

from harness.secured import (
    CLUSTER_ID,
    OWN_STORES,
    RECORDS,
    free_ports,
    launch_traced,
    refusal,
    wait_until_listening,
    write,
)
from harness.web import get

pytestmark = pytest.mark.timeout(240)


def openssl(*words, **more):
    return subprocess.run(["openssl", *words], capture_output=True, check=True, **more).stdout


def base64url(data):
    return base64.urlsafe_b64encode(data).rstrip(b"=").decode()


def jaas(module, **options):
    pairs = " ".join(f'{key}="{value}"' for key, value in options.items())
    return f"org.apache.kafka.common.security.{module}LoginModule required {pairs};"


def bearer(key, **claims):
    now = int(time.time())
    parts = ({"alg": "RS256", "kid": "one"},
             {"sub": "alice", "aud": "log", "iat": now, "exp": now + 600, **claims})
    signed = ".".join(base64url(json.dumps(part).encode()) for part in parts)
    signature = openssl("dgst", "-sha256", "-sign", key, input=signed.encode())
    return f"{signed}.{base64url(signature)}"


class Site:
    """The certificates, keys and nodes of a cluster. `said` collects what its commands print."""

    def __init__(self, place):
        self.place = place
        self.controller, *self.ports, self.metrics = free_ports(4)
        self.issuer, self.forger = (write(place / f"{name}.secret",
                                          openssl("genrsa", "2048").decode())
                                    for name in ("issuer", "forger"))
        self.nodes = []
        self.said = ""

    def login(self, port, user, password, mechanism="SCRAM-SHA-512"):
        token = write(self.place / "token.secret", password)
        text = (f"security.protocol=SASL_SSL\nssl.truststore.location={self.place}/trusted.pem\n"
                f"sasl.mechanism={mechanism}\n"
                f"sasl.jaas.config={jaas('scram.Scram', username=user, password=password)}\n"
                f"sasl.oauthbearer.token.endpoint.url=file:{token}\n")
        return ["-b", f"127.0.0.1:{port}", "--request-timeout", "30000",
                "--command-config", write(self.place / f"{user}.properties", text)]

    def certificate(self, name, subject="/CN=node"):
        """Signed by itself. Returns its store."""
        key, own = self.place / f"{name}.secret", self.place / f"{name}.crt"
        openssl("req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-subj",
                subject, "-passout", "pass:marked-key", "-addext", "subjectAltName=IP:127.0.0.1",
                "-keyout", key, "-out", own)
        with open(self.place / "trusted.pem", "a", encoding="utf-8") as trusted:
            trusted.write(own.read_text())
        return write(self.place / f"{name}.secret", key.read_text() + own.read_text())

    def start(self, cluster, glasslog, keys_url):
        """Controller 0, and brokers 1 and 2, which log in at each other with SCRAM. Sessions last
        a second."""
        self.certificate("old")
        self.certificate("new")
        self.certificate("other", "/CN=other")
        plain = jaas("plain.Plain", username="node", password="marked-plain",
                     user_node="marked-plain")
        scram = jaas("scram.Scram", username="node", password="marked-node")
        trusted = " ".join((self.place / "trusted.pem").read_text().split())
        common = {
            "controller.quorum.voters": f"0@127.0.0.1:{self.controller}",
            "controller.listener.names": "CONTROLLER",
            "listener.security.protocol.map": "CONTROLLER:SASL_PLAINTEXT",
            "connections.max.reauth.ms": 1000,
            "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "super.users": "User:node", "sasl.mechanism.controller.protocol": "PLAIN",
            "listener.name.controller.sasl.enabled.mechanisms": "PLAIN",
            "listener.name.controller.plain.sasl.jaas.config": plain,
            "delegation.token.secret.key": "marked-token-key"}
        broker = {
            "process.roles": "broker", "ssl.keystore.location": self.place / "old.secret",
            "ssl.key.password": "marked-key", "ssl.truststore.certificates": trusted,
            "sasl.enabled.mechanisms": "SCRAM-SHA-512,OAUTHBEARER",
            "sasl.mechanism.inter.broker.protocol": "SCRAM-SHA-512",
            "listener.name.sasl_ssl.scram-sha-512.sasl.jaas.config": scram,
            "sasl.oauthbearer.jwks.endpoint.url": keys_url,
            "sasl.oauthbearer.expected.audience": "log",
            "sasl.oauthbearer.allow.unverified.issuer": "true",
            "transaction.state.log.num.partitions": 1,
            "transaction.state.log.replication.factor": 2}
        own = [{"process.roles": "controller",
                "listeners": f"CONTROLLER://127.0.0.1:{self.controller}"},
               *({**broker, "listeners": f"SASL_SSL://127.0.0.1:{port}"} for port in self.ports)]
        for number, settings in enumerate(own):
            node = cluster.configured({"node.id": number, **common, **settings})
            done = glasslog("storage", "format", "-t", CLUSTER_ID, "-c", node.config_path,
                            "--add-scram=SCRAM-SHA-512=[name=node,password=marked-node]")
            self.said += done.stdout
            metrics = f"127.0.0.1:{self.metrics if number == 1 else 0}"
            self.nodes.append(launch_traced(node, "--metrics", metrics))
        for node in self.nodes:
            wait_until_listening(node)


@pytest.fixture
def site(cluster, glasslog, tmp_path):
    """The running cluster, and the HTTP server with the public key of the issuer."""
    site = Site(tmp_path)
    modulus = openssl("rsa", "-in", site.issuer, "-noout", "-modulus").decode().split("=")[1]
    key = {"kty": "RSA", "kid": "one", "e": "AQAB", "n": base64url(bytes.fromhex(modulus.strip()))}
    write(tmp_path / "keys.json", json.dumps({"keys": [key]}))
    handler = functools.partial(http.server.SimpleHTTPRequestHandler, directory=tmp_path)
    with http.server.HTTPServer(("127.0.0.1", 0), handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            site.start(cluster, glasslog, f"http://127.0.0.1:{server.server_port}/keys.json")
            yield site
        finally:
            server.shutdown()


def check_rights(glasslog, site, admin):
    glasslog("user", "add", "alice", *admin, input="marked-alice\n")
    glasslog("topic", "create", "orders", "--partitions", "2", "--replication-factor", "2", *admin)
    alice = site.login(site.ports[0], "alice", "marked-alice")
    assert "glasslog acl add" in glasslog("produce", "orders", *alice, input="x\n", code=1).stderr
    assert "CLUSTER_AUTHORIZATION_FAILED" in glasslog("acl", "add", "--user", "alice", "--producer",
                                                      "--topic", "*", *alice, code=1).stderr
    site.nodes[1].logged("denying User:alice from 127.0.0.1 Describe on Topic:orders "
                         "for Metadata: no ACL allows it")

    assert "--prefixed" in glasslog("acl", "add", "--user", "alice", "--consumer", "--topic",
                                    "ord*", *admin, code=2).stderr
    glasslog("acl", "add", "--user", "alice", "--consumer", "--topic", "orders", *admin)
    assert "may not write to any topic" in (
        glasslog("produce", "orders", *alice, input="x\n", code=1).stderr)
    glasslog("acl", "remove", "--user", "alice", "--consumer", "--topic", "orders", *admin)
    assert "--command-config" in (
        glasslog("topic", "list", *admin[:2], "--request-timeout", "1000", code=1).stderr)
    glasslog("config", "set", "--user", "bob", "producer_byte_rate=1000", *admin)
    assert re.search("user +1000", glasslog("config", "describe", "--user", "bob", *admin).stdout)

    glasslog("acl", "add", "--user", "alice", "--producer", "--transactional-id", "import", *admin)
    glasslog("acl", "add", "--user", "alice", "--operation", "all", "--topic", "ord", "--prefixed",
             *admin)
    glasslog("topic", "create", "ordinary", *alice)
    glasslog("produce", "orders", "--transactional-id", "import", *alice, input=RECORDS)
    assert glasslog("acl", "list", "--topic", "orders", *admin).stdout == (
        "allow User:alice All on Topic:ord*\n")
    assert glasslog("topic", "list", *alice).stdout.split() == ["orders", "ordinary"]


def check_tokens(glasslog, site):
    """Returns the tokens."""
    good = bearer(site.issuer)
    read = glasslog("consume", "orders", "--from-beginning", "--exit-at-end",
                    *site.login(site.ports[1], "x", good, "OAUTHBEARER")).stdout
    assert len(read) == len(RECORDS)
    unsigned = base64url(b'{"alg":"none"}') + "." + good.split(".")[1] + "."
    bad = [
        unsigned,
        bearer(site.forger),
        *(bearer(site.issuer, **claims)
          for claims in ({"aud": ["other"]}, {"exp": 1.5}, {"nbf": 1e11}, {"sub": 1}))
    ]
    for token in bad:
        flags = site.login(site.ports[1], "x", token, "OAUTHBEARER")
        site.said += glasslog("topic", "list", *flags, code=1).stderr
    assert site.said.count("SASL_AUTHENTICATION_FAILED") == len(bad)
    return [good, *bad]


def check_renewal(glasslog, site, admin):
    def renew(setting, code=0):
        return glasslog("config", "set", "--broker", "1", f"listener.name.sasl_ssl.ssl.{setting}",
                        *admin, code=code).stderr

    assert "another subject" in renew(f"keystore.location={site.place}/other.secret", 1)
    assert "not a file" in renew("keystore.location=/dev/stdin", 1)
    assert "only stores can" in renew("client.auth=none", 1)
    assert "no such listener" in glasslog("config", "set", "--broker", "1",
                                          "listener.name.a.ssl.keystore.location=a", *admin,
                                          code=1).stderr
    site.said += renew("keystore.password=marked-dynamic", 1)
    (site.place / "new.secret").replace(site.place / "old.secret")
    renew(f"keystore.location={site.place}/old.secret")
    site.nodes[1].logged("read the key stores and trust stores again")
    shown = [ssl.get_server_certificate(("127.0.0.1", port)) for port in site.ports]
    assert shown == [(site.place / f"{name}.crt").read_text() for name in ("new", "old")]


def test_a_cluster_with_logins_and_acls_works_and_writes_no_secret(glasslog, site):
    admin = site.login(site.ports[0], "node", "marked-node")

    check_rights(glasslog, site, admin)
    tokens = check_tokens(glasslog, site)
    check_renewal(glasslog, site, admin)
    site.said += glasslog("topic", "list",
                          *site.login(site.ports[0], "marked-as-name", "marked-wrong"),
                          code=1).stderr
    site.said += glasslog("config", "describe", "--broker", "1", "--all", *admin).stdout
    site.said += glasslog("doctor", site.nodes[0].config_path, code=1).stderr
    site.said += get(f"127.0.0.1:{site.metrics}", "/metrics")
    for node in reversed(site.nodes):
        node.stop()

    site.said += "".join(
        glasslog("sim", "trace", "export", node.scratch / "node.trace").stdout
        for node in site.nodes)
    assert "User:alice" in site.said
    folders = [site.place, *(node.scratch for node in site.nodes)]
    written = {
        path: path.read_bytes() for folder in folders for path in folder.rglob("*")
        if path.is_file() and path.suffix not in (".properties", ".secret")
    }
    for name, content in {**written, "output": site.said.encode()}.items():
        for secret in ("marked", *(token.split(".")[1] for token in tokens)):
            assert secret.encode() not in content, name


@pytest.mark.quick
def test_an_installed_node_does_not_open_a_listener_without_logins(glasslog, tmp_path):
    text = f"listeners=PLAINTEXT://127.0.0.1:0,SSL://192.0.2.1:1\n{OWN_STORES}"
    start = functools.partial(refusal, glasslog, tmp_path, text, "--require-logins")

    assert "glasslog.anonymous.listeners=SSL" in start()
    for setting in ("glasslog.anonymous.listeners=SSL", "ssl.client.auth=required"):
        assert "192.0.2.1" in start("--set", setting, code=1)
