package dev.banyan.overlay.deploy;

import dev.banyan.overlay.DeployOptions;
import dev.banyan.overlay.DeploymentPlan;
import dev.banyan.overlay.DirectoryOptions;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.RollbackOptions;
import dev.banyan.overlay.base.platform.NameRules;
import dev.banyan.overlay.base.text.UnreachableNote;
import dev.banyan.overlay.deploy.common.ContentSupply;
import dev.banyan.overlay.deploy.common.DeployContext;
import dev.banyan.overlay.deploy.common.DeployMessages;
import dev.banyan.overlay.deploy.common.DeploySource;
import dev.banyan.overlay.deploy.common.MemberSurveys;
import dev.banyan.overlay.deploy.common.PatchBases;
import dev.banyan.overlay.deploy.common.UploadedVersion;
import dev.banyan.overlay.deploy.core.Application;
import dev.banyan.overlay.deploy.core.Assignment;
import dev.banyan.overlay.deploy.core.CommandRefusedException;
import dev.banyan.overlay.deploy.core.Commands;
import dev.banyan.overlay.deploy.core.Content;
import dev.banyan.overlay.deploy.core.Environments;
import dev.banyan.overlay.deploy.core.Generation;
import dev.banyan.overlay.deploy.core.Intent;
import dev.banyan.overlay.deploy.core.Ledger;
import dev.banyan.overlay.deploy.core.Migration;
import dev.banyan.overlay.deploy.core.Progress;
import dev.banyan.overlay.deploy.core.Report;
import dev.banyan.overlay.deploy.core.Rollback;
import dev.banyan.overlay.deploy.core.Selectors;
import dev.banyan.overlay.deploy.core.Sharing;
import dev.banyan.overlay.deploy.core.Strategy;
import dev.banyan.overlay.deploy.core.Survey;
import dev.banyan.overlay.deploy.core.WavePlanner;
import dev.banyan.overlay.deploy.records.DeploymentKey;
import dev.banyan.overlay.deploy.records.LedgerCodec;
import dev.banyan.overlay.engine.bulk.disk.SafeName;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.files.release.core.VersionId;
import dev.banyan.overlay.group.Callbacks;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Executes the commands that change a ledger, such as deploy, if the members accept this node as a deployer.
 * Thread-safe; no method blocks.
 */
final class OperatorCommands {

    private final DeployContext context;
    private final MemberSurveys surveys;
    private final Rollouts rollouts;
    private final ContentSupply supply;
    private final PatchBases patchBases;
    private final RemoteRequests remote;

    /** The ID of the generation that a command has created or acted on, and the warnings for the operator. */
    record Started(String generation, List<String> notes) {}

    /**
     * A deploy command that has passed the checks that do not need the files of its version.
     *
     * @param selector as given or inherited, and restricted to the members that the client may affect
     */
    record Request(CommandCall call, String selector, OptionInheritance inheritance, Survey survey) {
        DeploymentKey key() {
            return call.key();
        }

        DeployOptions options() {
            return inheritance.given();
        }

        Strategy strategy() {
            return inheritance.strategy();
        }
    }

    /** A version to deploy, with its history message and any warnings. */
    record Build(Content content, String fingerprint, long contentBytes, String message, List<String> notes) {}

    /** Provides the version to deploy: from a local path, an upload or another environment. */
    @FunctionalInterface
    interface Origin {
        CompletionStage<Build> get(Request request, boolean isDryRun);
    }

    OperatorCommands(
            DeployContext context,
            MemberSurveys surveys,
            Rollouts rollouts,
            ContentSupply supply,
            PatchBases patchBases) {
        this.patchBases = patchBases;
        this.context = context;
        this.surveys = surveys;
        this.rollouts = rollouts;
        this.supply = supply;
        this.remote = new RemoteRequests(context);
    }

    CompletableFuture<Started> deploy(Origin origin, CommandCall call, DeployOptions options) {
        DeploymentKey key = call.key();
        Runnable requireNotBusy = () -> {
            if (call.isRemote() && !options.supersede()) {
                remote.requireTurn(call);
            }
        };
        return remote.executeOnce(
                call,
                () -> checkedRequest(call, options, requireNotBusy)
                        .thenCompose(request -> origin.get(request, false).thenCompose(build -> {
                            List<String> notes = notes(request, build);
                            return survey(key, request.selector())
                                    .thenCompose(survey -> execute(call, survey, commands -> {
                                        // A local command can have started a rollout while the content was read.
                                        requireNotBusy.run();
                                        return checkAndPlanGeneration(commands, request, build);
                                    }))
                                    .thenApply(generation -> new Started(generation.id(), notes));
                        })));
    }

    CompletableFuture<DeploymentPlan> plan(Origin origin, CommandCall call, DeployOptions options) {
        DeploymentKey key = call.key();
        return checkedRequest(call, options, () -> {})
                .thenCompose(request -> origin.get(request, true).thenCompose(build -> {
                    Survey survey = request.survey();
                    Commands commands = upToDateCommands(key, survey);
                    Set<String> targets = survey.targets().keySet();
                    List<String> offline =
                            checkAndPlanGeneration(commands, request, build)
                                    .progress()
                                    .targets()
                                    .missed()
                                    .keySet()
                                    .stream()
                                    .filter(member -> !targets.contains(member))
                                    .toList();
                    return holders(key, build.content())
                            .thenApply(holders -> new DeploymentPlan(
                                    key.name(),
                                    build.content().version(),
                                    build.contentBytes(),
                                    WavePlanner.allWaves(request.strategy(), survey.withHookFlagsOf(build.content())),
                                    targets.stream()
                                            .filter(member -> !holders.contains(member))
                                            .toList(),
                                    offline,
                                    survey.membersIn(Report.State.REFUSED),
                                    UnreachableNote.CATCH_UP.appendTo(
                                            notes(request, build),
                                            context.host().unreachableMembers(request.selector()),
                                            offline)));
                }));
    }

    private Generation checkAndPlanGeneration(Commands commands, Request request, Build build) {
        requireNoOverlap(commands, request.key(), request.selector());
        // While the content was being read, a push may have expired an image that this version needs.
        applicationChoice(request).requireImagesPushed(build.content().application());
        commands.ledger().liveHead().ifPresent(request.call()::requireWithinLimit);
        DeployOptions options = request.options();
        return commands.deploy(
                request.call().stamp(build.message()),
                Assignment.of(request.selector(), build.content(), build.fingerprint()),
                options.unshared(),
                request.strategy(),
                options.supersede());
    }

    private ApplicationChoice applicationChoice(Request request) {
        return new ApplicationChoice(
                request.key(),
                request.selector(),
                context.trusted(request.key()),
                request.survey(),
                context.images().trusted());
    }

    private void requireNoOverlap(Commands commands, DeploymentKey key, String selector) {
        SortedMap<String, Ledger> others = context.trusted(key.name());
        others.remove(key.environment());
        commands.selectorCheck(selector).requireNoOverlap(others);
    }

    private List<String> notes(Request request, Build build) {
        Commands commands = upToDateCommands(request.key(), request.survey());
        List<String> notes = new ArrayList<>(build.notes());
        commands.selectorCheck(request.selector()).describeChange().ifPresent(notes::add);
        request.inheritance().inheritedOptionsNote(request.selector()).ifPresent(notes::add);
        List<String> alreadyShared = commands.sharing(List.of(), List.of()).shared();
        Sharing.minus(request.options().unshared(), alreadyShared)
                .forEach(path -> notes.add("--unshare names " + path + ", which this deployment does not share"));
        List<String> declaredShared = build.content().shared();
        List<String> inherited = Sharing.minus(
                commands.sharing(declaredShared, request.options().unshared()).shared(), declaredShared);
        if (!inherited.isEmpty() && build.content().file().isEmpty()) {
            notes.add("still shared, until --unshare names them: " + String.join(", ", inherited));
        }
        List<String> added = declaredShared.stream()
                .filter(path -> alreadyShared.stream().noneMatch(outer -> Sharing.isSameOrAncestor(outer, path)))
                .toList();
        if (!added.isEmpty()) {
            notes.add("newly shared: " + String.join(", ", added)
                    + "; the new version does not see what a running version writes there during the switch; that data stays in "
                    + request.key().name() + ".versions, and pruning moves it to "
                    + request.key().name() + ".shared/.replaced");
        }
        return notes;
    }

    /** Makes the checks that do not need the content. They come first, because reading the content may take long. */
    private CompletableFuture<Request> checkedRequest(
            CommandCall call, DeployOptions options, Runnable requireNotBusy) {
        DeploymentKey key = call.key();
        LedgerCodec.requireName(key.name());
        SafeName.refusal(NameRules.current(), key.name()).ifPresent(reason -> {
            throw new OverlayException(reason);
        });
        if (options.manualPromotion() && options.canary() == 0) {
            throw new OverlayException("manual promotion requires a canary; add --canary 1");
        }
        List<String> conflicting = Sharing.minus(options.shared(), Sharing.minus(options.shared(), options.unshared()));
        if (!conflicting.isEmpty()) {
            throw new OverlayException(
                    conflicting.getFirst() + " is listed as shared and as unshared; remove it from one of the lists");
        }
        Ledger ledger = context.trusted(key);
        ledger.liveHead().ifPresent(call::requireWithinLimit);
        Optional<String> givenSelector = options.selector().map(selector -> call.restrictToLimit(selector.toString()));
        requireNotBusy.run();
        OptionInheritance inheritance = new OptionInheritance(key, ledger, options);
        String selector = givenSelector.orElseGet(() -> call.restrictToLimit(
                inheritance.selector(call.limit(), !context.trusted(key.name()).isEmpty())));
        return survey(key, selector).thenApply(survey -> {
            requireNotBusy.run();
            context.records().requireRoomFor(context.group(), key);
            Commands commands = upToDateCommands(key, survey);
            requireNoOverlap(commands, key, selector);
            commands.requireDeployable(selector, inheritance.strategy(), options.supersede());
            return new Request(call, selector, inheritance, survey);
        });
    }

    Origin pathOrigin(Path path) {
        return originThatReads(
                path,
                (name, options) -> DeploySource.open(
                        path,
                        options.directory(),
                        options.shared(),
                        context.host().temporaryFile(name)));
    }

    Origin uploadOrigin(UploadedVersion upload) {
        return originThatReads(
                upload.stream().path(),
                (_, options) -> DeploySource.ofUpload(upload, options.directory(), options.shared()));
    }

    private Origin originThatReads(Path displayPath, DeploySource.Opener opener) {
        return (request, isDryRun) -> CompletableFuture.supplyAsync(
                        () -> read(displayPath, opener, request, isDryRun), Callbacks.POOL)
                .thenCompose(build ->
                        isDryRun ? CompletableFuture.completedFuture(build) : obtainPatchBase(request.key(), build));
    }

    /** Fetches the last stable version, so that a large new version can be sent as a patch against it. */
    private CompletableFuture<Build> obtainPatchBase(DeploymentKey key, Build build) {
        return context.trusted(key)
                .liveHead()
                .filter(_ -> build.content().streamBytes() >= TransferHeader.REUSE_BYTES_MIN)
                .flatMap(head -> (head.phase() == Progress.Phase.COMPLETE
                                ? Optional.of(head.intent().desired())
                                : head.lastStable())
                        .map(base -> DeployMessages.Want.ofDeployment(key.name(), base, head.id())))
                .map(base -> patchBases.obtain(base).thenApply(_ -> build))
                .orElseGet(() -> CompletableFuture.completedFuture(build));
    }

    private Build read(Path path, DeploySource.Opener opener, Request request, boolean isDryRun) {
        String name = request.key().name();
        DeployOptions options = request.options();
        ApplicationChoice choice = applicationChoice(request);
        Application application = choice.ofBuild(options);
        DirectoryOptions directory =
                options.directory().withKeepVersions(request.strategy().keepVersions());
        try (DeploySource source = opener.open(name, options.withDirectory(directory))) {
            if (source.isEmpty()) {
                throw new OverlayException(
                        "cannot deploy " + path + ": it is empty; check the build and the exclude patterns");
            }
            source.requireSharedPathParents(upToDateCommands(request.key(), request.survey())
                    .sharing(options.shared(), options.unshared())
                    .shared());
            source.startFingerprint();
            Content content = isDryRun
                    ? source.computeContent()
                    : source.store(
                            context.storage().directories(),
                            storageDirectory(name),
                            name,
                            context.host().self());
            String fingerprint = isDryRun ? "" : source.fingerprint();
            List<String> notes = new ArrayList<>(source.notes());
            notes.addAll(choice.notes(application, options));
            return new Build(content.with(application), fingerprint, source.contentBytes(), options.message(), notes);
        } catch (IOException e) {
            throw new OverlayException(
                    String.valueOf(StoreException.of("deploy", path, e).getMessage()), e);
        }
    }

    private Path storageDirectory(String name) {
        return context.directory()
                .orElseThrow(
                        () -> new OverlayException(
                                "cannot deploy " + name
                                        + ": this node has nowhere to keep the version; set banyan.state-directory or banyan.bulk.receive-directory"));
    }

    /** Returns the origin of a promotion: another environment's stable version, whose content members supply. */
    Origin promotionOrigin(DeploymentKey from, Optional<String> version) {
        return (request, _) -> surveyHead(from).thenCompose(survey -> {
            Assignment tested = upToDateCommands(from, survey).versionToPromote(version);
            DeployOptions options = request.options();
            Content content = tested.content();
            if (!content.file().isEmpty() && !options.shared().isEmpty()) {
                throw new OverlayException("cannot promote " + from + " with shared paths: it is a single file");
            }
            List<String> shared = Sharing.NONE
                    .share(Sharing.minus(content.shared(), options.unshared()))
                    .share(options.shared())
                    .shared();
            Build build = new Build(
                    content.withShared(shared)
                            .with(applicationChoice(request).ofPromoted(content.application(), options)),
                    tested.fingerprint(),
                    content.streamBytes(),
                    options.message().isEmpty()
                            ? "promoted from " + Environments.displayName(from.environment())
                            : options.message(),
                    List.of());
            return requireAnyHolder(from, content).thenApply(_ -> build);
        });
    }

    private CompletionStage<Set<String>> holders(DeploymentKey key, Content content) {
        return supply.locate(DeployMessages.Want.ofLookup(key.name(), content))
                .thenApply(holdings -> holdings.entrySet().stream()
                        .filter(member -> member.getValue().holds())
                        .map(Map.Entry::getKey)
                        .collect(Collectors.toSet()));
    }

    private CompletionStage<Void> requireAnyHolder(DeploymentKey key, Content content) {
        return holders(key, content).thenAccept(holders -> {
            if (holders.isEmpty()) {
                throw new OverlayException("no member that responds has version "
                        + VersionId.abbreviate(content.version()) + " of " + key + "; deploy it again");
            }
        });
    }

    /** Surveys the members, checks that the caller may change the deployment, and then applies the command. */
    CompletableFuture<Started> execute(CommandCall call, Function<Commands, Generation> command) {
        return remote.executeOnce(
                call,
                () -> surveyHead(call.key())
                        .thenCompose(survey -> execute(call, survey, commands -> {
                            requirePermitted(call, commands);
                            return command.apply(commands);
                        }))
                        .thenApply(generation -> new Started(generation.id(), List.of())));
    }

    private static void requirePermitted(CommandCall call, Commands commands) {
        commands.ledger().head().ifPresent(call::requireWithinLimit);
        commands.requireAuthorised();
    }

    /** Applies the command on the {@code DeployThread}, and records the resulting generation if it differs. */
    private CompletableFuture<Generation> execute(
            CommandCall call, Survey survey, Function<Commands, Generation> command) {
        DeploymentKey key = call.key();
        return context.thread().call(Duration.ZERO, () -> {
            Commands commands = upToDateCommands(key, survey);
            call.requireExpected(commands.ledger());
            Generation generation = call.applyRequester(commands.ledger(), command.apply(commands));
            if (commands.ledger().head().filter(generation::equals).isEmpty()) {
                rollouts.writeAndDrive(key, generation);
            }
            return generation;
        });
    }

    /** Aborts a rollout, or starts or continues a rollback. Fails if no holder of an unpinned version responds. */
    CompletableFuture<Started> rollback(CommandCall call, RollbackOptions options) {
        DeploymentKey key = call.key();
        Rollback.Request request = new Rollback.Request(
                options.version(),
                options.selector().map(scope -> call.restrictToLimit(scope.toString())),
                options.immediate());
        Function<Commands, Generation> command = commands -> {
            call.requireExpected(commands.ledger());
            requirePermitted(call, commands);
            return planRollback(call, commands, options.message(), request);
        };
        return remote.executeOnce(
                call,
                () -> surveyHead(key, request.scope()).thenCompose(survey -> {
                    Commands commands = upToDateCommands(key, survey);
                    Generation planned = command.apply(commands);
                    Generation head = commands.ledger().head().orElseThrow();
                    Content destination = planned.intent().desired();
                    boolean isDestinationPinned = planned.id().equals(head.id())
                            || head.intent()
                                    .stable()
                                    .filter(destination::equals)
                                    .isPresent();
                    List<String> notes = new ArrayList<>();
                    if (request.version().isEmpty() && head.reverts()) {
                        notes.add(
                                "continuing the unfinished rollback; to go further back, choose a version with --version-id");
                    }
                    // An abort, which keeps the head's ID, must never be refused, so it skips this check.
                    if (!planned.id().equals(head.id())) {
                        notes.addAll(new ApplicationChoice(
                                        key,
                                        planned.intent().scope(),
                                        commands.ledger(),
                                        survey,
                                        context.images().trusted())
                                .checkRollback(
                                        destination,
                                        request.version().isPresent()
                                                || head.reverts()
                                                || !head.phase().isFinal()));
                    }
                    return (isDestinationPinned
                                    ? CompletableFuture.<Void>completedFuture(null)
                                    : requireAnyHolder(key, destination))
                            .thenCompose(_ -> execute(call, survey, command))
                            .thenApply(generation -> new Started(generation.id(), notes));
                }));
    }

    private static Generation planRollback(
            CommandCall call, Commands commands, String message, Rollback.Request request) {
        Generation planned = commands.rollback(call.stamp(message), request);
        if (request.version().isEmpty() && goesFurtherBack(commands.ledger(), planned, request.scope())) {
            throw new OverlayException(call.key()
                    + " has already been rolled back, so nothing was changed; to go further back, name the version: --version-id "
                    + VersionId.abbreviate(planned.intent().desired().version()));
        }
        return planned;
    }

    /** Plans each command without recording it, so that the result follows from the rules of the commands themselves. */
    CompletableFuture<DeploymentActions> actions(CommandCall call) {
        return surveyHead(call.key()).thenApply(survey -> {
            Generation head = context.displayedLedger(call.key()).head().orElseThrow();
            Map<String, String> actions = new LinkedHashMap<>();
            try {
                Commands commands = upToDateCommands(call.key(), survey);
                requirePermitted(call, commands);
                BiConsumer<String, Supplier<Generation>> offer = (action, command) -> {
                    try {
                        Generation planned = call.applyRequester(commands.ledger(), command.get());
                        Optional<Content> version = planned.reverts()
                                ? planned.lastStable()
                                : Optional.of(planned.intent().desired());
                        if (!planned.equals(head)) {
                            actions.put(action, version.map(Content::version).orElse(""));
                        }
                    } catch (CommandRefusedException | OverlayException _) {
                        // The command does not apply in this state.
                    }
                };
                if (head.phase().isAdvancing()
                        && survey.hasFlag(head.progress().turn().driver(), Report.Flag.DRIVES)) {
                    offer.accept("pause", commands::pause);
                } else {
                    offer.accept(
                            head.phase() == Progress.Phase.HELD ? "promote" : "resume",
                            () -> commands.resume(false, Migration.Decision.NONE));
                }
                offer.accept("retryMigration", () -> commands.resume(false, Migration.Decision.RETRY));
                offer.accept("skipMigration", () -> commands.resume(false, Migration.Decision.SKIP));
                offer.accept("rollback", () -> planRollback(call, commands, "", Rollback.Request.PREVIOUS));
                offer.accept(
                        "rollbackNow",
                        () -> planRollback(
                                call, commands, "", new Rollback.Request(Optional.empty(), Optional.empty(), true)));
                return new DeploymentActions(CommandCall.stateOf(head), actions, "");
            } catch (CommandRefusedException | OverlayException e) {
                return new DeploymentActions(CommandCall.stateOf(head), Map.of(), String.valueOf(e.getMessage()));
            }
        });
    }

    MemberWaves waves(DeploymentKey key, String generationId) {
        return new MemberWaves(
                context.displayedLedger(key)
                        .find(generationId)
                        .filter(one -> one.intent().kind() == Intent.Kind.DEPLOY)
                        .map(one -> one.intent().strategy().canary())
                        .orElse(0),
                rollouts.waves(generationId));
    }

    /** Whether a rollback would go further back than an earlier rollback of the same members, instead of continuing it. */
    private static boolean goesFurtherBack(Ledger ledger, Generation planned, Optional<String> scope) {
        return ledger.generations().stream()
                        .takeWhile(Generation::reverts)
                        .anyMatch(earlier ->
                                !Selectors.areDisjoint(earlier.intent().scope(), scope.orElse("")))
                && !ledger.with(planned).stable().equals(ledger.stable());
    }

    private CompletableFuture<Survey> survey(DeploymentKey key, String selector) {
        return surveys.ask(new DeployMessages.Probe(key, context.self(), selector, false, Optional.empty()));
    }

    private CompletableFuture<Survey> surveyHead(DeploymentKey key) {
        return surveyHead(key, Optional.empty());
    }

    /**
     * Surveys the members that match the selector, by default that of the head generation. Members that the head
     * generation rolls back are always included, so that an unfinished rollback is noticed.
     */
    private CompletableFuture<Survey> surveyHead(DeploymentKey key, Optional<String> selector) {
        return context.displayedLedger(key)
                .head()
                .map(head -> surveys.ask(new DeployMessages.Probe(
                        key, context.self(), selector.orElse(head.selector()), false, head.revertedScope())))
                .orElseThrow(() ->
                        new OverlayException(key + " is not deployed; 'banyan deployment list' lists the deployments"));
    }

    private Commands upToDateCommands(DeploymentKey key, Survey survey) {
        Commands commands = new Commands(key.toString(), context.self(), context.trusted(key), survey);
        commands.requireUpToDate();
        return commands;
    }
}
