// What was done, as a link and as a QR code. The scenario is in the part of the address that a browser
// never sends.

import qrcode from "qrcode-generator";

import { el } from "./dom.js";

const qrBytesMax = 1500;  // a phone cannot read a larger code from another phone's screen

export const bareAddress = () => location.href.split("#")[0];

export const linkOf = (text) => `${bareAddress()}#${new URLSearchParams({ s: text })}`;

// What the scenario in a link may be, the likeliest first; empty if it has no scenario. Messengers
// append signs to a link, or encode it once more.
export function scenariosIn(link) {
    const fragment = link.split("#").slice(1).join("#").trim();
    const decoded = new URLSearchParams(`x=${fragment.replaceAll("+", "%2B").replaceAll("&", "%26")}`).get("x");
    const texts = [fragment, decoded].map((one) => new URLSearchParams(one).get("s")).filter((text) => text !== null);
    return texts.flatMap((text) => [text, text.replace(/\n(?:[.,;:!)\]>]+|\?.*)$/, "\n")]);
}

// Some embedded pages may not change their address.
function writeHistory(method, state, link) {
    try {
        history[method]({ ...history.state, ...state }, "", link);
    } catch {
        // Only a reload and the Back button are affected.
    }
}

// Keeps `state` and the link for a reload.
export const remember = (state, link = location.href) => writeHistory("replaceState", state, link);

// As remember(), but the Back button returns to the present address.
export const visit = (state, link) => writeHistory("pushState", state, link);

// The address of an image; null if the link is too long.
export function qrCodeOf(link) {
    if (link.length > qrBytesMax) return null;
    const code = qrcode(0, "L");
    code.addData(link);
    code.make();
    return code.createDataURL(4, 16);
}

// `content` is a text or a Blob.
export function save(name, content) {
    const href = URL.createObjectURL(new Blob([content], { type: content.type ?? "application/octet-stream" }));
    el("a", { href, download: name }).click();
    setTimeout(() => URL.revokeObjectURL(href), 60_000);
}

// Returns false if the browser has refused. Without HTTPS there is no navigator.clipboard.
export function copy(text) {
    const active = document.activeElement;
    const field = el("textarea", { class: "unseen", readonly: true }, text);
    (active.closest("dialog") ?? document.body).append(field);
    field.select();
    field.setSelectionRange(0, text.length);  // for an iPhone
    const isCopied = document.execCommand("copy");
    field.remove();
    active.focus({ preventScroll: true });
    return isCopied;
}
