package dev.banyan.overlay.group.enrol;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigRenderOptions;
import dev.banyan.overlay.base.platform.AtomicFile;
import dev.banyan.overlay.net.proxy.HostPatterns;
import dev.banyan.overlay.net.proxy.ProxySettings;
import dev.banyan.overlay.net.security.Certificates;
import dev.banyan.overlay.net.security.PemFile;
import dev.banyan.overlay.net.security.SecretFiles;
import dev.banyan.overlay.net.security.SecretFiles.Content;
import dev.banyan.overlay.net.security.SecuritySettings;
import dev.banyan.overlay.net.security.Signer;
import dev.banyan.tree.config.Durations;
import dev.banyan.tree.config.Section;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The directory {@code identity} in a node's state directory. The certificate is written last, so it exists if and only if the node has joined. A node with
 * certificates from {@code banyan ca} stores only the location of the issuer (the node that signs certificates) here.
 * All methods block.
 */
public record IdentityDirectory(Path path) {
    private static final Logger LOG = LoggerFactory.getLogger(IdentityDirectory.class);
    private static final int FORMAT = 1;
    private static final String DEPLOYERS_FILE = "deployers.conf";
    private static final String ADDRESS_FILE = "address.conf";
    private static final String PROXY_FILE = "proxy.conf";

    /**
     * The host that {@code init} or {@code join} has written to the configuration.
     *
     * @param detected false if the operator has chosen it
     */
    public record Address(String host, boolean detected) {}

    public static IdentityDirectory in(Path stateDirectory) {
        return new IdentityDirectory(stateDirectory.toAbsolutePath().normalize().resolve("identity"));
    }

    /** The values for {@code banyan.security}. */
    public SecuritySettings.Files files() {
        return new SecuritySettings.Files(
                path.resolve("certificate.pem"), path.resolve("key.pem"), path.resolve("trusted.pem"));
    }

    /** Whether the node has joined. */
    public boolean hasCertificate() {
        return Files.exists(files().certificate());
    }

    /** Loads the node's key, or creates and stores it, so that a retried join is not another use of the token. */
    public KeyPair loadOrCreateKeys() throws IOException {
        Path file = files().key();
        if (!Files.exists(file)) {
            SecretFiles.write(Content.of(file, Certificates.newKeyPair()));
        }
        try {
            return PemFile.read(file).keyCandidates(chain()).getFirst().keyPair();
        } catch (IOException e) {
            throw new IOException("cannot read " + file + ": " + SecretFiles.reason(e), e);
        }
    }

    /** The key of an unfinished renewal. If the issuer's response was lost, the issuer knows the node only by this key. */
    private Optional<KeyPair> pendingKeys() throws IOException {
        return KeyReplacement.readPendingKey(files().key(), chain());
    }

    private List<X509Certificate> chain() throws IOException {
        return hasCertificate() ? PemFile.readCertificates(files().certificate()) : List.of();
    }

    public X509Certificate certificate() throws IOException {
        return PemFile.readCertificates(files().certificate()).getFirst();
    }

    /**
     * Obtains a certificate with a token, and stores it.
     *
     * @param timeout how long to retry while the issuer is unreachable or busy
     * @param notes receives progress and warnings for the operator
     * @throws EnrolException if the issuer has refused or was not reached
     */
    public void join(
            JoinToken token,
            ProxySettings proxySettings,
            String name,
            Declaration declaration,
            Duration timeout,
            Consumer<String> notes)
            throws IOException {
        KeyPair keys = loadOrCreateKeys();
        byte[] request =
                EnrolRequest.join(token, name, keys.getPublic(), declaration).encode(keys.getPrivate(), pendingKeys());
        EnrolResponse.Granted granted = new IssuerClient(token.issuer(), proxySettings)
                .request(request, timeout, why -> notes.accept(why + "; retrying for " + Durations.format(timeout)));
        store(name, granted, token.issuer(), declaration);
        Renewal.clockSkewWarning(granted.issuerTime(), Instant.now()).ifPresent(notes);
    }

    /**
     * Sends the node's {@link Declaration} (its address and permitted senders) to the issuer, which also checks the
     * node's certificate. On success, stores the issuer's location.
     *
     * @return false if the issuer refuses the certificate, as after a revocation, or if every server has the wrong
     *     key; true if the issuer accepts the certificate, is busy or is unreachable
     */
    public boolean redeclare(IssuerLocation issuer, ProxySettings proxySettings, Declaration declaration)
            throws IOException {
        Signer signer = Signer.read(files().key(), files().certificate());
        try {
            new IssuerClient(issuer, proxySettings)
                    .request(EnrolRequest.of(
                                    EnrolRequest.Purpose.DECLARE,
                                    issuer.keyId(),
                                    enrolmentSettings().getString("name"),
                                    signer,
                                    declaration)
                            .encode(signer.key(), pendingKeys()));
            remember(issuer, declaration);
            // The issuer may have moved while this node was off.
            remember(issuer);
            return true;
        } catch (EnrolException e) {
            return e.kind() == EnrolResponse.Cause.RETRY;
        }
    }

    /** Stores the certificate granted for the node's key, and the settings that came with it. */
    public void store(String name, EnrolResponse.Granted granted, IssuerLocation issuer, Declaration declaration)
            throws IOException {
        granted.requireAnchored();
        // Keep the edge seeds of the first join. The configuration file has a copy of them, and a difference from
        // that copy would be mistaken for an edit by the operator.
        boolean isRejoin = hasCertificate()
                && hasEnrolment()
                && issuer().filter(known -> known.keyId().equals(issuer.keyId()))
                        .isPresent();
        Map<String, Object> settings = Map.of(
                "name",
                name,
                "cluster",
                granted.cluster(),
                "role",
                Certificates.isEdge(granted.chain().getFirst()) ? "edge" : "core",
                "seed-nodes",
                granted.seedNodes(),
                "edge-seeds",
                isRejoin ? enrolmentSettings().getStringList("edge-seeds") : granted.edgeSeeds());
        remember(issuer);
        remember(issuer, declaration);
        SecretFiles.write(
                path,
                List.of(
                        configFile("enrolment.conf", settings),
                        configFile(DEPLOYERS_FILE, Map.of("from", granted.deployers())),
                        Content.of(files().trusted(), granted.trusted()),
                        Content.of(files().certificate(), granted.chain())));
    }

    /** Whether a join has stored its settings here. False if the operator has supplied the certificates instead. */
    boolean hasEnrolment() {
        return Files.exists(path.resolve("enrolment.conf"));
    }

    /** The settings that the node received when it joined, by their keys below {@code banyan}. */
    public Config enrolmentSettings() throws IOException {
        return read("enrolment.conf", IdentityDirectory::requireEnrolment)
                .orElseThrow(() -> new IOException(path + " is incomplete; restore it, or remove it and join again"));
    }

    private static Config requireEnrolment(Config config) {
        List.of("name", "cluster", "role").forEach(config::getString);
        List.of("seed-nodes", "edge-seeds").forEach(config::getStringList);
        return config;
    }

    /** The recorded address; empty if the node joined by itself with a configured token, or predates this record. */
    public Optional<Address> address() throws IOException {
        return read(ADDRESS_FILE, config -> new Address(config.getString("host"), config.getBoolean("detected")));
    }

    /** Stores the address that {@link #address} will return. */
    public void storeAddress(Address address) throws IOException {
        SecretFiles.write(configFile(ADDRESS_FILE, Map.of("host", address.host(), "detected", address.detected())));
    }

    /**
     * The proxy settings that {@code join} has recorded; direct if there are none.
     *
     * @param noProxy the configured patterns, which apply in addition to the recorded ones
     */
    public ProxySettings proxy(List<String> noProxy) throws IOException {
        return read(
                        PROXY_FILE,
                        config -> ProxySettings.of(
                                config.getString("url"),
                                Stream.concat(noProxy.stream(), config.getStringList("no-proxy").stream())
                                        .toList()))
                .orElse(ProxySettings.DIRECT);
    }

    /**
     * Stores the settings for {@link #proxy}. They may contain a password, so they are not kept in the world-readable {@code node.conf}.
     *
     * @param noProxy the configured patterns, which are not recorded
     */
    public void storeProxy(ProxySettings proxySettings, List<String> noProxy) throws IOException {
        if (proxySettings.proxy().isEmpty()) {
            AtomicFile.at(path.resolve(PROXY_FILE)).delete();
            return;
        }
        List<String> patterns = new ArrayList<>(proxySettings.noProxy().patterns());
        patterns.removeAll(new HostPatterns(noProxy).patterns());
        Content rendered = configFile(
                PROXY_FILE, Map.of("url", proxySettings.proxy().get().urlWithPassword(), "no-proxy", patterns));
        SecretFiles.write(Content.secret(rendered.file(), rendered.text()));
    }

    /** The issuer, if this node knows one. */
    public Optional<IssuerLocation> issuer() throws IOException {
        return read(
                "issuer.conf",
                config -> new IssuerLocation(config.getStringList("addresses"), config.getString("key")));
    }

    /** Stores the issuer's location. */
    void remember(IssuerLocation issuer) throws IOException {
        SecretFiles.write(configFile("issuer.conf", Map.of("addresses", issuer.addresses(), "key", issuer.keyId())));
    }

    /** Records that this issuer has received the declaration. */
    void remember(IssuerLocation issuer, Declaration declared) throws IOException {
        SecretFiles.write(configFile("declared.conf", Map.of("digest", issuer.keyId() + declared.digest())));
    }

    /** Whether this issuer has received the declaration. False if the record is unreadable, so that the node declares again. */
    boolean hasDeclared(IssuerLocation issuer, Declaration declaration) {
        try {
            return read("declared.conf", config -> config.getString("digest"))
                    .equals(Optional.of(issuer.keyId() + declaration.digest()));
        } catch (IOException e) {
            LOG.warn("ignoring {}: {}", path.resolve("declared.conf"), String.valueOf(e.getCause()));
            return false;
        }
    }

    private Content configFile(String name, Map<String, Object> values) {
        String text = ConfigFactory.parseMap(values)
                .root()
                .render(ConfigRenderOptions.defaults().setOriginComments(false).setJson(false));
        return Content.worldReadable(path.resolve(name), "format=" + FORMAT + "\n" + text);
    }

    private <T> Optional<T> read(String name, Function<Config, T> reader) throws IOException {
        Path file = path.resolve(name);
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        try {
            Config config = ConfigFactory.parseString(
                    Files.readString(file), ConfigParseOptions.defaults().setOriginDescription(file.toString()));
            if (config.getInt("format") != FORMAT) {
                throw new IOException("it has the newer format " + config.getInt("format") + "; upgrade Banyan");
            }
            return Optional.of(reader.apply(config.withoutPath("format")));
        } catch (CharacterCodingException | ConfigException | IllegalArgumentException e) {
            if (name.equals(PROXY_FILE)) {
                // A syntax error may quote the password.
                throw new IOException(file + " is damaged; delete it, and repeat 'banyan join' with --proxy");
            }
            throw new IOException(
                    file + " is damaged (" + e.getMessage()
                            + "); restore it, or run 'banyan node reset' and join again",
                    e);
        } catch (IOException e) {
            throw new IOException("cannot read " + file + ": " + SecretFiles.reason(e), e);
        }
    }

    /**
     * The nodes that the join token named for {@code banyan.deploy.from}.
     *
     * @return empty if the configuration sets that key or {@code hook-from}, because the machine's own policy takes precedence
     */
    public List<String> deployers(Section banyan) throws IOException {
        boolean hasOwnPolicy =
                banyan.has("deploy.from") || !banyan.texts("receive.hook-from").isEmpty();
        return hasOwnPolicy
                ? List.of()
                : read(DEPLOYERS_FILE, config -> config.getStringList("from")).orElse(List.of());
    }
}
