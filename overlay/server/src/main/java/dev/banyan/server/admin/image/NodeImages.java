package dev.banyan.server.admin.image;

import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.base.storage.DiskBudget;
import dev.banyan.overlay.base.storage.SpaceClaim;
import dev.banyan.overlay.base.text.UnreachableNote;
import dev.banyan.overlay.deploy.DeploymentService;
import dev.banyan.overlay.deploy.core.AuxiliaryImages;
import dev.banyan.overlay.deploy.core.ImageCatalog;
import dev.banyan.overlay.deploy.core.PushedImage;
import dev.banyan.overlay.deploy.core.Retention;
import dev.banyan.overlay.deploy.image.ImageCommands;
import dev.banyan.overlay.deploy.image.ImageState;
import dev.banyan.overlay.engine.bulk.disk.RecursiveDelete;
import dev.banyan.server.admin.OptionalSavings;
import dev.banyan.server.admin.json.ImageLine;
import dev.banyan.server.admin.json.ImageRequest;
import dev.banyan.server.admin.json.PushReport;
import dev.banyan.server.mirror.pushed.PushedName;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;

/** The pushed images of a node's group. Thread-safe. A refused request fails with an {@code OverlayException}. */
public final class NodeImages {

    private static final int MESSAGE_CHARS_MAX = 1000;

    private final ImageCommands commands;
    private final Function<String, List<String>> unreachable;
    private final Path uploadDirectory;
    private final DiskBudget budget;

    /**
     * Deletes the uploads that an earlier run has left in the state directory.
     *
     * @param unreachable maps a selector to the names of the failed members that it may match
     */
    public NodeImages(
            ImageCommands commands,
            Path stateDirectory,
            DiskBudget budget,
            Function<String, List<String>> unreachable) {
        this.budget = budget;
        this.unreachable = unreachable;
        this.commands = commands;
        this.uploadDirectory = stateDirectory.resolve("image-uploads");
        RecursiveDelete.deleteOrWarn(uploadDirectory);
        // The registry deletes its own leftover uploads when it starts, but it does not start if the remote port has
        // been disabled since the last run.
        RecursiveDelete.deleteOrWarn(stateDirectory.resolve(DeploymentService.REGISTRY_UPLOADS));
    }

    /**
     * Unpacks an archive while it arrives, verifies its images and records their tags. Blocks, and closes the stream.
     *
     * @param unpackedBytesMax the limit of the archive's uncompressed size
     * @param addresses the addresses of this node's remote port; an image name that starts with one loses that prefix
     * @param grantSelector selects the members that the client may affect; empty for all. A push without a selector
     *     inherits the selector of the repository's last push that stayed within these members. If there is no such
     *     push, it uses {@code grantSelector}
     * @param authorize receives each repository before anything is recorded, and throws to refuse the push
     */
    public PushReport push(
            InputStream archive,
            long unpackedBytesMax,
            List<String> addresses,
            ImageRequest request,
            String grantSelector,
            Consumer<String> authorize) {
        Path directory = uploadDirectory.resolve(UUID.randomUUID().toString());
        try (archive;
                SpaceClaim diskClaim = budget.claim(directory, "the upload")) {
            // On a full disk, this makes room for the directory, or fails with advice.
            diskClaim.resize(1);
            ArchiveFiles files =
                    ArchiveFiles.read(archive, Files.createDirectories(directory), unpackedBytesMax, diskClaim);
            ImageArchive images = ImageArchive.of(files, directory, request.image(), request.tags(), addresses);
            diskClaim.resize(0);
            return recordPush(images, request, grantSelector, authorize);
        } catch (IOException e) {
            // The message may quote the archive, so sanitize and truncate it.
            String cause = String.valueOf(e.getMessage()).replaceAll("\\p{Cc}", " ");
            throw new OverlayException(cause.substring(0, Math.min(cause.length(), MESSAGE_CHARS_MAX)), e);
        } finally {
            RecursiveDelete.deleteOrWarn(directory);
        }
    }

    private PushReport recordPush(
            ImageArchive archive, ImageRequest request, String grantSelector, Consumer<String> authorize) {
        archive.sources().forEach(source -> authorize.accept(source.repository()));
        boolean omitsSelector = request.selector().isEmpty() && !request.allMembers();
        String selector = omitsSelector
                ? commands.inheritedSelector(archive.sources(), grantSelector).join()
                : request.selector();
        ImageCommands.Options options = new ImageCommands.Options(
                selector,
                request.keep().stream()
                        .map(count -> count == ImageRequest.KEEP_ALL ? ImageCatalog.KEEP_ALL : count)
                        .findFirst(),
                request.pin(),
                request.maxFailures(),
                Retention.RECORDED,
                () -> {});
        ImageCommands.Result result = commands.push(archive.sources(), options).join();
        List<String> notes = new ArrayList<>(archive.notes());
        if (omitsSelector && !selector.equals(grantSelector)) {
            notes.add("using the selector of the last push: --where " + selector);
        }
        result.previous()
                .forEach(previous -> result.added().stream()
                        .filter(image -> image.isLaterPushOf(previous))
                        .forEach(image ->
                                changeNote(previous, image, result.repeated()).ifPresent(notes::add)));
        return new PushReport(toImageLines(result.added()), toImageLines(result.expired()), notes, List.of(), null);
    }

    /** Returns a note if a push removes its tag's selector, and so targets all members, or repeats an earlier push. */
    private static Optional<String> changeNote(PushedImage previous, PushedImage pushed, List<PushedImage> repeated) {
        String name = pushed.name();
        if (pushed.selector().isEmpty() && !previous.selector().isEmpty()) {
            return Optional.of(name + " now targets all members; its last push had --where " + previous.selector());
        }
        String change = pushed.repeats(previous) ? " is unchanged" : " returns to an image that was pushed before";
        return repeated.stream().anyMatch(pushed::repeats)
                ? Optional.of(name + change + "; any savings shown include its earlier push")
                : Optional.empty();
    }

    /** Returns the images grouped by repository, the newest of each repository first. */
    public List<ImageLine> list() {
        return toImageLines(commands.catalog().all());
    }

    /** Asks the members for their states in a push. With {@code byDigest}, a tag that has since moved is no failure. */
    public CompletionStage<PushReport> status(String pushId, boolean byDigest) {
        List<PushedImage> images = pushId.matches("[0-9a-f]{16}")
                ? commands.catalog().ofPush(HexFormat.fromHexDigitsToLong(pushId))
                : List.of();
        if (images.isEmpty()) {
            throw new OverlayException(
                    "the push is unknown, or another command has repeated or removed it; see 'banyan image list'");
        }
        return commands.states(images, byDigest).thenCompose(states -> report(images, states));
    }

    /** Converts image states, keyed by member name, to the entries of a report. */
    public static List<PushReport.Member> members(Map<String, ImageState> states) {
        return states.entrySet().stream()
                .map(one -> new PushReport.Member(
                        one.getKey(),
                        one.getValue().kind().name(),
                        one.getValue().detail()))
                .toList();
    }

    private CompletionStage<PushReport> report(List<PushedImage> images, Map<String, ImageState> states) {
        List<PushReport.Member> members = members(states);
        PushReport withoutSavings = new PushReport(
                toImageLines(images),
                List.of(),
                UnreachableNote.CATCH_UP.appendTo(
                        List.of(), unreachable.apply(images.getFirst().push().selector()), states.keySet()),
                members,
                null);
        if (states.values().stream().anyMatch(state -> state.kind() == ImageState.Kind.FETCHING)) {
            return CompletableFuture.completedStage(withoutSavings);
        }
        List<String> ready = states.entrySet().stream()
                .filter(one -> one.getValue().kind() == ImageState.Kind.READY)
                .map(Map.Entry::getKey)
                .toList();
        return OptionalSavings.orElse(
                commands.savings(images, ready)
                        .thenApply(savings -> new PushReport(
                                withoutSavings.images(), List.of(), withoutSavings.notes(), members, savings)),
                withoutSavings);
    }

    /**
     * Removes a tag, a digest or all tags of a repository, and returns what was removed.
     *
     * @param grantSelector selects the members that the client may affect; empty for all. An image whose selector can
     *     match other members is kept
     */
    public CompletionStage<List<ImageLine>> remove(String image, boolean allTags, String grantSelector) {
        try {
            PushedName name = PushedName.parse(image);
            ImageCatalog before = commands.catalog();
            return commands.remove(
                            name.repository(),
                            allTags ? "" : name.reference(),
                            grantSelector,
                            /* isExact= */ false,
                            () -> {})
                    .thenApply(removed -> toImageLines(removed, before));
        } catch (IllegalArgumentException e) {
            throw new OverlayException(String.valueOf(e.getMessage()), e);
        }
    }

    private List<ImageLine> toImageLines(List<PushedImage> images) {
        return toImageLines(images, commands.catalog());
    }

    private static List<ImageLine> toImageLines(List<PushedImage> images, ImageCatalog catalog) {
        return images.stream()
                .map(image -> new ImageLine(
                        AuxiliaryImages.mainRepositoryOf(image.repository()),
                        AuxiliaryImages.isGenerated(image.tag()) ? "" : image.tag(),
                        image.digest(),
                        image.content().streamBytes(),
                        image.selector(),
                        image.pinned(),
                        catalog.isSuperseded(image),
                        HexFormat.of().toHexDigits(image.push().id()),
                        image.push().author(),
                        image.push().millis()))
                .toList();
    }
}
