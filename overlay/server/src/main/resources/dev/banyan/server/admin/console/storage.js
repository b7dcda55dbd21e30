// The disk usage of this node or of all members.

import { h, Table } from "./dom.js";
import * as format from "./format.js";
import { ask } from "./node.js";
import { Feed } from "./poll.js";

/** Each report walks all stored files. */
const USAGE_MILLIS = 30000;

export class StorageView {
    title = "Storage";
    #showsAll = false;
    all = h("input", { type: "checkbox", id: "storage-all" });
    members = new Table([["member"], ["used", "figure"], ["free", "figure"], [""]]);
    entries = new Table([["kind"], ["name"], ["size", "figure"], ["evictable", "figure"]]);
    element = h("div", {}, h("p", { className: "tools" }, h("label", {}, this.all, " All members")), this.members.element, this.entries.element);
    feeds = [new Feed(() => this.#load(), () => USAGE_MILLIS)];

    constructor() {
        this.all.addEventListener("change", () => (location.hash = this.all.checked ? "/storage?all" : "/storage"));
    }

    open(parameters) {
        if (this.#showsAll !== parameters.has("all")) this.#show({ members: {}, unreported: [], absent: [] });
        this.#showsAll = this.all.checked = parameters.has("all");
    }

    #show({ members, unreported, absent }) {
        const free = (usage) => Math.min(...usage.disks.map((disk) => disk.freeBytes));
        const fullestFirst = Object.entries(members).sort(([, one], [, other]) => free(one) - free(other));
        const figures = (usage) => [
            [format.bytes(usage.bytes), "figure"],
            [usage.disks.length ? format.bytes(free(usage)) : "–", "figure"],
            [usage.disks.some((disk) => disk.freeBytes < disk.reserveBytes) ? "full" : "", "bad"],
        ];
        this.members.rows([...[...new Set([...unreported, ...absent])].map((name) => [name]), ...fullestFirst], ([name]) => name, ([name, usage]) => [
            [name, "name"],
            ...(usage ? figures(usage) : [["–", "figure"], ["–", "figure"], ["unreachable", "bad"]]),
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
    }

    async #load() {
        const all = this.#showsAll;
        const report = await ask(`/v1/storage?all=${all}`);
        if (all === this.#showsAll) this.#show(report);
    }
}
