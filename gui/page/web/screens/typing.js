// The controls in which the user types: a field, and the editor of a scenario.

import { el, set, setAttributes } from "../dom.js";
import { cssWeightOf } from "../painter.js";

// An iPhone zooms in on a field with smaller letters. So all have this size, and are then scaled.
const fontPixels = 16;

function styleOf({ box: [x, y, width, height], pixels, weight, color }) {
    const scale = pixels / fontPixels;
    return `left:${x}px;top:${y}px;width:${width / scale}px;height:${height / scale}px;transform:scale(${scale});` +
        `font-size:${fontPixels}px;font-weight:${cssWeightOf(weight)};--letters:${color}`;
}

// What a field and the editor have in common.
class Typed {
    #isComposing = false;

    constructor(tag, id, onEdit) {
        this.target = el(tag, {
            "data-id": id, spellcheck: "false", autocapitalize: "off", autocorrect: "off", autocomplete: "off",
            oninput: ({ isComposing }) => {
                this.#isComposing = isComposing;
                onEdit(this.target.value);
            },
            oncompositionend: () => { this.#isComposing = false; },
        });
    }

    show({ name, placeholder, refusal, bytes_max: bytesMax }) {
        setAttributes(this.target, { "aria-label": name, placeholder, maxlength: bytesMax, readonly: refusal ? "" : null, title: refusal || null });
    }

    // A new value would end the letter or word that the keyboard is composing.
    showText({ value }, isFocused) {
        if (!this.#isComposing || !isFocused) set(this.target, "value", value);
        this.element.classList.toggle("focused", isFocused);
    }
}

// The canvas shows its text, except while it has the focus.
export class Field extends Typed {
    constructor({ id }, onEdit) {
        super("input", id, onEdit);
        this.element = this.target;
        this.element.className = "field";
    }

    show(facts) {
        super.show(facts);
        setAttributes(this.element, { style: styleOf(facts) });
    }
}

// A text area with unseen letters lies over the coloured lines. It is as large as they are, so that
// both scroll together.
export class Editor extends Typed {
    #shown = [];  // the JSON of each line

    constructor({ id }, onEdit) {
        super("textarea", id, onEdit);
        this.target.wrap = "off";
        this.target.addEventListener("scroll", () => this.target.scrollTo(0, 0));
        this.lines = el("div", { "aria-hidden": "true" });
        this.element = el("div", { class: "code" }, el("div", { class: "lines" }, this.lines, this.target));
    }

    show(facts) {
        super.show(facts);
        setAttributes(this.element, { style: styleOf(facts) });
        setAttributes(this.target, { "aria-invalid": `${facts.error_line > 0}` });
        const isAtEnd = this.element.scrollTop + this.element.clientHeight >= this.element.scrollHeight - fontPixels;
        const hasGrown = this.#shown.length > 0 && facts.lines.length > this.#shown.length;
        this.#showLines(facts);
        if (isAtEnd && hasGrown && document.activeElement !== this.target) this.element.scrollTop = this.element.scrollHeight;
    }

    #showLines({ lines, error_line: errorLine }) {
        const { children } = this.lines;
        while (children.length > lines.length) this.lines.lastChild.remove();
        this.#shown = lines.map((pieces, i) => {
            const json = JSON.stringify(pieces);
            const line = children[i] ?? this.lines.appendChild(el("div", { "data-number": i + 1 }));
            if (json !== this.#shown[i]) line.replaceChildren(...pieces.map(([text, color]) => el("span", { style: `color:${color}` }, text)));
            line.classList.toggle("wrong", i + 1 === errorLine);
            return json;
        });
    }
}
