package dev.banyan.server.admin.request;

import java.util.Optional;

/** The request bodies about console logins and OIDC sessions. */
public final class LoginBodies {
    private LoginBodies() {}

    /** The body of {@code POST /v1/console}. */
    @RequestBody(usage = "send {}, or {\"readOnly\": true} for a read-only console", optional = true)
    public record ConsoleCodeRequest(Optional<Boolean> readOnly) {}

    /** The body with which a browser exchanges a login code for a console session. */
    @RequestBody(usage = "send {\"code\": \"...\"} with the part after # in the URL that 'banyan console' prints")
    public record ConsoleLoginRequest(String code) {}

    /** The body of {@code POST /v1/sessions} on the remote port. */
    @RequestBody(usage = "send {\"grant\": \"ci\", \"jwt\": \"the OIDC ID token\"}")
    public record SessionRequest(String grant, String jwt) {
        /** Omits the token. */
        @Override
        public String toString() {
            return "a session request for " + grant;
        }
    }
}
