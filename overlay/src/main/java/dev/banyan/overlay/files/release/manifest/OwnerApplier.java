package dev.banyan.overlay.files.release.manifest;

import dev.banyan.overlay.base.platform.FileOwners;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.engine.bulk.disk.StoreException.Kind;
import java.io.IOException;
import java.nio.file.Path;

/** Gives files their manifest's owners, if those are preserved. If not, {@link #modeOf} clears setuid and setgid. */
public final class OwnerApplier {
    private static final int SETUID_SETGID_BITS = 06000;

    private final boolean preservesOwners;
    private final FileOwners owners = new FileOwners();

    public OwnerApplier(boolean preservesOwners) {
        this.preservesOwners = preservesOwners;
    }

    /** Whether this process runs as root, which changing an owner requires. */
    public static boolean canPreserve() {
        return "root".equals(System.getProperty("user.name"));
    }

    public int modeOf(ManifestEntry entry) {
        return preservesOwners ? entry.mode() : entry.mode() & ~SETUID_SETGID_BITS;
    }

    public void apply(Path file, ManifestEntry entry) throws IOException {
        try {
            if (preservesOwners && !entry.owner().isEmpty()) {
                owners.setOwnerAndGroup(file, entry.owner(), entry.group());
            }
        } catch (FileOwners.UnknownOwnerException e) {
            throw e.isGroup()
                    ? unknownOwnerError("group", entry.group(), entry, e)
                    : unknownOwnerError("user", entry.owner(), entry, e);
        }
    }

    private static StoreException unknownOwnerError(String kind, String name, ManifestEntry entry, IOException cause) {
        return new StoreException(
                Kind.IO,
                kind + " '" + name + "', the owner of " + entry.displayPath()
                        + ", does not exist on this node; create the " + kind
                        + ", or send the directory without --owner",
                cause);
    }
}
