package dev.banyan.overlay.deploy;

import dev.banyan.overlay.DeployOptions;
import dev.banyan.overlay.DeployedApplication;
import dev.banyan.overlay.DeploymentGeneration;
import dev.banyan.overlay.DeploymentPlan;
import dev.banyan.overlay.DeploymentStatus;
import dev.banyan.overlay.Deployments;
import dev.banyan.overlay.MigrationDecision;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.RollbackOptions;
import dev.banyan.overlay.Savings;
import dev.banyan.overlay.base.text.UnreachableNote;
import dev.banyan.overlay.deploy.common.DeployContext;
import dev.banyan.overlay.deploy.common.SavingsSurvey;
import dev.banyan.overlay.deploy.common.UploadedVersion;
import dev.banyan.overlay.deploy.core.Attribution;
import dev.banyan.overlay.deploy.core.CommandRefusedException;
import dev.banyan.overlay.deploy.core.Commands;
import dev.banyan.overlay.deploy.core.Content;
import dev.banyan.overlay.deploy.core.Environments;
import dev.banyan.overlay.deploy.core.Generation;
import dev.banyan.overlay.deploy.core.Intent;
import dev.banyan.overlay.deploy.core.Ledger;
import dev.banyan.overlay.deploy.core.Migration;
import dev.banyan.overlay.deploy.records.DeploymentKey;
import dev.banyan.overlay.files.release.store.StoredImages;
import dev.banyan.overlay.group.Callbacks;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Implements {@link Deployments}: resolves names to environments, and delegates to the commands and queries. Thread-safe.
 *
 * @param chosenEnvironment the chosen environment, normalized; empty if none was chosen, in which case {@link
 *     #keyToChange}, {@link #keyToShow} or {@link #keyToDeploy} decides
 * @param requester the client on whose behalf commands run; empty for local commands
 * @param expected see {@link #expecting}; empty for any state
 */
record DeploymentsView(
        DeployContext context,
        OperatorCommands commands,
        StatusQueries queries,
        SavingsSurvey savingsSurvey,
        Optional<String> chosenEnvironment,
        Optional<Requester> requester,
        String expected)
        implements ClientDeployments {
    @Override
    public ClientDeployments environment(String environment) {
        return new DeploymentsView(
                context,
                commands,
                queries,
                savingsSurvey,
                Optional.of(DeploymentKey.normalized(environment)),
                requester,
                expected);
    }

    @Override
    public ClientDeployments onBehalfOf(Requester client) {
        return new DeploymentsView(
                context, commands, queries, savingsSurvey, chosenEnvironment, Optional.of(client), expected);
    }

    @Override
    public ClientDeployments expecting(String state) {
        return new DeploymentsView(context, commands, queries, savingsSurvey, chosenEnvironment, requester, state);
    }

    @Override
    public CompletionStage<DeploymentActions> actions(String name) {
        return toApiStage(() -> commands.actions(commandCall(keyToChange(name), "actions")));
    }

    @Override
    public MemberWaves waves(DeploymentStatus status) {
        return commands.waves(
                DeploymentKey.decode(status.name()), status.generation().id());
    }

    private CommandCall commandCall(DeploymentKey key, String verb) {
        return CommandCall.of(key, verb, requester, expected);
    }

    /** The environments in which the name is deployed or, if there are none, those from which it was removed. */
    private static List<String> liveOrElseRemoved(SortedMap<String, Ledger> ledgers) {
        return liveEnvironments(ledgers).isEmpty() ? List.copyOf(ledgers.keySet()) : liveEnvironments(ledgers);
    }

    private static List<String> liveEnvironments(SortedMap<String, Ledger> ledgers) {
        return ledgers.entrySet().stream()
                .filter(one -> one.getValue().liveHead().isPresent())
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Ignores untrusted ledgers if a trusted one exists, so that an unauthorised author cannot cause ambiguity. */
    private List<String> knownEnvironments(String name) {
        SortedMap<String, Ledger> trusted = context.trusted(name);
        return liveOrElseRemoved(
                trusted.isEmpty() ? context.records().displayedLedgers(context.group(), name) : trusted);
    }

    @Override
    public CompletionStage<Savings> savings(DeploymentStatus status) {
        return toApiStage(() -> {
            String filesVersionId =
                    context.records().displayedLedgers(context.group(), status.plainName()).values().stream()
                            .flatMap(ledger -> ledger.find(status.generation().id()).stream())
                            .map(generation -> generation.intent().desired())
                            .filter(Content::hasApplication)
                            .map(Content::digest)
                            .findFirst()
                            .orElse(status.generation().version());
            return savingsSurvey.ask(status, filesVersionId).toCompletableFuture();
        });
    }

    @Override
    public List<String> environments(String name) {
        return knownEnvironments(name).stream().map(Environments::displayName).toList();
    }

    private OverlayException ambiguous(String name) {
        return new OverlayException(name + " is deployed in environments (" + String.join(", ", environments(name))
                + "); name one with --environment");
    }

    /** Parses a name in the form of {@link DeploymentStatus#name}; empty if it is invalid or names no environment. */
    private static Optional<DeploymentKey> parseQualified(String name) {
        try {
            return Optional.of(DeploymentKey.decode(name))
                    .filter(key -> !key.environment().isEmpty());
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private static void rejectImageName(String name) {
        if (StoredImages.isRepositoryName(name)) {
            throw new OverlayException("the name " + name + " is reserved for pushed images; use 'banyan image'");
        }
    }

    /** Infers the environment if neither the name nor this view specifies it, and fails if there are several. */
    private DeploymentKey keyToChange(String name) {
        rejectImageName(name);
        if (name.contains("/")) {
            return parseQualified(name)
                    .filter(key -> isInView(key.environment()))
                    .orElseThrow(() -> new OverlayException("there is no deployment named " + name
                            + chosenEnvironment
                                    .map(one -> " in the environment " + Environments.displayName(one))
                                    .orElse("")));
        }
        List<String> candidates = chosenEnvironment.map(List::of).orElseGet(() -> knownEnvironments(name));
        if (candidates.size() > 1) {
            throw ambiguous(name);
        }
        return new DeploymentKey(name, candidates.isEmpty() ? "" : candidates.getFirst());
    }

    /** Prefers the default environment, so that programs that are unaware of environments still see their deployment. */
    private DeploymentKey keyToShow(String name) {
        return chosenEnvironment.isEmpty() && knownEnvironments(name).contains("")
                ? new DeploymentKey(name, "")
                : keyToChange(name);
    }

    /** Never infers the environment, because a forgotten option must not cause a deployment to production. */
    private DeploymentKey keyToDeploy(String name) {
        rejectImageName(name);
        if (chosenEnvironment.isEmpty()
                && liveEnvironments(context.trusted(name)).stream().anyMatch(environment -> !environment.isEmpty())) {
            throw ambiguous(name);
        }
        return new DeploymentKey(name, chosenEnvironment.orElse(""));
    }

    @Override
    public CompletionStage<DeploymentStatus> deploy(Path source, String name, DeployOptions options) {
        return runAndQueryStatus(
                () -> keyToDeploy(name),
                key -> commands.deploy(commands.pathOrigin(source), commandCall(key, "deploy"), options));
    }

    @Override
    public CompletionStage<DeploymentPlan> plan(Path source, String name, DeployOptions options) {
        return toApiStage(
                () -> commands.plan(commands.pathOrigin(source), commandCall(keyToDeploy(name), "deploy"), options));
    }

    CompletionStage<DeploymentStatus> deploy(UploadedVersion upload, String name, DeployOptions options) {
        return runAndQueryStatus(
                () -> keyToDeploy(name),
                key -> commands.deploy(commands.uploadOrigin(upload), commandCall(key, "deploy"), options));
    }

    CompletionStage<DeploymentPlan> plan(UploadedVersion upload, String name, DeployOptions options) {
        return toApiStage(
                () -> commands.plan(commands.uploadOrigin(upload), commandCall(keyToDeploy(name), "deploy"), options));
    }

    @Override
    public CompletionStage<DeploymentStatus> promote(
            String name, String from, Optional<String> version, DeployOptions options) {
        return runAndQueryStatus(
                () -> keyToDeploy(name),
                key -> commands.deploy(promotionOrigin(key, from, version), commandCall(key, "promote"), options));
    }

    @Override
    public CompletionStage<DeploymentPlan> planPromotion(
            String name, String from, Optional<String> version, DeployOptions options) {
        return toApiStage(() -> {
            DeploymentKey key = keyToDeploy(name);
            return commands.plan(promotionOrigin(key, from, version), commandCall(key, "promote"), options);
        });
    }

    private OperatorCommands.Origin promotionOrigin(DeploymentKey to, String from, Optional<String> version) {
        DeploymentKey source = new DeploymentKey(to.name(), DeploymentKey.normalized(from));
        if (source.equals(to)) {
            throw new OverlayException("cannot promote " + to + " to itself; name two different environments");
        }
        return commands.promotionOrigin(source, version);
    }

    @Override
    public CompletionStage<DeploymentStatus> completion(DeploymentStatus started) {
        DeploymentKey key = DeploymentKey.decode(started.name());
        return query(() -> queries.poll(
                        () -> queries.status(key, started.generation().id()), DeploymentStatus::finished)
                .thenApply(status -> withNotesAndVerification(status, status.notes(), started.verification())));
    }

    @Override
    public CompletionStage<DeploymentStatus> status(String name) {
        return query(() -> queries.status(keyToShow(name)));
    }

    @Override
    public CompletionStage<DeploymentStatus> status(String name, String generation) {
        return query(() -> queries.status(
                context.trusted(name).entrySet().stream()
                        .filter(one -> chosenEnvironment.isEmpty()
                                && one.getValue().find(generation).isPresent())
                        .map(one -> new DeploymentKey(name, one.getKey()))
                        .findFirst()
                        .orElseGet(() -> keyToShow(name)),
                generation));
    }

    @Override
    public CompletionStage<List<DeploymentStatus>> list() {
        return toApiStage(() -> queries.list(key -> isInView(key.environment()))
                .thenApply(all ->
                        all.stream().map(status -> withNotes(status, List.of())).toList()));
    }

    private boolean isInView(String environment) {
        return chosenEnvironment.map(environment::equals).orElse(true);
    }

    @Override
    public List<DeploymentGeneration> history(String name) {
        return StatusView.history(queries.ledger(keyToShow(name)));
    }

    @Override
    public Map<String, Requester> requesters(String name) {
        return queries.ledger(keyToShow(name)).generations().stream()
                .map(Generation::intent)
                .filter(intent -> !intent.attribution().equals(Attribution.NONE))
                .collect(Collectors.toUnmodifiableMap(
                        Intent::id,
                        intent -> new Requester(
                                intent.attribution().subject(),
                                intent.attribution().job(),
                                "",
                                Optional.empty())));
    }

    @Override
    public Map<String, DeployedApplication> applications(String name) {
        return StatusView.applications(queries.ledger(keyToShow(name)));
    }

    @Override
    public boolean isDeployed(String name) {
        return parseQualified(name)
                .map(key -> isInView(key.environment())
                        && context.trusted(key).liveHead().isPresent())
                .orElseGet(
                        () -> liveEnvironments(context.trusted(name)).stream().anyMatch(this::isInView));
    }

    @Override
    public CompletionStage<DeploymentStatus> pause(String name) {
        return changeExisting(name, "pause", Commands::pause);
    }

    @Override
    public CompletionStage<DeploymentStatus> resume(String name, boolean ignoreOffline) {
        return changeExisting(name, "resume", rules -> rules.resume(ignoreOffline, Migration.Decision.NONE));
    }

    @Override
    public CompletionStage<DeploymentStatus> resume(String name, boolean ignoreOffline, MigrationDecision migration) {
        return changeExisting(
                name, "resume", rules -> rules.resume(ignoreOffline, Migration.Decision.valueOf(migration.name())));
    }

    @Override
    public CompletionStage<DeploymentStatus> rollback(String name, Optional<String> version) {
        return rollback(
                name, version.map(RollbackOptions.defaults()::withVersion).orElseGet(RollbackOptions::defaults));
    }

    @Override
    public CompletionStage<DeploymentStatus> rollback(String name, RollbackOptions options) {
        return runAndQueryStatus(
                () -> keyToChange(name), key -> commands.rollback(commandCall(key, "rollback"), options));
    }

    @Override
    public CompletionStage<DeploymentStatus> verify(String name) {
        return query(() -> queries.verify(keyToShow(name)).thenApply(DeploymentsView::asVerification));
    }

    @Override
    public CompletionStage<DeploymentStatus> repair(String name) {
        return changeExisting(name, "repair", Commands::repair).thenApply(DeploymentsView::asVerification);
    }

    private static DeploymentStatus asVerification(DeploymentStatus status) {
        return withNotesAndVerification(status, status.notes(), true);
    }

    @Override
    public CompletionStage<DeploymentStatus> remove(String name, boolean deleteFiles) {
        return runAndQueryStatus(() -> keyToChange(name), key -> {
            CommandCall call = commandCall(key, deleteFiles ? "purge" : "remove");
            return commands.execute(call, rules -> rules.remove(call.stamp(""), deleteFiles));
        });
    }

    private CompletionStage<DeploymentStatus> changeExisting(
            String name, String verb, Function<Commands, Generation> command) {
        return runAndQueryStatus(() -> keyToChange(name), key -> commands.execute(commandCall(key, verb), command));
    }

    private CompletionStage<DeploymentStatus> runAndQueryStatus(
            Supplier<DeploymentKey> deployment,
            Function<DeploymentKey, CompletableFuture<OperatorCommands.Started>> command) {
        return toApiStage(() -> {
            DeploymentKey key = deployment.get();
            return command.apply(key)
                    .thenCompose(started -> queries.status(key, started.generation())
                            .thenApply(status -> withNotes(status, started.notes())));
        });
    }

    private CompletionStage<DeploymentStatus> query(Supplier<CompletableFuture<DeploymentStatus>> query) {
        return toApiStage(() -> query.get().thenApply(status -> withNotes(status, List.of())));
    }

    /** Replaces the notes, and adds a warning about any unreachable members that the status does not list. */
    private DeploymentStatus withNotes(DeploymentStatus status, List<String> notes) {
        List<String> listed =
                status.members().stream().map(DeploymentStatus.Member::name).toList();
        return withNotesAndVerification(
                status,
                UnreachableNote.CATCH_UP.appendTo(
                        notes,
                        context.host().unreachableMembers(status.generation().selector()),
                        listed),
                status.verification());
    }

    private static DeploymentStatus withNotesAndVerification(
            DeploymentStatus status, List<String> notes, boolean isVerification) {
        return new DeploymentStatus(
                status.name(),
                status.generation(),
                status.reason(),
                status.driver(),
                status.wave(),
                status.waveSizes(),
                status.members(),
                status.unnamedOffline(),
                status.failures(),
                status.settled(),
                notes,
                isVerification);
    }

    /** Completes on a callback thread. A refused command or an invalid name becomes an {@link OverlayException}. */
    private static <T> CompletionStage<T> toApiStage(Supplier<CompletableFuture<T>> work) {
        return Callbacks.onCallbackThread(CompletableFuture.completedFuture(work)
                .thenCompose(Supplier::get)
                .exceptionallyCompose(failure -> {
                    Throwable cause = failure instanceof CompletionException && failure.getCause() != null
                            ? failure.getCause()
                            : failure;
                    return CompletableFuture.failedFuture(
                            cause instanceof CommandRefusedException || cause instanceof IllegalArgumentException
                                    ? new OverlayException(String.valueOf(cause.getMessage()), cause)
                                    : cause);
                }));
    }
}
