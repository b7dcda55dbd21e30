package dev.banyan.overlay.node.member;

import dev.banyan.overlay.engine.state.EntrySeals;
import dev.banyan.overlay.engine.state.core.Author;
import dev.banyan.overlay.engine.state.core.Entry;
import dev.banyan.overlay.engine.state.core.Seal;
import dev.banyan.overlay.engine.state.core.StateSignatures;
import dev.banyan.overlay.group.Callbacks;
import dev.banyan.overlay.group.GroupContext;
import dev.banyan.overlay.net.security.MessageSignatures;
import dev.banyan.overlay.net.security.MessageSignatures.Kind;
import dev.banyan.overlay.net.security.MessageSignatures.Verdict;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * For one session, signs this member's entries in the state tables, verifies those of other members on a thread pool, and tells the
 * {@code StateCore} when certificates change. On the event loop.
 */
final class SessionSignatures implements StateSignatures {
    private final GroupContext group;
    private final MessageSignatures signatures;
    private final EntrySeals seals;
    private final UnsignedMembers unsigned;
    /** Counts the changes of the credentials and revocations. Any thread. */
    private final AtomicLong trustChanges = new AtomicLong();

    private List<X509Certificate> reviewedChain;
    private List<X509Certificate> reviewedCas;
    private boolean reviewing;

    SessionSignatures(GroupContext group, UnsignedMembers unsigned) {
        this.group = group;
        this.signatures = group.host().signatures();
        this.seals = new EntrySeals(group.name(), signatures);
        this.unsigned = unsigned;
        this.reviewedChain = signatures.tls().signer().chain();
        this.reviewedCas = signatures.tls().trust().trusted();
        Runnable changed = () -> {
            trustChanges.incrementAndGet();
            group.runOnLoop(this::reviewTrust);
        };
        signatures.tls().watch(changed, group.ended());
        signatures.tls().trust().watch(changed, group.ended());
    }

    @Override
    public long nowMillis() {
        return System.currentTimeMillis();
    }

    @Override
    public Seal sign(List<Entry> own) {
        return seals.sign(own);
    }

    @Override
    public void verify(List<Entry> signed) {
        long changesBefore = trustChanges.get();
        runOffLoop(() -> seals.verify(signed), verdicts -> {
            if (trustChanges.get() != changesBefore) {
                verify(signed);
                return;
            }
            for (int i = 0; i < signed.size(); i++) {
                if (verdicts.get(i) != Verdict.VALID) {
                    rejected(signed.get(i).owner(), verdicts.get(i).reason());
                }
            }
            List<Boolean> valid = verdicts.stream().map(Verdict.VALID::equals).toList();
            group.tellCore((core, now) -> core.state(now, state -> state.verified(now, valid)));
        });
    }

    @Override
    public void rejectedUnsigned(Entry entry) {
        unsigned.recordRejected(entry);
        rejected(entry.owner(), "it is not signed; a relay has removed the signature");
    }

    @Override
    public void rejected(String owner, String reason) {
        signatures.recordRejections(
                Kind.STATE,
                1,
                "state of " + UnsignedMembers.printableName(owner) + " in group " + group.name(),
                reason);
    }

    /** Re-signs this member's entries after a certificate renewal. Drops all entries of authors no longer trusted. */
    private void reviewTrust() {
        if (reviewing) {
            return;
        }
        reviewing = true;
        long changesBefore = trustChanges.get();
        List<X509Certificate> currentChain = signatures.tls().signer().chain();
        List<X509Certificate> currentCas = signatures.tls().trust().trusted();
        boolean isRenewed = !currentChain.equals(reviewedChain);
        boolean wasCaRemoved = !currentCas.containsAll(reviewedCas);
        reviewedChain = currentChain;
        reviewedCas = currentCas;
        group.tellCore((core, now) -> core.state(now, state -> {
            if (isRenewed) {
                state.certificateChanged(now);
            }
            Set<Author> authors = state.authors();
            runOffLoop(
                    () -> authors.stream()
                            .filter(author -> seals.isDistrusted(author, wasCaRemoved))
                            .collect(Collectors.toSet()),
                    distrusted -> finishReview(distrusted, changesBefore));
        }));
    }

    private void finishReview(Set<Author> distrusted, long changesBefore) {
        group.tellCore((core, now) -> core.state(now, state -> state.trustChanged(now, distrusted)));
        reviewing = false;
        if (trustChanges.get() != changesBefore) {
            reviewTrust();
        }
    }

    /** Runs {@code work} on a pool, and passes its result to {@code then} on the event loop. An exception fails the session. */
    private <T> void runOffLoop(Supplier<T> work, Consumer<T> then) {
        CompletableFuture<T> result = CompletableFuture.supplyAsync(work, Callbacks.POOL);
        var _ = result.whenComplete((_, _) -> group.runOnLoop(() -> then.accept(result.join())));
    }
}
