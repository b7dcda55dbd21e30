// The view of pushed images, and which members have them.

import { h, list, say } from "./dom.js";
import * as format from "./format.js";
import { ask, Refused, UNAUTHORIZED } from "./node.js";
import { Feed, forEachSurvey, surveyMillis } from "./poll.js";

const DIGEST_CHARS = 19;
/** Each push takes a survey of all members, so older ones are checked only on request. */
const CHECKED_MAX = 8;
const TONES = { READY: "good", FETCHING: "warn", BEHIND: "warn" };

/** The IDs of the older pushes that the operator has asked for. */
const requested = new Set();

export const imageTone = (state) => TONES[state] ?? "bad";

/** The pushes, newest first, each with the names of its images. */
async function loadPushes() {
    const { images } = await ask("/v1/images");
    const nameOf = (image) => (image.tag && !image.replaced ? `${image.repository}:${image.tag}` : `${image.repository}@${image.digest.slice(0, DIGEST_CHARS)}`);
    const pushes = [...Map.groupBy(images, (image) => image.push).values()]
        .map((ofPush) => ({ ...ofPush[0], title: ofPush.map(nameOf).join(", "), isTagged: ofPush.some((image) => image.tag && !image.replaced) }))
        .sort((a, b) => b.isTagged - a.isTagged || b.pushedMillis - a.pushedMillis);
    return pushes.map((push, i) => ({ ...push, isChecked: (push.isTagged && i < CHECKED_MAX) || requested.has(push.push) }));
}

export const pushesFeed = new Feed(loadPushes, surveyMillis);

/** By the ID of a push, its members and notes. */
export const pushStatesFeed = new Feed(async () => {
    const states = new Map();
    await forEachSurvey((await loadPushes()).filter((push) => push.isChecked), async ({ push, isTagged }) => {
        try {
            states.set(push, await ask(`/v1/images/pushes/${push}?by=${isTagged ? "tag" : "digest"}`));
        } catch (error) {
            if (!(error instanceof Refused) || error.status === UNAUTHORIZED) throw error;
            states.set(push, { members: [], notes: [error.message] });
        }
    });
    return states;
}, surveyMillis);

export class ImagesView {
    title = "Images";
    none = h("p", { className: "quiet", hidden: true }, "No images. Push one with ", h("code", {}, "banyan image push"), ".");
    items = h("ul", { className: "cards images" });
    element = h("div", {}, this.none, this.items);
    feeds = [pushesFeed, pushStatesFeed];

    render() {
        if (!pushesFeed.value) return;
        this.none.hidden = pushesFeed.value.length > 0;
        list(this.items, pushesFeed.value, (push) => push.push, (push) => this.#create(push), (item, push) => this.#update(item, push));
    }

    #create({ push }) {
        const check = h("button", { type: "button" }, "Check members");
        check.addEventListener("click", () => {
            requested.add(push);
            this.feeds.forEach((feed) => feed.refresh());
        });
        return h("li", {}, h("h2"), h("p", { className: "about quiet" }), h("ul", { className: "counts" }), h("p", { className: "warn" }), h("div", { className: "orders" }, check));
    }

    #update(item, push) {
        const [title, about, counts, notes, orders] = item.children;
        const report = pushStatesFeed.value?.get(push.push);
        say(title, push.title);
        const facts = [push.digest.slice(0, DIGEST_CHARS), format.bytes(push.bytes), push.selector || "all members", push.pinned && "pinned"];
        say(about, [...facts, `pushed by ${push.author} at ${format.time(push.pushedMillis)}`].filter(Boolean).join(" · "));
        const groups = [...Map.groupBy(report?.members ?? [], ({ state, detail }) => `${state} ${detail}`)];
        groups.sort(([, [a]], [, [b]]) => (a.state === "READY") - (b.state === "READY"));
        list(counts, groups, ([key]) => key, () => h("li", {}, h("b"), h("span", { className: "quiet" })), (element, [, members]) => {
            const [{ state, detail }] = members;
            say(element.children[0], `${members.length} ${format.word(state)}`);
            element.children[0].className = imageTone(state);
            say(element.children[1], ` ${format.names(members.map((m) => m.name).sort(format.compareNames))}${detail && ` (${detail})`}`);
        });
        say(notes, report ? report.notes.join("; ") : push.isChecked ? "Asking the members…" : "");
        orders.hidden = push.isChecked;
    }
}
