"""pytest fixtures for Glasslog. docs/how-to/test-your-application.md shows how to use them.

pytest itself stays outside the simulation: the fixtures only call the command `glasslog`.
"""
import json
import re
import shlex
import shutil
import subprocess
from pathlib import Path

import pytest

FAILURES = "glasslog-failures"


def _default_program():
    try:
        from glasslog_program import PATH
    except ImportError:
        return "glasslog"
    return str(PATH) if PATH.exists() else "glasslog"


def pytest_addoption(parser):
    add = parser.getgroup("glasslog").addoption
    add("--glasslog", default=_default_program(), metavar="PATH",
        help="the command (default: that of the wheel, or else from PATH)")
    add("--glasslog-seeds", metavar="N|A..B", help="the seeds of every search, as for a nightly run")


def _command_line(command):
    return command if isinstance(command, str) else shlex.join(map(str, command))


class Glasslog:
    """Runs `glasslog` in the folder of the test's file. A command is a line for the shell, or a
    list of words. A failure is saved below `glasslog-failures`, and fails the test with its story.
    """

    def __init__(self, request):
        self._program = shutil.which(request.config.getoption("--glasslog"))
        if self._program is None:
            pytest.fail("glasslog is not in PATH; add it, or pass --glasslog PATH", pytrace=False)
        self._program = str(Path(self._program).absolute())
        self._seeds = request.config.getoption("--glasslog-seeds")
        path = request.node.path
        self._folder = path.parent
        name = request.node.nodeid.partition("::")[2]
        self._out = self._folder / FAILURES / path.stem / re.sub(r"[^\w.-]+", "-", name).strip("-")
        self._brokers = []

    def broker(self, settings=None):
        """Starts an empty broker for the rest of the test, and returns its address."""
        words = [f"--set={key}={value}" for key, value in (settings or {}).items()]
        process = subprocess.Popen([self._program, "broker", "--temporary", *words],
                                   stdout=subprocess.PIPE, text=True)
        self._brokers.append(process)
        address = process.stdout.readline().strip()
        if not address:
            pytest.fail("the broker did not start; see its standard error", pytrace=False)
        return address

    def test(self, command, *others, check=None, services=(), topics=None, env=None, cwd=".", **options):
        """Searches for a failure of the programs, as `glasslog sim test` does.

        `topics` maps names to numbers of partitions. The programs run in `cwd`, which is relative to
        the folder of the test. Further keywords are options of that command, such as `seeds=20` or
        `exactly_once=True`. Returns what it prints with --json.
        """
        if not all(isinstance(one, dict) for one in (topics or {}, env or {})):
            raise TypeError('topics and env are dicts, such as {"orders": 3} and {"LEVEL": "debug"}')
        words = [f"--with={_command_line(one)}" for one in others]
        words += [f"--service={_command_line(one)}" for one in services]
        words += [f"--check={_command_line(check)}"] if check else []
        words += [f"--topic={name}:{count}" for name, count in (topics or {}).items()]
        words += [f"--env={name}={value}" for name, value in (env or {}).items()]
        result = self._json("test", *words, *self._flags(options), f"--out={self._out}", "--json",
                            "--", _command_line(command), cwd=cwd)
        if result["code"] != 0:
            pytest.fail(f"{result['verdict']}\n\n{result['text']}", pytrace=False)
        return result

    def explore(self, scenario, **options):
        """Searches the seeds of a scenario file, as `glasslog sim explore` does, and shrinks the
        first failure. Keywords are options of that command; the default is `seeds=100`, unless there are `minutes`."""
        limit = {} if options.get("minutes") else {"seeds": 100}
        words = ["explore", scenario, "--first-failure", *self._flags(limit | options)]
        result = self._json(*words, "--json")
        if result["code"] == 1:
            pytest.fail(self._shrink(result["failures"][0]), pytrace=False)
        if result["code"] != 0:
            reason = result.get("refusal") or (
                f"two runs of {result['diverged']} differ" if result["diverged"]
                else "inconclusive: a fault or a named property was never tested; try more seeds")
            pytest.fail(f"{reason}\n  details: glasslog sim {_command_line(words)}", pytrace=False)
        return result

    def _shrink(self, failure):
        self._out.mkdir(parents=True, exist_ok=True)
        scenario, trace = self._out / "failure.scenario", self._out / "failure.trace"
        shrunk = self._json("shrink", failure["scenario"], f"--strategy={failure['strategy']}",
                            f"--seed={failure['seed']}", f"--out={scenario}", "--json")
        self._run("run", scenario, f"--trace={trace}")
        return "\n".join([f"{failure['scenario']}: {failure['text']}", "", *shrunk["story"], "",
                          f"failed: {failure['text']}",
                          f"  repeat it: glasslog sim run {shlex.quote(str(scenario))}",
                          f"  see its causes: glasslog-gui {shlex.quote(str(trace))}"])

    def _flags(self, options):
        options = {**options, "seeds": self._seeds} if self._seeds else options
        return [f"--{name.replace('_', '-')}" + ("" if value is True else f"={value}")
                for name, value in options.items() if value is not False and value is not None]

    def _run(self, *words, cwd="."):
        return subprocess.run([self._program, "sim", *map(str, words)], cwd=self._folder / cwd, text=True,
                              stdin=subprocess.DEVNULL, capture_output=True, check=False)

    def _json(self, *words, cwd="."):
        done = self._run(*words, cwd=cwd)
        if not done.stdout:
            pytest.fail(done.stderr or f"glasslog exited with {done.returncode}", pytrace=False)
        return json.loads(done.stdout)

    def _close(self):
        for process in self._brokers:
            process.terminate()
            process.communicate()


@pytest.fixture
def glasslog(request):
    """Tests programs in the simulator with `test` and `explore`, and starts a real `broker`."""
    tool = Glasslog(request)
    yield tool
    tool._close()


@pytest.fixture
def bootstrap_servers(glasslog):
    """The address of an empty broker, for one test."""
    return glasslog.broker()


@pytest.fixture(scope="session")
def shared_bootstrap_servers(request):
    """The address of one broker for all tests, which fixtures of any scope can use."""
    tool = Glasslog(request)
    request.addfinalizer(tool._close)
    return tool.broker()
