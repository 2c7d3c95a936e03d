"""Each check of harness/loads/group_history.py finds its violation."""

import pytest

from harness.loads.group_history import check_commits, check_delivery_order, check_records

pytestmark = pytest.mark.quick

A, B = (0, 0, "p:1"), (0, 1, "p:2")
SWAPPED = [(0, 0, "p:2"), (0, 1, "p:1")]


def test_accepts_repeated_deliveries():
    check_records([A, B], [A], [[A], [A, B]])
    check_delivery_order([[0, 1, 0, 1, 2], [7]])
    check_commits([{0: 1}, {0: 2}], {0: 2, 1: 5})


@pytest.mark.parametrize("words, check, arguments", [
    ("lost", check_records, [[A], [A, B], [[A]]]),
    ("never delivered", check_records, [[A, B], [A], [[A]]]),
    ("not in the log", check_records, [[A], [A], [[A, B]]]),
    ("out of order", check_records, [SWAPPED, SWAPPED, [SWAPPED]]),
    ("directly after", check_delivery_order, [[[0, 2, 1]]]),
    ("went back", check_commits, [[{0: 2}], {0: 1}]),
    ("went back", check_commits, [[{0: 2}], {}]),
])
def test_finds_a_violation(words, check, arguments):
    with pytest.raises(AssertionError, match=words):
        check(*arguments)
