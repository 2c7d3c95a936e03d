"""The rules for the documentation. Each takes a Tree, and yields one sentence for each finding."""
import fnmatch
import functools
import os
import posixpath
import re
from pathlib import PurePosixPath
from urllib.parse import unquote

SITE = "docs/site/mkdocs.yml"
CODE_BLOCK = re.compile(r"^ *```.*?^ *```", re.M | re.S)
CODE_SPAN = re.compile(r"`((?:(?!\n\n)[^`])+)`")
# The first alternative skips URLs, which name the pages of other projects.
NAMED_PAGE = re.compile(r"://\S+|\b(docs/[\w./-]+\.md)\b")
# A comment may be wrapped anywhere, so the marker of its next line counts as white space.
LINE_BREAK = re.compile(r"\s*\n\s*(?://|#)?\s*")
QUOTED_HEADING = re.compile(r'\b(docs/[\w./-]+\.md), "([^"]+)"')
NAMED_PATH = re.compile(r"((?:core|sim|gui|cli|tests|scenarios|docs|cmake|\.ci)/[\w./*{},-]*)"
                        r"(?::+([\w:]+))?")


class Tree:
    """The files of a repository, without builds and what the examples leave behind."""

    def __init__(self, root):
        self.root = root
        ignore = root / "docs/examples/.gitignore"
        leftovers = set(ignore.read_text().replace("/", "").split()) if ignore.exists() else set()
        self.files = []
        for folder, inner, names in os.walk(root):
            skipped = {".git", "build"} if folder == str(root) else leftovers
            inner[:] = set(inner) - skipped
            self.files += [os.path.relpath(os.path.join(folder, name), root) for name in names]
        self.files.sort()
        self.pages = [path for path in self.files if path.endswith(".md")]

    @functools.cached_property
    def paths(self):
        """The files and their folders."""
        return {*self.files, *(str(up) for one in self.files for up in PurePosixPath(one).parents)}

    def text(self, path):
        return (self.root / path).read_text(encoding="utf-8", errors="replace")

    def prose(self, page):
        return CODE_BLOCK.sub("", self.text(page))


def headings_of(prose):
    return re.findall(r"^#+ (.*)", prose, re.M)


def anchors_of(prose):
    """The anchors that GitHub and the site give to the headings."""
    headings = (re.sub(r"\]\([^)]*\)", "", one) for one in headings_of(prose))
    return {re.sub(r"[^\w -]", "", one.strip().lower()).replace(" ", "-") for one in headings}


def broken_links(tree):
    for page in tree.pages:
        prose = CODE_SPAN.sub("", tree.prose(page))
        for link in re.findall(r"\]\((?![a-z]+:)([^)\s]+)", prose):
            path, _, anchor = unquote(link).partition("#")
            target = posixpath.normpath(posixpath.join(page, "..", path)) if path else page
            if target not in tree.paths:
                yield f"{page}: the link {link} leads nowhere"
            elif anchor and (target not in tree.pages
                             or anchor not in anchors_of(tree.prose(target))):
                yield f"{page}: the link {link} names no heading"


def alternatives(pattern):
    """Expands braces as a shell does."""
    braces = re.search(r"\{([^{}]*)\}", pattern)
    if not braces:
        return [pattern]
    return [path for choice in braces[1].split(",")
            for path in alternatives(pattern.replace(braces[0], choice, 1))]


def matching(tree, path):
    """A path may lack its extension, and a word in capitals such as NAME stands for any name."""
    if path in tree.paths:
        return [path]
    pattern = re.sub(r"(?<![A-Za-z])[A-Z]{2,}(?![A-Za-z])", "*", path)
    return fnmatch.filter(tree.paths, pattern) + fnmatch.filter(tree.files, pattern + ".*")


def missing_paths(tree):
    """Checks the paths in code spans, such as `core/log/epoch_cache.hpp:end_offset_for`."""
    for page in tree.pages:
        words = " ".join(CODE_SPAN.findall(tree.prose(page))).split()
        for match in filter(None, (NAMED_PATH.match(word.removeprefix("./")) for word in words)):
            for path in alternatives(match[1].rstrip("/.,")):
                found = matching(tree, path)
                if not found:
                    yield f"{page}: {path} does not exist"
                    continue
                text = "".join(tree.text(one) for one in found if match[2] and one in tree.files)
                for name in re.findall(r"[A-Za-z_]\w*", match[2] or ""):
                    if not re.search(rf"\b{name}\b", text):
                        yield f"{page}: {path} has no {name}"


def missing_pages(tree):
    """Checks the pages that sources, scripts and transcripts refer to."""
    for path in tree.files:
        if path.startswith("tests/system/docs/"):
            continue  # The specimens name pages that do not exist.
        for page in sorted(set(NAMED_PAGE.findall(tree.text(path))) - tree.paths - {""}):
            yield f"{path}: {page} does not exist"


def missing_headings(tree):
    """Checks the headings that comments quote, as in `docs/explanation/raft.md, "Votes"`."""
    for path in tree.files:
        text = tree.text(path)
        if path.startswith("tests/system/docs/") or ".md," not in text:
            continue
        for page, heading in QUOTED_HEADING.findall(LINE_BREAK.sub(" ", text)):
            if page in tree.pages and heading not in headings_of(tree.prose(page)):
                yield f'{path}: {page} has no heading "{heading}"'


def pages_outside_the_navigation(tree):
    entries = re.findall(r"\S+\.md$", tree.text(SITE).partition("\nnav:")[2], re.M)
    for page in tree.pages:
        is_listed = any(PurePosixPath("/", page).match("/docs/" + entry) for entry in entries)
        if page.startswith("docs/") and not is_listed:
            yield f"{page} is not in the navigation of {SITE}"


RULES = (broken_links, missing_paths, missing_pages, missing_headings, pages_outside_the_navigation)
