#!/usr/bin/env python3
"""course_test.py GLASSLOG: tests `from`, links, and the verbs of `glasslog sim` for a class."""

import csv
import io
import json
import os
import pathlib
import re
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

    def test_a_name_is_a_lesson_unless_there_is_such_a_file(self):
        self.assertIn("power failure", self.sim("run", "power-loss").stdout)
        self.assertIn("did you mean 'power-loss'", self.sim("run", "power-los", code=2).stderr)
        self.assertIn(":1:1:", self.sim("run", self.write("power-loss", "x"), code=2).stderr)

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

    def test_has_the_whole_course_by_default(self):
        entries = self.entries()

        self.assertEqual(len(entries), len(list(LESSONS.rglob("*.scenario"))))
        self.assertEqual([e["name"] for e in entries[:2]], ["restaurant", "twins/restaurant"])
        self.assertEqual(entries[-10:], self.entries("exercises"))
        self.assertEqual((entries[-10]["name"], entries[-10]["kind"]),
                         ("exercises/one-copy", "exercise"))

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


class GradeTest(Case):
    FROM = "from exercises/one-copy\n"
    RIGHT = "change orders replicas 3\n"
    WRONG = "change orders partitions 3\n"
    WHOLE = (LESSONS / "exercises/one-copy.scenario").read_text("utf-8")

    def rows(self, answers, *options):
        for name, content in answers.items():
            self.write("answers/" + name, content)
        return list(csv.DictReader(io.StringIO(self.sim("grade", "answers", *options).stdout)))

    def results(self, *answers):
        return [row["result"] for row in self.rows({f"{i:02}": a for i, a in enumerate(answers)})]

    def test_writes_a_sorted_table_and_a_summary(self):
        self.write("answers/João_1/a.txt", self.FROM + self.WRONG)
        self.write("answers/Ana_2/a", self.FROM + self.RIGHT)
        self.write("answers/grades.csv", "of an earlier call")

        done = self.sim("grade", "answers", "--out", "answers/grades.csv")

        lines = (self.place / "answers/grades.csv").read_text("utf-8").splitlines()
        self.assertEqual(lines[:2], ["\ufefffile,exercise,change,result,reason",
                                     "Ana_2/a,one-copy,orders replicas 3,passed,all checks hold"])
        self.assertRegex(lines[2], "^João_1/a.txt,one-copy,orders partitions 3,failed,.*are lost")
        self.assertEqual(done.stderr, "2 answers: 1 passed, 1 failed, 0 invalid\n")

    def test_json_has_the_same_rows(self):
        rows = self.rows({"a": self.FROM + self.WRONG, "b": ""})

        self.assertEqual(json.loads(self.sim("grade", "answers", "--json").stdout), rows)

    def test_accepts_every_form_of_an_answer(self):
        self.assertEqual(self.results(
            "\ufeff" + (self.FROM + self.RIGHT).replace("\n", "\r\n"),
            "\ufeff" + link(self.FROM + self.RIGHT) + "&lang=pt\r\n",
            self.FROM + "  change  orders\treplicas 3  # three copies",
            self.WHOLE + self.RIGHT), ["passed"] * 4)

    def test_judges_each_link_of_a_text_and_skips_hidden_files(self):
        right, wrong = link(self.FROM + self.RIGHT), link(self.FROM + self.WRONG)

        rows = self.rows({"a.html": f'<p>Ana: <a href="{right}">{right}</a> {wrong}</p>',
                          ".DS_Store": ""})

        self.assertEqual([row["result"] for row in rows], ["passed", "failed"])

    def test_ignores_everything_but_the_change(self):
        self.assertEqual(self.results(
            self.WHOLE.replace("replicas 1", "replicas 3") + self.WRONG,
            self.FROM + self.WRONG + "expect violation acked-records-kept\nend at 9999999s"),
            ["failed"] * 2)

    def test_needs_an_exercise_and_exactly_one_offered_change(self):
        self.assertEqual(self.results(
            self.FROM, self.RIGHT, self.FROM + self.WRONG + self.RIGHT, self.FROM + "change",
            self.FROM + "offer orders replicas 2\nchange orders replicas 2",
            "from acks\n" + self.RIGHT, "from exercises/../exercises/one-copy\n" + self.RIGHT),
            ["invalid"] * 7)

    def test_other_files_are_invalid(self):
        self.write("right", self.FROM + self.RIGHT)
        self.write("answers/huge", self.FROM + self.RIGHT + " " * 2_000_000)
        os.mkfifo(self.place / "answers/fifo")
        for name, target in {"loop": "loop", "up": "..", "copy": "../right"}.items():
            (self.place / "answers" / name).symlink_to(target)

        rows = self.rows({"binary": bytes(range(256)), "latin": b'scenario "\xe7\x1b"', "q": '"'})

        self.assertEqual([row["result"] for row in rows], ["invalid"] * 8)

    def test_quotes_cells_and_disables_formulas(self):
        rows = self.rows({'=a,"b"\nc': self.FROM + "change @x +1", "a;-b": ""})

        self.assertEqual([(row["file"], row["change"]) for row in rows],
                         [('\'=a,"b"\nc', "'@x +1"), ("a;'-b", "")])

    def test_reads_own_exercises(self):
        own = self.FROM + 'scenario "Mine"\nchange p1 size 5\n'
        self.write("own/mine.scenario", own)

        rows = self.rows({"a": "from exercises/mine\n" + self.RIGHT,
                          "b": own.removeprefix(self.FROM) + self.RIGHT,
                          "c": self.FROM + self.RIGHT}, "--exercises", "own")

        self.assertEqual([row["result"] for row in rows], ["passed", "passed", "invalid"])

    def test_rejects_a_missing_directory(self):
        self.assertIn("not a directory", self.sim("grade", "missing", code=2).stderr)


class MessageTest(Case):
    def test_decodes_the_race_for_the_controller(self):
        lesson = str(LESSONS / "twins/znode-election.scenario")
        self.sim("run", lesson, "--trace", "t", code=1)
        sent = self.sim("trace", "show", "t", "--kind", "message_sent").stdout

        def first(api_key, is_response):
            found = re.search(rf"api_key={api_key} .*is_response={is_response} [^#]*#(\d+)", sent)
            return json.loads(self.sim("message", lesson, found[1], "--json").stdout)

        def body(*which):
            return first(*which)["message"]["body"]

        self.assertEqual(body(990, "false"), {"sessionId": "0x0", "timeOut": 4000})
        self.assertEqual(first(1014, "false")["api"], "multi")
        self.assertRegex(body(1014, "false")["parts"][0]["path"], "^/brokers/ids/|^/controller")
        self.assertEqual(body(1014, "true")["parts"][0]["error"], "NodeExists")
        self.assertEqual(body(1000, "true")["type"], "NodeCreated")


if __name__ == "__main__":
    unittest.main()
