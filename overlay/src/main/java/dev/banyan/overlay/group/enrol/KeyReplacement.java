package dev.banyan.overlay.group.enrol;

import dev.banyan.overlay.net.security.Certificates;
import dev.banyan.overlay.net.security.PemFile;
import dev.banyan.overlay.net.security.SecretFiles;
import dev.banyan.overlay.net.security.SecretFiles.Content;
import dev.banyan.overlay.net.security.SecuritySettings;
import dev.banyan.overlay.net.security.Signer;
import java.io.IOException;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces a node's key and certificate so that the two files match after a crash at any point. The next key is added to the key file before the
 * issuer learns of it, then the certificate is replaced, and finally the unused key is removed. Symbolic links are followed. All methods block.
 *
 * @param current the key and certificate in the files
 * @param next the new key pair; empty if the key file cannot be written
 */
public record KeyReplacement(SecuritySettings.Files files, Signer current, Optional<KeyPair> next) {
    private static final Logger LOG = LoggerFactory.getLogger(KeyReplacement.class);

    /** Stores a new key, or reuses that of an unfinished replacement, which the issuer may have registered. */
    public static KeyReplacement begin(SecuritySettings.Files files) throws IOException {
        Signer current = Signer.read(files.key(), files.certificate());
        Optional<KeyPair> pending = readPendingKey(files.key(), current.chain());
        if (pending.isPresent()) {
            return new KeyReplacement(files, current, pending);
        }
        KeyPair next = Certificates.newKeyPair();
        try {
            write(files.key(), List.of(keyPairOf(current), next), current.chain());
            return new KeyReplacement(files, current, Optional.of(next));
        } catch (IOException e) {
            LOG.warn("the renewal keeps the key in {}: {}", files.key(), e.getMessage());
            return new KeyReplacement(files, current, Optional.empty());
        }
    }

    /** The next key of an unfinished replacement. */
    static Optional<KeyPair> readPendingKey(Path keyFile, List<X509Certificate> currentChain) throws IOException {
        List<PemFile> keys = PemFile.read(keyFile).keyCandidates(currentChain);
        return keys.size() > 1 ? Optional.of(keys.get(1).keyPair()) : Optional.empty();
    }

    /** The key to be certified. */
    public PublicKey requestedKey() {
        return next.orElseGet(() -> keyPairOf(current)).getPublic();
    }

    /** Installs a certificate. It is for the next key, unless there is none or the issuer runs an older Banyan. */
    public void finish(List<X509Certificate> chain) throws IOException {
        KeyPair certified = Stream.concat(next.stream(), Stream.of(keyPairOf(current)))
                .filter(keys -> keys.getPublic().equals(chain.getFirst().getPublicKey()))
                .findFirst()
                .orElseThrow(() -> new IOException("the issuer returned a certificate for another key"));
        write(files.certificate(), List.of(certified), chain);
        if (next.isPresent()) {
            write(files.key(), List.of(certified), chain);
        }
    }

    private static KeyPair keyPairOf(Signer signer) {
        return new KeyPair(signer.certificate().getPublicKey(), signer.key());
    }

    /** Replaces the file with the keys, the certificates or both, depending on which kinds it already contains. */
    private static void write(Path path, List<KeyPair> keys, List<X509Certificate> chain) throws IOException {
        Path file = path.toRealPath();
        PemFile before = PemFile.read(file);
        if (!before.hasKey()) {
            SecretFiles.write(Content.of(file, chain));
            return;
        }
        String text =
                keys.stream().map(keyPair -> Content.of(file, keyPair).text()).collect(Collectors.joining());
        SecretFiles.write(Content.secret(
                file,
                before.certificates().isEmpty()
                        ? text
                        : text + Content.of(file, chain).text()));
    }
}
