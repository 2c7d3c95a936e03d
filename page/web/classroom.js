// The connection to the teacher's window, which has served this page (docs/classroom.md). The phone
// receives the scenario and the time, and simulates the run itself.

import { tr } from "./dom.js";

const retryMinMs = 500;
const retryMaxMs = 8000;

export const isInClass = location.protocol === "http:" && /^\/c\/[a-z2-9]{10}$/.test(location.pathname);

// Random, and only for this class: a phone that comes back is not counted twice.
function studentId() {
    const made = Array.from(crypto.getRandomValues(new Uint8Array(12)), (byte) => byte.toString(16).padStart(2, "0")).join("");
    try {
        const [path, id] = localStorage.getItem("student")?.split(" ") ?? [];
        if (path === location.pathname) return id;
        localStorage.setItem("student", `${location.pathname} ${made}`);
    } catch {
        // Without storage, the id lasts as long as the page.
    }
    return made;
}

// app: see main.js.
export class Classroom {
    #id = studentId();
    #socket = null;
    #retryMs = retryMinMs;
    #phase = "connecting";  // then "open", "full" or "ended"
    #run = null;
    #view = null;
    #you = null;
    #opened = null;         // the text of the run that the page shows

    constructor(app) {
        this.app = app;
        this.#connect();
    }

    get isOver() { return this.#phase === "ended" || this.#phase === "full"; }

    get isFree() { return this.#view?.mode === "free" && !this.isOver; }

    status(state) {
        if (this.#phase === "full") return tr("The class is full. You can use the lessons on your own.");
        if (this.#phase === "ended") return tr("The class has ended. You can go on by yourself.");
        if (this.#phase === "connecting") return tr("Connecting to the teacher…");
        if (!this.#run?.text) return tr("Waiting for the teacher to open a lesson…");
        if (!this.isFree) return state?.question && state.question.right === undefined && this.#choice() >= 0 ? tr("Your answer was counted. You can still change it.") : "";
        if (this.#you?.branch === "accepted") return tr("The teacher has your run.");
        if (this.#you?.branch === "refused") return tr("The teacher's window has refused this run.");
        return tr("Your turn: try something, then hand it in.");
    }

    // The question with the answer that the window has counted, and with the tally once it is revealed.
    withVotes(question) {
        if (!question || this.isFree || this.isOver) return question;
        const choice = this.#choice();
        return { ...question, prediction: choice >= 0 ? choice : undefined, votes: this.#view?.tally ?? undefined };
    }

    vote(choice) {
        if (this.#view?.question && !this.app.page.state.is_loading) this.#send(`vote ${this.#view.question} ${choice}`);
    }

    handIn({ change, acts }) {
        this.#send(`branch ${this.#run.run}\n${acts || `change ${change}\n`}`);
    }

    #choice() { return this.#you?.question === this.#view?.question ? this.#you?.choice ?? -1 : -1; }

    #send(text) {
        if (this.#socket.readyState === WebSocket.OPEN) this.#socket.send(text);
    }

    // The phones of a room lose the network together, so each waits for another time.
    #connect() {
        const socket = this.#socket = new WebSocket(`ws://${location.host}${location.pathname}`);
        socket.onopen = () => this.#send(`hello ${this.#id}`);
        socket.onmessage = ({ data }) => this.#receive(JSON.parse(data));
        socket.onclose = () => {
            if (this.isOver) return;
            this.#phase = "connecting";
            if (this.#view) this.#view.speed = 0;
            this.#show();
            setTimeout(() => this.#connect(), this.#retryMs * (1 + Math.random()));
            this.#retryMs = Math.min(2 * this.#retryMs, retryMaxMs);
        };
    }

    #receive(message) {
        this.#retryMs = retryMinMs;
        this.#phase = { full: "full", end: "ended" }[message.type] ?? "open";
        const wasFree = this.isFree;
        if (message.type === "run") this.#run = message;
        if (message.type === "view") this.#view = message;
        if (message.type === "you") this.#you = message;
        if (wasFree && !this.isFree) this.#opened = null;
        if (message.type === "view") this.#follow(wasFree);
        if (this.isOver) this.app.leaveClass();
        this.app.page.refresh();
        this.app.showHeader();
    }

    #show() {
        if (this.#view) this.#follow(this.isFree);
        this.app.page.refresh();
        this.app.showHeader();
    }

    #follow(wasFree) {
        const { page } = this.app;
        const { run, time, speed, selected } = this.#view;
        if (run !== this.#run?.run || !this.#run.text) return;
        const isNew = this.#opened !== this.#run.text;
        if (isNew) page.command(`open\n${this.#opened = this.#run.text}`);
        if (!this.isFree) return page.command(`follow ${time} ${speed} ${selected}`);
        if (wasFree && !isNew) return;
        page.command("leave");
        page.command(`seek ${time}`);
    }
}
