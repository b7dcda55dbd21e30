// Asks the node. Every request has the key by which the node knows its own page.

const KEY = "banyan-console";

/** Unlike the cookie, it stays with the node's port. */
const key = () => localStorage.getItem(KEY) ?? "none";
const headers = () => ({ "Banyan-Console": key() });

/** The node refuses; the message is its sentence. */
export class Refused extends Error {
    constructor(status, message) {
        super(message);
        this.status = status;
    }
}

async function answer(path, options) {
    const response = await fetch(path, { ...options, credentials: "same-origin", cache: "no-store" });
    const body = await response.json();
    if (!response.ok) throw new Refused(response.status, body.error);
    return body;
}

export function ask(path) {
    return answer(path, { headers: headers() });
}

export function order(path, body = {}) {
    return answer(path, {
        method: "POST",
        headers: { ...headers(), "Content-Type": "application/json" },
        body: JSON.stringify(body),
    });
}

/** Begins a session with the code of "banyan console". */
export async function signIn(code) {
    const session = await order("/console/session", { code });
    localStorage.setItem(KEY, session.key);
    return session;
}

export function connect(path) {
    const url = new URL(path, location.href);
    url.protocol = url.protocol.replace("http", "ws");
    return new WebSocket(url, ["banyan-console", key()]);
}

/**
 * Asks again and again while somebody looks at the page.
 *
 * @param ask returns a promise
 * @param everyMillis returns the time until the next question
 */
export function repeat(ask, everyMillis) {
    let timer = 0;
    let running = false;
    const next = async () => {
        clearTimeout(timer);
        if (running || document.hidden) return;
        running = true;
        try {
            await ask();
        } finally {
            running = false;
            timer = setTimeout(next, everyMillis());
        }
    };
    document.addEventListener("visibilitychange", next);
    next();
    return next;
}
