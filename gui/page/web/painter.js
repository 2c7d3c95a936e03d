// Paints a Drawing (gui/page/drawing.hpp) on a canvas, as gui/window/paint/painter.cpp does with Qt.

const [rectangle, ellipse, polygon, line, text, curve, path] = [0, 1, 2, 3, 4, 5, 6];
const dashes = [[], [4, 3], [1, 2]];  // in line widths

// Colours come from the palette and outlines from the icons, so there are only a few of each.
const outlines = new Map();
const colors = new Map();

function css(rgb) {
    if (!colors.has(rgb)) colors.set(rgb, "#" + rgb.toString(16).padStart(6, "0"));
    return colors.get(rgb);
}

// Takes a gui::Weight.
export const cssWeightOf = (weight) => 400 + 100 * weight;

const fontOf = (weight, pixels) => `${cssWeightOf(weight)} ${pixels}px "Glasslog Sans", "Glasslog Symbols", sans-serif`;

// A canvas does not wait for its fonts.
export const loadFonts = () => Promise.allSettled([...document.fonts].map((font) => font.load()));

// Reads the records of one Drawing. It changes the state of the context only where necessary.
class Painter {
    #at;
    #state = {};

    // `at` is the index of the first record.
    constructor(context, numbers, at, texts) {
        this.#at = at;
        this.context = context;
        this.numbers = numbers;
        this.texts = texts.split("\n").values();
    }

    paint() {
        while (this.#at < this.numbers.length) {
            const shape = this.#next();
            this.#use("globalAlpha", this.#next());
            if (shape === text) this.#paintText();
            else this.#paintShape(shape);
        }
    }

    #next() { return this.numbers[this.#at++]; }

    #use(property, value) {
        if (this.#state[property] !== value) this.context[property] = this.#state[property] = value;
    }

    #paintText() {
        this.#use("fillStyle", css(this.#next()));
        const pixels = this.#next();
        this.#use("font", fontOf(this.#next(), pixels));
        this.context.fillText(this.texts.next().value, this.#next(), this.#next());
    }

    #paintShape(shape) {
        const { context } = this;
        const fill = this.#next(), stroke = this.#next(), width = this.#next(), dash = this.#next();
        if (fill >= 0) this.#use("fillStyle", css(fill));
        if (stroke >= 0) this.#usePen(stroke, width, shape === curve || shape === path);
        if (dash > 0) context.setLineDash(dashes[dash].map((length) => length * width));
        if (shape === path) this.#paintOutline(fill >= 0, stroke >= 0);
        else this.#paintTraced(shape, fill >= 0, stroke >= 0);
        if (dash > 0) context.setLineDash([]);
    }

    #usePen(color, width, isRound) {
        this.#use("strokeStyle", css(color));
        this.#use("lineWidth", width);
        this.#use("lineCap", isRound ? "round" : "butt");
        this.#use("lineJoin", isRound ? "round" : "miter");
    }

    #paintOutline(isFilled, isStroked) {
        const { context } = this;
        const x = this.#next(), y = this.#next(), scale = this.#next();
        const outline = this.texts.next().value;
        if (!outlines.has(outline)) outlines.set(outline, new Path2D(outline));
        context.save();
        context.transform(scale, 0, 0, scale, x, y);
        if (isFilled) context.fill(outlines.get(outline), "evenodd");  // as Qt
        if (isStroked) context.stroke(outlines.get(outline));
        context.restore();
    }

    #paintTraced(shape, isFilled, isStroked) {
        this.context.beginPath();
        if (shape === curve) this.#traceCurve();
        else if (shape === polygon || shape === line) this.#tracePoints(shape);
        else this.#traceBox(shape);
        if (isFilled) this.context.fill();
        if (isStroked) this.context.stroke();
    }

    #traceCurve() {
        this.context.moveTo(this.#next(), this.#next());
        this.context.bezierCurveTo(this.#next(), this.#next(), this.#next(), this.#next(), this.#next(), this.#next());
    }

    #tracePoints(shape) {
        const count = this.#next() * (shape === line ? 2 : 1);
        for (let i = 0; i < count; ++i) {
            if (shape === line ? i % 2 === 0 : i === 0) this.context.moveTo(this.#next(), this.#next());
            else this.context.lineTo(this.#next(), this.#next());
        }
        if (shape === polygon) this.context.closePath();
    }

    #traceBox(shape) {
        const x = this.#next(), y = this.#next(), width = this.#next(), height = this.#next(), corner = this.#next();
        const rx = width / 2, ry = height / 2;
        if (shape === ellipse) this.context.ellipse(x + rx, y + ry, Math.abs(rx), Math.abs(ry), 0, 0, 2 * Math.PI);
        else if (shape === rectangle && corner > 0 && this.context.roundRect) this.context.roundRect(x, y, width, height, corner);
        else this.context.rect(x, y, width, height);
    }
}

// `factor` is the number of pixels for a unit of the scene. The canvas begins `top` pixels down the scene.
export function paint(context, { numbers, texts }, factor, top = 0) {
    const [, , background, boxCount] = numbers;
    const recordsAt = 4 + 4 * boxCount;
    context.save();
    context.translate(0, -top);
    context.beginPath();
    for (let at = 4; at < recordsAt; at += 4) {
        const [x, y, dx, dy] = numbers.subarray(at, at + 4).map((length) => length * factor);
        context.rect(Math.floor(x), Math.floor(y), Math.ceil(x + dx) - Math.floor(x), Math.ceil(y + dy) - Math.floor(y));
    }
    context.clip();
    context.fillStyle = css(background);
    context.fill();
    context.scale(factor, factor);
    context.miterLimit = 2;                        // as Qt
    context.textRendering = "geometricPrecision";  // letters have the widths that the layouts assume
    new Painter(context, numbers, recordsAt, texts).paint();
    context.restore();
}
