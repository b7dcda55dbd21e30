// The one way in which the page polls. A feed knows how old its data is, and why it is not newer.

const USUAL_MILLIS = 3000;
const SURVEY_MILLIS_PER_MEMBER = 10;
/** A load that is slower than this does not count as normal, however slow the last one was. */
const LOAD_MILLIS_MAX = 8000;
const GRACE_MILLIS = 3000;
/** Parallel surveys. A browser has six connections to the node, and the check for its silence needs one. */
const SURVEYS_MAX = 2;

let active = [];
let onChange = () => {};
let groupSize = 0;

export function noteGroupSize(members) {
    groupSize = members;
}

/** The interval for requests that query all members. */
export function surveyMillis() {
    return Math.max(USUAL_MILLIS, groupSize * SURVEY_MILLIS_PER_MEMBER);
}

/** Calls an asynchronous function for each item, only a few at a time. */
export async function forEachSurvey(items, survey) {
    const queue = items.values();
    const work = async () => {
        for (const item of queue) await survey(item);
    };
    await Promise.all(Array.from({ length: SURVEYS_MAX }, work));
}

export class Feed {
    /** What the last successful load returned. */
    value = null;
    /** When that load began, in milliseconds since the epoch. */
    updatedAt = null;
    /** Why the last load failed; null if it did not. */
    error = null;
    #loadMillis = 0;
    #timer = 0;
    #isLoading = false;
    #isRequested = false;

    /** @param load returns a promise @param everyMillis returns the pause between loads */
    constructor(load, everyMillis = () => USUAL_MILLIS) {
        this.load = load;
        this.everyMillis = everyMillis;
    }

    /** Whether the data is older than regular polling explains. */
    get isStale() {
        const expectedMillis = this.everyMillis() + 2 * Math.min(this.#loadMillis, LOAD_MILLIS_MAX) + GRACE_MILLIS;
        return this.error !== null || (this.updatedAt !== null && Date.now() - this.updatedAt > expectedMillis);
    }

    /** Loads now, or after the running load, and then regularly while the feed is active and the page is visible. */
    async refresh() {
        clearTimeout(this.#timer);
        this.#isRequested = this.#isLoading;
        if (this.#isLoading || document.hidden || !active.includes(this)) return;
        this.#isLoading = true;
        const startedAt = Date.now();
        try {
            this.value = await this.load();
            this.updatedAt = startedAt;
            this.#loadMillis = Date.now() - startedAt;
            this.error = null;
        } catch (error) {
            this.error = error;
        }
        this.#isLoading = false;
        this.#timer = setTimeout(() => this.refresh(), this.#isRequested ? 0 : Math.min(this.everyMillis(), this.error ? USUAL_MILLIS : Infinity));
        onChange(this);
    }
}

/** Polls these feeds and no others. @param listener gets each feed that has loaded or failed */
export function activate(feeds, listener) {
    active = feeds;
    onChange = listener;
}

export function refreshAll() {
    for (const feed of active) feed.refresh();
}

document.addEventListener("visibilitychange", refreshAll);
