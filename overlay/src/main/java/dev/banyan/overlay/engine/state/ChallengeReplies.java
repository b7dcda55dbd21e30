package dev.banyan.overlay.engine.state;

import dev.banyan.overlay.engine.state.core.StateMessage;
import dev.banyan.overlay.engine.state.core.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Sends {@link AskerProof}s to the responders that challenge this node to prove that it sent a query. One instance serves one query.
 * Each proof travels over the whole tree, so challenges are answered in batches, and the delay doubles with each batch.
 * A single batch at the end of the query would let one silent member delay all proofs. Thread-safe.
 */
final class ChallengeReplies {
    private static final long FIRST_BATCH_DELAY_MILLIS = 10;

    private final QuerySignatures signatures;
    private final StateMessage.Asked query;
    private final Executor executor;
    private final Function<StateMessage.Asked, CompletableFuture<?>> send;
    private final long startNanos = System.nanoTime();
    private final List<CompletableFuture<?>> batches = new ArrayList<>();
    private SortedMap<String, Value> pendingTokensByResponder = new TreeMap<>();
    private CompletableFuture<Boolean> batchDue = new CompletableFuture<>();
    private long batchDelayMillis = FIRST_BATCH_DELAY_MILLIS;

    /** @param send sends a carrier, the query that carries a proof, and completes when the carrier has ended */
    ChallengeReplies(
            QuerySignatures signatures,
            StateMessage.Asked query,
            Executor executor,
            Function<StateMessage.Asked, CompletableFuture<?>> send) {
        this.signatures = signatures;
        this.query = query;
        this.executor = executor;
        this.send = send;
    }

    synchronized void add(String member, Value challenge) {
        boolean isFirst = pendingTokensByResponder.isEmpty();
        pendingTokensByResponder.put(member, AskerProof.token(member, challenge));
        if (isFirst) {
            batchDue =
                    new CompletableFuture<Boolean>().completeOnTimeout(true, batchDelayMillis, TimeUnit.MILLISECONDS);
            batchDelayMillis = Math.min(
                    2 * batchDelayMillis,
                    Math.max(
                            FIRST_BATCH_DELAY_MILLIS,
                            Math.min(query.atMostMillis(), PermittedAskers.CHALLENGE_LIFETIME.toMillis()) / 8));
            batches.add(batchDue.thenComposeAsync(_ -> sendProofs(takePendingTokens()), executor));
        }
    }

    /** Sends the last batch now, as no more challenges will arrive. Completes when all carriers have ended. */
    synchronized CompletableFuture<Void> finish() {
        batchDue.complete(true);
        return CompletableFuture.allOf(batches.toArray(CompletableFuture<?>[]::new));
    }

    private synchronized Map<String, Value> takePendingTokens() {
        SortedMap<String, Value> taken = pendingTokensByResponder;
        pendingTokensByResponder = new TreeMap<>();
        return taken;
    }

    private CompletableFuture<Void> sendProofs(Map<String, Value> batch) {
        long remainingMillis = query.atMostMillis() - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
        List<CompletableFuture<?>> sent = new ArrayList<>();
        List<String> members = List.copyOf(batch.keySet());
        for (int from = 0; from < members.size() && remainingMillis > 0; from += AskerProof.TOKENS_MAX) {
            for (List<String> part : QueryService.splitRecipients(
                    members.subList(from, Math.min(members.size(), from + AskerProof.TOKENS_MAX)))) {
                long id = QuerySignatures.nonce();
                AskerProof proof = AskerProof.sign(
                        signatures, query, id, part.stream().map(batch::get).toList());
                sent.add(send.apply(
                        StateMessage.Asked.signed(id, AskerProof.TOPIC, proof.encode(), remainingMillis, part)));
            }
        }
        return CompletableFuture.allOf(sent.toArray(CompletableFuture<?>[]::new));
    }
}
