// The connection to the teacher's window, which has served this page. The phone receives the
// scenario and the time, and simulates the run itself.
//
// The phone sends lines of text on a WebSocket. Any other message closes the connection.
//   hello ID              comes first. The phone keeps its random id, so a student counts once.
//   status                asks for a sign of life after a silence.
//   vote QUESTION CHOICE  counts until the answer is revealed; the last vote wins.
//   branch RUN            hands in the lines that follow, and replaces the student's earlier ones.
//
// The window sends JSON objects, with one of these types:
//   run   the scenario of the lesson or branch that the teacher shows
//   view  the time in nanoseconds, the speed in thousandths, the mode, the question and its tally;
//         for gui/classroom/voting_page.cpp also the ballot, with its texts
//   you   the student's vote and the state of the hand-in; it answers each message of the phone
//   full  there are too many students, and the connection is closed
//   end   the teacher has ended the class

import { tr } from "../dom.js";
import { remember } from "../share.js";

const retryMinMs = 500;
const retryMaxMs = 4000;
const responseMaxMs = 5000;
const silenceMaxMs = 15_000;

export const isInClass = location.protocol === "http:" && /^\/c\/[a-z2-9]{10}$/.test(location.pathname);

// Random, and only for this class: a phone that comes back is not counted twice.
function studentId() {
    const made = history.state?.student ?? Array.from(crypto.getRandomValues(new Uint8Array(12)), (byte) => byte.toString(16).padStart(2, "0")).join("");
    try {
        const [path, id] = localStorage.getItem("student")?.split(" ") ?? [];
        if (path === location.pathname) return id;
        localStorage.setItem("student", `${location.pathname} ${made}`);
    } catch {
        remember({ student: made });
    }
    return made;
}

// `debug` is the object of debug.js.
export class Classroom {
    #id = studentId();
    #socket = null;
    #retryMs = retryMinMs;
    #phase = "connecting";  // then "open", "full" or "ended"
    #run = null;
    #view = null;
    #you = null;
    #unanswered = null;     // a vote or hand-in, repeated on the next connection
    #timer = 0;
    #opened = null;         // the text of the run that the page shows

    constructor(debug) {
        this.debug = debug;
        this.#connect();
        const probe = () => this.#phase === "open" && !document.hidden && this.#send("status");
        addEventListener("online", probe);
        document.addEventListener("visibilitychange", probe);
    }

    // Several attempts to connect have failed; the class may have ended meanwhile.
    get isLost() { return this.#phase === "connecting" && this.#retryMs === retryMaxMs; }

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
        if (this.#view?.question && !this.debug.player.state.is_loading) this.#send(this.#unanswered = `vote ${this.#view.question} ${choice}`);
    }

    handIn({ change, acts }) {
        const isOwnChange = change !== "" && change !== /^change +(.*)/m.exec(this.#run.text)?.[1];
        this.#send(this.#unanswered = `branch ${this.#run.run}\n${isOwnChange || !acts ? `change ${change}\n` : ""}${acts}`);
    }

    // The student's own run, for a reload.
    keep(text) { remember({ base: this.isFree && this.#run.text, text }); }

    leave() {
        this.#drop();
        this.#receive({ type: "end" });
    }

    #choice() { return this.#you?.question === this.#view?.question ? this.#you?.choice ?? -1 : -1; }

    #send(text) {
        if (this.#socket?.readyState !== WebSocket.OPEN) return;
        this.#socket.send(text);
        this.#after(responseMaxMs, () => this.#reconnect());
    }

    #after(ms, action) {
        clearTimeout(this.#timer);
        if (!this.isOver) this.#timer = setTimeout(action, ms);
    }

    #connect() {
        const socket = this.#socket = new WebSocket(`ws://${location.host}${location.pathname}`);
        socket.onopen = () => {
            this.#send(`hello ${this.#id}`);
            if (this.#unanswered) this.#send(this.#unanswered);
        };
        socket.onmessage = ({ data }) => this.#receive(JSON.parse(data));
        socket.onclose = () => this.#reconnect();
        this.#after(responseMaxMs, () => this.#reconnect());
    }

    #drop() {
        if (this.#socket) this.#socket.onopen = this.#socket.onmessage = this.#socket.onclose = null;
        this.#socket?.close();
        this.#socket = null;
    }

    // The phones of a room lose the network together, so each waits for another time.
    #reconnect() {
        this.#drop();
        if (this.isOver) return;
        this.#phase = "connecting";
        this.#after(this.#retryMs * (1 + Math.random()), () => this.#connect());
        this.#retryMs = Math.min(2 * this.#retryMs, retryMaxMs);
        if (this.#view) this.#view.speed = 0;
        if (this.#view) this.#follow(this.isFree);
        this.#show();
    }

    #receive(message) {
        this.#retryMs = retryMinMs;
        this.#phase = { full: "full", end: "ended" }[message.type] ?? "open";
        this.#after(silenceMaxMs, () => this.#send("status"));
        if (message.type === "you") this.#unanswered = null;
        const wasFree = this.isFree;
        if (message.type === "run") this.#run = message;
        if (message.type === "view") this.#view = message;
        if (message.type === "you") this.#you = message;
        if (wasFree && !this.isFree) this.#opened = null;
        if (message.type === "view") this.#follow(wasFree);
        if (this.isOver) this.debug.leaveClass();
        this.#show();
    }

    #show() {
        this.debug.player.refresh();
        this.debug.showHeader();
    }

    #follow(wasFree) {
        const { player } = this.debug;
        const { run, time, speed, selected } = this.#view;
        if (run !== this.#run?.run || !this.#run.text) return;
        const isNew = this.#opened !== this.#run.text;
        this.#opened = this.#run.text;
        const kept = this.isFree && history.state?.base === this.#run.text && history.state.text;
        if (isNew) player.command(`open\n${kept || this.#run.text}`);
        if (!this.isFree) return player.command(`follow ${time} ${speed} ${selected}`);
        if (wasFree && !isNew) return;
        player.command("leave");
        player.command(`seek ${time}`);
    }
}
