package dev.banyan.server.admin.backend;

import dev.banyan.overlay.OverlayEvent;
import dev.banyan.overlay.PlaceReason;

/** Describes the choice of a parent for the event log, {@code banyan why} and the console. */
final class PlacementText {
    private PlacementText() {}

    /**
     * Explains the change in a clause that can follow "because"; empty if it has no reason. An unknown basis is returned unchanged.
     */
    static String of(OverlayEvent.ParentChanged change) {
        if (change.reason().isEmpty()) {
            return "";
        }
        PlaceReason reason = change.reason().get();
        String parent = change.to().orElse("");
        String other = reason.other().orElse("another node");
        return switch (reason.basis()) {
            case "LEAST_COST" ->
                reason.turnedDown().isEmpty()
                        ? parent + " was the only candidate that responded"
                        : parent + " had the lowest cost among the candidates with a free slot";
            case "FREED" -> parent + " had the lowest cost, and a slot had become free";
            case "TOOK_OVER" -> "it replaced " + other + ", which moved below it";
            case "EXCHANGED" -> "it swapped positions with " + other;
            case "ADVISED" -> adviser(change) + " recommended " + parent;
            case "SPREAD" -> parent + " is nearby and had a free slot for nodes that only dial out";
            case "FOUNDED" -> "it knew of no older member";
            case "HEIR" -> "it was the successor of the previous root";
            case "RANK" -> "it ranks above " + other;
            case "OLDEST" -> "no older member responded";
            default -> reason.basis();
        };
    }

    private static String adviser(OverlayEvent.ParentChanged change) {
        return switch (change.cause()) {
            case "DISPLACED" -> change.from().orElse("the previous parent");
            case "BETTER_ROOT" -> "the member that announced the better root";
            default -> "the failover plan of " + change.from().orElse("the previous parent");
        };
    }

    static String rejectionReason(String verdict) {
        return switch (verdict) {
            case "FORMER" -> "previous parent";
            case "COSTS_MORE" -> "higher cost";
            case "FULL" -> "no free slot";
            case "TOO_LITTLE_GAIN" -> "gain too small to move";
            case "REFUSED" -> "refused or timed out";
            case "BELOW" -> "is a descendant";
            case "WORSE_ROOT" -> "follows a lower-ranked root";
            case "NOT_ATTACHED" -> "no known path to the root";
            default -> verdict;
        };
    }
}
