package dev.banyan.overlay.group.survey;

import dev.banyan.overlay.OverlayEvent;
import dev.banyan.overlay.PlaceReason;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Converts the event that last changed a node's position in the tree to a message and back. Causes are sent as strings,
 * because other Banyan releases may define causes that this one does not know.
 */
final class PlacementMessages {
    /** The detail of an {@code Orphaned} event is truncated to this length. */
    private static final int DETAIL_CHARS_MAX = 500;

    private PlacementMessages() {}

    /** Events other than a change or loss of the parent yield an empty message. */
    static SurveyMail.Explained toMessage(Optional<OverlayEvent> last) {
        return new SurveyMail.Explained(last.flatMap(PlacementMessages::toChange));
    }

    private static Optional<SurveyMail.Change> toChange(OverlayEvent event) {
        if (event instanceof OverlayEvent.ParentChanged e) {
            return Optional.of(new SurveyMail.Change(
                    e.at().toEpochMilli(),
                    false,
                    e.from(),
                    e.to(),
                    e.cause(),
                    e.repair(),
                    "",
                    e.rtt().toNanos(),
                    e.delayToRoot().toNanos(),
                    e.detached().toNanos(),
                    e.reason().map(PlacementMessages::convertReason)));
        } else if (event instanceof OverlayEvent.Orphaned e) {
            String detail = e.detail()
                    .substring(0, Math.min(DETAIL_CHARS_MAX, e.detail().length()));
            return Optional.of(new SurveyMail.Change(
                    e.at().toEpochMilli(),
                    true,
                    Optional.of(e.lostParent()),
                    Optional.empty(),
                    e.cause(),
                    true,
                    detail,
                    0,
                    0,
                    0,
                    Optional.empty()));
        }
        return Optional.empty();
    }

    private static SurveyMail.Reason convertReason(PlaceReason reason) {
        return new SurveyMail.Reason(
                reason.basis(),
                reason.other(),
                reason.cost().toNanos(),
                reason.turnedDown().stream()
                        .map(option -> new SurveyMail.Option(
                                option.member(),
                                option.verdict(),
                                option.rtt().toNanos(),
                                option.delayToRoot().toNanos(),
                                option.cost().toNanos()))
                        .toList());
    }

    static Optional<OverlayEvent> toEvent(SurveyMail.Explained explained) {
        return explained.last().map(PlacementMessages::toEvent);
    }

    private static OverlayEvent toEvent(SurveyMail.Change change) {
        Instant at = Instant.ofEpochMilli(change.atMillis());
        if (change.lost()) {
            return new OverlayEvent.Orphaned(at, change.from().orElse(""), change.cause(), change.detail());
        }
        return new OverlayEvent.ParentChanged(
                at,
                change.from(),
                change.to(),
                change.cause(),
                change.repair(),
                Duration.ofNanos(change.rttNanos()),
                Duration.ofNanos(change.delayNanos()),
                Duration.ofNanos(change.detachedNanos()),
                change.reason().map(PlacementMessages::convertReason));
    }

    private static PlaceReason convertReason(SurveyMail.Reason reason) {
        List<PlaceReason.Option> turnedDown = reason.turnedDown().stream()
                .map(option -> new PlaceReason.Option(
                        option.member(),
                        option.verdict(),
                        Duration.ofNanos(option.rttNanos()),
                        Duration.ofNanos(option.delayNanos()),
                        Duration.ofNanos(option.costNanos())))
                .toList();
        return new PlaceReason(reason.basis(), reason.other(), Duration.ofNanos(reason.costNanos()), turnedDown);
    }
}
