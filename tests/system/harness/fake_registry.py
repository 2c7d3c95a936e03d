#!/usr/bin/env python3
"""A schema registry in memory, for tests. It checks no compatibility.

As a program it prints its URL. Below /silent it prints the path of each request, and never
responds."""
import json
import re
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import unquote, urlsplit


class FakeRegistry(ThreadingHTTPServer):
    def __init__(self):
        super().__init__(("127.0.0.1", 0), Handler)
        self.url = f"http://127.0.0.1:{self.server_port}"
        self.schemas = []  # the id is the index plus one
        self.subjects = {}  # the ids of the versions
        self.paths = []  # of all requests
        self.forced = None  # the status and the body of every response
        self.delay_seconds = 0  # of every response

    def start(self):
        threading.Thread(target=self.serve_forever, args=(0.02,), daemon=True).start()
        return self

    def stop(self):
        self.shutdown()
        self.server_close()

    def handle_error(self, request, client_address):
        """A client may close its connection in the middle of a response."""

    def add(self, subject, schema):
        if schema not in self.schemas:
            self.schemas.append(schema)
        number = self.schemas.index(schema) + 1
        if number not in self.subjects.setdefault(subject, []):
            self.subjects[subject].append(number)
        return number

    def respond(self, path, posted):
        self.paths.append(path)
        time.sleep(self.delay_seconds)
        if self.forced:
            return self.forced
        if match := re.fullmatch(r"/schemas/ids/(\d+)", path):
            if int(match[1]) > len(self.schemas):
                return 404, {"error_code": 40403, "message": "Schema not found"}
            return 200, self.schemas[int(match[1]) - 1]
        if not (match := re.fullmatch(r"/subjects/([^/]+)(?:/versions/?(\w*))?", path)):
            return 404, {"error_code": 404, "message": "Not Found"}
        subject, version = unquote(match[1]), match[2]
        if posted:
            number = self.add(subject, posted)
            version = self.subjects[subject].index(number) + 1
        if subject not in self.subjects:
            return 404, {"error_code": 40401, "message": f"Subject '{subject}' not found."}
        version = len(self.subjects[subject]) if version == "latest" else int(version)
        number = self.subjects[subject][version - 1]
        return 200, {"subject": subject, "version": version, "id": number,
                     **self.schemas[number - 1]}


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        if self.path.startswith("/silent/"):
            print(self.path, flush=True)
            self.rfile.read()  # until the client closes the connection
            return
        posted = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        status, body = self.server.respond(urlsplit(self.path).path, posted and json.loads(posted))
        content = json.dumps(body).encode()
        self.send_response(status)
        self.send_header("Content-Length", str(len(content)))
        self.end_headers()
        self.wfile.write(content)

    do_POST = do_GET

    def log_message(self, *_):
        pass


if __name__ == "__main__":
    registry = FakeRegistry()
    print(registry.url, flush=True)
    registry.serve_forever()
