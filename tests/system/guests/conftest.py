import platform
import subprocess

import pytest


@pytest.fixture(scope="session", autouse=True)
def machine_allows_guests():
    """It does not ask `glasslog doctor`, whose mistake would then skip all these tests."""
    if platform.machine() != "x86_64" or subprocess.run(["setarch", "-R", "true"], check=False).returncode != 0:
        pytest.skip("guests need x86-64, and in Docker --security-opt seccomp=unconfined")
