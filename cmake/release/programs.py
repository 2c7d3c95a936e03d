"""Copies programs with the libraries that they load, for the archive, the wheel and the image."""
import os
import platform
import re
import shutil
import subprocess
from pathlib import Path

SOURCE = Path(__file__).resolve().parent.parent.parent

# These come with glibc, and must be those of the system on which the program runs.
OF_GLIBC = re.compile(r"(ld-linux.*|lib(c|m|dl|rt|pthread|resolv|util))\.so")

# These are compiled into the programs, so their licences go along too.
HEADER_LIBRARIES = [f"/usr/include/{name}" for name in ("CLI", "boost/version.hpp", "nlohmann", "valijson", "xxhash.h")]


def output(*command):
    return subprocess.run(list(map(str, command)), check=True, stdout=subprocess.PIPE, text=True).stdout


def copy(source, target):
    target.parent.mkdir(parents=True, exist_ok=True)
    shutil.copy(source, target)


def link(path, target):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.symlink_to(target)


def copy_sample_settings(folder):
    """Courses start from the files in Kafka's folder `config`."""
    shutil.copytree(SOURCE / "cmake/release/config", folder, dirs_exist_ok=True)


class ThisSystem:
    """The system whose libraries a build uses. Paths are absolute within it, and `file` finds them here."""

    root = Path("/")
    machine = platform.machine()
    emulator = ()

    def file(self, path):
        return self.root / str(path).lstrip("/")

    def run(self, *command):
        return output(*self.emulator, *command)

    def libraries_of(self, programs):
        loaders = [output("patchelf", "--print-interpreter", program).strip() for program in programs]
        lists = [self.run(self.file(loader), "--list", one) for loader, one in zip(loaders, programs, strict=True)]
        return sorted(map(Path, {*loaders, *re.findall(r"\slib\S+ => (/\S+) \(0x", "".join(lists))}))

    def glibc_version(self):
        return re.search(r"\d+\.\d+", self.run(self.file(f"/lib/{self.machine}-linux-gnu/libc.so.6")))[0]

    def packages_of(self, paths):
        for real in map(os.path.realpath, paths):
            for spelling in (real, real.removeprefix("/usr")):
                found = subprocess.run(["dpkg-query", "-S", spelling], check=False, capture_output=True, text=True)
                if found.stdout:
                    yield found.stdout.splitlines()[-1].split(":")[0]

    def copy_licences(self, paths, folder):
        """Copies the copyright file of each Debian package to which one of the files belongs."""
        for package in self.packages_of(paths):
            if (licence := self.file(f"/usr/share/doc/{package}/copyright")).is_file():
                copy(licence, folder / f"{package}.txt")
        shutil.copytree(self.file("/usr/share/common-licenses"), folder / "common-licenses", dirs_exist_ok=True)


class Arm64System(ThisSystem):
    root = SOURCE / "build/arm64-root"
    machine = "aarch64"
    emulator = ("qemu-aarch64", "-L", root)

    def packages_of(self, _paths):
        """Its packages are only unpacked, so nothing says which has a file. Too many licences do no harm."""
        return [one.name for one in self.file("/usr/share/doc").iterdir() if not one.name.endswith("-dev")]


class Build:
    """A folder in which a preset has been built."""

    def __init__(self, folder):
        self.system = Arm64System() if folder.name == "arm64" else ThisSystem()
        self.programs = [one for one in (folder / "bin/glasslog", folder / "bin/glasslog-serde") if one.exists()]

    def version(self):
        return re.search(r"\d+\.\d+\.\d+(-dev)?", self.system.run(self.programs[0], "--version"))[0]

    def tool_names(self):
        """Kafka's tools, with and without .sh."""
        page = self.system.run(self.programs[0], "reference", "kafka-tools")
        return [name + suffix for name in re.findall(r"(?m)^## ([a-z-]+)$", page) for suffix in ("", ".sh")]

    def make_relocatable(self, folder):
        """Fills `folder` with bin, lib and share. Its programs need only glibc, wherever it is moved."""
        libraries = [one for one in self.system.libraries_of(self.programs) if not OF_GLIBC.match(one.name)]
        for library in libraries:
            copy(self.system.file(library), folder / "lib" / library.name)
            output("patchelf", "--set-rpath", "$ORIGIN", folder / "lib" / library.name)
        legacy = "ossl-modules/legacy.so"  # OpenSSL loads it for the key stores of Java 8.
        copy(self.system.file(f"/usr/lib/{self.system.machine}-linux-gnu/{legacy}"), folder / "lib" / legacy)
        (folder / "bin").mkdir()
        for program in self.programs:
            output("llvm-strip-19", "-o", folder / "bin" / program.name, program)
            output("patchelf", "--set-rpath", "$ORIGIN/../lib", folder / "bin" / program.name)
        copy(SOURCE / "LICENSE", folder / "share/licenses/glasslog.txt")
        self.system.copy_licences(libraries + HEADER_LIBRARIES, folder / "share/licenses")
