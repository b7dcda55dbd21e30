// The form that sets or removes a bandwidth limit.

import { h } from "./dom.js";
import { order } from "./node.js";
import { act, showResult } from "./prompt.js";

/** The API reads a plain number as bits per second, which nobody who types one here means. */
const RATE = /^\d+(\.\d+)? ?[kmgt]?bit(\/s)?$/i;

/** @param target what is limited, in words @param field of the request's body */
export function limitForm(target, path, field) {
    const input = h("input", { name: field, placeholder: "40 Mbit/s", size: 10, ariaLabel: `New limit of ${target}`, required: true, autocomplete: "off" });
    const remove = h("button", { type: "button" }, "Remove limit");
    const form = h("form", { className: "orders" }, input, h("button", {}, "Set limit"), remove);
    const change = (rate, texts) => act({ target, ...texts, run: () => order(path, { [field]: rate }).finally(() => form.reset()) });
    const removeLimit = () => change("0", { question: `Remove the limit of ${target}?`, label: "Remove limit", success: `Removed the limit of ${target}.` });
    remove.addEventListener("click", removeLimit);
    form.addEventListener("submit", (event) => {
        event.preventDefault();
        const rate = input.value.trim();
        if (parseFloat(rate) === 0) removeLimit();
        else if (RATE.test(rate)) change(rate, { question: `Limit ${target} to ${rate}?`, label: "Set limit", success: `Limited ${target} to ${rate}.` });
        else showResult(target, `'${rate}' is not a rate; give a number with a unit, such as 40 Mbit/s.`, true);
    });
    return form;
}
