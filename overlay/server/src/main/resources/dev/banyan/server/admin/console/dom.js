// Elements of the page. Whatever comes from a node is put in as text, never as markup.

export const at = (id) => document.getElementById(id);

/** An element with properties and children; a child may be a text, an element or null. */
export function h(tag, properties = {}, ...children) {
    const element = document.createElement(tag);
    for (const [name, value] of Object.entries(properties)) {
        if (name in element) element[name] = value;
        else element.setAttribute(name, value);
    }
    element.append(...children.flat().filter((child) => child != null));
    return element;
}

/** An SVG element with attributes and children. */
export function svg(name, attributes, ...children) {
    const element = document.createElementNS("http://www.w3.org/2000/svg", name);
    for (const [key, value] of Object.entries(attributes)) element.setAttribute(key, value);
    element.append(...children);
    return element;
}

/** Sets a text only if it changes, so that what somebody has marked stays marked. */
export function say(element, text) {
    if (element.textContent !== text) element.textContent = text;
}

/**
 * Brings the children of an element in line with a list. Elements stay as long as their keys do, and with them focus and scrolling.
 *
 * @param create makes an element for an item
 * @param update brings it up to date; also called for new ones
 */
export function list(parent, items, key, create, update) {
    const old = new Map([...parent.children].map((element) => [element.dataset.key, element]));
    let at = parent.firstElementChild;
    for (const item of items) {
        const name = String(key(item));
        let element = old.get(name);
        old.delete(name);
        if (!element) {
            element = create(item);
            element.dataset.key = name;
        }
        update(element, item);
        if (element === at) at = at.nextElementSibling;
        else parent.insertBefore(element, at);
    }
    old.forEach((element) => element.remove());
}

/** A table whose rows are kept as {@link list} does; a cell is a text or a list with a text and a class. */
export class Table {
    constructor(headings) {
        this.body = h("tbody");
        this.element = h(
            "table",
            { hidden: true },
            h("thead", {}, h("tr", {}, headings.map(([text, className]) => h("th", { className: className ?? "", scope: "col" }, text)))),
            this.body,
        );
    }

    rows(items, key, cells) {
        this.element.hidden = items.length === 0;
        list(
            this.body,
            items,
            key,
            (item) => h("tr", {}, cells(item).map(() => h("td"))),
            (row, item) =>
                cells(item).forEach((cell, i) => {
                    const [text, className] = Array.isArray(cell) ? cell : [cell, ""];
                    say(row.children[i], text);
                    row.children[i].className = className;
                }),
        );
    }
}
