package dev.banyan.overlay.deploy.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.deploy.core.AuxiliaryImages;
import dev.banyan.overlay.deploy.core.Content;
import dev.banyan.overlay.deploy.core.ImageCatalog;
import dev.banyan.overlay.deploy.core.PushedImage;
import dev.banyan.overlay.deploy.core.Retention;
import dev.banyan.overlay.files.release.store.StoredImages;
import dev.banyan.overlay.group.records.core.RecordId;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ImagePagesTest {
    private static final Content CONTENT = new Content("b".repeat(64), "c".repeat(64), 99, false, "", List.of());

    private final Map<RecordId, ImagePage> records = new TreeMap<>();
    private long pushes;
    private Retention retention = Retention.RECORDED;

    private ImageCatalog catalog() {
        return new ImagePages(records).catalog(author -> true);
    }

    private PushedImage image(String author, String repository, String tag, String selector, boolean pinned) {
        pushes++;
        return new PushedImage(
                new PushedImage.Push(pushes, author, pushes, selector),
                repository,
                tag,
                Sha256.PREFIX + Sha256.hex("image " + pushes),
                CONTENT,
                pinned,
                2);
    }

    private void write(String author, List<PushedImage> added, List<PushedImage> removed) {
        new ImagePages(records)
                .pagesToWrite(
                        author,
                        added,
                        removed,
                        Stream.iterate(records.size(), next -> next + 1)
                                .map(String::valueOf)
                                .iterator())
                .forEach(
                        (key, page) -> records.put(new RecordId(author, key), ImagePage.decode(author, page.encode())));
    }

    private PushedImage push(String author, String tag, String selector, boolean pinned) {
        PushedImage image = image(author, "shop", tag, selector, pinned);
        write(author, List.of(image), catalog().expiredBy(List.of(image), List.of(), retention));
        return image;
    }

    /** Pushes one tag at a time, as a registry client does. */
    private void build(String content, int keep, String... tags) {
        String hex = Sha256.hex(content);
        for (String tag : tags) {
            List<PushedImage> added = List.of(new PushedImage(
                    new PushedImage.Push(++pushes, "ci", pushes, ""),
                    "shop",
                    tag,
                    Sha256.PREFIX + hex,
                    new Content(hex, hex, 1, false, "", List.of()),
                    false,
                    keep));
            write(
                    "ci",
                    added,
                    Stream.concat(
                                    catalog().expiredBy(added, List.of(), retention).stream(),
                                    catalog().repeatedBy(added).stream())
                            .toList());
        }
    }

    private List<String> currentTags() {
        ImageCatalog catalog = catalog();
        return catalog.all().stream()
                .filter(image -> !catalog.isReplaced(image))
                .map(PushedImage::tag)
                .toList();
    }

    @Test
    void theNumberToKeepCountsDigestsHoweverManyTagsTheyHave() {
        build("live", 4, "prod");
        List.of("1", "2", "3").forEach(n -> build(n, 4, "commit-" + n, "2.0." + n, "2.0", "latest"));
        assertThat(currentTags()).contains("prod", "commit-1");

        build("4", 4, "latest");
        assertThat(currentTags()).doesNotContain("prod").contains("commit-1");
    }

    @Test
    void aPushersOwnRulesSpareTagsThatWereNotPinnedAndAreNotInherited() {
        build("live", ImageCatalog.KEEP_ALL, "prod");
        retention = new Retention(OptionalInt.of(1), "prod"::equals);
        List.of("1", "2", "3").forEach(n -> build(n, ImageCatalog.KEEP_ALL, n));

        assertThat(currentTags()).containsExactly("3", "prod");
        assertThat(catalog().keepLimit("shop", "")).isEqualTo(ImageCatalog.KEEP_ALL);
    }

    @Test
    void aTagResolvesToItsLastPushOrToNothingWhateverExpires() {
        Random random = new Random(1);
        Map<String, String> last = new HashMap<>();
        for (int step = 0; step < 300; step++) {
            String tag = "t" + random.nextInt(5);
            String content = "c" + random.nextInt(6);
            build(content, 3, tag);
            last.put(tag, Sha256.PREFIX + Sha256.hex(content));

            ImageCatalog catalog = catalog();
            assertThat(catalog.all())
                    .filteredOn(image -> !catalog.isReplaced(image))
                    .allMatch(image -> image.digest().equals(last.get(image.tag())));
            assertThat(catalog.all().stream().map(PushedImage::digest).distinct())
                    .hasSizeLessThanOrEqualTo(3);
        }
    }

    @Test
    void theEarlierImagesOfARemovedTagStayByDigestWhoeverHasPushedThem() {
        build("first", 9, "prod", "1.0");
        build("second", 9, "prod");
        build("bad", 9, "prod");
        List<PushedImage> named = catalog().entriesToRemove("shop", Sha256.PREFIX + Sha256.hex("bad"));

        write("operator", catalog().untaggedEntries(named.subList(1, 3), named, "operator", () -> ++pushes), named);

        assertThat(currentTags())
                .containsExactly(AuxiliaryImages.untaggedTag(named.get(1).digest()), "1.0");
        assertThat(catalog().all().get(0).content()).isEqualTo(named.get(1).content());
    }

    @Test
    void theDefaultOfAnEarlierReleaseIsReadAsKeepingAllPushes() {
        byte[] stored = Base64.getMimeDecoder().decode("""
                AAAAD2Jhbnlhbi1pbWFnZXMgMQAAAAEAAAAAAAAABwAAAAAAAAPoAAAACHJvbGU9d2ViAAAABHNob3AAAAADMS4yAAAAIKqqqqqq
                qqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqAAAAILu7u7u7u7u7u7u7u7u7u7u7u7u7u7u7u7u7u7u7u7u7AAAAIMzMzMzMzMzM
                zMzMzMzMzMzMzMzMzMzMzMzMzMzMzMzMAAAAAAAAAGMBAAAAAAAAAAoAAAABAAAAAAAAAAU=
                """);
        PushedImage image = new PushedImage(
                new PushedImage.Push(7, "ci", 1000, "role=web"),
                "shop",
                "1.2",
                "sha256:" + "a".repeat(64),
                CONTENT,
                true,
                ImageCatalog.KEEP_ALL);
        assertThat(ImagePage.decode("ci", stored)).isEqualTo(new ImagePage(List.of(image), List.of(5L)));
        assertThat(image.id()).isEqualTo(0x7e250621bbd002a4L);
        assertThat(StoredImages.name("main", "team/shop")).isEqualTo("banyan-image-team_shop-19a8508874d296db");
    }

    @ParameterizedTest
    @CsvSource({"2, 2, 2", "10, 10, 2147483647", "1000, 1000, 2147483647", "2147483647, 1000, 2147483647"})
    void theNumberToKeepIsRecordedSoThatAnEarlierReleaseCanReadAndRewriteIt(int keep, long seen, int rewritten) {
        PushedImage image = new PushedImage(
                new PushedImage.Push(1, "ci", 1, ""), "shop", "1", "sha256:" + "a".repeat(64), CONTENT, false, keep);
        byte[] body = new ImagePage(List.of(image), List.of()).encode();
        byte[] earlier = Arrays.copyOf(body, body.length - Integer.BYTES - (keep == ImageCatalog.KEEP_ALL ? 0 : 1));

        assertThat(ImagePage.decode("ci", body).images()).containsExactly(image);
        assertThat(ByteBuffer.wrap(earlier).getLong(earlier.length - Integer.BYTES - Long.BYTES))
                .isEqualTo(seen);
        assertThat(ImagePage.decode("ci", earlier).images().get(0).keep()).isEqualTo(rewritten);
    }

    @Test
    void noImageExpiresUntilAPushNamesANumberToKeep() {
        for (int build = 0; build < 30; build++) {
            List<PushedImage> added = List.of(new PushedImage(
                    new PushedImage.Push(++pushes, "ci", pushes, ""),
                    "shop",
                    build == 0 ? "1.0" : "latest",
                    Sha256.PREFIX + Sha256.hex("build " + build),
                    CONTENT,
                    false,
                    catalog().keepLimit("shop", "")));
            write("ci", added, catalog().expiredBy(added, List.of(), retention));
        }
        assertThat(catalog().all()).hasSize(30);

        push("ci", "2.0", "", false);
        assertThat(catalog().all()).hasSize(2);
        assertThat(catalog().keepLimit("shop", "")).isEqualTo(2);
    }

    @Test
    void anyNumberOfPushesFromSeveralAuthorsNeedsOneRecordEach() {
        for (int build = 0; build < 600; build++) {
            push("ci-" + build % 3, "v" + build, "", false);
        }
        assertThat(catalog().all()).extracting(PushedImage::tag).containsExactly("v599", "v598");
        assertThat(records)
                .hasSize(3)
                .allSatisfy((id, page) -> assertThat(page.removed()).hasSizeLessThan(3));
    }

    @Test
    @Tag("long")
    void holds1500TagsAndRefusesWhatDoesNotFit() {
        IntFunction<List<PushedImage>> tags = count -> IntStream.range(0, count)
                .mapToObj(index ->
                        image("ci", "team/service-" + index % 200, "0123456789abcdef-" + index, "role=web", false))
                .toList();
        write("ci", tags.apply(1500), List.of());
        assertThatThrownBy(() -> write("ci", tags.apply(500), List.of()))
                .hasMessageContainingAll("no room", "banyan image remove", "--keep");
        assertThat(catalog().all()).hasSize(1500);
    }

    @Test
    void pinnedTagsAndOtherSelectorsDoNotExpire() {
        push("ci", "live", "stage=live", false);
        push("ci", "stable", "stage=test", true);
        PushedImage stable = push("ci", "stable", "stage=test", true);
        List.of("1", "2", "3").forEach(tag -> push("ci", tag, "stage=test", false));
        assertThat(catalog().all())
                .contains(stable)
                .extracting(PushedImage::tag)
                .containsExactly("3", "2", "stable", "live");
    }

    @Test
    void expiryNeverReturnsATagToAnEarlierImage() {
        push("ci", "latest", "", false);
        PushedImage newer = push("ci", "latest", "role=web", false);
        List.of("1", "2", "3").forEach(tag -> push("ci", tag, "role=web", false));
        assertThat(catalog().all()).contains(newer);
    }

    @Test
    void removingTheDigestOfATagEndsTheEarlierRecordsOfTheTag() {
        PushedImage first = push("ci", "latest", "", false);
        PushedImage second = push("ci", "latest", "", false);
        assertThat(catalog().entriesToRemove("shop", first.digest())).containsExactly(first);
        assertThat(catalog().entriesToRemove("shop", second.digest())).containsExactly(second, first);
    }

    @Test
    void aPushFollowsEarlierOnesWhateverItsClockSays() {
        PushedImage earlier = push("ci", "latest", "", false);
        assertThat(catalog().nextPushMillis(0)).isGreaterThan(earlier.push().millis());
    }

    @Test
    void theSameIndexWithOtherPlatformsKeepsTheEarlierOnes() {
        PushedImage first = push("ci", "latest", "", false);
        Function<Content, List<PushedImage>> again = content -> List.of(new PushedImage(
                new PushedImage.Push(9, "ci", 9, ""), "shop", "latest", first.digest(), content, false, 2));

        assertThat(catalog().repeatedBy(again.apply(CONTENT))).containsExactly(first);
        assertThat(catalog()
                        .repeatedBy(again.apply(new Content("d".repeat(64), "e".repeat(64), 99, false, "", List.of()))))
                .isEmpty();
    }
}
