package dev.banyan.overlay.files.release.receive;

import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.files.release.core.VersionId;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Describes a version of a directory that a release or rollback is about to make current, or has found to be current already.
 *
 * @param target the path in the receive directory that links to the current version
 * @param files the version's root directory; a copy that has just arrived is moved after the listener is called
 * @param version the version ID, as 64 hexadecimal digits
 * @param senders in a rollback, the senders of this version and of the version that it replaces
 * @param damage in a rollback, how the copy differs from what was sent
 */
public record Activation(
        Path target, Path files, String version, Change change, List<String> senders, Optional<String> damage) {
    public enum Change {
        /** The target links to another copy from now on. */
        SWITCH,
        /** The target already links to this copy. */
        NONE,
        /** The transfer took effect here earlier, so it counts as successful even if it cannot be stored again. */
        REPEAT
    }

    /** Called before a version is activated, even if the link stays the same. May block; on the disk pool. */
    @FunctionalInterface
    public interface Listener {
        /** Throws to prevent the change. */
        void activating(Activation activation) throws StoreException;

        /** Called before a copy is stored without becoming current. Throws to prevent that. */
        default void storing(VersionId version) throws StoreException {}
    }
}
