// The texts beside the picture: the story with its question, an exercise, the verdict, or the
// selected object; and the buttons that move the time.

import { showDialog } from "../dialogs.js";
import { button, el, fill, roomyScreen, set, tr } from "../dom.js";

// Indexes of gui::speeds.
const speeds = [[3, "1/100"], [6, "1/10"], [8, "1/2"], [9, "1"], [11, "5"]];

const letterOf = (index) => String.fromCharCode(65 + index);

// `debug` is the object of debug.js.
export class Card {
    #selected = null;
    #suggestion = {};

    constructor(debug) {
        this.debug = debug;
        this.player = debug.player;
        const part = (name, attributes) => (this[name] = el("div", { class: name, ...attributes }));
        this.story = el("div", {}, 
            part("verdict", { "aria-live": "polite" }), part("exercise"), part("narration", { "aria-live": "polite" }), part("question"), part("next"));
        this.selection = el("div", {}, part("heading"), part("actions"), part("causes"), part("facts"));
        this.text = el("div", { id: "text", tabindex: 0, role: "group" }, this.story, this.selection);
        this.element = el("div", { id: "card" }, this.text, part("status", { role: "status" }), part("controls"));
    }

    update(state) {
        const { selection } = state;
        const status = state.problem || this.debug.status(state);
        const classButton = this.debug.classButton(state);
        fill(this.status, [status, classButton?.dataset.key], () => [
            status && el("p", { class: state.problem ? "bad" : "note" }, status), classButton,
        ]);
        set(this.text, "ariaLabel", tr("Lesson"));
        set(this.story, "hidden", selection !== null);
        set(this.selection, "hidden", selection === null);
        set(this.element, "className", selection || state.question || state.task || state.verdict ? "tall" : "");
        if (selection) this.#showSelection(selection);
        else this.#showStory(state);
        this.#showControls(state);
        this.#moveFocus(selection?.id ?? null);
    }

    #press(key, label, command, attributes) {
        return button(key, label, () => this.player.command(command), attributes);
    }

    // A keyboard user continues at the selected object's buttons, and afterwards at the main button.
    #moveFocus(selected) {
        if (selected === this.#selected) return;
        this.#selected = selected;
        this.text.scrollTop = 0;
        if (selected) this.text.focus({ preventScroll: true });
        else this.controls.querySelector(".main")?.focus({ preventScroll: true });
    }

    #showStory(state) {
        const { stop, verdict, task, is_changed: isChanged } = state;
        const question = verdict ? null : this.debug.classroom?.withVotes(state.question) ?? state.question;
        const isNarrated = stop !== null && !isChanged && !verdict;
        const hint = isNarrated || task || state.is_loading ? "" : this.#hint(state);
        const isNew = fill(this.narration, [isNarrated && stop, hint], () => [
            isNarrated && el("p", { class: "said" }, el("span", { class: "count" }, `${stop.number}/${stop.count}`), stop.text),
            hint && el("p", {}, hint),
        ]);
        if (isNew) this.text.scrollTop = 0;
        fill(this.question, question, () => question && this.#questionOf(question));
        fill(this.exercise, [task, state.offers, verdict, state.is_following, roomyScreen.matches], () => task && this.#exerciseOf(state));
        if (fill(this.verdict, [verdict, state.about], () => verdict && this.#verdictOf(state))) this.text.scrollTop = 0;
        // A suggestion stays while the student follows it.
        if (state.title !== this.#suggestion.title || stop?.suggestion) this.#suggestion = { title: state.title, text: stop?.suggestion };
        const suggestion = state.is_following || this.debug.isLed || (verdict && isChanged) ? "" : this.#suggestion.text;
        const steps = this.debug.nextSteps(state);
        fill(this.next, [suggestion, state.heal, steps.map((step) => step.label)], () => [
            suggestion && el("p", { class: "note" }, tr("Try: %1", suggestion)),
            el("div", { class: "chips" }, steps.map(({ key, label, run }) => button(key, label, run))),
        ]);
    }

    #hint(state) {
        if (state.verdict) return "";
        if (state.is_following) return tr("Following the teacher.");
        if (this.debug.isLed || /^chaos /m.test(state.text)) return "";
        if (state.is_changed) return tr("This is your own run. Watch, add another fault, or skip to the end.");
        return tr("Play, then tap a broker and crash it. ★ marks the leader.");
    }

    #questionOf({ text, choices, prediction, right, votes }) {
        const isRevealed = right !== undefined;
        const total = votes?.reduce((sum, count) => sum + count, 0);
        const choiceOf = (choice, index) => {
            const isChosen = index === prediction;
            const sign = !isRevealed ? letterOf(index) : index === right ? "✓" : isChosen ? "✕" : letterOf(index);
            return button(`choice:${index}`, [
                el("b", {}, sign), el("span", {}, choice), total > 0 && el("b", {}, `${votes[index] ?? 0}`),
            ], () => this.debug.choose(index), {
                "aria-pressed": `${isChosen}`,
                "aria-disabled": isRevealed && "true",
                class: index === right ? "right" : isRevealed && isChosen ? "wrong" : null,
                style: total > 0 && `--share:${100 * (votes[index] ?? 0) / total}%`,
            });
        };
        return [el("h2", {}, text), el("div", { class: "choices" }, choices.map(choiceOf))];
    }

    // On a phone, the offers would cover the story, so they have a dialog.
    #exerciseOf(state) {
        const isSolved = state.about !== "";
        const task = () => el("h2", {}, state.task);
        if (roomyScreen.matches) return [task(), this.#offersOf(state)];
        const choose = () => showDialog(tr("Exercise"), (close) => [el("p", {}, state.task), this.#offersOf(state, close)]);
        return [
            !state.verdict && task(),
            !state.is_following && !isSolved && el("div", { class: "chips" }, button("offers", tr("Change a setting…"), choose, { class: "choose" })),
        ];
    }

    #offersOf({ offers, is_following: isFollowing }, close = () => {}) {
        const offerOf = ({ text, is_current: isCurrent, holds }, index) => button(`offer:${index}`, [
            el("b", {}, holds === undefined ? letterOf(index) : holds ? "✓" : "✕"), el("span", {}, text),
        ], () => {
            close();
            this.player.command(`press offer:${index}`);
        }, { "aria-pressed": `${isCurrent}`, disabled: isFollowing, class: holds === undefined ? null : holds ? "right" : "wrong" });
        return el("div", { class: "choices offers", translate: "no" }, offers.map(offerOf));
    }

    #verdictOf({ verdict: { text, is_bad: isBad, reason, id }, about }) {
        return [
            el("p", { class: isBad ? "outcome bad" : "outcome" }, el("span", {}, text), id && this.#press("why", tr("Why?"), `press ${id}`)),
            reason && el("p", {}, reason),
            about && el("p", {}, about),
        ];
    }

    #showSelection({ title, facts, causes, actions, refusal }) {
        fill(this.heading, title, () => [el("h2", {}, title), this.#press("close", "✕", "press", { "aria-label": tr("Close") })]);
        fill(this.actions, [actions, refusal], () => actions.length > 0 && (refusal
            ? el("p", { class: "note" }, tr("Not available: %1.", refusal))
            : el("div", { class: "chips" }, actions.map(({ label, step }) => this.#press(step, label, `act ${step}`)))));
        fill(this.causes, causes, () => causes.length > 1 && [
            el("h3", {}, tr("Why?")),
            el("ol", {}, causes.map(({ id, text }) => el("li", {}, this.#press(`cause:${id}`, text, `press ${id}`)))),
        ]);
        fill(this.facts, facts, () => el("dl", {}, facts.flatMap(({ name, value }) => [el("dt", {}, name), el("dd", {}, value)])));
    }

    #mainButton({ is_moving: isMoving, is_branching: isBranching, is_loading: isLoading, verdict, question, stop, is_changed: isChanged }) {
        if (isBranching || isLoading) return [tr("Simulating…"), ""];
        if (isMoving) return ["❚❚ " + tr("Pause"), "pause"];
        if (verdict) return ["↻ " + tr("Again"), "begin"];
        if (question && question.right === undefined) return ["▶ " + tr("Find out"), "play"];
        return ["▶ " + (stop && !isChanged ? tr("Continue") : tr("Play")), "play"];
    }

    #showControls(state) {
        const [label, command] = this.#mainButton(state);
        const at = Math.max(0, speeds.findIndex(([index]) => index === state.speed));
        const hasStops = state.stop !== null && !state.is_changed;
        const named = (name) => ({ "aria-label": name, title: name });
        set(this.controls, "hidden", state.is_following);
        fill(this.controls, [label, at, hasStops, state.can_undo, state.verdict !== null], () => [
            state.can_undo && state.is_changed
                ? this.#press("back", "↶", "undo", named(tr("Undo")))
                : this.#press("back", "◀❘", hasStops ? "back" : "begin", named(hasStops ? tr("Previous stop") : tr("Go to the start"))),
            this.#press("main", label, command, { class: "main" }),
            this.#press("skip", hasStops ? "❘▶" : "▶▶", hasStops ? "next" : "finish", { ...named(hasStops ? tr("Next stop") : tr("Go to the end")), disabled: state.verdict !== null }),
            this.#press("speed", `${speeds[at][1]}×`, `speed ${speeds[(at + 1) % speeds.length][0]}`, { title: tr("Speed"), "aria-label": `${tr("Speed")} ${speeds[at][1]}×` }),
        ]);
    }
}
