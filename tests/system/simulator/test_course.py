"""`from`, links, and the verbs of `glasslog sim` for a class."""
import csv
import functools
import io
import json
import os
import re
import urllib.parse
from pathlib import Path

import pytest

from harness.place import ROOT

pytestmark = [pytest.mark.quick, pytest.mark.timeout(120)]

LESSONS = ROOT / "scenarios/lessons"
FROM = "from exercises/one-copy\n"
RIGHT = "change orders replicas 3\n"
WRONG = "change orders partitions 3\n"
WHOLE = (LESSONS / "exercises/one-copy.scenario").read_text("utf-8")


@pytest.fixture
def sim(glasslog, tmp_path, monkeypatch):
    """Runs `glasslog sim`. The test and the command work in an empty folder."""
    monkeypatch.chdir(tmp_path)
    return functools.partial(glasslog, "sim", encoding="utf-8")


def link(text):
    return "https://example.org/a.html#" + urllib.parse.urlencode({"s": text})


def write(name, content):
    path = Path(name)
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_bytes(content if isinstance(content, bytes) else content.encode())
    return name


def failure_of(sim, text):
    return json.loads(sim("run", write("a", text), "--json", code=1).stdout)


def error_of(sim, text):
    return sim("run", write("a", text), code=2).stderr


def page_of(sim, *lessons, template="<p>@SCENARIOS@</p>", out="-", code=0):
    return sim("course", "page", *lessons, "--template", write("template", template), "--out", out, code=code)


def entries_of(sim, *lessons):
    inner = page_of(sim, *lessons).stdout.removeprefix("<p>").removesuffix("</p>")
    assert "<" not in inner
    return json.loads(inner)


def rows_of(sim, answers, *options):
    for name, content in answers.items():
        write("answers/" + name, content)
    return list(csv.DictReader(io.StringIO(sim("course", "grade", "answers", *options).stdout)))


def results_of(sim, *answers):
    return [row["result"] for row in rows_of(sim, {f"{i:02}": a for i, a in enumerate(answers)})]


def test_a_name_is_a_lesson_unless_there_is_such_a_file(sim):
    assert "power cut" in sim("run", "power-loss").stdout
    assert "did you mean 'power-loss'" in sim("run", "power-los", code=2).stderr
    assert ":1:1:" in sim("run", write("power-loss", "x"), code=2).stderr


def test_a_lesson_plays_by_its_number_in_the_language_of_the_environment(terminal):
    first = json.loads(terminal.stdout("sim course lessons --json"))[0]
    portuguese = os.environ | {"LANG": "pt_BR.UTF-8"}

    assert first["title_pt"] in terminal("sim course lessons", env=portuguese)
    assert first["title_pt"] in terminal("sim play 1.1", env=portuguese)
    assert "no lesson has the number 99.1" in terminal("sim play 99.1", code=2)
    assert " exercises/one-copy " in terminal("sim course lessons --exercises")


def test_from_gives_the_run_of_the_joined_texts(sim):
    rest = "change shop acks=all\nseed 5\n"
    joined = failure_of(sim, (LESSONS / "twins/acks.scenario").read_text("utf-8") + rest)

    assert joined["seed"] == 5
    for text in ("# mine\n\nfrom twins/acks  # why\n" + rest,
                 "\ufefffrom twins/acks\r\n" + rest.replace("\n", "\r\n"),
                 link("from twins/acks\n" + rest) + "\n"):
        assert failure_of(sim, text)["hash"] == joined["hash"], text


def test_an_error_has_the_line_of_the_own_file(sim):
    assert "a:4:13: unexpected" in error_of(sim, "\nfrom acks\n\nchange shop ack=all")
    assert "a:2:1: from is not allowed" in error_of(sim, "from acks\nfrom acks")


def test_from_suggests_a_similar_name(sim):
    assert re.search("a:1:6: .*did you mean 'twins/acks'", error_of(sim, "from twin/acks"))


def test_from_reads_only_installed_scenarios(sim):
    for name in ("../lessons/acks", "twins/../acks", LESSONS / "acks", "acks.scenario"):
        assert "no installed scenario" in error_of(sim, f"from {name}")


def test_a_lesson_brings_its_twin_once(sim):
    entries = entries_of(sim, "herd", str(LESSONS / "acks.scenario"), "twins/acks")

    assert [(e["name"], e["kind"], e["is_installed"], e["session"])
            for e in entries] == [("herd", "lesson", True, 11), ("twins/herd", "twin", True, 11),
                                  ("acks", "lesson", True, 5), ("twins/acks", "twin", True, 5)]
    assert entries[2]["text"] == (LESSONS / "acks.scenario").read_text("utf-8")


def test_page_has_the_whole_course_by_default(sim):
    entries = entries_of(sim)

    assert len(entries) == len(list(LESSONS.rglob("*.scenario")))
    assert [e["name"] for e in entries[:2]] == ["what-is-a-log", "twins/what-is-a-log"]
    assert (entries[0]["position"], entries[0]["is_staged"]) == (1, True)
    assert (entries[-10]["position"], entries[-10]["is_staged"]) == (1, True)
    assert entries[-10:] == entries_of(sim, "exercises")
    assert (entries[-10]["name"], entries[-10]["kind"]) == ("exercises/one-copy", "exercise")


def test_page_takes_the_names_that_the_list_of_exercises_has(sim):
    names = [line.split()[1] for line in sim("course", "lessons", "--exercises").stdout.splitlines()]

    assert entries_of(sim, *names) == entries_of(sim, "exercises")


def test_page_takes_the_number_of_a_lesson(sim):
    number, name = sim("course", "lessons").stdout.split()[:2]

    assert entries_of(sim, number) == entries_of(sim, name)


def test_page_expands_an_own_file(sim):
    rest = 'scenario "</script>@SCENARIOS@"\n'

    [entry] = entries_of(sim, write("acks.scenario", "from acks\n" + rest))

    assert (entry["name"], entry["is_installed"]) == ("acks", False)
    assert entry["text"] == (LESSONS / "acks.scenario").read_text("utf-8") + rest


def test_page_tells_a_scenario_without_a_stage_line_apart(sim):
    [entry] = entries_of(sim, write("plain.scenario", "cluster brokers 1"))

    assert not entry["is_staged"]


def test_page_rejects_two_scenarios_with_one_name(sim):
    own = write("acks.scenario", "cluster brokers 1")

    assert "rename one" in page_of(sim, "acks", own, code=2).stderr


def test_page_keeps_the_old_page_if_a_scenario_is_invalid(sim, tmp_path):
    done = page_of(sim, write("b.scenario", "crsh"), out=write("out", "old"), code=2)

    assert "b.scenario:1:1" in done.stderr
    assert (tmp_path / "out").read_text() == "old"


def test_page_reports_the_size_and_warns_about_a_large_page(sim, tmp_path):
    done = page_of(sim, "acks", template="@SCENARIOS@" + " " * 5_000_000, out="out")

    size = (tmp_path / "out").stat().st_size
    assert done.stdout == f"wrote out: 1 lesson, 1 variant, 0 exercises, {size} bytes\n"
    assert "larger than 5000000 bytes" in done.stderr


def test_page_needs_a_template_with_one_marker(sim):
    missing = sim("course", "page", "acks", "--template", "missing", "--out", "-", code=2)

    assert "./run page" in missing.stderr
    for template in ("", "@SCENARIOS@ @SCENARIOS@"):
        assert "exactly one marker" in page_of(sim, "acks", template=template, code=2).stderr


def test_grade_writes_a_sorted_table_and_a_summary(sim, tmp_path):
    write("answers/João_1/a.txt", FROM + WRONG)
    write("answers/Ana_2/a", FROM + RIGHT)
    write("answers/grades.csv", "of an earlier call")

    done = sim("course", "grade", "answers", "--out", "answers/grades.csv")

    lines = (tmp_path / "answers/grades.csv").read_text("utf-8").splitlines()
    assert lines[:2] == [
        "\ufefffile,exercise,change,result,reason",
        "Ana_2/a,one-copy,orders replicas 3,passed,all checks hold"
    ]
    assert re.search("^João_1/a.txt,one-copy,orders partitions 3,failed,.*are lost", lines[2])
    assert done.stderr == "2 answers: 1 passed, 1 failed, 0 invalid\n"


def test_json_has_the_same_rows(sim):
    rows = rows_of(sim, {"a": FROM + WRONG, "b": ""})

    assert json.loads(sim("course", "grade", "answers", "--json").stdout) == rows


def test_grade_accepts_every_form_of_an_answer(sim):
    assert results_of(sim, "\ufeff" + (FROM + RIGHT).replace("\n", "\r\n"),
                      "\ufeff" + link(FROM + RIGHT) + "&lang=pt\r\n",
                      FROM + "  change  orders\treplicas 3  # three copies",
                      WHOLE + RIGHT) == ["passed"] * 4


def test_grade_judges_each_link_of_a_text_and_skips_hidden_files(sim):
    right, wrong = link(FROM + RIGHT), link(FROM + WRONG)

    rows = rows_of(sim, {"a.html": f'<p>Ana: <a href="{right}">{right}</a> {wrong}</p>',
                      ".DS_Store": ""})

    assert [row["result"] for row in rows] == ["passed", "failed"]


def test_grade_ignores_everything_but_the_change(sim):
    assert results_of(
        sim,
        WHOLE.replace("replicas 1", "replicas 3") + WRONG,
        FROM + WRONG + "expect violation acked-records-kept\nend at 9999999s") == ["failed"] * 2


def test_grade_needs_an_exercise_and_exactly_one_offered_change(sim):
    assert results_of(sim, FROM, RIGHT, FROM + WRONG + RIGHT, FROM + "change",
                      FROM + "offer orders replicas 2\nchange orders replicas 2",
                      "from acks\n" + RIGHT,
                      "from exercises/../exercises/one-copy\n" + RIGHT) == ["invalid"] * 7


def test_other_files_are_invalid(sim, tmp_path):
    write("right", FROM + RIGHT)
    write("answers/huge", FROM + RIGHT + " " * 2_000_000)
    os.mkfifo(tmp_path / "answers/fifo")
    for name, target in {"loop": "loop", "up": "..", "copy": "../right"}.items():
        (tmp_path / "answers" / name).symlink_to(target)

    rows = rows_of(sim, {"binary": bytes(range(256)), "latin": b'scenario "\xe7\x1b"', "q": '"'})

    assert [row["result"] for row in rows] == ["invalid"] * 8


def test_grade_quotes_cells_and_disables_formulas(sim):
    rows = rows_of(sim, {'=a,"b"\nc': FROM + "change @x +1", "a;-b": ""})

    assert [(row["file"], row["change"]) for row in rows] == [
        ('\'=a,"b"\nc', "'@x +1"), ("a;'-b", "")]


def test_grade_reads_own_exercises(sim):
    own = FROM + 'scenario "Mine"\nchange p1 size 5\n'
    write("own/mine.scenario", own)

    rows = rows_of(sim, {"a": "from exercises/mine\n" + RIGHT,
                      "b": own.removeprefix(FROM) + RIGHT,
                      "c": FROM + RIGHT}, "--exercises", "own")

    assert [row["result"] for row in rows] == ["passed", "passed", "invalid"]


def test_grade_rejects_a_missing_directory(sim):
    assert "not a directory" in sim("course", "grade", "missing", code=2).stderr


def test_message_decodes_the_race_for_the_controller(sim):
    lesson = str(LESSONS / "twins/znode-election.scenario")
    sim("run", lesson, "--trace", "t", code=1)
    sent = sim("trace", "show", "t", "--kind", "message_sent").stdout

    def each(api_key, is_response):
        for event in re.findall(rf"api_key={api_key} .*is_response={is_response} [^#]*#(\d+)", sent):
            yield json.loads(sim("trace", "message", lesson, event, "--json").stdout)

    def first(*which):
        return next(each(*which))

    def body(*which):
        return first(*which)["message"]["body"]

    assert body(990, "false") == {"sessionId": "0x0", "timeOut": 4000}
    assert first(1014, "false")["api"] == "multi"
    assert re.search("^/brokers/ids/|^/controller", body(1014, "false")["parts"][0]["path"])
    assert any(response["message"]["body"]["parts"][0].get("error") == "NodeExists"
               for response in each(1014, "true"))
    assert body(1000, "true")["type"] == "NodeCreated"
