"""How a test ends: with a Failure, a Skip, or without an exception."""
import pytest

Failure = AssertionError
Skip = pytest.skip.Exception


def check(fact, text):
    """Raises Failure with `text` (a string, or a function that makes one) unless `fact` holds."""
    if not fact:
        raise Failure(text() if callable(text) else text)


def say(text):
    print(text, flush=True)
