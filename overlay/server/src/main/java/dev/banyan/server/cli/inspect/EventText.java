package dev.banyan.server.cli.inspect;

import dev.banyan.server.admin.json.JournalEntry;
import dev.banyan.server.cli.text.Format;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Formats the entries of a node's event log.
 *
 * @param today the current date; entries of other days are shown with their date
 */
record EventText(ZoneId zone, LocalDate today) {
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("HH:mm:ss.SSS", Locale.ROOT);
    private static final DateTimeFormatter DATE_AND_TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss.SSS", Locale.ROOT);

    /**
     * Matches incarnations and reason codes, which are not shown, such as {@code #1700000000000} and {@code
     * CLOSED_HERE: }.
     */
    private static final Pattern INTERNAL_CODES = Pattern.compile("#[0-9]{10,}|\\b[A-Z]+(_[A-Z]+)+: ");

    /**
     * Formats an entry, as in {@code 12:00:01.123 parent node-2 -> node-4 (node-2 was lost), 312 ms without a parent, round trip 0.4 ms, 0.9 ms from the
     * root}.
     */
    String line(JournalEntry entry) {
        return time(entry.at()) + " " + summary(entry) + reasonSuffix(entry) + measurements(entry);
    }

    /** Formats an instant as local time, with the date unless it is today. */
    String time(String at) {
        try {
            ZonedDateTime time = Instant.parse(at).atZone(zone);
            return (time.toLocalDate().equals(today) ? TIME : DATE_AND_TIME).format(time);
        } catch (DateTimeException e) {
            return at;
        }
    }

    /** Describes the event. An unknown kind, from a newer node, is shown by its name. */
    private static String summary(JournalEntry entry) {
        return switch (entry.kind()) {
            case "PARENT_CHANGED" -> parentChange(entry.from(), entry.to());
            case "ORPHANED" -> "lost parent " + nameOf(entry.from());
            case "CHILD_ATTACHED" -> "child " + nameOf(entry.to()) + " attached";
            case "CHILD_DETACHED" -> "child " + nameOf(entry.to()) + " detached";
            case "CHILD_SUSPECTED" -> "child " + nameOf(entry.to()) + " is unresponsive";
            case "CHILD_RECOVERED" -> "child " + nameOf(entry.to()) + " recovered";
            case "ROOT_CHANGED" -> "root " + nameOf(entry.to());
            case "TREE_IMPAIRED" -> "tree degraded by " + nameOf(entry.to());
            case "MISSED" -> "gap in the event log";
            case "RECEIVER_DEMOTED" -> "demoted slow receiver " + nameOf(entry.to());
            case "RECEIVER_BLOCKS" -> "blocked by slow receiver " + nameOf(entry.to());
            case "SUBSCRIBER_CUT" -> "disconnected a slow subscriber";
            case "DEMOTED_HERE" -> "demoted as a slow receiver by " + nameOf(entry.from());
            case "LIVE_REFUSED" -> "topic limit reached";
            case "CONTROL_LOST" -> "evicted from the cluster";
            case "CONTROL_RESTORED" -> "rejoined the cluster";
            case "GROUP_REBUILT" -> "group restarted";
            case "ROLLOUT_TAKEN_OVER" ->
                Objects.equals(entry.from(), entry.to())
                        ? nameOf(entry.to()) + " resumed its rollout"
                        : nameOf(entry.to()) + " took over a rollout from " + nameOf(entry.from());
            default ->
                entry.kind()
                        + (entry.from() == null ? "" : " from " + entry.from())
                        + (entry.to() == null ? "" : " to " + entry.to());
        };
    }

    private static String parentChange(@Nullable String from, @Nullable String to) {
        if (from != null && Objects.equals(from, to)) {
            return "parent " + to + " recovered";
        }
        if (to == null) {
            return from == null ? "root of the tree" : "parent " + from + " -> none, this node is the root";
        }
        return "parent " + (from == null ? "" : from + " -> ") + to;
    }

    private static String nameOf(@Nullable String node) {
        return node == null ? "?" : node;
    }

    private static String reasonSuffix(JournalEntry entry) {
        String reason = reason(entry);
        return reason.isEmpty() ? "" : " (" + reason + ")";
    }

    /** Returns the cause and the details, as in {@code node-2 was lost: link reset}; may be empty. */
    static String reason(JournalEntry entry) {
        String cause = cause(entry);
        String detail = withoutCodes(entry.detail());
        String separator = cause.isEmpty() || detail.isEmpty() ? "" : ": ";
        return cause + separator + detail;
    }

    private static String withoutCodes(String detail) {
        return INTERNAL_CODES.matcher(detail).replaceAll("");
    }

    /** Describes the event's cause. An unknown cause, from a newer node, is shown by its name. */
    private static String cause(JournalEntry entry) {
        String cause = entry.cause() == null ? "" : entry.cause();
        String oldParent = nameOf(entry.from());
        return switch (cause) {
            case "JOINED" -> "";
            case "PARENT_LOST" -> oldParent.equals(entry.to()) ? "" : oldParent + " was lost";
            case "BEACON_LOST" -> "no root heartbeat through " + oldParent;
            case "CYCLE" -> "cycle: " + oldParent + " was a descendant of this node";
            case "CLOSER" -> "closer to the root";
            case "DISPLACED" -> "displaced from " + oldParent + " by another node";
            case "EXCHANGED" -> "swapped positions with another node";
            case "PARENT_LEFT" -> oldParent + " left the group";
            case "BETTER_ROOT" -> "the root changed";
            default -> cause;
        };
    }

    /** Formats the event's durations. A root has neither a round trip to a parent nor a delay from the root. */
    private static String measurements(JournalEntry entry) {
        boolean becameRoot = entry.kind().equals("PARENT_CHANGED") && entry.to() == null;
        String detachedSuffix = entry.kind().equals("CONTROL_RESTORED") ? " outside the cluster" : " without a parent";
        return formatIfPresent(
                        entry.detachedMillis(), (millis, text) -> millis == 0 ? "" : ", " + text + detachedSuffix)
                + (becameRoot
                        ? ""
                        : formatIfPresent(entry.rttMillis(), (_, text) -> ", round trip " + text)
                                + formatIfPresent(
                                        entry.delayToRootMillis(), (_, text) -> ", " + text + " from the root"));
    }

    private static String formatIfPresent(@Nullable Double millis, BiFunction<Double, String, String> phrase) {
        return millis == null ? "" : phrase.apply(millis, Format.millis(millis));
    }
}
