package dev.banyan.overlay.deploy;

import dev.banyan.overlay.DeployOptions;
import dev.banyan.overlay.DeploymentPlan;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.Selector;
import dev.banyan.overlay.bulk.disk.StoreException;
import dev.banyan.overlay.deploy.core.Commands;
import dev.banyan.overlay.deploy.core.Content;
import dev.banyan.overlay.deploy.core.Generation;
import dev.banyan.overlay.deploy.core.Report;
import dev.banyan.overlay.deploy.core.Strategy;
import dev.banyan.overlay.deploy.core.SupplyPlan;
import dev.banyan.overlay.deploy.core.Survey;
import dev.banyan.overlay.deploy.core.WavePlanner;
import dev.banyan.overlay.group.Callbacks;
import dev.banyan.overlay.release.core.VersionId;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;

/** Executes the commands that change a ledger, after checking that the members would follow them. Thread-safe; no method blocks. */
final class OperatorCommands {
    private static final SecureRandom RANDOM = new SecureRandom();

    private final DeployContext context;
    private final MemberSurveys surveys;
    private final Rollouts rollouts;
    private final ContentSupply supply;

    /** A rollout that has started, with the warnings about its content. */
    record Started(String generation, List<String> notes) {}

    @FunctionalInterface
    private interface SourceUse<T> {
        CompletionStage<T> apply(DeploySource source, Survey survey) throws IOException;
    }

    OperatorCommands(DeployContext context, MemberSurveys surveys, Rollouts rollouts, ContentSupply supply) {
        this.context = context;
        this.surveys = surveys;
        this.rollouts = rollouts;
        this.supply = supply;
    }

    static Commands.Stamp stamp(String message) {
        return new Commands.Stamp(HexFormat.of().toHexDigits(RANDOM.nextLong()), System.currentTimeMillis(), message);
    }

    private static String selector(DeployOptions options) {
        return options.selector().map(Selector::toString).orElse("");
    }

    private static Strategy strategy(DeployOptions options) {
        return new Strategy(
                options.canary(),
                options.batch(),
                options.batchIsPercent(),
                options.interval(),
                options.manualPromotion(),
                options.bySite(),
                new Strategy.Gate(
                        options.minHealthy(),
                        options.healthTimeout(),
                        options.maxFailures(),
                        options.rollbackOnFailure(),
                        options.minReachable()),
                options.directory().keepVersions());
    }

    CompletableFuture<Started> deploy(Path path, String name, DeployOptions options) {
        return withSource(path, name, options, (source, survey) -> {
            Path directory = context.directory()
                    .orElseThrow(
                            () -> new OverlayException(
                                    "cannot deploy " + name
                                            + ": this node has nowhere to keep the version; set banyan.state-directory or banyan.bulk.receive-directory"));
            Content content = source.store(
                    context.storage().directories(),
                    directory,
                    name,
                    context.host().self());
            List<String> notes = notes(name, source, survey);
            return execute(
                            name,
                            selector(options),
                            commands -> commands.deploy(
                                    stamp(options.message()),
                                    content,
                                    selector(options),
                                    strategy(options),
                                    options.supersede()))
                    .thenApply(generation -> new Started(generation.id(), notes));
        });
    }

    CompletableFuture<DeploymentPlan> plan(Path path, String name, DeployOptions options) {
        return withSource(path, name, options, (source, survey) -> {
            Content content = source.identify();
            Generation generation = commands(name, survey)
                    .deploy(stamp(""), content, selector(options), strategy(options), options.supersede());
            Set<String> targets = survey.targets().keySet();
            List<String> offline = generation.progress().targets().missed().keySet().stream()
                    .filter(member -> !targets.contains(member))
                    .toList();
            return supply.locate(new DeployMessages.Want(name, content, ""))
                    .thenApply(holdings -> new DeploymentPlan(
                            name,
                            content.version(),
                            source.contentBytes(),
                            WavePlanner.all(strategy(options), survey),
                            targets.stream()
                                    .filter(member -> Optional.ofNullable(holdings.get(member))
                                            .filter(SupplyPlan.Holding::holds)
                                            .isEmpty())
                                    .toList(),
                            offline,
                            survey.in(Report.State.REFUSED),
                            notes(name, source, survey)));
        });
    }

    private List<String> notes(String name, DeploySource source, Survey survey) {
        return Stream.concat(source.notes().stream(), commands(name, survey).droppedTargets().stream())
                .toList();
    }

    /** Checks a deployment before its content is read, which may take long. */
    private <T> CompletableFuture<T> withSource(Path path, String name, DeployOptions options, SourceUse<T> use) {
        return CompletableFuture.completedFuture(name)
                .thenCompose(given -> {
                    LedgerCodec.requireName(name);
                    if (options.manualPromotion() && options.canary() == 0) {
                        throw new OverlayException("manual promotion requires a canary; add --canary 1");
                    }
                    return survey(name, selector(options));
                })
                .thenComposeAsync(
                        survey -> {
                            requireCurrentRelease(name, survey);
                            commands(name, survey)
                                    .requireDeployable(selector(options), strategy(options), options.supersede());
                            try (DeploySource source = DeploySource.open(
                                    path,
                                    options.directory(),
                                    options.shared(),
                                    context.host().temporaryFile(name))) {
                                if (source.contentBytes() == 0) {
                                    throw new OverlayException("cannot deploy " + path
                                            + ": it is empty; check the build and the exclude patterns");
                                }
                                return use.apply(source, survey);
                            } catch (IOException e) {
                                throw new OverlayException(
                                        String.valueOf(StoreException.of("deploy", path, e)
                                                .getMessage()),
                                        e);
                            }
                        },
                        Callbacks.POOL);
    }

    /** Earlier releases do not relay records, so members below them in the tree would miss the deployment. */
    private static void requireCurrentRelease(String name, Survey survey) {
        survey.reports().forEach((member, report) -> {
            if (report.detail().equals(MemberSurveys.EARLIER_RELEASE)) {
                throw new OverlayException(
                        "cannot deploy " + name + " while " + member + " is in the group: " + report.detail());
            }
        });
    }

    /** Executes a command on the current generation. */
    CompletableFuture<Generation> execute(String name, Function<Commands, Generation> command) {
        return execute(
                name, context.displayed(name).head().map(Generation::selector).orElse(""), commands -> {
                    commands.requireAuthorised();
                    return command.apply(commands);
                });
    }

    private CompletableFuture<Generation> execute(
            String name, String selector, Function<Commands, Generation> command) {
        return survey(name, selector)
                .thenCompose(survey -> context.thread().call(Duration.ZERO, () -> {
                    Commands commands = commands(name, survey);
                    Generation generation = command.apply(commands);
                    if (commands.ledger().head().filter(generation::equals).isEmpty()) {
                        rollouts.start(name, generation);
                    }
                    return generation;
                }));
    }

    /** Rolls back, unless no member that responds has the version. */
    CompletableFuture<Generation> rollback(String name, Optional<String> version) {
        Commands.Stamp stamp = stamp("");
        return survey(
                        name,
                        context.displayed(name)
                                .head()
                                .map(Generation::lastStableSelector)
                                .orElse(""))
                .thenCompose(survey -> {
                    Commands commands = commands(name, survey);
                    commands.requireAuthorised();
                    Content target = commands.rollback(stamp, version).intent().desired();
                    return supply.locate(new DeployMessages.Want(name, target, ""))
                            .thenCompose(holdings -> {
                                boolean isPinned = commands.ledger()
                                        .head()
                                        .flatMap(head -> head.intent().stable())
                                        .filter(target::equals)
                                        .isPresent();
                                if (!isPinned && holdings.values().stream().noneMatch(SupplyPlan.Holding::holds)) {
                                    throw new OverlayException("no member that responds has version "
                                            + VersionId.abbreviate(target.version()) + " of " + name
                                            + "; deploy it again");
                                }
                                return execute(
                                        name,
                                        commands.ledger().head().orElseThrow().lastStableSelector(),
                                        current -> current.rollback(stamp, version));
                            });
                });
    }

    private CompletableFuture<Survey> survey(String name, String selector) {
        return surveys.ask(new DeployMessages.Probe(name, context.self(), selector, false));
    }

    private Commands commands(String name, Survey survey) {
        Commands commands = new Commands(name, context.self(), context.trusted(name), survey);
        commands.requireUpToDate();
        return commands;
    }
}
