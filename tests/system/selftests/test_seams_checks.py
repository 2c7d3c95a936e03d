"""Each check of seams/checks.py finds its violation."""

import pytest
from seams.checks import Record, check_acknowledged, check_atomic, check_copies, check_delivered, check_table

pytestmark = pytest.mark.quick

A, B = Record("t", 0, 0, "k", "a"), Record("t", 0, 1, "k", "b")
TOMBSTONE = Record("t", 0, 2, "k", None)


def test_accepts_correct_logs():
    check_acknowledged([A, B], [A, B._replace(offset=-1)])
    check_atomic([A], [A], [B])
    check_copies([A, B], [B, A])
    check_table([B], [A, B])
    check_table([], [A, TOMBSTONE])
    check_delivered([A, B], [A, A, B])


@pytest.mark.parametrize("words, check, arguments", [
    ("lost", check_acknowledged, [[A], [A, B]]),
    ("lost", check_acknowledged, [[A._replace(offset=5)], [A]]),
    ("twice", check_acknowledged, [[A, A._replace(offset=1)], []]),
    ("lost", check_atomic, [[A], [A, B], []]),
    ("without a commit", check_atomic, [[A, B], [A], [B]]),
    ("not copied: b", check_copies, [[A, B], [A]]),
    ("aborted: a", check_copies, [[A], [A, A]]),
    ("differs", check_table, [[A], [A, B]]),
    ("differs", check_table, [[B], [A, B, TOMBSTONE]]),
    ("skipped", check_delivered, [[A, B], [B]]),
])
def test_finds_a_violation(words, check, arguments):
    with pytest.raises(AssertionError, match=words):
        check(*arguments)
