// The page loses no work: across reloads, visits, links and tabs, and when the browser refuses its storage.
"use strict";

const assert = require("node:assert/strict");
const fs = require("node:fs");
const path = require("node:path");
const { after, before, test } = require("node:test");
const { Student, laptop, launch, linkTo, pageAddress, uprightPhone } = require("./browser.js");

const workshop = `${pageAddress}#workshop`;
const theirs = `scenario "Theirs"
stage records
cluster brokers 1
topic news
load shop produce news rate 0/s
`;

let browser;
before(async () => { browser = await launch(); });
after(() => browser.close());

function asStudent(name, address, size, action) {
    test(name, async () => {
        const student = await Student.at(browser, address, size);
        try {
            await action(student);
        } finally {
            await student.leave();
        }
    });
}

const stored = (student) => student.tab.evaluate(() => Object.values(localStorage).join("\n"));
const valueOf = async (student, id) => (await student.control(id)).evaluate((element) => element.value);

// While the run catches up, gestures are refused.
async function use(student, id) {
    await student.tab.waitForSelector(`[data-id="${id}"]:not([aria-disabled="true"])`);
    await student.press(id);
}

async function send(student, value) {
    await student.fill("value/shop", value);
    await use(student, "send/shop");
}

async function reload(student) {
    await student.tab.bringToFront();
    await student.tab.reload();
    await student.rest();
}

// Returns the scenario of the run on the stage.
async function shown(student) {
    await student.press("script");
    const text = await valueOf(student, "editor");
    await student.press("sheet/close");
    return text;
}

async function openRecent(student, title) {
    await student.press("document");
    await student.press(await student.idOf(new RegExp(`^${title}$`)));
}

async function openFile(student, name, content) {
    const file = path.join(student.downloads, name);
    fs.writeFileSync(file, content);
    await student.press("document");
    await student.press("document/open");
    await (await student.tab.waitForSelector("#file")).uploadFile(file);
}

async function finishLesson(student) {
    await student.tab.bringToFront();
    await student.control("stop/1");
    await student.press(await student.tab.$$eval('[data-id^="stop/"]', (stops) => stops.at(-1).dataset.id));
    await student.idOf(/^Next lesson$/);
}

asStudent("the next visit and a reload in a lesson both find the user's cluster", workshop, uprightPhone, async (student) => {
    await send(student, "monday");

    const nextDay = await student.inNewTab(pageAddress);
    await nextDay.press("build");
    await send(nextDay, "tuesday");
    await nextDay.open(linkTo("from acks\n"));
    await reload(nextDay);
    await nextDay.press("back");
    await nextDay.press("tab/1");

    assert.match(await shown(nextDay), /monday[^]*tuesday/);
    await nextDay.look("saved");
});

asStudent("a change of another person's link leaves the user's cluster in Recent", workshop, laptop, async (student) => {
    await send(student, "mine");

    await student.open(linkTo(theirs));
    await send(student, "visited");
    await reload(student);

    assert.match(await shown(student), /topic news[^]*visited/);
    await student.press("document");
    await student.look("recent");
    await student.press("document/recent/0");
    assert.match(await shown(student), /mine/);
});

asStudent("a file opens although it is too long for a link", workshop, laptop, async (student) => {
    await openFile(student, "long.scenario", theirs + "# a line of the teacher's notes\n".repeat(4000));

    await student.tab.waitForFunction(() => document.title.startsWith("Theirs"));
});

asStudent("a file beyond the limit is refused, also if its line ends take it there", workshop, laptop, async (student) => {
    await openFile(student, "huge.scenario", theirs + "#\r\n".repeat(1_500_000));

    await student.tab.waitForFunction(() => document.body.textContent.includes("The text is too long."));
    assert.doesNotMatch(await stored(student), /topic news/);
});

asStudent("two tabs each keep their work", workshop, laptop, async (student) => {
    await send(student, "left");
    const second = await student.inNewTab(workshop);
    await send(second, "right");

    await reload(student);
    assert.doesNotMatch(await shown(student), /right/);
    await send(student, "again");
    await reload(second);

    assert.match(await shown(second), /^(?![^]*again)[^]*right/);
    assert.match(await stored(second), /left.*\n.*again/);
});

asStudent("a reload keeps both branches, and redo", workshop, laptop, async (student) => {
    await send(student, "original");
    await student.tab.waitForSelector('[data-id^="tile/"]');
    const line = await (await student.control("time")).boundingBox();
    await student.touch(line.x + 2, line.y + line.height / 2);
    await student.waitForText("#screens [role=status]", "This is the past");
    await send(student, "other");
    await use(student, "add-broker");
    await use(student, "undo");

    await reload(student);

    await student.choose("redo");
    assert.match(await shown(student), /^(?![^]*original)[^]*other[^]*add broker/);
    await student.choose("branch/0");
    assert.match(await shown(student), /original/);
});

asStudent("a copy has what the stage shows, and neither a draft nor a picture", workshop, laptop, async (student) => {
    await student.press("script");
    await (await student.control("editor")).type("# unfinished\n");
    assert.match(await valueOf(student, "editor"), /unfinished/);
    await student.press("sheet/close");
    await use(student, "add-broker");
    await openFile(student, "picture.png", await student.tab.screenshot({ clip: { x: 0, y: 0, width: 40, height: 40 } }));
    await student.waitForText("#screens [role=status]", "not a scenario");

    await student.choose("save");

    const text = fs.readFileSync(await student.downloaded("my-cluster.scenario"), "utf8");
    assert.match(text, /add broker b2/);
    assert.doesNotMatch(text, /unfinished|PNG/);
    await reload(student);
    assert.match(await valueOf(student, "editor"), /unfinished/);
});

asStudent("a file and a recent cluster stay open after a reload, and in the next visit", workshop, laptop, async (student) => {
    await send(student, "mine");

    await openFile(student, "theirs.scenario", theirs);
    await student.idOf(/^Document: Theirs/);
    await reload(student);
    assert.match(await shown(student), /topic news/);

    await openRecent(student, "My cluster");
    await reload(student);
    assert.match(await shown(student), /mine/);
    assert.match(await shown(await student.inNewTab(workshop)), /mine/);
});

asStudent("a browser that refuses its storage gets a warning, and a question before a reload", null, uprightPhone, async (student) => {
    await student.tab.evaluateOnNewDocument(() => {
        const refuse = () => { throw new DOMException("denied", "SecurityError"); };
        for (const name of ["localStorage", "sessionStorage"]) Object.defineProperty(window, name, { get: refuse });
    });
    await student.open(workshop);

    await use(student, "add-broker");

    await student.waitForText("#screens [role=status]", "Your work is not saved: this browser refuses");
    await student.look("not-saved");
    const asked = new Promise((resolve) => student.tab.once("dialog", resolve));
    await student.tab.evaluate(() => void setTimeout(() => location.reload()));
    assert.equal((await asked).type(), "beforeunload");
    await (await asked).dismiss();
    await student.control("switch/b2");
});

asStudent("two lessons that are finished in two tabs both have their marks", linkTo("from what-is-a-log\n"), laptop, async (student) => {
    const second = await student.inNewTab(linkTo("from restaurant\n"));

    await finishLesson(student);
    await finishLesson(second);

    assert.equal(await second.tab.evaluate(() => localStorage.getItem("glasslog/finished")), "restaurant what-is-a-log");
});

asStudent("the answer that is saved is the selected one, and not the last that ran", linkTo("from exercises/one-copy\n"), laptop, async (student) => {
    for (const id of ["stop/4", "choice/0", "continue", "stop/4", "choice/2"]) await student.press(id);

    await student.press("save");
    await student.press("answer/save");

    const answer = fs.readFileSync(await student.downloaded("one-copy.scenario"), "utf8");
    assert.equal(answer, "from exercises/one-copy\nchange orders replicas 3\n");
});

asStudent("the cluster that version 1.0 has stored opens, with its draft", pageAddress, laptop, async (student) => {
    await student.tab.evaluate((scenario) => {
        localStorage.setItem("glasslog/workshop", scenario);
        localStorage.setItem("glasslog/workshop-draft", "cluster half written");
    }, `${theirs}branch at 2s send shop key "ana" value "pão"\n`);

    await student.press("build");

    assert.equal(await valueOf(student, "editor"), "cluster half written");
    await student.press("editor/discard");
    assert.match(await valueOf(student, "editor"), /topic news[^]*pão/);
});
