"""The ways to find a planted mutant. A finder takes the scratch copy, the mutant and the options.
It returns the cells of its row, and the probes that have failed."""
import collections
import itertools
import json
import os
import re

from scratch import BUILD, Error

from tables import rooms, simulator

GLASSLOG = f"{BUILD}/bin/glasslog"
SYSTEM_TESTS = "tests/system"
SEARCHES = "tests/planted/searches"
NOT_FOUND = "NOT FOUND"
SEEDS_PER_ROUND = 5
DIRECT_SEEDS_PER_ROUND = 500

# `run()` builds what it needs. It returns a description of the failure, or something false.
Probe = collections.namedtuple("Probe", "name run")


def failure_of(name, done):
    if done.returncode == 0:
        return None
    # A program that has crashed reports no failed case: it is the last one that was started.
    cases = (re.findall(r"^\[  FAILED  \] ([^\s,]+)", done.stdout, re.MULTILINE)[:1]
             or re.findall(r"^\[ RUN      \] (\S+)", done.stdout, re.MULTILINE))
    return f"{name}: {cases[-1]}" if cases else name


def ctest_probe(scratch, name, programs):
    def run():
        scratch.build(*programs)
        return failure_of(name, scratch.run("ctest", "--test-dir", BUILD, "-R", f"^{name}$", "--output-on-failure",
                                            environment={"GTEST_FAIL_FAST": "1"}))
    return Probe(name, run)


def failed_files(summary):
    """The files that the summary of pytest names."""
    return sorted(set(re.findall(r"^(?:FAILED|ERROR) (\S+?\.py)", summary, re.MULTILINE)))


def failing_system_tests(scratch, tier, path):
    """Runs the system tests in `path`, and returns the files with a failure. The selftests are
    omitted: one fails with every mutant, because the original code is missing."""
    scratch.build()
    scratch.output(f"{SYSTEM_TESTS}/setup.sh", "--python")
    done = scratch.run("build/system/venv/bin/pytest", path, f"--build={BUILD}", f"--tier={tier}",
                       "-m", "not selftests", "-q", "--tb=no")
    if done.returncode not in (0, 1):
        raise Error(f"pytest has failed:\n{(done.stdout + done.stderr)[-2000:]}")
    return failed_files(done.stdout)


def system_probe(scratch, tier, path):
    return Probe(path, lambda: ", ".join(failing_system_tests(scratch, tier, path)))


def program_probe(scratch, name, command, environment=None):
    def run():
        scratch.build(command[0])
        return failure_of(name, scratch.run(f"{BUILD}/bin/{command[0]}", *command[1:],
                                            environment={"GTEST_FAIL_FAST": "1"} | (environment or {})))
    return Probe(name, run)


def reports(scratch, arguments, seeds):
    """Runs `glasslog sim ARGUMENTS` with a range of seeds, and returns the report of each seed that has one."""
    scratch.build("glasslog")
    done = scratch.run(GLASSLOG, "sim", *arguments, "--seeds", f"{seeds[0]}..{seeds[-1]}",
                       "--jobs", str(scratch.jobs), "--json")
    if done.returncode == 2:
        raise Error(f"glasslog rejects `sim {' '.join(arguments)}`: {done.stderr[-500:]}")
    return {run["seed"]: run for run in map(json.loads, done.stdout.splitlines()) if "verdict" in run}


def verdicts(scratch, arguments, seeds):
    """The verdicts of the seeds that fail."""
    runs = reports(scratch, arguments, seeds)
    # A run without a report was aborted by a CHECK.
    return {seed: runs[seed]["verdict"] if seed in runs else "CHECK"
            for seed in seeds if seed not in runs or runs[seed].get("code") == 1}


def rule_of(verdict):
    """The name of the violated property. A group of properties, such as ensemble-sound, names it after the time."""
    return re.sub(r"^\S+-sound violated at \S+ (?=[a-z-]+: )", "", verdict).split()[0].rstrip(":")


def most_violated(failed, count=None):
    return ", ".join(rule for rule, _ in collections.Counter(map(rule_of, failed.values())).most_common(count))


def swarm_arguments(swarm):
    return ["run", f"scenarios/regressions/{swarm}-swarm.scenario"]


def swarm_probe(scratch, swarm, seeds):
    def run():
        failed = verdicts(scratch, swarm_arguments(swarm), seeds)
        return failed and f"{swarm}-swarm, seed {min(failed)}: {rule_of(failed[min(failed)])}"
    return Probe(f"{swarm}-swarm from seed {seeds[0]}", run)


def campaign(scratch, swarms, seconds):
    """Rounds of seeds for each swarm in turn. The limit is CPU time, so that the load of the machine
    does not change the result."""
    def used():
        return os.times().children_user + os.times().children_system
    if not swarms or seconds <= 0:
        return
    scratch.build("glasslog")
    deadline = used() + seconds
    for first in itertools.count(1, SEEDS_PER_ROUND):
        for swarm in swarms:
            if used() >= deadline:
                return
            yield swarm_probe(scratch, swarm, range(first, first + SEEDS_PER_ROUND))


def first_failure(probes):
    for probe in probes:
        if failure := probe.run():
            return [failure], [probe]
    return [NOT_FOUND], []


def fast_tests(scratch, room):
    """Those of the room first, long ones last, then the quick system tests. A test whose programs
    are unchanged is omitted."""
    def is_in_room(sources):
        return any(source.is_relative_to(room.tests) for source in sources)
    tests = sorted(scratch.tests(), key=lambda test: (not is_in_room(test[2]), "campaign" in test[1]))
    for name, labels, sources, programs in tests:
        is_wanted = {"fast", "campaign"} & set(labels) or (room.label in labels and is_in_room(sources))
        if is_wanted and any(map(scratch.contains_mutant, programs)):
            yield ctest_probe(scratch, name, programs)
    if any(map(scratch.contains_mutant, ("glasslog", "glasslog-gui"))):
        yield system_probe(scratch, "quick", SYSTEM_TESTS)


def fast_tests_then_campaign(scratch, mutant, options):
    room = rooms.ROOMS[mutant.room]
    cells, probes = first_failure(itertools.chain(fast_tests(scratch, room),
                                                  campaign(scratch, room.swarms, options.campaign)))
    return [mutant.room, mutant.kind, *cells], probes


def all_failing_tests(scratch, _mutant, options):
    scratch.build()
    probes = [ctest_probe(scratch, name, programs) for name, labels, _, programs in scratch.tests()
              if any(re.search(options.labels, label) for label in labels)
              and not re.search(options.without, name)]
    failed = [probe for probe in probes if probe.run()]
    if options.tier != "none":
        failed += [system_probe(scratch, options.tier, file)
                   for file in failing_system_tests(scratch, options.tier, SYSTEM_TESTS)
                   if not re.search(options.without, file)]
    return [", ".join(probe.name for probe in failed) or NOT_FOUND], failed


def storage_tests(scratch, _mutant, options):
    """From the most general test to the most special."""
    rounds = {"RC_PARAMS": f"seed=1 max_success={options.seeds or 50_000} max_size=60"}
    scenario = ["glasslog", "sim", "run", "scenarios/regressions/failed-sync.scenario", "--seeds", "1..20"]
    random_work = ["storage_test", "--gtest_filter=RandomWorkTest.*"]
    return first_failure([program_probe(scratch, "random work", random_work, rounds),
                          program_probe(scratch, "storage_test", ["storage_test"]),
                          program_probe(scratch, "failed-sync.scenario", scenario)])


def direct_properties(model, seeds_default):
    """The finder that counts the failing runs of `glasslog sim direct MODEL`, and shrinks the first."""
    def find(scratch, _mutant, options):
        seeds = range(1, (options.seeds or seeds_default) + 1)
        probe = Probe(f"sim direct {model}", lambda: verdicts(scratch, ["direct", model], seeds))
        failed = probe.run()
        count = f"{len(failed):,} of {len(seeds):,}"
        if not failed:
            return [NOT_FOUND, count, "", ""], []
        shrunk = scratch.run(GLASSLOG, "sim", "direct", model, "--seed", str(min(failed)), "--shrink")
        left = re.search(r"^reduced (\d+) commands to (\d+)", shrunk.stdout + shrunk.stderr, re.MULTILINE)
        return [f"{min(failed):,}", count, most_violated(failed), f"{left[2]} of {left[1]}" if left else ""], [probe]
    return find


def scenario_properties(scratch, mutant, options):
    """Counts the failing runs of the swarm of transactions or of compaction."""
    swarm = "compaction" if "/compaction/" in mutant.file else "transactions"
    seeds = range(1, (options.seeds or 40) + 1)
    probe = Probe(f"{swarm}-swarm", lambda: verdicts(scratch, swarm_arguments(swarm), seeds))
    failed = probe.run()
    return [f"{len(failed)} of {len(seeds)}", most_violated(failed, 2)], [probe] if failed else []


def access(scratch, _mutant, options):
    """Counts the failing runs of the swarm of logins and ACLs."""
    seeds = range(1, (options.seeds or 40) + 1)
    probe = Probe("access-swarm", lambda: verdicts(scratch, swarm_arguments("security/access"), seeds))
    failed = probe.run()
    first = [str(min(failed)), failed[min(failed)]] if failed else ["", ""]
    return [f"{len(failed)} of {len(seeds)}", *first], [probe] if failed else []


def property_probe(scratch, arguments, name, seed_count):
    """The first seed of `glasslog sim ARGUMENTS` that violates this property. Other failures do not count."""
    is_direct = arguments[0] == "direct"
    size = DIRECT_SEEDS_PER_ROUND if is_direct else SEEDS_PER_ROUND

    def violates(report):
        if is_direct:
            return report["code"] == 1 and name in report["verdict"]
        return report["properties"][name]["standing"] == "violated"

    def run():
        for first in range(1, (seed_count or 8 * size) + 1, size):
            runs = reports(scratch, arguments, range(first, first + size))
            if failed := [seed for seed, report in runs.items() if violates(report)]:
                return str(min(failed))
        return None
    return Probe(f"{name} in {arguments[1]}", run)


def named_property(scratch, mutant, options):
    """The mutant's property must find it in the mutant's swarm."""
    probe = property_probe(scratch, swarm_arguments(mutant.room), mutant.kind, options.seeds)
    seed = probe.run()
    return [mutant.kind, mutant.room, seed or NOT_FOUND], [probe] if seed else []


def named_detector(scratch, mutant, options):
    """Each property of the mutant must find it."""
    def search(name):
        if mutant.room.endswith(".scenario"):
            return ["run", f"{SEARCHES}/{mutant.room}"]
        return ["direct", mutant.room, "--watch", name]

    probes = [property_probe(scratch, search(name), name, options.seeds) for name in mutant.kind.split()]
    seeds = [probe.run() for probe in probes]
    return [mutant.kind, mutant.room, " ".join(seed or NOT_FOUND for seed in seeds)], probes if all(seeds) else []


def search_probe(scratch, search, seed_count):
    """Returns the first failing seed, and what it violates."""
    def run_direct():
        for first in range(1, seed_count, DIRECT_SEEDS_PER_ROUND):
            if failed := verdicts(scratch, ["direct", search], range(first, first + DIRECT_SEEDS_PER_ROUND)):
                return [f"{min(failed):,}", rule_of(failed[min(failed)])]
        return None

    def explore():
        scratch.build("glasslog")
        done = scratch.run(GLASSLOG, "sim", "explore", f"scenarios/regressions/{search}.scenario", "--json",
                           "--seeds", str(seed_count), "--jobs", "1", "--first-failure")
        summary = json.loads(done.stdout)
        return summary["failures"] and [f"{summary['runs']:,}", summary["failures"][0]["name"]]
    return Probe(search, explore if search.endswith("-swarm") else run_direct)


def first_failing_run(scratch, mutant, _options):
    for search, seed_count in simulator.SEARCHES[mutant.room]:
        probe = search_probe(scratch, search, seed_count)
        if found := probe.run():
            return [mutant.room, search, *found], [probe]
    return [mutant.room, NOT_FOUND, "", ""], []
