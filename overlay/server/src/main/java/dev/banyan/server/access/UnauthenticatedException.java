package dev.banyan.server.access;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The credentials of a request are missing or invalid. The message is for the client, and contains no secret. */
public final class UnauthenticatedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final @Nullable String grant;

    /** @param grant the name of the {@link Grant} that the client claims, if any */
    public UnauthenticatedException(@Nullable String grant, String message) {
        super(message, null, false, false);
        this.grant = grant;
    }

    /** Returns the name of the grant that the client claims, which need not exist. */
    public Optional<String> grant() {
        return Optional.ofNullable(grant);
    }
}
