"""Runs an example once without each right of secure/rights.txt: `-m manual -k "rights and flink"`.

Describe replaces a right that includes it. A right is "needed" if the example then fails, and
"used" if a node denies a request but the example is still running 15 s later. A missing Describe
only shortens lists, so it needs no denial. Otherwise the right is one too many.
"""
import os
import re
import subprocess
import sys
import threading

import pytest

from harness.place import ROOT

EXAMPLES = ROOT / "docs/examples"
sys.path.append(str(EXAMPLES))

from kit.secure import rights  # noqa: E402

pytestmark = [pytest.mark.manual, pytest.mark.serial, pytest.mark.timeout(1800)]

STACK = ["stack", "--port-offset", "10000"]  # with $KAFDROP
EXAMPLE_OF = {
    "streams": ["streams"], "flink": ["flink"], "connect": ["connect", "--port", "0"],
    "registry": ["schemas"], "billing": ["schemas"], "shop": ["schemas"], "kafdrop": STACK
}
GRACE_SECONDS = 15


def run_without(right, folder):
    """Returns the verdict, and the first denial of this right."""
    user, resource, name, operation = right
    file = folder / "rights.txt"
    weaker = [(*right[:3], "Describe")] if operation in ("Read", "Write", "Delete") else []
    file.write_text("".join(" ".join(other) + "\n" for other in rights() + weaker
                            if other != right))
    example = ["streams"] if right[:3] == ("shop", "topic", "vendas") else EXAMPLE_OF[user]
    pattern = re.escape(name).replace(r"\*", ".*")
    wanted = re.compile(
        f"denying User:{user} .* {operation} on {resource.replace('-', '')}:{pattern} .*",
        re.IGNORECASE)
    denial, lines = None, []
    with subprocess.Popen([EXAMPLES / "run", *example, "--secure", "--rights", file], text=True,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                          env={**os.environ, "TMPDIR": folder}) as process:
        timer = threading.Timer(GRACE_SECONDS, process.terminate)
        for line in process.stdout:
            lines.append(line)
            if not denial and (denial := wanted.search(line)):
                timer.start()
        timer.cancel()
    if not denial:
        if operation == "Describe" and process.returncode == 1:
            return "needed", next((line.strip() for line in lines if "FAILED" in line), "")
        if process.returncode != 0:
            print(*lines[-30:], sep="", file=sys.stderr)
        return "TOO MANY" if process.returncode == 0 else "FAILS WITHOUT A DENIAL", ""
    return "needed" if process.returncode == 1 else "used", denial[0]


@pytest.mark.parametrize("right", rights(), ids="-".join)
def test_a_right_is_needed_or_used(glasslog, monkeypatch, tmp_path, right):
    monkeypatch.setenv("GLASSLOG", str(glasslog.path))

    verdict, denial = run_without(right, tmp_path)

    print(f"{' '.join(right)}: {verdict}  {denial}")
    assert denial, verdict
