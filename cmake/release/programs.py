"""Copies programs with the libraries that they load, for the archive, the wheel and the image."""
import os
import re
import shutil
import subprocess
from pathlib import Path

SOURCE = Path(__file__).resolve().parent.parent.parent

# These come with glibc, and must be those of the system on which the program runs.
OF_GLIBC = re.compile(r"(ld-linux.*|lib(c|m|dl|rt|pthread|resolv|util))\.so")


def output(*command):
    return subprocess.run(list(map(str, command)), check=True, stdout=subprocess.PIPE, text=True).stdout


def version(build):
    return re.search(r"\d+\.\d+\.\d+", output(build / "bin/glasslog", "--version"))[0]


def tool_names(build):
    """Kafka's tools, with and without .sh."""
    page = output(build / "bin/glasslog", "reference", "kafka-tools")
    return [name + suffix for name in re.findall(r"(?m)^## ([a-z-]+)$", page) for suffix in ("", ".sh")]


def libraries_of(programs):
    return sorted({Path(path) for path in re.findall(r"(/\S+) \(0x", output("ldd", *programs))})


def copy(source, target):
    target.parent.mkdir(parents=True, exist_ok=True)
    shutil.copy(source, target)


def link(path, target):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.symlink_to(target)


def copy_sample_settings(folder):
    """Courses start from the files in Kafka's folder `config`."""
    shutil.copytree(SOURCE / "cmake/release/config", folder / "config", dirs_exist_ok=True)


def copy_licences(files, folder):
    """Copies the copyright file of each Debian package to which one of the files belongs."""
    for file in files:
        real = os.path.realpath(file)
        for spelling in (real, real.removeprefix("/usr")):
            found = subprocess.run(["dpkg-query", "-S", spelling], check=False, capture_output=True, text=True)
            package = found.stdout.splitlines()[-1].split(":")[0] if found.stdout else ""
            if (licence := Path(f"/usr/share/doc/{package}/copyright")).is_file():
                copy(licence, folder / f"{package}.txt")
    shutil.copytree("/usr/share/common-licenses", folder / "common-licenses", dirs_exist_ok=True)


def make_relocatable(build, folder):
    """Fills `folder` with bin, lib and share. Its programs need only glibc, wherever it is moved."""
    programs = [one for one in (build / "bin/glasslog", build / "bin/glasslog-serde") if one.exists()]
    libraries = [one for one in libraries_of(programs) if not OF_GLIBC.match(one.name)]
    for library in libraries:
        copy(library, folder / "lib" / library.name)
        output("patchelf", "--set-rpath", "$ORIGIN", folder / "lib" / library.name)
    (folder / "bin").mkdir()
    for program in programs:
        output("strip", "-o", folder / "bin" / program.name, program)
        output("patchelf", "--set-rpath", "$ORIGIN/../lib", folder / "bin" / program.name)
    copy(SOURCE / "LICENSE", folder / "share/licenses/glasslog.txt")
    copy_licences(libraries, folder / "share/licenses")
