package dev.banyan.server.identity.issuer;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.banyan.overlay.base.digest.Checksum;
import dev.banyan.overlay.base.json.JsonFile;
import dev.banyan.overlay.base.platform.AtomicFile;
import dev.banyan.overlay.group.enrol.Declaration;
import dev.banyan.overlay.group.enrol.IssuerLocation;
import dev.banyan.overlay.group.enrol.JoinToken;
import dev.banyan.overlay.net.security.CertificateNames;
import dev.banyan.overlay.net.security.Certificates;
import dev.banyan.overlay.net.security.SecretFiles;
import dev.banyan.overlay.net.security.SecretFiles.Content;
import dev.banyan.overlay.net.security.Signer;
import dev.banyan.server.identity.ca.CaDirectory;
import dev.banyan.server.identity.ca.CertificateAuthority;
import dev.banyan.tree.config.Names;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The directory {@code issuer} in a node's state directory; a node that has one is the issuer. Commands write {@code
 * tokens} and {@code kept}, while the running node writes {@code uses} and {@code nodes}, so neither needs a lock.
 * Either may delete a token and its count of uses. All methods block.
 *
 * <pre>
 * ca.key, ca.pem, revocations.d/   a {@link CaDirectory}
 * issuer.key                       the TLS key that tokens pin; written last
 * tokens/ID.json                   {@link TokenEntry}
 * uses/ID.json                     the number of machines that have joined with a token
 * kept/NAME.json                   the token that stays valid although node NAME is revoked
 * nodes/NAME.json                  {@link EnrolledNode}
 * </pre>
 *
 * <p>A JSON file ends with a {@link Checksum}. Reading a damaged file throws, because treating the file as absent could
 * grant a request that its content would deny.
 */
public record IssuerDirectory(Path path) {
    private static final int FORMAT = 1;
    private static final String SUFFIX = ".json";
    private static final Duration CA_LIFETIME = Duration.ofDays(3650);

    /** An expired token remains for at least this time, so that its holder is told that it has expired. */
    private static final Duration EXPIRED_RETENTION = Duration.ofDays(7);

    private static final Pattern TOKEN_ID = Pattern.compile("[0-9a-f]{12}");

    /** A lazy holder, so that nodes which only check whether they are the issuer do not load Jackson. */
    private static final class Mapper {
        private static final ObjectMapper JSON = JsonMapper.builder()
                .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                .disable(MapperFeature.AUTO_DETECT_IS_GETTERS)
                .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
                .build();
    }

    record Uses(int count) {}

    record Kept(String token) {}

    public static IssuerDirectory in(Path stateDirectory) {
        return new IssuerDirectory(stateDirectory.toAbsolutePath().normalize().resolve("issuer"));
    }

    /** Whether the directory holds a complete issuer, that is, whether {@code issuer.key} exists. */
    public boolean exists() {
        return Files.exists(keyFile());
    }

    private Path keyFile() {
        return path.resolve("issuer.key");
    }

    public CaDirectory ca() {
        return new CaDirectory(path);
    }

    /** The TLS key that tokens pin. */
    public Signer key() throws IOException {
        return Signer.read(keyFile(), keyFile());
    }

    /** The location that join tokens carry: the addresses and the pinned key. */
    public IssuerLocation locationAt(List<String> addresses) throws IOException {
        return new IssuerLocation(
                addresses, Certificates.keyId(key().certificate().getPublicKey()));
    }

    /** Creates a new issuer, or completes an interrupted creation. */
    public void create(String cluster, Instant now) throws IOException {
        if (!exists() && Files.notExists(path.resolve("ca.pem"))) {
            // An interrupted run may have left the key of a CA that has signed nothing.
            Files.deleteIfExists(path.resolve("ca.key"));
        }
        if (!ca().exists()) {
            ca().create(cluster, CA_LIFETIME, now);
        }
        createKey(now);
    }

    /** Makes the issuer use an existing CA, and registers the names that the CA has certified. Returns the number of new names. */
    public int adopt(CaDirectory existing, Instant now) throws IOException {
        existing.copyTo(ca());
        int count = 0;
        for (X509Certificate certificate : existing.issuedCertificates()) {
            for (String name : CertificateNames.of(certificate)) {
                if (Names.NODE.matcher(name).matches() && node(name).isEmpty()) {
                    write(EnrolledNode.imported(name, certificate));
                    count++;
                }
            }
        }
        createKey(now);
        return count;
    }

    private void createKey(Instant now) throws IOException {
        if (!exists()) {
            SecretFiles.write(
                    Content.of(keyFile(), CertificateAuthority.createPinnedKey("Banyan issuer", CA_LIFETIME, now)));
        }
    }

    /**
     * Creates a token, and deletes those that expired long ago.
     *
     * @param lifetime zero for no expiry
     */
    public JoinToken createToken(TokenEntry.Terms terms, Duration lifetime, List<String> addresses, Instant now)
            throws IOException {
        for (String id : names("tokens")) {
            if (intactToken(id)
                    .filter(old -> old.isExpired(now.minus(EXPIRED_RETENTION)))
                    .isPresent()) {
                deleteToken(id);
            }
        }
        return storeToken(JoinToken.random(locationAt(addresses)), terms, lifetime, now);
    }

    /** Creates a token that never expires. An earlier token with this ID becomes invalid. */
    public JoinToken replaceToken(String id, TokenEntry.Terms terms, List<String> addresses, Instant now)
            throws IOException {
        JoinToken random = JoinToken.random(locationAt(addresses));
        return storeToken(new JoinToken(id, random.secret(), random.issuer()), terms, Duration.ZERO, now);
    }

    /** Whether the token is this issuer's, and has not been deleted, replaced or damaged. */
    public boolean hasToken(JoinToken token) {
        return intactToken(token.id())
                .filter(entry -> entry.hasSecret(token.secret()))
                .isPresent();
    }

    /** Like {@link #token}, but empty if the file is damaged: such a token admits nobody, like a deleted one. */
    private Optional<TokenEntry> intactToken(String id) {
        try {
            return token(id);
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    private JoinToken storeToken(JoinToken token, TokenEntry.Terms terms, Duration lifetime, Instant now)
            throws IOException {
        long expires = lifetime.isZero() ? 0 : now.plus(lifetime).toEpochMilli();
        write(
                "tokens",
                token.id(),
                new TokenEntry(token.id(), TokenEntry.hash(token.secret()), now.toEpochMilli(), expires, terms));
        return token;
    }

    /** All tokens, oldest first. */
    public List<TokenEntry> tokens() throws IOException {
        return all("tokens", TokenEntry.class).stream()
                .sorted(Comparator.comparingLong(TokenEntry::createdMillis))
                .toList();
    }

    /** Reads the token with this ID; empty if there is none. The ID may be untrusted input. */
    public Optional<TokenEntry> token(String id) throws IOException {
        return TOKEN_ID.matcher(id).matches() ? read(file("tokens", id), TokenEntry.class) : Optional.empty();
    }

    /** Returns whether the token existed. */
    public boolean deleteToken(String id) throws IOException {
        boolean deleted = TOKEN_ID.matcher(id).matches()
                && AtomicFile.at(file("tokens", id)).delete();
        if (deleted) {
            Files.deleteIfExists(file("uses", id));
        }
        return deleted;
    }

    /** Whether the token with which a node has joined still exists, even if it is damaged. */
    public boolean hasTokenOf(EnrolledNode node) {
        return Files.exists(file("tokens", node.token()));
    }

    /** Marks the token with which a node has joined, so that revoking the node does not delete the token. */
    public void keepTokenOf(EnrolledNode node) throws IOException {
        write("kept", CertificateNames.normalized(node.name()), new Kept(node.token()));
    }

    /** Whether {@link #keepTokenOf} has marked this node's token. False if the mark is damaged. */
    boolean isTokenKept(EnrolledNode node) {
        try {
            return read(file("kept", CertificateNames.normalized(node.name())), Kept.class)
                    .equals(Optional.of(new Kept(node.token())));
        } catch (IOException damaged) {
            return false;
        }
    }

    /**
     * Deletes the token with which a revoked node has joined, because the machine could reuse the token under another
     * name. A token that is bound to a Kubernetes service account remains, as it admits the pod only under the revoked
     * name. Returns whether a token was deleted.
     */
    public boolean deleteTokenOf(EnrolledNode node) throws IOException {
        return intactToken(node.token())
                        .filter(token -> !token.terms().serviceAccount().isEmpty())
                        .isEmpty()
                && deleteToken(node.token());
    }

    /** The number of machines that have joined with this token. */
    public int uses(TokenEntry token) throws IOException {
        return read(file("uses", token.id()), Uses.class).map(Uses::count).orElse(0);
    }

    void countUse(TokenEntry token) throws IOException {
        write("uses", token.id(), new Uses(uses(token) + 1));
    }

    /** All enrolled nodes, including revoked ones. */
    public List<EnrolledNode> nodes() throws IOException {
        return all("nodes", EnrolledNode.class);
    }

    /** The normalized names of all enrolled nodes, including those whose file is damaged. */
    List<String> nodeNames() throws IOException {
        return names("nodes");
    }

    /** The enrolment of the current or last holder of {@code name}, which must be a valid node name. */
    public Optional<EnrolledNode> node(String name) throws IOException {
        return read(file("nodes", CertificateNames.normalized(name)), EnrolledNode.class);
    }

    void write(EnrolledNode node) throws IOException {
        write("nodes", CertificateNames.normalized(node.name()), node);
    }

    /** Issues a certificate to the issuer's own node. This needs no token, even if its certificate expired long ago. */
    public List<X509Certificate> issueToSelf(
            String name, PublicKey key, Declaration declaration, Duration lifetime, Instant now) throws IOException {
        List<X509Certificate> chain = ca().read()
                .issue(
                        new CertificateAuthority.Subject(name, key, false),
                        CertificateAuthority.validFrom(now, lifetime, List.of()),
                        now.plus(lifetime));
        write(EnrolledNode.imported(name, chain.getFirst()).with(chain.getFirst(), declaration));
        return chain;
    }

    private Path file(String subdirectory, String name) {
        return path.resolve(subdirectory).resolve(name + SUFFIX);
    }

    private void write(String subdirectory, String name, Object value) throws IOException {
        ObjectNode fields =
                Mapper.JSON.createObjectNode().put("format", FORMAT).setAll(Mapper.JSON.<ObjectNode>valueToTree(value));
        byte[] stored = Checksum.append(fields.toString().getBytes(StandardCharsets.UTF_8));
        SecretFiles.write(Content.secret(file(subdirectory, name), new String(stored, StandardCharsets.UTF_8)));
    }

    private <T> List<T> all(String subdirectory, Class<T> type) throws IOException {
        List<T> all = new ArrayList<>();
        for (String name : names(subdirectory)) {
            read(file(subdirectory, name), type).ifPresent(all::add);
        }
        return all;
    }

    private List<String> names(String subdirectory) throws IOException {
        List<String> names = new ArrayList<>();
        if (Files.exists(path.resolve(subdirectory))) {
            try (DirectoryStream<Path> files = Files.newDirectoryStream(path.resolve(subdirectory), "[!.]*" + SUFFIX)) {
                for (Path file : files) {
                    String name = file.getFileName().toString();
                    names.add(name.substring(0, name.length() - SUFFIX.length()));
                }
            }
        }
        return names;
    }

    private static <T> Optional<T> read(Path file, Class<T> type) throws IOException {
        try {
            JsonNode fields = Mapper.JSON.readTree(JsonFile.readJson(file));
            if (fields.path("format").asInt() != FORMAT) {
                throw new IOException("it does not have format " + FORMAT);
            }
            if (type == EnrolledNode.class && fields instanceof ObjectNode node) {
                // Earlier releases omit "first" (the first certificate), but never replace a key, so the current
                // certificate stands in. They also ignore the field when reading, so the format number is unchanged.
                node.putIfAbsent("first", node.deepCopy().retain("keyId", "validFromMillis"));
            }
            if (fields.get("terms") instanceof ObjectNode terms) {
                terms.putIfAbsent("serviceAccount", terms.textNode(""));
            }
            return Optional.of(Mapper.JSON.treeToValue(fields, type));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (IOException e) {
            throw new IOException(
                    "cannot read " + file + ": "
                            + SecretFiles.reason(e).lines().findFirst().orElse("") + "; restore it from a backup",
                    e);
        }
    }
}
