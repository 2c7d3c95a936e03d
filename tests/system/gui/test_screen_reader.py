"""The window on a virtual X server: a screen reader can use it, and it remembers its settings."""
import os
import shutil
import subprocess
from pathlib import Path

import pytest

from harness.programs import Command

SYSTEM_PYTHON = "/usr/bin/python3"


def missing_programs():
    missing = [name for name in ("xvfb-run", "dbus-run-session") if not shutil.which(name)]
    probe = "import gi; gi.require_version('Atspi', '2.0')"
    if Command(SYSTEM_PYTHON)("-c", probe, code=None).returncode != 0:
        missing.append("python3-pyatspi")
    return missing


@pytest.mark.quick
@pytest.mark.timeout(400)
def test_a_screen_reader_crashes_a_broker_and_the_language_is_remembered(programs, tmp_path):
    window = programs["glasslog-gui"]
    if missing := missing_programs():
        pytest.skip(f"these are missing: {', '.join(missing)}")
    environment = {**os.environ, "XDG_CONFIG_HOME": tmp_path, "XDG_RUNTIME_DIR": tmp_path,
                   "XDG_DATA_HOME": tmp_path, "LANG": "C.UTF-8", "QT_QPA_PLATFORM": "xcb",
                   "QT_LINUX_ACCESSIBILITY_ALWAYS_ON": "1"}
    # Without -noreset, the X server starts again whenever its last client leaves, and refuses
    # connections meanwhile. The launcher of the accessibility bus is such a client.
    command = ["xvfb-run", "-a", "-s", "-screen 0 1366x768x24 -noreset", "dbus-run-session", "--",
               SYSTEM_PYTHON, Path(__file__).with_name("screen_reader.py"), window]

    assert subprocess.run(command, env=environment, check=False).returncode == 0
