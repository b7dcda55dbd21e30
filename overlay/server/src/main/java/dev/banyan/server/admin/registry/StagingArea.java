package dev.banyan.server.admin.registry;

import dev.banyan.overlay.base.platform.FileLinks;
import dev.banyan.overlay.base.platform.Permissions;
import dev.banyan.overlay.base.storage.DiskBudget;
import dev.banyan.overlay.engine.bulk.disk.RecursiveDelete;
import dev.banyan.server.admin.registry.RegistryException.Code;
import dev.banyan.server.admin.upload.UploadLimits;
import dev.banyan.server.mirror.common.Status;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * The registry's temporary storage for unfinished uploads, and for staged blobs: complete ones that wait for their
 * manifest. Each belongs to one access grant and repository, and none survives a restart. Blocking; thread-safe.
 */
final class StagingArea {
    /** How long a blob is kept after its last request. Any unfinished push by its owner extends this time. */
    static final Duration BLOB_TIMEOUT = Duration.ofHours(1);

    /** A blob that has become part of an image stays this long, for the concurrent pushes that have already found it here. */
    static final Duration RELEASE_DELAY = Duration.ofMinutes(2);

    /** The limit on unfinished uploads per grant. Some clients start all layers at once, and an image can have 127 layers. */
    static final int UPLOADS_MAX = 256;

    /** The limit on staged blobs per grant. It exceeds the number of blobs that the largest manifest can list. */
    static final int BLOBS_MAX = 50_000;

    record Owner(String grant, String repository) {}

    private record Key(Owner owner, String digest) {}

    /** @param isReleased whether the blob has become part of a stored image */
    private record Blob(Path file, long expiresNanos, boolean isReleased) {}

    private final Path directory;
    private final UploadLimits limits;
    private final DiskBudget budget;
    private final LongSupplier nanoClock;

    /** By ID. Guarded by this object. */
    private final Map<String, BlobUpload> uploads = new HashMap<>();

    /** Guarded by this object. */
    private final Map<Key, Blob> blobs = new HashMap<>();

    /** Deletes what an earlier run has left in the directory. */
    StagingArea(Path directory, UploadLimits limits, DiskBudget budget, LongSupplier nanoClock) {
        this.directory = directory;
        this.limits = limits;
        this.budget = budget;
        this.nanoClock = nanoClock;
        RecursiveDelete.deleteOrWarn(directory);
    }

    /** Returns an unused path for a temporary file or directory, which the caller deletes. */
    Path newPath() throws IOException {
        Permissions.createPrivateDirectories(directory);
        return directory.resolve(UUID.randomUUID().toString());
    }

    /** At {@link #UPLOADS_MAX}, cancels the grant's longest idle upload, or throws if none is idle long enough. */
    synchronized BlobUpload startUpload(Owner owner) throws IOException {
        requireRoomForBlob(owner);
        List<BlobUpload> uploadsOfGrant = uploads.values().stream()
                .filter(upload -> haveSameGrant(owner, upload.owner()))
                .toList();
        if (uploadsOfGrant.size() >= UPLOADS_MAX) {
            cancel(uploadsOfGrant.stream()
                    .max(Comparator.comparingLong(BlobUpload::idleNanos))
                    .filter(upload -> upload.idleNanos() >= UploadLimits.REPLACEABLE_AFTER.toNanos())
                    .orElseThrow(() -> tooMany(owner, UPLOADS_MAX + " unfinished uploads")));
        }
        BlobUpload upload = new BlobUpload(owner, Files.createFile(newPath()), nanoClock);
        uploads.put(upload.id(), upload);
        return upload;
    }

    private void requireRoomForBlob(Owner owner) {
        if (blobs.size() >= BLOBS_MAX
                && blobs.keySet().stream()
                                .filter(key -> haveSameGrant(owner, key.owner()))
                                .count()
                        >= BLOBS_MAX) {
            throw tooMany(owner, BLOBS_MAX + " blobs that wait for a manifest");
        }
    }

    private static boolean haveSameGrant(Owner one, Owner other) {
        return one.grant().equals(other.grant());
    }

    private static RegistryException tooMany(Owner owner, String what) {
        return Code.TOOMANYREQUESTS.because(
                "the grant " + owner.grant() + " has " + what + ", which is the limit; retry later");
    }

    /** Returns an upload. Throws the same exception whether the upload does not exist or belongs to another owner. */
    synchronized BlobUpload requireUpload(Owner owner, String id) {
        return Optional.ofNullable(uploads.get(id))
                .filter(upload -> upload.owner().equals(owner) && !upload.isExpired())
                .orElseThrow(BlobUpload::unknownUpload);
    }

    /** As {@link BlobUpload#append}. Cancels the upload if it is too large or cannot be written. */
    void append(BlobUpload upload, OptionalLong offset, RequestBody body) throws IOException {
        try {
            upload.append(offset, body, limits, budget);
        } catch (IOException e) {
            cancel(upload);
            throw e;
        } catch (RegistryException e) {
            if (e.status() == Status.CONTENT_TOO_LARGE) {
                cancel(upload);
            }
            throw e;
        }
    }

    /** Turns an upload into a staged blob. If it does not have this digest, cancels it and throws. */
    synchronized void complete(BlobUpload upload, String digest) {
        String actual = upload.complete();
        if (!actual.equals(digest)) {
            cancel(upload);
            throw Code.DIGEST_INVALID.because(
                    "the " + upload.bytes() + " uploaded bytes have the digest " + actual + ", not " + digest);
        }
        uploads.remove(upload.id());
        addBlobOrDeleteDuplicate(new Key(upload.owner(), digest), upload.file());
    }

    /**
     * Stages a verified blob from another repository for this owner, as a hard link. Returns false if linking fails, as
     * it does across file systems.
     */
    synchronized boolean mount(Owner owner, String digest, Path file) {
        requireRoomForBlob(owner);
        try {
            Path link = newPath();
            FileLinks.createHard(link, file);
            addBlobOrDeleteDuplicate(new Key(owner, digest), link);
            return true;
        } catch (IOException | UnsupportedOperationException e) {
            return false;
        }
    }

    private void addBlobOrDeleteDuplicate(Key key, Path file) {
        Blob earlier = blobs.get(key);
        putWithNewExpiry(key, earlier == null ? file : earlier.file(), false);
        if (earlier != null) {
            RecursiveDelete.deleteOrWarn(file);
        }
    }

    private Path putWithNewExpiry(Key key, Path file, boolean isReleased) {
        long expiresNanos = nanoClock.getAsLong() + (isReleased ? RELEASE_DELAY : BLOB_TIMEOUT).toNanos();
        blobs.put(key, new Blob(file, expiresNanos, isReleased));
        return file;
    }

    /** Ends an upload and deletes its file. Idempotent, and without effect on an upload that is complete. */
    synchronized void cancel(BlobUpload upload) {
        upload.abort();
        if (uploads.remove(upload.id()) != null) {
            budget.release(upload.file());
            RecursiveDelete.deleteOrWarn(upload.file());
        }
    }

    /** Returns a staged blob, restarts its {@link #BLOB_TIMEOUT}, and undoes any {@link #releaseBlobs} for it. */
    synchronized Optional<Path> find(Owner owner, String digest) {
        Key key = new Key(owner, digest);
        return Optional.ofNullable(blobs.get(key)).map(blob -> putWithNewExpiry(key, blob.file(), false));
    }

    /** As {@link #find}, but searches all of the grant's repositories that match {@code repositories}. */
    synchronized Optional<Path> findShared(String grant, Predicate<String> repositories, String digest) {
        return blobs.keySet().stream()
                .filter(key -> key.digest().equals(digest)
                        && key.owner().grant().equals(grant)
                        && repositories.test(key.owner().repository()))
                .findFirst()
                .flatMap(key -> find(key.owner(), digest));
    }

    /** Shortens the lifetime of blobs that have become part of a stored image to {@link #RELEASE_DELAY}. */
    synchronized void releaseBlobs(Owner owner, Collection<String> digests) {
        digests.forEach(digest ->
                find(owner, digest).ifPresent(file -> putWithNewExpiry(new Key(owner, digest), file, true)));
    }

    /** Deletes a staged blob, and returns whether there was one. */
    synchronized boolean remove(Owner owner, String digest) {
        Optional<Blob> removed = Optional.ofNullable(blobs.remove(new Key(owner, digest)));
        removed.ifPresent(blob -> RecursiveDelete.deleteOrWarn(blob.file()));
        return removed.isPresent();
    }

    synchronized void deleteExpired() {
        uploads.values().stream().filter(BlobUpload::isExpired).toList().forEach(this::cancel);
        long nowNanos = nanoClock.getAsLong();
        // Requests do not say to which push they belong, so any unfinished push keeps alive all unreleased blobs
        // of the same grant and repository.
        Set<Owner> ownersWithActivePush = new HashSet<>();
        uploads.values().forEach(upload -> ownersWithActivePush.add(upload.owner()));
        blobs.forEach((key, blob) -> {
            if (!blob.isReleased() && nowNanos - blob.expiresNanos() <= 0) {
                ownersWithActivePush.add(key.owner());
            }
        });
        Map.copyOf(blobs).forEach((key, blob) -> {
            if (nowNanos - blob.expiresNanos() > 0
                    && (blob.isReleased() || !ownersWithActivePush.contains(key.owner()))) {
                remove(key.owner(), key.digest());
            }
        });
    }

    synchronized void clear() {
        List.copyOf(uploads.values()).forEach(this::cancel);
        blobs.clear();
        RecursiveDelete.deleteOrWarn(directory);
    }
}
