package dev.banyan.overlay.deploy.core;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Decides when a member requests the images of one repository. It requests one at a time, the newest first, so that the others arrive as differences from
 * it. A pure state machine; not thread-safe.
 */
public final class ImageStaging {
    /** The interval at which {@link #request} is to be called while images are lacking. */
    public static final long REQUEST_NANOS = Staging.REQUEST_NANOS;

    /** Unanswered requests after which the member reports a failure. It continues to ask. */
    private static final int REQUESTS_MAX = 24;

    private Map<Content, Copy> copies = new LinkedHashMap<>();

    /** Sets the versions that the member needs and does not have, the newest first. */
    public void lacks(long nowNanos, List<Content> versions) {
        Map<Content, Copy> next = new LinkedHashMap<>();
        versions.forEach(content -> next.put(content, copies.getOrDefault(content, new Copy(nowNanos))));
        copies = next;
    }

    /** Forgets the failures of a version that has been pushed again. */
    public void retry(long nowNanos, Content content) {
        copies.computeIfPresent(content, (key, copy) -> copy.reset(nowNanos));
    }

    /** The version to request now, if any. One that no member offers does not block the others. */
    public Optional<Content> request(long nowNanos) {
        if (copies.values().stream().anyMatch(copy -> copy.receiving)) {
            return Optional.empty();
        }
        Optional<Map.Entry<Content, Copy>> next = copies.entrySet().stream()
                .filter(one -> nowNanos >= one.getValue().nextRequestNanos)
                .min(Comparator.comparingInt(one -> one.getValue().requests));
        next.map(Map.Entry::getValue).ifPresent(copy -> {
            copy.requests++;
            copy.nextRequestNanos = nowNanos + REQUEST_NANOS;
        });
        return next.map(Map.Entry::getKey);
    }

    /** Accepts a transfer, unless the version is not lacking or is already arriving. */
    public boolean accept(Content content) {
        Copy copy = copies.get(content);
        if (copy == null || copy.receiving) {
            return false;
        }
        copy.receiving = true;
        copy.requests = 0;
        return true;
    }

    /** That transfer has ended. */
    public void received(long nowNanos, Content content, String holder, Optional<String> failure) {
        Optional.ofNullable(copies.get(content)).ifPresent(copy -> copy.received(nowNanos, holder, failure));
    }

    /** The version that is arriving, or else the newest one that is lacking. */
    public Optional<Content> current() {
        return copies.entrySet().stream()
                .min(Comparator.comparing(one -> !one.getValue().receiving))
                .map(Map.Entry::getKey);
    }

    /** Whether a version is arriving, or is the next to be requested and has not failed. */
    public boolean isExpected(Content content) {
        Copy copy = copies.get(content);
        return copy != null
                && current().equals(Optional.of(content))
                && (copy.receiving || (copy.isExpected() && copy.failedHolders().isEmpty()));
    }

    public List<Content> lacking() {
        return List.copyOf(copies.keySet());
    }

    /** Empty unless the version is lacking. */
    public Optional<SupplyPlan.Demand> demand(long nowNanos, Content content) {
        return Optional.ofNullable(copies.get(content)).map(copy -> {
            SupplyPlan.Need idle = copy.mayDownload(nowNanos) ? SupplyPlan.Need.LACKING : SupplyPlan.Need.NONE;
            return new SupplyPlan.Demand(copy.receiving ? SupplyPlan.Need.RECEIVING : idle, copy.failedHolders());
        });
    }

    /** The reason why a version is not expected to arrive. */
    public Optional<String> failure(Content content) {
        return Optional.ofNullable(copies.get(content))
                .filter(copy -> copy.hasFailed() || copy.requests > REQUESTS_MAX)
                .map(copy -> copy.hasFailed() ? copy.error() : "no member that responds has the image; push it again");
    }
}
