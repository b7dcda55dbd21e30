package dev.banyan.overlay;

/**
 * Options for a subscription. Immutable.
 *
 * @param start the start position for existing publishers; publishers that are opened later are read from their first
 *     message
 * @param slowPolicy how to handle the subscription if it stalls its publishers
 */
public record SubscribeOptions(Start start, SlowPolicy slowPolicy) {
    private static final SubscribeOptions LATEST = new SubscribeOptions(new Start.Latest(), SlowPolicy.DEMOTE);

    /** The start position of a subscription. */
    public sealed interface Start {
        /** Starts with the messages that are published from now on. */
        record Latest() implements Start {}

        /** Starts with the oldest retained message of each publisher; see {@code banyan.live.replay}. */
        record Earliest() implements Start {}

        /**
         * Starts with a given message of each publisher. Messages that are no longer retained are reported as a
         * {@link Delivery.Gap}.
         *
         * @param number the sequence number; at least 1
         */
        @SuppressWarnings("JavaLangClash") // The name is part of the released API.
        record Number(long number) implements Start {
            public Number {
                if (number < 1 || number == Long.MAX_VALUE) {
                    throw new IllegalArgumentException("messages are numbered from 1; cannot start at " + number);
                }
            }
        }
    }

    /** Returns options that start with new messages, with the policy {@link SlowPolicy#DEMOTE}. */
    public static SubscribeOptions latest() {
        return LATEST;
    }

    /** Returns options that start with the oldest retained messages, with the policy {@link SlowPolicy#DEMOTE}. */
    public static SubscribeOptions earliest() {
        return new SubscribeOptions(new Start.Earliest(), SlowPolicy.DEMOTE);
    }

    /**
     * Returns options that start with a given message of each publisher, with the policy {@link SlowPolicy#DEMOTE}.
     *
     * @param number the sequence number; at least 1
     * @throws IllegalArgumentException if the number is out of range
     */
    public static SubscribeOptions from(long number) {
        return new SubscribeOptions(new Start.Number(number), SlowPolicy.DEMOTE);
    }

    /** Returns a copy with this policy for a slow subscription. */
    public SubscribeOptions withSlowPolicy(SlowPolicy policy) {
        return new SubscribeOptions(start, policy);
    }
}
