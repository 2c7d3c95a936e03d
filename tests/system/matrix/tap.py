"""A proxy between clients and a broker, which records their requests and can lose a response."""
import contextlib
import functools
import socket
import struct
import threading

from judges.codec import Schema

from harness.ports import free_port
from harness.protocol import wire


@functools.cache
def schema():
    return Schema(has_changes=True)


class Exchange:
    """A request and its response. The bodies are dicts with Kafka's field names."""

    def __init__(self, connection, request_frame, response_frame):
        self.connection = connection
        self.request_frame, self.response_frame = request_frame, response_frame
        self.key, self.version = struct.unpack_from(">hh", request_frame)
        self.api = schema().api(self.key)

    @functools.cached_property
    def request(self):
        return schema().decode_request(self.request_frame)["body"]

    @functools.cached_property
    def response(self):
        return schema().decode_response(self.response_frame, self.key, self.version)["body"]


class Tap:
    """The broker at `target` must advertise `address`, or clients bypass the proxy."""

    def __init__(self, target):
        port = free_port()
        self.target, self.address = target, f"127.0.0.1:{port}"
        self.exchanges = []
        self.lost = []
        self._api_to_lose = None
        self._listener = socket.create_server(("127.0.0.1", port))

    def __enter__(self):
        schema()  # It loads slowly, and must not delay the first response.
        threading.Thread(target=self._accept, daemon=True).start()
        return self

    def __exit__(self, *_):
        _shut_down(self._listener)
        self._listener.close()

    def of(self, api):
        """The exchanges of this API so far, in the order of their responses."""
        return [one for one in self.exchanges if one.api == api]

    def lose_next_response(self, api):
        """Closes the connection instead of forwarding that response, and adds it to `lost`."""
        self._api_to_lose = api

    def _accept(self):
        with contextlib.suppress(OSError):
            while True:
                client, _ = self._listener.accept()
                threading.Thread(target=self._serve, args=(client,), daemon=True).start()

    def _serve(self, client):
        requests = {}  # by correlation id
        with contextlib.suppress(OSError), client, wire.connect(self.target, None) as broker:
            sender = threading.Thread(target=_forward, daemon=True, args=(
                client, broker, lambda frame: requests.setdefault(frame[4:8], frame)))
            sender.start()
            _forward(broker, client,
                     lambda frame: self._record(Exchange(client, requests.pop(frame[:4]), frame)))
            sender.join()

    def _record(self, exchange):
        """Returns whether the client receives the response."""
        self.exchanges.append(exchange)
        if exchange.api != self._api_to_lose:
            return True
        self._api_to_lose = None
        self.lost.append(exchange)
        return False


def _forward(source, target, accepts):
    """Copies frames until the stream ends or `accepts` rejects one, then ends both streams."""
    with contextlib.suppress(OSError):
        target.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        while (frame := wire.read_frame(source)) is not None and accepts(frame):
            target.sendall(struct.pack(">i", len(frame)) + frame)
    _shut_down(source)
    _shut_down(target)


def _shut_down(stream):
    """Unlike `close`, it wakes a thread that waits on the socket."""
    with contextlib.suppress(OSError):
        stream.shutdown(socket.SHUT_RDWR)
