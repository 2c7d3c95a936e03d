"""Each way to install gives a glasslog that needs no clone."""
import os
import shutil
import subprocess
import sys
import tomllib

import pytest

from harness.place import ROOT
from harness.ports import free_port


def replays_searches_and_teaches(glasslog):
    glasslog("sim example simulator example")
    glasslog("sim run example/random-crashes.scenario --strategy triggered --seed 3 --trace run.trace", code=1)
    assert "acked-records-kept" in glasslog("sim trace why run.trace")
    glasslog("sim fuzz --seeds 1")
    glasslog("sim run power-loss")


@pytest.mark.quick
def test_a_copy_of_the_program_is_complete(terminal, glasslog, tmp_path, monkeypatch):
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))

    replays_searches_and_teaches(terminal.of(shutil.copy(glasslog.path, tmp_path)))
    (tmp_path / "glasslog").unlink()  # It is large, and pytest keeps the folders of its last runs.


@pytest.mark.quick
def test_an_example_is_whole_and_overwrites_nothing(terminal, tmp_path):
    terminal("sim example guests", "my shop")

    subprocess.run(["diff", "-r", "-x", "__pycache__", ROOT / "docs/examples/guests", tmp_path / "my shop"], check=True)
    (tmp_path / "my shop/till.py").write_text("mine")
    for folder in ("my shop", "absent/../my shop"):
        assert "does not exist yet" in terminal("sim example guests", folder, code=2)
    assert (tmp_path / "my shop/till.py").read_text() == "mine"


@pytest.mark.quick
@pytest.mark.parametrize("folder", [".", "cli/python"])
def test_pip_knows_the_version_of_the_program(terminal, folder):
    version = tomllib.loads((ROOT / folder / "pyproject.toml").read_text())["project"]["version"]

    assert terminal("--version").startswith(f"glasslog {version.replace('.dev0', '-dev')}+")


@pytest.mark.quick
def test_pip_names_all_missing_packages_at_once(terminal, tmp_path):
    stand_in = tmp_path / "dpkg-query"
    stand_in.write_text(f'#!/bin/sh\n{shutil.which("dpkg-query")} "$@" | grep -v -e libre2 -e libavro\n')
    stand_in.chmod(0o755)

    message = terminal.of("cmake")("-DSKBUILD=2 -B build -S", ROOT, code=1,
                                   env=os.environ | {"PATH": f"{tmp_path}:{os.environ['PATH']}"})

    assert "--no-install-recommends libre2-dev libavro-dev" in message


@pytest.mark.manual
@pytest.mark.timeout(3600)
def test_pip_installs_from_a_git_url(terminal, tmp_path):
    terminal.of(sys.executable)("-m venv venv")
    terminal.of(tmp_path / "venv/bin/pip")("install", f"git+file://{ROOT}")
    glasslog = terminal.of(tmp_path / "venv/bin/glasslog")

    replays_searches_and_teaches(glasslog)
    port = free_port()
    glasslog.start("up --nodes 1 --data cluster --port", port)
    at_cluster = glasslog.at(f"127.0.0.1:{port}")
    at_cluster.soon("orders", "topic create orders", code=None)
    at_cluster("produce orders", input="first\n")
    assert "first" in at_cluster("consume orders --from-beginning --exit-at-end")
