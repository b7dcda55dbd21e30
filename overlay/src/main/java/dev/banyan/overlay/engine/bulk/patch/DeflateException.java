package dev.banyan.overlay.engine.bulk.patch;

/** A deflate block is invalid or cannot be re-encoded exactly. The encoder then uses raw bytes; the decoder fails. */
final class DeflateException extends PatchException {
    private static final long serialVersionUID = 1L;

    DeflateException(String problem) {
        super("invalid deflate block: " + problem);
    }
}
