// The disk usage of this node or of all members.

import { h, say, Table } from "./dom.js";
import * as format from "./format.js";
import { ask } from "./node.js";

/** Each report walks all stored files. */
const USAGE_MILLIS = 30000;

export class StorageView {
    title = "Storage";
    all = h("input", { type: "checkbox", id: "storage-all" });
    members = new Table([["member"], ["used", "figure"], ["free", "figure"], [""]]);
    entries = new Table([["kind"], ["name"], ["size", "figure"], ["evictable", "figure"]]);
    unreported = h("p", { className: "quiet" });
    element = h("div", {}, h("p", {}, h("label", {}, this.all, " All members")), this.members.element, this.entries.element, this.unreported);
    #askedAt = -Infinity;

    constructor(report) {
        this.#show({ members: {}, unreported: [] });
        this.all.addEventListener("change", () => {
            this.#askedAt = -Infinity;
            report(this.poll());
        });
    }

    #show({ members, unreported }) {
        const free = (usage) => Math.min(...usage.disks.map((disk) => disk.freeBytes));
        const fullestFirst = Object.entries(members).sort(([, one], [, other]) => free(one) - free(other));
        this.members.rows(fullestFirst, ([name]) => name, ([name, usage]) => [
            [name, "name"],
            [format.bytes(usage.bytes), "figure"],
            [usage.disks.length ? format.bytes(free(usage)) : "–", "figure"],
            usage.disks.some((disk) => disk.freeBytes < disk.reserveBytes) ? "full" : "",
        ]);
        const sums = new Map();
        for (const entry of Object.values(members).flatMap((usage) => usage.entries)) {
            const key = JSON.stringify([entry.kind, entry.name]);
            const sum = sums.get(key) ?? { bytes: 0, evictableBytes: 0 };
            sums.set(key, { ...entry, key, bytes: sum.bytes + entry.bytes, evictableBytes: sum.evictableBytes + entry.evictableBytes });
        }
        this.entries.rows([...sums.values()].sort((one, other) => other.bytes - one.bytes), (e) => e.key, (e) => [
            e.kind,
            [e.name === "/others" ? "(others)" : e.name, "name"],
            [format.bytes(e.bytes), "figure"],
            [e.evictableBytes ? format.bytes(e.evictableBytes) : "–", "figure"],
        ]);
        say(this.unreported, unreported.length ? `No report from ${format.names(unreported)}.` : "");
    }

    async poll() {
        if (performance.now() - this.#askedAt < USAGE_MILLIS) return;
        this.#askedAt = performance.now();
        const all = this.all.checked;
        const report = await ask(`/v1/storage?all=${all}`);
        // A late failure arrives in the body of a successful response.
        if (report.error) say(this.unreported, report.error);
        else if (all === this.all.checked) this.#show(report);
    }
}
