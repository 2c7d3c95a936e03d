// Measures the page in Chromium, as a phone with a processor that is six times slower, against the
// goals of tests/results/page.tsv. Usage: node measure.js [MINUTES of the memory test, default 10]
"use strict";

const fs = require("node:fs");
const { Student, launch, linkTo, pageAddress, root } = require("./browser.js");

const slowdown = Number(process.env.GLASSLOG_SLOWDOWN ?? 6);
const lessons = ["power-loss", "group-sharing", "leader-crash", "acks"];
const repeats = 3;
const busyWorkshop = `stage replicas
cluster brokers 3 controllers 1
topic orders partitions 3 replicas 3
load shop produce orders rate 2/s keys ana, bia, caio
load reader consume orders group billing
`;

// These lessons are not staged, so they open in the layout Debug.
const linkToStory = (name) => linkTo(fs.readFileSync(`${root}/tests/gui/stories/${name}.scenario`, "utf8"));

const median = (numbers) => [...numbers].sort((a, b) => a - b)[Math.floor(numbers.length / 2)];

// Runs in the page. Chromium slows down only the main thread, so a worker waits before each message
// for five times as long as it has worked.
function prepare(factor) {
    const slow = `{
        let since = 0;
        const post = self.postMessage;
        addEventListener("message", () => { since = performance.now(); });
        self.postMessage = (...args) => {
            const until = since + (performance.now() - since) * ${factor};
            while (performance.now() < until);
            post(...args);
            since = performance.now();
        };
    }`;
    const Plain = Blob;
    window.Blob = function (parts, options) { return new Plain([slow, ...parts], options); };
    window.changes = [];
    new MutationObserver(([{ target }]) => changes.push([target.dataset.activity, performance.now()]))
        .observe(document, { subtree: true, attributeFilter: ["data-activity"] });
}

async function slowStudent(browser, address) {
    const student = await Student.at(browser, null);
    await student.tab.evaluateOnNewDocument(prepare, slowdown);
    await student.tab.emulateCPUThrottling(slowdown);
    await student.open(address);
    return student;
}

async function framesPerSecond(student) {
    await student.tap("main");
    const rate = await student.tab.evaluate(async () => {
        const begin = await new Promise(requestAnimationFrame);
        let [count, now] = [0, begin];
        for (; now - begin < 4000 && document.getElementById("debug").dataset.activity === "playing"; ++count) now = await new Promise(requestAnimationFrame);
        return 1000 * count / (now - begin);
    });
    if (await student.tab.evaluate(() => document.getElementById("debug").dataset.activity === "playing")) await student.tap("main");
    return rate;
}

// From the tap on "Crash" to the first picture of the branch. The student takes a second to choose.
async function branchMs(student, part) {
    await student.slide(part);
    await student.tap("tab:map");
    await student.tap(await student.tab.$eval('#map [aria-label^="broker"]', (element) => element.dataset.key));
    await new Promise((resolve) => setTimeout(resolve, 1000));
    return student.tab.evaluate(async () => {
        const begin = performance.now();
        document.querySelector(".actions button").click();
        while (document.getElementById("debug").dataset.activity !== "playing") await new Promise(requestAnimationFrame);
        return performance.now() - begin;
    });
}

async function measureLesson(browser, lesson) {
    const student = await slowStudent(browser, linkToStory(lesson));
    const first = await student.tab.evaluate(() => changes.find(([activity]) => activity === "paused")[1]);
    const rate = await framesPerSecond(student);
    const branch = await branchMs(student, 0.4);
    await student.leave();
    return [first, rate, branch];
}

// The third figure is the time from a gesture to its frame.
async function measureScreen(browser, address, id) {
    const student = await slowStudent(browser, address);
    const first = await student.tab.evaluate(() => changes[0][1]);
    const rate = await student.tab.evaluate(async () => {
        const begin = await new Promise(requestAnimationFrame);
        let [count, now] = [0, begin];
        for (; now - begin < 8000; ++count) now = await new Promise(requestAnimationFrame);
        return 1000 * count / (now - begin);
    });
    const gesture = await (await student.control(id)).evaluate(async (control) => {
        const begin = performance.now();
        control.click();
        await new Promise(requestAnimationFrame);
        return performance.now() - begin;
    });
    await student.leave();
    return [first, rate, gesture];
}

// The private memory of the tab's process: module, workers, script and pictures.
async function memoryMb(browser) {
    const { processInfo } = await (await browser.target().createCDPSession()).send("SystemInfo.getProcessInfo");
    const sizes = processInfo.filter(({ type }) => type === "renderer").map(({ id }) =>
        Number(/RssAnon:\s+(\d+)/.exec(require("node:fs").readFileSync(`/proc/${id}/status`, "utf8"))[1]) / 1024);
    return Math.max(...sizes);
}

// A branch every few seconds, in the lesson with the most events.
async function measureMemory(browser, minutes) {
    const student = await slowStudent(browser, linkToStory("acks"));
    let [count, most] = [0, 0];
    for (const end = Date.now() + minutes * 60_000; Date.now() < end; ++count) {
        await branchMs(student, 0.7 - 0.4 * (count % 20) / 20);
        await new Promise((resolve) => setTimeout(resolve, 3000));
        most = Math.max(most, await memoryMb(browser));
    }
    console.log(`\nmemory after ${minutes} minutes and ${count} branches: ${(await memoryMb(browser)).toFixed(0)} MB, at most ${most.toFixed(0)} MB (goal: 200 MB)`);
    await student.leave();
}

async function main(minutes = 10) {
    const browser = await launch();
    try {
        console.log(`slowed down ${slowdown} times, 360x740, median of ${repeats}\n`);
        console.log("| screen or lesson | first picture (goal: 2000 ms) | frames a second (50) | gesture or branch (200 ms) |\n|---|---|---|---|");
        const rows = [
            ["start", () => measureScreen(browser, pageAddress, "build")],
            ["workshop", () => measureScreen(browser, linkTo(busyWorkshop), "add-broker")],
            ...lessons.map((lesson) => [lesson, () => measureLesson(browser, lesson)]),
        ];
        for (const [name, measure] of rows) {
            const runs = [];
            for (let i = 0; i < repeats; ++i) runs.push(await measure());
            console.log(`| ${[name, ...[0, 1, 2].map((i) => median(runs.map((run) => run[i])).toFixed(0))].join(" | ")} |`);
        }
        if (Number(minutes) > 0) await measureMemory(browser, Number(minutes));
    } finally {
        await browser.close();
    }
}

main(...process.argv.slice(2));
