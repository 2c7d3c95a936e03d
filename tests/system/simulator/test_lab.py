"""`glasslog sim lab`: the examples, and files that a user might write by mistake."""
import json
import os
import re
import shutil
import zlib

import pytest

from harness.place import ROOT

pytestmark = pytest.mark.timeout(300)

EXAMPLES = ROOT / "docs/examples/elections"
# Each example, with the property that it violates and the number of steps.
VERDICTS = {
    "any-live-replica": ("leader-completeness", 4),
    "longest-log": ("leader-completeness", 5),
    "newest-of-a-majority": ("leader-completeness", 6),
    "in-sync-only": ("partitions-available", 5),
    "last-leader": ("leader-completeness", 5),
    "kafka": None,
    "own-property": ("leader-never-behind", 3),
    "longest-log-vote": ("leader-completeness", 4),
    "raft-vote": None,
}
HEAD = '#include "sim/lab/experiment.hpp"\nusing namespace glasslog::sim::lab;\n'


def with_rule(body, before=""):
    return (f"{HEAD}{before}\nint rule(const Election& election) {{ {body} }}\n"
            "const Experiment my_experiment{.choose_leader = rule};\n")


def with_search(body):
    return (f"{HEAD}bool search(Bench&) {{ {body} }}\n"
            "const Experiment my_experiment{.search = search};\n")


@pytest.mark.quick
def test_every_example_is_tested():
    assert {path.stem for path in EXAMPLES.glob("*.cpp")} == {*VERDICTS, "with-rapidcheck", "priorities"}


@pytest.mark.parametrize("name", VERDICTS)
@pytest.mark.quick
def test_an_example_has_its_verdict(terminal, name):
    expected = VERDICTS[name]
    # Only the exhaustive search is sure to find the shortest counter-example.
    depth = ("--depth", expected[1]) if expected and expected[1] > 5 else ()

    report = json.loads(terminal.stdout("sim lab --json --runs 200", *depth, EXAMPLES / f"{name}.cpp",
                                        code=1 if expected else 0))

    if expected:
        assert (report["property"], len(report["steps"])) == expected
        assert report["shortest"] and report["election"]
    else:
        assert report["exhaustive_depth"] >= 4 and report["random_runs"] == 200
        assert report["answers"] > 0 and report["deviations"] == 0


@pytest.mark.quick
def test_a_rule_with_priorities_holds_and_delays_the_other_rack_in_a_scenario(terminal, tmp_path):
    terminal("sim lab --depth 2 --runs 50", EXAMPLES / "priorities.cpp")
    scenario = (EXAMPLES / "priorities.scenario").read_text()
    rule = (EXAMPLES / "priorities.cpp").read_text()
    (tmp_path / "priorities.cpp").write_text(rule.replace("{1, 2, 2}", "{1, 1, 2}"))
    (tmp_path / "two-preferred.scenario").write_text(scenario)

    def times(path):
        reports = terminal.stdout("sim run --seeds 4 --json", path).splitlines()
        return [json.loads(report)["measures"][0]["time_ns"] / 1e9 for report in reports]

    assert max(times("two-preferred.scenario")) < 3 < min(times(EXAMPLES / "priorities.scenario"))


@pytest.fixture
def ruled(tmp_path):
    """A scenario in which the leader crashes, and the last live replica takes over after two seconds."""
    (tmp_path / "my rules").mkdir()
    (tmp_path / "my rules/last.cpp").write_text(HEAD + """
        int rule(const Election& election, RuleState& state) {
            if (state.memory[0] == 0) state.memory[0] = state.now_ms;
            if (state.now_ms - state.memory[0] < 2000) return nobody;
            state.memory[0] = 0;
            int last = nobody;
            for (auto& r : election.replicas) if (r.is_alive && r.log_end > 0) last = r.id;
            return last;
        }
        const Experiment my_experiment{.choose_leader = rule};""")
    (tmp_path / "my rules/ruled.scenario").write_text("""
cluster brokers 3 controllers 1 broker.heartbeat.interval.ms=200
topic t replicas 3
load p produce t rate 5/s
use election-rule last.cpp
at 1s reassign t-0 to b1 b2 b3
at 2s let L = leader(t-0)
      crash L
at 3500ms check leader(t-0) == none
at 6s check leader(t-0) in {b2, b3} and leader(t-0) > follower(t-0)
end at 7s
""")
    return tmp_path / "my rules/ruled.scenario"


@pytest.mark.quick
def test_the_controller_of_a_scenario_asks_a_waiting_rule_again(terminal, ruled):
    terminal("sim run --seeds 3", ruled)


def test_a_rule_that_cannot_run_or_is_never_asked_does_not_pass(terminal, ruled):
    assert "cannot run in this cluster" in terminal("sim run --set coordination=kraft,zookeeper", ruled, code=2)

    ruled.write_text("cluster brokers 1\nuse election-rule last.cpp\nend at 1s\n")

    assert "the election rule is asked" in terminal("sim run --seeds 1", ruled, code=4)


def test_a_received_trace_runs_its_rule_only_on_request(terminal, ruled):
    terminal("sim run --trace run.trace", ruled)

    assert "would run code" in terminal("sim replay run.trace", code=2)
    assert "equals the recording" in terminal("sim replay run.trace --allow-guests")


def test_a_shrunk_scenario_finds_its_rule(terminal, ruled):
    ruled.write_text(ruled.read_text() + "expect running(b1) == 0\n")

    terminal("sim shrink --out small.scenario", ruled)

    assert "violated" in terminal("sim run small.scenario", code=1)


def test_the_default_search_finds_a_rare_loss(terminal, tmp_path):
    (tmp_path / "mine.cpp").write_text(with_rule("""
        for (auto& r : election.replicas) if (r.is_alive && r.is_in_sync) return r.id;
        for (auto& r : election.replicas) if (r.is_alive && r.is_eligible) return r.id;
        for (auto& r : election.replicas) if (!r.is_alive) return nobody;
        int best = 1;
        for (auto& r : election.replicas)
            if (r.log_end > election.replica(best).log_end) best = r.id;
        return best;"""))

    # The exhaustive search finds neither loss, so the test saves its time.
    for output in (terminal("sim lab --depth 0 mine.cpp", code=1),
                   terminal("sim lab --depth 0 --without power-loss",
                            EXAMPLES / "newest-of-a-majority.cpp", code=1)):
        assert "violated: leader-completeness" in output


def newest_log_rule(alive_count):
    """Kafka's rule, but in place of the last leader it elects the newest log once so many brokers are alive."""
    return with_rule(f"""
        for (auto& r : election.replicas) if (r.is_alive && r.is_in_sync) return r.id;
        for (auto& r : election.replicas) if (r.is_alive && r.is_eligible) return r.id;
        for (auto& r : election.replicas) if (r.is_eligible) return nobody;
        const Replica* best = nullptr;
        int count = 0;
        for (auto& r : election.replicas) {{
            count += r.is_alive;
            if (r.is_alive && (!best || age(r) > age(*best))) best = &r;
        }}
        return count >= {alive_count} ? best->id : nobody;""",
        "#include <utility>\nauto age(const Replica& r) { return std::pair(r.last_epoch, r.log_end); }")


@pytest.mark.parametrize("alive_count", [2, 3])
def test_the_default_runs_find_figure_8_of_the_raft_paper(terminal, tmp_path, alive_count):
    (tmp_path / "mine.cpp").write_text(newest_log_rule(alive_count))

    assert "violated: leader-completeness" in terminal("sim lab --depth 0 mine.cpp", code=1)


def test_a_report_has_the_commands_that_repeat_it_and_try_it_on_another_rule(terminal):
    found = json.loads(terminal.stdout("sim lab --json --trace any.trace", EXAMPLES / "any-live-replica.cpp", code=1))

    again = terminal("sim lab", EXAMPLES / "any-live-replica.cpp", "--steps", found["step_list"], code=1)
    mended = terminal("sim lab", EXAMPLES / "kafka.cpp", "--steps", found["step_list"] + ",restart:3")

    assert found["command"].endswith("any-live-replica.cpp --depth 5 --runs 5000 --seed 1")
    assert f"{found['build']}, seed 1" in terminal("sim trace show any.trace")
    assert f"Step 4: {found['steps'][3]['text']}" in terminal("sim trace why any.trace")
    assert found["violation"] in again and "b2 [r1] cut off, thinks it leads" in again
    assert "violate no property" in mended and re.search("restart:3 +that broker is running", mended)
    assert terminal.stdout("--version").split()[1] == found["build"]


@pytest.mark.parametrize("name, steps, reason", [
    ("kafka", "power-loss:1,power-loss:2", "power-loss:2 +Kafka does not promise to survive"),
    ("kafka", "cut-off:1,copy:3:1", "copy:3:1 +the second broker is not the leader"),
    ("raft-vote", "contest,write:2", "write:2 +that node is not a leader")])
def test_a_skipped_step_has_its_reason(terminal, name, steps, reason):
    assert re.search(reason, terminal("sim lab", EXAMPLES / f"{name}.cpp", "--steps", steps))


def test_steps_that_hold_are_written_only_on_request(terminal, tmp_path):
    (tmp_path / "kafka.trace").write_text("a counter-example")

    terminal("sim lab --steps crash:1", EXAMPLES / "kafka.cpp")
    terminal("sim lab --steps crash:1 --trace held.trace", EXAMPLES / "kafka.cpp")

    assert (tmp_path / "kafka.trace").read_bytes() == b"a counter-example"
    assert "Step 1: b1 crashes." in terminal("sim trace why held.trace")


def test_a_random_counter_example_names_the_depth_that_finds_the_shortest(terminal):
    rule = EXAMPLES / "any-live-replica.cpp"

    depth = re.search(r"shortest with (--depth \d+)", terminal("sim lab --depth 1", rule, code=1))[1]

    assert "No run with fewer steps fails" in terminal(f"sim lab {depth}", rule, code=1)


def test_the_advised_depth_is_within_reach(terminal, tmp_path):
    (tmp_path / "mine.cpp").write_text(newest_log_rule(3))

    assert "a shorter one with --depth 5;" in terminal("sim lab --depth 0 mine.cpp", code=1)


def test_each_step_is_the_stop_of_its_number_and_shows_nothing_of_the_next(terminal):
    terminal("sim lab --steps replicate:1,power-loss:1,restart:1,cut-off:2", EXAMPLES / "any-live-replica.cpp", code=1)

    events = [line.split(maxsplit=3) for line in terminal.stdout("sim trace show any-live-replica.trace").splitlines()]

    stops = [(event, after) for event, after in zip(events, events[1:]) if event[2] == "said"]
    assert [event[3][4:10] for event, _ in stops[:-1]] == ["Step 1", "Step 2", "Step 3", "Step 4"]
    assert all(event[0] != after[0] for event, after in stops)
    assert ["the offset 0." in event[3] for event, _ in stops] == [True, True, False, False, True]


@pytest.mark.parametrize("name, steps, kind", [
    ("kafka", "replicate:1,crash:1", "b1 +high_watermark_moved"),
    ("kafka", "replicate:1,crash:1,restart:1", "b1 +high_watermark_moved"),
    ("raft-vote", "contest,replicate:1,reboot:1", "c1 +quorum_committed")])
def test_the_trace_shows_that_a_crash_resets_the_high_watermark(terminal, name, steps, kind):
    terminal(f"sim lab --trace run.trace --steps {steps}", EXAMPLES / f"{name}.cpp")

    marks = re.findall(kind + r" .*to=(\d+)", terminal("sim trace show run.trace"))

    assert marks[-1] == "0" and marks[0] != "0"


def test_steps_without_an_election_prove_nothing(terminal):
    output = terminal("sim lab", EXAMPLES / "kafka.cpp", "--steps", "restart:3", code=4)

    assert "nothing was tested" in output and "that broker is running" in output


def test_an_election_during_a_start_says_that_the_broker_is_not_alive_yet(terminal, tmp_path):
    (tmp_path / "mine.cpp").write_text(newest_log_rule(2))

    output = terminal("sim lab mine.cpp --steps crash:1,restart:1,crash:3,restart:3,crash:2,restart:2")

    assert "b2 [] down, eligible" in output
    assert "b2 registers, so it is not eligible, but it is not alive yet." in output


def test_a_pass_counts_where_the_rule_waits_although_kafka_elects(terminal):
    output = terminal("sim lab --depth 4 --runs 20 --watch leader-completeness", EXAMPLES / "in-sync-only.cpp")

    assert "it waits although Kafka's elects" in output


def test_the_trace_does_not_overwrite_the_rule(terminal):
    terminal("sim lab mine.cpp --new")

    assert "would overwrite mine.cpp" in terminal("sim lab mine.cpp --trace mine.cpp", code=2)


@pytest.mark.parametrize("name", ["kafka", "raft-vote"])
def test_a_pass_claims_no_proof_and_the_help_explains_its_words(terminal, name):
    output = terminal("sim lab --depth 1 --runs 5", EXAMPLES / f"{name}.cpp")

    assert "no proof" in output and "more --runs" in output and "sets no" not in output
    steps, held = re.findall(r"^  (?:steps|held): +(.*)", output, re.M)
    explained = re.findall(r"^  ([a-z-]+)  +[A-Z]", terminal("sim lab --help"), re.M)
    assert {*steps.split(", "), *held.split(", "), "leader-is-live-replica"} <= {*explained}


@pytest.mark.parametrize("depth, code", [(1, 0), (3, 1)])
def test_an_experiment_without_a_rule_is_told_so(terminal, depth, code):
    output = terminal(f"sim lab --depth {depth} --runs 0", EXAMPLES / "own-property.cpp", code=code)

    assert "sets no .choose_leader, so Kafka's rule is used" in output
    assert "The rule" not in output


@pytest.mark.parametrize("flag", ["--new", "--new-vote"])
@pytest.mark.quick
def test_a_copy_of_the_program_needs_no_other_file(terminal, tmp_path, flag):
    alone = terminal.of(shutil.copy(terminal.program, tmp_path))

    alone(f"sim lab mine.cpp {flag}")

    assert "glasslog-gui mine.trace" in alone("sim lab mine.cpp", code=1)
    assert "leader-completeness" in alone("sim trace show mine.trace")
    assert "exists already" in alone(f"sim lab mine.cpp {flag}", code=2)


def test_records_that_a_power_loss_took_are_not_shown_as_truncated(terminal):
    terminal(f"sim lab {EXAMPLES}/last-leader.cpp --trace lost.trace", code=1)

    events = terminal("sim trace show lost.trace")

    assert re.search(r"how=power.*\n.*recovery_finished.*log_end=0", events), "the picture lags behind the story"
    assert "log_truncated" not in events
    assert "The property leader-completeness is violated" in events


@pytest.mark.parametrize("name, stop, shown, denial", [
    ("last-leader", 4, "HW of a follower", "all synced"),
    ("last-leader", 3, "eligible.", ">follower<"),
    ("longest-log-vote", 2, "voted for c2", "1 of 3 votes"),
    ("longest-log-vote", 5, "at the offset 1; c1 has r1 there", "1 of 3 votes")])
@pytest.mark.quick
def test_a_picture_agrees_with_its_caption(terminal, programs, tmp_path, name, stop, shown, denial):
    terminal("sim lab --trace run.trace", EXAMPLES / f"{name}.cpp", code=1)

    terminal.of(programs["glasslog-gui"])(f"run.trace --stop {stop} --export stop.svg")

    picture = (tmp_path / "stop.svg").read_text()
    assert shown in picture and denial not in picture


@pytest.fixture
def window(terminal, programs):
    """The window's program, beside run.trace, in which b1 leads without r1 after four steps."""
    terminal("sim lab --trace run.trace", EXAMPLES / "any-live-replica.cpp", code=1)
    return terminal.of(programs["glasslog-gui"])


def test_the_lost_record_has_a_ring_on_each_replica_that_holds_it(terminal, window):
    events = terminal("sim trace show run.trace")

    appends = re.findall(r"b[23] +batch_appended .* #(\d+) <-", events)
    assert 'targets="batch:{} batch:{}"'.format(*appends) in events
    assert "In the logs, a ring marks each copy of r1" in events


def test_an_export_has_the_pane_that_is_shown_alone(window, tmp_path):
    window("run.trace --press only-logs --size 600x360 --export logs.svg")

    picture = (tmp_path / "logs.svg").read_text()
    assert "HW 0" in picture and "Brokers" not in picture and 'viewBox="0 0 600 360"' in picture


def test_the_map_shrinks_as_a_whole_instead_of_being_trimmed(window, tmp_path):
    window("run.trace --press only-map --size 600x360 --export map.svg")

    assert 'viewBox="0 0 1200 720"' in (tmp_path / "map.svg").read_text()


def middle_rows(png):
    chunks = (png[at.end():][:int.from_bytes(png[at.start() - 4:at.start()])] for at in re.finditer(b"IDAT", png))
    rows = zlib.decompress(b"".join(chunks))
    return rows[len(rows) * 2 // 5:len(rows) * 3 // 5]


def test_the_frames_of_the_diagram_follow_their_time(window, tmp_path):
    window(f"{ROOT}/tests/gui/stories/acks.scenario --at 8s --press only-space-time "
           "--from 1s --to 2s --frames 2 --size 800x450 --export film/")

    first, last = (middle_rows(frame.read_bytes()) for frame in sorted(tmp_path.glob("film/*.png")))
    assert first != last


def test_the_diagram_has_the_whole_run_and_its_violation_once(window, tmp_path):
    window("run.trace --press only-space-time --export diagram.svg")

    picture = (tmp_path / "diagram.svg").read_text()
    assert "high watermark 1" in picture and "Routine" not in picture
    assert picture.count("a new leader lacks a committed record") == 1


def test_an_export_refuses_panes_that_it_cannot_draw(window):
    for choice in ("--layout debug", "--press pane-map", "--press only-browser", "--press only-logs,pane-events"):
        assert "--press only-logs" in window(f"run.trace {choice} --export out.png", code=2)


def test_a_command_that_is_not_available_is_refused_with_its_reason(window):
    assert "diagram is not shown" in window("run.trace --lang en --press diagram:out --export out.png", code=2)


def test_what_a_trace_cannot_give_is_refused_with_a_way_that_works(window):
    advice = "--stop 3 --export three.svg"

    for wish in ("--layout print --export p.pdf", "--stop all --export stop.png", "--stop all --screenshot shots/",
                 "--screenshot shots/"):
        assert advice in window(f"run.trace {wish}", code=2)
    window(f"run.trace {advice}")


def test_rapidcheck_draws_the_steps(terminal):
    output = terminal("sim lab --link rapidcheck", EXAMPLES / "with-rapidcheck.cpp", code=1,
                      env={**os.environ, "RC_PARAMS": "seed=1"})

    assert "Falsifiable" in output and "violated: leader-completeness" in output


MISTAKES = {
    "a typo": (with_rule("return election.replicas[0].name;"), 2, "mine.cpp:4:"),
    "no return": (with_rule("if (election.epoch == 1) return 1;"), 2, "does not compile"),
    "no experiment": (HEAD, 2, "does not define my_experiment"),
    "a null pointer": (with_rule("const Replica* best = nullptr; return best->id;"), 2,
                       "your rule has ended the process: killed by signal 11"),
    "an exception": (with_rule("throw 7;"), 2, "1. b1 crashes."),
    "an exit": (with_rule("std::exit(0);"), 2, "your rule has ended the process: exited with 0"),
    "a loop": (with_rule("for (;;) {}"), 2, "your rule has not returned within"),
    "a loop in the search": (with_search("for (;;) {}"), 2,
                             "your search has neither called holds() nor returned within"),
    "a failed search": (with_search("return false;"), 1, "your search has returned false"),
    "an empty search": (with_search("return true;"), 4, "nothing was tested"),
    "no replica": (with_rule("return 7;"), 1, "no replica has that id"),
    "a memory": (with_rule("return 2 + turn++ % 2;", "int turn;"), 3, "different answers"),
    "no leader to look at": (
        HEAD + "bool holds(const Cluster&, const Cluster& c) { return c.replica(c.leader).id; }\n"
        'const Experiment my_experiment{.properties = {{"mine", holds}}};', 2,
        "your property 'mine' has ended the process"),
}


@pytest.mark.parametrize("name", MISTAKES)
def test_a_mistake_in_the_file_gets_a_message(terminal, tmp_path, name):
    source, code, message = MISTAKES[name]
    (tmp_path / "mine.cpp").write_text(source)

    assert message in terminal("sim lab mine.cpp", code=code)


@pytest.mark.parametrize("flag", ["--depth 7", "--runs 5", "--seed 3"])
def test_a_search_of_its_own_refuses_the_flags_that_it_would_ignore(terminal, tmp_path, flag):
    (tmp_path / "mine.cpp").write_text(with_search("return true;"))

    assert "RC_PARAMS" in terminal(f"sim lab mine.cpp {flag}", code=2)


def test_a_negative_number_of_runs_is_refused(terminal):
    assert "--runs" in terminal("sim lab --runs -1", EXAMPLES / "kafka.cpp", code=2)


@pytest.mark.parametrize("name", ["any-live-replica", "own-property"])
def test_a_search_without_an_election_is_inconclusive(terminal, name):
    output = terminal("sim lab --without crash --without cut-off --without power-loss --runs 1 "
                      "--watch leader-completeness", EXAMPLES / f"{name}.cpp", code=4)

    assert "nothing was tested" in output


@pytest.mark.quick
def test_a_missing_compiler_is_named(terminal):
    output = terminal("sim lab", EXAMPLES / "kafka.cpp", code=2,
                      env={**os.environ, "CXX": "no-such-compiler"})

    assert "no-such-compiler: there is no such compiler" in output


@pytest.mark.quick
def test_direct_shrinks_the_first_of_several_seeds_that_fails(terminal, tmp_path):
    command = "sim direct raft --mistake no-log-check-in-vote --seeds 1..200 --shrink"

    (tmp_path / "short.direct").write_text(terminal.stdout(command, code=1))

    assert len((tmp_path / "short.direct").read_text().splitlines()) < 100
    assert "as expected" in terminal("sim direct raft --replay short.direct")


def test_the_plot_of_elections_fails_if_one_finds_no_leader(terminal):
    output = terminal("sim direct elections --count 1 --voters 9 --loss 80", code=1)

    assert "has found no leader; lose fewer messages" in output
