"""Boots a new Debian 12 with systemd in a container, follows docs/how-to/install.md there word for word,
and then upgrades, removes and purges the package.

It needs root, debootstrap and systemd-container. GLASSLOG_PACKAGE names the .deb file.
GLASSLOG_BARE_ROOT names a folder in which the minimal system is kept for further runs.
"""
import os
import re
import shutil
import time
from pathlib import Path

import pytest

from harness import install_page
from harness.terminal import until

pytestmark = [pytest.mark.manual, pytest.mark.timeout(3600)]

MAIN_PID = "systemctl show -P MainPID glasslog"
SETTINGS = "etc/glasslog/server.properties"


@pytest.fixture
def package():
    if not os.environ.get("GLASSLOG_PACKAGE"):
        pytest.skip("GLASSLOG_PACKAGE does not name a .deb file")
    if os.geteuid() != 0 or not (shutil.which("debootstrap") and shutil.which("systemd-nspawn")):
        pytest.skip("needs root, debootstrap and systemd-container")
    return Path(os.environ["GLASSLOG_PACKAGE"]).resolve()


@pytest.fixture
def root(package, terminal, tmp_path):
    """A minimal system with the user ana, the package, and its next version /next.deb."""
    root = tmp_path / "root"
    base = Path(os.environ.get("GLASSLOG_BARE_ROOT", tmp_path / "base")).resolve()
    if not base.is_dir():
        terminal.of("debootstrap")(
            "--variant=minbase --include=systemd,systemd-sysv,sudo,dbus bookworm", base)
    terminal.of("cp")("-a", base, root)
    (root / "etc/hostname").write_text("bare\n")
    (root / "etc/hosts").write_text("127.0.0.1 localhost\n127.0.1.1 bare\n")
    terminal.of("chroot")("root useradd --create-home ana")
    (root / "etc/sudoers.d/ana").write_text("ana ALL=(ALL) NOPASSWD: ALL\n")
    shutil.copy(package, root / "home/ana")
    (root / "home/ana/steps.sh").write_text(install_page.steps())

    # The container has no network.
    began = time.monotonic()
    terminal.of("chroot")(
        "root sh -c", "apt-get update && apt-get install -y --download-only /home/ana/*.deb")
    print(f"the downloads took {time.monotonic() - began:.0f} s")

    terminal.of("dpkg-deb")("-R", package, "next")
    control = tmp_path / "next/DEBIAN/control"
    control.write_text(re.sub("(?m)^Version:.*", r"\g<0>+next", control.read_text()))
    terminal.of("dpkg-deb")("-Znone -b next root/next.deb")
    yield root
    terminal.of("rm")("-rf --one-file-system root base next")


@pytest.fixture
def inside(terminal, root, monkeypatch):
    """Boots the system, and returns a function that runs a shell command in it."""
    monkeypatch.setenv("SYSTEMD_NSPAWN_UNIFIED_HIERARCHY", "1")
    container = terminal.of("systemd-nspawn").start(
        "--quiet --boot --private-network --register=no --keep-unit --console=passive --directory",
        root)

    def find_init():
        return terminal.of("pgrep")(f"-P {container.process.pid} -x systemd", code=None).strip()

    def run(command, code=0):
        return terminal.of("nsenter")(
            f"-t {init} -a env -i PATH=/usr/sbin:/usr/bin DEBIAN_FRONTEND=noninteractive bash -ec",
            command, code=code)

    try:
        init = until(find_init, container.output)
        until(lambda: run("systemctl is-active multi-user.target", code=None) == "active\n",
              container.output)
        yield run
        print(run("journalctl -u glasslog -n 30 --no-pager", code=None))
    finally:
        container.process.terminate()
        container.process.wait()


def check_settings_and_records(inside):
    assert inside(f"stat -c '%U:%G %a' /{SETTINGS}") == "root:glasslog 640\n"
    records = inside("glasslog consume orders --from-beginning --exit-at-end "
                     "--command-config /etc/glasslog/admin.properties")
    assert "the first order" in records.splitlines()


def install(inside):
    began = time.monotonic()
    output = inside("runuser -l ana -c 'bash -e steps.sh'")
    print(f"the steps took {time.monotonic() - began:.0f} s")
    assert "the first order" in output.splitlines()
    assert "libqt" not in inside("dpkg -l")

    path = f"/proc/{inside(MAIN_PID).strip()}/status"
    assert inside(f"stat -c %U {path}") == "glasslog\n"
    status = inside(f"cat {path}")
    assert re.search("^CapBnd:.0*$", status, re.M), "the node must have no capabilities"
    assert re.search("^Seccomp:.2", status, re.M), "the node must have a filter for system calls"
    print(inside("systemd-analyze security glasslog | tail -n 1"))


def upgrade_remove_and_install_again(inside):
    before = inside(MAIN_PID)
    inside("dpkg -i /next.deb")
    assert inside(MAIN_PID) != before
    check_settings_and_records(inside)

    inside("dpkg -r glasslog")
    inside("! systemctl is-active -q glasslog")

    inside("dpkg -i /next.deb; systemctl start glasslog")
    check_settings_and_records(inside)


def open_a_listener(inside, root):
    """The service fails and is not restarted, unless the settings allow anonymous clients."""
    def state():
        return inside("systemctl is-failed glasslog", code=None)

    settings = "listeners=PLAINTEXT://:9092\nlog.dirs=/var/lib/glasslog/data\n"
    (root / SETTINGS).write_text(settings)
    inside("systemctl restart glasslog")
    until(lambda: state() == "failed\n", state)
    assert "glasslog.anonymous.listeners" in inside("journalctl -u glasslog")

    (root / SETTINGS).write_text(f"{settings}glasslog.anonymous.listeners=PLAINTEXT\n")
    inside("systemctl restart glasslog")
    assert "orders" in inside("glasslog topic list -b bare:9092")


def purge(inside, root):
    assert "were kept" in inside("dpkg -P glasslog")
    assert not (root / SETTINGS).exists()
    assert (root / "var/lib/glasslog/data/orders-0").is_dir()
    assert inside("find /etc/systemd -name 'glasslog*'") == ""
    inside("! dpkg-statoverride --list '*glasslog*'")


def test_the_package_is_installed_upgraded_removed_and_purged(inside, root):
    install(inside)
    upgrade_remove_and_install_again(inside)
    open_a_listener(inside, root)
    purge(inside, root)
