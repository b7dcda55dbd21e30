// The view of deployments: their waves, members and failures, and the commands that control a rollout.

import { h, list, say } from "./dom.js";
import * as format from "./format.js";
import { ask, order, Refused } from "./node.js";

const VERSION_DIGITS = 12;
const FAILURES_MAX = 10;
const DEFAULT_ENVIRONMENT = "default";
const BAD = ["UNHEALTHY", "FAILED", "DRIFTED", "REFUSED"];
const UNFINISHED = ["STAGING", "ROLLING_OUT"];

const word = (constant) => (constant === "WAITING" ? "waiting for content" : constant.toLowerCase().replaceAll("_", " "));
const short = (version) => version.slice(0, VERSION_DIGITS);
const isHalted = ({ generation, reason }) => ["PAUSED", "AWAITING_PROMOTION"].includes(generation.state) || reason.startsWith("paused");
const awaitsDecision = ({ reason }) => reason.startsWith("the outcome of the migration");
const canRollBack = ({ generation, reason, succeeded }) =>
    generation.stableVersion !== "" && !reason.startsWith("failed") && !(generation.action === "rollback" && succeeded);
const describe = ({ action, version, author, subject, created }) =>
    `${action}${version && ` ${action === "rollback" ? "to" : "of"} ${short(version)}`} by ${subject || author} at ${format.time(created)}`;
const path = ({ name, environment }, verb) =>
    `/v1/deployments/${encodeURIComponent(name)}/${verb}?environment=${encodeURIComponent(environment || DEFAULT_ENVIRONMENT)}`;
const rollbackScope = ({ environment }) => `all members${environment && ` of ${environment}`}`;

/** The verb and body are those of the admin API. A command with a question needs a second click. */
const COMMANDS = [
    { verb: "pause", label: () => "Pause", applies: (d) => UNFINISHED.includes(d.generation.state) },
    {
        verb: "resume",
        label: (d) => (d.generation.state === "AWAITING_PROMOTION" ? "Promote" : "Resume"),
        applies: isHalted,
    },
    {
        verb: "resume",
        body: { migration: "retry" },
        label: () => "Retry migration",
        question: () => "Run the migration again?",
        applies: awaitsDecision,
    },
    {
        verb: "resume",
        body: { migration: "skip" },
        label: () => "Skip migration",
        question: () => "Continue without running it?",
        applies: awaitsDecision,
    },
    { verb: "rollback", label: () => "Roll back", question: (d) => `Roll back ${rollbackScope(d)}?`, applies: canRollBack },
    {
        verb: "rollback",
        body: { now: true },
        label: () => "Roll back now",
        question: (d) => `Roll back ${rollbackScope(d)} at once, without draining?`,
        applies: (d) => canRollBack(d) || (d.generation.state === "ROLLING_BACK" && d.generation.stableVersion !== ""),
    },
];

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
        say(element, [`${g.number}: ${describe(g)}`, word(g.state), g.selector, g.message].filter(Boolean).join(" · ")),
    );
}

function disarm(button) {
    delete button.dataset.sure;
    say(button, button.dataset.label);
}

export class DeploymentsView {
    title = "Deployments";
    none = h("p", { className: "quiet" }, "No deployments. Start one with ", h("code", {}, "banyan deploy"), ".");
    items = h("ul", { className: "deployments" });
    element = h("div", {}, this.none, this.items);

    /** @param allows tells whether the session may use a verb of the API */
    constructor(allows, report) {
        this.commands = COMMANDS.filter(({ verb }) => allows(verb));
        this.report = report;
    }

    async poll() {
        const { deployments } = await ask("/v1/deployments");
        this.none.hidden = deployments.length > 0;
        list(this.items, deployments, (d) => path(d, "history"), (d) => this.#create(d), (item, d) => this.#update(item, d, deployments));
        await Promise.all([...this.items.querySelectorAll("details[open]")].map(showHistory));
    }

    #create(deployment) {
        const history = h("details", { "data-path": path(deployment, "history") }, h("summary", {}, "History"), h("ul", { className: "history quiet" }));
        history.addEventListener("toggle", () => history.open && this.report(showHistory(history)));
        const marks = ["environment", "state", "health bad"].flatMap((className) => [" ", h("span", { className })]);
        return h(
            "li",
            {},
            h("h2", {}, deployment.name, marks),
            h("p", { className: "about quiet" }),
            h("p", { className: "cause" }),
            h("progress", { ariaLabel: "Members that are current" }),
            h("ol", { className: "waves", ariaLabel: "Members per wave" }),
            h("ul", { className: "counts" }),
            h("ul", { className: "problems" }),
            h("div", { className: "orders" }, this.commands.map((command) => this.#button(deployment, command))),
            history,
        );
    }

    #button(deployment, { verb, body, question }) {
        const button = h("button", { type: "button", name: verb, className: verb === "rollback" ? "grave" : "" });
        const send = async (confirmed) => {
            if (confirmed) {
                // If a deployment has started since the last poll, the command would undo that one instead.
                await this.poll();
                if (confirmed !== button.dataset.meaning) throw new Refused(409, "the deployment has changed, so the command was not sent");
            }
            // A slow command reports its error with status 202.
            const { error } = await order(path(deployment, verb), body);
            if (error) throw new Refused(202, error);
            await this.poll();
        };
        button.addEventListener("click", () => {
            const confirmed = button.dataset.sure;
            if (question && !confirmed) {
                button.dataset.sure = button.dataset.meaning;
                say(button, button.dataset.question);
                return;
            }
            disarm(button);
            button.disabled = true;
            this.report(send(confirmed).finally(() => (button.disabled = false)));
        });
        button.addEventListener("blur", () => disarm(button));
        return button;
    }

    #update(item, deployment, all) {
        const part = (selector) => item.querySelector(selector);
        const { generation, counts, members, wave, waveSizes, reason } = deployment;
        const isBad = reason.includes("fail");
        const hasSiblings = all.some((other) => other !== deployment && other.name === deployment.name);
        say(part(".environment"), deployment.environment || (hasSiblings ? DEFAULT_ENVIRONMENT : ""));
        const unhealthy = members.filter((member) => member.unhealthy).length;
        say(part(".health"), unhealthy ? `${unhealthy} unhealthy` : "");
        say(part(".state"), word(generation.state));
        part(".state").className = `state ${isBad ? "bad" : "quiet"}`;
        const stable = generation.stableVersion && generation.stableVersion !== generation.version ? `stable ${short(generation.stableVersion)}` : "";
        say(part(".about"), [`generation ${generation.number}`, describe(generation), stable, generation.selector, generation.message].filter(Boolean).join(" · "));
        say(part(".cause"), reason.startsWith("failed") ? "" : reason);
        part("progress").max = Math.max(1, Object.values(counts).reduce((sum, count) => sum + count) - counts.REFUSED);
        part("progress").value = counts.CURRENT;

        const waves = waveSizes.map((size, i) => ({ size, number: wave - waveSizes.length + i + 1 }));
        list(part(".waves"), waves, (w) => w.number, () => h("li"), (element, { size, number }) => {
            say(element, `wave ${number}: ${size}`);
            const isOpen = number === wave && UNFINISHED.includes(generation.state);
            element.className = deployment.failures.some((failure) => failure.wave === number) ? "bad" : isOpen ? "open" : "";
        });

        // The API counts unhealthy members as failed.
        const shown = { UNHEALTHY: unhealthy, ...counts, FAILED: counts.FAILED - unhealthy };
        const states = Object.keys(shown).filter((state) => shown[state] > 0);
        list(part(".counts"), states, String, () => h("li", {}, h("b"), h("span", { className: "quiet" })), (element, state) => {
            say(element.children[0], `${shown[state]} ${word(state)}`);
            element.children[0].className = BAD.includes(state) ? "bad" : "";
            const names = members.filter((member) => (member.unhealthy ? "UNHEALTHY" : member.state) === state).map((member) => member.name);
            say(element.children[1], ` ${format.names(names.sort(format.compareNames))}`);
        });

        list(part(".problems"), problems(deployment), (p) => p.title, () => h("li", {}, h("p", { className: "bad" }), h("pre")), (element, problem) => {
            say(element.children[0], `${problem.title}: ${problem.detail}`);
            say(element.children[1], problem.output.join("\n"));
        });

        [...part(".orders").children].forEach((button, i) => {
            const { label, question, applies } = this.commands[i];
            button.hidden = !applies(deployment);
            button.dataset.label = label(deployment);
            button.dataset.question = question?.(deployment) ?? "";
            button.dataset.meaning = [generation.id, button.hidden, button.dataset.question].join();
            if (button.dataset.sure !== button.dataset.meaning) disarm(button);
        });
    }
}
