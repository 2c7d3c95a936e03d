"""A node with every way to log in, with the ports and users that judges.security expects."""

import os
import shutil
import subprocess

import pytest
from judges.security import jwt
from judges.security.client import logged_in

from harness import place
from harness.broker import Broker
from harness.cluster import KAFKA_CONFIG, kafka_command
from harness.ports import free_port

LISTENERS = {
    "PLAINTEXT": "PLAINTEXT",
    "CONTROLLER": "SASL_PLAINTEXT",
    "SASL_PLAINTEXT": "SASL_PLAINTEXT",
    "SSL": "SSL",
    "SASL_SSL": "SASL_SSL",
    "MTLS": "SSL",
    "OIDC": "SASL_PLAINTEXT",
    "REAUTH": "SASL_PLAINTEXT",
}
JAVA = "org.apache.kafka.common.security"
UNSIGNED_TOKENS = (
    f"{JAVA}.oauthbearer.internals.unsecured.OAuthBearerUnsecuredValidatorCallbackHandler"
)
PLAIN = (
    f'{JAVA}.plain.PlainLoginModule required username="admin" password="admin-secret" '
    + " ".join(f'user_{user}="{user}-secret"' for user in ("admin", "alice", "bob"))
    + ";"
)


def make_world(folder, has_java_stores=True):
    """Fills a folder with certificates and the keys for signed tokens, and returns it."""
    if has_java_stores and not shutil.which("keytool"):
        pytest.skip("it needs Java's keytool")
    command = [place.HERE / "judges/security/certs.sh", folder / "certs"] + [
        "--java"
    ] * has_java_stores
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stderr
    jwt.make_keys(folder)
    return folder


class SecureNode(Broker):
    """`world` is a folder of `make_world`. Without Java's stores in it, all listeners use PEM."""

    def __init__(self, binary, config=None, *, world, is_kafka=False):
        super().__init__(binary or "java")
        self.world, self.certs, self.is_kafka = world, world / "certs", is_kafka
        self.base = free_port(range(len(LISTENERS)))
        self.address = f"127.0.0.1:{self.base}"
        self.config = {
            **self.settings(),
            **(self.kafka_settings() if is_kafka else {}),
            **(config or {}),
        }

    def port(self, listener):
        return self.base + list(LISTENERS).index(listener)

    def settings(self):
        certs = self.certs
        own = {
            "controller": {"sasl.enabled.mechanisms": "PLAIN"},
            "reauth": {"sasl.enabled.mechanisms": "PLAIN", "connections.max.reauth.ms": 5000},
            "oidc": {
                "sasl.enabled.mechanisms": "OAUTHBEARER",
                "sasl.oauthbearer.expected.audience": "glasslog",
                "sasl.oauthbearer.jwks.endpoint.url": f"file://{self.world}/jwks.json",
                "sasl.oauthbearer.expected.issuer": "https://issuer.example",
            },
            "ssl": {
                "ssl.keystore.location": certs / "server.pem",
                "ssl.truststore.location": certs / "ca.pem",
                "ssl.client.auth": "requested",
            },
            "mtls": {
                "ssl.keystore.location": certs / "server.p12",
                "ssl.keystore.password": "changeit",
                "ssl.truststore.location": certs / "truststore.p12",
                "ssl.truststore.password": "changeit",
                "ssl.client.auth": "required",
                "ssl.principal.mapping.rules": "RULE:^CN=([^,]+),.*$/$1/L,DEFAULT",
            },
            "sasl_ssl": {
                "ssl.keystore.location": certs / "server.jks",
                "ssl.keystore.password": "changeit",
            },
            "sasl_plaintext": {},
        }
        if not (certs / "server.jks").exists():
            own["mtls"], own["sasl_ssl"] = dict(own["ssl"]), dict(own["ssl"])
        for name in ("controller", "reauth", "sasl_plaintext", "sasl_ssl"):
            own[name]["plain.sasl.jaas.config"] = PLAIN
        for name in ("sasl_plaintext", "sasl_ssl"):
            own[name]["oauthbearer.sasl.server.callback.handler.class"] = UNSIGNED_TOKENS
        return {
            "process.roles": "broker,controller",
            "node.id": 1,
            "log.dirs": self.data,
            "controller.quorum.voters": f"1@127.0.0.1:{self.port('CONTROLLER')}",
            "controller.listener.names": "CONTROLLER",
            "listeners": ",".join(f"{name}://127.0.0.1:{self.port(name)}" for name in LISTENERS),
            "listener.security.protocol.map": ",".join(map(":".join, LISTENERS.items())),
            "inter.broker.listener.name": "SASL_PLAINTEXT",
            "group.initial.rebalance.delay.ms": 0,
            "offsets.topic.num.partitions": 1,
            "offsets.topic.replication.factor": 1,
            "transaction.state.log.min.isr": 1,
            "transaction.state.log.num.partitions": 1,
            "transaction.state.log.replication.factor": 1,
            "share.coordinator.state.topic.num.partitions": 1,
            "share.coordinator.state.topic.min.isr": 1,
            "share.coordinator.state.topic.replication.factor": 1,
            "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "super.users": "User:admin",
            "delegation.token.secret.key": "a-token-key",
            "sasl.enabled.mechanisms": "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER",
            "sasl.mechanism.inter.broker.protocol": "PLAIN",
            "sasl.mechanism.controller.protocol": "PLAIN",
            **{
                f"listener.name.{name}.{key}": value
                for name, keys in own.items()
                for key, value in keys.items()
            },
        }

    def kafka_settings(self):
        """What Apache Kafka needs in addition, and Glasslog derives."""
        bearer = f"{JAVA}.oauthbearer.OAuthBearer"
        validator = f"{bearer}ValidatorCallbackHandler"
        own = {
            "oidc.oauthbearer.sasl.server.callback.handler.class": validator,
            "oidc.oauthbearer.sasl.jaas.config": f"{bearer}LoginModule required;",
            "ssl.ssl.keystore.type": "PEM",
            "ssl.ssl.truststore.type": "PEM",
            "mtls.ssl.keystore.type": "PKCS12",
            "mtls.ssl.truststore.type": "PKCS12",
            "sasl_ssl.ssl.key.password": "changeit",
        }
        for name in ("sasl_plaintext", "sasl_ssl"):
            own[f"{name}.oauthbearer.sasl.jaas.config"] = f"{bearer}LoginModule required;"
            for bits in (256, 512):
                own[f"{name}.scram-sha-{bits}.sasl.jaas.config"] = (
                    f"{JAVA}.scram.ScramLoginModule required;"
                )
        return {**KAFKA_CONFIG, **{f"listener.name.{key}": value for key, value in own.items()}}

    def start(self):
        tool = (
            kafka_command("kafka.tools.StorageTool") if self.is_kafka else [self.binary, "storage"]
        )
        users = [
            f"--add-scram=SCRAM-SHA-{bits}=[name=alice,password=alice-secret]"
            for bits in (256, 512)
        ]
        subprocess.run(
            [*tool, "format", "-t", "MDEyMzQ1Njc4OWFiY2RlZg", "-c", self.configure(), *users],
            check=True,
            stdout=subprocess.DEVNULL,
        )
        super().start()
        if not self.is_kafka:
            self.logged("listening on")
        return self

    def command(self):
        if not self.is_kafka:
            return super().command()
        urls = f"-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls=file://{self.world}/jwks.json"
        command = kafka_command(urls, "kafka.Kafka", str(self.config_path))
        # The flags for short runs would slow Kafka down in measurements.
        return [
            "java",
            "-Xmx1g",
            "-XX:+UseSerialGC",
            "-XX:MaxDirectMemorySize=200m",
            *(word for word in command[1:] if not word.startswith("-X")),
        ]

    def descriptor_count(self):
        return len(os.listdir(f"/proc/{self.process.pid}/fd"))

    def memory_mib(self):
        return self.memory_kib() / 1024

    def admin(self):
        """A connection of the super user."""
        return logged_in(self.port("SASL_PLAINTEXT"), "admin")

    def create_topic(self, name):
        admin = self.admin()
        admin.ask(
            "CreateTopics",
            7,
            {
                "Topics": [{"Name": name, "NumPartitions": 1, "ReplicationFactor": 1}],
                "timeoutMs": 9000,
            },
        )
        admin.close()

    def kcat(self, listener, user, *words):
        """The command for kcat, which logs in with PLAIN."""
        return place.kcat_command(
            "-q",
            "-b",
            f"127.0.0.1:{self.port(listener)}",
            f"-Xsecurity.protocol={listener}",
            "-Xsasl.mechanism=PLAIN",
            f"-Xsasl.username={user}",
            f"-Xsasl.password={user}-secret",
            f"-Xssl.ca.location={self.certs}/ca.pem",
            *words,
        )
