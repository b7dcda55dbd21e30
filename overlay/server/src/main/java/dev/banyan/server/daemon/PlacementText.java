package dev.banyan.server.daemon;

import dev.banyan.overlay.OverlayEvent;
import dev.banyan.overlay.PlaceReason;

/** Reasons for places in the tree in words, as the journal, {@code banyan why} and the console show them. */
final class PlacementText {
    private PlacementText() {}

    /** What spoke for a place, half a sentence; empty if that is not known. A basis of a later version is told as it is called. */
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
                        ? parent + " was the only one that answered"
                        : parent + " cost least of those with a free slot";
            case "FREED" -> parent + " cost least, and its slot had become free when it was asked";
            case "TOOK_OVER" -> "it took the place of " + other + ", which was to move below it";
            case "EXCHANGED" -> "it changed places with " + other;
            case "ADVISED" -> adviser(change) + " named " + parent;
            case "FOUNDED" -> "it knew no older member";
            case "HEIR" -> "it was the heir of the last root";
            case "RANK" -> "it ranks above " + other;
            case "OLDEST" -> "no older member answered";
            default -> reason.basis();
        };
    }

    private static String adviser(OverlayEvent.ParentChanged change) {
        return switch (change.cause()) {
            case "DISPLACED" -> change.from().orElse("the old parent");
            case "BETTER_ROOT" -> "whoever told of the better root";
            default -> "the rescue plan of " + change.from().orElse("the old parent");
        };
    }

    /** What spoke against a possible parent. */
    static String against(String verdict) {
        return switch (verdict) {
            case "FORMER" -> "the parent before";
            case "COSTS_MORE" -> "costs more";
            case "FULL" -> "no free slot";
            case "TOO_LITTLE_GAIN" -> "saves too little for a move";
            case "REFUSED" -> "refused or was silent";
            case "BELOW" -> "below the node itself";
            case "WORSE_ROOT" -> "follows a lower root";
            case "NOT_ATTACHED" -> "no way to the root known";
            default -> verdict;
        };
    }
}
