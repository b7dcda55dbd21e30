package dev.banyan.server.ca;

import java.io.IOException;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.PrivateKey;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Set;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemWriter;

/** Writes keys and certificates in PEM. Keys are readable for their user alone from the first byte on. */
final class SecretFiles {
    private SecretFiles() {}

    /**
     * What is to be in a file.
     *
     * @param permissions as {@code ls -l} shows them
     */
    record Content(Path file, String text, String permissions) {
        static Content of(Path file, PrivateKey key) throws IOException {
            return new Content(file, pem("PRIVATE KEY", key.getEncoded()), "rw-------");
        }

        static Content of(Path file, List<X509Certificate> certificates) throws IOException {
            StringBuilder text = new StringBuilder();
            for (X509Certificate certificate : certificates) {
                try {
                    text.append(pem("CERTIFICATE", certificate.getEncoded()));
                } catch (CertificateEncodingException e) {
                    throw new IOException("cannot encode a certificate: " + e, e);
                }
            }
            return new Content(file, text.toString(), "rw-r--r--");
        }

        private static String pem(String label, byte[] der) throws IOException {
            StringWriter text = new StringWriter();
            try (PemWriter writer = new PemWriter(text)) {
                writer.writeObject(new PemObject(label, der));
            }
            return text.toString();
        }
    }

    /** @param next what to do instead, half a sentence */
    static void refuseExisting(List<Path> files, String next) throws IOException {
        for (Path file : files) {
            if (Files.exists(file)) {
                throw new IOException(file + " already exists; " + next);
            }
        }
    }

    /**
     * Writes all, then moves all to their places: whoever reads meanwhile finds each whole, and all of one kind but for a moment. The directory
     * is created for this user alone.
     */
    static void write(Path directory, List<Content> contents) throws IOException {
        try {
            if (!Files.isDirectory(directory)) {
                Path parent = directory.toAbsolutePath().getParent();
                if (parent != null) {
                    Files.createDirectories(parent);
                }
                Files.createDirectory(directory, permissions(directory, "rwx------"));
            }
            for (Content content : contents) {
                writeNew(fresh(content.file()), content);
            }
            for (Content content : contents) {
                Files.move(fresh(content.file()), content.file(), StandardCopyOption.ATOMIC_MOVE);
            }
        } catch (IOException e) {
            throw new IOException("cannot write to " + directory + ": " + reason(e), e);
        }
    }

    private static Path fresh(Path file) {
        return file.resolveSibling(file.getFileName() + ".new");
    }

    private static void writeNew(Path file, Content content) throws IOException {
        Files.deleteIfExists(file); // of a run that was broken off
        try (FileChannel channel = FileChannel.open(
                file,
                Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                permissions(file, content.permissions()))) {
            ByteBuffer bytes = ByteBuffer.wrap(content.text().getBytes(StandardCharsets.US_ASCII));
            while (bytes.hasRemaining()) {
                channel.write(bytes);
            }
            channel.force(true);
        }
    }

    private static FileAttribute<?>[] permissions(Path file, String permissions) {
        return file.getFileSystem().supportedFileAttributeViews().contains("posix")
                ? new FileAttribute<?>[] {
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
                }
                : new FileAttribute<?>[0];
    }

    /** What is wrong with a file, where the JDK says no more than its name. */
    static String reason(IOException e) {
        return e instanceof NoSuchFileException
                ? "no such file"
                : e instanceof AccessDeniedException ? "permission denied" : String.valueOf(e.getMessage());
    }
}
