// The drawing of the group beside a view: the tree or the sites, the search for a member, and the traffic chart.

import { Traffic } from "./chart.js";
import { at, say } from "./dom.js";
import * as format from "./format.js";
import { Group } from "./group.js";
import { ask } from "./node.js";
import { Feed, noteGroupSize, surveyMillis } from "./poll.js";
import { SitesView } from "./sites.js";
import { TreeView } from "./tree.js";

/** Each look at the tree asks all members. */
const TREE_MILLIS_PER_MEMBER = 5;
const TREE_MILLIS_MIN = 1000;
/** While the drawing is hidden, the tree only tells which members do not respond. */
const HIDDEN_SLOWDOWN = 3;

const openMember = (name) => (location.hash = `/tree?${new URLSearchParams({ member: name })}`);

export class GroupMap {
    group = new Group();
    feed = new Feed(() => this.#load(), () => this.#intervalMillis());
    feeds = [this.feed];
    #tree = new TreeView(at("tree"), openMember);
    #sites = new SitesView(at("sites"), openMember);
    #traffic = new Traffic(at("chart"));
    /** The links of a transfer, with its ID. */
    #links = null;
    #selectedTransfer = null;
    #hasTransfers = false;
    /** Whether the user has chosen the drawing by site; null until they choose. */
    #bySite = null;

    constructor() {
        at("layout").addEventListener("click", () => {
            this.#bySite = at("sites").hidden;
            this.#draw();
        });
        at("find").addEventListener("input", () => this.#find());
        at("find").addEventListener("keydown", (event) => {
            const [first] = ["Enter", "ArrowDown"].includes(event.key) ? this.#find() : [];
            if (!first) return;
            event.preventDefault();
            this.#bySite = false;
            this.select(first);
            openMember(first);
            this.#tree.focus();
        });
    }

    #intervalMillis() {
        return at("middle").hidden ? HIDDEN_SLOWDOWN * surveyMillis() : Math.max(TREE_MILLIS_MIN, this.group.members.size * TREE_MILLIS_PER_MEMBER);
    }

    /** Says which members match the search, and returns them, the best match first. */
    #find() {
        const text = at("find").value.trim().toLowerCase();
        const isExact = (name) => name.toLowerCase() === text;
        const found = this.group.names().filter((name) => text && name.toLowerCase().includes(text));
        found.sort((a, b) => isExact(b) - isExact(a) || format.compareNames(a, b));
        say(at("found"), found.length ? `${format.count(found.length, "match", "matches")}; Enter selects ${found[0]}` : text && "No member matches.");
        return found;
    }

    /** @param name null for nobody */
    select(name) {
        this.#draw();
        this.#tree.select(name, true);
    }

    /** @param status of /v1/status */
    showStatus(status) {
        this.#tree.self = status.name;
        this.#traffic.add(status.name, status.traffic, performance.now());
    }

    /** @param running this node's running transfers with their members @param selected the ID of the open transfer, or null */
    showTransfers(running, selected) {
        this.group.files(running, performance.now());
        this.#hasTransfers = running.length > 0;
        this.#selectedTransfer = selected;
        this.#draw();
    }

    showLinks(links) {
        this.#links = links;
        this.#draw();
    }

    async #load() {
        const { group } = this;
        group.tree(await ask("/v1/tree"), performance.now());
        noteGroupSize(group.members.size + group.silent.length);
        const apart = [
            group.adrift.length ? `Not connected to a root: ${format.names(group.adrift.map((m) => m.name))}` : "",
            group.silent.length ? `No response from: ${format.names(group.silent)}` : "",
            group.lost.length ? `Unreachable: ${format.names(group.lost.map((m) => `${m.name} (since ${format.time(m.since)})`))}` : "",
        ];
        say(at("apart"), apart.filter(Boolean).join(". "));
        if (this.feed.value) this.#draw();
        else this.select(this.#tree.selected);
        return group;
    }

    #draw() {
        if (at("middle").hidden) return;
        const { group } = this;
        const hasSites = new Set([...group.members.values()].map((member) => member.site ?? "")).size > 1;
        const links = this.#links?.id === this.#selectedTransfer ? this.#links : null;
        const showsSites = this.#bySite ?? hasSites;
        at("tree").hidden = showsSites;
        at("sites").hidden = !showsSites;
        at("layout").hidden = !showsSites && !hasSites && links === null;
        say(at("layout"), showsSites ? "Show the tree" : links ? "Show the transfer's links" : "Group by site");
        const hint = links ? "" : " Open a transfer to see the links that it uses.";
        let caption = this.#hasTransfers ? `Lines show the group's tree.${hint}` : "";
        if (showsSites && links) {
            const between = hasSites ? `; ${format.bytes(links.crossSite.bytes)} between sites` : "";
            const unknown = links.unreported.length ? `. No report from ${format.names(links.unreported)}` : "";
            caption = `Lines show the links of the open transfer${between}${unknown}.`;
        }
        say(at("routes"), caption);
        if (showsSites) this.#sites.update(group, links?.links ?? null);
        else if (group.members.size) this.#tree.update(group);
    }
}
