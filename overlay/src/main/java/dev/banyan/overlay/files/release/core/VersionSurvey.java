package dev.banyan.overlay.files.release.core;

import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The versions of one directory that each member of a group has, according to its own report. Immutable. */
public final class VersionSurvey {
    private final SortedMap<String, VersionHistory> historiesByMember = new TreeMap<>();
    private final SortedMap<String, VersionId> idsByTransfer = new TreeMap<>();

    /** @param reported the history of every member that answered */
    public VersionSurvey(SortedMap<String, VersionHistory> reported) {
        reported.values().stream()
                .flatMap(history -> history.versions().stream())
                .filter(version -> version.id().isExact())
                .forEach(version -> idsByTransfer.put(version.released().transfer(), version.id()));
        reported.forEach((member, history) -> historiesByMember.put(member, withContentIds(history)));
    }

    /** Fills in missing content IDs from other copies of the same transfer, because a transfer delivers the same bytes to all members. */
    private VersionHistory withContentIds(VersionHistory history) {
        List<VersionCopy> versions = history.versions().stream()
                .map(version -> {
                    VersionId exact = idsByTransfer.get(version.released().transfer());
                    return exact != null && exact.matches(version.id()) ? version.withId(exact) : version;
                })
                .toList();
        return new VersionHistory(versions, history.currentNumber(), history.applied(), history.goodNumbers());
    }

    /** The history of a member, with content IDs wherever the group knows them; {@link VersionHistory#EMPTY} if the member did not respond. */
    public VersionHistory historyOf(String member) {
        return historiesByMember.getOrDefault(member, VersionHistory.EMPTY);
    }

    /** The members that lack the latest released version, sorted; empty if it was released to all members. */
    public List<String> membersOutsideLatestRelease() {
        return versions()
                .max(Comparator.comparing(VersionCopy::released))
                .filter(latest -> latest.released().millis() != 0)
                .map(VersionCopy::id)
                .filter(id -> versions().noneMatch(version -> version.id().matches(id) && version.forAll()))
                .map(id -> members().stream()
                        .filter(member -> historyOf(member).find(id).isEmpty())
                        .toList())
                .orElse(List.of());
    }

    List<String> members() {
        return List.copyOf(historiesByMember.keySet());
    }

    Stream<VersionCopy> versions() {
        return historiesByMember.values().stream().flatMap(history -> history.versions().stream());
    }
}
