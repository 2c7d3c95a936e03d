"""The scratch copy of the tree, in which mutants are planted and built. The sources are only read."""
import contextlib
import fcntl
import json
import os
import subprocess
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
MARKER = "build/planted-scratch"
BUILD = "build/release"


class Error(Exception):
    """The run cannot continue. The text says why, and what to do."""


def source_files(root):
    """The files that Git tracks or would track."""
    listed = subprocess.run(["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard"],
                            cwd=root, capture_output=True, text=True, check=True)
    return {name for name in listed.stdout.split("\0") if name and (root / name).is_file()}


class Scratch:
    """Owns `folder`, which must be empty or an earlier scratch copy. Its build directory is kept."""

    def __init__(self, folder, jobs):
        self.folder = folder.resolve()
        self.jobs = jobs
        self.planted_file = ""
        marker = self.folder / MARKER
        if not marker.exists() and self.folder.exists() and any(self.folder.iterdir()):
            raise Error(f"{folder} is not a scratch copy, and its files would be lost; name an empty folder")
        marker.parent.mkdir(parents=True, exist_ok=True)
        self.lock = marker.open("w")
        try:
            fcntl.flock(self.lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            self.lock.close()
            raise Error(f"another run uses {folder}; wait for it, or name another folder") from None

    def close(self):
        self.lock.close()

    def copy_from(self, root, changed=None):
        """Also removes the mutant of a run that was killed. A copied file gets a new time, so that
        its object is rebuilt. `changed` has other contents for some names."""
        changed = changed or {}
        names = source_files(root) | changed.keys()
        for folder, inner, files in os.walk(self.folder):
            if Path(folder) == self.folder:
                inner.remove("build")
            for path in (Path(folder, file) for file in files):
                if path.relative_to(self.folder).as_posix() not in names:
                    path.unlink()
        for name in names:
            copy = self.folder / name
            contents = changed.get(name) or (root / name).read_bytes()
            if not copy.exists() or copy.read_bytes() != contents:
                copy.parent.mkdir(parents=True, exist_ok=True)
                copy.write_bytes(contents)
                copy.chmod(0o755 if os.access(root / name, os.X_OK) else 0o644)

    def configure(self, batch):
        """Small objects, and linking without debug information, make each mutant several times faster."""
        base = json.loads((self.folder / "CMakePresets.json").read_text())["configurePresets"][0]
        cache = base["cacheVariables"]["CMAKE_CXX_COMPILER_LAUNCHER"].replace("${sourceDir}", str(self.folder))
        self.output("cmake", "--preset", "release",
                    f"-DCMAKE_CXX_COMPILER_LAUNCHER={self.folder}/tests/planted/compile.sh;{cache}",
                    f"-DCMAKE_UNITY_BUILD_BATCH_SIZE={batch}", "-DGLASSLOG_LTO=OFF",
                    "-DCMAKE_EXE_LINKER_FLAGS=-fuse-ld=lld -Wl,--strip-debug")

    @contextlib.contextmanager
    def planted(self, mutant):
        path = self.folder / mutant.file
        text = path.read_text()
        if text.count(mutant.original) != 1:
            raise Error(f"the mutant no longer fits {mutant.file}; update its table")
        path.write_text(text.replace(mutant.original, mutant.planted))
        self.planted_file = str(path)
        try:
            yield
        finally:
            self.planted_file = ""
            path.write_text(text)

    def run(self, *command, environment=None):
        variables = os.environ | {"PLANTED_FILE": self.planted_file} | (environment or {})
        return subprocess.run(command, cwd=self.folder, env=variables, stdin=subprocess.DEVNULL,
                              capture_output=True, text=True, errors="replace", timeout=4 * 3600, check=False)

    def output(self, *command):
        """Of a command that must succeed."""
        done = self.run(*command)
        if done.returncode != 0:
            raise Error(f"{' '.join(command)} has failed:\n{(done.stdout + done.stderr)[-2000:]}")
        return done.stdout

    def build(self, *programs):
        """Without programs: everything."""
        self.output("ninja", "-C", BUILD, "-j", str(self.jobs), *programs)

    def tests(self):
        """The entries of ctest as (name, labels, its sources, programs that it runs)."""
        rows = (line.split("\t") for line in (self.folder / BUILD / "tests.tsv").read_text().splitlines())
        sources = {name: list(map(Path, files.split(";"))) for name, files, _ in rows}
        listed = json.loads(self.output("ctest", "--test-dir", BUILD, "--show-only=json-v1"))
        for test in listed["tests"]:
            properties = {one["name"]: one["value"] for one in test["properties"]}
            program = test["name"].partition("/")[0]
            yield test["name"], properties["LABELS"], sources.get(program, []), [program]

    def contains_mutant(self, program):
        """True if the planted file is compiled into the program, or into one that the program starts."""
        inputs = self.output("ninja", "-C", BUILD, "-t", "inputs", f"bin/{program}").splitlines()
        units = (self.folder / BUILD / name for name in inputs if name.endswith(".cxx"))
        return self.planted_file in inputs or any(self.planted_file in unit.read_text() for unit in units)
