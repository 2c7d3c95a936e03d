"""`glasslog up` on a terminal redraws its table in place, keeps all other lines, and stops all
nodes at Ctrl-C."""
import fcntl
import os
import pty
import re
import select
import struct
import subprocess
import termios
import time

import pytest

from harness.ports import free_port

CTRL_C = b"\x03"
ERASE = b"\033[5A\r\033[J"  # a header, three nodes, the leader
BEFORE = [f"line {i} of the shell" for i in range(1, 7)]
LIMIT_S = 60


def read_until(terminal, text, seen, deadline):
    """Reads until `text` appears, or to the end without `text`; returns all output."""
    while text is None or text not in seen:
        left = deadline - time.monotonic()
        assert left > 0, f"no {text!r} in {seen!r}"
        ready, _, _ = select.select([terminal], [], [], left)
        if not ready:
            continue
        try:
            piece = os.read(terminal, 65536)
        except OSError:  # EIO: the other side is closed
            piece = b""
        if not piece:
            assert text is None, f"the end before {text!r}: {seen!r}"
            return seen
        seen += piece
    return seen


def screen_after(output):
    """The lines on the terminal, with its scrollback, after this output."""
    lines, row, column = [""], 0, 0
    for piece in re.findall(r"\033\[\d*[AJ]|\r|\n|[^\r\n\033]+", output.decode()):
        if piece.endswith("A") and piece.startswith("\033"):
            row = max(0, row - int(piece[2:-1] or 1))
        elif piece.startswith("\033"):
            del lines[row + 1:]
            lines[row] = lines[row][:column]
        elif piece == "\r":
            column = 0
        elif piece == "\n":
            row += 1
            lines += [""] * (row + 1 - len(lines))
        else:
            old = lines[row].ljust(column)
            lines[row] = old[:column] + piece + old[column + len(piece):]
            column += len(piece)
    return lines


def processes_with(text):
    found = []
    for pid in filter(str.isdigit, os.listdir("/proc")):
        try:
            with open(f"/proc/{pid}/cmdline", "rb") as file:
                words = file.read().decode(errors="replace")
        except OSError:
            continue
        if text in words and int(pid) != os.getpid():
            found.append(words)
    return found


@pytest.fixture
def up(programs, tmp_path):
    """The process and the terminal, which has 60 columns and the lines BEFORE."""
    terminal, inner = pty.openpty()
    fcntl.ioctl(terminal, termios.TIOCSWINSZ, struct.pack("HHHH", 24, 60, 0, 0))
    os.write(inner, "".join(line + "\n" for line in BEFORE).encode())
    port = free_port([0, 1, 2, 1000, 1001, 1002])
    # Only a controlling terminal turns Ctrl-C into a signal.
    command = ["setsid", "--ctty", programs["glasslog"], "up", "--nodes", "3", "--program",
               programs["fake_node"], "--data", tmp_path / "cluster", "--port", str(port)]
    with subprocess.Popen(command, stdin=inner, stdout=inner, stderr=inner) as process:
        os.close(inner)
        yield process, terminal
        process.kill()
    os.close(terminal)


def test_the_table_is_redrawn_in_place_and_ctrl_c_stops_all_nodes(up, tmp_path):
    process, terminal = up
    deadline = time.monotonic() + LIMIT_S
    seen = read_until(terminal, b"Ctrl-C stops all nodes", b"", deadline)
    assert ERASE in seen, f"not drawn in place: {seen!r}"
    os.write(terminal, CTRL_C)
    seen = read_until(terminal, None, seen, deadline)
    assert process.wait(LIMIT_S) == 0, seen
    assert b"stopping all nodes" in seen, seen
    last = seen.split(ERASE)[-1].decode()
    assert last.count(" down ") == 3, last
    assert max(map(len, last.splitlines())) <= 60, last
    stands = screen_after(seen)
    assert stands[:len(BEFORE)] == BEFORE, stands
    for said in ["starting 3 nodes", " is running", "--kill", "--stop", "Ctrl-C stops all nodes"]:
        assert any(said in line for line in stands), (said, stands)
    assert sum(line.startswith("NODE ") for line in stands) == 1, stands
    left = processes_with(str(tmp_path / "cluster"))
    assert not left, f"left: {left}"


def test_ctrl_c_reaches_a_temporary_cluster_that_a_script_has_started(programs, tmp_path):
    terminal, inner = pty.openpty()
    port = free_port([0, 1000])
    command = ["setsid", "--ctty", "bash", "-c", '"$@"; true', "bash", programs["glasslog"], "up", "--temporary",
               "--nodes", "1", "--program", programs["fake_node"], "--port", str(port)]
    environment = os.environ | {"TMPDIR": str(tmp_path), "XDG_RUNTIME_DIR": str(tmp_path)}
    deadline = time.monotonic() + LIMIT_S
    with subprocess.Popen(command, stdin=inner, stdout=inner, stderr=inner, env=environment):
        os.close(inner)
        try:
            seen = read_until(terminal, b"Ctrl-C stops all nodes", b"", deadline)
            assert list(tmp_path.glob("glasslog-cluster*"))
            os.write(terminal, CTRL_C)
            read_until(terminal, None, seen, deadline)
        finally:
            os.close(terminal)
    assert not list(tmp_path.glob("glasslog-cluster*"))
