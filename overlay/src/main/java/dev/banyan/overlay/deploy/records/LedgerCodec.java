package dev.banyan.overlay.deploy.records;

import dev.banyan.overlay.DeployOptions;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.Selector;
import dev.banyan.overlay.base.digest.FieldReader;
import dev.banyan.overlay.base.digest.FieldWriter;
import dev.banyan.overlay.deploy.core.Application;
import dev.banyan.overlay.deploy.core.Content;
import dev.banyan.overlay.deploy.core.Driver;
import dev.banyan.overlay.deploy.core.Failure;
import dev.banyan.overlay.deploy.core.Generation;
import dev.banyan.overlay.deploy.core.Intent;
import dev.banyan.overlay.deploy.core.Ledger;
import dev.banyan.overlay.deploy.core.MemberHashes;
import dev.banyan.overlay.deploy.core.Migration;
import dev.banyan.overlay.deploy.core.Progress;
import dev.banyan.overlay.deploy.core.Strategy;
import dev.banyan.overlay.deploy.core.Targets;
import dev.banyan.overlay.deploy.core.Waves;
import dev.banyan.overlay.engine.bulk.transfer.DirectoryHeader;
import dev.banyan.overlay.engine.bulk.transfer.HookRun;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.tree.config.Names;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.IntBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.zip.DeflaterInputStream;
import java.util.zip.InflaterInputStream;

/**
 * Encodes and decodes a ledger (a deployment's history of generations) as the body of a durable record: a format tag,
 * then the deflated fields. Decoding throws {@link IllegalArgumentException} for malformed input.
 */
public final class LedgerCodec {
    private static final String FORMAT = "banyan-deployment 1";

    /**
     * The format tag of a record in which versions have hooks or images, or a failure has long output. Earlier releases
     * of Banyan ignore such a record. This keeps them from activating a version without its hooks, and from dropping
     * the hooks when they copy the ledger.
     */
    private static final String APPLICATION_FORMAT = "banyan-deployment 3";

    /** Leaves room in a record for a signature with a chain of RSA certificates. */
    private static final int BODY_BYTES_MAX = 11 * 1024;

    private static final int INFLATED_BYTES_MAX = 512 * 1024;
    private static final int NAMES_MAX = 2048;

    /** The limit of all counters, and of durations in milliseconds. Only a forged record reaches it. */
    private static final long COUNTER_MAX = Intent.NUMBER_MAX;

    private static final Pattern GENERATION_ID_PATTERN = Pattern.compile("[0-9a-f]{16}");

    private static final int TOMBSTONE_BYTES_MAX = 2 * 1024;

    /**
     * The content of a record.
     *
     * @param tombstones the removals of the deployments that previously used this record, the latest first
     */
    public record Entry(String group, DeploymentKey key, Ledger ledger, List<Tombstone> tombstones) {}

    private LedgerCodec() {}

    /** Encodes a ledger. If it is too large, names of targets are dropped first, and then the oldest generations. */
    static byte[] encode(Entry entry) {
        List<Generation> generations = entry.ledger().generations();
        for (int namesLimit = NAMES_MAX, generationCount = generations.size(); generationCount > 0; ) {
            int namesMax = namesLimit;
            List<Generation> kept = generations.stream()
                    .limit(generationCount)
                    .map(one -> one.with(
                            one.progress().with(one.progress().targets().truncated(namesMax))))
                    .toList();
            FieldWriter writer = new FieldWriter()
                    .text(entry.group())
                    .text(entry.key().encoded())
                    .list(kept, (out, one) -> write(write(out, one.intent()), one.progress()));
            LedgerExtension.write(writer, kept, entry.tombstones());
            byte[] fields = writer.toBytes();
            byte[] body = new FieldWriter()
                    .text(formatTagFor(kept))
                    .bytes(deflate(fields))
                    .toBytes();
            if (body.length <= BODY_BYTES_MAX && fields.length <= INFLATED_BYTES_MAX) {
                return body;
            }
            generationCount -= namesLimit == 0 ? 1 : 0;
            namesLimit /= 2;
        }
        throw new OverlayException("the record of " + entry.key() + " exceeds " + BODY_BYTES_MAX
                + " bytes; use fewer shared paths or a smaller batch");
    }

    private static String formatTagFor(List<Generation> generations) {
        boolean needsApplicationFormat = generations.stream()
                .anyMatch(one -> one.intent().hasApplication()
                        || one.progress().failures().stream()
                                .anyMatch(failure -> failure.output().size() > HookRun.LINES_MAX));
        return needsApplicationFormat ? APPLICATION_FORMAT : FORMAT;
    }

    static boolean hasRoomForTombstones(List<Tombstone> tombstones) {
        return tombstones.size() <= Tombstone.COUNT_MAX
                && deflate(LedgerExtension.write(new FieldWriter(), tombstones).toBytes()).length
                        <= TOMBSTONE_BYTES_MAX;
    }

    static Entry decode(byte[] body) {
        return decode(body, INFLATED_BYTES_MAX);
    }

    static Entry decode(byte[] body, int inflatedBytesMax) {
        FieldReader outer = new FieldReader(body);
        if (!List.of(FORMAT, APPLICATION_FORMAT).contains(outer.text())) {
            throw new IllegalArgumentException("its format is unknown; upgrade Banyan");
        }
        FieldReader in = new FieldReader(inflate(outer.bytes(), inflatedBytesMax));
        return LedgerExtension.read(
                in,
                in.text(),
                DeploymentKey.decode(in.text()),
                in.list(Ledger.GENERATIONS_MAX, one -> new Generation(readIntent(one), readProgress(one))));
    }

    /** Validates and returns the name of a deployment. The limit on its length leaves room for the suffixes of temporary files. */
    public static String requireName(String name) {
        TransferHeader.requireFileName(name);
        if (name.getBytes(StandardCharsets.UTF_8).length > 200
                || name.endsWith(".versions")
                || name.endsWith(".shared")) {
            throw new IllegalArgumentException(
                    "the name of a deployment must have at most 200 bytes and not end with .versions or .shared, was '"
                            + name + "'");
        }
        return name;
    }

    private static FieldWriter write(FieldWriter out, Intent intent) {
        Strategy strategy = intent.strategy();
        Strategy.Gate gate = strategy.gate();
        out.number(intent.number())
                .text(intent.id())
                .text(intent.kind().name())
                .text(intent.author())
                .number(intent.createdMillis())
                .text(intent.message())
                .text(intent.selector());
        write(out, intent.desired());
        return out.list(intent.stable().stream().toList(), LedgerCodec::write)
                .text(intent.stableSelector())
                .number(strategy.canary())
                .number(strategy.batch())
                .flag(strategy.percent())
                .number(strategy.interval().toMillis())
                .flag(strategy.manual())
                .flag(strategy.bySite())
                .number(gate.minHealthy().toMillis())
                .number(gate.healthTimeout().toMillis())
                .number(gate.maxFailures())
                .flag(gate.rollsBack())
                .number(gate.minReachable())
                .number(strategy.keepVersions());
    }

    private static Intent readIntent(FieldReader in) {
        return new Intent(
                readCount(in),
                readGenerationId(in),
                Intent.Kind.valueOf(in.text()),
                readNodeName(in),
                in.number(),
                in.text(),
                readSelector(in),
                readContent(in),
                in.list(1, LedgerCodec::readContent).stream().findFirst(),
                readSelector(in),
                new Strategy(
                        readCount(in),
                        readCount(in),
                        in.flag(),
                        readDuration(in),
                        in.flag(),
                        in.flag(),
                        new Strategy.Gate(readDuration(in), readDuration(in), readCount(in), in.flag(), readCount(in)),
                        Math.min(readCount(in), DirectoryHeader.KEEP_VERSIONS_MAX)),
                Optional.empty());
    }

    public static String readGenerationId(FieldReader in) {
        String id = in.text();
        if (!GENERATION_ID_PATTERN.matcher(id).matches()) {
            throw new IllegalArgumentException("the ID of a generation is malformed");
        }
        return id;
    }

    public static String readSelector(FieldReader in) {
        String text = in.text();
        if (!text.isEmpty()) {
            DeployOptions.defaults().withSelector(Selector.parse(text));
        }
        return text;
    }

    public static void write(FieldWriter out, Content content) {
        if (content.hasApplication()) {
            content.application().write(out.text(ApplicationCodec.TAG));
        }
        out.text(content.manifest())
                .text(content.digest())
                .number(content.streamBytes())
                .flag(content.withOwners())
                .text(content.file())
                .texts(content.shared());
    }

    public static Content readContent(FieldReader in) {
        String first = in.text();
        boolean hasApplication = first.equals(ApplicationCodec.TAG);
        Application application = hasApplication ? ApplicationCodec.read(in) : Application.NONE;
        Content content = new Content(
                hasApplication ? in.text() : first,
                in.text(),
                in.number(),
                in.flag(),
                in.text(),
                readSharedPaths(in),
                application);
        DirectoryHeader.requireDigest(content.manifest());
        DirectoryHeader.requireDigest(content.digest());
        if (!content.file().isEmpty()) {
            TransferHeader.requireFileName(content.file());
        }
        return content;
    }

    static List<String> readSharedPaths(FieldReader in) {
        List<String> paths = in.texts(NAMES_MAX);
        if (!DeployOptions.defaults().withShared(paths).shared().equals(paths)) {
            throw new IllegalArgumentException("the shared paths are malformed");
        }
        return paths;
    }

    private static void write(FieldWriter out, Progress progress) {
        Waves waves = progress.waves();
        out.number(progress.turn().epoch())
                .text(progress.turn().driver())
                .number(progress.turn().step())
                .text(progress.phase().name())
                .number(progress.attempt())
                .flag(progress.repairs())
                .number(waves.count())
                .list(waves.sizes(), (fields, size) -> fields.number(size))
                .bytes(encodeMemberHashes(waves.open()))
                .flag(waves.forEveryone())
                .flag(waves.promoted())
                .number(waves.limit())
                .list(
                        List.copyOf(progress.targets().missed().entrySet()),
                        (fields, target) -> fields.text(target.getKey()).number(target.getValue()))
                .number(progress.targets().unnamed())
                .list(
                        progress.failures(),
                        (fields, failure) -> fields.text(failure.member())
                                .number(failure.wave())
                                .text(failure.detail())
                                .texts(failure.output()));
    }

    private static Progress readProgress(FieldReader in) {
        return new Progress(
                new Progress.Turn(readCount(in), readNodeName(in), readCount(in)),
                Progress.Phase.valueOf(in.text()),
                readCount(in),
                in.flag(),
                new Waves(
                        readCount(in),
                        in.list(Waves.SIZES_MAX, LedgerCodec::readCount),
                        readMemberHashes(in),
                        in.flag(),
                        in.flag(),
                        readCount(in)),
                readTargets(in),
                in.list(
                        Driver.FAILURES_MAX + 1,
                        one -> new Failure(one.text(), readCount(one), one.text(), one.texts(FailureOutput.LINES_MAX))),
                Migration.UNSUPPORTED);
    }

    private static Targets readTargets(FieldReader in) {
        SortedMap<String, Integer> missed = new TreeMap<>();
        in.list(NAMES_MAX, one -> Map.entry(one.text(), readCount(one)))
                .forEach(target -> missed.put(target.getKey(), target.getValue()));
        return new Targets(missed, readCount(in));
    }

    public static byte[] encodeMemberHashes(MemberHashes members) {
        ByteBuffer bytes = ByteBuffer.allocate(Integer.BYTES * members.hashes().size());
        members.hashes().forEach(bytes::putInt);
        return bytes.array();
    }

    public static MemberHashes readMemberHashes(FieldReader in) {
        IntBuffer values = ByteBuffer.wrap(in.bytes()).asIntBuffer();
        return new MemberHashes(
                IntStream.range(0, values.limit()).mapToObj(values::get).toList());
    }

    public static String readNodeName(FieldReader in) {
        String name = in.text();
        if (!Names.NODE.matcher(name).matches()) {
            throw new IllegalArgumentException("a node name is malformed");
        }
        return name;
    }

    public static int readCount(FieldReader in) {
        long value = in.number();
        if (value < 0 || value > COUNTER_MAX) {
            throw new IllegalArgumentException("the number " + value + " is out of range");
        }
        return (int) value;
    }

    private static Duration readDuration(FieldReader in) {
        return Duration.ofMillis(readCount(in));
    }

    private static byte[] deflate(byte[] bytes) {
        try (InputStream in = new DeflaterInputStream(new ByteArrayInputStream(bytes))) {
            return in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static byte[] inflate(byte[] bytes, int bytesMax) {
        try (InputStream in = new InflaterInputStream(new ByteArrayInputStream(bytes))) {
            return in.readNBytes(bytesMax);
        } catch (IOException e) {
            throw new IllegalArgumentException("it cannot be decompressed", e);
        }
    }
}
