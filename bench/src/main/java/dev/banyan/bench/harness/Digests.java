package dev.banyan.bench.harness;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/** Computes digests in the OCI form {@code sha256:HEX}, independently of the code under test. */
public final class Digests {
    public static final String PREFIX = "sha256:";

    private Digests() {}

    public static String of(byte[] data) {
        try {
            return PREFIX
                    + HexFormat.of()
                            .formatHex(MessageDigest.getInstance("SHA-256").digest(data));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has SHA-256", e);
        }
    }
}
