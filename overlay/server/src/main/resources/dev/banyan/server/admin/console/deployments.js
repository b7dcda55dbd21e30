// The view of deployments: their waves, members and failures, and the commands that control a rollout.

import { h, list, say } from "./dom.js";
import * as format from "./format.js";
import { ask, order } from "./node.js";
import { Feed, forEachSurvey, surveyMillis } from "./poll.js";
import { act } from "./prompt.js";

const FAILURES_MAX = 10;
const DEFAULT_ENVIRONMENT = "default";
const UNFINISHED = ["STAGING", "ROLLING_OUT"];
const BAD = ["FAILED", "DRIFTED", "REFUSED", "OFFLINE"];
/** The commands of an unchanged deployment are checked again after this time, because that takes a survey. */
const ACTIONS_MILLIS = 30_000;

export const deploymentsFeed = new Feed(async () => (await ask("/v1/deployments")).deployments, surveyMillis);

export const titleOf = ({ name, environment }) => (environment ? `${name} (${environment})` : name);

const phaseOf = ({ generation }) => `${generation.id} ${generation.state} `;
const isPausedByFailure = ({ generation, reason }) => generation.state === "FAILED" && reason.startsWith("paused");
const isWithdrawn = (deployment) => deployment.generation.state === "FAILED" && !isPausedByFailure(deployment);

/** The state of a deployment in words, and its tone. */
export function headline(deployment) {
    const { state } = deployment.generation;
    if (isPausedByFailure(deployment)) return ["paused after a failure", "bad"];
    if (state === "AWAITING_PROMOTION") return ["canary awaits promotion", "warn"];
    return [format.word(state), state === "FAILED" || deployment.reason.includes("fail") ? "bad" : deployment.finished ? "good" : "warn"];
}

/** The version that the members should run; none after a first rollout was ended. */
export const desiredText = (deployment) => format.version(isWithdrawn(deployment) ? "" : deployment.desiredVersion);

/** Whether a member is as desired ("good"), on its way or on a stable version of its own ("warn"), or in trouble ("bad"). */
export function toneOf(deployment, { state, version, detail }) {
    if (BAD.includes(state)) return "bad";
    if (state === "UNCHANGED") return detail ? "bad" : "good";
    return state === "CURRENT" && deployment.desiredVersion.startsWith(version) ? "good" : "warn";
}

/** The listed waves with their sizes, and their members as far as the node knows them. */
export function wavesOf({ wave, waveSizes, waves, failures }) {
    const byMember = { ...Object.fromEntries(failures.map((failure) => [failure.member, failure.wave])), ...waves.byMember };
    const members = Map.groupBy(Object.keys(byMember), (member) => byMember[member]);
    // The list omits the first waves of a long rollout, and with them the canaries.
    let earlier = wave > waveSizes.length ? Infinity : 0;
    return waveSizes.map((size, i) => {
        const number = wave - waveSizes.length + i + 1;
        const title = earlier < waves.canaries ? `wave ${number} (canary)` : `wave ${number}`;
        earlier += size;
        return { number, size, title, members: (members.get(number) ?? []).sort(format.compareNames) };
    });
}

const describe = ({ action, version, author, subject, created }) =>
    `${action}${version && ` ${action === "rollback" ? "to" : "of"} ${format.version(version)}`} by ${subject ? `${subject} through ${author}` : author} at ${format.time(created)}`;
const path = ({ name, environment }, verb) =>
    `/v1/deployments/${encodeURIComponent(name)}/${verb}?environment=${encodeURIComponent(environment || DEFAULT_ENVIRONMENT)}`;

/** The texts of a command that moves a rollout forward or holds it. */
const step = (label, consequence, done) => (deployment, version) => ({
    label,
    question: `${label}: version ${format.version(version)} of ${titleOf(deployment)}?`,
    consequence: consequence(deployment.generation.selector ? `the members where ${deployment.generation.selector}` : "all members"),
    success: `${done} version ${format.version(version)} of ${titleOf(deployment)}.`,
});

/** The texts of a rollback. @param version the stable version; empty if there is none to return to */
const retreat = (isImmediate) => (deployment, version) => {
    const { state, selector, version: newest } = deployment.generation;
    const [title, from, to] = [titleOf(deployment), format.version(newest), format.version(version)];
    const pace = isImmediate ? " All switch at once, without draining." : "";
    if (!version) {
        return {
            label: "Reject",
            question: `Reject version ${from} of ${title}?`,
            consequence: "The rollout ends. There is no earlier version, so members that have activated this one keep running it.",
            success: `Rejected version ${from} of ${title}.`,
        };
    }
    return {
        label: isImmediate ? "Roll back now" : state === "AWAITING_PROMOTION" ? "Reject and roll back" : "Roll back",
        question: `Roll back ${title}${from === to ? "" : ` from ${from}`} to ${to}?`,
        consequence: `This affects ${selector ? `the members where ${selector}` : "all members"}. A member that was never given ${to} returns to its own stable version.${pace}`,
        success: `Started the rollback of ${title} to ${to}.`,
    };
};

/** By the names of the node's actions. The verb and the body are those of the admin API. */
const COMMANDS = {
    pause: { verb: "pause", texts: step("Pause", () => "The current wave finishes, and no other starts.", "Paused") },
    promote: { verb: "resume", texts: step("Promote", (scope) => `The version goes from the canaries to ${scope}.`, "Promoted") },
    resume: { verb: "resume", texts: step("Resume", (scope) => `The rollout to ${scope} continues, and failed members try again.`, "Resumed") },
    retryMigration: { verb: "resume", body: { migration: "retry" }, texts: step("Retry migration", () => "The migration runs again.", "Resumed") },
    skipMigration: { verb: "resume", body: { migration: "skip" }, texts: step("Skip migration", () => "The migration counts as done.", "Resumed") },
    rollback: { verb: "rollback", texts: retreat(false) },
    rollbackNow: { verb: "rollback", body: { now: true }, texts: retreat(true) },
};

function standing({ state, condition, version }) {
    if (state === "OFFLINE") return condition;
    return state === "CURRENT" ? `${condition} on ${version}` : `${condition}, running ${version || "no version"}`;
}

/** The failures of the rollout, then the members that are in trouble now. */
function problems({ failures, members }) {
    const recorded = failures
        .filter((failure) => failure.detail)
        .map((failure) => ({ ...failure, title: `${failure.member}, ${failure.wave ? `wave ${failure.wave}` : "staging"}` }));
    const isRecorded = (member) => recorded.some((failure) => failure.member === member.name && failure.detail === member.detail);
    const current = members.filter((member) => member.detail && !isRecorded(member)).map((member) => ({ ...member, title: member.name }));
    return [...recorded, ...current].slice(0, FAILURES_MAX);
}

async function showHistory(details) {
    const { generations } = await ask(details.dataset.path);
    list(details.querySelector("ul"), generations, (g) => g.id, () => h("li"), (element, g) =>
        say(element, [`${g.number}: ${describe(g)}`, format.word(g.state), g.selector, g.message].filter(Boolean).join(" · ")),
    );
}

export class DeploymentsView {
    title = "Deployments";
    none = h("p", { className: "quiet", hidden: true }, "No deployments. Start one with ", h("code", {}, "banyan deploy"), ".");
    items = h("ul", { className: "cards deployments" });
    element = h("div", {}, this.none, this.items);
    #actions = new Feed(() => this.#loadActions());
    #histories = new Feed(() => Promise.all([...this.items.querySelectorAll("details[open]")].map(showHistory)));
    feeds = [deploymentsFeed, this.#actions, this.#histories];
    #rendered = null;

    /** @param verbs the commands of the API that the session may use */
    constructor(verbs) {
        this.verbs = verbs;
    }

    /** Returns, by path, what the node offers for each deployment. Asks only about those that have changed. */
    async #loadActions() {
        const offers = new Map();
        await forEachSurvey(this.verbs.length ? (deploymentsFeed.value ?? []) : [], async (deployment) => {
            const { reason, driver, finished } = deployment;
            const key = path(deployment, "actions");
            const state = phaseOf(deployment) + JSON.stringify([reason, driver, finished]);
            const known = this.#actions.value?.get(key);
            const isCurrent = known?.state === state && Date.now() - known.askedAt < ACTIONS_MILLIS;
            offers.set(key, isCurrent ? known : { ...(await ask(key)), state, askedAt: Date.now() });
        });
        // The node may have answered for a later phase than the displayed one. An offer holds if a report from after it has that phase too.
        const unconfirmed = (deployment) => offers.has(path(deployment, "actions")) && !offers.get(path(deployment, "actions")).phase;
        if ((deploymentsFeed.value ?? []).some(unconfirmed)) {
            for (const deployment of (await deploymentsFeed.load()).filter(unconfirmed)) {
                const offer = offers.get(path(deployment, "actions"));
                if (offer.state.startsWith(phaseOf(deployment))) offer.phase = phaseOf(deployment);
                else offers.delete(path(deployment, "actions"));
            }
        }
        return offers;
    }

    render() {
        const deployments = deploymentsFeed.value;
        if (!deployments) return;
        if (deployments !== this.#rendered) this.#actions.refresh();
        this.#rendered = deployments;
        this.none.hidden = deployments.length > 0;
        list(this.items, deployments, (d) => path(d, "history"), (d) => this.#create(d), (item, d) => this.#update(item, d));
    }

    #create(deployment) {
        const history = h("details", { "data-path": path(deployment, "history") }, h("summary", {}, "History"), h("ul", { className: "history quiet" }));
        history.addEventListener("toggle", () => this.#histories.refresh());
        return h(
            "li",
            {},
            h("h2", {}, titleOf(deployment), " ", h("span", { className: "state" })),
            h("p", { className: "desired" }),
            h("p", { className: "about quiet" }),
            h("p", { className: "cause" }),
            h("progress", { ariaLabel: "Members that are current" }),
            h("ol", { className: "waves", ariaLabel: "Waves" }),
            h("ul", { className: "counts" }),
            h("ul", { className: "problems" }),
            h("p", { className: "notes warn" }),
            h("p", { className: "refusal quiet" }),
            h("div", { className: "orders" }),
            history,
        );
    }

    #update(item, deployment) {
        const part = (selector) => item.querySelector(selector);
        const { generation, counts, members, wave, reason, driver } = deployment;
        const [state, tone] = headline(deployment);
        say(part(".state"), state);
        part(".state").className = `state badge ${tone}`;
        const tally = Object.entries(deployment.conditions).map(([condition, count]) => `${count} ${condition}`);
        say(part(".desired"), [`Desired version ${desiredText(deployment)}`, tally.join(", ")].filter(Boolean).join(" · "));
        const stable = generation.stableVersion && generation.stableVersion !== deployment.desiredVersion && `stable ${format.version(generation.stableVersion)}`;
        const takeover = driver !== generation.author && `taken over by ${driver}`;
        const about = [`generation ${generation.number}`, describe(generation), takeover, stable, generation.selector, generation.message];
        say(part(".about"), about.filter(Boolean).join(" · "));
        say(part(".cause"), reason.startsWith("failed") || isPausedByFailure(deployment) ? "" : reason);
        say(part(".notes"), deployment.notes.join("; "));
        part("progress").hidden = deployment.finished;
        part("progress").max = Math.max(1, Object.values(counts).reduce((sum, count) => sum + count) - counts.REFUSED);
        part("progress").value = counts.CURRENT;

        list(part(".waves"), wavesOf(deployment), (w) => w.number, () => h("li"), (element, w) => {
            say(element, `${w.title}: ${w.members.length === w.size ? format.names(w.members) : format.count(w.size, "member", "members")}`);
            const isOpen = w.number === wave && UNFINISHED.includes(generation.state);
            element.className = deployment.failures.some((failure) => failure.wave === w.number) ? "bad" : isOpen ? "open" : "";
        });

        const groups = [...Map.groupBy(members, standing)];
        groups.sort(([, [a]], [, [b]]) => (toneOf(deployment, a) === "good") - (toneOf(deployment, b) === "good"));
        list(part(".counts"), groups, ([text]) => text, () => h("li", {}, h("b"), h("span", { className: "quiet" })), (element, [text, group]) => {
            say(element.children[0], `${group.length} ${text}`);
            element.children[0].className = toneOf(deployment, group[0]);
            say(element.children[1], ` ${format.names(group.map((member) => member.name).sort(format.compareNames))}`);
        });

        list(part(".problems"), problems(deployment), (p) => p.title, () => h("li", {}, h("p", { className: "bad" }), h("pre")), (element, problem) => {
            say(element.children[0], `${problem.title}: ${problem.detail}`);
            say(element.children[1], problem.output.join("\n"));
        });
        this.#updateOrders(item, deployment);
    }

    #updateOrders(item, deployment) {
        const offer = this.#actions.value?.get(path(deployment, "actions"));
        const { expect, actions = {}, refusal = "" } = offer?.phase === phaseOf(deployment) && offer.expect.startsWith(deployment.generation.id) ? offer : {};
        say(item.querySelector(".refusal"), refusal && `No actions here: ${refusal}`);
        // Without a version to return to, an immediate rollback is the same as an ordinary one.
        const offered = Object.keys(COMMANDS).filter((name) => name in actions && this.verbs.includes(COMMANDS[name].verb) && (name !== "rollbackNow" || actions[name]));
        list(item.querySelector(".orders"), offered, String, () => h("button", { type: "button" }), (button, name) => {
            const { verb, body, texts } = COMMANDS[name];
            const action = {
                ...texts(deployment, actions[name]),
                target: titleOf(deployment),
                isGrave: verb === "rollback",
                // A command can leave the same report, as a retry that fails again does, but it always changes what the node expects.
                run: () => order(`${path(deployment, verb)}&expect=${encodeURIComponent(expect)}`, body).finally(() => (offer.askedAt = 0)),
            };
            say(button, action.label);
            button.className = action.isGrave ? "grave" : "";
            button.onclick = () => act(action);
        });
    }
}
