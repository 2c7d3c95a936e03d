#!/usr/bin/env node
// The commands of tests/determinism_test.cpp, run by the WebAssembly module of the page:
//
//   determinism_test --hashes SEEDS              a line for each scenario and seed: NAME SEED HASH
//   determinism_test --trace NAME SEED FILE      writes the trace of one of those runs
"use strict";

const fs = require("node:fs");
const path = require("node:path");
const { root, simulatorOf } = require("./simulator.js");

const scenarios = path.join(root, "scenarios");

function scenarioNames() {
    return ["lessons", "regressions"].flatMap((folder) =>
        fs.readdirSync(path.join(scenarios, folder))
            .filter((name) => name.endsWith(".scenario"))
            .sort()
            .map((name) => `${folder}/${name}`));
}

async function main([verb, ...words]) {
    const { run } = await simulatorOf(path.join(root, "build/wasm/bin/page.html"));
    const textOf = (name) => fs.readFileSync(path.join(scenarios, name), "utf8");
    if (verb === "--hashes" && words.length === 1) {
        for (const name of scenarioNames()) {
            for (let seed = 1; seed <= Number(words[0]); ++seed)
                console.log(name, seed, run(textOf(name), seed).report.hash);
        }
    } else if (verb === "--trace" && words.length === 3) {
        fs.writeFileSync(words[2], run(textOf(words[0]), words[1], true).trace);
    } else {
        throw new Error("usage: determinism_test --hashes SEEDS | --trace NAME SEED FILE");
    }
}

main(process.argv.slice(2)).catch((error) => {
    console.error(error);
    process.exitCode = 1;
});
