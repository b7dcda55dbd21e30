// The view of one member: where it stands, and why.

import { h, say, Table } from "./dom.js";
import * as format from "./format.js";
import { ask } from "./node.js";
import { Feed } from "./poll.js";
import { because } from "./words.js";

/** A round trip of 0 is not known. */
const millis = (value) => (value ? format.millis(value) : "–");

const KINDS = { nat: "behind NAT", outbound: "outbound only" };

function reachabilityFacts(reachability) {
    if (!reachability) return [];
    const { kind, publicAddress, metered, relay } = reachability;
    return [
        ["reachability", (KINDS[kind] ?? kind) + (metered ? ", metered" : "")],
        ...(publicAddress ? [["public address", publicAddress]] : []),
        ...(relay ? [["relayed by", relay]] : []),
    ];
}

export class PlaceView {
    title = "Tree";
    hasMap = true;
    #name = null;
    #why = new Feed(() => this.#load());

    constructor(map) {
        this.map = map;
        this.feeds = [this.#why, ...map.feeds];
        this.heading = h("h2");
        this.place = h("p", { className: "lead" });
        this.reason = h("p", { className: "reason" });
        this.facts = h("dl");
        this.options = new Table([["candidate"], ["round trip then", "figure"], ["from root", "figure"], ["cost", "figure"], [""]]);
        this.hint = h("p", { className: "quiet" }, "Select a member in the tree to see why it chose its parent.");
        this.about = h("div", { hidden: true }, this.heading, this.place, this.reason, this.options.element, this.facts);
        this.element = h("div", {}, this.hint, this.about);
        this.options.element.hidden = true;
    }

    open(parameters) {
        const name = parameters.get("member");
        if (name !== this.#name) this.#clear();
        this.#name = name;
        this.hint.hidden = name !== null;
        this.about.hidden = name === null;
        this.map.select(name);
    }

    #clear() {
        say(this.place, "");
        say(this.reason, "");
        this.options.rows([], String, () => []);
    }

    render() {
        const name = this.#name;
        const { group } = this.map;
        if (name === null || !this.map.feed.value) return;
        say(this.heading, name);
        const member = group.members.get(name);
        if (!member) this.#clear();
        const facts = member
            ? [
                  ...(member.role ? [["role", member.role]] : []),
                  ...reachabilityFacts(member.reachability),
                  ["children", `${member.children.length} of ${member.fanOut}`],
                  ["received from parent", member.parent === null ? "–" : format.bytes(member.sentDown ?? 0)],
                  ["round trip to parent now", member.parent === null ? "–" : format.millis(member.rttMillis)],
              ]
            : [["state", group.absence(name)]];
        this.facts.replaceChildren(...facts.flatMap(([what, value]) => [h("dt", {}, what), h("dd", {}, value)]));
    }

    /** Asks the member itself. */
    async #load() {
        const name = this.#name;
        if (name === null || (this.map.feed.value && this.map.group.absence(name))) return;
        let change;
        try {
            ({ change } = await ask(`/v1/members/${encodeURIComponent(name)}/why`));
        } catch (error) {
            if (error.status !== 404 && error.status !== 409) throw error;
            if (name !== this.#name) return;
            this.#clear();
            say(this.reason, error.message);
            return;
        }
        if (name !== this.#name) return;
        if (!change) {
            say(this.place, "has not joined the tree yet");
            return;
        }
        const where = change.kind === "ORPHANED" ? "has had no parent" : change.to ? `has been a child of ${change.to}` : "has been the root";
        say(this.place, `${where} since ${format.time(change.at)}`);
        const why = because(change);
        say(this.reason, why ? `because ${why}` : "");
        const reason = change.reason;
        const parent = reason && change.to && {
            member: change.to,
            rttMillis: change.rttMillis,
            delayToRootMillis: change.delayToRootMillis,
            costMillis: reason.costMillis,
            detail: "chosen",
        };
        this.options.rows(parent ? [parent, ...reason.turnedDown] : [], (o) => o.member, (o) => [
            [o.member, o === parent ? "name chosen" : "name"],
            [millis(o.rttMillis), "figure"],
            [millis(o.delayToRootMillis), "figure"],
            [millis(o.costMillis), "figure"],
            [o.detail, "quiet"],
        ]);
    }
}
