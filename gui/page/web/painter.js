// Paints a Drawing (gui/page/drawing.hpp) on a canvas, as gui/window/paint/painter.cpp does with Qt.

const [rectangle, ellipse, polygon, line, text] = [0, 1, 2, 3, 4];
const dashes = [[], [4, 3], [1, 2]];  // in line widths
const densityMax = 2;                 // more pixels cost time, and are not seen

const colors = new Map();

function css(rgb) {
    if (!colors.has(rgb)) colors.set(rgb, "#" + rgb.toString(16).padStart(6, "0"));
    return colors.get(rgb);
}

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
        this.#use("font", `${this.#next() ? 700 : 400} ${pixels}px "Glasslog Sans", sans-serif`);
        this.context.fillText(this.texts.next().value, this.#next(), this.#next());
    }

    #paintShape(shape) {
        const { context } = this;
        const fill = this.#next(), stroke = this.#next(), width = this.#next(), dash = this.#next();
        context.beginPath();
        if (shape === polygon || shape === line) this.#tracePoints(shape);
        else this.#traceBox(shape);
        if (fill >= 0) {
            this.#use("fillStyle", css(fill));
            context.fill();
        }
        if (stroke < 0) return;
        this.#use("strokeStyle", css(stroke));
        this.#use("lineWidth", width);
        if (dash > 0) context.setLineDash(dashes[dash].map((length) => length * width));
        context.stroke();
        if (dash > 0) context.setLineDash([]);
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

// The picture gets this width in CSS pixels, and keeps its proportions. Returns its scale.
export function paint(canvas, shownWidth, numbers, texts) {
    const [width, height, paper, boxCount] = numbers;
    const scale = shownWidth / width;
    const factor = scale * Math.min(devicePixelRatio, densityMax);
    const pixels = { width: Math.round(width * factor), height: Math.round(height * factor) };
    if (canvas.width !== pixels.width || canvas.height !== pixels.height) {
        Object.assign(canvas, pixels);
        canvas.style.width = `${shownWidth}px`;
        canvas.style.height = `${Math.floor(height * scale + 0.01)}px`;
    }
    const context = canvas.getContext("2d", { alpha: false });
    const recordsAt = 4 + 4 * boxCount;
    context.save();
    context.beginPath();
    for (let at = 4; at < recordsAt; at += 4) {
        const [x, y, dx, dy] = numbers.subarray(at, at + 4).map((length) => length * factor);
        context.rect(Math.floor(x), Math.floor(y), Math.ceil(x + dx) - Math.floor(x), Math.ceil(y + dy) - Math.floor(y));
    }
    context.clip();
    context.fillStyle = css(paper);
    context.fill();
    context.scale(factor, factor);
    context.miterLimit = 2;  // as Qt
    new Painter(context, numbers, recordsAt, texts).paint();
    context.restore();
    return scale;
}
