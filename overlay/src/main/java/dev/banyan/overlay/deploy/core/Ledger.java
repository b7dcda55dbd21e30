package dev.banyan.overlay.deploy.core;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The last generations of one deployment. Each author's record holds a ledger, and a reader merges those of the authors that it authorises.
 * The order of merging does not matter, and wall clocks play no part. Immutable.
 *
 * @param generations the current one first
 */
public record Ledger(List<Generation> generations) {
    /** The length of the history. */
    public static final int GENERATIONS_MAX = 20;

    /** The ledger of a name that was never deployed. */
    public static final Ledger EMPTY = new Ledger(List.of());

    public Ledger {
        Map<String, Generation> byId = new TreeMap<>();
        for (Generation one : generations) {
            byId.merge(
                    one.id(),
                    one,
                    (known, other) -> Progress.ORDER.compare(known.progress(), other.progress()) < 0 ? other : known);
        }
        long highest = generations.stream()
                .mapToLong(one -> one.intent().number())
                .max()
                .orElse(0);
        generations = byId.values().stream()
                .sorted(Generation.ORDER.reversed())
                .limit(GENERATIONS_MAX)
                .map(one -> one.intent().number() < highest
                        ? one.with(one.progress().archived())
                        : one)
                .toList();
    }

    /** The current generation, which may be a removal. */
    public Optional<Generation> head() {
        return generations.stream().findFirst();
    }

    /** The current generation, unless the deployment has been removed. */
    public Optional<Generation> live() {
        return head().filter(head -> !head.intent().removes());
    }

    public Optional<Generation> find(String id) {
        return generations.stream().filter(one -> one.id().equals(id)).findFirst();
    }

    public Ledger merge(Ledger other) {
        return new Ledger(
                Stream.concat(generations.stream(), other.generations.stream()).toList());
    }

    /** Adds a generation or its progress. */
    public Ledger with(Generation generation) {
        return merge(new Ledger(List.of(generation)));
    }

    /** The versions that members retain: the desired and the stable one, and as many earlier stable ones as the rollout asks for. */
    public List<Content> retained() {
        return live().stream()
                .flatMap(head -> Stream.of(
                        Stream.of(head.intent().desired()),
                        head.intent().stable().stream(),
                        generations.stream()
                                .flatMap(one -> one.lastStable().stream())
                                .distinct()
                                .limit(1L + head.intent().strategy().keepVersions())))
                .flatMap(versions -> versions)
                .distinct()
                .toList();
    }
}
