package dev.banyan.overlay.files.release;

import com.fasterxml.jackson.core.type.TypeReference;
import dev.banyan.overlay.GatheredAnswers;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.Questions;
import dev.banyan.overlay.ReleaseVersion;
import dev.banyan.overlay.SendOptions;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.Transfer;
import dev.banyan.overlay.base.text.NameList;
import dev.banyan.overlay.engine.bulk.transfer.MemberState;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.state.QueryService;
import dev.banyan.overlay.engine.state.Tables;
import dev.banyan.overlay.files.release.core.RollbackPlan;
import dev.banyan.overlay.files.release.core.RollbackRefusedException;
import dev.banyan.overlay.files.release.core.VersionCopy;
import dev.banyan.overlay.files.release.core.VersionHistory;
import dev.banyan.overlay.files.release.core.VersionId;
import dev.banyan.overlay.files.release.core.VersionSurvey;
import dev.banyan.overlay.files.release.receive.ReceiveCompletion;
import dev.banyan.overlay.files.release.receive.ReceiveStorage;
import dev.banyan.overlay.files.release.store.HeldVersion;
import dev.banyan.overlay.group.Callbacks;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lists the versions of directories that the members have, and starts rollbacks. Thread-safe. */
public final class Releases {
    private static final Logger LOG = LoggerFactory.getLogger(Releases.class);
    private static final String TOPIC = Tables.RESERVED_PREFIX + "releases";
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    /** The bytes that one version takes in a response, excluding the names of its directory, transfer and source. */
    private static final int VERSION_OVERHEAD_BYTES = 456;
    /** The maximum number of members that one note or error message lists. */
    private static final int LISTED_MEMBERS_MAX = 20;

    /** Limits the queries to one member, which might claim to have more versions forever. */
    private static final int VERSIONS_MAX = 100_000;

    /** Asks for the versions that did not fit into earlier responses. A node of 0.3.0 has no responder. */
    record Rest(String directory, int offset) {}

    private final Questions<String, List<HeldVersion>> questions;
    private final Questions<Rest, List<HeldVersion>> restQuestions;
    private final int responseBytesMax;
    private final ReceiveStorage storage;
    private final Supplier<? extends ReleaseSender> sender;
    private final UnaryOperator<List<String>> recipientResolver;
    private final ReleaseStamps stamps;
    private final VersionSupply supply;
    private final ReleasePreflight preflight;

    /**
     * Registers the responders to other members' queries about versions.
     *
     * @param self the name of this node
     * @param responseBytesMax the maximum size of a response
     * @param sender supplies the sender of the group's current session
     * @param recipientResolver turns names, labels and selectors into names of members
     */
    public Releases(
            String self,
            QueryService queries,
            int responseBytesMax,
            ReceiveStorage storage,
            Supplier<? extends ReleaseSender> sender,
            UnaryOperator<List<String>> recipientResolver) {
        TopicCodec<List<HeldVersion>> codec = TopicCodec.cbor(new TypeReference<List<HeldVersion>>() {});
        this.questions = queries.reservedQuestions(TOPIC, TopicCodec.text(), codec);
        this.restQuestions = queries.reservedQuestions(TOPIC + "-rest", TopicCodec.cbor(Rest.class), codec);
        this.responseBytesMax = responseBytesMax;
        this.storage = storage;
        this.sender = sender;
        this.recipientResolver = recipientResolver;
        this.preflight = new ReleasePreflight(self, questions);
        this.stamps = new ReleaseStamps(
                queries, this::lastAppliedStampMillis, storage.files().clock());
        this.supply = new VersionSupply(self, queries, storage, sender);
        questions.answer(directory -> localVersions(directory, 0));
        restQuestions.answer(rest -> localVersions(rest.directory(), rest.offset()));
    }

    public ReleaseStamps stamps() {
        return stamps;
    }

    public ReleasePreflight preflight() {
        return preflight;
    }

    public VersionSupply supply() {
        return supply;
    }

    private long lastAppliedStampMillis(String name) {
        Optional<Path> receiveDirectory = storage.directory();
        try {
            return receiveDirectory.isEmpty()
                    ? 0
                    : storage.directories().lastAppliedStampMillis(receiveDirectory.get(), name);
        } catch (IOException | IllegalArgumentException e) {
            LOG.debug("{} has no readable versions of {}", receiveDirectory, name, e);
            return 0;
        }
    }

    /** Lists the versions that this node has of the named directory, or of all directories if the name is empty. */
    private List<HeldVersion> localVersions(String directory, int offset) {
        Optional<Path> receiveDirectory = storage.directory();
        if (receiveDirectory.isEmpty()) {
            return List.of();
        }
        try {
            return truncateToFitResponse(
                    HeldVersion.listIn(
                            receiveDirectory.get(), Optional.of(directory).filter(name -> !name.isEmpty())),
                    offset);
        } catch (IOException e) {
            throw new OverlayException("cannot read the versions in " + receiveDirectory.get() + ": " + e, e);
        }
    }

    /** Returns the versions that fit into a response: current ones first, then the newest. */
    private List<HeldVersion> truncateToFitResponse(List<HeldVersion> all, int offset) {
        AtomicInteger bytes = new AtomicInteger();
        return all.stream()
                .sorted(Comparator.comparing((HeldVersion version) -> !version.present())
                        .thenComparing(HeldVersion::sinceMillis, Comparator.reverseOrder())
                        .thenComparing(HeldVersion::name))
                .skip(offset)
                .takeWhile(version -> bytes.addAndGet(responseBytes(version)) <= responseBytesMax)
                .toList();
    }

    private static int responseBytes(HeldVersion version) {
        String names = version.name() + version.transfer() + version.source();
        return VERSION_OVERHEAD_BYTES + names.getBytes(StandardCharsets.UTF_8).length;
    }

    /** Asks all members for all their versions. One that falls silent after its first response is also listed as silent. */
    private CompletionStage<GatheredAnswers<List<HeldVersion>>> askAll(String directory) {
        SortedMap<String, List<HeldVersion>> all = new ConcurrentSkipListMap<>();
        Set<String> silent = new ConcurrentSkipListSet<>();
        return questions
                .ask(directory, TIMEOUT)
                .thenCompose(first -> addPages(directory, first, all, silent)
                        .thenApply(_ -> new GatheredAnswers<>(all, first.without(), List.copyOf(silent))));
    }

    private CompletableFuture<Void> addPages(
            String directory,
            GatheredAnswers<List<HeldVersion>> pages,
            Map<String, List<HeldVersion>> all,
            Set<String> silent) {
        silent.addAll(pages.silent());
        Map<Integer, List<String>> membersByOffset = new TreeMap<>();
        pages.byMember().forEach((member, page) -> {
            List<HeldVersion> held = all.computeIfAbsent(member, _ -> new ArrayList<>());
            held.addAll(page);
            // A response does not say whether it was cut, but one that is half empty was not.
            if (page.stream().mapToInt(Releases::responseBytes).sum() > responseBytesMax / 2
                    && held.size() < VERSIONS_MAX) {
                membersByOffset
                        .computeIfAbsent(held.size(), _ -> new ArrayList<>())
                        .add(member);
            }
        });
        return CompletableFuture.allOf(membersByOffset.entrySet().stream()
                .map(next -> restQuestions
                        .ask(new Rest(directory, next.getKey()), TIMEOUT, next.getValue())
                        .thenCompose(rest -> addPages(directory, rest, all, silent))
                        .toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new));
    }

    public CompletionStage<GatheredAnswers<List<ReleaseVersion>>> listVersions(Optional<String> directory) {
        return askAll(directory.orElse("")).thenApply(answers -> {
            SortedMap<String, VersionSurvey> surveys = new TreeMap<>();
            SortedMap<String, List<ReleaseVersion>> byMember = new TreeMap<>();
            answers.byMember().forEach((member, held) -> {
                List<ReleaseVersion> versions = new ArrayList<>();
                for (HeldVersion heldVersion : held) {
                    VersionSurvey survey = surveys.computeIfAbsent(heldVersion.name(), name -> survey(answers, name));
                    versions.add(toReleaseVersion(
                            heldVersion,
                            survey.historyOf(member),
                            versionsNamed(held, heldVersion.name()).indexOf(heldVersion)));
                }
                byMember.put(member, List.copyOf(versions));
            });
            return new GatheredAnswers<>(byMember, answers.without(), answers.silent());
        });
    }

    private static List<HeldVersion> versionsNamed(List<HeldVersion> held, String name) {
        return held.stream().filter(version -> version.name().equals(name)).toList();
    }

    static VersionSurvey survey(GatheredAnswers<List<HeldVersion>> answers, String name) {
        SortedMap<String, VersionHistory> histories = new TreeMap<>();
        answers.byMember()
                .forEach((member, held) -> histories.put(member, HeldVersion.historyOf(versionsNamed(held, name))));
        return new VersionSurvey(histories);
    }

    private static ReleaseVersion toReleaseVersion(HeldVersion held, VersionHistory history, int index) {
        VersionCopy version = history.versions().get(index);
        Optional<VersionId> predecessor = held.present()
                ? history.predecessor()
                : version.replaced()
                        .map(id -> history.find(id).map(VersionCopy::id).orElse(id));
        return new ReleaseVersion(
                held.name(),
                version.id().text(),
                held.present(),
                predecessor.map(VersionId::text).orElse(""),
                held.transfer(),
                held.source(),
                held.bytes(),
                held.names(),
                held.owners(),
                Instant.ofEpochMilli(held.sinceMillis()));
    }

    public CompletionStage<Transfer> rollback(String directory, Optional<String> version, SendOptions options) {
        return askAll(directory)
                .thenApplyAsync(answers -> rollback(directory, version, options, answers), Callbacks.POOL);
    }

    private Transfer rollback(
            String directory,
            Optional<String> version,
            SendOptions options,
            GatheredAnswers<List<HeldVersion>> answers) {
        if (options.rehearsal()) {
            throw new OverlayException(
                    "a rollback has no dry run; 'banyan release list " + directory + "' lists the versions");
        }
        List<String> selection = recipientResolver.apply(options.receivers());
        VersionSurvey survey = survey(answers, directory);
        RollbackPlan plan;
        try {
            plan = RollbackPlan.of(directory, survey, selection, version);
        } catch (RollbackRefusedException e) {
            throw new OverlayException(String.valueOf(e.getMessage()), e);
        }
        List<String> unintendedMembers =
                selection.isEmpty() ? plan.unintendedMembers(survey, version.isPresent()) : List.of();
        if (version.isEmpty() && RollbackPlan.isAlreadyRolledBack(survey, selection)) {
            throw new OverlayException(directory
                    + " has already been rolled back, so nothing was changed; to go further back, name the version: --version-id "
                    + plan.version().shortText());
        }
        if (!unintendedMembers.isEmpty()) {
            throw new OverlayException(directory + " was sent to selected members, and this rollback would also switch "
                    + NameList.abbreviated(unintendedMembers, LISTED_MEMBERS_MAX) + " to version "
                    + plan.version().shortText()
                    + ", so nothing was changed; select the members with --where or --to");
        }
        List<String> silent = answers.silent().stream()
                .filter(member -> version.isEmpty() && (selection.isEmpty() || selection.contains(member)))
                .toList();
        List<String> notes = new ArrayList<>();
        addNote(notes, "the version was chosen without a response from ", silent);
        addNote(notes, "version " + plan.version().shortText() + " is already current on ", plan.unchanged());
        return sender.get().rollBack(directory, plan, selection, options, List.copyOf(notes));
    }

    /**
     * Applies this node's own rollback locally, because a node does not receive its own transfers. Does not block.
     *
     * @param result receives this node's state after the rollback, and again when the hook has ended; must not block
     */
    public void rollBackLocally(TransferHeader rollback, Consumer<MemberState> result) {
        Path directory = storage.directory().orElse(null);
        Optional<String> refusal = storage.refusal(rollback.fileName());
        if (directory == null || refusal.isPresent()) {
            result.accept(new MemberState.Failed(refusal.orElse(ReceiveStorage.NO_DIRECTORY)));
            return;
        }
        ReceiveCompletion completion = new ReceiveCompletion(storage, rollback, () -> true);
        var _ = supply.obtain(rollback, directory)
                .thenCompose(_ -> storage.<MemberState>runOnDiskPool(() -> {
                    storage.directories().withActivationListener(completion).rollBack(directory, rollback);
                    return new MemberState.Verified();
                }))
                .exceptionally(failure -> new MemberState.Failed(String.valueOf(
                        Objects.requireNonNullElse(failure.getCause(), failure).getMessage())))
                .thenAccept(
                        state -> completion.stateChanged(state, next -> result.accept(completion.stateToReport(next))));
    }

    private static void addNote(List<String> notes, String text, List<String> members) {
        if (!members.isEmpty()) {
            notes.add(text + NameList.abbreviated(members, LISTED_MEMBERS_MAX));
        }
    }
}
