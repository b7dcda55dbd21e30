package dev.banyan.server.access;

import static dev.banyan.overlay.base.json.Mappers.JSON;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import dev.banyan.overlay.base.platform.AtomicFile;
import dev.banyan.overlay.base.platform.FileLocks;
import dev.banyan.overlay.base.platform.RootAccess;
import dev.banyan.overlay.net.security.SecretFiles;
import dev.banyan.overlay.net.security.Signer;
import dev.banyan.server.identity.ca.CertificateAuthority;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The grants (named sets of permissions) and keys of the remote port, which serves the admin API to other machines.
 * Grants are read for each request, so changes by other processes apply at once. Thread-safe; all methods block.
 */
public record AccessDirectory(Path path) {
    /** Format 2 adds {@link ImageRetention}. A grant without a retention is written in format 1, which 0.3.0 reads. */
    private static final int FORMAT = 2;

    private static final String SUFFIX = ".json";
    private static final Duration AUTHORITY_LIFETIME = Duration.ofDays(20 * 365);
    private static final int SECRET_BYTES = 32;

    /** Excludes other threads, because a file lock excludes only other processes. */
    private static final Object IN_PROCESS_LOCK = new Object();

    private record GrantFile(int format, Grant grant) {}

    /** An operation on the files, for {@link #locked}. */
    public interface Change<T> {
        T run() throws IOException;
    }

    /** Returns the access directory within a node's state directory. */
    public static AccessDirectory in(Path stateDirectory) {
        return new AccessDirectory(stateDirectory.toAbsolutePath().normalize().resolve("access"));
    }

    /** Returns 256 random bits in hexadecimal digits. */
    public static String newSecret() {
        byte[] bits = new byte[SECRET_BYTES];
        new SecureRandom().nextBytes(bits);
        return HexFormat.of().formatHex(bits);
    }

    /** Reads a grant, which may have expired; empty if there is none with this name. */
    public Optional<Grant> grant(String name) throws IOException {
        if (!Grant.isName(name)) {
            return Optional.empty();
        }
        Path file = grantFile(name);
        try {
            JsonNode stored = JSON.readTree(Files.readAllBytes(file));
            if (stored.path("format").asInt() > FORMAT) {
                throw new IOException(file + " was written by a later release; upgrade, or remove the grant");
            }
            GrantFile parsed = JSON.treeToValue(stored, GrantFile.class);
            if (parsed == null
                    || parsed.grant() == null
                    || !parsed.grant().name().equals(name)) {
                throw new IOException(damageMessage(name));
            }
            return Optional.of(parsed.grant());
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (JsonProcessingException e) {
            throw new IOException(damageMessage(name), e);
        }
    }

    private String damageMessage(String name) {
        return grantFile(name) + " is damaged; run 'banyan access remove " + name + "' and create the grant again";
    }

    /** Reads all grants, sorted by file name. */
    public List<Grant> grants() throws IOException {
        List<Grant> grants = new ArrayList<>();
        try (Stream<Path> files = Files.list(path.resolve("grants"))) {
            for (Path file : files.sorted().toList()) {
                String name = String.valueOf(file.getFileName());
                if (name.endsWith(SUFFIX)) {
                    grant(name.substring(0, name.length() - SUFFIX.length())).ifPresent(grants::add);
                }
            }
        } catch (NoSuchFileException e) {
            return List.of();
        }
        return List.copyOf(grants);
    }

    /** Stores a grant, replacing any with its name. */
    public void put(Grant grant) throws IOException {
        SecretFiles.createDirectory(path);
        int format = grant.permissions().retention() == null ? 1 : FORMAT;
        SecretFiles.write(SecretFiles.Content.secret(
                grantFile(grant.name()), JSON.writeValueAsString(new GrantFile(format, grant)) + "\n"));
    }

    /** Removes a grant, and returns whether it existed. */
    public boolean remove(String name) throws IOException {
        return Grant.isName(name)
                && Files.exists(grantFile(name))
                && AtomicFile.at(grantFile(name)).delete();
    }

    private Path grantFile(String name) {
        return path.resolve("grants").resolve(name + SUFFIX);
    }

    /** Returns the CA of the remote port's TLS certificates, created on first use. Nodes do not trust this CA. */
    CertificateAuthority authority(String node) throws IOException {
        Path file = path.resolve("authority.pem");
        return locked(() -> {
            if (Files.notExists(file)) {
                Signer created = CertificateAuthority.create(node + " remote", AUTHORITY_LIFETIME, Instant.now())
                        .signer();
                SecretFiles.write(SecretFiles.Content.of(file, created));
            }
            return new CertificateAuthority(Signer.read(file, file));
        });
    }

    /** Returns the key that signs session tokens, and creates it on first use. */
    byte[] sessionKey() throws IOException {
        Path file = path.resolve("session.key");
        return locked(() -> {
            if (Files.notExists(file)) {
                SecretFiles.write(SecretFiles.Content.secret(file, newSecret() + "\n"));
            }
            String digits = Files.readString(file).strip();
            if (!digits.matches("[0-9a-f]{64}")) {
                throw new IOException(file + " is damaged; delete it, which ends all sessions");
            }
            return HexFormat.of().parseHex(digits);
        });
    }

    /** Runs a change while no other thread or process runs one. Not reentrant. */
    public <T> T locked(Change<T> change) throws IOException {
        synchronized (IN_PROCESS_LOCK) {
            SecretFiles.createDirectory(path);
            Path lock = path.resolve("lock");
            try (FileChannel channel = FileChannel.open(
                    lock, StandardOpenOption.CREATE, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS)) {
                RootAccess.inheritOwner(lock);
                FileLocks.awaitExclusive(channel); // Released with the channel.
                return change.run();
            }
        }
    }
}
