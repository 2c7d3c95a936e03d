#!/usr/bin/env python3
"""session.py GLASSLOG: `glasslog zk`, TLS and SASL, and `glasslog up --zookeeper`, with real processes."""
import base64
import hashlib
import json
import os
import random
import re
import signal
import socket
import ssl
import struct
import subprocess
import sys
import tempfile
import time
import unittest
from pathlib import Path

PROGRAM = sys.argv.pop(1)
STORES = Path(__file__).resolve().parents[3] / "golden" / "security"
JAAS = 'Server { org.apache.zookeeper.server.auth.DigestLoginModule required user_bob="bobs-word"; };'
TLS = (f"ssl.keyStore.location={STORES}/server.p12\nssl.keyStore.password=secret\n"
       f"ssl.trustStore.location={STORES}/trust.jks\n")


def free_ports(offsets):
    """A port P below the ephemeral ones, such that P + offset is free for each offset."""
    while True:
        first = random.randrange(20_000, 30_000)
        try:
            for offset in offsets:
                socket.create_server(("127.0.0.1", first + offset)).close()
            return first
        except OSError:
            continue


class Case(unittest.TestCase):
    def setUp(self):
        self.place = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def run_glasslog(self, *arguments, code=0, data=b""):
        """Returns the output, or the errors if the command is expected to fail."""
        result = subprocess.run([PROGRAM, *map(str, arguments)], input=data, capture_output=True,
                                timeout=150, check=False)
        self.assertEqual(result.returncode, code, (arguments, result.stdout, result.stderr))
        return (result.stderr if code else result.stdout).decode(errors="surrogateescape")

    def spawn(self, *arguments):
        process = self.enterContext(subprocess.Popen(
            [PROGRAM, *map(str, arguments)], stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True))
        self.addCleanup(process.kill)
        return process

    def read_until(self, stream, text):
        for line in stream:
            if text in line:
                return line
        return self.fail(f"the process has ended without printing '{text}'")

    def wait(self, what, condition):
        limit = time.monotonic() + 90
        while not (value := condition()):
            self.assertLess(time.monotonic(), limit, what)
            time.sleep(0.1)
        return value

    def zk(self, *arguments, **options):
        return self.run_glasslog("zk", *arguments, "--server", self.servers, "--timeout", 60_000, **options)


class ServerCase(Case):
    def configure(self, settings):
        self.port = free_ports([0, 1])
        self.servers = f"127.0.0.1:{self.port}"
        (self.place / "zoo.cfg").write_text(
            f"dataDir={self.place}/data\nclientPortAddress=127.0.0.1\nclientPort={self.port}\n"
            + settings.format(secure=f"secureClientPortAddress=127.0.0.1\nsecureClientPort={self.port + 1}"))
        return ["zookeeper", self.place / "zoo.cfg"]

    def start(self, settings="", *properties):
        self.server = self.spawn(*self.configure(settings), *properties)
        self.wait("the server to start", self.is_listening)

    def is_listening(self):
        if self.server.poll() is not None:
            self.fail(self.server.stderr.read())
        with socket.socket() as probe:
            return probe.connect_ex(("127.0.0.1", self.port)) == 0


class CommandsTest(ServerCase):
    def setUp(self):
        super().setUp()
        self.start("extendedTypesEnabled=true\nznode.container.checkIntervalMs=100\n")

    def test_reads_and_writes(self):
        self.assertIn("--parents", self.zk("create", "/a/b/c", code=1))
        self.assertEqual(self.zk("create", "/a/b/c", "one", "--parents"), "/a/b/c\n")
        self.assertIn("/a/b/c already exists", self.zk("create", "/a/b/c", code=1))
        self.assertEqual(self.zk("create", "/a/b-", "--sequential"), "/a/b-0000000001\n")
        self.assertEqual(self.zk("ls", "/a"), "b\nb-0000000001\n")
        self.assertEqual(self.zk("ls", "-R", "/a").split(), ["/a", "/a/b", "/a/b/c", "/a/b-0000000001"])
        self.assertEqual(json.loads(self.zk("ls", "--json")), ["a", "zookeeper"])
        self.assertEqual(self.zk("set", "/a/b/c", "two", "--version", 0), "/a/b/c has version 1\n")
        self.assertIn("BadVersion", self.zk("set", "/a/b/c", "three", "--version", 0, code=1))
        self.assertEqual(self.zk("get", "/a/b/c"), "two\n")
        self.assertIn("dataVersion = 1\n", self.zk("stat", "/a/b/c"))
        self.assertEqual(self.run_glasslog("zk", "get", "/c", "-s", self.servers + "/a/b", "--timeout", 60_000),
                         "two\n")
        self.assertIn("--recursive", self.zk("delete", "/a", code=1))
        self.assertIn("BadVersion", self.zk("delete", "-R", "/a", "--version", 5, code=1))
        self.assertEqual(self.zk("delete", "-R", "/a"), "deleted 4 znodes\n")
        self.assertIn("/a does not exist", self.zk("ls", "-R", "/a", code=1))

    def test_any_bytes_up_to_the_limit(self):
        self.zk("create", "/bytes", "--file", "-", data=b"\xff\x00")
        self.assertEqual(os.fsencode(self.zk("get", "/bytes", "--raw")), b"\xff\x00")
        self.assertEqual(json.loads(self.zk("get", "/bytes", "--json"))["data"], {"hex": "ff00"})
        self.assertIn("jute.maxbuffer", self.zk("set", "/bytes", "--file", "-", data=bytes(2 << 20), code=1))

    def test_the_ensemble_deletes_containers_and_znodes_with_a_ttl(self):
        for arguments in (["/box", "--container"], ["/box/x"], ["/brief", "--ttl", 1], ["/kept"]):
            self.zk("create", *arguments)
        self.zk("delete", "/box/x")
        self.wait("the deletions", lambda: self.zk("ls").split() == ["kept", "zookeeper"])

    def test_a_watch_sees_an_ephemeral_znode_come_and_go(self):
        watch = self.spawn("zk", "watch", "-R", "/", "--count", 3, "-s", self.servers, "--timeout", 60_000)
        self.read_until(watch.stderr, "watching /")
        owner = self.spawn("zk", "create", "/me", "--ephemeral", "-s", self.servers, "--timeout", 60_000)
        session = self.read_until(owner.stderr, "owns this znode").split()[1]
        self.assertEqual(json.loads(self.zk("stat", "/me", "--json"))["stat"]["ephemeralOwner"], session)
        self.zk("set", "/me", "x")
        owner.send_signal(signal.SIGINT)
        self.assertEqual(owner.wait(60), 0)
        self.assertEqual(self.zk("ls"), "zookeeper\n")
        self.assertEqual(watch.stdout.read(), "NodeCreated /me\nNodeDataChanged /me\nNodeDeleted /me\n")
        self.assertEqual(watch.wait(60), 0)

    def test_a_digest_protects_a_znode(self):
        self.zk("create", "/key", "1234", "--digest", "alice:secret", "--acl", "auth::cdrwa")
        digest = base64.b64encode(hashlib.sha1(b"alice:secret").digest()).decode()
        self.assertIn(f"acl = digest:alice:{digest}:cdrwa\n", self.zk("stat", "/key", "--digest", "alice:secret"))
        self.assertIn("--digest", self.zk("get", "/key", "--digest", "alice:guess", code=1))
        self.assertIn("denies access to /key", self.zk("ls", "-R", code=1))


class SecurityTest(ServerCase):
    def test_tls_identifies_a_client_by_its_certificate(self):
        self.start("{secure}\n" + TLS)
        plain, self.servers = self.servers, f"127.0.0.1:{self.port + 1}"
        trusting = ["--trust-store", STORES / "ca.pem"]
        alice = [*trusting, "--key-store", STORES / "alice.pem"]
        self.zk("create", "/mine", "--acl", "auth::cdrwa", *alice)
        self.assertIn("acl = x509:CN=alice,O=example:cdrwa", self.zk("stat", "/mine", *alice))
        self.assertIn("NoAuth", self.run_glasslog("zk", "get", "/mine", "-s", plain, "--timeout", 60_000, code=1))
        self.assertIn("no session", self.run_glasslog("zk", "ls", "-s", self.servers, "--timeout", 300, code=1))
        context = ssl.create_default_context(cafile=STORES / "ca.pem")
        with context.wrap_socket(socket.create_connection(("127.0.0.1", self.port + 1)),
                                 server_hostname="localhost") as nameless:
            self.assertRaisesRegex(ssl.SSLError, "certificate required", nameless.recv, 1)
        self.read_until(self.server.stderr, "peer did not return a certificate")

    def log_in(self, password):
        """Returns the error code of DIGEST-MD5 (RFC 2831), and the reply to whoAmI."""
        connection = self.enterContext(socket.create_connection(("127.0.0.1", self.port)))
        stream = self.enterContext(connection.makefile("rwb"))

        def exchange(frame):
            stream.write(struct.pack(">i", len(frame)) + frame)
            stream.flush()
            return stream.read(struct.unpack(">i", stream.read(4))[0])

        def md5(text):
            return hashlib.md5(text).hexdigest().encode()

        exchange(struct.pack(">iqiqi16s", 0, 0, 30_000, 0, 16, b""))
        nonce = re.search(b'nonce="(.*?)"', exchange(struct.pack(">iii", 1, 102, 0)))[1]
        secret = md5(hashlib.md5(b"bob:zk-sasl-md5:" + password).digest() + b":" + nonce + b":c")
        proof = md5(b"%s:%s:00000001:c:auth:%s" % (secret, nonce, md5(b"AUTHENTICATE:zookeeper/zk-sasl-md5")))
        token = (b'username="bob",realm="zk-sasl-md5",nonce="%s",cnonce="c",nc=00000001,qop=auth,'
                 b'digest-uri="zookeeper/zk-sasl-md5",response=%s' % (nonce, proof))
        code = struct.unpack(">iqi", exchange(struct.pack(">iii", 2, 102, len(token)) + token)[:16])[2]
        return code, b"" if code else exchange(struct.pack(">ii", 3, 107))

    def test_sasl_accepts_the_users_of_the_jaas_file(self):
        (self.place / "jaas.conf").write_text(JAAS)
        self.start("", f"-Djava.security.auth.login.config={self.place}/jaas.conf")
        self.zk("ls")
        self.assertIn(b"sasl\0\0\0\3bob", self.log_in(b"bobs-word")[1])
        self.assertEqual(self.log_in(b"guess")[0], -115)

    def test_missing_protection_stops_the_start(self):
        (self.place / "kerberos").write_text("Server { com.sun.security.auth.module.Krb5LoginModule required; };")
        for settings, cause in (
                ("sslQuorum=true", "sslQuorum"),
                ("quorum.auth.serverRequireSasl=true", "quorum.auth.serverRequireSasl"),
                ("ssl.crl=true", "ssl.crl"),
                ("authProvider.2=org.example.Ldap", "authProvider.2"),
                ("{secure}", "ssl.keyStore.location"),
                ("{secure}\n" + TLS + "ssl.clientAuth=maybe", "need, want or none"),
                ("{secure}\n" + TLS + "ssl.trustStore.password=hunter2", "wrong password")):
            message = self.run_glasslog(*self.configure(settings), code=2)
            self.assertIn(cause, message)
            self.assertNotIn("hunter2", message)
        kerberos = f"-Djava.security.auth.login.config={self.place}/kerberos"
        self.assertIn("Krb5LoginModule", self.run_glasslog(*self.configure(""), kerberos, code=2))


class UpTest(Case):
    def up(self, *arguments, **options):
        return self.run_glasslog("up", "--data", self.place, *arguments, **options)

    def start(self, *arguments):
        self.cluster = self.spawn("up", "--data", self.place, "--json", "--start-timeout", 120, *arguments)
        while (ready := json.loads(self.cluster.stdout.readline()))["event"] != "ready":
            self.assertLessEqual(len(ready.get("controllers", [])), 1)
        self.servers = ready["zookeeper_connect"]
        return ready

    def stop(self):
        self.up("--stop")
        self.assertEqual(self.cluster.wait(60), 0, self.cluster.stderr.read())

    def status(self):
        return json.loads(self.up("--status", "--json"))

    def ports(self, count):
        return free_ports([1000 * kind + node for kind in (0, 1) for node in range(count)])

    def test_an_ensemble_survives_its_leader_and_a_restart(self):
        self.start("--zookeeper", 3, "--brokers", 0, "--port", self.ports(3), "--trace")
        self.zk("create", "/kept", "yes")
        old = self.wait("a leader", lambda: self.status()["leader"])
        self.up("--kill", old)
        self.wait("another leader", lambda: self.status()["leader"] not in (None, old))
        self.up("--restart", old)
        self.wait("a follower", lambda: self.status()["nodes"][old - 1]["quorum"] == "follower")
        self.stop()
        self.assertTrue((self.place / f"node-{old}" / "trace.1").stat().st_size)
        self.assertIn("3 ZooKeeper servers and 0 brokers", self.up("--zookeeper", 5, code=2))
        self.start()
        self.assertEqual(self.zk("get", "/kept"), "yes\n")
        self.stop()

    def test_brokers_elect_a_controller_by_a_znode(self):
        brokers = self.start("--zookeeper", 1, "--brokers", 2, "--port", self.ports(3))["bootstrap_servers"]
        old = json.loads(self.zk("get", "/controller"))["brokerid"]
        self.assertEqual(self.status()["controllers"], [old])
        self.run_glasslog("topic", "create", "orders", "-b", brokers, "--request-timeout", 60_000)
        self.assertEqual(self.zk("ls", "/brokers/topics"), "orders\n")
        self.up("--kill", old)
        self.wait("another controller", lambda: self.status()["controllers"] == [3 - old])
        self.up("--restart", old)
        self.wait("both brokers", lambda: self.zk("ls", "/brokers/ids") == "1\n2\n")
        self.stop()


if __name__ == "__main__":
    unittest.main()
