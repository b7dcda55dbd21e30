package dev.banyan.overlay.release;

import dev.banyan.overlay.DirectoryOptions;
import dev.banyan.overlay.GatheredAnswers;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.Questions;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.release.receive.ReceiveStorage;
import dev.banyan.overlay.release.store.StoredVersion;
import dev.banyan.overlay.release.store.VersionMetadata;
import dev.banyan.overlay.state.QueryService;
import dev.banyan.overlay.state.Tables;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Finds out how many versions of a directory the recipients retain, so that a release without that option deletes none of them. Any thread. */
public final class Retention {
    private static final String TOPIC = Tables.RESERVED + "release-retention";
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** The answer of a member that lacks the directory. */
    private static final int UNKNOWN = -1;

    private final Questions<String, Integer> questions;
    private final ReceiveStorage storage;

    Retention(QueryService queries, ReceiveStorage storage) {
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
     * Returns the number of previous versions to retain: the one in the options, or else the highest that a recipient has from its last release.
     * The stage completes within a few seconds.
     *
     * @param recipients names of members; empty for all
     */
    public CompletableFuture<Integer> of(String name, List<String> recipients, DirectoryOptions options) {
        if (options.keepVersions() != DirectoryOptions.KEEP_VERSIONS_INHERITED) {
            return CompletableFuture.completedFuture(options.keepVersions());
        }
        return ask(name, recipients)
                .thenApply(answers -> answers.byMember().values().stream()
                        .filter(count -> count > UNKNOWN && count <= DirectoryOptions.KEEP_VERSIONS_MAX)
                        .max(Comparator.naturalOrder())
                        .orElse(1))
                .toCompletableFuture();
    }

    private CompletionStage<GatheredAnswers<Integer>> ask(String name, List<String> recipients) {
        try {
            return questions.ask(name, TIMEOUT, recipients);
        } catch (OverlayException e) {
            // A recipient is not in the group yet, or there are too many to name.
            return questions.ask(name, TIMEOUT);
        }
    }
}
