// The Player of the module (gui/page/player.hpp), and the loop of frames around it.

import { Instance } from "./module.js";

const frameMaxMs = 100;  // after a longer pause, the run does not jump

export class Page {
    state = null;         // gui/page/state.hpp
    onChange = () => {}; // called when the state changes
    onMove = () => {}; // called when only the time changes
    onFailure = () => {};

    #instance;
    #handle;
    #runs = new Map();
    #runCount = 0;
    #onDrawing;
    #lastFrame = null;
    #shown = null;  // the JSON of the state, without its clock
    #isFrameRequested = false;
    #hasFailed = false;

    // `expand` replaces the `from` line of a scenario.
    static async of(module, workers, expand) {
        const page = new Page();
        const instance = page.#instance = await Instance.of(module, {
            start_run: (at, size, pauseMs) => page.#start(workers, expand(instance.textAt(at, size)), pauseMs),
            resume_run: (at, size, run) => page.#runs.get(run)?.resume(expand(instance.textAt(at, size))),
            stop_run: (run) => page.#runs.get(run)?.cancel(),
            drawing: (at, count) => page.#onDrawing(new Float32Array(instance.exports.memory.buffer, at, count), instance.reply),
        });
        page.#handle = instance.exports.create();
        page.portuguese = JSON.parse(instance.reply);
        return page;
    }

    command(text) {
        this.#shown = null;
        this.#call("command", text);
    }

    // The error of a scenario; empty if it is valid.
    check(text) {
        this.#instance.call("check", text);
        return this.#instance.reply;
    }

    // The line and the message of a scenario's error. The message is empty if it is valid.
    findError(text) {
        const line = this.#instance.call("find_error", text);
        return { line, message: this.#instance.reply };
    }

    // Calls onDrawing(numbers, texts) if the picture has changed.
    draw(pane, { width, height, isDark, isBlank }, onDrawing) {
        this.#onDrawing = onDrawing;
        this.#instance.exports.draw(this.#handle, pane, width, height, (isDark ? 1 : 0) + (isBlank ? 2 : 0));
    }

    objects(pane) {
        this.#instance.exports.objects(this.#handle, pane);
        return JSON.parse(this.#instance.reply);
    }

    objectAt(pane, x, y) {
        this.#instance.exports.object_at(this.#handle, pane, x, y);
        return this.#instance.reply;
    }

    xOf(width, time) { return this.#instance.exports.x_of(this.#handle, width, time); }

    // Lets the next frame call onChange.
    refresh() { this.command(""); }

    #call(name, content, ...rest) {
        this.#guarded(() => this.#instance.call(name, content, this.#handle, ...rest));
        this.#requestFrame();
    }

    #guarded(action) {
        if (this.#hasFailed) return;
        try {
            action();
        } catch (error) {
            this.#hasFailed = true;
            this.onFailure(error);
        }
    }

    #start(workers, text, pauseMs) {
        const run = ++this.#runCount;
        const started = workers.run(text, { pauseMs, onTrace: (bytes) => this.#call("feed", bytes, run) });
        this.#runs.set(run, started);
        started.result.then(({ problem }) => {
            this.#runs.delete(run);
            this.#call("end_run", problem ?? "", run);
        });
        return run;
    }

    #requestFrame() {
        if (this.#isFrameRequested) return;
        this.#isFrameRequested = true;
        requestAnimationFrame((now) => this.#guarded(() => this.#frame(now)));
    }

    // Frames end when nothing changes, so a paused page uses no battery.
    #frame(now) {
        this.#isFrameRequested = false;
        const elapsed = Math.min(now - (this.#lastFrame ?? now), frameMaxMs);
        const hasChanged = this.#instance.exports.tick(this.#handle, elapsed * 1000);
        if (hasChanged) {
            const json = this.#instance.reply;
            const rest = json.slice(json.indexOf("}"));
            const isMove = rest === this.#shown;
            this.#shown = rest;
            this.state = JSON.parse(json);
            (isMove ? this.onMove : this.onChange)(this.state);
        }
        const goesOn = hasChanged || this.state?.is_moving;
        this.#lastFrame = goesOn ? now : null;
        if (goesOn) this.#requestFrame();
    }
}
