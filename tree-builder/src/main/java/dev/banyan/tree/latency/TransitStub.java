package dev.banyan.tree.latency;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntConsumer;
import java.util.random.RandomGenerator;

/**
 * A topology on a generated router graph in the style of GT-ITM (Zegura, Calvert, Bhattacharjee 1996). A
 * <em>domain</em> is a connected group of routers. <em>Transit domains</em> form the backbone and are linked to each
 * other. Each <em>stub domain</em> is an edge network that is attached to a transit router by a single link. Members
 * are placed at uniformly random stub routers. Packets take the shortest path by propagation delay.
 *
 * <p>Because a stub domain has a single exit, a path between two stubs consists of three segments: within the first
 * stub, between two transit routers, and within the second stub. Only these segments are stored, so memory use is 12
 * bytes times the number of routers times the size of a stub, and a lookup takes constant time. Instances are
 * immutable. The graph depends only on the number of routers and the seed, so groups of different sizes can be compared
 * on one graph.
 */
public final class TransitStub implements Topology {
    /** The minimum number of routers. */
    public static final int ROUTERS_MIN = 100;
    /** The maximum number of routers, which keeps the path table of the transit routers small. */
    public static final int ROUTERS_MAX = 100_000;

    /** The number of stub domains per transit router. GT-ITM's examples have 3 to 6. */
    private static final int STUBS_PER_TRANSIT = 4;
    /** The average degree of a router within its domain. Banerjee et al. 2002 use 3 to 4. */
    private static final double DEGREE = 3.5;
    /** The one-way delay of the access link between a member and its router. */
    private static final int ACCESS_NANOS = 250_000;

    /** A range from which delays are drawn uniformly, for distances within a town, a country or the world. */
    private record DelayRange(int leastNanos, int mostNanos) {
        int draw(RandomGenerator random) {
            return random.nextInt(leastNanos, mostNanos);
        }
    }

    private static final DelayRange IN_STUB = new DelayRange(500_000, 5_000_000);
    private static final DelayRange TO_STUB = new DelayRange(1_000_000, 10_000_000);
    private static final DelayRange IN_TRANSIT = new DelayRange(5_000_000, 20_000_000);
    private static final DelayRange BETWEEN_TRANSITS = new DelayRange(10_000_000, 50_000_000);

    /**
     * A stub domain. Its exit link, number {@code linkOut} with delay {@code outNanos}, leads from router {@code
     * firstRouter + gateway} to router {@code transitRouter}. The reverse link has the number {@code linkOut + 1}.
     */
    private record Stub(
            DomainPaths paths, int firstRouter, int transitRouter, int gateway, int linkOut, int outNanos) {}

    private final DomainPaths transit;
    private final List<Stub> stubs = new ArrayList<>();
    private final int[] stubOfRouter;
    private final int[] routerOfMember;
    private int linkCount;

    private TransitStub(int members, int routers, long seed) {
        RandomGenerator random = new SplittableRandom(seed);
        int transitRouterCount = (int) Math.round(StrictMath.sqrt(routers));
        List<DomainPaths.Edge> backboneEdges = backboneEdges(transitRouterCount, random);
        transit = new DomainPaths(transitRouterCount, backboneEdges, 0);
        linkCount = 2 * backboneEdges.size();
        stubOfRouter = new int[routers];
        int stubCount = transitRouterCount * STUBS_PER_TRANSIT;
        for (int i = 0; i < stubCount; i++) {
            int first = transitRouterCount + (int) ((long) (routers - transitRouterCount) * i / stubCount);
            int end = transitRouterCount + (int) ((long) (routers - transitRouterCount) * (i + 1) / stubCount);
            addStub(i % transitRouterCount, first, end - first, random);
        }
        routerOfMember = new int[members];
        for (int i = 0; i < members; i++) {
            routerOfMember[i] = random.nextInt(transitRouterCount, routers);
        }
    }

    /**
     * Generates a graph and places the members on it.
     *
     * @param routers {@value #ROUTERS_MIN}..{@value #ROUTERS_MAX}, including the transit routers
     * @throws IllegalArgumentException if there are no members, or the number of routers is out of range
     */
    public static TransitStub of(int members, int routers, long seed) {
        if (members < 1) {
            throw new IllegalArgumentException("members must be at least 1, was " + members);
        }
        if (routers < ROUTERS_MIN || routers > ROUTERS_MAX) {
            throw new IllegalArgumentException(
                    "routers must be " + ROUTERS_MIN + ".." + ROUTERS_MAX + ", was " + routers);
        }
        return new TransitStub(members, routers, seed);
    }

    /** The links of the transit routers: within each domain, then between domains. */
    private static List<DomainPaths.Edge> backboneEdges(int transitRouterCount, RandomGenerator random) {
        int domains = (int) Math.round(StrictMath.sqrt(transitRouterCount));
        List<DomainPaths.Edge> edges = new ArrayList<>();
        int[] firstRouters = new int[domains + 1];
        for (int d = 0; d < domains; d++) {
            firstRouters[d + 1] = transitRouterCount * (d + 1) / domains;
            int first = firstRouters[d];
            for (DomainPaths.Edge edge : randomConnectedGraph(firstRouters[d + 1] - first, IN_TRANSIT, random)) {
                edges.add(new DomainPaths.Edge(first + edge.a(), first + edge.b(), edge.delayNanos()));
            }
        }
        for (DomainPaths.Edge pair : randomConnectedGraph(domains, BETWEEN_TRANSITS, random)) {
            edges.add(new DomainPaths.Edge(
                    random.nextInt(firstRouters[pair.a()], firstRouters[pair.a() + 1]),
                    random.nextInt(firstRouters[pair.b()], firstRouters[pair.b() + 1]),
                    pair.delayNanos()));
        }
        return edges;
    }

    private void addStub(int transitRouter, int firstRouter, int size, RandomGenerator random) {
        List<DomainPaths.Edge> edges = randomConnectedGraph(size, IN_STUB, random);
        DomainPaths paths = new DomainPaths(size, edges, linkCount);
        linkCount += 2 * edges.size();
        for (int router = firstRouter; router < firstRouter + size; router++) {
            stubOfRouter[router] = stubs.size();
        }
        stubs.add(new Stub(paths, firstRouter, transitRouter, random.nextInt(size), linkCount, TO_STUB.draw(random)));
        linkCount += 2;
    }

    /** Generates a random spanning tree, and adds random edges until the graph has the average degree {@link #DEGREE} or is complete. */
    private static List<DomainPaths.Edge> randomConnectedGraph(int size, DelayRange delays, RandomGenerator random) {
        List<DomainPaths.Edge> edges = new ArrayList<>();
        boolean[] linked = new boolean[size * size];
        for (int i = 1; i < size; i++) {
            int other = random.nextInt(i);
            linked[i * size + other] = true;
            edges.add(new DomainPaths.Edge(other, i, delays.draw(random)));
        }
        int wanted = Math.min(size * (size - 1) / 2, (int) (size * DEGREE / 2));
        while (edges.size() < wanted) {
            int a = random.nextInt(size);
            int b = random.nextInt(size);
            int cell = Math.max(a, b) * size + Math.min(a, b);
            if (a != b && !linked[cell]) {
                linked[cell] = true;
                edges.add(new DomainPaths.Edge(a, b, delays.draw(random)));
            }
        }
        return edges;
    }

    @Override
    public int size() {
        return routerOfMember.length;
    }

    @Override
    public String locationName(int member) {
        return "router " + routerOfMember[member];
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // there is one object per stub domain
    public long oneWayNanos(int from, int to) {
        if (from == to) {
            return 0;
        }
        Stub a = stubOf(from);
        Stub b = stubOf(to);
        long access = 2 * ACCESS_NANOS;
        if (a == b) {
            return access + a.paths().delayNanos(routerIndexInStub(a, from), routerIndexInStub(a, to));
        }
        return access
                + nanosToTransit(a, from)
                + transit.delayNanos(a.transitRouter(), b.transitRouter())
                + nanosToTransit(b, to);
    }

    /**
     * Returns the number of links between routers, which are numbered from 0. Connections are full duplex, so each
     * direction is a separate link; the two directions have the numbers 2i and 2i + 1. The access links of members are
     * not counted.
     */
    public int linkCount() {
        return linkCount;
    }

    /** Visits the links between routers on the path between two members, in order. */
    @SuppressWarnings("ReferenceEquality") // there is one object per stub domain
    public void forEachLink(int from, int to, IntConsumer visitor) {
        Stub a = stubOf(from);
        Stub b = stubOf(to);
        if (a == b) {
            a.paths().forEachLink(routerIndexInStub(a, from), routerIndexInStub(a, to), visitor);
            return;
        }
        a.paths().forEachLink(routerIndexInStub(a, from), a.gateway(), visitor);
        visitor.accept(a.linkOut());
        transit.forEachLink(a.transitRouter(), b.transitRouter(), visitor);
        visitor.accept(b.linkOut() + 1);
        b.paths().forEachLink(b.gateway(), routerIndexInStub(b, to), visitor);
    }

    private long nanosToTransit(Stub stub, int member) {
        return (long) stub.paths().delayNanos(routerIndexInStub(stub, member), stub.gateway()) + stub.outNanos();
    }

    private Stub stubOf(int member) {
        return stubs.get(stubOfRouter[routerOfMember[member]]);
    }

    private int routerIndexInStub(Stub stub, int member) {
        return routerOfMember[member] - stub.firstRouter();
    }
}
