// The view of files on their way: how far they are at each member, with their limits.

import { h, list, say } from "./dom.js";
import * as format from "./format.js";
import { limitForm } from "./limit.js";
import { ask, order } from "./node.js";
import { Feed, surveyMillis } from "./poll.js";
import { act } from "./prompt.js";

/** Older ones are counted. */
const SHOWN_MAX = 50;
/** Rows of one transfer, each of which is redrawn every second. */
const MEMBERS_MAX = 100;
/** Running files of which the tree shows how far members are. */
const WATCHED_MAX = 4;
const LIST_MILLIS = 1000;

const MEMBER_STATES = {
    WAITING: "waiting",
    RECEIVING: "",
    VERIFIED: "verified",
    FAILED: "failed",
    GONE: "unreachable",
    LEFT: "left",
    CANCELLED: "cancelled",
};
const OUTCOMES = { COMPLETE: "complete", PARTIAL: "partial", NOBODY: "no recipients", CANCELLED: "cancelled", FAILED: "failed" };

const runs = (transfer) => transfer.outcome === null;
const isOwn = (transfer) => transfer.receivers !== null;
const hookFailed = ({ hook }) => hook?.state === "FAILED";
const hasFailedHook = (transfer) => hookFailed(transfer) || transfer.receivers?.hooksFailed > 0;

/** A hook that has not succeeded, with its last line of output; otherwise empty. */
function hookText({ hook }) {
    if (hook?.state === "RUNNING") return "hook running";
    if (hook?.state !== "FAILED") return "";
    return ["hook failed", hook.exitCode === null ? "" : `exit code ${hook.exitCode}`, hook.output.at(-1)].filter(Boolean).join(": ");
}

/** The progress or the outcome, in words. */
export function stateText(transfer) {
    const { receivers, percent, supplies } = transfer;
    // A version goes only to the members that ask for it, so its transfer says nothing about those that are offline.
    const members = receivers && `${format.count(receivers.members, "member", "members")}${supplies ? " that requested it" : ""}`;
    const have = receivers ? `${receivers.verified} of ${members}` : "";
    const { hooksFailed = 0, hooksRunning = 0, failed = 0 } = receivers ?? {};
    const hooks = [hooksFailed && `hook failed on ${hooksFailed}`, hooksRunning && `hook running on ${hooksRunning}`, hookText(transfer)].filter(Boolean);
    let words = [OUTCOMES[transfer.outcome] ?? transfer.outcome, have];
    if (runs(transfer)) words = [percent !== null && `${percent} %`, have && `verified on ${have}`, failed && `${failed} failed`];
    else if (transfer.outcome === "COMPLETE" && (hooks.length || supplies)) words = [have ? `delivered to ${have}` : "delivered"];
    return [...words, ...hooks].filter(Boolean).join(", ");
}

/** What patches, reuse and compression have saved, and why no patch was used, as a list of phrases. */
function saved({ savings }) {
    if (!savings) return [];
    const members = (count) => format.count(count, "member", "members");
    const causes = Object.entries({ patches: savings.patchBytes, reuse: savings.reuseBytes, compression: savings.compressionBytes })
        .filter(([, bytes]) => bytes > 0)
        .map(([cause, bytes]) => `${format.bytes(bytes)} by ${cause}`);
    const reasons = Object.entries(savings.notPatched).map(([reason, count]) => `no patch on ${members(count)}: ${reason}`);
    if (!causes.length && !reasons.length) return [];
    const unknown = savings.unreported ? [`no figures from ${members(savings.unreported)}`] : [];
    return [causes.length ? `saved ${causes.join(", ")}` : "sent in full", ...reasons, ...unknown];
}

function bar(element, part, whole) {
    element.max = Math.max(1, whole);
    element.value = whole === 0 ? 1 : part;
}

export class TransfersView {
    title = "Transfers";
    #open = new Set();
    #members = new Map();
    /** The last measurement, with the ID of its transfer. */
    #measured = null;
    /** The ID of the transfer that was opened last and is still open; null if there is none. */
    selected = null;
    /** By ID, the recipients of transfers that have the same name as another, which tell them apart. */
    #recipients = new Map();
    #list = new Feed(() => this.#load(), () => LIST_MILLIS);
    #details = new Feed(() => this.#measure(), surveyMillis);
    hasMap = true;

    constructor(map, send, readOnly) {
        this.map = map;
        this.readOnly = readOnly;
        this.feeds = [this.#list, this.#details, ...map.feeds];
        this.none = h("p", { className: "quiet", hidden: true }, "No transfers yet.");
        this.items = h("ul", { className: "transfers" });
        this.older = h("p", { className: "quiet" });
        this.element = h("div", {}, send, this.none, this.items, this.older);
    }

    async #load() {
        const { transfers } = await ask("/v1/transfers");
        transfers.reverse();
        if (!transfers.some((t) => t.id === this.selected)) this.selected = null;
        const shown = transfers.slice(0, SHOWN_MAX);
        const isAmbiguous = (t) => t.supplies && isOwn(t) && shown.some((other) => other !== t && other.fileName === t.fileName);
        const wanted = shown.filter(
            (t, i) => this.#open.has(t.id) || (runs(t) && isOwn(t) && i < WATCHED_MAX) || (isAmbiguous(t) && !this.#recipients.get(t.id)),
        );
        const known = await Promise.all(wanted.map((t) => ask(`/v1/transfers/${t.id}/members`).catch(() => null)));
        this.#members = new Map(known.filter(Boolean).map((found) => [found.transfer.id, found]));
        const recipients = (t) => this.#members.get(t.id)?.members.map((m) => m.member) ?? this.#recipients.get(t.id);
        this.#recipients = new Map(shown.filter(isAmbiguous).map((t) => [t.id, recipients(t)]));
        this.none.hidden = transfers.length > 0;
        say(this.older, transfers.length > SHOWN_MAX ? `and ${transfers.length - SHOWN_MAX} older transfers` : "");
        list(this.items, shown, (t) => t.id, (t) => this.#create(t), (item, t) => this.#update(item, t));
        this.map.showTransfers([...this.#members.values()].filter(({ transfer }) => runs(transfer) && isOwn(transfer)), this.selected);
    }

    /** Finds the links of the selected transfer, and what limits it. That takes seconds, so it has its own feed. */
    async #measure() {
        const id = this.selected;
        if (id === null) return;
        const [links, measured] = await Promise.all([ask(`/v1/transfers/${id}/links`), ask(`/v1/transfers/${id}/bottleneck`).catch(() => null)]);
        this.#measured = { id, ...measured };
        this.map.showLinks({ id, ...links });
    }

    #bottleneck(transfer) {
        // A download has an outcome as soon as this node has the file, while it may still supply others.
        const awaited = runs(transfer) || (isOwn(transfer) && transfer.receivers.verified < transfer.receivers.members);
        const found = awaited && this.#measured?.id === transfer.id && this.#measured.bottleneck;
        if (!found) return [];
        return [...(isOwn(transfer) ? [`slowest: ${found.member}`] : []), `bottleneck: ${found.description}`];
    }

    #create(transfer) {
        const { id } = transfer;
        const more = h("div", { className: "more", hidden: true });
        const toggle = h(
            "button",
            { className: "file", type: "button", ariaExpanded: "false" },
            h("span", { className: "name" }),
            h("span", { className: "size" }),
            h("progress"),
            h("span", { className: "state" }),
        );
        toggle.addEventListener("click", () => {
            const opens = !this.#open.delete(id);
            if (opens) this.#open.add(id);
            this.selected = [...this.#open].at(-1) ?? null;
            toggle.ariaExpanded = String(opens);
            more.hidden = !opens;
            this.#list.refresh();
            this.#details.refresh();
        });
        more.append(h("p", { className: "quiet" }), h("ul", { className: "members" }));
        if (!this.readOnly) more.append(this.#orders(transfer));
        return h("li", {}, toggle, more);
    }

    #orders({ id, fileName, supplies }) {
        if (supplies) {
            const advice = `Members fetch the ${supplies} by this transfer. To stop it, roll the deployment back or remove the image. To slow it down, set `;
            return h("p", { className: "quiet advice" }, advice, h("a", { href: "#/limits" }, "this node's limits"), ".");
        }
        const cancel = h("button", { type: "button", className: "grave" }, "Cancel transfer");
        cancel.addEventListener("click", () =>
            act({
                target: `the transfer of ${fileName}`,
                question: `Cancel the transfer of ${fileName} for all members?`,
                consequence: `Members that already have the file keep it. The transfer's ID is ${id}.`,
                label: "Cancel transfer",
                isGrave: true,
                run: () => order(`/v1/transfers/${id}/cancel`),
                success: `Cancelled the transfer of ${fileName}.`,
            }),
        );
        return h("div", { className: "orders" }, limitForm(`the transfer of ${fileName}`, `/v1/transfers/${id}/limit`, "limit"), cancel);
    }

    #update(item, transfer) {
        const [toggle, more] = item.children;
        const [name, size, progress, state] = toggle.children;
        const recipients = this.#recipients.get(transfer.id);
        const title = transfer.supplies ? `${transfer.supplies} (${transfer.fileName.split("@").at(-1)})` : transfer.fileName + (transfer.directory ? "/" : "");
        say(name, recipients?.length ? `${title} to ${format.names(recipients)}` : title);
        say(size, transfer.rollback ? "rollback" : transfer.growing ? "streaming" : format.bytes(transfer.fileBytes));
        bar(progress, transfer.percent ?? 0, 100);
        progress.hidden = !runs(transfer);
        say(state, stateText(transfer));
        state.className = `state${["PARTIAL", "FAILED"].includes(transfer.outcome) || hasFailedHook(transfer) ? " bad" : ""}`;
        const [about, members, orders] = more.children;
        const limit = transfer.limitBitsPerSecond ? `, at most ${format.bitRate(transfer.limitBitsPerSecond)} per node` : "";
        say(about, [`from ${transfer.source}${limit}${transfer.detail ? `: ${transfer.detail}` : ""}`, ...this.#bottleneck(transfer), ...saved(transfer)].join("; "));
        if (orders) orders.hidden = !isOwn(transfer) || !runs(transfer);
        if (!more.hidden) this.#updateMembers(members, this.#members.get(transfer.id));
    }

    #updateMembers(element, found) {
        if (!found) return;
        const { transfer, members } = found;
        const isFine = (m) => m.state === "VERIFIED" && !hookFailed(m);
        const isBad = (m) => ["FAILED", "GONE"].includes(m.state) || hookFailed(m);
        // A shortened list must not omit a failure in favour of a member that is still receiving.
        const failuresFirst = members.length > MEMBERS_MAX ? (a, b) => isBad(b) - isBad(a) : () => 0;
        const lacking = [...members]
            .sort((a, b) => failuresFirst(a, b) || isFine(a) - isFine(b) || format.compareNames(a.member, b.member))
            .slice(0, MEMBERS_MAX);
        const omitted = members.length - lacking.length;
        if (omitted) element.dataset.rest = `and ${omitted} more; 'banyan transfer status --all' lists them`;
        else delete element.dataset.rest;
        const create = () => h("li", {}, h("span", { className: "name" }), h("progress"), h("span", { className: "state" }));
        list(element, lacking, (m) => m.member, create, (item, m) => {
            const [name, progress, state] = item.children;
            say(name, m.member);
            bar(progress, m.verifiedBytes, transfer.fileBytes);
            const word = hookText(m) || (MEMBER_STATES[m.state] ?? m.state);
            say(state, [word || format.share(m.verifiedBytes, transfer.fileBytes), m.detail].filter(Boolean).join(": "));
            state.className = isBad(m) ? "state bad" : "state";
            progress.className = isBad(m) ? "bad" : "";
        });
    }
}
