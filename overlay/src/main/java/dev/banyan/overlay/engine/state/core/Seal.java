package dev.banyan.overlay.engine.state.core;

/**
 * An owner's signature of up to {@value #ENTRIES_MAX} entries, each of which carries the seal. Opaque to the core.
 *
 * @param digests the SHA-256 of each entry
 */
public record Seal(Value certificates, Value digests, Value signature) {
    /** Each entry carries the digests of the others, so larger batches would cost more bytes than they save. */
    public static final int ENTRIES_MAX = 8;

    private static final int CERTIFICATES_BYTES_MAX = 16 << 10;
    /** The digests, and a signature by an RSA key of 8,192 bits. */
    private static final int OTHER_BYTES_MAX = 32 * ENTRIES_MAX + 1024;

    boolean isOversized() {
        return certificates.bytes().length > CERTIFICATES_BYTES_MAX
                || digests.bytes().length + signature.bytes().length > OTHER_BYTES_MAX;
    }

    int bytes() {
        return certificates.bytes().length + digests.bytes().length + signature.bytes().length;
    }

    Seal withCertificates(Value otherCertificates) {
        return new Seal(otherCertificates, digests, signature);
    }
}
