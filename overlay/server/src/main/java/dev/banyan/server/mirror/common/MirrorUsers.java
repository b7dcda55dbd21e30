package dev.banyan.server.mirror.common;

import dev.banyan.overlay.base.platform.ProcFiles;
import dev.banyan.server.http.HttpExchange;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Pattern;

/**
 * Decides which local users may read content that the mirror serves without an origin checking their credentials. Root
 * and the node's user always may, because they can read that content on disk. All methods block.
 *
 * @param listed {@code banyan.mirror.users}: names, user IDs, or {@code *} for all
 */
public record MirrorUsers(List<String> listed) {
    /** Root, and the effective user of this process. */
    private static final List<String> ALWAYS_ALLOWED = List.of(
            "0",
            ProcFiles.read("self/status")
                    .flatMap(status -> Pattern.compile("(?m)^Uid:\\s+\\d+\\s+(\\d+)")
                            .matcher(status)
                            .results()
                            .findFirst())
                    .map(found -> found.group(1))
                    .orElse("0"));

    /**
     * Returns the reason for refusing the client, or empty if it is allowed.
     *
     * @param subject the first words of the returned reason, including the verb, such as "pushed images are"
     */
    public Optional<String> refusal(HttpExchange exchange, String subject) {
        return listed.contains("*") ? Optional.empty() : refusal(exchange.clientUid(), subject);
    }

    Optional<String> refusal(OptionalInt clientUid, String subject) {
        String rule = subject + " served only to root, the node's user and the users in banyan.mirror.users";
        if (clientUid.isEmpty()) {
            return Optional.of(
                    rule
                            + ", but this system does not report the client's user; set banyan.mirror.users = [\"*\"] to allow all local users");
        }
        String uid = Integer.toUnsignedString(clientUid.getAsInt());
        return ALWAYS_ALLOWED.contains(uid) || listed.stream().anyMatch(user -> hasUid(user, uid))
                ? Optional.empty()
                : Optional.of(rule + "; add the user " + uid + " there, and restart the node");
    }

    /** Whether a name or user ID denotes {@code uid}. Not cached: an account may be created after start-up. */
    private static boolean hasUid(String user, String uid) {
        UserPrincipalLookupService accounts = FileSystems.getDefault().getUserPrincipalLookupService();
        try {
            return user.equals(uid) || accounts.lookupPrincipalByName(user).equals(accounts.lookupPrincipalByName(uid));
        } catch (IOException unknown) {
            return false;
        }
    }
}
