#!/usr/bin/env python3
"""session.py GLASSLOG: `glasslog zk`, TLS and SASL, old files of Kafka, and `glasslog up --zookeeper`, with real processes."""
import base64
import hashlib
import json
import os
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
from unittest import mock

sys.path.insert(0, str(Path(__file__).resolve().parents[3] / "interop"))
from suite.ports import free_port  # noqa: E402

PROGRAM = sys.argv.pop(1)
STORES = Path(__file__).resolve().parents[3] / "golden" / "security"
JAAS = 'Server { org.apache.zookeeper.server.auth.DigestLoginModule required user_bob="bobs-word"; };'
TLS = (f"ssl.keyStore.location={STORES}/server.p12\nssl.keyStore.password=secret\n"
       f"ssl.trustStore.location={STORES}/trust.jks\n")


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
        self.port = free_port([0, 1])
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


class CourseTest(ServerCase):
    """Brokers with the server.properties of Kafka 0.10, and the mistakes of a first day."""

    def broker_file(self, folder, *settings):
        port = free_port([0])
        lines = [f"port={port}", f"log.dirs={self.place / folder}", "num.partitions=1",
                 f"zookeeper.connect={self.servers}/kafka", "zookeeper.connection.timeout.ms=60000",
                 "offsets.topic.num.partitions=1", "group.initial.rebalance.delay.ms=0", *settings]
        self.client = ["-b", f"127.0.0.1:{port}", "--request-timeout", 60_000]
        (self.place / f"{folder}.properties").write_text("\n".join(lines))
        return self.place / f"{folder}.properties"

    def start_broker(self, folder, *settings):
        broker = self.spawn("broker", "--config", self.broker_file(folder, *settings))
        self.read_until(broker.stderr, "listening on")
        return broker

    def consume_in_a_group(self):
        self.run_glasslog("topic", "create", "test", *self.client)
        self.run_glasslog("produce", "test", *self.client, data=b"hello\n")
        return self.spawn("consume", "test", "--group", "g", "--from-beginning", *self.client)

    def offsets_replicas(self):
        return json.loads(self.zk("get", "/kafka/brokers/topics/__consumer_offsets"))["partitions"]["0"]

    def test_a_single_broker_serves_groups_and_names_the_fix(self):
        self.start()
        broker = self.start_broker("a", "broker.id=0")
        consumer = self.consume_in_a_group()
        warning = self.read_until(broker.stderr, "WARN  coordinator")
        self.assertIn("replication factor 1 instead of 3", warning)
        self.assertEqual(consumer.stdout.readline(), "hello\n")
        self.start_broker("b", "broker.id=1")
        self.start_broker("c", "broker.id=2")
        self.run_glasslog(*re.search("glasslog (reassign .*?);", warning)[1].split(), "--wait", *self.client)
        self.assertCountEqual(self.offsets_replicas(), [0, 1, 2])

    def test_the_offsets_get_a_replica_on_each_live_broker_up_to_three(self):
        for count in (2, 4):
            self.start()
            self.servers += f"/{count}"
            for number in range(count):
                self.start_broker(f"{count}-{number}", f"broker.id={number}")
            self.assertEqual(self.consume_in_a_group().stdout.readline(), "hello\n")
            self.assertEqual(len(self.offsets_replicas()), min(count, 3))
            self.server.kill()
            self.server.wait()

    def test_a_configured_replication_factor_is_never_lowered(self):
        self.start()
        broker = self.start_broker("a", "broker.id=0", "offsets.topic.replication.factor=3")
        self.consume_in_a_group()
        self.assertIn("cannot create", self.read_until(broker.stderr, "WARN  coordinator"))

    def test_a_broker_without_an_id_generates_one_and_keeps_it(self):
        self.start()
        first = self.start_broker("a")
        self.assertEqual(self.zk("ls", "/kafka/brokers/ids"), "1001\n")
        self.start_broker("b", "broker.id=-1")
        self.start_broker("c", "reserved.broker.max.id=50")
        first.terminate()
        self.assertEqual(first.wait(60), 0)
        self.start_broker("a")
        self.assertCountEqual(self.zk("ls", "/kafka/brokers/ids").split(), ["1001", "1002", "53"])
        self.assertIn("dataVersion = 3\n", self.zk("stat", "/kafka/brokers/seqid"))

    def test_a_wrong_id_is_explained(self):
        self.start()
        self.start_broker("a", "broker.id=0")
        for folder, settings, code, cause in (
                ("a", "broker.id=1", 2, "give each broker its own log.dirs"),
                ("b", "broker.id=1001", 2, "at most 1000 (reserved.broker.max.id)"),
                ("b", "broker.id.generation.enable=false", 2, "broker.id is missing"),
                ("b", "brokerid=1", 2, "did you mean 'broker.id'"),
                ("b", "reserved.broker.max.id=2147483647", 1, "no id is left")):
            self.assertIn(cause, self.run_glasslog("broker", self.broker_file(folder, settings), code=code))
        twin = self.spawn("broker", self.broker_file("b"), "--override", "broker.id=0")
        self.assertIn("the same broker.id", self.read_until(twin.stderr, "another session"))

    def test_a_broker_stops_if_the_server_requires_sasl(self):
        (self.place / "jaas.conf").write_text(JAAS)
        self.start("requireClientAuthScheme=sasl", f"-Djava.security.auth.login.config={self.place}/jaas.conf")
        for settings in ("broker.id=0", "broker.id=-1"):
            self.assertIn("requires SASL", self.run_glasslog("broker", "--config", self.broker_file("a", settings), code=1))

    def test_the_first_server_logs_what_it_ignores_and_waits_for(self):
        (self.place / "data").mkdir()
        (self.place / "data" / "myid").write_text("1")
        first = free_port([0, 1])
        command, file = self.configure(f"server.1=127.0.0.1:{first}:1\nserver.2=127.0.0.1:{first + 1}:2")
        with mock.patch.dict(os.environ, KAFKA_OPTS="-Djava.security.auth.login.config=jaas.conf"):
            server = self.spawn(command, "-DtickTime=2000", file)
        self.read_until(server.stderr, "KAFKA_OPTS is ignored")
        self.read_until(server.stderr, f"waiting for a majority of the servers 127.0.0.1:{first}, ")

    def test_swapped_files_and_a_missing_root_are_explained(self):
        self.start()
        self.assertIn("glasslog zookeeper", self.run_glasslog("broker", "--config", self.place / "zoo.cfg", code=2))
        self.assertIn("glasslog broker", self.run_glasslog("zookeeper", "--config", self.broker_file("a"), code=2))
        self.servers += "/kafka"
        self.assertIn("the path in --server does not exist", self.zk("ls", code=1))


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
        return free_port([1000 * kind + node for kind in (0, 1) for node in range(count)])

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
