package dev.banyan.overlay.deploy.core;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Decides which {@link AuxiliaryImages} of one repository expire with a push or a removal. A referrer expires with the last image that contains its
 * subject, and a manifest that was pushed by digest with the last index that contains it. Of the orphans, which belong to no image, the newest are kept.
 *
 * @param layouts looks into the images on this node
 * @param isNeeded whether an image is exempt from expiry
 */
public record AuxiliaryExpiry(Layouts layouts, Predicate<PushedImage> isNeeded) {
    /** The time that a client has to push the index of a manifest, or the subject of a referrer, however many others it pushes meanwhile. */
    static final Duration GRACE = Duration.ofHours(1);

    @FunctionalInterface
    public interface Layouts {
        /** Whether an image contains a manifest; empty if this node has no copy of the image. */
        Optional<Boolean> contains(PushedImage image, String digest);
    }

    /**
     * Returns the further images to remove.
     *
     * @param remaining the images of a repository and its side repositories after the change, the newest first
     * @param removed those that the change removes
     * @param limit only images whose selector implies this one are removed
     * @param keep the number of orphans with exactly this selector to keep
     */
    public List<PushedImage> after(List<PushedImage> remaining, List<PushedImage> removed, String limit, int keep) {
        List<PushedImage> live = new ArrayList<>(remaining);
        List<PushedImage> gone = new ArrayList<>(removed);
        // A signature of an SBOM expires in the round after the SBOM.
        while (true) {
            List<PushedImage> orphans = live.stream()
                    .filter(image -> AuxiliaryImages.isAuxiliary(image.tag())
                            && Selectors.implies(image.selector(), limit)
                            && !image.pinned()
                            && !isNeeded.test(image)
                            && !isAttached(image, live))
                    .toList();
            List<PushedImage> next = orphans.stream()
                    .filter(image -> gone.stream()
                                    .anyMatch(other ->
                                            containsSubject(other, image).orElse(false))
                            || (image.selector().equals(limit) && isSurplus(image, orphans, live.get(0), keep)))
                    .toList();
            if (next.isEmpty()) {
                return List.copyOf(gone.subList(removed.size(), gone.size()));
            }
            live.removeAll(next);
            gone.addAll(next);
        }
    }

    /** An image that only another deployer has may contain the subject, unless it was pushed much later. */
    private boolean isAttached(PushedImage image, List<PushedImage> live) {
        return live.stream().noneMatch(other -> other.replaces(image))
                && live.stream()
                        .anyMatch(other -> containsSubject(other, image)
                                .orElseGet(
                                        () -> !AuxiliaryImages.isAuxiliary(other.tag()) && !isLongAfter(other, image)));
    }

    /** Whether an image has the manifest to which an auxiliary one belongs. */
    private Optional<Boolean> containsSubject(PushedImage holder, PushedImage image) {
        if (holder.tag().equals(image.tag())) {
            return Optional.of(false);
        }
        String digest = AuxiliaryImages.subjectOf(image.tag()).orElse(image.digest());
        return holder.digest().equals(digest) ? Optional.of(true) : layouts.contains(holder, digest);
    }

    private static boolean isSurplus(PushedImage image, List<PushedImage> orphans, PushedImage newest, int keep) {
        List<PushedImage> series = orphans.stream()
                .filter(other -> other.repository().equals(image.repository())
                        && other.selector().equals(image.selector()))
                .toList();
        return series.indexOf(image) >= keep && isLongAfter(newest, image);
    }

    private static boolean isLongAfter(PushedImage later, PushedImage earlier) {
        return later.push().millis() - earlier.push().millis() > GRACE.toMillis();
    }
}
