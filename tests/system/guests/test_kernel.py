"""What a guest sees of its machine: docs/reference/guests.md."""
import re
import subprocess
import sys
import textwrap
from pathlib import Path

import pytest

from harness.guests import PROGRAMS, report_of

PYTHON = f"{sys.executable} -S"


def run(terminal, command, rest="", *words, code=0):
    """Runs the guest g, and returns all that `sim run` prints."""
    (terminal.folder / "g.scenario").write_text(f'cluster brokers 1\nguest g "{command}" {rest}\nend at 5s\n')
    return terminal("sim run g.scenario", *words, code=code)


def python(terminal, source, rest="", *words, code=0):
    (terminal.folder / "g.py").write_text(textwrap.dedent(source))
    return run(terminal, f"{PYTHON} g.py", rest, *words, code=code)


def lines_of(output):
    return re.findall(r"^ *[\d.]+s  \w+ \| (.*)", output, re.M)


@pytest.fixture(scope="module")
def machine(tmp_path_factory):
    path = tmp_path_factory.mktemp("machine") / "machine"
    subprocess.run(["cc", "-pthread", "-mrdrnd", "-o", path, PROGRAMS / "machine.c"], check=True)
    return path


@pytest.mark.quick
def test_doctor_says_that_guests_can_run(terminal):
    assert re.search(r"^ok +guests ", terminal("doctor --data data", code=None), re.M)


@pytest.mark.quick
def test_instructions_and_addresses_depend_only_on_the_seed(terminal, machine):
    command = f"{machine} rdrand" if " rdrand" in Path("/proc/cpuinfo").read_text() else machine

    first, again, other = (lines_of(run(terminal, command, "", "--seed", seed)) for seed in (1, 1, 2))

    assert first == again != other


@pytest.mark.quick
def test_files_ids_and_chance_depend_only_on_the_seed(terminal):
    source = """
        import os, random, tempfile, time
        folder = tempfile.mkdtemp()
        for name in "qwerty":
            open(f"{folder}/{name}", "w").close()
        print(folder, os.listdir(folder), os.stat(folder), os.stat(folder + "/q").st_mtime_ns, os.stat(".").st_mtime_ns)
        print(os.getcwd(), os.getpid(), os.uname(), os.times(), hash("a"), id(folder))
        print(random.random(), os.urandom(4), open("/dev/urandom", "rb").read(4), time.time_ns())
        """

    first, again = (lines_of(python(terminal, source)) for _ in range(2))

    assert first == again and len(first) == 3


@pytest.mark.quick
def test_ldd_works_also_on_a_machine_with_a_32_bit_loader(terminal):
    assert any("libc.so.6" in line for line in lines_of(run(terminal, "ldd /bin/sh")))


@pytest.mark.quick
def test_the_seed_decides_the_order_of_threads(terminal):
    source = """
        import os, threading
        def count(name):
            for _ in range(40):
                order.append(name)
                os.sched_yield()
        order = []
        threads = [threading.Thread(target=count, args=name) for name in "ab"]
        [thread.start() for thread in threads]
        [thread.join() for thread in threads]
        print("".join(order))
        """

    first, again, other = (lines_of(python(terminal, source, "", "--seed", seed)) for seed in (1, 1, 2))

    assert first == again != other


@pytest.mark.quick
def test_files_survive_a_crash_but_not_the_run(terminal):
    (terminal.folder / "log").write_text("real\n")

    output = run(terminal, "cat log; echo start >> log; rm -f g.scenario; sleep 2", "\nat 1s crash g for 1s")

    assert lines_of(output) == ["real", "real", "start"]
    assert (terminal.folder / "log").read_text() == "real\n" and (terminal.folder / "g.scenario").exists()


@pytest.mark.quick
def test_start_scripts_and_child_processes_work(terminal):
    output = python(terminal, """
        import multiprocessing, subprocess
        print(subprocess.run("seq 3 | sort -r | tr -d '\\n'; exit 7", shell=True, capture_output=True)
              .__dict__ | {"args": None})
        with multiprocessing.get_context("fork").Pool(2) as pool:
            print(pool.map(abs, [-1, -2, -3]))
        """)

    assert lines_of(output) == ["{'args': None, 'returncode': 7, 'stdout': b'321', 'stderr': b''}", "[1, 2, 3]"]


@pytest.mark.quick
def test_timers_and_timeouts_follow_the_simulated_clock(terminal):
    output = python(terminal, """
        import signal, socket, time
        signal.signal(signal.SIGALRM, lambda *_: print("alarm", round(time.monotonic() - start)))
        start = time.monotonic()
        signal.alarm(2)
        connection = socket.create_connection(("localhost", 9092), timeout=3)
        try:
            connection.recv(1)
        except TimeoutError:
            print("timeout", round(time.monotonic() - start))
        """)

    assert lines_of(output) == ["alarm 2", "timeout 3"]


@pytest.mark.quick
def test_stop_pause_and_clock_skew_reach_the_program(terminal):
    output = python(terminal, """
        import signal, sys, time
        signal.signal(signal.SIGTERM, lambda *_: sys.exit(print("terminated")))
        while True:
            wall, steady = time.time(), time.monotonic()
            time.sleep(0.1)
            if time.monotonic() - steady > 0.5:
                print("paused")
            if time.time() - wall > 50:
                print("skewed")
        """, "drain 1s\nat 1s pause g for 1s\nat 3s clock-skew g by 60s\nat 4s stop g for 500ms")

    assert lines_of(output) == ["paused", "skewed", "terminated", "terminated"]


@pytest.mark.quick
def test_guests_reach_a_service_and_a_checker_runs_last(terminal):
    (terminal.folder / "server.py").write_text(
        "import socket\nserver = socket.create_server(('', 6379))\n"
        "while True:\n    connection, peer = server.accept()\n    connection.sendall(peer[0][:4].encode() + b'x')\n")

    output = python(terminal, """
        import socket
        for host in ("cache", "localhost"):
            print(socket.create_connection((host, 6379)).makefile().read(5), file=open("seen", "a"))
        """, f'\nguest cache "{PYTHON} server.py" service\nguest check "cat seen; exit 3" last', code=1)

    assert lines_of(output) == ["10.0x", "127.x"]
    assert "checker-passes violated" in output and "check exited with 3: 127.x" in output


@pytest.mark.quick
@pytest.mark.parametrize("case", ["blocked-fault", "unblocked-signal", "ignored-signal", "robust-mutex", "partial-read",
                                  "large-write", "fair-epoll", "orphan", "interfaces", "bind"])
def test_a_corner_of_linux_is_as_on_the_real_machine(terminal, machine, case):
    real = subprocess.run([machine, case], capture_output=True, text=True, check=True).stdout

    assert lines_of(run(terminal, f"{machine} {case}")) == real.splitlines() != []


@pytest.mark.quick
def test_a_start_script_can_be_unpacked_and_made_executable(terminal):
    (terminal.folder / "start").write_text('#!/bin/sh -e\necho "$0" "$@"\n')

    output = run(terminal, "chmod +x start; ./start a; mkdir bin; cp start /bin/echo bin; bin/start b; bin/echo c")

    assert lines_of(output) == ["./start a", "bin/start b", "c"]


@pytest.mark.quick
def test_a_run_outside_the_simulator_does_not_change_a_seed(terminal):
    (terminal.folder / "part.py").write_text("things = [object() for _ in range(9)]")
    source = "import part\nprint([id(thing) for thing in part.things])"
    before = lines_of(python(terminal, source))

    subprocess.run([sys.executable, "-m", "py_compile", "part.py"], cwd=terminal.folder, check=True)

    assert lines_of(python(terminal, source)) == before


def test_a_deep_tree_does_not_harm_the_simulator(terminal):
    python(terminal, "import os\nfor _ in range(200_000):\n    os.mkdir('d')\n    os.chdir('d')")


def test_a_thread_that_spins_is_refused(terminal, machine):
    assert "computes for 10 s without a system call" in run(terminal, f"{machine} spin", code=5)


@pytest.mark.quick
def test_the_reason_of_a_failure_is_above_its_stack_trace(terminal):
    output = run(terminal, "printf 'Error: lost\\n  at f\\n\\nNode.js v20\\n'; exit 1", "last", code=1)

    assert "g exited with 1: Error: lost" in output


@pytest.mark.quick
def test_an_error_fails_the_run_unless_the_guest_restarts(terminal):
    source = "import os\nif not os.path.exists('tried'):\n    open('tried', 'w')\n    raise KeyError('order')"

    assert "g exited with 1: KeyError: 'order'" in python(terminal, source, code=1)
    assert "g exits with 0" in python(terminal, source, "retries 1s")


@pytest.mark.quick
@pytest.mark.parametrize(("source", "reason"), [
    ("socket.create_connection(('93.184.216.34', 80))", "connects to 93.184.216.34:80"),
    ("socket.gethostbyname('example.org')", "looks up the host example.org"),
    ("socket.socket(socket.AF_UNIX).bind('s')", "binds a Unix socket"),
    ("ctypes.CDLL(None).inotify_init()", "makes the system call inotify_init, which is not simulated; turn off")])
def test_what_cannot_be_simulated_has_its_own_exit_code(terminal, source, reason):
    assert f"cannot be simulated: g {reason}" in python(terminal, f"import ctypes, socket\n{source}", code=5)
    assert reason in terminal("sim explore g.scenario", code=5)


@pytest.mark.quick
def test_a_loop_that_polls_the_clock_ends(terminal):
    output = python(terminal, "import time\nend = time.time() + 2\nwhile time.time() < end: pass\nprint('done')")

    assert lines_of(output) == ["done"]


@pytest.mark.quick
def test_explore_notices_a_guest_that_is_not_deterministic(terminal):
    """A real process changes a file that the guest prints."""
    scenario = 'cluster brokers 1\nguest g "cat changing"\nend at 1s\n'
    (terminal.folder / "changing").write_text("0\n")
    assert report_of(terminal, scenario)["code"] == 0
    terminal("sim run guests.scenario --check-determinism")

    with subprocess.Popen([sys.executable, "-c", "import itertools, os\nfor n in itertools.count():\n"
                           " open('next', 'w').write(str(n)); os.rename('next', 'changing')"],
                          cwd=terminal.folder) as writer:
        try:
            output = terminal.soon("diverged", "sim explore guests.scenario --seeds 1", code=None)
            terminal.soon('"code":3', "sim explore guests.scenario --seeds 1 --json", code=None)
            difference = terminal.soon("leak", "sim run guests.scenario --check-determinism", code=None)
        finally:
            writer.kill()

    assert "--check-determinism" in output
    assert "guest_printed" in difference


@pytest.mark.quick
def test_bytes_still_arrive_after_a_socket_has_shut_its_input(terminal):
    output = python(terminal, """
        import socket, time
        listener = socket.create_server(("127.0.0.1", 7000))
        reader = socket.create_connection(("127.0.0.1", 7000))
        writer, _ = listener.accept()
        reader.shutdown(socket.SHUT_RD)
        print(reader.recv(99))
        for word in b"one", b"two":
            writer.send(word)
            time.sleep(0.5)
            print(reader.recv(99))
        """)

    assert lines_of(output) == ["b''", "b'one'", "b'two'"]
