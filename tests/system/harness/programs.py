"""The programs of a build directory, and a way to run them."""
import os
import subprocess
from pathlib import Path

import pytest

SECONDS_MAX = 200
# The CMake option without which a program does not exist. All other programs belong to the tests.
OPTIONS = {"glasslog": None, "glasslog-gui": "GLASSLOG_GUI", "glasslog-serde": "GLASSLOG_SERDE"}


class Programs:
    """`programs["digest"]` is the path of that program.

    If it is missing, the test fails; it is skipped only if an option of the build leaves it out.
    """

    def __init__(self, build):
        self.build = Path(build).resolve()

    def __getitem__(self, name):
        path = self.build / "bin" / name
        if os.access(path, os.X_OK):
            return path
        option, cache = OPTIONS.get(name, "GLASSLOG_TESTS"), self.build / "CMakeCache.txt"
        if option and cache.exists() and f"\n{option}:BOOL=OFF\n" in cache.read_text():
            pytest.skip(f"a build with {option}=OFF has no {name}")
        return pytest.fail(f"{path} does not exist: build the target {name}", pytrace=False)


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
