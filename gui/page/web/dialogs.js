// The dialog that shares a run, and the one that reports a failure.

import { button, el, tr } from "./dom.js";
import { fileNameOf } from "./library.js";
import { copy, linkOf, qrCodeOf, save } from "./share.js";

// `build` receives the function that closes the dialog.
export function showDialog(title, build) {
    const close = () => dialog.close();
    const dialog = el("dialog", { "aria-label": title, onclose: () => dialog.remove() },
        el("div", { class: "heading" }, el("h2", {}, title), button("close", "✕", close, { "aria-label": tr("Close") })),
        build(close));
    document.body.append(dialog);
    dialog.showModal();
}

// `choices` are pairs of a label and what it does; Escape takes the last one.
export function showFailure(error, choices = [[tr("Start again"), () => location.assign(location.pathname)]]) {
    console.error(error);
    const onclose = () => {
        dialog.remove();
        (choices[dialog.returnValue] ?? choices.at(-1))[1]();
    };
    const dialog = el("dialog", { id: "failure", role: "alertdialog", "aria-labelledby": "failed", onclose },
        el("p", { id: "failed" }, tr("Glasslog has stopped: %1", error.message)),
        el("div", { class: "chips" }, choices.map(([label], i) => button(`recover:${i}`, label, () => dialog.close(`${i}`)))));
    document.body.append(dialog);
    dialog.showModal();
}

export function showShare(text, { isCopied = false } = {}) {
    const link = linkOf(text);
    const code = qrCodeOf(link);
    const lines = el("textarea", { id: "lines", readonly: true, rows: Math.min(text.split("\n").length, 8), wrap: "off", "aria-label": tr("Text of the scenario") }, text);
    const address = el("input", { id: "link", readonly: true, value: link, "aria-label": tr("Link") });
    const status = el("p", { role: "status" }, isCopied && tr("The link is copied."));
    const copyButton = (key, label, copied) => button(key, label, () => { status.textContent = copy(copied) ? tr("Copied.") : ""; });
    showDialog(tr("Share"), () => [
        el("p", {}, tr("These lines give the same run on every device, and in Glasslog's window.")), lines,
        el("div", { class: "chips" }, copyButton("copy-text", tr("Copy the text"), text), button("save", tr("Save as a file"), () => save(fileNameOf(text), text))),
        address,
        el("div", { class: "chips" }, copyButton("copy-link", tr("Copy the link"), link)),
        status,
        location.protocol === "file:" && el("p", { class: "note" }, tr("This page is a file on this device. On another one, paste the link into the page, or open the saved file in the workshop.")),
        code ? el("img", { id: "code-image", src: code, alt: tr("QR code of the link") }) : el("p", { class: "note" }, tr("The link is too long for a QR code.")),
    ]);
}
