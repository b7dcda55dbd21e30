// The group as the node's reports tell it, put together: members with their children, rates of links, and how far files are.

const SMOOTHING = 0.5;

/** Bytes per second of a counter, given its previous sample. A node that has restarted counts from 0. */
function smoothedRate(before, bytes, atMillis) {
    if (!before) return 0;
    const seconds = (atMillis - before.atMillis) / 1000;
    const now = seconds > 0 ? Math.max(0, bytes - before.bytes) / seconds : 0;
    return before.rate + (now - before.rate) * SMOOTHING;
}

export class Group {
    /** Members by name. */
    members = new Map();
    roots = [];
    /** Members that have no way to a root. */
    adrift = [];
    silent = [];
    /** Members that are presumed dead, each with the time since when. */
    lost = [];

    #sent = new Map();
    #have = new Map();
    /** By transfer and member: the verified bytes at the last look, and how fast they grow. */
    #progress = new Map();

    /** @param report of /v1/tree @param atMillis when it came, by any steady clock */
    tree(report, atMillis) {
        const former = this.#sent;
        this.#sent = new Map();
        this.members = new Map(
            report.nodes.map((node) => [node.name, { ...node, children: [], rate: 0, behind: 0, lacks: false, share: null }]),
        );
        for (const node of report.nodes) {
            for (const link of node.links) {
                if (link.role !== "CHILD") continue;
                const key = JSON.stringify([node.name, link.peer]);
                const rate = smoothedRate(former.get(key), link.bytesSent, atMillis);
                this.#sent.set(key, { bytes: link.bytesSent, atMillis, rate });
                const child = this.members.get(link.peer);
                if (child && child.parent === node.name) {
                    child.rate = rate;
                    child.sentDown = link.bytesSent;
                }
            }
        }
        // What a child says holds where a parent says otherwise.
        for (const member of this.members.values()) this.members.get(member.parent)?.children.push(member);
        this.roots = [...this.members.values()].filter((member) => member.depth === 0);
        this.adrift = [...this.members.values()].filter((member) => member.depth < 0);
        this.lost = report.lost;
        const lost = new Set(this.lost.map((member) => member.name));
        this.silent = report.silent.filter((name) => !lost.has(name));
        this.#spread();
    }

    /** The names of all members, including those that do not respond. */
    names() {
        return [...this.members.keys(), ...this.silent, ...this.lost.map((member) => member.name)];
    }

    /** Why a member is missing from the tree; empty if it is not. */
    absence(name) {
        if (this.lost.some((member) => member.name === name)) return "unreachable";
        if (this.silent.includes(name)) return "not responding";
        return this.members.has(name) ? "" : "not in the group";
    }

    /** @param files running transfers with their members, as /v1/transfers/ID/members tells of those that this node sends */
    files(files, atMillis) {
        const former = this.#progress;
        this.#progress = new Map();
        this.#have = new Map();
        for (const { transfer, members } of files) {
            const alive = members.filter((m) => ["WAITING", "RECEIVING", "VERIFIED"].includes(m.state));
            const most = Math.max(0, ...alive.map((m) => m.verifiedBytes));
            const add = (name, bytes, lacks = transfer.fileBytes - bytes) => {
                const sum = this.#have.get(name) ?? { bytes: 0, all: 0, lacks: 0, rate: 0 };
                const key = JSON.stringify([transfer.id, name]);
                const rate = lacks > 0 ? smoothedRate(former.get(key), bytes, atMillis) : 0;
                this.#progress.set(key, { bytes, atMillis, rate });
                this.#have.set(name, { rate: sum.rate + rate, bytes: sum.bytes + bytes, all: sum.all + transfer.fileBytes, lacks: sum.lacks + lacks });
            };
            alive.forEach((m) => add(m.member, m.verifiedBytes));
            // Nobody is behind the source before somebody else has more.
            add(transfer.source, most, 0);
        }
        this.#spread();
    }

    /** The members from one up to its root. */
    way(name) {
        const way = [];
        for (let at = this.members.get(name); at && !way.includes(at); at = this.members.get(at.parent)) way.push(at);
        return way;
    }

    #spread() {
        for (const member of this.members.values()) {
            const own = this.#have.get(member.name);
            const parent = this.#have.get(member.parent);
            member.lacks = own && own.lacks > 0;
            member.receives = own?.rate ?? 0;
            member.share = own ? [own.all - own.lacks, own.all] : null;
            member.behind = own && parent ? Math.max(0, parent.bytes - own.bytes) : 0;
        }
    }
}
