// The script of a worker. It receives {module, text, hasTrace, pauseMs}, sends {trace} for each
// part of the trace, and at the end {report}, {error} or {isTooLong}. With a pause, it sends {isPaused}
// there, and continues when it receives {text}.

import { Instance } from "../module.js";

const keptBytesMax = 48 << 20;  // the memory of an instance never shrinks

class TooLong extends Error {}

let instance = null;
let simulation = 0;
let queue = Promise.resolve();

const imports = {
    trace(at, size) {
        const trace = instance.bytesAt(at, size).slice();
        postMessage({ trace }, [trace.buffer]);
    },
    give_up() { throw new TooLong(); },
};

async function simulate({ module, text, hasTrace, pauseMs = -1 }) {
    try {
        if (module) {
            instance ??= await Instance.of(module, imports);
            simulation = instance.call("begin", text, -1n, hasTrace);
        }
        if (simulation !== 0 && pauseMs >= 0) {
            instance.exports.run_until(simulation, pauseMs);
            return postMessage({ isPaused: true });
        }
        const isValid = simulation !== 0 && instance.call("finish", text, simulation);
        postMessage(isValid ? { report: JSON.parse(instance.reply) } : { error: instance.reply });
        if (instance.exports.memory.buffer.byteLength > keptBytesMax) instance = null;
    } catch (error) {
        postMessage({ isTooLong: error instanceof TooLong || !instance?.output, error: instance?.output });
        instance = null;
    }
}

onmessage = ({ data }) => { queue = queue.then(() => simulate(data)); };
