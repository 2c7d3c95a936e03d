"""What an example reports after a mistake, what it leaves behind, and the options on its pages."""
import json
import os
import re
import shutil
import signal
import subprocess
import sys

import pytest

from harness.place import ROOT
from harness.ports import free_port

EXAMPLES = ROOT / "docs/examples"
sys.path.append(str(EXAMPLES))

from kit import install, java  # noqa: E402
from kit.processes import Failure  # noqa: E402

pytestmark = [pytest.mark.examples, pytest.mark.serial, pytest.mark.timeout(1800)]


@pytest.fixture(autouse=True)
def program_of_the_build(glasslog, monkeypatch):
    monkeypatch.setenv("GLASSLOG", str(glasslog.path))


@pytest.fixture
def node(cluster):
    return cluster()


def run(*arguments):
    return subprocess.run([EXAMPLES / "run", *arguments], capture_output=True, text=True,
                          check=False)


def names(node, kind):
    listed = json.loads(node.run(kind, "list", "--json").stdout)
    return [each.get("name") or each[kind] for each in listed]


def test_compile_error_fails_and_is_not_skipped(tmp_path, monkeypatch):
    monkeypatch.setattr(install, "CACHE", tmp_path)
    source = tmp_path / "Broken.java"
    source.write_text("class Broken {")
    with pytest.raises(Failure, match="Broken.java:1"):
        java.classpath(str(tmp_path), source)


def test_missing_package_comes_with_its_command(monkeypatch):
    monkeypatch.setattr(os, "geteuid", lambda: 1000)
    with pytest.raises(install.Unavailable, match="sudo apt-get install some-package"):
        install.command("no-such-command", "some-package")


def test_wrong_address_is_named():
    address = f"127.0.0.1:{free_port()}"
    result = run("restaurant", "--bootstrap-server", address)
    shutil.rmtree(re.search(r"The logs are in (.*)", result.stderr)[1])
    assert result.returncode == 1
    assert f"no broker responds at {address}" in result.stderr


def test_a_closed_terminal_leaves_no_data(node, tmp_path):
    with subprocess.Popen(
        [EXAMPLES / "run", "restaurant", "--bootstrap-server", node.address],
            stdout=subprocess.PIPE, env={**os.environ, "TMPDIR": tmp_path}) as example:
        example.stdout.readline()
        assert os.listdir(tmp_path) != []
        example.send_signal(signal.SIGHUP)
        example.wait()
    assert os.listdir(tmp_path) == []


def test_connect_and_the_registry_share_no_name_with_those_of_a_user(node):
    result = run("stack", "--port-offset", "13000", "--bootstrap-server", node.address)
    if result.returncode == 77:
        pytest.skip(result.stderr)
    assert result.returncode == 0, result.stderr
    suffix = re.search(r"a record in orders(-\w+)", result.stdout)[1]
    assert [name for name in names(node, "topic") if suffix not in name] == []
    groups = [name for name in names(node, "group") if name.startswith("connect")]
    assert sorted(groups) == sorted([f"connect{suffix}", f"connect-sink{suffix}"])


@pytest.mark.parametrize("name", sorted(path.parent.name for path in EXAMPLES.glob("*/run.py")))
def test_suggested_options_exist(name):
    known = set(re.findall(r"--[a-z-]+", run(name, "--help").stdout))
    known.add("--schema-registry")  # This is an option of glasslog.
    for page in "README.md", "LEIAME.md":
        named = set(re.findall(r"`(--[a-z-]+)", (EXAMPLES / name / page).read_text()))
        assert named - known == set(), page
