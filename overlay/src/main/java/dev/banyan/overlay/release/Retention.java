package dev.banyan.overlay.release;

import dev.banyan.overlay.DirectoryOptions;
import dev.banyan.overlay.GatheredAnswers;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.Questions;
import dev.banyan.overlay.SendOptions;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.release.receive.ReceiveStorage;
import dev.banyan.overlay.release.store.StoredVersion;
import dev.banyan.overlay.release.store.VersionMetadata;
import dev.banyan.overlay.state.QueryService;
import dev.banyan.overlay.state.Tables;
import dev.banyan.overlay.text.NameList;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Compares a new release with what the members retain, so that omitted options neither delete versions nor take the directory to further members.
 * Any thread.
 */
public final class Retention {
    private static final String TOPIC = Tables.RESERVED + "release-retention";
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final Duration SLOW_TIMEOUT = Duration.ofSeconds(20);

    /** The answer of a member that lacks the directory. */
    private static final int UNKNOWN = -1;

    private static final int LISTED_MAX = 20;

    private final Questions<String, Integer> questions;
    private final ReceiveStorage storage;

    private final Function<String, CompletionStage<List<String>>> bystanders;

    /** @param bystanders returns the other members that the last release of a name has left out */
    Retention(
            QueryService queries, ReceiveStorage storage, Function<String, CompletionStage<List<String>>> bystanders) {
        this.bystanders = bystanders;
        this.questions = queries.reserved(TOPIC, TopicCodec.text(), TopicCodec.cbor(Integer.class));
        this.storage = storage;
        questions.answer(this::ofLastRelease);
    }

    private int ofLastRelease(String name) {
        Path directory = storage.directory().orElse(null);
        if (directory == null) {
            return UNKNOWN;
        }
        try {
            return storage.directories().versions(directory, name).all().stream()
                    .map(StoredVersion::metadata)
                    .max(Comparator.comparingLong(VersionMetadata::sentMillis))
                    .map(VersionMetadata::keepVersions)
                    .orElse(UNKNOWN);
        } catch (IOException | IllegalArgumentException e) {
            throw new OverlayException("cannot read the versions of " + name + ": " + e, e);
        }
    }

    /**
     * Checks a release, and returns the number of previous versions to retain. Blocking.
     *
     * @param recipients names of members; empty for all
     * @throws OverlayException if omitted recipients would take the directory to further members
     */
    public int check(String name, List<String> recipients, SendOptions options) {
        CompletableFuture<Integer> kept = of(name, recipients, options.directory());
        List<String> further = recipients.isEmpty() && !options.allowed().contains(SendOptions.Allow.ALL_MEMBERS)
                ? bystanders.apply(name).toCompletableFuture().join()
                : List.of();
        if (!further.isEmpty()) {
            throw new OverlayException("the last release of " + name
                    + " went to selected members, and this one would also reach "
                    + NameList.abbreviated(further, LISTED_MAX)
                    + ", so nothing was sent; select the members with --where or --to, or add --all-members");
        }
        return kept.join();
    }

    /**
     * Returns the number of previous versions to retain: the one in the options, or else the highest that a recipient has from its last release.
     * The stage completes {@linkplain #patiently in bounded time}.
     *
     * @param recipients names of members; empty for all
     */
    private CompletableFuture<Integer> of(String name, List<String> recipients, DirectoryOptions options) {
        if (options.keepVersions() != DirectoryOptions.KEEP_VERSIONS_INHERITED) {
            return CompletableFuture.completedFuture(options.keepVersions());
        }
        return patiently(timeout -> ask(name, recipients, timeout), count -> count > UNKNOWN)
                .thenApply(answers -> answers.byMember().values().stream()
                        .filter(count -> count > UNKNOWN && count <= DirectoryOptions.KEEP_VERSIONS_MAX)
                        .max(Comparator.naturalOrder())
                        .orElse(1))
                .toCompletableFuture();
    }

    /** Asks again with a longer timeout if only silent members can know the directory, so that a slow member does not make it look new. */
    static <T> CompletionStage<GatheredAnswers<T>> patiently(
            Function<Duration, CompletionStage<GatheredAnswers<T>>> query, Predicate<T> knowsDirectory) {
        return query.apply(TIMEOUT)
                .thenCompose(answers -> answers.silent().isEmpty()
                                || answers.byMember().values().stream().anyMatch(knowsDirectory)
                        ? CompletableFuture.completedFuture(answers)
                        : query.apply(SLOW_TIMEOUT));
    }

    private CompletionStage<GatheredAnswers<Integer>> ask(String name, List<String> recipients, Duration timeout) {
        try {
            return questions.ask(name, timeout, recipients);
        } catch (OverlayException e) {
            // A recipient is not in the group yet, or there are too many to name.
            return questions.ask(name, timeout);
        }
    }
}
