// What the journal says, in words. Kinds and causes of later versions are shown as they are called.

const KINDS = {
    ORPHANED: (e) => `lost parent ${e.from}`,
    CHILD_ATTACHED: (e) => `child ${e.to} attached`,
    CHILD_DETACHED: (e) => `child ${e.to} detached`,
    CHILD_SUSPECTED: (e) => `child ${e.to} is silent`,
    CHILD_RECOVERED: (e) => `child ${e.to} is heard again`,
    ROOT_CHANGED: (e) => `root ${e.to}`,
    TREE_IMPAIRED: (e) => `the tree is worse than it could be because of ${e.to}`,
    MISSED: () => "entries missing here",
    RECEIVER_DEMOTED: (e) => `not waited for any more: ${e.to}`,
    RECEIVER_BLOCKS: (e) => `all wait for ${e.to}`,
    SUBSCRIBER_CUT: () => "subscriber disconnected, too slow",
    DEMOTED_HERE: (e) => `${e.from} waits for this node no more`,
    LIVE_REFUSED: () => "no room",
    CONTROL_LOST: () => "excluded from the cluster",
    CONTROL_RESTORED: () => "member of the cluster again",
    GROUP_REBUILT: () => "group built anew",
    PARENT_CHANGED: (e) => {
        if (e.from && e.from === e.to) return `parent ${e.to} heard again`;
        if (!e.to) return e.from ? `parent ${e.from} → none, this node is the root` : "root of the tree";
        return `parent ${e.from ? `${e.from} → ` : ""}${e.to}`;
    },
};

const CAUSES = {
    JOINED: () => "",
    PARENT_LOST: (e) => (e.from === e.to ? "" : `${e.from} was lost`),
    BEACON_LOST: (e) => `no word of the root came through ${e.from}`,
    CYCLE: (e) => `${e.from} was below this node`,
    CLOSER: () => "nearer to the root",
    DISPLACED: (e) => `${e.from} made room for another`,
    EXCHANGED: () => "changed places with another node",
    PARENT_LEFT: (e) => `${e.from} left the group`,
    BETTER_ROOT: () => "the tree has another root",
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
