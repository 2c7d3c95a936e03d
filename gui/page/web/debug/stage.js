// The pictures: their tabs, their canvases, and the timeline with its slider.

import { button, el, fill, roomyScreen, set, tr } from "../dom.js";
import { paint } from "../painter.js";

const paneNumbers = { map: 0, details: 1, comparison: 2, timeline: 3, diagram: 4 };  // gui/page/panes.hpp
const densityMax = 2;  // more pixels cost time, and are not seen
const sliderSteps = 1000;
const thumbPixels = 24;
const tapDistanceMax = 8;

// One picture. Its objects are also buttons, for the keyboard and for screen readers.
class Pane {
    room = { width: 0, height: 0 };
    wanted = null;  // the id of an object to scroll to

    #scale = 1;
    #look = null;  // with which the canvas was painted

    constructor(player, name) {
        this.player = player;
        this.number = paneNumbers[name];
        this.canvas = el("canvas", { "aria-hidden": "true", onclick: (event) => this.#tap(event) });
        this.objects = el("div", { class: "objects" });
        this.element = el("div", { id: name, class: "pane", role: "group", tabindex: name === "timeline" ? null : 0 }, this.canvas, this.objects);
        const repaint = () => {
            this.#look = null;
            player.refresh();
        };
        this.canvas.addEventListener("contextrestored", repaint);
        document.addEventListener("visibilitychange", repaint);  // a phone can clear the canvas of a hidden tab
        new ResizeObserver(([{ contentRect }]) => {
            this.room = { width: Math.floor(contentRect.width), height: Math.floor(contentRect.height) };
            player.refresh();
        }).observe(this.element);
    }

    update(state) {
        if (this.element.hidden || this.room.width === 0) return;
        const look = `${this.room.width} ${devicePixelRatio}`;
        const isBlank = look !== this.#look;
        this.#look = look;
        const drawing = this.player.drawing(this.number, this.room, isBlank);
        if (drawing) this.#paint(drawing);
        if (state.is_moving || state.is_loading) return;
        const objects = this.player.objects(this.number);
        fill(this.objects, [objects, this.#scale], () => objects.map((object) => this.#buttonOf(object)));
        const top = objects.find(({ id }) => id === this.wanted)?.box[1];
        if (top !== undefined) this.element.scrollTop = Math.max(top * this.#scale - 12, 0);
        this.wanted = null;
    }

    // The picture gets the width of the room, and keeps its proportions.
    #paint(drawing) {
        const { canvas } = this;
        const [width, height] = drawing.numbers;
        this.#scale = this.room.width / width;
        const factor = this.#scale * Math.min(devicePixelRatio, densityMax);
        const pixels = { width: Math.round(width * factor), height: Math.round(height * factor) };
        if (canvas.width !== pixels.width || canvas.height !== pixels.height) {
            Object.assign(canvas, pixels);
            canvas.style.width = `${this.room.width}px`;
            canvas.style.height = `${Math.floor(height * this.#scale + 0.01)}px`;
        }
        paint(canvas.getContext("2d", { alpha: false }), drawing, factor);
    }

    #buttonOf({ id, name, box }) {
        const [left, top, width, height] = box.map((length) => Math.round(length * this.#scale));
        const style = `left:${left}px;top:${top}px;width:${width}px;height:${height}px`;
        return button(id, "", () => this.player.command(`press ${id}`), { style, "aria-label": name });
    }

    #tap({ offsetX, offsetY }) {
        this.player.command(`press ${this.player.objectAt(this.number, offsetX / this.#scale, offsetY / this.#scale)}`);
    }
}

// The space-time diagram. The wheel and a drag move it through time.
class DiagramPane extends Pane {
    #y = 0;  // that of the pointer
    #distance = 0;

    constructor(player, name) {
        super(player, name);
        const scroll = (pixels) => player.command(`scroll ${Math.round(1000 * pixels / this.room.height)}`);
        const { element } = this;
        element.addEventListener("wheel", ({ deltaY }) => scroll(deltaY), { passive: true });
        element.addEventListener("pointerdown", ({ clientY }) => { [this.#y, this.#distance] = [clientY, 0]; });
        element.addEventListener("pointermove", ({ buttons, clientY }) => {
            if (buttons === 0) return;
            scroll(this.#y - clientY);
            this.#distance += Math.abs(this.#y - clientY);
            this.#y = clientY;
        });
        element.addEventListener("click", (event) => this.#distance > tapDistanceMax && event.stopPropagation(), { capture: true });
    }
}

// Map and details are shown together if there is room; else each has a tab.
export class Stage {
    #tab = "map";
    #stop = null;

    constructor(player, editor) {
        this.player = player;
        this.editor = editor;
        this.panes = Object.fromEntries(["map", "details", "comparison"].map((name) => [name, new Pane(player, name)]));
        this.panes.diagram = new DiagramPane(player, "diagram");
        this.tabs = el("div", { class: "tabs" });
        this.clock = el("span", { id: "clock" });
        this.room = el("div", { id: "panes" }, Object.values(this.panes).map((pane) => pane.element), editor.element);
        this.element = el("div", { id: "stage" }, el("div", { id: "top" }, this.tabs, this.clock), this.room);
        roomyScreen.addEventListener("change", () => player.refresh());
    }

    show(tab) {
        this.#tab = tab;
        if (tab === "editor") this.player.command("pause");
        this.player.refresh();
    }

    update(state, isEditable) {
        const tabs = this.#tabsOf(state, isEditable);
        this.#followStory(state);
        const tab = this.#tab in tabs ? this.#tab : Object.keys(tabs)[0];
        fill(this.tabs, [tabs, tab], () => Object.entries(tabs).map(([name, label]) =>
            button(`tab:${name}`, label, () => this.show(name), { "aria-pressed": `${name === tab}` })));
        const shown = [tab];
        if (roomyScreen.matches && tab === "map" && state.has_details) shown.push("details");
        const labels = { map: tr("Cluster"), details: tr("Logs"), comparison: tr("Comparison"), diagram: tr("Messages") };
        for (const [name, pane] of Object.entries(this.panes)) {
            set(pane.element, "hidden", !shown.includes(name));
            set(pane.element, "ariaLabel", labels[name]);
        }
        set(this.editor.element, "hidden", tab !== "editor");
        set(document.body.dataset, "tab", tab);
    }

    draw(state) {
        for (const pane of Object.values(this.panes)) pane.update(state);
    }

    #tabsOf(state, isEditable) {
        const tabs = {};
        if (state.has_map || !state.has_details) tabs.map = tr("Cluster");
        if (state.has_details && !(roomyScreen.matches && tabs.map)) tabs.details = tr("Logs");
        if (state.has_diagram) tabs.diagram = tr("Messages");
        if (state.branches > 1) tabs.comparison = tr("Compare");
        if (isEditable) tabs.editor = tr("Text");
        return tabs;
    }

    // At each stop, a phone shows the picture that the sentence is about.
    #followStory({ stop, is_changed }) {
        if (stop?.text === this.#stop) return;
        this.#stop = stop?.text;
        if (stop && !is_changed && ["map", "details"].includes(this.#tab))
            this.#tab = stop.detail ? "details" : "map";
        this.panes.details.wanted = stop && !is_changed ? stop.detail : null;
    }
}

// The slider lies on the axis of the picture.
export class Timeline {
    #clock = null;

    constructor(player) {
        this.player = player;
        this.pane = new Pane(player, "timeline");
        this.slider = el("input", { type: "range", id: "slider", min: 0, max: sliderSteps, oninput: () => this.#seek() });
        this.element = this.pane.element;
        this.element.append(this.slider);
    }

    update(state) {
        const { time, end, text } = this.#clock = state.clock;
        this.pane.update(state);
        const { slider } = this;
        const [left, right] = [0, end].map((when) => Math.round(this.player.xOf(this.pane.room.width, when)));
        set(slider.style, "left", `${left - thumbPixels / 2}px`);
        set(slider.style, "width", `${right - left + thumbPixels}px`);
        set(slider, "disabled", state.is_following);
        set(slider, "ariaLabel", tr("Time"));
        set(this.element, "ariaLabel", tr("Timeline"));
        set(slider, "value", `${Math.round(Math.min(time / Math.max(end, 1), 1) * sliderSteps)}`);
        if (!state.is_moving) set(slider, "ariaValueText", text);
    }

    #seek() {
        const part = this.slider.valueAsNumber / sliderSteps;
        this.player.command(`seek ${part === 1 ? Number.MAX_SAFE_INTEGER : Math.round(part * this.#clock.end)}`);
    }
}
