"""Paths: the installed clients and scratch directories."""
import functools
import os
import shutil
import subprocess
import tempfile
from pathlib import Path

import pytest

HERE = Path(__file__).resolve().parent.parent
ROOT = HERE.parent.parent
CANNOT_INSTALL = 77
SETUP_HINT = "run tests/system/setup.sh"


def installed():
    """The folder that setup.sh fills."""
    return Path(os.environ.get("GLASSLOG_SYSTEM_DIR", ROOT / "build" / "system"))


@functools.cache
def _set_up(part):
    return subprocess.run([HERE / "setup.sh", "--with", part], stderr=subprocess.PIPE, text=True,
                          check=False)


def install(part):
    """Installs a part of setup.sh, and skips the test if that is not possible here."""
    done = _set_up(part)
    if done.returncode == CANNOT_INSTALL:
        pytest.skip(done.stderr.strip())
    assert done.returncode == 0, done.stderr


def node_modules():
    return installed() / "js" / "node_modules"


def venv_python():
    return installed() / "venv" / "bin" / "python"


def java_command(*arguments):
    """`java` with Kafka's jars and our classes; flags for short runs on a shared machine."""
    libraries, classes = installed() / "java" / "lib", installed() / "java" / "classes"
    install("java")
    return [
        "java", "-Xmx512m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xshare:auto",
        "-Dorg.slf4j.simpleLogger.defaultLogLevel=error",
        # They log every error that a test provokes.
        "-Dorg.slf4j.simpleLogger.log.org.apache.kafka.clients.admin=off",
        "-cp", f"{libraries}/*:{classes}", *arguments,
    ]


def go_command(client, role):
    """The program of a Go client in members/; `role` is member, transactor or share."""
    install(client)
    return [installed() / client, role]


def kcat_command(*arguments):
    if not shutil.which("kcat"):
        install("kcat")
    return ["kcat", *arguments]


def scratch(name):
    """A new empty directory; GLASSLOG_SYSTEM_SCRATCH says where, the default is the system's."""
    return Path(tempfile.mkdtemp(prefix=f"glasslog-{name}-",
                                 dir=os.environ.get("GLASSLOG_SYSTEM_SCRATCH")))
