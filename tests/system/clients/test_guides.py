"""Runs the snippets of the guides in docs/, in a copy of docs/examples and on a free port.

The `sh` blocks of a page run in one shell. A `text` block has the lines that the block before must
print, in any order. Any other block must be part of an example program. Blocks that install
packages, or need them, run only with --long.
"""
import contextlib
import os
import re
import shutil
import signal
import subprocess
import sys

import pytest

from harness import place
from harness.protocol import wire
from harness.ports import free_port
from harness.waiting import eventually

DOCS = place.ROOT / "docs"
NEEDS_PACKAGES = re.compile(r"^(pip|mvn|java|npm|node) ", re.M)
SECONDS = 600
README_PROGRAM = [("sh", "python3 docs/examples/hello/hello.py\n"),
                  ("text", "offset 0: hello from Python\n")]
# Stands in for the default address of the command line.
WRAPPER = """#!/bin/sh
[ "$1" = broker ] || set -- "$@" --bootstrap-server {address}
exec '{program}' "$@"
"""


@pytest.mark.timeout(700)
def test_the_first_steps_print_what_the_guide_says(glasslog, options, tmp_path):
    blocks = blocks_of("first-steps.md")
    assert blocks == blocks_of("primeiros-passos.md"), "the translation has different snippets"
    address = copy_examples(glasslog, options, tmp_path)
    start = blocks[0][1].replace("127.0.0.1:9092", address).replace("/tmp/shop", "data")
    with shell(tmp_path, start, stderr=subprocess.DEVNULL):
        eventually(lambda: wire.api_versions(address), "the broker does not start")
        more = [block for block in blocks_of("transactions.md") + blocks_of("compaction.md")
                if block[0]]
        run_blocks(options, tmp_path, README_PROGRAM + blocks[1:] + more)


@pytest.mark.timeout(700)
def test_the_guide_to_testing_an_application_works(glasslog, options, tmp_path):
    copy_examples(glasslog, options, tmp_path)
    run_blocks(options, tmp_path, blocks_of("testing-your-application.md"))
    assert not temporary_directories(tmp_path), "a temporary broker has left its data"
    with shell(tmp_path, "build/release/bin/glasslog broker --temporary & wait",
               stdout=subprocess.PIPE, stderr=subprocess.DEVNULL) as parent:
        wire.api_versions(parent.stdout.readline().strip())
        assert temporary_directories(tmp_path), "the temporary broker has no data in TMPDIR"
        parent.kill()
        parent.communicate(timeout=60)  # the broker keeps the pipe open until it ends
    assert not temporary_directories(tmp_path), "the broker of a killed parent has left its data"
    print("  a temporary broker ends with its parent, and deletes its data")


def temporary_directories(tmp_path):
    return list(tmp_path.glob("glasslog-temporary*"))


def blocks_of(page):
    """[(language, text)]"""
    return re.findall(r"^```(\w*)\n(.*?)^```", (DOCS / page).read_text("utf-8"), re.M | re.S)


def example_files():
    return [path for pattern in ("*/*.*", "*/src/**/*.java")
            for path in (DOCS / "examples").glob(pattern) if path.is_file()]


def copy_examples(glasslog, options, tmp_path):
    """Returns the address that the copies use."""
    if options.full and not shutil.which("npm"):
        pytest.skip("the guides need Node.js: install the package npm")
    address = f"127.0.0.1:{free_port()}"
    for path in example_files():
        copy = tmp_path / path.relative_to(place.ROOT)
        copy.parent.mkdir(parents=True, exist_ok=True)
        copy.write_text(path.read_text().replace("127.0.0.1:9092", address))
    wrapper = tmp_path / "build/release/bin/glasslog"
    wrapper.parent.mkdir(parents=True)
    wrapper.write_text(WRAPPER.format(address=address,
                                      program=glasslog.path))
    wrapper.chmod(0o755)
    return address


@contextlib.contextmanager
def shell(tmp_path, script, **streams):
    """At the end, kills the shell and all processes that it has started."""
    environment = {**os.environ, "TMPDIR": str(tmp_path),
                   "PATH": f"{sys.prefix}/bin:{os.environ['PATH']}"}
    with subprocess.Popen(["bash", "-eo", "pipefail", "-c", script], cwd=tmp_path, text=True,
                          env=environment, stdin=subprocess.DEVNULL, process_group=0,
                          **streams) as process:
        try:
            yield process
        finally:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(process.pid, signal.SIGKILL)


def run_blocks(options, tmp_path, blocks):
    programs = " ".join(word for path in example_files() for word in path.read_text().split())
    for language, text in blocks:
        assert language in ("sh", "text") or " ".join(text.split()) in programs, \
            f"this snippet is not part of an example:\n{text}"
    steps = [(text, following)
             for (language, text), following in zip(blocks, [*blocks[1:], ("", "")])
             if language == "sh" and (options.full or not NEEDS_PACKAGES.search(text))]
    script = "printf '\\0'\n".join(commands for commands, _ in steps)
    with shell(tmp_path, script, stdout=subprocess.PIPE, stderr=subprocess.PIPE) as process:
        output, errors = process.communicate(timeout=SECONDS)
    outputs = output.split("\0")
    assert process.returncode == 0, \
        f"{steps[len(outputs) - 1][0]}has failed:\n{outputs[-1][-2000:]}{errors[-2000:]}"
    for (commands, (language, expected)), printed in zip(steps, outputs):
        is_same = sorted(printed.splitlines()) == sorted(expected.splitlines())
        assert language != "text" or is_same, \
            f"{commands}has printed\n{printed}instead of\n{expected}"
    print(f"  {len(steps)} blocks of commands: as expected")
