// The view of deployments: their waves, members and failures, and the commands that control a rollout.

import { h, list, say } from "./dom.js";
import * as format from "./format.js";
import { ask, order } from "./node.js";

const VERSION_DIGITS = 12;
const FAILURES_MAX = 10;
const BAD = ["FAILED", "DRIFTED", "REFUSED"];
const UNFINISHED = ["STAGING", "ROLLING_OUT"];

const word = (constant) => (constant === "WAITING" ? "waiting for content" : constant.toLowerCase().replaceAll("_", " "));
const short = (version) => version.slice(0, VERSION_DIGITS);
const isHalted = ({ generation, reason }) => ["PAUSED", "AWAITING_PROMOTION"].includes(generation.state) || reason.startsWith("paused");

/** The verb in the admin API, the label, and whether the command applies. */
const COMMANDS = [
    ["pause", () => "Pause", ({ generation }) => UNFINISHED.includes(generation.state)],
    ["resume", ({ generation }) => (generation.state === "AWAITING_PROMOTION" ? "Promote" : "Resume"), isHalted],
    ["rollback", () => "Roll back", (deployment) => deployment.generation.stableVersion !== "" && !deployment.reason.startsWith("failed")],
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

export class DeploymentsView {
    title = "Deployments";
    none = h("p", { className: "quiet" }, "No deployments. Start one with ", h("code", {}, "banyan deploy"), ".");
    items = h("ul", { className: "deployments" });
    element = h("div", {}, this.none, this.items);

    constructor(readOnly, report) {
        this.readOnly = readOnly;
        this.report = report;
    }

    async poll() {
        const { deployments } = await ask("/v1/deployments");
        this.none.hidden = deployments.length > 0;
        list(this.items, deployments, (d) => d.name, (d) => this.#create(d), (item, d) => this.#update(item, d));
    }

    #create({ name }) {
        return h(
            "li",
            {},
            h("h2", {}, name, " ", h("span", { className: "state" })),
            h("p", { className: "about quiet" }),
            h("p", { className: "cause" }),
            h("progress", { ariaLabel: "Members that are current" }),
            h("ol", { className: "waves", ariaLabel: "Members per wave" }),
            h("ul", { className: "counts" }),
            h("ul", { className: "problems" }),
            h("div", { className: "orders" }, this.readOnly ? [] : COMMANDS.map(([verb]) => this.#button(name, verb))),
        );
    }

    #button(name, verb) {
        const button = h("button", { type: "button", name: verb, className: verb === "rollback" ? "grave" : "" });
        const disarm = () => {
            delete button.dataset.sure;
            say(button, button.dataset.label);
        };
        button.addEventListener("click", () => {
            if (verb === "rollback" && !button.dataset.sure) {
                button.dataset.sure = "yes";
                say(button, "Roll back all members?");
                return;
            }
            disarm();
            // A second rollback would go back one more version.
            button.disabled = true;
            const sent = order(`/v1/deployments/${encodeURIComponent(name)}/${verb}`).then(() => this.poll());
            this.report(sent.finally(() => (button.disabled = false)));
        });
        button.addEventListener("blur", disarm);
        return button;
    }

    #update(item, deployment) {
        const part = (selector) => item.querySelector(selector);
        const { generation, counts, members, wave, waveSizes, reason } = deployment;
        const isBad = reason.includes("fail");
        say(part(".state"), word(generation.state));
        part(".state").className = `state ${isBad ? "bad" : "quiet"}`;
        const stable = generation.stableVersion && generation.stableVersion !== generation.version ? `stable ${short(generation.stableVersion)}` : "";
        const command = `${generation.action} of ${short(generation.version)} by ${generation.author} at ${format.time(generation.created)}`;
        say(part(".about"), [`generation ${generation.number}`, command, stable, generation.selector, generation.message].filter(Boolean).join(" · "));
        say(part(".cause"), reason.startsWith("failed") ? "" : reason);
        part("progress").max = Math.max(1, Object.values(counts).reduce((sum, count) => sum + count) - counts.REFUSED);
        part("progress").value = counts.CURRENT;

        const waves = waveSizes.map((size, i) => ({ size, number: wave - waveSizes.length + i + 1 }));
        list(part(".waves"), waves, (w) => w.number, () => h("li"), (element, { size, number }) => {
            say(element, `wave ${number}: ${size}`);
            const isOpen = number === wave && UNFINISHED.includes(generation.state);
            element.className = deployment.failures.some((failure) => failure.wave === number) ? "bad" : isOpen ? "open" : "";
        });

        const states = Object.keys(counts).filter((state) => counts[state] > 0);
        list(part(".counts"), states, String, () => h("li", {}, h("b"), h("span", { className: "quiet" })), (element, state) => {
            say(element.children[0], `${counts[state]} ${word(state)}`);
            element.children[0].className = BAD.includes(state) ? "bad" : "";
            const names = members.filter((member) => member.state === state).map((member) => member.name);
            say(element.children[1], ` ${format.names(names.sort(format.compareNames))}`);
        });

        list(part(".problems"), problems(deployment), (p) => p.title, () => h("li", {}, h("p", { className: "bad" }), h("pre")), (element, problem) => {
            say(element.children[0], `${problem.title}: ${problem.detail}`);
            say(element.children[1], problem.output.join("\n"));
        });

        [...part(".orders").children].forEach((button, i) => {
            const [, label, applies] = COMMANDS[i];
            button.hidden = !applies(deployment);
            button.dataset.label = label(deployment);
            if (!button.dataset.sure) say(button, button.dataset.label);
        });
    }
}
