package dev.banyan.overlay.deploy.core;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Chooses which members of a rollout activate the version in which wave. */
public final class WavePlanner {
    private WavePlanner() {}

    /**
     * The next wave.
     *
     * @param remaining the members that have not been activated
     * @param size the maximum number of members; 0 for no limit. A wave with a size, or of one site, is also limited to
     *     {@link MemberHashes#SIZE_MAX}
     */
    static List<String> nextWave(List<String> remaining, int size, Strategy strategy, Survey survey) {
        List<String> ordered = ordered(remaining, strategy, survey);
        String site = survey.siteOf(ordered.getFirst());
        int limit = size == 0 && !strategy.bySite()
                ? Integer.MAX_VALUE
                : Math.min(size == 0 ? Integer.MAX_VALUE : size, MemberHashes.SIZE_MAX);
        return ordered.stream()
                .filter(member -> !strategy.bySite() || survey.siteOf(member).equals(site))
                .limit(limit)
                .toList();
    }

    /** Chooses the canaries. Members without a hook or health check come last, as they cannot detect a bad version. */
    static List<String> canaries(List<String> remaining, int count, Strategy strategy, Survey survey) {
        return ordered(remaining, strategy, survey).stream()
                .sorted(Comparator.comparing(member -> !survey.hasFlag(member, Report.Flag.CHECKED)))
                .limit(Math.min(count, MemberHashes.SIZE_MAX))
                .toList();
    }

    /**
     * Orders the members by site if {@code bySite} is set. Otherwise it interleaves the sites, to avoid taking down a
     * whole site in one wave. Activating a member whose service is down costs no capacity, so such members come first
     * (within their site, if ordered by site).
     */
    private static List<String> ordered(List<String> members, Strategy strategy, Survey survey) {
        Map<String, Integer> countsBySite = new TreeMap<>();
        Map<String, Integer> positionInSite = new TreeMap<>();
        members.forEach(member -> positionInSite.put(
                member, strategy.bySite() ? 0 : countsBySite.merge(survey.siteOf(member), 1, Integer::sum)));
        return members.stream()
                .sorted(Comparator.comparing((String member) -> strategy.bySite() ? survey.siteOf(member) : "")
                        .thenComparing(member -> !survey.hasFlag(member, Report.Flag.DOWN))
                        .thenComparing(member -> positionInSite.getOrDefault(member, 0))
                        .thenComparing(survey::siteOf))
                .toList();
    }

    /** The waves of a rollout to the targets of a survey, assuming that no target fails. */
    public static List<List<String>> allWaves(Strategy strategy, Survey survey) {
        Set<String> remaining = new TreeSet<>(survey.targets().keySet());
        int size = strategy.waveSize(remaining.size());
        List<List<String>> waves = new ArrayList<>();
        while (!remaining.isEmpty()) {
            List<String> wave = waves.isEmpty() && strategy.canary() > 0
                    ? canaries(List.copyOf(remaining), strategy.canary(), strategy, survey)
                    : nextWave(List.copyOf(remaining), size, strategy, survey);
            waves.add(wave);
            wave.forEach(remaining::remove);
        }
        return waves;
    }
}
