"""A pytest plugin: selects the tests of a tier, and ends with what was left out or skipped."""
import collections
import re

import pytest

LONG_SECONDS = 6 * 3600  # the limit of a test in its long form
ON_REQUEST = {"manual": "they run only with -m manual", "examples": "they run in ./run examples"}


def subject_of(node_id):
    """The folder of a test."""
    return node_id.split("/")[0]


def reason_to_leave_out(item, options):
    """Why the tier does not have this test, or None."""
    if options.tier == "all":
        return None
    for marker, reason in ON_REQUEST.items():
        if item.get_closest_marker(marker):
            return None if re.search(rf"(?<!not )\b{marker}\b", options.markexpr) else reason
    if options.tier == "quick" and not item.get_closest_marker("quick"):
        return "they run in ./run test --full"
    return None


class Tiers:
    """With xdist only the workers collect, so each sends its list to the main process."""

    def __init__(self, config):
        self.config = config
        self.left_out = []  # (subject, reason) for each test

    @pytest.hookimpl(wrapper=True)
    def pytest_collection_modifyitems(self, items):
        kept, dropped, given = [], [], self.config.option
        is_long = given.tier == "soak" or given.long or given.count
        for item in items:
            subject = subject_of(item.nodeid)
            if subject.isidentifier():
                item.add_marker(subject)
            if is_long:
                item.add_marker(pytest.mark.timeout(LONG_SECONDS), append=False)
        yield  # Here -m and -k select, so that the summary has only tests that were asked for.
        for item in items:
            reason = reason_to_leave_out(item, self.config.option)
            (dropped if reason else kept).append(item)
            if reason:
                self.left_out.append((subject_of(item.nodeid), reason))
        items[:] = kept
        self.config.hook.pytest_deselected(items=dropped)
        if hasattr(self.config, "workeroutput"):
            self.config.workeroutput["left_out"] = self.left_out

    @pytest.hookimpl(optionalhook=True)
    def pytest_testnodedown(self, node):
        self.left_out = getattr(node, "workeroutput", {}).get("left_out", self.left_out)

    def pytest_terminal_summary(self, terminalreporter):
        skipped = [(subject_of(report.nodeid), report.longrepr[2].removeprefix("Skipped: "))
                   for report in terminalreporter.stats.get("skipped", [])]
        for title, rows in ((f"left out of the tier {self.config.option.tier}", self.left_out),
                            ("skipped", skipped)):
            if rows:
                terminalreporter.section(title)
            for reason in sorted({reason for _, reason in rows}):
                counts = collections.Counter(subject for subject, why in rows if why == reason)
                subjects = ", ".join(f"{name} ({count})" for name, count in sorted(counts.items()))
                terminalreporter.line(f"{subjects}: {reason}")
