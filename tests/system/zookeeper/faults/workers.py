"""Clients that count, lock, queue, watch, and come and go. Each is a thread with a session."""
import contextlib
import itertools
import random
import threading
import time
import traceback

from zookeeper.faults.history import Step, number_of

from harness.zookeeper import client as zk

PATHS = ("/counter", "/journal", "/lock", "/guarded", "/queue", "/members", "/setting")
CHILDREN_CHANGED = 4


class Worker(threading.Thread):
    """Calls `work` until it is stopped. Its session owns the ephemeral /members/SESSION."""
    pause = 0.1

    def __init__(self, name, addresses, history, seed):
        super().__init__(name=name, daemon=True)
        self.addresses, self.history = addresses, history
        self.random = random.Random(f"{seed}{name}")
        self.client = zk.Client(int(history.timeout * 1000), self.on_event)
        self.tokens = (f"{name}.{n}" for n in itertools.count())
        self.watches = set()  # ("data" or "children", path)
        self.is_over = threading.Event()
        self.problem = None

    def run(self):
        while not self.is_over.wait(self.random.uniform(0, 2 * self.pause)):
            try:
                # A client that changes servers by itself finds those that lag.
                if not self.client.socket or self.random.random() < 0.03:
                    self.connect()
                self.work()
            except OSError:
                self.client.disconnect()
            except zk.Expired:
                self.note("expired")
                self.forget_session()
            except Exception:  # the main thread reports it
                self.problem = traceback.format_exc()
                break
        self.client.disconnect()

    def connect(self):
        is_new, began = not self.client.session, time.monotonic()
        self.client.connect(self.random.choice(self.addresses), self.history.timeout / 3)
        if is_new:
            self.note("open").began = began
            self.call("join", zk.create(f"/members/{self.client.session}", flags=zk.EPHEMERAL))
        elif self.watches:
            paths = [[path for kind, path in self.watches if kind == wanted]
                     for wanted in ("data", "children")]
            self.call("set-watches", zk.set_watches(self.client.zxid, *paths))

    def forget_session(self):
        self.client.forget_session()
        self.watches.clear()

    def note(self, kind, name=""):
        now = time.monotonic()
        step = Step(self.name, self.client.session, kind, name, now, now, error=0)
        self.history.steps.append(step)
        return step

    def call(self, kind, request, name="", *, expected=-1, errors=()):
        """Records the request also if it gets no reply, and after the events that came first."""
        step = Step(self.name, self.client.session, kind, name, time.monotonic(), expected=expected)
        try:
            reply = self.client.call(request)
            step.ended, step.zxid, step.error = time.monotonic(), reply.zxid, reply.error
        finally:
            self.history.steps.append(step)
        if reply.error and reply.error not in errors:
            raise ValueError(f"unexpected error: {step}")
        return step, reply.result

    def read(self, path, kind="read"):
        step, (step.value, stat) = self.call(kind, zk.get_data(path, kind == "watch"), path)
        step.version = stat.version
        return step

    def children(self, path, kind="read"):
        step, (names, stat) = self.call(kind, zk.get_children(path, kind == "watch"), path)
        step.version, step.value = stat.cversion, names
        return step

    def synced(self, read, path):
        """A read that must show all that was done before its sync began."""
        began = self.call("sync", zk.sync())[0].began
        step = read(path)
        step.kind, step.began = "synced-read", began
        return step

    def on_event(self, kind, path):
        self.watches.discard(("children" if kind == CHILDREN_CHANGED else "data", path))
        self.note("event", path)


class Counter(Worker):
    """Raises the version of /counter, by compare-and-set or unconditionally. The same transaction
    adds its token to /journal, which shows in the end which unanswered writes took effect."""

    def work(self):
        is_synced = self.random.random() < 0.5
        seen = self.synced(self.read, "/counter") if is_synced else self.read("/counter")
        time.sleep(self.random.uniform(0, 0.02))
        token, expected = next(self.tokens), self.random.choice((seen.version, -1))
        request = zk.multi(zk.set_data("/counter", token, expected),
                           zk.create(f"/journal/{token}-", flags=zk.SEQUENTIAL))
        step, results = self.call("count", request, token, expected=expected,
                                  errors=[zk.BAD_VERSION])
        if results:
            step.version = results[0].version


class Locker(Worker):
    """The lock recipe. The holder reads /guarded and writes it with no condition on its version,
    but only while its own znode exists: without mutual exclusion, updates are lost."""

    def work(self):
        prefix = f"{self.client.session}-"
        for name in self.children("/lock").value:  # left by an attempt that lost its connection
            if name.startswith(prefix):
                self.call("unlock", zk.delete(f"/lock/{name}"), errors=[zk.NO_NODE])
        request = zk.create(f"/lock/{prefix}", flags=zk.EPHEMERAL | zk.SEQUENTIAL)
        _, path = self.call("lock", request)
        while not self.is_over.is_set():
            first = min(self.children("/lock").value, key=number_of, default="")
            if first == path.removeprefix("/lock/"):
                self.update(path)
            if first.startswith(prefix) or not first:
                return
            time.sleep(self.pause)

    def update(self, path):
        seen = self.read("/guarded")
        time.sleep(self.random.uniform(0, self.pause))
        request = zk.multi(zk.check_exists(path), zk.set_data("/guarded", path))
        step, results = self.call("guarded", request, path, expected=seen.version,
                                  errors=[zk.NO_NODE])
        if results:
            step.version = results[1].version
        self.call("unlock", zk.delete(path), errors=[zk.NO_NODE])


class Producer(Worker):
    pause = 0.2

    def work(self):
        token = next(self.tokens)
        step, path = self.call("put", zk.create(f"/queue/{token}-", flags=zk.SEQUENTIAL), token)
        step.value = path.removeprefix("/queue/")


class Consumer(Worker):
    pause = 0.2

    def work(self):
        for name in sorted(self.children("/queue").value, key=number_of)[:5]:
            self.call("take", zk.delete(f"/queue/{name}"), name, errors=[zk.NO_NODE])


class Setter(Worker):
    """Changes /setting so seldom that watches on it live through reconnections."""
    pause = 0.4

    def work(self):
        self.call("set", zk.set_data("/setting", next(self.tokens)))


class Watcher(Worker):
    """Keeps watches set, and polls the same znodes to see whether an event is missing."""
    pause = 0.15

    def work(self):
        for kind, path in (("data", "/setting"), ("data", "/counter"), ("children", "/members")):
            read = self.read if kind == "data" else self.children
            if (kind, path) in self.watches:
                read(path)
            else:
                read(path, "watch")
                self.watches.add((kind, path))


class Visitor(Worker):
    """Ends each session soon: it closes it, or is silent until it may have expired."""
    pause = 0.2

    def work(self):
        if self.random.random() < 0.5:
            with contextlib.suppress(OSError):
                self.call("close", zk.close_session())
            self.forget_session()
            return
        self.client.disconnect()
        self.is_over.wait(self.history.timeout * self.random.uniform(1, 2))


class Observer(Worker):
    pause = 0.2

    def work(self):
        self.synced(self.children, "/members")


KINDS = (Counter, Counter, Counter, Locker, Locker, Producer, Consumer, Consumer, Setter, Watcher,
         Watcher, Visitor, Visitor, Observer)
