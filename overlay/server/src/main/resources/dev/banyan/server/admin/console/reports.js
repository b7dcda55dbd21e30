// The smaller views: topics, shared values, the journal and limits.

import { h, list, say, Table } from "./dom.js";
import * as format from "./format.js";
import { ask, order } from "./node.js";
import { because, happened } from "./words.js";

const JOURNAL_LINES = 200;
/** The report on durable topics queries every member. */
const DURABLE_MILLIS = 5000;

export class TopicsView {
    title = "Topics";
    none = h("p", { className: "quiet" }, "No topics.");
    table = new Table([["topic"], ["publishers", "figure"], ["subscribers", "figure"], ["messages", "figure"], ["backlog", "figure"]]);
    slow = new Table([["slow member"], ["topic"], ["", "figure"]]);
    stores = new Table([["store"], ["patterns"], ["state"]]);
    copies = new Table([["stored topic"], ["store"], ["messages", "figure"], ["size", "figure"]]);
    names = new Table([["durable name"], ["node"], ["topic"], ["state"], ["lag", "figure"]]);
    incomplete = h("p", { className: "quiet" });
    element = h("div", {}, this.none, [this.table, this.slow, this.stores, this.copies, this.names].map((table) => table.element), this.incomplete);
    #durableAt = -Infinity;

    constructor() {
        this.#showDurable({ stores: [], topics: [], subscribers: [], incomplete: [] });
    }

    #showDurable({ stores, topics, subscribers, incomplete }) {
        this.stores.rows(stores, (s) => s.node, (s) => [
            [s.node, "name"],
            [s.patterns.join(" "), "name"],
            !s.online ? "offline" : s.failure ? `failing: ${s.failure}` : "online",
        ]);
        this.copies.rows(topics, (t) => JSON.stringify([t.topic, t.node]), (t) => [
            [t.topic, "name"],
            [t.node, "name"],
            [t.messages.toLocaleString("en"), "figure"],
            [format.bytes(t.bytes), "figure"],
        ]);
        this.names.rows(subscribers, (s) => JSON.stringify([s.name, s.node]), (s) => [
            [s.name, "name"],
            [s.node, "name"],
            [s.topic, "name"],
            s.active ? "active" : "away",
            [s.lag.toLocaleString("en") + (s.lagComplete ? "" : "+"), "figure"],
        ]);
        say(this.incomplete, incomplete.length ? `Entries may be missing for ${format.names(incomplete)}.` : "");
    }

    async poll() {
        const [{ topics }, { slow }] = await Promise.all([ask("/v1/topics"), ask("/v1/status")]);
        this.table.rows(topics, (t) => t.topic, (t) => [
            [t.topic, "name"],
            [t.publishers.toLocaleString("en"), "figure"],
            [t.subscribers.toLocaleString("en"), "figure"],
            [t.messages.toLocaleString("en"), "figure"],
            [t.behindBytes ? format.bytes(t.behindBytes) : "–", "figure"],
        ]);
        this.slow.rows(slow, (s) => JSON.stringify([s.receiver, s.topic]), (s) => [
            [s.receiver, "name"],
            [s.topic, "name"],
            [format.count(s.count, "time", "times"), "figure"],
        ]);
        if (performance.now() - this.#durableAt >= DURABLE_MILLIS) {
            this.#durableAt = performance.now();
            this.#showDurable(await ask("/v1/durable"));
        }
        this.none.hidden = topics.length > 0 || !this.copies.element.hidden;
    }
}

export class StateView {
    title = "State";
    none = h("p", { className: "quiet" }, "No state tables.");
    choice = h("select", { ariaLabel: "Table" });
    table = new Table([["member"], ["value"], ["written", "figure"]]);
    element = h("div", {}, this.none, this.choice, this.table.element);

    constructor(report) {
        this.choice.addEventListener("change", () => report(this.poll()));
    }

    async poll() {
        const { tables } = await ask("/v1/state");
        this.none.hidden = tables.length > 0;
        this.choice.hidden = tables.length === 0;
        const chosen = this.choice.value;
        list(this.choice, tables, String, (name) => h("option", { value: name }, name), () => {});
        this.choice.value = tables.includes(chosen) ? chosen : (tables[0] ?? "");
        const { values } = this.choice.value ? await ask(`/v1/state/${encodeURIComponent(this.choice.value)}`) : { values: [] };
        this.table.rows(values, (v) => v.member, (v) => [
            [v.member, v.alive ? "name" : "name quiet"],
            [v.value ?? v.base64, "value"],
            [format.time(v.written), "figure"],
        ]);
    }
}

export class JournalView {
    title = "Events";
    none = h("p", { className: "quiet" }, "No events yet.");
    lines = h("ol", { className: "journal" });
    element = h("div", {}, this.none, this.lines);

    async poll() {
        const { entries } = await ask(`/v1/journal?limit=${JOURNAL_LINES}`);
        this.none.hidden = entries.length > 0;
        const seen = new Map();
        const keyed = entries.map((entry) => {
            const text = `${entry.at} ${entry.kind} ${entry.to}`;
            seen.set(text, (seen.get(text) ?? 0) + 1);
            return { entry, key: `${text} ${seen.get(text)}` };
        });
        const create = ({ entry }) => {
            const why = because(entry);
            return h(
                "li",
                {},
                h("time", { dateTime: entry.at }, format.time(entry.at)),
                h("span", {}, happened(entry), why ? h("span", { className: "quiet" }, ` ${why}`) : null),
            );
        };
        list(this.lines, keyed.reverse(), (line) => line.key, create, () => {});
    }
}

const LIMITS = [
    ["up", "upBitsPerSecond", "Upload"],
    ["down", "downBitsPerSecond", "Download"],
    ["source", "sourceBitsPerSecond", "Upload as source"],
    ["crossSite", "crossSiteBitsPerSecond", "Between sites"],
];

export class LimitsView {
    title = "Limits";
    error = h("p", { className: "bad", role: "alert" });
    element = h("div");

    constructor(readOnly) {
        this.rows = LIMITS.map(([name, field, text]) => {
            const now = h("output");
            const input = h("input", { name, placeholder: "40mbit, 0 for none", ariaLabel: `${text}: new limit`, autocomplete: "off", required: true });
            const form = h("form", { className: "limit" }, h("span", {}, text), now);
            if (!readOnly) form.append(input, h("button", {}, "Set"));
            form.addEventListener("submit", async (event) => {
                event.preventDefault();
                say(this.error, "");
                try {
                    this.#show(await order("/v1/limits", { [name]: input.value.trim() }));
                    input.value = "";
                } catch (error) {
                    say(this.error, error.message);
                }
            });
            return { field, now, form };
        });
        this.element.append(
            h("p", { className: "quiet" }, "Bandwidth limits for this node's transfers. Changes last until it restarts; the configuration sets the initial values."),
            ...this.rows.map((row) => row.form),
            this.error,
        );
    }

    async poll() {
        this.#show(await ask("/v1/limits"));
    }

    #show(limits) {
        for (const { field, now } of this.rows) say(now, limits[field] ? format.bitRate(limits[field]) : "no limit");
    }
}
