package dev.banyan.overlay.net.link.frame;

/** The frame types that a decoder accepts in the current phase of a link, and their maximum lengths. Immutable. */
public final class FrameRules {
    /** Longest HELLO and WELCOME payload in bytes. */
    public static final int HELLO_LIMIT = 4096;
    /** Longest enrolment request in bytes. */
    public static final int ENROLMENT_LIMIT = 16_384;

    /** Longest REFUSED payload in bytes. */
    public static final int REFUSED_LIMIT = 16_384;
    /** Length of PING and PONG payloads in bytes. */
    public static final int PING_BYTES = 8;
    /** Longest BYE payload in bytes. */
    static final int BYE_LIMIT = 2048;
    /** Returned by {@link #receiveLimit} for a type that is not allowed. */
    public static final int NOT_ALLOWED = -1;

    /** Advice for the operator when only one end uses TLS. */
    public static final String TLS_ADVICE =
            "set banyan.security.certificate, key and trusted on all nodes of the cluster or on none";

    /** The first two bytes of a TLS handshake or alert record: its content type and major version. */
    private static final int TLS_HANDSHAKE = 0x1603;

    private static final int TLS_ALERT = 0x1503;

    /** The configured payload limits of an open link. */
    public interface Limits {
        /** Longest payload of a control frame in bytes. */
        int controlFrameLimit();

        /** Longest payload of a data frame in bytes, on a bulk link or on any other. */
        int dataFrameLimit(boolean bulk);
    }

    private enum Phase {
        HELLO,
        NOTHING,
        ANSWER,
        OPEN
    }

    /** The rules for a newly accepted connection, which allow one HELLO. */
    public static final FrameRules AWAIT_HELLO = new FrameRules(Phase.HELLO, false, HELLO_LIMIT, 0);

    /** The rules for a connection to the {@code EnrolmentPort}, which allow one certificate request. */
    public static final FrameRules AWAIT_ENROLMENT = new FrameRules(Phase.HELLO, false, ENROLMENT_LIMIT, 0);
    /** The rules that allow no frame: while the acceptor decides how to answer a HELLO, and after a REFUSED or BYE. */
    static final FrameRules NOTHING = new FrameRules(Phase.NOTHING, false, 0, 0);

    private final Phase phase;
    private final boolean bulk;
    private final int controlLimit;
    private final int dataLimit;

    private FrameRules(Phase phase, boolean bulk, int controlLimit, int dataLimit) {
        this.phase = phase;
        this.bulk = bulk;
        this.controlLimit = controlLimit;
        this.dataLimit = dataLimit;
    }

    /** Returns the dialler's rules for the response to its hello, which allow one WELCOME or REFUSED. */
    public static FrameRules awaitAnswer(LinkKind kind, Limits limits) {
        return rules(Phase.ANSWER, kind, limits);
    }

    /** Returns the rules for an open link of this kind. */
    public static FrameRules open(LinkKind kind, Limits limits) {
        return rules(Phase.OPEN, kind, limits);
    }

    private static FrameRules rules(Phase phase, LinkKind kind, Limits limits) {
        boolean bulk = kind instanceof LinkKind.Bulk;
        return new FrameRules(phase, bulk, limits.controlFrameLimit(), limits.dataFrameLimit(bulk));
    }

    /** Longest payload in bytes of a frame of this type, or {@link #NOT_ALLOWED}. */
    int receiveLimit(int type) {
        return switch (phase) {
            case HELLO -> type == FrameTypes.HELLO ? controlLimit : NOT_ALLOWED;
            case NOTHING -> NOT_ALLOWED;
            case ANSWER ->
                type == FrameTypes.WELCOME ? HELLO_LIMIT : type == FrameTypes.REFUSED ? REFUSED_LIMIT : NOT_ALLOWED;
            case OPEN -> openLimit(type);
        };
    }

    private int openLimit(int type) {
        if (type == FrameTypes.PING || type == FrameTypes.PONG) {
            return PING_BYTES;
        }
        if (type == FrameTypes.BYE) {
            return BYE_LIMIT;
        }
        return higherLayerLimit(type);
    }

    /** Longest payload in bytes that a higher layer may send with this type, or {@link #NOT_ALLOWED}. */
    public int higherLayerLimit(int type) {
        if (bulk) {
            if (type >= FrameTypes.BULK_CONTROL_FIRST && type <= FrameTypes.BULK_CONTROL_LAST) {
                return controlLimit;
            }
            return type >= FrameTypes.BULK_CHUNK_FIRST && type <= FrameTypes.BULK_CHUNK_LAST ? dataLimit : NOT_ALLOWED;
        }
        if (type == FrameTypes.SIDE || (type >= FrameTypes.TREE_FIRST && type <= FrameTypes.TREE_LAST)) {
            return controlLimit;
        }
        return type >= FrameTypes.STREAM_FIRST && type <= FrameTypes.STREAM_LAST ? dataLimit : NOT_ALLOWED;
    }

    /** Returns the rules that apply after a frame of this type. They apply even to frames that arrived in the same read. */
    FrameRules after(int type) {
        return switch (phase) {
            case HELLO -> NOTHING;
            case ANSWER ->
                type == FrameTypes.WELCOME ? new FrameRules(Phase.OPEN, bulk, controlLimit, dataLimit) : NOTHING;
            case NOTHING, OPEN -> type == FrameTypes.BYE ? NOTHING : this;
        };
    }

    /** Returns the reason for rejecting a frame. Recognises TLS and HTTP by the first bytes of a connection. */
    LinkReason rejectionReason(int lengthField, int type) {
        int firstTwoBytes = lengthField >>> 16;
        if ((phase == Phase.HELLO || phase == Phase.ANSWER)
                && (firstTwoBytes == TLS_HANDSHAKE || firstTwoBytes == TLS_ALERT)) {
            return LinkReason.TLS_REQUEST;
        }
        if (phase == Phase.HELLO) {
            if (HttpHint.isRequest(lengthField)) {
                return LinkReason.HTTP_REQUEST;
            }
            if (type != FrameTypes.HELLO) {
                return LinkReason.NOT_BANYAN;
            }
        }
        return receiveLimit(type) == NOT_ALLOWED ? LinkReason.UNEXPECTED_TYPE : LinkReason.OVERSIZED_FRAME;
    }
}
