"""How the report of the judge is evaluated, without a broker."""
import pytest
from judges.behaviour.report import EXCEPTIONS, problems_of, read_exceptions

pytestmark = pytest.mark.quick


def case(number, status):
    return {"area": "fetch", "n": number, "status": status, "api": "Fetch", "version": 12,
            "nth": 1, "what": "a case", "expected": "error 0", "got": "error 3"}


def report(*cases):
    return {"cases": list(cases), "setupFailures": []}


def test_a_blocked_case_was_not_compared_and_fails():
    problems = problems_of(report(case(1, "equal"), case(2, "blocked")), {})
    assert len(problems) == 1
    assert "blocked" in problems[0]


def test_a_listed_case_may_differ_or_be_blocked():
    allowed = {("fetch", 1): "why", ("fetch", 2): "why"}
    assert problems_of(report(case(1, "different"), case(2, "blocked")), allowed) == []


def test_a_listed_case_that_does_not_differ_fails():
    problems = problems_of(report(case(1, "equal")), {("fetch", 1): "why"})
    assert "remove the line" in problems[0]


def test_a_case_that_follows_a_newer_kafka_must_have_its_answer():
    problems = problems_of(report(case(1, "different")), {("fetch", 1): "as in Kafka 4.4: why"})
    assert "is not in" in problems[0]


def test_the_list_can_be_read():
    assert read_exceptions(EXCEPTIONS)
