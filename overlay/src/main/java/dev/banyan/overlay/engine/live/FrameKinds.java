package dev.banyan.overlay.engine.live;

import dev.banyan.overlay.engine.live.core.Departed;
import dev.banyan.overlay.engine.live.core.EndCause;
import dev.banyan.overlay.engine.live.core.LiveFrame;
import java.util.List;

/** The wire codes of each kind of {@link LiveFrame}, and of its enums and flags. An assigned code never changes its meaning. */
final class FrameKinds {
    static final int STREAM_ANNOUNCED = 1;
    static final int POSITIONS = 2;
    static final int GRANT = 3;
    static final int REVOKE = 4;
    static final int INTEREST = 5;
    static final int TOPIC_SYNCED = 6;
    static final int REPORT = 7;
    static final int FLOORS = 8;
    static final int EVICTED = 9;
    static final int ENDED = 10;
    static final int FORGET = 11;
    static final int IGNORED = 12;
    static final int RESUMED = 13;
    static final int DEMOTED = 14;
    static final int LEAVING = 15;
    static final int GRANT_AHEAD = 16;
    static final int AWAITED = 17;
    static final int PATTERN_SYNCED = 18;
    static final int PATTERN_REFUSED = 19;
    static final int HISTORY = 20;
    static final int RETAINED = 21;
    static final int FETCH = 22;
    static final int SUPPLY = 23;
    static final int UNAVAILABLE = 24;
    static final int COVERAGE = 25;
    static final int ABSENT = 26;
    static final int INTERRUPTED = 27;
    static final int DROPPED = 28;
    static final int ACKNOWLEDGED = 29;
    static final int LOST = 30;
    static final int REFUSED = 31;
    static final int LOG_START = 32;

    /** A flag in a subscriber count: at least one subscription has the policy {@code BLOCK}. */
    static final int FLAG_BLOCKING = 1;

    /** A flag in a subscriber count: the topic name is a wildcard pattern. */
    static final int FLAG_PATTERN = 2;

    /** The reasons why a node refuses a wildcard pattern, indexed by wire code. */
    static final List<LiveFrame.PatternRefused.Cause> REFUSAL_CAUSES =
            List.of(LiveFrame.PatternRefused.Cause.OLDER_VERSION, LiveFrame.PatternRefused.Cause.TOPIC_LIMIT);

    /** The causes of a stream's end, indexed by wire code. */
    static final List<EndCause> END_CAUSES = List.of(EndCause.CLOSED, EndCause.LOST);
    /** The causes of a departure, indexed by wire code. */
    static final List<Departed.Cause> DEPARTED_CAUSES =
            List.of(Departed.Cause.STRUCK, Departed.Cause.GONE, Departed.Cause.DEMOTED);

    /** A state in a membership record: the member is attached to its parent. */
    static final int ATTACHED = 0;
    /** A state in a membership record: the member's link to its parent has closed. */
    static final int DETACHED = 1;
    /** A state in a membership record: the member has left permanently. */
    static final int GONE = 2;

    private FrameKinds() {}

    /** Whether this version knows the kind. Also true for the unassigned code 0, which the decoder rejects. */
    static boolean isKnown(int kind) {
        return kind <= LOG_START;
    }
}
