package dev.banyan.bench.chaos.cluster;

import dev.banyan.bench.chaos.history.Operation.Published;
import dev.banyan.bench.chaos.history.Recorder;
import dev.banyan.bench.harness.BenchException;
import dev.banyan.bench.harness.JsonTrees;
import dev.banyan.bench.harness.LogExcerpt;
import dev.banyan.bench.harness.Parallel;
import dev.banyan.bench.harness.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The nodes of a chaos run, set up with {@code banyan init} and {@code banyan join}. The permanent nodes alternate
 * between two sites, and the first ones are core nodes. The last ones form a third site behind NAT if the run allows
 * it. A <em>guest</em> is a temporary extra node. All protocol timeouts keep their defaults. Thread-safe.
 */
public final class Cluster {
    /** The topic that no node stores. */
    public static final String PLAIN_TOPIC = "news";

    /** The topic that the {@link #writers} store. */
    public static final String DURABLE_TOPIC = "orders";

    /** Selects the permanent nodes. */
    public static final String ALL = "role=app";

    /** Two selectors, each of which matches half of the permanent nodes. */
    public static final List<String> STAGES = List.of("stage=test", "stage=live");

    /** The limit of each node's cache, and of its copies of sent files. It is small, so that a long run reaches it. */
    public static final long CACHE_BYTES = 32 << 20;

    /** A run with clock faults mounts a private tmpfs on this directory. */
    public static final String SHARED_MEMORY = "/dev/shm";

    /** The public address of the site behind NAT. It is on the hosts' subnet, so that the other hosts have a route to it. */
    public static final String PUBLIC_ADDRESS = "10.213.254.1";

    private static final Duration SETUP_TIMEOUT = Duration.ofMinutes(3);

    /** The {@code max-clock-skew} of restricted topics. Two clocks can each jump an hour, in opposite directions. */
    private static final String CLOCK_SKEW = "3h";

    private static final int NODES_FOR_THREE_CORES = 6;
    private static final int NODES_FOR_THREE_BEHIND_NAT = 8;

    /** By default, a node's tables of ended streams and transfers grow for hours, which would look like a leak. */
    private static final List<String> SMALL_TABLE_SETTINGS = List.of(
            "banyan.live.tombstone-limit = 1000", "banyan.bulk.max-ended = 128", "banyan.bulk.resume-keep = 10m");

    private final List<String> topicRules = new ArrayList<>();
    private final Testbed testbed;
    private final boolean smallTables;
    private final Path directory;
    private final Node.Environment environment;
    private final HookScript hooks;
    private final List<Node> nodes = new ArrayList<>();
    private final List<Node> natNodes;
    private volatile Build build;
    private volatile Optional<Node> guest = Optional.empty();

    /**
     * Creates the permanent nodes and their disks, without starting the nodes.
     *
     * @param smallTables whether to shrink the tables of ended streams and transfers, so that they fill in 20 minutes
     */
    public Cluster(Testbed testbed, Build build, boolean smallTables, Path directory, Recorder recorder)
            throws IOException {
        this.smallTables = smallTables;
        this.testbed = testbed;
        this.build = build;
        this.directory = directory;
        environment = new Node.Environment(
                Files.createDirectories(directory.resolve("logs")),
                Files.createDirectories(directory.resolve("scratch")),
                recorder,
                testbed.clockLibrary());
        hooks = new HookScript(
                environment.scratch().resolve("hook"), environment.logs().resolve("steps.hooks"));
        if (testbed.isolated() && testbed.clockLibrary() != null) {
            // Use a private tmpfs, because libfaketime leaves its shared memory behind when a process is killed.
            Shell.run("mount", "-t", "tmpfs", "tmpfs", SHARED_MEMORY);
        }
        for (int i = 0; i < testbed.hosts().size() - 1; i++) {
            nodes.add(createNode("node-" + (i + 1), testbed.hosts().get(i), testbed.disks()));
        }
        int natNodeCount = whyNoNat(testbed).isPresent() ? 0 : nodes.size() < NODES_FOR_THREE_BEHIND_NAT ? 2 : 3;
        natNodes = List.copyOf(nodes.subList(nodes.size() - natNodeCount, nodes.size()));
    }

    /** Returns why a run has no site behind NAT; empty if it has one. */
    public static Optional<String> whyNoNat(Testbed testbed) {
        return testbed.isolated()
                ? Optional.empty()
                : Optional.of("the nodes run on loopback; it requires root and a network, disk or clock fault");
    }

    /** Returns the edge nodes that are behind NAT throughout the run; empty if {@link #whyNoNat} gives a reason. */
    public List<Node> natNodes() {
        return natNodes;
    }

    private Node createNode(String name, Host host, boolean hasOwnFileSystem) throws IOException {
        return new Node(
                name, host, new Disk(directory.resolve("nodes").resolve(name), hasOwnFileSystem), build, environment);
    }

    /** Returns the permanent nodes. */
    public List<Node> nodes() {
        return List.copyOf(nodes);
    }

    public List<Node> nodesAndGuest() {
        return Stream.concat(nodes.stream(), guest.stream()).toList();
    }

    public List<Host> hosts() {
        return testbed.hosts();
    }

    /** Returns the node that runs {@code init} and issues the join tokens. */
    public Node issuer() {
        return nodes.get(0);
    }

    /** Returns the nodes that send files, deploy, push images, and store the durable topics: two core nodes and an edge node. */
    public List<Node> writers() {
        return List.of(nodes.get(0), nodes.get(1), nodes.getLast());
    }

    /** Returns the names of the permanent nodes that {@link #ALL} or one of the {@link #STAGES} selects. */
    public List<String> selectedBy(String selector) {
        return nodes.stream()
                .filter(node -> selector.equals(ALL) || selector.equals(stage(node)))
                .map(Node::name)
                .toList();
    }

    /** Returns a directory that no fault affects. */
    public Path scratch() {
        return environment.scratch();
    }

    /** Returns the log of all nodes' hook and after-healthy runs, with lines {@code NODE PROGRAM ROLLBACK LABEL}. */
    public Path stepLog() {
        return hooks.stepLog();
    }

    /** Returns whether {@link Node#setClockOffset} has an effect. */
    public boolean hasOwnClocks() {
        return testbed.clockLibrary() != null;
    }

    public String clientAddress() {
        return testbed.clientAddress();
    }

    /** Returns the site, 0 or 1, that the host with this index belongs to unless it is behind NAT. */
    public static int siteOf(int host) {
        return host % 2;
    }

    private String stage(Node node) {
        return STAGES.get(nodes.indexOf(node) / 2 % 2);
    }

    /** Sets the build with which future guests join. */
    public void setGuestBuild(Build next) {
        build = next;
    }

    /** Returns the number of core nodes, which come first in {@link #nodes}. */
    public int coreCount() {
        return nodes.size() < NODES_FOR_THREE_CORES ? 2 : 3;
    }

    /**
     * Enrols and starts all nodes.
     *
     * @throws BenchException if a node cannot be set up
     */
    public void setUp() throws IOException {
        hooks.write();
        if (!natNodes.isEmpty()) {
            List<Host> inside = natNodes.stream().map(Node::host).toList();
            Firewall.installNat(
                    inside,
                    hosts().stream().filter(host -> !inside.contains(host)).toList(),
                    PUBLIC_ADDRESS);
        }
        List<String> init = new ArrayList<>(List.of("init"));
        writers().forEach(writer -> init.addAll(List.of("--deploy-from", writer.name())));
        enrolAndStart(issuer(), init);
        int cores = coreCount();
        for (List<Node> nodesOfRole : List.of(nodes.subList(1, cores), nodes.subList(cores, nodes.size()))) {
            Reply token = createJoinToken(nodesOfRole, nodesOfRole.contains(nodes.get(1)));
            requireSuccess(issuer(), "token create", token);
            Parallel.forEach(
                    nodesOfRole,
                    node -> enrolAndStart(node, List.of("join", token.output().strip())));
        }
    }

    private void enrolAndStart(Node node, List<String> command) throws IOException {
        requireSuccess(node, command.getFirst(), enrol(node, command, List.of(ALL, stage(node))));
        Files.writeString(node.launcher().configFile(), settings(node), StandardOpenOption.APPEND);
        node.disk().sync();
        node.start();
        if (!node.serving()) {
            throw new BenchException(node.name() + " did not start"
                    + LogExcerpt.of(environment.logs().resolve(node.name() + ".log")));
        }
    }

    private static void requireSuccess(Node node, String command, Reply reply) {
        if (!reply.result().succeeded()) {
            throw new BenchException("'banyan " + command + "' on " + node.name() + " " + reply.result());
        }
    }

    private Reply createJoinToken(List<Node> joiningNodes, boolean core) {
        List<String> words = new ArrayList<>(List.of("token", "create", "--quiet"));
        joiningNodes.forEach(node -> words.addAll(List.of("--name", node.name())));
        if (core) {
            words.add("--core");
        }
        return issuer().command(SETUP_TIMEOUT, words.toArray(String[]::new));
    }

    private Reply enrol(Node node, List<String> command, List<String> labels) {
        Host host = node.host();
        List<String> allLabels = new ArrayList<>();
        if (!natNodes.contains(node)) {
            allLabels.add("site=site-" + siteOf(hosts().indexOf(host)));
        }
        allLabels.addAll(labels);
        return node.runCommandLine(
                node.launcher().enrolCommand(command, host.address() + ":" + host.linkPort(), allLabels),
                SETUP_TIMEOUT);
    }

    private String settings(Node node) {
        List<String> lines = new ArrayList<>(List.of(
                "banyan.admin.port = " + node.host().adminPort(),
                String.join("\n", topicRules),
                "banyan.origin.limit = " + CACHE_BYTES,
                "banyan.bulk.patch = always",
                "banyan.bulk.retain-sent = " + CACHE_BYTES,
                "banyan.mirror.port = " + node.host().mirrorPort(),
                "banyan.receive.hook-from = "
                        + JsonTrees.tree(writers().stream().map(Node::name).toList())));
        lines.addAll(hooks.settings(node));
        if (smallTables) {
            lines.addAll(SMALL_TABLE_SETTINGS);
        }
        if (writers().contains(node)) {
            lines.add("banyan.topic.durable = " + JsonTrees.tree(List.of(DURABLE_TOPIC, Published.LEDGER_PATTERN)));
        }
        return String.join("\n", lines) + "\n";
    }

    /** Configures which nodes may publish to, store and purge each topic. Call before {@link #setUp}. */
    public void restrictTopics() {
        topicRules.add("banyan.topic.max-clock-skew = " + CLOCK_SKEW);
        topicRules.add(rule("from", PLAIN_TOPIC, nodes));
        for (String topic : List.of(DURABLE_TOPIC, Published.LEDGER_PATTERN)) {
            topicRules.add(rule("from", topic, nodes));
            topicRules.add(rule("stores", topic, writers()));
            topicRules.add(rule("purge-from", topic, List.of(issuer())));
        }
    }

    private static String rule(String setting, String pattern, List<Node> listed) {
        return "banyan.topic." + setting + "." + quoted(pattern) + " = "
                + JsonTrees.tree(listed.stream().map(Node::name).toList());
    }

    private static String quoted(String text) {
        return JsonTrees.tree(text).toString();
    }

    /** Creates a guest node on the spare host, without enrolling it. The previous guest must have been killed. */
    public Node newGuest(String name) throws IOException {
        Node node = createNode(name, hosts().get(nodes.size()), false);
        guest = Optional.of(node);
        return node;
    }

    /** Enrols a guest as an edge node, with a new token. */
    public Reply join(Node node) throws IOException {
        Reply token = createJoinToken(List.of(node), false);
        if (!token.result().succeeded()) {
            return token;
        }
        Reply joined = enrol(node, List.of("join", token.output().strip(), "--timeout", "20s"), List.of("role=guest"));
        if (joined.result().succeeded()) {
            Files.writeString(
                    node.launcher().configFile(),
                    "banyan.admin.port = " + node.host().adminPort() + "\n" + String.join("\n", topicRules) + "\n",
                    StandardOpenOption.APPEND);
        }
        return joined;
    }

    public void killGuest(Node node) {
        node.kill();
        guest = Optional.empty();
    }
}
