package dev.banyan.overlay.files.release;

import dev.banyan.overlay.GatheredAnswers;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.Questions;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.engine.state.QueryService;
import dev.banyan.overlay.engine.state.Tables;
import dev.banyan.overlay.files.release.core.ReleaseClock;
import dev.banyan.overlay.files.release.receive.StoredClock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.ToLongFunction;

/**
 * Issues the {@link ReleaseClock} readings that order the releases, rollbacks and single files sent under one name. For
 * a directory it first queries the recipients' clocks, so that a new reading exceeds all earlier ones even if this node
 * has just started or its wall clock is behind. Any thread.
 */
public final class ReleaseStamps {
    private static final String TOPIC = Tables.RESERVED_PREFIX + "release-clock";
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final Questions<String, Long> questions;
    private final ToLongFunction<String> lastAppliedMillis;
    private final StoredClock storedClock;
    private final ReleaseClock clock = new ReleaseClock();

    /** Completes when a tree neighbour has announced the transfers on offer, or the wait for that has timed out. */
    private final AtomicReference<CompletableFuture<Boolean>> offersKnown =
            new AtomicReference<>(new CompletableFuture<>());

    /** @param lastAppliedMillis returns the stored clock reading of a name's last release or rollback on this node; may block */
    public ReleaseStamps(QueryService queries, ToLongFunction<String> lastAppliedMillis, StoredClock storedClock) {
        this.questions = queries.reservedQuestions(TOPIC, TopicCodec.text(), TopicCodec.cbor(Long.class));
        this.lastAppliedMillis = lastAppliedMillis;
        this.storedClock = storedClock;
        clock.observe(storedClock.resumeMillis(), System.currentTimeMillis());
        questions.answer(this::answerClockQuery);
    }

    private long answerClockQuery(String name) {
        observe(lastAppliedMillis.applyAsLong(name));
        return clock.latestMillis();
    }

    /** Advances the clock to at least this reading, such as that of an announced transfer. Does not block. */
    public void observe(long millis) {
        clock.observe(millis, System.currentTimeMillis());
        storedClock.raiseInBackground(millis);
    }

    /** Records whether a tree neighbour is connected and has announced the transfers on offer (not yet ended). */
    public void setOffersKnown(boolean isKnown) {
        if (isKnown) {
            offersKnown.get().complete(true);
        } else {
            offersKnown.updateAndGet(known -> known.isDone() ? new CompletableFuture<>() : known);
        }
    }

    /**
     * Returns the clock reading for a file that is sent now. It exceeds the readings of all transfers on offer, which
     * suffices because it is compared only with those. A node that is attaching to the tree blocks until it knows these
     * transfers, for a few seconds at most. After that timeout, the file's order depends on the wall clock.
     *
     * @param isAlone whether the group has no other member to wait for
     */
    public long nextForFile(boolean isAlone) {
        if (!isAlone) {
            offersKnown
                    .get()
                    .completeOnTimeout(false, TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                    .join();
        }
        return issueReading();
    }

    /**
     * Returns the clock reading for a release or rollback that begins now. Blocks until the recipients have answered, for a few
     * seconds at most.
     *
     * @param recipients names of members; empty for all
     * @throws OverlayException if this node has left the group
     */
    public long nextForDirectory(String name, List<String> recipients) {
        observe(lastAppliedMillis.applyAsLong(name));
        askRecipientsOrAll(questions, name, TIMEOUT, recipients)
                .toCompletableFuture()
                .join()
                .byMember()
                .values()
                .forEach(this::observe);
        return issueReading();
    }

    private long issueReading() {
        long millis = clock.next(System.currentTimeMillis());
        storedClock.raise(millis);
        return millis;
    }

    /** Queries the recipients, or all members if a recipient is not in the group yet or there are too many to name. */
    static <A> CompletionStage<GatheredAnswers<A>> askRecipientsOrAll(
            Questions<String, A> questions, String name, Duration timeout, List<String> recipients) {
        try {
            return questions.ask(name, timeout, recipients);
        } catch (OverlayException e) {
            return questions.ask(name, timeout);
        }
    }
}
