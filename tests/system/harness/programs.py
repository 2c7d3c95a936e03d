"""The programs of a build directory, and a way to run them."""
import os
import subprocess
from pathlib import Path

import pytest

SECONDS_MAX = 200


class Programs:
    """`programs["digest"]` is the path of that program; the test is skipped if it is not built."""

    def __init__(self, build):
        self.build = Path(build).resolve()

    def __getitem__(self, name):
        path = self.build / "bin" / name
        if not os.access(path, os.X_OK):
            pytest.skip(f"{path} does not exist: build the target {name}")
        return path


class Command:
    """Runs the program at `path`, checks its exit code and returns the CompletedProcess."""

    def __init__(self, path):
        self.path = path

    def __call__(self, *arguments, input="", code=0, timeout=SECONDS_MAX, **more):
        """`code=None` accepts every exit code. The output is bytes if `input` is bytes."""
        words = [str(word) for word in (self.path, *arguments)]
        done = subprocess.run(words, input=input, text=not isinstance(input, bytes), check=False,
                              capture_output=True, timeout=timeout, **more)
        assert code in (None, done.returncode), (
            f"{' '.join(words)} ended with {done.returncode}, not {code}:\n"
            f"{done.stdout[-2000:]}\n{done.stderr[-4000:]}")
        return done
