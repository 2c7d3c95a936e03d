#!/usr/bin/python3 -B
"""rights.py [BEGINNING…]: runs an example once without each right of secure/rights.txt.

Arguments such as "flink" or "connect group" select rights. Describe replaces a right that includes it.

A right is "needed" if the example then fails, and "used" if a node denies a request but the example is
still running 15 s later. A missing Describe only shortens lists, so it needs no denial.
Otherwise the right is one too many, and the exit status is 1.
"""
import os
import re
import subprocess
import sys
import tempfile
import threading
from pathlib import Path

EXAMPLES = Path(__file__).resolve().parents[2] / "docs/examples"
sys.path.insert(0, str(EXAMPLES))

from kit.secure import rights

STACK = ["stack", "--port-offset", "10000"]  # with $KAFDROP
EXAMPLE_OF = {"streams": ["streams"], "flink": ["flink"], "connect": ["connect", "--port", "0"],
              "registry": ["schemas"], "billing": ["schemas"], "shop": ["schemas"], "kafdrop": STACK}
GRACE_SECONDS = 15


def run_without(right, folder):
    """Returns the verdict, and the first denial of this right."""
    user, resource, name, operation = right
    file = Path(folder, "rights.txt")
    weaker = [(*right[:3], "Describe")] if operation in ("Read", "Write", "Delete") else []
    file.write_text("".join(" ".join(other) + "\n" for other in rights() + weaker if other != right))
    example = ["streams"] if right[:3] == ("shop", "topic", "vendas") else EXAMPLE_OF[user]
    pattern = re.escape(name).replace(r"\*", ".*")
    wanted = re.compile(f"denying User:{user} .* {operation} on {resource.replace('-', '')}:{pattern} .*",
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


def main():
    status = 0
    for right in rights():
        if " ".join(right).startswith(tuple(sys.argv[1:]) or ""):
            with tempfile.TemporaryDirectory() as folder:
                verdict, denial = run_without(right, folder)
            print(f"{' '.join(right)}: {verdict}  {denial}", flush=True)
            status |= not denial
    return status


sys.exit(main())
