"""The drawing and the list of the folders follow cmake/rows.txt."""
import subprocess
import sys

import pytest

from harness import place


@pytest.mark.quick
def test_the_generated_files_are_up_to_date():
    subprocess.run([sys.executable, place.ROOT / "cmake/draw_rows.py", "--check"], check=True)
