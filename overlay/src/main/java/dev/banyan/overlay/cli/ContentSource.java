package dev.banyan.overlay.cli;

import dev.banyan.overlay.FetchOptions;
import dev.banyan.overlay.origin.AddressRule;
import dev.banyan.overlay.origin.Origin;
import dev.banyan.overlay.origin.OriginContent;
import dev.banyan.overlay.origin.OriginException;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Who brings fetched content: a running node, or its server. */
interface ContentSource {
    /**
     * The content from a position on.
     *
     * @param bytes of the whole content; {@link OriginContent#UNKNOWN} if that is known at its end
     * @param from what a {@link dev.banyan.overlay.FetchedContent.From} says
     * @param version the same if it is a part of the same content
     */
    record Opened(InputStream body, long bytes, String from, String version) {}

    /**
     * Opens it.
     *
     * @throws IOException if that may succeed a moment later
     * @throws CommandFailedException if it cannot be had
     */
    Opened open(long position) throws IOException;

    /** Whether it does not answer any more, so that another source had better be asked. */
    boolean isGone();

    /** A running node brings it, from its group if that has it. */
    static ContentSource node(AdminClient client, URI uri, FetchOptions options) {
        return new ContentSource() {
            @Override
            public Opened open(long position) throws IOException {
                return client.fetch(uri, options, position);
            }

            @Override
            public boolean isGone() {
                return !client.answers();
            }
        };
    }

    /** This process asks the server. */
    static ContentSource direct(URI uri, FetchOptions options) {
        return new ContentSource() {
            private final Origin origin = new Origin(AddressRule.of(Set.of()));
            private @Nullable OriginContent content;

            @Override
            public boolean isGone() {
                return false;
            }

            @Override
            public Opened open(long position) throws IOException {
                try {
                    OriginContent known = content == null ? origin.look(uri, options) : content;
                    content = known;
                    if (position > 0 && known.representation().identity().isEmpty()) {
                        throw new CommandFailedException("it broke off after " + position
                                + " bytes, and the server does not tell whether it still has the same; repeat the"
                                + " command, which begins anew");
                    }
                    InputStream body = position == 0
                            ? origin.get(known.request()).body().orElseThrow()
                            : origin.open(known, position);
                    return new Opened(
                            body,
                            known.bytes(),
                            "ORIGIN",
                            known.representation().version().orElse(""));
                } catch (OriginException e) {
                    if (e.isPassing()) {
                        throw e;
                    }
                    throw new CommandFailedException(String.valueOf(e.getMessage()), e);
                }
            }
        };
    }
}
