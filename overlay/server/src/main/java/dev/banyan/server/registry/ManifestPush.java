package dev.banyan.server.registry;

import dev.banyan.overlay.deploy.ImageCommands;
import dev.banyan.overlay.deploy.core.AuxiliaryImages;
import dev.banyan.overlay.deploy.core.PushedImage;
import dev.banyan.overlay.storage.Claim;
import dev.banyan.overlay.storage.DiskBudget;
import dev.banyan.server.image.MissingBlobException;
import dev.banyan.server.image.UploadedImage;
import dev.banyan.server.mirror.common.Status;
import dev.banyan.server.mirror.oci.ManifestTypes;
import dev.banyan.server.mirror.oci.RegistryPath;
import dev.banyan.server.mirror.pushed.PushedName;
import dev.banyan.server.registry.RegistryException.Code;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Turns an uploaded manifest into a pushed image, and responds when the grant's members serve it. Blocking; thread-safe. */
record ManifestPush(StagingArea staging, Delivery delivery, DiskBudget budget) {
    void handle(RegistryCall call) throws IOException, InterruptedException {
        if (call.isByDigest()) {
            RegistryCall.requireDigest(call.reference());
        } else if (!PushedName.isTag(call.reference())) {
            throw invalid("'" + call.reference() + "' is not a valid tag; use up to 128 letters, digits and _.-");
        }
        Path directory = Files.createDirectory(staging.newPath());
        UploadedImage image;
        List<PushedImage> added;
        try (Claim room = budget.claim(directory, "the image")) {
            image = verify(call, receive(call.body(), directory.resolve("manifest"), room));
            Path layout = directory.resolve("layout");
            image.writeLayout(layout, room);
            room.require(0);
            added = delivery.record(sources(call, image, layout), call.content().selector());
        } finally {
            StagingArea.delete(directory);
        }
        staging.release(call.content().owner(), image.digests());
        delivery.confirm(added);
        image.subject().ifPresent(subject -> call.exchange().responseHeaders().set("OCI-Subject", subject));
        call.created(RegistryPath.MANIFESTS, image.digest());
    }

    private static Path receive(RequestBody body, Path file, Claim room) throws IOException {
        requireWithinLimit(body.length().orElse(0));
        long bytes = 0;
        try (OutputStream out = Files.newOutputStream(file)) {
            for (Optional<byte[]> part = body.next(); part.isPresent(); part = body.next()) {
                bytes += part.get().length;
                requireWithinLimit(bytes);
                room.write(part.get().length);
                out.write(part.get());
            }
        }
        return file;
    }

    private static void requireWithinLimit(long bytes) {
        if (bytes > ManifestTypes.BYTES_MAX) {
            throw new RegistryException(
                    Status.CONTENT_TOO_LARGE,
                    Code.SIZE_INVALID,
                    "a manifest can have up to " + ManifestTypes.BYTES_MAX + " bytes");
        }
    }

    private static UploadedImage verify(RegistryCall call, Path manifest) throws IOException {
        UploadedImage image;
        try {
            image = UploadedImage.verify(manifest, call.content()::intactBlob);
        } catch (MissingBlobException e) {
            throw new RegistryException(Status.BAD_REQUEST, Code.MANIFEST_BLOB_UNKNOWN, String.valueOf(e.getMessage()));
        } catch (FileSystemException e) {
            // A fault of the node, and its message names a path.
            throw e;
        } catch (IOException e) {
            throw invalid("the manifest is invalid: " + e.getMessage());
        }
        if (call.isByDigest() && !call.reference().equals(image.digest())) {
            throw new RegistryException(
                    Status.BAD_REQUEST,
                    Code.DIGEST_INVALID,
                    "the manifest has the digest " + image.digest() + ", not " + call.reference());
        }
        String declared = call.exchange().header("Content-Type").orElse("").replaceFirst("\\s*;.*", "");
        if (declared.startsWith("application/vnd.") && !declared.equals(image.mediaType())) {
            throw invalid("the manifest is of type " + image.mediaType() + ", but its Content-Type is " + declared);
        }
        return image;
    }

    private static List<ImageCommands.Source> sources(RegistryCall call, UploadedImage image, Path layout) {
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
                        AuxiliaryImages.repositoryFor(call.content().repository(), tag, image.platform()),
                        tag,
                        image.digest(),
                        layout))
                .toList();
    }

    private static RegistryException invalid(String message) {
        return new RegistryException(Status.BAD_REQUEST, Code.MANIFEST_INVALID, message);
    }
}
