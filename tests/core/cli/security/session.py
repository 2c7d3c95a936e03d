#!/usr/bin/env python3
"""session.py GLASSLOG: nodes and clients with TLS, SASL and ACLs, as docs/security.md describes them."""
import base64
import functools
import http.server
import json
import shutil
import socket
import ssl
import struct
import subprocess
import sys
import tempfile
import threading
import time
import unittest
import urllib.request
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[3] / "interop"))
from suite.ports import free_port  # noqa: E402

PROGRAM = sys.argv.pop(1)
STORES = Path(__file__).resolve().parents[3] / "golden/security"
API_VERSIONS = struct.pack(">ihhih", 10, 18, 0, 1, -1)
SECONDS_MAX = 60
OWN_STORES = (f"ssl.keystore.location={STORES}/server.p12\nssl.keystore.password=secret\n"
              f"ssl.truststore.location={STORES}/ca.pem\n")
RECORDS = "".join(f"{i} {'x' * 100}\n" for i in range(20_000))


def free_ports(count):
    return [free_port() for _ in range(count)]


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


class NodeTest(unittest.TestCase):
    def setUp(self):
        self.place = Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, self.place)

    def write(self, name, text):
        (self.place / name).write_text(text)
        return self.place / name

    def glasslog(self, *words, code=0, **more):
        done = subprocess.run([PROGRAM, *words], capture_output=True, text=True, timeout=SECONDS_MAX, check=False, **more)
        self.assertEqual(done.returncode, code, done.stderr)
        return done.stderr if code else done.stdout

    def client(self, ports, more=""):
        text = f"security.protocol=SSL\nssl.truststore.location={STORES}/ca.pem\n{more}"
        return ["-b", ",".join(f"127.0.0.1:{port}" for port in ports), "--request-timeout", "30000",
                "--command-config", self.write("client.properties", text)]

    def configure(self, node, text):
        return self.write(f"{node}.properties", f"node.id={node}\nlog.dirs={self.place}/data{node}\n{text}")

    def start(self, node, *flags):
        with open(self.place / f"{node}.log", "w", encoding="utf-8") as log:
            process = subprocess.Popen([PROGRAM, "broker", self.place / f"{node}.properties", *flags], stderr=log)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        return process

    def wait_for_log(self, node, words):
        limit = time.monotonic() + SECONDS_MAX
        while words not in (log := (self.place / f"{node}.log").read_text()):
            self.assertLess(time.monotonic(), limit, log)
            time.sleep(0.05)
        return log


class TlsTest(NodeTest):
    def test_each_listener_has_its_own_stores_and_rules(self):
        plain, tls, mutual = free_ports(3)
        self.configure(1, f"listeners=PLAINTEXT://127.0.0.1:{plain},SSL://127.0.0.1:{tls},MUTUAL://127.0.0.1:{mutual}\n"
                          f"listener.security.protocol.map=MUTUAL:SSL\n{OWN_STORES}ssl.client.auth=requested\n"
                          "listener.name.mutual.ssl.client.auth=required\nlistener.name.mutual.ssl.enabled.protocols=TLSv1.3\n"
                          f"listener.name.mutual.ssl.keystore.location={STORES}/server.jks\n"
                          "listener.name.mutual.ssl.keystore.password=senha-\\u00e9\n")
        node = self.start(1, "--reactors", "2", "--trace", self.place / "node.trace")
        self.assertNotIn("without effect", self.wait_for_log(1, "listening on"))

        served = {name: (is_served(tls, name), is_served(mutual, name)) for name in (None, "alice", "expired", "stranger")}
        self.assertEqual(served, {None: (True, False), "alice": (True, True), "expired": (False, False), "stranger": (False, False)})
        self.assertEqual([is_served(port, "alice", ssl.TLSVersion.TLSv1_2) for port in (tls, mutual)], [True, False])
        self.wait_for_log(1, "on listener MUTUAL: TLS handshake failed")
        self.glasslog("topic", "list", "-b", f"127.0.0.1:{tls}", "--request-timeout", "500", code=1)

        self.glasslog("topic", "create", "orders", *self.client([tls]))
        subprocess.run(["kcat", "-P", "-t", "orders", "-b", f"127.0.0.1:{tls}", "-X", "security.protocol=SSL",
                        "-X", f"ssl.ca.location={STORES}/ca.pem"], input=RECORDS, text=True, timeout=SECONDS_MAX, check=True)
        self.assertEqual(self.glasslog("consume", "orders", "--from-beginning", "--exit-at-end", *self.client([tls])), RECORDS)

        shown = self.glasslog("config", "describe", "--broker", "1", "--all", *self.client([tls]))
        node.terminate()
        self.assertEqual(node.wait(), 0)
        shown += (self.place / "1.log").read_text() + self.glasslog("sim", "trace", "export", self.place / "node.trace")
        self.assertIn("ssl.client.auth", shown)
        self.assertNotIn("senha", shown)
        self.assertNotIn(b"senha", (self.place / "node.trace").read_bytes())

    def test_a_cluster_without_plain_text_survives_a_crash(self):
        ports = free_ports(6)
        ports, controllers = ports[:3], ports[3:]
        voters = ",".join(f"{node}@127.0.0.1:{port}" for node, port in enumerate(controllers))
        for node in range(3):
            config = self.configure(node, f"process.roles=broker,controller\ncontroller.quorum.voters={voters}\n"
                                    f"listeners=SSL://127.0.0.1:{ports[node]},CONTROLLER://127.0.0.1:{controllers[node]}\n"
                                    "controller.listener.names=CONTROLLER\nlistener.security.protocol.map=CONTROLLER:SSL\n"
                                    f"transaction.state.log.num.partitions=1\nssl.client.auth=required\n{OWN_STORES}")
            self.glasslog("storage", "format", "-t", "MDEyMzQ1Njc4OWFiY2RlZg", "-c", config)
        nodes = [self.start(node) for node in range(3)]
        for node in range(3):
            self.wait_for_log(node, "listening on")
        client = self.client(ports, f"ssl.keystore.location={STORES}/alice.pem")

        self.glasslog("topic", "create", "orders", "--partitions", "3", "--replication-factor", "3", *client)
        self.glasslog("produce", "orders", "--transactional-id", "import", *client, input=RECORDS)
        nodes[0].kill()

        read = self.glasslog("consume", "orders", "--from-beginning", "--exit-at-end", *client)
        self.assertEqual(sorted(read.splitlines()), sorted(RECORDS.splitlines()))
        self.assertEqual([is_served(controllers[1], name) for name in (None, "stranger", "alice")], [False, False, True])

    def test_a_client_rejects_a_broker_that_it_does_not_trust(self):
        [port] = free_ports(1)
        self.configure(1, f"listeners=PLAINTEXT://127.0.0.1:0,SSL://127.0.0.1:{port}\nssl.keystore.location={STORES}/stranger.pem\n")
        self.start(1)
        self.wait_for_log(1, "listening on")

        said = self.glasslog("topic", "list", *self.client([port])[-2:], "-b", f"127.0.0.1:{port}", "--request-timeout", "2000", code=1)

        self.assertIn("certificate verify failed", said)
        self.assertIn("docs/security.md", said)

    def test_a_node_does_not_start_without_a_protection_that_was_asked_for(self):
        for text, reason in (("", "listener SSL: TLS needs a key store"),
                             (OWN_STORES + "ssl.keystore.password=wrong", "server.p12"),
                             (OWN_STORES + "listener.name.ssl.ssl.client.auth=need", "ssl.client.auth is not valid"),
                             (OWN_STORES + "ssl.client.auth=required\nssl.truststore.location=", "without a trust store"),
                             (OWN_STORES + "ssl.truststore.location=", "nodes could not connect to listener SSL"),
                             (OWN_STORES + "advertised.listeners=SSL://elsewhere:1", "hostname mismatch"),
                             (OWN_STORES + "listener.name.sll.ssl.client.auth=required", "there is no listener SLL"),
                             (OWN_STORES + "listener.name.ssl.client.auth=required", "client.auth is not a setting"),
                             (OWN_STORES + "listener.name.ssl.plain.sasl.jaas.config=x", "SSL does not have SASL"),
                             (OWN_STORES + "listeners=OUTSIDE://:0\nssl.client.auth=required", "no listener has TLS"),
                             (OWN_STORES + "ssl.truststore.certificates=x", "both as a file and as text"),
                             (OWN_STORES + "ssl.endpoint.identification.algorithm=", "cannot be disabled")):
            config = self.configure(1, f"listeners=SSL://127.0.0.1:0\n{text}\n")
            self.assertIn(reason, self.glasslog("broker", config, code=2))
            self.assertFalse((self.place / "data1").exists())

    def test_a_client_does_not_fall_back_to_plain_text(self):
        for text in ("security.protocol=TLS", "sasl.mechanism=PLAIN", f"ssl.truststore.location={STORES}/ca.pem"):
            said = self.glasslog("topic", "list", "--command-config", self.write("client.properties", text), code=2)
            self.assertIn("security.protocol", said)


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


class SaslTest(NodeTest):
    LISTENERS = "listeners=PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:{},SASL_SSL://127.0.0.1:{}\n" + OWN_STORES
    USERS = "".join(f"listener.name.{name}.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule "
                    'required user_alice="marked-1";\n' for name in ("sasl_plaintext", "sasl_ssl"))

    def start_with_users(self):
        self.port, self.tls_port, controller = free_ports(3)
        listeners = self.LISTENERS.format(self.port, self.tls_port).replace("=", f"=CONTROLLER://127.0.0.1:{controller},", 1)
        config = self.configure(1, f"{listeners}{self.USERS}sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256,SCRAM-SHA-512\n"
                                   "process.roles=broker,controller\ncontroller.listener.names=CONTROLLER\n"
                                   f"controller.quorum.voters=1@127.0.0.1:{controller}\n")
        self.glasslog("storage", "format", "-t", "MDEyMzQ1Njc4OWFiY2RlZg", "-c", config,
                      *(f"--add-scram=SCRAM-SHA-{bits}=[name=alice,password=marked-1]" for bits in (256, 512)))
        node = self.start(1, "--reactors", "2", "--trace", self.place / "node.trace")
        self.assertNotIn("without effect", self.wait_for_log(1, "listening on"))
        return node

    def kcat(self, mechanism, password, *words, **more):
        settings = (f"sasl.mechanism={mechanism}", "sasl.username=alice", f"sasl.password={password}",
                    "security.protocol=SASL_SSL", f"ssl.ca.location={STORES}/ca.pem")
        return subprocess.run(["kcat", "-b", f"127.0.0.1:{self.tls_port}", *(f"-X{one}" for one in settings), *words],
                              capture_output=True, text=True, timeout=SECONDS_MAX, check=False, **more)

    def test_kcat_gets_in_only_with_the_right_password_which_is_never_written(self):
        node = self.start_with_users()

        for mechanism in ("PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"):
            self.assertEqual(self.kcat(mechanism, "marked-1", "-P", "-t", mechanism, input=RECORDS).returncode, 0)
            self.assertEqual(self.kcat(mechanism, "marked-1", "-C", "-e", "-t", mechanism).stdout, RECORDS)
            self.assertIn("Invalid username or password", self.kcat(mechanism, "marked-2", "-C", "-e", "-t", mechanism).stderr)

        node.terminate()
        self.assertEqual(node.wait(), 0)
        self.wait_for_log(1, "rejecting the login from 127.0.0.1")
        for path in self.place.rglob("*"):
            self.assertFalse(path.is_file() and path.name != "1.properties" and b"marked-" in path.read_bytes(), path)

    def test_no_request_is_served_before_the_login(self):
        self.start_with_users()
        metadata = request(3, 1, bytes(4))
        right, wrong = frame(b"\0alice\0marked-1"), frame(b"\0alice\0marked-2")

        for frames, count in (((metadata,), 0),
                              ((request(36, 0, right), metadata), 0),
                              ((API_VERSIONS, handshake(1), metadata), 2),
                              ((handshake(1), request(36, 0, wrong), request(36, 0, right), metadata), 2),
                              ((handshake(0), wrong, metadata), 1),
                              ((handshake(0), metadata), 1),
                              ((handshake(1), request(36, 0, right), metadata), 3),
                              ((handshake(0), right, metadata), 3)):
            self.assertEqual(count_responses(self.port, *frames), count, frames)

    def test_a_node_does_not_start_without_a_protection_that_was_asked_for(self):
        plain = "sasl.enabled.mechanisms=PLAIN\n"
        signed = "sasl.enabled.mechanisms=OAUTHBEARER\nsasl.oauthbearer.jwks.endpoint.url=file:keys.json\n"
        for text, reason in (("", "SASL has no mechanism"),
                             ("sasl.enabled.mechanisms=GSSAPI", "GSSAPI is not supported"),
                             (plain, "PLAIN has no users"),
                             (plain + self.USERS.replace('";', ""), "plain.sasl.jaas.config"),
                             (plain + self.USERS.replace("marked-1", "marked-\\user"), "malformed"),
                             (plain + self.USERS.replace("alice=", "alice=\n"), "is not a setting"),
                             (plain + self.USERS + "sasl.server.callback.handler.class=Own", "is not supported"),
                             (plain + self.USERS + "inter.broker.listener.name=SASL_SSL", "sasl.mechanism.inter.broker.protocol"),
                             ("sasl.enabled.mechanisms=OAUTHBEARER", "OAUTHBEARER has no keys"),
                             (signed, "would not check the audience"),
                             (signed + "sasl.oauthbearer.expected.audience=log", "would not check the issuer")):
            said = self.glasslog("broker", self.configure(1, self.LISTENERS.format(0, 0) + text), code=2)
            self.assertIn(reason, said)
            self.assertNotIn("marked-", said)


def openssl(*words, **more):
    return subprocess.run(["openssl", *words], capture_output=True, check=True, **more).stdout


def base64url(data):
    return base64.urlsafe_b64encode(data).rstrip(b"=").decode()


def jaas(module, **options):
    pairs = " ".join(f'{key}="{value}"' for key, value in options.items())
    return f"org.apache.kafka.common.security.{module}LoginModule required {pairs};"


class ProtectedTest(NodeTest):
    """Every secret begins with "marked"."""

    def login(self, port, user, password, mechanism="SCRAM-SHA-512"):
        text = (f"security.protocol=SASL_SSL\nssl.truststore.location={self.place}/trusted.pem\nsasl.mechanism={mechanism}\n"
                f"sasl.jaas.config={jaas('scram.Scram', username=user, password=password)}\n"
                f"sasl.oauthbearer.token.endpoint.url=file:{self.write('token.secret', password)}\n")
        return ["-b", f"127.0.0.1:{port}", "--request-timeout", "30000", "--command-config", self.write(f"{user}.properties", text)]

    def certificate(self, name, subject="/CN=node"):
        """Signed by itself. Returns its store."""
        key, own = self.place / f"{name}.secret", self.place / f"{name}.crt"
        openssl("req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-subj", subject, "-passout", "pass:marked-key",
                "-addext", "subjectAltName=IP:127.0.0.1", "-keyout", key, "-out", own)
        with open(self.place / "trusted.pem", "a", encoding="utf-8") as trusted:
            trusted.write(own.read_text())
        return self.write(f"{name}.secret", key.read_text() + own.read_text())

    def bearer(self, key, **claims):
        now = int(time.time())
        parts = ({"alg": "RS256", "kid": "one"}, {"sub": "alice", "aud": "log", "iat": now, "exp": now + 600, **claims})
        signed = ".".join(base64url(json.dumps(part).encode()) for part in parts)
        return f"{signed}.{base64url(openssl('dgst', '-sha256', '-sign', key, input=signed.encode()))}"

    def serve_keys(self):
        self.issuer, self.forger = (self.write(f"{name}.secret", openssl("genrsa", "2048").decode()) for name in ("issuer", "forger"))
        modulus = openssl("rsa", "-in", self.issuer, "-noout", "-modulus").decode().split("=")[1].strip()
        self.write("keys.json", json.dumps({"keys": [{"kty": "RSA", "kid": "one", "e": "AQAB", "n": base64url(bytes.fromhex(modulus))}]}))
        server = http.server.HTTPServer(("127.0.0.1", 0), functools.partial(http.server.SimpleHTTPRequestHandler, directory=self.place))
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        return f"http://127.0.0.1:{server.server_port}/keys.json"

    def start_cluster(self):
        """Controller 0, and brokers 1 and 2, which log in at each other with SCRAM. Sessions last a second."""
        controller, *self.ports, self.metrics = free_ports(4)
        self.certificate("old")
        self.certificate("new")
        self.certificate("other", "/CN=other")
        common = (f"controller.quorum.voters=0@127.0.0.1:{controller}\ncontroller.listener.names=CONTROLLER\n"
                  "listener.security.protocol.map=CONTROLLER:SASL_PLAINTEXT\nconnections.max.reauth.ms=1000\n"
                  "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer\nsuper.users=User:node\n"
                  "sasl.mechanism.controller.protocol=PLAIN\nlistener.name.controller.sasl.enabled.mechanisms=PLAIN\n"
                  "listener.name.controller.plain.sasl.jaas.config="
                  f"{jaas('plain.Plain', username='node', password='marked-plain', user_node='marked-plain')}\n"
                  "delegation.token.secret.key=marked-token-key\n")
        broker = (f"process.roles=broker\nssl.keystore.location={self.place}/old.secret\nssl.key.password=marked-key\n"
                  f"ssl.truststore.certificates={' '.join((self.place / 'trusted.pem').read_text().split())}\n"
                  "sasl.enabled.mechanisms=SCRAM-SHA-512,OAUTHBEARER\nsasl.mechanism.inter.broker.protocol=SCRAM-SHA-512\n"
                  f"listener.name.sasl_ssl.scram-sha-512.sasl.jaas.config={jaas('scram.Scram', username='node', password='marked-node')}\n"
                  f"sasl.oauthbearer.jwks.endpoint.url={self.serve_keys()}\nsasl.oauthbearer.expected.audience=log\n"
                  "sasl.oauthbearer.allow.unverified.issuer=true\n"
                  "transaction.state.log.num.partitions=1\ntransaction.state.log.replication.factor=2\n")
        own = [f"process.roles=controller\nlisteners=CONTROLLER://127.0.0.1:{controller}\n",
               *(f"{broker}listeners=SASL_SSL://127.0.0.1:{port}\n" for port in self.ports)]
        self.said = ""
        for node, text in enumerate(own):
            self.said += self.glasslog("storage", "format", "-t", "MDEyMzQ1Njc4OWFiY2RlZg", "-c", self.configure(node, common + text),
                                       "--add-scram=SCRAM-SHA-512=[name=node,password=marked-node]")
        nodes = [self.start(node, "--trace", self.place / f"{node}.trace", "--metrics", f"127.0.0.1:{self.metrics if node == 1 else 0}")
                 for node in range(3)]
        for node in range(3):
            self.assertNotIn("without effect", self.wait_for_log(node, "listening on"))
        return nodes

    def check_rights(self, admin):
        self.glasslog("user", "add", "alice", *admin, input="marked-alice\n")
        self.glasslog("topic", "create", "orders", "--partitions", "2", "--replication-factor", "2", *admin)
        alice = self.login(self.ports[0], "alice", "marked-alice")
        self.assertIn("glasslog acl add", self.glasslog("produce", "orders", *alice, input="x\n", code=1))
        self.assertIn("CLUSTER_AUTHORIZATION_FAILED", self.glasslog("acl", "add", "--user", "alice", "--producer", "--topic", "*", *alice, code=1))
        self.wait_for_log(1, "denying User:alice from 127.0.0.1 Describe on Topic:orders for Metadata: no ACL allows it")

        self.assertIn("--prefixed", self.glasslog("acl", "add", "--user", "alice", "--consumer", "--topic", "ord*", *admin, code=2))
        self.glasslog("acl", "add", "--user", "alice", "--consumer", "--topic", "orders", *admin)
        self.assertIn("may not write to any topic", self.glasslog("produce", "orders", *alice, input="x\n", code=1))
        self.glasslog("acl", "remove", "--user", "alice", "--consumer", "--topic", "orders", *admin)
        self.assertIn("--command-config", self.glasslog("topic", "list", *admin[:2], "--request-timeout", "1000", code=1))
        self.glasslog("config", "set", "--user", "bob", "producer_byte_rate=1000", *admin)
        self.assertRegex(self.glasslog("config", "describe", "--user", "bob", *admin), "user +1000")

        self.glasslog("acl", "add", "--user", "alice", "--producer", "--transactional-id", "import", *admin)
        self.glasslog("acl", "add", "--user", "alice", "--operation", "all", "--topic", "ord", "--prefixed", *admin)
        self.glasslog("topic", "create", "ordinary", *alice)
        self.glasslog("produce", "orders", "--transactional-id", "import", *alice, input=RECORDS)
        self.assertEqual(self.glasslog("acl", "list", "--topic", "orders", *admin), "allow User:alice All on Topic:ord*\n")
        self.assertEqual(self.glasslog("topic", "list", *alice).split(), ["orders", "ordinary"])

    def check_tokens(self):
        """Returns the tokens."""
        good = self.bearer(self.issuer)
        read = self.glasslog("consume", "orders", "--from-beginning", "--exit-at-end", *self.login(self.ports[1], "x", good, "OAUTHBEARER"))
        self.assertEqual(len(read), len(RECORDS))
        unsigned = base64url(b'{"alg":"none"}') + "." + good.split(".")[1] + "."
        bad = [unsigned, self.bearer(self.forger),
               *(self.bearer(self.issuer, **claims) for claims in ({"aud": ["other"]}, {"exp": 1.5}, {"nbf": 1e11}, {"sub": 1}))]
        for token in bad:
            self.said += self.glasslog("topic", "list", *self.login(self.ports[1], "x", token, "OAUTHBEARER"), code=1)
        self.assertEqual(self.said.count("SASL_AUTHENTICATION_FAILED"), len(bad))
        return [good, *bad]

    def check_renewal(self, admin):
        def renew(setting, code=0):
            return self.glasslog("config", "set", "--broker", "1", f"listener.name.sasl_ssl.ssl.{setting}", *admin, code=code)

        self.assertIn("another subject", renew(f"keystore.location={self.place}/other.secret", 1))
        self.assertIn("not a file", renew("keystore.location=/dev/stdin", 1))
        self.assertIn("only stores can", renew("client.auth=none", 1))
        self.assertIn("no such listener", self.glasslog("config", "set", "--broker", "1", "listener.name.a.ssl.keystore.location=a", *admin, code=1))
        self.said += renew("keystore.password=marked-dynamic", 1)
        (self.place / "new.secret").replace(self.place / "old.secret")
        renew(f"keystore.location={self.place}/old.secret")
        self.wait_for_log(1, "read the key stores and trust stores again")
        shown = [ssl.get_server_certificate(("127.0.0.1", port)) for port in self.ports]
        self.assertEqual(shown, [(self.place / f"{name}.crt").read_text() for name in ("new", "old")])

    def test_a_cluster_with_logins_and_acls_works_and_writes_no_secret(self):
        nodes = self.start_cluster()
        admin = self.login(self.ports[0], "node", "marked-node")

        self.check_rights(admin)
        tokens = self.check_tokens()
        self.check_renewal(admin)
        self.said += self.glasslog("topic", "list", *self.login(self.ports[0], "marked-as-name", "marked-wrong"), code=1)
        self.said += self.glasslog("config", "describe", "--broker", "1", "--all", *admin) + self.glasslog("doctor", self.place / "0.properties", code=1)
        with urllib.request.urlopen(f"http://127.0.0.1:{self.metrics}/metrics") as metrics:
            self.said += metrics.read().decode()
        for node in reversed(nodes):
            node.terminate()
            self.assertEqual(node.wait(), 0)

        self.said += "".join(self.glasslog("sim", "trace", "export", self.place / f"{node}.trace") for node in range(3))
        self.assertIn("User:alice", self.said)
        written = {path: path.read_bytes() for path in self.place.rglob("*") if path.is_file() and path.suffix not in (".properties", ".secret")}
        for name, content in {**written, "output": self.said.encode()}.items():
            for secret in ("marked", *(token.split(".")[1] for token in tokens)):
                self.assertNotIn(secret.encode(), content, name)

    def test_an_installed_node_does_not_open_a_listener_without_logins(self):
        config = self.configure(1, f"listeners=PLAINTEXT://127.0.0.1:0,SSL://192.0.2.1:1\n{OWN_STORES}")

        self.assertIn("glasslog.anonymous.listeners=SSL", self.glasslog("broker", "--require-logins", config, code=2))
        for setting in ("glasslog.anonymous.listeners=SSL", "ssl.client.auth=required"):
            self.assertIn("192.0.2.1", self.glasslog("broker", "--require-logins", config, "--set", setting, code=1))


if __name__ == "__main__":
    unittest.main()
