// The page: begins a session with the code in its address, shows the view that the address names, and says how fresh its data is.
//
// A view has a title, an element and the feeds that it needs. It may have open(parameters), which gets the query of its address;
// render(), which is called whenever one of its feeds has loaded; and hasMap, if the drawing of the group belongs beside it.

import { DeploymentsView } from "./deployments.js";
import { at, h, say } from "./dom.js";
import * as format from "./format.js";
import { ImagesView } from "./images.js";
import { GroupMap } from "./map.js";
import { ask, onSessionReplaced, resumeSession, signIn, signOut, UNAUTHORIZED } from "./node.js";
import { OverviewView } from "./overview.js";
import { PlaceView } from "./place.js";
import { activate, Feed, refreshAll } from "./poll.js";
import { showResult } from "./prompt.js";
import { remoteViews } from "./remote.js";
import { JournalView, LimitsView, StateView, TopicsView } from "./reports.js";
import { Sender } from "./send.js";
import { StorageView } from "./storage.js";
import { TransfersView } from "./transfers.js";

const CONTACT_MILLIS = 2000;
const CONTACT_TIMEOUT_MILLIS = 4000;
const CLOCK_MILLIS = 1000;
const REPLACED = "banyan-session-replaced";

/** The address of a view begins with a slash; any other fragment is a login code. */
const loginCode = () => (location.hash.startsWith("#/") ? "" : location.hash.slice(1));

/** Returns the session, or null. The code opens one; a page that is loaded again still has that. */
async function begin() {
    const code = loginCode();
    if (!code) return resumeSession();
    history.replaceState(null, "", location.pathname);
    try {
        return await signIn(code);
    } catch (error) {
        const earlier = await resumeSession();
        if (!earlier) throw error;
        showResult("session", `This page continues its earlier session, with that session's rights: ${error.message}`, true);
        return earlier;
    }
}

function showClosed(reason) {
    const next = h("p", {}, "Run ", h("code", {}, "banyan console"), " on the node's host or with an access token, and open the URL that it prints.");
    document.body.replaceChildren(h("section", { id: "closed" }, h("h1", {}, "Banyan"), h("p", {}, reason), next));
}

/** Shows the age of the view's oldest data, and dims the view if that is stale or the node is silent. */
function showFreshness(view, contact, openedAt) {
    const times = view.feeds.map((feed) => feed.updatedAt).filter(Boolean);
    const isLoading = times.length < view.feeds.length;
    const failure = view.feeds.find((feed) => feed.error)?.error;
    const isStale = contact.error !== null || view.feeds.some((feed) => feed.isStale);
    const oldest = Math.min(...times);
    const seconds = Math.max(0, Math.round((Date.now() - oldest) / 1000));
    const age = times.length ? `Data from ${format.time(oldest)}, ${seconds < 60 ? `${seconds} s` : format.longTime(seconds)} old` : "No data yet";
    say(at("age"), isLoading && !failure ? "Loading…" : age);
    document.body.classList.toggle("stale", isStale);
    at("views").ariaBusy = String(isLoading);
    let trouble = failure ? `This view cannot be updated: ${failure.message}` : "";
    if (contact.error) trouble = `No contact with the node since ${format.time(contact.updatedAt ?? openedAt)}: ${contact.error.message}. Retrying.`;
    say(at("trouble"), trouble);
    at("trouble").hidden = !trouble;
}

/** @param probe a quick request, whose failure means that the node is silent */
function run(views, probe) {
    const contact = new Feed(probe, () => CONTACT_MILLIS);
    const openedAt = Date.now();
    const pathOf = (view) => `#/${view.title.toLowerCase()}`;
    const links = views.map((view) => h("a", { href: pathOf(view) }, view.title));
    const panels = views.map((view) => h("section", { ariaLabel: view.title, hidden: true }, view.element));
    at("tabs").append(...links);
    at("views").append(...panels);
    let shown = views[0];
    let wasSilent = false;

    const onLoaded = (feed) => {
        // Once the session is over, the page says what to do.
        if (feed.error?.status === UNAUTHORIZED) location.reload();
        if (feed === contact) {
            if (wasSilent && !contact.error) shown.feeds.forEach((other) => other.refresh());
            wasSilent = contact.error !== null;
        } else {
            shown.render?.();
        }
        showFreshness(shown, contact, openedAt);
    };
    const route = () => {
        const [path, query] = location.hash.split("?");
        const previous = shown;
        shown = views.find((view) => pathOf(view) === path) ?? views[0];
        views.forEach((view, i) => {
            panels[i].hidden = view !== shown;
            links[i].ariaCurrent = view === shown ? "page" : null;
        });
        at("middle").hidden = !shown.hasMap;
        shown.open?.(new URLSearchParams(query));
        shown.render?.();
        activate([contact, ...shown.feeds], onLoaded);
        // Moving through the tree by keyboard must not survey the group at each step.
        shown.feeds.filter((feed, i) => i === 0 || shown !== previous || feed.updatedAt === null).forEach((feed) => feed.refresh());
        showFreshness(shown, contact, openedAt);
    };
    addEventListener("hashchange", (event) => {
        // The link of a view leads back to its last filter or selection.
        const { hash } = new URL(event.oldURL);
        if (hash.startsWith(pathOf(shown))) links[views.indexOf(shown)].href = hash;
        if (!loginCode()) route();
    });
    addEventListener("keydown", (event) => {
        const search = [...document.querySelectorAll("input[type=search]")].find((input) => input.checkVisibility());
        if (event.key === "/" && search && !event.target.closest("input, select, dialog")) {
            event.preventDefault();
            search.focus();
        }
    });
    at("refresh").addEventListener("click", refreshAll);
    at("end").hidden = false;
    at("end").addEventListener("click", () =>
        signOut().then(
            () => location.reload(),
            (error) => showResult("session", `Sign out failed: ${error.message}`, true),
        ),
    );
    setInterval(() => showFreshness(shown, contact, openedAt), CLOCK_MILLIS);
    route();
    contact.refresh();
}

/** On the remote port, the page shows only what the grant includes. */
function openRemote(access) {
    document.title = `${access.subject} · Banyan`;
    say(at("node"), access.subject);
    say(at("facts"), [access.can.join(", "), access.names.join(", "), access.selector || "all members"].join(" · "));
    run(remoteViews(access), () => ask("/console/session", CONTACT_TIMEOUT_MILLIS));
}

function openFull(readOnly) {
    const map = new GroupMap();
    const views = [
        new OverviewView(map.feed),
        new DeploymentsView(readOnly ? [] : ["pause", "resume", "rollback"]),
        new ImagesView(),
        new TransfersView(map, readOnly ? null : new Sender("all other members").element, readOnly),
        new PlaceView(map),
        new TopicsView(),
        new StateView(),
        new StorageView(),
        new JournalView(),
        new LimitsView(readOnly),
    ];
    run(views, async () => {
        const status = await ask("/v1/status", CONTACT_TIMEOUT_MILLIS);
        const { members, silent, lost } = map.group;
        const isCounted = map.feed.value !== null && !map.feed.isStale;
        map.showStatus(status);
        document.title = `${status.name} · Banyan`;
        say(at("node"), status.name);
        const facts = [
            status.role === "edge" && "edge node",
            `group ${status.group}`,
            isCounted && format.count(members.size + silent.length, "member", "members"),
            isCounted && lost.length && `${lost.length} unreachable`,
            `up ${format.longTime(Math.floor(status.uptimeSeconds))}`,
            !status.place.attached && "looking for a parent",
            status.membership.state !== "MEMBER" && (status.membership.detail || status.membership.state.toLowerCase()),
            readOnly && "read-only",
        ];
        say(at("facts"), facts.filter(Boolean).join(" · "));
    });
}

addEventListener("hashchange", () => loginCode() && location.reload());
onSessionReplaced(() => {
    sessionStorage.setItem(REPLACED, "yes");
    location.reload();
});

const session = await begin().catch((error) => showClosed(error.message));
if (session && sessionStorage.getItem(REPLACED)) showResult("session", "Another tab has signed in. This tab now uses that session and its rights.", false);
sessionStorage.removeItem(REPLACED);
if (session === null) showClosed("You are not signed in.");
else if (session?.access) openRemote(session.access);
else if (session) openFull(session.readOnly);
