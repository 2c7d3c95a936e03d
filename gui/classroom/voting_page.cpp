#include "gui/classroom/voting_page.hpp"

#include "gui/model/text/language.hpp"

#include <nlohmann/json.hpp>

namespace glasslog::gui {
namespace {

constexpr const char* voting_document = R"html(<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="theme-color" content="#16202e">
<link rel="icon" href="data:,">
<title>Glasslog</title>
<style>
body { max-width: 34rem; margin: auto; padding: 1rem; background: #16202e; color: #fff;
       font: 1.125rem/1.35 Inter, system-ui, sans-serif; }
header { display: flex; gap: 1rem; align-items: center; justify-content: space-between; }
h1, #status { color: #c3cbdb; font-size: 1rem; font-weight: 500; }
h2 { font-size: 1.3rem; }
button { min-height: 2.75rem; padding: .5rem .9rem; border: 2px solid transparent;
         border-radius: .7rem; background: #243044; color: inherit; font: inherit;
         touch-action: manipulation; }
#choices button { display: flex; gap: .9rem; align-items: center; width: 100%; min-height: 3.6rem;
                  margin: .6rem 0; text-align: left; --bar: #3b4a66;
                  background: linear-gradient(90deg, var(--bar) var(--share), #243044 0)
                              border-box; }
#choices span { flex: 1; overflow-wrap: anywhere; }
#choices button[aria-pressed=true] { border-color: #fff; }
#choices button[aria-pressed=true]:enabled { background: #fff; color: #16202e; }
#choices button.right { border-color: #5fe0ac; --bar: #146c4b; }
</style>
<header><h1 id="title">Glasslog</h1><button id="language"></button></header>
<main>
<p id="sentence"></p>
<h2 id="question" aria-live="polite"></h2>
<div id="choices" role="group" aria-labelledby="question"></div>
<p id="status" role="status"></p>
</main>
)html";

// A text is a pair of English and Portuguese. gui/page/web/debug/classroom.js has the protocol.
constexpr const char* voting_script = R"js(
const responseMaxMs = 8000;
const silenceMaxMs = 15000;
const retryMs = 1500;
const student = studentId();
const byId = (id) => document.getElementById(id);
let phase = "connecting";  // then "open", "full" or "end"
let socket, timer, view, you, chosenLanguage;
let uncounted = null;  // a vote, which is repeated on the next connection

// The id is random, and is kept so that a phone that comes back is not counted twice.
function studentId() {
    const made = history.state ?? crypto.getRandomValues(new Uint32Array(3)).join("x");
    history.replaceState(made, "");
    try {
        const [path, id] = localStorage.getItem("student")?.split(" ") ?? [];
        if (path === location.pathname) return id;
        localStorage.setItem("student", `${location.pathname} ${made}`);
    } catch {
        // The id then lasts as long as the tab.
    }
    return made;
}

const language = () => chosenLanguage ?? view?.ballot?.language ?? navigator.language;
const isPortuguese = () => language().startsWith("pt");
const textOf = ([english, portuguese] = [""]) => (isPortuguese() && portuguese) || english;
const ownChoice = () => (you && you.question === view?.question ? you.choice : -1);

function element(tag, textContent) {
    return Object.assign(document.createElement(tag), { textContent });
}

function showChoice(text, index) {
    const list = byId("choices");
    const button = list.children[index] ?? list.appendChild(element("button", ""));
    const total = view.tally?.reduce((sum, count) => sum + count) || 1;
    const isRight = view.ballot.right === index;
    button.replaceChildren(element("b", String.fromCharCode(65 + index)),
                           element("span", textOf(text)),
                           element("b", `${isRight ? "✓ " : ""}${view.tally?.[index] ?? ""}`));
    button.className = isRight ? "right" : "";
    button.disabled = view.tally !== null;
    button.style.setProperty("--share", `${100 * (view.tally?.[index] ?? 0) / total}%`);
    button.setAttribute("aria-pressed", ownChoice() === index);
    button.onclick = () => send(uncounted = `vote ${view.question} ${index}`);
}

function statusName() {
    if (phase !== "open") return phase;
    if (!view?.question) return "waiting";
    if (view.tally) return "closed";
    return ownChoice() < 0 ? "asking" : "counted";
}

function show() {
    const { title = ["Glasslog"], sentence, question, choices = [] } = view?.ballot ?? {};
    const status = statuses[statusName()];
    const texts = { title, sentence, question, status, language: ["Português", "English"] };
    document.documentElement.lang = isPortuguese() ? "pt-BR" : "en";
    for (const [id, text] of Object.entries(texts)) {
        // A screen reader would repeat a text that is set again.
        if (byId(id).textContent !== textOf(text)) byId(id).textContent = textOf(text);
    }
    while (byId("choices").children.length > choices.length) byId("choices").lastChild.remove();
    choices.forEach(showChoice);
}

function after(ms, action) {
    clearTimeout(timer);
    timer = setTimeout(action, ms);
}

function send(text) {
    if (socket.readyState !== WebSocket.OPEN) return;
    socket.send(text);
    after(responseMaxMs, reconnect);
}

function receive(message) {
    if (message.type === "full" || message.type === "end") {
        view = null;
        return disconnect(message.type);
    }
    if (message.type === "view") view = message;
    if (message.type === "you") [you, uncounted] = [message, null];
    phase = "open";
    after(silenceMaxMs, () => send("status"));
    show();
}

function connect() {
    socket = new WebSocket(`ws://${location.host}${location.pathname}`);
    socket.onopen = () => {
        send(`hello ${student}`);
        if (uncounted) send(uncounted);
    };
    socket.onmessage = ({ data }) => receive(JSON.parse(data));
    socket.onclose = reconnect;
    after(responseMaxMs, reconnect);
}

function disconnect(nextPhase) {
    clearTimeout(timer);
    socket.onopen = socket.onmessage = socket.onclose = null;
    socket.close();
    phase = nextPhase;
    show();
}

// The phones of a room lose the network together, so each waits for another time.
function reconnect() {
    disconnect("connecting");
    after(retryMs * (1 + Math.random()), connect);
}

byId("language").onclick = () => {
    chosenLanguage = isPortuguese() ? "en" : "pt";
    show();
};
document.addEventListener("visibilitychange", () => document.hidden || send("status"));
connect();
show();
)js";

}  // namespace

std::string voting_page() {
    const std::pair<const char*, Bilingual> texts[] = {
        {"connecting", tr_both("Connecting to the teacher…")},
        {"waiting", tr_both("You are in the class. The next question will appear here.")},
        {"asking", tr_both("Choose an answer. Nobody sees who has chosen what.")},
        {"counted", tr_both("Your answer was counted. You can still change it.")},
        {"closed", tr_both("This is how the class has voted.")},
        {"full", tr_both("The class is full. Vote together with a neighbour.")},
        {"end", tr_both("The class has ended.")}};
    nlohmann::ordered_json statuses;
    for (const auto& [name, text] : texts)
        statuses[name] = nlohmann::ordered_json::array({text.en, text.pt});
    return fmt::format("{}<script>\nconst statuses = {};{}</script>\n",
                       voting_document,
                       statuses.dump(),
                       voting_script);
}

}  // namespace glasslog::gui
