// Sends a file that is dropped on the page or chosen: over a WebSocket, in parts, no faster than the node takes them.

import { at, h, say } from "./dom.js";
import * as format from "./format.js";
import { ask, connect } from "./node.js";
import { confirm, showResult } from "./prompt.js";
import { refreshAll } from "./poll.js";

const PART_BYTES = 1 << 18;
const WAITING_BYTES_MAX = 4 << 20;
const LOOK_MILLIS = 15;
const FORBIDDEN = 403;

/** @param progress gets the bytes that have left @return the node's report when all of it is there */
async function send(file, progress) {
    const path = `/v1/send?name=${encodeURIComponent(file.name)}`;
    const socket = connect(path);
    let open = true;
    const answer = new Promise((resolve, reject) => {
        socket.onmessage = ({ data }) => {
            const { sent, error } = JSON.parse(data);
            if (error) reject(new Error(error));
            else resolve(sent);
        };
        socket.onclose = () => {
            open = false;
            reject(new Error("the node closed the connection during the upload"));
        };
    });
    // It may fail before anybody waits for it.
    answer.catch(() => {});
    try {
        await Promise.race([new Promise((resolve) => (socket.onopen = resolve)), answer]);
    } catch (error) {
        // A browser hides why a WebSocket was refused. A plain request gets the same refusal, with its reason.
        await ask(path).catch((refusal) => Promise.reject(refusal.status === FORBIDDEN ? refusal : error));
        throw error;
    }
    for (let offset = 0; offset < file.size && open; offset += PART_BYTES) {
        const part = await file.slice(offset, offset + PART_BYTES).arrayBuffer().catch(() => {
            socket.close();
            throw new Error("the browser cannot read it");
        });
        socket.send(part);
        while (open && socket.bufferedAmount > WAITING_BYTES_MAX) await new Promise((resolve) => setTimeout(resolve, LOOK_MILLIS));
        progress(offset + PART_BYTES - socket.bufferedAmount);
    }
    if (open) socket.send(JSON.stringify({ end: true }));
    return answer;
}

/** Where a file is dropped or chosen, and how far those are that go to the node. */
export class Sender {
    /** @param recipients says who gets a file */
    constructor(recipients) {
        this.recipients = recipients;
        const curtain = at("drop");
        say(curtain.firstElementChild, `Drop to send to ${recipients}`);
        const input = h("input", { type: "file", multiple: true });
        input.addEventListener("change", () => {
            this.#all([...input.files]);
            input.value = "";
        });
        this.state = h("p", { className: "quiet", role: "status" });
        this.element = h(
            "div",
            { className: "send" },
            h("label", {}, input, "Send a file"),
            h("span", { className: "quiet" }, `to ${recipients}, or drop it anywhere on this page`),
            this.state,
        );
        const hasFile = (event) => event.dataTransfer?.types.includes("Files");
        addEventListener("dragover", (event) => {
            if (hasFile(event)) {
                event.preventDefault();
                curtain.hidden = false;
            }
        });
        addEventListener("dragleave", (event) => (curtain.hidden ||= event.relatedTarget === null));
        addEventListener("drop", (event) => {
            curtain.hidden = true;
            if (hasFile(event)) {
                event.preventDefault();
                const folders = [...event.dataTransfer.items].map((item) => item.webkitGetAsEntry()).filter((entry) => entry?.isDirectory);
                for (const { name } of folders) showResult(`send ${name}`, `${name} was not sent: it is a folder; use 'banyan send' for directories.`, true);
                this.#all([...event.dataTransfer.files].filter((file) => !folders.some(({ name }) => name === file.name)));
            }
        });
    }

    async #all(files) {
        if (files.length === 0) return;
        const question = `Send ${format.names(files.map((file) => file.name))} to ${this.recipients}?`;
        if (!(await confirm({ question, consequence: "The node that serves this page keeps no copy.", label: "Send" }))) return;
        for (const file of files) {
            try {
                await send(file, (sent) => say(this.state, `${file.name}: ${format.share(Math.max(0, sent), file.size)} of ${format.bytes(file.size)} uploaded`));
                showResult(`send ${file.name}`, `${file.name} was uploaded. Transfers shows its delivery.`, false);
            } catch (error) {
                showResult(`send ${file.name}`, `${file.name} was not sent: ${error.message}`, true);
            }
            say(this.state, "");
            refreshAll();
        }
    }
}
