package dev.banyan.overlay.deploy.image;

/**
 * A member's state in a push.
 *
 * @param detail the cause of a refusal, a failure or a wait; may be empty
 */
public record ImageState(Kind kind, String detail) {
    private static final int DETAIL_CHARS_MAX = 300;

    /** A push with several tags has the highest of their states. The names are part of the wire format and the admin API. */
    public enum Kind {
        /** Is not a target. */
        OTHER,
        /** Serves the image under its tag, or by digest if the query asks only for that. */
        READY,
        FETCHING,
        /** Lacks the record. */
        BEHIND,
        FAILED,
        /** Matches the selector, but its settings or its release do not let it serve the image. */
        REFUSED,
        /** Is in the group, but has not responded. */
        SILENT,
        /** Has recently failed or been cut off. */
        OFFLINE
    }

    public ImageState {
        detail =
                detail.substring(0, Math.min(detail.length(), DETAIL_CHARS_MAX)).replaceAll("\\p{Cc}", " ");
    }

    static ImageState of(Kind kind) {
        return new ImageState(kind, "");
    }
}
