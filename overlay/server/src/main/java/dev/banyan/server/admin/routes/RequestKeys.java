package dev.banyan.server.admin.routes;

import dev.banyan.overlay.base.BoundedMap;
import dev.banyan.overlay.base.digest.Sha256;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.model.StatusCodes;

/** Binds each idempotency key to the first remote command that uses it, so that no other command gets its result. Thread-safe. */
final class RequestKeys {
    /** Beyond this many, the oldest key is forgotten. */
    private static final int KEYS_MAX = 4096;

    /** A key's latest use. The body's digest identifies a repetition even after the upload that it names is deleted. */
    private record Use(String bodyDigest, String commandDigest) {}

    private final Map<String, Use> uses = new BoundedMap<>(KEYS_MAX);

    /**
     * Returns the key under which the command takes effect once. The key includes a digest of the command, so that
     * a different command is not mistaken for a repetition, even after a restart.
     *
     * @param scope the caller, the target of the request and the idempotency key
     * @param command the command in canonical form, the same for all repetitions even if they name different uploads; must not block
     * @throws RefusedException if the key has been used for another command
     */
    synchronized String bind(List<String> scope, byte[] body, Supplier<String> command) {
        String key = Sha256.hex(String.join("\n", scope));
        String bodyDigest = Sha256.hex(body);
        Use earlier = uses.get(key);
        Use use = earlier != null && earlier.bodyDigest.equals(bodyDigest)
                ? earlier
                : new Use(bodyDigest, Sha256.hex(command.get()));
        if (earlier != null && !earlier.commandDigest.equals(use.commandDigest)) {
            throw new RefusedException(
                    StatusCodes.UNPROCESSABLE_CONTENT,
                    "this Idempotency-Key was used for a request with other content or options; use a new key");
        }
        uses.put(key, use);
        return key + use.commandDigest;
    }
}
