// The start, the lesson and the workshop in a browser. Each test ends with the checks that no request
// has left the page and that there was no error; each look() runs axe-core.
"use strict";

const assert = require("node:assert/strict");
const { spawnSync } = require("node:child_process");
const fs = require("node:fs");
const path = require("node:path");
const { after, before, test } = require("node:test");
const { Student, browserName, file, glasslog, laptop, launch, linkTo, pageAddress, uprightPhone } = require("./browser.js");
const { simulatorOf } = require("./simulator.js");

const workshop = `${pageAddress}#workshop`;
const reading = `stage records
cluster brokers 1 group.initial.rebalance.delay.ms=0
topic orders
load shop produce orders rate 10/s count 4
load reader consume orders group billing
`;

let browser;
before(async () => { browser = await launch(); });
after(() => browser.close());

function asStudent(name, address, size, action) {
    test(`${name} (${size.width}x${size.height})`, async (context) => {
        const student = await Student.at(browser, address, size);
        try {
            await action(student, context);
        } finally {
            await student.leave();
        }
    });
}

const hashOf = (student) => student.tab.evaluate(() => location.hash);
const focusOf = (student) => student.tab.evaluate(() => document.activeElement.dataset.id);
const valueOf = async (student, id) => (await student.control(id)).evaluate((element) => element.value);
const settle = (student) => student.tab.waitForSelector('#screens[data-activity="resting"]');

async function scenarioOf(student) {
    await student.press("script");
    const text = await valueOf(student, "editor");
    await student.press("sheet/close");
    return text;
}

// Returns the broker that the stage shows as the leader of the partition.
async function leaderOf(student, partition) {
    const find = (name) => document.querySelector(`[data-id^="replica/"][data-id$="/${name}"][aria-description$="leader"]`)?.dataset.id;
    return (await (await student.tab.waitForFunction(find, {}, partition)).jsonValue()).split("/")[1];
}

async function tabTo(student, id) {
    await student.control(id);
    for (let count = 0; await focusOf(student) !== id; ++count) {
        assert.ok(count < 150, `Tab does not reach ${id}`);
        await student.tab.keyboard.press("Tab");
    }
}

asStudent("a cluster is built, the leader of a key is switched off, and the saved run has the native hash", pageAddress, uprightPhone, async (student) => {
    await student.look("start");
    await student.press("build");
    await student.look("workshop");
    for (const id of ["add-broker", "add-broker", "partitions/higher", "partitions/higher", "replicas/higher", "replicas/higher", "add-group"])
        await student.press(id);
    await student.fill("key/shop", "bia");
    await student.look("typing");
    const [, partition] = /partition (\d)/.exec(await (await student.control("choice/shop")).evaluate((choice) => choice.textContent));
    await student.press("send/shop");
    await student.tab.waitForSelector(`[data-id^="tile/"][data-id*="orders-${partition}"][aria-label*="bia"]`);
    const leader = await leaderOf(student, `orders-${partition}`);
    await student.press(`switch/${leader}`);
    await student.tab.waitForSelector(`[data-id="switch/${leader}"][aria-checked="false"]`);
    await student.look("switched-off");

    await student.press("document");
    await student.press("document/rename");
    await student.fill("document/title", "A leader fails");
    await student.look("document");
    await student.press("document/title/apply");
    await student.choose("save");
    const saved = await student.downloaded("a-leader-fails.scenario");
    const text = fs.readFileSync(saved, "utf8");
    assert.match(text, /^scenario "A leader fails"\n/);
    assert.match(text, new RegExp(`add broker b3[^]*grow orders to 3[^]*group [^]*send shop key "bia"[^]*crash ${leader}`));
    const native = JSON.parse(spawnSync(glasslog, ["sim", "run", saved, "--json"]).stdout);
    assert.equal((await simulatorOf(file)).run(text).report.hash, native.hash);
});

asStudent("the keyboard builds, sends and undoes", pageAddress, laptop, async (student) => {
    const { keyboard } = student.tab;
    await student.look("start");
    await tabTo(student, "build");
    await keyboard.press("Enter");
    await tabTo(student, "value/shop");
    await keyboard.type("pão de queijo");
    await keyboard.press("Enter");
    await tabTo(student, "add-broker");
    await keyboard.press("Space");
    await student.control("switch/b2");
    await student.look("keyboard");
    assert.match(await scenarioOf(student), /send shop .*pão de queijo"\n.*add broker b2\n(?!.*add broker)/);

    await keyboard.down("Control");
    await keyboard.press("z");
    await keyboard.up("Control");

    await student.tab.waitForSelector('[data-id="switch/b2"]', { hidden: true });
});

asStudent("Ctrl+S saves the scenario while the user types", workshop, laptop, async (student) => {
    const { keyboard } = student.tab;
    await tabTo(student, "value/shop");

    await keyboard.down("Control");
    await keyboard.press("s");
    await keyboard.up("Control");

    assert.match(fs.readFileSync(await student.downloaded("my-cluster.scenario"), "utf8"), /shop produce orders/);
});

asStudent("a finger drags a bookmark back", linkTo(reading), uprightPhone, async (student, context) => {
    if (browserName === "firefox") return context.skip("Firefox rejects the finger of Puppeteer");
    const id = "bookmark/billing/orders-0";
    await student.tab.waitForSelector(`[data-id="${id}"][aria-valuetext="offset 4"]`);
    const { x, y } = await student.reach(id);

    const finger = await student.tab.touchscreen.touchStart(x, y);
    for (const by of [20, 60, 100]) await finger.move(x - by, y + by / 10);
    await finger.end();

    assert.match(await scenarioOf(student), /seek billing orders-0 to [0-3]/);
});

asStudent("there are no frames while nothing moves", workshop, uprightPhone, async (student) => {
    await student.press("play");
    await settle(student);

    const count = await student.tab.evaluate(async () => {
        let requests = 0;
        const request = requestAnimationFrame;
        window.requestAnimationFrame = (callback) => ++requests && request(callback);
        await new Promise((resolve) => setTimeout(resolve, 1500));
        return requests;
    });

    assert.equal(count, 0);
});

asStudent("the first lesson is played to its end, and counts as finished after a reload", pageAddress, uprightPhone, async (student) => {
    await student.press("first-lesson");
    assert.equal(await hashOf(student), "#s=from+what-is-a-log%0A");
    for (let stop = 1; !await student.tab.$('[data-id="continue"][aria-label="Next lesson"]'); ++stop) {
        assert.ok(stop < 20, "the lesson does not end");
        await settle(student);
        await student.look(`lesson-${stop}`);
        if (await student.tab.$('[data-id="choice/0"]')) await student.press("choice/0");
        await student.press("continue");
        await settle(student);
    }

    await student.open(pageAddress);
    await student.press("part/1");

    await student.tab.waitForSelector('[data-id="lesson/what-is-a-log"][aria-description^="finished"]');
    await student.look("course");
});

asStudent("a link without a final line break opens the lesson of the course", `${pageAddress}#s=from+acks`, laptop, async (student) => {
    await student.control("continue");

    assert.equal(await hashOf(student), "#s=from+acks%0A");
});

asStudent("a lesson in the layout Debug counts as finished, and Back returns to the course", pageAddress, laptop, async (student) => {
    await student.fill("search", "acks");
    await student.press("lesson/acks");
    await student.choose("debug");
    await student.tab.waitForSelector("#debug:not([hidden])");
    await student.rest();
    await student.slide(1);
    await student.look("debug");

    await student.tab.goBack();

    await student.tab.waitForSelector('#screens:not([hidden]) [data-id="lesson/acks"][aria-description^="finished"]');
    assert.equal(await hashOf(student), "");
    await student.tab.goForward();
    await student.tap("screens");
    await student.control("search");
});

asStudent("a shared link opens in the workshop, and a reload keeps the changes", linkTo(reading), laptop, async (student) => {
    await student.press("add-broker");
    await student.control("switch/b2");
    assert.equal(await hashOf(student), "#workshop");
    await student.tab.reload();
    await student.control("switch/b2");

    await student.choose("share");
    await student.look("workshop-share");
    const friend = await Student.at(browser, await student.tab.$eval("#link", (link) => link.value), uprightPhone);

    await friend.control("switch/b2");
    await friend.choose("debug");
    await friend.tap("screens");
    await friend.control("switch/b2");
    await friend.leave();
});

asStudent("a file with an error opens in the editor, at its line", workshop, laptop, async (student) => {
    const broken = path.join(student.downloads, "broken.scenario");
    fs.writeFileSync(broken, `${reading}at 1s crsh b1\n`);
    await student.choose("open");
    await (await student.tab.waitForSelector("#file")).uploadFile(broken);

    await student.idOf(/^Line 6: .*'crash'/);
    assert.equal(await student.tab.$eval(".lines .wrong", (line) => line.textContent), "at 1s crsh b1");
    await student.look("editor");
    await student.press("editor");
    await (await student.control("editor")).evaluate((area) => area.setSelectionRange(area.value.length - 6, area.value.length - 6));
    await student.tab.keyboard.type("a");
    await student.press("editor/run");
    await student.tab.waitForSelector('[data-id="switch/b1"][aria-checked="false"]');
});

asStudent("the picture is exported as a PNG file", linkTo(reading), laptop, async (student) => {
    await student.control("node/shop");
    await student.choose("export");

    const picture = fs.readFileSync(await student.downloaded("glasslog.png"));

    assert.deepEqual([picture.toString("latin1", 1, 4), picture.readUInt32BE(16)], ["PNG", 2 * 1366]);
});

asStudent("the colours follow the system until the user chooses, and Debug follows the language", pageAddress, laptop, async (student) => {
    const waitForScheme = (scheme) => student.tab.waitForFunction((wanted) => document.documentElement.style.colorScheme === wanted, {}, scheme);
    for (const value of browserName === "chromium" ? ["dark", "light"] : []) {
        await student.tab.emulateMediaFeatures([{ name: "prefers-color-scheme", value }]);
        await waitForScheme(value);
    }
    await student.press("menu");
    await student.press(await student.idOf(/Colours: Dark/));
    await student.press("menu/language/1");
    await student.look("dark");

    await student.open(linkTo("from acks\n"));
    await student.reopenInDebug();

    await waitForScheme("dark");
    await student.waitForText('[data-key="share"]', "Compartilhar");
    await student.rest();
    await student.look("dark-debug");
});

asStudent("an invalid link is reported on the start screen", linkTo("cluster <img src=x>\n"), uprightPhone, async (student) => {
    await student.waitForText("#screens [role=status]", "The link cannot be opened");
    await student.control("build");
    assert.match(await hashOf(student), /^#s=cluster/);
});

// An exception in an imported function ends the module's call just as a trap does.
asStudent("the workshop goes on from its last change after the module has failed", workshop, laptop, async (student) => {
    const failOnce = () => student.tab.evaluate(() => {
        const { decode } = TextDecoder.prototype;
        TextDecoder.prototype.decode = () => {
            TextDecoder.prototype.decode = decode;
            throw new WebAssembly.RuntimeError("out of memory");
        };
        document.querySelector('[data-id="play"]').click();
    });
    await student.press("add-broker");
    await student.control("switch/b2");

    await failOnce();
    await student.waitForText("#screens [role=status]", "It was started again");
    await student.control("switch/b2");
    await failOnce();
    await student.look("failure");
    await student.tap("recover:1");

    await student.tab.waitForSelector('[data-id="switch/b2"]', { hidden: true });
    await student.control("switch/b1");
    assert.equal(student.errors.splice(0).length, 1);
});
