"""`./run lint --new` must not pass when it has checked nothing."""
import pytest

from harness.place import ROOT

pytestmark = pytest.mark.quick


def test_it_fails_if_git_cannot_list_the_new_files(terminal):
    git = terminal.of("git")
    git("init", "-q", ".")
    git("-c", "user.name=a", "-c", "user.email=a@example.org", "commit", "--allow-empty", "-m", "first")
    git("init", "-q", "repository-without-a-commit")
    (terminal.folder / "build").mkdir()

    assert "adding files failed" in terminal.of("bash")("--", ROOT / "tests/tidy/lint.sh", "new", "HEAD", code=1)
