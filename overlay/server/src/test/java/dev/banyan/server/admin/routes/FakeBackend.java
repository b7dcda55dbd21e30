package dev.banyan.server.admin.routes;

import dev.banyan.overlay.AckRequirement;
import dev.banyan.overlay.Delivery;
import dev.banyan.overlay.DirectoryOptions;
import dev.banyan.overlay.FetchOptions;
import dev.banyan.overlay.FetchedContent;
import dev.banyan.overlay.GatheredAnswers;
import dev.banyan.overlay.ListenOptions;
import dev.banyan.overlay.MemberInfo;
import dev.banyan.overlay.NodeLimits;
import dev.banyan.overlay.NodeRole;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.Publisher;
import dev.banyan.overlay.PublisherId;
import dev.banyan.overlay.PublisherOptions;
import dev.banyan.overlay.PurgeResult;
import dev.banyan.overlay.Questions;
import dev.banyan.overlay.Receipt;
import dev.banyan.overlay.ReleaseVersion;
import dev.banyan.overlay.RoundTrip;
import dev.banyan.overlay.Selector;
import dev.banyan.overlay.SendOptions;
import dev.banyan.overlay.StateTable;
import dev.banyan.overlay.Subscription;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.TopicDelivery;
import dev.banyan.overlay.TopicStats;
import dev.banyan.overlay.TransferTraffic;
import dev.banyan.overlay.base.storage.DurableBackup;
import dev.banyan.overlay.base.storage.PruneReport;
import dev.banyan.overlay.base.storage.StorageKind;
import dev.banyan.overlay.deploy.ClientDeployments;
import dev.banyan.overlay.engine.state.QueryService;
import dev.banyan.overlay.engine.state.QuerySignatures;
import dev.banyan.overlay.engine.state.Tables;
import dev.banyan.overlay.engine.state.core.Entry;
import dev.banyan.overlay.engine.state.core.StateMessage;
import dev.banyan.overlay.engine.state.core.Value;
import dev.banyan.overlay.files.fetch.Preloads;
import dev.banyan.overlay.files.fetch.cache.Pins;
import dev.banyan.overlay.group.status.Bottleneck;
import dev.banyan.overlay.group.status.DurableReport;
import dev.banyan.overlay.group.status.DurableStatus;
import dev.banyan.overlay.group.status.NodeStatus;
import dev.banyan.overlay.net.security.MessageSignatures;
import dev.banyan.overlay.topic.TopicSettings;
import dev.banyan.server.admin.backend.AdminBackend;
import dev.banyan.server.admin.backend.StorageBackend;
import dev.banyan.server.admin.backend.TopicBackend;
import dev.banyan.server.admin.backend.TransferBackend;
import dev.banyan.server.admin.image.NodeImages;
import dev.banyan.server.admin.json.BottleneckReport;
import dev.banyan.server.admin.json.Health;
import dev.banyan.server.admin.json.JournalEntry;
import dev.banyan.server.admin.json.MemberLine;
import dev.banyan.server.admin.json.PinReport;
import dev.banyan.server.admin.json.Reachability;
import dev.banyan.server.admin.json.ReloadReport;
import dev.banyan.server.admin.json.RevocationLine;
import dev.banyan.server.admin.json.RevocationReport;
import dev.banyan.server.admin.json.SendReport;
import dev.banyan.server.admin.json.StorageReport;
import dev.banyan.server.admin.json.TopicReport;
import dev.banyan.server.admin.json.TransferLinks;
import dev.banyan.server.admin.json.TransferMembers;
import dev.banyan.server.admin.json.TransferReport;
import dev.banyan.server.admin.json.TreeReport;
import dev.banyan.server.admin.json.WhyReport;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/** A node that answers what it is told to, and remembers what it was asked. */
@SuppressWarnings("NullAway") // there is no node, so every method that a test reaches is overridden
final class FakeBackend extends AdminBackend {
    static final String ID = "node-1/1700000000000/3";
    private volatile long crossSiteLimit;

    static final SendReport SENT = new SendReport(
            ID,
            "app.tar",
            1000,
            4,
            2,
            1,
            2500,
            4000,
            1.5,
            false,
            null,
            List.of(new SendReport.Unfinished("node-3", 500)),
            List.of(new SendReport.Missing("node-4", "FAILED", "the disk is full")),
            List.of(),
            null,
            null,
            null,
            null,
            null);
    static final TransferReport TRANSFER = new TransferReport(
            ID,
            "node-1",
            "app.tar",
            1000,
            500,
            100,
            "RECEIVING",
            400,
            0,
            0,
            300,
            0,
            2,
            12.5,
            "",
            null,
            null,
            false,
            false,
            false,
            null,
            null,
            null);
    static final TransferMembers MEMBERS = new TransferMembers(
            TRANSFER, List.of(new TransferMembers.Member("node-3", "RECEIVING", 500, "", null)), null, null);
    static final JournalEntry ENTRY = new JournalEntry(
            "2024-01-01T12:00:01.123Z",
            "PARENT_CHANGED",
            "node-2",
            "node-4",
            "PARENT_LOST",
            "link reset",
            0.4,
            0.9,
            312.0,
            null);
    static final TreeReport TREE = new TreeReport(
            "main",
            "node-1",
            List.of(new TreeReport.Node(
                    "node-1",
                    null,
                    List.of("node-2"),
                    0,
                    0,
                    true,
                    0.25,
                    4,
                    List.of(new TreeReport.Link("node-2", "CHILD", 0.4, 10, 20)),
                    "core",
                    null,
                    null)),
            List.of("node-5"),
            List.of());
    static final NodeStatus STATUS = new NodeStatus(
            "node-1",
            "banyan",
            "main",
            4711,
            1_700_000_000_000L,
            "127.0.0.1:7351",
            "127.0.0.1:7361",
            12.5,
            new NodeStatus.Pauses(0, 0),
            new NodeStatus.Membership(
                    "MEMBER",
                    "",
                    List.of("127.0.0.1:7351"),
                    List.of(new NodeStatus.Member("node-1", "127.0.0.1:7351", "Up", true, null))),
            new NodeStatus.Place("node-1", null, true, 0, 0, null, 4, List.of("node-2"), 3),
            new NodeStatus.Traffic(10, 20, 30, 0, 0, 0, new TreeMap<>(Map.of("SILENT", 2L)), 0, 4, 5),
            new TopicStats(1, 2, 1, 1, 65_536, 1 << 27, 3, 0, 0, 0, 0, 0),
            List.of(new NodeStatus.Slow("prices", "node-3", "DEMOTE", 3)),
            1,
            2,
            new NodeStatus.TransferEnds(
                    new TreeMap<>(Map.of("COMPLETE", 4L, "FAILED", 0L)), new TreeMap<>(Map.of("FAILED", 1L))),
            new NodeStatus.Fetched(100, 2000, 30_000),
            new NodeStatus.Progress(
                    500, 3, 1.5, 900, 40, 1, Map.of("compression", 300L), Map.of("no previous version", 1L)),
            new NodeStatus.Resources(
                    List.of(new NodeStatus.Disk("received", "/srv/received", 70, 100, 5L)),
                    2,
                    300,
                    1000,
                    6,
                    0.75,
                    new TreeMap<>(Map.of("node", 1_800_000_000L, "authority", 1_900_000_000L)),
                    new TreeMap<>(Map.of("node", 1_700_000_000L, "authority", 1_600_000_000L)),
                    new TreeMap<>(Map.of("version", 30L))),
            new NodeStatus.Certificate("CN=node-1", "2027-01-01T12:00:00Z", 12, true, null, "1f", null, 0, null),
            "core",
            new TreeMap<>(Map.of("core", 1, "edge", 3)),
            new NodeStatus.SiteStatus("eu", 0, 700, 300),
            List.of(new NodeStatus.Deployment("shop", 3, "CURRENT", "3f2a", false, false, "", false)),
            List.of("node-4"),
            new DurableStatus(new DurableStatus.Store("", 2, ""), Map.of("billing", 7L)),
            new NodeStatus.Signatures(
                    false,
                    new TreeMap<>(Map.of("state", 2L)),
                    List.of("node-4"),
                    List.of("orders.>"),
                    List.of("build-1"),
                    List.of("config.>")));
    static final ReloadReport RELOADED = new ReloadReport(
            List.of(new ReloadReport.Change("banyan.link.up-limit", "0", "40mbit")),
            List.of(new ReloadReport.Change("banyan.tree.fan-out", "4", "6")),
            STATUS.certificate());

    /** How long an upload accepts no content. */
    Duration backPressure = Duration.ZERO;

    NodeLimits limits = new NodeLimits(1, 2, 3);

    static final PublisherId PUBLISHER = new PublisherId("node-1", 7, 2);
    static final int MESSAGE_BYTES_MAX = 1000;

    volatile Source<Delivery<byte[]>, NotUsed> deliveries = Source.empty();
    final CompletableFuture<Done> subscriptionEnded = new CompletableFuture<>();
    volatile CompletionStage<Done> ready = new CompletableFuture<>();
    final List<String> calls = new CopyOnWriteArrayList<>();
    volatile Supplier<CompletionStage<NodeStatus>> status = () -> CompletableFuture.completedFuture(STATUS);
    volatile Supplier<SendReport> send = () -> SENT;
    volatile Supplier<CompletionStage<FetchedContent>> fetch =
            () -> CompletableFuture.failedStage(new OverlayException("nothing is fetched here"));
    volatile Supplier<CompletionStage<SendReport>> preload = () -> CompletableFuture.completedFuture(SENT);
    volatile Health health = new Health(true, List.of());

    private final QueryService questions =
            new QueryService(100, new Alone(), new QuerySignatures(MessageSignatures.none(), "", ""));
    private long valuesWritten;
    /** What is written is there at once. */
    final Tables tables = new Tables("g", 100, this::written);

    FakeBackend() {
        super(null, null, null, null, null);
    }

    private CompletionStage<Done> written(String table, Optional<Value> value) {
        known().changed(new Entry("a", table, 1, ++valuesWritten, 1_700_000_000_123L, value), true);
        return CompletableFuture.completedFuture(Done.getInstance());
    }

    private Tables known() {
        return tables;
    }

    @Override
    public CompletionStage<NodeStatus> status() {
        calls.add("status");
        return status.get();
    }

    @Override
    public CompletionStage<TreeReport> tree() {
        calls.add("tree");
        return CompletableFuture.completedFuture(TREE);
    }

    @Override
    public Optional<CompletionStage<WhyReport>> explainParent(String member) {
        calls.add("why " + member);
        return member.equals("node-4")
                ? Optional.of(CompletableFuture.completedFuture(new WhyReport(member, ENTRY, new TreeMap<>())))
                : Optional.empty();
    }

    private static String receivers(SendOptions options) {
        return options.receivers().isEmpty() ? "" : " to " + options.receivers();
    }

    @Override
    public NodeLimits limits() {
        return limits;
    }

    @Override
    public NodeLimits limits(UnaryOperator<NodeLimits> change) {
        limits = change.apply(limits);
        calls.add("limits");
        return limits;
    }

    @Override
    public List<JournalEntry> journal(int limit) {
        calls.add("journal " + limit);
        return List.of(ENTRY);
    }

    @Override
    public CompletionStage<?> whenLeft() {
        return new CompletableFuture<>();
    }

    @Override
    public CompletionStage<List<MemberLine>> members() {
        return CompletableFuture.completedFuture(List.of(MemberLine.of(
                new MemberInfo("a", "10.0.0.7:7350", Instant.EPOCH, new TreeMap<>(Map.of("role", "web"))),
                Instant.now(),
                new RoundTrip(Duration.ofMillis(12), true),
                true,
                NodeRole.EDGE,
                null,
                "0.2.0",
                new Reachability(Reachability.DIRECT, null, false, null))));
    }

    @Override
    public List<String> tables() {
        return tables.names();
    }

    @Override
    public StateTable<byte[]> stateTable(String table) {
        return tables.table(table, TopicCodec.bytes());
    }

    @Override
    public Questions<byte[], byte[]> questions(String topic) {
        return questions.questions(topic, TopicCodec.bytes(), TopicCodec.bytes());
    }

    /** A group of this node alone. */
    private final class Alone implements QueryService.Group {
        @Override
        public void ask(StateMessage.Asked question, Collection<String> members) {
            questions.queryReceived(question);
        }

        @Override
        public void sendFailure(long id, String reason) {
            questions.responsesReceived(
                    id, List.of(new StateMessage.Answer("a", Optional.empty(), Optional.of(reason))), true);
        }

        @Override
        public void sendResponse(long id, Optional<Value> answer) {
            questions.responsesReceived(id, List.of(new StateMessage.Answer("a", answer, Optional.empty())), true);
        }

        @Override
        public List<String> members() {
            return List.of("a", "b");
        }

        @Override
        public List<String> resolveNames(List<String> namesAndLabels) {
            return namesAndLabels;
        }

        @Override
        public Executor callbackExecutor() {
            return Runnable::run;
        }
    }

    private static void requireTopic(String topic) {
        if (topic.isBlank()) {
            throw new OverlayException("'" + topic + "' is no name of a topic");
        }
    }

    @Override
    public CompletionStage<Health> health() {
        calls.add("health");
        return CompletableFuture.completedFuture(health);
    }

    @Override
    public CompletionStage<Health> liveness() {
        return CompletableFuture.completedFuture(new Health(true, List.of()));
    }

    @Override
    public CompletionStage<ReloadReport> reload() {
        calls.add("reload");
        return CompletableFuture.completedFuture(RELOADED);
    }

    @Override
    public List<RevocationLine> revocations() {
        return List.of();
    }

    @Override
    public CompletionStage<RevocationReport> revoke(String record) {
        return CompletableFuture.completedStage(
                new RevocationReport("node-2", "2026-01-01T00:00:00Z", true, 0, List.of(), List.of(), List.of()));
    }

    @Override
    public void leave() {
        calls.add("leave");
    }

    @Override
    public long crossSiteLimit() {
        return crossSiteLimit;
    }

    @Override
    public void crossSiteLimit(long bitsPerSecond) {
        crossSiteLimit = bitsPerSecond;
    }

    @Override
    public TransferBackend transfers() {
        return new TransferBackend(null, null) {
            @Override
            public List<TransferReport> reports() {
                calls.add("transfers");
                return List.of(TRANSFER);
            }

            @Override
            public Optional<TransferMembers> recipientProgress(String id) {
                calls.add("members " + id);
                return id.equals(ID) ? Optional.of(MEMBERS) : Optional.empty();
            }

            @Override
            public CompletionStage<FetchedContent> fetch(URI uri, FetchOptions options, Optional<Path> output) {
                calls.add("fetch " + uri + " " + options);
                return fetch.get();
            }

            @Override
            public CompletionStage<SendReport> preload(URI uri, FetchOptions options, SendOptions to, int members) {
                calls.add("preload " + uri + " " + options.headers() + receivers(to) + " members " + members);
                return preload.get();
            }

            @Override
            public CompletionStage<?> whenEnded(String id, Duration wait) {
                if (!wait.isZero()) {
                    calls.add("wait " + wait.toSeconds());
                }
                return CompletableFuture.completedStage(id);
            }

            @Override
            public Optional<SendReport> sendReport(String id) {
                calls.add("sent " + id);
                return id.equals(ID) ? Optional.of(SENT) : Optional.empty();
            }

            @Override
            public SendReport send(Path file, Optional<String> name, SendOptions options) {
                calls.add("send " + file + name.map(other -> " as " + other).orElse("")
                        + (options.limitBitsPerSecond() == 0 ? "" : " at " + options.limitBitsPerSecond())
                        + receivers(options)
                        + (options.directory().equals(DirectoryOptions.defaults()) ? "" : " " + options.directory()));
                return send.get();
            }

            @Override
            public Flow<ByteString, SendReport, NotUsed> send(String fileName, SendOptions options) {
                return Flow.<ByteString>create()
                        .initialDelay(backPressure)
                        .fold(ByteString.emptyByteString(), ByteString::concat)
                        .mapError(Throwable.class, failure -> {
                            calls.add("nothing as " + fileName);
                            return failure;
                        })
                        .map(content -> {
                            calls.add("send " + content.utf8String() + " as " + fileName + " at "
                                    + options.limitBitsPerSecond() + receivers(options));
                            return send.get();
                        });
            }

            @Override
            public CompletionStage<GatheredAnswers<List<ReleaseVersion>>> releases(Optional<String> directory) {
                calls.add("releases" + directory.map(name -> " of " + name).orElse(""));
                ReleaseVersion version = new ReleaseVersion(
                        "app", "0123456789abcdef".repeat(4), true, "", ID, "node-1", 1000, 3, false, Instant.EPOCH);
                return CompletableFuture.completedFuture(new GatheredAnswers<>(
                        new TreeMap<>(Map.of("node-2", List.of(version))), List.of(), List.of("node-3")));
            }

            @Override
            public CompletionStage<SendReport> rollback(
                    String directory, Optional<String> version, SendOptions options) {
                calls.add("rollback " + directory
                        + version.map(digits -> " to " + digits).orElse("") + receivers(options));
                return CompletableFuture.completedFuture(SENT);
            }

            @Override
            public Optional<SendReport> limitRate(String id, long bitsPerSecond) {
                calls.add("limit " + id + " to " + bitsPerSecond);
                return id.equals(ID) ? Optional.of(SENT) : Optional.empty();
            }

            @Override
            public Optional<SendReport> cancel(String id) {
                calls.add("cancel " + id);
                return id.equals(ID) ? Optional.of(SENT) : Optional.empty();
            }

            @Override
            public CompletionStage<BottleneckReport> bottleneck(String id) {
                return CompletableFuture.completedFuture(BottleneckReport.of(
                        Optional.of(new Bottleneck("node-3", Bottleneck.Cause.LINK, "node-1", "node-3", ""))));
            }

            @Override
            public CompletionStage<TransferLinks> links(String id) {
                TransferTraffic traffic = new TransferTraffic(
                        List.of(new TransferTraffic.Link("node-1", "node-3", 500, true)), List.of());
                return CompletableFuture.completedFuture(TransferLinks.of(traffic, Map.of("node-3", "us")));
            }
        };
    }

    @Override
    public TopicBackend topics() {
        return new TopicBackend(null, null) {
            @Override
            public Source<Delivery<byte[]>, Subscription> subscribe(String topic, ListenOptions options) {
                requireTopic(topic);
                calls.add("subscribe " + topic + " " + options.basic());
                return deliveries.mapMaterializedValue(_ -> new Subscription() {
                    @Override
                    public CompletionStage<Done> ended() {
                        return subscriptionEnded;
                    }

                    @Override
                    public CompletionStage<Done> ready() {
                        return ready;
                    }

                    @Override
                    public void cancel() {}
                });
            }

            @Override
            public Source<TopicDelivery<byte[]>, Subscription> subscribeMatching(
                    String pattern, ListenOptions options) {
                return subscribe(pattern, options).map(delivery -> new TopicDelivery<>(pattern, delivery));
            }

            @Override
            public String nodeName() {
                return "a";
            }

            @Override
            public Duration topicRetention() {
                return Duration.ofMinutes(5);
            }

            @Override
            public Instant lastTopicInterruption() {
                return Instant.EPOCH;
            }

            @Override
            public Publisher<byte[]> publisher(String topic, PublisherOptions options, AckRequirement requirement) {
                throw new OverlayException("the group was left");
            }

            @Override
            public boolean mayPublish(String topic) {
                return !topic.equals("restricted");
            }

            @Override
            public TopicSettings topicSettings() {
                throw new OverlayException("the group was left");
            }

            @Override
            public Flow<byte[], Receipt, NotUsed> publish(
                    String topic, PublisherOptions options, AckRequirement requirement) {
                requireTopic(topic);
                calls.add("publish " + topic + " " + options.ack());
                AtomicLong number = new AtomicLong();
                return Flow.<byte[]>create().map(value -> {
                    calls.add("value " + new String(value, StandardCharsets.UTF_8));
                    if (value.length == 0) {
                        throw new OverlayException("the group was left");
                    }
                    return new Receipt(topic, PUBLISHER, number.incrementAndGet(), options.ack(), 3, List.of(), false);
                });
            }

            @Override
            public CompletionStage<DurableReport> durableTopics() {
                return CompletableFuture.completedFuture(new DurableReport(List.of(), List.of(), List.of(), List.of()));
            }

            @Override
            public CompletionStage<PurgeResult> purge(String topic, boolean pattern) {
                return CompletableFuture.completedFuture(
                        new PurgeResult(topic, "a", Instant.EPOCH, true, List.of("a"), Map.of("b", "it is offline")));
            }

            @Override
            public CompletionStage<List<PurgeResult>> purges() {
                return purge("orders.>", true).thenApply(List::of);
            }

            @Override
            public void measureLags() {}

            @Override
            public CompletionStage<DurableBackup> backUpStore(Path file) {
                return CompletableFuture.completedFuture(new DurableBackup(file.toString(), 3, 65_536));
            }

            @Override
            public CompletionStage<Boolean> deleteDurableName(String name) {
                return CompletableFuture.completedFuture(true);
            }

            @Override
            public CompletionStage<List<TopicReport>> list() {
                return CompletableFuture.completedFuture(List.of(new TopicReport("news", 1, 3, 12, 400, true)));
            }

            @Override
            public int messageBytesMax() {
                return MESSAGE_BYTES_MAX;
            }
        };
    }

    /** Refuses every command, as a node without that deployment does. */
    @Override
    public ClientDeployments deployments() {
        return (ClientDeployments) Proxy.newProxyInstance(
                ClientDeployments.class.getClassLoader(),
                new Class<?>[] {ClientDeployments.class},
                (proxy, method, arguments) -> {
                    throw new OverlayException("there is no such deployment");
                });
    }

    @Override
    public NodeImages images() {
        throw new OverlayException("there is no such image");
    }

    @Override
    public StorageBackend storage() {
        return new StorageBackend(null, null) {
            @Override
            public CompletionStage<StorageReport> localUsage() {
                return CompletableFuture.completedStage(new StorageReport(new TreeMap<>(), List.of(), List.of()));
            }

            @Override
            public CompletionStage<PruneReport> prune(Set<StorageKind> kinds, boolean dryRun) {
                return CompletableFuture.completedStage(new PruneReport(true, 0, 0, List.of(), List.of()));
            }

            @Override
            public CompletionStage<PinReport.Added> pin(Pins.Pin pin, List<Preloads.Item> files, List<String> to) {
                return CompletableFuture.completedStage(new PinReport.Added(new TreeMap<>(), 0, List.of(), List.of()));
            }

            @Override
            public CompletionStage<PinReport.Removed> unpin(String name, List<String> to) {
                return CompletableFuture.completedStage(new PinReport.Removed(List.of(), List.of(), List.of()));
            }

            @Override
            public CompletionStage<PinReport.Listed> pins(String prefix) {
                return CompletableFuture.completedStage(new PinReport.Listed(new TreeMap<>(), List.of(), List.of()));
            }

            @Override
            public CompletionStage<StorageReport> memberUsage(Optional<Selector> selector) {
                return localUsage();
            }
        };
    }
}
