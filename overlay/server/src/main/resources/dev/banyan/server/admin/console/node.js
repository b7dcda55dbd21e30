// Asks the node. Every request has the key by which the node knows its own page.

const KEY = "banyan-console";
export const UNAUTHORIZED = 401;

/** Unlike the cookie, it stays with the node's port. */
const key = () => localStorage.getItem(KEY) ?? "none";
const headers = () => ({ "Banyan-Console": key() });

/** Longer than the node's slowest survey of its members. */
const ASK_MILLIS = 30_000;
const ORDER_MILLIS = 60_000;

/** The node refuses; the message is its sentence. */
export class Refused extends Error {
    constructor(status, message) {
        super(message);
        this.status = status;
    }
}

async function answer(path, options, timeoutMillis, silence) {
    let response;
    let body;
    try {
        response = await fetch(path, { ...options, credentials: "same-origin", cache: "no-store", signal: AbortSignal.timeout(timeoutMillis) });
        body = await response.json();
    } catch (cause) {
        throw new Error(silence, { cause });
    }
    // A slow request has sent its status before it fails; its body then has only the error.
    if (!response.ok || Object.keys(body).join() === "error") throw new Refused(response.status, body.error);
    return body;
}

export function ask(path, timeoutMillis = ASK_MILLIS) {
    return answer(path, { headers: headers() }, timeoutMillis, "the node does not respond");
}

export function order(path, body = {}) {
    const options = { method: "POST", headers: { ...headers(), "Content-Type": "application/json" }, body: JSON.stringify(body) };
    return answer(path, options, ORDER_MILLIS, "the node did not respond, so the outcome is unknown");
}

/** Begins a session with the code of "banyan console". */
export async function signIn(code) {
    const session = await order("/console/session", { code });
    localStorage.setItem(KEY, session.key);
    return session;
}

/** Returns the session that this browser has begun earlier; null if it has none. */
export async function resumeSession() {
    if (localStorage.getItem(KEY) === null) return null;
    try {
        return await ask("/console/session");
    } catch (error) {
        if (error.status === UNAUTHORIZED) return null;
        throw error;
    }
}

export async function signOut() {
    await order("/console/session/end");
    localStorage.removeItem(KEY);
}

/** A browser has one cookie for the node, so a login or logout in another tab also applies to this one. */
export function onSessionReplaced(listener) {
    addEventListener("storage", (event) => event.key === KEY && listener());
}

export function connect(path) {
    const url = new URL(path, location.href);
    url.protocol = url.protocol.replace("http", "ws");
    return new WebSocket(url, ["banyan-console", key()]);
}
