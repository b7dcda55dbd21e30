// The views of a session on the remote port. The node restricts every report and command to the grant.

import { DeploymentsView } from "./deployments.js";
import { h, Table } from "./dom.js";
import * as format from "./format.js";
import { ImagesView } from "./images.js";
import { ask } from "./node.js";
import { OverviewView } from "./overview.js";
import { Feed } from "./poll.js";
import { Sender } from "./send.js";
import { stateText } from "./transfers.js";

/** The transfers that the grant has started. */
class OwnTransfersView {
    title = "Transfers";
    none = h("p", { className: "quiet", hidden: true }, "No transfers yet.");
    table = new Table([["file"], ["size", "figure"], ["state"]]);
    element = h("div", {}, new Sender("the members of the grant").element, this.none, this.table.element);
    feeds = [new Feed(() => this.#load())];

    async #load() {
        const { transfers } = await ask("/v1/transfers");
        this.none.hidden = transfers.length > 0;
        this.table.rows(transfers.toReversed(), (t) => t.id, (t) => [[t.fileName, "name"], [format.bytes(t.fileBytes), "figure"], stateText(t)]);
    }
}

/** @param access the report of /v1/access */
export function remoteViews({ can }) {
    const verbs = can.includes("deploy") ? ["pause", "resume", "rollback"] : can.includes("rollback") ? ["pause", "rollback"] : [];
    return [new OverviewView(null), new DeploymentsView(verbs), new ImagesView(), ...(can.includes("send") ? [new OwnTransfersView()] : [])];
}
