package dev.banyan.overlay.engine.bulk.disk;

import dev.banyan.overlay.base.platform.AtomicRenamer;
import dev.banyan.overlay.base.storage.NoSpaceException;
import dev.banyan.overlay.engine.bulk.transfer.UntrustedText;
import java.io.IOException;
import java.nio.file.Path;

/** A failed file operation of a transfer. The message names the operation and the path, and may suggest a remedy. */
public final class StoreException extends IOException {
    private static final long serialVersionUID = 1L;
    /**
     * The maximum number of characters that are quoted from the message of the underlying exception. That message
     * starts with a path, which can have thousands of characters.
     */
    private static final int CAUSE_CHARS_MAX = 400;

    /** The category of a failure, for code that treats some failures differently. */
    public enum Kind {
        /**
         * This node refuses the content. Its name may be unsafe, unusable or taken; other reasons include an
         * unauthorized source, a replay, a later version and an invalid manifest.
         */
        NAME_REFUSED,
        /** The receive directory is missing, not a directory or not writable, or cannot hold symbolic links. */
        DIRECTORY_UNUSABLE,
        /** The disk has too little free space, as detected in advance or by a failed write. */
        DISK_FULL,
        /** Content being sent, downloaded or reused has changed, or does not have the expected digest or length. */
        SOURCE_CHANGED,
        /** A chunk of a partial copy has changed or become unreadable since it was verified. */
        COPY_DAMAGED,
        /** Another node or transfer is receiving the same file into the same directory. */
        IN_USE,
        /** Any other file system error. */
        IO
    }

    private final Kind kind;

    public StoreException(Kind kind, String message) {
        super(message);
        this.kind = kind;
    }

    public StoreException(Kind kind, String message, Throwable cause) {
        super(message, cause);
        this.kind = kind;
    }

    /** Returns a failure of the kind {@link Kind#NAME_REFUSED}. */
    public static StoreException nameRefused(String message) {
        return new StoreException(Kind.NAME_REFUSED, message);
    }

    public Kind kind() {
        return kind;
    }

    /**
     * Converts an I/O error into a {@code StoreException} whose message names the action and the path. If {@code fault}
     * is already a {@code StoreException}, it is returned unchanged. A {@link NoSpaceException} or {@link
     * AtomicRenamer.InUseException} keeps its own message.
     */
    public static StoreException of(String action, Path path, IOException fault) {
        if (fault instanceof StoreException known) {
            return known;
        }
        if (fault instanceof NoSpaceException) {
            return new StoreException(Kind.DISK_FULL, String.valueOf(fault.getMessage()), fault);
        }
        if (fault instanceof AtomicRenamer.InUseException) {
            return new StoreException(Kind.IO, String.valueOf(fault.getMessage()), fault);
        }
        String text = UntrustedText.abbreviate(String.valueOf(fault.getMessage()), CAUSE_CHARS_MAX);
        if (FullDiskText.indicatesFullDisk(text)) {
            return new StoreException(
                    Kind.DISK_FULL,
                    "disk full: cannot " + action + " " + path + " (" + text + "); free some space or inodes",
                    fault);
        }
        return new StoreException(
                Kind.IO,
                "cannot " + action + " " + path + ": " + fault.getClass().getSimpleName() + ": " + text,
                fault);
    }
}
