package dev.banyan.overlay.deploy.common;

import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.base.digest.FieldReader;
import dev.banyan.overlay.base.digest.FieldWriter;
import dev.banyan.overlay.deploy.core.Content;
import dev.banyan.overlay.deploy.core.MemberHashes;
import dev.banyan.overlay.deploy.core.Permits;
import dev.banyan.overlay.deploy.core.Position;
import dev.banyan.overlay.deploy.core.Progress;
import dev.banyan.overlay.deploy.core.Report;
import dev.banyan.overlay.deploy.core.SupplyPlan;
import dev.banyan.overlay.deploy.records.DeploymentKey;
import dev.banyan.overlay.deploy.records.FailureOutput;
import dev.banyan.overlay.deploy.records.LedgerCodec;
import dev.banyan.overlay.engine.bulk.transfer.UntrustedText;
import dev.banyan.overlay.files.release.core.VersionId;
import dev.banyan.overlay.files.release.store.StoredImages;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The queries about deployments, and their codecs. Any member can send them, so their content is untrusted. */
public final class DeployMessages {
    /** The maximum number of deployments in one query, so that the response fits into {@code banyan.state.value-limit}. */
    public static final int PROBES_MAX = 8;

    private static final int LIST_MAX = 16;
    private static final int TEXT_CHARS_MAX = 300;

    /**
     * Asks for a member's report on a deployment.
     *
     * @param author the deployer that the member must list in {@code banyan.deploy.from} to accept the deployment
     * @param verify whether the member must verify its files
     * @param scope if the current generation is an abort or a rollback, the selector of the members that it applies to
     * @param position for an unfinished rollout, its progress as the sender knows it
     */
    public record Probe(
            DeploymentKey key,
            String author,
            String selector,
            boolean verify,
            Optional<String> scope,
            Optional<Position> position) {
        public Probe(DeploymentKey key, String author, String selector, boolean verify, Optional<String> scope) {
            this(key, author, selector, verify, scope, Optional.empty());
        }

        public Probe withAuthor(String other) {
            return new Probe(key, other, selector, verify, scope, position);
        }
    }

    public enum Purpose {
        DEPLOYMENT,
        IMAGE,
        /** Only asks which members have the version. It can be a version that was never deployed. */
        LOOKUP
    }

    /**
     * A request for a version, which the root forwards to all members to locate holders and recipients; or a lookup.
     *
     * @param generation for {@link Purpose#DEPLOYMENT}, the ID of the generation that needs the version; otherwise
     *     empty
     */
    public record Want(Purpose purpose, String name, Content content, String generation) {
        /** The dummy generation ID that an image request sends, because an empty ID would denote a lookup. */
        private static final String IMAGE_GENERATION = "image";

        /** Drops the hooks and images from the content, because a holder sends only the version's files. */
        public Want {
            content = content.withoutApplication();
        }

        public static Want ofDeployment(String name, Content content, String generation) {
            return new Want(Purpose.DEPLOYMENT, name, content, generation);
        }

        public static Want ofImage(String name, Content content) {
            return new Want(Purpose.IMAGE, name, content, "");
        }

        public static Want ofLookup(String name, Content content) {
            return new Want(Purpose.LOOKUP, name, content, "");
        }

        String supplyName() {
            return DeployedVersions.supplyName(name, content);
        }

        private String generationOnWire() {
            return purpose == Purpose.IMAGE ? IMAGE_GENERATION : generation;
        }

        private static Want fromWire(String name, Content content, String generation) {
            if (generation.isEmpty()) {
                return ofLookup(name, content);
            }
            return StoredImages.isRepositoryName(name)
                    ? ofImage(name, content)
                    : ofDeployment(name, content, generation);
        }
    }

    /** Tells a holder to send a version. The hashes of the recipients' names are salted with the version ID. */
    record SendRequest(String name, Content content, MemberHashes recipients) {}

    static final TopicCodec<List<Probe>> PROBES = codec(DeployMessages::writeProbes, DeployMessages::readProbes);

    public static final TopicCodec<List<Report>> REPORTS = codec(
            (out, reports) -> out.list(reports, DeployMessages::writeReport),
            in -> in.list(PROBES_MAX, DeployMessages::readReport));

    static final TopicCodec<Want> WANT = codec(
            (out, want) -> {
                LedgerCodec.write(out.text(want.name()), want.content());
                out.text(want.generationOnWire());
            },
            in -> Want.fromWire(LedgerCodec.requireName(in.text()), LedgerCodec.readContent(in), in.text()));

    static final TopicCodec<SupplyPlan.Holding> HOLDING = codec(
            (out, holding) -> out.flag(holding.holds())
                    .flag(holding.sending())
                    .text(holding.demand().need().name())
                    .texts(holding.demand().failedHolders()),
            in -> new SupplyPlan.Holding(
                    in.flag(),
                    in.flag(),
                    new SupplyPlan.Demand(SupplyPlan.Need.valueOf(in.text()), in.texts(LIST_MAX))));

    static final TopicCodec<SendRequest> SEND_REQUEST = codec(
            (out, request) -> {
                LedgerCodec.write(out.text(request.name()), request.content());
                out.bytes(LedgerCodec.encodeMemberHashes(request.recipients()));
            },
            in -> new SendRequest(
                    LedgerCodec.requireName(in.text()), LedgerCodec.readContent(in), LedgerCodec.readMemberHashes(in)));

    static final TopicCodec<Permits.Request> PERMIT_REQUEST = codec(
            (out, request) -> out.text(request.queue())
                    .text(request.member())
                    .text(request.use().name())
                    .number(request.limit())
                    .number(request.maxFailures()),
            in -> new Permits.Request(
                    readShortText(in), readShortText(in), Permits.Use.valueOf(in.text()), (int) in.number(), (int)
                            in.number()));

    static final TopicCodec<Permits.Reply> PERMIT_REPLY = codec(
            (out, reply) -> out.flag(reply.granted()).number(reply.retryNanos()).text(reply.blocker()),
            in -> new Permits.Reply(in.flag(), in.number(), readShortText(in)));

    private DeployMessages() {}

    private static void writeProbes(FieldWriter out, List<Probe> probes) {
        out.list(
                probes,
                (fields, probe) -> fields.text(probe.key().encoded())
                        .text(probe.author())
                        .text(probe.selector())
                        .flag(probe.verify()));
        // The scopes and positions follow the list, where Banyan 0.3.0 expects them.
        probes.forEach(probe -> out.texts(probe.scope().stream().toList()));
        probes.forEach(probe -> out.list(
                probe.position().stream().toList(),
                (fields, position) -> fields.number(position.number())
                        .text(position.id())
                        .number(position.turn().epoch())
                        .text(position.turn().driver())
                        .number(position.turn().step())));
    }

    private static Position readPosition(FieldReader in) {
        return new Position(
                LedgerCodec.readCount(in),
                LedgerCodec.readGenerationId(in),
                new Progress.Turn(LedgerCodec.readCount(in), LedgerCodec.readNodeName(in), LedgerCodec.readCount(in)));
    }

    private static List<Probe> readProbes(FieldReader in) {
        List<Probe> partialProbes = in.list(
                PROBES_MAX,
                one -> new Probe(
                        DeploymentKey.decode(one.text()),
                        one.text(),
                        LedgerCodec.readSelector(one),
                        one.flag(),
                        Optional.empty()));
        List<Optional<String>> scopes = new ArrayList<>();
        partialProbes.forEach(
                _ -> scopes.add(in.list(1, LedgerCodec::readSelector).stream().findFirst()));
        List<Probe> probes = new ArrayList<>();
        for (Probe partial : partialProbes) {
            Optional<Position> position =
                    in.list(1, DeployMessages::readPosition).stream().findFirst();
            probes.add(new Probe(
                    partial.key,
                    partial.author,
                    partial.selector,
                    partial.verify,
                    scopes.get(probes.size()),
                    position));
        }
        return probes;
    }

    private static void writeReport(FieldWriter out, Report report) {
        out.text(report.state().name())
                .text(report.token())
                .text(report.version().isEmpty() ? "" : VersionId.abbreviate(report.version()))
                .text(UntrustedText.abbreviate(report.detail().replaceAll("\\p{Cc}", " "), TEXT_CHARS_MAX))
                .texts(report.output())
                .texts(report.flags().stream().map(Report.Flag::name).toList());
    }

    private static Report readReport(FieldReader in) {
        Report.State state = Report.State.valueOf(in.text());
        String token = readShortText(in);
        String version = readShortText(in);
        String detail = readShortText(in);
        List<String> output = FailureOutput.sanitize(in.texts(LIST_MAX));
        List<String> flags = in.texts(LIST_MAX);
        return new Report(
                state,
                token,
                version,
                detail,
                output,
                Stream.of(Report.Flag.values())
                        .filter(flag -> flags.contains(flag.name()))
                        .collect(Collectors.toSet()));
    }

    private static String readShortText(FieldReader in) {
        return UntrustedText.abbreviate(in.text(), TEXT_CHARS_MAX);
    }

    public static <T> TopicCodec<T> codec(BiConsumer<FieldWriter, T> writer, Function<FieldReader, T> reader) {
        return new TopicCodec<T>() {
            @Override
            public ByteBuffer encode(T value) {
                FieldWriter out = new FieldWriter();
                writer.accept(out, value);
                return ByteBuffer.wrap(out.toBytes());
            }

            @Override
            public T decode(ByteBuffer bytes) throws IOException {
                byte[] copy = new byte[bytes.remaining()];
                bytes.get(copy);
                try {
                    return reader.apply(new FieldReader(copy));
                } catch (IllegalArgumentException e) {
                    throw new IOException(e.getMessage(), e);
                }
            }
        };
    }
}
