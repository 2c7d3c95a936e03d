// The settings that can be chosen by tapping. Each is read from the text of the scenario and written
// into it, so that the text is the only state, and edits by hand are kept.

import { tr } from "./dom.js";

const topicNames = ["orders", "payments", "clicks"];
const chaosLine = "chaos    from 6s to 16s { crash 0.1/s ..3s, cut 0.1/s ..3s, pause 0.1/s ..3s } on brokers\n";

// A value in a line: `pattern` has the text before it as its first group, and the value as its second.
function inLine(label, values, pattern, spelling = (value) => value) {
    return {
        label,
        values,
        read: (text) => pattern.exec(text)?.[2],
        write: (text, value) => text.replace(new RegExp(pattern, "gm"), (_, before) => before + spelling(value)),
    };
}

// A configuration of all topics; the first value is Kafka's default, and is not written.
function ofTopics(key, values, names = values) {
    const pattern = new RegExp(` ${key.replaceAll(".", "\\.")}=(\\S+)`);
    return {
        label: key,
        values,
        names,
        read: (text) => pattern.exec(text.match(/^topic .*/m)?.[0])?.[1] ?? values[0],
        write: (text, value) => text.replace(/^topic [^#\n]*/gm, (line) =>
            line.replace(pattern, "").trimEnd() + (value === values[0] ? "" : ` ${key}=${value}`)),
    };
}

// Further topics are copies of the first one, each with a copy of its producer.
function withTopics(text, count) {
    let result = text;
    for (const name of topicNames.slice(1))
        result = result.replace(new RegExp(`^(topic +|load +\\S+ produce +)${name} .*\\n`, "gm"), "");
    const names = topicNames.slice(1, Number(count));
    return result
        .replace(/^topic +orders .*\n/m, (line) => line + names.map((name) => line.replace("orders", name)).join(""))
        .replace(/^load +p1 produce orders .*\n/m, (line) =>
            line + names.map((name, i) => line.replace("p1 produce orders", `p${i + 2} produce ${name}`)).join(""));
}

export function withChaos(text, isOn) {
    const calm = text.replace(/^chaos .*\n/gm, "");
    return isOn ? calm.replace(/^(?=always |end )/m, chaosLine) : calm;
}

export const isSandbox = (text) => /^scenario "Sandbox"/m.test(text);

// Each has a label, values with their names, read(text) and write(text, value).
export function settings() {
    const brokers = inLine(tr("Brokers"), ["1", "2", "3", "5"], /^(cluster +brokers )(\d+)/m);
    const replicas = inLine(tr("Replicas"), ["1", "2", "3"], /^(topic .* replicas )(\d+)/m);
    const isShort = (text) => Number(replicas.read(text)) > Number(brokers.read(text));
    // Each replica needs a broker, and so does each fault.
    const linked = (setting, other) => ({
        ...setting,
        write(text, value) {
            const changed = setting.write(text, value);
            const isMissing = (name) => Number(name.slice(1)) > Number(brokers.read(changed));
            const written = changed.replace(/^branch .*\n/gm, (line) => (line.match(/\bb\d+\b/g)?.some(isMissing) ? "" : line));
            return isShort(written) ? other.write(written, value) : written;
        },
    });
    return [
        inLine("acks", ["0", "1", "all"], /^(load .* acks=)(\w+)(?: idempotent)?/m, (acks) => (acks === "all" ? "all idempotent" : acks)),
        linked(brokers, replicas),
        linked(replicas, brokers),
        { label: tr("Topics"), values: ["1", "2", "3"], read: (text) => `${text.match(/^topic /gm)?.length}`, write: withTopics },
        inLine(tr("Partitions"), ["1", "2", "3"], /^(topic .* partitions )(\d+)/m),
        inLine(tr("Records per second"), ["5", "20", "100"], /^(load .* rate )(\d+)/m),
        ofTopics("min.insync.replicas", ["1", "2", "3"]),
        ofTopics("flush.messages", ["", "1"], [tr("off"), "1"]),
        ofTopics("unclean.leader.election.enable", ["false", "true"]),
        {
            label: tr("Random faults"),
            values: ["off", "on"],
            names: [tr("off"), tr("on")],
            read: (text) => (/^chaos /m.test(text) ? "on" : "off"),
            write: (text, value) => withChaos(text, value === "on"),
        },
    ];
}
