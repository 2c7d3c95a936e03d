"""Ports for the servers of tests that run side by side.

A port that is free now can be taken before its server starts, or while it restarts. So the ports
are below those that the system assigns, and each is locked until this process ends.
"""
import fcntl
import os
import random
import socket
import tempfile

FIRST, LAST = 10_000, 32_000
# Byte N of this file stands for port N.
_locks = os.open(f"{tempfile.gettempdir()}/glasslog-test-ports-{os.getuid()}", os.O_CREAT | os.O_RDWR)
_own = set()


def _take(port):
    try:
        fcntl.lockf(_locks, fcntl.LOCK_EX | fcntl.LOCK_NB, 1, port)
        socket.create_server(("127.0.0.1", port)).close()
        return port not in _own
    except OSError:
        return False


def free_port(offsets=(0,)):
    """A port P such that P + offset is free for each offset."""
    for first in random.SystemRandom().sample(range(FIRST, LAST - max(offsets)), 1000):
        if all(_take(first + offset) for offset in offsets):
            _own.update(first + offset for offset in offsets)
            return first
    raise AssertionError(f"no free ports between {FIRST} and {LAST} on 127.0.0.1")


def free_address():
    return f"127.0.0.1:{free_port()}"
