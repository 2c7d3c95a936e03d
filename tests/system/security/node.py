"""A node with every way to log in, at the ports and with the users that the judges of the facts expect."""
import os
import shutil
import subprocess
import sys
import tempfile
import time
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parent.parent))
from harness.ports import free_port  # noqa: E402

PEER = Path(os.environ.get("GLASSLOG_FACTS", "/nonexistent")) / "peers/security"
LISTENERS = {"PLAINTEXT": "PLAINTEXT", "CONTROLLER": "SASL_PLAINTEXT", "SASL_PLAINTEXT": "SASL_PLAINTEXT", "SSL": "SSL",
             "SASL_SSL": "SASL_SSL", "MTLS": "SSL", "OIDC": "SASL_PLAINTEXT", "REAUTH": "SASL_PLAINTEXT"}
JAVA = "org.apache.kafka.common.security"
PLAIN = f'{JAVA}.plain.PlainLoginModule required username="admin" password="admin-secret" ' + \
    " ".join(f'user_{user}="{user}-secret"' for user in ("admin", "alice", "bob")) + ";"


class Node:
    """With `kafka`, a folder with the scripts of Apache Kafka, it starts that instead of `program`."""

    def __init__(self, program, world, kafka=None, extra=""):
        self.program, self.world, self.kafka, self.extra = program, Path(world), kafka, extra
        self.base = free_port(range(len(LISTENERS)))
        self.process = None

    def port(self, listener):
        return self.base + list(LISTENERS).index(listener)

    def settings(self):
        certs = self.world / "certs"
        own = {
            "controller": {"sasl.enabled.mechanisms": "PLAIN"},
            "reauth": {"sasl.enabled.mechanisms": "PLAIN", "connections.max.reauth.ms": 5000},
            "oidc": {"sasl.enabled.mechanisms": "OAUTHBEARER", "sasl.oauthbearer.expected.audience": "glasslog",
                     "sasl.oauthbearer.jwks.endpoint.url": f"file://{self.world}/jwks.json",
                     "sasl.oauthbearer.expected.issuer": "https://issuer.example"},
            "ssl": {"ssl.keystore.location": certs / "server.pem", "ssl.truststore.location": certs / "ca.pem",
                    "ssl.client.auth": "requested"},
            "mtls": {"ssl.keystore.location": certs / "server.p12", "ssl.keystore.password": "changeit",
                     "ssl.truststore.location": certs / "truststore.p12", "ssl.truststore.password": "changeit",
                     "ssl.client.auth": "required", "ssl.principal.mapping.rules": "RULE:^CN=([^,]+),.*$/$1/L,DEFAULT"},
            "sasl_ssl": {"ssl.keystore.location": certs / "server.jks", "ssl.keystore.password": "changeit"},
            "sasl_plaintext": {}}
        for name in ("controller", "reauth", "sasl_plaintext", "sasl_ssl"):
            own[name]["plain.sasl.jaas.config"] = PLAIN
        for name in ("sasl_plaintext", "sasl_ssl"):
            own[name]["oauthbearer.sasl.server.callback.handler.class"] = \
                f"{JAVA}.oauthbearer.internals.unsecured.OAuthBearerUnsecuredValidatorCallbackHandler"
        return {
            "process.roles": "broker,controller", "node.id": 1, "log.dirs": self.world / "data",
            "controller.quorum.voters": f"1@127.0.0.1:{self.port('CONTROLLER')}", "controller.listener.names": "CONTROLLER",
            "listeners": ",".join(f"{name}://127.0.0.1:{self.port(name)}" for name in LISTENERS),
            "listener.security.protocol.map": ",".join(map(":".join, LISTENERS.items())),
            "inter.broker.listener.name": "SASL_PLAINTEXT", "group.initial.rebalance.delay.ms": 0,
            "offsets.topic.num.partitions": 1, "offsets.topic.replication.factor": 1, "transaction.state.log.min.isr": 1,
            "transaction.state.log.num.partitions": 1, "transaction.state.log.replication.factor": 1,
            "share.coordinator.state.topic.num.partitions": 1, "share.coordinator.state.topic.min.isr": 1,
            "share.coordinator.state.topic.replication.factor": 1,
            "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer", "super.users": "User:admin",
            "delegation.token.secret.key": "a-token-key", "sasl.enabled.mechanisms": "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER",
            "sasl.mechanism.inter.broker.protocol": "PLAIN", "sasl.mechanism.controller.protocol": "PLAIN",
            **{f"listener.name.{name}.{key}": value for name, keys in own.items() for key, value in keys.items()}}

    def __enter__(self):
        shutil.rmtree(self.world / "data", ignore_errors=True)
        if self.kafka:
            subprocess.run([PEER / "secure.sh", "start", self.world, str(self.base)], check=True, stdout=subprocess.DEVNULL,
                           env={**os.environ, "KAFKA": self.kafka, "EXTRA": self.extra, "HEAP": "1g"})
            self.pid = int((self.world / "pid").read_text())
            return self
        config, log = self.world / "node.properties", self.world / "log"
        config.write_text("".join(f"{key}={value}\n" for key, value in self.settings().items()) + self.extra)
        subprocess.run([self.program, "storage", "format", "-t", "MDEyMzQ1Njc4OWFiY2RlZg", "-c", config,
                        *(f"--add-scram=SCRAM-SHA-{bits}=[name=alice,password=alice-secret]" for bits in (256, 512))],
                       check=True, stdout=subprocess.DEVNULL)
        with open(log, "w", encoding="utf-8") as out:
            self.process = subprocess.Popen([self.program, "broker", config], stderr=out)
        self.pid = self.process.pid
        while "listening on" not in log.read_text():
            if self.process.poll() is not None:
                sys.exit(log.read_text())
            time.sleep(0.05)
        return self

    def __exit__(self, *_):
        if not self.process:
            os.kill(self.pid, 9)
        elif self.process.poll() is not None:
            sys.exit("the node has ended:\n" + (self.world / "log").read_text()[-3000:])
        else:
            self.process.kill()
            self.process.wait()

    def memory_mib(self):
        return int(Path(f"/proc/{self.pid}/statm").read_text().split()[1]) / 256

    def cpu_seconds(self):
        fields = Path(f"/proc/{self.pid}/stat").read_text().rsplit(")", 1)[1].split()
        return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")

    def descriptor_count(self):
        return len(os.listdir(f"/proc/{self.pid}/fd"))


def make_world():
    """A temporary folder with certificates and the keys for signed tokens."""
    world = tempfile.TemporaryDirectory(prefix="glasslog-security-")
    subprocess.run([PEER / "certs.sh", f"{world.name}/certs"], check=True)
    subprocess.run([sys.executable, "-B", PEER / "jwt.py", "keys", world.name], check=True)
    return world
