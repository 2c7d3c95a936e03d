#!/usr/bin/python3
"""Writes the template of the page: web/index.html with the script, styles, fonts and modules in it.

usage: assemble.py UNPACK.wasm PAGE.wasm.zst PAGE.wasm OUT.html

`glasslog sim course page` adds the scenarios. Needs esbuild and Debian's fonttools.
"""

import base64
import hashlib
import io
import json
import pathlib
import re
import subprocess
import sys

from fontTools import subset

PAGE = pathlib.Path(__file__).resolve().parent
INTER = "/usr/share/fonts/opentype/inter/Inter-{}.otf"
WEIGHTS = {400: "Regular", 500: "Medium", 600: "SemiBold", 700: "Bold"}
FALLBACK = "/usr/share/fonts/truetype/dejavu/DejaVuSans.ttf"  # for the few symbols that Inter lacks
LIBRARIES = "/usr/share/nodejs"  # qrcode-generator


def encoded(data):
    return base64.b64encode(data).decode()


def densely_encoded(data):
    """Two characters for 13 bits, which is 8 % shorter than base64. web/module.js decodes it."""
    digits = [chr(code) for code in range(33, 127) if chr(code) not in "<&@"]
    pairs = [low + high for high in digits for low in digits]
    text = []
    for at in range(0, len(data), 13):
        block = int.from_bytes(data[at:at + 13], "little")
        text += [pairs[block >> shift & 8191] for shift in range(0, 104, 13)]
    return "".join(text) + pairs[-len(data) % 13]


def bundle(entry, *options):
    """One minified file with everything that the entry imports."""
    command = ["esbuild", str(PAGE / "web" / entry), "--bundle", "--minify", "--charset=utf8", "--log-level=warning",
               "--target=es2020,safari15", *options]
    environment = {"NODE_PATH": LIBRARIES, "PATH": "/usr/bin:/bin"}
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, encoding="utf-8", env=environment).stdout


def font_face(file, family, weight, characters):
    """Returns the rule for a font with only these characters and its licence, and those that it lacks."""
    options = subset.Options(flavor="woff2", hinting=False, layout_features=[], name_IDs=["*"])
    options.drop_tables += ["FFTM", "MATH", "kern"]
    font = subset.load_font(file, options)
    missing = characters - font.getBestCmap().keys()
    subsetter = subset.Subsetter(options)
    subsetter.populate(unicodes=characters)
    subsetter.subset(font)
    data = io.BytesIO()
    subset.save_font(font, data, options)
    source = f"url(data:font/woff2;base64,{encoded(data.getvalue())})"
    return f'@font-face{{font-family:"{family}";font-weight:{weight};src:{source}}}\n', missing


def font_faces():
    """The fonts have the characters whose widths the layouts know, without kerning, as the layouts assume."""
    table = (PAGE.parent / "scene/drawing/advances.inc").read_text()
    characters = {int(code, 16) for code in re.findall(r"\{(0x[0-9A-F]+),", table)}
    rules, missing = zip(*(font_face(INTER.format(name), "Glasslog Sans", weight, characters)
                           for weight, name in WEIGHTS.items()), strict=True)
    symbols, _ = font_face(FALLBACK, "Glasslog Symbols", "400 700", set().union(*missing))
    return "".join(rules) + symbols


def main(unpack, packed, module, out):
    script = bundle("main.js", "--define:WORKER_SCRIPT=" + json.dumps(bundle("debug/worker.js")))
    parts = {
        "ICON": encoded((PAGE.parent / "window/desktop/glasslog.svg").read_bytes()),
        "STYLE": font_faces() + bundle("style.css"),
        "UNPACK": encoded(unpack.read_bytes()),
        "MODULE": densely_encoded(packed.read_bytes()),
        "MODULE_BYTES": str(module.stat().st_size),
        "SCRIPT": script,
        "SCRIPT_HASH": encoded(hashlib.sha256(script.encode()).digest()),
    }
    # The byte order mark overrides a wrong charset of a web server, which would change the hash of the script.
    page = (PAGE / "web/index.html").read_text(encoding="utf-8")
    out.write_text(re.sub(r"@([A-Z_]+)@", lambda found: parts.get(found[1], found[0]), page), encoding="utf-8-sig")


if __name__ == "__main__":
    if len(sys.argv) != 5:
        sys.exit(__doc__)
    main(*map(pathlib.Path, sys.argv[1:]))
