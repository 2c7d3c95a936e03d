// Starts the page, and connects its parts.

import { Card } from "./card.js";
import { Classroom, isInClass } from "./classroom.js";
import { showLibrary, showShare } from "./dialogs.js";
import { button, el, fill, language, set, tr } from "./dom.js";
import { Editor, textLengthMax } from "./editor.js";
import { baseOf, entries, entryOf, expand, nextOf, sandbox, textOf, twinOf } from "./library.js";
import { compile } from "./module.js";
import { Page } from "./page.js";
import { isSandbox } from "./sandbox.js";
import { Search, laterMoments } from "./search.js";
import { linkOf, remember, scenariosIn } from "./share.js";
import { Stage, Timeline } from "./stage.js";
import { Workers } from "./workers.js";

const byId = (id) => document.getElementById(id);

const clockIntervalMs = 120;

class App {
    classroom = null;

    #announcement = "";
    #whenLoaded = null;  // a command
    #clockShownAt = 0;
    #discardedCount = 0;
    #moments = {};  // the text whose faults were tried at later moments, and that search
    #linked = null;  // the text that a reload opens

    constructor(page, workers) {
        this.page = page;
        this.workers = workers;
        this.editor = new Editor(this);
        this.stage = new Stage(page, this.editor);
        this.timeline = new Timeline(page);
        this.card = new Card(this);
        page.onChange = (state) => this.#update(state);
        page.onMove = (state) => this.#draw(state);
        page.onFailure = showFailure;
        language.portuguese = page.portuguese;
        this.#setLanguage(navigator.language.startsWith("pt") ? "pt" : "en");
        addEventListener("keydown", (event) => this.#onKey(event));
        if (isInClass && scenariosIn(location.href).length === 0) this.classroom = new Classroom(this);
        else this.#openAddress();
        addEventListener("hashchange", () => this.isLed || this.#openAddress());
        this.showHeader();
    }

    // The teacher chooses the lesson.
    get isLed() { return this.classroom !== null && !this.classroom.isOver; }

    // Returns why the text cannot be opened; empty if it was.
    open(given) {
        const text = given.replace(/^\ufeff/, "").replaceAll("\r\n", "\n");
        if (text.length > textLengthMax) return tr("The text is too long.");
        if (baseOf(text) && !entryOf(text)) return tr("This page does not have the lesson %1.", baseOf(text));
        const error = this.page.check(expand(text));
        if (error) return error;
        this.page.command(`open\n${text}`);
        this.#begin(null);
        return "";
    }

    // Opens the scenario of a link, as open() does.
    openLink(link) {
        const texts = scenariosIn(link);
        if (texts.some((text) => this.open(text) === "")) return "";
        return texts.length > 0 ? this.open(texts[0]) : tr("This link has no scenario.");
    }

    // Beside the runs so far, so that they can be compared. then: a command for its beginning.
    addRun(name, text, { then = null } = {}) {
        this.page.command(`add ${name}\n${text}`);
        this.#begin(then);
    }

    choose(index) {
        if (this.page.state.is_following) this.classroom.vote(index);
        else this.page.command(`press choice:${index}`);
    }

    // Shows a sentence until the next run.
    announce(text) {
        this.#announcement = text;
        this.page.refresh();
    }

    status(state) { return this.#announcement || (this.classroom?.status(state) ?? ""); }

    // Whether the sandbox would also hold if its faults came a little later; empty for other runs.
    luck({ text, verdict, acts }) {
        if (verdict.is_bad || !acts || !isSandbox(text)) return "";
        if (this.#moments.text !== text) {
            this.#moments.search?.stop();
            this.#moments = { text, search: new Search(this.workers, laterMoments(text), () => this.page.refresh()) };
        }
        const { tried, count, failures, problem } = this.#moments.search;
        if (failures.length > 0) return tr("That was luck: with the same faults a moment later, %1 of %2 runs lose records.", failures.length, tried);
        if (tried < count) return problem || tr("Trying the same faults at other moments…");
        return tr("Nothing is lost, also at %1 other moments.", count);
    }

    // Beside the status of the class, where it is always visible.
    classButton(state) {
        const { classroom } = this;
        if (classroom?.isLost) return button("leave", tr("Go on by myself"), () => classroom.leave());
        const hasOwnRun = classroom?.isFree && (state?.acts || state?.change);
        return hasOwnRun ? button("hand-in", tr("Hand in this run"), () => classroom.handIn(this.page.state)) : null;
    }

    leaveClass() {
        this.page.command("leave");
        if (!this.page.state) this.#openAddress();
    }

    // The buttons below the story.
    nextSteps(state) {
        if (state.is_following) return [];
        const entry = entryOf(state.text);
        const [twin, next] = state.verdict && !this.isLed ? [twinOf(entry), nextOf(entry)] : [];
        const step = (key, label, run) => ({ key, label, run });
        const unlucky = state.verdict && this.#moments.text === state.text && this.#moments.search.failures[0];
        const invites = !this.isLed && entry && (state.verdict ? state.is_changed : entry === entries[0] && state.stop?.number === 1 && !state.is_changed);
        return [
            unlucky && step("unlucky", tr("Show such a run"), () => this.addRun(tr("a moment later"), unlucky.text, { then: "finish" })),
            invites && step("sandbox", tr("Or break a cluster of your own"), () => this.open(sandbox.text)),
            state.heal && !state.verdict && step("heal", tr("Heal my faults"), () => this.page.command(`act ${this.page.state.heal}`)),
            state.is_changed && !state.verdict && step("finish", tr("Skip to the end"), () => this.page.command("finish")),
            state.verdict?.is_bad && isSandbox(state.text) && !this.isLed && step("save-it", tr("Change a setting…"), () => this.stage.show("editor")),
            state.verdict && state.branches > 1 && step("compare", tr("Compare"), () => this.stage.show("comparison")),
            twin && step("twin", tr("Play the twin that goes wrong"), () => this.addRun(tr("twin"), textOf(twin))),
            next && step("next", next.kind === "exercise" ? tr("Next exercise") : tr("Next lesson"), () => this.open(textOf(next))),
        ].filter(Boolean);
    }

    showHeader() {
        const { state } = this.page;
        const title = state?.title || "Glasslog";
        const [other, otherName] = language.code === "pt" ? ["en", "English"] : ["pt", "Português"];
        fill(byId("header"), [title, this.isLed, state !== null], () => [
            !this.isLed && button("lessons", ["☰", el("span", {}, tr("Lessons"))], () => showLibrary(this), { "aria-label": tr("Lessons") }),
            el("h1", {}, title),
            button("language", other.toUpperCase(), () => this.#setLanguage(other), { lang: other, title: otherName }),
            state && !this.isLed && button("share", tr("Share"), () => showShare(this.page.state.text)),
        ]);
        set(document, "title", state?.title ? `${title} — Glasslog` : title);
        const notice = byId("notice");
        if (notice && this.classroom)
            fill(notice, [this.status(null), this.classroom.isLost], () => [el("p", {}, this.status(null)), this.classButton(null)]);
    }

    #begin(command) {
        this.#announcement = "";
        this.#whenLoaded = command;
        this.stage.show("map");
    }

    // An invalid link stays in the address, where it can be repaired.
    #openAddress() {
        const isLink = scenariosIn(location.href).length > 0;
        const error = isLink ? this.openLink(location.href) : "";
        if (!isLink || error) this.open(this.#linked = textOf(entries[0] ?? sandbox));
        if (error) this.announce(tr("The link cannot be opened: %1", error));
    }

    #setLanguage(code) {
        language.code = code;
        document.documentElement.lang = code === "pt" ? "pt-BR" : "en";
        this.page.command(`language ${code}`);
        this.showHeader();
    }

    #onKey(event) {
        const isTyping = event.target.closest("textarea, input:not([type=range]), dialog");
        const isPressing = event.key === " " && event.target.closest("button");
        if (isTyping || isPressing || event.ctrlKey || event.metaKey || event.altKey) return;
        const { state } = this.page;
        const commands = state?.is_following ? {} : { " ": state?.is_moving ? "pause" : "play", PageDown: "next", PageUp: "back" };
        const command = event.key === "Escape" ? "press" : commands[event.key];
        if (!command) return;
        event.preventDefault();
        this.page.command(command);
    }

    // While time passes, only the pictures need each frame.
    #draw(state) {
        this.stage.draw(state);
        if (state.is_moving && performance.now() - this.#clockShownAt < clockIntervalMs) return;
        this.#clockShownAt = performance.now();
        set(this.stage.clock, "textContent", state.clock.text);
        this.timeline.update(state);
    }

    #update(state) {
        if (byId("notice")) byId("main").replaceChildren(this.stage.element, this.timeline.element, this.card.element);
        if (this.#whenLoaded && !state.is_loading) {
            this.page.command(this.#whenLoaded);
            this.#whenLoaded = null;
        }
        this.showHeader();
        this.card.update(state);
        this.stage.update(state, this.isLed || state.task ? "" : isSandbox(state.text) ? tr("Settings") : tr("Text"));
        this.#draw(state);
        this.editor.update(state);
        set(document.body.dataset, "activity", state.is_loading || state.is_branching ? "loading" : state.is_moving ? "playing" : "paused");
        if (state.discarded_count > this.#discardedCount) this.announce(tr("The oldest run was discarded, to save memory."));
        this.#discardedCount = state.discarded_count;
        if (state.text === this.#linked) return;
        this.#linked = state.text;
        if (this.isLed) this.classroom.keep(state.text);
        else remember({}, linkOf(state.text));
    }
}

function showFailure(error) {
    console.error(error);
    byId("main").replaceChildren(el("div", { id: "failure", role: "alert" },
        el("p", {}, tr("Glasslog has stopped: %1", error.message)),
        el("a", { href: location.pathname }, tr("Start again"))));
}

async function start() {
    const module = compile({
        unpacker: byId("unpack").textContent,
        packed: byId("module").textContent,
        size: Number(byId("module").dataset.bytes),
    });
    byId("module").remove();
    const workers = new Workers(module);
    const fonts = [400, 700].map((weight) => document.fonts.load(`${weight} 13px "Glasslog Sans"`));
    const page = await Page.of(await module, workers, expand);
    await Promise.allSettled(fonts);
    new App(page, workers);
}

start().catch(showFailure);
