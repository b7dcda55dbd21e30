package dev.banyan.overlay.files.release.core;

import dev.banyan.overlay.engine.bulk.transfer.ReleaseStamp;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The stored versions of one directory on one member, and the rules for releases, rollbacks and pruning. Immutable. The
 * member persists this record, so the rules hold across restarts. A version may be stored in several numbered copies.
 *
 * @param currentNumber the number of the copy to which the directory's symbolic link points; {@link #NONE} if there is none
 * @param applied stamp of the last release or rollback that took effect
 * @param goodNumbers the numbers of the last two good versions (those whose hook succeeded), the latest first
 */
public record VersionHistory(
        List<VersionCopy> versions, int currentNumber, ReleaseStamp applied, List<Integer> goodNumbers) {
    public static final int NONE = 0;

    /** The history of a member that never received the directory. */
    public static final VersionHistory EMPTY = new VersionHistory(List.of(), NONE, ReleaseStamp.NONE, List.of());

    /** A copy is not pruned for this long after its last use, because programs may still be reading it. */
    public static final Duration PRUNING_GRACE = Duration.ofMinutes(10);

    private static final Comparator<VersionCopy> LAST_USED_FIRST = Comparator.comparingLong(VersionCopy::lastUseMillis)
            .thenComparingInt(VersionCopy::number)
            .reversed();

    /** The decision about a release or rollback. */
    public enum Verdict {
        /** It takes effect. */
        APPLY,
        /** It took effect earlier and is announced again, as after a restart; nothing changes. */
        REPEAT,
        /** A later one has taken effect; it is rejected. */
        SUPERSEDED
    }

    public VersionHistory {
        versions = List.copyOf(versions);
        goodNumbers = List.copyOf(goodNumbers);
    }

    /**
     * Decides whether the release or rollback with this stamp takes effect. A stamp without a clock reading cannot be ordered and
     * takes effect on arrival.
     */
    public Verdict judge(ReleaseStamp stamp) {
        if (stamp.transfer().equals(applied.transfer())) {
            return current().isPresent() ? Verdict.REPEAT : Verdict.APPLY;
        }
        return applied.isAfter(stamp) ? Verdict.SUPERSEDED : Verdict.APPLY;
    }

    /**
     * Makes a released version current, if {@link #judge} allows it. Sending the current version again keeps its predecessor.
     *
     * @param arrived a new copy, or an existing one that proved identical to what was sent
     */
    public VersionHistory withRelease(VersionCopy arrived) {
        if (judge(arrived.released()) != Verdict.APPLY) {
            return this;
        }
        Optional<VersionId> replaced = current()
                .flatMap(current -> current.id().matches(arrived.id()) ? predecessor() : Optional.of(current.id()));
        return withCopy(arrived.withReplaced(replaced))
                .activate(arrived.number(), arrived.released(), arrived.lastUseMillis());
    }

    /** Makes a stored version current, if {@link #judge} allows it. */
    public VersionHistory withRollback(VersionCopy target, ReleaseStamp stamp, long nowMillis) {
        return judge(stamp) == Verdict.APPLY ? activate(target.number(), stamp, nowMillis) : this;
    }

    private VersionHistory activate(int number, ReleaseStamp stamp, long nowMillis) {
        // The outgoing version's last use must be later than that of every other version, even if the wall clock was
        // set back.
        long outgoingLastUseMillis = versions.stream()
                .mapToLong(version -> version.lastUseMillis() + 1)
                .reduce(nowMillis, Math::max);
        VersionHistory updated = current()
                .map(current -> withCopy(current.withLastUse(outgoingLastUseMillis)))
                .orElse(this);
        ReleaseStamp next = new ReleaseStamp(Math.max(stamp.millis(), applied.millis()), stamp.transfer());
        return new VersionHistory(updated.versions, number, next, goodNumbers);
    }

    /** Adds a copy, or replaces the one with the same number, without making it current. */
    public VersionHistory withCopy(VersionCopy version) {
        List<VersionCopy> all = new ArrayList<>(versions);
        all.removeIf(other -> other.number() == version.number());
        all.add(version);
        return new VersionHistory(all, currentNumber, applied, goodNumbers);
    }

    /**
     * Records that the hook succeeded.
     *
     * @param id the version ID (64 digits) that the hook was given
     */
    public VersionHistory withHookSuccess(String id) {
        return currentOrNewest(versions.stream().filter(version -> version.id().startsWith(id)))
                .map(good -> Stream.concat(Stream.of(good.number()), goodNumbers.stream())
                        .distinct()
                        .limit(2)
                        .toList())
                .map(numbers -> new VersionHistory(versions, currentNumber, applied, numbers))
                .orElse(this);
    }

    public Optional<VersionCopy> current() {
        return versions.stream()
                .filter(version -> version.number() == currentNumber)
                .findFirst();
    }

    /** The version that a rollback restores; it may have been pruned. Never the current version itself. */
    public Optional<VersionId> predecessor() {
        VersionCopy current = current().orElse(null);
        if (current == null || current.replaced().isEmpty()) {
            return Optional.empty();
        }
        VersionId replaced = current.replaced().get();
        List<VersionId> others = versions.stream()
                .sorted(LAST_USED_FIRST)
                .map(VersionCopy::id)
                .filter(id -> !id.matches(current.id()))
                .toList();
        Optional<VersionId> stored = others.stream().filter(replaced::matches).findFirst();
        // Older nodes recorded a version that was sent twice as its own predecessor.
        return stored.or(() -> replaced.matches(current.id()) ? others.stream().findFirst() : Optional.of(replaced));
    }

    /** Finds a copy that matches the ID. Prefers an exact match, then the current copy, then the newest. */
    public Optional<VersionCopy> find(VersionId id) {
        return currentOrNewest(versions.stream().filter(version -> version.id().equals(id) && id.isExact()))
                .or(() -> currentOrNewest(
                        versions.stream().filter(version -> version.id().matches(id))));
    }

    private Optional<VersionCopy> currentOrNewest(Stream<VersionCopy> copies) {
        return copies.max(Comparator.comparing((VersionCopy version) -> version.number() == currentNumber)
                .thenComparingInt(VersionCopy::number));
    }

    /** Whether the ID matches versions with different contents. */
    public boolean isAmbiguous(VersionId id) {
        return versions.stream()
                        .map(VersionCopy::id)
                        .filter(other -> other.isExact() && other.matches(id))
                        .distinct()
                        .count()
                > 1;
    }

    /**
     * The copies that are pruned once their {@link #PRUNING_GRACE} is over. The result excludes the current copy, one
     * copy of each of the {@code keepVersions} other versions that were used last, and the last good version. If that
     * version is current and {@code keepVersions} is positive, the previous good one is kept too, so that failed
     * releases cannot displace every rollback target. If the user has removed the directory's link, nothing is kept.
     */
    public List<VersionCopy> surplusCopies() {
        VersionCopy current = current().orElse(null);
        if (current == null) {
            return versions;
        }
        boolean keepsEarlierGood = current.keepVersions() > 0 && goodNumbers.indexOf(currentNumber) == 0;
        List<Integer> good =
                keepsEarlierGood ? goodNumbers : goodNumbers.stream().limit(1).toList();
        List<VersionId> kept = new ArrayList<>();
        List<VersionCopy> surplus = new ArrayList<>();
        for (VersionCopy version : previousInRetentionOrder(current)) {
            VersionId id = version.id();
            boolean isDuplicate = id.isExact() && (id.equals(current.id()) || kept.contains(id));
            if (!isDuplicate && kept.size() < current.keepVersions()) {
                kept.add(id);
            } else if (!good.contains(version.number())) {
                surplus.add(version);
            }
        }
        return surplus;
    }

    /**
     * The other copies, most recently used first. If the last change was a release, the current version's predecessor
     * comes first regardless, because a restored backup or a cancelled transfer can change the times of last use.
     */
    private List<VersionCopy> previousInRetentionOrder(VersionCopy current) {
        Optional<VersionId> preferred = predecessor()
                .filter(_ -> applied.transfer().equals(current.released().transfer()));
        return versions.stream()
                .filter(version -> version.number() != currentNumber)
                .sorted(Comparator.comparing((VersionCopy version) -> !preferred.equals(Optional.of(version.id())))
                        .thenComparing(LAST_USED_FIRST))
                .toList();
    }

    public List<VersionCopy> prunableCopies(long nowMillis) {
        return surplusCopies().stream()
                .filter(version -> version.lastUseMillis() + PRUNING_GRACE.toMillis() < nowMillis)
                .toList();
    }
}
