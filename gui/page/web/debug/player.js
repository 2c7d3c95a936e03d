// The Player of the module (gui/page/player.hpp), and the loop of frames around it.

import { Instance } from "../module.js";

const frameMaxMs = 100;  // after a longer pause, the run does not jump

export class Player {
    state = null;         // gui/page/state.hpp
    onChange = () => {}; // called when the state changes
    onMove = () => {}; // called when only the time changes
    onFailure = () => {};

    #instance;
    #handle;
    #runs = new Map();
    #runCount = 0;
    #lastFrame = null;
    #shown = null;  // the JSON of the state, without its clock
    #isFrameRequested = false;
    #hasFailed = false;

    // `expand` replaces the `from` line of a scenario.
    static async of(module, workers, expand) {
        const player = new Player();
        const instance = player.#instance = await Instance.of(module, {
            start_run: (at, size, pauseMs) => player.#start(workers, expand(instance.textAt(at, size)), pauseMs),
            resume_run: (at, size, run) => player.#runs.get(run)?.resume(expand(instance.textAt(at, size))),
            stop_run: (run) => player.#runs.get(run)?.cancel(),
        });
        player.#handle = instance.exports.create();
        player.portuguese = JSON.parse(instance.reply);
        return player;
    }

    command(text) {
        this.#shown = null;
        this.#call("command", text);
    }

    // The error is empty if the scenario is valid.
    check(text) {
        const isStaged = this.#instance.call("check", text) !== 0;
        return { error: this.#instance.reply, isStaged };
    }

    // The line and the message of a scenario's error. The message is empty if it is valid.
    findError(text) {
        const line = this.#instance.call("find_error", text, this.#handle);
        return { line, message: this.#instance.reply };
    }

    // Returns the changes of the picture as a Drawing, or null.
    drawing(pane, { width, height }, isBlank) {
        const hasChanged = this.#instance.exports.draw(this.#handle, pane, width, height, isBlank);
        return hasChanged ? this.#instance.drawing : null;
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
