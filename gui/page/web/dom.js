// Elements and translations.

// A tablet or a computer, not a phone. debug/style.css has the same query.
export const roomyScreen = matchMedia("(min-width: 700px) and (min-height: 560px)");

// `portuguese` is the result of portuguese_json() in state.hpp.
export const language = { code: "en", portuguese: { texts: {}, forms: [] } };

function translate(key, english, args) {
    const text = language.code === "pt" ? language.portuguese.texts[key] ?? english : english;
    return text.replace(/%([1-9])/g, (_, number) => args[number - 1]);
}

// Translates a text as gui::Translator does, and replaces %1 to %9 by the arguments.
export const tr = (english, ...args) => translate(english, english, args);

// Translates a text whose words depend on a count, which is its %1.
export function plural(one, many, count, ...args) {
    const form = language.portuguese.forms[count < 100 ? count : 100 + count % 100];
    return translate(`${form}:${one}`, count === 1 ? one : many, [count, ...args]);
}

// el("p", {class: "note", onclick}, "text", child). Attributes that are false or null, and such
// children, are left out. Texts are never parsed as HTML.
export function el(tag, attributes = {}, ...children) {
    const element = document.createElement(tag);
    for (const [name, value] of Object.entries(attributes)) {
        if (name.startsWith("on")) element.addEventListener(name.slice(2), value);
        else if (value !== false && value != null) element.setAttribute(name, value === true ? "" : value);
    }
    element.append(...children.flat().filter(Boolean));
    return element;
}

// `key` identifies the button for fill(), and for tests.
export function button(key, label, onclick, attributes = {}) {
    return el("button", { type: "button", "data-key": key, onclick, ...attributes }, label);
}

const filledWith = new WeakMap();

// Replaces the children by those of build(), if `inputs` or the language have changed. So a button
// stays while a finger is on it. The focus moves to the new element with the same key.
export function fill(container, inputs, build) {
    const signature = language.code + JSON.stringify(inputs);
    if (filledWith.get(container) === signature) return false;
    filledWith.set(container, signature);
    const key = container.contains(document.activeElement) && document.activeElement.dataset.key;
    container.replaceChildren(...[build()].flat(2).filter(Boolean));
    if (key) container.querySelector(`[data-key="${CSS.escape(key)}"]`)?.focus({ preventScroll: true });
    return true;
}

// Assigns only a new value, because each assignment makes the browser lay out the page again.
export function set(element, property, value) {
    if (element[property] !== value) element[property] = value;
}

// As set(), for attributes. Those that are null are removed.
export function setAttributes(element, attributes) {
    for (const [name, value] of Object.entries(attributes)) {
        if (value === null) element.removeAttribute(name);
        else if (element.getAttribute(name) !== `${value}`) element.setAttribute(name, value);
    }
}
