// The simulator of a page, without a browser: its module, unpacked and called by the page's own script.
"use strict";

const fs = require("node:fs");
const path = require("node:path");

const root = path.join(__dirname, "../../..");

// Returns {entries, run}. run(text, seed) returns the report of `glasslog sim run --json`, with the
// trace if it is wanted. The template of the page has no entries.
async function simulatorOf(file) {
    const { Instance, compile } = await import(path.join(root, "gui/page/web/module.js"));
    const page = fs.readFileSync(file, "utf8");
    const part = (id) => new RegExp(`id="${id}"[^>]*>([^<]*)`).exec(page)[1];
    const size = Number(/data-bytes="(\d+)"/.exec(page)[1]);
    let parts = [];
    const trace = (at, count) => parts.push(instance.bytesAt(at, count).slice());
    const instance = await Instance.of(await compile({ unpacker: part("unpack"), packed: part("module"), size }), { trace });
    const run = (text, seed = -1, hasTrace = false) => {
        parts = [];
        const simulation = instance.call("begin", text, BigInt(seed), hasTrace);
        if (simulation === 0 || !instance.call("finish", text, simulation)) throw new Error(instance.reply);
        return { report: JSON.parse(instance.reply), trace: Buffer.concat(parts) };
    };
    return { entries: part("scenarios").startsWith("[") ? JSON.parse(part("scenarios")) : [], run };
}

module.exports = { root, simulatorOf };
