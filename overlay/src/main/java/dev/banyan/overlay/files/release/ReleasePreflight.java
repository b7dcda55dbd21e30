package dev.banyan.overlay.files.release;

import dev.banyan.overlay.DirectoryOptions;
import dev.banyan.overlay.GatheredAnswers;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.Questions;
import dev.banyan.overlay.SendOptions;
import dev.banyan.overlay.base.text.NameList;
import dev.banyan.overlay.files.release.store.HeldVersion;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.IntSupplier;

/**
 * Compares a new release of a directory with the members' earlier releases before it is sent. This keeps an omitted
 * option from lowering the number of retained versions or spreading the directory to more members. Thread-safe.
 */
public record ReleasePreflight(String self, Questions<String, List<HeldVersion>> versionQuery) {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final Duration RETRY_TIMEOUT = Duration.ofSeconds(20);
    private static final int LISTED_MEMBERS_MAX = 20;

    /**
     * Starts to check a release. The returned supplier blocks until the recipients have responded, and gives the number of previous versions
     * to retain: the number in the options, or else the highest number in any recipient's last release, or else 1. It
     * throws an {@link OverlayException} if the release would reach members that the last release excluded, unless
     * recipients are named or the options allow all members.
     *
     * @param recipients names of members; empty for all
     */
    public IntSupplier startCheck(String name, List<String> recipients, SendOptions options) {
        int requestedKeepVersions = options.directory().keepVersions();
        boolean inherits = requestedKeepVersions == DirectoryOptions.KEEP_VERSIONS_INHERITED;
        boolean checksRecipients = recipients.isEmpty() && !options.allowed().contains(SendOptions.Allow.ALL_MEMBERS);
        if (!inherits && !checksRecipients) {
            return () -> requestedKeepVersions;
        }
        CompletableFuture<GatheredAnswers<List<HeldVersion>>> held = queryWithRetry(
                        timeout -> ReleaseStamps.askRecipientsOrAll(versionQuery, name, timeout, recipients))
                .toCompletableFuture();
        return () -> {
            if (checksRecipients) {
                requireNoFurtherMembers(name, held.join());
            }
            return inherits ? inheritedKeepVersions(held.join()) : requestedKeepVersions;
        };
    }

    private void requireNoFurtherMembers(String name, GatheredAnswers<List<HeldVersion>> held) {
        List<String> further = Releases.survey(held, name).membersOutsideLatestRelease().stream()
                .filter(member -> !member.equals(self))
                .toList();
        if (!further.isEmpty()) {
            throw new OverlayException("the last release of " + name
                    + " went to selected members, and this one would also reach "
                    + NameList.abbreviated(further, LISTED_MEMBERS_MAX)
                    + ", so nothing was sent; select the members with --where or --to, or add --all-members");
        }
    }

    private static int inheritedKeepVersions(GatheredAnswers<List<HeldVersion>> held) {
        return held.byMember().values().stream()
                .flatMap(all -> all.stream()
                        .max(Comparator.comparingLong(HeldVersion::sentMillis))
                        .flatMap(HeldVersion::keepVersions)
                        .stream())
                .filter(count -> count >= 0 && count <= DirectoryOptions.KEEP_VERSIONS_MAX)
                .max(Comparator.naturalOrder())
                .orElse(1);
    }

    /**
     * Queries the members for their versions. If some members time out and no responding member has the directory, the
     * query is repeated with a longer timeout, because the directory would otherwise be treated as new.
     */
    static <V> CompletionStage<GatheredAnswers<List<V>>> queryWithRetry(
            Function<Duration, CompletionStage<GatheredAnswers<List<V>>>> query) {
        return query.apply(TIMEOUT)
                .thenCompose(answers -> !answers.silent().isEmpty()
                                && answers.byMember().values().stream().allMatch(List::isEmpty)
                        ? query.apply(RETRY_TIMEOUT)
                        : CompletableFuture.completedFuture(answers));
    }
}
