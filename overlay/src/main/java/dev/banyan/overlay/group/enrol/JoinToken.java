package dev.banyan.overlay.group.enrol;

import dev.banyan.overlay.base.digest.Checksum;
import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.tree.config.TextFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;

/**
 * A token that entitles a machine to a certificate. Its {@link #text} contains the secret, and {@link #toString} does not.
 *
 * @param id identifies the token in lists and logs; 12 hexadecimal digits
 * @param secret 32 hexadecimal digits
 * @param proof a credential of the machine, such as a Kubernetes service account token; empty if none is required
 */
public record JoinToken(String id, String secret, IssuerLocation issuer, String proof) {
    /** Precedes the proof, in the text of a token and in the secret of an {@link EnrolRequest}. */
    public static final String PROOF_SEPARATOR = "~";

    /** The environment variable that holds the token with which a node enrols at its first start. */
    public static final String ENVIRONMENT_VARIABLE = "BANYAN_JOIN_TOKEN";

    private static final String PREFIX = "banyan1.";
    private static final int ID_BYTES = 6;
    private static final int SECRET_BYTES = 16;
    private static final int KEY_ID_BYTES = 32;
    private static final int FIXED_BYTES = ID_BYTES + SECRET_BYTES + KEY_ID_BYTES;
    private static final int FILE_BYTES_MAX = 16_384;
    private static final HexFormat HEX = HexFormat.of();

    /** A token without a proof. */
    public JoinToken(String id, String secret, IssuerLocation issuer) {
        this(id, secret, issuer, "");
    }

    /** Creates a token with a random ID and secret. */
    public static JoinToken random(IssuerLocation issuer) {
        byte[] bytes = new byte[ID_BYTES + SECRET_BYTES];
        new SecureRandom().nextBytes(bytes);
        return new JoinToken(HEX.formatHex(bytes, 0, ID_BYTES), HEX.formatHex(bytes, ID_BYTES, bytes.length), issuer);
    }

    /** Derives a token ID from a name; the same name always gives the same ID. */
    public static String idOf(String name) {
        return Sha256.hex(name.getBytes(StandardCharsets.UTF_8)).substring(0, 2 * ID_BYTES);
    }

    /** Whether the text appears to contain a token, and must therefore not be shown. */
    public static boolean looksLikeToken(String text) {
        return text.contains(PREFIX);
    }

    /**
     * Parses a token. White space and quotes are ignored, as is a join command that surrounds the token.
     *
     * @throws IllegalArgumentException with a message for the user, which does not contain the text
     */
    public static JoinToken parse(String text) {
        // In a pasted join command, a pipe or options follow the token.
        String bare = text.replaceFirst("(?s)(\\||\\s--(name|address|label|directory)[ =]).*", "")
                .replaceAll("[\\s\\p{Z}\\p{Cf}\\p{Pi}\\p{Pf}\"']", "");
        if (!bare.contains(PREFIX)) {
            throw new IllegalArgumentException("this is not a join token, which starts with '" + PREFIX
                    + "'; create one with 'banyan token create' on the issuer");
        }
        try {
            String[] parts =
                    bare.substring(bare.indexOf(PREFIX) + PREFIX.length()).split(PROOF_SEPARATOR, 2);
            byte[] bytes = Base64.getUrlDecoder().decode(parts[0]);
            int end = bytes.length - Integer.BYTES;
            if (end > FIXED_BYTES && ByteBuffer.wrap(bytes).getInt(end) == Checksum.crc32c(bytes, 0, end)) {
                String addresses = new String(bytes, FIXED_BYTES, end - FIXED_BYTES, StandardCharsets.US_ASCII);
                return new JoinToken(
                        HEX.formatHex(bytes, 0, ID_BYTES),
                        HEX.formatHex(bytes, ID_BYTES, ID_BYTES + SECRET_BYTES),
                        new IssuerLocation(
                                List.of(addresses.split(",", -1)),
                                HEX.formatHex(bytes, ID_BYTES + SECRET_BYTES, FIXED_BYTES)),
                        parts.length > 1 ? parts[1] : "");
            }
        } catch (IllegalArgumentException e) {
            // Reported below, without the cause, which may quote the token.
        }
        throw new IllegalArgumentException("the join token is truncated or altered; copy all of it again");
    }

    /** Reads a token from a text file, or throws {@link IllegalArgumentException} as {@link #parse} does. */
    public static JoinToken read(Path file) throws IOException {
        return parse(TextFile.read(file, FILE_BYTES_MAX));
    }

    /** As {@link #read(Path)}, from a stream. */
    public static JoinToken read(InputStream in) throws IOException {
        return parse(TextFile.read(in, FILE_BYTES_MAX));
    }

    /** The token as users copy it. It needs no quoting in a shell or in YAML. */
    public String text() {
        byte[] addresses = String.join(",", issuer.addresses()).getBytes(StandardCharsets.US_ASCII);
        ByteBuffer bytes = ByteBuffer.allocate(FIXED_BYTES + addresses.length + Integer.BYTES)
                .put(HEX.parseHex(id + secret + issuer.keyId()))
                .put(addresses);
        bytes.putInt(Checksum.crc32c(bytes.array(), 0, bytes.position()));
        return withProofAppended(
                PREFIX + Base64.getUrlEncoder().withoutPadding().encodeToString(bytes.array()));
    }

    /** Returns this token with a proof. */
    public JoinToken withProof(String given) {
        return new JoinToken(id, secret, issuer, given);
    }

    /** The secret and the proof, as the issuer receives them. */
    String secretAndProof() {
        return withProofAppended(secret);
    }

    private String withProofAppended(String text) {
        return proof.isEmpty() ? text : text + PROOF_SEPARATOR + proof;
    }

    @Override
    public String toString() {
        return "token " + id;
    }
}
