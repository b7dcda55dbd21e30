package dev.banyan.overlay.net.security;

import dev.banyan.overlay.base.platform.AtomicFile;
import dev.banyan.overlay.base.platform.RootAccess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;

/** Writes keys, certificates and related files atomically and durably. Keys are never readable by other users. All methods block. */
public final class SecretFiles {
    private static final String OWNER_ONLY = "rw-------";
    private static final int PEM_COLUMNS = 64;

    private SecretFiles() {}

    /**
     * The content of one file.
     *
     * @param permissions as {@code ls -l} shows them
     */
    public record Content(Path file, String text, String permissions) {
        /** A private key in PEM. */
        public static Content of(Path file, PrivateKey key) {
            return secret(file, pem("PRIVATE KEY", key.getEncoded()));
        }

        /** A private key in PEM, followed by its public key. */
        public static Content of(Path file, KeyPair keys) {
            return secret(
                    file,
                    pem("PRIVATE KEY", keys.getPrivate().getEncoded())
                            + pem("PUBLIC KEY", keys.getPublic().getEncoded()));
        }

        /** A private key in PEM, followed by its certificates. */
        public static Content of(Path file, Signer signer) {
            return secret(
                    file,
                    of(file, signer.key()).text() + of(file, signer.chain()).text());
        }

        /** Certificates in PEM. */
        public static Content of(Path file, List<X509Certificate> certificates) {
            return worldReadable(
                    file,
                    certificates.stream()
                            .map(one -> pem("CERTIFICATE", Certificates.encode(one)))
                            .collect(Collectors.joining()));
        }

        /** Text that only this user can read. */
        public static Content secret(Path file, String text) {
            return new Content(file, text, OWNER_ONLY);
        }

        /** Text that all users can read. */
        public static Content worldReadable(Path file, String text) {
            return new Content(file, text, "rw-r--r--");
        }

        private static String pem(String label, byte[] der) {
            return "-----BEGIN " + label + "-----\n"
                    + Base64.getMimeEncoder(PEM_COLUMNS, new byte[] {'\n'}).encodeToString(der) + "\n-----END " + label
                    + "-----\n";
        }

        /** Omits the text, which may be a key. */
        @Override
        public String toString() {
            return file.toString();
        }
    }

    /**
     * Throws if any of the files exists.
     *
     * @param advice appended to the error message
     */
    public static void requireAbsent(List<Path> files, String advice) throws IOException {
        for (Path file : files) {
            if (Files.exists(file)) {
                throw new IOException(file + " already exists; " + advice);
            }
        }
    }

    /** Writes one file, as {@link #write(Path, List)}. */
    public static void write(Content content) throws IOException {
        write(Objects.requireNonNull(content.file().toAbsolutePath().getParent()), List.of(content));
    }

    /**
     * Writes all files under temporary names, then renames them in order. A missing directory is created with access for this user
     * only. If root writes into a directory of another user, such as the service account, the files are given to that user.
     */
    public static void write(Path directory, List<Content> contents) throws IOException {
        try {
            createDirectory(directory);
            List<AtomicFile.Staged> staged = new ArrayList<>();
            for (Content content : contents) {
                staged.add(atomicFile(content.file(), content.permissions())
                        .stage(content.text().getBytes(StandardCharsets.UTF_8)));
            }
            for (AtomicFile.Staged file : staged) {
                file.commit();
            }
        } catch (IOException e) {
            throw new IOException("cannot write to " + directory + ": " + reason(e), e);
        }
    }

    /** Creates a directory that only this user can access, unless it exists. Missing parents get the default permissions. */
    public static void createDirectory(Path directory) throws IOException {
        RootAccess.refuseForeignLinks(directory);
        try {
            atomicFile(directory.toAbsolutePath(), "rwx------").createDirectories();
        } catch (FileAlreadyExistsException e) {
            throw new IOException(e.getFile() + " is not a directory", e);
        }
    }

    private static AtomicFile atomicFile(Path path, String permissions) {
        return AtomicFile.at(path).withPermissions(permissions).withSetup(RootAccess::inheritOwner);
    }

    /** Describes an I/O failure. Needed because the JDK's message for a missing or forbidden file is only the file name. */
    public static String reason(IOException e) {
        return e instanceof NoSuchFileException
                ? "no such file"
                : e instanceof AccessDeniedException ? "permission denied" : String.valueOf(e.getMessage());
    }
}
