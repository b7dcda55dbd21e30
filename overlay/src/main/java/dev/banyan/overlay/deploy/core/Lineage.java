package dev.banyan.overlay.deploy.core;

import java.util.List;
import java.util.stream.Stream;

/**
 * A member's position in a deployment's history. If an author is revoked or no longer a deployer, its generations
 * vanish, and another author's earlier generation becomes the head. The member must not go back to that earlier
 * generation.
 *
 * @param generation the ID of the generation that the member last activated, or of the removal that it last obeyed; empty if there is none
 * @param earlier the IDs of the generations that preceded it or were concurrent with it
 */
public record Lineage(String generation, List<String> earlier) {
    /** The member has not acted on any generation. */
    public static final Lineage NONE = new Lineage("", List.of());

    public Lineage {
        earlier = List.copyOf(earlier);
    }

    /** Whether the head of the ledger has fallen back to a generation before the one that the member last acted on. */
    boolean isAheadOf(Ledger ledger) {
        return ledger.find(generation).isEmpty()
                && ledger.head().filter(head -> earlier.contains(head.id())).isPresent();
    }

    /**
     * Returns the lineage at the given generation, or this lineage if the ledger lacks that generation.
     *
     * @param heads the last generation in each author's own ledger, which may be too old to be in the merged ledger
     */
    Lineage movedTo(String id, Ledger ledger, List<Generation> heads) {
        return ledger.find(id)
                .map(target -> new Lineage(
                        id,
                        Stream.concat(ledger.generations().stream(), heads.stream())
                                .filter(one ->
                                        one.intent().number() <= target.intent().number()
                                                && !one.id().equals(id))
                                .map(Generation::id)
                                .distinct()
                                .toList()))
                .orElse(this);
    }

    /** Whether the member has acted on some generation, but not yet on this one. */
    boolean hasYetToActOn(Intent intent) {
        return !generation.isEmpty() && !generation.equals(intent.id());
    }
}
