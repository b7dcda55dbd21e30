package dev.banyan.server.access;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * Everything that a client needs to use a node's remote port. {@link #toString} omits the secret.
 *
 * @param addresses the alternative addresses of one node, as {@code host:port}, to be tried in order
 * @param grant the name of the {@link Grant} that defines the client's permissions
 * @param secret 64 hexadecimal digits; empty for an OIDC grant, whose client logs in with an ID token
 */
public record AccessToken(List<String> addresses, ServerPin pin, String grant, Optional<String> secret) {
    /** The environment variable that holds a token. */
    public static final String VARIABLE = "BANYAN_TOKEN";

    /** The digit is the version of the format. */
    private static final String PREFIX = "banyan-access1.";

    private static final int HASH_BYTES = 32;
    private static final HexFormat HEX = HexFormat.of();

    public AccessToken {
        addresses = List.copyOf(addresses);
        if (addresses.isEmpty() || !Grant.isName(grant)) {
            throw new IllegalArgumentException("a token needs an address and the name of a grant");
        }
    }

    /** Whether the text seems to contain a token, and must therefore not be shown. */
    public static boolean resembles(String text) {
        return text.contains(PREFIX);
    }

    /**
     * Parses a token. White space and quotes are ignored.
     *
     * @throws IllegalArgumentException if the token is invalid; the message is for the user, and never quotes it
     */
    public static AccessToken parse(String text) {
        String bare = text.replaceAll("[\\s\\p{Z}\\p{Cf}\\p{Pi}\\p{Pf}\"']", "");
        if (!bare.startsWith(PREFIX)) {
            throw new IllegalArgumentException("this is not an access token, which starts with '" + PREFIX
                    + "'; create one with 'banyan access create' on the node with the remote port");
        }
        try {
            byte[] bytes = Base64.getUrlDecoder().decode(bare.substring(PREFIX.length()));
            int end = bytes.length - Integer.BYTES;
            if (end > 0 && ByteBuffer.wrap(bytes).getInt(end) == checksum(bytes, end)) {
                return read(new DataInputStream(new ByteArrayInputStream(bytes, 0, end)));
            }
        } catch (IllegalArgumentException | IOException e) {
            // Reported below, without the cause, which may quote the token.
        }
        throw new IllegalArgumentException("the access token is truncated or altered; copy all of it again");
    }

    private static AccessToken read(DataInputStream in) throws IOException {
        String grant = in.readUTF();
        Optional<String> secret = readHashes(in).stream().findFirst();
        ServerPin pin = new ServerPin(readHashes(in), in.readUTF());
        return new AccessToken(List.of(in.readUTF().split(",", -1)), pin, grant, secret);
    }

    /** Reads a count and that many 32-byte values (key IDs, or the secret), and returns them in hexadecimal. */
    private static List<String> readHashes(DataInputStream in) throws IOException {
        List<String> hashes = new ArrayList<>();
        for (int count = in.readUnsignedByte(); count > 0; count--) {
            byte[] hash = new byte[HASH_BYTES];
            in.readFully(hash);
            hashes.add(HEX.formatHex(hash));
        }
        return hashes;
    }

    /** Returns the token with its secret. It needs no quoting in a shell or YAML, and GitLab can mask it in logs. */
    public String encode() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeUTF(grant);
            writeHashes(out, secret.stream().toList());
            writeHashes(out, pin.keyIds());
            out.writeUTF(pin.node());
            out.writeUTF(String.join(",", addresses));
            out.writeInt(checksum(bytes.toByteArray(), bytes.size()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return PREFIX + Base64.getUrlEncoder().withoutPadding().encodeToString(bytes.toByteArray());
    }

    private static void writeHashes(DataOutputStream out, List<String> hashes) throws IOException {
        out.writeByte(hashes.size());
        for (String hash : hashes) {
            out.write(HEX.parseHex(hash));
        }
    }

    private static int checksum(byte[] bytes, int length) {
        CRC32C checksum = new CRC32C();
        checksum.update(bytes, 0, length);
        return (int) checksum.getValue();
    }

    @Override
    public String toString() {
        return "a token of the grant " + grant;
    }
}
