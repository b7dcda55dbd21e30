package dev.banyan.overlay.bulk.patch;

/** Bits are not a deflate block that tokens reproduce exactly. The encoder treats them as raw bytes. */
final class DeflateException extends PatchException {
    private static final long serialVersionUID = 1L;

    DeflateException(String problem) {
        super("invalid deflate block: " + problem);
    }
}
