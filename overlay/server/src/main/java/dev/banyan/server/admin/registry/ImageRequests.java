package dev.banyan.server.admin.registry;

import dev.banyan.overlay.deploy.core.PushedImage;
import dev.banyan.overlay.deploy.image.ServedImage;
import dev.banyan.server.access.Verb;
import dev.banyan.server.admin.registry.RegistryException.Code;
import dev.banyan.server.mirror.common.Status;
import dev.banyan.server.mirror.oci.RegistryPath;
import dev.banyan.server.mirror.pushed.PushedPull;
import java.io.IOException;
import java.util.List;

/** Handles the requests that read or delete manifests, and those that list tags and referrers. Blocking; thread-safe. */
public final class ImageRequests {

    private ImageRequests() {}

    public static void pull(RegistryCall call) throws IOException {
        List<PushedImage> matching = call.content().images().stream()
                .filter(image ->
                        call.isByDigest() ? contains(call, image) : image.tag().equals(call.reference()))
                .limit(call.isByDigest() ? Long.MAX_VALUE : 1)
                .filter(image -> !mustHideFromHead(call, image))
                .toList();
        List<PushedImage> storedLocally = matching.stream()
                .filter(image -> call.registry().commands.copyOf(image).layout().isPresent())
                .toList();
        if (storedLocally.isEmpty() && !matching.isEmpty()) {
            throw Code.MANIFEST_UNKNOWN.because("this node has no copy of the image; pull it from a member, or from "
                    + matching.getFirst().push().author() + ", which has pushed it");
        }
        if (!serve(call, RegistryPath.MANIFESTS, storedLocally)) {
            throw unknownManifest(call);
        }
    }

    private static boolean contains(RegistryCall call, PushedImage image) {
        return image.digest().equals(call.reference())
                || call.registry().commands.copyOf(image).blob(call.reference()).isPresent();
    }

    /**
     * Whether to hide an image from the HEAD request of a caller that may push. A client skips the push if HEAD
     * succeeds, so the image would never reach those members of the caller's grant that it does not yet target.
     */
    private static boolean mustHideFromHead(RegistryCall call, PushedImage image) {
        return call.exchange().isHead()
                && call.content().caller().can(Verb.PUSH)
                && !call.content().targetsAllGrantMembers(image);
    }

    public static void listTags(RegistryCall call) throws IOException {
        if (!serve(call, RegistryPath.TAGS, call.content().images())) {
            throw Code.NAME_UNKNOWN.because("nothing has been pushed to " + call.name());
        }
    }

    public static void listReferrers(RegistryCall call) throws IOException {
        serve(call, RegistryPath.REFERRERS, call.content().images());
    }

    private static boolean serve(RegistryCall call, String kind, List<PushedImage> images) throws IOException {
        List<ServedImage> copies =
                images.stream().map(call.registry().commands::copyOf).toList();
        return new PushedPull(call.exchange(), call.path(kind), copies).serve();
    }

    public static void delete(RegistryCall call) throws IOException, InterruptedException {
        VisibleContent content = call.content();
        call.registry()
                .commands
                .findImageContaining(call.reference(), content.images())
                .ifPresent(index -> {
                    throw call.deleteNotAllowed(
                            "GET, HEAD, PUT", "it is part of " + index.digest() + "; delete that manifest first");
                });
        List<PushedImage> matching = content.images().stream()
                .filter(image -> call.reference().equals(call.isByDigest() ? image.digest() : image.tag()))
                .toList();
        if (matching.isEmpty()) {
            throw unknownManifest(call);
        }
        if (!matching.stream().allMatch(image -> content.caller().coversSelector(image.selector()))) {
            throw Code.DENIED.because("the image was also pushed to members outside the grant, which is limited to "
                    + content.selector());
        }
        DeliveryWaiter.await(call.registry()
                .commands
                .remove(
                        content.repository(),
                        call.reference(),
                        content.selector(),
                        true,
                        call::requireManifestPreconditions));
        call.exchange().respond(Status.ACCEPTED, 0);
    }

    private static RegistryException unknownManifest(RegistryCall call) {
        return Code.MANIFEST_UNKNOWN.because(call.name() + " has no manifest " + call.reference());
    }
}
