// The views of a session on the remote port. The node restricts every report and command to the grant.

import { DeploymentsView } from "./deployments.js";
import { h, Table } from "./dom.js";
import * as format from "./format.js";
import { ask } from "./node.js";
import { Sender } from "./send.js";

const DIGEST_CHARS = 19;

/** A table that shows one list of the API. */
class ListView {
    constructor(title, path, headings, key, cells) {
        const none = h("p", { className: "quiet" }, `No ${title.toLowerCase()}.`);
        const table = new Table(headings);
        this.title = title;
        this.element = h("div", {}, none, table.element);
        this.poll = async () => {
            const [items] = Object.values(await ask(path));
            none.hidden = items.length > 0;
            table.rows(items, key, cells);
        };
    }
}

/** @param access the report of /v1/access @param curtain covers the page while a file is dragged over it */
export function remoteViews({ can }, curtain, report) {
    const allows = (verb) => can.includes("deploy") || (verb !== "resume" && can.includes("rollback"));
    const images = new ListView(
        "Images",
        "/v1/images",
        [["image"], ["digest"], ["members"], ["size", "figure"]],
        (i) => JSON.stringify([i.repository, i.tag, i.push]),
        (i) => [[i.tag && !i.replaced ? `${i.repository}:${i.tag}` : i.repository, "name"], i.digest.slice(0, DIGEST_CHARS), i.selector || "all", [format.bytes(i.bytes), "figure"]],
    );
    const members = new ListView(
        "Members",
        "/v1/members",
        [["member"], ["labels"], ["version"]],
        (m) => m.name,
        (m) => [[m.name, "name"], Object.entries(m.labels).map((label) => label.join("=")).join(", "), m.version ?? ""],
    );
    const views = [new DeploymentsView(allows, report), images, members];
    if (can.includes("send")) {
        const transfers = new ListView(
            "Transfers",
            "/v1/transfers",
            [["file"], ["size", "figure"], ["recipients", "figure"], ["state"]],
            (t) => t.id,
            (t) => [
                [t.fileName, "name"],
                [format.bytes(t.fileBytes), "figure"],
                [t.receivers ? `${t.receivers.verified} of ${t.receivers.members}` : "", "figure"],
                (t.outcome ?? t.state).toLowerCase(),
            ],
        );
        curtain.firstElementChild.textContent = "Drop to send to the members of the grant";
        transfers.element.prepend(new Sender(curtain, () => report(transfers.poll())).element);
        views.push(transfers);
    }
    return views;
}
