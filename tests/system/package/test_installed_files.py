"""Installs the files of the package glasslog into a folder, and follows docs/how-to/install.md with them.
test_bare_system.py does the same with apt, sudo and systemd."""
import os
import re
import shlex
import shutil
import ssl
import stat

import pytest

from harness import install_page
from harness.place import ROOT
from harness.ports import free_port
from harness.terminal import until

pytestmark = pytest.mark.timeout(180)

UNIT = "usr/lib/systemd/system/glasslog.service"
SETTINGS = "etc/glasslog/server.properties"
# These functions stand in for the programs that need root.
STAND_INS = """
node=
sudo() { "$@"; }
apt() { :; }
hostname() { echo localhost; }
install() { command install "${@/#glasslog/$(id -gn)}"; }
stop_node() { [ -z "$node" ] || { kill "$node"; wait "$node"; }; }
systemctl() {
    stop_node
    $start &
    node=$!
}
glasslog() {
    [[ " $* " = *" -b "* ]] || set -- "$@" -b "$address"
    usr/bin/glasslog "$@"
}
"""


@pytest.fixture
def root(terminal, programs, tmp_path):
    """The folder with the installed files."""
    for component in ("Server", "Settings"):
        terminal.of("cmake")("--install", programs.build, "--prefix", "/usr", "--component",
                             component, env={**os.environ, "DESTDIR": str(tmp_path)})
    yield tmp_path
    # The programs are large, and pytest keeps the folders of its last runs.
    shutil.rmtree(tmp_path / "usr")


@pytest.fixture
def ports():
    return {9092: free_port(), 9094: free_port()}


@pytest.fixture
def moved(root, ports):
    """A function that moves the paths of a text into the folder, and its ports to free ones of the
    loopback. It has been applied to the settings."""
    def move(text):
        text = re.sub("(/usr/bin|/etc|/var/lib)/glasslog", lambda path: f"{root}{path[0]}", text)
        text = text.replace("://:9094", "://127.0.0.1:9094")
        return re.sub(r":(9092|9094)\b", lambda port: f":{ports[int(port[1])]}", text)

    (root / SETTINGS).write_text(move((root / SETTINGS).read_text()))
    return move


def unit_value(root, key):
    return re.search(f"^{key}=(.*)", (root / UNIT).read_text(), re.M).group(1)


@pytest.mark.quick
def test_the_files_agree_with_each_other(root):
    assert stat.S_IMODE((root / SETTINGS).stat().st_mode) == 0o640
    assert "listeners=PLAINTEXT://127.0.0.1:9092" in (root / SETTINGS).read_text().splitlines()
    assert (root / (ROOT / "cmake/package/conffiles").read_text().strip().lstrip("/")).is_file()
    assert (root / unit_value(root, "Documentation").removeprefix("file:").lstrip("/")).is_file()
    assert (root / "usr/share/doc/glasslog/CHANGELOG.md").is_file(), "docs/how-to/upgrade.md begins with it"
    users = (root / "usr/lib/sysusers.d/glasslog.conf").read_text()
    assert re.search(f"^u {unit_value(root, 'User')} ", users, re.M)


@pytest.mark.quick
@pytest.mark.parametrize("script", ["postinst", "prerm", "postrm"])
def test_a_script_of_the_package_has_valid_syntax(terminal, script):
    terminal.of("sh")("-n", ROOT / "cmake/package" / script)


@pytest.mark.skipif(not shutil.which("systemd-analyze"), reason="systemd-analyze is not installed")
def test_the_exposure_of_the_service_is_at_most_1_2_of_10(terminal, root):
    terminal.of("systemd-analyze")("security --offline=true --threshold=12", root / UNIT)


def test_an_open_listener_ends_the_service_without_a_restart(terminal, root, moved):
    program, *words = moved(unit_value(root, "ExecStart")).split()

    # 192.0.2.1 is reserved for documentation: a node that wrongly accepts it cannot listen there.
    refusal = terminal.of(program)("", *words, "--set", "listeners=PLAINTEXT://192.0.2.1:9092",
                                   code=int(unit_value(root, "RestartPreventExitStatus")))

    assert "glasslog.anonymous.listeners" in refusal


def test_the_page_leads_to_a_secure_node_whose_certificate_is_renewed(terminal, root, moved, ports):
    def served():
        return ssl.get_server_certificate(("127.0.0.1", ports[9094]))

    steps = moved(install_page.steps())
    (root / "steps.sh").write_text(steps)
    shell = terminal.of("bash").start("-euo pipefail")
    shell.write(f"start={shlex.quote(moved(unit_value(root, 'ExecStart')))}")
    shell.write(f"address=127.0.0.1:{ports[9092]}{STAND_INS}")
    shell.write("source steps.sh </dev/null >steps.log; echo the steps have ended")
    shell.wait_for("the steps have ended")
    assert "the first order" in (root / "steps.log").read_text().splitlines()

    # The user may do only what the page has allowed. Without a record to read, it might not even try.
    refusal = terminal.of(root / "usr/bin/glasslog")(
        f"consume orders --from-beginning --exit-at-end -b localhost:{ports[9094]} "
        "--command-config shop.properties",
        code=1)
    assert "authoriz" in refusal.lower()

    before = served()
    certificate = re.search(r"^.*-days 365 (?s:.*?) -out .*\n", steps, re.M).group()
    reload = re.search(r"^.*config set(?s:.*)", steps, re.M).group()
    (root / "renew.sh").write_text(certificate + reload)
    shell.write("source renew.sh </dev/null; echo the renewal has ended")
    shell.wait_for("the renewal has ended")
    # The node reads the certificate after its response.
    until(lambda: served() != before, shell.output)

    shell.write("stop_node")
    shell.ends(0)
