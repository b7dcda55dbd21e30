package dev.banyan.overlay.engine.bulk.patch;

/**
 * Thrown for a deflate block that is invalid or cannot be reproduced from its tokens, and so is patched as raw bytes.
 */
final class DeflateException extends PatchException {
    private static final long serialVersionUID = 1L;

    DeflateException(String problem) {
        super("invalid deflate block: " + problem);
    }
}
