"""A small server with four calls of S3, for one bucket. It checks AWS Signature Version 4 and the
hash of each body by itself, and can fail, be slow, or hang."""
import collections
import hashlib
import hmac
import os
import random
import re
import ssl
import sys
import threading
import time
import urllib.parse
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from harness.ports import free_port

BUCKET, REGION = "segments", "eu-test-1"
KEY_ID, SECRET = "GLASSLOGTESTKEY", "kept/out+of:every=log"
AUTHORIZATION = re.compile(r"AWS4-HMAC-SHA256 Credential=([^/]+)/([^,]+), ?"
                           r"SignedHeaders=([^,]+), ?Signature=(\w+)")
# "late": the call takes effect, and reports an error. "cut": the connection ends in the response.
FAULTS = ("early", "late", "cut")
PAGE_SIZE = 7


class S3Server(ThreadingHTTPServer):
    """Objects are the files below `root`. certificate: (certificate file, key file), for https."""

    request_queue_size = 128

    def __init__(self, root, certificate=None, seed=1):
        super().__init__(("127.0.0.1", free_port()), Handler)
        self.root, self.chance = root, random.Random(seed)
        self.failure_share = 0
        self.delay_seconds_max = 0
        self.token = None  # the session token that requests must have
        self.counts = collections.Counter()  # of methods, faults, error codes and styles
        self.on_upload = lambda key: None  # called before the body of a PUT is read
        self.is_responding = threading.Event()
        self.is_responding.set()
        self.url = f"http://127.0.0.1:{self.server_port}"
        if certificate:
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            context.load_cert_chain(*certificate)
            self.socket = context.wrap_socket(self.socket, server_side=True,
                                              do_handshake_on_connect=False)
            self.url = f"https://s3.localhost:{self.server_port}"
        root.mkdir()

    def __enter__(self):
        os.environ["no_proxy"] = "*"
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()
        return self

    def __exit__(self, *_):
        self.is_responding.set()
        self.shutdown()
        self.socket.close()

    def handle_error(self, request, client_address):
        """Brokers are killed in the middle of their requests."""
        if not isinstance(sys.exc_info()[1], OSError):
            super().handle_error(request, client_address)

    def settings(self):
        return {"rsm.config.s3.endpoint": self.url, "rsm.config.s3.bucket": BUCKET,
                "rsm.config.s3.region": REGION, "rsm.config.s3.access.key.id": KEY_ID,
                "rsm.config.s3.secret.access.key": SECRET}


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    fault = None

    def log_message(self, *_):
        pass

    def serve(self):
        server = self.server
        server.counts[self.command] += 1
        if self.command == "PUT":
            server.on_upload(self.path)
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        server.is_responding.wait()
        time.sleep(server.chance.uniform(0, server.delay_seconds_max))
        self.fault = None
        if code := self.signature_error(body):
            return self.reject(403, code)
        is_in_host = self.headers["Host"].startswith(f"{BUCKET}.")
        server.counts["host" if is_in_host else "path"] += 1
        bucket, key = (BUCKET, self.path[1:]) if is_in_host else self.path[1:].split("/", 1)
        if bucket != BUCKET:
            return self.reject(404, "NoSuchBucket")
        if server.chance.random() < server.failure_share:
            self.fault = server.chance.choice(FAULTS)
            server.counts["faults"] += 1
        if self.fault == "early":
            return self.reject(503, "SlowDown")
        if key.startswith("?"):
            return self.list(dict(urllib.parse.parse_qsl(key[1:])))
        return {"PUT": self.put, "GET": self.get, "DELETE": self.delete}[self.command](
            server.root / key, body)

    do_GET = do_PUT = do_DELETE = serve

    def signature_error(self, body):
        """The code of the error, or None."""
        match = AUTHORIZATION.fullmatch(self.headers.get("Authorization", ""))
        if not match or match[1] != KEY_ID:
            return "InvalidAccessKeyId"
        _, scope, signed, signature = match.groups()
        date, names = self.headers["x-amz-date"], signed.split(";")
        needed = {"host", *(name for name in map(str.lower, self.headers) if "x-amz-" in name)}
        if scope != f"{date[:8]}/{REGION}/s3/aws4_request" or not needed <= set(names):
            return "AuthorizationHeaderMalformed"
        if self.headers.get("x-amz-security-token") != self.server.token:
            return "InvalidToken"
        body_hash = self.headers["x-amz-content-sha256"]
        if body_hash != hashlib.sha256(body).hexdigest():
            return "XAmzContentSHA256Mismatch"
        headers = "".join(f"{name}:{self.headers[name].strip()}\n" for name in sorted(names))
        path, _, query = self.path.partition("?")
        query = urllib.parse.urlencode(sorted(urllib.parse.parse_qsl(query, True)), quote_via=urllib.parse.quote)
        request = "\n".join([self.command, path, query, headers, signed, body_hash])
        text = "\n".join(["AWS4-HMAC-SHA256", date, scope,
                          hashlib.sha256(request.encode()).hexdigest()])
        key = f"AWS4{SECRET}".encode()
        for part in (*scope.split("/"), text):
            key = hmac.digest(key, part.encode(), "sha256")
        return None if key.hex() == signature else "SignatureDoesNotMatch"

    def put(self, path, body):
        path.parent.mkdir(parents=True, exist_ok=True)
        unfinished = self.server.root / f"upload-{threading.get_ident()}"
        unfinished.write_bytes(body)
        unfinished.rename(path)
        self.respond(200)

    def get(self, path, _body):
        first, last = map(int, self.headers["Range"].removeprefix("bytes=").split("-"))
        try:
            with open(path, "rb") as file:
                size = file.seek(0, os.SEEK_END)
                file.seek(first)
                part = file.read(max(0, min(last + 1, size) - first))
        except FileNotFoundError:
            return self.reject(404, "NoSuchKey")
        if not part:
            return self.reject(416, "InvalidRange")
        content_range = f"bytes {first}-{first + len(part) - 1}/{size}"
        return self.respond(206, part, [("Content-Range", content_range)])

    def list(self, query):
        """The objects of one folder, in small pages."""
        keys = sorted(query["prefix"] + path.name for path in (self.server.root / query["prefix"]).glob("*"))
        keys = [key for key in keys if key > query.get("continuation-token", "")]
        text = "".join(f"<Contents><Key>{key}</Key></Contents>" for key in keys[:PAGE_SIZE])
        text += f"<IsTruncated>{str(len(keys) > PAGE_SIZE).lower()}</IsTruncated>"
        if len(keys) > PAGE_SIZE:
            text += f"<NextContinuationToken>{keys[PAGE_SIZE - 1]}</NextContinuationToken>"
        self.respond(200, f"<ListBucketResult>{text}</ListBucketResult>".encode())

    def delete(self, path, _body):
        path.unlink(missing_ok=True)
        self.respond(204)

    def reject(self, status, code):
        self.server.counts[code] += 1
        self.fault = None
        self.respond(status, f"<Error><Code>{code}</Code></Error>".encode())

    def respond(self, status, body=b"", headers=()):
        if self.fault == "late":
            return self.reject(500, "InternalError")
        self.close_connection = self.fault == "cut"
        if self.fault == "cut" and not body:
            return None
        self.send_response(status)
        for header in (("Content-Length", len(body)), *headers):
            self.send_header(*header)
        self.end_headers()
        return self.wfile.write(body[:len(body) // 2] if self.fault == "cut" else body)
