// What runs where: the members against the deployments and images, with those that differ from the desired state first.

import { deploymentsFeed, desiredText, headline, titleOf, toneOf, wavesOf } from "./deployments.js";
import { h, list, say } from "./dom.js";
import * as format from "./format.js";
import { imageTone, pushesFeed, pushStatesFeed } from "./images.js";
import { ask } from "./node.js";
import { Feed, noteGroupSize, surveyMillis } from "./poll.js";

const PAGE_ROWS = 100;
/** Worst first. The empty tone is that of a member which nothing targets. */
const TONES = ["bad", "warn", "good", ""];
const ABSENT = ["OFFLINE", "SILENT"];
const DIGEST_DIGITS = ["sha256:".length, "sha256:".length + 12];

function deploymentColumn(deployment) {
    const waves = new Map(wavesOf(deployment).flatMap(({ title, members }) => members.map((member) => [member, title])));
    const causes = new Map(deployment.failures.map((failure) => [failure.member, failure.detail]));
    const cell = (member) => ({
        version: member.state === "OFFLINE" ? "unknown" : format.version(member.version),
        state: member.state === "UNCHANGED" && member.detail ? "withdrawn" : member.condition,
        note: [member.state === "CURRENT" && toneOf(deployment, member) === "warn" && "its own stable version", waves.get(member.name)].filter(Boolean).join(" · "),
        detail: member.detail || causes.get(member.name),
        tone: toneOf(deployment, member),
        isAbsent: member.state === "OFFLINE",
    });
    return {
        key: `deployment ${titleOf(deployment)}`,
        title: titleOf(deployment),
        href: "#/deployments",
        about: `${desiredText(deployment)} · ${headline(deployment)[0]}`,
        cells: new Map(deployment.members.map((member) => [member.name, cell(member)])),
        // A very large deployment does not record the names of all its targets.
        notes: [...deployment.notes, unnamedOffline(deployment)],
    };
}

function unnamedOffline(deployment) {
    const count = deployment.counts.OFFLINE - deployment.members.filter((member) => member.state === "OFFLINE").length;
    return count ? `${titleOf(deployment)} has ${count} more offline targets, whose names are unknown` : "";
}

function imageColumn(push, report) {
    const digest = push.digest.slice(...DIGEST_DIGITS);
    const cell = ({ state, detail }) => ({
        version: state === "READY" ? digest : ABSENT.includes(state) ? "unknown" : "none",
        state: format.word(state),
        note: "",
        detail,
        tone: imageTone(state),
        isAbsent: ABSENT.includes(state),
    });
    return {
        key: `image ${push.push}`,
        title: push.title,
        href: "#/images",
        about: `${digest} · image`,
        cells: new Map(report.members.map((member) => [member.name, cell(member)])),
        notes: report.notes,
    };
}

export class OverviewView {
    title = "Overview";
    search = h("input", { type: "search", placeholder: "Member, version or state", ariaLabel: "Search", autocomplete: "off", spellcheck: false });
    label = h("select", { ariaLabel: "Label" });
    summary = h("p", { className: "summary", role: "status" });
    notes = h("p", { className: "notes warn" });
    head = h("tr");
    body = h("tbody");
    table = h("table", { className: "overview" }, h("thead", {}, this.head), this.body);
    more = h("button", { type: "button", hidden: true });
    element = h("div", {}, h("div", { className: "tools" }, this.search, this.label, this.summary), this.notes, h("div", { className: "wide" }, this.table), this.more);
    #members = new Feed(() => this.#loadMembers(), surveyMillis);
    /** By member. A member that goes offline keeps its last labels, so that a filter does not hide it. */
    #labels = new Map();
    #label = "";
    #rowsMax = PAGE_ROWS;

    /** @param groupFeed tells which members do not respond; null if the session may not see the tree */
    constructor(groupFeed) {
        this.groupFeed = groupFeed;
        this.feeds = [this.#members, deploymentsFeed, pushesFeed, pushStatesFeed, ...(groupFeed ? [groupFeed] : [])];
        const filter = () => {
            const parameters = new URLSearchParams(Object.entries({ search: this.search.value, label: this.label.value }).filter(([, value]) => value));
            history.replaceState(null, "", `#/overview${parameters.size ? `?${parameters}` : ""}`);
            this.open(parameters);
            this.render();
        };
        this.search.addEventListener("input", filter);
        this.label.addEventListener("change", filter);
        this.more.addEventListener("click", () => {
            this.#rowsMax += PAGE_ROWS;
            this.render();
        });
    }

    open(parameters) {
        const search = parameters.get("search") ?? "";
        if (this.search.value !== search) this.search.value = search;
        this.#label = parameters.get("label") ?? "";
        this.#rowsMax = PAGE_ROWS;
    }

    async #loadMembers() {
        const { members } = await ask("/v1/members");
        noteGroupSize(members.length);
        for (const { name, labels, labelsKnown } of members) {
            if (labelsKnown) this.#labels.set(name, Object.entries(labels).map((label) => label.join("=")));
        }
        return members;
    }

    #columns() {
        const reports = pushStatesFeed.value ?? new Map();
        const pushes = (pushesFeed.value ?? []).filter((push) => reports.has(push.push));
        return [...(deploymentsFeed.value ?? []).map(deploymentColumn), ...pushes.map((push) => imageColumn(push, reports.get(push.push)))];
    }

    #rows(columns) {
        const group = this.groupFeed?.value;
        const absences = new Map([...(group?.silent ?? []), ...(group?.lost ?? []).map((member) => member.name)].map((name) => [name, group.absence(name)]));
        const names = new Set([...this.#members.value.map((member) => member.name), ...absences.keys(), ...columns.flatMap((column) => [...column.cells.keys()])]);
        for (const name of this.#labels.keys()) if (!names.has(name)) this.#labels.delete(name);
        const rows = [...names].map((name) => {
            const cells = columns.map((column) => column.cells.get(name)).filter(Boolean);
            const [worst] = cells.toSorted((a, b) => TONES.indexOf(a.tone) - TONES.indexOf(b.tone));
            const absence = cells.some((cell) => cell.isAbsent) ? "offline" : absences.get(name);
            const tone = absence ? "bad" : (worst?.tone ?? "");
            const health = absence ?? { bad: worst?.state, warn: "differs", good: "as desired", "": "no target" }[tone];
            return { name, labels: this.#labels.get(name), cells, tone, health };
        });
        return rows.sort((a, b) => TONES.indexOf(a.tone) - TONES.indexOf(b.tone) || format.compareNames(a.name, b.name));
    }

    /** A member whose labels are unknown may have the chosen one, so it matches. */
    #matches({ name, labels, health, cells }) {
        const words = this.search.value.toLowerCase().split(" ").filter(Boolean);
        const text = [name, health, ...(labels ?? []), ...cells.flatMap((cell) => [cell.version, cell.state, cell.note])].join(" ").toLowerCase();
        return (!this.#label || !labels || labels.includes(this.#label)) && words.every((word) => text.includes(word));
    }

    render() {
        if (!this.#members.value) return;
        const isPartial = this.feeds.some((feed) => feed.updatedAt === null);
        const columns = this.#columns();
        const all = this.#rows(columns);
        const rows = all.filter((row) => this.#matches(row));
        const labels = [...new Set([this.#label, "", ...[...this.#labels.values()].flat()])].sort(format.compareNames);
        list(this.label, labels, String, (label) => h("option", { value: label }, label || "All labels"), () => {});
        this.label.value = this.#label;

        const count = (tone) => rows.filter((row) => row.tone === tone).length;
        const total = `${rows.length < all.length ? `${rows.length} of ` : ""}${format.count(all.length, "member", "members")}`;
        const tally = [count("bad") && `${count("bad")} in trouble`, count("warn") && `${count("warn")} not as desired`, count("good") && `${count("good")} as desired`];
        say(this.summary, rows.length ? [total, ...tally, isPartial && "waiting for more reports"].filter(Boolean).join(" · ") : "No member matches.");
        const unchecked = (pushesFeed.value ?? []).filter((push) => push.isTagged && !push.isChecked).length;
        const notes = [...columns.flatMap((column) => column.notes), unchecked && `${unchecked} older images are listed only under Images`];
        say(this.notes, [...new Set(notes.filter(Boolean))].join("; "));

        const shown = rows.slice(0, this.#rowsMax);
        const fixed = [{ key: "member", title: "Member" }, { key: "health", title: "Health" }];
        list(this.head, [...fixed, ...columns], (column) => column.key, ({ href }) => h("th", { scope: "col" }, href ? h("a", { href }) : h("span"), h("small")), (th, column) => {
            say(th.children[0], column.title);
            say(th.children[1], column.about ?? "");
        });
        list(this.body, shown, (row) => row.name, () => h("tr"), (tr, row) =>
            list(tr, [...fixed, ...columns], (column) => column.key, (column) => this.#createCell(column, row), (cell, column) => this.#updateCell(cell, column, row, isPartial)),
        );
        this.table.hidden = rows.length === 0;
        this.more.hidden = shown.length === rows.length;
        say(this.more, `Show more (${rows.length - shown.length} remaining)`);
    }

    #createCell({ key, title }, { name }) {
        if (key === "health") return h("td", {}, h("span"));
        if (key !== "member") return h("td", { "data-title": title }, h("code"), " ", h("span"), h("small"));
        const link = this.groupFeed ? h("a", { href: `#/tree?${new URLSearchParams({ member: name })}` }, name) : h("span", {}, name);
        return h("th", { scope: "row" }, link, h("small"));
    }

    #updateCell(element, column, row, isPartial) {
        const [first, second, third] = element.children;
        if (column.key === "member") {
            say(second, row.labels?.join(", ") ?? "labels unknown");
        } else if (column.key === "health") {
            // A report that is still missing can only make a member's health worse.
            const isUndecided = isPartial && row.tone !== "bad";
            say(first, isUndecided ? "checking" : row.health);
            first.className = `badge ${isUndecided ? "" : row.tone}`;
        } else {
            const cell = column.cells.get(row.name);
            element.className = cell ? "" : "untargeted";
            say(first, cell?.version ?? "");
            say(second, cell?.state ?? "–");
            second.className = cell?.tone ?? "quiet";
            say(third, cell ? [cell.note, cell.detail].filter(Boolean).join(" · ") : "");
        }
    }
}
