package dev.banyan.server.identity.issuer;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.tree.config.TextFile;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.Charset;
import java.util.Base64;
import java.util.SortedMap;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * The stored form of an {@link IssuerBackup}: a line with the format version and the body's SHA-256, then the body,
 * which is compressed JSON, in Base64. It is text, so that it survives terminals and secret stores.
 *
 * @param stateDirectory the state directory from which the backup was taken
 * @param config the text of the node's configuration file
 * @param privateConfig whether that file was not world-readable
 * @param files the contents of the files, by path relative to the state directory
 * @param credentials by setting, the text of each {@code banyan.security} file outside the identity directory
 */
record BackupContent(
        long createdMillis,
        String stateDirectory,
        String config,
        boolean privateConfig,
        SortedMap<String, String> files,
        SortedMap<String, String> credentials) {
    private static final String MAGIC = "banyan-issuer-backup";
    private static final String FORMAT = "1";
    private static final int BYTES_MAX = 256 << 20;
    private static final int HEAD_BYTES = 128;
    private static final int BASE64_LINE_CHARS = 76;
    private static final ObjectMapper JSON =
            new ObjectMapper().enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES);

    String encode() throws IOException {
        byte[] json = JSON.writeValueAsBytes(this);
        if (json.length > BYTES_MAX) {
            throw new IOException("the issuer's files exceed " + BYTES_MAX + " bytes");
        }
        ByteArrayOutputStream compressed = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(compressed)) {
            out.write(json);
        }
        byte[] body = compressed.toByteArray();
        return MAGIC + " " + FORMAT + " " + Sha256.prefixedHex(body) + "\n"
                + Base64.getMimeEncoder(BASE64_LINE_CHARS, new byte[] {'\n'}).encodeToString(body) + "\n";
    }

    static BackupContent decode(InputStream in) throws IOException {
        // Detect the charset, because PowerShell saves redirected output as UTF-16.
        // Check the head first, so that a wrong file is not read whole.
        byte[] head = in.readNBytes(HEAD_BYTES);
        Charset charset = TextFile.detectCharset(head);
        String start = new String(head, charset).replace("\uFEFF", "").stripLeading();
        if (!start.startsWith(MAGIC)) {
            throw new IOException("it is not a file of 'banyan ca backup'; if it is encrypted, decrypt it first");
        }
        String[] parts = (start.substring(MAGIC.length()) + new String(in.readNBytes(BYTES_MAX), charset))
                .strip()
                .split("\\s+", 3);
        if (!parts[0].equals(FORMAT) && parts[0].matches("[0-9]{1,9}")) {
            throw new IOException("it has the newer format " + parts[0] + "; upgrade Banyan");
        }
        String damaged = "it is truncated or damaged; use another copy";
        try {
            byte[] body = Base64.getMimeDecoder().decode(parts[parts.length - 1]);
            if (parts.length == 3
                    && parts[0].equals(FORMAT)
                    && Sha256.prefixedHex(body).equals(parts[1])) {
                try (InputStream json = new GZIPInputStream(new ByteArrayInputStream(body))) {
                    return JSON.readValue(json.readNBytes(BYTES_MAX), BackupContent.class);
                }
            }
        } catch (IllegalArgumentException | IOException e) {
            throw new IOException(damaged, e);
        }
        throw new IOException(damaged);
    }

    /** Omits the files, which contain private keys. */
    @Override
    public String toString() {
        return "a backup of " + stateDirectory;
    }
}
