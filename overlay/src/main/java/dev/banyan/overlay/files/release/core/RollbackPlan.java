package dev.banyan.overlay.files.release.core;

import dev.banyan.overlay.engine.bulk.transfer.MemberState;
import dev.banyan.overlay.engine.bulk.transfer.ReleaseStamp;
import dev.banyan.overlay.engine.bulk.transfer.RollbackTarget;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The plan for a rollback of a directory: the version to restore, and the members on which it changes nothing.
 *
 * @param offer the part of the plan that is announced to the members
 * @param unaffected selected members without the directory, whose failures do not count; empty if all lack it
 * @param unchanged selected members on which the version is already current
 */
public record RollbackPlan(VersionId version, RollbackTarget offer, List<String> unaffected, List<String> unchanged) {
    /**
     * Plans a rollback.
     *
     * @param name the name of the directory, for messages
     * @param selection names of the members that are to roll back; empty for all
     * @param versionPrefix leading digits of a version ID; empty to undo the latest release that a selected member runs
     */
    public static RollbackPlan of(
            String name, VersionSurvey survey, List<String> selection, Optional<String> versionPrefix)
            throws RollbackRefusedException {
        if (survey.versions().findAny().isEmpty()) {
            throw new RollbackRefusedException(
                    "no responding member has a directory " + name + "; 'banyan release list' lists the directories");
        }
        List<String> selected = filter(survey.members(), member -> selection.isEmpty() || selection.contains(member));
        List<String> running =
                filter(selected, member -> survey.historyOf(member).current().isPresent());
        VersionId version = versionPrefix.isPresent()
                ? versionWithPrefix(name, survey, versionPrefix.get())
                : predecessorOfLatest(
                        name, survey, running.stream().map(survey::historyOf).toList());
        return new RollbackPlan(
                version,
                offer(survey, version, !selection.isEmpty(), running.isEmpty()),
                running.isEmpty()
                        ? List.of()
                        : filter(
                                selected,
                                member -> survey.historyOf(member).current().isEmpty()),
                filter(
                        running,
                        member -> currentOf(survey.historyOf(member)).id().equals(version)));
    }

    /** Whether the last release is already undone: a selected member stores a later release than any of them runs. */
    public static boolean isAlreadyRolledBack(VersionSurvey survey, List<String> selection) {
        List<VersionHistory> running = survey.members().stream()
                .filter(member -> selection.isEmpty() || selection.contains(member))
                .map(survey::historyOf)
                .filter(history -> history.current().isPresent())
                .toList();
        if (running.isEmpty()) {
            return false;
        }
        ReleaseStamp current = lastReleaseStamp(survey, latestCurrentVersion(survey, running));
        return running.stream()
                .flatMap(history -> history.versions().stream())
                .anyMatch(version -> version.released().isAfter(current));
    }

    /**
     * The members that this plan would switch if applied to all, but that the named or undone release did not target.
     *
     * @param isNamed whether the user has named the version, rather than asked to undo the latest release
     */
    public List<String> unintendedMembers(VersionSurvey survey, boolean isNamed) {
        List<String> running = filter(
                survey.members(), member -> survey.historyOf(member).current().isPresent());
        VersionId namedOrUndone = isNamed
                ? version
                : latestCurrentVersion(
                        survey, running.stream().map(survey::historyOf).toList());
        if (survey.versions().anyMatch(one -> one.id().matches(namedOrUndone) && one.forAll())) {
            return List.of();
        }
        return filter(
                running,
                member -> !unchanged.contains(member)
                        && (isNamed
                                ? survey.historyOf(member).find(namedOrUndone).isEmpty()
                                : !currentOf(survey.historyOf(member)).id().equals(namedOrUndone)));
    }

    /** Returns {@code reported}, or empty for an {@link #unaffected} member that has not verified the version. */
    public Optional<MemberState> countedState(String member, MemberState reported) {
        return reported instanceof MemberState.Verified || !unaffected.contains(member)
                ? Optional.of(reported)
                : Optional.empty();
    }

    private static List<String> filter(List<String> members, Predicate<String> test) {
        return members.stream().filter(test).toList();
    }

    private static VersionCopy currentOf(VersionHistory history) {
        return history.current().orElseThrow();
    }

    private static VersionId versionWithPrefix(String name, VersionSurvey survey, String versionPrefix)
            throws RollbackRefusedException {
        String prefix = versionPrefix.toLowerCase(Locale.ROOT);
        List<VersionId> found = survey.versions()
                .map(VersionCopy::id)
                .filter(id -> id.startsWith(prefix))
                .distinct()
                .toList();
        List<VersionId> distinct = found.stream()
                .filter(id -> id.isExact() || found.stream().noneMatch(other -> other.isExact() && other.matches(id)))
                .toList();
        if (prefix.isEmpty() || distinct.size() != 1) {
            throw new RollbackRefusedException(distinct.size() + " versions of " + name + " begin with '"
                    + versionPrefix + "', not one; 'banyan release list " + name + "' lists them");
        }
        return distinct.getFirst();
    }

    /** The version that the latest release replaced on most of the members that run it; in a tie, the oldest version. */
    private static VersionId predecessorOfLatest(String name, VersionSurvey survey, List<VersionHistory> running)
            throws RollbackRefusedException {
        if (running.isEmpty()) {
            throw new RollbackRefusedException("none of the selected members has the directory " + name
                    + "; 'banyan release list " + name + "' lists the members that do not");
        }
        VersionId latest = latestCurrentVersion(survey, running);
        List<VersionId> replaced = running.stream()
                .filter(history -> currentOf(history).id().equals(latest))
                .flatMap(history -> history.predecessor().stream())
                .toList();
        return replaced.stream()
                .distinct()
                .max(Comparator.comparingInt((VersionId id) -> Collections.frequency(replaced, id))
                        .thenComparing(id -> lastReleaseStamp(survey, id), Comparator.reverseOrder()))
                .filter(id -> survey.versions().anyMatch(version -> version.id().matches(id)))
                .orElseThrow(() -> new RollbackRefusedException("no member has the version of " + name
                        + " that preceded " + latest.shortText() + "; 'banyan release list " + name
                        + "' lists the versions, and --version-id selects one"));
    }

    /**
     * The most recently released current version. If a release time is unknown (older nodes store none), prefers a
     * version that no current one replaced, then the most common.
     */
    private static VersionId latestCurrentVersion(VersionSurvey survey, List<VersionHistory> running) {
        List<VersionId> current =
                running.stream().map(history -> currentOf(history).id()).toList();
        List<VersionId> distinct = current.stream().distinct().toList();
        if (distinct.stream().allMatch(id -> lastReleaseStamp(survey, id).millis() != 0)) {
            return Collections.max(distinct, Comparator.comparing(id -> lastReleaseStamp(survey, id)));
        }
        List<VersionId> replaced = running.stream()
                .flatMap(history -> history.predecessor().stream())
                .distinct()
                .toList();
        return Collections.max(
                distinct,
                Comparator.comparing((VersionId id) -> !replaced.contains(id))
                        .thenComparingInt(id -> Collections.frequency(current, id)));
    }

    private static ReleaseStamp lastReleaseStamp(VersionSurvey survey, VersionId id) {
        return survey.versions()
                .filter(version -> version.id().equals(id))
                .map(VersionCopy::released)
                .max(Comparator.naturalOrder())
                .orElse(ReleaseStamp.NONE);
    }

    /**
     * Builds the target to announce. If a directory was only ever sent to some members, it must not spread to the
     * others, unless the user has selected them.
     *
     * @param isCatchUp whether no selected member has the directory, which shows that the user wants them to get it
     */
    private static RollbackTarget offer(
            VersionSurvey survey, VersionId version, boolean hasSelection, boolean isCatchUp) {
        List<String> holders = filter(
                survey.members(),
                member -> survey.historyOf(member).find(version).isPresent());
        List<String> senders = survey.versions()
                .map(other -> other.released().sender())
                .distinct()
                .filter(sender ->
                        !isCatchUp && survey.historyOf(sender).current().isEmpty())
                .toList();
        return new RollbackTarget(
                version.content(), holders, hasSelection || survey.versions().anyMatch(VersionCopy::forAll), senders);
    }
}
