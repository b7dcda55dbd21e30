// Draws the members grouped by site, scaled to the window, with the links of the tree or of one transfer.

import { svg } from "./dom.js";
import * as format from "./format.js";

/** A larger site is drawn as one disc until it is opened. */
const OPEN_MEMBERS_MAX = 24;
/** An opened site with more members shows no names. */
const NAMED_MEMBERS_MAX = 32;
/** Only the links with most bytes are drawn. */
const LINKS_MAX = 600;
const GAP = 14;
const TITLE = 26;
const NAME_CHARS_MAX = 14;

const shortened = (name) => (name.length > NAME_CHARS_MAX ? `${name.slice(0, 6)}…${name.slice(-7)}` : name);

/** The grid for so many boxes whose cells have the largest inscribed square. */
function grid(count, width, height) {
    let best = { side: -1 };
    for (let columns = 1; columns <= count; columns++) {
        const rows = Math.ceil(count / columns);
        const side = Math.min(width / columns, height / rows);
        if (side > best.side) best = { columns, side, width: width / columns, height: height / rows };
    }
    return best;
}

export class SitesView {
    #group;
    #links = null;
    #drawn = "";
    /** By site, whether the user has opened or collapsed it. */
    #chosen = new Map();

    /** @param onSelect gets the name of a member */
    constructor(pane, onSelect) {
        this.pane = pane;
        this.onSelect = onSelect;
        new ResizeObserver(() => this.#draw()).observe(pane);
    }

    /** @param links those of the selected transfer, as /v1/transfers/ID/links reports them; null for those of the tree */
    update(group, links) {
        this.#group = group;
        this.#links = links;
        this.#draw();
    }

    #draw() {
        const { clientWidth: width, clientHeight: height } = this.pane;
        if (!this.#group?.members.size || !width || !height) return;
        const members = [...this.#group.members.values()].sort((a, b) => format.compareNames(a.name, b.name));
        const links = this.#links ?? members.filter((m) => m.parent !== null).map((m) => ({ from: m.parent, to: m.name, bytes: 0 }));
        // Redrawing an unchanged picture would take the keyboard focus away.
        const content = JSON.stringify([width, height, [...this.#chosen], links, members.map((m) => [m.name, m.site, m.attached, m.lacks])]);
        if (content === this.#drawn) return;
        this.#drawn = content;

        const sites = new Map();
        for (const member of members) sites.set(member.site ?? "", []);
        for (const member of members) sites.get(member.site ?? "").push(member);
        const cell = grid(sites.size, width, height);
        const points = new Map();
        const [boxes, dots] = [svg("g", {}), svg("g", {})];
        [...sites.keys()].sort(format.compareNames).forEach((site, i) => {
            const box = {
                x: (i % cell.columns) * cell.width + GAP / 2,
                y: Math.floor(i / cell.columns) * cell.height + GAP / 2,
                width: Math.max(1, cell.width - GAP),
                height: Math.max(1, cell.height - GAP),
            };
            const inside = sites.get(site);
            const isOpen = this.#chosen.get(site) ?? inside.length <= OPEN_MEMBERS_MAX;
            boxes.append(this.#box(site, inside, box, isOpen, sites.size === 1));
            dots.append(...(isOpen ? this.#ring(site, inside, box, points) : this.#disc(site, inside, box, points)));
        });
        const label = this.#links ? "The links of the selected transfer" : "The group's tree by site";
        this.pane.replaceChildren(svg("svg", { viewBox: `0 0 ${width} ${height}`, role: "group", "aria-label": label }, boxes, this.#wires(links, points), dots));
    }

    #box(site, members, box, isOpen, isOnly) {
        const name = site || (isOnly ? "all members" : "no site");
        const group = svg(
            "g",
            { class: "site", role: "button", tabindex: 0, "aria-expanded": isOpen },
            svg("rect", { ...box, rx: 8 }),
            svg("text", { x: box.x + 10, y: box.y + 18 }, `${name} · ${format.count(members.length, "member", "members")}`),
        );
        const toggle = () => {
            this.#chosen.set(site, !isOpen);
            this.#draw();
        };
        group.addEventListener("click", toggle);
        group.addEventListener("keydown", ({ key }) => key === "Enter" && toggle());
        return group;
    }

    #ring(site, members, box, points) {
        const isNamed = members.length <= NAMED_MEMBERS_MAX;
        const [x, y] = [box.x + box.width / 2, box.y + (box.height + TITLE) / 2];
        const across = members.length === 1 ? 0 : Math.max(8, box.width / 2 - (isNamed ? 56 : 14));
        const down = members.length === 1 ? 0 : Math.max(8, (box.height - TITLE) / 2 - 26);
        return members.map((member, i) => {
            const angle = (2 * Math.PI * i) / members.length - Math.PI / 2;
            const point = { key: `member ${member.name}`, site, x: x + across * Math.cos(angle), y: y + down * Math.sin(angle) };
            points.set(member.name, point);
            const state = !member.attached ? "lost" : member.lacks ? "lacks" : "has";
            const dot = svg("g", { class: `node ${state}` }, svg("title", {}, member.name), svg("circle", { cx: point.x, cy: point.y, r: isNamed ? 5 : 2.5 }));
            if (isNamed) dot.append(svg("text", { x: point.x, y: point.y + (Math.sin(angle) < 0 ? -10 : 18) }, shortened(member.name)));
            dot.addEventListener("click", () => this.onSelect(member.name));
            return dot;
        });
    }

    #disc(site, members, box, points) {
        const point = { key: `site ${site}`, site, x: box.x + box.width / 2, y: box.y + (box.height + TITLE) / 2 };
        members.forEach((member) => points.set(member.name, point));
        const state = members.some((member) => !member.attached) ? "lost" : members.some((member) => member.lacks) ? "lacks" : "has";
        return [svg("g", { class: `disc ${state}` }, svg("circle", { cx: point.x, cy: point.y, r: 22 }), svg("text", { x: point.x, y: point.y + 4 }, members.length))];
    }

    /** Links between the same two points are drawn as one. Each direction bends to its own side. */
    #wires(links, points) {
        const merged = new Map();
        for (const link of links) {
            const [from, to] = [points.get(link.from), points.get(link.to)];
            if (!from || !to || from === to) continue;
            const key = JSON.stringify([from.key, to.key]);
            merged.set(key, { from, to, bytes: (merged.get(key)?.bytes ?? 0) + link.bytes });
        }
        const crosses = (wire) => wire.from.site !== wire.to.site;
        const wires = [...merged.values()].sort((a, b) => crosses(b) - crosses(a) || b.bytes - a.bytes).slice(0, LINKS_MAX);
        const most = Math.max(1, ...wires.map((wire) => wire.bytes));
        const paths = wires.reverse().map((wire) => {
            const { from, to, bytes } = wire;
            const bend = `${(from.x + to.x) / 2 + (to.y - from.y) / 10} ${(from.y + to.y) / 2 - (to.x - from.x) / 10}`;
            const title = `${from.key} to ${to.key}${bytes ? `: ${format.bytes(bytes)}` : ""}`;
            const attributes = { class: crosses(wire) ? "wire across" : "wire", d: `M${from.x} ${from.y}Q${bend} ${to.x} ${to.y}` };
            return svg("path", { ...attributes, "stroke-width": 1 + (2.5 * bytes) / most }, svg("title", {}, title));
        });
        return svg("g", {}, ...paths);
    }
}
