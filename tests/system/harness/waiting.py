"""Waiting for a condition, with limits that are generous enough for a busy machine."""
import time

SECONDS_MAX = 60


def eventually(fact, text, seconds=SECONDS_MAX):
    """Returns the first true result of `fact`; an exception of it counts as not yet. Fails with
    `text`, a string or a function that makes one."""
    deadline = time.monotonic() + seconds
    problem = None
    while True:
        try:
            if found := fact():
                return found
        except Exception as refused:  # Every library has exceptions of its own.
            problem = refused
        if time.monotonic() > deadline:
            raise AssertionError(f"{text() if callable(text) else text} "
                                 f"(waited {seconds} s; last error: {problem})")
        time.sleep(0.05)


def now_ms():
    """The time as Kafka's timestamps have it."""
    return int(time.time() * 1000)
