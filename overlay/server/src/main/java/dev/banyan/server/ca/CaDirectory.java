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
 * An authority of a cluster as files: {@code ca.pem} and {@code ca.key} in a directory of its user alone. An authority that was made otherwise
 * can be there as well, with a key without a password. No file is replaced unless the caller says so. Blocking.
 *
 * @param path of the directory
 */
public record CaDirectory(Path path) {
    private static final String CERTIFICATE = "ca.pem";
    private static final String KEY = "ca.key";

    /**
     * What is to be made for a node.
     *
     * @param node its name
     * @param lifetime of the certificate, which ends with that of the authority at the latest
     * @param into the directory to write to, created if it is missing
     * @param alsoTrusted files with certificates of other authorities that the node is to trust
     * @param replace whether files that are there may be replaced
     */
    public record Request(String node, Duration lifetime, Path into, List<Path> alsoTrusted, boolean replace) {
        public Request {
            alsoTrusted = List.copyOf(alsoTrusted);
        }
    }

    /**
     * What a node needs, in a directory of its own.
     *
     * @param files as {@code banyan.security} names them
     * @param validUntil when the certificate expires
     */
    public record Issued(SecuritySettings.Files files, Instant validUntil) {}

    /**
     * Makes the authority.
     *
     * @return when its certificate expires
     * @throws IOException if it is there already, or cannot be written; the message is for people
     */
    public Instant create(String cluster, Duration lifetime, Instant now) throws IOException {
        // Never in place of another one: whatever that one has signed could not be renewed any more.
        SecretFiles.refuseExisting(
                List.of(path.resolve(KEY), path.resolve(CERTIFICATE)),
                "use it, or make another one in another directory");
        CertificateAuthority made = CertificateAuthority.create(cluster, lifetime, now);
        SecretFiles.write(
                path,
                List.of(
                        Content.of(path.resolve(KEY), made.key()),
                        Content.of(path.resolve(CERTIFICATE), List.of(made.certificate()))));
        return made.certificate().getNotAfter().toInstant();
    }

    /**
     * Makes a key and a certificate for a node.
     *
     * @throws IOException if files are there already, or the authority cannot be read; the message is for people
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
            throw new IOException("the authority of " + path + " has expired on "
                    + authority.certificate().getNotAfter().toInstant() + "; make another one in another directory");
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
            throw new IOException("there is no authority in " + path.toAbsolutePath()
                    + "; 'banyan ca init' makes one, --directory names another place");
        }
        PrivateKey key;
        try {
            key = PemFile.read(keyFile).key();
        } catch (IOException e) {
            throw new IOException("cannot use " + keyFile + ", the authority's key: " + SecretFiles.reason(e), e);
        }
        List<X509Certificate> chain = CertificateChain.of(key, certificates(certificate))
                .orElseThrow(() -> new IOException(keyFile + " is not the key of the certificate in " + certificate));
        return new CertificateAuthority(key, chain.get(0));
    }

    private static List<X509Certificate> certificates(Path file) throws IOException {
        try {
            List<X509Certificate> found = PemFile.read(file).certificates();
            if (found.isEmpty()) {
                throw new IOException("it has no certificate");
            }
            return found;
        } catch (IOException e) {
            throw new IOException("cannot use " + file + ": " + SecretFiles.reason(e), e);
        }
    }
}
