package dev.banyan.overlay.files.release.core;

import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The versions of one directory that each member of a group reports to have. Immutable. */
public final class VersionSurvey {
    private final SortedMap<String, History> members = new TreeMap<>();
    private final SortedMap<String, VersionId> delivered = new TreeMap<>();

    /** @param reported the history of every member that answered */
    public VersionSurvey(SortedMap<String, History> reported) {
        reported.values().stream()
                .flatMap(history -> history.versions().stream())
                .filter(version -> version.id().isExact())
                .forEach(version -> delivered.put(version.released().transfer(), version.id()));
        reported.forEach((member, history) -> members.put(member, identified(history)));
    }

    /** Fills in missing content IDs from other copies of the same transfer, because a transfer delivers the same bytes to all members. */
    private History identified(History history) {
        List<Version> versions = history.versions().stream()
                .map(version -> {
                    VersionId exact = delivered.get(version.released().transfer());
                    return exact != null && exact.matches(version.id()) ? version.identifiedAs(exact) : version;
                })
                .toList();
        return new History(versions, history.currentNumber(), history.applied(), history.goodNumbers());
    }

    /** The history of a member, with content IDs wherever the group knows them; {@link History#EMPTY} if the member did not respond. */
    public History of(String member) {
        return members.getOrDefault(member, History.EMPTY);
    }

    /** The members that lack the latest release, if it was addressed only to others; sorted. */
    public List<String> outsideLatestRelease() {
        return versions()
                .max(Comparator.comparing(Version::released))
                .filter(latest -> latest.released().millis() != 0)
                .map(Version::id)
                .filter(id -> versions().noneMatch(version -> version.id().matches(id) && version.forAll()))
                .map(id -> members().stream()
                        .filter(member -> of(member).find(id).isEmpty())
                        .toList())
                .orElse(List.of());
    }

    List<String> members() {
        return List.copyOf(members.keySet());
    }

    Stream<Version> versions() {
        return members.values().stream().flatMap(history -> history.versions().stream());
    }
}
