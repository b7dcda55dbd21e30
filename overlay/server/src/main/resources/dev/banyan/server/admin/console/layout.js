// Where the members of a tree stand. Wide: a column per depth, a row per leaf. Narrow: an outline, a row per member.

export const ROW = 38;
const DOT = 12;
const LINK = 146;
const GAP = 26;
const INDENT = 16;
export const NAME_MAX = 190;
const LEAST_ROWS = 14;
/** Deeper than any tree. */
const ALL = 64;

/** Members that are shown as a strip of squares below the last one that has a row. */
function hidden(member) {
    const found = [];
    const visit = (m) =>
        m.children.forEach((child) => {
            found.push(child);
            visit(child);
        });
    visit(member);
    return found;
}

/** Rows that it takes to show all to that depth. */
function rows(roots, depth, narrow) {
    let count = 0;
    const visit = (member, d) => {
        if (narrow || d === depth || member.children.length === 0) count++;
        if (d < depth) member.children.forEach((child) => visit(child, d + 1));
    };
    roots.forEach((root) => visit(root, 0));
    return count;
}

/** The depth to which a tree fits. One that is shown stays until it is much too deep or not deep enough: the picture must not jump. */
export function fittingDepth(roots, height, narrow, present) {
    const room = Math.max(LEAST_ROWS, Math.floor(height / ROW) - 1);
    const needs = (depth) => rows(roots, depth, narrow);
    if (needs(ALL) <= room * (present === ALL ? 1.4 : 1)) return ALL;
    if (present > 0 && present < ALL && needs(present) <= room * 1.4 && needs(present + 1) > room * 0.8) return present;
    let depth = 1;
    while (needs(depth + 1) <= room) depth++;
    return depth;
}

/**
 * @param roots members with their children
 * @param isOpen whether the children of a member have rows
 * @param nameWidth of a member in pixels
 * @return places by name, with their size as a whole
 */
export function place(roots, isOpen, nameWidth, narrow) {
    const top = d3.hierarchy({ children: roots }, (m) => (m.name === undefined || isOpen(m) ? m.children : null));
    const places = new Map();
    const columns = [];
    if (narrow) {
        let row = 0;
        top.eachBefore((n) => {
            if (n.depth > 0) n.x = row++ * ROW;
        });
    } else {
        d3.cluster().nodeSize([ROW, 1]).separation(() => 1)(top);
    }
    const all = top.descendants().slice(1);
    const least = Math.min(...all.map((n) => n.x));
    all.forEach((n) => {
        const d = n.depth - 1;
        columns[d] = Math.max(columns[d] ?? 0, nameWidth(n.data));
    });
    const lefts = [];
    columns.forEach((width, d) => {
        lefts[d] = d === 0 ? 8 : lefts[d - 1] + DOT + columns[d - 1] + GAP + LINK;
    });
    let right = 0;
    all.forEach((n) => {
        const d = n.depth - 1;
        const isShut = n.data.children.length > 0 && !n.children;
        const x = narrow ? 10 + d * INDENT : lefts[d];
        places.set(n.data.name, {
            member: n.data,
            parent: d === 0 ? null : n.parent.data.name,
            depth: d,
            x,
            y: n.x - least + ROW / 2 + 8,
            stem: narrow ? x : x + DOT + columns[d] + GAP / 2,
            open: Boolean(n.children),
            hidden: isShut ? hidden(n.data) : [],
        });
        right = Math.max(right, x + DOT + columns[d] + (isShut ? 260 : 60));
    });
    const height = all.length ? Math.max(...all.map((n) => n.x)) - least + ROW + 16 : 0;
    return { places, width: right, height };
}
