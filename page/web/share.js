// What was done, as a link and as a QR code. The scenario is in the part of the address that a browser
// never sends.

import qrcode from "qrcode-generator";

const qrBytesMax = 1500;  // a phone cannot read a larger code from another phone's screen

export function linkOf(text) {
    return `${location.href.split("#")[0]}#${new URLSearchParams({ s: text })}`;
}

// The scenario in a link; null if it has no scenario.
export function scenarioIn(link) {
    return link.includes("#") ? new URLSearchParams(link.slice(link.indexOf("#") + 1).trim()).get("s") : null;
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
