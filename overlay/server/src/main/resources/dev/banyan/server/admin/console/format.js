// How figures look; the same units and digits as on the command line.

const BYTES = ["bytes", "kB", "MB", "GB", "TB"];

export function bytes(amount) {
    if (amount < 1000) return `${Math.round(amount)} bytes`;
    let value = amount / 1000;
    let unit = 1;
    while (value >= 1000 && unit < BYTES.length - 1) {
        value /= 1000;
        unit++;
    }
    return `${value.toFixed(1)} ${BYTES[unit]}`;
}

/** @param perSecond bytes; nothing for what is too little to matter */
export function rate(perSecond) {
    return perSecond < 1000 ? "" : `${bytes(perSecond)}/s`;
}

export function bitRate(bitsPerSecond) {
    return bytes(bitsPerSecond).replace("bytes", "bit").replace("B", "bit") + "/s";
}

export function millis(value) {
    return `${value.toFixed(value < 10 ? 1 : 0)} ms`;
}

/** The two largest units of a time. */
export function longTime(seconds) {
    const s = Math.floor(seconds);
    if (s < 60) return `${seconds.toFixed(1)} s`;
    if (s < 3600) return `${Math.floor(s / 60)} min ${s % 60} s`;
    if (s < 86400) return `${Math.floor(s / 3600)} h ${Math.floor((s % 3600) / 60)} min`;
    return `${Math.floor(s / 86400)} d ${Math.floor((s % 86400) / 3600)} h`;
}

/** Only the whole is 100 %. */
export function share(part, whole) {
    return `${part >= whole ? 100 : Math.floor((part * 100) / whole)} %`;
}

export function count(number, one, many) {
    return `${number.toLocaleString("en")} ${number === 1 ? one : many}`;
}

const VERSION_DIGITS = 12;

export function version(id) {
    return id.slice(0, VERSION_DIGITS) || "none";
}

/** A constant of the API, such as ROLLING_OUT, in words. */
export function word(constant) {
    return constant.toLowerCase().replaceAll("_", " ");
}

/** Orders names so that web-2 precedes web-10. */
export const compareNames = new Intl.Collator("en", { numeric: true }).compare;

const NAMES_MAX = 20;

/** Lists the first names and counts the others, as in "a, b and 3 more". */
export function names(all) {
    const more = all.length - NAMES_MAX;
    return all.slice(0, NAMES_MAX).join(", ") + (more > 0 ? ` and ${more} more` : "");
}

/** By the clock on the wall, with the date unless it is today. */
export function time(instant) {
    const at = new Date(instant);
    if (Number.isNaN(at.getTime())) return instant;
    const two = (n) => String(n).padStart(2, "0");
    const clock = `${two(at.getHours())}:${two(at.getMinutes())}:${two(at.getSeconds())}`;
    const today = at.toDateString() === new Date().toDateString();
    return today ? clock : `${at.getFullYear()}-${two(at.getMonth() + 1)}-${two(at.getDate())} ${clock}`;
}
