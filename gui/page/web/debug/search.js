// Runs many variants of a scenario, to find those that fail.

const seedCount = 200;
const workersMax = 4;
const violated = 1;  // the exit code of `glasslog sim run`

// Fewer faults are easier to understand; then fewer events.
const byLength = (a, b) => a.faults.length - b.faults.length || a.events - b.events || a.seed - b.seed;

export function otherSeeds(text) {
    const line = /^seed +\d+ *$(?![^]*\bseed +\d)/m;
    const withSeed = (seed) => (line.test(text) ? text.replace(line, `seed     ${seed}`) : `${text.trimEnd()}\nseed     ${seed}\n`);
    return Array.from({ length: seedCount }, (_, i) => withSeed(i + 1));
}

// Runs the texts, until stop() is called.
export class Search {
    tried = 0;
    failures = [];  // reports with their text, the shortest first
    problem = "";

    #waiting;
    #running = new Set();
    #isStopped = false;

    // `done` resolves at the end. onProgress is called after each run.
    constructor(workers, texts, onProgress = () => {}) {
        this.count = texts.length;
        this.#waiting = [...texts];
        const count = Math.min(Math.max((navigator.hardwareConcurrency ?? 2) - 1, 1), workersMax);
        this.done = Promise.all(Array.from({ length: count }, () => this.#work(workers, onProgress)));
    }

    stop() {
        this.#isStopped = true;
        for (const run of this.#running) run.cancel();
    }

    async #work(workers, onProgress) {
        while (this.#waiting.length > 0 && !this.#isStopped) {
            const text = this.#waiting.shift();
            const run = workers.run(text);
            this.#running.add(run);
            const { report, problem } = await run.result;
            this.#running.delete(run);
            if (this.#isStopped) return;
            if (problem) {
                this.problem = problem;
                return this.stop();
            }
            ++this.tried;
            if (report.code === violated) this.failures = [...this.failures, { ...report, text }].sort(byLength);
            onProgress();
        }
    }
}
