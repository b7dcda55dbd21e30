package dev.banyan.server.access;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/** Turns credentials into a {@link Caller}. Thread-safe; each call reads one small file. */
public final class Authenticator {
    private final AccessDirectory directory;
    private final InstantSource clock;

    public Authenticator(AccessDirectory directory, InstantSource clock) {
        this.directory = directory;
        this.clock = clock;
    }

    /**
     * Returns the holder of an access token.
     *
     * @throws UnauthenticatedException if it is invalid or has expired
     */
    public Caller authenticate(String presented) {
        AccessToken token;
        try {
            token = AccessToken.parse(presented);
        } catch (IllegalArgumentException e) {
            throw new UnauthenticatedException(null, String.valueOf(e.getMessage()));
        }
        String secret = token.secret()
                .orElseThrow(() -> new UnauthenticatedException(
                        token.grant(), "this token has no secret; exchange an OIDC ID token for a session first"));
        return unexpired(Caller.of(grant(token.grant())
                .filter(grant -> grant.hasSecret(secret))
                .orElseThrow(() -> removed(token.grant()))));
    }

    private Caller unexpired(Caller caller) {
        if (caller.expiresMillis() != 0 && clock.millis() >= caller.expiresMillis()) {
            throw new UnauthenticatedException(
                    caller.grant().name(),
                    "the token of the grant '" + caller.grant().name() + "' expired at "
                            + Instant.ofEpochMilli(caller.expiresMillis()).truncatedTo(ChronoUnit.SECONDS)
                            + "; obtain a new one");
        }
        return caller;
    }

    private static UnauthenticatedException removed(String grant) {
        return new UnauthenticatedException(
                grant,
                "the token is not valid on this node: its grant '" + grant
                        + "' was removed or replaced; ask for a new token from 'banyan access create'");
    }

    private Optional<Grant> grant(String name) {
        try {
            return directory.grant(name);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
