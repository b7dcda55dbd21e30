package dev.banyan.server.identity.ca;

import dev.banyan.overlay.group.records.RecordFiles;
import dev.banyan.overlay.group.records.RecordSignatures;
import dev.banyan.overlay.group.records.core.DurableRecord;
import dev.banyan.overlay.net.security.Certificates;
import dev.banyan.overlay.net.security.PemFile;
import dev.banyan.overlay.net.security.Revocation;
import dev.banyan.overlay.net.security.SecretFiles;
import dev.banyan.overlay.net.security.SecretFiles.Content;
import dev.banyan.overlay.net.security.SecuritySettings;
import dev.banyan.overlay.net.security.Signer;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * A CA stored as {@code ca.pem} and {@code ca.key} in a private directory. A CA created with other tools also works if
 * its key is not encrypted. Files are replaced only on request. All methods block.
 */
public record CaDirectory(Path path) {
    private static final String CERTIFICATE_FILE = "ca.pem";
    private static final String KEY_FILE = "ca.key";

    /**
     * A request for a node certificate.
     *
     * @param lifetime capped at the CA's expiry
     * @param into the output directory; created if it is missing
     * @param alsoTrusted files with further CA certificates that the node should trust
     * @param replace whether existing files may be overwritten
     * @param edge whether the certificate is restricted to the edge role
     */
    public record Request(
            String node, Duration lifetime, Path into, List<Path> alsoTrusted, boolean replace, boolean edge) {
        public Request {
            alsoTrusted = List.copyOf(alsoTrusted);
        }

        /** A request for a certificate that is valid for both the core and the edge role. */
        public Request(String node, Duration lifetime, Path into, List<Path> alsoTrusted, boolean replace) {
            this(node, lifetime, into, alsoTrusted, replace, false);
        }
    }

    /**
     * The files that were written for a node.
     *
     * @param files the paths to set in the node's {@code banyan.security} configuration
     */
    public record Issued(SecuritySettings.Files files, Instant validUntil) {}

    /**
     * Creates the CA.
     *
     * @return when its certificate expires
     * @throws IOException if a CA already exists or cannot be written; the message is meant for the user
     */
    public Instant create(String cluster, Duration lifetime, Instant now) throws IOException {
        // Never overwrite a CA: the certificates that it signed could no longer be renewed.
        SecretFiles.requireAbsent(
                List.of(path.resolve(KEY_FILE), path.resolve(CERTIFICATE_FILE)),
                "use that CA, or create a new one in another directory");
        CertificateAuthority authority = CertificateAuthority.create(cluster, lifetime, now);
        SecretFiles.write(
                path,
                List.of(
                        Content.of(path.resolve(KEY_FILE), authority.signer().key()),
                        Content.of(path.resolve(CERTIFICATE_FILE), List.of(authority.certificate()))));
        return authority.certificate().getNotAfter().toInstant();
    }

    /**
     * Issues a key and a certificate for a node.
     *
     * @throws IOException if a file exists and may not be replaced, or the CA is unusable; the message is for the user
     */
    public Issued issue(Request request, Instant now) throws IOException {
        Path into = request.into();
        SecuritySettings.Files files = new SecuritySettings.Files(
                into.resolve("certificate.pem"), into.resolve("key.pem"), into.resolve("trusted.pem"));
        if (!request.replace()) {
            SecretFiles.requireAbsent(
                    List.of(files.key(), files.certificate(), files.trusted()), "replace it with --replace");
        }
        CertificateAuthority authority = read();
        if (!authority.certificate().getNotAfter().toInstant().isAfter(now)) {
            throw new IOException("the CA in " + path + " expired at "
                    + authority.certificate().getNotAfter().toInstant() + "; create a new one in another directory");
        }
        if (authority.certificate().getNotBefore().toInstant().isAfter(now)) {
            throw new IOException("the CA in " + path + " is not valid before "
                    + authority.certificate().getNotBefore().toInstant() + "; check this machine's clock");
        }
        Set<X509Certificate> trusted = new LinkedHashSet<>(List.of(authority.certificate()));
        for (Path other : request.alsoTrusted()) {
            trusted.addAll(PemFile.readCertificates(other));
        }
        KeyPair keys = Certificates.newKeyPair();
        List<Revocation> nodeRevocations = revocations().load().stream()
                .flatMap(record -> RecordSignatures.revocationIn(record).stream())
                .filter(revocation -> revocation.name().equalsIgnoreCase(request.node()))
                .toList();
        List<X509Certificate> chain = authority.issue(
                new CertificateAuthority.Subject(request.node(), keys.getPublic(), request.edge()),
                CertificateAuthority.validFrom(now, request.lifetime(), nodeRevocations),
                now.plus(request.lifetime()));
        SecretFiles.write(
                into,
                List.of(
                        Content.of(files.trusted(), List.copyOf(trusted)),
                        Content.of(files.certificate(), chain),
                        Content.of(files.key(), keys.getPrivate())));
        return new Issued(files, chain.getFirst().getNotAfter().toInstant());
    }

    /** Whether the directory has a CA, or a part of one. */
    public boolean exists() {
        return Files.exists(path.resolve(CERTIFICATE_FILE)) || Files.exists(path.resolve(KEY_FILE));
    }

    /** The revocations that this CA has signed. */
    public RecordFiles revocations() {
        return new RecordFiles(path.resolve("revocations.d"));
    }

    /** Signs and stores a revocation, so that {@link #issue} can date new certificates after the revoked period. */
    public DurableRecord revoke(Revocation revocation) throws IOException {
        DurableRecord record = RecordSignatures.signRevocation(revocation, read().signer());
        revocations().write(record);
        return record;
    }

    /** Reads the node certificates in the subdirectories, where {@code banyan ca issue} writes them by default. */
    public List<X509Certificate> issuedCertificates() throws IOException {
        List<X509Certificate> issued = new ArrayList<>();
        try (DirectoryStream<Path> nodeDirectories = Files.newDirectoryStream(
                path, nodeDirectory -> Files.exists(nodeDirectory.resolve("certificate.pem")))) {
            for (Path nodeDirectory : nodeDirectories) {
                issued.add(PemFile.readCertificates(nodeDirectory.resolve("certificate.pem"))
                        .getFirst());
            }
        }
        return issued;
    }

    /** Copies the CA and its revocations, replacing any CA in {@code other}. Throws if this CA may not sign. */
    public void copyTo(CaDirectory other) throws IOException {
        Signer signer = read().signer();
        CaChecks.requireCa(signer.certificate());
        SecretFiles.write(
                other.path,
                List.of(
                        Content.of(other.path.resolve(KEY_FILE), signer.key()),
                        Content.of(other.path.resolve(CERTIFICATE_FILE), signer.chain())));
        for (DurableRecord record : revocations().load()) {
            other.revocations().write(record);
        }
    }

    /** Reads the CA. The message of a failure is meant for the user. */
    public CertificateAuthority read() throws IOException {
        if (!exists()) {
            throw new IOException("there is no CA in " + path.toAbsolutePath()
                    + "; create one with 'banyan ca init', or name its directory with --directory");
        }
        return new CertificateAuthority(Signer.read(path.resolve(KEY_FILE), path.resolve(CERTIFICATE_FILE)));
    }
}
