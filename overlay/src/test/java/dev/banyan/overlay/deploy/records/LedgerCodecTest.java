package dev.banyan.overlay.deploy.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.overlay.DeployOptions;
import dev.banyan.overlay.base.digest.FieldReader;
import dev.banyan.overlay.base.digest.FieldWriter;
import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.deploy.core.Application;
import dev.banyan.overlay.deploy.core.Assignment;
import dev.banyan.overlay.deploy.core.Attribution;
import dev.banyan.overlay.deploy.core.Content;
import dev.banyan.overlay.deploy.core.Failure;
import dev.banyan.overlay.deploy.core.Generation;
import dev.banyan.overlay.deploy.core.Intent;
import dev.banyan.overlay.deploy.core.Ledger;
import dev.banyan.overlay.deploy.core.MemberHashes;
import dev.banyan.overlay.deploy.core.Migration;
import dev.banyan.overlay.deploy.core.Progress;
import dev.banyan.overlay.deploy.core.Sharing;
import dev.banyan.overlay.deploy.core.StableVersions;
import dev.banyan.overlay.deploy.core.Strategy;
import dev.banyan.overlay.deploy.core.Targets;
import dev.banyan.overlay.deploy.core.Waves;
import dev.banyan.tree.Cases;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.zip.DeflaterInputStream;
import java.util.zip.InflaterInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

public class LedgerCodecTest {
    /** A record as format 1 stores it. Later versions must decode these bytes. */
    private static final String STORED = """
            AAAAE2Jhbnlhbi1kZXBsb3ltZW50IDEAAAG0eJxdUs1qFEEQnqxZE/CgmJO3fQAD/d9Vh2AOMSLIKoKCJ+2fquzomJHNqnkEwRfx
            EXwLn8GDID6F3dlZ3UxBUx9ffTXzVXU3TbP7PrTnTckXi/5DyTvNOmq+I66HLNzNk4fPnjx9VdBe/Nh2+bCQO19//FrUpulpezmr
            qv1l39HRZ4oFH+vISTm0aIidQaWAMHgTQxSChVHECWW2ISXHkUjLoEERiGyUBmCq35AaGXUpGgSVswyu9HD2NkjISITWaNQCTQKd
            MiXLxpPVziIZ63xcD3Xjd7M13m7Xn10M+FgoL3IwOYRkpWEtIiWyHiCAD9lHKF7LBN5lkT05LmoTneSYDFvCK5OgdHFvJSUXE0Lg
            QFqEKJGK3+ylqTNkMJyzBW8Zi22LUaNDBuFhbLLG3c0m769aWh6d9V3eGqHGvQHc+r5hDr6s8583AzHZVNSod/L/HjelvXqev5jP
            H88fjdRX8smInNbr/vn29aeXD5bfrrFVedAeWi6bjM4xJ3CsYdt/KbsILiqvmbXhRBLHPx3wtOygPrZ/Rm6vFjRb9P27GYe2ozzo
            9s/72SrEjv4CMN+GYA==
            """;

    private static final Strategy STRATEGY = new Strategy(
            1,
            25,
            true,
            Duration.ofSeconds(3),
            true,
            false,
            new Strategy.Gate(Duration.ofSeconds(5), Duration.ofMinutes(1), 2, true, 50),
            1);

    private static Content content(String seed, String... shared) {
        return new Content(Sha256.hex(seed), Sha256.hex(seed + "!"), 1000, false, "", List.of(shared));
    }

    private static Generation generation(int number, Content content, int targets) {
        List<String> names = IntStream.range(0, targets)
                .mapToObj(index -> "i-" + Sha256.hex("" + index).substring(0, 17))
                .toList();
        SortedMap<String, Integer> missed = new TreeMap<>();
        names.forEach(name -> missed.put(name, missed.size() < 3 ? 1 : 0));
        Intent intent = new Intent(
                number,
                "%016x".formatted(number),
                Intent.Kind.DEPLOY,
                "build-1",
                1_700_000_000_000L,
                "Fix " + number,
                "role=web",
                content,
                Optional.of(content("v" + (number - 1))),
                "role=web,tier=gold",
                STRATEGY,
                Optional.empty());
        Waves waves = new Waves(
                2,
                List.of(1, 5),
                MemberHashes.of(
                        intent.id(), names.stream().limit(MemberHashes.SIZE_MAX).toList()),
                false,
                true,
                5);
        return new Generation(
                intent,
                new Progress(
                        new Progress.Turn(2, "build-2", 7),
                        Progress.Phase.RUNNING,
                        1,
                        false,
                        waves,
                        new Targets(missed, 0),
                        List.of(new Failure("web-1", 2, "the hook failed", List.of("no table"))),
                        Migration.UNSUPPORTED));
    }

    private static LedgerCodec.Entry entry(Ledger ledger) {
        return new LedgerCodec.Entry("main", new DeploymentKey("shop", ""), ledger, List.of());
    }

    public static LedgerCodec.Entry entry(int generations, int targets) {
        return entry(new Ledger(IntStream.rangeClosed(1, generations)
                .mapToObj(number -> generation(number, content("v" + number, "logs"), targets))
                .toList()));
    }

    @Test
    void aStoredRecordOfFormatOneIsReadWhole() {
        assertThat(LedgerCodec.decode(Base64.getMimeDecoder().decode(STORED))).isEqualTo(entry(1, 2));
    }

    @Test
    void rolloutOptionsWithoutAFieldOfTheirOwnAreStoredByName() {
        Generation plain = generation(1, content("v1"), 2);
        Strategy strategy = STRATEGY.withExtension(Strategy.BAKE, 7).withExtension("laterMillis", 9);
        Intent intent = plain.intent()
                .with(strategy, new Intent.Details(Ledger.EMPTY.stable(), "", "role=web", false, Sharing.NONE));
        LedgerCodec.Entry entry = entry(new Ledger(List.of(new Generation(intent, plain.progress()))));

        assertThat(LedgerCodec.decode(LedgerCodec.encode(entry))).isEqualTo(entry);
    }

    private static Content withApplication(String seed, String hook, int imageCount) {
        return content(seed)
                .with(new Application(
                        new TreeMap<>(Map.of("activate", List.of("/bin/sh", "-ec", hook))),
                        IntStream.range(0, imageCount)
                                .mapToObj(index -> new Application.Image(
                                        "team/shop-" + index, "sha256:" + Sha256.hex(seed + index)))
                                .toList()));
    }

    @Test
    void aStoredRecordWithHooksAndImagesIsReadWholeAndKeepsItsVersionId() {
        byte[] stored = Base64.getMimeDecoder().decode("""
                AAAAE2Jhbnlhbi1kZXBsb3ltZW50IDMAAAIreJx1k11qFEEQgDdZYwJBFPPk2x7AJd3T/0JIHhKDIJsQjeCTVndXuaObnbA7Ro8g
                eBGP4C08gw+CeAqrs7u6WbRgqOr6m69qejqdzq0LqMcd1tNhc8l6rTOTou+JmyLZd/vw6PTpyUu2NuP7epT77Fz7/O3HsBRtPK4/
                9krW1qQZ4d4HjGzfgcvLUZ2grZvxdbC03oLU1lfQItvd0mw31uPdaenS7WNitV0cE5y2MGnnRdstwsVuAe0LPh5Ph1AZ+yhhgBzQ
                aieFcU4rF9GhTQoMRJCOz9mGrKROGWLKwnk0ythkdQbyBelARUqVDSZoJKtDVXlu6nSEKAQJXSGlILOBlCxFRCVB+Qq9yLpS3lMZ
                40CqQEFxUAdf5SzBcg1lZ0B65sNgtApKBJ28ShmTIe0YxJqA2lgXZ4vv/uwsSRn7QFROZGBYSEZqUiJiQuO8B+8gu+iZkcmdzSLz
                4MTZOlpJMWkyGK7hfKWY2khMNqbggQCVgCgDMmd2Uhf27DXlbLwzFBjXhKiCDeR5Y/+Cu7/4yg/bGid7b5pRXsIu8mBubH9deHY+
                zfSv13PH+iJSrdSu/71ji9Bmec7OB4Mng+OV7Ov09RXnRrlp39++unqxP/lyw1syd+q+Id5ktJYoeUvKL/Nz2EZvY+UUkdKUUIbV
                l87tDd5B+RH+gNxth9gbNs27HkE9wjzP2xo3vRbiCJdSZ/s5Hzw7Pz09OXt+dNj5n3QXxm9CWbDG
                """);
        Content version = withApplication("v1", "bin/restart", 1);

        assertThat(LedgerCodec.decode(stored)).isEqualTo(entry(new Ledger(List.of(generation(1, version, 2)))));
        assertThat(version.version()).isEqualTo("15b55cc27088e9dbc61cb343fc19b3344302c49b42e8ac0c7c8f73b832c80205");
    }

    @Test
    void onlyARecordWithHooksOrImagesHasATagThatEarlierReleasesIgnore() {
        Ledger hooked = new Ledger(List.of(generation(1, withApplication("v1", "true", 0), 2)));

        assertThat(new FieldReader(LedgerCodec.encode(entry(hooked))).text()).isEqualTo("banyan-deployment 3");
        assertThat(new FieldReader(LedgerCodec.encode(entry(1, 2))).text()).isEqualTo("banyan-deployment 1");
    }

    @Test
    void theRecordStillFitsAfterManyVersionsWithTheLargestHooksAndMostImages() {
        Ledger ledger = Ledger.EMPTY;
        Random random = new Random(1);
        for (int number = 1; number <= 40; number++) {
            byte[] noise = new byte[1480];
            random.nextBytes(noise);
            Generation next = generation(
                    number,
                    withApplication("v" + number, Base64.getEncoder().encodeToString(noise), DeployOptions.IMAGES_MAX),
                    2);
            Progress progress = next.progress();
            ledger = ledger.with(new Generation(
                    next.intent()
                            .with(STRATEGY, new Intent.Details(ledger.stable(), "", "role=web", false, Sharing.NONE)),
                    new Progress(
                            progress.turn(),
                            Progress.Phase.COMPLETE,
                            0,
                            false,
                            progress.waves(),
                            progress.targets(),
                            List.of(),
                            progress.migration())));
        }

        assertThat(LedgerCodec.decode(LedgerCodec.encode(entry(ledger)))
                        .ledger()
                        .stable()
                        .assignments())
                .hasSize(2);
    }

    /** Has every field of format 2, and a generation without them. */
    private static LedgerCodec.Entry extended() {
        Generation plain = generation(2, content("v2", "logs"), 3);
        Progress progress = plain.progress();
        Intent.Details details = new Intent.Details(
                new StableVersions(List.of(new Assignment("role=web", content("v1"), "f1", List.of("zone=a")))),
                "f2",
                "role=web",
                true,
                new Sharing(List.of("logs"), List.of("cache")));
        Generation head = new Generation(
                plain.intent().with(STRATEGY.withExtension(Strategy.BAKE, 300_000), details),
                progress.with(new Migration(Migration.State.RUNNING, "web-1", 1))
                        .with(progress.targets()
                                .withSwitched(
                                        List.of(progress.targets().missed().lastKey()))));
        return new LedgerCodec.Entry(
                "main",
                new DeploymentKey("shop", "live"),
                entry(1, 0).ledger().with(head),
                List.of(new Tombstone(
                        "main",
                        new DeploymentKey("preview", ""),
                        2,
                        "0123456789abcdef",
                        true,
                        "build-1",
                        1,
                        "role=web")));
    }

    @Test
    void aStoredRecordOfFormatTwoIsReadWhole() {
        assertThat(LedgerCodec.decode(Base64.getMimeDecoder().decode("""
                AAAAE2Jhbnlhbi1kZXBsb3ltZW50IDEAAAKjeJzVVUtPFEEQnl1YwGAi0ZO39S6x348DZg+gMTELQTl4sx9V7MSVIYBAPHk08eif
                8V9w8AfohcT4D7zZze7AzmDiwQtW0unqrsd8Vf1VpiiK+beu3CuK4tbhqNp/NC6PIR26xUTyvkKawtLdwvrG1vPNV0lb9O/KcVyl
                RdH5dHY+ykG9J+VpP3stHVRjWDsBn/QBeiJi8MpqAiLwSI3mESTFKJ0kUXsvlOfccEq5IkwpGbgkEATxEq0lOYeUhkGK9SJ6BWi4
                sshdkIyiTaGamCgis4x65Ci5ReliZFFaIQzXFCZFzf2YVld00pofV7uHU33APQambAoAVMIyZsA6LbzzhCARDDBYmgCHoNADcOp4
                QmRIFIwbg/kDA5q+a3kyCmtYjNSpFINRS0dNtABWCm45sSIYHiIEiUKD5EpaEFJp3waZ5W7dyYdHJRys7VbjOFNClvtTZflLfXPv
                42T/+bp+zNrCWrHdq3esTYt5be8Mh8+GT1veF+7d1mUvrdvfzj48sOdfH5/+IoOGZS7DKVclQgCvFGIwCrmZrSGZlTfKM80RucAA
                1DbNUWgugTumJFAFAG1cU72X2pT5eIn1ztEI+qOqetNHV44hTv2W9qr+kfPj2Txtruc0f+d69mpw/SbS6BrXCdMkOhFdGiAqkBOf
                XkdqY5zRLs2jSVhTBVrFNJ2gMHkLryj6IFCCvQBpGE/oJYWgfLDGoQNOnKcWEt6oqcg1RCMwRml0muMEW1rPbRpcQ7Rpg8zyX3C9
                fbqSf6Fgt76/6WS6AIt0CnfhfbUHa27SkfnP34vmUHax8TPoFNfJ2AsujKD5Do0mdqYpl3eGL3a2tja3X26s/6Hx9c9scf8Ajks4
                menrCqGM52KMdT7ViNn/aqIvU1zi/A1VY0zF
                """))).isEqualTo(extended());
        assertThat(LedgerCodec.decode(LedgerCodec.encode(extended()))).isEqualTo(extended());
    }

    @Test
    void aStoredRecordOfFormatThreeIsReadWhole() {
        LedgerCodec.Entry plain = extended();
        Generation head = plain.ledger().head().orElseThrow();
        Generation attributed = new Generation(head.intent().with(new Attribution("ci", "job 7")), head.progress());
        LedgerCodec.Entry entry =
                new LedgerCodec.Entry("main", plain.key(), plain.ledger().with(attributed), plain.tombstones());

        assertThat(LedgerCodec.decode(Base64.getMimeDecoder().decode("""
                AAAAE2Jhbnlhbi1kZXBsb3ltZW50IDEAAAKweJzVVUtPFEEQnl1AMJhI9ORtvUvs9+OA2QNoTMxCUA7e7EcVO7oyBBCIJ48mHv0z
                /gsO/gC9kBj/gTe7d3dgZzDx4AUr6UxN16O/qv4qXRTF/FtX7hVFcfNwWO0/HJXHkH66xUTyd4U0haW9G+sbW882XyZt0b8rR3GV
                FkXn09n5MActPC5Pe9lr6aAawdoJ+KT30RMRg1dWExCBR2o0jyApRukkidp7oTznhlPKFWFKycAlgSCIl2gtyTmkNAxSrBfRK0DD
                lUXugmQUbQrVxEQRmWXUI0fJLUoXI4vSCmG4pjApau7HtLqik9b8qNo9nOp97jEwZVMAoBKWMQPWaeGdJwSJYIDB0gQ4BIUegFPH
                EyJDomDcGMwH9Gk61/JkFNawGKlTKQajlo6aaAGsFNxyYkUwPEQIEoUGyZW0IKTSvg0yy526kw+OSjhY261GcaaELPemyvKXeufu
                x8n356v6MmsLa8V2L++xNi3mtb0zGDwdPGl5j927rc2FtG59O/tw355/fXT6i/QblrkMp1yVCAG8UojBKORmtoZkVt4ozzRH5AID
                UNs0R6G5BO6YkkAVALRxTfWF1KbMxwust4+G0BtW1ZseunIEceq3tFf1jpwfzeZpcz2n+TvXs1eD69eRRle4Tpgm0Yno0gBRgZz4
                dDtSG+OMdmkeTcKaKtAqpukEhclbeEXRB4ES7BikYTyhlxSC8sEahw44cZ5aSHijpiLXEI3AGKXRaY4TbGk9t2lwDdGmDTLLf8H1
                9t+l/AsFu/X+dSfTGCzSKdwb76s9WHOTjsx//l40h7KLjcegU1wl40JwYQjNe2g0sTNNubwzeL6ztbW5/WJj/Q+Nrx+zxf0DOC7h
                ZKavK4Qynosx1vlUI2b/y4m+SDHb+3HROT6UGdDryvd0fdxvwzFPLQ==
                """))).isEqualTo(entry);
        assertThat(LedgerCodec.decode(LedgerCodec.encode(entry))).isEqualTo(entry);
        // A deployer of 0.2.0 rewrites the generation without the attribution.
        assertThat(entry.ledger().merge(plain.ledger()).head()).contains(attributed);
        assertThat(plain.ledger().merge(entry.ledger()).head()).contains(attributed);
    }

    @Test
    void aFullHistorySurvivesEncoding() {
        assertThat(LedgerCodec.decode(LedgerCodec.encode(entry(20, 100)))).isEqualTo(entry(20, 100));
    }

    @Test
    @Tag("long")
    void aLargeFleetKeepsItsWaveItsCountItsOfflineNamesAndItsHistory() {
        Ledger ledger = entry(20, 10_000).ledger();
        Ledger read = LedgerCodec.decode(LedgerCodec.encode(entry(ledger))).ledger();
        Progress progress = read.head().orElseThrow().progress();
        assertThat(read.generations()).hasSize(20);
        assertThat(progress.waves())
                .isEqualTo(ledger.head().orElseThrow().progress().waves());
        assertThat(progress.targets().knownCount()).isEqualTo(10_000);
        assertThat(progress.targets().missed().values())
                .filteredOn(missed -> missed == 1)
                .hasSize(3);
    }

    @ParameterizedTest
    @ValueSource(strings = {"../etc", "/etc", "a/../../b", ""})
    void aSharedPathOutsideTheVersionIsRejected(String path) {
        byte[] body = LedgerCodec.encode(entry(new Ledger(List.of(generation(1, content("v", path), 1)))));
        assertThatThrownBy(() -> LedgerCodec.decode(body)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    @Tag("long")
    void damagedFieldsAreDecodedOrRejectedButCauseNoOtherFailure() throws IOException {
        FieldReader outer = new FieldReader(LedgerCodec.encode(extended()));
        String format = outer.text();
        byte[] fields = new InflaterInputStream(new ByteArrayInputStream(outer.bytes())).readAllBytes();
        Random random = new Random(1);
        int rejected = 0;
        for (int round = 0; round < Cases.damagedMessages() / 10; round++) {
            byte[] damaged = fields.clone();
            damaged[random.nextInt(damaged.length)] = (byte) random.nextInt();
            try {
                LedgerCodec.decode(new FieldWriter()
                        .text(format)
                        .bytes(new DeflaterInputStream(new ByteArrayInputStream(damaged)).readAllBytes())
                        .toBytes());
            } catch (IllegalArgumentException e) {
                rejected++;
            }
        }
        assertThat(rejected).isPositive();
    }
}
