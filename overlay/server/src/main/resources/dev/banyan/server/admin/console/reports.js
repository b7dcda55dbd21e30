// The smaller views: topics, shared values, the journal and limits.

import { h, list, say, Table } from "./dom.js";
import * as format from "./format.js";
import { limitForm } from "./limit.js";
import { ask } from "./node.js";
import { Feed, surveyMillis } from "./poll.js";
import { because, happened } from "./words.js";

const JOURNAL_LINES = 200;

export class TopicsView {
    title = "Topics";
    none = h("p", { className: "quiet", hidden: true }, "No topics.");
    table = new Table([["topic"], ["publishers", "figure"], ["subscribers", "figure"], ["messages", "figure"], ["backlog", "figure"]]);
    slow = new Table([["slow member"], ["topic"], ["", "figure"]]);
    stores = new Table([["store"], ["patterns"], ["state"]]);
    copies = new Table([["stored topic"], ["store"], ["messages", "figure"], ["size", "figure"]]);
    names = new Table([["durable name"], ["node"], ["topic"], ["state"], ["lag", "figure"]]);
    incomplete = h("p", { className: "quiet" });
    partial = h("p", { className: "warn", hidden: true }, "The root has not reported its topics, so the figures may cover only a part of the group.");
    element = h("div", {}, this.none, this.partial, [this.table, this.slow, this.stores, this.copies, this.names].map((table) => table.element), this.incomplete);
    feeds = [new Feed(() => this.#load()), new Feed(async () => this.#showDurable(await ask("/v1/durable")), surveyMillis)];

    render() {
        this.none.hidden = !this.table.element.hidden || !this.copies.element.hidden || this.feeds.some((feed) => feed.updatedAt === null);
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

    async #load() {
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
        this.partial.hidden = topics.every((topic) => topic.wholeGroup);
    }
}

export class StateView {
    title = "State";
    none = h("p", { className: "quiet", hidden: true }, "No state tables.");
    choice = h("select", { ariaLabel: "Table", hidden: true });
    table = new Table([["member"], ["value"], ["written", "figure"]]);
    element = h("div", {}, this.none, this.choice, this.table.element);
    feeds = [new Feed(() => this.#load())];
    #chosen = null;

    constructor() {
        this.choice.addEventListener("change", () => (location.hash = `/state?${new URLSearchParams({ table: this.choice.value })}`));
    }

    open(parameters) {
        this.#chosen = parameters.get("table");
    }

    async #load() {
        const { tables } = await ask("/v1/state");
        this.none.hidden = tables.length > 0;
        this.choice.hidden = tables.length === 0;
        list(this.choice, tables, String, (name) => h("option", { value: name }, name), () => {});
        this.choice.value = tables.includes(this.#chosen) ? this.#chosen : (tables[0] ?? "");
        const { values } = this.choice.value ? await ask(`/v1/state/${encodeURIComponent(this.choice.value)}`) : { values: [] };
        this.table.rows(values, (v) => v.member, (v) => [
            [v.alive ? v.member : `${v.member} (unreachable)`, v.alive ? "name" : "name quiet"],
            [v.value ?? v.base64, "value"],
            [format.time(v.written), "figure"],
        ]);
    }
}

export class JournalView {
    title = "Events";
    none = h("p", { className: "quiet", hidden: true }, "No events yet.");
    lines = h("ol", { className: "journal" });
    element = h("div", {}, this.none, this.lines);
    feeds = [new Feed(() => this.#load())];

    async #load() {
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
                h("div", {}, h("p", {}, happened(entry)), why ? h("p", { className: "quiet" }, why) : null),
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
    element = h("div", { className: "limits" });
    feeds = [new Feed(() => this.#load())];

    constructor(readOnly) {
        this.rows = LIMITS.map(([name, field, text]) => {
            const now = h("output");
            const form = readOnly ? null : limitForm(`this node (${text.toLowerCase()})`, "/v1/limits", name);
            return { field, now, row: h("div", { className: "limit" }, h("span", {}, text), now, form) };
        });
        this.element.append(
            h("p", { className: "quiet" }, "Bandwidth limits for this node's transfers. Changes last until it restarts; the configuration sets the initial values."),
            ...this.rows.map(({ row }) => row),
        );
    }

    async #load() {
        const limits = await ask("/v1/limits");
        for (const { field, now } of this.rows) say(now, limits[field] ? format.bitRate(limits[field]) : "no limit");
    }
}
