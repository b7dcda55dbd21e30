// Sends a file that is dropped on the page or chosen: over a WebSocket, in parts, no faster than the node takes them.

import { h, say } from "./dom.js";
import * as format from "./format.js";
import { connect } from "./node.js";

const PART_BYTES = 1 << 18;
const WAITING_BYTES_MAX = 4 << 20;
const LOOK_MILLIS = 15;

/** @param progress gets the bytes that have left @return the node's report when all of it is there */
export async function send(file, progress) {
    const socket = connect(`/v1/send?name=${encodeURIComponent(file.name)}`);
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
    await Promise.race([new Promise((resolve) => (socket.onopen = resolve)), answer]);
    for (let at = 0; at < file.size && open; at += PART_BYTES) {
        socket.send(await file.slice(at, at + PART_BYTES).arrayBuffer());
        while (open && socket.bufferedAmount > WAITING_BYTES_MAX) await new Promise((resolve) => setTimeout(resolve, LOOK_MILLIS));
        progress(at + PART_BYTES - socket.bufferedAmount);
    }
    if (open) socket.send(JSON.stringify({ end: true }));
    return answer;
}

/** Where a file is dropped or chosen, and how far those are that go to the node. */
export class Sender {
    constructor(curtain, onSent) {
        this.onSent = onSent;
        const input = h("input", { type: "file", multiple: true });
        input.addEventListener("change", () => {
            this.#all(input.files);
            input.value = "";
        });
        this.state = h("p", { className: "quiet", role: "status" });
        this.element = h(
            "div",
            { className: "send" },
            h("label", {}, input, "Send a file"),
            h("span", { className: "quiet" }, "or drop it anywhere on this page"),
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
                this.#all(event.dataTransfer.files);
            }
        });
    }

    async #all(files) {
        for (const file of [...files]) {
            try {
                await send(file, (sent) =>
                    say(this.state, `${file.name}: ${format.share(Math.max(0, sent), file.size)} of ${format.bytes(file.size)} uploaded`),
                );
                say(this.state, "");
            } catch (error) {
                say(this.state, `${file.name} was not sent: ${error.message}`);
            }
            this.onSent();
        }
    }
}
