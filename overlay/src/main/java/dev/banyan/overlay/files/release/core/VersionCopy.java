package dev.banyan.overlay.files.release.core;

import dev.banyan.overlay.engine.bulk.transfer.ReleaseStamp;
import java.util.Optional;

/**
 * One member's copy of a version of a directory. A member has two copies with the same ID if it modified the first and received the version again.
 *
 * @param number unique among the member's copies of the directory; positive
 * @param replaced the version that was current when this one was last released
 * @param released stamp of the last release of this version; rollbacks do not change it
 * @param forAll whether that release was addressed to all members
 * @param keepVersions the number of previous versions to keep while this one is current
 * @param lastUseMillis when this copy arrived or stopped being current, by the member's wall clock
 */
public record VersionCopy(
        int number,
        VersionId id,
        Optional<VersionId> replaced,
        ReleaseStamp released,
        boolean forAll,
        int keepVersions,
        long lastUseMillis) {
    VersionCopy withReplaced(Optional<VersionId> other) {
        return new VersionCopy(number, id, other, released, forAll, keepVersions, lastUseMillis);
    }

    public VersionCopy withReleaseStamp(ReleaseStamp stamp) {
        return new VersionCopy(number, id, replaced, stamp, forAll, keepVersions, lastUseMillis);
    }

    VersionCopy withLastUse(long millis) {
        return new VersionCopy(number, id, replaced, released, forAll, keepVersions, millis);
    }

    VersionCopy withId(VersionId newId) {
        return new VersionCopy(number, newId, replaced, released, forAll, keepVersions, lastUseMillis);
    }
}
