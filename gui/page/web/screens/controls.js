// The controls of a panel as real elements, which lie unseen over their pictures on the canvas. So
// the keyboard and screen readers reach them. `facts` is a control of gui/page/mirror.hpp.

import { el, setAttributes } from "../dom.js";
import { Editor, Field } from "./typing.js";

// Chromium takes a fast drag for a fling, and would then use the next tap to stop it.
const keepFromBrowser = (event) => event.cancelable && event.preventDefault();

// Any control without a text to edit. The App's own handling of Space must not click it as well.
class Plain {
    constructor({ id, role }) {
        const [tag, ariaRole] = { toggle: ["button", "switch"], option: ["button", "radio"], slider: ["div", "slider"], heading: ["h2"], text: ["p"] }[role] ?? ["button"];
        const onkeyup = (event) => event.key === " " && event.preventDefault();
        this.isText = role === "heading" || role === "text";
        this.element = this.target = el(tag, { class: this.isText ? "words" : "control", role: ariaRole, "data-id": id, onkeyup });
    }

    show({ role, box: [x, y, width, height], name, value, refusal, is_on: isOn, is_tab_stop: isTabStop, is_draggable: isDraggable }) {
        const style = `left:${x}px;top:${y}px;width:${width}px;height:${height}px`;
        if (this.isText) {
            if (this.element.textContent !== name) this.element.textContent = name;
            return setAttributes(this.element, { style });
        }
        if (isDraggable) this.element.addEventListener("touchmove", keepFromBrowser, { passive: false });
        else this.element.removeEventListener("touchmove", keepFromBrowser);
        const isChecked = role === "toggle" || role === "option";
        setAttributes(this.element, {
            style,
            tabindex: isTabStop ? 0 : -1,
            title: refusal || null,
            "data-draggable": isDraggable ? "" : null,
            "aria-label": name,
            "aria-disabled": refusal ? "true" : null,
            "aria-checked": isChecked ? `${isOn}` : null,
            "aria-pressed": isOn && !isChecked && role !== "slider" ? "true" : null,
            "aria-valuetext": role === "slider" ? value : null,
            "aria-description": role !== "slider" && value ? [value, refusal].filter(Boolean).join(". ") : null,
        });
    }
}

export class Controls {
    element = el("div", { class: "layer" });
    hasTabStop = false;

    #all = new Map();  // by id; each has its facts, its element, and the `target` that takes the focus
    #typed = [];
    #onEdit;

    // onEdit(id, text) is called when the user has changed a text.
    constructor(onEdit) { this.#onEdit = onEdit; }

    elementOf(id) { return this.#all.get(id)?.target; }

    isDraggable(id) { return this.#all.get(id)?.facts.is_draggable ?? false; }

    isTyped(id) { return this.#typed.includes(this.#all.get(id)); }

    apply({ changed, order }) {
        for (const facts of changed) {
            const known = this.#all.get(facts.id);
            const control = known?.facts.role === facts.role ? known : this.#make(facts);
            if (known && known !== control) known.element.replaceWith(control.element);
            control.facts = facts;
            control.show(facts);
            this.#all.set(facts.id, control);
        }
        if (order) this.#arrange(new Set(order));
        const all = [...this.#all.values()];
        this.#typed = all.filter((control) => !(control instanceof Plain));
        this.hasTabStop = all.some(({ target }) => target.tabIndex === 0);
    }

    // The App may have refused or shortened what the user has typed, without any change of its own.
    showTyping(focused) {
        for (const control of this.#typed) control.showText(control.facts, control.facts.id === focused);
    }

    #make(facts) {
        const Kind = { field: Field, editor: Editor }[facts.role] ?? Plain;
        return new Kind(facts, (text) => this.#onEdit(facts.id, text));
    }

    // An element that is moved loses the focus, so the others move around the one that has it.
    #arrange(ids) {
        for (const [id, { element }] of this.#all) {
            if (ids.has(id)) continue;
            element.remove();
            this.#all.delete(id);
        }
        let next = this.element.firstChild;
        for (const id of ids) {
            const { element } = this.#all.get(id);
            if (element === next || element.contains(document.activeElement)) next = element.nextSibling;
            else this.element.insertBefore(element, next);
        }
    }
}
