package dev.banyan.bench.chaos.workload;

import dev.banyan.bench.chaos.history.Observation;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Generates and verifies the texts of topic messages. A text begins with its batch and index, which determine the rest. */
final class Messages {
    private static final Pattern HEAD = Pattern.compile("m (\\d{1,18}) (\\d{1,9}) ");
    private static final int BATCHES_PER_LARGE_MESSAGE = 97;
    /** How many times a large message repeats its batch and index; enough for it to span several frames. */
    private static final int LARGE_REPEATS = 8_000;

    private Messages() {}

    /** Returns the text of a message, which contains no line break. */
    static String text(long batch, int index) {
        boolean large = index == 0 && batch % BATCHES_PER_LARGE_MESSAGE == 0;
        return ("m " + batch + " " + index + " ").repeat(large ? LARGE_REPEATS : 4) + "end";
    }

    /** Returns the history event for a received message. The event's batch is -1 if the text is corrupt. */
    static Observation.Delivered deliveryEvent(long subscription, String publisher, long number, String text) {
        Matcher head = HEAD.matcher(text);
        if (head.lookingAt()) {
            long batch = Long.parseLong(head.group(1));
            int index = Integer.parseInt(head.group(2));
            if (text.equals(text(batch, index))) {
                return new Observation.Delivered(subscription, publisher, number, batch, index);
            }
        }
        return new Observation.Delivered(subscription, publisher, number, -1, 0);
    }
}
