package dev.banyan.server.admin.backend;

import dev.banyan.overlay.OverlayEvent;
import dev.banyan.overlay.PlaceReason;
import dev.banyan.overlay.RolloutTakeover;
import dev.banyan.overlay.group.status.JsonNumbers;
import dev.banyan.server.admin.json.JournalEntry;
import dev.banyan.tree.config.Durations;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Converts events to the entries of the admin API's event log. */
final class JournalEntries {
    private JournalEntries() {}

    /** Merges the events and rollout takeovers by time. Events keep their order, even if the clock was set back. */
    static List<JournalEntry> of(List<OverlayEvent> events, List<RolloutTakeover> takeovers) {
        List<JournalEntry> entries = new ArrayList<>();
        Deque<RolloutTakeover> remaining = new ArrayDeque<>(takeovers);
        for (OverlayEvent event : events) {
            while (!remaining.isEmpty() && remaining.getFirst().at().isBefore(event.at())) {
                takeoverEntry(remaining.removeFirst()).ifPresent(entries::add);
            }
            of(event).ifPresent(entries::add);
        }
        remaining.forEach(takeover -> takeoverEntry(takeover).ifPresent(entries::add));
        return entries;
    }

    private static Optional<JournalEntry> takeoverEntry(RolloutTakeover takeover) {
        return entry(
                takeover.at(),
                "ROLLOUT_TAKEN_OVER",
                takeover.from(),
                takeover.to(),
                null,
                "generation " + takeover.generation() + " of " + takeover.deployment());
    }

    /** Converts one event. Empty for events that the log omits, such as tree changes below this node's children. */
    static Optional<JournalEntry> of(OverlayEvent event) {
        return switch (event) {
            case OverlayEvent.ParentChanged e ->
                Optional.of(new JournalEntry(
                        e.at().toString(),
                        "PARENT_CHANGED",
                        e.from().orElse(null),
                        e.to().orElse(null),
                        e.cause(),
                        PlacementText.of(e),
                        JsonNumbers.millis(e.rtt()),
                        JsonNumbers.millis(e.delayToRoot()),
                        JsonNumbers.millis(e.detached()),
                        e.reason().map(JournalEntries::reason).orElse(null)));
            case OverlayEvent.Orphaned e -> entry(e.at(), "ORPHANED", e.lostParent(), null, e.cause(), e.detail());
            case OverlayEvent.ChildAttached e -> entry(e.at(), "CHILD_ATTACHED", null, e.child(), null, "");
            case OverlayEvent.ChildDetached e -> entry(e.at(), "CHILD_DETACHED", null, e.child(), null, e.reason());
            case OverlayEvent.ChildSuspected e ->
                entry(e.at(), e.suspected() ? "CHILD_SUSPECTED" : "CHILD_RECOVERED", null, e.child(), null, "");
            case OverlayEvent.RootChanged e -> entry(e.at(), "ROOT_CHANGED", null, e.root(), null, "");
            case OverlayEvent.TreeImpaired e -> entry(e.at(), "TREE_IMPAIRED", null, e.member(), null, e.detail());
            case OverlayEvent.ReceiverDemoted e ->
                stallEntry(e.at(), "RECEIVER_DEMOTED", e.receiver(), e.topic(), e.publisher(), e.stalled());
            case OverlayEvent.ReceiverBlocks e ->
                stallEntry(e.at(), "RECEIVER_BLOCKS", e.receiver(), e.topic(), e.publisher(), e.stalled());
            case OverlayEvent.SubscriberCut e ->
                entry(e.at(), "SUBSCRIBER_CUT", null, null, null, "topic " + e.topic() + " of " + e.publisher());
            case OverlayEvent.DemotedHere e ->
                entry(e.at(), "DEMOTED_HERE", e.neighbour(), null, null, "topic " + e.topic() + " of " + e.publisher());
            case OverlayEvent.LiveRefused e ->
                entry(e.at(), "LIVE_REFUSED", null, null, null, e.what() + ": banyan.live." + e.setting());
            case OverlayEvent.Missed e -> entry(e.at(), "MISSED", null, null, null, e.count() + " events were dropped");
            case OverlayEvent.ControlLost e -> entry(e.at(), "CONTROL_LOST", null, null, null, e.cause());
            case OverlayEvent.GroupRebuilt e -> entry(e.at(), "GROUP_REBUILT", null, null, null, e.cause());
            case OverlayEvent.ControlRestored e ->
                Optional.of(new JournalEntry(
                        e.at().toString(),
                        "CONTROL_RESTORED",
                        null,
                        null,
                        null,
                        e.members() + " members",
                        null,
                        null,
                        JsonNumbers.millis(e.absence()),
                        null));
            default -> Optional.empty();
        };
    }

    private static JournalEntry.Reason reason(PlaceReason reason) {
        return new JournalEntry.Reason(
                reason.basis(),
                reason.other().orElse(null),
                JsonNumbers.millis(reason.cost()),
                reason.turnedDown().stream()
                        .map(option -> new JournalEntry.TurnedDown(
                                option.member(),
                                option.verdict(),
                                PlacementText.rejectionReason(option.verdict()),
                                JsonNumbers.millis(option.rtt()),
                                JsonNumbers.millis(option.delayToRoot()),
                                JsonNumbers.millis(option.cost())))
                        .toList());
    }

    private static Optional<JournalEntry> stallEntry(
            Instant at, String kind, String receiver, String topic, String publisher, Duration stalled) {
        return entry(
                at,
                kind,
                null,
                receiver,
                null,
                "topic " + topic + " of " + publisher + " stalled for " + Durations.formatRounded(stalled));
    }

    private static Optional<JournalEntry> entry(
            Instant at,
            String kind,
            @Nullable String from,
            @Nullable String to,
            @Nullable String cause,
            String detail) {
        return Optional.of(new JournalEntry(at.toString(), kind, from, to, cause, detail, null, null, null, null));
    }
}
