// The layout Debug: it plays any scenario with all its details, and follows a teacher who uses that layout.

import { showFailure, showShare } from "../dialogs.js";
import { button, el, fill, language, set, tr } from "../dom.js";
import { entryOf, nextOf, textOf, twinOf } from "../library.js";
import { linkOf, remember } from "../share.js";
import { Card } from "./card.js";
import { Classroom } from "./classroom.js";
import { Editor } from "./editor.js";
import { Stage, Timeline } from "./stage.js";

const clockIntervalMs = 120;

// `site` is the object of site.js.
export class Debug {
    classroom = null;

    #announcement = "";
    #whenLoaded = null;  // a command
    #clockShownAt = 0;
    #discardedCount = 0;
    #linked = null;    // the text that a reload opens
    #finished = null;  // the entry that was last reported as finished

    constructor(player, workers, site) {
        this.player = player;
        this.workers = workers;
        this.site = site;
        this.editor = new Editor(this);
        this.stage = new Stage(player, this.editor);
        this.timeline = new Timeline(player);
        this.card = new Card(this);
        this.header = el("header");
        this.notice = el("div", { id: "notice", role: "status" });
        this.run = el("main", { id: "run" }, this.notice);
        this.element = el("div", { id: "debug", hidden: true }, this.header, this.run);
        player.onChange = (state) => this.isShown && this.#update(state);
        player.onMove = (state) => this.#draw(state);
        player.onFailure = showFailure;
        addEventListener("keydown", (event) => this.isShown && this.#onKey(event));
    }

    get isShown() { return !this.element.hidden; }

    // The teacher chooses the lesson.
    get isLed() { return this.classroom !== null && !this.classroom.isOver; }

    setShown(isShown) {
        this.element.hidden = !isShown;
        this.player.command(isShown ? "" : "pause");
        this.showHeader();
    }

    setAppearance(isDark) {
        this.player.command(`theme ${isDark ? "dark" : "light"}`);
        this.player.command(`language ${language.code}`);
        this.showHeader();
    }

    // `then` is a command for the beginning of the run.
    open(text, then) {
        this.player.command(`open\n${text}`);
        this.#begin(then);
    }

    // Adds it beside the runs so far, so that they can be compared.
    addRun(name, text, then = null) {
        this.player.command(`add ${name}\n${text}`);
        this.#begin(then);
    }

    choose(index) {
        if (this.player.state.is_following) this.classroom.vote(index);
        else this.player.command(`press choice:${index}`);
    }

    // Shows a sentence until the next run.
    announce(text) {
        this.#announcement = text;
        this.player.refresh();
    }

    status(state) { return this.#announcement || (this.classroom?.status(state) ?? ""); }

    joinClass() {
        this.classroom = new Classroom(this);
        this.showHeader();
    }

    // Beside the status of the class, where it is always visible.
    classButton(state) {
        const { classroom } = this;
        if (classroom?.isLost) return button("leave", tr("Go on by myself"), () => classroom.leave());
        const hasOwnRun = classroom?.isFree && (state?.acts || state?.change);
        return hasOwnRun ? button("hand-in", tr("Hand in this run"), () => classroom.handIn(this.player.state)) : null;
    }

    leaveClass() {
        this.player.command("leave");
        if (this.player.state) return;
        this.site.openAddress();
        this.site.screens.act("notify", this.status(null));
    }

    // The buttons below the story.
    nextSteps(state) {
        if (state.is_following) return [];
        const entry = entryOf(state.text);
        const isFree = state.verdict && !this.isLed;
        const [twin, next] = isFree ? [twinOf(entry), nextOf(entry)] : [];
        const step = (key, label, run) => ({ key, label, run });
        return [
            isFree && entry && state.is_changed && step("workshop", tr("Or break a cluster of your own"), () => this.site.showScreens("open_workshop")),
            state.heal && !state.verdict && step("heal", tr("Heal my faults"), () => this.player.command(`act ${this.player.state.heal}`)),
            state.is_changed && !state.verdict && step("finish", tr("Skip to the end"), () => this.player.command("finish")),
            state.verdict && state.branches > 1 && step("compare", tr("Compare"), () => this.stage.show("comparison")),
            twin && step("twin", tr("Play the twin that goes wrong"), () => this.addRun(tr("twin"), textOf(twin))),
            next && step("next", next.kind === "exercise" ? tr("Next exercise") : tr("Next lesson"), () => this.site.open(textOf(next))),
        ].filter(Boolean);
    }

    showHeader() {
        if (!this.isShown) return;
        const { player: { state }, site } = this;
        const title = state?.title || "Glasslog";
        const [other, otherName] = language.code === "pt" ? ["en", "English"] : ["pt", "Português"];
        const back = { workshop: tr("Workshop"), lesson: tr("Lesson") }[site.screens.frame?.screen] ?? tr("Course");
        fill(this.header, [title, back, this.isLed, state !== null], () => [
            !this.isLed && button("screens", `‹ ${back}`, () => site.showScreens()),
            el("h1", {}, title),
            button("language", other.toUpperCase(), () => site.screens.act("set_language", other), { lang: other, title: otherName }),
            state && !this.isLed && button("share", tr("Share"), () => showShare(this.player.state.text)),
        ]);
        set(document, "title", state?.title ? `${title} — Glasslog` : title);
        if (this.notice.isConnected && this.classroom)
            fill(this.notice, [this.status(null), this.classroom.isLost], () => [el("p", {}, this.status(null)), this.classButton(null)]);
    }

    #begin(command) {
        this.#announcement = "";
        this.#whenLoaded = command;
        this.element.dataset.activity = "loading";
        this.stage.show("map");
    }

    #onKey(event) {
        const isTyping = event.target.closest("textarea, input:not([type=range]), dialog");
        const isPressing = event.key === " " && event.target.closest("button");
        if (isTyping || isPressing || event.defaultPrevented || event.ctrlKey || event.metaKey || event.altKey) return;
        const { state } = this.player;
        const commands = state?.is_following ? {} : { " ": state?.is_moving ? "pause" : "play", PageDown: "next", PageUp: "back" };
        const command = event.key === "Escape" ? "press" : commands[event.key];
        if (!command) return;
        event.preventDefault();
        this.player.command(command);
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
        if (this.notice.isConnected) this.run.replaceChildren(this.stage.element, this.timeline.element, this.card.element);
        if (this.#whenLoaded && !state.is_loading) {
            this.player.command(this.#whenLoaded);
            this.#whenLoaded = null;
        }
        this.showHeader();
        this.card.update(state);
        this.stage.update(state, !this.isLed && !state.task);
        this.#draw(state);
        this.editor.update(state);
        set(this.element.dataset, "activity", state.is_loading || state.is_branching ? "loading" : state.is_moving ? "playing" : "paused");
        if (state.discarded_count > this.#discardedCount) this.announce(tr("The oldest run was discarded, to save memory."));
        this.#discardedCount = state.discarded_count;
        if (state.is_finished) this.#reportFinished(entryOf(state.text));
        if (state.text === this.#linked) return;
        this.#linked = state.text;
        if (this.isLed) this.classroom.keep(state.text);
        else remember({ isDebug: true }, linkOf(state.text));
    }

    #reportFinished(entry) {
        if (entry && entry.kind !== "twin" && entry !== this.#finished) this.site.screens.act("mark_finished", entry.name);
        this.#finished = entry;
    }
}
