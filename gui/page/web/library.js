// The scenarios that `glasslog sim course page` has put into the file.

export const entries = JSON.parse(document.getElementById("scenarios").textContent);

export const textLengthMax = 100_000;
export const fileBytesMax = 4 << 20;  // that of gui/workshop/limits.hpp

const played = entries.filter(({ kind }) => kind !== "twin");

const fromLine = /^(?:[ \t]*(?:#.*)?\n)*from +([\w/-]+) *(?:#.*)?(?:\n|$)/;

// The shortest text that means this entry.
export const textOf = (entry) => (entry.is_installed ? `from ${entry.name}\n` : entry.text);

export const entryNamed = (name) => entries.find((entry) => entry.name === name);

// The course for course_in() of gui/page/input.hpp, which reads only texts and integers.
export const courseJson = () => JSON.stringify({ entries: played.map((entry) => ({ ...entry, text: "", is_staged: entry.is_staged ? 1 : 0 })) });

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

export const fileNameOf = (text) => `${entryOf(text)?.name.split("/").pop() ?? "workshop"}.scenario`;

export const twinOf = (entry) => entryNamed(`twins/${entry?.name}`);

export function nextOf(entry) {
    const name = entry?.name.replace(/^twins\//, "");
    const at = played.findIndex((other) => other.name === name);
    return at < 0 ? undefined : played[at + 1];
}
