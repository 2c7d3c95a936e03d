#!/usr/bin/env python3
"""clang-tidy on some C++ files, without findings in the other files that they include: tidy_files.py BUILD FILE…

Most of its time goes into the same headers. So if there are many files, it reads those of a row, or of a program,
as one source, and then misses unused using-declarations and missing includes.
"""
import json
import os
import re
import shlex
import subprocess
import sys
from collections import defaultdict
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from pathlib import Path

ALONE_MAX = 20


@dataclass
class Group:
    files: list[Path] = field(default_factory=list)
    options: set[str] = field(default_factory=set)


def groups_of(files: list[Path], commands: dict[Path, str]) -> dict[str, Group]:
    """A header, and a source that this build leaves out, get the options of the nearest source."""
    groups: dict[str, Group] = defaultdict(Group)
    for file in files:
        nearest = file if file in commands else max(commands, key=lambda one: len(os.path.commonpath([one, file])))
        command = commands[nearest]
        target = command.split("CMakeFiles/")[1].split(".dir/")[0]
        is_library = re.match(r"(core|sim|gui|cli)_", target) and not target.endswith("_test")
        name = target.split("_")[0] if is_library else target
        is_grouped = len(files) > ALONE_MAX and (nearest == file or file.suffix == ".hpp")
        group = groups[name if is_grouped else str(file)]
        group.files.append(file)
        group.options |= {word for word in shlex.split(command.replace("-isystem ", "-isystem"))
                          if word.startswith(("-D", "-I", "-isystem", "-std=", "-fPIC"))}
    return groups


def passes(source: Path, group: Group) -> bool:
    if len(group.files) == 1:
        source = group.files[0]
    else:
        source.write_text("".join(f'#include "{file}"\n' for file in group.files))
    own = "|".join(re.escape(str(file)) for file in group.files)
    done = subprocess.run(["clang-tidy-19", "--quiet", "--config-file=.clang-tidy", f"--header-filter=^({own})$",
                           source, "--", *sorted(group.options)], capture_output=True, text=True)
    if done.returncode != 0:
        print(done.stdout or done.stderr, end="", flush=True)
    return done.returncode == 0


if __name__ == "__main__":
    build = Path(sys.argv[1])
    entries = json.loads((build / "compile_commands.json").read_text())
    chosen = groups_of([Path(file).resolve() for file in sys.argv[2:]],
                       {Path(entry["file"]): entry["command"] for entry in entries})
    with ThreadPoolExecutor(int(os.environ.get("JOBS", "1"))) as pool:
        results = list(pool.map(passes, (build / f"tidy-{name}.cpp" for name in chosen), chosen.values()))
    sys.exit(0 if all(results) else 1)
