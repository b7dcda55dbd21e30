package dev.banyan.bench.chaos.check;

import dev.banyan.bench.chaos.history.Event;
import dev.banyan.bench.chaos.history.History;
import dev.banyan.bench.chaos.history.Observation.Resource;
import dev.banyan.bench.chaos.history.Observation.Usage;
import java.time.Duration;
import java.util.List;

/**
 * Checks for resource leaks ({@link Promise#R1}). The first third of the samples is ignored, because caches and tables are filling. Of
 * the rest, the median of the last quarter may exceed the median of the first quarter by at most a tenth or a small
 * fixed amount, whichever is greater.
 */
record LeakChecks(History history, Findings findings) {
    /** Nodes keep old data for 10 minutes, so in a shorter run, usage may still be growing after the first third. */
    private static final Duration CHECKED_SPAN_MIN = Duration.ofMinutes(45);

    private static final long MIB = 1 << 20;
    private static final int GROWTH_PERCENT_MAX = 10;

    void run() {
        history.byNode(Usage.class).forEach((node, samples) -> {
            if (samples.getLast().end() - samples.getFirst().start() >= CHECKED_SPAN_MIN.toMillis()) {
                for (Resource resource : Resource.values()) {
                    checkGrowth(node, resource, samples.subList(samples.size() / 3, samples.size()));
                }
            }
        });
    }

    private void checkGrowth(String node, Resource resource, List<Event<Usage>> samplesAfterWarmUp) {
        List<Event<Usage>> samples = samplesAfterWarmUp.stream()
                .filter(sample -> sample.fact().amounts().containsKey(resource))
                .toList();
        int quarter = samples.size() / 4;
        if (quarter == 0) {
            findings.always(Promise.R1, false, () -> resource + " of " + node + " could not be measured");
            return;
        }
        long early = median(samples.subList(0, quarter), resource);
        long late = median(samples.subList(samples.size() - quarter, samples.size()), resource);
        findings.always(
                Promise.R1,
                late - early <= Math.max(toleratedGrowth(resource), early * GROWTH_PERCENT_MAX / 100),
                () -> resource + " of " + node + " grew from " + early + " to " + late,
                samples.getFirst(),
                samples.getLast());
    }

    private static long toleratedGrowth(Resource resource) {
        return switch (resource) {
            case HEAP_BYTES -> 2 * MIB;
            case DIRECT_BYTES -> 4 * MIB;
            case DISK_BYTES -> 16 * MIB;
            case THREADS -> 4;
            case DESCRIPTORS -> 10;
        };
    }

    private static long median(List<Event<Usage>> samples, Resource resource) {
        long[] amounts = samples.stream()
                .mapToLong(sample -> sample.fact().amounts().getOrDefault(resource, 0L))
                .sorted()
                .toArray();
        return amounts[amounts.length / 2];
    }
}
