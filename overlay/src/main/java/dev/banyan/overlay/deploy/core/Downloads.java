package dev.banyan.overlay.deploy.core;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The versions of one deployment or repository that a member wants, and its download attempts. Versions with the same
 * files share one download. A pure state machine, but synchronized, because any thread may report a transfer.
 */
public final class Downloads {
    /** The interval at which a member asks for content. One request makes the root serve all members that lack the content. */
    public static final long REQUEST_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** By {@link #key}, the most urgent first. */
    private Map<String, Download> downloads = new LinkedHashMap<>();

    static String key(Content content) {
        return content.withoutApplication().version();
    }

    /** Sets the versions that the member needs, the most urgent first. {@code needs} tells whether the member lacks a version. */
    public synchronized void setWanted(
            long nowNanos, List<Content> versions, Function<Content, SupplyPlan.Need> needs) {
        Map<String, Download> next = new LinkedHashMap<>();
        downloads.values().forEach(download -> download.need = SupplyPlan.Need.NONE);
        for (Content content : versions) {
            next.computeIfAbsent(key(content), key -> downloads.getOrDefault(key, new Download(nowNanos, content)))
                    .recordNeed(content, needs.apply(content));
        }
        // Keep a download in progress even if its version is no longer needed: its transfer continues, and a later
        // generation may need that version again.
        downloads.values().stream()
                .filter(download -> download.receiving)
                .forEach(download -> next.putIfAbsent(key(download.content), download));
        downloads = next;
    }

    /** Forgets the requests and failures of the matching versions. A transfer in progress is unaffected. */
    public synchronized void resetAttempts(long nowNanos, Predicate<Content> condition) {
        downloads.values().stream()
                .filter(download -> condition.test(download.content))
                .forEach(download -> download.reset(nowNanos));
    }

    private Stream<Download> lackingDownloads() {
        return downloads.values().stream().filter(download -> download.need == SupplyPlan.Need.LACKING);
    }

    /** The versions that the member needs and does not have. */
    public synchronized List<Content> lacking() {
        return lackingDownloads().map(download -> download.content).toList();
    }

    /** Returns whether a request for a version is due, and if so counts it as sent. */
    synchronized boolean takeDueRequest(long nowNanos, Content content) {
        return downloads
                .computeIfAbsent(key(content), _ -> new Download(nowNanos, content))
                .takeDueRequest(nowNanos);
    }

    /**
     * Chooses the version to request now, and counts the request. Versions are downloaded one at a time, so that each can arrive as a delta
     * from the earlier ones. A version that no member offers does not block the others.
     */
    public synchronized Optional<Content> requestNext(long nowNanos) {
        return lackingDownloads()
                .filter(download -> nowNanos >= download.nextRequestNanos)
                .min(Comparator.comparingInt(download -> download.unansweredRequests))
                .filter(download ->
                        lackingDownloads().noneMatch(other -> other.receiving) && download.takeDueRequest(nowNanos))
                .map(download -> download.content);
    }

    /** Accepts a transfer, and returns its version; empty unless the announced version is lacking and not yet arriving. */
    public synchronized Optional<Content> acceptTransfer(Predicate<Content> isAnnounced) {
        Optional<Download> accepted = lackingDownloads()
                .filter(download -> !download.receiving && isAnnounced.test(download.content))
                .findFirst();
        accepted.ifPresent(Download::transferStarted);
        return accepted.map(download -> download.content);
    }

    /** Ends an accepted transfer. After a success, the need is undecided until the next {@link #setWanted}. */
    public synchronized void transferEnded(long nowNanos, Content content, String holder, Optional<String> failure) {
        propertyOf(content, download -> download)
                .ifPresent(download -> download.transferEnded(nowNanos, holder, failure));
    }

    public synchronized boolean isReceiving() {
        return downloads.values().stream().anyMatch(download -> download.receiving);
    }

    boolean isReceiving(Content content) {
        return propertyOf(content, download -> download.receiving).orElse(false);
    }

    /** The lacking version that is arriving, or else the most urgent one. */
    public synchronized Optional<Content> currentVersion() {
        return lackingDownloads()
                .min(Comparator.comparing(download -> !download.receiving))
                .map(download -> download.content);
    }

    /** Whether a version is the {@link #currentVersion} and is either arriving or expected with no failed attempt. */
    public synchronized boolean isImminent(Content content) {
        return currentVersion().equals(Optional.of(content))
                && propertyOf(content, Download::isImminent).orElse(false);
    }

    /** Whether many requests in a row for a version have started no transfer. The member continues to ask. */
    public boolean isUnavailable(Content content) {
        return propertyOf(content, Download::isUnavailable).orElse(false);
    }

    /** The cause of the last failure, if several downloads of a version have failed. */
    public Optional<String> failure(Content content) {
        return propertyOf(content, Download::failure).flatMap(cause -> cause);
    }

    /** The member's need for a version, as reported to the root; empty unless the version is wanted or arriving. */
    public Optional<SupplyPlan.Demand> demand(long nowNanos, Content content) {
        return propertyOf(content, download -> download.demand(nowNanos));
    }

    /** Returns a property of a version's download; empty unless the version is wanted or arriving. */
    synchronized <T> Optional<T> propertyOf(Content content, Function<Download, T> property) {
        return Optional.ofNullable(downloads.get(key(content))).map(property);
    }
}
