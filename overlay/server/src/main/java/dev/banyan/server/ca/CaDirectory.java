package dev.banyan.server.ca;

import dev.banyan.overlay.security.CertificateChain;
import dev.banyan.overlay.security.PemFile;
import dev.banyan.overlay.security.SecuritySettings;
import dev.banyan.server.ca.SecretFiles.Content;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * A CA stored as {@code ca.pem} and {@code ca.key} in a private directory. A CA created with other tools also works if
 * its key is not encrypted. Files are replaced only on request. All methods block.
 */
public record CaDirectory(Path path) {
    private static final String CERTIFICATE = "ca.pem";
    private static final String KEY = "ca.key";

    /**
     * A request for a node certificate.
     *
     * @param lifetime capped at the CA's expiry
     * @param into the output directory; created if it is missing
     * @param alsoTrusted files with further CA certificates that the node should trust
     * @param replace whether existing files may be overwritten
     */
    public record Request(String node, Duration lifetime, Path into, List<Path> alsoTrusted, boolean replace) {
        public Request {
            alsoTrusted = List.copyOf(alsoTrusted);
        }
    }

    /**
     * The files that were written for a node.
     *
     * @param files the values for {@code banyan.security}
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
        SecretFiles.refuseExisting(
                List.of(path.resolve(KEY), path.resolve(CERTIFICATE)),
                "use that CA, or create a new one in another directory");
        CertificateAuthority made = CertificateAuthority.create(cluster, lifetime, now);
        SecretFiles.write(
                path,
                List.of(
                        Content.of(path.resolve(KEY), made.key()),
                        Content.of(path.resolve(CERTIFICATE), List.of(made.certificate()))));
        return made.certificate().getNotAfter().toInstant();
    }

    /**
     * Issues a key and a certificate for a node.
     *
     * @throws IOException if the files already exist or the CA cannot be read; the message is meant for the user
     */
    public Issued issue(Request request, Instant now) throws IOException {
        Path into = request.into();
        SecuritySettings.Files files = new SecuritySettings.Files(
                into.resolve("certificate.pem"), into.resolve("key.pem"), into.resolve("trusted.pem"));
        if (!request.replace()) {
            SecretFiles.refuseExisting(
                    List.of(files.key(), files.certificate(), files.trusted()), "replace it with --replace");
        }
        CertificateAuthority authority = read();
        if (!authority.certificate().getNotAfter().toInstant().isAfter(now)) {
            throw new IOException("the CA in " + path + " expired at "
                    + authority.certificate().getNotAfter().toInstant() + "; create a new one in another directory");
        }
        Set<X509Certificate> trusted = new LinkedHashSet<>(List.of(authority.certificate()));
        for (Path other : request.alsoTrusted()) {
            trusted.addAll(certificates(other));
        }
        CertificateAuthority.Issued issued = authority.issue(request.node(), request.lifetime(), now);
        SecretFiles.write(
                into,
                List.of(
                        Content.of(files.trusted(), List.copyOf(trusted)),
                        Content.of(files.certificate(), List.of(issued.certificate())),
                        Content.of(files.key(), issued.key())));
        return new Issued(files, issued.certificate().getNotAfter().toInstant());
    }

    private CertificateAuthority read() throws IOException {
        Path certificate = path.resolve(CERTIFICATE);
        Path keyFile = path.resolve(KEY);
        if (!Files.exists(certificate) && !Files.exists(keyFile)) {
            throw new IOException("there is no CA in " + path.toAbsolutePath()
                    + "; create one with 'banyan ca init', or name its directory with --directory");
        }
        PrivateKey key;
        try {
            key = PemFile.read(keyFile).key();
        } catch (IOException e) {
            throw new IOException("cannot use " + keyFile + ", the CA's key: " + SecretFiles.reason(e), e);
        }
        List<X509Certificate> chain = CertificateChain.of(key, certificates(certificate))
                .orElseThrow(() -> new IOException(keyFile + " does not match the certificate in " + certificate));
        return new CertificateAuthority(key, chain.get(0));
    }

    private static List<X509Certificate> certificates(Path file) throws IOException {
        try {
            List<X509Certificate> found = PemFile.read(file).certificates();
            if (found.isEmpty()) {
                throw new IOException("it contains no certificate");
            }
            return found;
        } catch (IOException e) {
            throw new IOException("cannot use " + file + ": " + SecretFiles.reason(e), e);
        }
    }
}
