"""`glasslog zk` with a real server, also with TLS and SASL."""
import base64
import hashlib
import json
import os
import re
import signal
import socket
import ssl
import struct

import pytest

from harness.place import ROOT
from harness.terminal import until
from harness.zookeeper.zookeeper_server import JAAS, Server, zk_at

pytestmark = [pytest.mark.quick, pytest.mark.timeout(300)]

STORES = ROOT / "tests" / "golden" / "security"
TLS = (f"ssl.keyStore.location={STORES}/server.p12\nssl.keyStore.password=secret\n"
       f"ssl.trustStore.location={STORES}/trust.jks\n")


@pytest.fixture
def server(cluster):
    return cluster(kind=Server,
                   config="extendedTypesEnabled=true\nznode.container.checkIntervalMs=100\n")


@pytest.fixture
def zk(server):
    return server.zk


def read_until(stream, text):
    for line in stream:
        if text in line:
            return line
    return pytest.fail(f"the process has ended without printing '{text}'")


def test_reads_and_writes(server, zk):
    assert "--parents" in zk("create", "/a/b/c", code=1)
    assert zk("create", "/a/b/c", "one", "--parents") == "/a/b/c\n"
    assert "/a/b/c already exists" in zk("create", "/a/b/c", code=1)
    assert zk("create", "/a/b-", "--sequential") == "/a/b-0000000001\n"
    assert zk("ls", "/a") == "b\nb-0000000001\n"
    assert zk("ls", "-R", "/a").split() == ["/a", "/a/b", "/a/b/c", "/a/b-0000000001"]
    assert json.loads(zk("ls", "--json")) == ["a", "zookeeper"]
    assert zk("set", "/a/b/c", "two", "--version", 0) == "/a/b/c has version 1\n"
    assert "BadVersion" in zk("set", "/a/b/c", "three", "--version", 0, code=1)
    assert zk("get", "/a/b/c") == "two\n"
    assert "dataVersion = 1\n" in zk("stat", "/a/b/c")
    assert zk_at(server.binary, server.address + "/a/b")("get", "/c") == "two\n"
    assert "--recursive" in zk("delete", "/a", code=1)
    assert "BadVersion" in zk("delete", "-R", "/a", "--version", 5, code=1)
    assert zk("delete", "-R", "/a") == "deleted 4 znodes\n"
    assert "/a does not exist" in zk("ls", "-R", "/a", code=1)


def test_any_bytes_up_to_the_limit(zk):
    zk("create", "/bytes", "--file", "-", data=b"\xff\x00")
    assert os.fsencode(zk("get", "/bytes", "--raw")) == b"\xff\x00"
    assert json.loads(zk("get", "/bytes", "--json"))["data"] == {"hex": "ff00"}
    assert "jute.maxbuffer" in zk("set", "/bytes", "--file", "-", data=bytes(2 << 20), code=1)


def test_the_ensemble_deletes_containers_and_znodes_with_a_ttl(zk):
    for arguments in (["/box", "--container"], ["/box/x"], ["/brief", "--ttl", 1], ["/kept"]):
        zk("create", *arguments)
    zk("delete", "/box/x")
    until(lambda: zk("ls").split() == ["kept", "zookeeper"], lambda: "waiting for the deletions")


def test_a_watch_sees_an_ephemeral_znode_come_and_go(spawn, server, zk):
    watch = spawn("zk", "watch", "-R", "/", "--count", 3, "-s", server.address, "--timeout", 60_000)
    read_until(watch.stderr, "watching /")
    owner = spawn("zk", "create", "/me", "--ephemeral", "-s", server.address, "--timeout", 60_000)
    session = read_until(owner.stderr, "owns this znode").split()[1]
    assert json.loads(zk("stat", "/me", "--json"))["stat"]["ephemeralOwner"] == session
    zk("set", "/me", "x")
    owner.send_signal(signal.SIGINT)
    assert owner.wait(60) == 0
    assert zk("ls") == "zookeeper\n"
    assert watch.stdout.read() == "NodeCreated /me\nNodeDataChanged /me\nNodeDeleted /me\n"
    assert watch.wait(60) == 0


def test_a_digest_protects_a_znode(zk):
    zk("create", "/key", "1234", "--digest", "alice:secret", "--acl", "auth::cdrwa")
    digest = base64.b64encode(hashlib.sha1(b"alice:secret").digest()).decode()
    assert f"acl = digest:alice:{digest}:cdrwa\n" in zk("stat", "/key", "--digest", "alice:secret")
    assert "--digest" in zk("get", "/key", "--digest", "alice:guess", code=1)
    assert "denies access to /key" in zk("ls", "-R", code=1)


def test_tls_identifies_a_client_by_its_certificate(cluster, glasslog):
    server = cluster(kind=Server, config="{secure}\n" + TLS)
    secure = f"127.0.0.1:{server.port + 1}"
    zk = zk_at(server.binary, secure)
    trusting = ["--trust-store", STORES / "ca.pem"]
    alice = [*trusting, "--key-store", STORES / "alice.pem"]
    zk("create", "/mine", "--acl", "auth::cdrwa", *alice)
    assert "acl = x509:CN=alice,O=example:cdrwa" in zk("stat", "/mine", *alice)
    assert "NoAuth" in server.zk("get", "/mine", code=1)
    assert "no session" in glasslog("zk", "ls", "-s", secure, "--timeout", 300, code=1).stderr
    context = ssl.create_default_context(cafile=STORES / "ca.pem")
    with context.wrap_socket(socket.create_connection(("127.0.0.1", server.port + 1)),
                             server_hostname="localhost") as nameless:
        with pytest.raises(ssl.SSLError, match="certificate required"):
            nameless.recv(1)
    server.logged("peer did not return a certificate")


def log_in(cluster, server, password):
    """Returns the error code of DIGEST-MD5 (RFC 2831), and the reply to whoAmI."""
    connection = cluster.enter(socket.create_connection(("127.0.0.1", server.port)))
    stream = cluster.enter(connection.makefile("rwb"))

    def exchange(frame):
        stream.write(struct.pack(">i", len(frame)) + frame)
        stream.flush()
        return stream.read(struct.unpack(">i", stream.read(4))[0])

    def md5(text):
        return hashlib.md5(text).hexdigest().encode()

    exchange(struct.pack(">iqiqi16s", 0, 0, 30_000, 0, 16, b""))
    nonce = re.search(b'nonce="(.*?)"', exchange(struct.pack(">iii", 1, 102, 0)))[1]
    secret = md5(hashlib.md5(b"bob:zk-sasl-md5:" + password).digest() + b":" + nonce + b":c")
    proof = md5(
        b"%s:%s:00000001:c:auth:%s" % (secret, nonce, md5(b"AUTHENTICATE:zookeeper/zk-sasl-md5")))
    token = (b'username="bob",realm="zk-sasl-md5",nonce="%s",cnonce="c",nc=00000001,qop=auth,'
             b'digest-uri="zookeeper/zk-sasl-md5",response=%s' % (nonce, proof))
    code = struct.unpack(">iqi", exchange(struct.pack(">iii", 2, 102, len(token)) + token)[:16])[2]
    return code, b"" if code else exchange(struct.pack(">ii", 3, 107))


def test_sasl_accepts_the_users_of_the_jaas_file(cluster, tmp_path):
    (tmp_path / "jaas.conf").write_text(JAAS)
    server = cluster(kind=Server,
                     arguments=[f"-Djava.security.auth.login.config={tmp_path}/jaas.conf"])
    server.zk("ls")
    assert b"sasl\0\0\0\3bob" in log_in(cluster, server, b"bobs-word")[1]
    assert log_in(cluster, server, b"guess")[0] == -115


UNPROTECTED = [
    ("sslQuorum=true", "sslQuorum"),
    ("quorum.auth.serverRequireSasl=true", "quorum.auth.serverRequireSasl"),
    ("ssl.crl=true", "ssl.crl"),
    ("authProvider.2=org.example.Ldap", "authProvider.2"),
    ("{secure}", "ssl.keyStore.location"),
    ("{secure}\n" + TLS + "ssl.clientAuth=maybe", "need, want or none"),
    ("{secure}\n" + TLS + "ssl.trustStore.password=hunter2", "wrong password"),
]


@pytest.mark.parametrize("settings, cause", UNPROTECTED, ids=[row[-1] for row in UNPROTECTED])
def test_missing_protection_stops_the_start(cluster, glasslog, settings, cause):
    server = cluster(kind=Server, config=settings, start=False)
    message = glasslog("zookeeper", server.config_path, code=2).stderr
    assert cause in message
    assert "hunter2" not in message


def test_kerberos_stops_the_start(cluster, glasslog, tmp_path):
    jaas = tmp_path / "kerberos"
    jaas.write_text("Server { com.sun.security.auth.module.Krb5LoginModule required; };")
    server = cluster(kind=Server, start=False)

    done = glasslog("zookeeper", server.config_path, f"-Djava.security.auth.login.config={jaas}",
                    code=2)

    assert "Krb5LoginModule" in done.stderr
