"""Runs commands as a user types them: a line of words, an exit code, and the text on the screen."""
import contextlib
import copy
import os
import shlex
import signal
import subprocess
import time

WAIT_SECONDS = 90


def until(condition, describe):
    """Returns the first true result of condition(); describe() explains a timeout. Unlike
    waiting.eventually, it fails at the first exception, such as that of a wrong exit code."""
    deadline = time.monotonic() + WAIT_SECONDS
    while not (result := condition()):
        assert time.monotonic() < deadline, f"after {WAIT_SECONDS} s: {describe()}"
        time.sleep(0.05)
    return result


def lines(values):
    """One line for each value."""
    return "".join(f"{value}\n" for value in values)


class Child:
    """A command in the background, with a pipe as its input, and both outputs in one file."""

    def __init__(self, command, folder, path):
        self.command, self.path = command, path
        with open(path, "ab") as output:
            self.process = subprocess.Popen(command, cwd=folder, stdin=subprocess.PIPE, bufsize=0,
                                            stdout=output, stderr=output, start_new_session=True)

    def output(self):
        return self.path.read_text(errors="replace")

    def write(self, line):
        self.process.stdin.write(f"{line}\n".encode())

    def wait_for(self, text):
        """Returns the output as soon as it contains the text."""
        def has_text():
            is_running = self.process.poll() is None
            if text in self.output():
                return True
            assert is_running, f"{shlex.join(self.command)} ended before {text!r}:\n{self.output()}"
            return False

        until(has_text, lambda: f"{text!r} is not in:\n{self.output()}")
        return self.output()

    def ends(self, code):
        """Closes the input, waits for the exit code, and returns the output."""
        self.process.stdin.close()
        assert self.process.wait(WAIT_SECONDS) == code, self.output()
        return self.output()

    def terminate(self, code):
        """Sends SIGTERM, and continues as ends() does."""
        self.process.terminate()
        return self.ends(code)

    def kill(self):
        """Sends SIGKILL to this process only."""
        self.process.kill()
        self.ends(-signal.SIGKILL)


class Terminal:
    """Runs one program in a folder. `line` is split as by a shell; `words` are added unchanged."""

    def __init__(self, program, folder):
        self.program, self.folder = program, folder
        self.flags = []
        self.children = []

    def at(self, address):
        """The same terminal, whose commands connect to this broker."""
        other = copy.copy(self)
        other.flags = ["-b", address, "--request-timeout", "30000"]
        return other

    def of(self, program):
        """The same terminal for another program."""
        other = copy.copy(self)
        other.program, other.flags = program, []
        return other

    def command(self, line, *words):
        return [str(word) for word in (self.program, *shlex.split(line), *words, *self.flags)]

    def run(self, line, *words, code=0, **options):
        """Returns the CompletedProcess. `code` None accepts each exit code. `options` are those
        of subprocess.run."""
        command = self.command(line, *words)
        defaults = {"stdout": subprocess.PIPE, "stderr": subprocess.STDOUT, "cwd": self.folder}
        if "input" not in options:
            defaults["stdin"] = subprocess.DEVNULL
        done = subprocess.run(command, text=True, errors="replace", check=False,
                              **{**defaults, **options})
        assert code in (None, done.returncode), (
            f"{shlex.join(command)} ended with {done.returncode}, not {code}:\n"
            f"{(done.stdout or '')[-4000:]}{done.stderr or ''}")
        return done

    def __call__(self, line, *words, **options):
        """Returns standard output and standard error as one text."""
        return self.run(line, *words, **options).stdout

    def stdout(self, line, *words, **options):
        """Returns only the standard output."""
        return self.run(line, *words, stderr=subprocess.PIPE, **options).stdout

    def soon(self, text, line, *words, **options):
        """Repeats the command until its output contains the text, and returns that output."""
        output = ""

        def has_text():
            nonlocal output
            output = self(line, *words, **options)
            return text in output

        until(has_text, lambda: f"{text!r} is not in the output of {line!r}:\n{output}")
        return output

    def start(self, line, *words):
        """Returns the command as a Child."""
        path = self.folder / f"child-{len(self.children)}.log"
        self.children.append(Child(self.command(line, *words), self.folder, path))
        return self.children[-1]

    def close(self):
        """Kills the children that still run, and the processes that they have started."""
        for child in self.children:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(child.process.pid, signal.SIGKILL)
            child.process.stdin.close()
            child.process.wait()
