package dev.banyan.overlay.engine.bulk.patch;

/**
 * Thrown for a deflate block that is invalid, or that cannot be reproduced exactly from the literals and matches into
 * which {@link Tokeniser} decodes it. The encoder that creates a patch treats such a block as raw bytes.
 */
final class DeflateException extends PatchException {
    private static final long serialVersionUID = 1L;

    DeflateException(String problem) {
        super("invalid deflate block: " + problem);
    }
}
