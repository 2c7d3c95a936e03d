"""Follows a page of the documentation as a reader would, by pasting its blocks into a shell.

    ```sh      runs. A command that ends with `  # exit code 1` must exit with that code.
    ```text    after an `sh` block: the lines that it prints, in any order. With a `…`, which stands
               for anything, they are only an excerpt.
    ```bash    is not run, because it needs something that a test does not have.

Blocks of source code must be part of an example. Blocks that install packages, or need them, run
only with --long. The shell works in a copy of the examples, with its own /tmp, ~/.local/state and
free ports.
"""
import contextlib
import os
import re
import shutil
import signal
import subprocess
import sys

import pytest

from harness.place import ROOT
from harness.ports import free_port

SECONDS = 600
NEEDS_PACKAGES = re.compile(r"^(pip|mvn|java|npm|node) ", re.M)
SOURCE_LANGUAGES = ("python", "java", "js", "cpp", "scenario")
QUOTED_TEST = ROOT / "tests/core/metadata/controller/leadership_property_test.cpp"
# `glasslog up` gives its nodes consecutive ports, and their controllers those 1000 above.
PORT_OFFSETS = (*range(6), *range(1000, 1003))

# These functions replace the default ports and the default directory. They also stand in for the
# reader's first terminal, in which a server keeps running, and for the display.
STAND_INS = r"""
serve() {
    local ready=$1 log=$TMPDIR/server.log
    shift
    : > "$log"
    "$program" "$@" >> "$log" 2>&1 &
    until grep -q "$ready" "$log"; do
        kill -0 $! || { cat "$log" >&2; return 1; }
        sleep 0.1
    done
}
glasslog() {
    [[ $1 != up || $* = *--data* ]] || set -- "$@" --data "$TMPDIR/glasslog-cluster"
    case "$1 ${2:-}" in
        "up --nodes" | "up --zookeeper" | "up --tiered") serve 'is running$' "$@" --port "$port" ;;
        broker*) serve 'listening on' "$@" ;;
        up* | sim*) "$program" "$@" ;;
        zk*) "$program" "$@" --server "127.0.0.1:$((port + 3))" ;;
        *) "$program" "$@" --bootstrap-server "127.0.0.1:$port" --request-timeout 30000 ;;
    esac
}
glasslog-gui() {
    # A build without Qt has no window, but it can still run the rest of a page.
    [ ! -x "$program-gui" ] ||
        QT_QPA_PLATFORM=offscreen "$program-gui" "$@" --screenshot "$TMPDIR/window.png"
}
"""


def blocks_of(page):
    """The fenced blocks of a page, as [(language, text)]. The path begins at the project's root."""
    return re.findall(r"^```(\w*)\n(.*?)^```", (ROOT / page).read_text("utf-8"), re.M | re.S)


def example_files():
    return [path for pattern in ("*/*.*", "*/src/**/*.java", "guests/mistakes/*.py")
            for path in (ROOT / "docs/examples").glob(pattern) if path.is_file()]


def check_quotations(blocks):
    sources = " ".join(word for path in (*example_files(), QUOTED_TEST)
                       for word in path.read_text().split())
    for language, text in blocks:
        assert language not in SOURCE_LANGUAGES or " ".join(text.split()) in sources, \
            f"this snippet is not part of an example:\n{text}"


def is_shown_by(expected, printed):
    if "…" not in expected:
        return sorted(printed.splitlines()) == sorted(expected.splitlines())
    patterns = (".*".join(map(re.escape, line.split("…"))) for line in expected.splitlines())
    return all(re.search(f"^{pattern}$", printed, re.M) for pattern in patterns)


class Reader:
    """A reader whose copy of the project is in `folder`."""

    def __init__(self, programs, options, folder):
        self.program, self.is_long, self.folder = programs["glasslog"], options.full, folder
        self.port = free_port(PORT_OFFSETS)
        for path in example_files():
            copy = folder / path.relative_to(ROOT)
            copy.parent.mkdir(parents=True, exist_ok=True)
            copy.write_text(self.moved(path.read_text()))
        (folder / "build").mkdir()
        for preset in ("release", "test"):
            (folder / "build" / preset).symlink_to(programs.build)

    def moved(self, text):
        """The text with this reader's port and temporary directory."""
        text = text.replace("127.0.0.1:9092", f"127.0.0.1:{self.port}")
        return text.replace("~/.local/state/", "/tmp/").replace("/tmp/", f"{self.folder}/")

    @contextlib.contextmanager
    def shell(self, script, **streams):
        """Starts bash. At the end, kills it and all processes that it has started."""
        environment = {**os.environ, "TMPDIR": str(self.folder),
                       "XDG_CONFIG_HOME": str(self.folder),
                       "PATH": f"{sys.prefix}/bin:{os.environ['PATH']}",
                       # This stands in for the installation of the plugin.
                       "PYTHONPATH": str(ROOT / "cli/python"), "PYTEST_PLUGINS": "pytest_glasslog",
                       "PYTHONDONTWRITEBYTECODE": "1",
                       "program": str(self.program), "port": str(self.port)}
        with subprocess.Popen(["bash", "-eo", "pipefail", "-c", script], cwd=self.folder, text=True,
                              env=environment, stdin=subprocess.DEVNULL, process_group=0,
                              **streams) as process:
            try:
                yield process
            finally:
                with contextlib.suppress(ProcessLookupError):
                    os.killpg(process.pid, signal.SIGKILL)

    def follow(self, blocks):
        """Runs the `sh` blocks in one shell, checks what they print, and returns all of that."""
        check_quotations(blocks)
        steps = [(text, following)
                 for (language, text), following in zip(blocks, [*blocks[1:], ("", "")])
                 if language == "sh" and (self.is_long or not NEEDS_PACKAGES.search(text))]
        if any(text.startswith("npm ") for text, _ in steps) and not shutil.which("npm"):
            pytest.skip("this page needs Node.js: install the package npm")
        outputs, errors = self.paste([text for text, _ in steps])
        for (commands, (language, expected)), printed in zip(steps, outputs):
            assert language != "text" or is_shown_by(self.moved(expected), printed), \
                f"{commands}has printed\n{printed}instead of\n{expected}"
        return "".join(outputs) + errors

    def paste(self, steps):
        """Returns the standard output of each step, and the standard error of all."""
        script = re.sub(r"  # exit code (\d+)$", r" && code=0 || code=$?; [ $code = \1 ]",
                        "printf '\\0'\n".join(steps), flags=re.M)
        with self.shell(STAND_INS + self.moved(script),
                        stdout=subprocess.PIPE, stderr=subprocess.PIPE) as process:
            output, errors = process.communicate(timeout=SECONDS)
        outputs = output.split("\0")
        assert process.returncode == 0, \
            f"{steps[len(outputs) - 1]}has failed:\n{outputs[-1][-2000:]}{errors[-2000:]}"
        return outputs, errors
