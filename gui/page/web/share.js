// What was done, as a link and as a QR code. The scenario is in the part of the address that a browser
// never sends.

import qrcode from "qrcode-generator";

const qrBytesMax = 1500;  // a phone cannot read a larger code from another phone's screen

export function linkOf(text) {
    return `${location.href.split("#")[0]}#${new URLSearchParams({ s: text })}`;
}

// What the scenario in a link may be, the likeliest first; empty if it has no scenario. Messengers
// append signs to a link, or encode it once more.
export function scenariosIn(link) {
    const fragment = link.split("#").slice(1).join("#").trim();
    const decoded = new URLSearchParams(`x=${fragment.replaceAll("+", "%2B").replaceAll("&", "%26")}`).get("x");
    const texts = [fragment, decoded].map((one) => new URLSearchParams(one).get("s")).filter((text) => text !== null);
    return texts.flatMap((text) => [text, text.replace(/\n(?:[.,;:!)\]>]+|\?.*)$/, "\n")]);
}

// Keeps `state` and the link for a reload. Some embedded pages may not change their address.
export function remember(state, link = location.href) {
    try {
        history.replaceState({ ...history.state, ...state }, "", link);
    } catch {
        // Only a reload is affected.
    }
}

// The address of an image; null if the link is too long.
export function qrCodeOf(link) {
    if (link.length > qrBytesMax) return null;
    const code = qrcode(0, "L");
    code.addData(link);
    code.make();
    return code.createDataURL(4, 16);
}

export function save(name, text) {
    const link = document.createElement("a");
    link.href = URL.createObjectURL(new Blob([text], { type: "application/octet-stream" }));
    link.download = name;
    link.click();
    setTimeout(() => URL.revokeObjectURL(link.href), 60_000);
}
