package dev.banyan.overlay.deploy.core;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The recent history of one deployment, merged from its authors' records. The result depends on neither the order of merging nor
 * wall clocks. Immutable.
 *
 * @param generations newest first, starting with the head
 */
public record Ledger(List<Generation> generations) {
    public static final int GENERATIONS_MAX = 20;

    public static final Ledger EMPTY = new Ledger(List.of());

    public Ledger {
        Map<String, Generation> byId = new TreeMap<>();
        for (Generation one : generations) {
            byId.merge(one.id(), one, Generation::merge);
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
    public Optional<Generation> liveHead() {
        return head().filter(head -> !head.intent().removes());
    }

    public Optional<Generation> find(String id) {
        return generations.stream().filter(one -> one.id().equals(id)).findFirst();
    }

    public Ledger merge(Ledger other) {
        return new Ledger(
                Stream.concat(generations.stream(), other.generations.stream()).toList());
    }

    /** Returns a copy with the generation added, or merged into the one with the same ID. */
    public Ledger with(Generation generation) {
        return merge(new Ledger(List.of(generation)));
    }

    public StableVersions stable() {
        return head().map(this::stableAfter).orElse(StableVersions.NONE);
    }

    /** The stable versions that result if this generation is the head. */
    StableVersions stableAfter(Generation generation) {
        Intent intent = generation.intent();
        if (intent.removes()) {
            return StableVersions.NONE;
        }
        StableVersions base = intent.details().map(Intent.Details::stable).orElseGet(() -> inferStableVersions(intent));
        return intent.kind() == Intent.Kind.DEPLOY && generation.phase() == Progress.Phase.COMPLETE
                ? base.with(intent.assignment())
                : base;
    }

    /** Reconstructs {@link Intent.Details#stable} from the history, for an intent that an older Banyan wrote. */
    private StableVersions inferStableVersions(Intent intent) {
        boolean isRollback = intent.kind() == Intent.Kind.ROLLBACK;
        StableVersions before = generations.stream()
                .filter(one -> one.intent().number() == intent.number() - 1
                        && (isRollback || one.lastStable().equals(intent.stable())))
                .findFirst()
                .map(this::stableAfter)
                .orElseGet(() -> new StableVersions(
                        intent.stable().map(stable -> Assignment.of(intent.stableSelector(), stable, "")).stream()
                                .toList()));
        if (!isRollback) {
            return before;
        }
        // In older Banyan releases, a rollback switched all its targets, even members that never had the version.
        boolean isDesiredStable =
                before.first(one -> one.content().equals(intent.desired())).isPresent();
        return before.first(one -> isDesiredStable
                        && !one.content().equals(intent.desired())
                        && one.equals(before.assignments().getFirst()))
                .map(undone -> before.without(undone, intent.selector()))
                .orElse(before)
                .returnedTo(intent.assignment(), intent.selector());
    }

    /** Every assignment that the history shows to have been stable, in the order of their deployments, the newest first. */
    Stream<Assignment> everStable() {
        // List the completed deployments first. The head's stable versions omit deployments that were rolled back, so
        // starting with the stable versions would list such a deployment after older ones.
        Stream<Assignment> deployed = generations.stream()
                .filter(one -> one.intent().kind() == Intent.Kind.DEPLOY && one.phase() == Progress.Phase.COMPLETE)
                .map(one -> one.intent().assignment());
        return Stream.concat(deployed, generations.stream().flatMap(one -> stableAfter(one).assignments().stream()))
                .distinct();
    }

    /** Whether the history has content whose version ID, without its hooks and images, is {@code version}. */
    public boolean mentionsVersion(String version) {
        return Stream.concat(generations.stream().map(one -> one.intent().assignment()), everStable())
                .anyMatch(one -> one.content().withoutApplication().version().equals(version));
    }

    /** The hooks and images of the members that the selector {@code scope} matches; a deployment inherits them. */
    public Application applicationInScope(Survey survey, String scope) {
        return liveHead()
                .map(head -> {
                    Content desired = head.intent().desired();
                    Assignment last = head.intent().assignment();
                    boolean isBeingRolledOut =
                            !head.phase().isFinal() && desired.hasApplication() && survey.appliesInScope(last, scope);
                    return isBeingRolledOut
                            ? desired
                            : stable().first(one -> survey.appliesInScope(one, scope))
                                    .map(Assignment::content)
                                    .or(head::lastStable)
                                    .orElse(desired);
                })
                .map(Content::application)
                .orElse(Application.NONE);
    }

    /** The shared paths that the next generation inherits. Sharing takes effect with the first wave of a rollout, unsharing only with its success. */
    Sharing sharing() {
        Sharing sharing = Sharing.NONE;
        for (Generation one : generations) {
            Sharing own = one.intent().sharing();
            if (one.phase() == Progress.Phase.COMPLETE) {
                return own.share(sharing.shared());
            }
            sharing = sharing.share(one.progress().waves().count() > 0 ? own.shared() : List.of());
        }
        return sharing.share(
                head().flatMap(Generation::lastStable).map(Content::shared).orElse(List.of()));
    }

    /**
     * The versions that members retain: the desired version and, for each selector, the stable version and {@code
     * keepVersions} earlier ones (at least one).
     */
    public List<Content> retainedVersions() {
        return liveHead().stream()
                .flatMap(head -> {
                    int count = 1 + head.intent().strategy().keepVersions();
                    return Stream.of(
                            Stream.of(head.intent().desired()),
                            head.intent().stable().stream(),
                            stable().newestPerSelector(Math.max(2, count)),
                            generations.stream()
                                    .flatMap(one -> one.lastStable().stream())
                                    .distinct()
                                    .limit(count));
                })
                .flatMap(versions -> versions)
                .distinct()
                .toList();
    }
}
