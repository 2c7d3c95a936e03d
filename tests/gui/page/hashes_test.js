// The page and `glasslog sim run` give the same report, with the same hash of all events.
"use strict";

const assert = require("node:assert/strict");
const { spawnSync } = require("node:child_process");
const fs = require("node:fs");
const path = require("node:path");
const { test } = require("node:test");
const { glasslog } = require("./browser.js");
const { root, simulatorOf } = require("./simulator.js");

const loaded = simulatorOf(path.join(root, "build/glasslog.html"));
const seedCount = process.env.GLASSLOG_FULL ? 200 : 10;

function nativeReport(file, ...options) {
    return JSON.parse(spawnSync(glasslog, ["sim", "run", file, "--json", ...options]).stdout);
}

test("every lesson, twin and exercise", async (context) => {
    const { entries, run } = await loaded;
    assert.ok(entries.length >= 94);
    for (const { name, text } of entries)
        assert.deepEqual(run(text, -1, true).report, nativeReport(path.join(root, `scenarios/lessons/${name}.scenario`)), name);
    context.diagnostic(`${entries.length} equal reports`);
});

test(`${seedCount} seeds of three brokers with random faults`, async () => {
    const { run } = await loaded;
    const file = path.join(root, "scenarios/regressions/replication-swarm.scenario");
    for (let seed = 1; seed <= seedCount; ++seed)
        assert.deepEqual(run(fs.readFileSync(file, "utf8"), seed).report, nativeReport(file, `--seed=${seed}`));
});
