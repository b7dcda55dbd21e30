// The view of one member: where it stands, and why.

import { h, say, Table } from "./dom.js";
import * as format from "./format.js";
import { ask } from "./node.js";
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
    title = "Node";
    #name = null;
    #group = null;

    constructor() {
        this.heading = h("h2");
        this.place = h("p", { className: "lead" });
        this.reason = h("p", { className: "reason" });
        this.facts = h("dl");
        this.options = new Table([["candidate"], ["round trip", "figure"], ["from root", "figure"], ["cost", "figure"], [""]]);
        this.hint = h("p", { className: "quiet" }, "Select a node in the tree to see why it chose its parent.");
        this.about = h("div", { hidden: true }, this.heading, this.place, this.reason, this.options.element, this.facts);
        this.element = h("div", {}, this.hint, this.about);
        this.options.element.hidden = true;
    }

    /** @param name null for nobody */
    show(name) {
        if (name !== this.#name) {
            say(this.place, "");
            say(this.reason, "");
            this.options.rows([], String, () => []);
        }
        this.#name = name;
        this.hint.hidden = name !== null;
        this.about.hidden = name === null;
        this.tree(this.#group);
    }

    tree(group) {
        this.#group = group;
        const name = this.#name;
        if (!group || name === null) return;
        say(this.heading, name);
        const member = group.members.get(name);
        const facts = member
            ? [
                  ...(member.role ? [["role", member.role]] : []),
                  ...reachabilityFacts(member.reachability),
                  ["children", `${member.children.length} of ${member.fanOut}`],
                  ["received from parent", member.parent === null ? "–" : format.bytes(member.sentDown ?? 0)],
                  ["round trip to parent", member.parent === null ? "–" : format.millis(member.rttMillis)],
              ]
            : [["state", group.silent.includes(name) ? "not responding" : "not in the group"]];
        this.facts.replaceChildren(...facts.flatMap(([what, value]) => [h("dt", {}, what), h("dd", {}, value)]));
    }

    /** Asks the member itself. */
    async poll() {
        const name = this.#name;
        if (name === null) return;
        let change;
        try {
            ({ change } = await ask(`/v1/members/${encodeURIComponent(name)}/why`));
        } catch (error) {
            if (error.status !== 404 && error.status !== 409) throw error;
            if (name === this.#name) say(this.reason, error.message);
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
