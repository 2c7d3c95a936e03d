#!/usr/bin/env python3
"""Prints the lines of C++ in each folder and the words of documentation, at two commits.

usage: tests/results/sizes.py BEFORE AFTER

Git follows the files that have moved, so both columns use the folders of AFTER.
"""
import collections
import io
import posixpath
import subprocess
import sys
import tarfile


def git(*arguments):
    return subprocess.run(["git", *arguments], check=True, capture_output=True).stdout


def texts_at(commit):
    with tarfile.open(fileobj=io.BytesIO(git("archive", commit))) as archive:
        return {file.name: archive.extractfile(file).read().decode() for file in archive
                if file.isfile() and file.name.endswith((".cpp", ".hpp", ".md"))}


def folder_of(path):
    return "tests" if path.startswith("tests/") else "/".join(posixpath.dirname(path).split("/")[:2])


def new_folders(before, after):
    """Returns the folder at `after` for each path at `before`."""
    moved = {path: path for path in texts_at(before)}
    for commit in git("rev-list", "--reverse", f"{before}..{after}").decode().split():
        lines = git("show", "-M", "-l0", "--diff-filter=R", "--name-status", "--format=", commit).decode()
        renames = dict(line.split("\t")[1:] for line in lines.splitlines())
        moved = {old: renames.get(path, path) for old, path in moved.items()}
    return {old: folder_of(path) for old, path in moved.items()}


def sizes(texts, folder):
    counts = collections.Counter()
    for path, text in texts.items():
        if path.startswith("docs/examples/"):
            continue
        if not path.endswith(".md"):
            lines = text.splitlines()
            counts[f"lines in {folder(path)}"] += len(lines)
            if folder(path) != "tests":
                counts["lines of the product"] += len(lines)
                counts["lines of the product that are comments"] += sum(one.lstrip().startswith("//") for one in lines)
        elif not path.endswith(".pt.md") and not path.startswith("tests/"):
            kind = "generated" if text.startswith("<!-- generated") else "hand-written"
            counts[f"words, {kind}"] += len(text.split())
            counts["words of the README"] += len(text.split()) if path == "README.md" else 0
    return counts


def main(before, after):
    old = sizes(texts_at(before), new_folders(before, after).get)
    new = sizes(texts_at(after), folder_of)
    print("what\tbefore\tafter")
    for name in sorted({*old, *new}):
        print(f"{name}\t{old[name]:,}\t{new[name]:,}")


if __name__ == "__main__":
    main(*sys.argv[1:3]) if len(sys.argv) == 3 else sys.exit(__doc__)
