package dev.banyan.server.admin.upload;

import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.engine.bulk.transfer.DirectoryHeader;
import dev.banyan.overlay.engine.bulk.transfer.FileMetadata;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import java.util.List;

/**
 * Describes an upload's content and purpose. The constructor throws {@link IllegalArgumentException} if the components are inconsistent.
 *
 * @param names the name of the deployment or transfer; for a push, the archive's repositories that the client knows
 * @param manifestBytes the length of the manifest at the start of the content; 0 for a plain file
 * @param singleFile whether a deployment is a single file, wrapped in a manifest
 * @param metadata the file metadata, if the content is a plain file
 * @param notes the warnings from the client's scan of its files, which the command's report includes
 */
public record UploadDescription(
        Purpose purpose,
        List<String> names,
        ChunkIndex index,
        long manifestBytes,
        boolean singleFile,
        FileMetadata metadata,
        List<String> notes) {
    /** The maximum number of repositories that a push names. The node searches them for chunks that it already has. */
    public static final int NAMES_MAX = 8;

    private static final int NOTES_CHARS_MAX = 64 * 1024;

    /** The command that will use an upload. */
    public enum Purpose {
        DEPLOY,
        SEND,
        PUSH
    }

    public UploadDescription {
        names = List.copyOf(names);
        notes = List.copyOf(notes);
        if (purpose == Purpose.PUSH ? names.size() > NAMES_MAX : names.size() != 1) {
            throw new IllegalArgumentException(
                    "an upload needs one name, or up to " + NAMES_MAX + " for a push; had " + names.size());
        }
        if (purpose != Purpose.PUSH) {
            TransferHeader.requireFileName(names.getFirst());
        }
        long manifestBytesMin = purpose == Purpose.DEPLOY ? 1 : 0;
        long manifestBytesMax =
                purpose == Purpose.PUSH ? 0 : Math.min(index.bytes(), DirectoryHeader.MANIFEST_BYTES_MAX);
        if (manifestBytes < manifestBytesMin || manifestBytes > manifestBytesMax) {
            throw new IllegalArgumentException("the manifest of this upload must have " + manifestBytesMin + " to "
                    + manifestBytesMax + " bytes, had " + manifestBytes);
        }
        if (notes.stream().mapToLong(note -> note.length() + 1L).sum() > NOTES_CHARS_MAX) {
            throw new IllegalArgumentException("the notes of an upload exceed " + NOTES_CHARS_MAX + " characters");
        }
    }

    /** Returns the digest that identifies the upload. It covers all components except the notes. */
    public String digest() {
        return Sha256.hex(List.of(purpose, names, index.digest(), manifestBytes, singleFile, metadata)
                .toString());
    }

    /** Returns the name of the content, or "the image archive" for a push. */
    String label() {
        return purpose == Purpose.PUSH ? "the image archive" : names.getFirst();
    }
}
