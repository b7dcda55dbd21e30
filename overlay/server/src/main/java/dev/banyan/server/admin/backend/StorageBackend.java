package dev.banyan.server.admin.backend;

import dev.banyan.overlay.Selector;
import dev.banyan.overlay.base.storage.PruneReport;
import dev.banyan.overlay.base.storage.StorageKind;
import dev.banyan.overlay.files.fetch.Preloads;
import dev.banyan.overlay.files.fetch.cache.Pins;
import dev.banyan.overlay.group.Callbacks;
import dev.banyan.overlay.node.OverlayNode;
import dev.banyan.overlay.node.member.GroupMember;
import dev.banyan.server.admin.json.PinReport;
import dev.banyan.server.admin.json.StorageReport;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** The admin API's operations on disk space: reporting usage, pruning, and pinning files against eviction. Thread-safe; no method blocks. */
public class StorageBackend {
    private final OverlayNode node;
    private final GroupMember group;

    protected StorageBackend(OverlayNode node, GroupMember group) {
        this.node = node;
        this.group = group;
    }

    /** Measures this node's disk usage. */
    public CompletionStage<StorageReport> localUsage() {
        return CompletableFuture.supplyAsync(
                () -> new StorageReport(
                        new TreeMap<>(Map.of(node.name(), node.storage().usage())), List.of(), List.of()),
                Callbacks.POOL);
    }

    /** Collects the disk usage of the members that match the selector, or of all members if it is empty. */
    public CompletionStage<StorageReport> memberUsage(Optional<Selector> selector) {
        return group.storageSurvey()
                .ask(selector)
                .thenApply(answers -> new StorageReport(
                        answers.byMember(),
                        Stream.concat(answers.silent().stream(), answers.without().stream())
                                .sorted()
                                .toList(),
                        group.absentMembers(selector).stream()
                                .filter(member -> !answers.byMember().containsKey(member))
                                .toList()));
    }

    /** Removes this node's unprotected items of the given kinds. */
    public CompletionStage<PruneReport> prune(Set<StorageKind> kinds, boolean dryRun) {
        return CompletableFuture.supplyAsync(() -> node.storage().budget().prune(kinds, dryRun), Callbacks.POOL);
    }

    /**
     * Pins files under the name and version of {@code pin} on the members that {@code to} selects, or on all members if
     * it is empty.
     *
     * <p>A pin exempts files from cache eviction. If the cache entries of some files cannot be determined, the pin is merged
     * with the earlier pin of that name, which might cover those files. The merged pin has no version, so the next
     * preload replaces it.
     */
    public CompletionStage<PinReport.Added> pin(Pins.Pin pin, List<Preloads.Item> files, List<String> to) {
        return group.fetches()
                .preloads()
                .identify(files)
                .thenCompose(found -> group.pinSurvey()
                        .pin(
                                new Pins.Pin(pin.name(), found.skipped() > 0 ? "" : pin.version(), found.lengths()),
                                found.skipped() > 0,
                                to)
                        .thenApply(answers -> new PinReport.Added(
                                answers.byMember(), found.skipped(), answers.without(), answers.silent())));
    }

    /** Removes a pin from the members that {@code to} selects, or from all members if it is empty. */
    public CompletionStage<PinReport.Removed> unpin(String name, List<String> to) {
        return group.pinSurvey()
                .unpin(name, to)
                .thenApply(answers -> new PinReport.Removed(
                        answers.byMember().entrySet().stream()
                                .filter(Map.Entry::getValue)
                                .map(Map.Entry::getKey)
                                .toList(),
                        answers.without(),
                        answers.silent()));
    }

    /** Asks all members for the pins whose names start with {@code prefix}. */
    public CompletionStage<PinReport.Listed> pins(String prefix) {
        return group.pinSurvey()
                .list(prefix, List.of())
                .thenApply(answers -> new PinReport.Listed(answers.byMember(), answers.without(), answers.silent()));
    }
}
