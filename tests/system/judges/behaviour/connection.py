"""One blocking connection over the generic codec: whole frames, nothing hidden, no exception for
what a broker may do."""

import socket
import struct

from judges import codec

SCHEMA = codec.Schema()
ALIVE_ID = 424242  # correlation id of the request that tries whether a connection still works
LONGEST = 100 << 20


class Conn:
    def __init__(self, address, timeout):
        self.timeout = timeout
        self.s = socket.create_connection(address, timeout)
        self.corr = 0
        self.closed = False

    def send(self, raw):
        """False if the other side is already gone."""
        try:
            self.s.sendall(raw)
            return True
        except OSError:
            self.closed = True
            return False

    def frame(self, raw):
        return self.send(struct.pack(">i", len(raw)) + raw)

    def _read(self, n):
        out = bytearray()
        while len(out) < n:
            b = self.s.recv(min(n - len(out), 1 << 20))
            if not b:
                raise EOFError
            out += b
        return bytes(out)

    def recv(self, timeout=None):
        """The bytes of one response frame, or 'closed', 'timeout', or 'garbage' (a length no frame
        can have)."""
        self.s.settimeout(timeout or self.timeout)
        try:
            n = struct.unpack(">i", self._read(4))[0]
            return self._read(n) if 0 <= n <= LONGEST else f"garbage (a frame of {n} bytes)"
        except TimeoutError:
            return "timeout"
        except (EOFError, OSError):
            self.closed = True
            return "closed"

    def alive(self, wait=3.0):
        """open or closed, tried with an ApiVersions v0 request; late answers to earlier requests
        are passed over."""
        if self.closed or not self.frame(struct.pack(">hhih", 18, 0, ALIVE_ID, 1) + b"x"):
            return "closed"
        for _ in range(4):
            b = self.recv(wait)
            if b == "closed":
                return "closed"
            if isinstance(b, str):
                return "open, no answer"
            if len(b) >= 4 and struct.unpack(">i", b[:4])[0] == ALIVE_ID:
                break
        return "open"

    def quiet(self, wait):
        """open or closed, without sending: looks for the end of the stream during `wait`
        seconds."""
        if self.closed:
            return "closed"
        try:
            self.s.settimeout(max(wait, 0.02))
            if self.s.recv(1, socket.MSG_PEEK):
                return "open, more bytes came"
            self.closed = True
            return "closed"
        except TimeoutError:
            return "open"
        except OSError:
            self.closed = True
            return "closed"

    def close(self):
        try:
            self.s.close()
        except OSError:
            pass


def request_bytes(api, ver, body, corr, client):
    return SCHEMA.encode_request(SCHEMA.key_of(api), ver, body, corr, client)


def response_body(raw, key, ver):
    """(body, None), or (None, why it cannot be read)."""
    try:
        d = SCHEMA.decode_response(raw, key, ver)
    except Exception as ex:
        return None, f"{type(ex).__name__}: {ex}"
    return d["body"], f"{d['left']} bytes after the last field" if d["left"] else None
