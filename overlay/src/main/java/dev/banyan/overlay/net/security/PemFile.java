package dev.banyan.overlay.net.security;

import dev.banyan.tree.config.TextFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.X509EncodedKeySpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.slf4j.LoggerFactory;

/**
 * Certificates and keys in PEM (RFC 7468), with any text between them: one file may hold both, in any order. Certificates may also
 * be binary (DER) or in PKCS#7.
 *
 * @param file the path, for error messages
 * @param blocks in the order of the file
 */
public record PemFile(Path file, List<Block> blocks) {
    /**
     * The text between a BEGIN line and its END line.
     *
     * @param label such as CERTIFICATE
     * @param body lines of Base64, possibly preceded by header lines
     */
    record Block(String label, String body) {
        boolean isCertificate() {
            return CERTIFICATE_LABELS.contains(label);
        }

        boolean isKey() {
            return label.endsWith("PRIVATE KEY");
        }

        byte[] bytes() {
            return Base64.getDecoder().decode(body.replaceAll("\\s", ""));
        }
    }

    /** Bytes beyond this limit are ignored. It is many times the size of a system's CA bundle. */
    private static final int BYTES_MAX = 16 << 20;

    private static final Pattern BLOCK =
            Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----(.*?)-----END \\1-----", Pattern.DOTALL);
    private static final char ASN1_SEQUENCE_TAG = 0x30;
    /** Label of the only block of a binary file. */
    private static final String BINARY_LABEL = "binary data";

    private static final Set<String> CERTIFICATE_LABELS =
            Set.of("CERTIFICATE", "X509 CERTIFICATE", "PKCS7", BINARY_LABEL);

    /**
     * Reads a PEM file.
     *
     * @throws IOException if the file cannot be read, or is neither PEM nor DER; the message says what to do
     */
    public static PemFile read(Path file) throws IOException {
        byte[] bytes;
        try (InputStream in = Files.newInputStream(file)) {
            bytes = in.readNBytes(BYTES_MAX);
        }
        if (Arrays.equals(bytes, new byte[bytes.length])) {
            throw new IOException("the file is empty or contains only zeros; restore it, or obtain a new one");
        }
        if (isBinary(bytes)) {
            return new PemFile(
                    file, List.of(new Block(BINARY_LABEL, Base64.getEncoder().encodeToString(bytes))));
        }
        List<Block> blocks = BLOCK.matcher(TextFile.decodeLeniently(bytes))
                .results()
                .map(block -> new Block(block.group(1), block.group(2)))
                .toList();
        if (blocks.isEmpty()) {
            throw new IOException("no complete '-----BEGIN ...-----' block found");
        }
        return new PemFile(file, blocks);
    }

    /** DER and PKCS#12 begin with the sequence tag. So can PEM text, because that byte is also the digit 0. */
    private static boolean isBinary(byte[] bytes) {
        return bytes[0] == ASN1_SEQUENCE_TAG && !new String(bytes, StandardCharsets.ISO_8859_1).contains("-----BEGIN ");
    }

    /** Reads the certificates in a file, of which there must be at least one. The message of a failure names the file. */
    public static List<X509Certificate> readCertificates(Path file) throws IOException {
        try {
            List<X509Certificate> found = read(file).certificates();
            if (found.isEmpty()) {
                throw new IOException("it contains no certificate");
            }
            return found;
        } catch (IOException e) {
            throw new IOException("cannot use " + file + ": " + SecretFiles.reason(e), e);
        }
    }

    /** Returns all certificates in the file; the list may be empty. */
    public List<X509Certificate> certificates() throws IOException {
        List<X509Certificate> certificates = new ArrayList<>();
        for (Block block : blocks) {
            if (!block.isCertificate()) {
                continue;
            }
            try {
                for (Certificate certificate : CertificateFactory.getInstance("X.509")
                        .generateCertificates(new ByteArrayInputStream(block.bytes()))) {
                    certificates.add((X509Certificate) certificate);
                }
            } catch (CertificateException | IllegalArgumentException e) {
                throw new IOException(
                        block.label().equals(BINARY_LABEL)
                                ? binaryFileAdvice()
                                : "certificate " + (certificates.size() + 1) + " cannot be read: "
                                        + NodeTls.rootCauseMessage(e),
                        e);
            }
        }
        return certificates;
    }

    /**
     * Returns the certificates of a CA bundle, without those that Java rejects.
     *
     * @throws IOException if none remains
     */
    public List<X509Certificate> usableCertificates() throws IOException {
        List<X509Certificate> usable = new ArrayList<>();
        for (Block block : blocks) {
            try {
                usable.addAll(new PemFile(file, List.of(block)).certificates());
            } catch (IOException e) {
                LoggerFactory.getLogger(PemFile.class).debug("skipping a certificate in {}", file, e);
            }
        }
        if (usable.isEmpty()) {
            throw new IOException("it contains no valid PEM or DER certificate");
        }
        return usable;
    }

    /**
     * Returns the first private key in the file.
     *
     * @throws IOException if there is no key that can be read without a password; the message says what to do
     */
    public PrivateKey key() throws IOException {
        Block block = blocks.stream()
                .filter(Block::isKey)
                .findFirst()
                .orElseThrow(() -> new IOException(
                        blocks.getFirst().label().equals(BINARY_LABEL)
                                ? binaryFileAdvice()
                                : "no private key found, only "
                                        + blocks.getFirst().label()));
        if (block.label().startsWith("ENCRYPTED") || block.body().contains("ENCRYPTED")) {
            throw new IOException("the key is encrypted; write an unencrypted copy that only this user can read with:"
                    + " (umask 077; openssl pkey -in " + file + " -out " + file + ".plain)");
        }
        if (block.label().startsWith("OPENSSH")) {
            throw new IOException("the key is in OpenSSH format; convert a copy of an RSA or ECDSA key with: ssh-keygen"
                    + " -p -N '' -m PKCS8 -f " + file + ".copy");
        }
        try {
            return PrivateKeyDer.read(block.label(), block.bytes());
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new IOException(
                    "the " + block.label() + " cannot be read: " + NodeTls.rootCauseMessage(e)
                            + "; check it with: openssl pkey -noout -in " + file,
                    e);
        }
    }

    /** Returns the EC key pair from a file that {@link SecretFiles} has written. */
    public KeyPair keyPair() throws IOException {
        Block block = blocks.stream()
                .filter(one -> one.label().equals("PUBLIC KEY"))
                .findFirst()
                .orElseThrow(() -> new IOException("no public key found"));
        try {
            return new KeyPair(
                    KeyFactory.getInstance("EC").generatePublic(new X509EncodedKeySpec(block.bytes())), key());
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new IOException("the public key cannot be read: " + NodeTls.rootCauseMessage(e), e);
        }
    }

    /**
     * Returns one view of this file per private key, each starting at its key. During a renewal, the file holds both the old and the
     * new key. A file with fewer than two keys is returned unchanged.
     *
     * @return the views in file order, omitting those before the first key that matches a certificate; all views if no key matches
     */
    public List<PemFile> keyCandidates(List<X509Certificate> certificates) throws IOException {
        List<PemFile> views = IntStream.range(0, blocks.size())
                .filter(index -> blocks.get(index).isKey())
                .mapToObj(index -> new PemFile(file, blocks.subList(index, blocks.size())))
                .toList();
        if (views.size() < 2) {
            return List.of(this);
        }
        for (int index = 0; index < views.size(); index++) {
            if (CertificateChain.of(views.get(index).key(), certificates).isPresent()) {
                return views.subList(index, views.size());
            }
        }
        return views;
    }

    /** Whether the file contains a private key. */
    public boolean hasKey() {
        return blocks.stream().anyMatch(Block::isKey);
    }

    private String binaryFileAdvice() {
        return "the file is binary; convert PKCS#12 with: (umask 077; openssl pkcs12 -nodes -in " + file + " -out "
                + file + ".pem), or a DER key with: (umask 077; openssl pkey -inform DER -in " + file + " -out " + file
                + ".pem)";
    }
}
