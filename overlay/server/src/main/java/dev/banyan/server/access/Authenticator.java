package dev.banyan.server.access;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Authenticates remote clients by the tokens of their {@link Grant}s. Thread-safe; a call reads one small file. */
public final class Authenticator {
    /** Equals the time limit of a job on a GitHub-hosted runner. */
    static final Duration SESSION_LIFETIME = Duration.ofHours(6);

    private final AccessDirectory directory;
    private final InstantSource clock;
    private final SessionTokens sessions;
    private final IdTokens idTokens;

    /** A session that was opened with an OIDC ID token. The client presents {@code token} in its further requests. */
    public record Session(Caller caller, String token) {
        @Override
        public String toString() {
            return "a session of " + caller.subject();
        }
    }

    /** Reads or creates the key that signs session tokens. Blocks. */
    public Authenticator(AccessDirectory directory, IssuerKeys keys, InstantSource clock) throws IOException {
        this.sessions = new SessionTokens(directory.sessionKey());
        this.idTokens = new IdTokens(keys, clock);
        this.directory = directory;
        this.clock = clock;
    }

    /**
     * Returns the caller that an access token or a session token identifies.
     *
     * @throws UnauthenticatedException if the token is invalid or has expired
     */
    public Caller authenticate(String presented) {
        if (SessionTokens.isSession(presented)) {
            SessionTokens.Content session = sessions.verify(presented);
            return requireUnexpired(new Caller(
                    grant(session.grant(), session.grantId()),
                    session.subject(),
                    session.job(),
                    session.expiresMillis()));
        }
        AccessToken token;
        try {
            token = AccessToken.parse(presented);
        } catch (IllegalArgumentException e) {
            throw new UnauthenticatedException(null, String.valueOf(e.getMessage()));
        }
        String secret = token.secret()
                .orElseThrow(() -> new UnauthenticatedException(
                        token.grant(), "this token has no secret; exchange an OIDC ID token for a session first"));
        return requireUnexpired(Caller.of(grant(token.grant())
                .filter(grant -> grant.hasSecret(secret))
                .orElseThrow(() -> invalidTokenError(token.grant()))));
    }

    /**
     * Exchanges an ID token for a session, which survives restarts of the node. The stage may fail with an {@link
     * UnauthenticatedException}, or with an {@link IssuerUnavailableException}.
     */
    public CompletionStage<Session> openSession(String grantName, String jwt) {
        return CompletableFuture.completedStage(grantName).thenCompose(_ -> {
            Grant grant = grant(grantName)
                    .filter(found -> found.oidc() != null)
                    .orElseThrow(() -> invalidTokenError(grantName));
            requireUnexpired(Caller.of(grant));
            return idTokens.verify(grant, jwt).thenApply(claims -> {
                long sessionEndMillis = clock.millis() + SESSION_LIFETIME.toMillis();
                Caller caller = new Caller(
                        grant,
                        PlainText.of(grantName + ":" + CiClaims.subject(claims)),
                        PlainText.of(CiClaims.job(claims)),
                        grant.expiresMillis() == 0
                                ? sessionEndMillis
                                : Math.min(sessionEndMillis, grant.expiresMillis()));
                return new Session(caller, sessions.sign(caller));
            });
        });
    }

    /** Throws {@link UnauthenticatedException} if the caller has expired, or its grant was removed or replaced. */
    public Caller revalidate(Caller caller) {
        grant(caller.grant().name(), caller.grant().id());
        return requireUnexpired(caller);
    }

    /** Throws an {@link UnauthenticatedException} if the grant with this ID has been removed or replaced. */
    private Grant grant(String name, String id) {
        return grant(name).filter(grant -> grant.id().equals(id)).orElseThrow(() -> invalidTokenError(name));
    }

    private Caller requireUnexpired(Caller caller) {
        if (caller.expiresMillis() != 0 && clock.millis() >= caller.expiresMillis()) {
            throw new UnauthenticatedException(
                    caller.grant().name(),
                    "the token of the grant '" + caller.grant().name() + "' expired at "
                            + Instant.ofEpochMilli(caller.expiresMillis()).truncatedTo(ChronoUnit.SECONDS)
                            + "; obtain a new one");
        }
        return caller;
    }

    private static UnauthenticatedException invalidTokenError(String grant) {
        return new UnauthenticatedException(
                grant,
                "the token is not valid on this node: its grant '" + PlainText.of(grant)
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
