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
 * @param offer the part of the plan that the rollback's announcement carries, besides the manifest digest
 * @param unaffected selected members that do not have the directory; their failures do not count
 * @param unchanged selected members on which the version is already current
 */
public record RollbackPlan(VersionId version, RollbackTarget offer, List<String> unaffected, List<String> unchanged) {
    /**
     * Plans a rollback.
     *
     * @param name of the directory, for messages
     * @param selection names of the members that are to roll back; empty for all
     * @param digits leading digits of a version ID; empty to undo the latest release that a selected member runs
     */
    public static RollbackPlan of(String name, VersionSurvey survey, List<String> selection, Optional<String> digits)
            throws RollbackRefusedException {
        if (survey.versions().findAny().isEmpty()) {
            throw new RollbackRefusedException(
                    "no member has received a directory " + name + "; 'banyan release list' lists the directories");
        }
        List<String> selected = filter(survey.members(), member -> selection.isEmpty() || selection.contains(member));
        List<String> running =
                filter(selected, member -> survey.of(member).current().isPresent());
        VersionId version = digits.isPresent()
                ? named(name, survey, digits.get())
                : predecessor(name, survey, running.stream().map(survey::of).toList());
        return new RollbackPlan(
                version,
                offer(survey, version, !selection.isEmpty(), running.isEmpty()),
                running.isEmpty()
                        ? List.of()
                        : filter(selected, member -> survey.of(member).current().isEmpty()),
                filter(running, member -> currentOf(survey.of(member)).id().equals(version)));
    }

    /** Whether the latest release of the selected members is current on none of them, so that a rollback without a version would go back a second time. */
    public static boolean isRolledBack(VersionSurvey survey, List<String> selection) {
        List<History> running = survey.members().stream()
                .filter(member -> selection.isEmpty() || selection.contains(member))
                .map(survey::of)
                .filter(history -> history.current().isPresent())
                .toList();
        if (running.isEmpty()) {
            return false;
        }
        ReleaseStamp current = lastRelease(survey, latest(survey, running));
        return running.stream()
                .flatMap(history -> history.versions().stream())
                .anyMatch(version -> version.released().isAfter(current));
    }

    /**
     * The members that this plan would switch if it applied to all, although the named or undone release was sent only to other members.
     *
     * @param isNamed whether the user has named the version, rather than asked to undo the latest release
     */
    public List<String> bystanders(VersionSurvey survey, boolean isNamed) {
        List<String> running =
                filter(survey.members(), member -> survey.of(member).current().isPresent());
        VersionId concerned = isNamed
                ? version
                : latest(survey, running.stream().map(survey::of).toList());
        if (survey.versions().anyMatch(one -> one.id().matches(concerned) && one.forAll())) {
            return List.of();
        }
        return filter(
                running,
                member -> !unchanged.contains(member)
                        && (isNamed
                                ? survey.of(member).find(concerned).isEmpty()
                                : !currentOf(survey.of(member)).id().equals(concerned)));
    }

    /** The result of a member as it counts for this rollback; empty if it does not count. */
    public Optional<MemberState> count(String member, MemberState reported) {
        return reported instanceof MemberState.Verified || !unaffected.contains(member)
                ? Optional.of(reported)
                : Optional.empty();
    }

    private static List<String> filter(List<String> members, Predicate<String> test) {
        return members.stream().filter(test).toList();
    }

    private static Version currentOf(History history) {
        return history.current().orElseThrow();
    }

    private static VersionId named(String name, VersionSurvey survey, String digits) throws RollbackRefusedException {
        String prefix = digits.toLowerCase(Locale.ROOT);
        List<VersionId> found = survey.versions()
                .map(Version::id)
                .filter(id -> id.startsWith(prefix))
                .distinct()
                .toList();
        List<VersionId> distinct = found.stream()
                .filter(id -> id.isExact() || found.stream().noneMatch(other -> other.isExact() && other.matches(id)))
                .toList();
        if (prefix.isEmpty() || distinct.size() != 1) {
            throw new RollbackRefusedException(distinct.size() + " versions of " + name + " begin with '" + digits
                    + "', not one; 'banyan release list " + name + "' lists them");
        }
        return distinct.get(0);
    }

    /** The version that the latest release replaced on most of the members that run it; in a tie, the oldest version. */
    private static VersionId predecessor(String name, VersionSurvey survey, List<History> running)
            throws RollbackRefusedException {
        if (running.isEmpty()) {
            throw new RollbackRefusedException("none of the selected members has the directory " + name
                    + "; 'banyan release list " + name + "' lists the members that do not");
        }
        VersionId latest = latest(survey, running);
        List<VersionId> replaced = running.stream()
                .filter(history -> currentOf(history).id().equals(latest))
                .flatMap(history -> history.predecessor().stream())
                .toList();
        return replaced.stream()
                .distinct()
                .max(Comparator.comparingInt((VersionId id) -> Collections.frequency(replaced, id))
                        .thenComparing(id -> lastRelease(survey, id), Comparator.reverseOrder()))
                .filter(id -> survey.versions().anyMatch(version -> version.id().matches(id)))
                .orElseThrow(() -> new RollbackRefusedException("no member has the version of " + name
                        + " that preceded " + latest.shortText() + "; 'banyan release list " + name
                        + "' lists the versions, and --version-id selects one"));
    }

    /** The most recently released current version. If older nodes stored no stamps, prefers one that no current version replaced, then the most common. */
    private static VersionId latest(VersionSurvey survey, List<History> running) {
        List<VersionId> current =
                running.stream().map(history -> currentOf(history).id()).toList();
        List<VersionId> distinct = current.stream().distinct().toList();
        if (distinct.stream().allMatch(id -> lastRelease(survey, id).millis() != 0)) {
            return Collections.max(distinct, Comparator.comparing(id -> lastRelease(survey, id)));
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

    private static ReleaseStamp lastRelease(VersionSurvey survey, VersionId id) {
        return survey.versions()
                .filter(version -> version.id().equals(id))
                .map(Version::released)
                .max(Comparator.naturalOrder())
                .orElse(ReleaseStamp.NONE);
    }

    /**
     * Builds the target to announce. A directory that was only ever sent to some members must not spread to the others.
     *
     * @param isCatchUp whether no selected member has the directory, so that the user evidently wants them to get it
     */
    private static RollbackTarget offer(
            VersionSurvey survey, VersionId version, boolean isSelective, boolean isCatchUp) {
        List<String> holders = filter(
                survey.members(), member -> survey.of(member).find(version).isPresent());
        List<String> senders = survey.versions()
                .map(other -> other.released().sender())
                .distinct()
                .filter(sender -> !isCatchUp && survey.of(sender).current().isEmpty())
                .toList();
        return new RollbackTarget(
                version.content(), holders, isSelective || survey.versions().anyMatch(Version::forAll), senders);
    }
}
