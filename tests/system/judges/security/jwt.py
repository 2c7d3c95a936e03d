"""Keys and tokens for OAUTHBEARER, made with the command openssl."""

import base64
import json
import re
import subprocess
import time


def b64(b):
    return base64.urlsafe_b64encode(b).rstrip(b"=").decode()


def openssl(*args, data=None):
    return subprocess.run(["openssl", *args], input=data, capture_output=True, check=True).stdout


def token(pairs, folder=None, kid="k1"):
    """Signed with the key in `folder`, if given. A pair is CLAIM=VALUE; CLAIM= removes a claim."""
    now = int(time.time())
    claims = {
        "sub": "alice",
        "aud": "glasslog",
        "iss": "https://issuer.example",
        "iat": now,
        "exp": now + 3600,
    }
    for p in pairs:
        k, _, v = p.partition("=")
        if v == "":
            claims.pop(k, None)
        else:
            claims[k] = int(v) if re.fullmatch(r"-?\d+", v) else v
    head = {"alg": "RS256", "kid": kid, "typ": "JWT"} if folder else {"alg": "none"}
    body = ".".join(b64(json.dumps(x, separators=(",", ":")).encode()) for x in (head, claims))
    return (
        body
        + "."
        + (
            b64(openssl("dgst", "-sha256", "-sign", f"{folder}/jwt.key", data=body.encode()))
            if folder
            else ""
        )
    )


def make_keys(folder):
    """Writes an RSA key to jwt.key, and its public part to jwks.json."""
    openssl("genrsa", "-out", f"{folder}/jwt.key", "2048")
    modulus = (
        openssl("rsa", "-in", f"{folder}/jwt.key", "-noout", "-modulus").decode().split("=")[1]
    )
    key = {
        "kty": "RSA",
        "kid": "k1",
        "alg": "RS256",
        "use": "sig",
        "n": b64(bytes.fromhex(modulus.strip())),
        "e": "AQAB",
    }
    with open(f"{folder}/jwks.json", "w", encoding="ascii") as out:
        json.dump({"keys": [key]}, out)
