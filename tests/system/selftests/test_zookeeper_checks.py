"""Each condition of zookeeper/faults/checks.py finds a violation that is planted in a history."""
import pytest
from zookeeper.faults.checks import CHECKS
from zookeeper.faults.history import History, Step

from harness.zookeeper.client import BAD_VERSION

pytestmark = pytest.mark.quick

A, B, C = "a-0000000000", "b-0000000001", "c-0000000002"
# label: session, kind, name, zxid, further fields. Step n begins at second n and takes half of it.
STEPS = {
    "open 1": (1, "open", "", 0, {}),
    "join 1": (1, "join", "", 1, {}),
    "watch": (1, "watch", "/counter", 1, {"version": 0}),
    "count a": (2, "count", "a", 2, {"version": 1, "expected": 0}),
    "event": (1, "event", "/counter", 0, {}),
    "read a": (1, "read", "/counter", 2, {"version": 1, "value": "a"}),
    "rejected": (3, "count", "x", 3, {"expected": 0, "error": BAD_VERSION}),
    "count b": (2, "count", "b", 4, {"version": 2}),
    "unanswered": (2, "count", "c", 0, {"error": None, "ended": float("inf")}),
    "synced": (3, "synced-read", "/counter", 5, {"version": 3, "value": "c"}),
    "hold a": (4, "guarded", A, 6, {"expected": 0, "version": 1}),
    "hold b": (5, "guarded", B, 7, {"expected": 1, "version": 2}),
    "put a": (4, "put", "a", 8, {"value": A}),
    "put b": (4, "put", "b", 9, {"value": B}),
    "take a": (5, "take", A, 10, {}),
    "present": (6, "read", "/members", 10, {"version": 1, "value": ["1"]}),
    "set": (1, "set", "", 11, {}),
    "close 2": (2, "close", "", 12, {}),
    "expired 1": (1, "expired", "", 0, {}),
    "gone": (6, "synced-read", "/members", 13, {"version": 2, "value": []}),
}
END = {"/journal": [A, B, C], "/queue": [B], "/members": [], "/lock": []}

# The words of the failure, and changes of steps (None removes one), of paths or of the history.
VIOLATIONS = (
    ("servers differ", {"ends": [END, {**END, "/queue": []}]}),
    ("a gap", {"/journal": [A, C]}),
    ("applied twice", {"/journal": [A, B, "a-0000000002"]}),
    ("no client sent", {"unanswered": None}),
    ("a write is lost", {"/journal": [A]}),
    ("a rejected write was applied", {"/journal": [A, B, "x-0000000002"]}),
    ("rejected for no reason", {"rejected": {"expected": 1}}),
    ("a condition was ignored", {"count b": {"expected": 0}}),
    ("ordered before an earlier step", {"count a": {"began": 8, "ended": 9}, "rejected": None}),
    ("read what was not written", {"read a": {"value": "x"}}),
    ("stale after sync", {"synced": {"version": 1, "value": "a"}}),
    ("the same zxid", {"hold b": {"zxid": 6}}),
    ("a lower zxid", {"hold b": {"zxid": 3}}),
    ("older zxid", {"gone": {"zxid": 9}}),
    ("older version", {"gone": {"version": 0}}),
    ("two clients held the lock", {"hold b": {"expected": 0}}),
    ("the lock went backwards", {"hold a": {"name": C}}),
    ("delivered twice", {"/queue": [A, B]}),
    ("out of order", {"take a": {"name": B}, "/queue": [A]}),
    ("an item is lost", {"/queue": []}),
    ("outlive all sessions", {"/lock": [A]}),
    ("the closed session", {"gone": {"value": ["2"]}}),
    ("the expired session", {"gone": {"value": ["1"]}}),
    ("lost its ephemeral", {"present": {"value": []}}),
    ("before its timeout", {"timeout": 100}),
    ("an event without a watch", {"watch": None}),
    ("a watch is lost", {"event": None}),
)


def run_checks(changes):
    steps = [Step(f"client{session}", session, kind, **{
        "name": name, "began": second, "ended": second + 0.5, "error": 0, "zxid": zxid, **fields,
        **changes.get(label, {})})
        for second, (label, (session, kind, name, zxid, fields)) in enumerate(STEPS.items())
        if changes.get(label, {}) is not None]
    end = {path: changes.get(path, names) for path, names in END.items()}
    history = History(steps, changes.get("timeout", 2), True, changes.get("ends", [end, end]))
    return [one(history) for one in CHECKS]


def test_a_correct_history_is_accepted():
    assert all(run_checks({}))


@pytest.mark.parametrize(("words", "changes"), VIOLATIONS, ids=[row[0] for row in VIOLATIONS])
def test_a_violation_is_found(words, changes):
    with pytest.raises(AssertionError, match=words):
        run_checks(changes)
