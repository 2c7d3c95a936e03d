"""Runs the commands of the tutorials and of the guides. harness/reader.py has the rules."""
import subprocess

import pytest

from harness.protocol import wire
from harness.reader import blocks_of

pytestmark = pytest.mark.timeout(700)

TUTORIALS = ["first-cluster", "first-failing-seed", "first-guest", "first-property", "first-election-rule",
             "first-lesson"]
TRANSLATED_GUIDES = ["how-to/give-a-talk", "how-to/hold-a-class", "how-to/publish-the-page"]


@pytest.mark.quick
@pytest.mark.parametrize("name", [f"tutorials/{name}" for name in TUTORIALS] + TRANSLATED_GUIDES)
def test_a_translation_has_the_same_blocks(name):
    translated = [(language, text.replace("# código de saída", "# exit code"))
                  for language, text in blocks_of(f"docs/{name}.pt.md")]

    assert translated == blocks_of(f"docs/{name}.md")


@pytest.mark.parametrize("name", [
    pytest.param("first-cluster", marks=pytest.mark.quick),
    "first-failing-seed",
    "first-guest",
    "first-election-rule",
    pytest.param("first-lesson", marks=pytest.mark.quick)])
def test_a_tutorial_prints_what_it_says(reader, name):
    reader.follow(blocks_of(f"docs/tutorials/{name}.md"))


@pytest.mark.quick
def test_the_tutorial_on_properties_finds_a_counterexample(reader, programs):
    assert programs["metadata_test"]

    assert "Falsifiable" in reader.follow(blocks_of("docs/tutorials/first-property.md"))


@pytest.mark.parametrize(
    "name", ["produce-and-consume", "run-a-cluster", "run-zookeeper", "use-tiered-storage"])
def test_a_guide_prints_what_it_says(reader, name):
    reader.follow(blocks_of(f"docs/how-to/{name}.md"))


def test_the_guide_to_testing_an_application_works(reader, tmp_path):
    def temporary_directories():
        return list(tmp_path.glob("glasslog-temporary*"))

    reader.follow(blocks_of("docs/how-to/test-your-application.md"))
    assert not temporary_directories(), "a temporary broker has left its data"

    with reader.shell("build/release/bin/glasslog broker --temporary & wait",
                      stdout=subprocess.PIPE, stderr=subprocess.DEVNULL) as parent:
        wire.api_versions(parent.stdout.readline().strip())
        assert temporary_directories(), "the temporary broker has no data in TMPDIR"
        parent.kill()
        parent.communicate(timeout=60)  # The broker keeps the pipe open until it ends.
    assert not temporary_directories(), "the broker of a killed parent has left its data"
