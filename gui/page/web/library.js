// The scenarios that `glasslog sim page` has put into the file, and the sandbox.

import { language } from "./dom.js";
import sandboxText from "./sandbox.scenario";

export const entries = JSON.parse(document.getElementById("scenarios").textContent);

export const sandbox = { name: "sandbox", kind: "sandbox", text: sandboxText };

const fromLine = /^(?:[ \t]*(?:#.*)?\n)*from +([\w/-]+) *(?:#.*)?(?:\n|$)/;

// The shortest text that means this entry.
export const textOf = (entry) => (entry.is_installed ? `from ${entry.name}\n` : entry.text);

export const titleOf = (entry) => (language.code === "pt" && entry.title_pt) || entry.title;

// The name in the `from` line; undefined without one.
export const baseOf = (text) => fromLine.exec(text)?.[1];

// The entry that a scenario begins with; undefined for other scenarios.
export function entryOf(text) {
    const base = baseOf(text);
    return entries.find((entry) => (base ? entry.name === base : text.startsWith(entry.text)));
}

// The text with its `from` line replaced, if the page has that scenario.
export function expand(text) {
    const entry = baseOf(text) && entryOf(text);
    return entry ? text.replace(fromLine, () => entry.text) : text;
}

// The opposite, if the text still begins with an installed scenario.
export function shorten(text) {
    const entry = entryOf(text);
    return entry && !baseOf(text) ? textOf(entry) + text.slice(entry.text.length) : text;
}

export const twinOf = (entry) => entries.find((other) => other.name === `twins/${entry?.name}`);

export function nextOf(entry) {
    const name = entry?.name.replace(/^twins\//, "");
    const played = entries.filter((other) => other.kind !== "twin");
    const at = played.findIndex((other) => other.name === name);
    return at < 0 ? undefined : played[at + 1];
}
