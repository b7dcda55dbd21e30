package dev.banyan.tree.sim;

import java.util.Arrays;

/**
 * Counts traffic that is not simulated message by message, as its rate times the elapsed time. Each node has at most one flow at
 * a time. A node's total, including earlier flows, is attributed to the category of its latest flow.
 */
final class SteadyTraffic {
    private static final double SECOND_NANOS = 1e9;

    private final Timeline timeline;
    private int[] categories;
    private int[] bytesPerMessage;
    private double[] messagesPerSecond;
    private long[] sinceNanos;
    /** The number of messages counted for each node before its current rate took effect. */
    private double[] pastMessages;

    private double[] pastBytes;

    SteadyTraffic(Timeline timeline, int nodes) {
        this.timeline = timeline;
        categories = new int[nodes];
        bytesPerMessage = new int[nodes];
        messagesPerSecond = new double[nodes];
        sinceNanos = new long[nodes];
        pastMessages = new double[nodes];
        pastBytes = new double[nodes];
    }

    void resize(int nodes) {
        categories = Arrays.copyOf(categories, nodes);
        bytesPerMessage = Arrays.copyOf(bytesPerMessage, nodes);
        messagesPerSecond = Arrays.copyOf(messagesPerSecond, nodes);
        sinceNanos = Arrays.copyOf(sinceNanos, nodes);
        pastMessages = Arrays.copyOf(pastMessages, nodes);
        pastBytes = Arrays.copyOf(pastBytes, nodes);
    }

    /** Replaces the node's current flow. */
    void begin(int node, int category, SimEffect.SendSteadily flow) {
        end(node);
        categories[node] = category;
        bytesPerMessage[node] = flow.bytes();
        messagesPerSecond[node] = flow.perSecond();
    }

    /** Adds {@code rateChange}, which may be negative, to the flow's rate, and replaces its category and message size. */
    void changeRate(int node, int category, int bytes, double rateChange) {
        double rate = messagesPerSecond[node] + rateChange;
        end(node);
        categories[node] = category;
        bytesPerMessage[node] = bytes;
        messagesPerSecond[node] = rate;
    }

    void end(int node) {
        double messages = messagesAtCurrentRate(node);
        pastMessages[node] += messages;
        pastBytes[node] += messages * bytesPerMessage[node];
        messagesPerSecond[node] = 0;
        sinceNanos[node] = timeline.nowNanos();
    }

    long messages(int node, int category) {
        return hasCategory(node, category) ? Math.round(pastMessages[node] + messagesAtCurrentRate(node)) : 0;
    }

    long bytes(int node, int category) {
        return hasCategory(node, category)
                ? Math.round(pastBytes[node] + messagesAtCurrentRate(node) * bytesPerMessage[node])
                : 0;
    }

    private boolean hasCategory(int node, int category) {
        return node < categories.length && categories[node] == category;
    }

    private double messagesAtCurrentRate(int node) {
        return messagesPerSecond[node] * (timeline.nowNanos() - sinceNanos[node]) / SECOND_NANOS;
    }
}
