package dev.banyan.overlay.engine.state.core;

/**
 * An owner's signature of up to {@value #ENTRIES_MAX} entries, each of which carries the seal. Opaque to the core.
 *
 * @param digests the SHA-256 digests of the entries, concatenated
 */
public record Seal(Value certificates, Value digests, Value signature) {
    /** Each entry carries the digests of its whole batch, so sharing a signature more widely would waste bytes. */
    public static final int ENTRIES_MAX = 8;

    private static final int CERTIFICATES_BYTES_MAX = 16 << 10;
    /** Allows for an RSA key of 8,192 bits. */
    private static final int DIGESTS_AND_SIGNATURE_BYTES_MAX = 32 * ENTRIES_MAX + 1024;

    boolean isOversized() {
        return certificates.bytes().length > CERTIFICATES_BYTES_MAX
                || digests.bytes().length + signature.bytes().length > DIGESTS_AND_SIGNATURE_BYTES_MAX;
    }

    int bytes() {
        return certificates.bytes().length + digests.bytes().length + signature.bytes().length;
    }

    Seal withCertificates(Value otherCertificates) {
        return new Seal(otherCertificates, digests, signature);
    }
}
