package dev.banyan.overlay.deploy.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.base.digest.Sha256;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Every push keeps 2. */
class AuxiliaryExpiryTest {
    private final List<PushedImage> images = new ArrayList<>();
    private final Map<PushedImage, List<String>> children = new HashMap<>();
    private final Set<PushedImage> elsewhere = new HashSet<>();
    private final Set<PushedImage> needed = new HashSet<>();
    private long nowMillis;
    private String selector = "";

    private static String digest(String content) {
        return Sha256.prefixedHex(content.getBytes(StandardCharsets.UTF_8));
    }

    private PushedImage push(String tag, String content) {
        String hex = Sha256.hex(content);
        PushedImage image = new PushedImage(
                new PushedImage.Push(++nowMillis, "ci", nowMillis, selector),
                AuxiliaryImages.repositoryFor("shop", tag, "linux-amd64"),
                tag,
                digest(content),
                new Content(hex, hex, 1, false, "", List.of()),
                false,
                2);
        images.add(image);
        return image;
    }

    private PushedImage refer(String subject, String content) {
        return push(AuxiliaryImages.referrerTag(digest(subject), digest(content)), content);
    }

    private PushedImage pushByDigest(String content) {
        return push(AuxiliaryImages.untaggedTag(digest(content)), content);
    }

    private List<PushedImage> goWith(PushedImage... removed) {
        images.removeAll(List.of(removed));
        AuxiliaryExpiry expiry = new AuxiliaryExpiry(
                (image, digest) -> elsewhere.contains(image)
                        ? Optional.empty()
                        : Optional.of(children.getOrDefault(image, List.of()).contains(digest)),
                needed::contains);
        return expiry.alsoExpiring(new ImageCatalog(images).withAuxiliary("shop"), List.of(removed), selector, 2);
    }

    private void passGrace() {
        nowMillis += AuxiliaryExpiry.ORPHAN_GRACE_PERIOD.toMillis() + 1;
    }

    @Test
    void auxiliaryTagsAreNoPushesToKeepEvenInTheRepositoryItself() {
        PushedImage first = push("1", "one");
        for (String tag : List.of(
                AuxiliaryImages.fallbackTag(first.digest()) + ".sig",
                AuxiliaryImages.untaggedTag(digest("child")),
                AuxiliaryImages.referrerTag(first.digest(), digest("sbom")))) {
            PushedImage side = push(tag, tag);
            images.set(
                    images.size() - 1,
                    new PushedImage(side.push(), "shop", tag, side.digest(), side.content(), false, 2));
        }
        ImageCatalog before = new ImageCatalog(images);
        assertThat(before.expiredBy(List.of(push("2", "two")), List.of(), Retention.RECORDED))
                .isEmpty();
        before = new ImageCatalog(images);
        assertThat(before.expiredBy(List.of(push("3", "three")), List.of(), Retention.RECORDED))
                .containsExactly(first);
    }

    @Test
    void referrersAndTheirSignaturesGoWithTheLastImageOfTheirSubject() {
        PushedImage tagged = push("1", "one");
        PushedImage alias = push("stable", "one");
        PushedImage sbom = refer("one", "sbom");
        PushedImage signature = push(AuxiliaryImages.fallbackTag(digest("sbom")) + ".sig", "signature");
        passGrace();
        push("2", "two");

        assertThat(goWith(tagged)).isEmpty();
        assertThat(goWith(alias)).containsExactly(sbom, signature);
    }

    @Test
    void childrenAndTheirReferrersGoWithTheirIndex() {
        PushedImage child = pushByDigest("amd64");
        PushedImage shared = pushByDigest("arm64");
        PushedImage sbom = refer("amd64", "sbom");
        PushedImage index = push("1", "index");
        children.put(index, List.of(child.digest(), shared.digest()));
        children.put(push("2", "other index"), List.of(shared.digest()));

        assertThat(goWith(index)).containsExactly(child, sbom);
    }

    @Test
    void manifestsThatBelongToNoImageAreKeptLikeTagsAfterTheirGrace() {
        PushedImage oldest = pushByDigest("1");
        PushedImage deployed = pushByDigest("2");
        needed.add(deployed);
        PushedImage early = refer("absent", "a");
        refer("absent", "b");
        refer("absent", "c");
        pushByDigest("3");
        pushByDigest("4");
        assertThat(goWith()).isEmpty();

        passGrace();
        push("latest", "five");
        assertThat(goWith()).containsExactlyInAnyOrder(oldest, early);
    }

    @Test
    void aReferrerStaysWhileAnImageOfAnotherDeployerMayContainItsSubject() {
        PushedImage own = push("1", "one");
        PushedImage foreign = push("index", "index");
        elsewhere.add(foreign);
        refer("one", "sbom");

        assertThat(goWith(own)).isEmpty();
    }

    @Test
    void aDeploymentCanNeedAnImageThatWasPushedOnlyByDigest() {
        PushedImage image = pushByDigest("untagged");
        Application.Image declared = new Application.Image("shop", image.digest());

        assertThat(Application.Image.of(image)).isEqualTo(declared);
        assertThat(new ImageCatalog(images).entriesWithDigestOf(declared)).containsExactly(image);
    }

    @Test
    void aLimitedRemovalLeavesTheReferrersOfOtherMembers() {
        refer("one", "for all");
        selector = "role=web";
        PushedImage own = refer("one", "for web");

        assertThat(goWith(push("1", "one"))).containsExactly(own);
    }
}
