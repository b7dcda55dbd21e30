package dev.banyan.overlay.engine.bulk.patch;

/** Thrown for a deflate block that is invalid, or that re-encoding would not reproduce exactly. Such a block is patched as raw bytes. */
final class DeflateException extends PatchException {
    private static final long serialVersionUID = 1L;

    DeflateException(String problem) {
        super("invalid deflate block: " + problem);
    }
}
