// The list of lessons, and the dialog that shares a run.

import { button, el, tr } from "./dom.js";
import { textLengthMax } from "./editor.js";
import { entries, entryOf, sandbox, textOf, titleOf } from "./library.js";
import { linkOf, qrCodeOf, save } from "./share.js";

// `build` receives the function that closes the dialog.
export function showDialog(title, build) {
    const close = () => dialog.close();
    const dialog = el("dialog", { "aria-label": title, onclose: () => dialog.remove() },
        el("div", { class: "heading" }, el("h2", {}, title), button("close", "✕", close, { "aria-label": tr("Close") })),
        build(close));
    document.body.append(dialog);
    dialog.showModal();
}

function sectionsOfLibrary() {
    const sections = new Map();
    for (const entry of entries.filter(({ kind }) => kind !== "twin")) {
        const title = entry.kind === "exercise" ? tr("Exercises") : entry.session > 0 ? tr("Session %1", entry.session) : tr("Lessons");
        sections.set(title, [...sections.get(title) ?? [], entry]);
    }
    return [...sections];
}

// A text that cannot be opened leaves the dialog open, with its error.
function pasteForm(open) {
    const input = el("textarea", { rows: 3, maxlength: textLengthMax, "aria-label": tr("A link, or the text of a scenario") });
    const error = el("p", { class: "bad", role: "status" });
    const submit = (text) => { error.textContent = open(text); };
    const onchange = async () => submit(await file.files[0].slice(0, textLengthMax + 1).text());
    const file = el("input", { type: "file", hidden: true, onchange });
    return [
        el("h3", {}, tr("A link, or the text of a scenario")), input, error, file,
        el("div", { class: "chips" }, button("paste", tr("Open"), () => submit(input.value)), button("file", tr("Open a file…"), () => file.click())),
    ];
}

// `app` is the object of main.js.
export function showLibrary(app) {
    const current = entryOf(app.page.state?.text ?? "");
    showDialog(tr("Lessons"), (close) => {
        const open = (text) => (/^\s*\S+#\S+\s*$/.test(text) ? app.openLink(text) : app.open(text)) || (close(), "");
        const item = (entry, title, note) => button(`open:${entry.name}`, [el("span", {}, title), note && el("small", {}, note)],
            () => open(textOf(entry)), { class: "item", "aria-current": entry === current && "true" });
        return [
            item(sandbox, tr("Sandbox"), tr("Build a cluster, and break it")),
            ...sectionsOfLibrary().flatMap(([title, members]) => [
                el("h3", {}, title),
                ...members.map((entry) => item(entry, titleOf(entry), entry.minutes > 0 && `${entry.minutes} min`)),
            ]),
            ...pasteForm(open),
        ];
    });
}

// Without HTTPS there is no navigator.clipboard.
function copyButton(key, label, field, status) {
    return button(key, label, () => {
        field.select();
        status.textContent = document.execCommand("copy") ? tr("Copied.") : "";
    });
}

export function showShare(text) {
    const link = linkOf(text);
    const code = qrCodeOf(link);
    const name = `${entryOf(text)?.name.split("/").pop() ?? "sandbox"}.scenario`;
    const lines = el("textarea", { id: "lines", readonly: true, rows: Math.min(text.split("\n").length, 8), wrap: "off", "aria-label": tr("Text of the scenario") }, text);
    const address = el("input", { id: "link", readonly: true, value: link, "aria-label": tr("Link") });
    const status = el("p", { role: "status" });
    showDialog(tr("Share"), () => [
        el("p", {}, tr("These lines give the same run on every device, and in Glasslog's window.")), lines,
        el("div", { class: "chips" }, copyButton("copy-text", tr("Copy the text"), lines, status), button("save", tr("Save as a file"), () => save(name, text))),
        address,
        el("div", { class: "chips" }, copyButton("copy-link", tr("Copy the link"), address, status)),
        status,
        location.protocol === "file:" && el("p", { class: "note" }, tr("This page is a file on this device. On another one, paste the link under ☰.")),
        code ? el("img", { id: "code-image", src: code, alt: tr("QR code of the link") }) : el("p", { class: "note" }, tr("The link is too long for a QR code.")),
    ]);
}
