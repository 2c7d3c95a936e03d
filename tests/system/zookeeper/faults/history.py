"""What the clients of a run record."""
import dataclasses
import math


@dataclasses.dataclass
class Step:
    """A request with its reply, a watch event, or the beginning or the end of a session."""
    client: str
    session: int
    kind: str
    name: str = ""  # a path, or the token that makes a write unique
    began: float = 0.0
    ended: float = math.inf  # stays so if no reply came: the request may take effect at any time
    error: int | None = None
    zxid: int = 0
    expected: int = -1  # the version that a write is based on
    version: int = -1  # the version that it made, or that a read returned
    value: object = None


@dataclasses.dataclass
class History:
    """The steps of each client are in its order."""
    steps: list
    timeout: float  # of every session, in seconds
    # Apache ZooKeeper answers a sync and refuses a session without asking a quorum, so a deposed
    # leader may be wrong about both. Glasslog must not be.
    is_strict: bool
    ends: list = dataclasses.field(default_factory=list)  # of each server, {path: its children}

    def of(self, *kinds):
        return [step for step in self.steps if step.kind in kinds]

    def succeeded(self, *kinds):
        return [step for step in self.of(*kinds) if step.error == 0]


def number_of(name):
    """The sequence number at the end of a znode's name."""
    return int(name[-10:])


def token_of(name):
    return name[:-11]
