package dev.banyan.server.access;

/** The keys of an OIDC issuer cannot be obtained, so an ID token can be neither accepted nor refused. */
public final class IssuerUnavailableException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** The cause is for the node's log, not for the client, because it may reveal details of the node's network. */
    IssuerUnavailableException(Throwable cause) {
        super("the node cannot obtain the keys of the OIDC issuer; check the node's log, or retry later", cause);
    }
}
