// The browser as a gui::Platform: the functions that gui/page/screens_module.cpp imports.

import { showShare } from "../dialogs.js";
import { el } from "../dom.js";
import { courseJson, entryNamed, fileBytesMax, shorten, textOf } from "../library.js";
import { paint } from "../painter.js";
import { copy, linkOf, save } from "../share.js";

const exportDensity = 2;

const keyPrefix = "glasslog/";
const tabKey = `${keyPrefix}tab`;

// Returns undefined if the browser refuses its storage, or if that is full.
function attempt(action) {
    try {
        return action();
    } catch {
        return undefined;
    }
}

// Nothing of localStorage is cached, because other tabs change it. An empty value removes its key.
export class Store {
    #ofTab = null;  // a new instance finds it also without sessionStorage

    load(key) { return attempt(() => localStorage.getItem(keyPrefix + key)) ?? ""; }

    // Returns false if the browser has refused.
    store(key, value) {
        return attempt(() => {
            if (value === "") localStorage.removeItem(keyPrefix + key);
            else localStorage.setItem(keyPrefix + key, value);
            return true;
        }) ?? false;
    }

    keys() {
        const all = attempt(() => Object.keys(localStorage)) ?? [];
        return all.filter((key) => key.startsWith(keyPrefix)).map((key) => key.slice(keyPrefix.length));
    }

    loadForTab() { return this.#ofTab ?? attempt(() => sessionStorage.getItem(tabKey)) ?? ""; }

    // An older value must not outlive one that is too large.
    storeForTab(value) {
        this.#ofTab = value;
        attempt(() => {
            sessionStorage.removeItem(tabKey);
            sessionStorage.setItem(tabKey, value);
        });
    }
}

// Passes null for a file that is too long.
function chooseFile(onText) {
    const onchange = async () => onText(input.files[0].size > fileBytesMax ? null : await input.files[0].text());
    const input = el("input", { type: "file", id: "file", hidden: true, onchange });
    document.getElementById("file")?.remove();
    document.body.append(input);
    input.click();
}

function exportPicture(drawing) {
    const [width, height] = drawing.numbers;
    const canvas = el("canvas", { width: Math.round(width * exportDensity), height: Math.round(height * exportDensity) });
    paint(canvas.getContext("2d"), drawing, exportDensity);
    canvas.toBlob((picture) => save("glasslog.png", picture));
}

// An iPhone has no full screen for pages, and an embedded page may not be allowed to have one.
function setFullScreen(isFull) {
    if (Boolean(isFull) === Boolean(document.fullscreenElement)) return;
    (isFull ? document.documentElement.requestFullscreen?.() : document.exitFullscreen())?.catch(() => {});
}

// instanceOf() returns the instance that calls. What may call it in turn waits until its call has ended.
export function platformImports(instanceOf, store, site) {
    const withText = (action) => (at, size, ...rest) => action(instanceOf().textAt(at, size), ...rest);
    const later = (action) => withText((...args) => queueMicrotask(() => action(...args)));
    const answer = (text) => instanceOf().copyIn(new TextEncoder().encode(`${text}\0`));
    return {
        load: withText((key) => answer(store.load(key))),
        store: withText((key, at, size) => store.store(key, instanceOf().textAt(at, size))),
        keys: () => answer(store.keys().join("\n")),
        load_for_tab: () => answer(store.loadForTab()),
        store_for_tab: withText((value) => {
            store.storeForTab(value);
            site.onDocument();
        }),
        course: () => answer(courseJson()),
        lesson_text: withText((name) => answer(entryNamed(name)?.text ?? "")),
        debug_lesson: later((name) => site.showDebug(textOf(entryNamed(name)))),
        debug_scenario: later((text, time) => site.showDebug(text, `seek ${time}`)),
        open_scenario: () => chooseFile((text) => site.openText(text)),
        save_scenario: withText((name, at, size) => save(`${name}.scenario`, instanceOf().textAt(at, size))),
        share_scenario: later((text) => showShare(shorten(text), { isCopied: copy(linkOf(shorten(text))) })),
        copy_text: later(copy),
        export_picture: () => exportPicture(instanceOf().drawing),
        set_full_screen: setFullScreen,
    };
}
