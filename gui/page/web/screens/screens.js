// Hosts gui::App (gui/page/screens_module.cpp): the loop of frames, the focus and the keyboard.

import { el, set } from "../dom.js";
import { Instance } from "../module.js";
import { Panel } from "./panel.js";
import { Store, platformImports } from "./platform.js";

const lateMaxMs = 100;         // after a longer delay, the stage does not jump
const mirrorIntervalMs = 200;  // while something moves, the invisible elements follow this seldom
const never = -1;

const darkScheme = matchMedia("(prefers-color-scheme: dark)");
const reducedMotion = matchMedia("(prefers-reduced-motion: reduce)");
const coarsePointer = matchMedia("(pointer: coarse)");

const preferences = () => [darkScheme.matches, reducedMotion.matches];
const isTyping = (element) => element.matches("input, textarea");

// `site` is the object of site.js.
export class Screens {
    frame = null;  // frame_json() of gui/page/mirror.hpp
    isByKeyboard = false;

    #module;
    #store = new Store();
    #instance = null;  // null after a failure
    #handle;
    #panels = new Map();
    #size = null;
    #json = "";
    #appearance = "";
    #focused = "";
    #pointedAt = "";  // scrolling would move this control away from under the pointer

    #advancedAt = 0;
    #waitMs = never;
    #mirroredAt = 0;
    #isMirrorBehind = false;
    #isUpdating = false;  // the focus moves because of a frame, and not because of the user
    #request = 0;
    #timer = 0;

    constructor(module, site) {
        this.#module = module;
        this.site = site;
        this.title = el("h1", { class: "unseen" });
        this.announcement = el("div", { class: "unseen", role: "status" });
        this.room = el("div", { id: "panels" });
        this.element = el("main", {
            id: "screens", hidden: true,
            onfocusin: ({ target }) => this.focus(target.dataset.id ?? ""),
            onfocusout: ({ relatedTarget }) => this.element.contains(relatedTarget) || !document.hasFocus() || this.focus(""),
        }, this.title, this.room, this.announcement);
        new ResizeObserver(() => this.#resize() && this.#update()).observe(this.element);
        addEventListener("keydown", (event) => this.#onKey(event));
        document.addEventListener("visibilitychange", () => this.repaint());  // a phone can clear the canvases of a hidden tab
        document.addEventListener("fullscreenchange", () => document.fullscreenElement || this.act("key", "Escape"));
        for (const query of [darkScheme, reducedMotion])
            query.addEventListener("change", () => this.act("follow_system", navigator.language.slice(0, 2), ...preferences()));
        this.#watchDensity();
    }

    // Makes a new App, which finds what the previous one has stored.
    async start() {
        const instance = await Instance.of(this.#module, platformImports(() => instance, this.#store, this.site));
        this.#handle = instance.call("screens_create", navigator.language.slice(0, 2), ...preferences());
        this.#instance = instance;
        this.#panels.clear();
        this.room.replaceChildren();
        this.#size = null;
        this.#json = this.#focused = "";
        this.#waitMs = never;
        this.#showAppearance();
    }

    setShown(isShown) {
        this.element.hidden = !isShown;
        this.#resize();
        this.repaint();
        if (isShown && this.frame) this.site.onFrame(this.frame);
    }

    repaint() {
        for (const panel of this.#panels.values()) panel.forgetPicture();
        this.#update(true);
    }

    // Calls screens_NAME, with the text unless it is null, and shows the result at once. Only then
    // does a phone open its keyboard for a field that has got the focus.
    act(name, text = null, ...rest) {
        const result = this.#input(name, text, rest);
        this.#update(true);
        this.#showAppearance();
        return result;
    }

    // As act(), for the moves of a pointer, which are shown in the next frame.
    move(name, text, ...rest) {
        this.#input(name, text, rest);
        this.#requestFrame();
    }

    // Passes on a move of the focus that the user has made.
    focus(id) {
        if (this.#isUpdating) return;
        this.#pointedAt = this.isByKeyboard ? "" : id;
        this.act("focus", id, this.isByKeyboard);
    }

    // Returns the reply of screens_NAME.
    ask(name, ...rest) {
        this.#call(name, null, rest);
        return this.#instance?.reply ?? "";
    }

    // Returns the changes of a part of a panel as a Drawing, or null.
    drawing(...rest) { return this.#call("draw", null, rest) ? this.#instance.drawing : null; }

    #input(name, text, rest) {
        if (this.#waitMs !== 0) this.#advanceTo(performance.now());
        return this.#call(name, text, rest);
    }

    #call(name, text, rest = []) {
        const instance = this.#instance;
        if (!instance) return undefined;
        try {
            const exported = `screens_${name}`;
            return text === null ? instance.exports[exported](this.#handle, ...rest) : instance.call(exported, text, this.#handle, ...rest);
        } catch (error) {
            this.#instance = null;
            this.site.onFailure(instance.output ? new Error(instance.output) : error);
            return undefined;
        }
    }

    #advanceTo(now) {
        const elapsedMs = this.#waitMs === never ? 0 : Math.min(Math.max(now - this.#advancedAt, 0), this.#waitMs + lateMaxMs);
        this.#advancedAt = Math.max(now, this.#advancedAt);
        this.#waitMs = this.#call("advance", null, [elapsedMs]) ?? never;
    }

    #requestFrame() {
        this.#request ||= requestAnimationFrame((now) => {
            this.#request = 0;
            this.#update(false, now);
        });
    }

    // There are no frames while nothing moves or nothing is seen, so the page then uses no battery.
    #update(isUrgent = true, now = this.#advancedAt) {
        clearTimeout(this.#timer);
        if (this.element.hidden || document.hidden || !this.#size) {
            this.#waitMs = never;
            return;
        }
        this.#isUpdating = true;
        this.#advanceTo(now);
        const isNew = this.#call("update", null);
        const isRearranged = isNew && this.#arrange(this.#instance.reply);
        for (const panel of this.#panels.values()) panel.draw(isNew);
        this.#isMirrorBehind ||= isNew;
        const isDue = isUrgent || isRearranged || this.#waitMs !== 0 || now - this.#mirroredAt > mirrorIntervalMs;
        if (this.#isMirrorBehind && isDue) this.#mirror(now);
        this.#isUpdating = false;
        set(this.element.dataset, "activity", this.#waitMs === never ? "resting" : "moving");
        if (this.#waitMs === 0) this.#requestFrame();
        if (this.#waitMs > 0) this.#timer = setTimeout(() => this.#requestFrame(), this.#waitMs);
    }

    // Returns false if only the contents of the panels have changed.
    #arrange(json) {
        if (json === this.#json) return false;
        this.#json = json;
        const frame = this.frame = JSON.parse(json);
        const ids = frame.panels.map(({ id }) => id);
        for (const [id, panel] of this.#panels) {
            if (ids.includes(id)) continue;
            panel.remove();
            this.#panels.delete(id);
        }
        frame.panels.forEach((facts, index) => {
            if (!this.#panels.has(facts.id)) this.#panels.set(facts.id, new Panel(this, facts.id));
            const panel = this.#panels.get(facts.id);
            if (this.room.children[index] !== panel.element) this.room.insertBefore(panel.element, this.room.children[index] ?? null);
            panel.place(index, facts, frame.scale);
        });
        set(this.title, "textContent", frame.title);
        set(this.announcement, "textContent", frame.announcement);
        this.site.onFrame(frame);
        return true;
    }

    #mirror(now) {
        this.#mirroredAt = now;
        this.#isMirrorBehind = false;
        for (const panel of this.#panels.values()) panel.mirror(this.frame.focused);
        const { focused } = this.frame;
        const active = document.activeElement;
        const hasMoved = focused !== this.#focused;
        this.#focused = focused;
        if (active.dataset.id === focused || !(hasMoved || active === document.body)) return;
        const element = [...this.#panels.values()].map((panel) => panel.controls.elementOf(focused)).find(Boolean);
        element?.focus({ preventScroll: true });
        if (hasMoved && focused !== this.#pointedAt) element?.scrollIntoView({ block: "nearest" });
        if (!element && active.dataset.id) active.blur();
    }

    #showAppearance() {
        const json = this.ask("appearance");
        if (json === "" || json === this.#appearance) return;
        this.#appearance = json;
        this.site.onAppearance(JSON.parse(json));
    }

    // Returns true if the size has changed. Some phones make the page shorter for their keyboard; the
    // layout then stays, and the browser scrolls to the field.
    #resize() {
        const { clientWidth: width, clientHeight: height } = this.element;
        const isSameWidth = width === this.#size?.width;
        const isKeyboard = isSameWidth && height < this.#size.height && coarsePointer.matches && isTyping(document.activeElement);
        if (width === 0 || isKeyboard || (isSameWidth && height === this.#size.height)) return false;
        this.#size = { width, height };
        this.element.scrollTop = 0;
        this.#call("resize", null, [width, height]);
        return true;
    }

    // The density changes when the user zooms, or moves the window to another screen.
    #watchDensity() {
        matchMedia(`(resolution: ${devicePixelRatio}dppx)`).addEventListener("change", () => {
            this.#watchDensity();
            this.repaint();
        }, { once: true });
    }

    #onKey(event) {
        const { target, key } = event;
        if (this.element.hidden || target.closest("dialog") || event.altKey || event.isComposing) return;
        this.isByKeyboard = true;
        const isShortcut = event.ctrlKey || event.metaKey;
        const name = isShortcut ? `Control+${event.shiftKey ? "Shift+" : ""}${key.toLowerCase()}` : key;
        const isPassedWhileTyping = name === "Escape" || name === "Control+s" || (name === "Enter" && target.matches("input"));
        if (isTyping(target) && !isPassedWhileTyping) return;
        if (target.matches("[role=slider]") && name.startsWith("Arrow")) this.focus(target.dataset.id);
        if (this.act("key", name)) event.preventDefault();
        else if (/^(Arrow|Page|Home$|End$| $)/.test(name) && target === document.body) this.#scrollingPanel()?.element.focus();
    }

    #scrollingPanel() { return [...this.#panels.values()].find((panel) => panel.isScrolled); }
}
