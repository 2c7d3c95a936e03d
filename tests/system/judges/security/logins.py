"""Good and bad logins: error codes, session lifetimes, and whether the connection stays open.

`folder` has the key for signed tokens. The response to a step is hex, "closed" or "silent".
"""

import re
import struct
import time

from judges import recordings
from judges.behaviour.connection import SCHEMA, request_bytes, response_body
from judges.security import jwt
from judges.security.client import Client, errors

HELLO = ("ApiVersions", 3, {"ClientSoftwareName": "a", "ClientSoftwareVersion": "1"})
META = ("Metadata", 12, {"Topics": []})


def shake(m, v=1):
    return "SaslHandshake", v, {"Mechanism": m}


def token(b, v=2):
    return "SaslAuthenticate", v, {"AuthBytes": (b if isinstance(b, bytes) else b.encode()).hex()}


def bearer(t, ext="", authzid=""):
    return token(f"n,{authzid},\x01auth=Bearer {t}{ext}\x01\x01")


def frame(b):
    return struct.pack(">i", len(b)) + b


class Scram:
    """Stands for a step: the client's last message, made from the server's first."""

    def __init__(self, password, **change):
        self.password, self.change = password, change


FIRST = b"n,,n=alice,r=rOprNGfwEbeRWgbNEkqO"
PL, SA, OI, RE = 0, 2, 6, 7  # listeners: plain, SASL, signed tokens, short sessions


def cases(folder):
    def sig(*claims):
        return jwt.token(list(claims), folder)

    def uns(*claims):
        return jwt.token(list(claims))

    good = "\0alice\0alice-secret"
    yield "PLAIN", SA, shake("PLAIN"), token(good), META
    yield "PLAIN after ApiVersions", SA, HELLO, shake("PLAIN"), token(good), META
    yield "PLAIN, wrong password", SA, shake("PLAIN"), token("\0alice\0wrong"), META
    yield "PLAIN, unknown user", SA, shake("PLAIN"), token("\0nobody\0wrong"), META
    yield (
        "PLAIN, authorization id equal to the user",
        SA,
        shake("PLAIN"),
        token("alice" + good),
        META,
    )
    yield "PLAIN, authorization id of another", SA, shake("PLAIN"), token("admin" + good), META
    yield "PLAIN, no user", SA, shake("PLAIN"), token("\0\0x"), META
    yield "PLAIN, no password", SA, shake("PLAIN"), token("\0alice\0"), META
    yield "PLAIN, four fields", SA, shake("PLAIN"), token(good + "\0x"), META
    yield "PLAIN, bytes that are no UTF-8", SA, shake("PLAIN"), token(b"\0\xff\xfe\0\xff"), META
    yield (
        "SaslAuthenticate v0 (no lifetime in the answer)",
        SA,
        shake("PLAIN"),
        token(good, 0),
        META,
    )
    yield "handshake v0: tokens without a header", SA, shake("PLAIN", 0), frame(good.encode()), META
    yield "handshake v0, wrong password", SA, shake("PLAIN", 0), frame(b"\0alice\0wrong"), META
    yield "unknown mechanism", SA, shake("DIGEST-MD5"), META
    yield "mechanism in small letters", SA, shake("plain"), META
    yield "request before the login", SA, META
    yield "request between handshake and token", SA, shake("PLAIN"), META
    yield "ApiVersions between handshake and token", SA, shake("PLAIN"), HELLO
    yield "ApiVersions twice, then the login", SA, HELLO, HELLO, shake("PLAIN"), token(good), META
    yield "token without handshake", SA, token(good)
    yield "handshake twice", SA, shake("PLAIN"), shake("PLAIN")
    yield (
        "handshake after the login, no re-authentication wanted",
        SA,
        shake("PLAIN"),
        token(good),
        shake("PLAIN"),
        META,
    )
    yield "length 524288 before the login, nothing follows", SA, struct.pack(">i", 524288)
    yield "length 524289 before the login", SA, struct.pack(">i", 524289)
    yield "length 2147483647", SA, struct.pack(">i", 2147483647)
    yield "length -1", SA, struct.pack(">i", -1)
    yield "length 0", SA, struct.pack(">i", 0)
    yield "token of 524000 bytes", SA, shake("PLAIN"), token("\0alice\0" + "x" * 524000)
    yield (
        "ClientHello at a listener without TLS",
        SA,
        bytes.fromhex("16030100a5010000a10303") + b"\0" * 40,
    )
    yield "HTTP", SA, b"GET / HTTP/1.1\r\nHost: a\r\n\r\n"
    yield "HTTP at a TLS listener", 3, b"GET / HTTP/1.1\r\nHost: a\r\n\r\n"
    yield "Kafka request at a TLS listener", 3, HELLO
    yield (
        "ClientHello cut short at a TLS listener",
        3,
        bytes.fromhex("16030100a5010000a10303") + b"\0" * 40,
    )
    yield "TLS record of 16 KiB of zeros", 3, bytes.fromhex("1603014000") + b"\0" * 16384
    yield "SCRAM-SHA-256", SA, shake("SCRAM-SHA-256"), token(FIRST), Scram("alice-secret"), META
    yield "SCRAM-SHA-512", SA, shake("SCRAM-SHA-512"), token(FIRST), Scram("alice-secret"), META
    yield "SCRAM, wrong password", SA, shake("SCRAM-SHA-256"), token(FIRST), Scram("wrong"), META
    yield "SCRAM, unknown user", SA, shake("SCRAM-SHA-256"), token("n,,n=nobody,r=abcdefghij"), META
    yield (
        "SCRAM, user with no credential for this mechanism",
        SA,
        shake("SCRAM-SHA-256"),
        token("n,,n=admin,r=abcdefghij"),
        META,
    )
    yield (
        "SCRAM, authorization id of another",
        SA,
        shake("SCRAM-SHA-256"),
        token("n,a=admin,n=alice,r=abcdefghij"),
        META,
    )
    yield (
        "SCRAM, channel binding wanted (y)",
        SA,
        shake("SCRAM-SHA-256"),
        token("y,,n=alice,r=abcdefghij"),
        META,
    )
    yield (
        "SCRAM, channel binding p=tls-unique",
        SA,
        shake("SCRAM-SHA-256"),
        token("p=tls-unique,,n=alice,r=abcdefghij"),
        META,
    )
    yield (
        "SCRAM, other nonce in the last message",
        SA,
        shake("SCRAM-SHA-256"),
        token(FIRST),
        Scram("alice-secret", nonce="zzz"),
        META,
    )
    yield "SCRAM, first message is garbage", SA, shake("SCRAM-SHA-256"), token("hello"), META
    yield "SCRAM, empty first message", SA, shake("SCRAM-SHA-256"), token(""), META
    yield (
        "SCRAM, last message is garbage",
        SA,
        shake("SCRAM-SHA-256"),
        token(FIRST),
        token("x"),
        META,
    )
    yield "OAUTHBEARER, unsigned token", SA, shake("OAUTHBEARER"), bearer(uns()), META
    yield (
        "OAUTHBEARER, unsigned, expired",
        SA,
        shake("OAUTHBEARER"),
        bearer(uns("exp=1000000000", "iat=999999000")),
        token("\x01"),
        META,
    )
    yield (
        "OAUTHBEARER, unsigned, no subject",
        SA,
        shake("OAUTHBEARER"),
        bearer(uns("sub=")),
        token("\x01"),
        META,
    )
    yield "OAUTHBEARER, garbage", SA, shake("OAUTHBEARER"), token("hello"), META
    yield (
        "OAUTHBEARER, extensions",
        SA,
        shake("OAUTHBEARER"),
        bearer(uns(), "\x01logicalCluster=lkc-1"),
        META,
    )
    yield (
        "OAUTHBEARER, authorization id of another",
        SA,
        shake("OAUTHBEARER"),
        bearer(uns(), "", "a=admin"),
        META,
    )
    yield (
        "unsigned token where signed ones are wanted",
        OI,
        shake("OAUTHBEARER"),
        bearer(uns()),
        token("\x01"),
        META,
    )
    if folder:
        yield "signed token", OI, shake("OAUTHBEARER"), bearer(sig()), META
        yield (
            "signed token, expired",
            OI,
            shake("OAUTHBEARER"),
            bearer(sig("exp=1000000000")),
            token("\x01"),
            META,
        )
        yield (
            "signed token, other audience",
            OI,
            shake("OAUTHBEARER"),
            bearer(sig("aud=other")),
            token("\x01"),
            META,
        )
        yield (
            "signed token, other issuer",
            OI,
            shake("OAUTHBEARER"),
            bearer(sig("iss=https://other.example")),
            token("\x01"),
            META,
        )
        t = sig()
        yield (
            "signed token, signature changed",
            OI,
            shake("OAUTHBEARER"),
            bearer(t[:-8] + "AAAAAAAA"),
            token("\x01"),
            META,
        )
    yield (
        "session of 5 s: renewed in time",
        RE,
        shake("PLAIN"),
        token(good),
        META,
        2,
        shake("PLAIN"),
        token(good),
        META,
    )
    yield (
        "renewed as another user",
        RE,
        shake("PLAIN"),
        token(good),
        2,
        shake("PLAIN"),
        token("\0bob\0bob-secret"),
        META,
    )
    yield (
        "renewed with a wrong password",
        RE,
        shake("PLAIN"),
        token(good),
        2,
        shake("PLAIN"),
        token("\0alice\0wrong"),
        META,
    )
    yield (
        "renewed after 0.2 s",
        RE,
        shake("PLAIN"),
        token(good),
        0.2,
        shake("PLAIN"),
        token(good),
        META,
    )
    yield (
        "renewal begun, then a request instead of the token",
        RE,
        shake("PLAIN"),
        token(good),
        2,
        shake("PLAIN"),
        META,
    )
    yield (
        "renewal with another mechanism",
        RE,
        shake("PLAIN"),
        token(good),
        2,
        shake("SCRAM-SHA-256"),
    )
    yield "session over: the next request", RE, shake("PLAIN"), token(good), 5.5, META
    yield (
        "session over, login by SaslAuthenticate v0",
        RE,
        shake("PLAIN"),
        token(good, 0),
        5.5,
        META,
    )
    yield (
        "session over: renewal",
        RE,
        shake("PLAIN"),
        token(good),
        5.5,
        shake("PLAIN"),
        token(good),
        META,
    )


def last_message(s, password, mechanism, nonce=None):
    """The last SCRAM message, without sending it."""
    got = []
    c = Client.__new__(Client)
    c.token = lambda data, version=2: got.append(data) or (s if len(got) == 1 else None)
    c.scram(mechanism, "alice", password)
    return got[1] if nonce is None else re.sub(rb"r=[^,]+", b"r=" + nonce.encode(), got[1])


def tls(c):
    """An alert record is no frame."""
    c.s.settimeout(c.timeout)
    try:
        return c.s.recv(4096) or "closed"
    except TimeoutError:
        return "timeout"
    except OSError:
        c.closed = True
        return "closed"


def play(base, what, listener, *steps):
    c, out, mechanism, server = Client("127.0.0.1", base + listener, 4), [], None, None
    for s in steps:
        if isinstance(s, (int, float)):
            time.sleep(s)
            out.append({"wait": s})
            continue
        if isinstance(s, Scram):
            s = token(last_message(server, s.password, mechanism, **s.change))
        api = s[0] if isinstance(s, tuple) else None
        if api == "SaslHandshake":
            mechanism = s[2]["Mechanism"]
        raw = request_bytes(*s, len(out) + 1, "c") if api else None
        began = time.monotonic()
        c.frame(raw) if api else c.send(s)
        back = c.recv() if listener != 3 else tls(c)
        d = {
            "ms": round(1000 * (time.monotonic() - began)),
            "answer": back.hex()
            if isinstance(back, bytes)
            else "silent"
            if back == "timeout"
            else back,
        }
        sent = (struct.pack(">i", len(raw)) + raw if api else s).hex()
        d = {
            "api": api,
            "sent": sent if len(sent) < 3000 else sent[:200] + f"... {len(sent) // 2} bytes",
            **d,
        }
        if api and isinstance(back, bytes) and listener != 3:
            body, why = response_body(back, SCHEMA.key_of(api), s[1])
            if body is None:
                d["undecoded"] = why
            else:
                d["errors"] = errors(body)
                for k in ("ErrorMessage", "SessionLifetimeMs", "Mechanisms"):
                    if body.get(k):
                        d[k] = body[k]
                if body.get("AuthBytes"):
                    server = body
                    d["token"] = bytes.fromhex(body["AuthBytes"]).decode("utf-8", "replace")
        out.append(d)
        if back == "closed":
            break
    began = time.monotonic()
    end = "closed" if c.closed else c.quiet(1.2)
    c.close()
    return {
        "case": what,
        "listener": {0: "PLAINTEXT", 2: "SASL_PLAINTEXT", 3: "SSL", 6: "OIDC", 7: "REAUTH"}[
            listener
        ],
        "steps": out,
        "end": end,
        **(
            {"closed_after_ms": round(1000 * (time.monotonic() - began))}
            if end == "closed" and out[-1].get("answer") != "closed"
            else {}
        ),
    }


def compared(r):
    """What must be equal: times, nonces, correlation and topic data may not."""
    return [
        (
            s.get("api"),
            s.get("answer") if s.get("answer") in ("closed", "silent") else "answer",
            s.get("errors"),
            bool(s.get("SessionLifetimeMs")),
            sorted(s.get("Mechanisms", [])),
        )
        for s in r["steps"]
    ], r["end"]


def compare(base, folder):
    """Returns the number of cases, and {case: text} of those that differ from Kafka."""
    recorded = {row["case"]: compared(row) for row in recordings.rows("security/logins.jsonl.gz")}
    got = {case[0]: compared(play(base, *case)) for case in cases(folder) if case[0] in recorded}
    return len(got), {
        name: f"here {one}, Kafka {recorded[name]}"
        for name, one in got.items()
        if one != recorded[name]
    }


def record(base, folder, path):
    """Writes a new recording."""
    recordings.write_rows(path, (play(base, *case) for case in cases(folder)))
