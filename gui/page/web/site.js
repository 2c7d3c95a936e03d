// Shows either the screens of gui/app or the layout Debug, and keeps the browser's address and its
// Back button in step with them:
//
//   (nothing)         the start and the course
//   #workshop         the workshop, as the user has left it
//   #cluster          the screen of a real cluster
//   #s=from+NAME      a lesson, a twin or an exercise
//   #s=TEXT           a scenario: as a lesson or in the workshop if it is staged, or else in the layout Debug

import { isInClass } from "./debug/classroom.js";
import { Debug } from "./debug/debug.js";
import { showFailure } from "./dialogs.js";
import { language, set, tr } from "./dom.js";
import { baseOf, entryNamed, entryOf, expand, textLengthMax, textOf } from "./library.js";
import { Screens } from "./screens/screens.js";
import { bareAddress, linkOf, remember, scenariosIn, visit } from "./share.js";

const plainText = (text) => text.replace(/^\ufeff/, "").replaceAll("\r\n", "\n");

export class Site {
    #address = null;       // that of the screen; null in the layout Debug
    #sharedLink = null;    // that of a scenario outside the course, until the user changes or leaves it
    #sharedScreen = null;  // the screen that shows it; null until the next frame
    #isRestoring = false;  // the address leads, so nothing is added to the history
    #hasRestarted = false;

    constructor(module, player, workers) {
        this.player = player;
        this.screens = new Screens(module, this);
        this.debug = new Debug(player, workers, this);
        document.body.append(this.screens.element, this.debug.element);
    }

    async start() {
        await this.screens.start();
        if (isInClass && scenariosIn(location.href).length === 0) {
            this.#setDebug(true);
            this.debug.joinClass();
        } else {
            this.openAddress();
        }
        addEventListener("popstate", () => this.debug.isLed || this.openAddress());
        addEventListener("beforeunload", (event) => this.screens.frame?.has_unsaved_work && event.preventDefault());
        addEventListener("paste", (event) => this.#onPaste(event));
    }

    // Returns why the text cannot be opened; empty if it was.
    open(given, { isDebug = false } = {}) {
        const text = plainText(given);
        const entry = entryOf(text);
        if (text.length > textLengthMax) return tr("The text is too long.");
        if (baseOf(text) && !entry) return tr("This page does not have the lesson %1.", baseOf(text));
        const { error, isStaged } = this.player.check(expand(text));
        if (error) return error;
        const isInCourse = entry && text.trim() === textOf(entry).trim() && entryNamed(entry.name.replace(/^twins\//, ""));
        if (isDebug || !isStaged) this.showDebug(text);
        else if (isInCourse) this.showScreens("open_lesson", entry.name);
        else this.#showShared(text);
        return "";
    }

    // Opens a file or a pasted text, which may be a link. The workshop's editor shows an error at its line.
    openText(given) {
        if (given === null) return this.#say(tr("This cannot be opened: %1", tr("The text is too long.")));
        const text = plainText(given);
        const isLink = /^\s*\S+#\S+\s*$/.test(text);
        const isForWorkshop = !isLink && !baseOf(text);
        if (isForWorkshop) return this.showScreens("open_scenario", text);
        const error = isLink ? this.#openLink(text) : this.open(text);
        if (error) this.#say(tr("This cannot be opened: %1", error));
    }

    // An invalid link stays in the address, where it can be repaired.
    openAddress() {
        const { href, hash } = location;
        this.#isRestoring = true;
        this.#sharedLink = null;
        const isLink = scenariosIn(href).length > 0;
        const error = isLink ? this.#openLink(href, { isDebug: history.state?.isDebug }) : "";
        if (!isLink || error) this.showScreens({ "#workshop": "open_workshop", "#cluster": "open_cluster" }[hash] ?? "open_start");
        this.#isRestoring = false;
        if (!error) return;
        remember({}, href);
        this.#say(tr("The link cannot be opened: %1", error));
    }

    // `then` is a command of the Player for the beginning of the run.
    showDebug(text, then = null) {
        this.#setDebug(true);
        this.#go({ isDebug: true }, linkOf(text));
        this.debug.open(text, then);
    }

    // `opening` names a function of gui/page/screens_module.cpp. Without it, the last screen returns.
    showScreens(opening = null, text = null) {
        if (opening) this.screens.act(opening, text);
        this.#setDebug(false);
    }

    // --- what the screens report

    onFrame(frame) {
        set(document, "title", frame.title);
        this.#sharedScreen ??= frame.screen;
        if (frame.screen !== this.#sharedScreen || frame.lesson) this.#sharedLink = null;
        const address = this.#addressOf(frame);
        if (address !== this.#address) this.#go({ isDebug: false }, address);
        this.#address = address;
    }

    // The tab has a document now, and a reload continues with that instead of the link.
    onDocument() {
        if (this.#sharedLink === null || this.#sharedScreen !== "workshop" || this.debug.isShown) return;
        this.#sharedLink = null;
        remember({}, this.#address = this.#addressOf(this.screens.frame));
    }

    onAppearance({ language: code, is_dark: isDark, colors }) {
        const root = document.documentElement;
        language.code = code.slice(0, 2);
        root.lang = code.replace("_", "-");
        root.style.colorScheme = isDark ? "dark" : "light";
        for (const [name, color] of Object.entries(colors)) root.style.setProperty(`--${name}`, color);
        document.querySelector("meta[name=theme-color]").content = colors.card;
        this.debug.setAppearance(isDark);
    }

    // The stored scenario may fail again, so only the first restart happens without asking.
    onFailure(error) {
        const restart = async (opening) => {
            await this.screens.start();
            this.showScreens(opening);
        };
        if (this.#hasRestarted) {
            return showFailure(error, [
                [tr("Go on from the last change"), () => restart("open_workshop")],
                [tr("Begin a new cluster"), () => restart("open_new_workshop")],
                [tr("Go to the course"), () => restart("open_start")],
            ]);
        }
        this.#hasRestarted = true;
        restart(this.screens.frame?.screen === "workshop" ? "open_workshop" : "open_start")
            .then(() => this.#say(tr("The simulation had stopped, perhaps for lack of memory. It was started again.")), showFailure);
    }

    #addressOf({ screen, lesson }) {
        if (lesson) return linkOf(textOf(entryNamed(lesson)));
        return screen === "start" ? bareAddress() : this.#sharedLink ?? `${bareAddress()}#${screen}`;
    }

    #showShared(text) {
        this.#sharedLink = linkOf(text);
        this.#sharedScreen = null;
        this.showScreens("open_link", expand(text));
    }

    #openLink(link, options) {
        const texts = scenariosIn(link);
        if (texts.some((text) => this.open(text, options) === "")) return "";
        return texts.length > 0 ? this.open(texts[0]) : tr("This link has no scenario.");
    }

    #setDebug(isDebug) {
        this.#address = isDebug || this.#isRestoring ? null : this.#address;
        this.debug.setShown(isDebug);
        this.screens.setShown(!isDebug);
    }

    #go(state, address) { (this.#isRestoring || address === location.href ? remember : visit)(state, address); }

    #say(sentence) {
        if (this.debug.isShown) this.debug.announce(sentence);
        else this.screens.act("notify", sentence);
    }

    // Any other text on the clipboard must not replace the user's workshop.
    #onPaste(event) {
        const text = event.clipboardData.getData("text");
        if (event.target.closest?.("input, textarea") || this.debug.isLed || text.length > textLengthMax) return;
        if (scenariosIn(text).length > 0 || baseOf(text) || /^cluster /m.test(text)) this.openText(text);
    }
}
