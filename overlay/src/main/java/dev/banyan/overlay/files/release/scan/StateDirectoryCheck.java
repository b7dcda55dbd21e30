package dev.banyan.overlay.files.release.scan;

import dev.banyan.overlay.engine.bulk.disk.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Keeps the state of a node out of transfers. A state directory is recognized by its files, not by its configured path,
 * so that the check also works in a remote client and for other nodes on the same machine.
 */
final class StateDirectoryCheck {
    /**
     * The entries of a state directory that must not be sent. Other entries may be sent: they can be an application's
     * files, a receive directory or cached downloads.
     */
    private static final Set<String> PRIVATE_ENTRIES =
            Set.of("identity", "issuer", "access", "admin.token", "records", "topics");

    private StateDirectoryCheck() {}

    /** Whether a node has used this directory for its state, or has been set up to use it. */
    static boolean isStateDirectory(Path directory) {
        return Stream.of("lock.jvm", "identity/key.pem", "issuer/issuer.key")
                .anyMatch(marker -> Files.exists(directory.resolve(marker), LinkOption.NOFOLLOW_LINKS));
    }

    /** Fails if the path leads to a node's keys, tokens or stored messages. */
    static void requireNotPrivateState(Path path) throws IOException {
        for (Path at = path.toRealPath(); at.getParent() != null; at = at.getParent()) {
            if (PRIVATE_ENTRIES.contains(String.valueOf(at.getFileName())) && isStateDirectory(at.getParent())) {
                throw refusal(path, "it is part of " + at.getParent() + ",", "");
            }
        }
    }

    /** @param relation how {@code sent} relates to the state directory, such as "it is part of DIR," */
    static StoreException refusal(Path sent, String relation, String advice) {
        return new StoreException(
                StoreException.Kind.IO,
                "cannot send " + sent + ": " + relation + " the state directory of a node, which holds its keys"
                        + " and is never sent; check the path" + advice);
    }
}
