package dev.banyan.overlay.deploy.image;

/**
 * A member's progress with one image push, as reported in a survey.
 *
 * @param detail the cause of a refusal, a failure or a wait; may be empty
 */
public record ImageState(Kind kind, String detail) {
    private static final int DETAIL_CHARS_MAX = 300;

    /**
     * The member's state. If the images of one push are in different states, the state that is declared last here
     * applies. The names are part of the wire format and the admin API.
     */
    public enum Kind {
        /** Does not match the selector, or is the author or not set up for images and refuses a push to all. */
        OTHER,
        /** Serves the image under its tag, or by digest if the query does not require the tag. */
        READY,
        FETCHING,
        /** Has not received the record of the push. */
        BEHIND,
        FAILED,
        /** Matches the selector, but does not follow the author, or has no receive directory or registry mirror. */
        REFUSED,
        /** Is in the group, but has not responded. */
        SILENT,
        /** Has recently stopped, crashed or been cut off. */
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
