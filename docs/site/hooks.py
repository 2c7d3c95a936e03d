"""Lets MkDocs build pages that are written to be read in the repository.

A page may link to any file or folder of the repository. Such a target becomes a page below
repository/, so that the site needs no server that hosts the sources.
"""
import json
import posixpath
import re
import tempfile
from pathlib import Path, PurePosixPath

from mkdocs.structure.files import File

ROOT = Path(__file__).resolve().parents[2]
OUTSIDE = "repository/"
ASSETS = (".png", ".svg", ".css")
# What running an example leaves behind. It can be large, and includes private keys.
LEFTOVERS = set((ROOT / "docs/examples/.gitignore").read_text().replace("/", "").split())
# The first two alternatives skip code, which can contain text that looks like a link.
LINK = re.compile(r"^ *```.*?^ *```|`(?:(?!\n\n)[^`])+`|\]\((?![a-z]+:)(?P<path>[^)#\s]+)",
                  re.M | re.S)
SCRATCH = tempfile.TemporaryDirectory(prefix="glasslog-docs-")


def uri_of(path):
    """Maps a path in the repository to its path among the sources of the site."""
    is_shown_as_it_is = path.endswith((".md", *ASSETS))
    if is_shown_as_it_is and path.startswith("docs/"):
        return path.removeprefix("docs/")
    return OUTSIDE + path + ("" if is_shown_as_it_is else ".md")


def target_of(link, page):
    """Resolves a relative link. Both the page and the result are paths in the repository."""
    return posixpath.normpath(posixpath.join(posixpath.dirname(page), link))


def with_site_links(text, page):
    def rewrite(match):
        if not match["path"]:
            return match[0]
        uri = uri_of(target_of(match["path"], page))
        return "](" + posixpath.relpath(uri, posixpath.dirname(uri_of(page)) or ".")
    return LINK.sub(rewrite, text)


def content_of(path):
    """Shows a source file as a block of code, and a folder as the list of its entries."""
    source = ROOT / path
    if path.endswith((".md", *ASSETS)):
        return source.read_bytes()
    if source.is_dir():
        body = "\n".join(sorted({entry.name for entry in source.iterdir()} - LEFTOVERS))
    else:
        body = source.read_text(encoding="utf-8")
    return f"# `{path}`\n\n`````{source.suffix[1:]}\n{body}\n`````\n".encode()


def linked_outside(pages):
    """Finds the paths that these pages link to, directly or not, and that MkDocs does not have."""
    found = {path.name for path in ROOT.glob("*.md")} - {"README.md", "LEIAME.md"}
    unread = [*pages, *found]
    while unread:
        page = unread.pop()
        for match in LINK.finditer((ROOT / page).read_text(encoding="utf-8")):
            path = target_of(match["path"] or ".", page)
            is_new = match["path"] and path not in found and (ROOT / path).exists()
            if is_new and uri_of(path).startswith(OUTSIDE):
                found.add(path)
                unread += [path] if path.endswith(".md") else []
    return sorted(found)


def entries_of(nav):
    for entry in nav:
        value = next(iter(entry.values())) if isinstance(entry, dict) else entry
        yield from entries_of(value) if isinstance(value, list) else [value]


def expanded(nav, unlisted):
    """Replaces each pattern of the navigation by the unlisted pages that match it."""
    result = []
    for entry in nav:
        if isinstance(entry, dict):
            result.append({title: expanded(value, unlisted) if isinstance(value, list) else value
                           for title, value in entry.items()})
        elif "*" in entry:
            result += [uri for uri in unlisted if PurePosixPath("/", uri).match("/" + entry)]
        else:
            result.append(entry)
    return result


def on_files(files, config):
    for file in list(files):
        is_ours = Path(file.abs_src_path).is_relative_to(ROOT / "docs")
        is_leftover = LEFTOVERS & set(file.src_uri.split("/"))
        if is_ours and (is_leftover or not file.src_uri.endswith((".md", *ASSETS))):
            files.remove(file)
    pages = sorted(file.src_uri for file in files.documentation_pages())
    for path in linked_outside("docs/" + uri for uri in pages):
        copy = Path(SCRATCH.name, uri_of(path))
        copy.parent.mkdir(parents=True, exist_ok=True)
        copy.write_bytes(content_of(path))
        files.append(File(uri_of(path), SCRATCH.name, config["site_dir"], False))
    listed = set(entries_of(config["nav"]))
    config["nav"] = expanded(config["nav"], [uri for uri in pages if uri not in listed])
    return files


def on_page_markdown(markdown, page, **_):
    uri = page.file.src_uri
    path = uri.removeprefix(OUTSIDE) if uri.startswith(OUTSIDE) else "docs/" + uri
    if not (ROOT / path).exists():
        return markdown  # It shows a source file.
    # In a table, GitHub needs a backslash before a bar in code, and MkDocs would print it.
    markdown = re.sub(r"^\|.*", lambda row: re.sub(
        r"`[^`]*`", lambda code: code[0].replace("\\|", "|"), row[0]), markdown, flags=re.M)
    # MkDocs takes the title of a page only from its first line.
    return with_site_links(re.sub(r"\A<!--.*-->\n+", "", markdown), path)


def on_post_build(config):
    """Keeps source files out of the search, where they would bury the pages."""
    path = Path(config["site_dir"], "search", "search_index.json")
    index = json.loads(path.read_text(encoding="utf-8"))
    index["docs"] = [entry for entry in index["docs"]
                     if not re.match(rf"{OUTSIDE}(?![A-Z]+\.html)", entry["location"])]
    path.write_text(json.dumps(index), encoding="utf-8")
