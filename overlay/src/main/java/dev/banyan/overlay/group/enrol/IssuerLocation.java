package dev.banyan.overlay.group.enrol;

import dev.banyan.overlay.base.digest.FieldReader;
import dev.banyan.overlay.base.digest.FieldWriter;
import dev.banyan.overlay.net.link.DataAddress;
import java.util.List;

/**
 * The addresses of the issuer, the member that issues certificates, and the key that authenticates it.
 *
 * @param addresses link addresses to try, in order; 1 to {@value #ADDRESSES_MAX}
 * @param keyId the {@linkplain dev.banyan.overlay.net.security.Certificates#keyId ID} of the issuer's own TLS key, which no other member has
 */
public record IssuerLocation(List<String> addresses, String keyId) {
    /** The key of the durable record in which the issuer announces its location. */
    public static final String RECORD_KEY = "issuer";

    public static final int ADDRESSES_MAX = 8;

    public IssuerLocation {
        addresses = addresses.stream().map(DataAddress::normalized).distinct().toList();
        if (addresses.isEmpty() || addresses.size() > ADDRESSES_MAX || !keyId.matches("[0-9a-f]{64}")) {
            throw new IllegalArgumentException(
                    "an issuer needs 1 to " + ADDRESSES_MAX + " addresses and the SHA-256 of its key");
        }
    }

    /** Parses the result of {@link #encode}, or throws {@link IllegalArgumentException}. */
    public static IssuerLocation decode(byte[] bytes) {
        FieldReader in = new FieldReader(bytes);
        return new IssuerLocation(in.texts(ADDRESSES_MAX), in.text());
    }

    public byte[] encode() {
        return new FieldWriter().texts(addresses).text(keyId).toBytes();
    }
}
