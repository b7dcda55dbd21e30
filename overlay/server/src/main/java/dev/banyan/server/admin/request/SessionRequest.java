package dev.banyan.server.admin.request;

/** The body of {@code POST /v1/sessions} on the remote port. */
@RequestBody(usage = "send {\"grant\": \"ci\", \"jwt\": \"the OIDC ID token\"}")
public record SessionRequest(String grant, String jwt) {
    /** Omits the token. */
    @Override
    public String toString() {
        return "a session request for " + grant;
    }
}
