// One gui::Panel: an element that the browser scrolls, with a canvas and the elements of its controls.

import { el, set } from "../dom.js";
import { paint } from "../painter.js";
import { Controls } from "./controls.js";

// A phone refuses a canvas as high as a long scene, so the canvas covers only the visible part and
// this many CSS pixels above and below it.
const canvasMargin = 400;
const densityMax = 3;
const fingerRadius = 14;
const mouseRadius = 2;
const tapDistanceMax = 4;

const px = (length) => `${length}px`;

// `screens` is the object of screens.js. Lengths are in CSS pixels.
export class Panel {
    #index = 0;  // in the frame
    #scale = 1;
    #width = 0;
    #height = 0;
    #sheetHeight = 0;
    #scrollTop = 0;
    #canvasTop = 0;
    #isBlank = true;
    #hovered = "";
    #aimed = null;    // the id at which the pointer went down
    #focusedAtDown = "";
    #dragged = null;  // the id of the control, that of the pointer, and its first and last point

    constructor(screens, id) {
        this.screens = screens;
        this.controls = new Controls((edited, text) => screens.act("edit", `${edited}\n${text}`));
        this.canvas = el("canvas", { "aria-hidden": "true", oncontextrestored: () => screens.repaint() });
        this.context = this.canvas.getContext("2d", { alpha: false });
        this.sheet = el("div", {
            class: "sheet",
            onpointerdown: (event) => this.#onDown(event),
            onpointermove: (event) => this.#onMove(event),
            onpointerup: (event) => this.#drop(event),
            onpointercancel: (event) => this.#drop(event),
            onpointerleave: () => this.#hover(""),
            onclick: (event) => this.#onClick(event),
        }, this.canvas, this.controls.element);
        this.element = el("div", { class: "panel", role: "group", tabindex: -1, "data-panel": id, onscroll: () => this.#onScroll() }, this.sheet);
    }

    get isScrolled() { return this.#sheetHeight > this.#height; }

    // Safari counts the memory of a canvas until it has no size.
    remove() {
        this.canvas.width = this.canvas.height = 0;
        this.element.remove();
    }

    // The edges are rounded, so that neighbouring panels touch.
    place(index, { name, place: [x, y, width, height], background, height: sceneHeight }, scale) {
        const [left, top, right, bottom] = [x, y, x + width, y + height].map((edge) => Math.round(edge * scale));
        this.#isBlank ||= scale !== this.#scale;
        this.#index = index;
        this.#scale = scale;
        this.#width = right - left;
        this.#height = bottom - top;
        this.#sheetHeight = sceneHeight > height + 1 ? Math.ceil(sceneHeight * scale) : this.#height;
        this.element.setAttribute("aria-label", name);
        Object.assign(this.element.style, { left: px(left), top: px(top), width: px(this.#width), height: px(this.#height), background });
        this.sheet.style.height = px(this.#sheetHeight);
        this.controls.element.style.transform = `scale(${scale})`;
        this.#scrollTop = Math.min(this.#scrollTop, this.#sheetHeight - this.#height);
    }

    forgetPicture() {
        this.#isBlank = true;
        this.#scrollTop = this.element.scrollTop;
    }

    // Paints what has changed. Unless the scene is new, that is only what scrolling has uncovered.
    draw(isNew) {
        const density = Math.min(devicePixelRatio, densityMax);
        const hasMoved = this.#placeCanvas(density);
        if (!isNew && !hasMoved && !this.#isBlank) return;
        const factor = this.#scale * density;
        const top = Math.round(this.#canvasTop * density);
        const drawing = this.screens.drawing(this.#index, top / factor, this.canvas.height / factor, this.#isBlank);
        this.#isBlank = false;
        if (drawing) paint(this.context, drawing, factor, top);
    }

    // Brings the elements of the controls up to date.
    mirror(focused) {
        const changes = this.screens.ask("controls", this.#index);
        if (changes) this.controls.apply(JSON.parse(changes));
        this.controls.showTyping(focused);
        set(this.element, "tabIndex", this.isScrolled && !this.controls.hasTabStop ? 0 : -1);
    }

    // Returns true if the canvas has moved, because the visible part has come near one of its edges.
    #placeCanvas(density) {
        const { canvas } = this;
        const span = Math.min(this.#sheetHeight, this.#height + 2 * canvasMargin);
        const [width, height] = [this.#width, span].map((length) => Math.round(length * density));
        if (canvas.width !== width || canvas.height !== height) {
            Object.assign(canvas, { width, height });
            this.#isBlank = true;
        }
        const topFor = (marginAbove) => Math.max(Math.min(this.#scrollTop - marginAbove, this.#sheetHeight - span), 0);
        const isCovered = this.#canvasTop <= topFor(canvasMargin / 2) && this.#canvasTop >= topFor(canvasMargin * 3 / 2);
        if (isCovered && !this.#isBlank) return false;
        this.#canvasTop = topFor(canvasMargin);
        Object.assign(canvas.style, { top: px(Math.round(this.#canvasTop * density) / density), width: px(width / density), height: px(height / density) });
        return true;
    }

    #onScroll() {
        this.#scrollTop = this.element.scrollTop;
        if (this.element.isConnected) this.draw(false);
    }

    #pointOf({ clientX, clientY }) {
        const { left, top } = this.sheet.getBoundingClientRect();
        return [(clientX - left) / this.#scale, (clientY - top) / this.#scale];
    }

    // The frame is asked, because the elements follow a moving tile only now and then.
    #idAt(event) {
        const radius = event.pointerType === "touch" ? fingerRadius : mouseRadius;
        return this.screens.ask("aimed_at", this.#index, ...this.#pointOf(event), radius / this.#scale);
    }

    #hover(id) {
        if (id !== this.#hovered) this.screens.move("hover", id);
        this.#hovered = id;
    }

    // A finger drags only from an element that keeps the browser from scrolling. A screen reader
    // sends its events to the element that it means, also if another one lies above it.
    #onDown(event) {
        const { target, pointerId } = event;
        if (event.button !== 0 || this.#dragged) return;
        const isCovered = target.dataset.id && document.elementFromPoint(event.clientX, event.clientY) !== target;
        const id = this.#aimed = isCovered ? target.dataset.id : this.#idAt(event);
        this.#focusedAtDown = document.activeElement.dataset.id;
        this.screens.isByKeyboard = false;
        if (!this.controls.isDraggable(id) || (event.pointerType === "touch" && !this.controls.isDraggable(target.dataset.id))) return;
        const point = this.#pointOf(event);
        this.#dragged = { id, pointerId, from: point, point };
        this.#aimed = "";
        this.sheet.setPointerCapture(pointerId);
        this.screens.focus(id);
        this.screens.move("grab", null, ...point);
        this.screens.move("drag", id, ...point);
    }

    #onMove(event) {
        const dragged = this.#dragged;
        if (dragged?.pointerId === event.pointerId) this.screens.move("drag", dragged.id, ...dragged.point = this.#pointOf(event));
        else if (event.pointerType !== "touch") this.#hover(this.#idAt(event));
    }

    // A pointer that the browser has cancelled has no position.
    #drop({ pointerId, type }) {
        if (type === "pointercancel") this.#aimed = null;
        if (this.#dragged?.pointerId !== pointerId) return;
        const { id, from, point } = this.#dragged;
        const isTap = type === "pointerup" && Math.hypot(point[0] - from[0], point[1] - from[1]) < tapDistanceMax;
        this.#dragged = null;
        this.screens.act("drop", id, ...isTap ? from : point);
        if (isTap) this.screens.act("press", id);
    }

    // Without a pointer, a screen reader has pressed the element itself. Only Enter presses a field.
    #onClick(event) {
        const id = (event.detail > 0 ? this.#aimed : null) ?? event.target.dataset.id;
        this.#aimed = null;
        if (!id) return;
        this.screens.focus(id);
        if (!this.controls.isTyped(id)) this.screens.act("press", id);
        else if (id !== this.#focusedAtDown) this.#selectField(id);
    }

    // A field may suggest a text, which typing then replaces.
    #selectField(id) {
        const field = this.controls.elementOf(id);
        if (field?.matches("input")) field.select();
    }
}
