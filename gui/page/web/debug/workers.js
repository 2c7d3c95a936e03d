// Runs scenarios in workers, and keeps one worker for the next run.

import { tr } from "../dom.js";

const silenceMaxMs = 60_000;

export class Workers {
    #module;
    #url = URL.createObjectURL(new Blob([WORKER_SCRIPT], { type: "text/javascript" }));
    #idle = new Worker(this.#url);

    // `module` is a Promise, so that the first worker starts while the module is compiled.
    constructor(module) { this.#module = module; }

    // Returns {result, resume, cancel}. The result is {report} or {problem}, also after cancel().
    // onTrace: receives the trace in parts. pauseMs: the run waits at this
    // time for resume(text), whose text has further branches.
    run(text, { onTrace = null, pauseMs = -1 } = {}) {
        let worker = this.#idle ?? new Worker(this.#url);
        this.#idle = null;
        let timer, resolve, isResumed = false;
        const result = new Promise((given) => { resolve = given; });
        const end = (outcome, isUsable = false) => {
            clearTimeout(timer);
            if (worker) worker.onmessage = worker.onerror = null;
            if (isUsable && !this.#idle) this.#idle = worker;
            else worker?.terminate();
            worker = null;
            resolve(outcome);
        };
        const tooLong = () => ({ problem: tr("This run is too large for a browser. Use less load, or an earlier end.") });
        const watch = () => {
            clearTimeout(timer);
            timer = setTimeout(() => end(tooLong()), silenceMaxMs);
        };
        worker.onerror = () => end({ problem: tr("The simulator could not start.") });
        worker.onmessage = ({ data }) => {
            watch();
            if (data.trace) return onTrace(data.trace);
            if (data.isPaused) return isResumed || clearTimeout(timer);
            end(data.isTooLong ? tooLong() : { report: data.report, problem: data.error }, data.report !== undefined);
        };
        watch();
        const send = (message) => this.#module.then((module) => worker?.postMessage(message(module)));
        send((module) => ({ module, text, hasTrace: onTrace !== null, pauseMs }));
        const resume = (longer) => {
            isResumed = true;
            watch();
            send(() => ({ text: longer }));
        };
        return { result, resume, cancel: () => end({ problem: "cancelled" }) };
    }
}
