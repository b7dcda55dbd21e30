package dev.banyan.server.mirror.pushed;

import static dev.banyan.overlay.base.json.Mappers.JSON;

import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.deploy.core.AuxiliaryImages;
import dev.banyan.overlay.deploy.image.ServedImage;
import dev.banyan.server.http.Exchange;
import dev.banyan.server.mirror.common.ByteRange;
import dev.banyan.server.mirror.common.Relay;
import dev.banyan.server.mirror.common.Status;
import dev.banyan.server.mirror.oci.ErrorResponse;
import dev.banyan.server.mirror.oci.ManifestTypes;
import dev.banyan.server.mirror.oci.Preconditions;
import dev.banyan.server.mirror.oci.RegistryPath;
import dev.banyan.server.mirror.oci.RegistryQuery;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Serves one registry request (for a manifest, a blob, tags or referrers) from the images that were pushed to the group.
 *
 * @param images the images of the requested repository, newest first
 * @param group supplies the content that the node has not stored; empty to serve only stored content, as on the remote port
 */
public record PushedPull(Exchange exchange, RegistryPath path, List<ServedImage> images, Optional<GroupSource> group) {
    private static final Comparator<String> TAG_ORDER =
            String.CASE_INSENSITIVE_ORDER.thenComparing(Comparator.naturalOrder());

    /** The source of a repository's images that this member has not stored yet. */
    public record GroupSource(PendingImages images, String repository) {}

    /** Serves only stored content. */
    public PushedPull(Exchange exchange, RegistryPath path, List<ServedImage> images) {
        this(exchange, path, images, Optional.empty());
    }

    /** Sends the response and returns true; returns false, and sends nothing, if no image has the requested content. */
    public boolean serve() throws IOException {
        return switch (path.kind()) {
            case RegistryPath.MANIFESTS -> serveContent();
            case RegistryPath.BLOBS -> path.hasDigest() && serveContent();
            case RegistryPath.TAGS -> serveTags();
            case RegistryPath.REFERRERS -> {
                try {
                    new PushedReferrers(this).serve();
                    yield true;
                } catch (IOException e) {
                    yield respondFailed(e);
                }
            }
            default -> false;
        };
    }

    private boolean isRequested(ServedImage image) {
        return path.reference().equals(path.hasDigest() ? image.digest() : image.tag());
    }

    private boolean serveContent() throws IOException {
        // A tag resolves only to its newest image.
        List<ServedImage> candidates = path.hasDigest()
                ? images
                : images.stream().filter(this::isRequested).limit(1).toList();
        if (candidates.isEmpty()) {
            return false;
        }
        String digest = path.hasDigest()
                ? path.reference().toLowerCase(Locale.ROOT)
                : candidates.getFirst().digest();
        for (ServedImage image : candidates) {
            Path file = image.blob(digest).orElse(null);
            if (file != null) {
                // If the copy has lost files that no group can supply, start its repair before they are requested.
                if (isRequested(image) && !image.isComplete().getAsBoolean() && group.isEmpty()) {
                    return respondDamaged(image.verify());
                }
                return path.kind().equals(RegistryPath.BLOBS)
                        ? serveBlob(file, image.verify())
                        : serveManifest(image, digest, file);
            }
        }
        List<String> incompleteImages = candidates.stream()
                .filter(image -> !image.isComplete().getAsBoolean())
                .map(ServedImage::digest)
                .distinct()
                .toList();
        return group.isPresent()
                ? serveFromGroup(group.get(), incompleteImages, digest)
                : incompleteImages.contains(digest)
                        && respondUnavailable("this node's copy of the image is being replaced");
    }

    private boolean serveFromGroup(GroupSource source, List<String> incompleteImages, String digest)
            throws IOException {
        try {
            PendingImages.Part part =
                    source.images().find(incompleteImages, digest).orElse(null);
            if (part == null) {
                return false;
            }
            if (path.kind().equals(RegistryPath.MANIFESTS)) {
                return part.isManifest()
                        && serveManifest(digest, source.images().fetchManifest(part.image(), digest));
            }
            long bytes = part.isManifest() ? source.images().fetchManifest(part.image(), digest).length : part.bytes();
            if (exchange.isHead()) {
                return serveBlob(InputStream.nullInputStream(), bytes, false, () -> {});
            }
            try (InputStream in = new PendingBlob(
                    source.images(), source.repository(), new PendingImages.Part(part.image(), digest, bytes, false))) {
                return serveBlob(in, bytes, false, () -> {});
            }
        } catch (IOException e) {
            return respondFailed(e);
        }
    }

    private boolean respondFailed(IOException cause) throws IOException {
        if (exchange.isCommitted() || group.isEmpty()) {
            throw cause;
        }
        return respondUnavailable("the image is on its way to this member, and " + cause.getMessage());
    }

    private boolean respondDamaged(Runnable repair) throws IOException {
        repair.run();
        return respondUnavailable("this member's copy of the image is damaged, and is being replaced");
    }

    /** Responds with 503, and returns true. */
    boolean respondUnavailable(String reason) throws IOException {
        ErrorResponse.send(exchange, Status.SERVICE_UNAVAILABLE, reason + "; see 'banyan image status', and try again");
        return true;
    }

    private boolean serveManifest(ServedImage image, String digest, Path file) throws IOException {
        if (Files.size(file) > ManifestTypes.BYTES_MAX) {
            return isRequested(image) && respondDamaged(image.verify());
        }
        byte[] body = Files.readAllBytes(file);
        return Sha256.prefixedHex(body).equals(digest) ? serveManifest(digest, body) : respondDamaged(image.verify());
    }

    private boolean serveManifest(String digest, byte[] body) throws IOException {
        Optional<String> type = mediaTypeOf(body);
        if (type.isPresent() && !Preconditions.respondIfUnmet(exchange, digest)) {
            exchange.responseHeaders().set("Content-Type", type.get());
            exchange.respond(Status.OK, body);
        }
        return type.isPresent();
    }

    private static Optional<String> mediaTypeOf(byte[] body) {
        try {
            return ManifestTypes.of(JSON.readTree(body));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /**
     * Serves a file as the requested blob, and returns true.
     *
     * @param repair is run if the file proves damaged; its digest is checked only if the whole file is sent
     */
    public boolean serveBlob(Path file, Runnable repair) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return serveBlob(in, Files.size(file), true, repair);
        }
    }

    /** @param wasVerified whether the blob was verified earlier, so that a partial range needs no digest check */
    private boolean serveBlob(InputStream in, long blobBytes, boolean wasVerified, Runnable repair) throws IOException {
        String digest = path.reference().toLowerCase(Locale.ROOT);
        if (blobBytes == 0 && !digest.equals(Sha256.prefixedHex(new byte[0]))) {
            return respondDamaged(repair);
        }
        if (Preconditions.respondIfUnmet(exchange, digest)) {
            return true;
        }
        Optional<ByteRange> requested =
                Preconditions.range(exchange, digest).flatMap(header -> ByteRange.parse(header, blobBytes));
        ByteRange range = requested.orElseGet(() -> new ByteRange(0, blobBytes));
        requested.ifPresent(
                part -> exchange.responseHeaders().set("Content-Range", part.contentRangeHeader(blobBytes)));
        if (requested.isPresent() && !range.isSatisfiable()) {
            ErrorResponse.send(exchange, Status.RANGE_NOT_SATISFIABLE, "the blob has " + blobBytes + " bytes");
            return true;
        }
        exchange.responseHeaders()
                .set("Content-Type", "application/octet-stream")
                .set("Accept-Ranges", "bytes");
        exchange.respond(requested.isPresent() ? Status.PARTIAL_CONTENT : Status.OK, range.bytes());
        return exchange.isHead()
                || sendRange(
                        in, range, wasVerified && range.bytes() < blobBytes ? Optional.empty() : Optional.of(digest))
                || respondDamaged(repair);
    }

    /** Sends a range. Withholds its end and returns false if the stream is truncated or has the wrong digest. */
    private boolean sendRange(InputStream in, ByteRange range, Optional<String> expectedDigest) throws IOException {
        MessageDigest digest = Sha256.create();
        InputStream source = expectedDigest.isPresent() ? new DigestInputStream(in, digest) : in;
        byte[] buffer = new byte[(int) Math.min(Relay.BUFFER_BYTES, range.to())];
        long position = expectedDigest.isPresent() ? 0 : in.skip(range.from());
        while (position < range.to()) {
            long until = position < range.from() ? range.from() : range.to();
            int count = source.read(buffer, 0, (int) Math.min(until - position, buffer.length));
            if (count < 0) {
                return false;
            }
            position += count;
            if (position == range.to() && expectedDigest.isPresent()) {
                source.transferTo(OutputStream.nullOutputStream());
                if (!Sha256.formatDigest(digest.digest()).equals(expectedDigest.get())) {
                    return false;
                }
            }
            if (position > range.from()) {
                exchange.write(buffer, count);
            }
        }
        return true;
    }

    private boolean serveTags() throws IOException {
        if (images.isEmpty() || !path.reference().equals("list")) {
            return false;
        }
        Optional<String> count = RegistryQuery.value(exchange, "n");
        if (count.filter(text -> !text.matches("[0-9]{1,9}")).isPresent()) {
            ErrorResponse.send(exchange, Status.BAD_REQUEST, "n must be a number of tags");
            return true;
        }
        String last = RegistryQuery.value(exchange, "last").orElse("");
        List<String> tagsAfterLast = images.stream()
                .map(ServedImage::tag)
                .distinct()
                .filter(tag -> !AuxiliaryImages.isGenerated(tag) && TAG_ORDER.compare(tag, last) > 0)
                .sorted(TAG_ORDER)
                .toList();
        List<String> tags = tagsAfterLast.subList(
                0, Math.min(tagsAfterLast.size(), count.map(Integer::parseInt).orElse(tagsAfterLast.size())));
        if (!tags.isEmpty() && tags.size() < tagsAfterLast.size()) {
            exchange.responseHeaders()
                    .set("Link", "<" + path + "?n=" + tags.size() + "&last=" + tags.getLast() + ">; rel=\"next\"");
        }
        exchange.responseHeaders().set("Content-Type", "application/json");
        exchange.respond(Status.OK, JSON.writeValueAsBytes(Map.of("name", path.name(), "tags", tags)));
        return true;
    }
}
