"""archive.py BUILD OUT: writes the relocatable archive and the Python wheel of a build into OUT."""
import shutil
import sys
import tarfile
import tempfile
import tomllib
from pathlib import Path

import programs
from programs import SOURCE

# Manylinux promises these, so the wheel leaves them out. On Debian 12, only they need glibc 2.36: the other files need
# 2.34, and the C++ runtime of GCC 12, which comes with manylinux_2_35.
CXX_RUNTIME = ("libstdc++.so.6", "libgcc_s.so.1")
MANYLINUX_BY_GLIBC = {"2.36": "2.35"}


def owned_by_root(member):
    member.uid = member.gid = 0
    member.uname = member.gname = ""
    return member


def write_wheel(bundle, system, scratch, out):
    """The wheel replaces pytest-glasslog, and needs pytest only for its fixtures."""
    project = tomllib.loads((SOURCE / "pyproject.toml").read_text())["project"]
    root = scratch / "wheel"
    shutil.copytree(bundle, root / "glasslog_program", ignore=shutil.ignore_patterns(*CXX_RUNTIME))
    programs.copy(SOURCE / "cli/python/glasslog_program.py", root / "glasslog_program/__init__.py")
    programs.copy(SOURCE / "cli/python/pytest_glasslog.py", root / "pytest_glasslog.py")
    glibc = MANYLINUX_BY_GLIBC.get(system.glibc_version(), system.glibc_version()).replace(".", "_")
    facts = root / f"glasslog-{project['version']}.dist-info"
    facts.mkdir()
    (facts / "METADATA").write_text(
        "Metadata-Version: 2.1\nName: {name}\nVersion: {version}\nRequires-Python: {requires-python}\n"
        "Summary: {description}\nLicense: {license}\nClassifier: {classifiers[0]}\n".format_map(project))
    (facts / "WHEEL").write_text("Wheel-Version: 1.0\nGenerator: glasslog\nRoot-Is-Purelib: false\n"
                                 f"Tag: py3-none-manylinux_{glibc}_{system.machine}\n")
    groups = {"console_scripts": project["scripts"], **project["entry-points"]}
    (facts / "entry_points.txt").write_text("".join(
        f"[{group}]\n" + "".join(f"{name} = {target}\n" for name, target in points.items())
        for group, points in groups.items()))
    programs.output(sys.executable, "-m", "wheel", "pack", "--dest-dir", out, root)


def main(build, out):
    version = build.version()
    out.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory() as scratch:
        bundle = Path(scratch, f"glasslog-{version}")
        build.make_relocatable(bundle)
        if (page := SOURCE / "build/wasm/bin/page.html").exists():
            programs.copy(page, bundle / "share/glasslog/page.html")
        write_wheel(bundle, build.system, Path(scratch), out)
        programs.copy_sample_settings(bundle / "config")
        for name in build.tool_names():
            programs.link(bundle / "bin" / name, "glasslog")
        path = out / f"{bundle.name}-linux-{build.system.machine}.tar.gz"
        with tarfile.open(path, "w:gz", compresslevel=6) as archive:
            archive.add(bundle, bundle.name, filter=owned_by_root)


if __name__ == "__main__":
    main(programs.Build(Path(sys.argv[1])), Path(sys.argv[2]))
