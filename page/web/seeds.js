// Searches for a seed with which a scenario fails.

export const seedCount = 200;

const workersMax = 4;
const violated = 1;  // the exit code of `glasslog sim run`

// Fewer faults are easier to understand; then fewer events.
const byLength = (a, b) => a.faults.length - b.faults.length || a.events - b.events || a.seed - b.seed;

// Tries the seeds 1 to seedCount, until stop() is called.
export class SeedSearch {
    tried = 0;
    failures = [];  // reports, the shortest first
    problem = "";

    #next = 1;
    #running = new Set();

    // `done` resolves at the end. onProgress is called after each seed.
    constructor(workers, text, onProgress) {
        const count = Math.min(Math.max((navigator.hardwareConcurrency ?? 2) - 1, 1), workersMax);
        this.done = Promise.all(Array.from({ length: count }, () => this.#work(workers, text, onProgress)));
    }

    stop() {
        this.#next = Infinity;
        for (const run of this.#running) run.cancel();
    }

    async #work(workers, text, onProgress) {
        while (this.#next <= seedCount) {
            const run = workers.run(text, { seed: this.#next++ });
            this.#running.add(run);
            const { report, problem } = await run.result;
            this.#running.delete(run);
            if (this.#next === Infinity) return;
            if (problem) {
                this.problem = problem;
                return this.stop();
            }
            ++this.tried;
            if (report.code === violated) this.failures = [...this.failures, report].sort(byLength);
            onProgress();
        }
    }
}

export function withSeed(text, seed) {
    const line = /^seed +\d+ *$(?![^]*\bseed +\d)/m;
    return line.test(text) ? text.replace(line, `seed     ${seed}`) : `${text.trimEnd()}\nseed     ${seed}\n`;
}
