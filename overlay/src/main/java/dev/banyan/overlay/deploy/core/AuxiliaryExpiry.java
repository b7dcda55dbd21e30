package dev.banyan.overlay.deploy.core;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Decides which {@link AuxiliaryImages} of one repository expire with a push or a removal. A referrer (such as a
 * signature) describes a manifest, its subject, and expires with the last image that contains the subject. A manifest
 * that was pushed by digest expires with the last index that lists it. An orphan is an auxiliary image that belongs to
 * no image; the newest orphans are kept.
 *
 * @param layouts tells which manifests the images on this node contain
 * @param isNeeded whether an image is exempt from expiry
 */
public record AuxiliaryExpiry(Layouts layouts, Predicate<PushedImage> isNeeded) {
    /** A surplus orphan is kept at least this long, so that its client can push its index or subject. */
    static final Duration ORPHAN_GRACE_PERIOD = Duration.ofHours(1);

    @FunctionalInterface
    public interface Layouts {
        /** Whether an image contains a manifest; empty if this node has no copy of the image. */
        Optional<Boolean> contains(PushedImage image, String digest);
    }

    /**
     * Returns the auxiliary images that expire in addition to {@code removed}.
     *
     * @param remaining the images of a repository, including its auxiliary images, after the change, the newest first
     * @param removed the images that the push or removal itself removes
     * @param scope a member selector; an auxiliary image expires only if its own selector implies this one
     * @param keep the number of orphans to keep among those whose selector equals {@code scope}
     */
    public List<PushedImage> alsoExpiring(
            List<PushedImage> remaining, List<PushedImage> removed, String scope, int keep) {
        List<PushedImage> live = new ArrayList<>(remaining);
        List<PushedImage> expired = new ArrayList<>(removed);
        // Expiry cascades: if an SBOM expires in one iteration, its signature expires in the next.
        while (true) {
            List<PushedImage> orphans = live.stream()
                    .filter(image -> AuxiliaryImages.isAuxiliary(image.tag())
                            && Selectors.implies(image.selector(), scope)
                            && !image.pinned()
                            && !isNeeded.test(image)
                            && !isAttached(image, live))
                    .toList();
            List<PushedImage> expiring = orphans.stream()
                    .filter(image -> expired.stream()
                                    .anyMatch(other ->
                                            containsSubject(other, image).orElse(false))
                            || (image.selector().equals(scope)
                                    && isSurplusOrphan(image, orphans, live.getFirst(), keep)))
                    .toList();
            if (expiring.isEmpty()) {
                return List.copyOf(expired.subList(removed.size(), expired.size()));
            }
            live.removeAll(expiring);
            expired.addAll(expiring);
        }
    }

    /**
     * Whether an auxiliary image belongs to a live image. A tagged image of which this node has no copy is assumed to contain the subject,
     * unless it was pushed more than {@link #ORPHAN_GRACE_PERIOD} after the auxiliary image.
     */
    private boolean isAttached(PushedImage image, List<PushedImage> live) {
        return live.stream().noneMatch(other -> other.replaces(image))
                && live.stream()
                        .anyMatch(other -> containsSubject(other, image)
                                .orElseGet(() -> !AuxiliaryImages.isAuxiliary(other.tag())
                                        && !isPushedAfterGracePeriod(other, image)));
    }

    /** Whether {@code container} holds the image's subject, or the image itself if it has none; empty if unknown. */
    private Optional<Boolean> containsSubject(PushedImage container, PushedImage image) {
        if (container.tag().equals(image.tag())) {
            return Optional.of(false);
        }
        String digest = AuxiliaryImages.subjectOf(image.tag()).orElse(image.digest());
        return container.digest().equals(digest) ? Optional.of(true) : layouts.contains(container, digest);
    }

    private static boolean isSurplusOrphan(PushedImage image, List<PushedImage> orphans, PushedImage newest, int keep) {
        List<PushedImage> comparableOrphans = orphans.stream()
                .filter(other -> other.repository().equals(image.repository())
                        && other.selector().equals(image.selector()))
                .toList();
        return comparableOrphans.indexOf(image) >= keep && isPushedAfterGracePeriod(newest, image);
    }

    private static boolean isPushedAfterGracePeriod(PushedImage later, PushedImage earlier) {
        return later.push().millis() - earlier.push().millis() > ORPHAN_GRACE_PERIOD.toMillis();
    }
}
