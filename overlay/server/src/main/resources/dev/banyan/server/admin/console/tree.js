// Draws the tree. Only what is in view has elements, so that thousands of members scroll as well as ten.

import { h, say, svg } from "./dom.js";
import * as format from "./format.js";
import { fittingDepth, NAME_MAX, place, ROW } from "./layout.js";

const NARROW = 640;
const MOVE_MILLIS = 350;
/** Squares of members without a row: three to a column. */
const SQUARE = 5;
const PITCH = 7;
const SQUARES_MAX = 360;
/** Beside the plane. */
const MARGIN = 12;

const still = matchMedia("(prefers-reduced-motion: reduce)");
const byName = (a, b) => format.compareNames(a.name, b.name);

export class TreeView {
    #group;
    #depth = 0;
    /** What somebody has opened or shut himself, by name. */
    #chosen = new Map();
    #places = new Map();
    #from = new Map();
    #movedAt = -Infinity;
    #items = new Map();
    #widths = new Map();
    #frame = 0;
    #pen = document.createElement("canvas").getContext("2d");

    /** @param pane scrolls the tree @param onSelect gets a name or null */
    constructor(pane, onSelect) {
        this.pane = pane;
        this.onSelect = onSelect;
        this.selected = null;
        this.self = null;
        this.edges = svg("svg", { class: "edges" });
        this.edges.setAttribute("aria-hidden", "true");
        this.lines = svg("path", { class: "line" });
        this.flows = [1, 2, 3, 4].map((i) => svg("path", { class: `flow flow-${i}` }));
        this.way = svg("path", { class: "way" });
        this.edges.append(this.lines, ...this.flows, this.way);
        this.plane = h("div", { className: "plane", role: "tree", ariaLabel: "The group's tree" });
        pane.append(this.edges, this.plane);
        pane.addEventListener("scroll", () => this.#draw(), { passive: true });
        pane.addEventListener("keydown", (event) => this.#onKey(event));
        new ResizeObserver(() => this.#group && this.update(this.#group)).observe(pane);
    }

    update(group) {
        this.#group = group;
        group.members.forEach((member) => member.children.sort(byName));
        const narrow = this.pane.clientWidth < NARROW;
        this.pane.classList.toggle("narrow", narrow);
        this.#depth = fittingDepth(group.roots, this.pane.clientHeight, narrow, this.#depth);
        const isOpen = (member) => this.#chosen.get(member.name) ?? member.depth < this.#depth;
        const { places, width, height } = place(group.roots, isOpen, (m) => this.#width(m), narrow);
        const moved = [...places].some(([name, p]) => {
            const old = this.#places.get(name);
            return old && (old.x !== p.x || old.y !== p.y);
        });
        if (moved && !still.matches) {
            this.#from = this.#places;
            this.#movedAt = performance.now();
        }
        this.#places = places;
        this.plane.style.width = narrow ? "100%" : `${width}px`;
        this.plane.style.height = `${height}px`;
        this.#draw();
    }

    /** Shows a member, opening what is above it. */
    select(name, reveal = false) {
        this.selected = name;
        if (name && reveal && this.#group) {
            this.#group.way(name).slice(1).forEach((above) => this.#chosen.set(above.name, true));
            this.update(this.#group);
            const at = this.#places.get(name);
            const pane = this.pane;
            if (at && (at.y < pane.scrollTop + ROW || at.y > pane.scrollTop + pane.clientHeight - ROW)) {
                pane.scrollTop = at.y - pane.clientHeight / 2;
            }
            if (at && !pane.classList.contains("narrow") && (at.x < pane.scrollLeft + 90 || at.x > pane.scrollLeft + pane.clientWidth - 160)) {
                pane.scrollLeft = at.x - pane.clientWidth / 2;
            }
        }
        this.#draw();
    }

    /** Moves the keyboard's focus to the selected member, once it has been drawn. */
    focus() {
        requestAnimationFrame(() => requestAnimationFrame(() => this.#items.get(this.selected)?.focus({ preventScroll: true })));
    }

    #width(member) {
        let width = this.#widths.get(member.name);
        if (width === undefined) {
            this.#pen.font = `600 13px ${getComputedStyle(this.pane).fontFamily}`;
            width = Math.min(NAME_MAX, Math.ceil(this.#pen.measureText(member.name).width) + 6);
            this.#widths.set(member.name, width);
        }
        return width;
    }

    #draw() {
        if (!this.#frame) {
            this.#frame = requestAnimationFrame((now) => {
                this.#frame = 0;
                this.#paint(now);
            });
        }
    }

    /** Where a member stands at the moment, on its way to its place. */
    #at(name, now) {
        const to = this.#places.get(name);
        const from = this.#from.get(name);
        const t = Math.min(1, (now - this.#movedAt) / MOVE_MILLIS);
        if (!from || t >= 1) return to;
        const done = 1 - (1 - t) ** 3;
        const between = (a, b) => a + (b - a) * done;
        return { ...to, x: between(from.x, to.x), y: between(from.y, to.y), stem: between(from.stem, to.stem) };
    }

    #paint(now) {
        const { scrollTop, scrollLeft, clientHeight, clientWidth } = this.pane;
        const narrow = this.pane.classList.contains("narrow");
        const low = scrollTop - 2 * ROW;
        const high = scrollTop + clientHeight + 2 * ROW;
        const line = [];
        const flows = [[], [], [], []];
        const shown = new Set();
        const px = (v) => Math.round(v - 0.5) + 0.5;
        const buses = new Map();
        for (const [name, { parent }] of this.#places) {
            const at = this.#at(name, now);
            const inView = at.y > low && at.y < high;
            if (inView) {
                shown.add(name);
                this.#item(name, at, narrow);
            }
            if (parent === null) continue;
            const above = this.#at(parent, now);
            const bus = px((narrow ? above.x + 6 : above.stem) - scrollLeft);
            const y = px(at.y - scrollTop);
            const ends = buses.get(parent) ?? { bus, above, least: above.y, most: above.y };
            ends.least = Math.min(ends.least, at.y);
            ends.most = Math.max(ends.most, at.y);
            buses.set(parent, ends);
            if (!inView) continue;
            const part = `M${bus} ${y}H${px(at.x - scrollLeft)}`;
            const width = at.member.rate < 1000 ? 0 : Math.min(4, Math.max(1, Math.floor(Math.log10(at.member.rate)) - 3));
            (width ? flows[width - 1] : line).push(part);
        }
        for (const { bus, above, least, most } of buses.values()) {
            if (most < low || least > high) continue;
            const top = px(Math.max(least, low) - scrollTop);
            line.push(`M${bus} ${top}V${px(Math.min(most, high) - scrollTop)}`);
            if (!narrow) line.push(`M${px(above.x + 16 + this.#width(above.member) - scrollLeft)} ${px(above.y - scrollTop)}H${bus}`);
        }
        this.edges.style.transform = `translate(${scrollLeft}px, ${scrollTop}px)`;
        this.edges.setAttribute("width", Math.max(0, clientWidth - 2 * MARGIN));
        this.edges.setAttribute("height", clientHeight);
        this.lines.setAttribute("d", line.join(""));
        this.flows.forEach((path, i) => path.setAttribute("d", flows[i].join("")));
        this.way.setAttribute("d", this.#selectedWay(now, narrow, scrollLeft, scrollTop, px));
        for (const [name, item] of this.#items) {
            if (!shown.has(name)) {
                item.remove();
                this.#items.delete(name);
            }
        }
        if (now - this.#movedAt < MOVE_MILLIS) this.#draw();
    }

    #selectedWay(now, narrow, left, top, px) {
        let d = "";
        for (let name = this.selected; this.#places.get(name)?.parent; name = this.#places.get(name).parent) {
            const at = this.#at(name, now);
            const above = this.#at(at.parent, now);
            const bus = px((narrow ? above.x + 6 : above.stem) - left);
            d += `M${px(at.x - left)} ${px(at.y - top)}H${bus}V${px(above.y - top)}`;
            if (!narrow) d += `H${px(above.x + 16 + this.#width(above.member) - left)}`;
        }
        return d;
    }

    #item(name, at, narrow) {
        let item = this.#items.get(name);
        if (!item) {
            item = this.#newItem(name);
            this.#items.set(name, item);
            this.plane.append(item);
        }
        const { member, hidden } = at;
        const [link, dot, text, strip] = item.children;
        item.style.transform = `translate(${at.x}px, ${at.y - ROW / 2}px)`;
        item.style.width = narrow ? `calc(100% - ${at.x + 10}px)` : "";
        item.tabIndex = name === (this.#places.has(this.selected) ? this.selected : this.#group.roots[0]?.name) ? 0 : -1;
        item.ariaSelected = String(name === this.selected);
        item.ariaLevel = String(at.depth + 1);
        item.ariaExpanded = member.children.length ? String(at.open) : null;
        say(link.firstChild, member.parent === null ? "" : format.rate(member.rate));
        const behind = member.behind > 0 ? `${format.bytes(member.behind)} behind` : "";
        const rtt = member.parent === null ? "" : format.millis(member.rttMillis);
        say(link.lastChild, narrow || !behind ? rtt : `${behind} · ${rtt}`);
        dot.className = `dot${member.attached ? "" : " lost"}${member.children.length ? " relay" : ""}${member.parent === null ? " root" : ""}`;
        say(text.firstChild, name);
        text.firstChild.classList.toggle("self", name === this.self);
        say(text.lastChild, this.#note(member, hidden, narrow ? behind : ""));
        strip.toggleAttribute("hidden", hidden.length === 0);
        if (hidden.length) this.#squares(strip, hidden);
    }

    #note(member, hidden, behind) {
        const notes = [];
        if (!member.attached) notes.push("not attached");
        if (member.reachability && member.reachability.kind !== "direct") notes.push(member.reachability.kind);
        if (member.reachability?.metered) notes.push("metered");
        if (member.lacks) notes.push(format.share(...member.share));
        if (member.lacks && member.receives >= 1000) notes.push(`↓ ${format.rate(member.receives)}`);
        if (behind) notes.push(behind);
        if (hidden.length) notes.push(`+${hidden.length}`);
        return notes.join(" · ");
    }

    #newItem(name) {
        const item = h(
            "div",
            { className: "member", role: "treeitem" },
            h("span", { className: "link" }, h("span", { className: "rate" }), h("span", { className: "rtt" })),
            h("span", { className: "dot" }),
            h("span", { className: "text" }, h("span", { className: "name" }), h("span", { className: "note" })),
        );
        const strip = svg("svg", { class: "strip" });
        strip.append(svg("path", { class: "has" }), svg("path", { class: "lacks" }), svg("path", { class: "lost" }));
        item.append(strip);
        item.addEventListener("click", (event) => {
            const toggles = event.target.closest(".dot, .strip");
            if (toggles) this.#toggle(name);
            else this.onSelect(name);
        });
        return item;
    }

    /** A square for each member that has no row: full if it has all that is on its way, hollow if not. */
    #squares(strip, hidden) {
        const parts = { has: [], lacks: [], lost: [] };
        const step = Math.max(1, hidden.length / SQUARES_MAX);
        let i = 0;
        for (let k = 0; k < hidden.length; k += step, i++) {
            const member = hidden[Math.floor(k)];
            const kind = !member.attached ? "lost" : member.lacks ? "lacks" : "has";
            const x = Math.floor(i / 3) * PITCH + 0.5;
            const y = (i % 3) * PITCH + 0.5;
            parts[kind].push(`M${x} ${y}h${SQUARE - 1}v${SQUARE - 1}h-${SQUARE - 1}z`);
        }
        strip.setAttribute("width", Math.ceil(i / 3) * PITCH);
        strip.setAttribute("height", 3 * PITCH);
        [...strip.children].forEach((path) => path.setAttribute("d", parts[path.getAttribute("class")].join("")));
    }

    #toggle(name) {
        const at = this.#places.get(name);
        if (at?.member.children.length) {
            this.#chosen.set(name, !at.open);
            this.update(this.#group);
        }
    }

    #onKey(event) {
        const at = this.#places.get(this.selected) ?? this.#places.get(this.#group?.roots[0]?.name);
        if (!at) return;
        const rows = [...this.#places].sort((a, b) => a[1].y - b[1].y || a[1].x - b[1].x).map(([name]) => name);
        const next = (by) => rows[rows.indexOf(at.member.name) + by];
        let to = null;
        if (event.key === "ArrowUp") to = next(-1);
        else if (event.key === "ArrowDown") to = next(1);
        else if (event.key === "ArrowLeft" && at.open) this.#toggle(at.member.name);
        else if (event.key === "ArrowLeft") to = at.parent;
        else if (event.key === "ArrowRight" && !at.open) this.#toggle(at.member.name);
        else if (event.key === "ArrowRight") to = at.member.children[0]?.name;
        else if (event.key === "Home") to = this.#group.roots[0]?.name ?? rows[0];
        else if (event.key === "End") to = rows.at(-1);
        else if (event.key === "Enter" || event.key === " ") to = at.member.name;
        else return;
        event.preventDefault();
        if (to) {
            this.onSelect(to);
            this.select(to, true);
            this.focus();
        }
    }
}
