package dev.banyan.overlay.files.release.store;

import dev.banyan.overlay.files.release.core.VersionId;
import java.io.IOException;
import java.util.List;

/** Tells which versions of a directory are pinned, which protects them from pruning and eviction. */
@FunctionalInterface
public interface Pins {
    Pins NONE = _ -> List.of();

    /** Reads a directory's pins. Pruning calls this under {@link Versions#lock}, so that it cannot miss a new pin. */
    List<VersionId> pinnedVersions(VersionLayout layout) throws IOException;
}
