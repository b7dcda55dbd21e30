package dev.banyan.server.admin.registry;

import dev.banyan.overlay.base.storage.SpaceClaim;
import dev.banyan.overlay.base.text.NameList;
import dev.banyan.overlay.deploy.core.AuxiliaryImages;
import dev.banyan.overlay.deploy.core.PushedImage;
import dev.banyan.overlay.deploy.core.Retention;
import dev.banyan.overlay.deploy.image.ImageCommands;
import dev.banyan.overlay.engine.bulk.disk.RecursiveDelete;
import dev.banyan.server.access.ImageRetention;
import dev.banyan.server.admin.image.MissingBlobException;
import dev.banyan.server.admin.image.UploadedImage;
import dev.banyan.server.admin.registry.RegistryException.Code;
import dev.banyan.server.mirror.oci.ManifestTypes;
import dev.banyan.server.mirror.oci.RegistryPath;
import dev.banyan.server.mirror.pushed.PushedName;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

/** Pushes the image of an uploaded manifest, and waits for the members to learn of it. Blocking; thread-safe. */
public final class ManifestPush {
    /** The most bytes of JSON that one access grant's pushes may hold in parsed form, which is several times larger. */
    static final long GRANT_JSON_BYTES_MAX = ManifestTypes.BYTES_MAX + (1 << 20);

    /** The limit for all grants together. */
    static final long JSON_BYTES_MAX = 2 * GRANT_JSON_BYTES_MAX;

    private static final int NAMES_IN_WARNING_MAX = 5;

    private ManifestPush() {}

    public static void handle(RegistryCall call) throws IOException, InterruptedException {
        if (call.isByDigest()) {
            RegistryCall.requireDigest(call.reference());
        } else if (!PushedName.isTag(call.reference())) {
            throw Code.MANIFEST_INVALID.because(
                    "'" + call.reference() + "' is not a valid tag; use up to 128 letters, digits and _.-");
        }
        Path directory = Files.createDirectory(call.registry().staging.newPath());
        AtomicLong reserved = new AtomicLong();
        LongConsumer reserveMemory = bytes -> reserveMemory(call, reserved, bytes);
        ImageCommands.Result result;
        try (SpaceClaim diskClaim = call.registry().budget.claim(directory, "the image")) {
            UploadedImage image =
                    verify(call, saveBody(call.body(), directory.resolve("manifest"), diskClaim), reserveMemory);
            Path layout = directory.resolve("layout");
            image.writeLayout(layout, diskClaim);
            diskClaim.resize(0);
            result = DeliveryWaiter.await(
                    call.registry().commands.push(sourcePerTag(call, image, layout, reserveMemory), options(call)));
            call.registry().staging.releaseBlobs(call.content().owner(), image.digests());
            image.subject()
                    .ifPresent(subject -> call.exchange().responseHeaders().set("OCI-Subject", subject));
        } finally {
            call.registry().jsonMemory.release(call.content().owner().grant(), reserved.get());
            RecursiveDelete.deleteOrWarn(directory);
        }
        if (!result.expired().isEmpty()) {
            List<String> names =
                    result.expired().stream().map(ManifestPush::displayName).toList();
            call.exchange()
                    .responseHeaders()
                    .set(
                            "Warning",
                            "299 - \"--keep has removed " + NameList.abbreviated(names, NAMES_IN_WARNING_MAX) + '"');
        }
        new DeliveryWaiter(call.registry().commands).awaitPullable(result.added());
        call.respondCreated(RegistryPath.MANIFESTS, result.added().getFirst().digest());
    }

    /** Raises this request's reservation for parsed JSON to at least {@code bytes}, or throws if a limit forbids it. */
    private static void reserveMemory(RegistryCall call, AtomicLong reserved, long bytes) {
        if (bytes > GRANT_JSON_BYTES_MAX) {
            throw Code.SIZE_INVALID.because("a manifest and the indexes that contain it can have up to "
                    + GRANT_JSON_BYTES_MAX + " bytes together");
        }
        if (bytes > reserved.get()
                && !call.registry().jsonMemory.tryAdd(call.content().owner().grant(), bytes - reserved.get())) {
            call.exchange().responseHeaders().set("Retry-After", "1");
            throw Code.TOOMANYREQUESTS.because("too many large manifests are being pushed at once; retry");
        }
        reserved.accumulateAndGet(bytes, Math::max);
    }

    private static ImageCommands.Options options(RegistryCall call) {
        VisibleContent content = call.content();
        ImageRetention grantRetention = content.caller().grant().permissions().retention();
        Retention retention = grantRetention == null ? Retention.RECORDED : grantRetention.rules();
        return new ImageCommands.Options(
                content.selector(), OptionalInt.empty(), false, 0, retention, call::requireManifestPreconditions);
    }

    private static String displayName(PushedImage image) {
        String tag = AuxiliaryImages.isGenerated(image.tag()) ? "" : ":" + image.tag();
        return AuxiliaryImages.mainRepositoryOf(image.repository()) + tag + "@" + image.digest();
    }

    private static Path saveBody(RequestBody body, Path file, SpaceClaim diskClaim) throws IOException {
        requireWithinLimit(body.length().orElse(0));
        long bytes = 0;
        try (OutputStream out = Files.newOutputStream(file)) {
            for (Optional<byte[]> part = body.next(); part.isPresent(); part = body.next()) {
                bytes += part.get().length;
                requireWithinLimit(bytes);
                diskClaim.beforeWrite(part.get().length);
                out.write(part.get());
            }
        }
        return file;
    }

    private static void requireWithinLimit(long bytes) {
        if (bytes > ManifestTypes.BYTES_MAX) {
            throw Code.SIZE_INVALID.because("a manifest can have up to " + ManifestTypes.BYTES_MAX + " bytes");
        }
    }

    private static UploadedImage verify(RegistryCall call, Path manifest, LongConsumer reserveMemory)
            throws IOException {
        UploadedImage image;
        try {
            image = UploadedImage.verify(manifest, call.content()::intactBlob, reserveMemory);
        } catch (MissingBlobException e) {
            throw Code.MANIFEST_BLOB_UNKNOWN.because(String.valueOf(e.getMessage()));
        } catch (FileSystemException e) {
            // Not the client's fault, and the message names a local path, so this must not become MANIFEST_INVALID.
            throw e;
        } catch (IOException e) {
            throw Code.MANIFEST_INVALID.because("the manifest is invalid: " + e.getMessage());
        }
        if (call.isByDigest() && !call.reference().equals(image.digest())) {
            throw Code.DIGEST_INVALID.because(
                    "the manifest has the digest " + image.digest() + ", not " + call.reference());
        }
        String declared = call.exchange().header("Content-Type").orElse("").replaceFirst("\\s*;.*", "");
        if (declared.startsWith("application/vnd.") && !declared.equals(image.mediaType())) {
            throw Code.MANIFEST_INVALID.because(
                    "the manifest is of type " + image.mediaType() + ", but its Content-Type is " + declared);
        }
        return image;
    }

    private static List<ImageCommands.Source> sourcePerTag(
            RegistryCall call, UploadedImage image, Path layout, LongConsumer reserveMemory) {
        List<String> tags = new ArrayList<>();
        if (!call.isByDigest()) {
            tags.add(call.reference());
        }
        image.subject().ifPresent(subject -> tags.add(AuxiliaryImages.referrerTag(subject, image.digest())));
        if (tags.isEmpty()) {
            tags.add(AuxiliaryImages.untaggedTag(image.digest()));
        }
        return tags.stream()
                .map(tag -> new ImageCommands.Source(
                        AuxiliaryImages.repositoryFor(call.content().repository(), tag, image.platform(reserveMemory)),
                        tag,
                        image.digest(),
                        layout))
                .toList();
    }
}
