// The page: begins a session with the code in its address, asks the node for its reports, and hands them to the views.

import { Traffic } from "./chart.js";
import { DeploymentsView } from "./deployments.js";
import { h, list, say } from "./dom.js";
import * as format from "./format.js";
import { Group } from "./group.js";
import { ask, order, Refused, repeat, signIn } from "./node.js";
import { PlaceView } from "./place.js";
import { remoteViews } from "./remote.js";
import { JournalView, LimitsView, StateView, TopicsView } from "./reports.js";
import { Sender } from "./send.js";
import { SitesView } from "./sites.js";
import { StorageView } from "./storage.js";
import { TransfersView } from "./transfers.js";
import { TreeView } from "./tree.js";

const FILES_MILLIS = 1000;
const STATUS_MILLIS = 2000;
const VIEW_MILLIS = 3000;
/** Each look at the tree asks all members. */
const TREE_MILLIS_PER_MEMBER = 5;
const TREE_MILLIS = [1000, 5000];

const UNAUTHORIZED = 401;

const at = (id) => document.getElementById(id);

const code = location.hash.slice(1);
history.replaceState(null, "", location.pathname);

/** The code opens one session; a page that is loaded again still has that. */
async function begin() {
    if (code) {
        try {
            return await signIn(code);
        } catch (error) {
            return ask("/console/session").catch(() => Promise.reject(error));
        }
    }
    return ask("/console/session");
}

function closed(error) {
    const next = h("p", {}, "Run ", h("code", {}, "banyan console"), " on the node's host or with an access token, and open the URL that it prints.");
    const why = code && error instanceof Refused ? error.message : "You are not signed in.";
    document.body.replaceChildren(h("section", { id: "closed" }, h("h1", {}, "Banyan"), h("p", {}, why), next));
}

/** Returns a function that waits for a request and displays its failure. */
function reporter() {
    const trouble = at("trouble");
    let silentSince = null;

    /** Shows what went wrong, and takes back that the node is silent once it answers. */
    return async (answer) => {
        try {
            await answer;
            if (silentSince) trouble.hidden = true;
            silentSince = null;
        } catch (error) {
            if (error instanceof Refused && error.status === UNAUTHORIZED) {
                // The session is over: without one the page says what to do.
                location.reload();
            } else if (error instanceof Refused) {
                say(trouble, error.message);
                trouble.hidden = false;
                setTimeout(() => (trouble.hidden = silentSince === null), 8000);
            } else {
                silentSince ??= new Date();
                say(trouble, `The node has not responded since ${format.time(silentSince)}. Retrying.`);
                trouble.hidden = false;
                console.error(error);
            }
        }
    };
}

/** Adds a tab for each view, and returns the function that switches to one. */
function tabbed(views, onShown) {
    let shown = null;
    const tabs = views.map((view, i) => {
        const tab = h("button", { type: "button", role: "tab", id: `tab-${i}` }, view.title);
        tab.setAttribute("aria-controls", `view-${i}`);
        tab.addEventListener("click", () => show(view));
        view.panel = h("section", { id: `view-${i}`, role: "tabpanel", hidden: true }, view.element);
        view.panel.setAttribute("aria-labelledby", tab.id);
        return tab;
    });
    at("tabs").append(...tabs);
    at("views").append(...views.map((view) => view.panel));
    at("tabs").addEventListener("keydown", ({ key }) => {
        const by = { ArrowRight: 1, ArrowLeft: -1 }[key];
        if (by) {
            const next = (views.indexOf(shown) + by + views.length) % views.length;
            show(views[next]);
            tabs[next].focus();
        }
    });

    function show(view) {
        shown = view;
        views.forEach((other, i) => {
            other.panel.hidden = other !== view;
            tabs[i].ariaSelected = String(other === view);
            tabs[i].tabIndex = other === view ? 0 : -1;
        });
        onShown(view);
    }
    return show;
}

function offerSignOut(report) {
    at("end").hidden = false;
    at("end").addEventListener("click", () => report(order("/console/session/end").then(() => location.reload())));
}

/** On the remote port, the page shows only what the grant includes. */
function openWithin(access) {
    const report = reporter();
    const views = remoteViews(access, at("drop"), report);
    let shown = views[0];
    document.body.classList.add("remote");
    at("middle").hidden = at("find").hidden = true;
    say(at("node"), access.subject);
    say(at("facts"), [access.can.join(", "), access.names.join(", "), access.selector || "all members"].join(" · "));
    offerSignOut(report);
    tabbed(views, (view) => report((shown = view).poll()))(shown);
    repeat(() => report(shown.poll()), () => VIEW_MILLIS);
}

function open({ readOnly }) {
    const group = new Group();
    const report = reporter();
    const place = new PlaceView();
    const tree = new TreeView(at("tree"), (name) => select(name));
    const sender = readOnly ? null : new Sender(at("drop"), () => report(showFiles()));
    const transfers = new TransfersView(sender?.element, readOnly, report);
    const deployments = new DeploymentsView(() => !readOnly, report);
    const views = [transfers, deployments, place, new TopicsView(), new StateView(report), new StorageView(report), new JournalView(), new LimitsView(readOnly)];
    let shown = transfers;

    const sites = new SitesView(at("sites"), (name) => select(name));
    /** The links of the selected transfer. */
    let used = null;
    /** Whether the user has chosen the drawing by site; null until they choose. */
    let bySite = null;
    let filesRun = false;

    const draw = () => {
        const hasSites = new Set([...group.members.values()].map((member) => member.site ?? "")).size > 1;
        const links = used?.id === transfers.selected ? used : null;
        const showsSites = bySite ?? hasSites;
        at("tree").hidden = showsSites;
        at("sites").hidden = !showsSites;
        at("layout").hidden = !showsSites && !hasSites && links === null;
        say(at("layout"), showsSites ? "Show the tree" : links ? "Show the transfer's links" : "Group by site");
        const hint = links ? "" : " Open a transfer to see the links that it uses.";
        let caption = filesRun ? `Lines show the group's tree.${hint}` : "";
        if (showsSites && links) {
            const between = hasSites ? `; ${format.bytes(links.crossSite.bytes)} between sites` : "";
            const unknown = links.unreported.length ? `. No report from ${format.names(links.unreported)}` : "";
            caption = `Lines show the links of the open transfer${between}${unknown}.`;
        }
        say(at("routes"), caption);
        if (showsSites) sites.update(group, links?.links ?? null);
        else if (group.members.size) tree.update(group);
    };
    at("layout").addEventListener("click", () => {
        bySite = at("sites").hidden;
        draw();
    });

    const showLinks = async () => {
        const id = transfers.selected;
        if (id === null) return;
        used = { id, ...(await ask(`/v1/transfers/${id}/links`)) };
        draw();
    };

    const showFiles = async () => {
        const running = await transfers.poll();
        group.files(running, performance.now());
        filesRun = running.length > 0;
        draw();
    };

    const show = tabbed(views, (view) => {
        shown = view;
        if (view !== transfers) report(view.poll());
    });

    function select(name, reveal = false) {
        tree.select(name, reveal);
        place.show(name);
        show(place);
    }

    const traffic = new Traffic(at("chart"));
    const showStatus = async () => {
        const status = await ask("/v1/status");
        traffic.add(status.name, status.traffic, performance.now());
        tree.self = status.name;
        document.title = `${status.name} · Banyan`;
        say(at("node"), status.name);
        const state = status.membership.state === "MEMBER" ? "" : status.membership.detail || status.membership.state.toLowerCase();
        const members = group.members.size + group.silent.length;
        say(
            at("facts"),
            [
                status.role === "edge" ? "edge node" : "",
                `group ${status.group}`,
                members ? format.count(members, "member", "members") : "",
                group.lost.length ? `${group.lost.length} unreachable` : "",
                `up ${format.longTime(Math.floor(status.uptimeSeconds))}`,
                status.place.attached ? "" : "looking for a parent",
                state,
                readOnly ? "read-only" : "",
            ]
                .filter(Boolean)
                .join(" · "),
        );
    };

    const names = at("names");
    const showTree = async () => {
        const known = group.members.size;
        group.tree(await ask("/v1/tree"), performance.now());
        draw();
        place.tree(group);
        const apart = [
            group.adrift.length ? `Not connected to a root: ${format.names(group.adrift.map((m) => m.name))}` : "",
            group.silent.length ? `No response from: ${format.names(group.silent)}` : "",
            group.lost.length ? `Unreachable: ${format.names(group.lost.map((m) => `${m.name} (since ${format.time(m.since)})`))}` : "",
        ];
        say(at("apart"), apart.filter(Boolean).join(". "));
        if (known !== group.members.size) list(names, [...group.members.keys()], String, (name) => h("option", { value: name }), () => {});
    };

    const find = at("find");
    find.addEventListener("input", () => group.members.has(find.value) && select(find.value, true));
    find.addEventListener("keydown", ({ key }) => {
        const found = [...group.members.keys()].find((name) => name.includes(find.value));
        if (key === "Enter" && found) select(found, true);
        if (key === "Escape") find.blur();
    });
    addEventListener("keydown", (event) => {
        if (event.key === "/" && !event.target.closest("input, select")) {
            event.preventDefault();
            find.focus();
        }
    });

    offerSignOut(report);

    show(transfers);
    const treeMillis = () => Math.min(TREE_MILLIS[1], Math.max(TREE_MILLIS[0], group.members.size * TREE_MILLIS_PER_MEMBER));
    repeat(() => report(showTree()), treeMillis);
    repeat(() => report(showLinks()), treeMillis);
    repeat(() => transfers.measure(), () => Math.max(VIEW_MILLIS, treeMillis()));
    repeat(() => report(showStatus()), () => STATUS_MILLIS);
    repeat(() => report(showFiles()), () => FILES_MILLIS);
    repeat(() => (shown === transfers ? Promise.resolve() : report(shown.poll())), () => VIEW_MILLIS);
}

begin().then((session) => (session.access ? openWithin(session.access) : open(session)), closed);
