"""Topics that tests create through an admin client of admins.py."""
import contextlib
import secrets

from harness import admins
from harness.waiting import eventually

# The records carry fixed times of the past, and retention by time would remove them.
KEEP_FOREVER = {"retention.ms": "-1"}
SUFFIX = secrets.token_hex(3)


def unique_name(*words):
    """A name that an earlier run has not left in the broker of --bootstrap."""
    return "-".join(["test", *words, SUFFIX])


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
