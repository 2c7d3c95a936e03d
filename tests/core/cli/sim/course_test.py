#!/usr/bin/env python3
"""course_test.py GLASSLOG: tests `from`, links, and the verbs of `glasslog sim` for a class."""

import json
import pathlib
import subprocess
import sys
import tempfile
import unittest
import urllib.parse

PROGRAM = str(pathlib.Path(sys.argv.pop(1)).resolve())
LESSONS = pathlib.Path(__file__).resolve().parents[4] / "scenarios/lessons"


def link(text):
    return "https://example.org/a.html#" + urllib.parse.urlencode({"s": text})


class Case(unittest.TestCase):
    def setUp(self):
        directory = tempfile.TemporaryDirectory()
        self.addCleanup(directory.cleanup)
        self.place = pathlib.Path(directory.name)

    def write(self, name, content):
        path = self.place / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(content if isinstance(content, bytes) else content.encode())
        return name

    def sim(self, *arguments, code=0):
        done = subprocess.run([PROGRAM, "sim", *arguments], cwd=self.place, capture_output=True,
                              encoding="utf-8", timeout=60)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done


class FromTest(Case):
    def report(self, text):
        return json.loads(self.sim("run", self.write("a", text), "--json").stdout)

    def error(self, text):
        return self.sim("run", self.write("a", text), code=2).stderr

    def test_gives_the_run_of_the_joined_texts(self):
        rest = "change p1 acks=all\nseed 5\n"
        joined = self.report((LESSONS / "twins/acks.scenario").read_text("utf-8") + rest)

        self.assertEqual(joined["seed"], 5)
        for text in ("# mine\n\nfrom twins/acks  # why\n" + rest,
                     "\ufefffrom twins/acks\r\n" + rest.replace("\n", "\r\n"),
                     link("from twins/acks\n" + rest) + "\n"):
            self.assertEqual(self.report(text)["hash"], joined["hash"], text)

    def test_an_error_has_the_line_of_the_own_file(self):
        self.assertIn("a:4:15: unexpected", self.error("\nfrom acks\n\nchange acks-1 ack=all"))
        self.assertIn("a:2:1: from is not allowed", self.error("from acks\nfrom acks"))

    def test_suggests_a_similar_name(self):
        self.assertRegex(self.error("from twin/acks"), "a:1:6: .*did you mean 'twins/acks'")

    def test_reads_only_installed_scenarios(self):
        for name in ("../lessons/acks", "twins/../acks", LESSONS / "acks", "acks.scenario"):
            self.assertIn("no installed scenario", self.error(f"from {name}"))


class PageTest(Case):
    def page(self, *lessons, template="<p>@SCENARIOS@</p>", out="-", code=0):
        return self.sim("page", *lessons, "--template", self.write("template", template),
                        "--out", out, code=code)

    def entries(self, *lessons):
        inner = self.page(*lessons).stdout.removeprefix("<p>").removesuffix("</p>")
        self.assertNotIn("<", inner)
        return json.loads(inner)

    def test_a_lesson_brings_its_twin_once(self):
        entries = self.entries("replay", str(LESSONS / "acks.scenario"), "twins/acks")

        self.assertEqual([(e["name"], e["kind"], e["is_installed"], e["session"]) for e in entries],
                         [("replay", "lesson", True, 2), ("twins/replay", "twin", True, 2),
                          ("acks", "lesson", True, 5), ("twins/acks", "twin", True, 5)])
        self.assertEqual(entries[2]["text"], (LESSONS / "acks.scenario").read_text("utf-8"))

    def test_expands_an_own_file(self):
        rest = 'scenario "</script>@SCENARIOS@"\n'

        [entry] = self.entries(self.write("acks.scenario", "from acks\n" + rest))

        self.assertEqual((entry["name"], entry["is_installed"]), ("acks", False))
        self.assertEqual(entry["text"], (LESSONS / "acks.scenario").read_text("utf-8") + rest)

    def test_rejects_two_scenarios_with_one_name(self):
        own = self.write("acks.scenario", "cluster brokers 1")

        self.assertIn("rename one", self.page("acks", own, code=2).stderr)

    def test_keeps_the_old_page_if_a_scenario_is_invalid(self):
        done = self.page(self.write("b.scenario", "crsh"), out=self.write("out", "old"), code=2)

        self.assertIn("b.scenario:1:1", done.stderr)
        self.assertEqual((self.place / "out").read_text(), "old")

    def test_reports_the_size_and_warns_about_a_large_page(self):
        done = self.page("acks", template="@SCENARIOS@" + " " * 3_000_000, out="out")

        size = (self.place / "out").stat().st_size
        self.assertEqual(done.stdout, f"wrote out: 2 scenarios, {size} bytes\n")
        self.assertIn("larger than 3000000 bytes", done.stderr)

    def test_needs_a_template_with_one_marker(self):
        missing = self.sim("page", "acks", "--template", "missing", "--out", "-", code=2)

        self.assertIn("./run page", missing.stderr)
        for template in ("", "@SCENARIOS@ @SCENARIOS@"):
            self.assertIn("exactly one marker", self.page("acks", template=template, code=2).stderr)


if __name__ == "__main__":
    unittest.main()
