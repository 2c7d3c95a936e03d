"""The documentation follows rules.py, and each rule finds a specimen that breaks it."""
import pytest

from docs import rules
from harness.place import ROOT

pytestmark = pytest.mark.quick

SOUND = {
    "README.md": "[Start](docs/index.md#the-first-steps), [code](core/log), `[not](a link)`",
    "docs/index.md": "# The `first` steps!\n[Up](#the-first-steps) [Web](https://example.org/#a)\n"
                     "`core/log/` `core/log/cache` `core/log/cache.{hpp,cpp}` `core/*/NAME.cpp`\n"
                     "`core/log/cache.hpp:Cache::end`\n```\n# Code\n[a](b) `core/gone`\n```\n",
    "docs/guides/table.md": "A page of the navigation.",
    "docs/examples/.gitignore": "lib/\n",
    "docs/examples/one/lib/README.md": "[foreign](missing.md)",
    "core/log/cache.hpp": "// See docs/index.md and https://example.org/docs/other.md.\n"
                          "struct Cache { int end(); };",
    "core/log/cache.cpp": '// See docs/index.md, "The `first`\n// steps!".',
    rules.SITE: "site_name: x\nnav:\n  - Home: index.md\n  - guides/*.md\n",
}
SPECIMENS = [
    ({"README.md": "[a](docs/gone.md)"}, "README.md: the link docs/gone.md leads nowhere"),
    ({"README.md": "![a](gone.png)"}, "README.md: the link gone.png leads nowhere"),
    ({"README.md": "[a](docs/index.md#code)"},
     "README.md: the link docs/index.md#code names no heading"),
    ({"README.md": "`core/log/gone.hpp`"}, "README.md: core/log/gone.hpp does not exist"),
    ({"README.md": "`core/log/cach`"}, "README.md: core/log/cach does not exist"),
    ({"README.md": "`ls core/gone/`"}, "README.md: core/gone does not exist"),
    ({"README.md": "`core/log/cache.{hpp,py}`"}, "README.md: core/log/cache.py does not exist"),
    ({"README.md": "`core/log/cache.hpp:Cache::en`"}, "README.md: core/log/cache.hpp has no en"),
    ({"run": "echo see docs/gone.md."}, "run: docs/gone.md does not exist"),
    ({"core/log/cache.cpp": '// See docs/index.md,\n// "Code".'},
     'core/log/cache.cpp: docs/index.md has no heading "Code"'),
    ({"docs/guides/more/a.md": ""},
     f"docs/guides/more/a.md is not in the navigation of {rules.SITE}"),
]


@pytest.fixture(scope="module")
def repository():
    return rules.Tree(ROOT)


def findings_in(files, folder):
    for path, text in files.items():
        (folder / path).parent.mkdir(parents=True, exist_ok=True)
        (folder / path).write_text(text)
    return [finding for rule in rules.RULES for finding in rule(rules.Tree(folder))]


@pytest.mark.parametrize("rule", rules.RULES)
def test_the_documentation_has_no(rule, repository):
    findings = list(rule(repository))

    assert "README.md" in repository.pages
    assert not findings, "\n".join(findings)


def test_a_sound_tree_has_no_finding(tmp_path):
    assert findings_in(SOUND, tmp_path) == []


@pytest.mark.parametrize(("change", "finding"), SPECIMENS, ids=[one for _, one in SPECIMENS])
def test_a_specimen_is_found(tmp_path, change, finding):
    assert finding in findings_in(SOUND | change, tmp_path)
