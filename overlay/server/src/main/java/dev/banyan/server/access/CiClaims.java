package dev.banyan.server.access;

import com.nimbusds.jwt.JWTClaimsSet;
import java.net.URI;
import java.util.Objects;
import java.util.Optional;

/** Extracts a caller's identity and CI job from the claims of a verified ID token of GitHub Actions, GitLab CI or another issuer. */
final class CiClaims {
    private CiClaims() {}

    /** Returns the claim {@code sub}, followed by the user who started the job, if known. */
    static String subject(JWTClaimsSet claims) {
        return Objects.requireNonNullElse(claims.getSubject(), "")
                + text(claims, "actor")
                        .or(() -> text(claims, "user_login"))
                        .map(user -> " (" + user + ")")
                        .orElse("");
    }

    /** Returns the URL of the job; empty if the claims do not identify one. */
    static String job(JWTClaimsSet claims) {
        return gitHubRunUrl(claims).or(() -> gitLabJobUrl(claims)).orElse("");
    }

    private static Optional<String> gitHubRunUrl(JWTClaimsSet claims) {
        String host = URI.create(claims.getIssuer()).getHost();
        String server = host.equals("token.actions.githubusercontent.com")
                ? "github.com"
                : host.replaceFirst("^token\\.actions\\.", "");
        return text(claims, "repository")
                .flatMap(repository -> text(claims, "run_id")
                        .map(run -> "https://" + server + "/" + repository + "/actions/runs/" + run
                                + text(claims, "run_attempt")
                                        .filter(attempt -> !attempt.equals("1"))
                                        .map(attempt -> "/attempts/" + attempt)
                                        .orElse("")));
    }

    private static Optional<String> gitLabJobUrl(JWTClaimsSet claims) {
        return text(claims, "job_project_path")
                .or(() -> text(claims, "project_path"))
                .flatMap(project -> text(claims, "job_id")
                        .map(job -> claims.getIssuer().replaceFirst("/$", "") + "/" + project + "/-/jobs/" + job));
    }

    private static Optional<String> text(JWTClaimsSet claims, String name) {
        return Optional.ofNullable(claims.getClaim(name)).map(Object::toString);
    }
}
