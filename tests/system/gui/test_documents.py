"""The workshop's documents as files, with real windows that have a home folder of their own."""
import os
import subprocess
from contextlib import contextmanager

import pytest

from harness.place import ROOT
from harness.waiting import eventually


class Home:
    def __init__(self, program, path):
        self.program, self.path = program, path
        self.folder = path / ".local/share/glasslog/workshop"

    def documents(self):
        return {file.stem: file.read_text() for file in self.folder.glob("*.scenario")}

    @contextmanager
    def window(self, word, *arguments):
        """Sends a record with this word, and stays open. It is then killed."""
        steps = f"value/shop={word},send/shop"
        environment = {"PATH": os.environ["PATH"], "HOME": self.path, "XDG_RUNTIME_DIR": self.path,
                       "QT_QPA_PLATFORM": "offscreen", "LC_ALL": "C.UTF-8"}
        command = [self.program, *arguments, "--press", f"tab/1,{steps}"]
        with subprocess.Popen(command, env=environment) as process:
            try:
                eventually(lambda: any(word in text for text in self.documents().values()),
                           f"a document has the record {word}")
                yield
            finally:
                process.kill()

    def visit(self, word, *arguments):
        with self.window(word, *arguments):
            pass


@pytest.fixture
def home(programs, tmp_path):
    return Home(programs["glasslog-gui"], tmp_path)


@pytest.mark.quick
def test_the_next_window_continues_the_document_and_the_file_runs(home, programs):
    home.visit("monday")
    home.visit("tuesday")

    [(name, text)] = home.documents().items()
    assert "monday" in text and "tuesday" in text
    run = [programs["glasslog"], "sim", "run", home.folder / f"{name}.scenario"]
    assert subprocess.run(run, cwd=home.path, check=False).returncode == 0


@pytest.mark.quick
def test_a_second_window_leaves_the_document_of_the_first_alone(home):
    with home.window("left"):
        first = home.documents()["my-cluster"]
        home.visit("right")

    assert home.documents()["my-cluster"] == first
    assert "right" in home.documents()["my-cluster-2"]


@pytest.mark.quick
def test_a_script_for_the_workshop_begins_a_document_of_its_own(home):
    home.visit("monday")
    home.visit("tuesday", "--workshop")

    assert "tuesday" not in home.documents()["my-cluster"]


@pytest.mark.quick
def test_the_cluster_that_version_1_has_stored_opens_whole(home):
    settings = home.path / ".config/glasslog/glasslog-gui.conf"
    settings.parent.mkdir(parents=True)
    settings.write_bytes((ROOT / "tests/golden/released/1.0/glasslog-gui.conf").read_bytes())

    home.visit("today")

    text = home.documents()["my-cluster"]
    assert "add broker b2" in text and 'value "pão"' in text and "today" in text and "#| cluster half written" in text


@pytest.mark.quick
def test_a_document_that_an_editor_has_saved_with_a_byte_order_mark_goes_on(home):
    home.visit("monday")
    file = home.folder / "my-cluster.scenario"
    file.write_text(file.read_text(), encoding="utf-8-sig")

    home.visit("tuesday")

    assert list(home.documents()) == ["my-cluster"]


@pytest.mark.quick
@pytest.mark.parametrize(("option", "folder"), [("", "shop"), (' in "bin" restarts', "shop/bin")])
def test_a_document_with_a_guest_finds_its_program(home, programs, option, folder):
    (home.path / folder).mkdir(parents=True)
    (home.path / folder / "word").write_text("here")
    scenario = home.path / "shop/mine.scenario"
    scenario.write_text("stage records\ncluster brokers 1\ntopic orders\nload shop produce orders rate 0/s\n"
                        f'guest reader "cat word"{option}  # in "other"\nalways guest-survives\n')

    home.visit("monday", "--allow-guests", scenario)
    [document] = home.folder.glob("*.scenario")
    home.visit("tuesday", "--allow-guests", document)

    assert f'"cat word" in "{home.path / folder}"' in document.read_text()
    assert "tuesday" in document.read_text()
    assert subprocess.run([programs["glasslog"], "sim", "run", document], cwd=home.path, check=False).returncode == 0
