"""MkDocs builds the site without a warning, and its hooks publish the right files."""
import os
import re
import shutil
import subprocess

import pytest
from docs.rules import SITE

from harness.place import ROOT

pytestmark = [pytest.mark.quick,
              pytest.mark.skipif(not shutil.which("mkdocs"), reason="./run docs installs MkDocs")]

LOADED_FROM_THE_NETWORK = re.compile(r'<(?:script|link|img)\b[^>]*(?:src|href)="(?:https?:)?//')


def build(root, site):
    return subprocess.run(["mkdocs", "build", "--strict", "-f", root / SITE, "-d", site],
                          env=os.environ | {"PYTHONDONTWRITEBYTECODE": "1"},
                          capture_output=True, text=True, check=False)


def build_specimen(folder, page):
    """Builds a repository with our settings, this one page, and an example that has been run."""
    shutil.copytree(ROOT / "docs/site", folder / "docs/site")
    settings = (folder / SITE).read_text().partition("\nnav:")[0]
    files = {SITE: settings + "\nnav: ['*.md']\n",
             "docs/index.md": page,
             "docs/examples/.gitignore": (ROOT / "docs/examples/.gitignore").read_text(),
             "docs/examples/one/secrets/README.md": "password",
             "docs/examples/one/key.pem": "password",
             "core/log.cpp": "int answer;"}
    for path, text in files.items():
        (folder / path).parent.mkdir(parents=True, exist_ok=True)
        (folder / path).write_text(text)
    return build(folder, folder / "site")


def test_the_site_builds_and_needs_no_network(tmp_path):
    done = build(ROOT, tmp_path)

    assert done.returncode == 0, done.stderr
    for page in tmp_path.rglob("*.html"):
        assert not LOADED_FROM_THE_NETWORK.search(page.read_text()), page


def test_a_broken_link_fails_the_build(tmp_path):
    done = build_specimen(tmp_path, "[gone](../core/gone.cpp)")

    assert done.returncode != 0
    assert "gone.cpp" in done.stderr


def test_linked_sources_are_published_and_leftovers_are_not(tmp_path):
    done = build_specimen(tmp_path, "| a |\n|---|\n| [code](../core/log.cpp) `a \\| b` |\n")

    assert done.returncode == 0, done.stderr
    site = tmp_path / "site"
    assert 'href="repository/core/log.cpp.html"' in (site / "index.html").read_text()
    assert "<code>a | b</code>" in (site / "index.html").read_text()
    assert "answer" in (site / "repository/core/log.cpp.html").read_text()
    assert "answer" not in (site / "search/search_index.json").read_text()
    assert not (site / "examples").exists()
