"""Logins and requests with plain bytes."""

import base64
import hashlib
import hmac
import time

from judges.behaviour.connection import SCHEMA, Conn, request_bytes, response_body


class Client(Conn):
    """One connection that remembers every exchange: (api, version, request bytes, response bytes or
    'closed'/'timeout')."""

    def __init__(self, host, port, timeout=30):
        super().__init__((host, port), timeout)
        self.seen = []

    def ask(self, api, version, body):
        """The decoded body, or None with self.seen[-1] telling why."""
        self.corr += 1
        raw = request_bytes(api, version, body, self.corr, "ask")
        self.frame(raw)
        back = self.recv()
        self.seen.append((api, version, raw, back))
        return (
            response_body(back, SCHEMA.key_of(api), version)[0] if isinstance(back, bytes) else None
        )

    def token(self, data, version=2):
        return self.ask("SaslAuthenticate", version, {"AuthBytes": data.hex()})

    def login(self, mechanism, user=None, password=None, bearer=None, authzid="", extensions=""):
        """The last SaslAuthenticate answer (or the handshake's if that failed)."""
        a = self.ask("SaslHandshake", 1, {"Mechanism": mechanism})
        if not a or a["ErrorCode"]:
            return a
        if mechanism == "PLAIN":
            return self.token(f"{authzid}\0{user}\0{password}".encode())
        if mechanism == "OAUTHBEARER":
            return self.token(
                (
                    f"n,{authzid and 'a=' + authzid},\x01auth=Bearer {bearer}{extensions}\x01\x01"
                ).encode()
            )
        return self.scram(mechanism, user, password, extensions)

    def scram(self, mechanism, user, password, extensions="", nonce="rOprNGfwEbeRWgbNEkqO"):
        name = mechanism[6:].replace("-", "").lower()
        first = f"n={user.replace('=', '=3D').replace(',', '=2C')},r={nonce}{extensions}"
        a = self.token(b"n,," + first.encode())
        if not a or a["ErrorCode"]:
            return a
        server = bytes.fromhex(a["AuthBytes"]).decode()
        got = dict(x.split("=", 1) for x in server.split(","))
        salted = hashlib.pbkdf2_hmac(
            name, password.encode(), base64.b64decode(got["s"]), int(got["i"])
        )

        def mac(k, m):
            return hmac.new(k, m, name).digest()

        key, last = mac(salted, b"Client Key"), f"c=biws,r={got['r']}"
        text = ",".join((first, server, last)).encode()
        proof = bytes(x ^ y for x, y in zip(key, mac(hashlib.new(name, key).digest(), text)))
        a = self.token(f"{last},p={base64.b64encode(proof).decode()}".encode())
        if a and not a["ErrorCode"]:
            v = dict(x.split("=", 1) for x in bytes.fromhex(a["AuthBytes"]).decode().split(","))[
                "v"
            ]
            assert base64.b64decode(v) == mac(mac(salted, b"Server Key"), text), (
                "the server does not know the password"
            )
        return a


ANY_ACL = {
    "ResourceTypeFilter": 1,
    "ResourceNameFilter": None,
    "PatternTypeFilter": 1,
    "PrincipalFilter": None,
    "HostFilter": None,
    "Operation": 1,
    "PermissionType": 1,
}


def settled(admin, n, principal=None):
    """Waits until the broker itself knows n ACLs: the answer to CreateAcls comes a little
    earlier."""
    deadline = time.monotonic() + 60
    while time.monotonic() < deadline:
        a = admin.ask("DescribeAcls", 3, {**ANY_ACL, "PrincipalFilter": principal})
        if sum(len(r["Acls"]) for r in a["Resources"]) == n:
            return
        time.sleep(0.005)
    raise AssertionError(f"{n} ACLs expected, {a} seen")


def errors(x, path=""):
    """{path: code} of every error field that is not 0; the path without indexes."""
    out = {}
    if isinstance(x, dict):
        for k, v in x.items():
            if k.endswith("ErrorCode") and isinstance(v, int):
                if v:
                    out.setdefault(f"{path}{k}".replace("ErrorCode", "") or "top", v)
            else:
                out.update(errors(v, f"{path}{k}."))
    elif isinstance(x, list):
        for v in x:
            out.update(errors(v, path))
    return out


def logged_in(port, user):
    """A connection of `user`, with PLAIN."""
    client = Client("127.0.0.1", port)
    assert not client.login("PLAIN", user, f"{user}-secret")["ErrorCode"]
    return client
