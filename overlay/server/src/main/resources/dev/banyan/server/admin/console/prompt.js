// The one way in which the page asks for confirmation and reports the result of an action.

import { at, h } from "./dom.js";
import { refreshAll } from "./poll.js";

/** Longer than the interval of a double tap, which unlike a double click is not marked as such. */
const ARMING_MILLIS = 600;

/** Asks in a modal dialog, and resolves to whether the operator has agreed. Neither a double click nor a repeated key agrees. */
export function confirm({ question, consequence = "", label, isGrave = false }) {
    const back = h("button", { type: "button", autofocus: true }, "Go back");
    const agree = h("button", { type: "button", className: isGrave ? "primary grave" : "primary", disabled: true }, label);
    const dialog = h("dialog", { ariaLabel: question }, h("h2", {}, question), h("p", {}, consequence), h("div", { className: "orders" }, back, agree));
    back.addEventListener("click", (event) => event.detail <= 1 && dialog.close());
    agree.addEventListener("click", (event) => event.detail <= 1 && dialog.close("agreed"));
    setTimeout(() => (agree.disabled = false), ARMING_MILLIS);
    document.body.append(dialog);
    dialog.showModal();
    return new Promise((resolve) =>
        dialog.addEventListener("close", () => {
            dialog.remove();
            resolve(dialog.returnValue === "agreed");
        }),
    );
}

/** Shows a result in every view, until it is dismissed or the next action on the same target replaces it. */
export function showResult(target, text, isError) {
    const dismiss = h("button", { type: "button" }, "Dismiss");
    const item = h("li", { className: isError ? "failure" : "", "data-target": target }, h("p", {}, text), dismiss);
    dismiss.addEventListener("click", () => item.remove());
    [...at("results").children].find((earlier) => earlier.dataset.target === target)?.remove();
    at("results").prepend(item);
}

/**
 * Confirms an action, runs it and shows its result.
 *
 * @param action the fields of {@link confirm}, the `target` in words, the function `run`, and the text for its `success`
 */
export async function act(action) {
    if (!(await confirm(action))) return;
    const { target, label, run, success } = action;
    showResult(target, `${label}: waiting for the node (${target}).`, false);
    try {
        const { notes = [] } = await run();
        showResult(target, [success, ...notes.map((note) => `Note: ${note}.`)].join(" "), false);
    } catch (error) {
        showResult(target, `${label} failed for ${target}: ${error.message}`, true);
    }
    refreshAll();
}
