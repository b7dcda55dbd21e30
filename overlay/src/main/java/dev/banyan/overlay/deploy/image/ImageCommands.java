package dev.banyan.overlay.deploy.image;

import dev.banyan.overlay.DirectoryOptions;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.Savings;
import dev.banyan.overlay.deploy.common.DeployContext;
import dev.banyan.overlay.deploy.common.DeployMessages;
import dev.banyan.overlay.deploy.common.DeploySource;
import dev.banyan.overlay.deploy.common.DeployedVersions;
import dev.banyan.overlay.deploy.common.MemberSurveys;
import dev.banyan.overlay.deploy.common.PatchBases;
import dev.banyan.overlay.deploy.common.SavingsSurvey;
import dev.banyan.overlay.deploy.core.Application;
import dev.banyan.overlay.deploy.core.AuxiliaryExpiry;
import dev.banyan.overlay.deploy.core.AuxiliaryImages;
import dev.banyan.overlay.deploy.core.Commands;
import dev.banyan.overlay.deploy.core.Content;
import dev.banyan.overlay.deploy.core.ImageCatalog;
import dev.banyan.overlay.deploy.core.PushedImage;
import dev.banyan.overlay.deploy.core.Retention;
import dev.banyan.overlay.deploy.core.Selectors;
import dev.banyan.overlay.deploy.records.DeploymentKey;
import dev.banyan.overlay.files.release.receive.ReceivedDirectories;
import dev.banyan.overlay.group.Callbacks;
import dev.banyan.overlay.net.security.CertificateNames;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Pushes and removes images, after checking that members would accept that. Thread-safe; blocks only if noted. */
public record ImageCommands(
        DeployContext context,
        ImageSurveys surveys,
        SavingsSurvey savings,
        PatchBases patchBases,
        Function<PushedImage, ServedImage> localCopyFinder) {
    private static final Logger LOG = LoggerFactory.getLogger(ImageCommands.class);
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final int LISTED_REFUSALS_MAX = 5;

    /**
     * The number of surveys (queries to all members) after which a command stops waiting for records to be replicated.
     */
    private static final int SURVEYS_MAX = 50;

    /**
     * A tag to push.
     *
     * @param layout an OCI layout with only this image. Its blobs have been verified, and are never written again
     */
    public record Source(String repository, String tag, String digest, Path layout) {}

    /**
     * The options of a push.
     *
     * @param selector empty for all members
     * @param keep the number of images to keep; empty to inherit it from the last push
     * @param maxFailures the number of target members that may refuse the push
     * @param precondition runs before the images are stored, and again atomically with the change; throws to prevent the push
     */
    public record Options(
            String selector,
            OptionalInt keep,
            boolean pin,
            int maxFailures,
            Retention retention,
            Runnable precondition) {}

    /**
     * A recorded push.
     *
     * @param expired the images that the push has caused to expire
     * @param previous the images to which the pushed tags pointed before
     * @param repeated the entries of earlier pushes of the same images, which this push replaces
     */
    public record Result(
            List<PushedImage> added,
            List<PushedImage> expired,
            List<PushedImage> previous,
            List<PushedImage> repeated) {}

    private record RepositoryAndSelector(String repository, String selector) {}

    /** The images pushed by this node and by the deployers that it follows. */
    public ImageCatalog catalog() {
        return context.images().trusted();
    }

    /** This node's copy of an image of the catalog. The node stores the images that it has pushed or is a target of. */
    public ServedImage copyOf(PushedImage image) {
        return localCopyFinder.apply(image);
    }

    /** Stores the layouts as versions on this node, and records their tags. The members download them afterwards. */
    public CompletableFuture<Result> push(List<Source> sources, Options options) {
        return awaitOwnRecords(options.selector()).thenCompose(replies -> {
            requireTargets(replies, options);
            // Storing reads the whole image, so each push has its own thread for it.
            return obtainBases(sources, options.selector())
                    .thenApplyAsync(_ -> store(sources, options, new HashMap<>()), Callbacks.POOL)
                    .thenCompose(stored -> context.thread()
                            .call(Duration.ZERO, () -> recordPush(sources, options, store(sources, options, stored))));
        });
    }

    /**
     * The selector for a push that specifies none: the selector of the last push to the same repositories. The stage fails with an {@link
     * OverlayException} if the repositories were last pushed with different selectors, or if a tag would reach members that the last push of that
     * tag did not select.
     *
     * @param allowedSelector the widest allowed selector; earlier pushes whose selectors do not imply it are ignored.
     *     If no earlier push remains, this selector is the result
     */
    public CompletableFuture<String> inheritedSelector(List<Source> sources, String allowedSelector) {
        // A node that has just started may not know its earlier pushes yet.
        return awaitOwnRecords(allowedSelector).thenApply(_ -> lastSelector(sources, allowedSelector));
    }

    private String lastSelector(List<Source> sources, String allowedSelector) {
        List<String> selectors = sources.stream()
                .flatMap(source -> catalog().of(source.repository()).stream()
                        .filter(image -> Selectors.implies(image.selector(), allowedSelector))
                        .limit(1))
                .map(PushedImage::selector)
                .distinct()
                .toList();
        if (selectors.size() > 1) {
            throw new OverlayException(
                    "nothing was pushed, because the repositories were last pushed to different members ("
                            + selectors.stream().map(Selectors::displayText).collect(Collectors.joining("; "))
                            + "); select them with --where or --all-members");
        }
        String selector = selectors.isEmpty() ? allowedSelector : selectors.getFirst();
        for (Source source : sources) {
            catalog().of(source.repository()).stream()
                    .filter(image ->
                            image.tag().equals(source.tag()) && Selectors.implies(image.selector(), allowedSelector))
                    .findFirst()
                    .filter(last -> !Selectors.implies(selector, last.selector()))
                    .ifPresent(last -> {
                        throw new OverlayException("nothing was pushed, because " + last.name() + " was last pushed to "
                                + last.selector() + ", and another tag to " + Selectors.displayText(selector)
                                + "; select the members with --where or --all-members");
                    });
        }
        return selector;
    }

    /** Downloads the patch base of each image: the newest image of its repository, preferably one with the same selector. */
    private CompletableFuture<?> obtainBases(List<Source> sources, String selector) {
        List<CompletableFuture<?>> downloads = new ArrayList<>();
        sources.forEach(source -> {
            List<PushedImage> earlier = catalog().of(source.repository());
            String name = context.storedImageName(source.repository());
            Stream.concat(earlier.stream().filter(image -> image.selector().equals(selector)), earlier.stream())
                    .findFirst()
                    .filter(base -> !base.digest().equals(source.digest()))
                    .ifPresent(base ->
                            downloads.add(patchBases.obtain(DeployMessages.Want.ofImage(name, base.content()))));
        });
        return CompletableFuture.allOf(downloads.toArray(CompletableFuture<?>[]::new));
    }

    private static void requireTargets(SortedMap<String, ImageSurveys.Reply> replies, Options options) {
        List<String> refusing = members(replies, reply -> reply.state().kind() == ImageState.Kind.REFUSED);
        // Unresponsive members count as targets: one frozen relay keeps all members behind it from responding.
        boolean hasTarget = replies.values().stream()
                .anyMatch(reply -> acceptsPushes(reply) || reply.state().kind() == ImageState.Kind.SILENT);
        if (refusing.size() > (hasTarget ? options.maxFailures() : 0)) {
            throw new OverlayException("nothing was pushed, because members refuse it: " + describeRefusals(replies)
                    + ". To leave them out, use --where or --max-failures");
        }
        if (!hasTarget) {
            throw new OverlayException("nothing was pushed, because no member that responds "
                    + (options.selector().isEmpty()
                            ? "has banyan.mirror.port, banyan.bulk.receive-directory and this node in banyan.deploy.from"
                            : "matches " + options.selector())
                    + "; check 'banyan member list'");
        }
    }

    private static String describeRefusals(SortedMap<String, ImageSurveys.Reply> replies) {
        return replies.values().stream()
                .map(ImageSurveys.Reply::state)
                .filter(state -> state.kind() == ImageState.Kind.REFUSED)
                .distinct()
                .limit(LISTED_REFUSALS_MAX)
                .map(state -> Commands.abbreviatedList(
                                members(replies, reply -> reply.state().equals(state))) + " (" + state.detail() + ")")
                .collect(Collectors.joining(", "));
    }

    private Result recordPush(List<Source> sources, Options options, Map<Source, Content> stored) {
        ImageCatalog catalog = catalog();
        String selector = options.selector();
        PushedImage.Push push = new PushedImage.Push(
                RANDOM.nextLong(),
                CertificateNames.normalized(context.self()),
                catalog.nextPushMillis(System.currentTimeMillis()),
                selector);
        List<PushedImage> added = sources.stream()
                .map(source -> new PushedImage(
                        push,
                        source.repository(),
                        source.tag(),
                        source.digest(),
                        Objects.requireNonNull(stored.get(source)),
                        options.pin()
                                || options.retention().pins().test(source.tag())
                                || catalog.isPinned(source.repository(), source.tag(), selector),
                        options.keep()
                                .orElseGet(() -> catalog.keepLimit(
                                        AuxiliaryImages.mainRepositoryOf(source.repository()), selector))))
                .toList();
        List<PushedImage> repeated = catalog.repeatedBy(added);
        List<PushedImage> expired = withExpiredAuxiliary(
                catalog.expiredBy(added, context.neededImages().keySet(), options.retention()),
                added,
                sources,
                options.retention().keep());
        context.records()
                .writeImages(
                        context.group(),
                        added,
                        Stream.concat(expired.stream(), repeated.stream()).toList(),
                        /* isPush= */ true);
        expired.forEach(image -> LOG.info("{}@{} has expired under --keep", image.name(), image.digest()));
        return new Result(added, expired, catalog.newestWithTagsOf(added), repeated);
    }

    /**
     * Returns {@code removed} plus the auxiliary images (such as signatures and platform manifests) that expire with
     * the change. Only auxiliary images with the same selector as an added or removed image are considered. Blocking.
     */
    private List<PushedImage> withExpiredAuxiliary(
            List<PushedImage> removed, List<PushedImage> added, List<Source> sources, OptionalInt keep) {
        List<PushedImage> remaining = new ArrayList<>(catalog().all());
        remaining.removeAll(catalog().repeatedBy(added));
        remaining.addAll(added);
        remaining.removeAll(removed);
        ImageCatalog remainingCatalog = new ImageCatalog(remaining);
        ImageCatalog directlyRemoved = new ImageCatalog(removed);
        Set<Application.Image> needed = context.neededImages().keySet();
        AuxiliaryExpiry expiry = new AuxiliaryExpiry(
                (image, digest) -> sources.stream()
                        .filter(source -> source.digest().equals(image.digest()))
                        .map(Source::layout)
                        .findFirst()
                        .or(() -> copyOf(image).layout())
                        .map(layout -> Files.exists(layout.resolve("blobs").resolve(digest.replace(':', '/')))),
                image -> added.contains(image) || needed.contains(Application.Image.of(image)));
        Stream<PushedImage> auxiliary = Stream.concat(removed.stream(), added.stream())
                .map(image -> new RepositoryAndSelector(
                        AuxiliaryImages.mainRepositoryOf(image.repository()), image.selector()))
                .distinct()
                .flatMap(scope -> expiry
                        .alsoExpiring(
                                remainingCatalog.withAuxiliary(scope.repository()),
                                directlyRemoved.withAuxiliary(scope.repository()),
                                scope.selector(),
                                keep.orElseGet(() -> remainingCatalog.keepLimit(scope.repository(), scope.selector())))
                        .stream());
        return Stream.concat(removed.stream(), auxiliary).distinct().toList();
    }

    /**
     * Checks the precondition, and stores each image that is not in {@code stored} or no longer on disk. Runs again
     * when the push is recorded, because a concurrent removal can delete unrecorded versions.
     */
    private Map<Source, Content> store(List<Source> sources, Options options, Map<Source, Content> stored) {
        options.precondition().run();
        for (Source image : sources) {
            String name = context.storedImageName(image.repository());
            try {
                Content earlier = stored.get(image);
                if (earlier == null
                        || !context.versionsOf(name).orElseThrow().hasUnmodifiedCopy(DeployedVersions.idOf(earlier))) {
                    stored.put(image, store(image, name));
                }
            } catch (IOException e) {
                throw new OverlayException(
                        "cannot store " + image.repository() + " on this node: " + e.getMessage(), e);
            }
        }
        return stored;
    }

    private Content store(Source image, String name) throws IOException {
        try (DeploySource source = DeploySource.open(
                image.layout(),
                DirectoryOptions.defaults().withKeepVersions(0),
                List.of(),
                context.host().temporaryFile(name))) {
            return source.store(
                    context.storage().directories().withBlobsLinkedFrom(image.layout()),
                    context.directory().orElseThrow(),
                    name,
                    context.host().self());
        }
    }

    /**
     * Removes an image, together with the platform manifests and referrers that belong to no other image. The earlier images of its tags remain
     * available by digest. Completes when the responding members no longer serve the image.
     *
     * @param reference a tag or a digest; empty for the whole repository
     * @param allowedSelector the widest allowed selector; only images whose own selector implies it are removed
     * @param isExact whether to remove only the named tag or manifest and nothing else, as a registry does
     * @param precondition runs atomically with the change, and throws to prevent it
     */
    public CompletableFuture<List<PushedImage>> remove(
            String repository, String reference, String allowedSelector, boolean isExact, Runnable precondition) {
        Supplier<List<PushedImage>> named =
                () -> withinSelector(allowedSelector, catalog().entriesToRemove(repository, reference));
        return awaitOwnRecords("")
                .thenCompose(replies -> requireAuthorised(named.get(), replies))
                .thenCompose(_ -> context.thread().call(Duration.ZERO, () -> {
                    precondition.run();
                    findImageContaining(
                                    reference,
                                    withinSelector(allowedSelector, catalog().withAuxiliary(repository)))
                            .ifPresent(index -> {
                                throw new OverlayException("nothing was removed, because " + reference + " is part of "
                                        + index.digest() + "; remove that image first");
                            });
                    return recordRemoval(named.get(), reference, isExact);
                }))
                .thenCompose(images -> awaitRemovalConfirmed().thenApply(_ -> images));
    }

    private static List<PushedImage> withinSelector(String allowedSelector, List<PushedImage> images) {
        return images.stream()
                .filter(image -> Selectors.implies(image.selector(), allowedSelector))
                .toList();
    }

    /** Finds an image that contains this digest as a part, and so would still serve it after a removal. Only this node's copies are searched. Blocking. */
    public Optional<PushedImage> findImageContaining(String digest, List<PushedImage> images) {
        return images.stream()
                .filter(image -> !image.digest().equals(digest)
                        && copyOf(image).blob(digest).isPresent())
                .findFirst();
    }

    private List<PushedImage> recordRemoval(List<PushedImage> named, String reference, boolean isExact) {
        ImageCatalog catalog = catalog();
        List<PushedImage> directlyRemoved = named.stream()
                .filter(image -> reference.isEmpty()
                        || image.digest().equals(reference)
                        || (image.tag().equals(reference) && !catalog.isReplaced(image)))
                .toList();
        requireNotNeeded(directlyRemoved);
        List<PushedImage> keptByDigest = named.stream()
                .filter(image -> !directlyRemoved.contains(image)
                        || (isExact && image.tag().equals(reference)))
                .toList();
        List<PushedImage> removed = isExact
                ? directlyRemoved
                : withExpiredAuxiliary(directlyRemoved, List.of(), List.of(), OptionalInt.of(ImageCatalog.KEEP_ALL));
        List<PushedImage> recordsToDelete = Stream.concat(removed.stream(), keptByDigest.stream())
                .distinct()
                .toList();
        String self = CertificateNames.normalized(context.self());
        context.records()
                .writeImages(
                        context.group(),
                        catalog.untaggedEntries(keptByDigest, recordsToDelete, self, RANDOM::nextLong),
                        recordsToDelete,
                        /* isPush= */ false);
        return removed;
    }

    /** Fails if a deployment needs an image, unless the image remains under another tag for the same members. */
    private void requireNotNeeded(List<PushedImage> images) {
        Map<Application.Image, DeploymentKey> needed = context.neededImages();
        for (PushedImage image : images) {
            Application.Image applicationImage = Application.Image.of(image);
            boolean remains = catalog().entriesWithDigestOf(applicationImage).stream()
                    .anyMatch(other -> !images.contains(other)
                            && (other.selector().isEmpty() || other.selector().equals(image.selector())));
            if (needed.containsKey(applicationImage) && !remains) {
                throw new OverlayException("nothing was removed, because a running or retained version of "
                        + needed.get(applicationImage) + " needs " + image.name() + " (" + image.digest()
                        + "); deploy further versions, or remove that deployment");
            }
        }
    }

    private CompletableFuture<Void> awaitRemovalConfirmed() {
        long writtenRevision = context.imageRecordRevision(context.self());
        String errorPrefix = "the removal is recorded, but has not yet reached ";
        Predicate<ImageSurveys.Reply> isPending = reply -> reply.state().kind() == ImageState.Kind.SILENT
                || (acceptsPushes(reply) && reply.revision() < writtenRevision);
        return surveyUntilNonePending("", isPending, errorPrefix, 1).thenAccept(replies -> {
            if (replies.values().stream().noneMatch(ImageCommands::acceptsPushes)) {
                throw new OverlayException(errorPrefix + "any member with a mirror; check 'banyan member list'");
            }
        });
    }

    /** Fails if there are no images, or if a member that serves one would ignore a removal by this node. */
    private CompletableFuture<List<PushedImage>> requireAuthorised(
            List<PushedImage> images, SortedMap<String, ImageSurveys.Reply> repliesForThisNode) {
        if (images.isEmpty()) {
            throw new OverlayException("there is no such image; 'banyan image list' shows the pushed ones");
        }
        CompletableFuture<List<PushedImage>> checked = CompletableFuture.completedFuture(images);
        for (ImageSurveys.Probe probe : images.stream()
                .map(image -> ImageSurveys.Probe.ofAcceptance(image.push().author(), image.selector()))
                .distinct()
                .toList()) {
            checked = checked.thenCompose(_ -> surveys.ask(probe)).thenApply(replies -> {
                List<String> ignoring = new ArrayList<>(members(replies, ImageCommands::acceptsPushes));
                ignoring.removeAll(members(repliesForThisNode, ImageCommands::acceptsPushes));
                if (!ignoring.isEmpty() && !probe.author().equalsIgnoreCase(context.self())) {
                    throw new OverlayException("nothing was removed, because banyan.deploy.from does not name "
                            + context.self() + " on " + Commands.abbreviatedList(ignoring)
                            + "; run the command on a node that they follow");
                }
                return images;
            });
        }
        return checked;
    }

    /**
     * Completes once every member takes this node's pushes so far into account when it resolves a tag, or else after a
     * timeout of a few seconds.
     *
     * @return the members that run Banyan 0.3.0, which serve the previous image until they have the new one
     */
    public CompletableFuture<List<String>> awaitPushesKnown() {
        return surveys.awaitPushesKnown();
    }

    /** Asks the targets of a push for their states. With {@code byDigest}, a tag that a later push has moved does not count as a failure. */
    public CompletableFuture<SortedMap<String, ImageState>> states(List<PushedImage> ofOnePush, boolean byDigest) {
        PushedImage.Push push = ofOnePush.getFirst().push();
        return surveys.ask(
                        new ImageSurveys.Probe(push.author(), push.selector(), push.id(), ofOnePush.size(), byDigest))
                .thenApply(replies -> {
                    SortedMap<String, ImageState> states = new TreeMap<>();
                    replies.forEach((member, reply) -> states.put(member, reply.state()));
                    states.values().removeIf(state -> state.kind() == ImageState.Kind.OTHER);
                    return states;
                });
    }

    /** Asks members how many bytes they saved when they received these images. */
    public CompletionStage<Savings> savings(List<PushedImage> images, List<String> members) {
        return savings.ask(
                images.stream()
                        .filter(image -> !wasDeliveredBefore(image))
                        .map(image -> ReceivedDirectories.supplyName(
                                context.storedImageName(image.repository()),
                                image.content().version()))
                        .distinct()
                        .toList(),
                members);
    }

    /** Whether an earlier push has delivered the same content to the same targets. Their reported savings are then those of that push. */
    private boolean wasDeliveredBefore(PushedImage image) {
        return catalog().all().stream()
                .anyMatch(other -> other.push().millis() < image.push().millis()
                        && other.repository().equals(image.repository())
                        && other.selector().equals(image.selector())
                        && other.digest().equals(image.digest()));
    }

    /**
     * Waits until no member knows a newer revision of this node's image records than this node does. A node that has
     * lost its state could otherwise overwrite its earlier records. Returns the replies to the last survey.
     */
    private CompletableFuture<SortedMap<String, ImageSurveys.Reply>> awaitOwnRecords(String selector) {
        return surveyUntilNonePending(
                selector,
                reply -> reply.revision() > context.imageRecordRevision(context.self()),
                "nothing was changed; try again when this node has received its earlier pushes from ",
                1);
    }

    private CompletableFuture<SortedMap<String, ImageSurveys.Reply>> surveyUntilNonePending(
            String selector, Predicate<ImageSurveys.Reply> isPending, String errorPrefix, int round) {
        return surveys.ask(ImageSurveys.Probe.ofAcceptance(context.self(), selector))
                .thenCompose(replies -> {
                    List<String> pending = members(replies, isPending);
                    if (pending.isEmpty()) {
                        return CompletableFuture.completedFuture(replies);
                    }
                    if (round == SURVEYS_MAX) {
                        throw new OverlayException(errorPrefix + Commands.abbreviatedList(pending));
                    }
                    return context.thread()
                            .call(MemberSurveys.interval(context.host()), () -> round + 1)
                            .thenCompose(next -> surveyUntilNonePending(selector, isPending, errorPrefix, next));
                });
    }

    private static boolean acceptsPushes(ImageSurveys.Reply reply) {
        return reply.state().kind() == ImageState.Kind.READY;
    }

    private static List<String> members(
            SortedMap<String, ImageSurveys.Reply> replies, Predicate<ImageSurveys.Reply> condition) {
        return replies.entrySet().stream()
                .filter(one -> condition.test(one.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }
}
