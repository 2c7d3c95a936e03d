"""The files of gui/locale translate exactly the texts of the sources, and the build reads them."""
import json
import re
import subprocess

import pytest

from harness.place import ROOT

pytestmark = pytest.mark.quick

LOCALE = ROOT / "gui/locale"
each_catalog = pytest.mark.parametrize("path", sorted(LOCALE.glob("*.po")), ids=lambda p: p.stem)


def output(*command, text=None):
    return subprocess.run(command, input=text, stdout=subprocess.PIPE, encoding="utf-8",
                          check=True).stdout


def entries(catalog):
    """Maps the context and the English texts to the translations. A fuzzy entry has none."""
    found = {}
    for entry in output("msgcat", "--no-wrap", "-", text=catalog).split("\n\n")[1:]:
        entry = entry.replace('"\n"', "")
        texts = {keyword: [json.loads(text) for text in
                           re.findall(rf'^(?:#~ )?{keyword}\S* (".*")$', entry, re.MULTILINE)]
                 for keyword in ("msgctxt", "msgid", "msgstr")}
        is_fuzzy = re.search("^#,.*fuzzy", entry, re.MULTILINE)
        found[tuple(texts["msgctxt"] + texts["msgid"])] = [""] if is_fuzzy else texts["msgstr"]
    return found


def placeholders(text):
    return set(re.findall(r"%[1-9]|\{[a-z_]+\}", text))


@pytest.fixture(scope="module")
def texts():
    return set(entries(output(LOCALE / "update.sh", "--template")))


@each_catalog
def test_every_text_is_translated_and_every_translation_is_used(path, texts):
    output("msgfmt", "--check", "--output-file=/dev/null", path)
    catalog = entries(path.read_text("utf-8"))

    translated = {english for english, forms in catalog.items() if all(forms)}
    assert len(texts) > 900
    assert sorted(texts - translated) == [], "run gui/locale/update.sh, and translate these"
    assert sorted(set(catalog) - texts) == [], "run gui/locale/update.sh, which removes these"


@each_catalog
def test_a_translation_has_the_placeholders_of_its_text(path):
    for english, forms in entries(path.read_text("utf-8")).items():
        for form in filter(None, forms):
            assert placeholders(form) == placeholders(english[-1]), form


def test_the_build_reads_what_editors_write(tmp_path):
    (tmp_path / "pl.po").write_text(r'''
msgid ""
msgstr "Plural-Forms: nplurals=3; plural=(n==1 ? 0 : "
"n%10>=2 && n%10<=4 ? 1 : 2);\n"

# a comment with [, ; and \
#: file.cpp:1
msgid ""
"wrapped; [and] "
"\"escaped\"\\"
msgstr "${a}\n"
#, fuzzy, c-format
#| msgid "old"
msgid "fuzzy"
msgstr "b"

msgctxt "g"
msgid "h"
msgstr "i"

msgid "empty"
msgstr ""

msgid "%1 half"
msgid_plural "%1 halves"
msgstr[0] "c"
msgstr[1] ""

#, fuzzy
#~ msgid "obsolete"
#~ msgstr "d"

msgid "%1 one"
msgid_plural "%1 many"
msgstr[0] "e"
msgstr[1] ""
"f"''', newline="\r\n")

    output("cmake", f"-DFOLDER={tmp_path}", f"-DOUTPUT={tmp_path}/out", "-P",
           LOCALE / "compile.cmake")

    source = (tmp_path / "out").read_text()
    assert "(n==1 ? 0 : n%10>=2 && n%10<=4 ? 1 : 2)" in source
    assert re.findall(r'^    \{(".*)\},$', source, re.MULTILINE) == [
        r'"wrapped\073 \133and\135 \"escaped\"\\", "${a}\n"', r'"g\004h", "i"',
        '"%1 one", "e", 0', '"%1 many", "e", 0', '"%1 one", "f", 1', '"%1 many", "f", 1']


def test_no_text_is_passed_in_a_way_that_xgettext_overlooks():
    overlooked = re.compile(r'\.tr\(\)\(\s*"')

    assert [path.name for path in (ROOT / "gui").rglob("*.cpp") if overlooked.search(path.read_text("utf-8"))] == []
