"""Single servers: a running broker, or a process that the test starts, kills and restarts."""
import os
import re
import shutil
import signal
import subprocess
import time

import pytest

from harness import place
from harness.ports import free_port
from harness.programs import Command
from harness.protocol import wire
from harness.waiting import eventually

START_SECONDS = 60
STOP_SECONDS = 30


class RunningBroker:
    """A running broker of which only the address is known."""
    process = None
    data = None
    controller = None

    def __init__(self, address):
        self.address = address

    def __enter__(self):
        try:
            wire.api_versions(self.address)
        except OSError as problem:
            raise AssertionError(f"no broker answers at {self.address}: {problem}") from problem
        return self

    def __exit__(self, *_):
        pass

    def check_alive(self):
        wire.api_versions(self.address)


def is_failure(kind):
    """Whether an exception of this class, or None, means that the test has failed."""
    return kind is not None and not issubclass(kind, pytest.skip.Exception)


class Process:
    """A server. A subclass provides `command()`, `address`, `scratch` and `log_path`."""

    id = 1
    process = None
    is_paused = False
    start_seconds = START_SECONDS
    log_start = 0  # where the output of the last launch begins in the log

    def log(self):
        """What the process has printed since its last launch."""
        return self.log_path.read_bytes()[self.log_start:].decode(errors="replace")

    def logged(self, pattern):
        """Waits until `log()` has the regular expression, and returns the match."""
        def search():
            has_ended = not self.is_running()
            match = re.search(pattern, self.log())
            return match or has_ended
        match = eventually(search, lambda: f"the log lacks {pattern!r}:\n{self.log_tail()}")
        assert match is not True, f"the node has ended without {pattern!r}:\n{self.log_tail()}"
        return match

    def run(self, *arguments, **more):
        """Runs `glasslog ARGUMENTS -b ADDRESS`; see programs.Command."""
        return Command(self.binary)(*arguments, "-b", self.address, **more)

    def log_tail(self, lines=15):
        try:
            return "\n".join(self.log_path.read_text(errors="replace").splitlines()[-lines:])
        except OSError as problem:
            return f"(no log: {problem})"

    def start(self):
        """Starts it, with the same data and port as before, and waits for its first response."""
        self.launch()
        self.wait_for_answer()
        return self

    def launch(self, environment=None):
        """Starts the process and does not wait for it."""
        command = self.command()
        with open(self.log_path, "ab") as log:
            self.log_start = log.tell()
            self.process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=log,
                                            stderr=subprocess.STDOUT, env=environment)
        self.is_paused = False
        return self

    def wait_for_answer(self):
        deadline = time.monotonic() + self.start_seconds
        problem = "no attempt was made"
        while time.monotonic() < deadline:
            if self.process.poll() is not None:
                raise AssertionError(
                    f"the broker ended with status {self.process.returncode} while "
                    f"starting:\n{self.log_tail()}")
            try:
                wire.api_versions(self.address, timeout=1.0)
                return
            except OSError as refused:
                problem = refused
            time.sleep(0.02)
        raise AssertionError(f"the broker did not answer ApiVersions at {self.address} within "
                             f"{self.start_seconds} s ({problem}):\n{self.log_tail()}")

    def check_alive(self):
        assert self.process.poll() is None, \
            f"the broker ended with status {self.process.returncode}:\n{self.log_tail()}"

    def stop(self, number=signal.SIGTERM):
        """Stops it with a signal; it must exit with status 0."""
        self.check_alive()
        self.process.send_signal(number)
        try:
            status = self.process.wait(STOP_SECONDS)
        except subprocess.TimeoutExpired as slow:
            self.kill()
            raise AssertionError(
                f"the broker did not end within {STOP_SECONDS} s of SIGTERM") from slow
        # After SIGTERM, Java exits with the number of the signal: 128 + 15.
        assert status in (0, 143), f"the broker ended with status {status} after SIGTERM"
        return self

    def kill(self):
        """kill -9: everything that was only in the process is lost."""
        self.process.kill()
        self.process.wait()

    def is_running(self):
        return self.process is not None and self.process.poll() is None

    def pause(self):
        self.process.send_signal(signal.SIGSTOP)
        self.is_paused = True
        deadline = time.monotonic() + STOP_SECONDS
        while self.state_of_process() != "T":
            assert time.monotonic() < deadline, f"node {self.id} does not stop at SIGSTOP"
            time.sleep(0.001)

    def resume(self):
        self.process.send_signal(signal.SIGCONT)
        self.is_paused = False

    def end(self):
        """Kills it in any state."""
        if self.is_running():
            self.kill()

    def state_of_process(self):
        """The letter of /proc: R, S, T (stopped), Z."""
        with open(f"/proc/{self.process.pid}/stat", encoding="ascii") as stat:
            return stat.read().rsplit(")", 1)[1].split()[0]

    def cpu_seconds(self):
        """The time that the process has used so far, in user and in system mode."""
        with open(f"/proc/{self.process.pid}/stat", encoding="ascii") as stat:
            fields = stat.read().rsplit(")", 1)[1].split()
        return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")

    def memory_kib(self, field="VmRSS"):
        """A line of /proc/PID/status, in KiB."""
        with open(f"/proc/{self.process.pid}/status", encoding="ascii") as status:
            for line in status:
                if line.startswith(field + ":"):
                    return int(line.split()[1])
        raise AssertionError(f"/proc/{self.process.pid}/status has no {field}")


class Broker(Process):
    """One node that formats its own directory: `glasslog broker --data DIR --listen ADDRESS`.

    `config` and `arguments` are read at each launch. If `config` has `listeners` or `log.dirs`,
    the flag for it is left out; a setting with the value None is not written. Without a fixed
    port in `listeners`, `address` is taken from the log.
    """

    controller = None

    def __init__(self, binary, config=None, arguments=()):
        self.binary = os.path.abspath(binary)
        self.scratch = place.scratch("broker")
        self.data = self.scratch / "data"
        self.log_path = self.scratch / "broker.log"
        self.config_path = self.scratch / "server.properties"
        self.address = f"127.0.0.1:{free_port()}"
        self.config = dict(config or {})
        self.arguments = list(arguments)

    def __enter__(self):
        try:
            return self.start()
        except BaseException as problem:
            self.close(is_failure(type(problem)))
            raise

    def __exit__(self, kind, _problem, _trace):
        self.close(is_failure(kind))

    def close(self, is_kept):
        """Ends the process. After a success it must stop in order, and its files are removed."""
        try:
            if self.is_running() and not self.is_paused and not is_kept:
                is_kept = True
                self.stop()
                is_kept = False
        finally:
            self.end()
            if is_kept:
                print(f"log and data are kept in {self.scratch}; last lines:\n{self.log_tail()}")
            else:
                shutil.rmtree(self.scratch, ignore_errors=True)

    def bootstrap(self):
        return self.address

    def configure(self, more=None):
        """Adds settings, writes server.properties and returns its path."""
        self.config.update(more or {})
        rows = {"log.dirs": self.data, **self.config}
        self.config_path.write_text("".join(f"{key}={value}\n" for key, value in rows.items()
                                            if value is not None))
        return self.config_path

    def format(self, *flags):
        """Runs `glasslog storage format` with the settings and these flags."""
        Command(self.binary)("storage", "format", "-c", self.configure(), *flags)
        return self

    def command(self):
        command = [self.binary, "broker"]
        if "log.dirs" not in self.config:
            command += ["--data", self.data]
        if "listeners" not in self.config and "--listen" not in self.arguments:
            command += ["--listen", self.address]
        if self.config:
            command += ["--config", self.configure()]
        return [str(word) for word in command + self.arguments]

    def wait_for_answer(self):
        if re.search(r":0\b", " ".join(map(str, [self.config.get("listeners"), *self.arguments]))):
            self.address = self.logged(r"listening on ([^\s\",]+)[\s\",]")[1]
        super().wait_for_answer()

    def add_controller_listener(self):
        """Called before the start: adds a controller listener at self.controller."""
        self.controller = f"127.0.0.1:{free_port()}"
        self.config.update({
            "node.id": 1, "controller.listener.names": "CONTROLLER",
            "listeners": f"PLAINTEXT://{self.address},CONTROLLER://{self.controller}"})
