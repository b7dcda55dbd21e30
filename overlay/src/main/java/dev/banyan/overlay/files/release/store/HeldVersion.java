package dev.banyan.overlay.files.release.store;

import dev.banyan.overlay.engine.bulk.disk.FileOpener;
import dev.banyan.overlay.engine.bulk.transfer.ReleaseStamp;
import dev.banyan.overlay.files.release.core.VersionCopy;
import dev.banyan.overlay.files.release.core.VersionHistory;
import dev.banyan.overlay.files.release.core.VersionId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A member's report of one version that it stores. {@link VersionMetadata} describes the components that are not listed here.
 *
 * @param present whether it is the current version
 * @param bytes the total size of its files
 * @param names the number of its manifest entries, excluding the directory itself
 * @param owners whether its files have the owners of the originals
 * @param sinceMillis its {@link StoredVersion#lastUse}, in milliseconds since 1970
 * @param content the content ID; empty if unknown
 * @param keepVersions the number of previous versions to keep; empty if the member runs Banyan 0.3.0
 */
public record HeldVersion(
        String name,
        String version,
        boolean present,
        String before,
        String transfer,
        String source,
        long bytes,
        int names,
        boolean owners,
        long sinceMillis,
        String content,
        String beforeContent,
        long sentMillis,
        boolean forAll,
        Optional<Integer> keepVersions) {
    /**
     * The versions in a receive directory, grouped by name, and within a name in the order of arrival.
     *
     * @param onlyName the name to report; empty for all
     */
    public static List<HeldVersion> listIn(Path receiveDirectory, Optional<String> onlyName) throws IOException {
        List<HeldVersion> held = new ArrayList<>();
        for (String name : VersionLayout.names(receiveDirectory)) {
            if (onlyName.isPresent() && !onlyName.get().equals(name)) {
                continue;
            }
            Versions versions = new Versions(receiveDirectory.resolve(name), FileOpener.SYSTEM);
            int current = versions.current().map(StoredVersion::number).orElse(VersionHistory.NONE);
            for (StoredVersion version : versions.all()) {
                VersionMetadata metadata = version.metadata();
                held.add(new HeldVersion(
                        name,
                        metadata.version(),
                        version.number() == current,
                        metadata.before(),
                        metadata.transfer(),
                        metadata.source(),
                        metadata.contentBytes(),
                        metadata.entries() - 1, // Excludes the entry of the directory itself.
                        metadata.withOwners(),
                        version.lastUse().toEpochMilli(),
                        metadata.content(),
                        metadata.beforeContent(),
                        metadata.sentMillis(),
                        metadata.forAll(),
                        Optional.of(metadata.keepVersions())));
            }
        }
        return held;
    }

    /** Converts one member's reports about one name to a history, numbering the versions in the order of the list. */
    public static VersionHistory historyOf(List<HeldVersion> held) {
        List<VersionCopy> versions = new ArrayList<>();
        int current = VersionHistory.NONE;
        for (HeldVersion one : held) {
            versions.add(one.asVersion(versions.size() + 1));
            current = one.present ? versions.size() : current;
        }
        return new VersionHistory(versions, current, ReleaseStamp.NONE, List.of());
    }

    private VersionCopy asVersion(int number) {
        Optional<VersionId> replaced =
                before.isEmpty() ? Optional.empty() : Optional.of(new VersionId(before, beforeContent));
        VersionId id = new VersionId(version, content);
        return new VersionCopy(number, id, replaced, new ReleaseStamp(sentMillis, transfer), forAll, 0, sinceMillis);
    }
}
