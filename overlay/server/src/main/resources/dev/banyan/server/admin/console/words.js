// What the journal says, in words. Kinds and causes of later versions are shown as they are called.

const KINDS = {
    ORPHANED: (e) => `lost parent ${e.from}`,
    CHILD_ATTACHED: (e) => `child ${e.to} attached`,
    CHILD_DETACHED: (e) => `child ${e.to} detached`,
    CHILD_SUSPECTED: (e) => `child ${e.to} is unresponsive`,
    CHILD_RECOVERED: (e) => `child ${e.to} recovered`,
    ROOT_CHANGED: (e) => `root is now ${e.to}`,
    TREE_IMPAIRED: (e) => `tree degraded by ${e.to}`,
    MISSED: () => "gap in the event log",
    RECEIVER_DEMOTED: (e) => `demoted slow receiver ${e.to}`,
    RECEIVER_BLOCKS: (e) => `blocked by slow receiver ${e.to}`,
    SUBSCRIBER_CUT: () => "disconnected a slow subscriber",
    DEMOTED_HERE: (e) => `demoted as a slow receiver by ${e.from}`,
    LIVE_REFUSED: () => "topic limit reached",
    CONTROL_LOST: () => "evicted from the cluster",
    CONTROL_RESTORED: () => "rejoined the cluster",
    GROUP_REBUILT: () => "group restarted",
    ROLLOUT_TAKEN_OVER: (e) => (e.from === e.to ? `${e.to} resumed its rollout` : `${e.to} took over a rollout from ${e.from}`),
    PARENT_CHANGED: (e) => {
        if (e.from && e.from === e.to) return `parent ${e.to} recovered`;
        if (!e.to) return e.from ? `parent ${e.from} → none, this node is the root` : "root of the tree";
        return `parent ${e.from ? `${e.from} → ` : ""}${e.to}`;
    },
};

const CAUSES = {
    JOINED: () => "",
    PARENT_LOST: (e) => (e.from === e.to ? "" : `${e.from} was lost`),
    BEACON_LOST: (e) => `no root heartbeat through ${e.from}`,
    CYCLE: (e) => `${e.from} was a descendant of this node`,
    CLOSER: () => "closer to the root",
    DISPLACED: (e) => `displaced from ${e.from} by another node`,
    EXCHANGED: () => "swapped positions with another member",
    PARENT_LEFT: (e) => `${e.from} left the group`,
    BETTER_ROOT: () => "the root changed",
};

/** What happened. */
export function happened(entry) {
    return KINDS[entry.kind]?.(entry) ?? [entry.kind, entry.from, entry.to].filter(Boolean).join(" ");
}

/** Why, without the codes that are there for programs; may be empty. */
export function because(entry) {
    const cause = entry.cause ? (CAUSES[entry.cause]?.(entry) ?? entry.cause) : "";
    const detail = entry.detail.replace(/#[0-9]{10,}|\b[A-Z]+(_[A-Z]+)+: /g, "");
    return [cause, detail].filter(Boolean).join(": ");
}
