package dev.banyan.overlay.files.release.receive;

import dev.banyan.overlay.files.release.store.SharedStorage;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/**
 * Protects those names in a node's receive directories that are reserved, in any group, for a deployment or an image
 * repository: no received file, release or rollback may change them. Thread-safe; no method blocks.
 */
public final class Reservations {
    /** The names that one group reserves, either for its deployments or for image repositories. */
    @FunctionalInterface
    public interface Source {
        /** Whether the name is reserved in this receive directory, an absolute and normalized path. Must not block. */
        boolean isReserved(Path directory, String name);
    }

    private final List<Source> sources = new CopyOnWriteArrayList<>();

    public void add(Source source) {
        sources.add(source);
    }

    public void remove(Source source) {
        sources.remove(source);
    }

    /** Why a name must not be changed; empty if it may. The {@link SharedStorage} of a reserved name counts too. */
    Optional<String> refusal(Path directory, String name) {
        Path normalized = directory.toAbsolutePath().normalize();
        Stream<String> candidates = name.endsWith(SharedStorage.SUFFIX)
                ? Stream.of(name, name.substring(0, name.length() - SharedStorage.SUFFIX.length()))
                : Stream.of(name);
        return candidates
                .filter(candidate -> sources.stream().anyMatch(source -> source.isReserved(normalized, candidate)))
                .findFirst()
                .map(candidate -> "refused: " + candidate
                        + " follows a deployment; use 'banyan deploy', or end it with 'banyan deployment remove'");
    }
}
