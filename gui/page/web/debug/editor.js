// The text of the scenario, and the search for a seed that fails.

import { button, el, fill, set, plural, tr } from "../dom.js";
import { expand, shorten, textLengthMax } from "../library.js";
import { Search, otherSeeds } from "./search.js";

const faultLines = /^branch .*\n?/gm;

// `debug` is the object of debug.js.
export class Editor {
    #shown = null;  // the text of the run; the user may have changed it since
    #search = null;
    #found = "";

    constructor(debug) {
        this.debug = debug;
        this.numbers = el("div", { id: "numbers", "aria-hidden": "true" });
        this.input = el("textarea", {
            id: "source", wrap: "off", spellcheck: "false", autocapitalize: "off", autocorrect: "off", maxlength: textLengthMax,
            "aria-describedby": "error",
            oninput: () => this.#refresh(),
            onscroll: () => { this.numbers.scrollTop = this.input.scrollTop; },
        });
        this.error = el("div", { id: "error", role: "status" });
        this.buttons = el("div", { class: "chips" });
        this.element = el("div", { id: "editor", hidden: true },
            el("div", { id: "code" }, this.numbers, this.input), this.error, this.buttons);
    }

    update(state) {
        if (this.element.hidden) return;
        if (state.text !== this.#shown) {
            // If only the faults are new, what was edited but not yet run stays.
            const [before, now] = [this.#shown ?? "", state.text].map((text) => text.replace(faultLines, ""));
            const edited = this.input.value.replace(faultLines, "").replace(/\n?$/, "\n");
            this.input.value = before === now ? edited + state.acts : expand(state.text);
            this.#shown = state.text;
        }
        this.#refresh();
    }

    #write(text) {
        this.input.value = text;
        this.#found = "";
        this.#refresh();
    }

    #refresh() {
        const text = this.input.value;
        const { line, message: error } = this.debug.player.findError(text);
        const count = text.split("\n").length;
        set(this.input, "ariaLabel", tr("Text of the scenario"));
        set(this.input, "ariaInvalid", `${error !== ""}`);
        fill(this.numbers, [count, line], () => Array.from({ length: count + 2 }, (_, i) =>
            el("div", { class: i + 1 === line && "bad" }, i < count ? `${i + 1}` : "\u00a0")));
        const progress = this.#search ? plural("%2 of %3 seeds tried, %1 fails", "%2 of %3 seeds tried, %1 fail",
            this.#search.failures.length, this.#search.tried, this.#search.count) : this.#found;
        fill(this.error, [line, error, progress], () => error
            ? button("error", tr("Line %1: %2", line, error), () => this.#goTo(line), { class: "bad" })
            : progress && el("p", {}, progress));
        this.#showButtons(text, error === "");
    }

    #goTo(line) {
        const lines = this.input.value.split("\n");
        const begin = lines.slice(0, line - 1).reduce((sum, one) => sum + one.length + 1, 0);
        this.input.focus();
        this.input.setSelectionRange(begin, begin + (lines[line - 1]?.length ?? 0));
        this.input.scrollTop = this.numbers.children[line - 1]?.offsetTop - this.numbers.offsetTop - 40;
    }

    #showButtons(text, isValid) {
        const hasFaults = text.search(faultLines) >= 0;
        const isSearching = this.#search !== null;
        fill(this.buttons, [isValid, hasFaults, isSearching], () => [
            button("run", "▶ " + (hasFaults ? tr("Run with the same faults") : tr("Run")), () => this.#run(), { class: "main", disabled: !isValid || isSearching }),
            isSearching
                ? button("seeds", tr("Stop, and open the shortest"), () => this.#search.stop())
                : button("seeds", tr("Find a seed that fails"), () => this.#findSeed(), { disabled: !isValid }),
            hasFaults && button("calm", tr("Remove my faults"), () => this.#write(this.input.value.replace(faultLines, ""))),
        ]);
    }

    // The new run is named after its first word that the old one does not have.
    #run(name = null) {
        const text = this.input.value;
        const old = expand(this.#shown).split("\n");
        const line = text.split("\n").find((one) => !old.includes(one))?.split(/ +/) ?? [];
        const before = old.find((one) => one.split(/ +/, 2).join() === line.slice(0, 2).join())?.split(/ +/) ?? [];
        const at = line.findIndex((word, i) => word !== before[i]);
        const change = line.slice(Math.max(line[at]?.includes("=") ? at : at - 1, 0), at + 1).join(" ");
        this.#shown = null;
        this.debug.addRun(name ?? (change || tr("edited")), shorten(text), "play");
    }

    async #findSeed() {
        const text = this.input.value;
        const search = this.#search = new Search(this.debug.workers, otherSeeds(text), () => this.#refresh());
        this.#refresh();
        await search.done;
        this.#search = null;
        const [shortest] = search.failures;
        this.#found = search.problem || plural("%2 seeds tried, %1 fails.", "%2 seeds tried, %1 fail.", search.failures.length, search.tried);
        this.#refresh();
        if (!shortest || this.input.value !== text || this.element.hidden) return;
        this.input.value = shortest.text;
        this.#run(`seed ${shortest.seed}`);
        this.debug.announce(`${this.#found} ${tr("Seed %1 has the fewest faults.", shortest.seed)}`);
    }
}
