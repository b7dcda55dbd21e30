package dev.banyan.overlay.net.link.frame;

/**
 * Numbers of frame types. The link layer owns 0 to 15; higher layers define the meaning of the rest. "Bounded by" names
 * the limit on a frame's length.
 */
public final class FrameTypes {
    /** Dialler to acceptor, first frame: {@code Hello}. */
    public static final int HELLO = 0;
    /** Acceptor to dialler: the link is open. */
    public static final int WELCOME = 1;
    /** Acceptor to dialler: the link is refused. Carries a reason, a text and other nodes to try. */
    public static final int REFUSED = 2;
    /** Requests a PONG that echoes its 8-byte payload. */
    public static final int PING = 3;
    /** Answers a PING. Also sent unsolicited, with a reserved payload, as a keep-alive or status report. */
    public static final int PONG = 4;
    /** The last frame of a graceful close. Carries the code of the {@link LinkReason} and a text. */
    public static final int BYE = 5;

    /** A message of the {@code SideChannel}; bounded by {@code control-frame-limit}. */
    public static final int SIDE = 6;

    /** First type of the control frames on all links other than bulk links; bounded by {@code control-frame-limit}. */
    public static final int TREE_FIRST = 16;
    /** Last type of the control frames on all links other than bulk links. */
    public static final int TREE_LAST = 23;
    /** First type of the frames that carry live stream data on tree links; bounded by {@code streamFrameLimit}. */
    public static final int STREAM_FIRST = 24;
    /** Last type of the frames that carry live stream data on tree links. */
    public static final int STREAM_LAST = 31;
    /** First type of the control frames on bulk links. Their length is bounded by {@code control-frame-limit}. */
    public static final int BULK_CONTROL_FIRST = 32;
    /** Last type of the control frames on bulk links. */
    public static final int BULK_CONTROL_LAST = 47;
    /** First type of the frames that carry chunks on bulk links; bounded by {@code CHUNK_FRAME_LIMIT}. */
    public static final int BULK_CHUNK_FIRST = 48;
    /** Last type of the frames that carry chunks on bulk links. */
    public static final int BULK_CHUNK_LAST = 55;

    private FrameTypes() {}
}
