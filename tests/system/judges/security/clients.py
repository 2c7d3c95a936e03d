"""Real clients log in in every way, write 10 records to the topic "allowed" and read them.

Each client returns "ok" or its error. `node` has the first port `base`, and the folders `world` and
`certs`.
"""

import asyncio
import hashlib
import ssl
import subprocess
import time
from pathlib import Path

from harness import place
from judges.security import jwt
from judges.security.client import Client, errors

SASL, SSL_, SASL_SSL, MTLS, OIDC = "SASL_PLAINTEXT", "SSL", "SASL_SSL", "MTLS", "OIDC"
PORT = {SASL: 2, SSL_: 3, SASL_SSL: 4, MTLS: 5, OIDC: 6}
WAYS = [
    (SASL, "PLAIN"),
    (SASL, "SCRAM-SHA-256"),
    (SASL, "SCRAM-SHA-512"),
    (SASL, "OAUTHBEARER"),
    (OIDC, "OAUTHBEARER"),
    (SASL_SSL, "SCRAM-SHA-512"),
    (MTLS, None),
]


def prepare(node):
    """Creates the topic, the ACLs of alice, and SCRAM credentials for both users."""
    a = Client("127.0.0.1", node.base + 2, 20)
    assert not a.login("PLAIN", "admin", "admin-secret")["ErrorCode"]
    a.ask(
        "CreateTopics",
        7,
        {
            "Topics": [{"Name": "allowed", "NumPartitions": 1, "ReplicationFactor": 1}],
            "timeoutMs": 9000,
        },
    )
    rules = [(2, "allowed", 3, 3), (2, "allowed", 3, 4), (3, "g-", 4, 3)]
    r = a.ask(
        "CreateAcls",
        3,
        {
            "Creations": [
                {
                    "ResourceType": t,
                    "ResourceName": n,
                    "ResourcePatternType": p,
                    "Principal": "User:alice",
                    "Host": "*",
                    "Operation": o,
                    "PermissionType": 3,
                }
                for t, n, p, o in rules
            ]
        },
    )
    assert not errors(r)
    mech = {1: "sha256", 2: "sha512"}
    for u in ("alice", "bob"):
        for m in mech:
            r = a.ask(
                "AlterUserScramCredentials",
                0,
                {
                    "Deletions": [],
                    "Upsertions": [
                        {
                            "Name": u,
                            "Mechanism": m,
                            "Iterations": 4096,
                            "Salt": "aabbccddeeff",
                            "SaltedPassword": hashlib.pbkdf2_hmac(
                                mech[m], f"{u}-secret".encode(), bytes.fromhex("aabbccddeeff"), 4096
                            ).hex(),
                        }
                    ],
                },
            )
            assert not errors(r), r
    time.sleep(0.5)


def bearer(node, listener, user):
    return jwt.token([f"sub={user}"], node.world if listener == OIDC else None)


def rdkafka(node, listener, mech, user, password, cert):
    from confluent_kafka import Consumer, Producer

    p = {
        "bootstrap.servers": f"localhost:{node.base + PORT[listener]}",
        "broker.address.family": "v4",
        "log_level": 0,
        "socket.timeout.ms": 5000,
        "security.protocol": {MTLS: "SSL", OIDC: SASL}.get(listener, listener),
    }
    if listener in (SASL_SSL, MTLS):
        p["ssl.ca.location"] = f"{node.certs}/ca.pem"
    if cert:
        p.update(
            {
                "ssl.certificate.location": f"{node.certs}/{cert}.crt",
                "ssl.key.location": f"{node.certs}/{cert}.key",
            }
        )
    if mech == "OAUTHBEARER":
        p.update(
            {
                "sasl.mechanism": mech,
                "oauth_cb": lambda _: (bearer(node, listener, user), time.time() + 3600, user, {}),
            }
        )
    elif mech:
        p.update({"sasl.mechanism": mech, "sasl.username": user, "sasl.password": password})
    problems = []
    q = Producer({**p, "message.timeout.ms": 6000, "error_cb": lambda e: problems.append(e)})
    for _i in range(10):
        q.produce("allowed", b"x", on_delivery=lambda e, m: e and problems.insert(0, e))
    q.flush(8)
    if problems:
        return (
            problems[0].str()
            if "SASL" not in str(problems)
            else next(e.str() for e in problems if "SASL" in str(e))
        )
    c = Consumer({**p, "group.id": "g-rd", "auto.offset.reset": "earliest"})
    c.subscribe(["allowed"])
    n, end = 0, time.time() + 15
    while n < 10 and time.time() < end:
        m = c.poll(0.5)
        if m is None:
            continue
        if m.error():
            c.close()
            return m.error().str()
        n += 1
    c.close()
    return "ok" if n >= 10 else f"{n} of 10 read"


def context(node, cert):
    c = ssl.create_default_context(cafile=f"{node.certs}/ca.pem")
    if cert:
        c.load_cert_chain(f"{node.certs}/{cert}.pem")
    return c


def kpython(node, listener, mech, user, password, cert):
    from kafka import KafkaConsumer, KafkaProducer

    p = {
        "bootstrap_servers": f"localhost:{node.base + PORT[listener]}",
        "bootstrap_timeout_ms": 6000,
        "security_protocol": {MTLS: "SSL", OIDC: SASL}.get(listener, listener),
    }
    if listener in (SASL_SSL, MTLS):
        p["ssl_context"] = context(node, cert)
    if mech == "OAUTHBEARER":
        from kafka.net.sasl.oauth import AbstractTokenProvider

        class Provider(AbstractTokenProvider):
            def token(self):
                return bearer(node, listener, user)

            def extensions(self):
                return {}

        p.update(sasl_mechanism=mech, sasl_oauth_token_provider=Provider())
    elif mech:
        p.update(sasl_mechanism=mech, sasl_plain_username=user, sasl_plain_password=password)
    try:
        q = KafkaProducer(**p, max_block_ms=6000)
        for f in [q.send("allowed", b"x") for _ in range(10)]:
            f.get(8)
        q.close()
        c = KafkaConsumer(
            "allowed", **p, group_id="g-kp", auto_offset_reset="earliest", consumer_timeout_ms=10000
        )
        n = 0
        for _ in c:
            n += 1
            if n == 10:
                break
        c.close()
        return "ok" if n == 10 else f"{n} of 10 read"
    except Exception as e:
        return f"{type(e).__name__}: {e}"


def aio(node, listener, mech, user, password, cert):
    from aiokafka import AIOKafkaConsumer, AIOKafkaProducer
    from aiokafka.abc import AbstractTokenProvider

    class Provider(AbstractTokenProvider):
        async def token(self):
            return bearer(node, listener, user)

        def extensions(self):
            return {}

    async def go():
        p = {
            "bootstrap_servers": f"localhost:{node.base + PORT[listener]}",
            "security_protocol": {MTLS: "SSL", OIDC: SASL}.get(listener, listener),
            "request_timeout_ms": 6000,
        }
        if listener in (SASL_SSL, MTLS):
            p["ssl_context"] = context(node, cert)
        if mech == "OAUTHBEARER":
            p.update(sasl_mechanism=mech, sasl_oauth_token_provider=Provider())
        elif mech:
            p.update(sasl_mechanism=mech, sasl_plain_username=user, sasl_plain_password=password)
        q = AIOKafkaProducer(**p)
        try:
            await q.start()
            for _ in range(10):
                await asyncio.wait_for(q.send_and_wait("allowed", b"x"), 10)
        finally:
            await q.stop()
        c = AIOKafkaConsumer("allowed", **p, group_id="g-aio", auto_offset_reset="earliest")
        await c.start()
        try:
            for _ in range(10):
                await asyncio.wait_for(c.getone(), 10)
        finally:
            await c.stop()
        return "ok"

    try:
        return asyncio.run(asyncio.wait_for(go(), 40))
    except Exception as e:
        return f"{type(e).__name__}: {e}"


def java(node, listener, mech, user, password, cert):
    p = {
        "bootstrap.servers": f"localhost:{node.base + PORT[listener]}",
        "security.protocol": {MTLS: "SSL", OIDC: SASL}.get(listener, listener),
        "group.id": "g-java",
    }
    if listener in (SASL_SSL, MTLS):
        p.update({"ssl.truststore.type": "PEM", "ssl.truststore.location": f"{node.certs}/ca.pem"})
    if cert:
        p.update({"ssl.keystore.type": "PEM", "ssl.keystore.location": f"{node.certs}/{cert}.pem"})
    s = "org.apache.kafka.common.security."
    if mech == "OAUTHBEARER" and listener == SASL:
        p["sasl.jaas.config"] = (
            f"{s}oauthbearer.OAuthBearerLoginModule required "
            f'unsecuredLoginStringClaim_sub="{user}";'
        )
        p["sasl.login.callback.handler.class"] = (
            s + "oauthbearer.internals.unsecured.OAuthBearerUnsecuredLoginCallbackHandler"
        )
    elif mech == "OAUTHBEARER":
        (node.world / "token").write_text(bearer(node, listener, user))
        p.update(
            {
                "sasl.jaas.config": s + "oauthbearer.OAuthBearerLoginModule required;",
                "sasl.oauthbearer.token.endpoint.url": f"file://{node.world}/token",
                "sasl.oauthbearer.jwt.retriever.class": s + "oauthbearer.FileJwtRetriever",
                "sasl.login.callback.handler.class": s
                + "oauthbearer.OAuthBearerLoginCallbackHandler",
            }
        )
    elif mech:
        p["sasl.jaas.config"] = (
            f"{s}{'plain.Plain' if mech == 'PLAIN' else 'scram.Scram'}LoginModule required "
            f'username="{user}" password="{password}";'
        )
    if mech:
        p["sasl.mechanism"] = mech
    command = place.java_command(
        f"-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls=file://{node.world}/token",
        Path(__file__).with_name("Try.java"),
    )
    r = subprocess.run(
        command,
        input="\n".join(f"{a}={b}" for a, b in p.items()),
        capture_output=True,
        text=True,
        timeout=90,
    )
    return (r.stdout.strip().splitlines() or [r.stderr.strip()[-300:]])[-1]


CLIENTS = {"librdkafka": rdkafka, "kafka-python": kpython, "aiokafka": aio, "java": java}
