package dev.banyan.tree.latency;

import java.util.Arrays;
import java.util.List;
import java.util.function.IntConsumer;

/**
 * The shortest paths by delay between all routers of one routing domain of a {@link TransitStub} topology. Immutable;
 * uses 12 bytes per pair of routers.
 */
final class DomainPaths {
    private static final int NO_PATH = -1;

    /** A pair of links, one in each direction, between the routers with the indices {@code a} and {@code b}. */
    record Edge(int a, int b, int delayNanos) {}

    private final int routerCount;
    private final int[] delayNanos;
    private final int[] nextHop;
    private final int[] linkNumber;

    /**
     * Computes the shortest paths.
     *
     * @param edges must connect all routers, with at most one edge per pair. The links of edge i are numbered {@code
     *     firstLink + 2 * i} and {@code firstLink + 2 * i + 1}
     */
    DomainPaths(int routerCount, List<Edge> edges, int firstLink) {
        this.routerCount = routerCount;
        this.delayNanos = new int[routerCount * routerCount];
        this.nextHop = new int[routerCount * routerCount];
        this.linkNumber = new int[routerCount * routerCount];
        Arrays.fill(nextHop, NO_PATH);
        for (int i = 0; i < routerCount; i++) {
            nextHop[cell(i, i)] = i;
        }
        for (int i = 0; i < edges.size(); i++) {
            Edge edge = edges.get(i);
            addLink(edge.a(), edge.b(), edge.delayNanos(), firstLink + 2 * i);
            addLink(edge.b(), edge.a(), edge.delayNanos(), firstLink + 2 * i + 1);
        }
        for (int via = 0; via < routerCount; via++) {
            relaxThrough(via);
        }
    }

    private void addLink(int from, int to, int nanos, int number) {
        delayNanos[cell(from, to)] = nanos;
        nextHop[cell(from, to)] = to;
        linkNumber[cell(from, to)] = number;
    }

    /** One step of Floyd-Warshall: reroutes each path through the given router if that shortens it. */
    private void relaxThrough(int via) {
        for (int from = 0; from < routerCount; from++) {
            if (nextHop[cell(from, via)] == NO_PATH || from == via) {
                continue;
            }
            for (int to = 0; to < routerCount; to++) {
                if (nextHop[cell(via, to)] == NO_PATH) {
                    continue;
                }
                int viaNanos = delayNanos[cell(from, via)] + delayNanos[cell(via, to)];
                int cell = cell(from, to);
                if (nextHop[cell] == NO_PATH || viaNanos < delayNanos[cell]) {
                    delayNanos[cell] = viaNanos;
                    nextHop[cell] = nextHop[cell(from, via)];
                }
            }
        }
    }

    int delayNanos(int from, int to) {
        return delayNanos[cell(from, to)];
    }

    void forEachLink(int from, int to, IntConsumer visitor) {
        int at = from;
        while (at != to) {
            int next = nextHop[cell(at, to)];
            visitor.accept(linkNumber[cell(at, next)]);
            at = next;
        }
    }

    private int cell(int from, int to) {
        return from * routerCount + to;
    }
}
