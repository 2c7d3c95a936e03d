// A class: the real window under Xvfb, driven by keys, and two phones in a browser.
"use strict";

const assert = require("node:assert/strict");
const { execFileSync, spawn } = require("node:child_process");
const { once } = require("node:events");
const fs = require("node:fs");
const net = require("node:net");
const os = require("node:os");
const path = require("node:path");
const { test } = require("node:test");
const { Student, launch, root } = require("./browser.js");

async function firstLine(stream) { return (await once(stream, "data"))[0].toString().trim(); }

// Returns the address of the class, and a function that presses a key in the window with this title.
async function startTeacher(context) {
    const home = fs.mkdtempSync(path.join(os.tmpdir(), "glasslog-class-"));
    const screen = spawn("Xvfb", ["-displayfd", "1", "-screen", "0", "1366x768x24", "-noreset"], { stdio: ["ignore", "pipe", "ignore"] });
    const env = { ...process.env, DISPLAY: `:${await firstLine(screen.stdout)}`, QT_QPA_PLATFORM: "xcb", XDG_CONFIG_HOME: home };
    const options = [path.join(root, "tests/gui/stories/leader-crash.scenario"), "--stop", "2", "--lang", "en", "--class"];
    const window = spawn(path.join(root, "build/release/bin/glasslog-gui"), options, { env, stdio: ["ignore", "pipe", "ignore"] });
    context.after(() => {
        window.kill();
        screen.kill();
        fs.rmSync(home, { recursive: true });
    });
    const address = new URL(/http:\S+/.exec(await firstLine(window.stdout))[0]);
    address.hostname = "127.0.0.1";
    const press = (key, title = "— Glasslog") => execFileSync("xdotool",
        ["search", "--sync", "--onlyvisible", "--name", title.replace("—", ".*"), "windowfocus", "--sync", "sleep", "0.3", "key", "--window", "0", key], { env });
    return { address: address.href, press };
}

test("phones follow, answer, play on their own, and see the branch of one of them", { timeout: 300_000 }, async (context) => {
    const { address, press } = await startTeacher(context);
    const browser = await launch();
    context.after(() => browser.close());
    const [ana, bia] = [await Student.at(browser, address), await Student.at(browser, address)];

    await ana.tap("choice:0");
    await ana.waitForText(".status", "Your answer was counted");
    await ana.look("class-question");
    await ana.tab.reload();
    await ana.waitForText(".status", "Your answer was counted");
    await ana.tap("choice:1");
    await ana.tab.waitForSelector('[data-key="choice:1"][aria-pressed="true"]');
    await bia.tap("choice:1");
    await bia.waitForText(".status", "Your answer was counted");
    assert.doesNotMatch(await bia.text(".question"), /\d/);

    press("r");
    await bia.waitForText('[data-key="choice:1"]', "✓");
    await bia.waitForText('[data-key="choice:1"]', "2");
    assert.match(await bia.text('[data-key="choice:0"]'), /0$/);
    await bia.look("class-tally");

    press("e");
    await ana.waitForText(".status", "Your turn");
    await ana.rest();
    await ana.tap("tab:map");
    await ana.tap(await ana.keyOf("broker b1"));
    await ana.tap("power-loss b1");
    await ana.tab.waitForSelector('[data-key="hand-in"]');
    await ana.tab.reload();
    await ana.tap("hand-in");
    await ana.waitForText(".status", "The teacher has your run");
    await ana.look("class-free");

    press("i");
    press("Return", "Branches of the class");
    await bia.tab.waitForSelector('#timeline [aria-label*="power-loss b1"]');
    await bia.look("class-branch");

    press("shift+q");
    await bia.waitForText(".status", "The class has ended");
    assert.ok(await bia.has("screens"));
    for (const student of [ana, bia]) await student.leave();
});

test("a phone repeats a vote that the network has lost, and can leave a class that has ended", { timeout: 300_000 }, async (context) => {
    const { address, press } = await startTeacher(context);
    const url = new URL(address);
    const port = url.port;
    const links = [];
    const proxy = net.createServer((near) => {
        const far = net.connect(port, "127.0.0.1");
        for (const socket of [near, far]) socket.on("error", () => near.destroy());
        links.push([near.pipe(far), far.pipe(near)]);
    }).listen(0, "127.0.0.1");
    const dropAllBytes = () => links.flat().forEach((socket) => socket.unpipe());
    await once(proxy, "listening");
    url.port = proxy.address().port;
    const browser = await launch();
    context.after(() => browser.close().then(() => proxy.close()).then(() => links.flat().forEach((socket) => socket.destroy())));
    const student = await Student.at(browser, url.href);

    dropAllBytes();
    await student.tap("choice:2");
    await student.tab.waitForSelector('[data-key="choice:2"][aria-pressed="true"]');

    dropAllBytes();
    press("shift+q");
    await student.tap("leave");
    await student.tap("screens");
    await student.control("build");
});
