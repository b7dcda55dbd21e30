// What the node sends and takes, over the last minutes.

import uPlot from "./uPlot.esm.js";
import { h, say } from "./dom.js";
import * as format from "./format.js";

const POINTS = 300;
const HEIGHT = 84;
const SECONDS_LEAST = 120;
const AXIS = 76;

const dark = matchMedia("(prefers-color-scheme: dark)");
const perSecond = (value) => `${format.bytes(value ?? 0)}/s`;

export class Traffic {
    #seconds = [];
    #sent = [];
    #taken = [];
    #last = null;
    #plot = null;

    constructor(element) {
        this.element = element;
        this.sends = h("b", { className: "sends" });
        this.takes = h("b");
        this.when = h("span");
        this.node = h("span");
        element.append(h("p", {}, this.node, " sends ", this.sends, " and receives ", this.takes, this.when));
        new ResizeObserver(() => this.#plot?.setSize({ width: this.#width(), height: HEIGHT })).observe(element);
        dark.addEventListener("change", () => this.#begin());
    }

    /** @param traffic of /v1/status */
    add(name, traffic, atMillis) {
        say(this.node, name);
        const now = { sent: traffic.treeBytesSent + traffic.bulkBytesSent, taken: traffic.bytesReceived, atMillis };
        const last = this.#last;
        this.#last = now;
        if (last) {
            const seconds = (atMillis - last.atMillis) / 1000;
            this.#seconds.push(Date.now() / 1000);
            this.#sent.push(Math.max(0, now.sent - last.sent) / seconds);
            this.#taken.push(Math.max(0, now.taken - last.taken) / seconds);
            for (const series of [this.#seconds, this.#sent, this.#taken]) if (series.length > POINTS) series.shift();
        }
        if (this.#plot) this.#plot.setData([this.#seconds, this.#sent, this.#taken]);
        else this.#begin();
        this.#caption();
    }

    /** The figures under the pointer, or the last ones. */
    #caption() {
        const pointed = this.#plot?.cursor.idx;
        const i = pointed ?? this.#seconds.length - 1;
        say(this.sends, perSecond(this.#sent[i]));
        say(this.takes, perSecond(this.#taken[i]));
        say(this.when, pointed == null ? "" : ` at ${format.time(this.#seconds[i] * 1000)}`);
    }

    /** A hidden element has no width, which would leave the plot a negative one beside its axis. */
    #width() {
        return Math.max(2 * AXIS, this.element.clientWidth);
    }

    /** Of time that is shown. */
    #span() {
        const last = this.#seconds.at(-1) ?? Date.now() / 1000;
        return [Math.min(this.#seconds[0] ?? last, last - SECONDS_LEAST), last];
    }

    #begin() {
        this.#plot?.destroy();
        const style = getComputedStyle(this.element);
        const colour = (name) => style.getPropertyValue(name).trim();
        const axis = { stroke: colour("--quiet"), ticks: { show: false }, font: `11px ${style.fontFamily}` };
        const line = (stroke) => ({ stroke, width: 1.5, points: { show: false } });
        this.#plot = new uPlot(
            {
                width: this.#width(),
                height: HEIGHT,
                padding: [8, 16, 0, 0],
                cursor: { y: false, drag: { x: false }, points: { size: 5 } },
                legend: { show: false },
                hooks: { setCursor: [() => this.#plot && this.#caption()] },
                scales: {
                    x: { range: () => this.#span() },
                    y: { range: (_, __, most) => [0, Math.max(10_000, most * 1.1)] },
                },
                axes: [
                    { ...axis, grid: { show: false }, size: 20, space: 90, values: (_, marks) => marks.map((s) => format.time(s * 1000)) },
                    {
                        ...axis,
                        size: AXIS,
                        space: 24,
                        grid: { stroke: colour("--line"), width: 1 },
                        values: (_, marks) => marks.map((v) => (v ? perSecond(v) : "0")),
                    },
                ],
                series: [{}, line(colour("--accent")), line(colour("--quiet"))],
            },
            [this.#seconds, this.#sent, this.#taken],
            this.element,
        );
    }
}
