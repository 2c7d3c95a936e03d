"""What the programs write about themselves: reference pages, manual pages and shell completion."""
import os
import re
import subprocess

import pytest

from harness.place import ROOT

pytestmark = pytest.mark.quick

# Each prints what the shell offers after the words in $LINE, one candidate in a line. zsh has no
# way to ask without a terminal, so there the functions that would show the candidates print them.
ASK = {
    "bash": """source "$SCRIPT"; read -ra COMP_WORDS <<<"$LINE"; [[ $LINE == *' ' ]] && COMP_WORDS+=('')
               COMP_CWORD=$((${#COMP_WORDS[@]} - 1)); "_${COMP_WORDS[0]}"; printf '%s\\n' "${COMPREPLY[@]}" """,
    "zsh": """compdef() { :; }; _files() { :; }; _describe() { print -l -- ${(M)${${(P)2}%%:*}:#$PREFIX*}; }
              source "$SCRIPT"; words=("${(@s: :)LINE}"); CURRENT=$#words; PREFIX=$words[-1]; _$words[1]""",
    "fish": """source $SCRIPT; complete -C "$LINE" | cut -f1""",
}


def offered(shell, script, line, folder):
    (folder / "script").write_text(script)
    (folder / "empty").mkdir(exist_ok=True)
    environment = {**os.environ, "SCRIPT": str(folder / "script"), "LINE": line, "HOME": str(folder)}
    done = subprocess.run([shell, "-c", ASK[shell]], env=environment, cwd=folder / "empty",
                          capture_output=True, text=True)
    assert done.stderr == ""
    return sorted(done.stdout.split())


def test_the_generated_pages_are_current(terminal):
    for name in terminal.stdout("reference").split():
        page, path = terminal.stdout("reference", name), ROOT / "docs/reference" / f"{name}.md"
        if os.environ.get("GLASSLOG_UPDATE"):
            path.write_text(page)

        assert page == path.read_text(), f"docs/reference/{name}.md is out of date: run ./run generate"


@pytest.mark.parametrize("shell", ASK)
@pytest.mark.parametrize("line, expected", [
    ("glasslog to", ["topic"]),
    ("glasslog topic de", ["delete", "describe"]),
    ("glasslog topic create orders --repli", ["--replica-assignment", "--replication-factor"]),
    ("glasslog sim course lessons --lang ", ["en", "pt_BR"]),
    ("glasslog completion z", ["zsh"]),
    ("glasslog topic create --partitions ", []),
    ("glasslog up --rest", ["--restart"]),  # This option is in a group.
])
def test_a_shell_completes_commands_options_and_values(terminal, tmp_path, shell, line, expected):
    assert offered(shell, terminal.stdout("completion", shell), line, tmp_path) == expected


@pytest.mark.parametrize("shell", ASK)
def test_a_shell_completes_the_options_of_the_window(terminal, programs, tmp_path, shell):
    script = terminal.of(programs["glasslog-gui"]).stdout("--completion", shell)

    assert offered(shell, script, "glasslog-gui --theme pr", tmp_path) == ["print", "projector"]


def test_the_manual_has_every_option_of_the_help(terminal, tmp_path):
    terminal("reference --man man1")
    commands = re.findall(r"^#+ glasslog (.+)$", terminal.stdout("reference commands"), re.MULTILINE)

    assert "topic create" in commands
    for command in commands:
        page = (tmp_path / "man1" / f"glasslog-{command.split()[0]}.1").read_text().replace("\\-", "-")
        options = re.findall(r"^  (?:-\w, )?(--[\w-]+)", terminal.stdout(f"{command} --help"), re.MULTILINE)
        assert [option for option in options if option not in page] == [], command


def test_groff_accepts_the_manual_pages(terminal, programs, tmp_path):
    terminal("reference --man man1")
    (tmp_path / "man1/glasslog-gui.1").write_text(terminal.of(programs["glasslog-gui"]).stdout("--man"))

    for page in (tmp_path / "man1").iterdir():
        done = subprocess.run(["groff", "-k", "-man", "-Tutf8", "-wall", "-Wbreak", page],
                              capture_output=True, text=True)
        assert (done.returncode, done.stderr) == (0, ""), page.name
