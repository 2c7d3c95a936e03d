// The layout Debug in a browser, used by touch and by keyboard. Each test ends with the checks that no
// request has left the page and that there was no error; each look() runs axe-core.
"use strict";

const assert = require("node:assert/strict");
const { execFileSync, spawnSync } = require("node:child_process");
const { once } = require("node:events");
const fs = require("node:fs");
const http = require("node:http");
const os = require("node:os");
const path = require("node:path");
const { after, before, test } = require("node:test");
const { Student, file, glasslog, laptop, launch, linkTo, phone, tablet } = require("./browser.js");

const sizes = process.env.GLASSLOG_FULL ? [phone, tablet, laptop] : [phone];
const scratch = fs.mkdtempSync(path.join(os.tmpdir(), "glasslog-page-"));

// With acks=1 and slow followers, a crash of the leader b3 loses records.
const risky = `scenario "Risky"
focus    orders-0
seed     1
cluster  brokers 3 controllers 1 replica.lag.time.max.ms=2000 broker.session.timeout.ms=3000 broker.heartbeat.interval.ms=500
net      latency 150ms..200ms
topic    orders partitions 1 replicas 3
load     p1 produce orders rate 20/s acks=1
load     reader consume orders
always   acked-records-kept
expect   lost(p1) == 0
end      at 20s
`;
const chaos = "chaos    from 6s to 16s { crash 0.1/s ..3s, cut 0.1/s ..3s, pause 0.1/s ..3s } on brokers\n";
const crashAt = (ms) => `${risky}branch at ${ms}ms crash b3\n`;

let browser;
before(async () => { browser = await launch(); });
after(async () => {
    await browser.close();
    fs.rmSync(scratch, { recursive: true });
});

function asStudent(name, text, size, action) {
    test(`${name} (${size.width}x${size.height})`, async () => {
        const student = await Student.at(browser, linkTo(text), size);
        if (text.startsWith("from ")) await student.reopenInDebug();
        await action(student);
        await student.leave();
    });
}

function written(name, content) {
    fs.writeFileSync(path.join(scratch, name), content);
    return path.join(scratch, name);
}

// press: "tap" or "type".
async function playToTheEnd(student, press, name) {
    for (let stop = 1; !(await student.text(".verdict")).includes("✓"); ++stop) {
        assert.ok(stop < 20, "the lesson does not end");
        if (await student.has("choice:0")) await student[press]("choice:0");
        await student.look(`${name}-${stop}`);
        await student[press]("main");
        if (await student.tab.$('#debug[data-activity="playing"]')) await student[press]("skip");
        await student.rest();
    }
    await student.look(`${name}-end`);
}

function losingRun() {
    const runs = Array.from({ length: 40 }, (_, i) => crashAt(8000 + 50 * i));
    const losing = runs.find((text) => spawnSync(glasslog, ["sim", "run", written("x.scenario", text)]).status === 1);
    assert.ok(losing, "no crash of b3 loses a record");
    return losing;
}

async function replaceInEditor(student, old, text) {
    await student.tab.focus("#source");
    await student.tab.$eval("#source", (input, part) => input.setSelectionRange(input.value.indexOf(part), input.value.indexOf(part) + part.length), old);
    await student.tab.keyboard.type(text);
}

async function finish(student) {
    await student.tab.waitForSelector('#debug[data-activity="playing"]');
    await student.tap("skip");
    await student.rest();
}

test("the file has at most 5 MB", () => assert.ok(fs.statSync(file).size <= 5_000_000));

for (const size of sizes) {
    asStudent("a lesson is played to its end by touch", "from leader-crash\n", size, async (student) => {
        await playToTheEnd(student, "tap", "touch");
        await student.tap("twin");
        await student.rest();
        assert.match(await student.text("#debug h1"), /^Variant/);
    });

    asStudent("a lesson is played to its end by keyboard, in Portuguese", "from group-sharing\n", size === phone && sizes.length === 1 ? laptop : size, async (student) => {
        await student.type("language");
        await playToTheEnd(student, "type", "keyboard");
        assert.equal(await student.text('[data-key="next"]'), "Próxima aula");
    });

    asStudent("a record is lost, explained, and saved by another setting", risky, size, async (student) => {
        await student.slide(0.4);
        await student.tap(await student.keyOf("broker b3"));
        await student.look("node");
        await student.tap("close");
        await student.open(linkTo(losingRun()));
        await student.slide(1);
        assert.match(await student.text(".verdict"), /acknowledged records? (was|were) lost[^]*before the next leader had a copy/);
        await student.look("lost");
        await student.tap("why");
        assert.match(await student.text(".causes"), /b3: goes down[^]*b3: orders-0 truncated/);
        await student.look("why");
        await student.tap("tab:diagram");
        await student.look("diagram");
        await student.tap("close");
        await student.tap("tab:editor");
        await replaceInEditor(student, "acks=1", "acks=all idempotent");
        await student.tap("run");
        await finish(student);
        assert.match(await student.text(".verdict"), /^✓/);
        await student.look("saved");
        await student.tap("compare");
        await student.look("comparison");
    });

    asStudent("an exercise judges each offer, and the grader agrees", "from exercises/stalled-link\n", size, async (student) => {
        await student.look("exercise");
        if (size === phone) await student.tap("offers");
        await student.look("offers");
        await student.tap("offer:0");
        await student.waitForText(".verdict", "✕");
        await student.look("exercise-wrong");
        if (size === phone) await student.tap("offers");
        await student.tap("offer:1");
        await student.waitForText(".verdict", "✓ Solved");
        await student.look("exercise-solved");
        const answers = fs.mkdtempSync(path.join(scratch, "answers"));
        fs.writeFileSync(path.join(answers, "ana.txt"), await student.tab.evaluate(() => location.href));
        assert.match(execFileSync(glasslog, ["sim", "course", "grade", answers], { stdio: "pipe" }).toString(), /ana.txt,stalled-link,p1 acks=all,passed/);
    });
}

asStudent("a branch is shared as lines, a link and a QR code, and runs natively", "from acks\n", phone, async (student) => {
    await student.slide(0.275);
    await student.tap("tab:map");
    await student.tap(await student.keyOf("broker b1"));
    await student.tap("crash b1");
    await finish(student);
    const [lost] = /\d+/.exec(await student.text(".outcome"));
    await student.tap("share");
    await student.look("share");
    const [lines, link] = await student.tab.evaluate(() => ["lines", "link"].map((id) => document.getElementById(id).value));
    assert.match(lines, /^from acks\nbranch +at \d+ms crash b1\n$/);
    await (await student.tab.$("#code-image")).screenshot({ path: path.join(scratch, "code.png") });
    assert.equal(execFileSync("zbarimg", ["--raw", "-q", "--nodbus", path.join(scratch, "code.png")]).toString().trim(), link);
    const native = spawnSync(glasslog, ["sim", "run", written("link.scenario", link)]).stdout.toString();
    assert.match(native, new RegExp(`${lost} of \\d+ acked records`));
    await student.tab.reload();
    await student.rest();
    await student.slide(1);
    assert.match(await student.text(".outcome"), new RegExp(`✕ ${lost} acknowledged`));
});

asStudent("an error of the text is shown at its line", risky, phone, async (student) => {
    await student.tap("tab:editor");
    await student.tab.focus("#source");
    await student.tab.$eval("#source", (input) => input.setSelectionRange(input.value.length, input.value.length));
    await student.tab.keyboard.type("at 5s crsh b1");
    assert.match(await student.text("#error"), /^Line 12: .*did you mean 'crash'/);
    assert.equal(await student.text("#numbers .bad"), "12");
    await student.tap("error");
    await student.look("error");
});

asStudent("the search for a seed opens a run that fails", risky + chaos, phone, async (student) => {
    await student.tap("tab:editor");
    await student.tap("seeds");
    await student.tab.waitForFunction(() => /, [1-9]\d* fail/.test(document.getElementById("error").innerText));
    await student.look("seeds");
    await student.tap("seeds");
    await finish(student);
    assert.match(await student.text(".status"), /Seed \d+ has the fewest faults/);
    assert.match(await student.text(".verdict"), /^✕/);
});

asStudent("a run without acknowledgements does not count as saved", crashAt(8000).replace("acks=1", "acks=0"), phone, async (student) => {
    await student.slide(1);
    await student.waitForText(".verdict", "are missing");
});

asStudent("blank lines and signs that a messenger has added do not harm a link", "\n".repeat(60) + "scenario \"Mine\"\ncluster brokers 1\n).", phone, async (student) => {
    assert.equal(await student.text("#debug h1"), "Mine");
});

asStudent("an edit that was not yet run is kept during a fault", risky, laptop, async (student) => {
    await student.tap("tab:editor");
    await replaceInEditor(student, "acks=1", "acks=all");
    await student.tap("tab:map");
    await student.tap(await student.keyOf("broker b1"));
    await student.tap("crash b1");
    await finish(student);
    await student.tap("tab:editor");
    assert.match(await student.tab.$eval("#source", (input) => input.value), /acks=all[^]*crash b1\n$/);
});

asStudent("a short screen has room for the map", "from leader-crash\n", { width: 568, height: 260 }, async (student) => {
    assert.ok(await student.tab.$eval("#panes", (panes) => panes.clientHeight) > 200);
});

test("it starts on a web server that names a wrong charset", async (context) => {
    const server = http.createServer((request, response) =>
        response.setHeader("Content-Type", "text/html; charset=iso-8859-1").end(fs.readFileSync(file))).listen(0, "127.0.0.1");
    context.after(() => server.close());
    await once(server, "listening");
    const student = await Student.at(browser, `http://127.0.0.1:${server.address().port}/`);
    await student.control("build");
    await student.leave();
});

asStudent("a run that is too large ends with a message", "cluster brokers 1\ntopic t\nload p produce t rate 1000/s linger 0ms\nend at 100000s\n", phone, async (student) => {
    await student.waitForText(".status", "too large for a browser");
    await student.open(linkTo(risky));
    assert.equal(await student.text(".status"), "");
});
