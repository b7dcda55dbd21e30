package dev.banyan.server.identity.issuer;

import dev.banyan.overlay.base.platform.AtomicFile;
import dev.banyan.overlay.base.platform.RootAccess;
import dev.banyan.overlay.group.enrol.IdentityDirectory;
import dev.banyan.overlay.net.security.PemFile;
import dev.banyan.overlay.net.security.Signer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Reads and verifies the files of a state directory that belong in an {@link IssuerBackup}. All methods block. */
final class IssuerFiles {
    /** With these files, a restored issuer finds its cluster, and asks the other core nodes for later revocations. */
    private static final List<String> MEMBERSHIP_FILES =
            List.of("incarnation", "members", "contacts", "cores", "edges");

    private static final List<String> DIRECTORIES = List.of("records", "issuer", "identity");
    private static final int DEPTH_MAX = 4;
    private static final int READS_MAX = 50;

    private IssuerFiles() {}

    /** Returns file contents by relative path. As the node may be writing, rereads until two passes agree. */
    static SortedMap<String, String> snapshot(Path stateDirectory) throws IOException {
        SortedMap<String, String> last = read(stateDirectory, DIRECTORIES);
        for (int i = 0; i < READS_MAX; i++) {
            SortedMap<String, String> next = read(stateDirectory, DIRECTORIES);
            if (next.equals(last)) {
                next.putAll(read(stateDirectory, MEMBERSHIP_FILES));
                return next;
            }
            last = next;
        }
        throw new IOException(
                "the files in " + stateDirectory + " keep changing; try again when fewer machines are joining");
    }

    /** Reads these entries of the state directory, skipping lock files and temporary files. */
    static SortedMap<String, String> read(Path stateDirectory, List<String> entries) throws IOException {
        SortedMap<String, String> files = new TreeMap<>();
        for (String entry : entries) {
            collect(stateDirectory, entry, files);
        }
        return files;
    }

    private static void collect(Path stateDirectory, String name, SortedMap<String, String> files) throws IOException {
        Path path = stateDirectory.resolve(name);
        if (!isIncluded(name)) {
            return;
        }
        try {
            RootAccess.refuseForeignLinks(path);
            if (!Files.isDirectory(path)) {
                files.put(name, RootAccess.read(path));
                return;
            }
            try (Stream<Path> children = Files.list(path)) {
                for (Path child : children.toList()) {
                    collect(stateDirectory, name + "/" + child.getFileName(), files);
                }
            }
        } catch (NoSuchFileException e) {
            // The entry is optional, or the node has just deleted it.
        }
    }

    /** Whether a backup may contain this path. */
    static boolean isIncluded(String name) {
        List<String> parts = List.of(name.split("/", -1));
        return (MEMBERSHIP_FILES.contains(name) || DIRECTORIES.contains(parts.getFirst()))
                && parts.size() <= DEPTH_MAX
                && parts.stream().allMatch(part -> part.matches("[^.\\\\\\x00][^\\\\\\x00]*"))
                && !name.endsWith(AtomicFile.TEMPORARY_SUFFIX)
                && !name.equals("identity/lock");
    }

    /** Throws unless an issuer can start from this state directory. */
    static void verify(Path stateDirectory) throws IOException {
        IssuerDirectory issuer = IssuerDirectory.in(stateDirectory);
        issuer.key();
        issuer.ca().read();
        issuer.nodes();
        for (TokenEntry token : issuer.tokens()) {
            issuer.uses(token);
        }
        IdentityDirectory identity = IdentityDirectory.in(stateDirectory);
        if (identity.hasCertificate()) {
            Signer.read(identity.files().key(), identity.files().certificate());
            PemFile.readCertificates(identity.files().trusted());
        }
    }
}
