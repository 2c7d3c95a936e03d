// The WebAssembly module (gui/page/script.hpp): how it is unpacked, and how it is called.

const encoder = new TextEncoder();
const decoder = new TextDecoder();

function bytesOf(base64) {
    if (Uint8Array.fromBase64) return Uint8Array.fromBase64(base64);
    const text = atob(base64);
    const bytes = new Uint8Array(text.length);
    for (let i = 0; i < text.length; ++i) bytes[i] = text.charCodeAt(i);
    return bytes;
}

// The inverse of densely_encoded in assemble.py. The last pair is the number of padding bytes.
function denseBytesOf(text) {
    const values = new Uint8Array(127);
    for (let code = 33, next = 0; code < 127; ++code) {
        if (!"<&@".includes(String.fromCharCode(code))) values[code] = next++;
    }
    const pairAt = (at) => values[text.charCodeAt(at)] + 91 * values[text.charCodeAt(at + 1)];
    const end = text.length - 2;
    const bytes = new Uint8Array(end / 16 * 13);
    for (let at = 0, size = 0, bits = 0, count = 0; at < end; at += 2) {
        bits |= pairAt(at) << count;
        for (count += 13; count >= 8; count -= 8, bits >>= 8) bytes[size++] = bits;
    }
    return bytes.subarray(0, bytes.length - pairAt(end));
}

// Compiles the module. unpacker: base64. packed: for denseBytesOf. size: of the module, in bytes.
export async function compile({ unpacker, packed, size }) {
    const zstd = await Instance.of(await WebAssembly.compile(bytesOf(unpacker)));
    const target = zstd.exports.malloc(size);
    const frame = denseBytesOf(packed);
    const written = zstd.exports.ZSTD_decompress(target, size, zstd.copyIn(frame), frame.length);
    if (written !== size) throw new Error("the file is damaged");
    return WebAssembly.compile(zstd.bytesAt(target, size));
}

// One instance of a module. After an error its memory is undefined, and it must not be used again.
export class Instance {
    reply = ""; // what the last call has replied
    drawing = null; // the numbers and texts of the last Drawing; valid until the next call
    output = ""; // the text of a failed CHECK

    // `imports` has the functions that the module declares, as far as the calls need them.
    static async of(module, imports = {}) {
        const self = new Instance();
        const known = {
            reply: (at, size) => { self.reply = self.textAt(at, size); },
            drawing: (at, count) => { self.drawing = { numbers: new Float32Array(self.exports.memory.buffer, at, count), texts: self.reply }; },
            fd_write: (...args) => self.write(...args),
            clock_time_get: (clock, precision, at) => {
                self.view().setBigUint64(at, BigInt(Math.round(performance.now() * 1e6)), true);
                return 0;
            },
            ...imports,
        };
        const notSupported = 52; // WASI's ENOSYS
        const all = {};
        for (const { module: group, name } of WebAssembly.Module.imports(module))
            (all[group] ??= {})[name] = known[name] ?? (() => notSupported);
        self.exports = (await WebAssembly.instantiate(module, all)).exports;
        self.exports._initialize();
        return self;
    }

    // Calls a function whose first two parameters are the address and the size of a text, or of bytes.
    call(name, content, ...rest) {
        const bytes = typeof content === "string" ? encoder.encode(content) : content;
        const at = this.copyIn(bytes);
        const result = this.exports[name](at, bytes.length, ...rest);
        this.exports.free(at);
        return result;
    }

    copyIn(bytes) {
        const at = this.exports.malloc(bytes.length + 1);
        if (at === 0) throw new Error("out of memory");
        this.bytesAt(at, bytes.length).set(bytes);
        return at;
    }

    // The result is valid until the next call.
    bytesAt(at, size) { return new Uint8Array(this.exports.memory.buffer, at, size); }

    textAt(at, size) { return decoder.decode(this.bytesAt(at, size)); }

    view() { return new DataView(this.exports.memory.buffer); }

    write(file, vectors, count, written) {
        const view = this.view();
        let total = 0;
        for (let at = vectors; at < vectors + 8 * count; at += 8) {
            const size = view.getUint32(at + 4, true);
            this.output += this.textAt(view.getUint32(at, true), size);
            total += size;
        }
        view.setUint32(written, total, true);
        return 0;
    }
}
