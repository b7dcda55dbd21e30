package dev.banyan.overlay.deploy.core;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * The pushed images of a group: those that an authorised author has added and no such author has removed. Concurrent
 * pushes therefore never displace each other. Each {@link PushedImage}, or entry, is one tag of one push. Immutable.
 */
public final class ImageCatalog {
    /** The number of images to keep for a repository and selector if no push has set a limit: nothing expires. */
    public static final int KEEP_ALL = Integer.MAX_VALUE;

    /** The highest value that a push can set for the number of images to keep. */
    public static final int KEEP_MAX = 1000;

    private final SortedMap<String, List<PushedImage>> repositories = new TreeMap<>();

    public ImageCatalog(Collection<PushedImage> images) {
        images.stream()
                .sorted(PushedImage.NEWEST_FIRST)
                .forEach(image -> repositories
                        .computeIfAbsent(image.repository(), _ -> new ArrayList<>())
                        .add(image));
        repositories.replaceAll((_, repositoryImages) -> List.copyOf(repositoryImages));
    }

    public List<String> repositories() {
        return List.copyOf(repositories.keySet());
    }

    /** All images, grouped by repository, the newest of each repository first. */
    public List<PushedImage> all() {
        return repositories.values().stream().flatMap(List::stream).toList();
    }

    /** The images of a repository, the newest first. */
    public List<PushedImage> of(String repository) {
        return repositories.getOrDefault(repository, List.of());
    }

    /** As {@link #of}, plus the repository's {@link AuxiliaryImages}, such as signatures. */
    public List<PushedImage> withAuxiliary(String repository) {
        String prefix = repository + AuxiliaryImages.SIDE_REPOSITORY_SEPARATOR;
        return Stream.concat(
                        of(repository).stream(),
                        repositories.subMap(prefix, prefix + Character.MAX_VALUE).values().stream()
                                .flatMap(List::stream))
                .sorted(PushedImage.NEWEST_FIRST)
                .toList();
    }

    public List<PushedImage> ofPush(long id) {
        return all().stream().filter(image -> image.push().id() == id).toList();
    }

    /** The entries that have the digest of an image, one for each tag and push, the newest first. */
    public List<PushedImage> entriesWithDigestOf(Application.Image image) {
        return withAuxiliary(image.repository()).stream()
                .filter(one -> one.digest().equals(image.digest()))
                .toList();
    }

    /** Whether the tag has been pushed again with the same selector. If so, the image is available only by digest. */
    public boolean isReplaced(PushedImage image) {
        return of(image.repository()).stream().anyMatch(other -> other.replaces(image));
    }

    /** Like {@link #isReplaced}, but also true after a later push of the tag to all members. Does not affect expiry. */
    public boolean isSuperseded(PushedImage image) {
        return isReplaced(image)
                || of(image.repository()).stream()
                        .anyMatch(other ->
                                other.isLaterPushOf(image) && other.selector().isEmpty());
    }

    /** A timestamp that orders a push after all known pushes, even if this node's clock is behind. */
    public long nextPushMillis(long nowMillis) {
        return all().stream().mapToLong(image -> image.push().millis() + 1).reduce(nowMillis, Math::max);
    }

    /** The number of images to keep, which a push inherits unless it sets its own limit. */
    public int keepLimit(String repository, String selector) {
        return withRepositoryAndSelector(repository, selector)
                .findFirst()
                .map(PushedImage::keep)
                .orElse(KEEP_ALL);
    }

    /** Whether a tag is pinned. A new push of the tag with the same selector inherits this. */
    public boolean isPinned(String repository, String tag, String selector) {
        return withRepositoryAndSelector(repository, selector)
                .anyMatch(image -> image.tag().equals(tag) && image.pinned());
    }

    private Stream<PushedImage> withRepositoryAndSelector(String repository, String selector) {
        return of(repository).stream().filter(image -> image.selector().equals(selector));
    }

    /** The recorded images that a push repeats unchanged, that is, with the same digest and platforms. */
    public List<PushedImage> repeatedBy(List<PushedImage> added) {
        return added.stream()
                .flatMap(image -> of(image.repository()).stream().filter(image::repeats))
                .toList();
    }

    /** For each tag of a push, the newest earlier image with that tag, regardless of its selector. */
    public List<PushedImage> newestWithTagsOf(List<PushedImage> added) {
        return added.stream()
                .flatMap(image -> of(image.repository()).stream()
                        .filter(image::isLaterPushOf)
                        .limit(1))
                .toList();
    }

    /**
     * The images that expire with a push, except those that deployed versions need. If the tag of a needed image has
     * been pushed again, the tag's current image is kept too; otherwise the tag would revert to the needed image.
     */
    public List<PushedImage> expiredBy(
            List<PushedImage> added, Collection<Application.Image> needed, Retention retention) {
        List<PushedImage> images = new ArrayList<>(all());
        images.removeAll(repeatedBy(added));
        images.addAll(added);
        ImageCatalog next = new ImageCatalog(images);
        List<PushedImage> neededEntries = needed.stream()
                .flatMap(image -> entriesWithDigestOf(image).stream())
                .toList();
        return new ImageCatalog(added)
                .repositories.values().stream()
                        .flatMap(repositoryImages -> next.beyondKeepLimit(repositoryImages.getFirst(), retention))
                        .filter(image -> !neededEntries.contains(image))
                        .filter(image ->
                                next.isReplaced(image) || neededEntries.stream().noneMatch(image::isLaterPushOf))
                        .toList();
    }

    /** The images that expire. Pinned tags stay, as do all tags of the newest {@code keep} digests and pushes. */
    private Stream<PushedImage> beyondKeepLimit(PushedImage newest, Retention retention) {
        int keep = retention.keep().orElse(newest.keep());
        List<PushedImage> candidates = withRepositoryAndSelector(newest.repository(), newest.selector())
                .filter(image -> !AuxiliaryImages.isAuxiliary(image.tag()))
                .toList();
        List<PushedImage.Push> pushes = candidates.stream()
                .map(PushedImage::push)
                .distinct()
                .limit(keep)
                .toList();
        Map<String, PushedImage> newestByDigest = new LinkedHashMap<>();
        for (int i = 0; i < candidates.size() && newestByDigest.size() < keep; i++) {
            newestByDigest.putIfAbsent(candidates.get(i).digest(), candidates.get(i));
        }
        // A replaced entry is kept only if it is the newest entry of its digest. An older entry could
        // outlive the entry that replaced it, and its tag would then revert.
        return candidates.stream()
                .filter(image -> !pushes.contains(image.push()))
                .filter(image -> isReplaced(image)
                        ? !image.equals(newestByDigest.get(image.digest()))
                        : !(newestByDigest.containsKey(image.digest())
                                || image.pinned()
                                || retention.pins().test(image.tag())
                                || hidesEarlierImage(image)));
    }

    /** Whether the tag would return to an earlier image, on members that match both selectors, if this one expired. */
    private boolean hidesEarlierImage(PushedImage image) {
        return of(image.repository()).stream()
                .anyMatch(other -> image.isLaterPushOf(other)
                        && !image.replaces(other)
                        && !image.digest().equals(other.digest())
                        && !Selectors.areDisjoint(image.selector(), other.selector()));
    }

    /**
     * The entries that a removal deletes. They include the earlier images of a tag, so that the tag cannot revert; see {@link #untaggedEntries}.
     *
     * @param reference a tag or a digest; empty for the whole repository
     */
    public List<PushedImage> entriesToRemove(String repository, String reference) {
        List<PushedImage> matching = withAuxiliary(repository).stream()
                .filter(image -> reference.isEmpty()
                        || image.tag().equals(reference)
                        || image.digest().equals(reference))
                .toList();
        List<PushedImage> tagged =
                matching.stream().filter(image -> !isReplaced(image)).toList();
        return withAuxiliary(repository).stream()
                .filter(image -> matching.contains(image) || tagged.stream().anyMatch(one -> one.replaces(image)))
                .toList();
    }

    /**
     * New entries that keep removed images available by digest. Each keeps its repository and time, so no member downloads it again.
     *
     * @param keptByDigest the images among {@code removed} that stay available, the newest first
     * @param pushIds supplies random IDs
     */
    public List<PushedImage> untaggedEntries(
            List<PushedImage> keptByDigest, List<PushedImage> removed, String author, LongSupplier pushIds) {
        Function<PushedImage, List<?>> keyOf = image -> List.of(image.repository(), image.selector(), image.content());
        Set<List<?>> presentKeys = new LinkedHashSet<>();
        all().stream().filter(image -> !removed.contains(image)).forEach(image -> presentKeys.add(keyOf.apply(image)));
        return keptByDigest.stream()
                .filter(image -> presentKeys.add(keyOf.apply(image)))
                .map(image -> image.untagged(pushIds.getAsLong(), author))
                .toList();
    }
}
