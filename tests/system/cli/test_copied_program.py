"""A program that is copied alone into an empty folder still has its lessons and exhibits."""
import os
import shutil

import pytest

from harness.place import ROOT

pytestmark = [pytest.mark.quick, pytest.mark.timeout(180)]


@pytest.fixture
def copied(terminal, programs, tmp_path, monkeypatch):
    """Copies a program into the empty folder of the terminal."""
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    yield lambda name: terminal.of(shutil.copy(programs[name], tmp_path))
    # The programs are large, and pytest keeps the folders of its last runs.
    for program in [*tmp_path.glob("glasslog*"), *tmp_path.glob("**/bin/glasslog")]:
        program.unlink()


def test_the_command_lists_and_runs_lessons(copied):
    glasslog = copied("glasslog")

    lessons = glasslog("sim course lessons")
    assert "leader-crash" in lessons
    assert "restaurant" in lessons
    glasslog("sim play restaurant")
    glasslog("sim run leader-crash")


def test_the_command_lists_and_runs_exhibits(copied):
    glasslog = copied("glasslog")

    assert "acks1-loss" in glasslog("sim exhibits list")
    page = glasslog.stdout("reference exhibits")
    assert page == (ROOT / "docs/reference/exhibits.md").read_text()
    glasslog("sim exhibits run acks1-loss --trace run.trace")
    assert "invariant_violated" in glasslog("sim trace show run.trace --kind invariant_violated")


def test_unrelated_folders_are_not_taken_for_the_source_tree(copied, terminal, tmp_path):
    (tmp_path / "a/wasm/bin").mkdir(parents=True)
    (tmp_path / "a/wasm/bin/page.html").write_text("@SCENARIOS@")
    (tmp_path / "scenarios/lessons").mkdir(parents=True)
    (tmp_path / "a/b/bin").mkdir(parents=True)
    copied("glasslog")
    program = (tmp_path / "glasslog").rename(tmp_path / "a/b/bin/glasslog")

    assert "leader-crash" in terminal.of(program)("sim course lessons")
    assert "./run page" in terminal.of(program)("sim course page acks --out page.html", code=2)


@pytest.fixture
def without_cache(copied, tmp_path, monkeypatch):
    """Makes the cache unwritable, even for root, and returns the empty TMPDIR."""
    (tmp_path / "tmp").mkdir()
    monkeypatch.setenv("XDG_CACHE_HOME", "/dev/null")
    monkeypatch.setenv("TMPDIR", str(tmp_path / "tmp"))
    return tmp_path / "tmp"


def test_without_a_cache_all_runs_share_one_temporary_copy(copied, without_cache):
    glasslog = copied("glasslog")

    glasslog("sim play restaurant")
    glasslog("sim exhibits list")

    assert len(list(without_cache.glob("**/restaurant.scenario"))) == len(
        list((ROOT / "scenarios/lessons").glob("**/restaurant.scenario")))


def test_a_link_in_place_of_the_temporary_copy_is_refused(copied, without_cache, tmp_path):
    (tmp_path / "victim").mkdir()
    (without_cache / f"glasslog-{os.geteuid()}").symlink_to(tmp_path / "victim")

    assert "set XDG_CACHE_HOME" in copied("glasslog")("sim play restaurant", code=2)

    assert not list((tmp_path / "victim").iterdir())


def test_the_window_shows_a_lesson(copied, tmp_path, monkeypatch):
    monkeypatch.setenv("QT_QPA_PLATFORM", "offscreen")
    # The window gets its lessons from the command beside it.
    copied("glasslog")

    copied("glasslog-gui")("--lesson leader-crash --screenshot lesson.png")

    assert (tmp_path / "lesson.png").read_bytes().startswith(b"\x89PNG")
