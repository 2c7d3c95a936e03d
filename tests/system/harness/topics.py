"""Topics that tests create through an admin client of admins.py."""
import contextlib
import os
import secrets
import zlib

from harness import admins
from harness.waiting import eventually

# The records carry fixed times of the past, and retention by time would remove them.
KEEP_FOREVER = {"retention.ms": "-1"}
SUFFIX = secrets.token_hex(3)


def unique_name(*words):
    """A name that no other test or earlier run has left in the broker of --bootstrap."""
    test = os.environ.get("PYTEST_CURRENT_TEST", "").rpartition(" ")[0]
    return "-".join([f"t{zlib.crc32(test.encode()):x}", *words, SUFFIX])


def create(admin, name, partitions, configs=None):
    """A new topic, once every leader of it answers. A controller says that a topic exists before
    its leaders know, and a producer that is refused at first may change the order of batches."""
    admin.create(name, partitions, {**KEEP_FOREVER, **(configs or {})})
    empty = {p: 0 for p in range(partitions)}
    eventually(lambda: name in admin.topics()
               and admin.ends(name, list(empty), admins.NEXT) == empty,
               f"{name} was created and its leaders do not serve it")
    return name


@contextlib.contextmanager
def temporary(admin, name, partitions, configs=None):
    """A topic that is deleted at the end; a failed test keeps it for inspection."""
    yield create(admin, name, partitions, configs)
    admin.delete(name)
