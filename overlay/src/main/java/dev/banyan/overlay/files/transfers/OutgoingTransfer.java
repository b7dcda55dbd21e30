package dev.banyan.overlay.files.transfers;

import dev.banyan.overlay.MemberProgress;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.Savings;
import dev.banyan.overlay.SendOptions;
import dev.banyan.overlay.Subscription;
import dev.banyan.overlay.Transfer;
import dev.banyan.overlay.TransferProgress;
import dev.banyan.overlay.TransferResult;
import dev.banyan.overlay.base.threads.FeedSubscription;
import dev.banyan.overlay.engine.bulk.coordinator.TransferOutcome;
import dev.banyan.overlay.engine.bulk.transfer.HookRun;
import dev.banyan.overlay.engine.bulk.transfer.MemberState;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferSignature;
import dev.banyan.overlay.files.release.SentRollback;
import dev.banyan.overlay.group.Callbacks;
import dev.banyan.tree.protocol.NodeId;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;

/** The source's handle of a transfer. Updated on the group's event loop; any thread may read it. */
public final class OutgoingTransfer implements Transfer {
    private static final Duration PROGRESS_INTERVAL = Duration.ofMillis(200);

    private final TransferHeader header;
    /** The size of the file, or the length of piped input so far. */
    private final LongSupplier fileBytes;

    private final TransferWiring wiring;
    private final Set<NodeId> membersWithClockAhead;
    private final long startedNanos;
    private final CompletableFuture<TransferResult> result = new CompletableFuture<>();
    private final CompletionStage<TransferResult> completion = Callbacks.onCallbackThread(result);
    private final CompletableFuture<Void> retainRequested = new CompletableFuture<>();
    private volatile TransferProgress progress;
    private volatile long bytesSent;
    private volatile @Nullable TransferOutcome latestOutcome;
    private volatile Optional<SentRollback> rollback = Optional.empty();
    /** This node's own state in a rollback. */
    private MemberState ownState = new MemberState.Receiving(0);

    private volatile List<String> notes = List.of();
    private volatile List<String> unreachableNotes = List.of();
    private volatile List<String> unreachableRecipients = List.of();
    private volatile Supplier<List<String>> expectedRoots = List::of;
    private volatile boolean allowsSkippedHooks;
    private volatile Optional<String> relayOnlyNote = Optional.empty();
    private volatile Optional<TransferSignature> originalSignature = Optional.empty();
    private volatile long endNanos = Long.MAX_VALUE;
    private volatile String endReason = "";

    public OutgoingTransfer(TransferHeader header, TransferWiring wiring) {
        this(header, header::fileBytes, wiring);
    }

    /** @param fileBytes supplies the length of piped input so far; may be called on any thread */
    public OutgoingTransfer(TransferHeader header, LongSupplier fileBytes, TransferWiring wiring) {
        this.header = header;
        this.fileBytes = fileBytes;
        this.wiring = wiring;
        this.membersWithClockAhead = RelayOnlyMembers.withClockAhead(header, wiring.members());
        this.startedNanos = wiring.nowNanos();
        this.progress = new TransferProgress(fileBytes.getAsLong(), 0, 0, 0, 0, 0, false);
    }

    /** The members that existed before the transfer, but appear to have started later because their clock is ahead. */
    Set<NodeId> membersWithClockAhead() {
        return membersWithClockAhead;
    }

    /** Sets the action that starts to save the content as a patch base for later versions. It must not block. */
    public void onRetention(Runnable action) {
        var _ = retainRequested.thenRun(action);
    }

    /** Runs the action of {@link #onRetention}, at most once. Any thread. */
    public void retain() {
        retainRequested.complete(null);
    }

    public TransferHeader header() {
        return header;
    }

    @Override
    public String id() {
        return header.id().toString();
    }

    @Override
    public List<String> notes() {
        return Stream.of(notes, unreachableNotes, relayOnlyNote.stream().toList())
                .flatMap(List::stream)
                .toList();
    }

    void addNotes(List<String> sentences) {
        notes = Stream.concat(notes.stream(), sentences.stream()).toList();
    }

    void setUnreachableNotes(List<String> sentences) {
        unreachableNotes = sentences;
    }

    @Override
    public Savings savings() {
        TransferOutcome outcome = latestOutcome;
        return outcome == null ? Savings.NONE : SavingsSum.of(header, outcome);
    }

    @Override
    public TransferProgress progressNow() {
        return progress;
    }

    @Override
    public List<MemberProgress> unfinished(int atMost) {
        TransferOutcome outcome = latestOutcome;
        return outcome == null
                ? List.of()
                : outcome.unverified().stream()
                        .filter(entry -> !entry.state().isFinal())
                        .map(entry -> new MemberProgress(entry.node().name(), RecipientResults.verifiedBytes(entry)))
                        .sorted(Comparator.comparingLong(MemberProgress::verifiedBytes)
                                .thenComparing(MemberProgress::member))
                        .limit(atMost)
                        .toList();
    }

    @Override
    public Duration elapsed() {
        return Duration.ofNanos(Math.min(endNanos, wiring.nowNanos()) - startedNanos);
    }

    @Override
    public Source<TransferProgress, NotUsed> progress() {
        return Source.tick(Duration.ZERO, PROGRESS_INTERVAL, NotUsed.getInstance())
                .mapMaterializedValue(_ -> NotUsed.getInstance())
                .map(_ -> progress)
                .dropRepeated()
                .takeWhile(p -> !p.done(), true);
    }

    @Override
    public Subscription onProgress(Consumer<? super TransferProgress> listener) {
        return FeedSubscription.<TransferProgress>start(
                "the progress of transfer " + id(), wake -> new ProgressFeed(this, PROGRESS_INTERVAL, wake), listener);
    }

    @Override
    public CompletionStage<TransferResult> completion() {
        return completion;
    }

    @Override
    public void limit(long bitsPerSecond) {
        long limit = SendOptions.requireLimit(bitsPerSecond);
        wiring.enqueue((coordinator, now) -> coordinator.setRateLimit(now, header.id(), limit));
    }

    @Override
    public void cancel(String reason) {
        wiring.enqueue((coordinator, now) -> coordinator.end(now, header.id(), reason));
    }

    /** Why the transfer ended; empty until then. */
    String endReason() {
        return endReason;
    }

    /** Whether the result is final. */
    boolean isDone() {
        return result.isDone();
    }

    void updateBytesSent(long bytes) {
        bytesSent = Math.max(bytesSent, bytes);
        updateProgress(fileBytes.getAsLong(), bytesSent, progress.done());
    }

    /** Counts these members as recipients, although they are not in the group. Call before the transfer begins. */
    void setUnreachableRecipients(List<String> unreachable) {
        unreachableRecipients = unreachable;
    }

    /** Counts these members as recipients at the end, even if no root has named them. Call before the transfer begins. */
    void expectRoots(Supplier<List<String>> roots) {
        expectedRoots = roots;
    }

    /** Call before the transfer begins. */
    void allowSkippedHooks() {
        allowsSkippedHooks = true;
    }

    /** Call before the transfer begins. */
    void markAsRollback(SentRollback sentRollback) {
        rollback = Optional.of(sentRollback);
    }

    /** Sets the original source's signature, to be sent instead of this node's. Call before the transfer begins. */
    void originalSignature(TransferSignature signature) {
        originalSignature = Optional.of(signature);
    }

    Optional<TransferSignature> originalSignature() {
        return originalSignature;
    }

    /** Whether this is a rollback that applies to this node too. */
    boolean isRollbackIncludingSelf() {
        return rollback.filter(SentRollback::includesSelf).isPresent();
    }

    @Override
    public Optional<String> rollbackVersion() {
        return rollback.map(known -> known.plan().version().text());
    }

    /** Records this node's own state in a rollback. Returns the other members' last results, to be passed to {@link #update} again. */
    synchronized Optional<TransferOutcome> updateOwnState(MemberState state) {
        ownState = state;
        return Optional.ofNullable(latestOutcome);
    }

    /** Adds this node's rollback state and the unreachable recipients to the results, and removes skipped hooks if those are allowed. */
    synchronized TransferOutcome adjustedOutcome(TransferOutcome othersOutcome) {
        TransferOutcome all = rollback.map(known -> known.combineResults(othersOutcome, ownState))
                .orElse(othersOutcome)
                .withExpectedMembers(unreachableRecipients);
        // The results of a rollback omit the members that it does not concern, which may include the root.
        if (rollback.isEmpty() && all.complete() && all.sourceFailure().isEmpty()) {
            all = all.withExpectedMembers(expectedRoots.get());
        }
        return allowsSkippedHooks ? all.withoutSkippedHooks() : all;
    }

    /** Returns the {@link #adjustedOutcome} without members that lack a receive directory; updates the note on them. */
    private TransferOutcome withoutRelayOnlyMembers(TransferOutcome othersOutcome) {
        TransferOutcome all = adjustedOutcome(othersOutcome);
        relayOnlyNote = RelayOnlyMembers.note(header, membersWithClockAhead, all);
        return RelayOnlyMembers.omit(header, membersWithClockAhead, all);
    }

    /** Applies new results of the recipients, unless the transfer is done. */
    synchronized void update(TransferOutcome othersOutcome) {
        if (result.isDone()) {
            return;
        }
        latestOutcome = othersOutcome;
        TransferOutcome outcome = withoutRelayOnlyMembers(othersOutcome);
        progress = RecipientResults.progress(fileBytes.getAsLong(), outcome, bytesSent);
        if (outcome.sourceFailure().isPresent()) {
            fail(outcome.sourceFailure().get());
        } else if (outcome.complete()) {
            complete(outcome, "finished");
        }
    }

    /** Completes or fails the result after an early end, unless only this node's own rollback is outstanding. */
    synchronized void onEnded(TransferOutcome outcome, String reason) {
        if (result.isDone() || outcome.complete()) {
            return;
        }
        TransferOutcome known = withoutRelayOnlyMembers(outcome);
        if (showsOnlySuccess(known)) {
            // The root's roster has not arrived, so the recipients that lack the file cannot be named.
            fail(reason);
        } else {
            updateProgress(progress.fileBytes(), progress.bytesSent(), true);
            complete(known, reason);
        }
    }

    private static boolean showsOnlySuccess(TransferOutcome outcome) {
        return outcome.verifiedCount() > 0
                && outcome.unverified().isEmpty()
                && outcome.absent().isEmpty()
                && outcome.hooks().values().stream().allMatch(HookRun::succeeded);
    }

    private void updateProgress(long bytes, long sentBytes, boolean isDone) {
        TransferProgress p = progress;
        progress = new TransferProgress(
                bytes, p.members(), p.verified(), p.failed(), p.verifiedBytes(), sentBytes, isDone, p.hooks());
    }

    void fail(String reason) {
        endNanos = wiring.nowNanos();
        endReason = reason;
        updateProgress(progress.fileBytes(), progress.bytesSent(), true);
        result.completeExceptionally(
                new OverlayException("sending " + header.fileName() + " (" + header.id() + ") failed: " + reason));
    }

    private void complete(TransferOutcome outcome, String reason) {
        endNanos = wiring.nowNanos();
        endReason = reason;
        result.complete(new TransferResult(
                id(), fileBytes.getAsLong(), elapsed(), bytesSent, RecipientResults.results(outcome, reason)));
    }
}
