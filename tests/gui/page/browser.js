// Opens the page in a headless browser, and uses it as a student does. GLASSLOG_PAGE names the file,
// GLASSLOG_BINARY the program that it is compared with, GLASSLOG_BROWSER the browser (chromium or firefox),
// GLASSLOG_PICTURES a directory for screenshots, and GLASSLOG_WAIT_MS how long to wait for an element.
"use strict";

const assert = require("node:assert/strict");
const { execFileSync } = require("node:child_process");
const fs = require("node:fs");
const os = require("node:os");
const path = require("node:path");
const { pathToFileURL } = require("node:url");
const puppeteer = require("puppeteer-core");

const root = path.join(__dirname, "../../..");
const file = process.env.GLASSLOG_PAGE ?? path.join(root, "build/glasslog.html");
const glasslog = process.env.GLASSLOG_BINARY ?? path.join(root, "build/release/bin/glasslog");
const browserName = process.env.GLASSLOG_BROWSER ?? "chromium";
const waitMaxMs = Number(process.env.GLASSLOG_WAIT_MS ?? 120_000);

const resting = '#debug[data-activity="paused"]:not([hidden]), #screens[data-activity]:not([hidden])';

const phone = { width: 360, height: 740 };
const uprightPhone = { width: 390, height: 844 };
const tablet = { width: 768, height: 1024 };
const laptop = { width: 1280, height: 720 };

function launch() {
    const isFirefox = browserName === "firefox";
    const executablePath = execFileSync("sh", ["-c", `command -v ${isFirefox ? "firefox-esr || command -v firefox" : "chromium"}`]).toString().trim();
    const args = ["--disable-gpu", "--disable-quic", "--disable-component-update", ...(process.getuid() === 0 ? ["--no-sandbox"] : [])];
    return puppeteer.launch({ browser: isFirefox ? "firefox" : "chrome", executablePath, args: isFirefox ? [] : args, timeout: waitMaxMs });
}

const pageAddress = `${pathToFileURL(file)}`;
const linkTo = (text) => `${pageAddress}#${new URLSearchParams({ s: text })}`;

class Student {
    requests = []; // the requests that leave the page
    errors = [];

    // address: a link, or null to open it later.
    static async at(browser, address, size = phone) {
        const student = new Student();
        student.size = size;
        student.downloads = fs.mkdtempSync(path.join(os.tmpdir(), "glasslog-downloads-"));
        student.context = await browser.createBrowserContext({ downloadBehavior: { policy: "allow", downloadPath: student.downloads } });
        return student.#openTab(address);
    }

    // The same student in a new tab, which shares localStorage with this one.
    inNewTab(address) { return Object.assign(new Student(), this).#openTab(address); }

    async #openTab(address) {
        const { size } = this;
        const tab = this.tab = await this.context.newPage();
        tab.setDefaultTimeout(waitMaxMs);
        await tab.setViewport({ ...size, deviceScaleFactor: size.width < 400 ? 2 : 1, ...(browserName === "chromium" && { hasTouch: true, isMobile: size !== laptop }) });
        tab.on("request", (request) => {
            const isInside = /^(data|blob):/.test(request.url()) || request.isNavigationRequest();
            if (!isInside) this.requests.push(request.url());
        });
        tab.on("pageerror", (error) => this.errors.push(error.message));
        tab.on("console", (message) => message.type() === "error" && this.errors.push(message.text()));
        if (address) await this.open(address);
        return this;
    }

    async open(address) {
        await this.tab.goto(address);
        await this.rest();
    }

    // Shows the scenario of the address in the layout Debug, even if it is staged.
    async reopenInDebug() {
        await this.tab.evaluate(() => history.replaceState({ isDebug: true }, ""));
        await this.tab.reload();
        await this.rest();
    }

    async leave() {
        await this.context.close();
        fs.rmSync(this.downloads, { recursive: true });
        assert.deepEqual(this.errors, []);
        assert.deepEqual(this.requests, []);
    }

    frames() {
        return this.tab.evaluate(async () => {
            for (let i = 0; i < 4; ++i) await new Promise(requestAnimationFrame);
        });
    }

    // Waits until the layout Debug is paused, or until a screen is shown.
    async rest() {
        do {
            await this.tab.waitForSelector(resting);
            await this.frames();
        } while (await this.tab.evaluate((selector) => !document.querySelector(selector), resting));
    }

    has(key) {
        return this.tab.evaluate((selector) => document.querySelector(selector)?.checkVisibility() ?? false, `[data-key="${key}"]`);
    }

    text(selector) { return this.tab.$eval(selector, (element) => element.innerText); }

    waitForText(selector, part) {
        return this.tab.waitForFunction((s, p) => document.querySelector(s)?.innerText.includes(p), {}, selector, part);
    }

    // Touches the middle of a button, or of an object of a picture.
    async tap(key) {
        const selector = `[data-key="${key}"]`;
        await this.tab.waitForFunction((s) => [...document.querySelectorAll(s)].some((one) => one.checkVisibility()), {}, selector);
        const { x, y } = await this.tab.evaluate((s) => {
            const element = [...document.querySelectorAll(s)].findLast((one) => one.checkVisibility());
            element.scrollIntoView({ block: "nearest" });
            const box = element.getBoundingClientRect();
            return { x: box.x + box.width / 2, y: box.y + Math.min(box.height / 2, 14) };
        }, selector);
        await this.touch(x, y);
    }

    // Firefox rejects the size that Puppeteer gives to a finger.
    async touch(x, y) {
        const actions = [{ type: "pointerMove", x: Math.round(x), y: Math.round(y) }, { type: "pointerDown", button: 0 }, { type: "pointerUp", button: 0 }];
        const finger = { type: "pointer", id: "finger", parameters: { pointerType: "touch" }, actions };
        if (browserName === "firefox") await this.tab.mainFrame().browsingContext.performActions([finger]);
        else await this.tab.touchscreen.tap(x, y);
        await this.frames();
    }

    // part: of the slider, from 0 to 1.
    async slide(part) {
        const box = await (await this.tab.$("#slider")).boundingBox();
        await this.touch(box.x + 12 + (box.width - 24) * part, box.y + box.height / 2);
        await this.rest();
    }

    // Tab or Shift+Tab until the button has the focus, then Enter.
    async type(key) {
        const positionOf = (selector) => document.activeElement.compareDocumentPosition(document.querySelector(selector));
        const precedes = 2;  // Node.DOCUMENT_POSITION_PRECEDING
        for (let count = 0, position; (position = await this.tab.evaluate(positionOf, `[data-key="${key}"]`)) !== 0; ++count) {
            assert.ok(count < 100, `Tab does not reach ${key}`);
            if (position & precedes) await this.tab.keyboard.down("Shift");
            await this.tab.keyboard.press("Tab");
            if (position & precedes) await this.tab.keyboard.up("Shift");
        }
        await this.tab.keyboard.press("Enter");
        await this.frames();
    }

    // The key of the object on the map with this name: "broker b1".
    keyOf(name) { return this.tab.$eval(`#map [aria-label="${name}"]`, (element) => element.dataset.key); }

    // --- the screens. `id` is that of a gui::Control.

    // Waits for a control, and returns its element.
    control(id) { return this.tab.waitForSelector(`#screens:not([hidden]) [data-id="${id}"]`); }

    // Waits for a control whose name matches, and returns its id.
    async idOf(pattern) {
        const find = (source) => [...document.querySelectorAll("#screens [data-id]")]
            .find((one) => new RegExp(source).test(one.getAttribute("aria-label") ?? one.textContent))?.dataset.id;
        return (await this.tab.waitForFunction(find, {}, pattern.source)).jsonValue();
    }

    // Scrolls to a control, and returns its middle as soon as it stands still.
    async reach(id) {
        const middleOf = (element) => {
            element.scrollIntoView({ block: "nearest" });
            const { x, y, width, height } = element.getBoundingClientRect();
            return { x: x + width / 2, y: y + height / 2 };
        };
        for (let before = null; ;) {
            const middle = await (await this.control(id)).evaluate(middleOf);
            if (middle.x === before?.x && middle.y === before.y) return middle;
            before = middle;
            await new Promise((resolve) => setTimeout(resolve, 250));
        }
    }

    async press(id) {
        const { x, y } = await this.reach(id);
        await this.touch(x, y);
    }

    // Replaces the text of a field.
    async fill(id, text) {
        await this.press(id);
        await this.tab.keyboard.type(text);
    }

    async choose(menuEntry) {
        await this.press("menu");
        await this.press(`menu/${menuEntry}`);
    }

    // Waits for a download, and returns its path.
    async downloaded(name) {
        const saved = path.join(this.downloads, name);
        for (const end = Date.now() + waitMaxMs; !fs.existsSync(saved);) {
            assert.ok(Date.now() < end, `${name} is not saved`);
            await new Promise((resolve) => setTimeout(resolve, 100));
        }
        return saved;
    }

    // Checks the page with axe-core, and keeps a picture of it.
    async look(name) {
        await this.frames();
        const pictures = process.env.GLASSLOG_PICTURES;
        if (pictures) await this.tab.screenshot({ path: path.join(pictures, `${browserName}-${this.size.width}-${name}.png`) });
        if (!await this.tab.evaluate(() => "axe" in window)) await this.tab.evaluate(fs.readFileSync(require.resolve("axe-core/axe.min.js"), "utf8"));
        const found = await this.tab.evaluate(async () => {
            const { violations } = await axe.run({ preload: false });
            const wide = document.documentElement.scrollWidth > innerWidth ? ["the page is wider than the screen"] : [];
            return [...wide, ...violations.map(({ id, nodes }) => `${id}: ${nodes.map((node) => node.html).join(" ")}`)];
        });
        assert.deepEqual(found, [], name);
    }
}

module.exports = { Student, browserName, file, glasslog, laptop, launch, linkTo, pageAddress, phone, root, tablet, uprightPhone };
